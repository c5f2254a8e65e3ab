//! Sends any bytes over a connection, split anywhere, and reads the responses in pieces too. They must be the same as
//! for each message by itself. After a message that must not be answered, is too long or is signed, there must be none.

#![no_main]

use std::cell::RefCell;
use std::io::{self, ErrorKind, Read, Write};
use std::rc::Rc;

use _engine::client::{Client, Transport};
use _engine::respond::respond;
use _engine::serve::ServeContext;
use _engine::serve::connection::{Connection, MAX_QUERY_LENGTH};
use _engine::worker::Worker;
use arbitrary::Arbitrary;
use libfuzzer_sys::fuzz_target;
use model::example::published;
use model::invariants::check;
use model::query::CLIENT;

thread_local! {
    // Two, because each query changes the rotation of answers.
    static CONTEXTS: [ServeContext; 2] = [(); 2].map(|()| {
        ServeContext::without_stop(published(2)).expect("there is a descriptor left")
    });
}

#[derive(Arbitrary, Debug)]
enum Piece {
    /// A message after its length.
    Message(Vec<u8>),
    /// A query for one of the names, and the rest of the message.
    Question(u8, Vec<u8>),
    /// Raw bytes.
    Raw(Vec<u8>),
}

#[derive(Arbitrary, Debug)]
struct Scenario {
    pieces: Vec<Piece>,
    /// The number of bytes after which each read and each write blocks, repeated.
    sizes: Vec<u8>,
}

const NAMES: [&[u8]; 4] = [b"\x03www", b"\x02to", b"\x03sub", b"\x05fails"];

impl Piece {
    fn bytes(&self) -> Vec<u8> {
        match self {
            Self::Message(message) => framed(message),
            Self::Question(name, rest) => {
                let header = b"\x00\x07\x00\x00\x00\x01\x00\x00\x00\x00\x00\x01";
                let label = NAMES[usize::from(*name) % NAMES.len()];
                framed(&[header, label, b"\x07example\x03com\x00", rest].concat())
            }
            Self::Raw(bytes) => bytes.clone(),
        }
    }
}

fn framed(message: &[u8]) -> Vec<u8> {
    let message = &message[..message.len().min(65_535)];
    [&(message.len() as u16).to_be_bytes(), message].concat()
}

/// Input and output of the connection, which are split. The end of the input ends the stream.
#[derive(Default)]
struct Wire {
    input: Vec<u8>,
    output: Vec<u8>,
    sizes: Vec<u8>,
    step: usize,
}

impl Wire {
    /// The number of bytes that the next read or write transfers, at most `max_length`.
    fn cut(&mut self, max_length: usize) -> io::Result<usize> {
        let index = self.step % self.sizes.len().max(1);
        let size = self
            .sizes
            .get(index)
            .map_or(max_length, |size| usize::from(*size));
        self.step += 1;
        match size.min(max_length) {
            0 if max_length > 0 => Err(ErrorKind::WouldBlock.into()),
            count => Ok(count),
        }
    }
}

struct Shared(Rc<RefCell<Wire>>);

impl Read for Shared {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let mut wire = self.0.borrow_mut();
        let max_length = buffer.len().min(wire.input.len());
        let count = wire.cut(max_length)?;
        buffer[..count].copy_from_slice(&wire.input[..count]);
        wire.input.drain(..count);
        Ok(count)
    }
}

impl Write for Shared {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let mut wire = self.0.borrow_mut();
        let count = wire.cut(bytes.len())?;
        wire.output.extend(&bytes[..count]);
        Ok(count)
    }
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

fuzz_target!(|scenario: Scenario| {
    let bytes: Vec<u8> = scenario.pieces.iter().flat_map(Piece::bytes).collect();
    let mut sizes = scenario.sizes;
    // With only zeros there would be no progress.
    sizes.push(255);
    CONTEXTS.with(|[streamed, single]| {
        let expected = answer_each(single, &bytes);
        let actual = in_pieces(streamed, &bytes, sizes);
        assert_eq!(
            actual, expected,
            "the stream's answers differ from those of each message by itself"
        );
    });
});

fn answer_each(context: &ServeContext, mut bytes: &[u8]) -> Vec<u8> {
    let mut responses = Vec::new();
    let mut worker = Worker::from_seed(1);
    let mut out = Vec::new();
    let client = Client {
        address: CLIENT,
        port: 1024,
        transport: Transport::Tcp,
    };
    while let [high, low, rest @ ..] = bytes {
        let length = usize::from(*high) * 256 + usize::from(*low);
        let Some(message) = rest.get(..length).filter(|_| length <= MAX_QUERY_LENGTH) else {
            break;
        };
        let outcome = respond(
            &context.published.current(),
            message,
            client,
            &mut worker,
            &mut out,
        );
        check(message, Transport::Tcp, outcome.map(|_| out.as_slice()), false);
        // Python answers from a signed query on.
        if outcome.is_none_or(|outcome| outcome.signed) {
            break;
        }
        responses.extend((out.len() as u16).to_be_bytes());
        responses.extend(&out);
        bytes = &rest[message.len()..];
    }
    responses
}

fn in_pieces(context: &ServeContext, bytes: &[u8], sizes: Vec<u8>) -> Vec<u8> {
    let wire = Rc::new(RefCell::new(Wire {
        input: bytes.to_vec(),
        sizes,
        ..Wire::default()
    }));
    let mut connection = Connection::new(Shared(Rc::clone(&wire)), (CLIENT, 1024).into());
    let mut worker = Worker::from_seed(1);
    let mut scratch = Vec::new();
    while connection
        .advance(context, &mut worker, &mut scratch)
        .is_ok_and(|progress| !progress.next_is_for_python)
    {}
    drop(connection);
    wire.take().output
}
