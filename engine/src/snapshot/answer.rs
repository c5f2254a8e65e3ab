//! Precomputed answers, and the selection of records for one query.

use std::collections::HashSet;
use std::ops::Range;

use crate::rng::Rng;
use crate::snapshot::draw::{Draw, Span};
use crate::snapshot::records::{Records, split_records};
use crate::snapshot::sticky::ClientNetwork;

/// The records of one pool.
#[derive(Debug)]
pub struct Group {
    /// How a query selects from the members.
    pub draw: Draw,
    /// The records; never empty.
    pub records: Records,
    /// The pool's addresses are domain names, so the records are CNAMEs although the query asks for another type.
    pub cname: bool,
    /// Which records belong to each member, if members can have several. Empty if each member is a single record.
    members: Box<[Member]>,
    /// The index of its first record among all records of the steered name.
    first_index: u32,
}

/// The records of a member of a group.
#[derive(Debug)]
struct Member {
    /// Where they are in the bytes of the group's records.
    bytes: Range<usize>,
    /// Their indexes among the group's records.
    indexes: Range<usize>,
}

impl Group {
    /// A group in which each record is a member.
    pub fn new(draw: Draw, records: Records, cname: bool) -> Self {
        Self {
            draw,
            records,
            cname,
            members: Box::default(),
            first_index: 0,
        }
    }

    /// A group whose members can have several records, such as the addresses of a flattened host. A query gets all
    /// records of one member. `sizes` has the number of records of each member.
    pub fn of_members(draw: Draw, records: Records, sizes: &[u16]) -> Self {
        let mut lengths = records.iter().map(<[u8]>::len);
        let mut bytes = 0..0;
        let mut indexes = 0..0;
        let members = sizes.iter().map(move |&size| {
            let count = usize::from(size);
            let length: usize = lengths.by_ref().take(count).sum();
            bytes = bytes.end..bytes.end + length;
            indexes = indexes.end..indexes.end + count;
            Member {
                bytes: bytes.clone(),
                indexes: indexes.clone(),
            }
        });
        Self {
            members: members.collect(),
            ..Self::new(draw, records, false)
        }
    }

    /// The index of the record that comes first, and the records for one query. The records of a member rotate.
    #[inline(always)]
    fn select<'a>(
        &'a self,
        rotation: u32,
        network: ClientNetwork,
        rng: &mut Rng,
    ) -> (u32, impl Iterator<Item = &'a [u8]> + use<'a>) {
        let mut bytes = &self.records.bytes[..];
        let mut span = self.draw.select(self.records.count(), rotation, network, rng);
        let mut position = span.start;
        if let Some(member) = self.members.get(span.start) {
            bytes = &bytes[member.bytes.clone()];
            span = Span::rotated(member.indexes.len(), rotation);
            position = member.indexes.start + span.start;
        }
        let from_start = split_records(bytes).skip(span.start);
        let records = from_start.chain(split_records(bytes)).take(span.count);
        (self.first_index.wrapping_add(position as u32), records)
    }

    /// The indexes of the records that belong to the member at this position.
    pub fn indexes_of(&self, position: usize) -> Range<usize> {
        let member = self.members.get(position);
        member.map_or(position..position + 1, |member| member.indexes.clone())
    }
}

/// An answer that deliberately has no records. An empty answer differs: it falls back to the zone's own records.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Negative {
    /// The response code SERVFAIL.
    Failure,
    /// NODATA, even if the zone has records of the name and type.
    NoData {
        /// The longest time for which it may be cached, in seconds.
        ttl: u32,
    },
}

/// The answer for a client class.
#[derive(Debug)]
pub struct Answer {
    draw: Draw,
    groups: Box<[Group]>,
    negative: Option<Negative>,
    /// Two groups contain the same record, and one response takes records from both.
    overlaps: bool,
}

