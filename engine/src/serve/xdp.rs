//! DNS through AF_XDP: a thread reads the frames of one queue, and sends each response in the frame of its query.
//!
//! Responses that Python writes, or that exceed the MTU, leave through the UDP socket of the same address.

use std::net::{IpAddr, SocketAddr};
use std::os::fd::{AsRawFd, OwnedFd};
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::sync::Arc;
use std::thread::sleep;
use std::time::Duration;

use trunkline_xdp::{Envelope, Filter, Frame, Rings, WAITING};

use crate::counters::Overload;
use crate::datagram::{Datagram, LONGEST_QUERY};
use crate::serve::batch::{answer_batch, Datagrams, Sender};
use crate::serve::syscalls::ReturnPath;
use crate::serve::{ServeContext, MAX_DRAIN_ROUNDS};
use crate::worker::Worker;

/// The number of frames that are answered before their responses are sent.
const BATCH: usize = 64;
/// With more waiting frames the queue is overloaded. Sending costs most, so dropping responses lets it catch up.
const OVERLOAD: usize = WAITING as usize / 2;
/// With so many unsent responses the interface is congested, and queries have to wait. Otherwise responses would take
/// up all frames: the overload would go unnoticed, and with zero copy no other traffic could be received.
const CONGESTION: u32 = WAITING / 4;
/// How often a congested interface is asked to send more.
const CONGESTION_INTERVAL: Duration = Duration::from_micros(200);
/// How often a new process asks whether the old one has left the queue. Queries wait in the queue meanwhile.
const TURN_INTERVAL: Duration = Duration::from_micros(500);
/// Frames that had passed the filter when it was disconnected arrive within this time.
const LAST_FRAMES: Duration = Duration::from_millis(10);

/// The counters of one queue. Only its thread writes them.
#[derive(Debug, Default)]
#[repr(align(128))]
pub struct QueueCounts {
    /// This process reads the queue.
    pub is_serving: AtomicBool,
    /// Received messages.
    pub queries: AtomicU64,
    /// Frames with a wrong length or checksum.
    pub damaged: AtomicU64,
}

/// What the thread of a queue needs.
pub struct QueueThread {
    /// The rings of the queue.
    pub rings: Rings,
    /// The filter of the interface.
    pub filter: Arc<Filter>,
    /// The MTU of the interface.
    pub mtu: Arc<AtomicUsize>,
    /// The counters of the queue.
    pub counts: Arc<QueueCounts>,
    /// A UDP socket for each address that the engine listens on.
    pub sockets: Vec<(SocketAddr, Arc<OwnedFd>)>,
}

impl QueueThread {
    /// Answers queries, as soon as no other process does. When stopped, it leaves those that wait to its successor, or
    /// else answers them.
    pub fn serve(mut self, context: &ServeContext) {
        let mut batch = Batch::new(std::mem::take(&mut self.sockets));
        let mut response = Vec::with_capacity(LONGEST_QUERY);
        let mut worker = Worker::new(Arc::clone(&context.counts));
        while !self.rings.take_turn() {
            if context.is_stopping() {
                return;
            }
            sleep(TURN_INTERVAL);
        }
        let is_connected = self.filter.connect(self.rings.queue()).is_ok();
        self.counts.is_serving.store(is_connected, Relaxed);
        let mut answer = |this: &mut Self| {
            let has_received = !this.is_congested() && batch.receive(&mut this.rings, &this.counts);
            if has_received {
                let overload = (batch.backlog > OVERLOAD).then_some(Overload::XdpQueue);
                answer_batch(&mut batch, overload, context, &mut worker, &mut response);
                batch.send(&mut this.rings, this.mtu.load(Relaxed), &mut worker);
            }
            this.rings.reclaim(Rings::free);
            this.rings.flush();
            has_received
        };
        while !context.is_stopping() {
            if answer(&mut self) {
                continue;
            }
            match self.is_congested() {
                true => sleep(CONGESTION_INTERVAL),
                false => self.rings.wait(Some(context.waker().as_raw_fd()), None),
            }
        }
        if self.rings.queue().has_successor() {
            return self.counts.is_serving.store(false, Relaxed);
        }
        self.disconnect();
        sleep(LAST_FRAMES);
        for _ in 0..MAX_DRAIN_ROUNDS {
            if !answer(&mut self) && !self.rings.is_sending() && self.rings.waiting() == 0 {
                break;
            }
        }
    }

    fn is_congested(&self) -> bool {
        self.rings.unsent() >= CONGESTION
    }

    fn disconnect(&self) {
        if self.counts.is_serving.swap(false, Relaxed) {
            self.filter.disconnect(self.rings.queue());
        }
    }
}

