//! The answers of a steered name in a compact form. Most of them are copied into responses without further work.

mod builder;

use std::num::NonZeroU8;
use std::sync::Arc;

use crate::ip::Ip;
use crate::name_counters::{CounterRange, NameCounters};
use crate::snapshot::answer::Answer;
use crate::snapshot::sticky::{ClientNetwork, Rendezvous};
use crate::wire::RECORD_HEAD_LENGTH;
use crate::wire::record::{PrecomputedRecords, RecordHead, data_length};
pub use builder::Builder;

/// The number of answers that are stored together with the name. Most names have no more.
const INLINE_ANSWERS: usize = 7;
/// The number of bytes for their data: eight IPv4 addresses, or two IPv6 addresses.
const INLINE_BYTES: usize = 32;
/// The bit in `Inline::flags` that is set if the answers are valid for one client network only.
const BY_NETWORK: u8 = 1 << INLINE_ANSWERS;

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
    /// The counter of the first record.
    first_counter: u32,
    count: NonZeroU8,
    /// One bit for each answer whose records rotate, and `BY_NETWORK`.
    flags: u8,
    /// Answer `n` has the records from the index `bounds[n]` up to, but not including, `bounds[n + 1]`.
    bounds: [u8; INLINE_ANSWERS + 1],
    data: [u8; INLINE_BYTES],
}

/// Answers of any size.
#[derive(Debug)]
pub struct Heap {
    record: RecordHead,
    /// The counter of the first record. The records in `drawn` follow those in `data`.
    first_counter: u32,
    /// The number of records in `data` and `drawn`.
    record_count: u32,
    /// The heads of answers whose TTL differs from that in `record`.
    own_heads: Box<[RecordHead]>,
    slots: Box<[Slot]>,
    data: Box<[u8]>,
    /// The lists from which each client network gets one member.
    sticky: Box<[Rendezvous<Slot>]>,
    drawn: Box<[Answer]>,
    /// At least one answer in `drawn` is a CNAME in place of the requested type.
    has_alias: bool,
    /// The answers are valid for one client network only.
    is_by_network: bool,
}

/// Where an answer, or a member of a sticky list, is stored.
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
    /// An index into `sticky`.
    Sticky(u32),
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
            Self::Inline(inline) => usize::from(inline.count.get()),
            Self::Heap(heap) => heap.slots.len(),
        }
    }

    /// The number of stored records. A record that is in several answers is stored for each of them.
    pub fn record_count(&self) -> u32 {
        match self {
            Self::Inline(inline) => inline.bounds[self.count()].into(),
            Self::Heap(heap) => heap.record_count,
        }
    }

    /// The data of each stored record, in the order of their counters.
    pub fn record_data(&self) -> impl Iterator<Item = &[u8]> {
        let (head, data, drawn) = match self {
            Self::Inline(inline) => (&inline.record, &inline.data[..], &[][..]),
            Self::Heap(heap) => (&heap.record, &heap.data[..], &heap.drawn[..]),
        };
        let copied = data.chunks_exact(data_length(head).max(1));
        let groups = drawn.iter().flat_map(Answer::groups);
        let drawn_records = groups.flat_map(|group| group.records.iter());
        let all = copied.chain(drawn_records.map(|record| &record[RECORD_HEAD_LENGTH..]));
        all.take(self.record_count() as usize)
    }

    /// The counter of the stored record with this index.
    #[inline(always)]
    pub fn counter_of(&self, index: u32) -> u32 {
        let first_counter = match self {
            Self::Inline(inline) => inline.first_counter,
            Self::Heap(heap) => heap.first_counter,
        };
        first_counter.wrapping_add(index)
    }

    /// Its counters, one for each stored record.
    pub fn counters(&self) -> CounterRange {
        CounterRange::new(self.counter_of(0), self.record_count())
    }

    /// Assigns counters to answers that have just been built.
    pub fn set_counters(&mut self, range: CounterRange) {
        match self {
            Self::Inline(inline) => inline.first_counter = range.first,
            Self::Heap(heap) => {
                if let Some(heap) = Arc::get_mut(heap) {
                    heap.first_counter = range.first;
                }
            }
        }
    }

    /// Whether this answer has no records.
    pub fn is_empty(&self, number: u16) -> bool {
        let number = usize::from(number);
        match self {
            Self::Inline(inline) => inline.bounds[number] == inline.bounds[number + 1],
            Self::Heap(heap) => matches!(heap.slots[number], Slot::Data { count: 0, .. }),
        }
    }

    /// Whether any answer is a CNAME in place of the requested type.
    pub fn has_alias(&self) -> bool {
        matches!(self, Self::Heap(heap) if heap.has_alias)
    }

    /// Whether the answers are valid for one client network only.
    #[inline(always)]
    pub fn is_by_network(&self) -> bool {
        match self {
            Self::Inline(inline) => inline.flags & BY_NETWORK != 0,
            Self::Heap(heap) => heap.is_by_network,
        }
    }

    /// Whether this answer is a CNAME in place of the requested type.
    pub fn is_alias(&self, number: u16) -> bool {
        self.drawn(number).is_some_and(Answer::is_alias)
    }

    /// The answer with this number, if its records have to be selected for each query. Returns `None` if it is empty,
    /// or if the records for some clients can simply be copied.
    pub fn drawn(&self, number: u16) -> Option<&Answer> {
        match self {
            Self::Inline(_) => None,
            Self::Heap(heap) => heap.drawn(&heap.slots[usize::from(number)]),
        }
    }

    /// Selects at most `max_count` records of the answer with this number, for the client with this address. `rotation`
    /// is the number of earlier queries.
    #[inline(always)]
    pub fn select(&self, number: u16, address: Ip, rotation: u64, max_count: usize) -> Selected<'_> {
        let number = usize::from(number);
        let records = match self {
            Self::Inline(inline) => inline.records(number, max_count),
            Self::Heap(heap) => {
                let slot = heap.slot_for(number, address);
                if let Some(answer) = heap.drawn(slot) {
                    return Selected::Draw(answer);
                }
                heap.records(slot, max_count)
            }
        };
        records.map_or(Selected::Nothing, |records| {
            Selected::Copy(records.rotated(rotation))
        })
    }

    /// The records of the answer with this number for the client with this address, before rotation. Returns `None` if
    /// they cannot simply be copied.
    #[inline(always)]
    pub fn records(&self, number: u16, address: Ip, max_count: usize) -> Option<PrecomputedRecords<'_>> {
        let number = usize::from(number);
        match self {
            Self::Inline(inline) => inline.records(number, max_count),
            Self::Heap(heap) => heap.records(heap.slot_for(number, address), max_count),
        }
    }
}

