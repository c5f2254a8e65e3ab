//! Limits for the caching of negative answers, at names whose steering is switched off.
//!
//! Such a name may be switched on at any moment. If resolvers kept its denial for the zone's negative TTL, it would
//! stay away for much longer than its own TTL. The limits change no other part of an answer.

use smallvec::SmallVec;

use crate::snapshot::names::Names;
use crate::wire::name::self_and_ancestors;

/// The limits of one name, in seconds.
#[derive(Debug, Clone, Default)]
struct Node {
    /// Its own limit for each record type.
    own: SmallVec<(u16, u32), 1>,
    /// Each limit that it or a name below it has, with the number of times that it occurs.
    at_or_below: SmallVec<(u32, u32), 1>,
}

impl Node {
    fn count(&mut self, removed: Option<u32>, added: Option<u32>) {
        if let Some(ttl) = added.filter(|ttl| self.at_or_below.iter().all(|(known, _)| known != ttl)) {
            self.at_or_below.push((ttl, 0));
        }
        for (ttl, count) in &mut self.at_or_below {
            *count += u32::from(added == Some(*ttl));
            *count -= u32::from(removed == Some(*ttl));
        }
        self.at_or_below.retain(|(_, count)| *count > 0);
    }
}

/// All limits of a snapshot.
#[derive(Debug, Clone, Default)]
pub struct NegativeTtls {
    names: Names<Node>,
}

impl NegativeTtls {
    /// Whether no name has a limit.
    pub fn is_empty(&self) -> bool {
        self.names.count() == 0
    }

    /// Sets the limit of a name and type, or removes it.
    pub fn set(&mut self, name: &[u8], kind: u16, ttl: Option<u32>) {
        let own = self.names.get(name).map_or(&[][..], |node| &node.own);
        let former = own.iter().find(|(known, _)| *known == kind).map(|(_, ttl)| *ttl);
        for current in self_and_ancestors(name) {
            let mut node = self.names.get(current).cloned().unwrap_or_default();
            if current == name {
                node.own.retain(|(known, _)| *known != kind);
                node.own.extend(ttl.map(|ttl| (kind, ttl)));
            }
            node.count(former, ttl);
            if node.at_or_below.is_empty() {
                self.names.remove(current);
            } else {
                self.names.put(current, node);
            }
        }
    }

    /// The lowest limit of the name. It applies to all types, because a steered CNAME would answer them all.
    pub fn at(&self, name: &[u8]) -> Option<u32> {
        self.names.get(name)?.own.iter().map(|(_, ttl)| *ttl).min()
    }

    /// The lowest limit of the name and of all names below it. NXDOMAIN denies those too (RFC 8020).
    pub fn at_or_below(&self, name: &[u8]) -> Option<u32> {
        let limits = &self.names.get(name)?.at_or_below;
        limits.iter().map(|(ttl, _)| *ttl).min()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::kind;

    #[test]
    fn the_names_above_have_the_lowest_limit_that_remains() {
        let (first, second): (&[u8], &[u8]) = (b"\x01a\x01c\x00", b"\x01b\x01c\x00");
        let above = b"\x01c\x00";
        let mut limits = NegativeTtls::default();
        limits.set(first, kind::A, Some(15));
        limits.set(first, kind::AAAA, Some(30));
        limits.set(second, kind::A, Some(15));
        limits.set(second, kind::A, Some(60));
        assert_eq!((limits.at(above), limits.at_or_below(above)), (None, Some(15)));
        limits.set(first, kind::A, None);
        assert_eq!(
            (limits.at(first), limits.at_or_below(above)),
            (Some(30), Some(30))
        );
        limits.set(first, kind::AAAA, None);
        limits.set(first, kind::AAAA, None);
        assert_eq!((limits.at(first), limits.at_or_below(above)), (None, Some(60)));
        limits.set(second, kind::A, None);
        assert!(limits.is_empty());
    }
}
