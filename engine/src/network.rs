//! IP networks: a client's /24 or /56, to which rate and connection limits apply, and prefixes from the
//! settings.

use std::net::IpAddr;

const V4_PREFIX_LENGTH: u32 = 24;
/// Providers usually assign a /56 or more to one customer (RFC 6177).
const V6_PREFIX_LENGTH: u32 = 56;

/// The /24 or /56 of an address. A client that controls one address usually controls all addresses in this network.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, PartialOrd, Ord)]
pub struct Network(u64);

impl Network {
    /// The network of this address.
    pub fn of(address: IpAddr) -> Self {
        match address {
            IpAddr::V4(v4) => Self(u64::from(u32::from(v4) >> (32 - V4_PREFIX_LENGTH))),
            IpAddr::V6(v6) => {
                let prefix = (u128::from(v6) >> (128 - V6_PREFIX_LENGTH)) as u64;
                // The bit above the prefix distinguishes IPv6 from IPv4.
                Self(1 << V6_PREFIX_LENGTH | prefix)
            }
        }
    }

    /// The network as a number, for hashing.
    pub fn number(self) -> u64 {
        self.0
    }
}

/// A network prefix from the settings.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Prefix {
    address: IpAddr,
    length: u8,
}

impl Prefix {
    /// Returns `None` if the prefix is longer than the address.
    pub fn new(address: IpAddr, length: u8) -> Option<Self> {
        let max_length = if address.is_ipv4() { 32 } else { 128 };
        (length <= max_length).then_some(Self { address, length })
    }

    /// Whether the network contains `other`.
    pub fn contains(&self, other: IpAddr) -> bool {
        let shared_bits = match (self.address, other) {
            (IpAddr::V4(first), IpAddr::V4(second)) => (u32::from(first) ^ u32::from(second)).leading_zeros(),
            (IpAddr::V6(first), IpAddr::V6(second)) => {
                (u128::from(first) ^ u128::from(second)).leading_zeros()
            }
            _ => return false,
        };
        shared_bits >= u32::from(self.length)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn ip(text: &str) -> IpAddr {
        text.parse().unwrap()
    }

    #[test]
    fn addresses_of_one_24_or_56_are_one_network() {
        let table = [
            ("192.0.2.0", "192.0.2.255", true),
            ("192.0.2.255", "192.0.3.0", false),
            ("2001:db8:0:ff::1", "2001:db8::2", true),
            ("2001:db8:0:100::1", "2001:db8::1", false),
            ("0.0.0.0", "::", false),
        ];
        for (first, second, same) in table {
            assert_eq!(
                Network::of(ip(first)) == Network::of(ip(second)),
                same,
                "{first} {second}"
            );
        }
    }

    #[test]
    fn a_prefix_contains_addresses_with_the_same_bits() {
        let table = [
            ("192.0.2.0", 25, "192.0.2.127", true),
            ("192.0.2.0", 25, "192.0.2.128", false),
            ("0.0.0.0", 0, "203.0.113.9", true),
            ("0.0.0.0", 0, "::1", false),
            ("2001:db8::", 32, "2001:db8:ffff::", true),
            ("2001:db8::", 128, "2001:db8::1", false),
        ];
        for (address, length, other, contains) in table {
            let prefix = Prefix::new(ip(address), length).unwrap();
            assert_eq!(prefix.contains(ip(other)), contains, "{address}/{length} {other}");
        }
        assert!(Prefix::new(ip("192.0.2.0"), 33).is_none());
    }
}
