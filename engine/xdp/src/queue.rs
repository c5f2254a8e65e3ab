//! The socket for one queue of an interface, and the rings through which frames are passed.
//!
//! ```text
//! free ──► kernel ──► received ──► process ──► outgoing ──► kernel ──► sent ──► process ──► free
//! ```
//!
//! A process that only responds to queries holds no frame after `flush`: every frame is in a ring or with the kernel.
//! So another process can take over with nothing but the descriptors. A file lock says which process may use the rings.

use std::fs::File;
use std::io::{self, ErrorKind};
use std::os::fd::{AsRawFd, OwnedFd, RawFd};
use std::sync::Arc;
use std::sync::atomic::Ordering::{Acquire, Relaxed, Release};
use std::thread::sleep;
use std::time::{Duration, Instant};

use prefetch_index::prefetch_index;

use crate::cannot;
use crate::kernel::{Mapping, Socket, lock, memory_file};

/// The number of frames of a queue. Every ring except `received` can hold them all, and so never overflows.
pub const FRAME_COUNT: u32 = 8192;
/// The number of received frames that can wait. It is less than `FRAME_COUNT`, because with zero copy the
/// driver needs free frames for all traffic, also during a flood.
pub const MAX_WAITING_FRAMES: u32 = FRAME_COUNT / 2;
const FRAME_SIZE: usize = 2048;
/// The largest length of a received frame in bytes. The kernel keeps the start of each frame for itself.
pub const MAX_FRAME_LENGTH: usize = FRAME_SIZE - 256;
const MEMORY_SIZE: usize = FRAME_COUNT as usize * FRAME_SIZE;
/// Without zero copy, a system call sends at most this many frames.
const MAX_FRAMES_PER_SEND: u32 = 32;

/// How long to wait for a busy queue. The kernel frees a queue only some time after the last process that
/// used it ended.
const RELEASE_TIMEOUT: Duration = Duration::from_secs(2);
const RETRY_DELAY: Duration = Duration::from_millis(10);

/// The byte of the memory file that is locked by the process that uses the rings.
const USER_LOCK_BYTE: u8 = 0;
/// The byte that is locked by a process that waits for the rings.
const SUCCESSOR_LOCK_BYTE: u8 = 1;

/// The part of a queue that any thread may use.
pub struct Queue {
    /// The index of the queue at its interface.
    pub number: u32,
    socket: Socket,
    memory: File,
}

impl Queue {
    /// The descriptors for another process.
    pub fn descriptors(&self) -> [RawFd; 2] {
        [self.socket.0.as_raw_fd(), self.memory.as_raw_fd()]
    }

    /// Whether the interface reads and writes the frames itself.
    pub fn is_zero_copy(&self) -> bool {
        let options = self.socket.get::<u32, 1>(libc::XDP_OPTIONS);
        options.is_ok_and(|[flags]| flags & libc::XDP_OPTIONS_ZEROCOPY != 0)
    }

    /// The number of frames that the kernel dropped because too many were waiting.
    pub fn overflowed(&self) -> u64 {
        let statistics = self.socket.get::<u64, 6>(libc::XDP_STATISTICS);
        statistics.map_or(0, |[no_frame, _, _, ring_full, _, _]| no_frame + ring_full)
    }

    /// Whether another process waits for its turn.
    pub fn has_successor(&self) -> bool {
        lock(&self.memory, libc::F_GETLK, libc::F_WRLCK, SUCCESSOR_LOCK_BYTE)
            .is_ok_and(|kind| kind != libc::F_UNLCK)
    }

    fn set_lock(&self, kind: libc::c_int, byte: u8) -> bool {
        lock(&self.memory, libc::F_SETLK, kind, byte).is_ok()
    }
}

/// A frame that belongs to this process until it is sent or freed.
#[derive(Debug)]
pub struct Frame {
    at: usize,
    /// The number of bytes received.
    pub length: usize,
}

