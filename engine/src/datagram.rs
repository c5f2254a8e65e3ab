//! A buffer for one UDP message, in which a query can be turned into its response.

/// The size of the buffer in bytes. A longer query is cut off, and therefore malformed.
pub const MAX_QUERY_LENGTH: usize = 2048;

/// What the buffer contains.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[repr(u32)]
enum Kind {
    Query,
    Response,
}

/// A query, which may be turned into its response in place: most responses are the query with a few bytes inserted.
///
/// Bytes after the message are left over from earlier messages and have no meaning.
#[derive(Debug)]
#[repr(C)]
pub struct Datagram {
    length: u32,
    kind: Kind,
    /// The received message is written here.
    pub buffer: [u8; MAX_QUERY_LENGTH],
}

impl Default for Datagram {
    fn default() -> Self {
        Self {
            length: 0,
            kind: Kind::Query,
            buffer: [0; MAX_QUERY_LENGTH],
        }
    }
}

impl Datagram {
    /// Marks the buffer as a query of this length.
    #[inline(always)]
    pub fn set_received(&mut self, length: u32) {
        self.length = length;
        self.kind = Kind::Query;
    }

    /// Copies a query into the buffer. A query that is too long is cut off.
    pub fn set_query(&mut self, message: &[u8]) {
        let length = message.len().min(MAX_QUERY_LENGTH);
        self.buffer[..length].copy_from_slice(&message[..length]);
        self.set_received(length as u32);
    }

    /// Marks the buffer as a response of this length.
    #[inline(always)]
    pub fn set_response_length(&mut self, length: usize) {
        self.length = length as u32;
        self.kind = Kind::Response;
    }

    /// Copies a response into the buffer.
    pub fn set_response(&mut self, response: &[u8]) {
        self.set_query(response);
        self.kind = Kind::Response;
    }

    /// The length of the message in bytes.
    #[inline(always)]
    pub fn length(&self) -> usize {
        self.length as usize
    }

    /// The message.
    #[inline(always)]
    pub fn message(&self) -> &[u8] {
        self.buffer.get(..self.length()).unwrap_or(&self.buffer)
    }

    /// The response; empty while the buffer still contains the query.
    #[inline(always)]
    pub fn response(&self) -> &[u8] {
        match self.kind {
            Kind::Query => &[],
            Kind::Response => self.message(),
        }
    }
}
