//! Requests: messages that Python answers, not the engine. These are NOTIFY (RFC 1996), UPDATE (RFC 2136) and zone
//! transfers (RFC 1995, RFC 5936). The engine answers signed queries (RFC 8945), but Python verifies them, and signs the
//! responses.
//!
//! Serving threads never wait for Python. Requests that Python does not take in time are dropped and counted.

use std::io;
use std::os::fd::{AsRawFd, OwnedFd, RawFd};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::sync::{Mutex, OnceLock, PoisonError};

use crate::client::{Client, Transport};
use crate::serve::syscalls::{ReturnPath, Waker};
use crate::wire::name::skip;
use crate::wire::query::{Header, Question};
use crate::wire::{CLASS_IN, QUESTION_AT, kind};

/// The maximum length of each queue of requests.
pub const MAX_WAITING_REQUESTS: usize = 64;

const OPCODE_QUERY: u8 = 0;
const OPCODE_NOTIFY: u8 = 4;
const OPCODE_UPDATE: u8 = 5;

/// The kinds of requests that at least one zone accepts, as one bit for each kind. Python gets only
/// these kinds. The engine answers requests of other kinds with an error.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct RequestKinds(pub u8);

impl RequestKinds {
    const NOTIFY: u8 = 1;
    const UPDATE: u8 = 2;
    const TRANSFER: u8 = 4;

    /// Whether Python answers any kind of request.
    #[inline(always)]
    pub fn any(self) -> bool {
        self.0 != 0
    }

    /// Whether the message is a request of one of these kinds. Only its header and question need to be complete.
    pub fn include(self, message: &[u8], transport: Transport) -> bool {
        let Some(header) = Header::read(message) else {
            return false;
        };
        if !self.any() || header.response {
            return false;
        }
        let kind = match header.opcode {
            OPCODE_NOTIFY => Self::NOTIFY,
            OPCODE_UPDATE => Self::UPDATE,
            OPCODE_QUERY => kind_of_query(message, transport),
            _ => return false,
        };
        self.0 & kind != 0
    }
}

/// The bit in `RequestKinds` for a message with opcode QUERY; 0 if the engine answers the message.
fn kind_of_query(message: &[u8], transport: Transport) -> u8 {
    let question = skip(message, QUESTION_AT).and_then(|end| Question::read(message, end));
    match question {
        Ok(question) if question.class != CLASS_IN => 0,
        Ok(question) => match question.kind {
            kind::AXFR if transport == Transport::Tcp => RequestKinds::TRANSFER,
            kind::IXFR => RequestKinds::TRANSFER,
            _ => 0,
        },
        Err(_) => 0,
    }
}

/// A request over UDP.
pub struct DatagramRequest {
    /// The message.
    pub message: Box<[u8]>,
    /// If the message is a signed query: the engine's response, which Python has to sign. Otherwise empty.
    pub answer: Box<[u8]>,
    /// The client that it came from.
    pub client: Client,
    /// The path on which the response is sent.
    pub return_path: ReturnPath,
}

/// A connection on which a request arrived. Python answers the request, and all later messages on the
/// connection.
pub struct ConnectionRequest {
    /// The open connection.
    pub stream: OwnedFd,
    /// The client. Its transport is UDP if a proxy forwards datagrams over the connection.
    pub client: Client,
    /// The bytes that were received but not answered, beginning with the two-byte length of the request.
    pub received: Box<[u8]>,
}

/// The requests that wait for Python.
#[derive(Default)]
pub struct Requests {
    datagrams: Queue<DatagramRequest>,
    /// Signed queries have their own queue, so that a flood of them cannot displace other requests.
    signed: Queue<DatagramRequest>,
    connections: Queue<ConnectionRequest>,
    lost: AtomicU64,
    waker: OnceLock<Waker>,
}

impl Requests {
    /// Adds a datagram.
    pub fn add_datagram(&self, request: DatagramRequest) {
        let queue = if request.answer.is_empty() {
            &self.datagrams
        } else {
            &self.signed
        };
        self.announce(queue.add(request));
    }

    /// Adds a connection. If the queue is full, the connection is closed.
    pub fn add_connection(&self, request: ConnectionRequest) {
        self.announce(self.connections.add(request));
    }