impl Answer {
    /// An answer that draws from these groups, each of which has at least one record. Without groups it is empty.
    pub fn new(draw: Draw, groups: Box<[Group]>) -> Self {
        Self {
            overlaps: !draw.is_weighted() && overlap(&groups),
            draw,
            groups,
            negative: None,
        }
    }

    /// An answer that is SERVFAIL or NODATA.
    pub fn without_records(negative: Negative) -> Self {
        Self {
            negative: Some(negative),
            ..Self::new(Draw::All, Box::default())
        }
    }

    /// How a query selects from the groups.
    pub fn draw(&self) -> &Draw {
        &self.draw
    }

    /// The records of each pool.
    pub fn groups(&self) -> &[Group] {
        &self.groups
    }

    /// Gives its records the indexes from `first_index` on, and returns the next free index.
    pub fn index_records(&mut self, first_index: u32) -> u32 {
        let mut next_index = first_index;
        for group in &mut self.groups {
            group.first_index = next_index;
            next_index = next_index.saturating_add(group.records.count() as u32);
        }
        next_index
    }

    /// Whether the groups, or the members of a group, are drawn by network.
    pub fn has_sticky_draw(&self) -> bool {
        let is_sticky = |draw: &Draw| matches!(draw, Draw::Sticky(_));
        is_sticky(&self.draw) || self.groups.iter().any(|group| is_sticky(&group.draw))
    }

    /// SERVFAIL or NODATA, if the answer is one of these.
    pub fn negative(&self) -> Option<Negative> {
        self.negative
    }

    /// Whether there are no records.
    pub fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    /// Whether every query gets a CNAME in place of the requested type.
    pub fn is_alias(&self) -> bool {
        !self.is_empty() && self.groups.iter().all(|group| group.cname)
    }

    /// Selects records for a query. `rotation` counts the earlier queries. Returns `None` if the answer is empty.
    pub fn select(&self, rotation: u32, network: ClientNetwork, rng: &mut Rng) -> Option<Selection<'_>> {
        let span = self.draw.select(self.groups.len(), rotation, network, rng);
        // If the groups rotate, their records advance only once per full round of the groups. So each record
        // comes first equally often.
        let inner_rotation = match self.draw {
            Draw::Rotate => rotation / self.groups.len().max(1) as u32,
            _ => rotation,
        };
        let first = self.groups.get(span.start)?;
        Some(Selection {
            answer: self,
            span,
            inner_rotation,
            network,
            cname: first.cname,
        })
    }
}

/// Whether there are several groups, and a record occurs more than once in them.
fn overlap(groups: &[Group]) -> bool {
    if groups.len() < 2 {
        return false;
    }
    let mut seen = HashSet::new();
    let mut records = groups.iter().flat_map(|group| group.records.iter());
    records.any(|record| !seen.insert(record))
}

/// The selection for one query.
pub struct Selection<'a> {
    answer: &'a Answer,
    span: Span,
    inner_rotation: u32,
    network: ClientNetwork,
    /// The selected records are CNAMEs. The response then gets only one of them and nothing else, because a name with a
    /// CNAME can have no other records (RFC 2181 section 10.1).
    pub cname: bool,
}

