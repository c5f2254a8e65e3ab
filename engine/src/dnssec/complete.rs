//! Completes a response for a client that validates DNSSEC. It adds signatures to all record sets that our zones are
//! authoritative for, and proofs that a name or a type does not exist.
//!
//! Records from a wildcard are signed with the queried name, as if that name existed, so they need no such proof.

use std::borrow::Cow;
use std::ops::Range;

use crate::client::Transport;
use crate::dnssec::denial::{NO_NAME, nsec, types_at};
use crate::dnssec::record_sets::{RecordSet, read};
use crate::dnssec::rrsig::{SignedData, record_length};
use crate::dnssec::signatures::Purpose;
use crate::resolve::Resolution;
use crate::snapshot::Snapshot;
use crate::snapshot::zone::Zone;
use crate::wire::name::{Name, is_within};
use crate::wire::response::{Owner, Response, Section};
use crate::wire::{kind, rcode};
use crate::worker::Worker;

/// The properties of the query that decide how its response is completed.
#[derive(Debug, Clone, Copy)]
pub struct Request {
    /// The type in the question.
    pub kind: u16,
    /// The offset after the question.
    pub question_end: usize,
    /// The client wants signatures and proofs (the flag DO). Without the flag, it gets NSEC or RRSIG records only if
    /// the question has that type.
    pub dnssec_ok: bool,
    /// The client accepts NXDOMAIN with a compact proof (the flag CO of RFC 9824 section 5.1).
    pub compact_ok: bool,
    /// The transport of the query. Only over UDP can a response be truncated to avoid making a signature.
    pub transport: Transport,
}

/// Whether the query asks for the NSEC or RRSIG record of an existing name. `resolve` finds no such records, because
/// they are made here. A query for these types needs no flag DO (RFC 3225 section 3).
pub fn asks_for_proof(kind: u16, resolution: &Resolution) -> bool {
    matches!(kind, kind::NSEC | kind::RRSIG)
        && resolution.code == rcode::NOERROR
        && resolution.denied_at.is_some()
}

/// Writes the response again, with signatures and proofs. If it becomes too large, it is truncated.
pub fn complete(
    snapshot: &Snapshot,
    request: Request,
    resolution: &mut Resolution,
    response: &mut Response<'_>,
    worker: &mut Worker,
) {
    let (unsigned, counts) = response.take_records(request.question_end);
    if response.truncated() {
        return;
    }
    let sets = read(&unsigned, counts, request.question_end);
    let mut parts: Vec<Part<'_>> = sets.into_iter().map(|set| Part::new(snapshot, set)).collect();
    prove(snapshot, request, resolution, &unsigned, &mut parts);
    if !request.dnssec_ok {
        for part in parts.iter_mut().filter(|part| !part.is_hidden) {
            part.signer = None;
        }
    }
    // The sort is stable, so the record sets within a section keep their order.
    parts.sort_by_key(|part| part.set.section as usize);
    let needed_parts = parts.iter().filter(|part| part.is_needed);
    let needed_length: usize = needed_parts.map(Part::length).sum();
    let fits = needed_length <= response.spare();
    if !fits || !write(snapshot, request, &parts, response, worker) {
        response.take_records(request.question_end);
        response.truncate();
    }
}

/// A record set of the response.
struct Part<'a> {
    set: RecordSet<'a>,
    /// The zone whose keys sign the record set; `None` if it is sent without signatures.
    signer: Option<&'a Zone>,
    /// If the record set does not fit, the response must be truncated.
    is_needed: bool,
    /// The records are left out, and only their signatures are sent. This answers a query of type RRSIG.
    is_hidden: bool,
}

