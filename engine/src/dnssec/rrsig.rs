//! RRSIG records (RFC 4034 section 3), and the canonical form of the records that they sign (section 6).

use std::borrow::Cow;

use crate::dnssec::key::{ALGORITHM, SIGNATURE_LENGTH, Signature, SigningKey};
use crate::snapshot::name_hash::NameHash;
use crate::snapshot::records::record_head;
use crate::wire::name::self_and_ancestors;
use crate::wire::{RECORD_HEAD_LENGTH, kind};

/// The offset of the signer's name in the data of an RRSIG record.
const SIGNER_AT: usize = 18;
/// The offset of the key tag in the data of an RRSIG record.
const TAG_AT: usize = 16;

const HOUR: u32 = 3600;
const DAY: u32 = 24 * HOUR;
/// A signature expires this long after the start of the day on which it is made. A new signature is therefore
/// valid for 7 to 8 more days, so caches can keep records as long as their TTL says. The validity begins an
/// hour before the start of that day, for clients whose clock is slow.
const VALIDITY: u32 = 8 * DAY;

/// The data that is signed: an RRSIG record without its signature, and the record set.
#[derive(Debug, Default)]
pub struct SignedData {
    bytes: Vec<u8>,
    /// The length of the RRSIG record's data at the start of `bytes`.
    rrsig_length: usize,
    ttl: u32,
}

impl SignedData {
    /// The data for a record set of the zone `signer`. `signer` and `owner` are in lower case. `records` is
    /// not empty, and each record has type, class, TTL, length and data. `now` is in seconds since 1970.
    pub fn new(signer: &[u8], owner: &[u8], records: &[Cow<'_, [u8]>], now: u32) -> Option<Self> {
        let (head, _) = records.first()?.split_first_chunk::<RECORD_HEAD_LENGTH>()?;
        let [kind_high, kind_low, _, _, ttl @ .., _, _] = *head;
        let kind = u16::from_be_bytes([kind_high, kind_low]);
        // The signed data of a record set stays the same for a day, so its signature can be cached. The day
        // begins at a different time for each name, so that the signatures are not all renewed at once.
        let shift_of_name = NameHash::of(owner).bucket() as u32 % DAY;
        let time_of_day = now.wrapping_add(shift_of_name) % DAY;
        let start_of_day = now.wrapping_sub(time_of_day);
        let expiration = start_of_day.wrapping_add(VALIDITY);
        let inception = start_of_day.wrapping_sub(HOUR);
        let mut bytes = Vec::with_capacity(512);
        bytes.extend([kind_high, kind_low, ALGORITHM, label_count(owner)]);
        bytes.extend(ttl);
        bytes.extend(expiration.to_be_bytes());
        bytes.extend(inception.to_be_bytes());
        // `for_key` fills in the key tag.
        bytes.extend([0, 0]);
        bytes.extend(signer);
        let rrsig_length = bytes.len();
        let mut rdatas: Vec<_> = records
            .iter()
            .map(|record| canonical(kind, &record[RECORD_HEAD_LENGTH..]))
            .collect();
        rdatas.sort_unstable();
        rdatas.dedup();
        for rdata in rdatas {
            bytes.extend(owner);
            // Type, class and TTL: the head without the two bytes of the length.
            bytes.extend(&head[..RECORD_HEAD_LENGTH - 2]);
            bytes.extend((rdata.len() as u16).to_be_bytes());
            bytes.extend(rdata.iter());
        }
        Some(Self {
            bytes,
            rrsig_length,
            ttl: u32::from_be_bytes(ttl),
        })
    }

    /// The data to sign with this key.
    pub fn for_key(&mut self, key: &SigningKey) -> &[u8] {
        self.bytes[TAG_AT..SIGNER_AT].copy_from_slice(&key.tag.to_be_bytes());
        &self.bytes
    }

    /// The RRSIG record with this signature, without its owner name. It has the key tag from the last call of
    /// `for_key`.
    pub fn record(&self, signature: &Signature) -> Vec<u8> {
        let length = self.rrsig_length + SIGNATURE_LENGTH;
        let head = record_head(kind::RRSIG, self.ttl, length as u16);
        [&head[..], &self.bytes[..self.rrsig_length], signature].concat()
    }
}

/// The length of an RRSIG record of the zone `signer`, without its owner name.
pub fn record_length(signer: &[u8]) -> usize {
    RECORD_HEAD_LENGTH + SIGNER_AT + signer.len() + SIGNATURE_LENGTH
}

/// The number of labels, without the root and the asterisk of a wildcard.
fn label_count(name: &[u8]) -> u8 {
    let without_root = self_and_ancestors(name).count() as u8 - 1;
    if name.starts_with(b"\x01*") {
        without_root - 1
    } else {
        without_root
    }
}

/// The data of a record in canonical form: in the types of RFC 4034 section 6.2, domain names become lower case.
fn canonical(kind: u16, rdata: &[u8]) -> Cow<'_, [u8]> {
    // The part of the data that consists of names.
    let name_range = match kind {
        // NS, MD, MF, CNAME, MB, MG, MR, PTR, MINFO, RP, DNAME
        2..=5 | 7..=9 | 12 | 14 | 17 | 39 => 0..rdata.len(),
        // SOA: five numbers follow the two names.
        6 => 0..rdata.len().saturating_sub(20),
        // MX, AFSDB, RT, PX, KX
        15 | 18 | 21 | 26 | 36 => 2..rdata.len(),
        // SRV
        33 => 6..rdata.len(),
        // NAPTR: two numbers, three strings, and the name.
        35 => after_strings(rdata, 4, 3)..rdata.len(),
        _ => 0..0,
    };
    match rdata.get(name_range.clone()) {
        Some(bytes) if bytes.iter().any(u8::is_ascii_uppercase) => {
            let mut lower_case = rdata.to_vec();
            // The length bytes of labels are at most 63, so they are not letters and stay unchanged.
            lower_case[name_range].make_ascii_lowercase();
            lower_case.into()
        }
        _ => rdata.into(),
    }
}

