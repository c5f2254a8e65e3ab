//! Finds the run around a segment: the consecutive segments with the same cohort, which can share a scope.
//!
//! Each layout has its own runs, also if it shares its segments. So they take only two bits for each segment.

use std::ops::Range;

use prefetch_index::prefetch_index;

const SEGMENTS_PER_BLOCK: usize = u64::BITS as usize;

#[derive(Debug, Clone, Copy)]
struct Block {
    /// One bit for each segment, the lowest first. It is set if a run begins there.
    beginnings: u64,
    /// Where the last run begins before this block.
    earlier: u32,
    /// Where the first run begins after this block, or else the number of segments.
    later: u32,
}

/// The runs of all segments.
#[derive(Debug)]
pub struct Runs {
    blocks: Box<[Block]>,
}

impl Runs {
    /// The runs of these segments.
    pub fn of<S>(segments: &[S], cohort_of: impl Fn(&S) -> u16) -> Self {
        let mut blocks = Vec::with_capacity(segments.len().div_ceil(SEGMENTS_PER_BLOCK));
        let mut previous = None;
        let mut earlier = 0;
        for (number, chunk) in segments.chunks(SEGMENTS_PER_BLOCK).enumerate() {
            let mut beginnings = 0;
            for (bit, segment) in chunk.iter().enumerate() {
                let cohort = Some(cohort_of(segment));
                beginnings |= u64::from(cohort != previous) << bit;
                previous = cohort;
            }
            blocks.push(Block {
                beginnings,
                earlier,
                later: 0,
            });
            if beginnings != 0 {
                earlier = (number * SEGMENTS_PER_BLOCK) as u32 + beginnings.ilog2();
            }
        }
        let mut later = segments.len() as u32;
        for (number, block) in blocks.iter_mut().enumerate().rev() {
            block.later = later;
            if block.beginnings != 0 {
                later = (number * SEGMENTS_PER_BLOCK) as u32 + block.beginnings.trailing_zeros();
            }
        }
        Self {
            blocks: blocks.into(),
        }
    }

    /// Prefetches what `around` reads for this segment.
    #[inline(always)]
    pub fn prefetch(&self, at: usize) {
        prefetch_index(&self.blocks, at / SEGMENTS_PER_BLOCK);
    }

    /// The indexes of the segments in the run of this one.
    #[inline(always)]
    pub fn around(&self, at: usize) -> Range<usize> {
        let block = &self.blocks[at / SEGMENTS_PER_BLOCK];
        let bit = at % SEGMENTS_PER_BLOCK;
        let block_start = at - bit;
        let above = block.beginnings & (!1 << bit);
        let first = match block.beginnings ^ above {
            0 => block.earlier as usize,
            up_to_here => block_start + up_to_here.ilog2() as usize,
        };
        let after = match above {
            0 => block.later as usize,
            _ => block_start + above.trailing_zeros() as usize,
        };
        first..after
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::Rng;

    #[test]
    fn runs_are_found_within_blocks_and_across_them() {
        let mut rng = Rng::from_seed(7);
        for longest in [1, 3, 64, 300] {
            for run_count in [1, 2, 64, 200] {
                let mut cohorts = Vec::new();
                let mut expected = Vec::new();
                for number in 0..run_count {
                    let run = cohorts.len()..cohorts.len() + 1 + rng.below(longest) as usize;
                    cohorts.resize(run.end, number % 2);
                    expected.resize(run.end, run);
                }
                let runs = Runs::of(&cohorts, |&cohort| cohort);
                let found: Vec<_> = (0..cohorts.len()).map(|at| runs.around(at)).collect();
                assert_eq!(found, expected);
            }
        }
    }
}
