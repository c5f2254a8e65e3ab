//! EDNS(0) (RFC 6891) and client subnets (RFC 7871).

use crate::error::Malformed;
use crate::ip::{Family, Ip};
use crate::wire::option;

/// The largest response over UDP in bytes: it passes every IPv6 path without fragmentation.
pub const MAX_UDP_PAYLOAD: u16 = 1232;
/// The largest response over UDP without EDNS (RFC 1035 section 4.2.1).
pub const MIN_UDP_PAYLOAD: u16 = 512;

/// The OPT record of a query.
#[derive(Clone, Copy, Debug)]
pub struct Edns<'m> {
    /// The largest UDP response in bytes that the client accepts.
    pub payload: u16,
    /// Only version 0 is supported.
    pub version: u8,
    /// The DO flag, which is copied into the response (RFC 3225).
    pub dnssec_ok: bool,
    /// The flag CO: the client accepts NXDOMAIN with a compact proof (RFC 9824 section 5.1).
    pub compact_ok: bool,
    /// The options are malformed.
    pub malformed: bool,
    /// The client subnet.
    pub subnet: Option<Subnet>,
    /// The first cookie option, of any length. Further ones are ignored (RFC 7873 section 5).
    pub cookie: Option<&'m [u8]>,
    /// The query asks for the name server identifier (RFC 5001).
    pub wants_nsid: bool,
    /// The query asks for the idle timeout of the connection (RFC 7828).
    pub wants_keepalive: bool,
}

impl<'m> Edns<'m> {
    /// Reads an OPT record. Its class field holds the payload size, and its TTL field the version and the flags.
    #[inline(always)]
    pub fn read(class: u16, ttl: [u8; 4], rdata: &'m [u8]) -> Self {
        let [_extended_code, version, flags, _] = ttl;
        let mut edns = Self {
            payload: class,
            version,
            dnssec_ok: flags & 0x80 != 0,
            compact_ok: flags & 0x40 != 0,
            malformed: false,
            subnet: None,
            cookie: None,
            wants_nsid: false,
            wants_keepalive: false,
        };
        // Options of other versions may have another format.
        if edns.version == 0 && edns.read_options(rdata).is_err() {
            edns.malformed = true;
            edns.subnet = None;
        }
        edns
    }

    /// The largest response over UDP in bytes.
    pub fn udp_limit(&self) -> usize {
        usize::from(self.payload.clamp(MIN_UDP_PAYLOAD, MAX_UDP_PAYLOAD))
    }

    /// Reads the supported options. Others are ignored (RFC 6891 section 6.1.2).
    #[inline(always)]
    fn read_options(&mut self, mut rest: &'m [u8]) -> Result<(), Malformed> {
        while !rest.is_empty() {
            let [code_high, code_low, length_high, length_low, after @ ..] = rest else {
                return Err(Malformed);
            };
            let length = usize::from(u16::from_be_bytes([*length_high, *length_low]));
            let option = after.get(..length).ok_or(Malformed)?;
            match u16::from_be_bytes([*code_high, *code_low]) {
                // With two subnets it is unclear which one counts.
                option::CLIENT_SUBNET if self.subnet.is_some() => return Err(Malformed),
                option::CLIENT_SUBNET => self.subnet = Some(Subnet::read(option)?),
                option::COOKIE => self.cookie = self.cookie.or(Some(option)),
                option::NSID => self.wants_nsid = true,
                option::KEEPALIVE => self.wants_keepalive = true,
                _ => {}
            }
            rest = &after[length..];
        }
        Ok(())
    }
}

/// A client subnet. All bits of the address after `prefix` are zero.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Subnet {
    family: u16,
    /// The prefix length. 0 is an "empty" subnet: the client asks that no subnet be used for the answer.
    pub prefix: u8,
    /// The first address of the network.
    pub address: Ip,
}

impl Subnet {
    /// The largest length of the option in bytes: 8 for code, length, family, prefix and scope, and 16 for an IPv6
    /// address.
    pub const MAX_LENGTH: usize = 8 + 16;

    /// Reads the data of the option (RFC 7871 section 6). The scope must be 0 in a query.
    ///
    /// Family 0 is accepted only with prefix 0: some common tools send it to say "no subnet".
    #[inline(always)]
    pub fn read(option: &[u8]) -> Result<Self, Malformed> {
        let [family_high, family_low, prefix, 0, octets @ ..] = option else {
            return Err(Malformed);
        };
        let family = u16::from_be_bytes([*family_high, *family_low]);
        // Family 1 is IPv4, and family 2 is IPv6.
        let address = match (family, *prefix) {
            (0, 0) => Ip::v4(u32::from_be_bytes(padded(octets, 0)?)),
            (1, 0..=32) => Ip::v4(u32::from_be_bytes(padded(octets, *prefix)?)),
            (2, 0..=128) => Ip::v6(u128::from_be_bytes(padded(octets, *prefix)?)),
            _ => return Err(Malformed),
        };
        Ok(Self {
            family,
            prefix: *prefix,
            address,
        })
    }

