//! Record sets as the bytes that responses contain.

use crate::error::Unreadable;
use crate::wire::record::{RecordHead, data_length, record_ttl};
use crate::wire::{CLASS_IN, RECORD_HEAD_LENGTH};

/// Records of one type as bytes: type, class, TTL, length and data. Only the owner name is missing.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Records {
    pub(super) bytes: Box<[u8]>,
    count: u16,
}

impl Records {
    /// Builds one record from each of `rdatas`. Fails if one is longer than 65,535 bytes, or if there are
    /// more than 65,535.
    pub fn new<'a>(kind: u16, ttl: u32, rdatas: impl Iterator<Item = &'a [u8]>) -> Result<Self, Unreadable> {
        let mut bytes = Vec::new();
        let mut count = 0u16;
        for rdata in rdatas {
            let length = u16::try_from(rdata.len()).map_err(|_| too_large())?;
            bytes.extend_from_slice(&record_head(kind, ttl, length));
            bytes.extend_from_slice(rdata);
            count = count.checked_add(1).ok_or_else(too_large)?;
        }
        Ok(Self {
            bytes: bytes.into(),
            count,
        })
    }

    /// The number of records.
    pub fn count(&self) -> usize {
        usize::from(self.count)
    }

    /// The bytes of each record.
    pub fn iter(&self) -> impl Iterator<Item = &[u8]> + '_ {
        split_records(&self.bytes)
    }

    /// A copy of the records in which no TTL is above `max_ttl`.
    pub fn with_max_ttl(&self, max_ttl: u32) -> impl Iterator<Item = Vec<u8>> + '_ {
        self.iter().map(move |record| {
            let mut copy = record.to_vec();
            if let Some(head) = copy.first_chunk_mut() {
                let ttl = record_ttl(head).min(max_ttl);
                // The TTL follows the type and the class.
                head[4..8].copy_from_slice(&ttl.to_be_bytes());
            }
            copy
        })
    }
}

/// The bytes of each record in a sequence of records.
pub(super) fn split_records(mut rest: &[u8]) -> impl Iterator<Item = &[u8]> {
    std::iter::from_fn(move || {
        let length = data_length(rest.first_chunk()?);
        let (record, after) = rest.split_at_checked(RECORD_HEAD_LENGTH + length)?;
        rest = after;
        Some(record)
    })
}

/// The head of a record: its type, the class IN, its TTL, and the length of its data.
pub fn record_head(kind: u16, ttl: u32, length: u16) -> RecordHead {
    let mut head = RecordHead::default();
    head[..2].copy_from_slice(&kind.to_be_bytes());
    head[2..4].copy_from_slice(&CLASS_IN.to_be_bytes());
    head[4..8].copy_from_slice(&ttl.to_be_bytes());
    head[8..].copy_from_slice(&length.to_be_bytes());
    head
}

fn too_large() -> Unreadable {
    Unreadable::new("a record set is larger than a DNS message")
}
