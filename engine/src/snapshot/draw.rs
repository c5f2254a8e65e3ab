//! How a query selects from the groups of an answer, or from the members of a group.

use crate::rng::Rng;
use crate::snapshot::sticky::{ClientNetwork, Rendezvous};

/// How a query selects from a list.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Draw {
    /// The whole list in order.
    All,
    /// The whole list, rotated by one for each query: the last item moves to the front.
    Rotate,
    /// One item at random, by weight. The field has the running sums of the weights: for the weights 1, 3, 2
    /// it is 1, 4, 6.
    Weight(Box<[u64]>),
    /// One item by weight, always the same for a client network.
    Sticky(Box<Rendezvous<usize>>),
}

/// Where to start in a list, and how many items to take. A span wraps around from the last item to the first.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Span {
    pub(super) start: usize,
    pub(super) count: usize,
}

impl Span {
    /// A whole list of this length, rotated by the number of earlier queries.
    pub(super) fn rotated(length: usize, rotation: u32) -> Self {
        let start = match rotation as usize % length.max(1) {
            0 => 0,
            shift => length - shift,
        };
        Self { start, count: length }
    }
}

impl Draw {
    /// Selects by weight, with one weight for each item of the list.
    pub fn by_weight(weights: impl Iterator<Item = u32>) -> Self {
        let sums = weights.scan(0u64, |sum, weight| {
            *sum += u64::from(weight);
            Some(*sum)
        });
        Self::Weight(sums.collect())
    }

    /// Whether a query gets one item.
    pub fn is_weighted(&self) -> bool {
        matches!(self, Self::Weight(_) | Self::Sticky(_))
    }

    #[inline(always)]
    pub(super) fn select(&self, length: usize, rotation: u32, network: ClientNetwork, rng: &mut Rng) -> Span {
        let (start, count) = match self {
            Self::All => (0, length),
            Self::Rotate => return Span::rotated(length, rotation),
            Self::Weight(sums) => {
                let random_point = rng.below(sums.last().copied().unwrap_or(0));
                (sums.partition_point(|&sum| sum <= random_point), 1)
            }
            Self::Sticky(members) => (*members.winner(network), 1),
        };
        Span { start, count }
    }
}