impl<'a> Selection<'a> {
    /// The selected records, at most `max_count`, without duplicates: pools may share an address, but a record set has
    /// each record once (RFC 2181 section 5).
    ///
    /// `first_index` gets the index of the first record when that is read; see `Answer::index_records`.
    pub fn records<'c>(
        &self,
        max_count: usize,
        rng: &'c mut Rng,
        first_index: &'c mut Option<u32>,
    ) -> impl Iterator<Item = &'a [u8]> + use<'a, 'c> {
        let span = self.span;
        let rotation = self.inner_rotation;
        let network = self.network;
        let cname = self.cname;
        let groups = &self.answer.groups;
        let overlaps = self.answer.overlaps;
        let mut seen: Vec<&[u8]> = Vec::new();
        (0..span.count)
            .map(move |step| &groups[(span.start + step) % groups.len()])
            .filter(move |group| group.cname == cname)
            .flat_map(move |group| {
                let (index, records) = group.select(rotation, network, rng);
                first_index.get_or_insert(index);
                records
            })
            .filter(move |record| {
                if !overlaps {
                    return true;
                }
                let is_new = !seen.contains(record);
                if is_new {
                    seen.push(*record);
                }
                is_new
            })
            .take(max_count)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::wire::kind;

    fn group(draw: Draw, addresses: &[u8]) -> Group {
        let rdatas: Vec<[u8; 4]> = addresses.iter().map(|&last| [192, 0, 2, last]).collect();
        let records = Records::new(kind::A, 60, rdatas.iter().map(|r| &r[..])).unwrap();
        Group::new(draw, records, false)
    }

    fn selection(answer: &Answer, rotation: u32) -> Vec<u8> {
        let mut rng = Rng::from_seed(u64::from(rotation));
        let selection = answer
            .select(rotation, ClientNetwork::default(), &mut rng)
            .unwrap();
        selection
            .records(50, &mut rng, &mut None)
            .map(|record| record[13])
            .collect()
    }

    #[test]
    fn rotation_moves_the_last_record_to_the_front() {
        let answer = Answer::new(Draw::All, [group(Draw::Rotate, &[1, 2, 3])].into());
        let selections: Vec<_> = (0..4).map(|rotation| selection(&answer, rotation)).collect();
        assert_eq!(selections, [[1, 2, 3], [3, 1, 2], [2, 3, 1], [1, 2, 3]]);
    }

    #[test]
    fn when_pools_and_records_rotate_each_record_comes_first() {
        let groups = [group(Draw::Rotate, &[1, 2]), group(Draw::Rotate, &[3, 4])];
        let answer = Answer::new(Draw::Rotate, groups.into());
        let mut firsts: Vec<_> = (0..4).map(|rotation| selection(&answer, rotation)[0]).collect();
        firsts.sort_unstable();
        assert_eq!(firsts, [1, 2, 3, 4]);
    }

    #[test]
    fn selections_are_proportional_to_weights() {
        let draw = Draw::by_weight([1, 0, 3].into_iter());
        let mut rng = Rng::from_seed(2);
        let mut seen = [0; 3];
        for _ in 0..4000 {
            seen[draw.select(3, 0, ClientNetwork::default(), &mut rng).start] += 1;
        }
        assert!(seen[1] == 0 && (900..1100).contains(&seen[0]), "{seen:?}");
    }

    #[test]
    fn a_record_from_two_groups_is_included_once() {
        let drawn = Draw::by_weight([1, 1].into_iter());
        for shared in [drawn.clone(), Draw::All] {
            let groups = [group(drawn.clone(), &[1, 2]), group(shared, &[2, 1])];
            let answer = Answer::new(Draw::Rotate, groups.into());
            for rotation in 0..40 {
                let selected = selection(&answer, rotation);
                assert!(
                    selected == [1] || selected == [2] || selected == [1, 2] || selected == [2, 1],
                    "{selected:?}"
                );
            }
        }
    }

    #[test]
    fn an_answer_without_groups_selects_nothing() {
        assert!(
            Answer::new(Draw::Rotate, [].into())
                .select(0, ClientNetwork::default(), &mut Rng::from_seed(1))
                .is_none()
        );
    }

    #[test]
    fn a_pool_of_names_gives_a_single_cname() {
        let mut names = group(Draw::All, &[1, 2]);
        names.cname = true;
        let answer = Answer::new(Draw::All, [names, group(Draw::All, &[3])].into());
        let mut rng = Rng::from_seed(1);
        let selection = answer.select(0, ClientNetwork::default(), &mut rng).unwrap();
        assert!(selection.cname);
        assert_eq!(selection.records(1, &mut rng, &mut None).count(), 1);
    }
}
