//! The wire format of DNS messages (RFC 1035 section 4).

pub mod edns;
pub mod name;
pub mod opt;
pub mod query;
pub mod record;
pub mod response;
pub mod truncate;

/// The offset of the question, after the header.
pub const QUESTION_AT: usize = 12;
/// The length of type, class, TTL and data length, which are between the owner name and the data of a record.
pub const RECORD_HEAD_LENGTH: usize = 10;

/// Record types that the engine treats specially.
pub mod kind {
    #![allow(missing_docs)]
    pub const A: u16 = 1;
    pub const NS: u16 = 2;
    pub const CNAME: u16 = 5;
    pub const SOA: u16 = 6;
    pub const MX: u16 = 15;
    pub const TXT: u16 = 16;
    pub const KEY: u16 = 25;
    pub const AAAA: u16 = 28;
    pub const SRV: u16 = 33;
    pub const DNAME: u16 = 39;
    pub const OPT: u16 = 41;
    pub const DS: u16 = 43;
    pub const RRSIG: u16 = 46;
    pub const NSEC: u16 = 47;
    pub const SVCB: u16 = 64;
    pub const HTTPS: u16 = 65;
    pub const NXNAME: u16 = 128;
    pub const TSIG: u16 = 250;
    pub const IXFR: u16 = 251;
    pub const AXFR: u16 = 252;
    pub const ANY: u16 = 255;

    /// Whether records of this type can exist beside a CNAME (RFC 4035 section 2.5). A query for such a type
    /// is not answered with the CNAME.
    pub fn coexists_with_cname(kind: u16) -> bool {
        matches!(kind, KEY | RRSIG | NSEC)
    }
}

/// EDNS options that the engine supports (RFC 5001, 7871, 7873, 7828, 8914).
pub mod option {
    #![allow(missing_docs)]
    pub const NSID: u16 = 3;
    pub const CLIENT_SUBNET: u16 = 8;
    pub const COOKIE: u16 = 10;
    pub const KEEPALIVE: u16 = 11;
    pub const EXTENDED_ERROR: u16 = 15;
}

/// Response codes (RFC 1035 section 4.1.1; BADVERS: RFC 6891 section 9; BADCOOKIE: RFC 7873 section 8).
pub mod rcode {
    #![allow(missing_docs)]
    pub const NOERROR: u8 = 0;
    pub const FORMERR: u8 = 1;
    pub const SERVFAIL: u8 = 2;
    pub const NXDOMAIN: u8 = 3;
    pub const NOTIMP: u8 = 4;
    pub const REFUSED: u8 = 5;
    pub const YXDOMAIN: u8 = 6;
    pub const BADVERS: u8 = 16;
    pub const BADCOOKIE: u8 = 23;
}

/// The only class with zones.
pub const CLASS_IN: u16 = 1;
/// The class for queries about the server itself (RFC 4892).
pub const CLASS_CH: u16 = 3;

/// The big-endian 16-bit number at the offset `at`; `None` if `bytes` is too short.
pub fn u16_at(bytes: &[u8], at: usize) -> Option<u16> {
    let pair = bytes.get(at..at.checked_add(2)?)?;
    Some(u16::from_be_bytes([pair[0], pair[1]]))
}
