//! Finds the answer for a client's address, and its scope: the prefix around that address for which the
//! answer is valid.
//!
//! A client class is a set of addresses that get the same answer for every name. A line is a set of client networks,
//! such as those of a carrier: queries are counted by line. A plan does not contain the answers and lines themselves,
//! but their indexes in the lists of each name, so that many names can share it.
//!
//! ```text
//! ClientClasses   950,000 ranges ─► class       (one table for all names)
//! Plan            class ─► answer, line         (shared by all names with the same input)
//! Layout          merged ranges ─► class, scope; for carriers a few thousand, which fit the CPU caches
//! ```
//!
//! Neighbouring ranges with the same answer share a scope, whatever their lines, unless they are in different
//! groups. Clients are in different groups if their answers can differ after a change of health, even if the
//! answers are equal now. Such clients must not share a scope. Some resolvers refresh a cached answer with
//! one query for its whole scope, so they would continue to give all these clients the same answer.
//!
//! A cohort is the classes with the same group and answer. A failover gives cohorts other answers, but keeps them
//! together. So the new plan shares the layout of the old one.
//!
//! If a layout tells countries apart, its merged ranges take 8 MB. Only the first few such layouts get their own. All
//! others share one table of the unmerged ranges, and add only where their scopes end.

use std::collections::HashMap;
use std::sync::{Arc, Weak};

use crate::client_classes::ClientClasses;
use crate::dnstap::message::TextField;
use crate::error::Unreadable;
use crate::ip::{Family, Ip};
use crate::range_index::Candidates;
pub use crate::segments::Match;
use crate::segments::{ClassAnswer, ClassEntry, LargeTables, Segments};

/// The answer, the line and the group of each client class.
#[derive(Debug, Clone, Default, PartialEq, Eq, Hash)]
pub struct PlanInput {
    /// The index of each class's answer.
    pub answer_of_class: Box<[u16]>,
    /// The index of the line that each class is counted under.
    pub line_of_class: Box<[u16]>,
    /// Codes of these lines; never empty.
    pub lines: Box<[Box<str>]>,
    /// The index of each class's group. If the list is empty, all classes are in one group.
    pub group_of_class: Box<[u16]>,
}

impl PlanInput {
    fn validate(&self, client_classes: &ClientClasses) -> Result<(), Unreadable> {
        let class_count = client_classes.classes as usize;
        let groups_fit = [0, class_count].contains(&self.group_of_class.len());
        if self.answer_of_class.len() != class_count || self.line_of_class.len() != class_count || !groups_fit
        {
            return Err(Unreadable::new("a plan does not fit the client classes"));
        }
        let highest_line = self.line_of_class.iter().copied().max().unwrap_or(0);
        if usize::from(highest_line) >= self.lines.len() {
            return Err(Unreadable::new("a plan refers to a line that it does not have"));
        }
        Ok(())
    }

    /// The entry of each class. Cohorts are numbered in the order of their first classes, so that the entries stay the
    /// same when whole groups get other answers.
    fn entries(&self) -> Result<Vec<ClassEntry>, Unreadable> {
        let mut numbers = HashMap::new();
        let mut entries = Vec::with_capacity(self.answer_of_class.len());
        for (class, &answer) in self.answer_of_class.iter().enumerate() {
            let group = self.group_of_class.get(class).copied().unwrap_or(0);
            let next_cohort = numbers.len();
            let cohort = *numbers.entry((group, answer)).or_insert(next_cohort);
            entries.push(ClassEntry::new(cohort as u16, self.line_of_class[class]));
        }
        if numbers.len() > usize::from(ClassEntry::PRIVATE.cohort()) {
            return Err(Unreadable::new("a plan has too many groups"));
        }
        Ok(entries)
    }

    /// An input with these answers, in which all classes are counted under the line `default`.
    pub fn of_answers(answer_of_class: Box<[u16]>) -> Self {
        Self {
            line_of_class: vec![0; answer_of_class.len()].into(),
            answer_of_class,
            lines: ["default".into()].into(),
            group_of_class: Box::default(),
        }
    }
}

/// Marks the entry of private addresses, so that a private client subnet can be recognized and ignored.
///
/// If all clients have the same group and answer, private addresses need no scope of their own. The scope is then 0.
fn mark_private(client_classes: &ClientClasses, private_class: usize, entries: &mut [ClassEntry]) {
    let private = entries[private_class];
    let shares_scope = |entry: &ClassEntry| entry.cohort() == private.cohort();
    // A class may have no range.
    let mut used_classes = client_classes.v4.values.iter().chain(&client_classes.v6.values);
    let all_share_scope = entries.iter().all(shares_scope)
        || used_classes.all(|&class| shares_scope(&entries[usize::from(class)]));
    entries[private_class] = if all_share_scope {
        private.for_private()
    } else {
        ClassEntry::PRIVATE
    };
}

