//! Reads the header, the question, the OPT record and the signature of a query.

use crate::error::Malformed;
use crate::wire::edns::Edns;
use crate::wire::name::skip;
use crate::wire::record::record_end;
use crate::wire::response::Section;
use crate::wire::{RECORD_HEAD_LENGTH, kind, u16_at};

/// The low byte of the type OPT, for matching bytes. Its high byte is 0.
const OPT: u8 = kind::OPT as u8;

/// The message header.
#[derive(Clone, Copy, Debug)]
pub struct Header {
    /// Copied into the response.
    pub id: u16,
    /// 0 is QUERY.
    pub opcode: u8,
    /// The message is a response.
    pub response: bool,
    /// Copied into the response, otherwise ignored.
    pub recursion_desired: bool,
    /// The number of questions, answer, authority and additional records.
    pub counts: [u16; 4],
}

impl Header {
    /// Returns `None` if the message is shorter than a header.
    #[inline(always)]
    pub fn read(message: &[u8]) -> Option<Self> {
        // The third byte has, from its highest bit: QR, four bits of opcode, AA, TC and RD.
        let flags = *message.get(2)?;
        Some(Self {
            id: u16_at(message, 0)?,
            opcode: flags >> 3 & 0x0F,
            response: flags & 0x80 != 0,
            recursion_desired: flags & 1 != 0,
            counts: [
                u16_at(message, 4)?,
                u16_at(message, 6)?,
                u16_at(message, 8)?,
                u16_at(message, 10)?,
            ],
        })
    }
}

/// A question without its name.
#[derive(Clone, Copy, Debug)]
pub struct Question {
    /// The record type.
    pub kind: u16,
    /// The class.
    pub class: u16,
    /// The offset after the question.
    pub end: usize,
}

impl Question {
    /// Reads the rest of the question after its name, which ends at `at`.
    #[inline(always)]
    pub fn read(message: &[u8], at: usize) -> Result<Self, Malformed> {
        Ok(Self {
            kind: u16_at(message, at).ok_or(Malformed)?,
            class: u16_at(message, at + 2).ok_or(Malformed)?,
            end: at + 4,
        })
    }
}

/// What a query can have after its question.
#[derive(Default)]
pub struct Additional<'a> {
    /// The OPT record.
    pub edns: Option<Edns<'a>>,
    /// The length of the TSIG record (RFC 8945), with which some clients sign queries; 0 if there is none.
    pub signature_length: usize,
}

/// Reads the records after the question.
///
/// Returns `Malformed` for:
///
/// - a truncated record, or bytes after the last record
/// - an OPT record outside the additional section, or a second one (RFC 6891 section 6.1.1)
/// - a signature that is not the last record (RFC 8945 section 5.1)
#[inline(always)]
pub fn read_additional(message: &[u8], counts: [u16; 4], at: usize) -> Result<Additional<'_>, Malformed> {
    // Most queries have no record after the question, or one additional record.
    match (counts, message.get(at..)) {
        ([_, 0, 0, 0], Some([])) => Ok(Additional::default()),
        ([_, 0, 0, 1], Some(rest)) => match opt_alone(rest) {
            Some(edns) => Ok(Additional {
                edns: Some(edns),
                signature_length: 0,
            }),
            None => read_all_records(message, counts, at),
        },
        _ => read_all_records(message, counts, at),
    }
}

