//! DNS through AF_XDP: a thread reads the frames of one queue, and sends each response in the frame of its query.
//!
//! Responses that Python writes, or that exceed the MTU, leave through the UDP socket of the same address.

use std::net::{IpAddr, SocketAddr};
use std::os::fd::{AsRawFd, OwnedFd};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, AtomicU64, AtomicUsize, Ordering::Relaxed};
use std::thread::sleep;
use std::time::Duration;

use trunkline_xdp::{Envelope, Filter, Frame, MAX_WAITING_FRAMES, Rings};

use crate::counters::Overload;
use crate::datagram::{Datagram, MAX_QUERY_LENGTH};
use crate::serve::batch::{Datagrams, Sender, answer_batch};
use crate::serve::syscalls::ReturnPath;
use crate::serve::{MAX_DRAIN_ROUNDS, ServeContext};
use crate::worker::Worker;

/// The number of frames that are answered before their responses are sent.
const BATCH_SIZE: usize = 64;
/// With more waiting frames than this, the queue is overloaded. Sending takes most of the time, so the thread
/// catches up by dropping responses.
const MAX_BACKLOG: usize = MAX_WAITING_FRAMES as usize / 2;
/// With this many unsent responses the interface is congested, and the thread stops taking queries. If it continued,
/// unsent responses would occupy all frames. The overload would then go unnoticed, and with zero copy the interface
/// could receive no other traffic.
const MAX_UNSENT_RESPONSES: u32 = MAX_WAITING_FRAMES / 4;
/// How often a congested interface is asked to send more.
const CONGESTION_INTERVAL: Duration = Duration::from_micros(200);
/// How often a new process asks whether the old one has left the queue. Queries wait in the queue meanwhile.
const TURN_INTERVAL: Duration = Duration::from_micros(500);
/// After the filter is disconnected, frames that had already passed it may still arrive for this long.
const LAST_FRAMES_DELAY: Duration = Duration::from_millis(10);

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
    /// Waits until no other process uses the queue, then answers its queries. When the thread is stopped, a process
    /// that waits to take over the queue gets the remaining queries. If there is no such process, the thread
    /// answers them.
    pub fn serve(mut self, context: &ServeContext) {
        let mut batch = Batch::new(std::mem::take(&mut self.sockets));
        let mut response = Vec::with_capacity(MAX_QUERY_LENGTH);
        let mut worker = context.worker();
        while !self.rings.take_turn() {
            if context.is_stopping() {
                return;
            }
            sleep(TURN_INTERVAL);
        }
        let is_connected = self.filter.connect(self.rings.queue()).is_ok();
        self.counts.is_serving.store(is_connected, Relaxed);
        // Answers one batch, and returns whether any frame was received.
        let mut answer_next_batch = |thread: &mut Self| {
            let has_received = !thread.is_congested() && batch.receive(&mut thread.rings, &thread.counts);
            if has_received {
                let overload = (batch.backlog > MAX_BACKLOG).then_some(Overload::XdpQueue);
                answer_batch(&mut batch, overload, context, &mut worker, &mut response);
                batch.send(&mut thread.rings, thread.mtu.load(Relaxed), &mut worker);
            }
            thread.rings.reclaim(Rings::free);
            thread.rings.flush();
            has_received
        };
        while !context.is_stopping() {
            if answer_next_batch(&mut self) {
                continue;
            }
            if self.is_congested() {
                sleep(CONGESTION_INTERVAL)
            } else {
                self.rings.wait(Some(context.waker().as_raw_fd()), None)
            }
        }
        if self.rings.queue().has_successor() {
            self.counts.is_serving.store(false, Relaxed);
            return;
        }
        self.disconnect();
        sleep(LAST_FRAMES_DELAY);
        for _ in 0..MAX_DRAIN_ROUNDS {
            if !answer_next_batch(&mut self) && !self.rings.is_sending() && self.rings.waiting() == 0 {
                break;
            }
        }
    }

    fn is_congested(&self) -> bool {
        self.rings.unsent() >= MAX_UNSENT_RESPONSES
    }

    fn disconnect(&self) {
        if self.counts.is_serving.swap(false, Relaxed) {
            self.filter.disconnect(self.rings.queue());
        }
    }
}

/// Disconnects the queue even after a panic, so that queries go to the UDP sockets instead of a queue that is not read.
impl Drop for QueueThread {
    fn drop(&mut self) {
        self.disconnect();
    }
}

