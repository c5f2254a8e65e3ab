//! Reads snapshots and changes, which `trunkline/snapshot/format.py` writes.
//!
//! ```text
//! message   "TKLN" version:u16 0:u16 length-of-the-rest:u64 step*          numbers are little-endian
//! step      1 classes       classes:u32 n4:u32 n6:u32 start:u32*n4 class:u16*n4 (high:u64 low:u64)*n6 class:u16*n6
//!           2 remove zone   name
//!           3 put zone      name n:u32 (name n:u16 (type:u16 ttl:u32 rdatas)*)*
//!           4 stop steering name type:u16
//!           5 plan          n:u32 answer:u16*n line:u16*n m:u16 (length:u8 code)*m   numbered within the message
//!           6 steer         name type:u16 ttl:u32 plan:u32 n:u16 answer*
//!           7 options       extended-errors:u8 tcp-idle:u16 query-log:u32 n:u8 (16 bytes)*n
//!                           nsid:text version:text hostname:text
//!           8 limits        identical:u32 all:u32 slip:u32 connections:u32 per-network:u32 query-timeout:u16 n:u16
//!                           (length:u8 octets:u8 address)*n                  octets: 4 or 16
//!           9 change plan   name type:u16 plan:u32         the answers stay the same
//!          10 private       class:u16                      client subnets in this class are ignored
//!          11 sign zone     name n:u8 (tag:u16 private:32 bytes public:64 bytes)*n     a zone of this message
//!          12 requests      kinds:u8                       the RequestKinds that Python answers
//!          13 change zone   name n:u32 (name n:u16 (type:u16 ttl:u32 rdatas)*)*     names without records are removed
//!          14 grouped plan  as 5, and group:u16*n          a scope ends where the group changes
//!          15 negative TTL  name type:u16 ttl:u32          a limit for denials of the name; 0 removes it
//! answer    (128 ttl:u32)? 129? list group*                                see below for 128 and 129
//! list      draw:u8 n:u16 weight:u32*n (draws 2, 4) key:u64*n (draw 4)     draw: 0 all, 1 rotate, 2 by weight,
//!                                                                          4 by weight and client network; for an
//!                                                                          answer with n = 0: 3 SERVFAIL, 5 NODATA
//! group     0 list rdata*                                                  each record is a member
//!           1 list rdata*                                                  CNAMEs in place of the type
//!           2 list size:u16*n rdata*                                       each member has `size` records
//! rdatas    n:u16 rdata*
//! rdata     length:u16 bytes
//! name      length:u8 bytes
//! text      length:u8 bytes
//! ```
//!
//! `x*n` is `n` times `x`, `x*` is `x` as often as the preceding count says, and `x?` is optional.
//!
//! The byte 128 precedes an answer's own TTL. The answer gets the lower of this TTL and the name's TTL. If
//! any answer of a name has the byte 129 or uses draw 4, all answers of that name have a scope of at least
//! /24 or /48.
//!
//! A name whose only record set has the type 0 exists only above a challenge, and does not stop wildcards.
//!
//! Input is not trusted: a message with any error is refused as a whole.

mod reader;
mod records;
mod settings;
mod steered;
#[cfg(test)]
mod tests;

use std::sync::{Arc, Weak};

use crate::client_classes::{ClientClasses, Ranges};
use crate::error::Unreadable;
use crate::plan::{Plan, PlanInput, Plans};
use crate::requests::RequestKinds;
use crate::snapshot::Snapshot;
use crate::snapshot::counter_slots::CounterSlots;
use crate::snapshot::format::reader::Reader;
use crate::snapshot::precomputed::Builder;

/// The first byte of each step.
mod step {
    pub const CLASSES: u8 = 1;
    pub const REMOVE_ZONE: u8 = 2;
    pub const PUT_ZONE: u8 = 3;
    pub const STOP_STEERING: u8 = 4;
    pub const PLAN: u8 = 5;
    pub const STEER: u8 = 6;
    pub const OPTIONS: u8 = 7;
    pub const LIMITS: u8 = 8;
    pub const CHANGE_PLAN: u8 = 9;
    pub const PRIVATE: u8 = 10;
    pub const SIGN_ZONE: u8 = 11;
    pub const REQUESTS: u8 = 12;
    pub const CHANGE_ZONE: u8 = 13;
    pub const GROUPED_PLAN: u8 = 14;
    pub const NEGATIVE_TTL: u8 = 15;
}

/// The state for building snapshots, which is kept from one change to the next.
#[derive(Default)]
pub struct SnapshotBuilder {
    plans: Plans,
    /// Counters of steered names.
    pub counter_slots: CounterSlots,
    /// Replaced snapshots that threads may still use.
    pub replaced: Vec<Weak<Snapshot>>,
}

/// Applies `change` to a copy of `current`, completely or not at all.
pub fn apply(
    current: &Snapshot,
    builder: &mut SnapshotBuilder,
    change: &[u8],
) -> Result<Snapshot, Unreadable> {
    apply_steps(current.clone(), None, builder, change)
}

/// Makes a new snapshot from `change`. Names that are also steered in `current` keep the counters of
/// their lines.
pub fn apply_whole(
    current: &Snapshot,
    builder: &mut SnapshotBuilder,
    change: &[u8],
) -> Result<Snapshot, Unreadable> {
    let snapshot = apply_steps(Snapshot::default(), Some(current), builder, change)?;
    for (name, steered) in current.all_steered() {
        if snapshot.steered_at(name, steered.kind()).is_none() {
            builder.counter_slots.release(name, steered);
        }
    }
    Ok(snapshot)
}

