//! The additional section of a response. It has the addresses of hosts that NS, MX and SRV records point to (RFC 1034
//! section 4.3.2, step 6), and the records of the targets of SVCB and HTTPS records (RFC 9460 section 4.1).

use crate::snapshot::Snapshot;
use crate::snapshot::records::Records;
use crate::snapshot::zone::Zone;
use crate::wire::name::{Name, is_within};
use crate::wire::response::{Owner, Response, Section};
use crate::wire::u16_at;
use crate::wire::{RECORD_HEAD_LENGTH, kind};

/// The longest chain of service aliases that is followed.
const MAX_ALIASES: usize = 4;

/// Records that are already in the response.
pub struct PlacedRecords<'w, 'n> {
    /// Their type.
    pub kind: u16,
    /// The records.
    pub records: &'w Records,
    /// The offset of the first record in the message, owner included.
    pub start: usize,
    /// Their owner name.
    pub name: &'n [u8],
    /// The offset of the owner name in the message.
    pub at: usize,
}

/// Adds addresses and service records of a zone to the additional section of a response.
pub struct AdditionalSection<'w, 'r, 'm> {
    snapshot: &'w Snapshot,
    zone: &'w Zone,
    response: &'r mut Response<'m>,
    /// The record sets that were added so far. Each set is included only once, even if several records point
    /// to its host (RFC 2181 section 5).
    added: Vec<&'w Records>,
}

impl<'w, 'r, 'm> AdditionalSection<'w, 'r, 'm> {
    /// Starts the additional section of `response`. Only records of `zone` are added.
    pub fn new(snapshot: &'w Snapshot, zone: &'w Zone, response: &'r mut Response<'m>) -> Self {
        Self {
            snapshot,
            zone,
            response,
            added: Vec::new(),
        }
    }

    /// Adds the records of the hosts that `set` points to. Does nothing for types that have no host name, such as A.
    ///
    /// For a delegation, `cut` is the name of the delegated zone. The addresses of name servers within that zone
    /// (glue) are required, because the delegation cannot be followed without them (RFC 9471).
    pub fn add(&mut self, set: &PlacedRecords<'w, '_>, cut: Option<&[u8]>) {
        // Where the host's name begins in the record's data: after the preference of MX, and after the
        // priority, weight and port of SRV.
        let name_offset = match set.kind {
            kind::NS => 0,
            kind::MX => 2,
            kind::SRV => 6,
            kind::SVCB | kind::HTTPS => {
                self.added.push(set.records);
                return self.add_services(set, MAX_ALIASES);
            }
            _ => return,
        };
        // Required addresses come first, so that optional addresses cannot use up their space.
        for is_required in [true, false] {
            for (_, target, at) in set.targets(name_offset) {
                let name = target.as_wire();
                let is_glue = cut.is_some_and(|cut| is_within(name, cut));
                if is_glue == is_required {
                    self.add_addresses(name, at, is_required);
                }
            }
        }
    }

    /// Adds the addresses of the targets of SVCB or HTTPS records, and follows aliases.
    fn add_services(&mut self, set: &PlacedRecords<'w, '_>, aliases_left: usize) {
        // The target follows the two bytes of the priority.
        for (record, target, at) in set.targets(2) {
            // Priority 0 marks an alias.
            let is_alias = u16_at(record, RECORD_HEAD_LENGTH) == Some(0);
            let (name, at) = match target.as_wire() {
                // `[0]` is the root. An alias to the root means that the service does not exist (RFC 9460
                // section 2.5.1). In other records the root stands for the owner (section 2.5.2).
                [0] if is_alias => continue,
                [0] => (set.name, set.at),
                name => (name, at),
            };
            if is_alias
                && aliases_left > 0
                && let Some((records, start)) = self.add_set(name, at, set.kind, false)
            {
                let next = PlacedRecords {
                    kind: set.kind,
                    records,
                    start,
                    name,
                    at,
                };
                self.add_services(&next, aliases_left - 1);
            }
            self.add_addresses(name, at, false);
        }
    }

    fn add_addresses(&mut self, name: &[u8], at: usize, is_required: bool) {
        for kind in [kind::A, kind::AAAA] {
            self.add_set(name, at, kind, is_required);
        }
    }

    /// Adds the records of this name and type. `at` is the offset of `name` in the message. Returns the records and
    /// their offset in the message, or `None` if nothing was added.
    fn add_set(
        &mut self,
        name: &[u8],
        at: usize,
        kind: u16,
        is_required: bool,
    ) -> Option<(&'w Records, usize)> {
        let records = self.zone.node(name)?.find(kind)?;
        if (!is_required && self.is_overridden(name, kind)) || self.is_added(records) {
            return None;
        }
        self.added.push(records);
        let owner = Owner::at(at, name);
        let start = if is_required {
            self.response.require(Section::Additional, owner, records.iter())
        } else {
            self.response.add(Section::Additional, owner, records.iter())
        };
        Some((records, start?))
    }

    /// Whether a query for this name and type gets other data than the zone's own records.
    fn is_overridden(&self, name: &[u8], kind: u16) -> bool {
        let answering_zone = self.snapshot.zone_for(name, kind);
        // Steered data depends on the client, so it would change the scope of this response.
        self.snapshot.is_steered(name, kind)
            || self.zone.dname_above(name).is_some()
            || answering_zone.is_some_and(|zone| zone.origin() != self.zone.origin())
    }

    fn is_added(&self, records: &Records) -> bool {
        self.added.iter().any(|added| std::ptr::eq(*added, records))
    }
}

impl PlacedRecords<'_, '_> {
    /// Each record, the name at `name_offset` in its data, and the offset of that name in the message.
    fn targets(&self, name_offset: usize) -> impl Iterator<Item = (&[u8], Name, usize)> {
        let owner_length = Owner::at(self.at, self.name).length();
        let mut at = self.start;
        self.records.iter().filter_map(move |record| {
            let name_at = at + owner_length + RECORD_HEAD_LENGTH + name_offset;
            at += owner_length + record.len();
            let (name, _) = Name::read(record, RECORD_HEAD_LENGTH + name_offset).ok()?;
            Some((record, name, name_at))
        })
    }
}
