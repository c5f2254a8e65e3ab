//! A shard, which is one part of the hash map `Names`: an array of entries, and buckets that refer to them.

use std::sync::Arc;
use std::{mem, slice};

use prefetch_index::prefetch_index;
use smallvec::SmallVec;

use super::name_hash::NameHash;

/// Names up to this length are stored in the entry. Most names are shorter.
const MAX_INLINE_NAME_LENGTH: usize = 2 * CHUNK_LENGTH;
/// The number of bytes of a name that are compared at once.
const CHUNK_LENGTH: usize = 16;

/// The index of an entry, and a few bits of its hash. These bits rule out most wrong entries without reading them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Bucket(u32);

impl Bucket {
    const FINGERPRINT_BITS: u32 = 12;
    /// The remaining bits are enough for the index of any entry.
    const NUMBER_BITS: u32 = u32::BITS - Self::FINGERPRINT_BITS;
    const FREE: Self = Self(u32::MAX);

    fn new(hash: NameHash, number: usize) -> Self {
        Self(hash.fingerprint(Self::FINGERPRINT_BITS) << Self::NUMBER_BITS | number as u32)
    }

    fn may_match(self, hash: NameHash) -> bool {
        self.0 >> Self::NUMBER_BITS == hash.fingerprint(Self::FINGERPRINT_BITS)
    }

    fn number(self) -> usize {
        (self.0 & ((1 << Self::NUMBER_BITS) - 1)) as usize
    }
}

/// A value with its name, or an empty entry.
#[derive(Debug, Clone)]
#[repr(C, align(64))]
pub struct Entry<V> {
    value: Option<V>,
    name: SmallVec<u8, MAX_INLINE_NAME_LENGTH>,
}

impl<V> Default for Entry<V> {
    fn default() -> Self {
        Self {
            value: None,
            name: SmallVec::new(),
        }
    }
}

impl<V> Entry<V> {
    /// `name` must be in wire format and lower case.
    pub fn new(name: &[u8], value: V) -> Self {
        Self {
            value: Some(value),
            name: name.into(),
        }
    }

    /// The hash of the name.
    pub fn hash(&self) -> NameHash {
        NameHash::of(&self.name)
    }

    /// The value, if this is the entry of `name`. Upper and lower case are treated as equal.
    #[inline(always)]
    pub fn get(&self, name: &[u8]) -> Option<&V> {
        match &self.value {
            Some(value) if matches(&self.name, name) => Some(value),
            _ => None,
        }
    }

    fn is_taken(&self) -> bool {
        self.value.is_some()
    }
}

/// Whether `name` equals `stored`, ignoring case. `stored` is already in lower case.
///
/// For most names it is enough to compare the first 16 bytes and the last 16, which may overlap. The length
/// bytes of labels are below 64, so the conversion to lower case does not change them.
#[inline(always)]
fn matches(stored: &[u8], name: &[u8]) -> bool {
    let lower_case = |chunk: &[u8; CHUNK_LENGTH]| chunk.map(|byte| byte.to_ascii_lowercase());
    match stored.len() {
        length if length != name.len() => false,
        CHUNK_LENGTH..=MAX_INLINE_NAME_LENGTH => {
            stored.first_chunk() == name.first_chunk().map(lower_case).as_ref()
                && stored.last_chunk() == name.last_chunk().map(lower_case).as_ref()
        }
        _ => stored.eq_ignore_ascii_case(name),
    }
}

/// The names whose hash selects this shard, with their values.
#[derive(Debug)]
pub struct Shard<V> {
    /// The number of buckets is a power of two, and at most three eighths are in use. A new shard has no buckets.
    buckets: Arc<[Bucket]>,
    /// Entries in use come first.
    entries: Arc<[Entry<V>]>,
}

impl<V> Clone for Shard<V> {
    fn clone(&self) -> Self {
        Self {
            buckets: Arc::clone(&self.buckets),
            entries: Arc::clone(&self.entries),
        }
    }
}

impl<V> Default for Shard<V> {
    fn default() -> Self {
        Self {
            buckets: Arc::new([]),
            entries: Arc::new([]),
        }
    }
}

impl<V> Shard<V> {
    /// A shard with these entries, and space for further ones.
    pub fn of(mut entries: Vec<Entry<V>>) -> Self {
        let free_entries = entries.len() / 4 + 1;
        entries.resize_with(entries.len() + free_entries, Entry::default);
        Self {
            buckets: buckets(&entries),
            entries: entries.into(),
        }
    }

