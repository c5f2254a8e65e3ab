//! Sticky answers: draws one member of a list by the client's network, with weighted rendezvous hashing.
//!
//! The members run a race for each network. A hash of the member's key and the network gives the member a time, which
//! is exponentially distributed, and is divided by the member's weight. The shortest time wins.
//!
//! So a member wins for a share of all networks that is proportional to its weight. Its time does not depend on the
//! other members: if one of them is removed, only the networks for which that one had won get another member.
//!
//! Only integers are used, so all machines agree. `trunkline/steering/sticky.py` computes the same for explanations.
//! Any change of a constant moves clients, and makes nodes disagree during an upgrade.

use crate::ip::{Family, Ip};
use crate::rng::mix;

const V4_PREFIX_LENGTH: u8 = 24;
const V6_PREFIX_LENGTH: u8 = 48;

/// The time is a straight line within each of this many segments of the hash's range.
const SEGMENTS: usize = 256;
/// The number of bits after the binary point in logarithms, and in the position within a segment.
const FRACTION_BITS: u32 = 16;
/// The time at the end of the last segment, where the logarithm is infinite. It keeps the mean of that segment.
const LONGEST_TIME: u32 = 11 << FRACTION_BITS;
/// In no segment does the time increase by less.
const MIN_INCREASE: u64 = 360;
/// The largest power of two by which a time can be multiplied within 64 bits.
const SCALE_OF_WEIGHT_1: u32 = 1 << 28;

/// For each segment: `-log2(1 - x)` at its start, and the increase up to its end.
static TIMES: [(u32, u32); SEGMENTS] = times();

/// The /24 or /48 of a client.
#[derive(Debug, Clone, Copy, Default)]
pub struct ClientNetwork {
    hash: u64,
    /// An answer that depends on the network has at least this scope.
    pub prefix_length: u8,
}

impl ClientNetwork {
    /// The network that contains this address.
    #[inline(always)]
    pub fn of(address: Ip) -> Self {
        let (number, prefix_length) = match address.family() {
            Family::V4(v4) => (u64::from(v4 >> (32 - V4_PREFIX_LENGTH)), V4_PREFIX_LENGTH),
            Family::V6(v6) => ((v6 >> (128 - V6_PREFIX_LENGTH)) as u64, V6_PREFIX_LENGTH),
        };
        Self {
            // The bit above the prefix distinguishes the families.
            hash: mix(1 << prefix_length | number),
            prefix_length,
        }
    }
}

/// The members of a list that is drawn from by network.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rendezvous(Box<[Contender]>);

/// A member with a weight above zero.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Contender {
    key: u64,
    /// Inversely proportional to the weight.
    scale: u32,
    /// Its position in the list.
    index: u32,
}

impl Rendezvous {
    /// `members` has the key and the weight of each item of the list. Keys must be distinct, random and odd.
    pub fn new(members: impl Iterator<Item = (u64, u32)>) -> Self {
        let contenders = members.zip(0..).filter_map(|((key, weight), index)| {
            let scale = SCALE_OF_WEIGHT_1.checked_div(weight)?;
            Some(Contender { key, scale, index })
        });
        let mut contenders: Box<[Contender]> = contenders.collect();
        // Of equal times the first wins, and that must not depend on the order of the list.
        contenders.sort_unstable_by_key(|contender| contender.key);
        Self(contenders)
    }

    /// The position of the member that this network gets.
    #[inline]
    pub fn winner(&self, network: ClientNetwork) -> usize {
        let mut shortest = u64::MAX;
        let mut cutoff = u64::MAX;
        let mut winner = 0;
        for contender in &self.0 {
            // Multiply-shift hashing: the first 24 bits of the product.
            let hash = network.hash.wrapping_mul(contender.key) >> 40;
            let scale = u64::from(contender.scale);
            // A time is at least `MIN_INCREASE` times its hash. That rules most members out without the table.
            if hash * scale > cutoff {
                continue;
            }
            let time = time_of(hash) * scale;
            if time < shortest {
                shortest = time;
                cutoff = time / MIN_INCREASE;
                winner = contender.index;
            }
        }
        winner as usize
    }
}

/// The time for a hash of 24 bits. The first 8 bits are the segment, the other 16 the position in it.
#[inline(always)]
fn time_of(hash: u64) -> u64 {
    let (start, increase) = TIMES[usize::from((hash >> FRACTION_BITS) as u8)];
    let position = u64::from(hash as u16);
    (u64::from(start) << FRACTION_BITS) + u64::from(increase) * position
}

const fn times() -> [(u32, u32); SEGMENTS] {
    let mut times = [(0, 0); SEGMENTS];
    let mut start = 0;
    let mut segment = 0;
    while segment < SEGMENTS {
        let end = match (SEGMENTS - segment - 1) as u64 {
            0 => LONGEST_TIME,
            remaining => log2(SEGMENTS as u64) - log2(remaining),
        };
        times[segment] = (start, end - start);
        start = end;
        segment += 1;
    }
    times
}

/// The binary logarithm with `FRACTION_BITS` bits after the point. Squaring a number doubles its logarithm, so each
/// squaring gives one more bit.
const fn log2(number: u64) -> u32 {
    let mut logarithm = number.ilog2();
    // From 1 up to 2, with 31 bits after the point.
    let mut mantissa = number << (31 - logarithm);
    let mut bits = 0;
    while bits < FRACTION_BITS {
        mantissa = (mantissa * mantissa) >> 31;
        let bit = mantissa >> 32;
        mantissa >>= bit;
        logarithm = 2 * logarithm + bit as u32;
        bits += 1;
    }
    logarithm
}

#[cfg(test)]
mod tests {
    use super::*;

    fn list(weights: &[u32]) -> Rendezvous {
        let keys = (1..).map(|number| mix(number) | 1);
        Rendezvous::new(keys.zip(weights.iter().copied()))
    }

    fn winners(list: &Rendezvous) -> Vec<usize> {
        let networks = (0..100_000).map(|number| ClientNetwork::of(Ip::v4(number << 8)));
        networks.map(|network| list.winner(network)).collect()
    }

    #[test]
    fn the_table_has_logarithms() {
        for (segment, (start, increase)) in TIMES.iter().enumerate() {
            let expected = -(1.0 - segment as f64 / 256.0).log2() * 65_536.0;
            assert!((f64::from(*start) - expected).abs() < 1.5, "{segment}");
            assert!(u64::from(*increase) >= MIN_INCREASE, "{segment}");
        }
    }

    #[test]
    fn shares_are_proportional_to_weights() {
        for weights in [
            &[1, 1][..],
            &[100, 1],
            &[3, 0, 1],
            &[1, 2, 3, 4, 5, 6, 7, 8, 9, 100],
        ] {
            let winners = winners(&list(weights));
            let total: u32 = weights.iter().sum();
            for (index, &weight) in weights.iter().enumerate() {
                let share = winners.iter().filter(|&&winner| winner == index).count() as f64 / 100_000.0;
                let expected = f64::from(weight) / f64::from(total);
                assert!(
                    (share - expected).abs() < 0.005,
                    "{weights:?}: {index} has {share}"
                );
            }
        }
    }

    #[test]
    fn a_lower_weight_moves_only_networks_of_that_member() {
        let before = winners(&list(&[5, 5, 5, 5]));
        for weight in [0, 2] {
            let after = winners(&list(&[5, weight, 5, 5]));
            let mut moved = before
                .iter()
                .zip(&after)
                .filter(|(old, new)| old != new)
                .peekable();
            assert!(moved.peek().is_some() && moved.all(|(&old, _)| old == 1));
        }
    }
}
