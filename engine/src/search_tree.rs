//! A static B-tree of sorted numbers. Each node is one cache line, so a search reads few of them.
//!
//! ```text
//! level 1   0         80          the first number of each node below
//!           │         └────┐
//! level 0   0 10 … 70      80 90 …
//! ```

/// As many numbers as fit into a cache line.
const NUMBERS_PER_NODE: usize = 8;

#[derive(Debug, Clone)]
#[repr(align(64))]
struct Node([u64; NUMBERS_PER_NODE]);

impl Node {
    /// The index of the last number that is not above `bound`. The node's first number must not be above `bound`. This
    /// is a binary search without branches.
    #[inline(always)]
    fn last_up_to(&self, bound: u64) -> usize {
        let mut at = 0;
        for half in [4, 2, 1] {
            at += half * usize::from(self.0[at + half] <= bound);
        }
        at
    }
}

/// Ascending numbers, which may repeat. The first is zero.
#[derive(Debug)]
pub struct SearchTree {
    /// The lowest level first. Each level holds the first number of every node of the level below. The last level is
    /// one node.
    levels: Box<[Box<[Node]>]>,
    length: usize,
}

impl SearchTree {
    /// Builds the tree.
    pub fn new(numbers: &[u64]) -> Self {
        let mut levels = vec![nodes(numbers.iter().copied())];
        while let Some(highest) = levels.last().filter(|level| level.len() > 1) {
            levels.push(nodes(highest.iter().map(|node| node.0[0])));
        }
        Self {
            levels: levels.into(),
            length: numbers.len(),
        }
    }

    /// The number at this index.
    pub fn at(&self, at: usize) -> u64 {
        self.levels[0][at / NUMBERS_PER_NODE].0[at % NUMBERS_PER_NODE]
    }

    /// The index of the last number that is not above `bound`.
    pub fn last_up_to(&self, bound: u64) -> usize {
        let mut at = 0;
        for (height, level) in self.levels.iter().enumerate().rev() {
            // The result of this level is an index into the level below. For the lowest level, it is an index
            // into the numbers.
            let index_count = match height {
                0 => self.length,
                _ => self.levels[height - 1].len(),
            };
            let index_below = at * NUMBERS_PER_NODE + level[at].last_up_to(bound);
            // The search may have ended in the padding of the last node.
            at = index_below.min(index_count - 1);
        }
        at
    }
}

/// Packs the numbers into nodes. The last node is padded with `u64::MAX`.
fn nodes(numbers: impl Iterator<Item = u64>) -> Box<[Node]> {
    let mut nodes = Vec::new();
    for (at, number) in numbers.enumerate() {
        if at % NUMBERS_PER_NODE == 0 {
            nodes.push(Node([u64::MAX; NUMBERS_PER_NODE]));
        }
        if let Some(node) = nodes.last_mut() {
            node.0[at % NUMBERS_PER_NODE] = number;
        }
    }
    nodes.into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::Rng;

    #[test]
    fn the_last_number_up_to_a_bound_is_found() {
        let mut rng = Rng::from_seed(5);
        for size in [1, 2, 7, 8, 9, 63, 64, 65, 512, 513, 5000] {
            for highest in [3, 1000, u64::MAX] {
                let mut numbers = vec![0];
                numbers.extend((1..size).map(|_| rng.below(highest)));
                numbers.sort_unstable();
                if highest == u64::MAX && size > 1 {
                    numbers[size - 1] = u64::MAX;
                }
                let tree = SearchTree::new(&numbers);
                for (at, &number) in numbers.iter().enumerate() {
                    assert_eq!(tree.at(at), number);
                    for bound in [
                        number.saturating_sub(1),
                        number,
                        number.saturating_add(1),
                        u64::MAX,
                    ] {
                        let expected = numbers.partition_point(|&number| number <= bound) - 1;
                        assert_eq!(tree.last_up_to(bound), expected, "{bound} of {size}");
                    }
                }
            }
        }
    }
}
