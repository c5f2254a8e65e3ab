//! Checks the records of a response: RFC 1034 section 4.3.2 with linear searches.

use std::net::IpAddr;

use crate::answer::{Answer, Draw};
use crate::config::{Config, Steered, config_name};
use crate::invariants::Parsed;
use crate::message::Record;
use crate::name::{Labels, uncompressed, wire};
use crate::sticky::{possible_winners, prefix_length};

/// The largest number of steered records in a response.
const MAX_RECORDS: usize = 50;
/// The longest CNAME chain that is followed.
const MAX_CHAIN_LENGTH: usize = 16;
const CNAME: u16 = 5;
const SOA: u16 = 6;

/// How a query selects from the records of a pool, and their data.
type Group = (Draw, Vec<Vec<u8>>);

/// What follows after a name.
enum Next {
    /// The target of a CNAME.
    On(Labels),
    /// The end of the chain, with a response code.
    End(u16),
}

/// Follows a response, and panics if it is wrong. Determines the expected scope.
pub struct ReferenceResolver<'w> {
    config: &'w Config,
    kind: u16,
    sender: IpAddr,
    subnet: Option<IpAddr>,
    records: &'w [Record],
    scope: u8,
    denied: bool,
}

impl<'w> ReferenceResolver<'w> {
    /// Checks a complete response to `sender`, whose query may have a client subnet. Returns the scope.
    pub fn check(
        config: &'w Config,
        queried_name: &Labels,
        kind: u16,
        (sender, subnet): (IpAddr, Option<IpAddr>),
        parsed: &'w Parsed,
    ) -> u8 {
        let mut resolver = Self {
            config,
            kind,
            sender,
            subnet,
            records: &parsed.sections[0],
            scope: 0,
            denied: false,
        };
        let is_in_zone = queried_name.ends_with(&config_name(0));
        let (code, steps) = if is_in_zone {
            resolver.follow(queried_name)
        } else {
            (5, 0)
        };
        assert_eq!(parsed.code, code);
        assert_eq!(
            parsed.authoritative,
            is_in_zone && (code != 2 || steps > 0),
            "authoritative"
        );
        assert!(resolver.records.is_empty(), "unexpected records");
        let authority: Vec<u16> = parsed.sections[1].iter().map(|record| record.kind).collect();
        let expected_authority = if resolver.denied { vec![SOA] } else { vec![] };
        assert_eq!(authority, expected_authority, "the authority section");
        resolver.scope
    }

    /// The response code of the last name, and the length of the CNAME chain.
    fn follow(&mut self, queried_name: &Labels) -> (u16, usize) {
        let mut chain = Vec::new();
        let mut name = lower(queried_name);
        loop {
            match self.step(&name) {
                Next::End(code) => return (code, chain.len()),
                Next::On(target) => {
                    chain.push(name);
                    name = target;
                }
            }
            let ends = chain.contains(&name) || chain.len() == MAX_CHAIN_LENGTH;
            if ends || !name.ends_with(&config_name(0)) {
                return (0, chain.len());
            }
        }
    }

    fn step(&mut self, name: &Labels) -> Next {
        let Some(owner) = self.matching_name(name) else {
            self.denied = true;
            return Next::End(3);
        };
        let config = self.config;
        let steered = |kind| {
            config
                .steered
                .get(&(owner.clone(), kind))
                .map(|steered| (kind, steered))
        };
        let alias = steered(CNAME).filter(|_| owner != config_name(0));
        let of_queried_kind = steered(self.kind).filter(|_| self.kind != CNAME);
        for (kind, steered) in alias.into_iter().chain(of_queried_kind) {
            if let Some(next) = self.steered(name, &(owner.clone(), kind), steered) {
                return next;
            }
        }
        match config.own.get(&owner) {
            Some(Some(target)) => self.alias(name, &[wire(target)]),
            Some(None) if self.kind == 1 => {
                self.take(name, 1, &[b"ownA".to_vec()], 1);
                Next::End(0)
            }
            _ => self.alias_of_addresses(name, &owner).unwrap_or_else(|| {
                self.denied = true;
                Next::End(0)
            }),
        }
    }

    /// The CNAME that this client gets in place of addresses also answers types without records, except at the apex.
    fn alias_of_addresses(&mut self, name: &Labels, owner: &Labels) -> Option<Next> {
        let is_names = |answer: &Answer| matches!(answer, Answer::Names(..));
        for kind in [1, 28].into_iter().filter(|_| *owner != config_name(0)) {
            let key = (owner.clone(), kind);
            let steered = self.config.steered.get(&key);
            let Some(steered) = steered.filter(|steered| steered.answers.iter().any(is_names)) else {
                continue;
            };
            let (number, scope) = steered.answer_for(self.sender, self.subnet);
            self.scope = self.scope.max(scope);
            if is_names(&steered.answers[number]) {
                return self.steered(name, &key, steered);
            }
        }
        None
    }