impl<'a> Part<'a> {
    fn new(snapshot: &'a Snapshot, set: RecordSet<'a>) -> Self {
        let owner = set.owner.as_wire();
        let zone = snapshot.zone_for(owner, set.kind());
        let is_signed = match (set.section, set.kind()) {
            // The NS records of a delegation belong to the delegated zone. No other NS records are in this section.
            (Section::Authority, kind::NS) => false,
            // Addresses below a delegation belong to the delegated zone too.
            (Section::Additional, _) => zone.is_some_and(|zone| zone.cut_above(owner).is_none()),
            // A CNAME that was made from a DNAME is proven by the DNAME (RFC 6672 section 5.3.1).
            (_, kind::CNAME) => zone.is_some_and(|zone| zone.dname_above(owner).is_none()),
            _ => true,
        };
        Self {
            signer: zone.filter(|zone| is_signed && !zone.keys().is_empty()),
            is_needed: set.section != Section::Additional,
            is_hidden: false,
            set,
        }
    }

    /// A new record set, which was not in the unsigned response.
    fn added(
        section: Section,
        owner: Name,
        owner_at: usize,
        records: Vec<Cow<'a, [u8]>>,
        signer: &'a Zone,
    ) -> Self {
        Self {
            set: RecordSet {
                section,
                owner,
                owner_at,
                range: 0..0,
                records,
            },
            signer: Some(signer),
            is_needed: true,
            is_hidden: false,
        }
    }

    /// The length of the records and their signatures in bytes, if the owner name is a pointer (2 bytes).
    fn length(&self) -> usize {
        let records_length: usize = if self.is_hidden {
            0
        } else {
            self.set.records.iter().map(|record| 2 + record.len()).sum()
        };
        records_length + self.signatures_length()
    }

    /// The length of the signatures in bytes, if the owner name is a pointer (2 bytes).
    fn signatures_length(&self) -> usize {
        let length_for_zone = |zone: &Zone| zone.keys().len() * (2 + record_length(zone.origin()));
        self.signer.map_or(0, length_for_zone)
    }
}

/// Adds an NSEC record to a negative answer. To a delegation, adds its DS records or the proof that it has no
/// DS records.
fn prove<'a>(
    snapshot: &'a Snapshot,
    request: Request,
    resolution: &mut Resolution,
    unsigned: &[u8],
    parts: &mut Vec<Part<'a>>,
) {
    // The authority section has the NS records of a delegation, or the SOA record of a negative answer.
    let Some(authority_index) = parts
        .iter()
        .position(|part| part.set.section == Section::Authority)
    else {
        return;
    };
    if parts[authority_index].set.kind() == kind::NS {
        let cut = parts[authority_index].set.owner;
        let cut_at = parts[authority_index].set.owner_at;
        require_glue(cut.as_wire(), parts);
        parts.extend(ds_or_denial(snapshot, cut, cut_at));
        return;
    }
    let (Some(zone), Some(name_at)) = (parts[authority_index].signer, resolution.denied_at) else {
        return;
    };
    let Ok((name, _)) = Name::read(unsigned, usize::from(name_at)) else {
        return;
    };
    let types = match resolution.code {
        rcode::NXDOMAIN => NO_NAME.to_vec(),
        _ => types_at(snapshot, zone, name.as_wire(), request.kind),
    };
    // The NSEC record has the queried name as its owner, so the name appears to exist. Only clients with the flag CO
    // accept NXDOMAIN together with such a record. All others get NOERROR.
    if !request.compact_ok {
        resolution.code = rcode::NOERROR;
    }
    let soa = parts[authority_index].set.records.first();
    let record = soa.and_then(|soa| nsec(soa, name.as_wire(), &types));
    let mut section = Section::Authority;
    if asks_for_proof(request.kind, resolution) {
        parts.remove(authority_index);
        section = Section::Answer;
    }
    if let Some(record) = record {
        let mut proof = Part::added(section, name, usize::from(name_at), vec![record.into()], zone);
        proof.is_hidden = section == Section::Answer && request.kind == kind::RRSIG;
        parts.push(proof);
    }
}

