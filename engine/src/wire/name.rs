//! Domain names in uncompressed wire format and lower case, which can be compared as bytes.
//!
//! The parent of a name is a suffix of its bytes, so no copies are needed to find ancestors.

use crate::error::Malformed;

/// The largest length of a name in bytes, including the root's zero (RFC 1035 section 2.3.4).
pub const MAX_NAME_LENGTH: usize = 255;
const MAX_LABEL_LENGTH: u8 = 63;
/// The largest number of labels in a name: labels with one letter, and the root.
const MAX_LABELS: usize = 128;

/// A domain name: lower case, uncompressed, with the root's zero at the end.
#[derive(Clone, Copy)]
pub struct Name {
    length: u8,
    bytes: [u8; MAX_NAME_LENGTH],
}

impl Name {
    /// The root.
    pub const ROOT: Self = Self {
        length: 1,
        bytes: [0; MAX_NAME_LENGTH],
    };

    /// Reads the name at `at`, and returns it with the offset after it. A compressed name is rejected as malformed.
    pub fn read(message: &[u8], at: usize) -> Result<(Self, usize), Malformed> {
        let end = end_of_uncompressed(message, at)?;
        let mut name = Self::ROOT;
        name.length = u8::try_from(end - at).map_err(|_| Malformed)?;
        // The length bytes of labels are at most 63, so they are not letters and stay unchanged.
        for (target, source) in name.bytes.iter_mut().zip(&message[at..end]) {
            *target = source.to_ascii_lowercase();
        }
        Ok((name, end))
    }

    /// Reads `bytes` as one name.
    pub fn from_wire(bytes: &[u8]) -> Result<Self, Malformed> {
        match Self::read(bytes, 0)? {
            (name, end) if end == bytes.len() => Ok(name),
            _ => Err(Malformed),
        }
    }

    /// The wildcard `*.parent` (RFC 4592); `None` if that is too long for a name.
    pub fn wildcard_under(parent: &[u8]) -> Option<Self> {
        Self::joined(b"\x01*", parent)
    }

    /// Puts the labels `front` before the name `back`; `None` if that is too long for a name.
    pub fn joined(front: &[u8], back: &[u8]) -> Option<Self> {
        let length = front.len() + back.len();
        let mut bytes = [0; MAX_NAME_LENGTH];
        bytes.get_mut(front.len()..length)?.copy_from_slice(back);
        bytes.get_mut(..front.len())?.copy_from_slice(front);
        Some(Self {
            length: u8::try_from(length).ok()?,
            bytes,
        })
    }

    /// The bytes of the name.
    pub fn as_wire(&self) -> &[u8] {
        &self.bytes[..usize::from(self.length)]
    }
}

/// The name without its first label; `None` for the root.
pub fn parent(name: &[u8]) -> Option<&[u8]> {
    match name.first() {
        None | Some(0) => None,
        Some(&label_length) => name.get(usize::from(label_length) + 1..),
    }
}

/// The name and all its ancestors, the root last.
pub fn self_and_ancestors(name: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::successors(Some(name), |name| parent(name))
}

/// The names from `ancestor` down to `name`, which must be equal to it or below it.
///
/// If a name does not exist, no name below it does. So a search in this order can stop at the first missing name.
pub fn down_from<'n>(ancestor: &[u8], name: &'n [u8]) -> impl Iterator<Item = &'n [u8]> + use<'n> {
    let mut starts = [0u8; MAX_LABELS];
    let mut count = 0;
    let suffixes = self_and_ancestors(name).take_while(|suffix| suffix.len() >= ancestor.len());
    for (start, suffix) in starts.iter_mut().zip(suffixes) {
        *start = (name.len() - suffix.len()) as u8;
        count += 1;
    }
    let starts = starts.into_iter().take(count).rev();
    starts.map(|start| &name[usize::from(start)..])
}

/// Whether `name` is equal to `ancestor` or below it.
pub fn is_within(name: &[u8], ancestor: &[u8]) -> bool {
    name.ends_with(ancestor) && self_and_ancestors(name).any(|above| above.len() == ancestor.len())
}

