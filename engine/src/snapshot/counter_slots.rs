//! Assigns counters to steered names. A name keeps the counters of its lines as long as these stay the same, and those
//! of its records until it gets new answers.

use std::collections::HashMap;
use std::mem;

use smallvec::SmallVec;

use crate::counters::Counters;
use crate::name_counters::{CounterRange, NameCounters};
use crate::new_counts::NewCounts;
use crate::snapshot::steered::Steered;

/// Records get at most this many counters, so that enough are left for lines, whose counters drive the rotation.
const MAX_RECORD_COUNTERS: u32 = NameCounters::END / 2;
/// The counts of at most this many former versions of names wait to be taken. Further ones are left out.
const MAX_UNTAKEN_VERSIONS: usize = 200_000;

/// A former version of a steered name, with the counters that the next version does not use.
#[derive(Debug)]
struct Released {
    name: SmallVec<u8, 32>,
    steered: Steered,
    lines: CounterRange,
    records: CounterRange,
}

/// Assigned and free counters, and the counts of former versions of names.
#[derive(Debug, Default)]
pub struct CounterSlots {
    /// The first counter that has never been assigned.
    next: u32,
    /// How many of the counters below `next` were first assigned to records.
    record_counters: u32,
    /// The first counters of free ranges, by the length of the range.
    free: HashMap<u32, Vec<u32>>,
    /// The ranges that the change in progress has assigned. They are freed again if the change is refused.
    assigning: Vec<CounterRange>,
    /// The former and the new counters of each name whose lines the change in progress replaces.
    new_lines: Vec<(CounterRange, CounterRange)>,
    /// What the change in progress releases. The counters stay assigned if the change is refused.
    releasing: Vec<Released>,
    /// Released counters in which a serving thread may still count, because it uses an older snapshot.
    released: Vec<Released>,
    /// The number of queries by line in all counters that have been reset for reuse, so that totals never decrease.
    recycled_counts: HashMap<Box<str>, u64>,
    /// What had not been taken from these counters when they were reset.
    untaken: NewCounts,
}

impl CounterSlots {
    /// Assigns counters to a name with new answers. `previous` is the version that it replaces.
    pub fn assign(&mut self, name: &[u8], steered: &mut Steered, previous: Option<&Steered>) {
        let lines = self.assign_lines(steered, previous);
        let next_before = self.next;
        let count = steered.answers().record_count();
        let records = self.take(count, MAX_RECORD_COUNTERS - self.record_counters);
        self.record_counters += self.next - next_before;
        steered.set_record_counters(records);
        if let Some(previous) = previous {
            self.release_ranges(name, previous, lines, previous.answers().counters());
        }
    }

    /// Assigns counters to a name that has a new plan for the answers of its `previous` version.
    pub fn assign_for_plan(&mut self, name: &[u8], steered: &mut Steered, previous: &Steered) {
        let lines = self.assign_lines(steered, Some(previous));
        if lines != CounterRange::NONE {
            self.release_ranges(name, previous, lines, CounterRange::NONE);
        }
    }

    /// Gives `steered` the counters of `previous` if the lines are the same, and otherwise new counters. Returns the
    /// counters that are no longer used.
    fn assign_lines(&mut self, steered: &mut Steered, previous: Option<&Steered>) -> CounterRange {
        let former = previous.map_or(CounterRange::NONE, Steered::counters);
        if previous.is_some_and(|previous| previous.lines() == steered.lines()) {
            steered.set_counters(former);
            return CounterRange::NONE;
        }
        let range = self.take(steered.lines().len() as u32, NameCounters::END);
        steered.set_counters(range);
        if previous.is_some() {
            self.new_lines.push((former, range));
        }
        former
    }

    /// Releases the counters of a name that is no longer steered.
    pub fn release(&mut self, name: &[u8], steered: &Steered) {
        self.release_ranges(name, steered, steered.counters(), steered.answers().counters());
    }

    fn release_ranges(&mut self, name: &[u8], steered: &Steered, lines: CounterRange, records: CounterRange) {
        self.releasing.push(Released {
            name: name.into(),
            steered: steered.clone(),
            lines,
            records,
        });
    }

    /// Undoes everything since the last `commit`: the change was refused.
    pub fn roll_back(&mut self) {
        self.releasing.clear();
        self.new_lines.clear();
        for range in mem::take(&mut self.assigning) {
            self.set_free(range);
        }
    }

    /// Confirms everything since the last `commit`: the change is about to be published.
    pub fn commit(&mut self, counters: &Counters) {
        let reader = counters.reader();
        for (former, new) in mem::take(&mut self.new_lines) {
            counters.carry_total(reader.total(former), new);
        }
        self.assigning = Vec::new();
        if self.released.is_empty() {
            self.released = mem::take(&mut self.releasing);
        } else {
            self.released.extend(mem::take(&mut self.releasing));
        }
    }

