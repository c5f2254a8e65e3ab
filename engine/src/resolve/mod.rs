//! Finds the records that answer a question: the algorithm of RFC 1034 section 4.3.2, with steered names.
//!
//! A steered name has precomputed answers, one of which is selected by the client's address. All other records are
//! those of the zone.
//!
//! | the name asked for | response |
//! |---|---|
//! | is in no zone of ours | REFUSED |
//! | is at or below a delegation (a zone cut) | the name servers of the other zone |
//! | is below a DNAME, or has a CNAME | this record, then the same search for its target |
//! | has records of the type | these records |
//! | has a steered CNAME in place of its addresses | this CNAME, then the same search for its target |
//! | exists, without such records | NODATA: no records, only the SOA record |
//! | does not exist | NXDOMAIN and the SOA record |

mod steered;
mod subtrees;

use crate::additional::{AdditionalSection, PlacedRecords};
use crate::client::ClientAddress;
use crate::snapshot::records::Records;
use crate::snapshot::zone::Zone;
use crate::snapshot::{NameData, Snapshot};
use crate::wire::name::{Name, parent};
use crate::wire::response::{Owner, Response, Section};
use crate::wire::{QUESTION_AT, RECORD_HEAD_LENGTH, kind, rcode};
use crate::worker::Worker;

/// The longest CNAME chain that is followed within our zones.
pub const MAX_CHAIN_LENGTH: usize = 16;

/// The result of `resolve` besides the records: what the header, the OPT record and the counters need.
#[derive(Debug, Clone, Copy)]
pub struct Resolution {
    /// The response code of the last name in the chain (RFC 6604).
    pub code: u8,
    /// The response gets the flag AA: the name of the question is answered from one of our zones.
    pub authoritative: bool,
    /// The prefix length for which the whole response is valid.
    pub scope: u8,
    /// Some of the records are steered.
    pub steered: bool,
    /// For rate limits, the response is counted under the name at this offset in the message. Names with the
    /// same answer count as one, so that a flood of invented names is limited too:
    ///
    /// - names that match a wildcard count as the name above the wildcard
    /// - names below a delegation or a DNAME count as the owner of that record
    /// - names with a negative answer count as the origin of the zone
    pub counts_as: u16,
    /// The name of the question exists without a wildcard, and is not below a delegation or DNAME. So it cannot be one
    /// of the random names of a flood.
    pub is_listed: bool,
    /// At least one name in the CNAME chain is in a zone with DNSSEC keys.
    pub signed: bool,
    /// The offset of the name for which a negative answer was given.
    pub denied_at: Option<u16>,
}

/// Adds the records that answer the question to `response`.
#[inline(always)]
pub fn resolve(
    snapshot: &Snapshot,
    name: &Name,
    kind: u16,
    client: ClientAddress,
    response: &mut Response<'_>,
    worker: &mut Worker,
) -> Resolution {
    let mut walk = Walk {
        snapshot,
        kind,
        client,
        response,
        worker,
        dnames: Vec::new(),
        resolution: Resolution {
            code: rcode::NOERROR,
            authoritative: true,
            scope: 0,
            steered: false,
            counts_as: QUESTION_AT as u16,
            is_listed: true,
            signed: false,
            denied_at: None,
        },
    };
    walk.follow(name);
    walk.resolution
}

/// A name in the chain: the name of the question, or the target of a CNAME.
struct Step<'s, 'n> {
    name: &'n Name,
    /// The offset of the name in the message.
    at: usize,
    zone: &'s Zone,
}

impl<'n> Step<'_, 'n> {
    fn owner(&self) -> Owner<'n> {
        Owner::at(self.at, self.name.as_wire())
    }

    /// The owner for records of `ancestor`, which is this step's name or a name above it. An ancestor is a suffix of
    /// the name, so a compression pointer can refer to it.
    fn owner_above<'a>(&self, ancestor: &'a [u8]) -> Owner<'a> {
        Owner::at(self.offset_of(ancestor.len()), ancestor)
    }

    /// The offset in the message of the ancestor that is `ancestor_length` bytes long.
    fn offset_of(&self, ancestor_length: usize) -> usize {
        self.at + self.name.as_wire().len() - ancestor_length
    }

    /// Whether this is the name of the question, and not the target of a CNAME.
    fn is_question(&self) -> bool {
        self.at == QUESTION_AT
    }
}

