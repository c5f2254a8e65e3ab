//! The answers of a steered name in a compact form. Most of them are copied into responses without further work.

use std::mem;
use std::sync::Arc;

use crate::snapshot::answer::Answer;
use crate::wire::record::{data_length, PrecomputedRecords, RecordHead};

/// The number of answers that are stored together with the name. Most names have no more.
const INLINE_ANSWERS: usize = 7;
/// The number of bytes for their data: eight IPv4 addresses, or two IPv6 addresses.
const INLINE_BYTES: usize = 32;

/// What a query gets.
#[derive(Debug)]
pub enum Selected<'a> {
    /// Records to copy.
    Copy(PrecomputedRecords<'a>),
    /// An answer from which records have to be selected.
    Draw(&'a Answer),
    /// No records: the name is treated as not steered.
    Nothing,
}

/// All answers of a steered name.
#[derive(Debug, Clone)]
pub enum Precomputed {
    /// Answers that are stored together with the name.
    Inline(Inline),
    /// Answers that are too many or too large to be stored with the name.
    Heap(Arc<Heap>),
}

/// A few small answers.
#[derive(Debug, Clone)]
pub struct Inline {
    record: RecordHead,
    count: u8,
    /// One bit for each answer whose records rotate.
    rotated: u8,
    /// Answer `n` has the records from the index `bounds[n]` up to, but not including, `bounds[n + 1]`.
    bounds: [u8; INLINE_ANSWERS + 1],
    data: [u8; INLINE_BYTES],
}

/// Answers of any size.
#[derive(Debug)]
pub struct Heap {
    record: RecordHead,
    /// The heads of answers whose TTL differs from that in `record`.
    own_heads: Box<[RecordHead]>,
    slots: Box<[Slot]>,
    data: Box<[u8]>,
    drawn: Box<[Answer]>,
    /// At least one answer in `drawn` is a CNAME in place of the requested type.
    has_alias: bool,
    /// At least one answer in `drawn` is sticky.
    has_sticky: bool,
}

/// Where an answer is stored.
#[derive(Debug, Clone, Copy)]
enum Slot {
    /// `count` records to copy from `data`, starting at the record `first`. With `count` 0 the answer is empty.
    Data { first: u32, count: u32, rotated: bool },
    /// Like `Data`, for an answer with its own TTL. `head` is an index into `own_heads`.
    OwnHead {
        first: u32,
        count: u16,
        rotated: bool,
        head: u16,
    },
    /// An index into `drawn`.
    Draw(u32),
}

impl Precomputed {
    /// The record type.
    #[inline(always)]
    pub fn kind(&self) -> u16 {
        let record = match self {
            Self::Inline(inline) => &inline.record,
            Self::Heap(heap) => &heap.record,
        };
        u16::from_be_bytes([record[0], record[1]])
    }

    /// The number of answers.
    pub fn count(&self) -> usize {
        match self {
            Self::Inline(inline) => usize::from(inline.count),
            Self::Heap(heap) => heap.slots.len(),
        }
    }

    /// Whether this answer has no records.
    pub fn is_empty(&self, number: u16) -> bool {
        matches!(self.select(number, 0, usize::MAX), Selected::Nothing)
    }

    /// Whether any answer is a CNAME in place of the requested type.
    pub fn has_alias(&self) -> bool {
        matches!(self, Self::Heap(heap) if heap.has_alias)
    }

    /// Whether any answer is valid for one client network only.
    pub fn has_sticky(&self) -> bool {
        matches!(self, Self::Heap(heap) if heap.has_sticky)
    }

    /// Whether this answer is a CNAME in place of the requested type.
    pub fn is_alias(&self, number: u16) -> bool {
        self.drawn(number).is_some_and(Answer::is_alias)
    }

    /// The answer with this number, if its records have to be selected for each query. Returns `None` if it is empty,
    /// or if its records can simply be copied.
    #[inline(always)]
    pub fn drawn(&self, number: u16) -> Option<&Answer> {
        match self {
            Self::Inline(_) => None,
            Self::Heap(heap) => heap.drawn(number),
        }
    }

    /// Selects at most `max_count` records of the answer with this number. `rotation` is the number of earlier queries.
    pub fn select(&self, number: u16, rotation: u64, max_count: usize) -> Selected<'_> {
        match (self.records(number, max_count), self) {
            (Some(records), _) => Selected::Copy(records.rotated(rotation)),
            (None, Self::Heap(heap)) => heap.drawn(number).map_or(Selected::Nothing, Selected::Draw),
            (None, Self::Inline(_)) => Selected::Nothing,
        }
    }

    /// The records of the answer with this number, before rotation. Returns `None` if they cannot simply be copied.
    #[inline(always)]
    pub fn records(&self, number: u16, max_count: usize) -> Option<PrecomputedRecords<'_>> {
        match self {
            Self::Inline(inline) => inline.records(usize::from(number), max_count),
            Self::Heap(heap) => heap.records(usize::from(number), max_count),
        }
    }
}

