//! Steered names: those whose answer depends on the client's address.
//!
//! Each steered name has a list of answers, and a plan with the index of the answer for every address. All names above a
//! steered name exist too, without records (RFC 4592 section 2.2.2).

use std::sync::Arc;

use smallvec::SmallVec;

use crate::client::ClientAddress;
use crate::dnstap::message::TextField;
use crate::error::Unreadable;
use crate::ip::Ip;
use crate::name_counters::{CounterRange, NameCounters};
use crate::plan::{Match, Plan};
use crate::range_index::Candidates;
use crate::refusal::Refusal;
use crate::snapshot::answer::Answer;
use crate::snapshot::name_hash::NameHash;
use crate::snapshot::names::{Entry, Names};
use crate::snapshot::precomputed::{Precomputed, Selected};
use crate::snapshot::sticky::network_prefix_length;
use crate::snapshot::zones::{CachedCheck, Zones};
use crate::wire::kind;
use crate::wire::name::parent;
use crate::wire::record::PrecomputedRecords;

/// The largest number of steered records in a response.
pub const MAX_STEERED_RECORDS: usize = 50;

/// A name and type whose answer depends on the client.
#[derive(Debug, Clone)]
pub struct Steered {
    plan: Arc<Plan>,
    /// The index of its first counter.
    first_counter: u32,
    /// Caches whether a delegation, a DNAME or DNSSEC changes the answer.
    unaffected_by_zones: CachedCheck,
    answers: Precomputed,
}

impl Steered {
    /// Combines a plan with its answers. Fails if the plan refers to an answer that is missing, or if the record type
    /// cannot be queried. Counters are assigned later, with `set_counters`.
    pub fn new(plan: Arc<Plan>, answers: Precomputed) -> Result<Self, Unreadable> {
        let kind = answers.kind();
        if Refusal::of_kind(kind).is_some() {
            return Err(Unreadable::new(format!(
                "a name is steered for type {kind}, which cannot be queried"
            )));
        }
        if usize::from(plan.highest_answer) >= answers.count() {
            return Err(Unreadable::new("a plan refers to an answer that does not exist"));
        }
        Ok(Self {
            plan,
            first_counter: CounterRange::NONE.first,
            unaffected_by_zones: CachedCheck::default(),
            answers,
        })
    }

    /// The same answers with another plan. The counters of its lines are assigned later.
    pub fn with_plan(&self, plan: Arc<Plan>) -> Result<Self, Unreadable> {
        Self::new(plan, self.answers.clone())
    }

    /// The record type that it answers for.
    #[inline(always)]
    pub fn kind(&self) -> u16 {
        self.answers.kind()
    }

    /// Narrows down where `address` is in the plan. Prefetches that part, and the counter.
    #[inline(always)]
    pub fn candidates(&self, address: Ip, counters: &NameCounters) -> Candidates {
        counters.prefetch(self.first_counter);
        self.plan.candidates(address)
    }

    /// The answer for `address`, its line and its scope.
    #[inline(always)]
    pub fn find(&self, address: Ip) -> Match {
        self.plan.find(address)
    }

    /// The answer for a client. The client subnet decides, or the source address if the subnet is missing or
    /// private.
    #[inline(always)]
    pub fn find_for_client(&self, client: ClientAddress) -> Match {
        match client.subnet.map(|subnet| self.plan.find(subnet)) {
            None => self.plan.find(client.sender),
            Some(matched) if !matched.is_private => matched,
            // The client subnet is private, so the source address selects the answer. The scope stays the
            // subnet's, because the answer is valid for that whole private network.
            Some(Match { scope, .. }) => Match {
                scope,
                ..self.plan.find(client.sender)
            },
        }
    }

    /// The answer for `address`, its line and its scope, if the `candidates` are already known.
    #[inline(always)]
    pub fn find_among(&self, address: Ip, candidates: Candidates) -> Match {
        self.plan.find_among(address, candidates)
    }

    /// Whether the matched answer has no records. The name is then treated as not steered for this client.
    pub fn is_empty(&self, matched: Match) -> bool {
        self.answers.is_empty(matched.answer)
    }

    /// Whether some clients always get a CNAME in place of the steered type: they are served by a pool of
    /// domain names.
    pub fn has_alias(&self) -> bool {
        self.answers.has_alias()
    }

    /// The scope of the matched answer for the client with this address. If the answers of the name are valid
    /// for one client network only, the scope is at least the prefix length of that network.
    #[inline(always)]
    pub fn scope(&self, matched: Match, address: Ip) -> u8 {
        if self.answers.is_by_network() {
            matched.scope.max(network_prefix_length(address))
        } else {
            matched.scope
        }
    }

    /// Whether this client always gets a CNAME in place of the steered type.
    pub fn is_alias(&self, matched: Match) -> bool {
        self.answers.is_alias(matched.answer)
    }

