//! The records of a zone and its delegations (RFC 1034 section 4.2).

use std::sync::Arc;

use crate::dnssec::key::SigningKey;
use crate::error::Unreadable;
use crate::snapshot::names::Names;
use crate::snapshot::records::Records;
use crate::wire::kind;
use crate::wire::name::{down_from, is_within, parent, self_and_ancestors};
use crate::wire::record::record_ttl;

/// The type of the record set that marks a name above a challenge. No real record has it (RFC 6895 section 3.1).
const ABOVE_CHALLENGE: u16 = 0;

/// The records of one name and type.
#[derive(Debug, Clone)]
pub struct RecordSet {
    /// The type.
    pub kind: u16,
    /// The records; never empty.
    pub records: Records,
}

/// A name in a zone. Without record sets it is an empty non-terminal.
#[derive(Debug, Clone, Default)]
pub struct Node {
    sets: Box<[RecordSet]>,
    /// The number of names directly below this one.
    child_count: u32,
    is_above_challenge: bool,
}

impl Node {
    /// Whether the name exists only because the challenge for a certificate is below it.
    pub fn is_above_challenge(&self) -> bool {
        self.is_above_challenge
    }

    /// The records of this type.
    pub fn find(&self, kind: u16) -> Option<&Records> {
        let set = self.sets.iter().find(|set| set.kind == kind);
        set.map(|set| &set.records)
    }

    /// All types.
    pub fn kinds(&self) -> impl Iterator<Item = u16> + '_ {
        self.sets.iter().map(|set| set.kind)
    }

    /// The first record set whose type is not in `kinds`. It answers a query of type ANY.
    pub fn any_but(&self, kinds: &[u16]) -> Option<&RecordSet> {
        self.sets.iter().find(|set| !kinds.contains(&set.kind))
    }
}

/// The names of a zone, each with its record sets.
pub type ZoneNames<'a> = Vec<(&'a [u8], Vec<RecordSet>)>;

/// An authoritative zone. Copies share the names that are not changed.
#[derive(Debug, Clone)]
pub struct Zone {
    origin: Box<[u8]>,
    nodes: Names<Node>,
    soa_for_negatives: Records,
    has_cuts: bool,
    has_dnames: bool,
    keys: Arc<[SigningKey]>,
}

impl Zone {
    /// Builds a zone. Fails if the origin has no SOA record, or if a name is outside the zone.
    pub fn new(origin: &[u8], names: ZoneNames) -> Result<Self, Unreadable> {
        let mut zone = Self {
            origin: origin.into(),
            nodes: Names::default(),
            soa_for_negatives: Records::default(),
            has_cuts: false,
            has_dnames: false,
            keys: Arc::default(),
        };
        for (name, sets) in names {
            zone.put(name, sets)?;
        }
        zone.with_negative_soa_updated()
    }

    /// A copy of the zone in which these names have the given record sets. A name with an empty list is removed.
    pub fn with_names(&self, names: ZoneNames) -> Result<Self, Unreadable> {
        let mut zone = self.clone();
        for (name, sets) in names {
            if sets.is_empty() {
                zone.remove(name)
            } else {
                zone.put(name, sets)?
            }
        }
        zone.with_negative_soa_updated()
    }

    fn with_negative_soa_updated(mut self) -> Result<Self, Unreadable> {
        let soa_set = self.nodes.get(&self.origin).and_then(|node| node.find(kind::SOA));
        let soa_record = soa_set.and_then(|records| records.iter().next());
        self.soa_for_negatives = soa_with_negative_ttl(soa_record)?;
        Ok(self)
    }

    fn put(&mut self, name: &[u8], mut sets: Vec<RecordSet>) -> Result<(), Unreadable> {
        if !is_within(name, &self.origin) {
            return Err(Unreadable::new("a zone has a name outside it"));
        }
        self.has_cuts |= name != &*self.origin && sets.iter().any(|set| set.kind == kind::NS);
        self.has_dnames |= sets.iter().any(|set| set.kind == kind::DNAME);
        let previous_child_count = self.nodes.get(name).map(|node| node.child_count);
        let mark = sets.pop_if(|set| set.kind == ABOVE_CHALLENGE);
        let node = Node {
            sets: sets.into(),
            child_count: previous_child_count.unwrap_or(0),
            is_above_challenge: mark.is_some(),
        };
        self.nodes.put(name, node);
        if previous_child_count.is_none() {
            self.add_empty_non_terminals(name);
        }
        Ok(())
    }

    /// Adds the missing names between a new name and the origin.
    fn add_empty_non_terminals(&mut self, name: &[u8]) {
        let ancestors = self_and_ancestors(name).skip(1);
        for ancestor in ancestors.take_while(|ancestor| ancestor.len() >= self.origin.len()) {
            if let Some(node) = self.nodes.get_mut(ancestor) {
                node.child_count += 1;
                return;
            }
            let node = Node {
                child_count: 1,
                ..Node::default()
            };
            self.nodes.put(ancestor, node);
        }
    }