    /// Wakes Python for a request that was added, or counts a request that was lost.
    fn announce(&self, was_added: bool) {
        if !was_added {
            self.lost.fetch_add(1, Ordering::Relaxed);
        } else if let Some(waker) = self.waker.get() {
            waker.wake();
        }
    }

    /// A file descriptor that is readable from the moment a request is added until `take` is called.
    pub fn descriptor(&self) -> io::Result<RawFd> {
        if let Some(waker) = self.waker.get() {
            return Ok(waker.as_raw_fd());
        }
        let waker = Waker::new()?;
        // Requests may already be waiting.
        waker.wake();
        Ok(self.waker.get_or_init(|| waker).as_raw_fd())
    }

    /// Takes all requests, the oldest first. In the list of datagrams, signed queries come last.
    pub fn take(&self) -> (Vec<DatagramRequest>, Vec<ConnectionRequest>) {
        if let Some(waker) = self.waker.get() {
            waker.clear();
        }
        let mut datagrams = self.datagrams.take();
        datagrams.extend(self.signed.take());
        (datagrams, self.connections.take())
    }

    /// The number of lost requests.
    pub fn lost(&self) -> u64 {
        self.lost.load(Ordering::Relaxed)
    }
}

struct Queue<T> {
    sender: SyncSender<T>,
    receiver: Mutex<Receiver<T>>,
}

impl<T> Default for Queue<T> {
    fn default() -> Self {
        let (sender, receiver) = sync_channel(MAX_WAITING_REQUESTS);
        let receiver = Mutex::new(receiver);
        Self { sender, receiver }
    }
}

impl<T> Queue<T> {
    /// Returns false if the queue is full.
    fn add(&self, item: T) -> bool {
        self.sender.try_send(item).is_ok()
    }

    fn take(&self) -> Vec<T> {
        let receiver = self.receiver.lock().unwrap_or_else(PoisonError::into_inner);
        receiver.try_iter().take(MAX_WAITING_REQUESTS).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A message with this opcode, and a question for `a.` of this type.
    fn message(opcode: u8, kind: u16) -> Vec<u8> {
        let header = [0, 7, opcode << 3, 0, 0, 1, 0, 0, 0, 0, 0, 0];
        [&header[..], b"\x01a\x00", &kind.to_be_bytes(), &[0, 1]].concat()
    }

    #[test]
    fn only_wanted_requests_are_for_python() {
        let all = RequestKinds(7);
        let table = [
            (OPCODE_NOTIFY, kind::SOA, true, true),
            (OPCODE_UPDATE, kind::SOA, true, true),
            (OPCODE_QUERY, kind::AXFR, false, true),
            (OPCODE_QUERY, kind::IXFR, true, true),
            (OPCODE_QUERY, kind::SOA, false, false),
            (2, kind::SOA, false, false),
        ];
        for (opcode, kind, over_udp, over_tcp) in table {
            let mut message = message(opcode, kind);
            assert_eq!(all.include(&message, Transport::Udp), over_udp, "{opcode} {kind}");
            assert_eq!(all.include(&message, Transport::Tcp), over_tcp, "{opcode} {kind}");
            assert!(!RequestKinds(0).include(&message, Transport::Tcp));
            message[2] |= 0x80;
            assert!(!all.include(&message, Transport::Tcp), "a response");
        }
        assert!(!RequestKinds(6).include(&message(OPCODE_NOTIFY, kind::SOA), Transport::Udp));
        assert!(!all.include(&message(OPCODE_NOTIFY, kind::SOA)[..11], Transport::Udp));
    }

    #[test]
    fn requests_are_lost_and_counted_when_too_many_wait() {
        let requests = Requests::default();
        let stream = || OwnedFd::from(std::fs::File::open("/dev/null").unwrap());
        for number in 0..MAX_WAITING_REQUESTS + 3 {
            requests.add_connection(ConnectionRequest {
                stream: stream(),
                client: Client {
                    address: [127, 0, 0, 1].into(),
                    port: 1024,
                    transport: Transport::Tcp,
                },
                received: [number as u8].into(),
            });
        }
        let (datagrams, connections) = requests.take();
        assert_eq!(
            (datagrams.len(), connections.len(), requests.lost()),
            (0, MAX_WAITING_REQUESTS, 3)
        );
        assert_eq!(connections[1].received[..], [1]);
        assert!(requests.take().1.is_empty());
    }
}