impl Inline {
    /// Returns `None` if the answers do not fit, or if one of them is drawn or has its own TTL.
    fn new(record: RecordHead, slots: &[Slot], data: &[u8], is_by_network: bool) -> Option<Self> {
        let mut inline = Self {
            record,
            first_counter: NameCounters::END,
            count: NonZeroU8::new(u8::try_from(slots.len()).ok()?)?,
            flags: if is_by_network { BY_NETWORK } else { 0 },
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
            inline.flags |= u8::from(rotated) << number;
        }
        Some(inline)
    }

    #[inline(always)]
    fn records(&self, number: usize, max_count: usize) -> Option<PrecomputedRecords<'_>> {
        let first = self.bounds[number];
        let end = self.bounds[number + 1];
        let rotated = (self.flags >> number) & 1 == 1;
        PrecomputedRecords::new(
            &self.record,
            &self.data,
            self.first_counter,
            usize::from(first)..usize::from(end),
            rotated,
            max_count,
        )
    }
}

impl Heap {
    /// Where the records of an answer are for the client with this address. There can be two sticky draws:
    /// the first selects a pool, and the second selects an address in that pool.
    #[inline(always)]
    fn slot_for(&self, number: usize, address: Ip) -> &Slot {
        let mut slot = &self.slots[number];
        while let &Slot::Sticky(index) = slot {
            slot = self.sticky[index as usize].winner(ClientNetwork::of(address));
        }
        slot
    }

    #[inline(always)]
    fn records(&self, slot: &Slot, max_count: usize) -> Option<PrecomputedRecords<'_>> {
        let (head, first, count, rotated) = match *slot {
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
            Slot::Sticky(_) | Slot::Draw(_) => return None,
        };
        let first = first as usize;
        let range = first..first + count as usize;
        PrecomputedRecords::new(head, &self.data, self.first_counter, range, rotated, max_count)
    }

    fn drawn(&self, slot: &Slot) -> Option<&Answer> {
        match *slot {
            Slot::Draw(at) => self.drawn.get(at as usize),
            Slot::Data { .. } | Slot::OwnHead { .. } | Slot::Sticky(_) => None,
        }
    }
}
