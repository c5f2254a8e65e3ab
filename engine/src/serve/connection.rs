//! One TCP connection: receives queries and sends responses.
//!
//! A client may send several queries without waiting for responses. If it does not read the responses, no
//! further queries are received. When a request for Python or a signed query arrives, Python takes over the
//! connection. A connection from a proxy begins with a PROXY header, which names the client of all its queries.

use std::io::{self, ErrorKind, Read, Write};
use std::net::{IpAddr, SocketAddr, TcpStream};
use std::os::fd::AsRawFd;

use crate::client::{Client, Transport};
use crate::requests::{ConnectionRequest, RequestKinds};
use crate::serve::ServeContext;
use crate::serve::buffered_stream::{BufferedStream, first_message, message_length};
use crate::serve::proxy::header::{Header, HeaderError};
use crate::serve::responder::{Disposition, Responder};
use crate::serve::syscalls::{Epoll, Interest};
use crate::wire::QUESTION_AT;
use crate::worker::Worker;

/// The maximum length of a query in bytes. It limits the memory for partial messages; real queries are shorter.
pub const MAX_QUERY_LENGTH: usize = 4096;

/// A connection with its unprocessed input and unsent output.
///
/// Works with any non-blocking stream, so that fuzz tests can split the data anywhere.
pub struct Connection<S = TcpStream> {
    stream: BufferedStream<S>,
    client: Client,
    /// The PROXY header is not complete yet, so `client` is still the proxy.
    awaits_header: bool,
    /// Nothing more is received. The connection is closed when all output was sent.
    closing: bool,
    /// The next message is for Python.
    next_is_for_python: bool,
    /// The events that epoll currently reports for this connection.
    interest: Interest,
}

/// The result of `advance`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Progress {
    /// What to wait for next.
    pub interest: Interest,
    /// A whole query was received, or all output was sent.
    pub completed_query_or_write: bool,
    /// Part of a query has been received.
    pub partial_query: bool,
    /// All responses were sent, and the next message is for Python.
    pub next_is_for_python: bool,
    /// The address of the client, if a PROXY header has just named it.
    pub new_client: Option<IpAddr>,
}

impl Progress {
    const AWAITING_HEADER: Self = Self {
        interest: Interest::READ,
        completed_query_or_write: false,
        partial_query: false,
        next_is_for_python: false,
        new_client: None,
    };
}

impl<S: Read + Write> Connection<S> {
    /// A new connection.
    pub fn new(stream: S, peer: SocketAddr) -> Self {
        Self {
            stream: BufferedStream::new(stream),
            client: Client {
                address: peer.ip(),
                port: peer.port(),
                transport: Transport::Tcp,
            },
            awaits_header: false,
            closing: false,
            next_is_for_python: false,
            interest: Interest::READ,
        }
    }

    /// A new connection from a trusted proxy, which must begin with a PROXY header.
    pub fn from_proxy(stream: S, proxy: SocketAddr) -> Self {
        Self {
            awaits_header: true,
            ..Self::new(stream, proxy)
        }
    }

    /// Receives, answers and sends as much as possible without blocking. An error, even the normal end of the stream,
    /// tells the caller to close the connection. `scratch` is a buffer for responses, which all connections share.
    pub fn advance(
        &mut self,
        context: &ServeContext,
        worker: &mut Worker,
        scratch: &mut Vec<u8>,
    ) -> io::Result<Progress> {
        if self.may_read() {
            self.closing = self.stream.receive()?;
        }
        let mut new_client = None;
        if self.awaits_header {
            new_client = self.remove_header(context)?;
            if new_client.is_none() {
                self.stream.free_memory();
                return Ok(Progress::AWAITING_HEADER);
            }
        }
        let mut has_answered = false;
        let mut has_sent_all = false;
        loop {
            has_answered |= self.answer_all(context, worker, scratch)?;
            has_sent_all |= self.stream.send()?;
            // Sending makes room for more responses, so the loop repeats as long as received queries can be answered.
            if !self.stream.output.is_empty()
                || self.next_is_for_python
                || first_message(&self.stream.input).is_none()
            {
                break;
            }
        }
        self.stream.free_memory();
        let next_is_for_python = self.next_is_for_python && self.stream.output.is_empty();
        if self.closing && self.stream.output.is_empty() && !next_is_for_python {
            return Err(ErrorKind::UnexpectedEof.into());
        }
        Ok(Progress {
            interest: Interest {
                read: self.may_read(),
                write: !self.stream.output.is_empty(),
            },
            completed_query_or_write: has_answered || has_sent_all,
            partial_query: !self.stream.input.is_empty(),
            next_is_for_python,
            new_client,
        })
    }

