//! Encodes a response as a dnstap message (Protocol Buffers) in a data frame.
//!
//! ```text
//! frame length │ identity │ extra: the line │ type MESSAGE │ message: type AUTH_RESPONSE, time, client, response
//! ```
//!
//! A field begins with a tag: its number and its wire type. Protocol Buffers permit fields in any order, and numbers
//! with leading zeros. So every number here has a fixed width, and most fields have a fixed offset.

use crate::client::Transport;

/// The wire types. `VARINT` is a number with seven bits in each byte, `BYTES` is a length followed by that
/// many bytes, and `FIXED32` is a number of four bytes.
const VARINT: u8 = 0;
const BYTES: u8 = 2;
const FIXED32: u8 = 5;

/// The tags of `Dnstap`.
const IDENTITY: u8 = 1 << 3 | BYTES;
const EXTRA: u8 = 3 << 3 | BYTES;
const MESSAGE: u8 = 14 << 3 | BYTES;
const DNSTAP_TYPE: u8 = 15 << 3 | VARINT;

/// The tags of `Message`.
const MESSAGE_TYPE: u8 = 1 << 3 | VARINT;
const SOCKET_FAMILY: u8 = 2 << 3 | VARINT;
const SOCKET_PROTOCOL: u8 = 3 << 3 | VARINT;
const QUERY_ADDRESS: u8 = 4 << 3 | BYTES;
const QUERY_PORT: u8 = 6 << 3 | VARINT;
const RESPONSE_TIME_SEC: u8 = 12 << 3 | VARINT;
const RESPONSE_TIME_NSEC: u8 = 13 << 3 | FIXED32;
const RESPONSE_MESSAGE: u8 = 14 << 3 | BYTES;

const TYPE_MESSAGE: u8 = 1;
const TYPE_AUTH_RESPONSE: u8 = 2;
const FAMILY_INET: u8 = 1;
const FAMILY_INET6: u8 = 2;
const PROTOCOL_UDP: u8 = 1;
const PROTOCOL_TCP: u8 = 2;

/// The room that `encode` needs in addition to the length of the response.
pub const MAX_OVERHEAD: usize = 640;
/// The longest text whose length fits into one byte. Longer ones are cut off.
const MAX_TEXT_LENGTH: usize = 127;
/// This many bytes of a text field are copied at once, whatever its length.
const SHORT_FIELD_LENGTH: usize = 32;

/// An encoded field with a text, prepared for copying. The default is no field.
#[derive(Debug, Clone, Default)]
pub struct TextField {
    length: u8,
    start: [u8; SHORT_FIELD_LENGTH],
    rest: Box<[u8]>,
}

impl TextField {
    /// The field `identity`.
    pub fn identity(server: &str) -> Self {
        Self::new(IDENTITY, server)
    }

    /// The field `extra`, with the code of the client's line. For a combination of lines such as
    /// `telecom+cn_region_xinan`, the field has only the first line, as in the query log.
    pub fn line(code: &str) -> Self {
        Self::new(EXTRA, code.split_once('+').map_or(code, |(first, _)| first))
    }

    fn new(tag: u8, text: &str) -> Self {
        let text = &text.as_bytes()[..text.len().min(MAX_TEXT_LENGTH)];
        let field = [&[tag, text.len() as u8], text].concat();
        let (first_bytes, rest) = field.split_at(field.len().min(SHORT_FIELD_LENGTH));
        let mut start = [0; SHORT_FIELD_LENGTH];
        start[..first_bytes.len()].copy_from_slice(first_bytes);
        Self {
            length: field.len() as u8,
            start,
            rest: rest.into(),
        }
    }

    #[cold]
    fn write_rest(&self, room: &mut [u8]) {
        room[SHORT_FIELD_LENGTH..][..self.rest.len()].copy_from_slice(&self.rest);
    }
}