    /// Resets the released counters and makes them available. Call this only when no thread uses an older snapshot.
    pub fn recycle(&mut self, counters: &Counters) {
        self.keep_new_counts(counters);
        for released in mem::take(&mut self.released) {
            add_to_sums(&mut self.recycled_counts, &released, counters);
            for range in [released.lines, released.records] {
                counters.clear_range(range);
                self.set_free(range);
            }
        }
    }

    /// Takes the new counts of all former versions of names.
    pub fn take_new_counts(&mut self, counters: &Counters) -> NewCounts {
        self.keep_new_counts(counters);
        mem::take(&mut self.untaken)
    }

    fn keep_new_counts(&mut self, counters: &Counters) {
        let reader = counters.reader();
        for released in &self.released {
            let has_room = self.untaken.names.len() < MAX_UNTAKEN_VERSIONS;
            self.untaken
                .take(&released.name, &released.steered, &reader, has_room);
        }
    }

    /// The number of queries by line, for names that are no longer steered.
    pub fn released_counts(&self, counters: &Counters) -> HashMap<Box<str>, u64> {
        let mut sums = self.recycled_counts.clone();
        for released in &self.released {
            add_to_sums(&mut sums, released, counters);
        }
        sums
    }

    /// A free range of `count` counters. At most `max_unused` counters that were never assigned may be used for it.
    fn take(&mut self, count: u32, max_unused: u32) -> CounterRange {
        let first = match self.free.get_mut(&count).and_then(Vec::pop) {
            Some(reusable) => reusable,
            None if count > max_unused.min(NameCounters::END - self.next) => return CounterRange::NONE,
            None => {
                self.next += count;
                self.next - count
            }
        };
        let range = CounterRange { first, count };
        self.assigning.push(range);
        range
    }

    fn set_free(&mut self, range: CounterRange) {
        if range.count > 0 {
            self.free.entry(range.count).or_default().push(range.first);
        }
    }
}

fn add_to_sums(sums: &mut HashMap<Box<str>, u64>, released: &Released, counters: &Counters) {
    if released.lines == CounterRange::NONE {
        return;
    }
    let counts = counters.read_range(released.lines);
    for (line, count) in released.steered.lines().iter().zip(counts) {
        *sums.entry(line.clone()).or_default() += count;
    }
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::client_classes::ClientClasses;
    use crate::plan::{Plan, PlanInput};
    use crate::snapshot::answer::Answer;
    use crate::snapshot::draw::Draw;
    use crate::snapshot::precomputed::Builder;

    fn steered(line: &str) -> Steered {
        let input = PlanInput {
            lines: [line.into()].into(),
            ..PlanInput::of_answers([0].into())
        };
        let plan = Arc::new(Plan::new(&ClientClasses::default(), &input).unwrap());
        let mut answers = Builder::default();
        answers.add(Answer::new(Draw::All, [].into()));
        Steered::new(plan, answers.take(1)).unwrap()
    }

    fn assigned(slots: &mut CounterSlots, line: &str, previous: Option<&Steered>) -> Steered {
        let mut name = steered(line);
        slots.assign(b"", &mut name, previous);
        name
    }

    #[test]
    fn a_name_keeps_its_counters_while_its_lines_stay_the_same() {
        let mut slots = CounterSlots::default();
        let first = assigned(&mut slots, "default", None);
        let same = assigned(&mut slots, "default", Some(&first));
        let other = assigned(&mut slots, "cn", Some(&first));
        assert_eq!(first.counters(), same.counters());
        assert_ne!(first.counters(), other.counters());
    }

    #[test]
    fn a_released_counter_is_added_to_its_line_before_reuse() {
        let mut slots = CounterSlots::default();
        let counters = Counters::default();
        let counts = counters.for_thread();
        let first = assigned(&mut slots, "cn", None);
        counts.by_name.count(first.counters().first);
        slots.release(b"", &first);
        slots.commit(&Counters::default());
        assert_ne!(assigned(&mut slots, "default", None).counters(), first.counters());
        slots.recycle(&counters);
        assert_eq!(slots.released_counts(&counters).get("cn"), Some(&1));
        let next = assigned(&mut slots, "default", None);
        assert_eq!(
            (next.counters(), counters.read_range(next.counters())),
            (first.counters(), vec![0])
        );
    }

    #[test]
    fn a_refused_change_neither_assigns_nor_releases_counters() {
        let mut slots = CounterSlots::default();
        let first = assigned(&mut slots, "cn", None);
        slots.commit(&Counters::default());
        let refused = assigned(&mut slots, "default", Some(&first));
        slots.roll_back();
        slots.commit(&Counters::default());
        slots.recycle(&Counters::default());
        let next = assigned(&mut slots, "default", None);
        assert_eq!(next.counters(), refused.counters());
    }
}
