//! A hash of domain names that ignores case.

use std::hash::Hasher;
use std::mem;

use rustc_hash::FxHasher;

/// The number of bytes that are processed at once.
const WORD_LENGTH: usize = 8;
/// In each of eight bytes, the bit that makes an ASCII letter lower case. Setting it also makes some other
/// bytes equal. That is harmless, because a lookup compares the names too.
const LOWER_CASE: u64 = 0x2020_2020_2020_2020;
/// The lowest bit of each byte.
const LOWEST_BITS: u64 = 0x0101_0101_0101_0101;
/// The highest bit of each byte.
const HIGHEST_BITS: u64 = LOWEST_BITS << 7;

/// The hash of a name. Names that differ only in case have the same one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NameHash(u64);

impl NameHash {
    /// The hash of a name in wire format, in any case.
    pub fn of(name: &[u8]) -> Self {
        Self::read(name).0
    }

    /// The hash of the name at the start of `bytes`, and the length of the name. The name is assumed to end
    /// at the first zero byte, which saves parsing the labels. A label may contain a zero, but that is rare,
    /// and only makes the name share its hash with others.
    #[inline(always)]
    pub fn read(bytes: &[u8]) -> (Self, usize) {
        let mut hasher = FxHasher::default();
        let mut rest = bytes;
        let mut length = 0;
        loop {
            let word = match rest.split_first_chunk() {
                Some((word, after)) => {
                    rest = after;
                    u64::from_le_bytes(*word)
                }
                None => last_word(mem::take(&mut rest)),
            };
            // Subtracting 1 from each byte turns a zero byte into 0xFF, which sets its highest bit. So the
            // lowest set bit of `zeros` marks the first zero byte. Higher set bits may be false positives.
            let zeros = word.wrapping_sub(LOWEST_BITS) & !word & HIGHEST_BITS;
            if zeros == 0 {
                hasher.write_u64(word | LOWER_CASE);
                length += WORD_LENGTH;
                continue;
            }
            // A mask for all bytes up to and including the first zero byte.
            let up_to_zero = zeros ^ (zeros - 1);
            hasher.write_u64((word | LOWER_CASE) & up_to_zero);
            length += zeros.trailing_zeros() as usize / 8 + 1;
            return (Self::mix(hasher.finish()), length);
        }
    }

    /// Mixes the bits of the hash again. In the first pass, the last bytes of a word affect only a few bits, and
    /// numbered names such as `host001` and `host002` differ in just these bytes.
    #[inline(always)]
    fn mix(hash: u64) -> Self {
        let mut hasher = FxHasher::default();
        hasher.write_u64(hash ^ hash >> 32);
        Self(hasher.finish())
    }

    /// The index of the shard. The number of shards is a power of two.
    pub fn shard(self, shards: usize) -> usize {
        self.0 as usize & (shards - 1)
    }

    /// The index of the first bucket to look at, modulo the number of buckets.
    pub fn bucket(self) -> usize {
        (self.0 >> 12) as usize
    }

    /// The highest `bits` bits, which neither `shard` nor `bucket` uses. Comparing them rules out most other names.
    pub fn fingerprint(self, bits: u32) -> u32 {
        (self.0 >> (u64::BITS - bits)) as u32
    }
}

/// The remaining bytes as a word, padded with zeros.
fn last_word(rest: &[u8]) -> u64 {
    let bytes = rest.iter().rev();
    bytes.fold(0, |word, &byte| word << 8 | u64::from(byte))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_hash_ignores_case_and_what_follows_the_name() {
        for length in 1..30 {
            let label = [&[length][..], &b"abcdefghijklmnopqrstuvwxyz0123"[..length.into()]].concat();
            let name = [&label, &b"\x07example\x00"[..]].concat();
            let hash = NameHash::of(&name);
            for after in [&b""[..], b"\x00\x01\x00\x01", b"\x01\x01\xFF\x80\x00\x01more"] {
                let message = [&name.to_ascii_uppercase(), after].concat();
                assert_eq!(NameHash::read(&message), (hash, name.len()));
            }
            let other = [&label, &b"\x07examplf\x00"[..]].concat();
            assert_ne!(NameHash::of(&other), hash);
        }
    }

    #[test]
    fn bytes_without_a_zero_are_read_completely() {
        for length in [0, 7, 8, 9, 300] {
            assert_eq!(NameHash::read(&vec![1; length]).1, length + 1);
        }
    }
}