/// The part of a queue that one thread uses.
pub struct Rings {
    queue: Arc<Queue>,
    frames: Mapping,
    received: Ring<16>,
    outgoing: Ring<16>,
    free: Ring<8>,
    sent: Ring<8>,
}

impl Rings {
    /// Opens the queue `number` of an interface. Also returns `spare` frames, in which the caller can send messages of
    /// its own, as a load generator does. All other frames are given to the kernel for receiving.
    pub fn open(interface: u32, number: u32, zero_copy: bool, spare: u32) -> io::Result<(Self, Vec<Frame>)> {
        let socket = Socket::open().map_err(cannot("open an AF_XDP socket"))?;
        let memory = memory_file().map_err(cannot("allocate frames"))?;
        memory
            .set_len(MEMORY_SIZE as u64)
            .map_err(cannot("allocate frames"))?;
        let frames = Mapping::of(&memory, 0, MEMORY_SIZE).map_err(cannot("allocate frames"))?;
        socket
            .register(&frames, FRAME_SIZE as u32)
            .map_err(cannot("lock the memory for frames"))?;
        for (ring, entries) in [
            (libc::XDP_RX_RING, MAX_WAITING_FRAMES),
            (libc::XDP_TX_RING, FRAME_COUNT),
            (libc::XDP_UMEM_FILL_RING, FRAME_COUNT),
            (libc::XDP_UMEM_COMPLETION_RING, FRAME_COUNT),
        ] {
            socket
                .set_ring_size(ring, entries)
                .map_err(cannot("allocate a ring"))?;
        }
        let queue = Queue {
            number,
            socket,
            memory,
        };
        let mut rings = Self::map(queue, frames).map_err(cannot("map a ring"))?;
        let mut all_frames = (0..MEMORY_SIZE)
            .step_by(FRAME_SIZE)
            .map(|at| Frame { at, length: 0 });
        let spare = all_frames.by_ref().take(spare as usize).collect();
        for frame in all_frames {
            rings.free(frame);
        }
        rings.free.produce();
        rings
            .bind(interface, zero_copy)
            .map_err(cannot(&format!("bind to queue {number}")))?;
        Ok((rings, spare))
    }

    /// Binds the socket, and waits if the queue is still busy. Without `XDP_COPY`, the kernel uses zero copy
    /// if the driver supports it.
    fn bind(&self, interface: u32, zero_copy: bool) -> io::Result<()> {
        let copy_flag = if zero_copy { 0 } else { libc::XDP_COPY };
        let flags = libc::XDP_USE_NEED_WAKEUP | copy_flag;
        let deadline = Instant::now() + RELEASE_TIMEOUT;
        loop {
            match self.queue.socket.bind(interface, self.queue.number, flags) {
                Err(error) if error.kind() == ErrorKind::ResourceBusy && Instant::now() < deadline => {
                    sleep(RETRY_DELAY)
                }
                result => return result,
            }
        }
    }

    /// The queue of another process, from its `descriptors`. Use it only after `take_turn`.
    pub fn adopt(number: u32, [socket, memory]: [OwnedFd; 2]) -> io::Result<Self> {
        let socket = Socket(socket);
        let memory = File::from(memory);
        if memory.metadata()?.len() != MEMORY_SIZE as u64 {
            return Err(cannot("take over the frames")(ErrorKind::InvalidInput.into()));
        }
        let frames = Mapping::of(&memory, 0, MEMORY_SIZE).map_err(cannot("take over the frames"))?;
        let queue = Queue {
            number,
            socket,
            memory,
        };
        Self::map(queue, frames).map_err(cannot("take over a ring"))
    }

