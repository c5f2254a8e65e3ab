//! Counters of queries and responses: one set per thread, summed when read.

use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, OnceLock, PoisonError};

use crate::client::Transport;
use crate::name_counters::{AnswerCounters, CounterRange, NameCounters};
use crate::outcome::Outcome;

/// The number of response codes that are counted separately. Higher codes share the last counter.
pub const CODE_COUNT: usize = 24;
/// The number of transports: UDP and TCP.
pub const TRANSPORT_COUNT: usize = 2;

/// The place where queries arrive faster than a thread can answer them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Overload {
    /// At a UDP socket.
    Socket,
    /// At a queue of AF_XDP.
    XdpQueue,
}

/// The counters of one thread; `Totals` says what each field counts. Only that thread writes them, and the alignment
/// keeps them out of the cache lines of other threads.
#[derive(Debug, Default)]
#[repr(align(128))]
pub struct Counts {
    /// The numbers of responses. The indexes are the transport, whether the response has steered records (0
    /// or 1), and the response code.
    codes: [[[AtomicU64; CODE_COUNT]; 2]; TRANSPORT_COUNT],
    dropped: [AtomicU64; TRANSPORT_COUNT],
    truncated: AtomicU64,
    failed: AtomicU64,
    limited_dropped: AtomicU64,
    limited_slipped: AtomicU64,
    shed: AtomicU64,
    socket_shed: AtomicU64,
    socket_overflowed: AtomicU64,
    open: AtomicU64,
    connections: AtomicU64,
    displaced: AtomicU64,
    overdue: AtomicU64,
    /// Queries by steered name and line, and answers by their first record.
    pub by_name: NameCounters,
    /// The queries in `by_name` whose response was dropped or truncated, at the same indexes.
    withheld: OnceLock<Box<NameCounters>>,
}

impl Counts {
    /// Counts a steered answer that the client gets.
    #[inline(always)]
    pub fn count_given(&self, answer: AnswerCounters) {
        self.by_name.count(answer.record);
    }

    /// Counts a steered answer that the client does not get.
    #[cold]
    #[inline(never)]
    pub fn count_withheld(&self, answer: AnswerCounters) {
        self.withheld.get_or_init(Box::default).count(answer.line);
    }

    /// Counts a message by its outcome. `None` means that the message was not answered.
    pub fn count(&self, transport: Transport, outcome: Option<Outcome>) {
        let transport = transport as usize;
        let Some(outcome) = outcome else {
            increment(&self.dropped[transport]);
            return;
        };
        let codes = &self.codes[transport][usize::from(outcome.steered)];
        increment(&codes[usize::from(outcome.code).min(CODE_COUNT - 1)]);
        if outcome.truncated {
            increment(&self.truncated);
        }
    }

    /// Counts a query that was dropped by the rate limit.
    pub fn count_limited(&self) {
        increment(&self.limited_dropped);
    }

    /// Counts a query that the rate limit answered with an empty, truncated response.
    pub fn count_slipped(&self, code: u8) {
        let [without_steered, _] = &self.codes[Transport::Udp as usize];
        increment(&without_steered[usize::from(code).min(CODE_COUNT - 1)]);
        increment(&self.truncated);
        increment(&self.limited_slipped);
    }

    /// Counts a response that was dropped because too many queries were waiting.
    pub fn count_shed(&self, overload: Overload) {
        match overload {
            Overload::Socket => increment(&self.socket_shed),
            Overload::XdpQueue => increment(&self.shed),
        }
    }

    /// Counts datagrams that the kernel dropped at a UDP socket.
    pub fn count_overflowed(&self, count: u32) {
        self.socket_overflowed.fetch_add(count.into(), Ordering::Relaxed);
    }

    /// Counts an accepted connection.
    pub fn count_connection(&self) {
        increment(&self.connections);
    }

    /// Counts a connection that was closed to make room for another.
    pub fn count_displaced(&self) {
        increment(&self.displaced);
    }

    /// Counts a connection that was closed by a timeout.
    pub fn count_overdue(&self) {
        increment(&self.overdue);
    }

    /// Sets the number of open connections.
    pub fn set_open(&self, open: usize) {
        self.open.store(open as u64, Ordering::Relaxed);
    }

    /// Counts a message that was lost to an internal error.
    pub fn count_failure(&self) {
        increment(&self.failed);
    }
}

fn increment(counter: &AtomicU64) {
    // Only the owning thread writes, so no atomic increment is needed, and no other core has to wait.
    counter.store(counter.load(Ordering::Relaxed).wrapping_add(1), Ordering::Relaxed);
}

/// The sums over all threads.
#[derive(Debug, Default, Clone, PartialEq, Eq)]
pub struct Totals {
    /// Responses by transport (UDP, TCP) and response code.
    pub codes: [[u64; CODE_COUNT]; TRANSPORT_COUNT],
    /// Messages that were not answered, by transport.
    pub dropped: [u64; TRANSPORT_COUNT],
    /// Responses with TC set.
    pub truncated: u64,
    /// Responses with steered records.
    pub steered: u64,
    /// Messages lost to an internal error.
    pub failed: u64,
    /// Queries over UDP that the rate limit dropped.
    pub limited_dropped: u64,
    /// Empty, truncated responses sent by the rate limit.
    pub limited_slipped: u64,
    /// Responses that were dropped because a queue of AF_XDP was overloaded.
    pub shed: u64,
    /// Responses that were dropped because a UDP socket was overloaded.
    pub socket_shed: u64,
    /// Datagrams that the kernel dropped at a UDP socket, usually because its buffer was full.
    pub socket_overflowed: u64,
    /// Open TCP connections.
    pub open: u64,
    /// Accepted TCP connections.
    pub connections: u64,
    /// TCP connections closed to make room for others.
    pub displaced: u64,
    /// TCP connections closed by a timeout.
    pub overdue: u64,
}