/// The scope of every address, and a class with its cohort and line.
#[derive(Debug)]
struct Layout {
    v4: Segments<u32>,
    v6: Segments<u128>,
}

/// The layouts in use.
#[derive(Default)]
struct Layouts {
    by_entries: HashMap<Vec<ClassEntry>, Weak<Layout>>,
    large_v4: LargeTables<u32>,
    large_v6: LargeTables<u128>,
}

impl Layouts {
    /// The layout for classes with these entries: an existing one if some plan still uses it, or else a new one.
    fn intern(&mut self, client_classes: &ClientClasses, entries: Vec<ClassEntry>) -> Arc<Layout> {
        if let Some(layout) = self.by_entries.get(&entries).and_then(Weak::upgrade) {
            return layout;
        }
        let layout = Arc::new(Layout {
            v4: Segments::new(&client_classes.v4, &entries, &mut self.large_v4),
            v6: Segments::new(&client_classes.v6, &entries, &mut self.large_v6),
        });
        self.by_entries.insert(entries, Arc::downgrade(&layout));
        layout
    }
}

/// The answer, line and scope of every address.
#[derive(Debug)]
pub struct Plan {
    layout: Arc<Layout>,
    answer_of_class: Box<[ClassAnswer]>,
    /// The index of the line for queries whose source address is private. `answer_of_class` has a marker in its place.
    private_line: u16,
    /// Codes of the lines that clients are counted under.
    pub lines: Box<[Box<str>]>,
    /// The same lines, encoded for dnstap.
    pub dnstap_lines: Box<[TextField]>,
    /// The highest index of an answer.
    pub highest_answer: u16,
}

impl Plan {
    /// `input` has one answer and one line for each class of `client_classes`.
    pub fn new(client_classes: &ClientClasses, input: &PlanInput) -> Result<Self, Unreadable> {
        Self::sharing(&mut Layouts::default(), client_classes, input)
    }

    /// Like `new`, but takes its layout from `layouts`, or adds it to them.
    fn sharing(
        layouts: &mut Layouts,
        client_classes: &ClientClasses,
        input: &PlanInput,
    ) -> Result<Self, Unreadable> {
        input.validate(client_classes)?;
        let mut entries = input.entries()?;
        let private_class = client_classes
            .private
            .map(usize::from)
            .filter(|&class| class < entries.len());
        if let Some(class) = private_class {
            mark_private(client_classes, class, &mut entries);
        }
        let answers = input.answer_of_class.iter().zip(&entries);
        let answer_of_class = answers.map(|(&answer, entry)| ClassAnswer {
            answer,
            line: entry.line(),
        });
        Ok(Self {
            answer_of_class: answer_of_class.collect(),
            private_line: private_class.map_or(0, |class| input.line_of_class[class]),
            layout: layouts.intern(client_classes, entries),
            lines: input.lines.clone(),
            dnstap_lines: input.lines.iter().map(|code| TextField::line(code)).collect(),
            highest_answer: input.answer_of_class.iter().copied().max().unwrap_or(0),
        })
    }

    /// The first of two steps, for looking up many addresses at once: narrows down where `address` is in the plan, and
    /// prefetches that part.
    #[inline(always)]
    pub fn candidates(&self, address: Ip) -> Candidates {
        match address.family() {
            Family::V4(address) => self.layout.v4.candidates(address),
            Family::V6(address) => self.layout.v6.candidates(address),
        }
    }

    /// Finds the answer for `address` and its scope.
    pub fn find(&self, address: Ip) -> Match {
        self.find_among(address, self.candidates(address))
    }

    /// The second step: finds the answer for `address` and its scope among the `candidates`.
    #[inline(always)]
    pub fn find_among(&self, address: Ip, candidates: Candidates) -> Match {
        let mut matched = match address.family() {
            Family::V4(address) => self.layout.v4.find(address, candidates, &self.answer_of_class),
            Family::V6(address) => self.layout.v6.find(address, candidates, &self.answer_of_class),
        };
        if matched.is_private {
            matched.line = self.private_line;
        }
        matched
    }
}

