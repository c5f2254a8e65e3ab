//! The address ranges of a plan, searched for the answer and scope of one address.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use prefetch_index::prefetch_index;

use crate::client_classes::Ranges;
use crate::range_index::{Address, Candidates};
use crate::runs::Runs;

/// A table of segments is large if merging leaves more than one range in so many.
const RANGES_PER_SEGMENT: usize = 16;

/// So many layouts get a large table of their own, which is a little faster to search than the unmerged ranges.
const MAX_LARGE_TABLES: usize = 3;

/// Marks segments of private addresses, in place of the index of a cohort or a line. No cohort or line has
/// this index.
///
/// A private client subnet says nothing about the client, so the source address of the query decides.
const PRIVATE: u16 = u16::MAX;

/// What a plan contains for a client class: the indexes of its cohort and its line. Both are packed into one number, so
/// that the entries of neighbouring ranges can be compared in one instruction.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub struct ClassEntry(u32);

impl ClassEntry {
    /// The entry for private addresses.
    pub const PRIVATE: Self = Self::new(PRIVATE, PRIVATE);

    pub const fn new(cohort: u16, line: u16) -> Self {
        Self((cohort as u32) << 16 | line as u32)
    }

    pub fn cohort(self) -> u16 {
        (self.0 >> 16) as u16
    }

    pub fn line(self) -> u16 {
        self.0 as u16
    }

    /// The entry for private addresses that share a scope with the clients of this one.
    pub fn for_private(self) -> Self {
        Self::new(self.cohort(), PRIVATE)
    }
}

/// The indexes of the answer and the line of a client class.
#[derive(Debug, Clone, Copy)]
pub struct ClassAnswer {
    pub answer: u16,
    pub line: u16,
}

/// What a plan contains for an address.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Match {
    /// The index of the answer.
    pub answer: u16,
    /// The index of the line.
    pub line: u16,
    /// The prefix length for which the answer is valid (RFC 7871).
    pub scope: u8,
    /// The address is private and matches no line. If it came from a client subnet, the source address of the query
    /// selects the answer instead, and only `scope` is used from this match.
    pub is_private: bool,
}

/// An address range with one cohort and one line: those of `class`. It ends where the next one starts.
///
/// The struct is packed, because with an IPv6 address almost half of it would otherwise be padding.
#[derive(Debug, Clone, Copy)]
#[repr(C, packed(4))]
struct Segment<A> {
    start: A,
    class: u16,
}

/// Segments that cover all addresses.
#[derive(Debug)]
struct SegmentTable<A: Address> {
    index: A::Index,
    segments: Box<[Segment<A>]>,
}

impl<A: Address> SegmentTable<A> {
    fn new(segments: Box<[Segment<A>]>) -> Self {
        Self {
            index: A::index(segments.iter().map(|segment| segment.start)),
            segments,
        }
    }

    /// One segment for each range. Such a table fits every layout.
    fn unmerged(ranges: &Ranges<A>) -> Self {
        let pairs = ranges.starts.iter().zip(&ranges.values);
        Self::new(pairs.map(|(&start, &class)| Segment { start, class }).collect())
    }

    /// One segment for each of the `change_points`. One class stands for all with the same entry, so that queries
    /// read few of a plan's answers.
    fn merged(ranges: &Ranges<A>, entries: &[ClassEntry], change_points: &[u32]) -> Self {
        let mut first_classes = HashMap::new();
        let stand_ins: Vec<u16> = (0..=u16::MAX)
            .zip(entries)
            .map(|(class, entry)| *first_classes.entry(entry).or_insert(class))
            .collect();
        let segments = change_points.iter().map(|&at| Segment {
            start: ranges.starts[at as usize],
            class: stand_ins[usize::from(ranges.values[at as usize])],
        });
        Self::new(segments.collect())
    }
}

/// The large tables that layouts use.
#[derive(Default)]
pub struct LargeTables<A: Address> {
    merged: Vec<Weak<SegmentTable<A>>>,
    unmerged: Weak<SegmentTable<A>>,
}