/// Applies the steps of `change` to `snapshot`. If the change describes a whole snapshot, `replaced` is the
/// previous snapshot. Names that are steered in both snapshots take over their counters from `replaced`.
fn apply_steps(
    mut snapshot: Snapshot,
    replaced: Option<&Snapshot>,
    builder: &mut SnapshotBuilder,
    change: &[u8],
) -> Result<Snapshot, Unreadable> {
    let mut steps = Reader::open(change)?;
    let mut plans: Vec<Arc<Plan>> = Vec::new();
    let mut answers = Builder::default();
    while !steps.is_empty() {
        match steps.u8()? {
            step::CLASSES => snapshot.client_classes = Arc::new(steps.client_classes()?),
            step::REMOVE_ZONE => Arc::make_mut(&mut snapshot.zones).remove(steps.name()?),
            step::PUT_ZONE => Arc::make_mut(&mut snapshot.zones).put(steps.zone()?),
            step::STOP_STEERING => {
                let name = steps.name()?;
                let kind = steps.u16()?;
                if let Some(steered) = snapshot.steered_at(name, kind) {
                    builder.counter_slots.release(name, steered);
                }
                Arc::make_mut(&mut snapshot.steered).remove(name, kind);
            }
            step::PLAN => {
                let input = steps.plan()?;
                plans.push(builder.plans.intern(&snapshot.client_classes, input)?);
            }
            step::STEER => {
                let (name, mut steered) = steps.steered(&plans, &mut answers)?;
                let previous = replaced.unwrap_or(&snapshot).steered_at(name, steered.kind());
                builder.counter_slots.assign(name, &mut steered, previous);
                Arc::make_mut(&mut snapshot.steered).put(name, steered);
            }
            step::OPTIONS => snapshot.server_options = Arc::new(steps.server_options()?),
            step::LIMITS => snapshot.limits = Arc::new(steps.limits()?),
            step::CHANGE_PLAN => {
                let name = steps.name()?;
                let kind = steps.u16()?;
                let plan = Arc::clone(steps.known_plan(&plans)?);
                let not_steered = || Unreadable::new("it changes the plan of a name that is not steered");
                let previous = snapshot.steered_at(name, kind).ok_or_else(not_steered)?;
                let mut steered = previous.with_plan(plan)?;
                builder
                    .counter_slots
                    .assign_for_plan(name, &mut steered, previous);
                Arc::make_mut(&mut snapshot.steered).put(name, steered);
            }
            step::PRIVATE => {
                let class = steps.u16()?;
                if u32::from(class) >= snapshot.client_classes.classes {
                    return Err(Unreadable::new(
                        "private addresses have a class that does not exist",
                    ));
                }
                Arc::make_mut(&mut snapshot.client_classes).private = Some(class);
            }
            step::SIGN_ZONE => Arc::make_mut(&mut snapshot.zones).sign(steps.name()?, steps.zone_keys()?)?,
            step::CHANGE_ZONE => {
                let no_such_zone = || Unreadable::new("it changes a zone that does not exist");
                let zone = snapshot.zones.get(steps.name()?).ok_or_else(no_such_zone)?;
                let changed = zone.with_names(steps.zone_names()?)?;
                Arc::make_mut(&mut snapshot.zones).put(changed);
            }
            step::REQUESTS => {
                Arc::make_mut(&mut snapshot.server_options).requests = RequestKinds(steps.u8()?)
            }
            step::GROUPED_PLAN => {
                let input = steps.grouped_plan()?;
                plans.push(builder.plans.intern(&snapshot.client_classes, input)?);
            }
            step::NEGATIVE_TTL => {
                let name = steps.name()?;
                let kind = steps.u16()?;
                let ttl = Some(steps.ttl()?).filter(|ttl| *ttl > 0);
                Arc::make_mut(&mut snapshot.negative_ttls).set(name, kind, ttl);
            }
            _ => return Err(Unreadable::new("it has an unknown step")),
        }
    }
    Ok(snapshot)
}

impl<'a> Reader<'a> {
    fn client_classes(&mut self) -> Result<ClientClasses, Unreadable> {
        let classes = self.u32()?;
        let v4_count = self.u32()?;
        let v6_count = self.u32()?;
        let v4_starts = self.numbers(v4_count, u32::from_le_bytes)?;
        let v4_classes = self.numbers(v4_count, u16::from_le_bytes)?;
        // Each address is two little-endian numbers, the high one first: swap the halves.
        let v6_starts = self.numbers(v6_count, |pair: [u8; 16]| {
            u128::from_le_bytes(pair).rotate_left(64)
        })?;
        let v6_classes = self.numbers(v6_count, u16::from_le_bytes)?;
        Ok(ClientClasses {
            classes,
            v4: Ranges::new(v4_starts, v4_classes, classes)?,
            v6: Ranges::new(v6_starts, v6_classes, classes)?,
            private: None,
        })
    }

    fn plan(&mut self) -> Result<PlanInput, Unreadable> {
        let count = self.u32()?;
        let answer_of_class = self.numbers(count, u16::from_le_bytes)?;
        let line_of_class = self.numbers(count, u16::from_le_bytes)?;
        let mut lines = Vec::new();
        for _ in 0..self.u16()? {
            let code = self.text()?.into_vec();
            let not_text = |_| Unreadable::new("it has a line code that is not UTF-8");
            lines.push(String::from_utf8(code).map_err(not_text)?.into());
        }
        Ok(PlanInput {
            answer_of_class,
            line_of_class,
            lines: lines.into(),
            group_of_class: Box::default(),
        })
    }

    fn grouped_plan(&mut self) -> Result<PlanInput, Unreadable> {
        let mut plan = self.plan()?;
        plan.group_of_class = self.numbers(plan.answer_of_class.len() as u32, u16::from_le_bytes)?;
        Ok(plan)
    }
}
