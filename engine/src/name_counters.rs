//! Counts the queries for each steered name and line, for one thread. The count also decides which record comes
//! first in the next answer, so that the records of a name take turns. Further counters, one for each record of a
//! steered name, count the answers that began with that record.
//!
//! A steered name is one whose answer depends on the client's address. A line is a set of client networks.

use std::sync::OnceLock;
use std::sync::atomic::{AtomicU64, Ordering};

use prefetch_index::prefetch_index;

const COUNTERS_PER_CHUNK: usize = 8192;
/// Enough for 67 million counters.
const MAX_CHUNKS: usize = 8192;

/// Counters that are allocated together. A name has few counters, which usually share a cache line.
#[repr(align(64))]
struct Chunk([AtomicU64; COUNTERS_PER_CHUNK]);

/// Counters by index. A chunk is allocated when one of its counters is first used.
pub struct NameCounters {
    /// Not in a box, because a query looks here three times.
    chunks: [OnceLock<Box<Chunk>>; MAX_CHUNKS],
}

impl std::fmt::Debug for NameCounters {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.debug_struct("NameCounters").finish_non_exhaustive()
    }
}

impl Default for NameCounters {
    fn default() -> Self {
        Self {
            chunks: [const { OnceLock::new() }; MAX_CHUNKS],
        }
    }
}

impl NameCounters {
    /// The first index that does not exist. Nothing is counted at this index or above.
    pub const END: u32 = (COUNTERS_PER_CHUNK * MAX_CHUNKS) as u32;

    /// Adds one and returns the previous count. Only the thread that owns the counters may call this.
    #[inline(always)]
    pub fn count(&self, index: u32) -> u64 {
        let Some(counter) = self.counter(index).or_else(|| self.allocate(index)) else {
            return 0;
        };
        // No other thread writes here, so no atomic increment is needed.
        let previous = counter.load(Ordering::Relaxed);
        counter.store(previous.wrapping_add(1), Ordering::Relaxed);
        previous
    }

    /// Raises a counter to `value`, unless it is higher. Returns the increase. Any thread may call this.
    pub fn raise_to(&self, index: u32, value: u64) -> u64 {
        if value <= self.read(index) {
            return 0;
        }
        let counter = self.allocate(index);
        counter.map_or(0, |counter| {
            value.saturating_sub(counter.fetch_max(value, Ordering::Relaxed))
        })
    }

    /// Prefetches the counter.
    #[inline(always)]
    pub fn prefetch(&self, index: u32) {
        if let Some(Chunk(counters)) = self.chunk(index) {
            prefetch_index(counters, index as usize % COUNTERS_PER_CHUNK);
        }
    }

    /// The current count.
    pub fn read(&self, index: u32) -> u64 {
        self.counter(index)
            .map_or(0, |counter| counter.load(Ordering::Relaxed))
    }

    /// Resets a counter that is not in use.
    pub fn clear(&self, index: u32) {
        if let Some(counter) = self.counter(index) {
            counter.store(0, Ordering::Relaxed);
        }
    }

    #[inline(always)]
    fn chunk(&self, index: u32) -> Option<&Chunk> {
        Some(self.chunks.get(index as usize / COUNTERS_PER_CHUNK)?.get()?)
    }

    #[inline(always)]
    fn counter(&self, index: u32) -> Option<&AtomicU64> {
        let Chunk(counters) = self.chunk(index)?;
        Some(&counters[index as usize % COUNTERS_PER_CHUNK])
    }

    /// The counter, whose chunk is allocated if necessary.
    #[cold]
    #[inline(never)]
    fn allocate(&self, index: u32) -> Option<&AtomicU64> {
        let chunk = self.chunks.get(index as usize / COUNTERS_PER_CHUNK)?;
        chunk.get_or_init(|| Box::new(Chunk([const { AtomicU64::new(0) }; COUNTERS_PER_CHUNK])));
        self.counter(index)
    }
}

/// The counters for one answer from a steered name.
#[derive(Debug, Clone, Copy)]
pub struct AnswerCounters {
    /// The counter of the client's line, in which the query is already counted.
    pub line: u32,
    /// The counter of the answer's first record; `NameCounters::END` if it has none.
    pub record: u32,
}

/// Consecutive counters: one for each line of a steered name, or for each of its records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct CounterRange {
    /// The first index.
    pub first: u32,
    /// The number of counters.
    pub count: u32,
}

impl CounterRange {
    /// The range of a name that is not counted.
    pub const NONE: Self = Self {
        first: NameCounters::END,
        count: 0,
    };

    /// The `count` counters from the index `first` on; none if that index does not exist.
    pub fn new(first: u32, count: u32) -> Self {
        match first {
            NameCounters::END => Self::NONE,
            first => Self { first, count },
        }
    }

    /// The index of each counter.
    pub fn indexes(self) -> impl Iterator<Item = u32> {
        self.first..self.first + self.count
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counters_are_independent() {
        let counters = NameCounters::default();
        let counted = [7, 7, 4096, NameCounters::END - 1].map(|index| counters.count(index));
        assert_eq!(counted, [0, 1, 0, 0]);
        assert_eq!(
            (counters.read(7), counters.read(8), counters.read(4096)),
            (2, 0, 1)
        );
        counters.clear(7);
        assert_eq!((counters.count(7), counters.read(4096)), (0, 1));
    }

    #[test]
    fn nothing_is_counted_after_the_last_index() {
        let counters = NameCounters::default();
        assert_eq!(
            (counters.count(NameCounters::END), counters.count(u32::MAX)),
            (0, 0)
        );
        assert_eq!(counters.read(NameCounters::END), 0);
    }
}
