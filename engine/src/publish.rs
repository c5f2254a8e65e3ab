//! The current snapshot (all data for answering queries), and how it is replaced. Readers never wait.
//!
//! A thread may use an old snapshot for a moment longer, and count queries in its counters. So the counters of removed
//! names are given to other names only when all old snapshots are gone.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use arc_swap::{ArcSwap, Guard};

use crate::counters::Counters;
use crate::error::Unreadable;
use crate::new_counts::{NewCounts, ranking};
use crate::query_log::QueryLog;
use crate::requests::Requests;
use crate::snapshot::Snapshot;
use crate::snapshot::format::{SnapshotBuilder, apply, apply_whole};

const MAX_RELEASE_ATTEMPTS: u32 = 100;
const RELEASE_RETRY_DELAY: Duration = Duration::from_micros(100);

/// Holds the current snapshot. One writer at a time replaces it.
#[derive(Default)]
pub struct Published {
    current: ArcSwap<Snapshot>,
    builder: Mutex<SnapshotBuilder>,
    /// The counters of all threads.
    pub counters: Counters,
    /// Sampled queries.
    pub query_log: QueryLog,
    /// Messages that Python answers.
    pub requests: Requests,
}

impl Published {
    /// The current snapshot. Hold the guard for one batch of queries at most.
    pub fn current(&self) -> Guard<Arc<Snapshot>> {
        self.current.load()
    }

    /// Applies a change and publishes the result. If `whole` is true, the change describes a whole snapshot, and is
    /// applied to an empty one instead of the current one.
    pub fn publish(&self, change: &[u8], whole: bool) -> Result<(), Unreadable> {
        let mut builder = self.builder();
        let current = self.current.load_full();
        let next = if whole {
            apply_whole(&current, &mut builder, change)
        } else {
            apply(&current, &mut builder, change)
        };
        drop(current);
        let next = next.inspect_err(|_| builder.counter_slots.roll_back())?;
        builder.counter_slots.commit(&self.counters);
        let old = self.current.swap(Arc::new(next));
        builder.replaced.push(Arc::downgrade(&old));
        release(old);
        self.recycle_counters(&mut builder);
        Ok(())
    }

    fn recycle_counters(&self, builder: &mut SnapshotBuilder) {
        builder.replaced.retain(|snapshot| snapshot.strong_count() > 0);
        if builder.replaced.is_empty() {
            builder.counter_slots.recycle(&self.counters);
        }
    }

    /// The number of queries by line, over all names.
    ///
    /// With many names this takes long, but it does not block changes: while the snapshot is held, its counters are
    /// not given to other names.
    pub fn by_line(&self) -> HashMap<Box<str>, u64> {
        let builder = self.builder();
        let current = self.current.load_full();
        let mut sums = builder.counter_slots.released_counts(&self.counters);
        drop(builder);
        let reader = self.counters.reader();
        for (_, steered) in current.all_steered() {
            for (line, counter) in steered.lines().iter().zip(steered.counters().indexes()) {
                match sums.get_mut(line) {
                    Some(sum) => *sum += reader.at(counter),
                    None => {
                        sums.insert(line.clone(), reader.at(counter));
                    }
                }
            }
        }
        sums
    }

    /// Takes what was counted since the last call, for the `max_count` most queried steered names. Like `by_line`, it
    /// does not block changes.
    pub fn take_new_counts(&self, max_count: usize) -> NewCounts {
        let mut builder = self.builder();
        self.recycle_counters(&mut builder);
        let current = self.current.load_full();
        let mut counts = builder.counter_slots.take_new_counts(&self.counters);
        drop(builder);
        counts.take_all(&current, &self.counters.reader(), max_count);
        counts
    }

    /// The `max_count` most queried steered names, unsorted, each with its type and number of queries. The
    /// second value is the number of queries for all other names.
    pub fn top_names(&self, max_count: usize) -> (Vec<(Vec<u8>, u16, u64)>, u64) {
        let current = self.current.load_full();
        let ranking = ranking(&current, &self.counters.reader(), max_count);
        let (top, others) = ranking.split_at(max_count.min(ranking.len()));
        let names = top
            .iter()
            .map(|entry| (entry.name.to_vec(), entry.steered.kind(), entry.queries));
        (names.collect(), others.iter().map(|entry| entry.queries).sum())
    }

    fn builder(&self) -> MutexGuard<'_, SnapshotBuilder> {
        // After a panic while reading a change the state is still consistent. At worst, a few counters are lost.
        self.builder.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// Waits briefly until no other thread uses the old snapshot, and then drops it. Whoever drops the last reference has
/// to free the memory, and in a serving thread that would delay answers.
fn release(old: Arc<Snapshot>) {
    for _ in 0..MAX_RELEASE_ATTEMPTS {
        if Arc::strong_count(&old) == 1 {
            return;
        }
        std::thread::sleep(RELEASE_RETRY_DELAY);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::client::{Client, Transport};
    use crate::example::{change_of, example};
    use crate::respond::respond;
    use crate::worker::Worker;

    const WWW: &[u8] = b"\x03www\x07example\x03com\x00";

    /// Stops steering `www.example.com`.
    fn stop_steering() -> Vec<u8> {
        change_of(&[&[4, WWW.len() as u8], WWW, &[1, 0]].concat())
    }

    fn empty_change() -> Vec<u8> {
        change_of(&[])
    }

    fn ask(snapshot: &Snapshot, worker: &mut Worker) {
        let query = [b"\0\x07\0\0\0\x01\0\0\0\0\0\0", WWW, b"\0\x01\0\x01"].concat();
        let client = Client {
            address: [10, 0, 0, 1].into(),
            port: 1024,
            transport: Transport::Udp,
        };
        assert!(respond(snapshot, &query, client, worker, &mut Vec::new()).is_some());
    }

    fn query_count(published: &Published) -> u64 {
        published.by_line().values().sum()
    }

    #[test]
    fn queries_are_counted_while_an_old_snapshot_is_in_use() {
        let published = example(2).unwrap();
        let mut worker = Worker::new(published.counters.for_thread());
        let held = published.current.load_full();
        ask(&held, &mut worker);
        published.publish(&stop_steering(), false).unwrap();
        assert_eq!(query_count(&published), 1);
        ask(&held, &mut worker);
        published.publish(&empty_change(), false).unwrap();
        ask(&held, &mut worker);
        assert_eq!(query_count(&published), 3);
        drop(held);
        published.publish(&empty_change(), false).unwrap();
        assert_eq!(query_count(&published), 3);
    }
}