/// Where a CNAME chain continues: the offset of the CNAME's target in the message, or `None` at the end of the chain.
type NextName = Option<usize>;

/// The state while a question is resolved, from name to name along a CNAME chain.
struct Walk<'w, 'r> {
    snapshot: &'w Snapshot,
    kind: u16,
    client: ClientAddress,
    response: &'w mut Response<'r>,
    worker: &'w mut Worker,
    /// The DNAME records that are already in the answer section, so that none is added twice.
    dnames: Vec<&'w Records>,
    resolution: Resolution,
}

impl<'w> Walk<'w, '_> {
    /// Follows CNAMEs until there is an answer, the target is in no zone of ours, or a name is repeated.
    #[inline(always)]
    fn follow(&mut self, question_name: &Name) {
        let mut targets: Vec<Name> = Vec::new();
        let mut at = QUESTION_AT;
        for _ in 0..MAX_CHAIN_LENGTH {
            let name = targets.last().unwrap_or(question_name);
            let Some(zone) = self.snapshot.zone_for(name.as_wire(), self.kind) else {
                break;
            };
            self.resolution.signed |= !zone.keys().is_empty();
            let Some(target_at) = self.step(&Step { name, at, zone }) else {
                return;
            };
            let Ok((target, _)) = Name::read(self.response.bytes(), target_at) else {
                return;
            };
            let equals_target = |name: &Name| name.as_wire() == target.as_wire();
            if equals_target(question_name) || targets.iter().any(equals_target) {
                return;
            }
            targets.push(target);
            at = target_at;
        }
        // If no CNAME was followed, the loop ended because the name of the question is in none of our zones.
        if targets.is_empty() {
            self.resolution.code = rcode::REFUSED;
            self.resolution.authoritative = false;
        }
    }

    /// Adds the records of one name in the chain.
    #[inline(always)]
    fn step(&mut self, step: &Step<'w, '_>) -> NextName {
        let name = step.name.as_wire();
        // DS records belong to the parent zone, so a zone cut at the name itself does not apply to them.
        let lowest_possible_cut = match self.kind {
            kind::DS => parent(name).unwrap_or(name),
            _ => name,
        };
        if let Some((cut, servers)) = step.zone.cut_above(lowest_possible_cut) {
            self.refer(step, cut, servers);
            return None;
        }
        if let Some((owner, dname)) = step.zone.dname_above(name) {
            return self.redirect(step, owner, dname);
        }
        if let Some(steered) = self.snapshot.steered_without_cname(name, self.kind)
            && let Some(next) = self.answer_steered(step, steered)
        {
            return next;
        }
        let Some(data) = self.snapshot.find(step.zone, name) else {
            self.deny_name(step);
            return None;
        };
        if let Some(encloser_length) = data.wildcard_of {
            self.count_unlisted_as(step, encloser_length);
        }
        match self.answer_alias(step, data) {
            Some(next) => next,
            None if self.kind == kind::ANY => self.answer_any(step, data),
            None => self.answer(step, data),
        }
    }

    /// Answers for a name that has no data: with NXDOMAIN, unless a zone of ours is at or below the name.
    fn deny_name(&mut self, step: &Step<'w, '_>) {
        // The origin of a zone of ours exists even if this zone does not delegate it, and so do the names
        // above that origin. NXDOMAIN for one of them would deny all names below it (RFC 8020).
        if !self.snapshot.hosts_at_or_below(step.name.as_wire()) {
            self.resolution.code = rcode::NXDOMAIN;
            if step.is_question() {
                self.resolution.is_listed = false;
            }
        }
        self.deny(step);
    }

    /// Sets the name under which the query is counted for rate limits: the ancestor with this length. Does
    /// nothing for the target of a CNAME.
    fn count_as(&mut self, step: &Step<'w, '_>, ancestor_length: usize) {
        if step.is_question() {
            self.resolution.counts_as = step.offset_of(ancestor_length) as u16;
        }
    }

    /// Like `count_as`, and also notes that the name of the question may be invented, because the zone does
    /// not list it.
    fn count_unlisted_as(&mut self, step: &Step<'w, '_>, ancestor_length: usize) {
        if step.is_question() {
            self.resolution.is_listed = false;
        }
        self.count_as(step, ancestor_length);
    }

    /// Answers with records of the requested type, else with a CNAME, else with NODATA.
    fn answer(&mut self, step: &Step<'w, '_>, data: NameData<'w>) -> NextName {
        let kind = self.kind;
        let steered_node = data.steered.filter(|_| kind != kind::CNAME);
        if let Some(steered) = steered_node.and_then(|node| node.find(kind))
            && let Some(next) = self.answer_steered(step, steered)
        {
            return next;
        }
        if let Some(node) = data.zone_node {
            if let Some(records) = node.find(kind) {
                return self.answer_fixed(step, kind, records);
            }
            let cname = node.find(kind::CNAME);
            if let Some(cname) = cname.filter(|_| !kind::coexists_with_cname(kind)) {
                return self.answer_fixed(step, kind::CNAME, cname);
            }
        }
        if let Some(next) = self.answer_alias_of_addresses(step, data) {
            return next;
        }
        self.deny(step);
        None
    }

    /// Answers a query of type ANY. One record set of the name is enough (RFC 8482 section 4.1).
    fn answer_any(&mut self, step: &Step<'w, '_>, data: NameData<'w>) -> NextName {
        let all_steered = data.steered.into_iter().flat_map(|node| node.iter());
        let mut denied_kinds = Vec::new();
        for steered in all_steered.filter(|steered| steered.kind() != kind::CNAME) {
            if self.is_denied(steered) {
                denied_kinds.push(steered.kind());
            } else if self.answer_steered(step, steered).is_some() {
                return None;
            }
        }
        match data.zone_node.and_then(|node| node.any_but(&denied_kinds)) {
            Some(set) => self.answer_fixed(step, set.kind, &set.records),
            None => {
                self.deny(step);
                None
            }
        }
    }

    /// Answers with fixed records of the zone, and adds the addresses of the hosts that they name.
    fn answer_fixed(&mut self, step: &Step<'w, '_>, kind: u16, records: &'w Records) -> NextName {
        let start = self
            .response
            .require(Section::Answer, step.owner(), records.iter());
        if let Some(start) = start {
            let placed = PlacedRecords {
                kind,
                records,
                start,
                name: step.name.as_wire(),
                at: step.at,
            };
            AdditionalSection::new(self.snapshot, step.zone, self.response).add(&placed, None);
        }
        self.target(step, kind, start)
    }

    /// Where the chain continues after a record of type `kind` was written at the offset `start`. It continues only
    /// after a CNAME, and only if the query is not of type CNAME or ANY.
    fn target(&self, step: &Step<'w, '_>, kind: u16, start: Option<usize>) -> NextName {
        let is_followed = kind == kind::CNAME && self.kind != kind::CNAME && self.kind != kind::ANY;
        if !is_followed {
            return None;
        }
        Some(start? + step.owner().length() + RECORD_HEAD_LENGTH)
    }

    /// Gives a negative answer: adds the SOA record, whose TTL says how long the answer may be cached
    /// (RFC 2308).
    fn deny(&mut self, step: &Step<'w, '_>) {
        let is_missing = self.resolution.code == rcode::NXDOMAIN;
        match self
            .snapshot
            .max_negative_ttl(step.zone, step.name.as_wire(), is_missing)
        {
            Some(ttl) => self.deny_briefly(step, ttl),
            None => self.deny_with(step, step.zone.soa_for_negatives().iter()),
        }
    }

    /// Gives a negative answer that may be cached for at most `ttl` seconds, because the name has records again as soon
    /// as an address is available.
    fn deny_briefly(&mut self, step: &Step<'w, '_>, ttl: u32) {
        let soa: Vec<Vec<u8>> = step.zone.soa_for_negatives().with_max_ttl(ttl).collect();
        self.deny_with(step, soa.iter().map(Vec::as_slice));
    }

    #[inline(always)]
    fn deny_with<'s>(&mut self, step: &Step<'w, '_>, soa: impl Iterator<Item = &'s [u8]>) {
        let origin = step.zone.origin();
        self.count_as(step, origin.len());
        self.resolution.denied_at = Some(step.at as u16);
        self.response
            .require(Section::Authority, step.owner_above(origin), soa);
    }
}
