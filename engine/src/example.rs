//! A small snapshot for benchmarks, tests and fuzzing: the zone `example.com` with a few steered names.

use std::sync::Arc;

use crate::error::Unreadable;
use crate::publish::Published;
use crate::rng::mix;

const ORIGIN: &[u8] = b"\x07example\x03com\x00";
/// An answer with the response code SERVFAIL.
const FAILURE: [u8; 3] = [3, 0, 0];
/// The first private address: 255.255.0.0.
const PRIVATE: u32 = 0xFFFF_0000;

/// One zone with a CNAME, a delegation and steered names. The IPv4 addresses are divided into `ranges`
/// ranges, which alternate between the two answers of each name. Only 255.255.0.0/16 is private: client
/// subnets in it are ignored.
///
/// | name | answer |
/// |---|---|
/// | `www`, `*` | addresses |
/// | `names` | to address queries: a CNAME that alternates between `mail` and `www` |
/// | `to` | a steered CNAME to `www` |
/// | `fails` | addresses, or SERVFAIL as the second answer |
/// | `shut` | a steered CNAME to `www`, or SERVFAIL as the second answer |
/// | `sticky` | addresses that are drawn by client network |
pub fn example(ranges: u32) -> Result<Arc<Published>, Unreadable> {
    let mut steps = client_classes(ranges);
    steps.extend(zone());
    steps.extend(plan());
    let [www, mail] = [b"\x03www".as_slice(), b"\x04mail"].map(|label| [label, ORIGIN].concat());
    let addresses = [1, 2].map(|third_octet| {
        pool(
            false,
            &[
                [192, 0, third_octet, 0],
                [192, 0, third_octet, 1],
                [192, 0, third_octet, 2],
            ],
        )
    });
    let names = pool(true, &[&mail, &www]);
    let alias = pool(false, &[&www]);
    // Type 1 is A, and type 5 is CNAME.
    steps.extend(steered(b"www", 1, &addresses));
    steps.extend(steered(b"*", 1, &addresses));
    steps.extend(steered(b"names", 1, &[names.clone(), names]));
    steps.extend(steered(b"to", 5, &[alias.clone(), alias.clone()]));
    steps.extend(steered(b"fails", 1, &[addresses[0].clone(), FAILURE.to_vec()]));
    steps.extend(steered(b"shut", 5, &[alias, FAILURE.to_vec()]));
    steps.extend(steered(b"sticky", 1, &[sticky_pool(), sticky_pool()]));
    let published = Published::default();
    published.publish(&change_of(&steps), true)?;
    Ok(Arc::new(published))
}

/// A change with these steps; see `snapshot::format`.
pub fn change_of(steps: &[u8]) -> Vec<u8> {
    let length = (steps.len() as u64).to_le_bytes();
    [b"TKLN\x02\x00\x00\x00", &length, steps].concat()
}

/// The steps "classes" (1) and "private" (10): the ranges alternate between the classes 0 and 1, and class 2
/// is private.
fn client_classes(ranges: u32) -> Vec<u8> {
    let mut step = vec![1];
    // The numbers of classes, of IPv4 ranges and of IPv6 ranges.
    for number in [3, ranges + 1, 1] {
        step.extend(number.to_le_bytes());
    }
    let width = u32::MAX / ranges.max(1);
    let starts = (0..ranges).map(|n| n * width).chain([PRIVATE]);
    let classes = (0..ranges).map(|n| n as u16 % 2).chain([2]);
    step.extend(starts.flat_map(u32::to_le_bytes));
    step.extend(classes.flat_map(u16::to_le_bytes));
    // The only IPv6 range starts at `::` and has class 0.
    step.extend([0; 16 + 2]);
    // The step "private" with class 2.
    step.extend([10, 2, 0]);
    step
}

/// The step "put zone" (3) with four names. Each has one record with a TTL of 60 s: SOA, CNAME, NS and A.
fn zone() -> Vec<u8> {
    let mut soa = [b"\x02ns".as_slice(), ORIGIN, b"\x01h", ORIGIN].concat();
    soa.extend([0; 20]);
    let mut step = vec![3];
    step.extend(name(b""));
    step.extend(4u32.to_le_bytes());
    let alias = [b"\x03www", ORIGIN].concat();
    for (label, kind, rdata) in [
        (b"".as_slice(), 6u16, soa.as_slice()),
        (b"alias", 5, &alias),
        (b"sub", 2, &alias),
        (b"mail", 1, b"abcd"),
    ] {
        // The name and the number of its record sets. Its only set follows: type, TTL, number of records, and
        // data.
        step.extend(name(label));
        step.extend(1u16.to_le_bytes());
        step.extend(kind.to_le_bytes());
        step.extend(60u32.to_le_bytes());
        step.extend(1u16.to_le_bytes());
        step.extend(rdata_of(rdata));
    }
    step
}

/// The step "plan" (5) for three classes. Class 1 gets the second answer and the line `cn`; the others get
/// the first answer and the line `default`.
fn plan() -> Vec<u8> {
    b"\x05\x03\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x00\x01\x00\x00\x00\x02\x00\x07default\x02cn".to_vec()
}

/// The step "steer" (6): two answers of this type, with a TTL of 60 s.
fn steered(label: &[u8], kind: u16, answers: &[Vec<u8>; 2]) -> Vec<u8> {
    let mut step = vec![6];
    step.extend(name(label));
    step.extend(kind.to_le_bytes());
    // The TTL, the index of the plan, and the number of answers.
    step.extend(b"\x3c\x00\x00\x00\x00\x00\x00\x00\x02\x00");
    step.extend(answers.concat());
    step
}

/// An answer with one pool, whose members rotate.
fn pool(cname: bool, rdatas: &[impl AsRef<[u8]>]) -> Vec<u8> {
    // A list with one group, then the start of that group: whether it has CNAMEs, and 1 for rotation.
    let mut answer = vec![0, 1, 0, u8::from(cname), 1];
    answer.extend((rdatas.len() as u16).to_le_bytes());
    for rdata in rdatas {
        answer.extend(rdata_of(rdata.as_ref()));
    }
    answer
}

/// An answer with one pool of three addresses with the weight 1, which are drawn by client network.
fn sticky_pool() -> Vec<u8> {
    // A list with one group, then the start of that group: 0 for plain records, 4 for the sticky draw, and 3 members.
    // The weights, keys and addresses of the members follow.
    let mut answer = vec![0, 1, 0, 0, 4, 3, 0];
    answer.extend([1u32; 3].into_iter().flat_map(u32::to_le_bytes));
    answer.extend((1..=3).flat_map(|member| (mix(member) | 1).to_le_bytes()));
    answer.extend((1..=3).flat_map(|member| rdata_of(&[192, 0, 3, member])));
    answer
}

fn rdata_of(rdata: &[u8]) -> Vec<u8> {
    [&(rdata.len() as u16).to_le_bytes(), rdata].concat()
}

/// The name with this label below the origin, preceded by its length. An empty label gives the origin itself.
fn name(label: &[u8]) -> Vec<u8> {
    let wire_label = [&[label.len() as u8], label].concat();
    let wire_name = if label.is_empty() {
        ORIGIN.to_vec()
    } else {
        [wire_label.as_slice(), ORIGIN].concat()
    };
    [&[wire_name.len() as u8], wire_name.as_slice()].concat()
}