    fn map(queue: Queue, frames: Mapping) -> io::Result<Self> {
        let socket = &queue.socket;
        // The kernel reports four offsets for each of the four rings; see `Ring::map`.
        let offsets = socket
            .get::<u64, 16>(libc::XDP_MMAP_OFFSETS)?
            .map(|offset| offset as usize);
        Ok(Self {
            received: Ring::map(
                socket,
                libc::XDP_PGOFF_RX_RING as u64,
                &offsets[..4],
                MAX_WAITING_FRAMES,
            )?,
            outgoing: Ring::map(
                socket,
                libc::XDP_PGOFF_TX_RING as u64,
                &offsets[4..8],
                FRAME_COUNT,
            )?,
            free: Ring::map(
                socket,
                libc::XDP_UMEM_PGOFF_FILL_RING,
                &offsets[8..12],
                FRAME_COUNT,
            )?,
            sent: Ring::map(
                socket,
                libc::XDP_UMEM_PGOFF_COMPLETION_RING,
                &offsets[12..],
                FRAME_COUNT,
            )?,
            queue: Arc::new(queue),
            frames,
        })
    }

    /// The part that other threads may use.
    pub fn queue(&self) -> &Arc<Queue> {
        &self.queue
    }

    /// Tries to become the process that uses the rings, and continues where the previous process stopped. The turn
    /// lasts until the rings are dropped. Returns false if another process still has its turn. In that
    /// process, `has_successor` then returns true.
    pub fn take_turn(&mut self) -> bool {
        if !self.queue.set_lock(libc::F_WRLCK, USER_LOCK_BYTE) {
            self.queue.set_lock(libc::F_RDLCK, SUCCESSOR_LOCK_BYTE);
            return false;
        }
        self.queue.set_lock(libc::F_UNLCK, SUCCESSOR_LOCK_BYTE);
        self.received.next = self.received.consumed();
        self.sent.next = self.sent.consumed();
        self.outgoing.next = self.outgoing.produced();
        self.free.next = self.free.produced();
        true
    }

    /// The number of received frames that wait.
    #[inline]
    pub fn waiting(&self) -> usize {
        self.received.produced().wrapping_sub(self.received.next) as usize
    }

    /// Takes at most `max_count` received frames.
    #[inline]
    pub fn receive(&mut self, max_count: usize, frames: &mut Vec<Frame>) {
        for _ in 0..self.waiting().min(max_count) {
            // An entry is the frame's address, its length, and options.
            let [address @ .., length0, length1, length2, length3, _, _, _, _] = *self.received.entry();
            let frame = Frame {
                at: u64::from_ne_bytes(address) as usize,
                length: u32::from_ne_bytes([length0, length1, length2, length3]) as usize,
            };
            // Another core or the interface wrote the frame, so it is not cached here. Most queries take two
            // cache lines.
            let bytes = self.bytes(&frame);
            prefetch_index(&*bytes, 0);
            prefetch_index(&*bytes, 64);
            frames.push(frame);
        }
    }

    /// The content of a frame, and the space after it.
    #[inline(always)]
    pub fn bytes(&mut self, frame: &Frame) -> &mut [u8] {
        self.frames.part(frame.at, FRAME_SIZE - frame.at % FRAME_SIZE)
    }

    /// Sends the first `length` bytes of the frame at the next `flush`.
    #[inline(always)]
    pub fn send(&mut self, frame: Frame, length: usize) {
        let entry = self.outgoing.entry();
        entry[..8].copy_from_slice(&(frame.at as u64).to_ne_bytes());
        entry[8..12].copy_from_slice(&(length as u32).to_ne_bytes());
        entry[12..].fill(0);
    }

    /// Lets the kernel receive into the frame after the next `flush`.
    #[inline(always)]
    pub fn free(&mut self, frame: Frame) {
        let frame_start = frame.at - frame.at % FRAME_SIZE;
        *self.free.entry() = (frame_start as u64).to_ne_bytes();
    }

    /// Takes the frames that the kernel has sent, and passes each to `reuse`.
    #[inline]
    pub fn reclaim(&mut self, mut reuse: impl FnMut(&mut Self, Frame)) {
        for _ in 0..self.sent.produced().wrapping_sub(self.sent.next) {
            let at = u64::from_ne_bytes(*self.sent.entry()) as usize;
            reuse(self, Frame { at, length: 0 });
        }
    }