    /// The name, or the wildcard that matches it (RFC 4592).
    fn matching_name(&self, name: &Labels) -> Option<Labels> {
        if self.config.exists(name) {
            return Some(name.clone());
        }
        let above = (1..=name.len()).map(|skipped| name[skipped..].to_vec());
        let encloser = above.into_iter().find(|above| self.config.exists(above))?;
        let wildcard = [vec![b"*".to_vec()], encloser].concat();
        self.config.exists(&wildcard).then_some(wildcard)
    }

    /// Returns nothing if there are no records for this client.
    fn steered(&mut self, name: &Labels, key: &(Labels, u16), steered: &Steered) -> Option<Next> {
        let (number, scope) = steered.answer_for(self.sender, self.subnet);
        self.scope = self.scope.max(scope);
        let answer = &steered.answers[number];
        let has_records = answer
            .groups(key, number)
            .iter()
            .any(|(_, data)| !data.is_empty());
        let is_negative = matches!(answer, Answer::Failure | Answer::NoData);
        if (has_records || is_negative) && has_sticky_draw(key, steered) {
            self.scope = self.scope.max(prefix_length(self.subnet.unwrap_or(self.sender)));
        }
        if matches!(answer, Answer::Failure) {
            return Some(Next::End(2));
        }
        if matches!(answer, Answer::NoData) {
            self.denied = true;
            return Some(Next::End(0));
        }
        let groups = self.for_network(answer.draw(), answer.groups(key, number));
        let all_data: Vec<Vec<u8>> = groups.iter().flat_map(|(_, data)| data.clone()).collect();
        if all_data.is_empty() {
            return None;
        }
        if answer.is_alias(key.1) {
            return Some(self.alias(name, &all_data));
        }
        let selected = |(draw, data): &Group| match draw {
            Draw::Weight | Draw::Sticky => 1,
            _ => data.len(),
        };
        match answer {
            // Only one group is selected. The first record shows which.
            Answer::Records(Draw::Weight | Draw::Sticky, _) => {
                let first = &self.records.first().expect("one group in the answer").rdata;
                let group = groups
                    .iter()
                    .find(|(_, data)| data.contains(first))
                    .expect("a group of ours");
                self.take(name, key.1, &group.1, selected(group));
            }
            _ => self.take(name, key.1, &all_data, groups.iter().map(selected).sum()),
        }
        Some(Next::End(0))
    }

    /// The groups that have records, without what sticky draws cannot give this client.
    fn for_network(&self, draw: Draw, mut groups: Vec<Group>) -> Vec<Group> {
        let client = self.subnet.unwrap_or(self.sender);
        let mut indexes: Vec<usize> = (0..groups.len())
            .filter(|&index| !groups[index].1.is_empty())
            .collect();
        if draw == Draw::Sticky {
            indexes = possible_winners(client, true, &indexes);
        }
        for (_, data) in groups.iter_mut().filter(|(draw, _)| *draw == Draw::Sticky) {
            let members: Vec<usize> = (0..data.len()).collect();
            let winners = possible_winners(client, false, &members);
            *data = winners.iter().map(|&winner| data[winner].clone()).collect();
        }
        indexes.iter().map(|&index| groups[index].clone()).collect()
    }

    /// A CNAME to one of these targets. The chain continues unless the query asks for the CNAME itself.
    fn alias(&mut self, name: &Labels, targets: &[Vec<u8>]) -> Next {
        let data = self.records.first().map(|record| record.rdata.clone());
        self.take(name, CNAME, targets, 1);
        let target = data
            .and_then(|data| uncompressed(&data, 0))
            .map(|(labels, _)| labels);
        match target {
            Some(target) if self.kind != CNAME => Next::On(lower(&target)),
            _ => Next::End(0),
        }
    }

    /// Checks the next `count` records, limited to the size of a response: they must have this name and type, and be
    /// in `allowed_data`.
    fn take(&mut self, name: &Labels, kind: u16, allowed_data: &[Vec<u8>], count: usize) {
        let count = count.min(MAX_RECORDS);
        assert!(self.records.len() >= count, "records are missing");
        let (taken, rest) = self.records.split_at(count);
        for record in taken {
            assert_eq!(record.owner.as_ref().map(lower).as_ref(), Some(name));
            assert_eq!((record.kind, record.class, record.ttl), (kind, 1, 60));
            assert!(allowed_data.contains(&record.rdata), "a record of another answer");
        }
        self.records = rest;
    }
}

/// Whether any answer of the name draws records by client network. That lengthens the scope of all its answers.
fn has_sticky_draw(key: &(Labels, u16), steered: &Steered) -> bool {
    steered.answers.iter().enumerate().any(|(number, answer)| {
        let groups = answer.groups(key, number);
        let mut with_records = groups.iter().filter(|(_, data)| !data.is_empty());
        with_records.any(|(draw, _)| *draw == Draw::Sticky || answer.draw() == Draw::Sticky)
    })
}

fn lower(name: &Labels) -> Labels {
    name.iter().map(|label| label.to_ascii_lowercase()).collect()
}