/// The time of a response. Its seconds are encoded only when they change.
#[derive(Debug, Default)]
pub struct Time {
    seconds: u64,
    /// The field with the seconds in five bytes, and the tag of the nanoseconds.
    encoded_seconds: [u8; 8],
    nanoseconds: u32,
}

impl Time {
    /// Sets the time since 1970.
    #[inline(always)]
    pub fn set(&mut self, seconds: u64, nanoseconds: u32) {
        self.nanoseconds = nanoseconds;
        if seconds != self.seconds {
            self.set_seconds(seconds);
        }
    }

    #[cold]
    fn set_seconds(&mut self, seconds: u64) {
        let bits = |index: u32| (seconds >> (7 * index)) as u8 | 0x80;
        self.seconds = seconds;
        let last_bits = bits(4) & 0x7F;
        self.encoded_seconds = [
            RESPONSE_TIME_SEC,
            bits(0),
            bits(1),
            bits(2),
            bits(3),
            last_bits,
            RESPONSE_TIME_NSEC,
            0,
        ];
    }
}

/// A client whose address has `N` bytes. Each family has its own machine code, in which all offsets are constants.
#[derive(Debug, Clone, Copy)]
pub struct Source<const N: usize> {
    address: [u8; N],
    port: u16,
    transport: Transport,
}

impl<const N: usize> Source<N> {
    /// `address` has the bytes of an IPv4 or IPv6 address.
    #[inline(always)]
    pub fn new(address: [u8; N], port: u16, transport: Transport) -> Self {
        Self {
            address,
            port,
            transport,
        }
    }
}

/// The part of a frame before the response. Its size is fixed, so that the compiler needs no bounds checks.
struct Head<'r> {
    room: &'r mut [u8; MAX_OVERHEAD],
    length: usize,
}

impl Head<'_> {
    /// Appends the first `length` bytes of `bytes`. Copying the whole array is faster, so the remaining bytes
    /// are copied too. Later writes overwrite them.
    #[inline(always)]
    fn push_first<const N: usize>(&mut self, bytes: [u8; N], length: usize) {
        self.room[self.length..][..N].copy_from_slice(&bytes);
        self.length += length;
    }

    #[inline(always)]
    fn push<const N: usize>(&mut self, bytes: [u8; N]) {
        self.push_first(bytes, N);
    }

    #[inline(always)]
    fn push_text(&mut self, field: &TextField) {
        if usize::from(field.length) > SHORT_FIELD_LENGTH {
            field.write_rest(&mut self.room[self.length..]);
        }
        self.push_first(field.start, field.length.into());
    }

    /// Appends a tag and a number below 2^21 in three bytes.
    #[inline(always)]
    fn push_number(&mut self, tag: u8, number: usize) {
        // Adding a number's upper bits to the number doubles them, which shifts them left by one. That leaves
        // a gap for the bit that means "another byte follows".
        let number = number as u32;
        let with_one_gap = number + (number & !0x7F);
        let with_two_gaps = with_one_gap + (with_one_gap & !0x7FFF);
        self.push(((with_two_gaps << 8) + 0x80_8000 + u32::from(tag)).to_le_bytes());
    }

    /// Appends everything between the text fields and the bytes of the response.
    #[inline(always)]
    fn push_message<const N: usize>(&mut self, client: Source<N>, time: &Time, response_length: usize) {
        /// The length of the fields of `Message`, without the bytes of the address and of the response.
        const FIELDS_LENGTH: usize = 27;
        let family = if N == 4 { FAMILY_INET } else { FAMILY_INET6 };
        let protocol = match client.transport {
            Transport::Udp => PROTOCOL_UDP,
            Transport::Tcp => PROTOCOL_TCP,
        };
        self.push([DNSTAP_TYPE, TYPE_MESSAGE]);
        self.push_number(MESSAGE, FIELDS_LENGTH + N + response_length);
        self.push([MESSAGE_TYPE, TYPE_AUTH_RESPONSE, SOCKET_FAMILY, family]);
        self.push([SOCKET_PROTOCOL, protocol]);
        self.push_number(QUERY_PORT, client.port.into());
        self.push_first(time.encoded_seconds, 7);
        self.push(time.nanoseconds.to_le_bytes());
        self.push([QUERY_ADDRESS, N as u8]);
        self.push(client.address);
        self.push_number(RESPONSE_MESSAGE, response_length);
    }
}