    /// Removes the PROXY header from the input, and returns the address of the client that it names. Returns `None`
    /// while the header is incomplete.
    fn remove_header(&mut self, context: &ServeContext) -> io::Result<Option<IpAddr>> {
        let proxy = SocketAddr::new(self.client.address, self.client.port);
        match Header::read(&self.stream.input) {
            Ok(header) => {
                self.stream.input.drain(..header.length);
                self.client = header.client_or(proxy);
                self.awaits_header = false;
                Ok(Some(self.client.address))
            }
            Err(HeaderError::Incomplete) if !self.closing => Ok(None),
            // Load balancers check a port by connecting and closing, which is not a fault.
            Err(_) if self.stream.input.is_empty() => Err(ErrorKind::UnexpectedEof.into()),
            Err(error) => {
                context.proxies.count_drop(error.into(), proxy.ip());
                Err(ErrorKind::InvalidData.into())
            }
        }
    }

    /// Whether more bytes may be received. Nothing is received while a whole query waits for its answer.
    /// Otherwise a client that does not read its responses could exhaust the memory.
    fn may_read(&self) -> bool {
        !self.closing
            && !self.next_is_for_python
            && self.stream.has_room()
            && first_message(&self.stream.input).is_none()
    }

    /// Answers the complete queries in the input. Stops at a message for Python, or when the output is full. Returns
    /// whether any message was processed.
    ///
    /// Each message is preceded by its length in two bytes (RFC 1035 section 4.2.2).
    fn answer_all(
        &mut self,
        context: &ServeContext,
        worker: &mut Worker,
        scratch: &mut Vec<u8>,
    ) -> io::Result<bool> {
        let mut processed_bytes = 0;
        while self.stream.has_room() {
            let Some(message) = first_message(&self.stream.input[processed_bytes..]) else {
                break;
            };
            let snapshot = context.published.current();
            let responder = match self.client.transport {
                Transport::Tcp => Responder::without_limits(context, &snapshot, worker),
                Transport::Udp => Responder::for_forwarded_datagram(context, &snapshot, worker),
            };
            match responder.answer(message, self.client, worker, scratch) {
                Disposition::Send => {
                    processed_bytes += 2 + message.len();
                    let length = u16::try_from(scratch.len()).map_err(|_| ErrorKind::InvalidData)?;
                    self.stream.output.extend(length.to_be_bytes());
                    self.stream.output.extend_from_slice(scratch);
                }
                // Only a broken or hostile client sends a message that must not be answered. The remaining input is
                // discarded, and the connection is closed.
                Disposition::Discard => {
                    self.closing = true;
                    processed_bytes = self.stream.input.len();
                    break;
                }
                Disposition::PythonAnswers | Disposition::PythonSigns => {
                    self.next_is_for_python = true;
                    break;
                }
            }
        }
        self.stream.input.drain(..processed_bytes);
        if message_length(&self.stream.input).is_some_and(|length| length > MAX_QUERY_LENGTH) {
            self.examine_long_message(context.published.current().server_options().requests);
        }
        Ok(processed_bytes > 0)
    }

    /// Handles a message that is longer than `MAX_QUERY_LENGTH`. Only requests for Python may be that long, because an
    /// UPDATE can have many records. The connection is closed as soon as the message turns out to be something else.
    fn examine_long_message(&mut self, requests: RequestKinds) {
        // The first two bytes are the length of the message.
        let partial_message = &self.stream.input[2..];
        self.next_is_for_python = requests.include(partial_message, self.client.transport);
        let is_undecided = requests.any() && partial_message.len() < QUESTION_AT;
        if !(self.next_is_for_python || is_undecided) {
            self.closing = true;
            self.stream.input.clear();
        }
    }
}

impl Connection {
    /// Turns the connection into a request for Python, with what was received but not answered.
    pub fn into_request(self) -> ConnectionRequest {
        ConnectionRequest {
            stream: self.stream.socket.into(),
            client: self.client,
            received: self.stream.input.into(),
        }
    }

