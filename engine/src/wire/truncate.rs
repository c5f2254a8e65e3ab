//! Reduces a response to an empty, truncated one.

use crate::wire::name::skip;
use crate::wire::record::record_end;
use crate::wire::{QUESTION_AT, kind, u16_at};

/// The flag TC in the third byte of a message.
const TRUNCATED: u8 = 0x02;

/// Removes all records but the OPT record, sets TC, and returns the new length.
pub fn truncate(response: &mut [u8]) -> usize {
    let Some((question_end, opt_at)) = question_end_and_opt_start(response) else {
        return 0;
    };
    let has_opt = opt_at < response.len();
    response.copy_within(opt_at.., question_end);
    response[2] |= TRUNCATED;
    // The header ends with the numbers of records in the three sections. Only the OPT record remains.
    response[6..QUESTION_AT].fill(0);
    response[QUESTION_AT - 1] = u8::from(has_opt);
    question_end + response.len() - opt_at
}

/// Returns the offset after the question, and the offset of the OPT record. If there is no OPT record, the second value
/// is the length of the message.
fn question_end_and_opt_start(response: &[u8]) -> Option<(usize, usize)> {
    let mut at = QUESTION_AT;
    let question_count = u16_at(response, 4)?;
    if question_count > 0 {
        // Four bytes with type and class follow the name.
        at = skip(response, at).ok()? + 4;
    }
    let question_end = at;
    while at < response.len() {
        let head_at = skip(response, at).ok()?;
        if u16_at(response, head_at)? == kind::OPT {
            break;
        }
        at = record_end(response, head_at)?;
    }
    (at <= response.len()).then_some((question_end, at))
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEADER: [u8; 12] = [0, 7, 0x84, 0, 0, 1, 0, 2, 0, 0, 0, 0];

    #[test]
    fn truncation_keeps_the_question_and_the_opt_record() {
        let question = b"\x03www\x07example\x00\x00\x01\x00\x01";
        let record = b"\xC0\x0C\x00\x01\x00\x01\x00\x00\x00\x3c\x00\x04\x01\x01\x01\x01";
        let opt = b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x00";
        let whole = [&HEADER[..11], b"\x01", question, record, record, opt].concat();
        for (before, records) in [(whole.clone(), 1), (whole[..whole.len() - opt.len()].to_vec(), 0)] {
            let mut response = before;
            let left = truncate(&mut response);
            let head = [0, 7, 0x86, 0, 0, 1, 0, 0, 0, 0, 0, records];
            let opt: &[u8] = if records == 1 { opt } else { b"" };
            assert_eq!(response[..left], [&head[..], question, opt].concat());
        }
    }
}
