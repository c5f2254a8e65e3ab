//! A cache of signatures: computing a signature takes a hundred times as long as looking it up.
//!
//! Clients can invent any number of names that do not exist or that a wildcard matches, and each such name
//! needs its own signature. So invented names have a separate cache, and each thread makes only a limited
//! number of signatures for them per second. Above the limit, responses over UDP are truncated. Real clients
//! then ask again over TCP, while a flood from forged addresses costs little time.

use std::collections::hash_map::RandomState;
use std::hash::BuildHasher;

use siphasher::sip128::SipHasher24;

use crate::dnssec::key::{SIGNATURE_LENGTH, Signature, SigningKey};

/// The number of signatures in each cache, a power of two. A signature and its hash take 80 bytes.
const CACHE_SIZE: usize = 65_536;
/// The number of cache slots in which a given signature can be stored.
const SLOTS_PER_SET: usize = 4;
/// How many signatures a thread computes per second for invented names in queries over UDP.
const MAX_INVENTED_PER_SECOND: u32 = 4000;

/// The kind of name that a signature is for. It decides which cache is used, and whether the limit applies.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// A name in the zone.
    Known,
    /// A name that the client may have invented, in a response that can be truncated.
    Invented,
    /// A name that the client may have invented, in a response that cannot be truncated.
    InventedOverTcp,
}

/// The signatures of one thread.
#[derive(Debug)]
pub struct Signatures {
    known: Cache,
    invented: Cache,
    /// The hasher has a random key, so an attacker cannot find data with the same hash as other data.
    hasher: SipHasher24,
    /// The last second in which signatures for invented names were made.
    counted_second: u32,
    /// The number of signatures for invented names in that second.
    invented_count: u32,
}

impl Default for Signatures {
    fn default() -> Self {
        // The standard library seeds its hashers from the operating system.
        let [first_key, second_key] = [0u8; 2].map(|zero| RandomState::new().hash_one(zero));
        Self {
            known: Cache::new(CACHE_SIZE),
            invented: Cache::new(CACHE_SIZE),
            hasher: SipHasher24::new_with_keys(first_key, second_key),
            counted_second: 0,
            invented_count: 0,
        }
    }
}

impl Signatures {
    /// The signature of `data` with this key, from the cache or newly computed. `now` is in seconds since 1970.
    /// Returns `None` if this second's limit for invented names is reached.
    pub fn find(&mut self, key: &SigningKey, data: &[u8], purpose: Purpose, now: u32) -> Option<Signature> {
        let hash = self.hasher.hash(data).as_u128() ^ key.id;
        let cache = match purpose {
            Purpose::Known => &mut self.known,
            _ => &mut self.invented,
        };
        if let Some(signature) = cache.get(hash) {
            return Some(*signature);
        }
        if purpose == Purpose::Invented {
            if self.counted_second != now {
                self.counted_second = now;
                self.invented_count = 0;
            }
            if self.invented_count == MAX_INVENTED_PER_SECOND {
                return None;
            }
            self.invented_count += 1;
        }
        let signature = key.sign(data)?;
        cache.put(hash, signature);
        Some(signature)
    }
}

/// Signatures by hash. New ones replace the oldest ones.
#[derive(Debug)]
struct Cache {
    size: usize,
    /// Empty until the first signature: threads that never sign need no memory. 0 marks a free slot.
    hashes: Vec<u128>,
    signatures: Vec<Signature>,
}

impl Cache {
    const fn new(size: usize) -> Self {
        Self {
            size,
            hashes: Vec::new(),
            signatures: Vec::new(),
        }
    }

    /// The first of the `SLOTS_PER_SET` consecutive slots in which this hash can be stored.
    fn first_slot(&self, hash: u128) -> usize {
        hash as usize % (self.size / SLOTS_PER_SET) * SLOTS_PER_SET
    }

    fn get(&self, hash: u128) -> Option<&Signature> {
        let first = self.first_slot(hash);
        let slots = self.hashes.get(first..first + SLOTS_PER_SET)?;
        let slot = slots.iter().position(|&stored_hash| stored_hash == hash)?;
        self.signatures.get(first + slot)
    }

    fn put(&mut self, hash: u128, signature: Signature) {
        if self.hashes.is_empty() {
            self.hashes = vec![0; self.size];
            self.signatures = vec![[0; SIGNATURE_LENGTH]; self.size];
        }
        let first = self.first_slot(hash);
        // The slots are ordered by age. All signatures move back by one, and the new one replaces the oldest.
        self.hashes[first..first + SLOTS_PER_SET].rotate_right(1);
        self.signatures[first..first + SLOTS_PER_SET].rotate_right(1);
        self.hashes[first] = hash;
        self.signatures[first] = signature;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::dnssec::key::tests::key;

    #[test]
    fn a_signature_is_made_once() {
        let mut signatures = Signatures::default();
        let key = key();
        for purpose in [Purpose::Known, Purpose::Invented] {
            // ECDSA signatures of the same data differ.
            let mut find = |data: &[u8]| signatures.find(&key, data, purpose, 7).unwrap();
            let first = find(b"a");
            let other = find(b"b");
            assert!(first != other && find(b"a") == first && find(b"b") == other);
        }
    }

    #[test]
    fn the_cache_is_bounded_and_keeps_recent_signatures() {
        let mut cache = Cache::new(8);
        for number in 1..1000u128 {
            cache.put(number, [number as u8; SIGNATURE_LENGTH]);
            assert_eq!(cache.get(number), Some(&[number as u8; SIGNATURE_LENGTH]));
        }
        assert_eq!(cache.signatures.len(), 8);
        let cached = (1..1000).filter(|&number| cache.get(number).is_some());
        assert_eq!(cached.collect::<Vec<_>>(), (992..1000).collect::<Vec<_>>());
    }

    #[test]
    fn only_invented_names_over_udp_are_limited() {
        let mut signatures = Signatures::default();
        let key = key();
        signatures.counted_second = 7;
        signatures.invented_count = MAX_INVENTED_PER_SECOND - 1;
        let mut find = |data: &[u8], purpose, now| signatures.find(&key, data, purpose, now).is_some();
        assert!(find(b"a", Purpose::Invented, 7));
        assert!(!find(b"b", Purpose::Invented, 7));
        assert!(find(b"a", Purpose::Invented, 7));
        assert!(find(b"c", Purpose::Known, 7) && find(b"d", Purpose::InventedOverTcp, 7));
        assert!(find(b"b", Purpose::Invented, 8));
    }
}