    /// Removes the records of `name`. The name and its ancestors are removed too, as far as they have neither records
    /// nor children.
    fn remove(&mut self, name: &[u8]) {
        if let Some(node) = self.nodes.get_mut(name) {
            node.sets = Box::default();
            node.is_above_challenge = false;
        }
        for current in self_and_ancestors(name).take_while(|current| current.len() > self.origin.len()) {
            match self.nodes.get(current) {
                Some(node) if node.sets.is_empty() && node.child_count == 0 => self.nodes.remove(current),
                _ => return,
            }
            if let Some(parent_node) = parent(current).and_then(|above| self.nodes.get_mut(above)) {
                parent_node.child_count -= 1;
            }
        }
    }

    /// The keys that sign its records; empty if it is not signed.
    pub fn keys(&self) -> &[SigningKey] {
        &self.keys
    }

    /// Signs the records with these keys from now on.
    pub fn set_keys(&mut self, keys: Box<[SigningKey]>) {
        self.keys = keys.into();
    }

    /// The name of the zone.
    pub fn origin(&self) -> &[u8] {
        &self.origin
    }

    /// The data at `name`.
    pub fn node(&self, name: &[u8]) -> Option<&Node> {
        self.nodes.get(name)
    }

    /// The SOA record for negative answers. Its TTL says how long they are valid (RFC 2308 section 3).
    pub fn soa_for_negatives(&self) -> &Records {
        &self.soa_for_negatives
    }

    /// The highest zone cut at or above `name`, with its NS records.
    pub fn cut_above<'n>(&self, name: &'n [u8]) -> Option<(&'n [u8], &Records)> {
        if !self.has_cuts {
            return None;
        }
        let mut below_origin = self.nodes_down_to(name).skip(1);
        below_origin.find_map(|(owner, node)| Some((owner, node.find(kind::NS)?)))
    }

    /// The highest DNAME record above `name` (RFC 6672), with its owner.
    pub fn dname_above<'n>(&self, name: &'n [u8]) -> Option<(&'n [u8], &Records)> {
        if !self.has_dnames {
            return None;
        }
        let mut ancestors = self
            .nodes_down_to(name)
            .filter(|(owner, _)| owner.len() < name.len());
        ancestors.find_map(|(owner, node)| Some((owner, node.find(kind::DNAME)?)))
    }

    /// The existing names from the origin down to `name`.
    fn nodes_down_to<'z, 'n>(&'z self, name: &'n [u8]) -> impl Iterator<Item = (&'n [u8], &'z Node)> {
        down_from(&self.origin, name).map_while(|owner| Some((owner, self.node(owner)?)))
    }
}

/// The SOA record for negative answers. Its TTL is the lower of the record's own TTL and its MINIMUM field, which is
/// the last four bytes of the data.
fn soa_with_negative_ttl(soa: Option<&[u8]>) -> Result<Records, Unreadable> {
    let missing = || Unreadable::new("a zone has no SOA at its origin");
    let soa = soa.ok_or_else(missing)?;
    let (head, rdata) = soa.split_first_chunk().ok_or_else(missing)?;
    let minimum = u32::from_be_bytes(*rdata.last_chunk().ok_or_else(missing)?);
    let ttl = record_ttl(head).min(minimum);
    Records::new(kind::SOA, ttl, std::iter::once(rdata))
}

#[cfg(test)]
mod tests {
    use std::iter::once;

    use super::*;

    const ORIGIN: &[u8] = b"\x01a\x00";

    fn set(kind: u16, rdata: &[u8]) -> RecordSet {
        let records = Records::new(kind, 60, once(rdata)).unwrap();
        RecordSet { kind, records }
    }

    /// The existing names, each with its number of record sets.
    fn names(zone: &Zone) -> Vec<(Vec<u8>, usize)> {
        let mut names: Vec<_> = zone
            .nodes
            .iter()
            .map(|(name, node)| (name.to_vec(), node.kinds().count()))
            .collect();
        names.sort();
        names
    }

    #[test]
    fn a_name_exists_as_long_as_it_or_one_below_has_records() {
        let (low, high): (&[u8], &[u8]) = (b"\x01d\x01c\x01b\x01a\x00", b"\x01b\x01a\x00");
        let middle: &[u8] = b"\x01c\x01b\x01a\x00";
        let txt = || vec![set(kind::TXT, b"\x01x")];
        let apex_only = Zone::new(ORIGIN, vec![(ORIGIN, vec![set(kind::SOA, &[0; 22])])]).unwrap();
        let with_low = apex_only.with_names(vec![(low, txt())]).unwrap();
        assert!(
            with_low
                .node(middle)
                .is_some_and(|node| node.kinds().count() == 0)
        );
        let with_both = with_low.with_names(vec![(high, txt())]).unwrap();
        let with_high = with_both.with_names(vec![(low, vec![])]).unwrap();
        assert!(with_high.node(middle).is_none() && with_high.node(high).is_some());
        assert_eq!(
            names(&with_both.with_names(vec![(high, vec![])]).unwrap()),
            names(&with_low)
        );
        assert_eq!(
            names(&with_low.with_names(vec![(low, vec![])]).unwrap()),
            names(&apex_only)
        );
        assert_eq!(
            names(&with_low.with_names(vec![(middle, vec![])]).unwrap()),
            names(&with_low)
        );
        assert!(apex_only.with_names(vec![(ORIGIN, vec![])]).is_err());
    }
}