impl Inline {
    /// Returns `None` if the answers do not fit, or if one of them is drawn or has its own TTL.
    fn new(record: RecordHead, slots: &[Slot], data: &[u8]) -> Option<Self> {
        let mut inline = Self {
            record,
            count: u8::try_from(slots.len()).ok()?,
            rotated: 0,
            bounds: [0; INLINE_ANSWERS + 1],
            data: [0; INLINE_BYTES],
        };
        inline.data.get_mut(..data.len())?.copy_from_slice(data);
        for (number, slot) in slots.iter().enumerate() {
            let &Slot::Data {
                first,
                count,
                rotated,
            } = slot
            else {
                return None;
            };
            *inline.bounds.get_mut(number + 1)? = u8::try_from(first + count).ok()?;
            inline.rotated |= u8::from(rotated) << number;
        }
        Some(inline)
    }

    #[inline(always)]
    fn records(&self, number: usize, max_count: usize) -> Option<PrecomputedRecords<'_>> {
        let first = self.bounds[number];
        let end = self.bounds[number + 1];
        let rotated = (self.rotated >> number) & 1 == 1;
        PrecomputedRecords::new(
            &self.record,
            &self.data,
            usize::from(first)..usize::from(end),
            rotated,
            max_count,
        )
    }
}

impl Heap {
    fn records(&self, number: usize, max_count: usize) -> Option<PrecomputedRecords<'_>> {
        let (head, first, count, rotated) = match self.slots[number] {
            Slot::Data {
                first,
                count,
                rotated,
            } => (&self.record, first, count, rotated),
            Slot::OwnHead {
                first,
                count,
                rotated,
                head,
            } => (
                self.own_heads.get(usize::from(head))?,
                first,
                count.into(),
                rotated,
            ),
            Slot::Draw(_) => return None,
        };
        let first = first as usize;
        let range = first..first + count as usize;
        PrecomputedRecords::new(head, &self.data, range, rotated, max_count)
    }

    fn drawn(&self, number: u16) -> Option<&Answer> {
        match self.slots[usize::from(number)] {
            Slot::Draw(at) => self.drawn.get(at as usize),
            Slot::Data { .. } | Slot::OwnHead { .. } => None,
        }
    }
}

/// Builds the answers of one name after another, and reuses its memory.
#[derive(Debug, Default)]
pub struct Builder {
    record: RecordHead,
    own_heads: Vec<RecordHead>,
    slots: Vec<Slot>,
    data: Vec<u8>,
    drawn: Vec<Answer>,
}

impl Builder {
    /// Adds the next answer of the name.
    pub fn add(&mut self, answer: Answer) {
        if answer.is_sticky() {
            self.add_drawn(answer);
        } else if answer.is_empty() && answer.negative().is_none() {
            self.slots.push(Slot::Data {
                first: self.record_count(),
                count: 0,
                rotated: false,
            });
        } else if self.add_if_simple(&answer).is_none() {
            self.add_drawn(answer);
        }
    }

    fn add_drawn(&mut self, answer: Answer) {
        self.slots.push(Slot::Draw(self.drawn.len() as u32));
        self.drawn.push(answer);
    }

    /// Adds an answer whose records only have to be copied. Returns `None`, and adds nothing, for other answers.
    fn add_if_simple(&mut self, answer: &Answer) -> Option<()> {
        let (group, rotated) = answer.simple()?;
        let first = group.records.iter().next()?;
        if group.records.iter().any(|record| record.len() != first.len()) {
            return None;
        }
        let head = first.first_chunk()?;
        let rdatas = group.records.iter().map(|record| &record[head.len()..]);
        self.add_uniform(*head, rotated, rdatas)
    }