    /// Whether zone data cannot change the answer; see `Snapshot::is_unaffected_by_zones`.
    #[inline(always)]
    pub fn is_unaffected_by_zones<'q>(
        &self,
        zones: &Zones,
        question: impl FnOnce() -> (&'q [u8], bool),
    ) -> bool {
        self.unaffected_by_zones.holds(zones, |cached_effect| {
            let (name, dnssec_ok) = question();
            let effect = cached_effect.unwrap_or_else(|| zones.effect_on(name, self.kind()));
            (effect, dnssec_ok)
        })
    }

    /// The index of the counter for the matched line.
    pub fn counter_of(&self, matched: Match) -> u32 {
        self.first_counter + u32::from(matched.line)
    }

    /// Selects the records of the matched answer for the client with this address. `rotation` is the number
    /// of earlier queries.
    pub fn select(&self, matched: Match, address: Ip, rotation: u64) -> Selected<'_> {
        self.answers
            .select(matched.answer, address, rotation, self.max_records())
    }

    /// The records of the matched answer for the client with this address, before rotation. Returns `None` if they
    /// cannot simply be copied. The steered type must not be CNAME, because this function does not limit the
    /// records to the one CNAME that a name may have.
    #[inline(always)]
    pub fn precomputed(&self, matched: Match, address: Ip) -> Option<PrecomputedRecords<'_>> {
        self.answers.records(matched.answer, address, MAX_STEERED_RECORDS)
    }

    /// The matched answer, if its records have to be selected for each query; see `Precomputed::drawn`.
    pub fn drawn(&self, matched: Match) -> Option<&Answer> {
        self.answers.drawn(matched.answer)
    }

    /// The largest number of records in a response. A name has only one CNAME (RFC 2181 section 10.1).
    pub fn max_records(&self) -> usize {
        match self.kind() {
            kind::CNAME => 1,
            _ => MAX_STEERED_RECORDS,
        }
    }

    /// The code of the line.
    pub fn line_of(&self, matched: Match) -> Option<&str> {
        self.lines().get(usize::from(matched.line)).map(AsRef::as_ref)
    }

    /// The line, encoded for dnstap.
    #[inline(always)]
    pub fn dnstap_line(&self, matched: Match) -> &TextField {
        &self.plan.dnstap_lines[usize::from(matched.line)]
    }

    /// Codes of the lines that queries are counted under.
    pub fn lines(&self) -> &[Box<str>] {
        &self.plan.lines
    }

    /// The plan.
    pub fn plan(&self) -> Arc<Plan> {
        Arc::clone(&self.plan)
    }

    /// Its counters, one for each line.
    pub fn counters(&self) -> CounterRange {
        CounterRange::new(self.first_counter, self.lines().len() as u32)
    }

    /// Its answers, whose records have counters of their own.
    #[inline(always)]
    pub fn answers(&self) -> &Precomputed {
        &self.answers
    }

    /// Assigns the counters of the records.
    pub fn set_record_counters(&mut self, range: CounterRange) {
        self.answers.set_counters(range);
    }

    /// Assigns the counters of the lines.
    pub fn set_counters(&mut self, range: CounterRange) {
        self.first_counter = range.first;
    }
}

/// A steered name, or a name above one.
#[derive(Debug, Clone, Default)]
#[repr(C)]
pub struct SteeredNode {
    /// One of the entries is a CNAME. This field comes first, so that it is in the first cache line.
    is_alias: bool,
    /// The number of nodes directly below this one.
    children: u32,
    entries: SmallVec<Steered, 1>,
}

impl SteeredNode {
    /// The data for this type.
    pub fn find(&self, kind: u16) -> Option<&Steered> {
        self.entries.iter().find(|steered| steered.kind() == kind)
    }

    /// The data for this type, unless there is a CNAME.
    #[inline(always)]
    pub fn find_without_cname(&self, kind: u16) -> Option<&Steered> {
        match self.entries.as_slice() {
            _ if self.is_alias => None,
            [only] => Some(only).filter(|only| only.kind() == kind),
            _ => self.find(kind),
        }
    }

    /// The data of all types, in ascending order of type.
    pub fn iter(&self) -> impl Iterator<Item = &Steered> {
        self.entries.iter()
    }

    fn replace(&mut self, kind: u16, replacement: Option<Steered>) {
        self.entries.retain(|steered| steered.kind() != kind);
        self.entries.extend(replacement);
        self.entries.sort_unstable_by_key(|steered| steered.kind());
        self.is_alias = self.find(kind::CNAME).is_some();
    }
}

/// All steered names of a snapshot.
#[derive(Debug, Clone, Default)]
pub struct SteeredNames {
    names: Names<SteeredNode>,
}

impl SteeredNames {
    /// The node of `name`. It has no entries if the name exists only because steered names are below it.
    pub fn get(&self, name: &[u8]) -> Option<&SteeredNode> {
        self.names.get(name)
    }

    /// All nodes with their names, in no order.
    pub fn iter(&self) -> impl Iterator<Item = (&[u8], &SteeredNode)> {
        self.names.iter()
    }

