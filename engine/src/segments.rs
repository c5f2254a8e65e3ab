//! The address ranges of a plan, searched for the answer and scope of one address.

use prefetch_index::prefetch_index;

use crate::client_classes::Ranges;
use crate::range_index::{Address, Candidates};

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

    /// Whether one scope may contain the clients of both entries.
    fn shares_scope_with(self, other: Self) -> bool {
        self.cohort() == other.cohort()
    }
}

/// An address range of a plan that is being built. It ends where the next one starts.
#[derive(Debug, Clone, Copy)]
pub struct MergedRange<A> {
    start: A,
    entry: ClassEntry,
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

/// An address range with one cohort and one line. It ends where the next one starts.
///
/// The struct is packed, because with an IPv6 address a third of it would otherwise be padding.
#[derive(Debug, Clone, Copy)]
#[repr(C, packed(4))]
struct Segment<A> {
    start: A,
    cohort: u16,
    line: u16,
}

/// A run: consecutive segments with the same cohort, which can share a scope.
#[derive(Debug, Clone, Copy)]
struct Run {
    /// The index of the first segment.
    first: u32,
    /// The index after the last segment.
    after: u32,
}

/// Segments that cover all addresses.
#[derive(Debug)]
pub struct Segments<A: Address> {
    index: A::Index,
    segments: Box<[Segment<A>]>,
    /// For each segment, the run that it belongs to. Empty if no two neighbours have the same cohort.
    runs: Box<[Run]>,
}

impl<A: Address> Segments<A> {
    pub fn of(ranges: &[MergedRange<A>]) -> Self {
        let segments = ranges.iter().map(|range| Segment {
            start: range.start,
            cohort: range.entry.cohort(),
            line: range.entry.line(),
        });
        let has_equal_neighbours = ranges
            .windows(2)
            .any(|pair| pair[0].entry.shares_scope_with(pair[1].entry));
        Self {
            index: A::index(ranges.iter().map(|range| range.start)),
            segments: segments.collect(),
            runs: if has_equal_neighbours {
                runs(ranges)
            } else {
                Box::default()
            },
        }
    }

    /// Narrows down the segments that may contain `address`, and prefetches them.
    #[inline(always)]
    pub fn candidates(&self, address: A) -> Candidates {
        let candidates = address.candidates(&self.index);
        for at in [candidates.first, candidates.end] {
            prefetch_index(&self.segments, at as usize);
        }
        candidates
    }

    /// Finds the segment of `address`, and the shortest prefix around the address in which every client is in the same
    /// cohort.
    #[inline(always)]
    pub fn find(&self, address: A, candidates: Candidates, answer_of_cohort: &[u16]) -> Match {
        let candidates = candidates.range();
        let count_not_above =
            self.segments[candidates.clone()].partition_point(|&Segment { start, .. }| start <= address);
        // The first segment starts at zero, so there is always one at or below the address.
        let at = (candidates.start + count_not_above).saturating_sub(1);
        let Segment { cohort, line, .. } = self.segments[at];
        let has_other_cohort = |other: Option<&Segment<A>>| other.is_none_or(|other| other.cohort != cohort);
        // `runs` is read only if a neighbour has the same cohort: otherwise it may be empty.
        let is_alone = has_other_cohort(self.segments.get(at.wrapping_sub(1)))
            && has_other_cohort(self.segments.get(at + 1));
        let (first, after) = if is_alone {
            (at, at + 1)
        } else {
            (self.runs[at].first as usize, self.runs[at].after as usize)
        };
        // The prefix must be long enough to exclude the addresses just before and just after these segments.
        let mut scope = 0;
        if first > 0 {
            scope = address.shared_bits(self.segments[first].start.previous()) + 1;
        }
        if let Some(other) = self.segments.get(after) {
            scope = scope.max(address.shared_bits(other.start) + 1);
        }
        Match {
            answer: answer_of_cohort
                .get(usize::from(cohort))
                .copied()
                .unwrap_or(PRIVATE),
            line,
            scope,
            is_private: line == PRIVATE,
        }
    }
}

/// Replaces the class of each range with its entry, and merges neighbouring ranges with equal entries.
pub fn merge<A: Address>(ranges: &Ranges<A>, entries: &[ClassEntry]) -> Vec<MergedRange<A>> {
    let merged_ranges = change_points(&ranges.values, entries)
        .into_iter()
        .map(|at| MergedRange {
            start: ranges.starts[at as usize],
            entry: entries[usize::from(ranges.values[at as usize])],
        });
    merged_ranges.collect()
}

/// Whether every range, except the private ones, has the cohort of `entry`.
pub fn all_share_scope<A: Address>(entry: ClassEntry, ranges: &[MergedRange<A>]) -> bool {
    ranges
        .iter()
        .all(|range| range.entry.shares_scope_with(entry) || range.entry == ClassEntry::PRIVATE)
}

/// Gives private addresses the cohort of `entry`, so that they can share a scope with others.
pub fn join_private<A: Address>(entry: ClassEntry, ranges: &mut [MergedRange<A>]) {
    for range in ranges {
        if range.entry == ClassEntry::PRIVATE {
            range.entry = ClassEntry::new(entry.cohort(), PRIVATE);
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

/// For each segment, the run that it belongs to.
fn runs<A>(ranges: &[MergedRange<A>]) -> Box<[Run]> {
    let runs = ranges.chunk_by(|range, next| range.entry.shares_scope_with(next.entry));
    let mut after = 0;
    let run_of_segment = runs.flat_map(|run| {
        let first = after;
        after += run.len() as u32;
        std::iter::repeat_n(Run { first, after }, run.len())
    });
    run_of_segment.collect()
}
