//! Which members a sticky draw may give a client: weighted rendezvous hashing, with real logarithms.

use std::net::IpAddr;

use _engine::rng::mix;

/// The key of the member with this index, in a list of groups or of records. Its weight is its index plus one.
pub fn key(is_group: bool, member: usize) -> u64 {
    mix(2 * member as u64 + u64::from(is_group) + 1) | 1
}

/// The length of the prefix that selects a sticky answer.
pub fn prefix_length(client: IpAddr) -> u8 {
    if client.is_ipv4() { 24 } else { 48 }
}

/// The members that may have the shortest time. The engine approximates times, so close ones may all win.
pub fn possible_winners(client: IpAddr, is_group: bool, members: &[usize]) -> Vec<usize> {
    let network = match client {
        IpAddr::V4(address) => u64::from(u32::from(address) >> 8),
        IpAddr::V6(address) => (u128::from(address) >> 80) as u64,
    };
    let hash = mix(network + (1 << prefix_length(client)));
    // The time at the start (0) or at the end (1) of the 256th part of all hashes that the member's hash is in.
    let time = |member: usize, edge: u64| {
        let part = (hash.wrapping_mul(key(is_group, member)) >> 56) + edge;
        -(1.0 - part as f64 / 256.0).log2() / (member + 1) as f64
    };
    let latest = members
        .iter()
        .map(|&member| time(member, 1))
        .fold(f64::INFINITY, f64::min);
    let may_win = |member: &usize| time(*member, 0) <= latest + 1e-4;
    members.iter().copied().filter(may_win).collect()
}