    /// The node of `name`, if the hash of the name and its probable entry are known.
    #[inline(always)]
    pub fn get_from<'n>(
        &'n self,
        entry: &'n Entry<SteeredNode>,
        hash: NameHash,
        name: &[u8],
    ) -> Option<&'n SteeredNode> {
        self.names.get_from(entry, hash, name)
    }

    /// See `Snapshot::prefetch_bucket`.
    #[inline(always)]
    pub fn prefetch_bucket(&self, hash: NameHash) {
        self.names.prefetch_bucket(hash);
    }

    /// See `Snapshot::probable_entry`.
    #[inline(always)]
    pub fn probable_entry(&self, hash: NameHash) -> Option<&Entry<SteeredNode>> {
        self.names.probable_entry(hash)
    }

    /// Adds or replaces the data for its type.
    pub fn put(&mut self, name: &[u8], steered: Steered) {
        if let Some(node) = self.names.get_mut(name) {
            node.replace(steered.kind(), Some(steered));
            return;
        }
        self.count_child(name);
        let mut node = SteeredNode::default();
        node.replace(steered.kind(), Some(steered));
        self.names.put(name, node);
    }

    /// Removes the data for this type.
    pub fn remove(&mut self, name: &[u8], kind: u16) {
        if let Some(mut node) = self.names.get(name).cloned() {
            node.replace(kind, None);
            self.keep_or_prune(name, node);
        }
    }

    /// Counts the new name `name` as a child of its parent. Missing ancestors are created, each with one child.
    fn count_child(&mut self, name: &[u8]) {
        let mut current = name;
        while let Some(above) = parent(current) {
            if let Some(node) = self.names.get_mut(above) {
                node.children += 1;
                return;
            }
            let node = SteeredNode {
                children: 1,
                ..SteeredNode::default()
            };
            self.names.put(above, node);
            current = above;
        }
    }

    /// Stores the changed node of `name`. An empty node with nothing below it is removed instead, and so are
    /// the nodes above it that become unused.
    fn keep_or_prune(&mut self, name: &[u8], mut node: SteeredNode) {
        let mut current = name;
        while node.entries.is_empty() && node.children == 0 {
            self.names.remove(current);
            let Some(above) = parent(current) else { return };
            let Some(node_above) = self.names.get(above) else {
                return;
            };
            node = node_above.clone();
            node.children = node.children.saturating_sub(1);
            current = above;
        }
        self.names.put(current, node);
    }

    /// The number of names, including those above steered ones.
    pub fn count(&self) -> usize {
        self.names.count()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client_classes::ClientClasses;
    use crate::plan::{Plan, PlanInput};
    use crate::snapshot::draw::Draw;
    use crate::snapshot::precomputed::Builder;
    use crate::wire::kind;

    const ABC: &[u8] = b"\x01a\x01b\x01c\x00";

    fn steered(kind: u16) -> Steered {
        let plan =
            Arc::new(Plan::new(&ClientClasses::default(), &PlanInput::of_answers([0].into())).unwrap());
        let mut answers = Builder::default();
        answers.add(Answer::new(Draw::All, [].into()));
        Steered::new(plan, answers.take(kind)).unwrap()
    }

    #[test]
    fn types_that_cannot_be_queried_cannot_be_steered() {
        let plan = steered(kind::A).plan();
        for kind in [0, kind::OPT, kind::NXNAME, 200, kind::AXFR] {
            let mut answers = Builder::default();
            answers.add(Answer::new(Draw::All, [].into()));
            let result = Steered::new(Arc::clone(&plan), answers.take(kind));
            assert!(result.is_err(), "{kind}");
        }
    }

    #[test]
    fn the_names_above_a_steered_one_exist() {
        let mut names = SteeredNames::default();
        names.put(ABC, steered(kind::A));
        assert!(names.get(b"\x01b\x01c\x00").unwrap().find(kind::A).is_none());
        assert_eq!(names.count(), 4);
    }

    #[test]
    fn removing_all_names_leaves_nothing() {
        let mut names = SteeredNames::default();
        for name in [ABC, b"\x01x\x01b\x01c\x00"] {
            names.put(name, steered(kind::A));
        }
        for name in [ABC, b"\x01x\x01b\x01c\x00"] {
            names.remove(name, kind::A);
        }
        assert_eq!(names.count(), 0);
    }

    #[test]
    fn removing_a_name_removes_unused_names_above_it() {
        let mut names = SteeredNames::default();
        names.put(ABC, steered(kind::A));
        names.put(ABC, steered(kind::AAAA));
        names.put(b"\x01b\x01c\x00", steered(kind::A));
        names.remove(ABC, kind::A);
        assert!(names.get(ABC).unwrap().find(kind::AAAA).is_some());
        names.remove(ABC, kind::AAAA);
        assert_eq!(names.count(), 3);
        names.remove(b"\x01b\x01c\x00", kind::A);
        names.remove(b"\x01x\x00", kind::A);
        assert_eq!(names.count(), 0);
    }
}
