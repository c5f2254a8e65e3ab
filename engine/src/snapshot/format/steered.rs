//! Reads steered answers.

use std::sync::Arc;

use crate::error::Unreadable;
use crate::plan::Plan;
use crate::snapshot::answer::{Answer, Group, Negative};
use crate::snapshot::draw::Draw;
use crate::snapshot::format::reader::Reader;
use crate::snapshot::format::records::checked_rdata;
use crate::snapshot::precomputed::Builder;
use crate::snapshot::records::record_head;
use crate::snapshot::steered::Steered;
use crate::snapshot::sticky::Rendezvous;
use crate::wire::kind;

/// The values of `Draw` in Python.
mod draw {
    pub const ALL: u8 = 0;
    pub const ROTATE: u8 = 1;
    pub const WEIGHT: u8 = 2;
    pub const FAIL: u8 = 3;
    pub const STICKY: u8 = 4;
    pub const EMPTY: u8 = 5;
}

/// The first byte of a group.
mod form {
    pub const RECORDS: u8 = 0;
    pub const CNAMES: u8 = 1;
    pub const MEMBERS: u8 = 2;
}

/// The first byte of an answer that has its own TTL. No draw has this value.
const OWN_TTL: u8 = 0x80;
/// Marks an answer as valid for one client network only. The byte precedes the answer's list, and applies to
/// all answers of the name. No draw has this value.
const BY_NETWORK: u8 = 0x81;

impl<'a> Reader<'a> {
    pub(super) fn steered(
        &mut self,
        plans: &[Arc<Plan>],
        answers: &mut Builder,
    ) -> Result<(&'a [u8], Steered), Unreadable> {
        let name = self.name()?;
        let kind = self.u16()?;
        let ttl = self.ttl()?;
        let plan = self.known_plan(plans)?;
        for _ in 0..self.u16()? {
            let ttl = self.answer_ttl(ttl)?;
            if self.skip_marker(BY_NETWORK) {
                answers.limit_to_network();
            }
            if self.simple_answer(kind, ttl, answers).is_none() {
                answers.add(self.answer(kind, ttl)?);
            }
        }
        Ok((name, Steered::new(Arc::clone(plan), answers.take(kind))?))
    }

