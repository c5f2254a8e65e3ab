//! A persistent hash map with domain names as keys: a copy shares all unchanged data with the original.
//!
//! ```text
//! shards    selected by some bits of the hash            a list that stays in the CPU caches
//! buckets   selected by other bits; refer to entries     four bytes each
//! entries   name and value                               whole cache lines
//! ```
//!
//! A copy shares each shard until it writes to it. Changing one name among a million copies the list of
//! shards and one shard, not a million entries. So a new snapshot costs little, while threads still read the
//! previous one.

use std::iter;

use super::name_hash::NameHash;
pub use super::shard::Entry;
use super::shard::Shard;
use crate::wire::name::MAX_NAME_LENGTH;

const MAX_SHARDS: usize = 1024;
/// With more names per shard, on average, the number of shards grows.
const MAX_MEAN_SHARD_SIZE: usize = 64;
/// The factor by which the number of shards grows. It must be a power of two, like the number of shards.
const SHARD_GROWTH_FACTOR: usize = 4;

/// A map from domain names to values. Names are stored in wire format and lower case, and lookups ignore case.
#[derive(Debug, Clone)]
pub struct Names<V> {
    shards: Box<[Shard<V>]>,
    /// The number of names.
    count: usize,
    /// The lengths of the names in the map. Removing a name does not remove its length, which at worst costs a search.
    lengths: Lengths,
}

impl<V> Default for Names<V> {
    fn default() -> Self {
        Self {
            shards: [Shard::default()].into(),
            count: 0,
            lengths: Lengths::default(),
        }
    }
}

impl<V> Names<V> {
    /// The value of `name`.
    #[inline(always)]
    pub fn get(&self, name: &[u8]) -> Option<&V> {
        if !self.lengths.has(name.len()) {
            return None;
        }
        self.get_by_hash(NameHash::of(name), name)
    }

    /// The value of `name`, whose hash is known.
    #[inline(always)]
    fn get_by_hash(&self, hash: NameHash, name: &[u8]) -> Option<&V> {
        self.shard(hash).get(hash, name)
    }

    /// The first of two steps for looking up many names: prefetches the bucket.
    #[inline(always)]
    pub fn prefetch_bucket(&self, hash: NameHash) {
        self.shard(hash).prefetch_bucket(hash);
    }

    /// The second step: returns and prefetches the entry that probably has this hash.
    #[inline(always)]
    pub fn probable_entry(&self, hash: NameHash) -> Option<&Entry<V>> {
        self.shard(hash).probable_entry(hash)
    }

    /// The value of `name`, if its hash and its probable entry are known.
    #[inline(always)]
    pub fn get_from<'n>(&'n self, entry: &'n Entry<V>, hash: NameHash, name: &[u8]) -> Option<&'n V> {
        // The probable entry is the wrong one for about one name in a thousand. Then the name is looked up
        // from the start.
        entry.get(name).or_else(|| self.get_by_hash(hash, name))
    }

    fn shard(&self, hash: NameHash) -> &Shard<V> {
        &self.shards[hash.shard(self.shards.len())]
    }

    /// All names and values, in no order.
    pub fn iter(&self) -> impl Iterator<Item = (&[u8], &V)> {
        self.shards.iter().flat_map(Shard::iter)
    }

    /// The number of names.
    pub fn count(&self) -> usize {
        self.count
    }
}

impl<V: Clone> Names<V> {
    /// Sets the value of `name`.
    pub fn put(&mut self, name: &[u8], value: V) {
        if let Some(old_value) = self.get_mut(name) {
            *old_value = value;
            return;
        }
        self.lengths.add(name.len());
        self.count += 1;
        self.shard_mut(NameHash::of(name)).put(Entry::new(name, value));
        if self.count > MAX_MEAN_SHARD_SIZE * self.shards.len() && self.shards.len() < MAX_SHARDS {
            self.grow();
        }
    }

    /// The value of `name` for changing it. Other copies of the map keep the old value.
    pub fn get_mut(&mut self, name: &[u8]) -> Option<&mut V> {
        let hash = NameHash::of(name);
        self.shard_mut(hash).get_mut(hash, name)
    }

    /// Removes `name`.
    pub fn remove(&mut self, name: &[u8]) {
        let hash = NameHash::of(name);
        if self.shard_mut(hash).remove(hash, name) {
            self.count -= 1;
        }
    }

    fn shard_mut(&mut self, hash: NameHash) -> &mut Shard<V> {
        &mut self.shards[hash.shard(self.shards.len())]
    }

    /// Splits each shard into several.
    fn grow(&mut self) {
        let shard_count = self.shards.len() * SHARD_GROWTH_FACTOR;
        let mut by_shard: Vec<Vec<Entry<V>>> = iter::repeat_with(Vec::new).take(shard_count).collect();
        for entry in self.shards.iter_mut().flat_map(Shard::take_all) {
            by_shard[entry.hash().shard(shard_count)].push(entry);
        }
        self.shards = by_shard.into_iter().map(Shard::of).collect();
    }
}

