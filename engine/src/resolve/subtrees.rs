//! Answers for names in a subtree that the zone has handed over: below a delegation, or below a DNAME.

use crate::additional::{AdditionalSection, PlacedRecords};
use crate::resolve::{NextName, Step, Walk};
use crate::snapshot::records::Records;
use crate::wire::name::Name;
use crate::wire::record::record_ttl;
use crate::wire::response::Section;
use crate::wire::{kind, rcode};

impl<'w> Walk<'w, '_> {
    /// Refers the client to the name servers of the delegated zone (RFC 1034 section 4.3.2, step 3b).
    pub(super) fn refer(&mut self, step: &Step<'w, '_>, cut: &[u8], servers: &'w Records) {
        if step.is_question() {
            self.resolution.authoritative = false;
        }
        self.count_unlisted_as(step, cut.len());
        let owner = step.owner_above(cut);
        let start = self.response.require(Section::Authority, owner, servers.iter());
        if let Some(start) = start {
            let placed = PlacedRecords {
                kind: kind::NS,
                records: servers,
                start,
                name: cut,
                at: step.offset_of(cut.len()),
            };
            AdditionalSection::new(self.snapshot, step.zone, self.response).add(&placed, Some(cut));
        }
    }

    /// Answers a name below a DNAME: with the DNAME, and with a CNAME that is made from it (RFC 6672 section 3).
    pub(super) fn redirect(&mut self, step: &Step<'w, '_>, owner: &[u8], dname: &'w Records) -> NextName {
        self.count_unlisted_as(step, owner.len());
        if !self.dnames.iter().any(|added| std::ptr::eq(*added, dname)) {
            self.dnames.push(dname);
            self.response
                .require(Section::Answer, step.owner_above(owner), dname.iter())?;
        }
        let (ttl, target) = dname.iter().next().and_then(ttl_and_rdata)?;
        let name = step.name.as_wire();
        let labels_below_owner = &name[..name.len() - owner.len()];
        let Some(target) = Name::joined(labels_below_owner, target) else {
            self.resolution.code = rcode::YXDOMAIN;
            return None;
        };
        let alias = Records::new(kind::CNAME, ttl, std::iter::once(target.as_wire())).ok()?;
        let start = self.response.require(Section::Answer, step.owner(), alias.iter());
        self.target(step, kind::CNAME, start)
    }
}

fn ttl_and_rdata(record: &[u8]) -> Option<(u32, &[u8])> {
    let (head, rdata) = record.split_first_chunk()?;
    Some((record_ttl(head), rdata))
}
