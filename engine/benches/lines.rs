//! Measures the lookup of clients, and the time to build a plan: `make measure BENCH=engine`.
//!
//! Uses the built-in line table, which `python -m raw_line_table` exports: with one answer per carrier, with one per
//! client class, and with all ranges split into five million.

#![allow(clippy::expect_used, clippy::panic)]

use std::fs;
use std::hint::black_box;

use _engine::client_classes::{ClientClasses, Ranges};
use _engine::ip::Ip;
use _engine::plan::{Plan, PlanInput};
use _engine::rng::Rng;
use criterion::{criterion_group, criterion_main, Criterion};

const FILE: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../target/lines.bin");
/// Parts per range of the built-in table: five million in total.
const PARTS_PER_RANGE: u32 = 8;
const CLIENT_COUNT: usize = 1 << 16;

/// The built-in table from the file, and the carrier of each class.
struct Embedded {
    classes: u32,
    carriers: Box<[u16]>,
    v4: (Box<[u32]>, Box<[u16]>),
    v6: (Box<[u128]>, Box<[u16]>),
}

impl Embedded {
    fn read() -> Self {
        let bytes = fs::read(FILE)
            .unwrap_or_else(|error| panic!("{FILE}: {error}; `make measure BENCH=engine` writes it"));
        let mut rest = bytes.as_slice();
        let [classes, v4_count, v6_count] = [(); 3].map(|()| numbers(&mut rest, 1, u32::from_le_bytes)[0]);
        let v4_count = v4_count as usize;
        let v6_count = v6_count as usize;
        let high_first = |pair: [u8; 16]| u128::from_le_bytes(pair).rotate_left(64);
        Self {
            classes,
            carriers: numbers(&mut rest, classes as usize, u16::from_le_bytes),
            v4: (
                numbers(&mut rest, v4_count, u32::from_le_bytes),
                numbers(&mut rest, v4_count, u16::from_le_bytes),
            ),
            v6: (
                numbers(&mut rest, v6_count, high_first),
                numbers(&mut rest, v6_count, u16::from_le_bytes),
            ),
        }
    }

    fn table(&self) -> ClientClasses {
        self.table_of(self.v4.clone(), self.v6.clone())
    }

    /// Splits each range into this many parts if possible. Neighbours have different classes.
    fn cut(&self, parts: u32) -> ClientClasses {
        let v4 = cut(&self.v4.0, u32::MAX, |first, last| {
            ((last - first) / parts).max(1)
        });
        let v6 = cut(&self.v6.0, u128::MAX, |first, last| {
            ((last - first) / u128::from(parts)).max(1)
        });
        let alternating = |count: usize| (0..count).map(|at| at as u16 % 3).collect();
        let v4_classes = alternating(v4.len());
        let v6_classes = alternating(v6.len());
        self.table_of((v4, v4_classes), (v6, v6_classes))
    }

    fn table_of(&self, v4: (Box<[u32]>, Box<[u16]>), v6: (Box<[u128]>, Box<[u16]>)) -> ClientClasses {
        ClientClasses {
            classes: self.classes,
            v4: Ranges::new(v4.0, v4.1, self.classes).expect("IPv4 ranges"),
            v6: Ranges::new(v6.0, v6.1, self.classes).expect("IPv6 ranges"),
            private: None,
        }
    }

    fn carriers(&self) -> PlanInput {
        PlanInput::of_answers(self.carriers.clone())
    }

    fn all_lines(&self) -> PlanInput {
        PlanInput::of_answers((0..self.classes as u16).collect())
    }
}

fn numbers<const N: usize, T>(rest: &mut &[u8], count: usize, number: fn([u8; N]) -> T) -> Box<[T]> {
    let (taken, left) = rest.split_at(count * N);
    *rest = left;
    let chunks = taken.chunks_exact(N);
    chunks
        .map(|chunk| number(chunk.try_into().expect("so many bytes")))
        .collect()
}

/// The starts of all parts. `part` returns the size of a range's parts.
fn cut<A>(starts: &[A], last: A, part: impl Fn(A, A) -> A) -> Box<[A]>
where
    A: Copy + Ord + std::ops::Add<Output = A> + std::ops::Sub<Output = A>,
{
    let ends = starts.iter().skip(1).copied().chain([last]);
    let mut part_starts = Vec::new();
    for (&first, end) in starts.iter().zip(ends) {
        let size = part(first, end);
        let mut at = first;
        loop {
            part_starts.push(at);
            if end - at <= size {
                break;
            }
            at = at + size;
        }
    }
    part_starts.into()
}

fn plans(bench: &mut Criterion) {
    let embedded = Embedded::read();
    let whole = embedded.table();
    let many = embedded.cut(PARTS_PER_RANGE);
    for (case, table, input) in [
        ("carriers", &whole, embedded.carriers()),
        ("all lines", &whole, embedded.all_lines()),
        ("five million ranges", &many, embedded.all_lines()),
    ] {
        let before = resident();
        let plan = Plan::new(table, &input).expect("a plan of all classes");
        println!("{case}: {:.1} MB", (resident() - before) as f64 / 1e6);
        for (family, clients) in [("IPv4", v4_clients()), ("IPv6", v6_clients(&embedded.v6.0))] {
            let mut next = clients.iter().cycle();
            bench.bench_function(&format!("look up {family}: {case}"), |bench| {
                bench.iter(|| next.next().map(|client| plan.find(*black_box(client))));
            });
        }
        bench.bench_function(&format!("make a plan: {case}"), |bench| {
            bench.iter_with_large_drop(|| Plan::new(table, black_box(&input)));
        });
    }
}

/// Random addresses.
fn v4_clients() -> Vec<Ip> {
    let mut rng = Rng::from_seed(4);
    let mut random_address = || Ip::v4(rng.below(1 << 32) as u32);
    (0..CLIENT_COUNT).map(|_| random_address()).collect()
}

/// Random /64 networks from the ranges of the table.
fn v6_clients(starts: &[u128]) -> Vec<Ip> {
    let mut rng = Rng::from_seed(6);
    let mut random_address = || {
        let at = rng.below(starts.len() as u64 - 1) as usize;
        let networks = ((starts[at + 1] - starts[at]) >> 64) as u64;
        let network = u128::from(rng.below(networks.clamp(1, 1 << 32)));
        Ip::v6(starts[at] + (network << 64))
    };
    (0..CLIENT_COUNT).map(|_| random_address()).collect()
}

/// The resident memory of this process in bytes.
fn resident() -> i64 {
    let pages = fs::read_to_string("/proc/self/statm").unwrap_or_default();
    let resident = pages
        .split(' ')
        .nth(1)
        .and_then(|pages| pages.parse::<i64>().ok());
    resident.unwrap_or_default() * 4096
}

criterion_group! {
    name = benches;
    config = Criterion::default().sample_size(20);
    targets = plans
}
criterion_main!(benches);
