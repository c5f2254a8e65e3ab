//! All authoritative zones, with a version that changes whenever they do.

use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use crate::dnssec::key::SigningKey;
use crate::error::Unreadable;
use crate::snapshot::names::Names;
use crate::snapshot::zone::Zone;
use crate::wire::kind;
use crate::wire::name::{Name, self_and_ancestors};

/// Zones by origin.
#[derive(Debug, Clone)]
pub struct Zones {
    by_origin: Names<Arc<Zone>>,
    /// Each origin and each name above one, with the number of zones at or below it.
    zone_counts: Names<u32>,
    version: u32,
}

impl Default for Zones {
    fn default() -> Self {
        Self {
            by_origin: Names::default(),
            zone_counts: Names::default(),
            version: CachedCheck::NEVER + 1,
        }
    }
}

impl Zones {
    /// Adds or replaces a zone.
    pub fn put(&mut self, zone: Zone) {
        self.version += 1;
        let origin: Box<[u8]> = zone.origin().into();
        if !self.has(&origin) {
            self.count_zone(&origin, 1);
        }
        self.by_origin.put(&origin, Arc::new(zone));
    }

    /// The zone with this origin, for making a changed copy.
    pub fn get(&self, origin: &[u8]) -> Option<&Zone> {
        self.by_origin.get(origin).map(Arc::as_ref)
    }

    /// Sets the DNSSEC keys of a zone. The current change must have added the zone with `put`, because a zone that an
    /// earlier snapshot shares cannot be modified.
    pub fn sign(&mut self, origin: &[u8], keys: Box<[SigningKey]>) -> Result<(), Unreadable> {
        let zone = self.by_origin.get_mut(origin).and_then(Arc::get_mut);
        let no_such_zone = || Unreadable::new("it has keys of a zone that is not in the message");
        zone.ok_or_else(no_such_zone)?.set_keys(keys);
        Ok(())
    }

    /// Removes the zone with this origin.
    pub fn remove(&mut self, origin: &[u8]) {
        self.version += 1;
        if self.has(origin) {
            self.count_zone(origin, -1);
        }
        self.by_origin.remove(origin);
    }

    fn count_zone(&mut self, origin: &[u8], change: i32) {
        for name in self_and_ancestors(origin) {
            let old_count = self.zone_counts.get(name).copied().unwrap_or(0);
            match old_count.saturating_add_signed(change) {
                0 => self.zone_counts.remove(name),
                count => self.zone_counts.put(name, count),
            }
        }
    }

    /// Whether the origin of a zone is `name` or a name below it.
    pub fn has_at_or_below(&self, name: &[u8]) -> bool {
        self.zone_counts.get(name).is_some()
    }

    /// Whether there is a zone with this origin.
    pub fn has(&self, origin: &[u8]) -> bool {
        self.by_origin.get(origin).is_some()
    }

    /// The zone with the longest origin at or above `name`.
    pub fn above(&self, name: &[u8]) -> Option<&Zone> {
        let mut candidates = self_and_ancestors(name);
        candidates
            .find_map(|origin| self.by_origin.get(origin))
            .map(Arc::as_ref)
    }

    /// How zone data changes the answer for the steered name at the start of `question`.
    #[cold]
    pub fn effect_on(&self, question: &[u8], kind: u16) -> Effect {
        let Ok((name, _)) = Name::read(question, 0) else {
            return Effect::Other;
        };
        let name = name.as_wire();
        // DS queries always get `Other`: at the origin of a zone, they are answered from the parent zone.
        match self.above(name).filter(|_| kind != kind::DS) {
            Some(zone) if zone.cut_above(name).is_some() || zone.dname_above(name).is_some() => Effect::Other,
            Some(zone) if zone.keys().is_empty() => Effect::None,
            Some(_) => Effect::Signed,
            None => Effect::Other,
        }
    }
}

/// How zone data changes the answer for a steered name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    /// The answer is not changed.
    None,
    /// Clients that want signatures get them.
    Signed,
    /// A delegation or a DNAME applies to the name, the name is in no zone, or the type is DS.
    Other,
}

/// Caches the `Effect` of the zones on one steered name, so that it is rarely looked up. It stores:
///
/// - for `Effect::None`, the version of the zones at the time of the lookup
/// - for `Effect::Signed`, that version with the bit `SIGNED`
///
/// `Effect::Other` is not cached.
///
/// This is only a cache: without it, the result is the same.
#[derive(Debug)]
pub struct CachedCheck(AtomicU32);

