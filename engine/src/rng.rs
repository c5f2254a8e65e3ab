//! Random numbers for selections by weight. Each thread has its own generator.

use std::collections::hash_map::RandomState;
use std::hash::BuildHasher;

/// SplitMix64: good enough for load balancing, not for secrets.
#[derive(Debug, Clone)]
pub struct Rng(u64);

impl Default for Rng {
    fn default() -> Self {
        // The standard library seeds its hashers from the operating system.
        Self(RandomState::new().hash_one(0u8))
    }
}

impl Rng {
    /// A reproducible sequence for tests and benchmarks.
    pub fn from_seed(seed: u64) -> Self {
        Self(seed)
    }

    /// A number from 0 up to, but not including, `bound`; 0 if the bound is 0.
    pub fn below(&mut self, bound: u64) -> u64 {
        self.0 = self.0.wrapping_add(0x9E37_79B9_7F4A_7C15);
        let random = mix(self.0);
        // Scales the number to the bound without a division: the upper half of the product is below `bound`.
        ((u128::from(random) * u128::from(bound)) >> 64) as u64
    }
}

/// The output function of SplitMix64, with its published constants: each bit of the result depends on all bits of `z`.
#[inline(always)]
pub fn mix(mut z: u64) -> u64 {
    z = (z ^ (z >> 30)).wrapping_mul(0xBF58_476D_1CE4_E5B9);
    z = (z ^ (z >> 27)).wrapping_mul(0x94D0_49BB_1331_11EB);
    z ^ (z >> 31)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_number_below_the_bound_occurs() {
        let mut rng = Rng::from_seed(7);
        let mut seen = [0; 5];
        for _ in 0..1000 {
            seen[rng.below(5) as usize] += 1;
        }
        assert!(seen.iter().all(|&times| times > 150), "{seen:?}");
        assert_eq!(rng.below(0), 0);
    }
}