    /// Makes epoll report these events for the connection, under the event number `number`.
    pub fn wait_for(&mut self, epoll: &Epoll, number: u64, interest: Interest) -> io::Result<()> {
        if interest != self.interest {
            self.interest = interest;
            epoll.change(self.stream.socket.as_raw_fd(), number, interest)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::example::change_of;
    use crate::serve::buffered_stream::{MAX_OUTPUT_BYTES, READ_SIZE};
    use crate::serve::proxy::header::tests::{IPV4, header};
    use std::net::TcpListener;

    const QUERY: &[u8] = b"\x00\x11\x00\x07\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x01";

    fn connected() -> (TcpStream, Connection) {
        let listener = TcpListener::bind("127.0.0.1:0").unwrap();
        let client = TcpStream::connect(listener.local_addr().unwrap()).unwrap();
        let (stream, address) = listener.accept().unwrap();
        stream.set_nonblocking(true).unwrap();
        (client, Connection::new(stream, address))
    }

    fn converse<S: Read + Write>(connection: &mut Connection<S>) -> io::Result<Progress> {
        converse_with(connection, RequestKinds::default())
    }

    /// Python answers these requests.
    fn converse_with<S: Read + Write>(
        connection: &mut Connection<S>,
        requests: RequestKinds,
    ) -> io::Result<Progress> {
        let mut worker = Worker::from_seed(1);
        let mut scratch = Vec::new();
        let context = ServeContext::without_stop(std::sync::Arc::default()).unwrap();
        let change = change_of(&[12, requests.0]);
        context.published.publish(&change, false).unwrap();
        connection.advance(&context, &mut worker, &mut scratch)
    }

    #[test]
    fn queries_wait_until_responses_have_been_sent() {
        let (mut client, mut connection) = connected();
        connection.stream.input = QUERY.to_vec();
        connection.stream.output = vec![0; MAX_OUTPUT_BYTES];
        connection.closing = true;
        let reader = std::thread::spawn(move || client.read_to_end(&mut Vec::new()).unwrap());
        while converse(&mut connection).is_ok() {}
        drop(connection);
        assert_eq!(reader.join().unwrap(), MAX_OUTPUT_BYTES + QUERY.len());
    }

    #[test]
    fn nothing_is_read_while_a_whole_query_waits() {
        let (_client, mut connection) = connected();
        connection.stream.input = QUERY.to_vec();
        assert!(!connection.may_read());
        connection.stream.input.pop();
        assert!(connection.may_read());
    }

    /// Returns one piece per read, and accepts this many bytes per write.
    struct Script(Vec<&'static [u8]>, usize);

    impl Read for Script {
        fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
            if self.0.is_empty() {
                Err(ErrorKind::WouldBlock.into())
            } else {
                self.0.remove(0).read(buffer)
            }
        }
    }

    impl Write for Script {
        fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
            match std::mem::take(&mut self.1) {
                0 => Err(ErrorKind::WouldBlock.into()),
                max_length => Ok(max_length.min(bytes.len())),
            }
        }

        fn flush(&mut self) -> io::Result<()> {
            Ok(())
        }
    }

    fn scripted(pieces: &[&'static [u8]], writable_bytes: usize) -> Connection<Script> {
        Connection::new(
            Script(pieces.to_vec(), writable_bytes),
            ([192, 0, 2, 1], 1024).into(),
        )
    }

    #[test]
    fn only_a_whole_query_is_progress() {
        let table: [(&[u8], bool, bool); 4] = [
            (QUERY, true, false),
            (&QUERY[..1], false, true),
            (&QUERY[..9], false, true),
            (
                b"\x00\x11\x00\x07\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x01\x00",
                true,
                true,
            ),
        ];
        for (piece, completed_query_or_write, partial_query) in table {
            let progress = converse(&mut scripted(&[piece], 1000)).unwrap();
            assert_eq!(
                (progress.completed_query_or_write, progress.partial_query),
                (completed_query_or_write, partial_query),
                "{piece:?}"
            );
        }
    }

    #[test]
    fn reading_a_response_byte_by_byte_is_no_progress() {
        let mut connection = scripted(&[QUERY], 1);
        assert!(converse(&mut connection).unwrap().completed_query_or_write);
        for writable_bytes in [1, 2] {
            connection.stream.socket.1 = writable_bytes;
            assert!(!converse(&mut connection).unwrap().completed_query_or_write);
        }
        connection.stream.socket.1 = 1000;
        assert!(converse(&mut connection).unwrap().completed_query_or_write);
    }

    #[test]
    fn unread_responses_use_limited_memory() {
        let questions = QUERY.repeat(READ_SIZE / QUERY.len());
        let questions: &'static [u8] = questions.leak();
        let mut connection = scripted(&[], 0);
        for _ in 0..1000 {
            connection.stream.socket.0.push(questions);
            connection.stream.socket.1 = questions.len() / 2;
            converse(&mut connection).unwrap();
            connection.stream.socket.0.clear();
            let capacity = connection.stream.output.capacity();
            assert!(
                capacity <= MAX_OUTPUT_BYTES + QUERY.len(),
                "{capacity} bytes are kept"
            );
        }
    }

    #[test]
    fn an_idle_connection_uses_no_memory_and_a_partial_query_only_its_own_size() {
        let mut connection = scripted(&[QUERY, &QUERY[..9]], 1000);
        converse(&mut connection).unwrap();
        assert_eq!(
            (
                connection.stream.input.capacity(),
                connection.stream.output.capacity()
            ),
            (0, 0)
        );
        converse(&mut connection).unwrap();
        assert!(connection.stream.input.capacity() < 64);
    }

    const NOTIFY: &[u8] = b"\x00\x11\x00\x07\x20\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x06\x00\x01";

    #[test]
    fn a_request_is_left_to_python_when_all_responses_are_sent() {
        let requests = RequestKinds(1);
        let mut connection = scripted(&[QUERY, NOTIFY, QUERY], 0);
        assert!(
            !converse_with(&mut connection, requests)
                .unwrap()
                .next_is_for_python
        );
        connection.stream.socket.1 = 1;
        let progress = converse_with(&mut connection, requests).unwrap();
        assert!(!progress.next_is_for_python && progress.interest.write && !progress.interest.read);
        connection.stream.socket.1 = 1000;
        assert!(
            converse_with(&mut connection, requests)
                .unwrap()
                .next_is_for_python
        );
        assert_eq!(connection.stream.input, NOTIFY);
        let mut refused = scripted(&[NOTIFY], 1000);
        assert!(!converse(&mut refused).unwrap().next_is_for_python);
    }

    #[test]
    fn a_long_request_is_left_to_python_when_it_has_a_header() {
        let long = b"\xff\xff\x00\x07\x28\x00\x00\x01\x00\x00\x00\x00\x00\x00";
        let mut connection = scripted(&[&long[..13], &long[13..]], 0);
        let updates = RequestKinds(2);
        assert!(
            !converse_with(&mut connection, updates)
                .unwrap()
                .next_is_for_python
        );
        assert!(
            converse_with(&mut connection, updates)
                .unwrap()
                .next_is_for_python
        );
        assert!(converse_with(&mut scripted(&[long], 0), RequestKinds(1)).is_err());
        assert!(converse(&mut scripted(&[&long[..3]], 0)).is_err());
    }

    #[test]
    fn a_proxy_header_may_be_split_anywhere_and_is_no_progress() {
        let header = header(0x21, 0x11, IPV4);
        let bytes: &'static [u8] = [&header, QUERY, QUERY].concat().leak();
        for split in 1..=header.len() {
            let script = Script(vec![&bytes[..split], &bytes[split..]], 0);
            let mut connection = Connection::from_proxy(script, ([127, 0, 0, 1], 1024).into());
            let first = converse(&mut connection).unwrap();
            assert!(!first.completed_query_or_write && first.interest.read, "{split}");
            let second = converse(&mut connection).unwrap();
            assert_eq!(
                first.new_client.xor(second.new_client),
                Some([192, 0, 2, 7].into())
            );
            assert_eq!(connection.stream.output.len(), 2 * QUERY.len(), "{split}");
        }
    }

    #[test]
    fn a_query_that_is_too_long_closes_the_connection() {
        let mut connection = scripted(&[&[0x10, 0x00], &[0]], 0);
        assert!(converse(&mut connection).is_ok());
        assert!(converse(&mut connection).is_ok());
        assert!(converse(&mut scripted(&[&[0x10, 0x01]], 0)).is_err());
    }
}