    /// The index of the first entry with this hash for which `is_wanted` returns true.
    #[inline(always)]
    fn find(&self, hash: NameHash, is_wanted: impl Fn(&Entry<V>) -> bool) -> Option<usize> {
        let mask = self.buckets.len().wrapping_sub(1);
        let mut at = hash.bucket();
        loop {
            // There is always a free bucket, so the loop ends.
            let bucket = *self.buckets.get(at & mask)?;
            if bucket == Bucket::FREE {
                return None;
            }
            if bucket.may_match(hash) && is_wanted(&self.entries[bucket.number()]) {
                return Some(bucket.number());
            }
            at += 1;
        }
    }

    #[inline(always)]
    fn number_of(&self, hash: NameHash, name: &[u8]) -> Option<usize> {
        self.find(hash, |entry| matches(&entry.name, name))
    }

    /// The value of `name`, which has this hash.
    #[inline(always)]
    pub fn get(&self, hash: NameHash, name: &[u8]) -> Option<&V> {
        self.entries[self.number_of(hash, name)?].value.as_ref()
    }

    /// Prefetches the first bucket for this hash.
    #[inline(always)]
    pub fn prefetch_bucket(&self, hash: NameHash) {
        prefetch_index(&self.buckets, hash.bucket() & self.buckets.len().wrapping_sub(1));
    }

    /// Returns the entry that probably has this hash, and prefetches both of its cache lines.
    #[inline(always)]
    pub fn probable_entry(&self, hash: NameHash) -> Option<&Entry<V>> {
        let entry = &self.entries[self.find(hash, |_| true)?];
        prefetch_index(slice::from_ref(&entry.value), 0);
        prefetch_index(slice::from_ref(&entry.name), 0);
        Some(entry)
    }

    /// All names and values.
    pub fn iter(&self) -> impl Iterator<Item = (&[u8], &V)> {
        let taken = &self.entries[..self.count()];
        taken
            .iter()
            .filter_map(|entry| Some((entry.name.as_slice(), entry.value.as_ref()?)))
    }

    fn count(&self) -> usize {
        self.entries.partition_point(Entry::is_taken)
    }
}

impl<V: Clone> Shard<V> {
    /// The value of `name` for changing it. Other copies of the map keep the old value.
    pub fn get_mut(&mut self, hash: NameHash, name: &[u8]) -> Option<&mut V> {
        let number = self.number_of(hash, name)?;
        Arc::make_mut(&mut self.entries)[number].value.as_mut()
    }

    /// Adds a name that is not in the shard yet.
    pub fn put(&mut self, entry: Entry<V>) {
        let count = self.count();
        if count == self.entries.len() {
            let entries = self.take_all().chain([entry]).collect();
            *self = Self::of(entries);
            return;
        }
        insert(Arc::make_mut(&mut self.buckets), entry.hash(), count);
        Arc::make_mut(&mut self.entries)[count] = entry;
    }

    /// Removes `name`. Returns false if it is not in the shard.
    pub fn remove(&mut self, hash: NameHash, name: &[u8]) -> bool {
        let Some(number) = self.number_of(hash, name) else {
            return false;
        };
        let last = self.count() - 1;
        let entries = Arc::make_mut(&mut self.entries);
        entries.swap(number, last);
        entries[last] = Entry::default();
        self.buckets = buckets(entries);
        true
    }

    /// Removes and returns all entries. They are copied if another map shares them.
    pub fn take_all(&mut self) -> impl Iterator<Item = Entry<V>> + '_ {
        let count = self.count();
        Arc::make_mut(&mut self.entries)[..count]
            .iter_mut()
            .map(mem::take)
    }
}

/// Builds the buckets for `entries`. At most three eighths of them are in use, even after all free entries are filled.
fn buckets<V>(entries: &[Entry<V>]) -> Arc<[Bucket]> {
    let mut buckets = vec![Bucket::FREE; (entries.len() * 8 / 3 + 1).next_power_of_two()];
    for (number, entry) in entries.iter().take_while(|entry| entry.is_taken()).enumerate() {
        insert(&mut buckets, entry.hash(), number);
    }
    buckets.into()
}

/// Puts the index of an entry into the first free bucket from its hash on (linear probing).
fn insert(buckets: &mut [Bucket], hash: NameHash, number: usize) {
    let mask = buckets.len() - 1;
    let mut at = hash.bucket() & mask;
    while buckets[at] != Bucket::FREE {
        at = (at + 1) & mask;
    }
    buckets[at] = Bucket::new(hash, number);
}

#[cfg(test)]
impl<V> Shard<V> {
    pub fn is_shared_with(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.entries, &other.entries)
    }

    /// The value of the entry in the first bucket for this hash.
    pub fn in_first_bucket(&self, hash: NameHash) -> Option<&V> {
        let first = self.buckets[hash.bucket() & (self.buckets.len() - 1)];
        self.entries[first.number()].value.as_ref()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::snapshot::steered::SteeredNode;

    #[test]
    fn a_steered_name_takes_two_cache_lines() {
        assert_eq!(size_of::<Entry<SteeredNode>>(), 2 * 64);
    }
}
