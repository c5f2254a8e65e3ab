//! Generates configurations and changes, and compares all responses and scopes with those of a simple implementation.
//! Snapshots from before a change must not be affected by it.

#![no_main]

use std::net::IpAddr;

use _engine::client::Transport;
use _engine::publish::Published;
use _engine::snapshot::Snapshot;
use arbitrary::Arbitrary;
use libfuzzer_sys::fuzz_target;
use model::client_classes::{Network, network_around};
use model::config::{Config, Steering, Step, query_name};
use model::name::Labels;
use model::query::{CLIENT, send};
use model::reference_resolver::ReferenceResolver;
use model::steps::message;

#[derive(Arbitrary, Debug)]
struct Scenario {
    networks: [Network; 8],
    zone: (u8, [Option<u8>; 4]),
    steered: [Steering; 6],
    queries: [TestQuery; 8],
    changes: Vec<Vec<Step>>,
}

/// A query for a name and type by number. The client is at the edge of a network, or sends a subnet around that
/// address.
#[derive(Arbitrary, Debug)]
struct TestQuery {
    name: u8,
    kind: u8,
    client: u8,
    subnet: Option<u8>,
}

fuzz_target!(|scenario: Scenario| {
    let published = Published::default();
    let (mut config, steps) = Config::begin(&scenario.networks, scenario.zone.0, &scenario.zone.1);
    published.publish(&message(&steps), true).expect("a valid zone");
    let first = scenario.steered.map(Step::Steer).to_vec();
    for steps in std::iter::once(&first).chain(&scenario.changes) {
        let before = Snapshot::clone(&published.current());
        let config_before = config.clone();
        let mut plan_count = 0;
        let bytes: Vec<u8> = steps
            .iter()
            .flat_map(|step| config.take(step, &mut plan_count))
            .collect();
        published
            .publish(&message(&bytes), false)
            .expect("a valid change");
        for query in &scenario.queries {
            query.check(&before, &config_before);
            query.check(&published.current(), &config);
        }
    }
});

impl TestQuery {
    fn check(&self, snapshot: &Snapshot, config: &Config) {
        let name = query_name(self.name);
        let kind = [1, 5, 28, 16][usize::from(self.kind) % 4];
        let edge = config.client_classes.at_edge(self.client);
        // The client subnet does not contain the source address.
        let (sender, subnet) = match self.subnet {
            Some(prefix) => (CLIENT, Some(network_around(edge, prefix))),
            None => (edge, None),
        };
        let expected_subnet = subnet.filter(|(prefix, _)| *prefix > 0);
        let query = query(&name, kind, subnet);
        let client = (sender, expected_subnet.map(|(_, first)| first));
        for transport in [Transport::Tcp, Transport::Udp] {
            let (parsed, _) = send(snapshot, &query, sender, transport).expect("an answer");
            // With rotation, each response may follow another CNAME, and has its own scope.
            if !parsed.truncated {
                let scope = ReferenceResolver::check(config, &name, kind, client, &parsed);
                let expected = match (subnet, expected_subnet) {
                    (None, _) => None,
                    (Some(_), None) => Some(0),
                    (Some(_), Some(_)) => Some(usize::from(scope)),
                };
                let returned = parsed.opt.and_then(|opt| opt.response_subnet());
                assert_eq!(returned.map(|returned| returned.scope), expected, "the scope");
            }
        }
    }
}

fn query(name: &Labels, kind: u16, subnet: Option<(u8, IpAddr)>) -> Vec<u8> {
    let mut query = b"\x00\x07\x01\x00\x00\x01\x00\x00\x00\x00\x00\x00".to_vec();
    for label in name {
        query.push(label.len() as u8);
        query.extend(label);
    }
    query.push(0);
    query.extend(kind.to_be_bytes());
    query.extend([0, 1]);
    if let Some((prefix, first)) = subnet {
        let (family, octets) = match first {
            IpAddr::V4(address) => (1, address.octets().to_vec()),
            IpAddr::V6(address) => (2, address.octets().to_vec()),
        };
        let octets = &octets[..usize::from(prefix).div_ceil(8)];
        let length = 4 + octets.len() as u8;
        query[11] = 1;
        query.extend(b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00");
        query.extend([0, length + 4, 0, 8, 0, length, 0, family, prefix, 0]);
        query.extend(octets);
    }
    query
}