impl CachedCheck {
    /// The number before the first lookup. It never matches, because versions of `Zones` start above it.
    const NEVER: u32 = 0;
    /// Added to the version if the zone is signed.
    const SIGNED: u32 = 1 << 31;

    /// Whether zone data leaves this client's answer unchanged.
    ///
    /// `look_up` is called unless the zones are known to have no effect. It gets the remembered effect, if
    /// any, and returns the effect and whether the client wants signatures.
    #[inline(always)]
    pub fn holds(&self, zones: &Zones, look_up: impl FnOnce(Option<Effect>) -> (Effect, bool)) -> bool {
        // Relaxed ordering is enough, because no other memory depends on this number.
        self.0.load(Ordering::Relaxed) == zones.version || self.holds_after_look_up(zones, look_up)
    }

    #[inline(never)]
    fn holds_after_look_up(
        &self,
        zones: &Zones,
        look_up: impl FnOnce(Option<Effect>) -> (Effect, bool),
    ) -> bool {
        let signed_version = zones.version | Self::SIGNED;
        let is_signed = self.0.load(Ordering::Relaxed) == signed_version;
        let (value_to_cache, holds) = match look_up(is_signed.then_some(Effect::Signed)) {
            (Effect::None, _) => (zones.version, true),
            (Effect::Signed, dnssec_ok) => (signed_version, !dnssec_ok),
            (Effect::Other, _) => return false,
        };
        self.0.store(value_to_cache, Ordering::Relaxed);
        holds
    }
}

impl Default for CachedCheck {
    fn default() -> Self {
        Self(AtomicU32::new(Self::NEVER))
    }
}

impl Clone for CachedCheck {
    fn clone(&self) -> Self {
        Self(AtomicU32::new(self.0.load(Ordering::Relaxed)))
    }
}

#[cfg(test)]
mod tests {
    use std::iter::once;

    use super::*;
    use crate::dnssec::key::tests::key;
    use crate::snapshot::records::Records;
    use crate::snapshot::zone::RecordSet;

    const ORIGIN: &[u8] = b"\x01a\x00";
    const NAME: &[u8] = b"\x03www\x01b\x01a\x00";

    /// The zone `a` with a record of this type at `b.a`.
    fn zone(kind: u16) -> Zone {
        let [soa, other] = [(kind::SOA, &[0; 22][..]), (kind, ORIGIN)].map(|(kind, rdata)| RecordSet {
            kind,
            records: Records::new(kind, 60, once(rdata)).unwrap(),
        });
        Zone::new(ORIGIN, vec![(ORIGIN, vec![soa]), (&NAME[4..], vec![other])]).unwrap()
    }

    #[test]
    fn a_cached_check_expires_when_zones_change() {
        let mut zones = Zones::default();
        let cached = CachedCheck::default();
        let holds = |zones: &Zones| cached.holds(zones, |_| (zones.effect_on(NAME, kind::A), true));
        assert!(!holds(&zones));
        for (above, is_unaffected) in [
            (kind::TXT, true),
            (kind::NS, false),
            (kind::TXT, true),
            (kind::DNAME, false),
        ] {
            zones.put(zone(above));
            assert_eq!(
                (holds(&zones), holds(&zones)),
                (is_unaffected, is_unaffected),
                "{above}"
            );
        }
        zones.put(zone(kind::TXT));
        assert!(holds(&zones));
        assert_eq!(zones.effect_on(NAME, kind::DS), Effect::Other);
        zones.remove(ORIGIN);
        assert!(!holds(&zones));
    }

    #[test]
    fn a_cached_check_is_not_repeated() {
        let mut zones = Zones::default();
        let cached = CachedCheck::default();
        zones.put(zone(kind::TXT));
        assert!(cached.holds(&zones, |_| (Effect::None, true)));
        assert!(cached.clone().holds(&zones, |_| unreachable!()));
    }

    #[test]
    fn a_signed_zone_affects_clients_that_want_signatures() {
        let mut zones = Zones::default();
        let cached = CachedCheck::default();
        let holds = |zones: &Zones, dnssec_ok| {
            let look_up = |known: Option<Effect>| known.unwrap_or_else(|| zones.effect_on(NAME, kind::A));
            cached.holds(zones, |known| (look_up(known), dnssec_ok))
        };
        zones.put(zone(kind::TXT));
        zones.sign(ORIGIN, [key()].into()).unwrap();
        for _ in 0..2 {
            assert!(holds(&zones, false) && !holds(&zones, true));
        }
        zones.put(zone(kind::TXT));
        assert!(holds(&zones, true));
        assert!(zones.clone().sign(ORIGIN, [key()].into()).is_err());
    }
}