/// After a panic, queries reach the sockets instead of a queue that no one reads.
impl Drop for QueueThread {
    fn drop(&mut self) {
        self.disconnect();
    }
}

/// The messages of frames that were received together.
struct Batch {
    frames: Vec<Frame>,
    /// One for each frame.
    slots: Box<[Slot]>,
    /// The number of frames that wait behind them.
    backlog: usize,
    sockets: Vec<(SocketAddr, Arc<OwnedFd>)>,
}

#[repr(C, align(64))]
struct Slot {
    ends: Ends,
    envelope: Envelope,
    datagram: Datagram,
}

/// IP addresses and ports.
struct Ends {
    client: (IpAddr, u16),
    own: (IpAddr, u16),
}

impl Batch {
    fn new(sockets: Vec<(SocketAddr, Arc<OwnedFd>)>) -> Self {
        let nowhere = (IpAddr::from([0; 4]), 0);
        let slot = |_| Slot {
            ends: Ends {
                client: nowhere,
                own: nowhere,
            },
            envelope: Envelope::default(),
            datagram: Datagram::default(),
        };
        Self {
            frames: Vec::with_capacity(BATCH),
            slots: (0..BATCH).map(slot).collect(),
            backlog: 0,
            sockets,
        }
    }

    /// Takes the waiting frames, and frees those that are damaged. False if there were none.
    fn receive(&mut self, rings: &mut Rings, counts: &QueueCounts) -> bool {
        rings.receive(BATCH, &mut self.frames);
        self.backlog = rings.waiting();
        let all = self.frames.len();
        let mut intact = 0;
        while let Some(frame) = self.frames.get(intact) {
            match self.slots[intact].read(&rings.bytes(frame)[..frame.length]) {
                Some(()) => intact += 1,
                None => rings.free(self.frames.remove(intact)),
            }
        }
        for (counter, more) in [(&counts.queries, intact), (&counts.damaged, all - intact)] {
            counter.store(counter.load(Relaxed) + more as u64, Relaxed);
        }
        all > 0
    }

    /// Gives all frames back, with a response or as free ones.
    fn send(&mut self, rings: &mut Rings, mtu: usize, worker: &mut Worker) {
        for (frame, slot) in self.frames.drain(..).zip(&self.slots) {
            let (envelope, response) = (slot.envelope, slot.datagram.response());
            let bytes = rings.bytes(&frame);
            let fits = envelope.packet_length(response) <= mtu
                && envelope.message_at() + response.len() <= bytes.len();
            if fits && !response.is_empty() {
                envelope.turn(bytes);
                let length = envelope.seal(bytes, response, worker.rng.below(1 << 16) as u16);
                rings.send(frame, length);
                continue;
            }
            rings.free(frame);
            if !response.is_empty() {
                let source = Source {
                    ends: &slot.ends,
                    sockets: &self.sockets,
                };
                // As with sockets, a response that cannot be sent is lost.
                let _ = source.return_path().map(|path| path.send(response));
            }
        }
    }
}

impl Slot {
    #[inline(always)]
    fn read(&mut self, frame: &[u8]) -> Option<()> {
        let envelope = Envelope::of(frame)?;
        self.datagram.set_query(envelope.message(frame)?);
        self.envelope = envelope;
        self.ends = Ends {
            client: envelope.source(frame),
            own: envelope.destination(frame),
        };
        Some(())
    }
}

impl Datagrams for Batch {
    fn received(&self) -> usize {
        self.frames.len()
    }

    fn iter_from(&mut self, first: usize) -> impl Iterator<Item = (&mut Datagram, impl Sender)> {
        let sockets = &self.sockets[..];
        let slots = self.slots[first..self.frames.len()].iter_mut();
        slots.map(move |Slot { ends, datagram, .. }| (datagram, Source { ends, sockets }))
    }
}

struct Source<'b> {
    ends: &'b Ends,
    sockets: &'b [(SocketAddr, Arc<OwnedFd>)],
}

impl Sender for Source<'_> {
    #[inline(always)]
    fn address(&self) -> IpAddr {
        self.ends.client.0
    }

    fn return_path(&self) -> Option<ReturnPath> {
        let (own, port) = self.ends.own;
        let has_it =
            |bound: IpAddr| bound == own || bound.is_unspecified() && bound.is_ipv4() == own.is_ipv4();
        let (_, socket) = self
            .sockets
            .iter()
            .find(|(bound, _)| bound.port() == port && has_it(bound.ip()))?;
        Some(ReturnPath::between(socket, own, self.ends.client.into()))
    }
}
