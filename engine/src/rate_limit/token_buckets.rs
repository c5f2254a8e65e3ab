//! Token buckets in a table of fixed size: how many responses of one kind may still be sent.
//!
//! A bucket is stored as the time until which its tokens are spent. Each response moves this time forward by
//! its cost, to at most one second ahead. A bucket that has not been used for a second is full again, just
//! like a new one, so buckets need not be removed.

/// The table is organized like a CPU cache: a hash selects a set, and may use any of the set's four buckets.
/// There are 65,536 buckets in all, which take one MiB for each thread that limits responses.
pub const SET_COUNT: usize = 1 << 14;
const BUCKETS_PER_SET: usize = 4;
const NANOSECONDS_PER_SECOND: u64 = 1_000_000_000;

/// The tokens of one network for one kind of response.
#[derive(Debug, Clone, Copy, Default)]
struct TokenBucket {
    /// The time in nanoseconds until which the tokens are spent.
    spent_until: u64,
    /// The part of the hash that tells buckets in one set apart.
    tag: u32,
    /// The number of responses above the limit since the bucket got this tag.
    refused: u32,
}

/// The buckets whose hashes have the same lowest bits. They fill one cache line.
#[derive(Debug, Clone, Copy, Default)]
#[repr(align(64))]
struct Set([TokenBucket; BUCKETS_PER_SET]);

/// The cost of one response in nanoseconds at this rate per second; 0 without a limit.
pub fn cost_at_rate(rate: u32) -> u64 {
    NANOSECONDS_PER_SECOND.checked_div(rate.into()).unwrap_or(0)
}

/// The buckets of one thread. The table exists only while responses are limited.
#[derive(Debug, Default)]
pub struct TokenBuckets(Box<[Set]>);

impl TokenBuckets {
    /// Allocates the table, unless it exists.
    pub fn allocate(&mut self) {
        if self.0.is_empty() {
            self.0 = vec![Set::default(); SET_COUNT].into();
        }
    }

    /// Frees the table, if it exists.
    #[inline(always)]
    pub fn free(&mut self) {
        if !self.0.is_empty() {
            self.0 = Box::default();
        }
    }

    /// Takes one token, which costs `cost` nanoseconds, at the time `now`. Returns `None` on success. If the
    /// bucket is empty, returns how many tokens it has refused so far.
    ///
    /// The lowest 14 bits of `hash` select a set. The highest 32 bits are the tag of the bucket within that set.
    pub fn take(&mut self, hash: u64, cost: u64, now: u64) -> Option<u32> {
        // Without a table there is no limit, so nothing is refused.
        let set = self.0.get_mut(hash as usize % SET_COUNT)?;
        let bucket = set.bucket((hash >> 32) as u32);
        let spent_until = bucket.spent_until.max(now) + cost;
        if spent_until <= now + NANOSECONDS_PER_SECOND {
            bucket.spent_until = spent_until;
            return None;
        }
        bucket.refused = bucket.refused.wrapping_add(1);
        Some(bucket.refused)
    }
}

impl Set {
    /// The bucket with this tag. If there is none, a new bucket replaces the one with the most tokens left. A new
    /// bucket is full, so that choice forgets the fewest responses.
    fn bucket(&mut self, tag: u32) -> &mut TokenBucket {
        if let Some(index) = self.0.iter().position(|bucket| bucket.tag == tag) {
            return &mut self.0[index];
        }
        let fullest = (0..BUCKETS_PER_SET).min_by_key(|&index| self.0[index].spent_until);
        let bucket = &mut self.0[fullest.unwrap_or(0)];
        *bucket = TokenBucket {
            tag,
            ..TokenBucket::default()
        };
        bucket
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MS: u64 = 1_000_000;

    fn enabled() -> TokenBuckets {
        let mut enabled = TokenBuckets::default();
        enabled.allocate();
        enabled
    }

    /// How many of `count` tokens are available.
    fn taken(buckets: &mut TokenBuckets, hash: u64, rate: u32, now: u64, count: usize) -> usize {
        let taken = (0..count).map(|_| buckets.take(hash, cost_at_rate(rate), now));
        taken.filter(Option::is_none).count()
    }

    #[test]
    fn one_second_of_tokens_is_available_at_once_and_the_rest_over_time() {
        let mut buckets = enabled();
        let table = [
            (0, 10),      // a whole second at once
            (50, 0),      // not yet one more
            (100, 1),     // one each 100 ms
            (450, 3),     // 3.5 tokens: the half stays for later
            (500, 1),     // the half token is complete now
            (60_000, 10), // never more than a second's worth, however long the pause was
        ];
        for (at, expected) in table {
            let available = taken(&mut buckets, 7, 10, at * MS, 100);
            assert_eq!(available, expected, "at {at} ms");
        }
    }

    #[test]
    fn the_rate_is_kept_over_time() {
        for rate in [1, 3, 7, 1000] {
            let mut buckets = enabled();
            let per_millisecond = (0..10_000).map(|ms| taken(&mut buckets, 7, rate, ms * MS, 2));
            let total = per_millisecond.sum();
            // One second's worth at the start, then ten more seconds.
            let limit = 11 * rate as usize;
            assert!((limit - 1..=limit).contains(&total), "{total} at {rate}");
        }
    }

    #[test]
    fn refused_tokens_are_counted_and_cost_nothing() {
        let mut buckets = enabled();
        let refused: Vec<_> = (0..4).map(|_| buckets.take(7, cost_at_rate(2), 0)).collect();
        assert_eq!(refused, [None, None, Some(1), Some(2)]);
        assert_eq!(buckets.take(7, cost_at_rate(2), 500 * MS), None);
    }

    #[test]
    fn each_hash_has_its_own_bucket() {
        let mut buckets = enabled();
        assert_eq!(taken(&mut buckets, 7, 1, 0, 2), 1);
        for (hash, tokens) in [(7, 0), (8, 1), (7 | 1 << 32, 1), (7 | 1 << 63, 1)] {
            assert_eq!(taken(&mut buckets, hash, 1, 0, 1), tokens, "{hash:#x}");
        }
    }

    #[test]
    fn other_networks_do_not_refill_an_empty_bucket() {
        let mut buckets = enabled();
        let mut rng = crate::rng::Rng::from_seed(1);
        let mut fresh = taken(&mut buckets, 7, 10, 0, 100);
        for number in 0..20 * SET_COUNT as u64 {
            buckets.take(rng.below(u64::MAX), cost_at_rate(10), number);
            fresh += taken(&mut buckets, 7, 10, number, 1);
        }
        assert_eq!(fresh, 10);
    }

    #[test]
    fn without_limits_no_memory_is_used() {
        let mut buckets = enabled();
        buckets.free();
        assert_eq!(buckets.0.len(), 0);
        assert_eq!(taken(&mut buckets, 7, 1, 0, 100), 100);
    }
}