/// Reads the records after the question if they are anything but a single OPT record.
#[cold]
fn read_all_records(message: &[u8], counts: [u16; 4], at: usize) -> Result<Additional<'_>, Malformed> {
    let mut additional = Additional::default();
    let mut position = at;
    let sections = [Section::Answer, Section::Authority, Section::Additional];
    for section in sections {
        let is_additional = section == Section::Additional;
        let count = counts[section as usize];
        for _ in 0..count {
            let record = Record::read(message, position)?;
            let length = record.end - position;
            position = record.end;
            match record.kind {
                kind::OPT if !is_additional || !record.at_root || additional.edns.is_some() => {
                    return Err(Malformed);
                }
                kind::OPT => additional.edns = Some(Edns::read(record.class, record.ttl, record.rdata)),
                kind::TSIG if !is_additional || position < message.len() => return Err(Malformed),
                kind::TSIG => additional.signature_length = length,
                _ => {}
            }
        }
    }
    if position == message.len() {
        Ok(additional)
    } else {
        Err(Malformed)
    }
}

/// Reads `rest` if it is exactly one OPT record, as in most queries. Returns `None` for anything else.
#[inline(always)]
fn opt_alone(rest: &[u8]) -> Option<Edns<'_>> {
    // The first three bytes are the root as owner, and the type OPT.
    let (
        &[
            0,
            0,
            OPT,
            class_high,
            class_low,
            ttl @ ..,
            length_high,
            length_low,
        ],
        rdata,
    ) = rest.split_first_chunk::<11>()?
    else {
        return None;
    };
    let is_complete = usize::from(u16::from_be_bytes([length_high, length_low])) == rdata.len();
    is_complete.then(|| Edns::read(u16::from_be_bytes([class_high, class_low]), ttl, rdata))
}

struct Record<'a> {
    /// The owner name is the root.
    at_root: bool,
    kind: u16,
    class: u16,
    ttl: [u8; 4],
    rdata: &'a [u8],
    end: usize,
}

impl<'a> Record<'a> {
    fn read(message: &'a [u8], at: usize) -> Result<Self, Malformed> {
        let head_at = skip(message, at)?;
        let end = record_end(message, head_at).ok_or(Malformed)?;
        let bytes = message.get(head_at..end).ok_or(Malformed)?;
        Ok(Self {
            at_root: message[at] == 0,
            kind: u16::from_be_bytes([bytes[0], bytes[1]]),
            class: u16::from_be_bytes([bytes[2], bytes[3]]),
            ttl: [bytes[4], bytes[5], bytes[6], bytes[7]],
            rdata: &bytes[RECORD_HEAD_LENGTH..],
            end,
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const OPT: &[u8] = b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x00";

    const SIGNATURE: &[u8] = b"\x01k\x00\x00\xfa\x00\xff\x00\x00\x00\x00\x00\x01x";

    fn additional(count: u16, records: &[u8]) -> Result<Additional<'_>, Malformed> {
        read_additional(records, [1, 0, 0, count], 0)
    }

    #[test]
    fn an_opt_is_found_among_the_additional_records() {
        let edns = additional(1, OPT).unwrap().edns.unwrap();
        assert_eq!((edns.version, edns.payload), (0, 1232));
    }

    #[test]
    fn a_signature_is_the_last_record() {
        let records = [OPT, SIGNATURE].concat();
        let parsed = additional(2, &records).unwrap();
        assert_eq!((parsed.signature_length, parsed.edns.is_some()), (14, true));
        assert_eq!(additional(1, SIGNATURE).unwrap().signature_length, 14);
        assert!(additional(2, &[SIGNATURE, OPT].concat()).is_err());
        assert!(additional(2, &SIGNATURE.repeat(2)).is_err());
        assert!(read_additional(SIGNATURE, [1, 0, 1, 0], 0).is_err());
    }

    #[test]
    fn a_second_opt_is_malformed() {
        assert!(additional(2, &OPT.repeat(2)).is_err());
    }

    #[test]
    fn an_opt_outside_the_additional_section_is_malformed() {
        assert!(read_additional(OPT, [1, 1, 0, 0], 0).is_err());
    }

    #[test]
    fn missing_and_extra_bytes_are_malformed() {
        assert!(additional(1, &OPT[..10]).is_err());
        assert!(additional(0, OPT).is_err());
        assert!(additional(2, OPT).is_err());
    }
}