    /// Adds an answer whose records have the same head, and data of the same length. Returns `None`, and
    /// adds nothing, if the data is empty, or if earlier answers have data of another length.
    pub fn add_uniform<'r>(
        &mut self,
        record: RecordHead,
        rotated: bool,
        rdatas: impl Iterator<Item = &'r [u8]>,
    ) -> Option<()> {
        if self.data.is_empty() {
            self.record = record;
        }
        if data_length(&record) != data_length(&self.record) || data_length(&record) == 0 {
            return None;
        }
        let first = self.record_count();
        for rdata in rdatas {
            self.data.extend_from_slice(rdata);
        }
        let count = self.record_count() - first;
        if record == self.record {
            self.slots.push(Slot::Data {
                first,
                count,
                rotated,
            });
        } else {
            // The casts lose nothing: the snapshot format has only 16 bits for the numbers of answers and of records.
            self.slots.push(Slot::OwnHead {
                first,
                count: count as u16,
                rotated,
                head: self.own_heads.len() as u16,
            });
            self.own_heads.push(record);
        }
        Some(())
    }

    /// Returns the answers that were added, which have the record type `kind`, and resets the builder for the
    /// next name.
    pub fn take(&mut self, kind: u16) -> Precomputed {
        // The head begins with the type. It is still unset if no answer has records to copy.
        self.record[..2].copy_from_slice(&kind.to_be_bytes());
        let precomputed = match Inline::new(self.record, &self.slots, &self.data) {
            Some(inline) => Precomputed::Inline(inline),
            None => Precomputed::Heap(Arc::new(Heap {
                record: self.record,
                own_heads: mem::take(&mut self.own_heads).into(),
                slots: self.slots[..].into(),
                data: self.data[..].into(),
                has_alias: self.drawn.iter().any(Answer::is_alias),
                has_sticky: self.drawn.iter().any(Answer::is_sticky),
                drawn: mem::take(&mut self.drawn).into(),
            })),
        };
        self.slots.clear();
        self.data.clear();
        precomputed
    }

    /// The number of records so far.
    fn record_count(&self) -> u32 {
        (self.data.len() / data_length(&self.record).max(1)) as u32
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::Rng;
    use crate::snapshot::answer::Group;
    use crate::snapshot::draw::Draw;
    use crate::snapshot::records::{record_head, Records};
    use crate::snapshot::sticky::ClientNetwork;
    use crate::wire::kind;

    /// An answer with `count` consecutive addresses.
    fn answer(draw: Draw, first: u8, count: u8) -> Answer {
        let rdatas: Vec<[u8; 4]> = (first..first + count).map(|last| [192, 0, 2, last]).collect();
        let records = Records::new(kind::A, 60, rdatas.iter().map(|rdata| &rdata[..])).unwrap();
        let group = (count > 0).then_some(Group::new(draw, records, false));
        Answer::new(Draw::All, group.into_iter().collect())
    }

    fn written(selected: Selected<'_>) -> Vec<u8> {
        let mut out = Vec::new();
        match selected {
            Selected::Copy(records) => {
                out.resize(records.length(0), 0);
                records.write(b"", &mut out);
            }
            Selected::Draw(answer) => {
                let mut rng = Rng::from_seed(1);
                let selection = answer.select(0, ClientNetwork::default(), &mut rng).unwrap();
                selection
                    .records(50, &mut rng)
                    .for_each(|record| out.extend_from_slice(record));
            }
            Selected::Nothing => {}
        }
        out
    }

    #[test]
    fn each_answer_is_found_however_it_is_stored() {
        for (counts, inline) in [
            (vec![1, 1, 1, 1], true),
            (vec![0, 1, 0, 5, 2, 0, 0], true),
            (vec![1, 1, 1, 1, 1, 1, 1, 1], false),
            (vec![4, 5], false),
            (vec![200, 0, 3], false),
        ] {
            let mut builder = Builder::default();
            let mut first = 0;
            for &count in &counts {
                builder.add(answer(Draw::Rotate, first, count));
                first += count;
            }
            let precomputed = builder.take(kind::A);
            assert_eq!(
                matches!(precomputed, Precomputed::Inline(_)),
                inline,
                "{counts:?}"
            );
            assert_eq!(precomputed.count(), counts.len());
            let mut first = 0;
            for (number, &count) in counts.iter().enumerate() {
                let record_start = [&record_head(kind::A, 60, 4)[..], &[192, 0, 2]].concat();
                // For the second query the last record comes first.
                let order = (first..first + count).cycle().skip(usize::from(count.max(1) - 1));
                let expected: Vec<u8> = order
                    .take(usize::from(count))
                    .flat_map(|last| [&record_start[..], &[last]].concat())
                    .collect();
                assert_eq!(
                    written(precomputed.select(number as u16, 1, 999)),
                    expected,
                    "{counts:?}"
                );
                assert_eq!(precomputed.is_empty(number as u16), count == 0);
                first += count;
            }
        }
    }

    #[test]
    fn a_weighted_answer_does_not_affect_the_others() {
        let mut builder = Builder::default();
        let drawn = Draw::by_weight([1].into_iter());
        for draw in [Draw::All, drawn, Draw::Rotate] {
            builder.add(answer(draw, 7, 1));
        }
        let precomputed = builder.take(kind::A);
        let copied = [0, 1, 2].map(|number| precomputed.records(number, 50).is_some());
        assert_eq!(copied, [true, false, true]);
        let responses = [0, 1, 2].map(|number| written(precomputed.select(number, 0, 50)));
        assert!(responses[0] == responses[1] && responses[1] == responses[2] && !responses[0].is_empty());
        builder.add(answer(Draw::All, 1, 1));
        assert_eq!(builder.take(kind::A).count(), 1);
    }
}
