//! An immutable snapshot with all data for answering queries. A change creates a new one, which shares all unchanged
//! data.

pub mod answer;
pub mod counter_slots;
pub mod draw;
pub mod format;
pub mod name_hash;
pub mod names;
mod negative_ttls;
pub mod precomputed;
pub mod records;
mod shard;
pub mod steered;
pub mod sticky;
pub mod zone;
mod zones;

use std::sync::Arc;

use crate::client_classes::ClientClasses;
use crate::rate_limit::limits::Limits;
use crate::server_options::ServerOptions;
use crate::snapshot::name_hash::NameHash;
use crate::snapshot::names::Entry;
use crate::snapshot::negative_ttls::NegativeTtls;
use crate::snapshot::steered::{Steered, SteeredNames, SteeredNode};
use crate::snapshot::zone::{Node, Zone};
use crate::snapshot::zones::Zones;
use crate::wire::kind;
use crate::wire::name::{Name, down_from, parent, self_and_ancestors};

/// Zones, steered names, client classes and settings.
#[derive(Debug, Clone, Default)]
pub struct Snapshot {
    client_classes: Arc<ClientClasses>,
    zones: Arc<Zones>,
    steered: Arc<SteeredNames>,
    negative_ttls: Arc<NegativeTtls>,
    server_options: Arc<ServerOptions>,
    limits: Arc<Limits>,
}

/// An entry whose hash bits match those of the queried name. The names have not been compared yet.
pub type ProbableEntry<'s> = &'s Entry<SteeredNode>;

/// The data at a name.
#[derive(Clone, Copy)]
pub struct NameData<'s> {
    /// The zone's fixed records.
    pub zone_node: Option<&'s Node>,
    /// The steered records.
    pub steered: Option<&'s SteeredNode>,
    /// If the data belongs to a wildcard: the length in bytes of the name above the `*`. For `*.example.com`, that is
    /// the length of `example.com`.
    pub wildcard_of: Option<usize>,
}

impl NameData<'_> {
    /// Whether the name keeps the wildcards above it from answering for it, and for the names below it.
    fn stops_wildcards(self) -> bool {
        self.steered.is_some() || !self.zone_node.is_some_and(Node::is_above_challenge)
    }
}

impl Snapshot {
    /// Settings that apply to all clients.
    pub fn server_options(&self) -> &ServerOptions {
        &self.server_options
    }

    /// Rate limits and connection limits.
    pub fn limits(&self) -> &Limits {
        &self.limits
    }

    /// The zone that answers for `name`: the one with the longest origin at or above it.
    ///
    /// DS records belong to the parent zone (RFC 4035 section 3.1.4.1).
    pub fn zone_for(&self, name: &[u8], kind: u16) -> Option<&Zone> {
        let closest = self.zones.above(name)?;
        if kind == kind::DS && closest.origin() == name {
            let parent_zone = parent(name).and_then(|parent_name| self.zones.above(parent_name));
            return parent_zone.or(Some(closest));
        }
        Some(closest)
    }

    /// Whether `name` is the origin of one of our zones.
    pub fn hosts(&self, name: &[u8]) -> bool {
        self.zones.has(name)
    }

    /// Whether `name` is the origin of one of our zones, or above one.
    pub fn hosts_at_or_below(&self, name: &[u8]) -> bool {
        self.zones.has_at_or_below(name)
    }

    /// The steered data for this name and type, if no CNAME takes precedence over it.
    ///
    /// Returns `None` for ANY.
    pub fn steered_without_cname(&self, name: &[u8], kind: u16) -> Option<&Steered> {
        self.steered.get(name)?.find_without_cname(kind)
    }

