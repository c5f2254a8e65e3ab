//! Sticky answers: draws one member of a list by the client's network, with weighted rendezvous hashing.
//!
//! The members run a race for each network. A hash of the member's key and the network gives the member an
//! exponentially distributed time. This time is divided by the member's weight. The shortest time wins.
//!
//! So a member wins for a share of all networks that is proportional to its weight. Its time does not depend
//! on the other members. So when a member is removed, only the networks that it had won get another member.
//!
//! Only integers are used, so all machines agree. `trunkline/steering/sticky.py` computes the same for explanations.
//! Any change of a constant moves clients, and makes nodes disagree during an upgrade.

use crate::ip::{Family, Ip};
use crate::rng::mix;

const V4_PREFIX_LENGTH: u8 = 24;
const V6_PREFIX_LENGTH: u8 = 48;

/// The range of hashes is divided into this many segments. Within a segment, the time is linear in the hash.
const SEGMENTS: usize = 256;
/// The number of bits after the binary point in logarithms, and in the position within a segment.
const FRACTION_BITS: u32 = 16;
/// The time at the end of the last segment, where the logarithm is infinite. With this value, the straight
/// line has about the same mean as the logarithm in that segment.
const LONGEST_TIME: u32 = 11 << FRACTION_BITS;
/// In every segment, the time increases by at least this much when the hash increases by one.
const MIN_SLOPE: u64 = 360;
/// The largest power of two by which a time can be multiplied within 64 bits.
const SCALE_OF_WEIGHT_1: u32 = 1 << 28;

static TIMES: Times = times();

/// For each segment of hashes: the straight line between the values of `-log2(1 - x)` at its ends.
struct Times {
    slopes: [u64; SEGMENTS],
    /// How far each line is below zero at the hash 0.
    offsets: [u64; SEGMENTS],
}

/// The length of the client network that contains this address. An answer that depends on the network has at least
/// this scope.
#[inline(always)]
pub fn network_prefix_length(address: Ip) -> u8 {
    match address.family() {
        Family::V4(_) => V4_PREFIX_LENGTH,
        Family::V6(_) => V6_PREFIX_LENGTH,
    }
}

/// The /24 or /48 of a client.
#[derive(Debug, Clone, Copy, Default)]
pub struct ClientNetwork {
    /// The prefix. The bit above it distinguishes the families.
    number: u64,
}

impl ClientNetwork {
    /// The network that contains this address.
    #[inline(always)]
    pub fn of(address: Ip) -> Self {
        let number = match address.family() {
            Family::V4(v4) => 1 << V4_PREFIX_LENGTH | u64::from(v4 >> (32 - V4_PREFIX_LENGTH)),
            Family::V6(v6) => 1 << V6_PREFIX_LENGTH | (v6 >> (128 - V6_PREFIX_LENGTH)) as u64,
        };
        Self { number }
    }
}

/// The members of a sticky list, from which each client network draws one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Rendezvous<M> {
    first: Contender<M>,
    others: Box<[Contender<M>]>,
}

/// A member with a weight above zero.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Contender<M> {
    key: u64,
    /// Inversely proportional to the weight.
    scale: u64,
    /// `scale` times `MIN_SLOPE`.
    min_slope: u64,
    member: M,
}

impl<M> Contender<M> {
    /// Multiply-shift hashing: the first 24 bits of the product.
    #[inline(always)]
    fn hash(&self, network_hash: u64) -> u64 {
        network_hash.wrapping_mul(self.key) >> 40
    }
}

impl Rendezvous<usize> {
    /// A list whose members are their own positions. `members` has the key and the weight of each. Keys must be
    /// distinct, random and odd. Returns `None` if no weight is above zero.
    pub fn new(members: impl Iterator<Item = (u64, u32)>) -> Option<Self> {
        let contenders = members.enumerate().filter_map(|(member, (key, weight))| {
            let scale = u64::from(SCALE_OF_WEIGHT_1.checked_div(weight)?);
            let min_slope = scale * MIN_SLOPE;
            Some(Contender {
                key,
                scale,
                min_slope,
                member,
            })
        });
        let mut contenders: Vec<_> = contenders.collect();
        // If times are equal, the earlier contender wins. Sorting by key makes the winner independent of the
        // order of the list.
        contenders.sort_unstable_by_key(|contender| contender.key);
        let (&first, others) = contenders.split_first()?;
        Some(Self {
            first,
            others: others.into(),
        })
    }
}

impl<M> Rendezvous<M> {
    /// The same draw, with something else in place of each member.
    pub fn map<N>(&self, mut replace: impl FnMut(&M) -> N) -> Rendezvous<N> {
        let mut replaced = |contender: &Contender<M>| Contender {
            key: contender.key,
            scale: contender.scale,
            min_slope: contender.min_slope,
            member: replace(&contender.member),
        };
        Rendezvous {
            first: replaced(&self.first),
            others: self.others.iter().map(replaced).collect(),
        }
    }

    /// The member that this network gets.
    #[inline(always)]
    pub fn winner(&self, network: ClientNetwork) -> &M {
        let network_hash = mix(network.number);
        let mut winner = &self.first;
        let mut shortest = time_of(winner.hash(network_hash)) * winner.scale;
        for contender in &self.others {
            let hash = contender.hash(network_hash);
            // A time is at least `min_slope` times its hash. That rules most members out without the table.
            if hash * contender.min_slope >= shortest {
                continue;
            }
            let time = time_of(hash) * contender.scale;
            if time < shortest {
                shortest = time;
                winner = contender;
            }
        }
        &winner.member
    }
}

/// The time for a hash of 24 bits. The first 8 bits are the segment, the other 16 the position in it.
#[inline(always)]
fn time_of(hash: u64) -> u64 {
    let segment = usize::from((hash >> FRACTION_BITS) as u8);
    hash * TIMES.slopes[segment] - TIMES.offsets[segment]
}

const fn times() -> Times {
    let mut times = Times {
        slopes: [0; SEGMENTS],
        offsets: [0; SEGMENTS],
    };
    let mut start = 0;
    let mut segment = 0;
    while segment < SEGMENTS {
        let end = match (SEGMENTS - segment - 1) as u64 {
            0 => LONGEST_TIME,
            remaining => log2(SEGMENTS as u64) - log2(remaining),
        };
        let slope = (end - start) as u64;
        times.slopes[segment] = slope;
        times.offsets[segment] = (slope * segment as u64 - start as u64) << FRACTION_BITS;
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

    fn list(weights: &[u32]) -> Rendezvous<usize> {
        let keys = (1..).map(|number| mix(number) | 1);
        Rendezvous::new(keys.zip(weights.iter().copied())).unwrap()
    }

    fn winners(list: &Rendezvous<usize>) -> Vec<usize> {
        let networks = (0..100_000).map(|number| ClientNetwork::of(Ip::v4(number << 8)));
        networks.map(|network| *list.winner(network)).collect()
    }

    #[test]
    fn the_table_has_logarithms() {
        for (segment, &slope) in TIMES.slopes.iter().enumerate() {
            let start = time_of((segment as u64) << FRACTION_BITS) >> FRACTION_BITS;
            let expected = -(1.0 - segment as f64 / 256.0).log2() * 65_536.0;
            assert!((start as f64 - expected).abs() < 1.5, "{segment}");
            assert!(slope >= MIN_SLOPE, "{segment}");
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
