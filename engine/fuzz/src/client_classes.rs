//! Maps addresses to client classes by a linear search through networks, which may overlap.

use std::net::{IpAddr, Ipv6Addr};

use arbitrary::Arbitrary;

/// The class of private addresses. Client subnets in it are ignored.
const PRIVATE: usize = 3;

/// A network of IPv4 or IPv6 (one bit) with a client class (two bits): the first bits of its address, and its prefix
/// length.
#[derive(Arbitrary, Clone, Copy, Debug)]
pub struct Network {
    family_and_class: u8,
    bits: u16,
    prefix: u8,
}

/// Where networks overlap, the last one counts. All other addresses are in class 0.
#[derive(Clone)]
pub struct ClientClasses {
    networks: Vec<(Net, usize)>,
}

/// The first and the last address of a network as numbers.
#[derive(Clone, Copy)]
struct Net {
    v6: bool,
    first: u128,
    last: u128,
}

fn width(v6: bool) -> u32 {
    if v6 { 128 } else { 32 }
}

/// The network with this prefix length that contains an address.
fn around(v6: bool, address: u128, prefix: u32) -> Net {
    let host_bits = width(v6) - prefix;
    let host_mask = if host_bits == 128 {
        u128::MAX
    } else {
        (1 << host_bits) - 1
    };
    Net {
        v6,
        first: address & !host_mask,
        last: address | host_mask,
    }
}

fn number(address: IpAddr) -> (bool, u128) {
    match address {
        IpAddr::V4(address) => (false, u128::from(u32::from(address))),
        IpAddr::V6(address) => (true, u128::from(address)),
    }
}

fn address(v6: bool, number: u128) -> IpAddr {
    match v6 {
        true => IpAddr::V6(Ipv6Addr::from(number)),
        false => IpAddr::from((number as u32).to_be_bytes()),
    }
}

/// The network around an address, as prefix length and first address. Prefix lengths are wrapped to the valid range.
pub fn network_around(client: IpAddr, prefix: u8) -> (u8, IpAddr) {
    let (v6, number) = number(client);
    let prefix = u32::from(prefix) % (width(v6) + 1);
    (prefix as u8, address(v6, around(v6, number, prefix).first))
}

impl ClientClasses {
    /// Client classes with these networks.
    pub fn new(networks: &[Network]) -> Self {
        let net = |network: &Network| {
            let v6 = network.family_and_class & 4 != 0;
            let address = u128::from(network.bits) << (width(v6) - 16);
            let net = around(v6, address, u32::from(network.prefix) % (width(v6) + 1));
            (net, usize::from(network.family_and_class % 4))
        };
        Self {
            networks: networks.iter().map(net).collect(),
        }
    }

    /// The first address of a network, or after one; or the address before that.
    pub fn at_edge(&self, selector: u8) -> IpAddr {
        let v6 = selector & 1 != 0;
        let edges = self.edges(v6);
        let edge = edges[usize::from(selector / 4) % edges.len()];
        address(v6, edge.saturating_sub(u128::from(selector / 2 % 2)))
    }

    fn class(&self, v6: bool, address: u128) -> usize {
        let contains_address = |net: &Net| net.v6 == v6 && net.first <= address && address <= net.last;
        let last = self.networks.iter().rev().find(|(net, _)| contains_address(net));
        last.map_or(0, |(_, class)| *class)
    }

    /// All addresses at which the class may change: the first of each network, and the first after it.
    fn edges(&self, v6: bool) -> Vec<u128> {
        let mut edges = vec![0];
        for (net, _) in self.networks.iter().filter(|(net, _)| net.v6 == v6) {
            edges.push(net.first);
            edges.extend(net.last.checked_add(1).filter(|edge| v6 || *edge < 1 << 32));
        }
        edges.sort_unstable();
        edges.dedup();
        edges
    }

    /// The answer for a query with a client subnet, and the shortest prefix around it in which every client gets the
    /// same answer.
    pub fn find_subnet(&self, subnet: IpAddr, sender: IpAddr, answer_of: &[usize; 4]) -> (usize, u8) {
        let (v6, address) = number(subnet);
        let mut classes = [false, true]
            .into_iter()
            .flat_map(|v6| self.edges(v6).into_iter().map(move |edge| self.class(v6, edge)));
        let all_alike = classes.all(|class| answer_of[class] == answer_of[self.class(v6, address)]);
        let (_, scope) = self.find(subnet, |class| match class {
            PRIVATE if !all_alike => usize::MAX,
            _ => answer_of[class],
        });
        let decisive = if self.class(v6, address) == PRIVATE {
            sender
        } else {
            subnet
        };
        (self.find(decisive, |class| answer_of[class]).0, scope)
    }

    /// The value for an address, and the length of the shortest prefix around it in which all addresses have the same
    /// value.
    pub fn find(&self, client: IpAddr, value_of_class: impl Fn(usize) -> usize) -> (usize, u8) {
        let (v6, address) = number(client);
        let value = |address| value_of_class(self.class(v6, address));
        let edges = self.edges(v6);
        let holds = |prefix: &u32| {
            let net = around(v6, address, *prefix);
            let mut inside = edges
                .iter()
                .filter(|edge| net.first <= **edge && **edge <= net.last);
            value(net.first) == value(address) && inside.all(|edge| value(*edge) == value(address))
        };
        let shortest = (0..=width(v6))
            .find(holds)
            .expect("one address alone has one value");
        (value(address), shortest as u8)
    }

    /// The steps for the engine.
    pub fn step(&self) -> Vec<u8> {
        let v4 = self.edges(false);
        let v6 = self.edges(true);
        let mut step = vec![1];
        for count in [4, v4.len() as u32, v6.len() as u32] {
            step.extend(count.to_le_bytes());
        }
        for &edge in &v4 {
            step.extend((edge as u32).to_le_bytes());
        }
        for &edge in &v4 {
            step.extend((self.class(false, edge) as u16).to_le_bytes());
        }
        for &edge in &v6 {
            step.extend(((edge >> 64) as u64).to_le_bytes());
            step.extend((edge as u64).to_le_bytes());
        }
        for &edge in &v6 {
            step.extend((self.class(true, edge) as u16).to_le_bytes());
        }
        step.push(10);
        step.extend((PRIVATE as u16).to_le_bytes());
        step
    }
}