/// The messages of frames that were received together.
struct Batch {
    frames: Vec<Frame>,
    /// One slot for each frame.
    slots: Box<[Slot]>,
    /// The number of frames that still wait in the queue.
    backlog: usize,
    sockets: Vec<(SocketAddr, Arc<OwnedFd>)>,
}

#[repr(C, align(64))]
struct Slot {
    ends: Endpoints,
    envelope: Envelope,
    datagram: Datagram,
}

/// The IP address and port of the client, and the local address and port that the query was sent to.
struct Endpoints {
    client: (IpAddr, u16),
    local: (IpAddr, u16),
}

impl Batch {
    fn new(sockets: Vec<(SocketAddr, Arc<OwnedFd>)>) -> Self {
        let unspecified = (IpAddr::from([0; 4]), 0);
        let slot = |_| Slot {
            ends: Endpoints {
                client: unspecified,
                local: unspecified,
            },
            envelope: Envelope::default(),
            datagram: Datagram::default(),
        };
        Self {
            frames: Vec::with_capacity(BATCH_SIZE),
            slots: (0..BATCH_SIZE).map(slot).collect(),
            backlog: 0,
            sockets,
        }
    }

    /// Takes the waiting frames, and frees the damaged ones. Returns false if no frame was waiting.
    fn receive(&mut self, rings: &mut Rings, counts: &QueueCounts) -> bool {
        rings.receive(BATCH_SIZE, &mut self.frames);
        self.backlog = rings.waiting();
        let received_count = self.frames.len();
        let mut intact_count = 0;
        while let Some(frame) = self.frames.get(intact_count) {
            match self.slots[intact_count].read(&rings.bytes(frame)[..frame.length]) {
                Some(()) => intact_count += 1,
                None => rings.free(self.frames.remove(intact_count)),
            }
        }
        for (counter, increment) in [
            (&counts.queries, intact_count),
            (&counts.damaged, received_count - intact_count),
        ] {
            counter.store(counter.load(Relaxed) + increment as u64, Relaxed);
        }
        received_count > 0
    }

    /// Gives all frames back to the rings: each frame is either sent with its response, or freed.
    fn send(&mut self, rings: &mut Rings, mtu: usize, worker: &mut Worker) {
        for (frame, slot) in self.frames.drain(..).zip(&self.slots) {
            let envelope = slot.envelope;
            let response = slot.datagram.response();
            let bytes = rings.bytes(&frame);
            let fits = envelope.packet_length(response) <= mtu
                && envelope.message_at() + response.len() <= bytes.len();
            if fits && !response.is_empty() {
                envelope.turn(bytes);
                let packet_id = worker.rng.below(1 << 16) as u16;
                let length = envelope.seal(bytes, response, packet_id);
                rings.send(frame, length);
                continue;
            }
            rings.free(frame);
            // A response that exceeds the MTU or the frame leaves through a socket.
            if !response.is_empty() {
                let source = Source {
                    ends: &slot.ends,
                    sockets: &self.sockets,
                };
                // As with sockets, a response that cannot be sent is lost.
                if let Some(path) = source.return_path() {
                    let _ = path.send(response);
                }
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
        self.ends = Endpoints {
            client: envelope.source(frame),
            local: envelope.destination(frame),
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
    ends: &'b Endpoints,
    sockets: &'b [(SocketAddr, Arc<OwnedFd>)],
}

impl Sender for Source<'_> {
    #[inline(always)]
    fn address(&self) -> IpAddr {
        let (address, _port) = self.ends.client;
        address
    }

    #[inline(always)]
    fn port(&self) -> u16 {
        let (_address, port) = self.ends.client;
        port
    }

    fn return_path(&self) -> Option<ReturnPath> {
        let (local_address, local_port) = self.ends.local;
        let covers_local_address = |bound: IpAddr| {
            let is_same_family = bound.is_ipv4() == local_address.is_ipv4();
            bound == local_address || (bound.is_unspecified() && is_same_family)
        };
        let (_, socket) = self
            .sockets
            .iter()
            .find(|(bound, _)| bound.port() == local_port && covers_local_address(bound.ip()))?;
        Some(ReturnPath::between(
            socket,
            local_address,
            self.ends.client.into(),
        ))
    }
}
