//! Frame Streams, the framing of dnstap. All numbers have four bytes.
//!
//! ```text
//! data frame      length │ data
//! control frame   0 │ length │ type │ fields
//!
//! in a file       START, data …, STOP
//! over a socket   READY ─►  ◄─ ACCEPT   START, data …, STOP ─►  ◄─ FINISH
//! ```

use std::io::{self, Read};

/// What the data frames contain.
pub const CONTENT_TYPE: &[u8] = b"protobuf:dnstap.Dnstap";
/// The type of the control frame ACCEPT.
pub const ACCEPT: u32 = 1;
/// The whole control frames that a sender needs. READY and START have one field: the content type.
pub const READY_FRAME: &[u8; 42] = b"\0\0\0\0\0\0\0\x22\0\0\0\x04\0\0\0\x01\0\0\0\x16protobuf:dnstap.Dnstap";
pub const START_FRAME: &[u8; 42] = b"\0\0\0\0\0\0\0\x22\0\0\0\x02\0\0\0\x01\0\0\0\x16protobuf:dnstap.Dnstap";
pub const STOP_FRAME: &[u8; 12] = b"\0\0\0\0\0\0\0\x04\0\0\0\x03";

const MAX_CONTROL_LENGTH: u32 = 512;

/// Reads a control frame, and returns its type and its fields.
pub fn read_control_frame(input: &mut impl Read) -> io::Result<(u32, Vec<u8>)> {
    if read_number(input)? != 0 {
        return Err(not_dnstap());
    }
    let length = read_number(input)?;
    if !(4..=MAX_CONTROL_LENGTH).contains(&length) {
        return Err(not_dnstap());
    }
    let kind = read_number(input)?;
    let mut fields = vec![0; length as usize - 4];
    input.read_exact(&mut fields)?;
    Ok((kind, fields))
}

pub fn read_number(input: &mut impl Read) -> io::Result<u32> {
    let mut bytes = [0; 4];
    input.read_exact(&mut bytes)?;
    Ok(u32::from_be_bytes(bytes))
}

/// Finds the complete data frames at the beginning of `bytes`. Returns their total length and their number.
pub fn whole_frames(bytes: &[u8]) -> (usize, u64) {
    let mut length = 0;
    let mut count = 0;
    while let Some(frame_length) = bytes.get(length..length + 4) {
        let end = length + 4 + u32::from_be_bytes(frame_length.try_into().unwrap_or_default()) as usize;
        if end > bytes.len() {
            break;
        }
        length = end;
        count += 1;
    }
    (length, count)
}

/// The error for a receiver or a file that is not for dnstap.
pub fn not_dnstap() -> io::Error {
    io::Error::from_raw_os_error(libc::EPROTO)
}
