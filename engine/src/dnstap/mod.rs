//! Logs every response as a dnstap message, to a socket or a file.
//!
//! ```text
//! serving thread ─► tap ─► ring ─┐
//! serving thread ─► tap ─► ring ─┼─► writer thread ─► socket or file
//! Python         ─► tap ─► ring ─┘
//! ```
//!
//! A serving thread never waits: if its ring is full, the message is counted as lost. The serving threads
//! encode the frames themselves. With the fixed layout of `message`, that costs no more than passing the raw
//! values to the writer. So the rings hold finished frames, and the writer passes their memory directly to
//! the kernel.

mod file;
mod frames;
pub mod message;
mod ring;
mod socket;
pub mod tap;
mod writer;

use std::io;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::sync::atomic::{AtomicBool, AtomicI32, AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::thread::{Builder, JoinHandle, sleep};
use std::time::{Duration, Instant};

use crate::dnstap::message::TextField;
use crate::dnstap::ring::{Consumer, RingCounts};
use crate::dnstap::tap::Tap;

/// The size of each thread's ring in bytes: about 100,000 messages.
const RING_SIZE: usize = 16 << 20;
/// How long a stop waits for the receiver to take the remaining messages.
const FLUSH_TIMEOUT: Duration = Duration::from_secs(2);
const FLUSH_CHECK_INTERVAL: Duration = Duration::from_millis(2);

/// Where the messages go.
#[derive(Debug, Clone)]
pub enum Destination {
    /// A receiver at a Unix socket.
    Unix(PathBuf),
    /// A receiver at a TCP port.
    Tcp(SocketAddr),
    /// A regular file.
    File(PathBuf),
}

/// The numbers of messages, and whether the destination takes them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Status {
    /// Messages that the kernel has taken.
    pub written: u64,
    /// Messages that did not fit into a ring, or were still waiting after the stop.
    pub lost: u64,
    /// Messages in the rings.
    pub waiting: u64,
    /// The number of the error that prevents writing, or 0. `ETIMEDOUT` means that the receiver does not read, and
    /// `EPROTO` that the receiver or the file is not for dnstap.
    pub error: i32,
}

/// What the serving threads, the writer thread and Python share.
#[derive(Debug)]
pub struct Dnstap {
    destination: Destination,
    identity: TextField,
    /// Rings that the writer does not read yet.
    new_rings: Mutex<Vec<Consumer>>,
    ring_counts: Mutex<Vec<RingCounts>>,
    writer: Mutex<Option<JoinHandle<()>>>,
    written: AtomicU64,
    error: AtomicI32,
    is_stopping: AtomicBool,
    has_stopped: AtomicBool,
}

impl Dnstap {
    /// `identity` names this server in each message. Nothing is opened before `start`.
    pub fn new(destination: Destination, identity: &str) -> Arc<Self> {
        Arc::new(Self {
            destination,
            identity: TextField::identity(identity),
            new_rings: Mutex::default(),
            ring_counts: Mutex::default(),
            writer: Mutex::default(),
            written: AtomicU64::default(),
            error: AtomicI32::default(),
            is_stopping: AtomicBool::default(),
            has_stopped: AtomicBool::default(),
        })
    }

    /// A tap with a new ring, for one thread.
    pub fn tap(&self) -> Tap {
        let (producer, consumer) = ring::new(RING_SIZE);
        locked(&self.ring_counts).push(producer.counts());
        locked(&self.new_rings).push(consumer);
        Tap::new(producer, self.identity.clone())
    }

    /// Starts the writer thread, unless it runs already.
    pub fn start(self: &Arc<Self>) -> io::Result<()> {
        let mut writer = locked(&self.writer);
        if writer.is_none() {
            let dnstap = Arc::clone(self);
            let thread = Builder::new().name("dnstap".into());
            *writer = Some(thread.spawn(move || writer::run(&dnstap))?);
        }
        Ok(())
    }

    /// Writes the waiting messages and ends the stream. A writer that hangs in a system call is left behind.
    pub fn stop(&self) {
        self.is_stopping.store(true, Ordering::Release);
        let writer = locked(&self.writer).take();
        if let Some(writer) = writer {
            writer.thread().unpark();
            let deadline = Instant::now() + FLUSH_TIMEOUT;
            while !writer.is_finished() && Instant::now() < deadline {
                sleep(FLUSH_CHECK_INTERVAL);
            }
        }
        self.has_stopped.store(true, Ordering::Relaxed);
    }

    /// The current numbers.
    pub fn status(&self) -> Status {
        let written = self.written.load(Ordering::Acquire);
        let ring_counts = locked(&self.ring_counts);
        let added: u64 = ring_counts.iter().map(RingCounts::added).sum();
        let mut lost = ring_counts.iter().map(RingCounts::refused).sum();
        let mut waiting = added.saturating_sub(written);
        if self.has_stopped.load(Ordering::Relaxed) {
            lost += std::mem::take(&mut waiting);
        }
        Status {
            written,
            lost,
            waiting,
            error: self.error.load(Ordering::Relaxed),
        }
    }
}

fn locked<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