    /// Reads the index of a plan, and returns that plan. `plans` are those that the message has defined so far.
    pub(super) fn known_plan<'p>(&mut self, plans: &'p [Arc<Plan>]) -> Result<&'p Arc<Plan>, Unreadable> {
        let no_such_plan = || Unreadable::new("a steered name refers to a plan that is not in the message");
        plans.get(self.u32()? as usize).ok_or_else(no_such_plan)
    }

    /// The TTL of the next answer: `name_ttl`, unless the answer begins with a lower TTL of its own.
    fn answer_ttl(&mut self, name_ttl: u32) -> Result<u32, Unreadable> {
        if self.skip_marker(OWN_TTL) {
            Ok(self.ttl()?.min(name_ttl))
        } else {
            Ok(name_ttl)
        }
    }

    /// Skips the next byte if it equals `marker`, and returns whether it did.
    fn skip_marker(&mut self, marker: u8) -> bool {
        let rest = self.rest.strip_prefix(&[marker]);
        self.rest = rest.unwrap_or(self.rest);
        rest.is_some()
    }

    /// A shortcut that adds the next answer to `answers` without building an `Answer`. It handles the most
    /// common case: a single group whose records have the same length, and are all sent to every query. For
    /// any other answer, or an invalid one, it returns `None` and consumes no input.
    fn simple_answer(&mut self, kind: u16, ttl: u32, answers: &mut Builder) -> Option<()> {
        let (&head, rest) = self.rest.split_first_chunk()?;
        // The seven bytes are:
        // - the draw of the groups
        // - the number of groups (two bytes), which must be 1
        // - the form of the group, which must be 0 (`form::RECORDS`)
        // - the draw of its records
        // - the number of its records (two bytes)
        let [
            draw::ALL | draw::ROTATE,
            1,
            0,
            0,
            draw @ (draw::ALL | draw::ROTATE),
            count_low,
            count_high,
        ] = head
        else {
            return None;
        };
        let count = usize::from(u16::from_le_bytes([count_low, count_high]));
        // Each entry is the length of the data, and the data. All entries must have the length of the first.
        let length_bytes: &[u8; 2] = rest.first_chunk()?;
        let length = u16::from_le_bytes(*length_bytes);
        let entry_length = length_bytes.len() + usize::from(length);
        let (entries, rest) = rest.split_at_checked(count * entry_length)?;
        let rdatas = entries
            .chunks_exact(entry_length)
            .map(|entry| &entry[length_bytes.len()..]);
        let is_uniform = entries
            .chunks_exact(entry_length)
            .all(|entry| entry.starts_with(length_bytes));
        let is_valid = rdatas.clone().all(|rdata| checked_rdata(kind, rdata).is_ok());
        if count == 0 || !is_uniform || !is_valid {
            return None;
        }
        let record = record_head(kind, ttl, length);
        answers.add_uniform(record, draw == draw::ROTATE, rdatas)?;
        self.rest = rest;
        Some(())
    }

    fn answer(&mut self, kind: u16, ttl: u32) -> Result<Answer, Unreadable> {
        let list = self.list()?;
        match (list.draw, list.count) {
            (draw::FAIL, 0) => return Ok(Answer::without_records(Negative::Failure)),
            (draw::EMPTY, 0) => return Ok(Answer::without_records(Negative::NoData { ttl })),
            _ => {}
        }
        let mut groups = Vec::new();
        let mut kept_indexes = Vec::new();
        for index in 0..list.count {
            // A group without records is left out, with its weight.
            if let Some(group) = self.group(kind, ttl)? {
                groups.push(group);
                kept_indexes.push(index);
            }
        }
        let draw = list.draw(kept_indexes.into_iter())?;
        Ok(Answer::new(draw, groups.into()))
    }

    fn group(&mut self, kind: u16, ttl: u32) -> Result<Option<Group>, Unreadable> {
        let cname = match self.u8()? {
            form::RECORDS => false,
            form::CNAMES => true,
            form::MEMBERS => return self.group_of_members(kind, ttl),
            _ => {
                return Err(Unreadable::new(
                    "a group has neither CNAMEs nor the requested type",
                ));
            }
        };
        let list = self.list()?;
        let kind = if cname { kind::CNAME } else { kind };
        let records = self.records(kind, ttl, list.count)?;
        let draw = list.draw(0..list.count)?;
        Ok((list.count > 0).then_some(Group::new(draw, records, cname)))
    }

    /// Reads a group whose members may have several records.
    fn group_of_members(&mut self, kind: u16, ttl: u32) -> Result<Option<Group>, Unreadable> {
        let list = self.list()?;
        let draw = list.draw(0..list.count)?;
        if !matches!(list.draw, draw::WEIGHT | draw::STICKY) {
            return Err(Unreadable::new(
                "only members that are drawn by weight can have several records",
            ));
        }
        let sizes = self.numbers(u32::from(list.count), u16::from_le_bytes)?;
        if sizes.contains(&0) {
            return Err(Unreadable::new("a member of a group has no records"));
        }
        let total = sizes
            .iter()
            .try_fold(0u16, |total, &size| total.checked_add(size));
        let total = total.ok_or_else(|| Unreadable::new("a group has more than 65,535 records"))?;
        let records = self.records(kind, ttl, total)?;
        Ok((list.count > 0).then(|| Group::of_members(draw, records, &sizes)))
    }

    fn list(&mut self) -> Result<List, Unreadable> {
        let draw = self.u8()?;
        let count = self.u16()?;
        let weights = match draw {
            draw::WEIGHT | draw::STICKY => self.numbers(u32::from(count), u32::from_le_bytes)?,
            _ => Box::default(),
        };
        let keys = match draw {
            draw::STICKY => self.numbers(u32::from(count), u64::from_le_bytes)?,
            _ => Box::default(),
        };
        Ok(List {
            draw,
            count,
            weights,
            keys,
        })
    }
}

/// The head of a list that queries select from.
struct List {
    draw: u8,
    count: u16,
    weights: Box<[u32]>,
    keys: Box<[u64]>,
}

impl List {
    /// The `Draw` for the items with these indexes. The caller leaves out the indexes of groups without records.
    fn draw(&self, indexes: impl Iterator<Item = u16> + Clone) -> Result<Draw, Unreadable> {
        let keys = indexes
            .clone()
            .filter_map(|index| self.keys.get(usize::from(index)).copied());
        let weights = indexes.map(|index| self.weights.get(usize::from(index)).copied().unwrap_or(0));
        match self.draw {
            draw::ALL => Ok(Draw::All),
            draw::ROTATE => Ok(Draw::Rotate),
            draw::WEIGHT | draw::STICKY
                if weights.clone().all(|weight| weight == 0) && weights.clone().count() > 0 =>
            {
                Err(Unreadable::new("all weights of a list are zero"))
            }
            draw::WEIGHT => Ok(Draw::by_weight(weights)),
            // Only an empty list has no member to draw.
            draw::STICKY => Ok(Rendezvous::new(keys.zip(weights))
                .map(Box::new)
                .map_or(Draw::All, Draw::Sticky)),
            draw::FAIL | draw::EMPTY => Err(Unreadable::new(
                "only an answer without groups can be SERVFAIL or NODATA",
            )),
            unknown => Err(Unreadable::new(format!(
                "a list has the unknown selection {unknown}"
            ))),
        }
    }
}