/// All plans in use, so that names with the same input share one.
#[derive(Default)]
pub struct Plans {
    client_classes: Arc<ClientClasses>,
    by_input: HashMap<PlanInput, Weak<Plan>>,
    layouts: Layouts,
    /// When `by_input` has more plans than this, the unused ones are removed.
    cleanup_size: usize,
}

impl Plans {
    /// Returns the plan for this input: an existing one if some name still uses it, or else a new one.
    pub fn intern(
        &mut self,
        client_classes: &Arc<ClientClasses>,
        input: PlanInput,
    ) -> Result<Arc<Plan>, Unreadable> {
        if !Arc::ptr_eq(&self.client_classes, client_classes) {
            self.client_classes = Arc::clone(client_classes);
            self.by_input.clear();
            self.layouts = Layouts::default();
        }
        if let Some(plan) = self.by_input.get(&input).and_then(Weak::upgrade) {
            return Ok(plan);
        }
        let plan = Arc::new(Plan::sharing(&mut self.layouts, client_classes, &input)?);
        self.by_input.insert(input, Arc::downgrade(&plan));
        self.remove_unused();
        Ok(plan)
    }

    /// Removes unused plans, but only if `by_input` has about doubled since the last cleanup. Checking all
    /// plans for each new plan would take quadratic time.
    fn remove_unused(&mut self) {
        if self.by_input.len() > self.cleanup_size {
            self.by_input.retain(|_, plan| plan.strong_count() > 0);
            self.layouts
                .by_entries
                .retain(|_, layout| layout.strong_count() > 0);
            self.cleanup_size = 2 * self.by_input.len() + 16;
        }
    }
}

#[cfg(test)]
mod tests {
    use std::net::IpAddr;

    use super::*;
    use crate::client_classes::Ranges;

    fn table() -> Arc<ClientClasses> {
        let v4 = Ranges::new([0, 0x0A00_0000, 0x0B00_0000].into(), [0, 1, 2].into(), 3).unwrap();
        Arc::new(ClientClasses {
            classes: 3,
            v4,
            ..ClientClasses::default()
        })
    }

    fn answers(of_class: &[u16]) -> PlanInput {
        PlanInput::of_answers(of_class.into())
    }

    fn find(plan: &Plan, address: [u8; 4]) -> (u16, u8) {
        let matched = plan.find(IpAddr::from(address).into());
        (matched.answer, matched.scope)
    }

    #[test]
    fn the_scope_is_the_shortest_prefix_inside_the_range() {
        let plan = Plan::new(&table(), &answers(&[0, 1, 2])).unwrap();
        assert_eq!(find(&plan, [10, 1, 2, 3]), (1, 8));
        assert_eq!(find(&plan, [9, 255, 0, 0]), (0, 7));
        assert_eq!(find(&plan, [1, 0, 0, 0]), (0, 5));
        assert_eq!(find(&plan, [200, 0, 0, 0]), (2, 1));
    }

    #[test]
    fn ranges_with_one_answer_are_joined() {
        let plan = Plan::new(&table(), &answers(&[4, 4, 4])).unwrap();
        assert_eq!(find(&plan, [10, 1, 2, 3]), (4, 0));
        assert_eq!(plan.highest_answer, 4);
    }

    #[test]
    fn lines_with_the_same_answer_are_counted_separately_and_share_a_scope() {
        let input = PlanInput {
            line_of_class: [0, 1, 2].into(),
            lines: ["default".into(), "cn_telecom".into(), "cn".into()].into(),
            ..answers(&[0, 0, 1])
        };
        let plan = Plan::new(&table(), &input).unwrap();
        let look_up = |address: [u8; 4]| plan.find(IpAddr::from(address).into());
        let below = look_up([9, 0, 0, 0]);
        let inside = look_up([10, 0, 0, 0]);
        let above = look_up([11, 0, 0, 0]);
        assert_eq!((below.line, inside.line, above.line), (0, 1, 2));
        assert_eq!((below.answer, inside.answer, above.answer), (0, 0, 1));
        assert_eq!((below.scope, inside.scope, above.scope), (7, 8, 8));
    }

    #[test]
    fn ranges_in_different_groups_have_their_own_scopes_although_the_answer_is_the_same() {
        let input = PlanInput {
            group_of_class: [0, 1, 1].into(),
            ..answers(&[4, 4, 4])
        };
        let plan = Plan::new(&table(), &input).unwrap();
        assert_eq!(find(&plan, [9, 0, 0, 0]), (4, 7));
        assert_eq!(find(&plan, [10, 0, 0, 0]), (4, 7));
        assert_eq!(find(&plan, [200, 0, 0, 0]), (4, 1));
    }

