//! What was counted for each steered name since Python last took the counts.
//!
//! A name gets other counters when its lines or its answers change. What its former counters still had is kept until
//! it is taken, so no query is lost.

use std::cmp::Reverse;
use std::collections::HashSet;
use std::sync::Arc;

use crate::counters::CounterReader;
use crate::plan::Plan;
use crate::snapshot::Snapshot;
use crate::snapshot::steered::Steered;

/// The new counts of one version of a steered name. Responses that were dropped or truncated are in none of them.
#[derive(Debug)]
pub struct NameCounts {
    /// The name in wire format.
    pub name: Box<[u8]>,
    /// The record type.
    pub kind: u16,
    /// Has the lines.
    pub plan: Arc<Plan>,
    /// The number of queries on each line.
    pub queries: Vec<u64>,
    /// The data of each record that came first in an answer, and the number of these answers.
    pub answers: Vec<(Box<[u8]>, u64)>,
}

/// The new counts of many names.
#[derive(Debug, Default)]
pub struct NewCounts {
    /// A name has several entries if it has changed.
    pub names: Vec<NameCounts>,
    /// The number of queries for all other names.
    pub left_out: u64,
}

impl NewCounts {
    /// Takes the new counts of a name. If it `is_listed`, it gets an entry; otherwise its queries are left out.
    pub fn take(&mut self, name: &[u8], steered: &Steered, reader: &CounterReader<'_>, is_listed: bool) {
        let line_counters = steered.counters();
        let answers = steered.answers();
        let record_counters = answers.counters();
        let mut all_counters = line_counters.indexes().chain(record_counters.indexes());
        if !all_counters.any(|index| reader.has_new(index)) {
            return;
        }
        let queries = line_counters.indexes().map(|index| reader.take(index));
        let lacks_counters = record_counters.count < answers.record_count();
        if !is_listed || lacks_counters {
            self.left_out += queries.sum::<u64>();
            for index in record_counters.indexes() {
                reader.take(index);
            }
            return;
        }
        let queries = queries.collect();
        let counts = record_counters.indexes().map(|index| reader.take(index));
        self.names.push(NameCounts {
            name: name.into(),
            kind: steered.kind(),
            plan: steered.plan(),
            queries,
            answers: sum_by_data(answers.record_data().zip(counts)),
        });
    }

    /// Adds the new counts of all names of `snapshot`. Only the `max_count` names with the most queries since the
    /// start keep their entries.
    pub fn take_all(&mut self, snapshot: &Snapshot, reader: &CounterReader<'_>, max_count: usize) {
        let mut ranking = ranking(snapshot, reader, max_count);
        let others = ranking.split_off(max_count.min(ranking.len()));
        if !others.is_empty() {
            self.keep_only(&ranking);
        }
        for (entries, is_listed) in [(ranking, true), (others, false)] {
            for entry in entries.into_iter().filter(|entry| entry.queries > 0) {
                self.take(entry.name, entry.steered, reader, is_listed);
            }
        }
    }

    fn keep_only(&mut self, listed: &[Ranked<'_>]) {
        let keys: HashSet<_> = listed.iter().map(Ranked::key).collect();
        for counts in std::mem::take(&mut self.names) {
            if keys.contains(&(&counts.name[..], counts.kind)) {
                self.names.push(counts);
            } else {
                self.left_out += counts.queries.iter().sum::<u64>();
            }
        }
    }
}

/// Adds up the counts of equal records, which are stored once for each answer that has them.
fn sum_by_data<'a>(counts: impl Iterator<Item = (&'a [u8], u64)>) -> Vec<(Box<[u8]>, u64)> {
    let mut counts: Vec<_> = counts.filter(|&(_, count)| count > 0).collect();
    counts.sort_unstable();
    let runs = counts.chunk_by(|first, second| first.0 == second.0);
    runs.map(|run| (run[0].0.into(), run.iter().map(|&(_, count)| count).sum()))
        .collect()
}

/// A steered name with the number of its queries since the start.
pub struct Ranked<'s> {
    /// The number of queries, including those whose response was dropped.
    pub queries: u64,
    /// The name in wire format.
    pub name: &'s [u8],
    /// Its data.
    pub steered: &'s Steered,
}

impl<'s> Ranked<'s> {
    fn key(&self) -> (&'s [u8], u16) {
        (self.name, self.steered.kind())
    }
}

/// All steered names. The `max_count` most queried ones come first, unsorted.
pub fn ranking<'s>(snapshot: &'s Snapshot, reader: &CounterReader<'_>, max_count: usize) -> Vec<Ranked<'s>> {
    let entries = snapshot.all_steered().map(|(name, steered)| Ranked {
        queries: reader.total(steered.counters()),
        name,
        steered,
    });
    let mut ranking: Vec<_> = entries.collect();
    if max_count < ranking.len() {
        ranking.select_nth_unstable_by_key(max_count, |entry| (Reverse(entry.queries), entry.key()));
    }
    ranking
}
