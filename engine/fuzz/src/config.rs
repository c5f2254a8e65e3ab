//! A small configuration with steered names, as steps for the engine and as lists for linear searches.

use std::collections::BTreeMap;
use std::net::IpAddr;

use arbitrary::Arbitrary;

use crate::answer::Answer;
use crate::client_classes::{ClientClasses, Network};
use crate::name::{Labels, wire};
use crate::steps::{name, rdata};

/// All but the last are in the zone `z`: siblings, wildcards, names below others, and empty non-terminals.
const NAMES: [&[&str]; 11] = [
    &["z"],
    &["a", "z"],
    &["b", "z"],
    &["*", "z"],
    &["a", "a", "z"],
    &["*", "a", "z"],
    &["c", "b", "a", "z"],
    &["*", "b", "z"],
    &["x", "y", "z"],
    &["*", "x", "y", "z"],
    &["a", "w"],
];
/// Labels that are put before names in queries, so that wildcards match.
const PREFIXES: [&[&str]; 5] = [&[], &[], &["q"], &["Q", "a"], &["q", "*"]];
/// The record types that can be steered.
const KINDS: [u16; 3] = [1, 5, 28];

/// A name of the configuration.
pub fn config_name(number: u8) -> Labels {
    labels(NAMES[usize::from(number) % NAMES.len()])
}

/// A name of the configuration, or one below it.
pub fn query_name(number: u8) -> Labels {
    let prefix = PREFIXES[usize::from(number) / NAMES.len() % PREFIXES.len()];
    [labels(prefix), config_name(number % NAMES.len() as u8)].concat()
}

/// The number of a name.
pub fn number_of(name: &Labels) -> u8 {
    let mut numbers = 0..NAMES.len() as u8;
    numbers.find(|number| config_name(*number) == *name).unwrap_or(0)
}

/// The target of a CNAME: usually a name of the configuration.
pub fn target(number: u8) -> Labels {
    match number % 4 {
        0 => query_name(number / 4),
        _ => config_name(number / 4),
    }
}

fn labels(texts: &[&str]) -> Labels {
    texts.iter().map(|text| text.as_bytes().to_vec()).collect()
}

/// Steers a name (by number) for a type. `plan` has the answer of each class (two bits each), and each answer is
/// generated from a number. Classes with different answers may be counted under the same line.
#[derive(Arbitrary, Clone, Copy, Debug)]
pub struct Steering {
    name: u8,
    kind: u8,
    plan: u8,
    answers: [u16; 4],
}

/// A change. Several are sent to the engine together.
#[derive(Arbitrary, Clone, Debug)]
pub enum Step {
    /// Steers a name for a type, or changes how.
    Steer(Steering),
    /// Stops steering a name.
    StopSteering(u8, u8),
    /// Changes the client classes.
    ClientClasses([Network; 6]),
    /// Replaces the zone: which names have an address, and which have a CNAME.
    Zone(u8, [Option<u8>; 4]),
}

/// A steered name with the client classes of the time when it was sent.
#[derive(Clone)]
pub struct Steered {
    pub client_classes: ClientClasses,
    pub plan: [usize; 4],
    pub answers: [Answer; 4],
}

impl Steered {
    /// The index of the answer for this client, and the shortest prefix around its address in which every client gets
    /// the same answer.
    pub fn answer_for(&self, sender: IpAddr, subnet: Option<IpAddr>) -> (usize, u8) {
        match subnet {
            Some(subnet) => self.client_classes.find_subnet(subnet, sender, &self.plan),
            None => self.client_classes.find(sender, |class| self.plan[class]),
        }
    }
}

/// The current configuration.
#[derive(Clone)]
pub struct Config {
    /// The current client classes.
    pub client_classes: ClientClasses,
    /// Steered names by name and type.
    pub steered: BTreeMap<(Labels, u16), Steered>,
    /// The zone's own records: an address, or a CNAME to another name.
    pub own: BTreeMap<Labels, Option<Labels>>,
}

