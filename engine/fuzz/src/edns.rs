//! A second parser for EDNS (RFC 6891) and client subnets (RFC 7871).

use crate::message::Record;

/// An OPT record of version 0 with valid options.
#[derive(Clone)]
pub struct Opt {
    /// The largest UDP response in bytes that is accepted.
    pub payload: usize,
    /// The DO flag.
    pub dnssec_ok: bool,
    /// Code and data of each option.
    pub options: Vec<(usize, Vec<u8>)>,
}

/// The data of a client subnet option.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Subnet {
    /// 1 is IPv4, 2 is IPv6. Some clients send 0 with an empty prefix.
    pub family: usize,
    /// The prefix length.
    pub prefix: usize,
    /// The scope; 0 in a query.
    pub scope: usize,
    /// The address as far as it was sent.
    pub octets: Vec<u8>,
}

impl Opt {
    /// Returns nothing if an option is truncated.
    pub fn of(record: &Record) -> Option<Self> {
        Some(Self {
            payload: usize::from(record.class),
            dnssec_ok: record.ttl / 0x8000 % 2 == 1,
            options: options(&record.rdata)?,
        })
    }

    /// The data of all options with this code.
    pub fn all(&self, code: usize) -> Vec<&Vec<u8>> {
        let matching = self
            .options
            .iter()
            .filter(|(option_code, _)| *option_code == code);
        matching.map(|(_, data)| data).collect()
    }

    /// Returns nothing if there are two subnets, or one that RFC 7871 section 6 forbids in a query.
    pub fn subnet(&self) -> Option<Option<Subnet>> {
        match self.all(8)[..] {
            [] => Some(None),
            [data] => Subnet::of(data)
                .filter(|subnet| subnet.scope == 0 && subnet.family < 3)
                .map(Some),
            _ => None,
        }
    }

    /// The first cookie. Further ones are ignored (RFC 7873 section 5).
    pub fn cookie(&self) -> Option<&Vec<u8>> {
        self.all(10).first().copied()
    }

    /// The client subnet of a response.
    pub fn response_subnet(&self) -> Option<Subnet> {
        self.all(8).first().and_then(|data| Subnet::of(data))
    }
}

impl Subnet {
    /// Checks what applies to queries and responses.
    pub fn of(data: &[u8]) -> Option<Self> {
        let [high, low, prefix, scope] = *data.get(..4)? else {
            return None;
        };
        let subnet = Self {
            family: usize::from(high) * 256 + usize::from(low),
            prefix: usize::from(prefix),
            scope: usize::from(scope),
            octets: data[4..].to_vec(),
        };
        subnet.check_data().then_some(subnet)
    }

    fn check_data(&self) -> bool {
        let bits: Vec<bool> = self.bits();
        // There are exactly as many octets as the prefix needs, and all bits after the prefix are zero.
        let octets = bits.len() / 8;
        let needed = (0..=16).find(|octets| octets * 8 >= self.prefix);
        let rest_is_zero = bits.iter().skip(self.prefix).all(|bit| !bit);
        self.prefix <= self.max_size()
            && self.scope <= self.max_size()
            && needed == Some(octets)
            && rest_is_zero
    }

    /// The number of bits in an address of the family.
    pub fn max_size(&self) -> usize {
        match self.family {
            1 => 32,
            2 => 128,
            _ => 0,
        }
    }

    /// The bits of the address as far as it was sent.
    pub fn bits(&self) -> Vec<bool> {
        let bits_of = |octet: &u8| -> Vec<bool> { (0..8).map(|bit| octet & (128 >> bit) != 0).collect() };
        self.octets.iter().flat_map(bits_of).collect()
    }
}

fn options(mut rest: &[u8]) -> Option<Vec<(usize, Vec<u8>)>> {
    let mut options = Vec::new();
    while !rest.is_empty() {
        let [code_high, code_low, length_high, length_low] = *rest.get(..4)? else {
            return None;
        };
        let length = usize::from(length_high) * 256 + usize::from(length_low);
        let data = rest.get(4..4 + length)?;
        options.push((
            usize::from(code_high) * 256 + usize::from(code_low),
            data.to_vec(),
        ));
        rest = &rest[4 + length..];
    }
    Some(options)
}
