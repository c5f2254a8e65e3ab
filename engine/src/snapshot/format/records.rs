//! Reads zones and records. The data of a record is validated only for the types whose fields the engine reads.

use crate::dnssec::key::SigningKey;
use crate::error::Unreadable;
use crate::snapshot::format::reader::Reader;
use crate::snapshot::records::Records;
use crate::snapshot::zone::{RecordSet, Zone, ZoneNames};
use crate::wire::kind;
use crate::wire::name::Name;

impl Reader<'_> {
    pub(super) fn zone(&mut self) -> Result<Zone, Unreadable> {
        let origin = self.name()?;
        Zone::new(origin, self.zone_names()?)
    }

    pub(super) fn zone_names(&mut self) -> Result<ZoneNames<'_>, Unreadable> {
        let mut names = Vec::new();
        for _ in 0..self.u32()? {
            let name = self.name()?;
            let mut sets = Vec::new();
            for _ in 0..self.u16()? {
                sets.extend(self.record_set()?);
            }
            names.push((name, sets));
        }
        Ok(names)
    }

    pub(super) fn zone_keys(&mut self) -> Result<Box<[SigningKey]>, Unreadable> {
        let count = self.u8()?;
        let mut keys = Vec::new();
        for _ in 0..count {
            let tag = self.u16()?;
            let private = self.array()?;
            let public = self.array()?;
            keys.push(SigningKey::new(tag, &private, &public)?);
        }
        Ok(keys.into())
    }

    fn record_set(&mut self) -> Result<Option<RecordSet>, Unreadable> {
        let kind = self.u16()?;
        let ttl = self.ttl()?;
        let count = self.u16()?;
        let records = self.records(kind, ttl, count)?;
        Ok((count > 0).then_some(RecordSet { kind, records }))
    }

    pub(super) fn records(&mut self, kind: u16, ttl: u32, count: u16) -> Result<Records, Unreadable> {
        let mut rdatas = Vec::new();
        for _ in 0..count {
            rdatas.push(checked_rdata(kind, self.rdata()?)?);
        }
        Records::new(kind, ttl, rdatas.into_iter())
    }
}

/// Returns `rdata` if it is valid for this type. Types whose fields the engine never reads accept any data.
pub(super) fn checked_rdata(kind: u16, rdata: &[u8]) -> Result<&[u8], Unreadable> {
    // Whether the data from this offset on is exactly one name. In some types, numbers such as a priority
    // precede the name.
    let is_name_from = |at: usize| rdata.get(at..).is_some_and(|name| Name::from_wire(name).is_ok());
    let is_valid = match kind {
        kind::A => rdata.len() == 4,
        kind::AAAA => rdata.len() == 16,
        kind::CNAME | kind::DNAME | kind::NS => is_name_from(0),
        kind::MX => is_name_from(2),
        kind::SRV => is_name_from(6),
        kind::SVCB | kind::HTTPS => Name::read(rdata, 2).is_ok(),
        kind::SOA => is_soa(rdata),
        _ => true,
    };
    if is_valid {
        Ok(rdata)
    } else {
        Err(Unreadable::new(format!("invalid data for record type {kind}")))
    }
}

/// Whether the data has two names and five numbers of four bytes (RFC 1035 section 3.3.13).
fn is_soa(rdata: &[u8]) -> bool {
    let primary_server = Name::read(rdata, 0);
    let mailbox = primary_server.and_then(|(_, end)| Name::read(rdata, end));
    mailbox.is_ok_and(|(_, end)| rdata.len() == end + 20)
}
