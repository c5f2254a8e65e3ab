//! Reads the records of a response that this server has written, as record sets.

use std::borrow::Cow;
use std::ops::Range;

use crate::wire::name::{Name, skip};
use crate::wire::record::record_end;
use crate::wire::response::Section;
use crate::wire::u16_at;

/// The two highest bits of a byte, which mark a compression pointer. The 14 bits after them are the offset.
const POINTER: u8 = 0xC0;

/// Records with the same name and type.
pub struct RecordSet<'m> {
    /// Their section.
    pub section: Section,
    /// Their owner name, in lower case.
    pub owner: Name,
    /// The offset of the owner name in the message. If the name is compressed, this is the target of the pointer.
    pub owner_at: usize,
    /// The part of the message with these records; empty if they are not in the message.
    pub range: Range<usize>,
    /// Type, class, TTL, length and data of each record. The list is never empty.
    pub records: Vec<Cow<'m, [u8]>>,
}

impl RecordSet<'_> {
    /// Their type.
    pub fn kind(&self) -> u16 {
        self.records
            .first()
            .and_then(|record| u16_at(record, 0))
            .unwrap_or(0)
    }
}

/// Reads the record sets of a message from the offset `at` on. `counts` has the number of records in each of the three
/// sections. Stops at a malformed record, which this server never writes.
pub fn read(message: &[u8], counts: [u16; 3], mut at: usize) -> Vec<RecordSet<'_>> {
    let mut sets: Vec<RecordSet<'_>> = Vec::new();
    let sections = [Section::Answer, Section::Authority, Section::Additional];
    for (section, count) in sections.into_iter().zip(counts) {
        for _ in 0..count {
            let Some(set) = read_record(message, section, at) else {
                return sets;
            };
            at = set.range.end;
            match sets.last_mut().filter(|last| is_same_set(last, &set)) {
                Some(last) => {
                    last.range.end = at;
                    last.records.extend(set.records);
                }
                None => sets.push(set),
            }
        }
    }
    sets
}

fn is_same_set(first: &RecordSet<'_>, second: &RecordSet<'_>) -> bool {
    first.section == second.section
        && first.kind() == second.kind()
        && first.owner.as_wire() == second.owner.as_wire()
}

/// Reads the record at the offset `at`, as a set with this one record.
fn read_record(message: &[u8], section: Section, at: usize) -> Option<RecordSet<'_>> {
    let head_at = skip(message, at).ok()?;
    let owner_at = match message.get(at)? {
        high @ POINTER.. => usize::from(high & !POINTER) << 8 | usize::from(*message.get(at + 1)?),
        _ => at,
    };
    let end = record_end(message, head_at)?;
    let (owner, _) = Name::read(message, owner_at).ok()?;
    Some(RecordSet {
        section,
        owner,
        owner_at,
        range: at..end,
        records: vec![message.get(head_at..end)?.into()],
    })
}