/// The offset after `count` strings that begin at `at`.
fn after_strings(rdata: &[u8], mut at: usize, count: usize) -> usize {
    for _ in 0..count {
        let length = rdata.get(at).copied().unwrap_or(0);
        at += 1 + usize::from(length);
    }
    at.min(rdata.len())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_in_data_are_signed_in_lower_case() {
        let table: [(u16, &[u8], &[u8]); 8] = [
            (2, b"\x01A\x00", b"\x01a\x00"),
            (
                6,
                b"\x01A\x00\x01B\x00AAAABBBBCCCCDDDDEEEE",
                b"\x01a\x00\x01b\x00AAAABBBBCCCCDDDDEEEE",
            ),
            (15, b"AA\x01A\x00", b"AA\x01a\x00"),
            (33, b"AABBCC\x01A\x00", b"AABBCC\x01a\x00"),
            (
                35,
                b"AABB\x01U\x00\x02XY\x01A\x00",
                b"AABB\x01U\x00\x02XY\x01a\x00",
            ),
            (35, b"AABB\xff", b"AABB\xff"),
            (16, b"\x01A", b"\x01A"),
            (65, b"\x00\x01\x01A\x00", b"\x00\x01\x01A\x00"),
        ];
        for (kind, rdata, expected) in table {
            assert_eq!(canonical(kind, rdata), expected, "{kind}");
        }
    }

    #[test]
    fn the_root_and_the_asterisk_are_not_counted_as_labels() {
        for (name, count) in [
            (&b"\x00"[..], 0),
            (b"\x01a\x01b\x00", 2),
            (b"\x01*\x01b\x00", 1),
            (b"\x02*a\x00", 1),
        ] {
            assert_eq!(label_count(name), count, "{name:?}");
        }
    }

    #[test]
    fn times_are_the_same_for_a_day_and_cover_the_next_week() {
        let record = [&record_head(kind::A, 60, 4)[..], b"abcd"].concat();
        let times = |now: u32| {
            let data = SignedData::new(b"\x00", b"\x01a\x00", &[record[..].into()], now).unwrap();
            let [end, begin] = [8, 12].map(|at| u32::from_be_bytes(*data.bytes[at..].first_chunk().unwrap()));
            (begin, end)
        };
        let start = 1_800_000_000;
        let samples: Vec<_> = (start..start + DAY)
            .step_by(600)
            .map(|now| (now, times(now)))
            .collect();
        assert!(
            samples
                .iter()
                .all(|(now, (begin, end))| begin + HOUR <= *now && now + 7 * DAY <= *end)
        );
        let changes = samples.windows(2).filter(|pair| pair[0].1 != pair[1].1).count();
        assert_eq!(changes, 1);
    }
}
