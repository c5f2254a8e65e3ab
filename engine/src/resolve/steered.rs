//! Answers from a steered name: the records that are selected for the client, or a CNAME in their place.

use crate::name_counters::{AnswerCounters, NameCounters};
use crate::resolve::{NextName, Step, Walk};
use crate::snapshot::NameData;
use crate::snapshot::answer::{Answer, Negative};
use crate::snapshot::precomputed::Selected;
use crate::snapshot::steered::Steered;
use crate::snapshot::sticky::ClientNetwork;
use crate::wire::response::Section;
use crate::wire::{kind, rcode};

impl<'w> Walk<'w, '_> {
    /// Answers with the records that are selected for this client. Returns:
    ///
    /// - `None` if there are no such records; the caller then treats the name as not steered
    /// - `Some(None)` if the answer is complete
    /// - `Some(Some(offset))` if the answer is a CNAME whose target has to be followed
    #[inline(always)]
    pub(super) fn answer_steered(&mut self, step: &Step<'w, '_>, steered: &Steered) -> Option<NextName> {
        let matched = steered.find_for_client(self.client);
        if steered.is_empty(matched) {
            self.resolution.scope = self.resolution.scope.max(matched.scope);
            return None;
        }
        let address = self.client.subnet_or_sender();
        self.resolution.scope = self.resolution.scope.max(steered.scope(matched, address));
        self.worker.sampler.set_line(|| steered.line_of(matched));
        if let Some(tap) = &mut self.worker.tap {
            tap.set_line(steered.dnstap_line(matched));
        }
        let line = steered.counter_of(matched);
        let rotation = self.worker.counts.by_name.count(line);
        let (start, is_cname, record) = match steered.select(matched, address, rotation) {
            Selected::Nothing => return None,
            Selected::Copy(records) => {
                let start = self.response.require_precomputed(step.owner(), records);
                (start, false, records.first_number())
            }
            Selected::Draw(answer) => {
                if let Some(negative) = answer.negative() {
                    let record = NameCounters::END;
                    self.worker.note_answer(AnswerCounters { line, record });
                    self.answer_negative(step, negative);
                    return Some(None);
                }
                let rng = &mut self.worker.rng;
                let selection = answer.select(rotation as u32, ClientNetwork::of(address), rng)?;
                let max_records = if selection.cname { 1 } else { steered.max_records() };
                let mut first_index = None;
                let records = selection.records(max_records, rng, &mut first_index);
                let start = self.response.require(Section::Answer, step.owner(), records);
                let record = first_index.map(|index| steered.answers().counter_of(index));
                (start, selection.cname, record.unwrap_or(NameCounters::END))
            }
        };
        self.worker.note_answer(AnswerCounters { line, record });
        self.resolution.steered |= start.is_some();
        let kind = if is_cname { kind::CNAME } else { steered.kind() };
        Some(self.target(step, kind, start))
    }

    /// Answers with the name's steered CNAME, if it has one. Like any CNAME, it answers queries of every type, and
    /// hides the zone's own records of that name.
    pub(super) fn answer_alias(&mut self, step: &Step<'w, '_>, data: NameData<'w>) -> Option<NextName> {
        let alias = data.steered?.find(kind::CNAME)?;
        if !self.may_answer_with_cname(step, data) {
            return None;
        }
        self.answer_steered(step, alias)
    }

    /// Answers a query of another type, such as MX, with the CNAME that this client gets in place of addresses. A name
    /// is an alias for all types or for none (RFC 1034 section 3.6.2). If MX got NODATA while A got a CNAME, the result
    /// at a resolver would depend on which type was queried first.
    ///
    /// This does not apply if only a share of the client's address queries get a CNAME. Resolvers would cache the CNAME
    /// from queries of other types too, and so increase that share.
    pub(super) fn answer_alias_of_addresses(
        &mut self,
        step: &Step<'w, '_>,
        data: NameData<'w>,
    ) -> Option<NextName> {
        for steered in data.steered?.iter().filter(|steered| steered.has_alias()) {
            if !self.may_answer_with_cname(step, data) {
                return None;
            }
            let matched = steered.find_for_client(self.client);
            self.resolution.scope = self.resolution.scope.max(matched.scope);
            if steered.is_alias(matched) {
                return self.answer_steered(step, steered);
            }
        }
        None
    }

    /// Whether a steered CNAME may answer at this name. A zone's apex and zone cuts keep their records:
    /// without them the zone could not be found (RFC 1912 section 2.4).
    fn may_answer_with_cname(&self, step: &Step<'w, '_>, data: NameData<'w>) -> bool {
        let is_cut = data.zone_node.is_some_and(|node| node.find(kind::NS).is_some());
        !is_cut && !self.snapshot.hosts(step.name.as_wire()) && !kind::coexists_with_cname(self.kind)
    }

    /// Whether this client gets NODATA for the type of `steered`. The response depends on the result, so this also
    /// narrows its scope to the clients with the same answer.
    pub(super) fn is_denied(&mut self, steered: &Steered) -> bool {
        let matched = steered.find_for_client(self.client);
        self.resolution.scope = self.resolution.scope.max(matched.scope);
        let negative = steered.drawn(matched).and_then(Answer::negative);
        matches!(negative, Some(Negative::NoData { .. }))
    }

    #[cold]
    fn answer_negative(&mut self, step: &Step<'w, '_>, negative: Negative) {
        match negative {
            Negative::Failure => self.fail(step),
            Negative::NoData { ttl } => self.deny_briefly(step, ttl),
        }
    }

    /// Answers with SERVFAIL. The CNAMEs that led to this name stay in the response (RFC 6604 section 3).
    fn fail(&mut self, step: &Step<'w, '_>) {
        self.resolution.code = rcode::SERVFAIL;
        if step.is_question() {
            self.resolution.authoritative = false;
        }
    }
}
