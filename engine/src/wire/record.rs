//! Records as bytes: the head between owner name and data, and precomputed records that are copied into responses.

use std::ops::Range;

use crate::wire::{RECORD_HEAD_LENGTH, u16_at};

/// Type, class, TTL and length of the data, which are between the owner name and the data (RFC 1035 section 4.1.3).
pub type RecordHead = [u8; RECORD_HEAD_LENGTH];

/// The length of the data that follows this head.
#[inline(always)]
pub fn data_length(head: &RecordHead) -> usize {
    usize::from(u16::from_be_bytes([head[8], head[9]]))
}

/// The TTL in this head.
pub fn record_ttl(head: &RecordHead) -> u32 {
    u32::from_be_bytes([head[4], head[5], head[6], head[7]])
}

/// The offset after the record whose head is at `head_at`; `None` if the message ends within the head.
pub fn record_end(message: &[u8], head_at: usize) -> Option<usize> {
    let data_at = head_at + RECORD_HEAD_LENGTH;
    let data_length = u16_at(message, data_at - 2)?;
    Some(data_at + usize::from(data_length))
}

/// Records that are ready to be copied into a response. They share one head, so their data has the same length.
#[derive(Clone, Copy, Debug)]
pub struct PrecomputedRecords<'a> {
    head: &'a RecordHead,
    /// The data of all records.
    data: &'a [u8],
    /// The number of records in `data`.
    total: usize,
    /// The order changes from query to query.
    rotates: bool,
    /// The index of the record that comes first.
    first: usize,
    /// The number by which the caller identifies the first record in `data`. The others have the next numbers.
    number: u32,
    /// The number of records to write.
    pub count: usize,
}

impl<'a> PrecomputedRecords<'a> {
    /// The records of `data` with the indexes in `range`. At most `max_count` of them are written. Returns
    /// `None` if the range is empty. The records of `data` are numbered from `first_number` on.
    #[inline(always)]
    pub fn new(
        head: &'a RecordHead,
        data: &'a [u8],
        first_number: u32,
        range: Range<usize>,
        rotates: bool,
        max_count: usize,
    ) -> Option<Self> {
        let length = data_length(head);
        let data = data.get(range.start * length..range.end * length)?;
        (!data.is_empty()).then_some(Self {
            head,
            data,
            total: range.len(),
            rotates,
            first: 0,
            number: first_number.wrapping_add(range.start as u32),
            count: range.len().min(max_count),
        })
    }

    /// Rotates the records one step for each earlier query. Each step moves the last record to the front.
    #[inline(always)]
    pub fn rotated(self, rotation: u64) -> Self {
        if !self.rotates || self.total == 1 {
            return self;
        }
        // A division takes as long as twenty other instructions. So this is the only division: `rdatas` wraps
        // around by subtracting.
        let first = match rotation as usize % self.total {
            0 => 0,
            shift => self.total - shift,
        };
        Self { first, ..self }
    }

    /// The number of the record that is written first; see `new`.
    #[inline(always)]
    pub fn first_number(&self) -> u32 {
        self.number.wrapping_add(self.first as u32)
    }

    /// The length of all records in bytes, with an owner name of this length.
    #[inline(always)]
    pub fn length(&self, owner_length: usize) -> usize {
        self.count * (owner_length + self.head.len() + data_length(self.head))
    }

    /// Writes the records to the start of `buffer`, and returns the part of `buffer` after them.
    #[inline(always)]
    pub fn write<'o>(&self, owner: &[u8], buffer: &'o mut [u8]) -> &'o mut [u8] {
        let is_single_address = owner.len() == 2 && self.data.len() == 4 && self.total == 1;
        if is_single_address {
            // Most answers are a single IPv4 address with a compression pointer as its owner. These 16 bytes are
            // composed in a register, because the CPU stalls when it loads a whole word from bytes that were just
            // written one by one.
            let [h0, h1, h2, h3, h4, h5, h6, h7, h8, h9] = *self.head;
            let data = self.data;
            let record = u128::from_le_bytes([
                owner[0], owner[1], h0, h1, h2, h3, h4, h5, h6, h7, h8, h9, data[0], data[1], data[2],
                data[3],
            ]);
            let (written, rest) = buffer.split_at_mut(16);
            written.copy_from_slice(&record.to_le_bytes());
            return rest;
        }
        let parts = self.rdatas().flat_map(|rdata| [owner, self.head, rdata]);
        parts.fold(buffer, |buffer, part| {
            let (written, rest) = buffer.split_at_mut(part.len());
            written.copy_from_slice(part);
            rest
        })
    }

    /// The data of each record to write.
    #[inline(always)]
    fn rdatas(&self) -> impl Iterator<Item = &'a [u8]> + use<'a> {
        let Self {
            data, total, first, ..
        } = *self;
        let length = data_length(self.head);
        (first..first + self.count).map(move |index| {
            // After the last record comes the first one.
            let index = if index < total { index } else { index - total };
            &data[index * length..][..length]
        })
    }
}