/// The counters of all threads.
#[derive(Debug, Default)]
pub struct Counters {
    threads: Mutex<Vec<Arc<Counts>>>,
    /// For each counter in `by_name`: how much of its sum has been taken.
    taken: Box<NameCounters>,
    /// At the counter of a name's first line: the queries that the name had while it had other lines.
    earlier: Box<NameCounters>,
}

impl Counters {
    /// Adds the counters of another thread.
    pub fn for_thread(&self) -> Arc<Counts> {
        let counts = Arc::new(Counts::default());
        self.threads().push(Arc::clone(&counts));
        counts
    }

    /// The current sums.
    pub fn read(&self) -> Totals {
        let mut totals = Totals::default();
        for counts in self.threads().iter() {
            totals.truncated += get(&counts.truncated);
            totals.failed += get(&counts.failed);
            totals.limited_dropped += get(&counts.limited_dropped);
            totals.limited_slipped += get(&counts.limited_slipped);
            totals.shed += get(&counts.shed);
            totals.socket_shed += get(&counts.socket_shed);
            totals.socket_overflowed += get(&counts.socket_overflowed);
            totals.open += get(&counts.open);
            totals.connections += get(&counts.connections);
            totals.displaced += get(&counts.displaced);
            totals.overdue += get(&counts.overdue);
            for transport in 0..TRANSPORT_COUNT {
                totals.dropped[transport] += get(&counts.dropped[transport]);
                let [without_steered, with_steered] = &counts.codes[transport];
                for code in 0..CODE_COUNT {
                    let steered = get(&with_steered[code]);
                    totals.codes[transport][code] += get(&without_steered[code]) + steered;
                    totals.steered += steered;
                }
            }
        }
        totals
    }

    /// The value of each counter in the range, summed over all threads.
    pub fn read_range(&self, range: CounterRange) -> Vec<u64> {
        let reader = self.reader();
        range.indexes().map(|index| reader.at(index)).collect()
    }

    /// A reader for many counters of steered names. Only creating it takes the lock.
    pub fn reader(&self) -> CounterReader<'_> {
        CounterReader {
            threads: self.threads().clone(),
            counters: self,
        }
    }

    /// Lets the total of a name continue in the counters of its new lines, which are not in use yet.
    pub fn carry_total(&self, total: u64, new: CounterRange) {
        self.earlier.raise_to(new.first, total);
    }

    /// Resets these counters. No snapshot in use may refer to them.
    pub fn clear_range(&self, range: CounterRange) {
        for counts in self.threads().iter() {
            for index in range.indexes() {
                counts.by_name.clear(index);
                if let Some(withheld) = counts.withheld.get() {
                    withheld.clear(index);
                }
            }
        }
        for index in range.indexes() {
            self.taken.clear(index);
            self.earlier.clear(index);
        }
    }

    fn threads(&self) -> MutexGuard<'_, Vec<Arc<Counts>>> {
        self.threads.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

/// The counters of all threads that existed when the reader was created. These threads continue to count.
pub struct CounterReader<'c> {
    threads: Vec<Arc<Counts>>,
    counters: &'c Counters,
}

impl CounterReader<'_> {
    /// The value of the counter with this index, summed over all threads.
    pub fn at(&self, index: u32) -> u64 {
        self.threads.iter().map(|counts| counts.by_name.read(index)).sum()
    }

    /// All queries for the name whose lines have these counters, including those under its former lines.
    pub fn total(&self, lines: CounterRange) -> u64 {
        let present: u64 = lines.indexes().map(|index| self.at(index)).sum();
        present + self.counters.earlier.read(lines.first)
    }

    /// The increase of a counter since the last call, without the queries whose answer was withheld.
    pub fn take(&self, index: u32) -> u64 {
        self.counters.taken.raise_to(index, self.answered(index))
    }

    /// Whether `take` would return more than 0.
    pub fn has_new(&self, index: u32) -> bool {
        self.answered(index) > self.counters.taken.read(index)
    }

    fn answered(&self, index: u32) -> u64 {
        let counted = self.at(index);
        let withheld = self.threads.iter().filter_map(|counts| counts.withheld.get());
        counted.saturating_sub(withheld.map(|counters| counters.read(index)).sum())
    }
}

fn get(counter: &AtomicU64) -> u64 {
    counter.load(Ordering::Relaxed)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_counters_of_all_threads_are_summed() {
        let counters = Counters::default();
        let first = counters.for_thread();
        let second = counters.for_thread();
        let refused = Outcome::new(5);
        first.by_name.count(7);
        second.by_name.count(7);
        let range = CounterRange { first: 7, count: 2 };
        assert_eq!(counters.read_range(range), [2, 0]);
        counters.clear_range(range);
        assert_eq!(counters.read_range(range), [0, 0]);
        first.count(Transport::Udp, Some(refused));
        second.count(Transport::Tcp, None);
        first.count_limited();
        second.count_slipped(refused.code);
        let totals = counters.read();
        assert_eq!(
            (totals.codes[0][5], totals.codes[1][5], totals.dropped),
            (2, 0, [0, 1])
        );
        assert_eq!((totals.limited_dropped, totals.limited_slipped), (1, 1));
    }
}
