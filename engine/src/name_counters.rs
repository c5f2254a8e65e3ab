//! Counts the queries for each steered name and line, for one thread. The count also decides which record comes
//! first in the next answer, so that the records of a name take turns.
//!
//! A steered name is one whose answer depends on the client's address. A line is a set of client networks.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::OnceLock;

use prefetch_index::prefetch_index;

const COUNTERS_PER_CACHE_LINE: usize = 8;
const COUNTERS_PER_CHUNK: usize = 4096;
/// Enough for 33 million counters.
const MAX_CHUNKS: usize = 8192;

type Chunk = Box<[CacheLine]>;

/// The counters in one cache line. A name has few counters, which usually share a cache line.
#[derive(Default)]
#[repr(align(64))]
struct CacheLine([AtomicU64; COUNTERS_PER_CACHE_LINE]);

/// Counters by index. A chunk is allocated when one of its counters is first used.
pub struct NameCounters {
    chunks: Box<[OnceLock<Chunk>]>,
}

impl std::fmt::Debug for NameCounters {
    fn fmt(&self, out: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        out.debug_struct("NameCounters").finish_non_exhaustive()
    }
}

impl Default for NameCounters {
    fn default() -> Self {
        Self {
            chunks: (0..MAX_CHUNKS).map(|_| OnceLock::new()).collect(),
        }
    }
}

impl NameCounters {
    /// The first index that does not exist. Nothing is counted at this index or above.
    pub const END: u32 = (COUNTERS_PER_CHUNK * MAX_CHUNKS) as u32;

    /// Adds one and returns the previous count. Only the thread that owns the counters may call this.
    pub fn count(&self, index: u32) -> u64 {
        let Some(chunk) = self.chunks.get(index as usize / COUNTERS_PER_CHUNK) else {
            return 0;
        };
        let chunk = chunk.get_or_init(|| {
            (0..COUNTERS_PER_CHUNK / COUNTERS_PER_CACHE_LINE)
                .map(|_| CacheLine::default())
                .collect()
        });
        // No other thread writes here, so no atomic increment is needed.
        let counter = counter_in(chunk, index);
        let previous = counter.load(Ordering::Relaxed);
        counter.store(previous.wrapping_add(1), Ordering::Relaxed);
        previous
    }

    /// Prefetches the counter.
    #[inline(always)]
    pub fn prefetch(&self, index: u32) {
        let chunk = self.chunks.get(index as usize / COUNTERS_PER_CHUNK);
        if let Some(chunk) = chunk.and_then(OnceLock::get) {
            let cache_line_index = index as usize % COUNTERS_PER_CHUNK / COUNTERS_PER_CACHE_LINE;
            prefetch_index(chunk, cache_line_index);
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

    fn counter(&self, index: u32) -> Option<&AtomicU64> {
        let chunk = self.chunks.get(index as usize / COUNTERS_PER_CHUNK)?.get()?;
        Some(counter_in(chunk, index))
    }
}

fn counter_in(chunk: &Chunk, index: u32) -> &AtomicU64 {
    let index_in_chunk = index as usize % COUNTERS_PER_CHUNK;
    let CacheLine(counters) = &chunk[index_in_chunk / COUNTERS_PER_CACHE_LINE];
    &counters[index_in_chunk % COUNTERS_PER_CACHE_LINE]
}

/// Consecutive counters: one for each line of a steered name.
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
