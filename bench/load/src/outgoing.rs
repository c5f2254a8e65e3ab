//! Collects messages that are sent together, combined with UDP GSO where possible.

use std::net::{Ipv4Addr, SocketAddrV4, UdpSocket};
use std::ops::Range;

use crate::syscalls::{BATCH, SendBuffers};

/// The maximum size of a datagram that the kernel splits into segments: less than 64 KiB with its headers.
const MAX_GSO_BYTES: usize = 60_000;

/// Consecutive messages of the same length, or one message with its own source address.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GsoBatch {
    /// Their range in the buffer.
    pub range: Range<usize>,
    /// The length of each message.
    pub length: usize,
    /// Their source address, if it is given.
    pub source: Option<Ipv4Addr>,
}

impl GsoBatch {
    /// The number of messages.
    pub fn messages(&self) -> usize {
        self.range.len() / self.length
    }
}

/// The messages that are sent next.
pub struct Outgoing {
    bytes: Vec<u8>,
    batches: Vec<GsoBatch>,
    max_segments: usize,
    buffers: SendBuffers,
}

impl Outgoing {
    /// An empty buffer. At most `max_segments` messages are combined; `destination` is needed if the socket is not
    /// connected.
    pub fn to(destination: Option<SocketAddrV4>, max_segments: usize) -> Self {
        Self {
            bytes: Vec::with_capacity(BATCH * 512),
            batches: Vec::with_capacity(BATCH),
            max_segments,
            buffers: SendBuffers::to(destination),
        }
    }

    /// Adds a message with this ID.
    pub fn push(&mut self, message: &[u8], id: u16, source: Option<Ipv4Addr>) {
        let start = self.bytes.len();
        let length = message.len();
        self.bytes.extend_from_slice(message);
        self.bytes[start..start + 2].copy_from_slice(&id.to_be_bytes());
        // A datagram has one control message, which either sets its source or splits it into segments.
        match self.batches.last_mut() {
            Some(last)
                if (last.length, last.source, source) == (length, None, None)
                    && last.messages() < self.max_segments
                    && last.range.len() + length <= MAX_GSO_BYTES =>
            {
                last.range.end += length;
            }
            _ => self.batches.push(GsoBatch {
                range: start..start + length,
                length,
                source,
            }),
        }
    }

    /// Sends all messages; those that cannot be sent are lost.
    pub fn send(&mut self, socket: &UdpSocket) {
        self.buffers.send(socket, &self.bytes, &self.batches);
        self.bytes.clear();
        self.batches.clear();
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const SOURCE: Option<Ipv4Addr> = Some(Ipv4Addr::new(127, 0, 0, 7));

    #[test]
    fn only_consecutive_messages_of_one_length_without_a_source_are_combined() {
        let batch_sizes = |lengths: &[(usize, Option<Ipv4Addr>)]| {
            let mut outgoing = Outgoing::to(None, 3);
            for &(length, source) in lengths {
                outgoing.push(&vec![0; length], 7, source);
            }
            outgoing
                .batches
                .iter()
                .map(GsoBatch::messages)
                .collect::<Vec<_>>()
        };
        assert_eq!(
            batch_sizes(&[(20, None), (20, None), (20, None), (20, None)]),
            [3, 1],
            "no more than allowed"
        );
        assert_eq!(batch_sizes(&[(20, None), (21, None), (20, None)]), [1, 1, 1]);
        assert_eq!(batch_sizes(&[(20, SOURCE), (20, SOURCE), (20, None)]), [1, 1, 1]);
        assert_eq!(
            batch_sizes(&[(25_000, None), (25_000, None), (25_000, None)]),
            [2, 1],
            "no longer than a datagram"
        );
    }

    #[test]
    fn each_message_has_its_own_id() {
        let mut outgoing = Outgoing::to(None, 1);
        outgoing.push(b"\x00\x00query", 0x1234, None);
        outgoing.push(b"\x00\x00query", 0x5678, None);
        assert_eq!(outgoing.bytes, b"\x12\x34query\x56\x78query");
    }
}
