//! Assigns counters to steered names. A name keeps its counters as long as its lines stay the same.

use std::collections::HashMap;
use std::sync::Arc;

use crate::counters::Counters;
use crate::name_counters::{CounterRange, NameCounters};
use crate::plan::Plan;
use crate::snapshot::steered::Steered;

/// Assigned and free counters, and the counts of names that are no longer steered.
#[derive(Debug, Default)]
pub struct CounterSlots {
    /// The first counter that has never been assigned.
    next: u32,
    /// The first counters of free ranges, by the length of the range.
    free: HashMap<u32, Vec<u32>>,
    /// The ranges that the change in progress has assigned. They are freed again if the change is refused.
    assigning: Vec<CounterRange>,
    /// The ranges that the change in progress releases. They stay assigned if the change is refused.
    releasing: Vec<(CounterRange, Arc<Plan>)>,
    /// Released ranges in which a serving thread may still count, because it uses an older snapshot.
    released: Vec<(CounterRange, Arc<Plan>)>,
    /// The number of queries by line in all counters that have been reset for reuse, so that totals never decrease.
    recycled_counts: HashMap<Box<str>, u64>,
}

impl CounterSlots {
    /// Gives `steered` the counters of its `previous` version if the lines are the same, and otherwise new counters.
    pub fn assign(&mut self, steered: &mut Steered, previous: Option<&Steered>) {
        if let Some(previous) = previous {
            if previous.lines() == steered.lines() {
                steered.set_counters(previous.counters());
                return;
            }
            self.release(previous);
        }
        let range = self.take(steered.lines().len() as u32);
        self.assigning.push(range);
        steered.set_counters(range);
    }

    /// Releases the counters of a name that is no longer steered.
    pub fn release(&mut self, steered: &Steered) {
        self.releasing.push((steered.counters(), steered.plan()));
    }

    /// Undoes everything since the last `commit`: the change was refused.
    pub fn roll_back(&mut self) {
        self.releasing.clear();
        for range in std::mem::take(&mut self.assigning) {
            self.set_free(range);
        }
    }

    /// Confirms everything since the last `commit`: the change has been published.
    pub fn commit(&mut self) {
        self.assigning.clear();
        self.released.append(&mut self.releasing);
    }

    /// Resets the released counters and makes them available. Call this only when no thread uses an older snapshot.
    pub fn recycle(&mut self, counters: &Counters) {
        for (range, plan) in std::mem::take(&mut self.released) {
            add_to_sums(&mut self.recycled_counts, range, &plan, counters);
            counters.clear_range(range);
            self.set_free(range);
        }
    }

    /// The number of queries by line, for names that are no longer steered.
    pub fn released_counts(&self, counters: &Counters) -> HashMap<Box<str>, u64> {
        let mut sums = self.recycled_counts.clone();
        for (range, plan) in &self.released {
            add_to_sums(&mut sums, *range, plan, counters);
        }
        sums
    }

    fn take(&mut self, count: u32) -> CounterRange {
        let reusable = self.free.get_mut(&count).and_then(Vec::pop);
        let first = reusable.unwrap_or(self.next);
        if first + count > NameCounters::END {
            return CounterRange::NONE;
        }
        if reusable.is_none() {
            self.next += count;
        }
        CounterRange { first, count }
    }

    fn set_free(&mut self, range: CounterRange) {
        if range.count > 0 {
            self.free.entry(range.count).or_default().push(range.first);
        }
    }
}

fn add_to_sums(sums: &mut HashMap<Box<str>, u64>, range: CounterRange, plan: &Plan, counters: &Counters) {
    for (line, count) in plan.lines.iter().zip(counters.read_range(range)) {
        *sums.entry(line.clone()).or_default() += count;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client_classes::ClientClasses;
    use crate::plan::PlanInput;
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
        slots.assign(&mut name, previous);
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
        slots.release(&first);
        slots.commit();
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
        slots.commit();
        let refused = assigned(&mut slots, "default", Some(&first));
        slots.roll_back();
        slots.commit();
        slots.recycle(&Counters::default());
        let next = assigned(&mut slots, "default", None);
        assert_eq!(next.counters(), refused.counters());
    }
}
