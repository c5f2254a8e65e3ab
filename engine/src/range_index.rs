//! An index into sorted addresses. The index is small enough for the CPU caches. It narrows down where to
//! search, so that only a few of the addresses have to be read.

use std::fmt::Debug;
use std::ops::Range;

use crate::search_tree::SearchTree;

/// The mean number of addresses that remain to be searched after a lookup in the index.
const STARTS_PER_ENTRY: usize = 4;

/// An IP address as a number: `u32` for IPv4, `u128` for IPv6.
pub trait Address: Copy + Ord + Debug {
    /// The lowest address.
    const ZERO: Self;
    /// The number of leading bits that two addresses have in common.
    fn shared_bits(self, other: Self) -> u8;
    /// This address minus one. Do not call it on `ZERO`.
    fn previous(self) -> Self;
    /// The index for this address family.
    type Index: Debug + Send + Sync;
    /// Builds the index of ascending addresses, the first of which is zero.
    fn index(ascending: impl ExactSizeIterator<Item = Self>) -> Self::Index;
    /// Narrows down where to search for this address.
    fn candidates(self, index: &Self::Index) -> Candidates;
}

/// The part of the sorted addresses that still has to be searched. Addresses before this part are at or below the
/// wanted address, and addresses after it are above.
#[derive(Debug, Default, Clone, Copy)]
pub struct Candidates {
    /// The first index.
    pub first: u32,
    /// The index after the last.
    pub end: u32,
}

impl Candidates {
    /// The indexes as a range.
    #[inline(always)]
    pub fn range(self) -> Range<usize> {
        self.first as usize..self.end as usize
    }
}

/// Indexes IPv4 addresses by their first bits.
#[derive(Debug)]
pub struct V4Index {
    /// For each prefix, the index of the first address with this prefix or a higher one. The last element is
    /// the number of addresses.
    first_with_prefix: Box<[u32]>,
    /// The number of bits after the prefix.
    shift: u32,
}

impl Address for u32 {
    const ZERO: Self = 0;
    type Index = V4Index;

    fn shared_bits(self, other: Self) -> u8 {
        (self ^ other).leading_zeros() as u8
    }

    fn previous(self) -> Self {
        self.wrapping_sub(1)
    }

    fn index(ascending: impl ExactSizeIterator<Item = u32>) -> V4Index {
        let count = ascending.len();
        let prefix_bits = (count / STARTS_PER_ENTRY).max(1).ilog2();
        let shift = u32::BITS - prefix_bits;
        let mut first_with_prefix = Vec::with_capacity((1 << prefix_bits) + 1);
        for (position, address) in ascending.enumerate() {
            // The shift is done in u64, because an index without prefix bits shifts by all 32 bits.
            let prefix = (u64::from(address) >> shift) as usize;
            // Extends the table up to this prefix. Skipped prefixes, which have no address, point to this address too.
            // If an earlier address had the same prefix, the table is long enough and nothing changes.
            first_with_prefix.resize(first_with_prefix.len().max(prefix + 1), position as u32);
        }
        first_with_prefix.resize((1 << prefix_bits) + 1, count as u32);
        V4Index {
            first_with_prefix: first_with_prefix.into(),
            shift,
        }
    }

    #[inline(always)]
    fn candidates(self, index: &V4Index) -> Candidates {
        let prefix = (u64::from(self) >> index.shift) as usize;
        Candidates {
            first: index.first_with_prefix[prefix],
            end: index.first_with_prefix[prefix + 1],
        }
    }
}

/// Indexes every fourth IPv6 address by its upper half, in which most addresses differ. The index is a search
/// tree, because IPv6 addresses are too unevenly distributed for a table of prefixes.
#[derive(Debug)]
pub struct V6Index {
    upper: SearchTree,
    count: usize,
}

impl Address for u128 {
    const ZERO: Self = 0;
    type Index = V6Index;

    fn shared_bits(self, other: Self) -> u8 {
        (self ^ other).leading_zeros() as u8
    }

    fn previous(self) -> Self {
        self.wrapping_sub(1)
    }

    fn index(ascending: impl ExactSizeIterator<Item = u128>) -> V6Index {
        let count = ascending.len();
        let upper: Vec<u64> = ascending
            .step_by(STARTS_PER_ENTRY)
            .map(|address| (address >> 64) as u64)
            .collect();
        V6Index {
            upper: SearchTree::new(&upper),
            count,
        }
    }

    fn candidates(self, index: &V6Index) -> Candidates {
        let upper_half = (self >> 64) as u64;
        let last = index.upper.last_up_to(upper_half);
        // Several entries may have this upper half. The search then begins at the last entry with a lower one.
        let first = if index.upper.at(last) == upper_half {
            upper_half
                .checked_sub(1)
                .map_or(0, |previous_half| index.upper.last_up_to(previous_half))
        } else {
            last
        };
        Candidates {
            first: (first * STARTS_PER_ENTRY) as u32,
            end: ((last + 1) * STARTS_PER_ENTRY).min(index.count) as u32,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::rng::Rng;

    /// Checks that the index finds the last start that is not above each address.
    fn check<A: Address>(ascending: &[A], addresses: impl Iterator<Item = A>) {
        let index = A::index(ascending.iter().copied());
        for address in addresses {
            let candidates = address.candidates(&index).range();
            let after = ascending.partition_point(|&start| start <= address);
            let inside = ascending[candidates.clone()].partition_point(|&start| start <= address);
            assert_eq!(
                candidates.start + inside,
                after,
                "{address:?} of {}",
                ascending.len()
            );
        }
    }

    #[test]
    fn the_index_finds_ipv4_addresses_in_tables_of_any_size() {
        let mut rng = Rng::from_seed(3);
        for size in [1, 2, 15, 16, 17, 255, 256, 257, 4096, 5000] {
            let mut ascending = vec![0u32];
            ascending.extend((1..size).map(|_| rng.below(1 << 32) as u32));
            ascending.extend([u32::MAX, 1 << 31, (1 << 31) - 1].iter().take(size - 1));
            ascending.sort_unstable();
            ascending.dedup();
            let neighbours = |&start: &u32| [start.wrapping_sub(1), start, start.wrapping_add(1)];
            check(
                &ascending,
                ascending.iter().flat_map(neighbours).chain([0, u32::MAX]),
            );
        }
    }

    #[test]
    fn ipv6_addresses_are_found_whichever_half_differs() {
        let mut rng = Rng::from_seed(6);
        for (size, uppers, lowers) in [
            (2, 1, 9),
            (9, 3, 2),
            (300, 1 << 60, 3),
            (300, 5, 1 << 60),
            (5000, 900, 9),
        ] {
            let mut ascending = vec![0u128, u128::MAX, u128::from(u64::MAX), 1 << 64];
            let mut random_address = || u128::from(rng.below(uppers)) << 64 | u128::from(rng.below(lowers));
            ascending.extend((0..size).map(|_| random_address()));
            ascending.sort_unstable();
            ascending.dedup();
            let edge = |start: u128| [start.wrapping_sub(1), start, start.wrapping_add(1)];
            let neighbours =
                |&start: &u128| edge(start).into_iter().chain(edge(start | u128::from(u64::MAX)));
            check(&ascending, ascending.iter().flat_map(neighbours));
        }
    }
}