    #[test]
    fn a_plan_counts_under_lines_that_it_names() {
        let mut input = answers(&[0, 1, 2]);
        input.line_of_class = [0, 0, 1].into();
        assert!(Plan::new(&table(), &input).is_err());
    }

    #[test]
    fn a_scope_never_exceeds_the_address() {
        let v4 = Ranges::new([0, 7, 8].into(), [0, 1, 0].into(), 2).unwrap();
        let table = ClientClasses {
            classes: 2,
            v4,
            v6: Ranges::new([0, 7, 8].into(), [0, 1, 0].into(), 2).unwrap(),
            private: None,
        };
        let plan = Plan::new(&table, &answers(&[0, 1])).unwrap();
        assert_eq!(plan.find(Ip::v4(7)).scope, 32);
        assert_eq!(plan.find(Ip::v6(7)).scope, 128);
    }

    #[test]
    fn private_addresses_have_their_own_scope_unless_all_answers_are_equal() {
        let table = ClientClasses {
            private: Some(1),
            ..ClientClasses::clone(&table())
        };
        let look_up = |input: &[u16], address: [u8; 4]| {
            let plan = Plan::new(&table, &answers(input)).unwrap();
            let matched = plan.find(IpAddr::from(address).into());
            (matched.answer, matched.scope, matched.is_private)
        };
        assert_eq!(look_up(&[1, 0, 0], [10, 1, 2, 3]), (0, 8, true));
        // The scope of others ends before 10.0.0.0/8, although they get the same answer.
        assert_eq!(look_up(&[1, 0, 0], [11, 0, 0, 0]), (0, 8, false));
        assert_eq!(look_up(&[3, 3, 3], [10, 1, 2, 3]), (3, 0, true));
        assert_eq!(look_up(&[3, 3, 3], [9, 0, 0, 0]), (3, 0, false));
    }

    #[test]
    fn a_failover_keeps_the_layout() {
        let mut plans = Plans::default();
        let table = table();
        let failed_over = PlanInput {
            group_of_class: [0, 1, 2].into(),
            ..answers(&[1, 1, 0])
        };
        let before = plans.intern(&table, answers(&[0, 1, 2])).unwrap();
        let after = plans.intern(&table, failed_over).unwrap();
        let regrouped = plans.intern(&table, answers(&[1, 1, 0])).unwrap();
        assert!(Arc::ptr_eq(&before.layout, &after.layout));
        assert!(!Arc::ptr_eq(&before.layout, &regrouped.layout));
        assert_eq!(find(&before, [1, 0, 0, 0]), (0, 5));
        assert_eq!(find(&after, [1, 0, 0, 0]), (1, 5));
    }

    /// Each /8 is a range with a class of its own.
    fn fine_table() -> Arc<ClientClasses> {
        let starts = (0..256).map(|network| network << 24).collect();
        Arc::new(ClientClasses {
            classes: 256,
            v4: Ranges::new(starts, (0..256).collect(), 256).unwrap(),
            ..ClientClasses::default()
        })
    }

    #[test]
    fn large_layouts_share_their_ranges_and_keep_their_own_scopes() {
        let mut plans = Plans::default();
        let table = fine_table();
        let mut in_use = Vec::new();
        for (scope, answer_count) in (0..=8).flat_map(|scope| [(scope, 2), (scope, 3)]) {
            let answer_of = |network: u8| (u16::from(network) >> (8 - scope)) % answer_count;
            let input = PlanInput::of_answers((0..=255).map(answer_of).collect());
            let plan = plans.intern(&table, input).unwrap();
            for network in 0..=255 {
                assert_eq!(find(&plan, [network, 1, 2, 3]), (answer_of(network), scope));
            }
            in_use.push(plan);
        }
        assert_eq!(plans.layouts.large_v4.sharing_count(), 5);
        in_use.truncate(13);
        assert_eq!(plans.layouts.large_v4.sharing_count(), 0);
    }

    #[test]
    fn equal_plans_are_shared_until_the_table_changes() {
        let mut plans = Plans::default();
        let first_table = table();
        let plan = plans.intern(&first_table, answers(&[0, 1, 2])).unwrap();
        let equal_plan = plans.intern(&first_table, answers(&[0, 1, 2])).unwrap();
        let plan_of_new_table = plans.intern(&table(), answers(&[0, 1, 2])).unwrap();
        assert!(Arc::ptr_eq(&plan, &equal_plan));
        assert!(!Arc::ptr_eq(&plan.layout, &plan_of_new_table.layout));
    }
}