impl Config {
    /// Client classes and a zone, without which nothing is answered; and the steps for them.
    pub fn begin(networks: &[Network], addresses: u8, aliases: &[Option<u8>; 4]) -> (Self, Vec<u8>) {
        let mut config = Self {
            client_classes: ClientClasses::new(networks),
            steered: BTreeMap::new(),
            own: BTreeMap::new(),
        };
        let steps = [config.client_classes.step(), config.put_zone(addresses, aliases)].concat();
        (config, steps)
    }

    /// Applies a change and returns its steps. `plans` counts the plans of the message.
    pub fn take(&mut self, step: &Step, plans: &mut u32) -> Vec<u8> {
        match step {
            Step::ClientClasses(networks) => {
                self.client_classes = ClientClasses::new(networks);
                self.client_classes.step()
            }
            Step::Steer(steering) => self.steer(steering, plans),
            Step::StopSteering(number, kind) => {
                let key = (config_name(*number), KINDS[usize::from(*kind) % KINDS.len()]);
                self.steered.remove(&key);
                [&[4], name(&key.0).as_slice(), &key.1.to_le_bytes()].concat()
            }
            Step::Zone(addresses, aliases) => self.put_zone(*addresses, aliases),
        }
    }

    fn steer(&mut self, steering: &Steering, plans: &mut u32) -> Vec<u8> {
        let key = (
            config_name(steering.name),
            KINDS[usize::from(steering.kind) % KINDS.len()],
        );
        let answers = steering.answers.map(Answer::of);
        let plan = [0, 2, 4, 6].map(|shift| usize::from(steering.plan >> shift & 3));
        let mut step = vec![5, 4, 0, 0, 0];
        let lines: [u16; 4] = [0, 1, 1, 2];
        for answer in plan {
            step.extend((answer as u16).to_le_bytes());
        }
        for line in lines {
            step.extend(line.to_le_bytes());
        }
        step.extend(b"\x03\x00\x01x\x01y\x01z");
        step.push(6);
        step.extend(name(&key.0));
        step.extend(key.1.to_le_bytes());
        step.extend(60u32.to_le_bytes());
        step.extend(plans.to_le_bytes());
        step.extend((answers.len() as u16).to_le_bytes());
        for (number, answer) in answers.iter().enumerate() {
            step.extend(answer.bytes(&key, number));
        }
        *plans += 1;
        let client_classes = self.client_classes.clone();
        self.steered.insert(
            key,
            Steered {
                client_classes,
                plan,
                answers,
            },
        );
        step
    }

    /// Replaces the zone `z`.
    fn put_zone(&mut self, addresses: u8, aliases: &[Option<u8>; 4]) -> Vec<u8> {
        let inside = |number: usize| config_name(number as u8 + 1);
        let with_address = (0..8)
            .filter(|bit| addresses >> bit & 1 == 1)
            .map(|bit| (inside(bit), None));
        self.own = with_address.collect();
        for (number, alias) in aliases.iter().enumerate() {
            if let Some(alias) = alias {
                self.own.insert(inside(2 * number), Some(target(*alias)));
            }
        }
        let mut step = vec![3];
        step.extend(name(&config_name(0)));
        step.extend((self.own.len() as u32 + 1).to_le_bytes());
        let soa = [wire(&config_name(0)), wire(&config_name(0)), vec![0; 20]].concat();
        step.extend(record(&config_name(0), 6, &soa));
        for (owner, alias) in &self.own {
            step.extend(match alias {
                Some(target) => record(owner, 5, &wire(target)),
                None => record(owner, 1, b"ownA"),
            });
        }
        step
    }

    /// Whether the name exists: it has data, or a name below it does.
    pub fn exists(&self, name: &Labels) -> bool {
        if name.is_empty() {
            return false;
        }
        let steered = self.steered.keys().map(|(owner, _)| owner);
        let mut owners = steered.chain(self.own.keys());
        *name == config_name(0) || owners.any(|owner| owner.ends_with(name))
    }
}

fn record(owner: &Labels, kind: u16, data: &[u8]) -> Vec<u8> {
    let mut bytes = name(owner);
    bytes.extend(1u16.to_le_bytes());
    bytes.extend(kind.to_le_bytes());
    bytes.extend(60u32.to_le_bytes());
    bytes.extend(1u16.to_le_bytes());
    bytes.extend(rdata(data));
    bytes
}
