//! Precomputed answers, and the selection of records for one query.

use std::collections::HashSet;
use std::ops::Range;

use crate::rng::Rng;
use crate::snapshot::draw::{Draw, Span};
use crate::snapshot::records::{split_records, Records};

/// The records of one pool.
#[derive(Debug)]
pub struct Group {
    /// How a query selects from the members.
    pub draw: Draw,
    /// The records; never empty.
    pub records: Records,
    /// The records are CNAMEs although the query asks for another type: it is a pool of domain names.
    pub cname: bool,
    /// The records of each member, if a query gets one member. Empty if each record is a member.
    members: Box<[Member]>,
}

/// The records of a member of a group.
#[derive(Debug)]
struct Member {
    /// Where they are in the bytes of the group's records.
    bytes: Range<usize>,
    count: usize,
}

impl Group {
    /// A group in which each record is a member.
    pub fn new(draw: Draw, records: Records, cname: bool) -> Self {
        Self {
            draw,
            records,
            cname,
            members: Box::default(),
        }
    }

    /// A group of which a query gets all records of one member. `sizes` has the number of records of each member.
    pub fn of_members(draw: Draw, records: Records, sizes: &[u16]) -> Self {
        let mut lengths = records.iter().map(<[u8]>::len);
        let mut end = 0;
        let members = sizes.iter().map(move |&size| {
            let count = usize::from(size);
            let start = end;
            end += lengths.by_ref().take(count).sum::<usize>();
            Member {
                bytes: start..end,
                count,
            }
        });
        Self {
            members: members.collect(),
            ..Self::new(draw, records, false)
        }
    }

    /// The records for one query. The records of a member rotate.
    #[inline(always)]
    fn select<'a>(&'a self, rotation: u32, rng: &mut Rng) -> impl Iterator<Item = &'a [u8]> + use<'a> {
        let mut bytes = &self.records.bytes[..];
        let mut span = self.draw.select(self.records.count(), rotation, rng);
        if let Some(member) = self.members.get(span.start) {
            bytes = &bytes[member.bytes.clone()];
            span = Span::rotated(member.count, rotation);
        }
        let from_start = split_records(bytes).skip(span.start);
        from_start.chain(split_records(bytes)).take(span.count)
    }
}

/// The answer for a client class.
#[derive(Debug)]
pub struct Answer {
    draw: Draw,
    groups: Box<[Group]>,
    fails: bool,
    /// Two groups contain the same record, and one response takes records from both.
    overlaps: bool,
}

impl Answer {
    /// Each group has at least one record. No groups mean no answer.
    pub fn new(draw: Draw, groups: Box<[Group]>) -> Self {
        Self {
            overlaps: !matches!(draw, Draw::Weight(_)) && overlap(&groups),
            draw,
            groups,
            fails: false,
        }
    }

    /// An answer with the response code SERVFAIL.
    pub fn failure() -> Self {
        Self {
            fails: true,
            ..Self::new(Draw::All, Box::default())
        }
    }

    /// Whether the response code is SERVFAIL.
    pub fn fails(&self) -> bool {
        self.fails
    }

    /// Whether there are no records.
    pub fn is_empty(&self) -> bool {
        self.groups.is_empty()
    }

    /// Whether every query gets a CNAME in place of the requested type.
    pub fn is_alias(&self) -> bool {
        !self.is_empty() && self.groups.iter().all(|group| group.cname)
    }

    /// The group and whether its records rotate, if there is only one group and every query gets all of its records.
    pub fn simple(&self) -> Option<(&Group, bool)> {
        let [group] = &*self.groups else { return None };
        match group.draw {
            Draw::All if !group.cname => Some((group, false)),
            Draw::Rotate if !group.cname => Some((group, true)),
            _ => None,
        }
    }

    /// Selects records for a query. `rotation` counts the earlier queries. Returns nothing if the answer is empty.
    pub fn select(&self, rotation: u32, rng: &mut Rng) -> Option<Selection<'_>> {
        let span = self.draw.select(self.groups.len(), rotation, rng);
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
    /// The response has a single CNAME and nothing else, because a name with a CNAME can have no other
    /// records (RFC 2181 section 10.1).
    pub cname: bool,
}

impl<'a> Selection<'a> {
    /// The selected records, at most `max_count`, without duplicates: pools may share an address, but a record set has
    /// each record once (RFC 2181 section 5).
    pub fn records<'c>(
        &self,
        max_count: usize,
        rng: &'c mut Rng,
    ) -> impl Iterator<Item = &'a [u8]> + use<'a, 'c> {
        let span = self.span;
        let rotation = self.inner_rotation;
        let cname = self.cname;
        let groups = &self.answer.groups;
        let overlaps = self.answer.overlaps;
        let mut seen: Vec<&[u8]> = Vec::new();
        (0..span.count)
            .map(move |step| &groups[(span.start + step) % groups.len()])
            .filter(move |group| group.cname == cname)
            .flat_map(move |group| group.select(rotation, rng))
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
        let selection = answer.select(rotation, &mut rng).unwrap();
        selection.records(50, &mut rng).map(|record| record[13]).collect()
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
            seen[draw.select(3, 0, &mut rng).start] += 1;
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
        assert!(Answer::new(Draw::Rotate, [].into())
            .select(0, &mut Rng::from_seed(1))
            .is_none());
    }

    #[test]
    fn a_pool_of_names_gives_a_single_cname() {
        let mut names = group(Draw::All, &[1, 2]);
        names.cname = true;
        let answer = Answer::new(Draw::All, [names, group(Draw::All, &[3])].into());
        let mut rng = Rng::from_seed(1);
        let selection = answer.select(0, &mut rng).unwrap();
        assert!(selection.cname);
        assert_eq!(selection.records(1, &mut rng).count(), 1);
    }
}