/// The offset after the name at `at`, which may be compressed (RFC 1035 section 4.1.4).
///
/// A pointer must point to an earlier offset. It is not followed.
pub fn skip(message: &[u8], at: usize) -> Result<usize, Malformed> {
    let mut position = at;
    loop {
        match *message.get(position).ok_or(Malformed)? {
            0 => return Ok(position + 1),
            label_length @ 1..=MAX_LABEL_LENGTH => position += usize::from(label_length) + 1,
            high @ 0xC0.. => {
                // A pointer has the two highest bits set. Its other 14 bits are the offset.
                let low = *message.get(position + 1).ok_or(Malformed)?;
                let target = usize::from(high & 0x3F) << 8 | usize::from(low);
                return if target < at {
                    Ok(position + 2)
                } else {
                    Err(Malformed)
                };
            }
            _ => return Err(Malformed),
        }
        if position - at >= MAX_NAME_LENGTH {
            return Err(Malformed);
        }
    }
}

/// The offset after the name at `at`. A compressed name is rejected as malformed.
#[inline(always)]
fn end_of_uncompressed(message: &[u8], at: usize) -> Result<usize, Malformed> {
    let rest = message.get(at..).ok_or(Malformed)?;
    let window = rest.get(..MAX_NAME_LENGTH).unwrap_or(rest);
    let mut position = 0;
    loop {
        match *window.get(position).ok_or(Malformed)? {
            0 => return Ok(at + position + 1),
            label_length @ 1..=MAX_LABEL_LENGTH => position += usize::from(label_length) + 1,
            _ => return Err(Malformed),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_name_is_read_in_lower_case() {
        let (name, end) = Name::read(b"xx\x03WwW\x02Cn\x00rest", 2).unwrap();
        assert_eq!((name.as_wire(), end), (&b"\x03www\x02cn\x00"[..], 10));
    }

    #[test]
    fn down_from_starts_at_the_ancestor() {
        let path: Vec<_> = down_from(b"\x01b\x00", b"\x01d\x01c\x01b\x00").collect();
        assert_eq!(
            path,
            [&b"\x01b\x00"[..], b"\x01c\x01b\x00", b"\x01d\x01c\x01b\x00"]
        );
        let longest = [b"\x01a".repeat(127).as_slice(), b"\x00"].concat();
        assert_eq!(down_from(b"\x00", &longest).last(), Some(longest.as_slice()));
    }

    #[test]
    fn pointers_and_odd_labels_are_malformed_in_a_plain_name() {
        for bad in [&b"\x03www\xC0\x0C"[..], b"\x40a\x00", b"\x03ww", b""] {
            assert!(Name::read(bad, 0).is_err(), "{bad:?}");
        }
    }

    #[test]
    fn a_name_may_be_255_bytes_and_no_more() {
        let mut longest = b"\x3f".to_vec();
        longest.extend([b'a'; 63]);
        let mut longest = longest.repeat(3);
        longest.push(61);
        longest.extend([b'a'; 61]);
        longest.push(0);
        assert_eq!(longest.len(), 255);
        assert!(Name::from_wire(&longest).is_ok());
        longest[192] = 62;
        longest.insert(193, b'a');
        assert!(Name::from_wire(&longest).is_err());
        assert!(skip(&longest, 0).is_err());
    }

    #[test]
    fn ancestors_end_at_the_root() {
        let names: Vec<_> = self_and_ancestors(b"\x01a\x01b\x00").collect();
        assert_eq!(names, [&b"\x01a\x01b\x00"[..], b"\x01b\x00", b"\x00"]);
    }

    #[test]
    fn a_name_is_within_whole_labels_only() {
        assert!(is_within(b"\x01a\x01b\x00", b"\x01b\x00"));
        assert!(is_within(b"\x01b\x00", b"\x00"));
        assert!(!is_within(b"\x04\x61\x62\x01b\x00", b"\x01b\x00"));
        assert!(!is_within(b"\x01b\x00", b"\x01a\x01b\x00"));
    }

    #[test]
    fn a_skipped_pointer_points_back() {
        assert_eq!(skip(b"\x01a\x00\xC0\x00", 3), Ok(5));
        assert_eq!(skip(b"\x01a\x00\xC0\x03", 3), Err(Malformed));
    }
}