    /// Hands the outgoing frames and the free frames to the kernel.
    pub fn flush(&mut self) {
        // The order matters if the process is killed between these calls: some frames are then lost, but none
        // is in two rings.
        self.received.consume();
        self.sent.consume();
        self.outgoing.produce();
        self.free.produce();
        if self.free.needs_wakeup() {
            self.queue.socket.wake_to_receive();
        }
        // Older kernels report progress only after they have sent all frames that they found in the ring. So the loop
        // continues even without visible progress, but only for as many calls as these frames need.
        let mut unsent = self.unsent();
        let mut remaining_calls = 1..unsent.div_ceil(MAX_FRAMES_PER_SEND);
        while unsent > 0 && self.outgoing.needs_wakeup() {
            let has_more = self.queue.socket.wake_to_send() && remaining_calls.next().is_some();
            let unsent_before = unsent;
            unsent = self.unsent();
            if unsent == unsent_before && !has_more {
                break;
            }
        }
    }

    /// The number of outgoing frames that the kernel has not taken yet.
    #[inline]
    pub fn unsent(&self) -> u32 {
        self.outgoing.next.wrapping_sub(self.outgoing.consumed())
    }

    /// Whether any frame that was passed to `send` has not come back through `reclaim` yet.
    pub fn is_sending(&self) -> bool {
        self.outgoing.next != self.sent.next
    }

    /// Waits until a frame is received, `other` is readable or the time is over. While frames are being sent, it waits
    /// at most a millisecond, because nothing announces that they can be reclaimed.
    pub fn wait(&self, other: Option<RawFd>, time: Option<Duration>) {
        let milliseconds = if self.is_sending() {
            1
        } else {
            time.map_or(-1, |time| time.as_millis() as libc::c_int)
        };
        if !self.queue.socket.wait(other, milliseconds) {
            sleep(RETRY_DELAY);
        }
    }
}

impl Drop for Rings {
    fn drop(&mut self) {
        self.queue.set_lock(libc::F_UNLCK, SUCCESSOR_LOCK_BYTE);
        self.queue.set_lock(libc::F_UNLCK, USER_LOCK_BYTE);
    }
}

/// A ring with entries of `SIZE` bytes. One side produces them and the other consumes them. Each side has a
/// count that only increases, and `mask` turns a count into an index.
struct Ring<const SIZE: usize> {
    memory: Mapping,
    producer_at: usize,
    consumer_at: usize,
    entries_at: usize,
    flags_at: usize,
    mask: u32,
    /// The count of this process. The kernel sees it only after `produce` or `consume`.
    next: u32,
}

impl<const SIZE: usize> Ring<SIZE> {
    fn map(socket: &Socket, ring: u64, offsets: &[usize], entries: u32) -> io::Result<Self> {
        Ok(Self {
            memory: Mapping::of(&socket.0, ring, offsets[2] + entries as usize * SIZE)?,
            producer_at: offsets[0],
            consumer_at: offsets[1],
            entries_at: offsets[2],
            flags_at: offsets[3],
            mask: entries - 1,
            next: 0,
        })
    }

    /// Returns the next entry, to read or to write, and advances past it.
    #[inline(always)]
    fn entry(&mut self) -> &mut [u8; SIZE] {
        let at = self.entries_at + (self.next & self.mask) as usize * SIZE;
        self.next = self.next.wrapping_add(1);
        match self.memory.part(at, SIZE).try_into() {
            Ok(entry) => entry,
            Err(_) => unreachable!("the part has this size"),
        }
    }

    #[inline(always)]
    fn produced(&self) -> u32 {
        self.memory.shared(self.producer_at).load(Acquire)
    }

    #[inline(always)]
    fn consumed(&self) -> u32 {
        self.memory.shared(self.consumer_at).load(Acquire)
    }

    fn produce(&self) {
        self.memory.shared(self.producer_at).store(self.next, Release);
    }

    fn consume(&self) {
        self.memory.shared(self.consumer_at).store(self.next, Release);
    }

    fn needs_wakeup(&self) -> bool {
        self.memory.shared(self.flags_at).load(Relaxed) & libc::XDP_RING_NEED_WAKEUP != 0
    }
}