    /// Like `steered_without_cname`, but faster if the name's hash and probable entry are already known.
    #[inline(always)]
    pub fn steered_without_cname_from<'s>(
        &'s self,
        entry: ProbableEntry<'s>,
        hash: NameHash,
        name: &[u8],
        kind: u16,
    ) -> Option<&'s Steered> {
        self.steered.get_from(entry, hash, name)?.find_without_cname(kind)
    }

    /// Whether the steered records are the whole answer: the name is in a zone, no delegation or DNAME hides it, and no
    /// signatures have to be added.
    ///
    /// `question` is called only if the cached result is not enough. It returns bytes that begin with the name, in
    /// upper or lower case, and whether the client wants signatures.
    #[inline(always)]
    pub fn is_unaffected_by_zones<'q>(
        &self,
        steered: &Steered,
        question: impl FnOnce() -> (&'q [u8], bool),
    ) -> bool {
        steered.is_unaffected_by_zones(&self.zones, question)
    }

    /// The steered data for this name and type.
    pub fn steered_at(&self, name: &[u8], kind: u16) -> Option<&Steered> {
        self.steered.get(name)?.find(kind)
    }

    /// The first step for looking up many names: prefetches the hash bucket. Take each step for all names before the
    /// next one, so that memory accesses overlap.
    #[inline(always)]
    pub fn prefetch_bucket(&self, hash: NameHash) {
        self.steered.prefetch_bucket(hash);
    }

    /// The second step: returns and prefetches the entry that probably has this hash.
    #[inline(always)]
    pub fn probable_entry(&self, hash: NameHash) -> Option<ProbableEntry<'_>> {
        self.steered.probable_entry(hash)
    }

    /// All steered data with its names, in no order.
    pub fn all_steered(&self) -> impl Iterator<Item = (&[u8], &Steered)> {
        let nodes = self.steered.iter();
        nodes.flat_map(|(name, node)| node.iter().map(move |steered| (name, steered)))
    }

    /// The data at `name`, or at the wildcard that matches it. Returns `None` if the name does not exist.
    ///
    /// An existing name, even an empty one, prevents wildcards from matching (RFC 4592 section 3.3.1). The exception is
    /// a name that exists only above the challenge for a certificate.
    pub fn find<'s>(&'s self, zone: &'s Zone, name: &[u8]) -> Option<NameData<'s>> {
        match self.data_at(zone, name) {
            Some(data) if data.stops_wildcards() => Some(data),
            empty => self.wildcard_for(zone, name).or(empty),
        }
    }

    fn wildcard_for<'s>(&'s self, zone: &'s Zone, name: &[u8]) -> Option<NameData<'s>> {
        let encloser = self.closest_encloser(zone, name)?;
        let wildcard = Name::wildcard_under(encloser)?;
        let data = self.data_at(zone, wildcard.as_wire())?;
        Some(NameData {
            wildcard_of: Some(encloser.len()),
            ..data
        })
    }

    /// The lowest name at or above `name` that stops wildcards.
    fn closest_encloser<'n>(&self, zone: &Zone, name: &'n [u8]) -> Option<&'n [u8]> {
        let stops_wildcards = |name: &&[u8]| self.data_at(zone, name).is_some_and(NameData::stops_wildcards);
        down_from(zone.origin(), name).take_while(stops_wildcards).last()
    }

    /// For how many seconds a negative answer for `name` may be cached at most, because a steered name is switched off
    /// that would answer. `is_missing` says that the answer is NXDOMAIN.
    #[inline(always)]
    pub fn max_negative_ttl(&self, zone: &Zone, name: &[u8], is_missing: bool) -> Option<u32> {
        let limits = &self.negative_ttls;
        if limits.is_empty() {
            return None;
        }
        let own = if is_missing {
            limits.at_or_below(name)
        } else {
            limits.at(name)
        };
        let encloser_length = self.closest_encloser(zone, name)?.len();
        let above = self_and_ancestors(name).skip(1);
        let wildcards = above
            .take_while(|ancestor| ancestor.len() >= encloser_length)
            .filter_map(Name::wildcard_under);
        let of_wildcards = wildcards.filter_map(|wildcard| limits.at(wildcard.as_wire()));
        of_wildcards.chain(own).min()
    }

    /// Whether `name` exists without a wildcard.
    pub fn exists(&self, zone: &Zone, name: &[u8]) -> bool {
        self.data_at(zone, name).is_some() || self.hosts_at_or_below(name)
    }

    /// Whether the answer for this name and type is steered. A CNAME applies to all types.
    pub fn is_steered(&self, name: &[u8], kind: u16) -> bool {
        let node = self.steered.get(name);
        node.is_some_and(|node| node.find(kind).is_some() || node.find(kind::CNAME).is_some())
    }

    /// The data at exactly this name, without wildcards.
    fn data_at<'s>(&'s self, zone: &'s Zone, name: &[u8]) -> Option<NameData<'s>> {
        let zone_node = zone.node(name);
        let steered = self.steered.get(name);
        (zone_node.is_some() || steered.is_some()).then_some(NameData {
            zone_node,
            steered,
            wildcard_of: None,
        })
    }
}