    /// The length of the option in bytes.
    pub fn length(&self) -> usize {
        8 + usize::from(self.prefix).div_ceil(8)
    }

    /// The option for the response. Only the first `self.length()` bytes belong to it.
    #[inline(always)]
    pub fn option(&self, scope: u8) -> [u8; Self::MAX_LENGTH] {
        let [code_high, code_low] = option::CLIENT_SUBNET.to_be_bytes();
        let [family_high, family_low] = self.family.to_be_bytes();
        let scope = if self.prefix == 0 { 0 } else { scope };
        // The option's data excludes the four bytes of code and length. It has at most 20 bytes, so the high byte of
        // its length is 0.
        let data_length = self.length() as u8 - 4;
        let head = [
            code_high,
            code_low,
            0,
            data_length,
            family_high,
            family_low,
            self.prefix,
            scope,
        ];
        let mut bytes = [0; Self::MAX_LENGTH];
        bytes[..8].copy_from_slice(&head);
        match self.address.family() {
            Family::V4(address) => bytes[8..12].copy_from_slice(&address.to_be_bytes()),
            Family::V6(address) => bytes[8..].copy_from_slice(&address.to_be_bytes()),
        }
        bytes
    }
}

/// Pads the address of a client subnet with zeros to `N` bytes. It is malformed unless it has exactly the octets that
/// `prefix` needs, and all bits after the prefix are zero.
fn padded<const N: usize>(octets: &[u8], prefix: u8) -> Result<[u8; N], Malformed> {
    if octets.len() != usize::from(prefix).div_ceil(8) || octets.len() > N {
        return Err(Malformed);
    }
    let mut address = [0; N];
    address[..octets.len()].copy_from_slice(octets);
    let unused_bits = u32::from(8 * octets.len() as u8 - prefix);
    match octets.last() {
        Some(last) if last.trailing_zeros() < unused_bits => Err(Malformed),
        _ => Ok(address),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_subnet_is_read_and_padded_with_zeros() {
        let subnet = Subnet::read(b"\x00\x01\x14\x00\xC6\x33\x60").unwrap();
        assert_eq!(subnet.address, Ip::v4(0xC633_6000));
        assert_eq!(subnet.prefix, 20);
    }

    #[test]
    fn what_rfc_7871_forbids_is_malformed() {
        let table: [(&str, &[u8]); 8] = [
            ("a bit beyond the prefix", b"\x00\x01\x14\x00\xC6\x33\x61"),
            ("an octet too many", b"\x00\x01\x10\x00\xC6\x33\x00"),
            ("an octet too few", b"\x00\x01\x18\x00\xC6\x33"),
            ("a scope in a query", b"\x00\x01\x10\x10\xC6\x33"),
            ("an unknown family", b"\x00\x03\x10\x00\xC6\x33"),
            ("a prefix too long", b"\x00\x01\x21\x00\xC6\x33\x60\x00\x00"),
            ("family 0 with a prefix", b"\x00\x00\x08\x00\xC6"),
            ("cut short", b"\x00\x01\x00"),
        ];
        for (case, option) in table {
            assert!(Subnet::read(option).is_err(), "{case}");
        }
    }

    #[test]
    fn the_limit_lies_between_512_and_1232() {
        for (payload, limit) in [(0, 512), (512, 512), (1000, 1000), (4096, 1232)] {
            assert_eq!(Edns::read(payload, [0; 4], b"").udp_limit(), limit);
        }
    }

    #[test]
    fn unknown_options_are_ignored() {
        let rdata = b"\xff\xff\x00\x01x\x00\x03\x00\x00\x00\x0a\x00\x02ab\x00\x0a\x00\x01c\x00\x0b\x00\x00";
        let edns = Edns::read(1232, [0; 4], rdata);
        assert_eq!((edns.subnet, edns.cookie), (None, Some(&b"ab"[..])));
        assert!(edns.wants_nsid && edns.wants_keepalive && !edns.malformed);
    }

    #[test]
    fn a_truncated_option_or_a_second_subnet_is_malformed() {
        let subnet = b"\x00\x08\x00\x04\x00\x01\x00\x00";
        for rdata in [&b"\x00\x03\x00"[..], b"\x00\x03\x00\x01", &subnet.repeat(2)] {
            assert!(Edns::read(1232, [0; 4], rdata).malformed, "{rdata:?}");
        }
    }
}
