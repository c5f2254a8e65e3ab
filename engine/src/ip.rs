//! IP addresses as numbers.

use std::net::IpAddr;

/// An IP address as numbers, which stay in registers when functions are inlined.
///
/// This matters because the address of a query is passed between about ten functions. `IpAddr` stores single bytes
/// instead, and the CPU stalls when it loads a whole word from bytes that were just written one by one.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Ip {
    is_v6: bool,
    /// The upper half of an IPv6 address.
    upper: u64,
    /// The lower half of an IPv6 address, or a whole IPv4 address.
    lower: u64,
}

/// An address of either family.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Family {
    /// IPv4.
    V4(u32),
    /// IPv6.
    V6(u128),
}

impl Ip {
    /// An IPv4 address.
    #[inline(always)]
    pub fn v4(address: u32) -> Self {
        Self {
            is_v6: false,
            upper: 0,
            lower: address.into(),
        }
    }

    /// An IPv6 address.
    #[inline(always)]
    pub fn v6(address: u128) -> Self {
        Self {
            is_v6: true,
            upper: (address >> 64) as u64,
            lower: address as u64,
        }
    }

    /// The family of the address, with the address as one number.
    #[inline(always)]
    pub fn family(self) -> Family {
        if !self.is_v6 {
            Family::V4(self.lower as u32)
        } else {
            Family::V6(u128::from(self.upper) << 64 | u128::from(self.lower))
        }
    }
}

impl From<IpAddr> for Ip {
    #[inline(always)]
    fn from(address: IpAddr) -> Self {
        match address {
            IpAddr::V4(v4) => Self::v4(v4.into()),
            IpAddr::V6(v6) => Self::v6(v6.into()),
        }
    }
}

impl From<Ip> for IpAddr {
    fn from(ip: Ip) -> Self {
        match ip.family() {
            Family::V4(v4) => Self::V4(v4.into()),
            Family::V6(v6) => Self::V6(v6.into()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_can_be_converted_back() {
        for text in [
            "0.0.0.0",
            "192.0.2.1",
            "255.255.255.255",
            "::",
            "::1",
            "::ffff:192.0.2.1",
            "2001:db8::ff",
        ] {
            let address: IpAddr = text.parse().unwrap();
            assert_eq!(IpAddr::from(Ip::from(address)), address);
        }
    }
}
