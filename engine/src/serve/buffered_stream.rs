//! A TCP stream with two buffers: received bytes that wait for an answer, and responses that wait for the client.

use std::io::{self, ErrorKind, Read, Write};

/// While this many bytes of responses are unsent, no further queries are answered.
pub const MAX_OUTPUT_BYTES: usize = 16 * 1024;
/// How many bytes are received at once, at most.
pub const READ_SIZE: usize = 4096;

/// A non-blocking stream with its unprocessed input and unsent output.
pub struct BufferedStream<S> {
    /// The connection to the client.
    pub socket: S,
    /// Bytes that were received, but not answered.
    pub input: Vec<u8>,
    /// Responses that are not yet sent.
    pub output: Vec<u8>,
}

impl<S: Read + Write> BufferedStream<S> {
    /// A stream with empty buffers.
    pub fn new(socket: S) -> Self {
        Self {
            socket,
            input: Vec::new(),
            output: Vec::new(),
        }
    }

    /// Adds what has arrived to the input. Returns whether the client has closed its side.
    pub fn receive(&mut self) -> io::Result<bool> {
        let old_length = self.input.len();
        self.input.resize(old_length + READ_SIZE, 0);
        let result = self.socket.read(&mut self.input[old_length..]);
        let received_length = *result.as_ref().unwrap_or(&0);
        self.input.truncate(old_length + received_length);
        match result {
            Ok(count) => Ok(count == 0),
            Err(error) if would_block(&error) => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Sends as much as possible. Returns whether that emptied the output. Sending only a part does not count
    /// as progress, so a client cannot keep its connection open by reading byte by byte.
    pub fn send(&mut self) -> io::Result<bool> {
        let mut written = 0;
        while written < self.output.len() {
            match self.socket.write(&self.output[written..]) {
                Ok(0) => return Err(ErrorKind::WriteZero.into()),
                Ok(count) => written += count,
                Err(error) if error.kind() == ErrorKind::Interrupted => {}
                Err(error) if would_block(&error) => break,
                Err(error) => return Err(error),
            }
        }
        // Frees what was sent, even if the client never reads all of it.
        self.output.drain(..written);
        Ok(written > 0 && self.output.is_empty())
    }

    /// Whether there is space for another response.
    pub fn has_room(&self) -> bool {
        self.output.len() < MAX_OUTPUT_BYTES
    }

    /// Frees unused buffer space, so that idle connections use no memory.
    pub fn free_memory(&mut self) {
        self.input.shrink_to_fit();
        self.output.shrink_to_fit();
    }
}

/// Whether the error only means that the call has to be repeated later.
pub fn would_block(error: &io::Error) -> bool {
    matches!(error.kind(), ErrorKind::WouldBlock | ErrorKind::Interrupted)
}

/// The length of the first message, from the two bytes before it (RFC 1035 section 4.2.2).
pub fn message_length(stream: &[u8]) -> Option<usize> {
    let length = stream.first_chunk::<2>()?;
    Some(usize::from(u16::from_be_bytes(*length)))
}

/// The first message, if it is complete.
pub fn first_message(stream: &[u8]) -> Option<&[u8]> {
    stream.get(2..)?.get(..message_length(stream)?)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_message_is_framed_by_its_length() {
        assert_eq!(first_message(b"\x00\x02abc"), Some(&b"ab"[..]));
        assert_eq!(first_message(b"\x00\x02a"), None);
        assert_eq!(first_message(b"\x00"), None);
    }
}