/// The lengths in bytes that names in the map have, as one bit for each length. A name with another length
/// needs no search.
#[derive(Debug, Clone, Copy, Default)]
struct Lengths([u64; MAX_NAME_LENGTH.div_ceil(64)]);

impl Lengths {
    fn has(&self, length: usize) -> bool {
        let bits = self.0.get(length / 64);
        bits.is_some_and(|bits| bits & (1 << (length % 64)) != 0)
    }

    fn add(&mut self, length: usize) {
        if let Some(bits) = self.0.get_mut(length / 64) {
            *bits |= 1 << (length % 64);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn name(n: u32) -> Vec<u8> {
        format!("\x06{n:06}\x00").into_bytes()
    }

    #[test]
    fn a_change_of_a_copy_does_not_affect_the_original() {
        let mut before = Names::default();
        before.put(b"\x01a\x00", 1);
        let mut after = before.clone();
        after.put(b"\x01a\x00", 2);
        after.put(b"\x01b\x00", 3);
        after.remove(b"\x01c\x00");
        assert_eq!((before.get(b"\x01a\x00"), before.count()), (Some(&1), 1));
        assert_eq!((after.get(b"\x01a\x00"), after.count()), (Some(&2), 2));
    }

    #[test]
    fn a_value_changed_in_a_copy_stays_in_the_original() {
        let mut before = Names::default();
        (0..50_000).for_each(|n| before.put(&name(n), n));
        let mut after = before.clone();
        for n in 0..50_000 {
            *after.get_mut(&name(n)).unwrap() += 1;
        }
        assert!(after.get_mut(&name(50_000)).is_none());
        for n in 0..50_000 {
            assert_eq!(
                (before.get(&name(n)), after.get(&name(n))),
                (Some(&n), Some(&(n + 1)))
            );
        }
    }

    #[test]
    fn unchanged_shards_are_shared() {
        let mut before = Names::default();
        for n in 0..1000 {
            before.put(&name(n), n);
        }
        let mut after = before.clone();
        after.put(&name(7), 0);
        let pairs = before.shards.iter().zip(&after.shards);
        assert_eq!(pairs.filter(|(a, b)| !a.is_shared_with(b)).count(), 1);
    }

    #[test]
    fn removing_names_does_not_affect_others() {
        let mut names = Names::default();
        for n in 0..50_000 {
            names.put(&name(n), n);
        }
        for n in (0..50_000).step_by(3) {
            names.remove(&name(n));
        }
        for n in 0..50_000 {
            let known = Some(&n).filter(|n| *n % 3 != 0);
            assert_eq!(names.get(&name(n)), known);
        }
        assert_eq!((names.count(), names.iter().count()), (33_333, 33_333));
    }

    #[test]
    fn names_in_a_series_are_mostly_in_their_first_bucket() {
        let series: [fn(u32) -> String; 4] = [
            |n| format!("\x07h{n:06}\x07example\x03com\0"),
            |n| format!("\x09ww{n:07}\x03gtm\x07example\x03com\0"),
            |n| format!("\x03www\x07d{n:06}\x03com\0"),
            |n| format!("\x06{n:06}\x02cn\0"),
        ];
        for (name, count) in series.iter().flat_map(|name| [(name, 1000), (name, 50_000)]) {
            let mut names = Names::default();
            (0..count).for_each(|n| names.put(name(n).as_bytes(), n));
            let is_first = |n: &u32| {
                let hash = NameHash::of(name(*n).as_bytes());
                names.shard(hash).in_first_bucket(hash) == Some(n)
            };
            let first = (0..count).filter(is_first).count();
            assert!(first * 2 > count as usize, "{first} of {count}: {:?}", name(7));
        }
    }

    #[test]
    fn a_name_is_found_if_another_has_the_same_fingerprint() {
        let mut names = Names::default();
        (0..50_000).for_each(|n| names.put(&name(n), n));
        let mut others = 0;
        for n in 0..50_000 {
            let name = name(n);
            let hash = NameHash::of(&name);
            let entry = names.probable_entry(hash).unwrap();
            others += usize::from(entry.get(&name).is_none());
            assert_eq!(names.get_from(entry, hash, &name), Some(&n));
        }
        assert!((1..50).contains(&others), "{others}");
    }

    #[test]
    fn a_name_of_another_length_is_not_found() {
        let mut names = Names::default();
        names.put(&[1; 255], 1);
        assert_eq!(names.get(&[1; 255]), Some(&1));
        assert_eq!(names.get(&[1; 254]), None);
        assert_eq!(names.get(b""), None);
    }
}