impl<A: Address> LargeTables<A> {
    /// Merges neighbouring ranges with equal entries, unless that would add one large table too many.
    fn table_for(&mut self, ranges: &Ranges<A>, entries: &[ClassEntry]) -> Arc<SegmentTable<A>> {
        let change_points = change_points(&ranges.values, entries);
        let is_large = change_points.len() > ranges.values.len() / RANGES_PER_SEGMENT;
        self.merged.retain(|table| table.strong_count() > 0);
        if is_large && self.merged.len() >= MAX_LARGE_TABLES {
            let known = self.unmerged.upgrade();
            let table = known.unwrap_or_else(|| Arc::new(SegmentTable::unmerged(ranges)));
            self.unmerged = Arc::downgrade(&table);
            return table;
        }
        let table = Arc::new(SegmentTable::merged(ranges, entries, &change_points));
        if is_large {
            self.merged.push(Arc::downgrade(&table));
        }
        table
    }

    /// The number of layouts that share the unmerged ranges.
    #[cfg(test)]
    pub fn sharing_count(&self) -> usize {
        self.unmerged.strong_count()
    }
}

/// The segments of a layout, with their runs.
#[derive(Debug)]
pub struct Segments<A: Address> {
    table: Arc<SegmentTable<A>>,
    runs: Runs,
}

impl<A: Address> Segments<A> {
    pub fn new(ranges: &Ranges<A>, entries: &[ClassEntry], large_tables: &mut LargeTables<A>) -> Self {
        let table = large_tables.table_for(ranges, entries);
        let runs = Runs::of(&table.segments, |segment| {
            entries[usize::from(segment.class)].cohort()
        });
        Self { table, runs }
    }

    /// Narrows down the segments that may contain `address`, and prefetches them.
    #[inline(always)]
    pub fn candidates(&self, address: A) -> Candidates {
        let candidates = address.candidates(&self.table.index);
        for at in [candidates.first, candidates.end] {
            prefetch_index(&self.table.segments, at as usize);
        }
        self.runs.prefetch(candidates.first as usize);
        candidates
    }

    /// Finds the segment of `address`, and the shortest prefix around the address in which every client is in the same
    /// cohort.
    #[inline(always)]
    pub fn find(&self, address: A, candidates: Candidates, answer_of_class: &[ClassAnswer]) -> Match {
        let segments = &*self.table.segments;
        let candidates = candidates.range();
        let count_not_above =
            segments[candidates.clone()].partition_point(|&Segment { start, .. }| start <= address);
        // The first segment starts at zero, so there is always one at or below the address.
        let at = (candidates.start + count_not_above).saturating_sub(1);
        let ClassAnswer { answer, line } = answer_of_class[usize::from(segments[at].class)];
        let run = self.runs.around(at);
        // The prefix must be long enough to exclude the addresses just before and just after these segments.
        let mut scope = 0;
        if run.start > 0 {
            scope = address.shared_bits(segments[run.start].start.previous()) + 1;
        }
        if let Some(other) = segments.get(run.end) {
            scope = scope.max(address.shared_bits(other.start) + 1);
        }
        Match {
            answer,
            line,
            scope,
            is_private: line == PRIVATE,
        }
    }
}

/// The index of the first range, and of each range whose entry differs from the previous range's.
///
/// The loop writes every index, but `count` advances only if the entry has changed. So the index of a range
/// with an unchanged entry is overwritten by the next index. An `if` would be an unpredictable branch, and
/// several times slower.
fn change_points(classes: &[u16], entries: &[ClassEntry]) -> Vec<u32> {
    let mut indexes = vec![0; classes.len()];
    let Some(&first_class) = classes.first() else {
        return indexes;
    };
    // Inverting the bits gives a value that differs from the first entry, so the first range is always kept.
    let mut previous = ClassEntry(!entries[usize::from(first_class)].0);
    let mut count = 0;
    for (at, &class) in classes.iter().enumerate() {
        let entry = entries[usize::from(class)];
        indexes[count] = at as u32;
        count += usize::from(entry != previous);
        previous = entry;
    }
    indexes.truncate(count);
    indexes
}