/// Marks the glue as required, because the delegation cannot be followed without it (RFC 9471). Glue is the
/// addresses of name servers whose names are within the delegated zone `cut`. It is not signed even if we
/// host the delegated zone too, because that zone's own records may differ.
fn require_glue(cut: &[u8], parts: &mut [Part<'_>]) {
    for part in parts {
        if part.set.section == Section::Additional && is_within(part.set.owner.as_wire(), cut) {
            part.is_needed = true;
            part.signer = None;
        }
    }
}

/// The DS records of a delegation from a signed zone, or the proof that it has none.
fn ds_or_denial(snapshot: &Snapshot, owner: Name, owner_at: usize) -> Option<Part<'_>> {
    let cut = owner.as_wire();
    let zone = snapshot.zone_for(cut, kind::NS)?;
    if zone.keys().is_empty() {
        return None;
    }
    let records = match zone.node(cut)?.find(kind::DS) {
        Some(records) => records.iter().map(Cow::from).collect(),
        None => {
            let soa = zone.soa_for_negatives().iter().next()?;
            vec![nsec(soa, cut, &[kind::NS, kind::RRSIG, kind::NSEC])?.into()]
        }
    };
    Some(Part::added(Section::Authority, owner, owner_at, records, zone))
}

/// Writes all parts. Returns false if the response must be truncated.
fn write(
    snapshot: &Snapshot,
    request: Request,
    parts: &[Part<'_>],
    response: &mut Response<'_>,
    worker: &mut Worker,
) -> bool {
    // Signatures shift the records that follow them. This list has byte ranges of the unsigned response, each with
    // its offset in the signed response, so that compression pointers can be adjusted.
    let mut moved_ranges: Vec<(Range<usize>, usize)> = vec![(0..request.question_end, 0)];
    for part in parts {
        let set = &part.set;
        let name = part.set.owner.as_wire();
        let range_with_owner = moved_ranges
            .iter()
            .find(|(range, _)| range.contains(&set.owner_at));
        let owner = match range_with_owner {
            Some((range, start)) => Owner::at(start + set.owner_at - range.start, name),
            None => Owner::Full(name),
        };
        let records = set.records.iter().filter(|_| !part.is_hidden).map(AsRef::as_ref);
        let start = if part.is_needed {
            response.require(set.section, owner, records)
        } else {
            response.add(set.section, owner, records)
        };
        // Compression pointers may refer into this record set only if its length, and so its layout, is unchanged.
        let end = response.bytes().len();
        if let Some(start) = start.filter(|start| end - start == set.range.len()) {
            moved_ranges.push((set.range.clone(), start));
        }
        if part.is_needed {
            let Some(signatures) = sign(snapshot, request, part, worker) else {
                return false;
            };
            response.require(set.section, owner, signatures.iter().map(AsRef::as_ref));
        } else if start.is_some() && part.signatures_length() <= response.spare() {
            // Additional records may be sent without their signatures, and then without TC (RFC 4035 section 3.1.1).
            let signatures = sign(snapshot, request, part, worker).unwrap_or_default();
            response.add(set.section, owner, signatures.iter().map(AsRef::as_ref));
        }
    }
    !response.truncated()
}

/// The RRSIG records of a part, one for each key of its zone. Returns `None` if the limit of new signatures
/// is reached.
fn sign(snapshot: &Snapshot, request: Request, part: &Part<'_>, worker: &mut Worker) -> Option<Vec<Vec<u8>>> {
    let Some(zone) = part.signer else {
        return Some(Vec::new());
    };
    let owner = part.set.owner.as_wire();
    let now = worker.now();
    let purpose = match request.transport {
        _ if snapshot.exists(zone, owner) => Purpose::Known,
        Transport::Udp => Purpose::Invented,
        Transport::Tcp => Purpose::InventedOverTcp,
    };
    let mut data = SignedData::new(zone.origin(), owner, &part.set.records, now)?;
    let signatures = zone.keys().iter().map(|key| {
        let signature = worker.signatures.find(key, data.for_key(key), purpose, now)?;
        Some(data.record(&signature))
    });
    signatures.collect()
}