/// Writes the frame for a response, and returns its length. `room` must be `MAX_OVERHEAD` longer than the response.
#[inline(always)]
pub fn encode<const N: usize>(
    room: &mut [u8],
    identity: &TextField,
    line: &TextField,
    client: Source<N>,
    time: &Time,
    response: &[u8],
) -> usize {
    let Some(head_room) = room.first_chunk_mut() else {
        return 0;
    };
    let mut head = Head {
        room: head_room,
        length: size_of::<u32>(),
    };
    head.push_text(identity);
    head.push_text(line);
    head.push_message(client, time, response.len());
    let response_at = head.length;
    let length = response_at + response.len();
    // The length of a frame does not include the length itself.
    head.length = 0;
    head.push(((length - size_of::<u32>()) as u32).to_be_bytes());
    room[response_at..length].copy_from_slice(response);
    length
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use super::*;

    fn varint(bytes: &mut &[u8]) -> u64 {
        let length = 1 + bytes.iter().position(|byte| byte & 0x80 == 0).unwrap();
        let (digits, rest) = bytes.split_at(length);
        *bytes = rest;
        digits
            .iter()
            .rev()
            .fold(0, |number, digit| number << 7 | u64::from(digit & 0x7F))
    }

    /// The value of each field number. Varints are returned as decimal text.
    fn fields(mut bytes: &[u8]) -> BTreeMap<u64, Vec<u8>> {
        let mut values = BTreeMap::new();
        while !bytes.is_empty() {
            let tag = varint(&mut bytes);
            let length = match tag & 7 {
                0 => {
                    values.insert(tag >> 3, varint(&mut bytes).to_string().into());
                    continue;
                }
                5 => 4,
                _ => varint(&mut bytes) as usize,
            };
            values.insert(tag >> 3, bytes[..length].to_vec());
            bytes = &bytes[length..];
        }
        values
    }

    fn check<const N: usize>(
        address: [u8; N],
        family: &[u8],
        (text_length, port, response_length): (usize, u16, usize),
    ) {
        let mut time = Time::default();
        time.set(5_000_000_000, 999_999_999);
        let text = "x".repeat(text_length);
        let identity = TextField::identity(&text);
        let line = TextField::line(&format!("{text}+region"));
        let client = Source {
            address,
            port,
            transport: Transport::Tcp,
        };
        let response = vec![7; response_length];
        let mut room = vec![0xFF; MAX_OVERHEAD + response_length];
        let length = encode(&mut room, &identity, &line, client, &time, &response);

        assert_eq!(room[..4], (length as u32 - 4).to_be_bytes());
        let dnstap = fields(&room[4..length]);
        let text = &text.as_bytes()[..text_length.min(MAX_TEXT_LENGTH)];
        assert_eq!([&dnstap[&1], &dnstap[&3], &dnstap[&15]], [text, text, b"1"]);
        let expected = [
            (1, b"2".to_vec()),
            (2, family.to_vec()),
            (3, b"2".to_vec()),
            (4, address.to_vec()),
            (6, port.to_string().into()),
            (12, b"5000000000".to_vec()),
            (13, 999_999_999u32.to_le_bytes().to_vec()),
            (14, response),
        ];
        assert_eq!(fields(&dnstap[&14]), expected.into());
    }

    #[test]
    fn all_fields_are_right_at_the_limits_of_their_widths() {
        // The length of the texts, the port, and the length of the response.
        for case in [
            (1, 0, 12),
            (30, 127, 128),
            (31, 16_384, 16_383),
            (255, 65_535, 65_535),
        ] {
            check([192, 0, 2, 1], b"1", case);
            check([0x20; 16], b"2", case);
        }
    }
}
