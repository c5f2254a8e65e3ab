//! The state of one serving thread. No other thread uses it.

use std::sync::Arc;
use std::time::{SystemTime, UNIX_EPOCH};

use arrayvec::ArrayVec;

use crate::counters::Counts;
use crate::dnssec::signatures::Signatures;
use crate::dnstap::tap::Tap;
use crate::name_counters::AnswerCounters;
use crate::query_log::Sampler;
use crate::rate_limit::Limiter;
use crate::resolve::MAX_CHAIN_LENGTH;
use crate::rng::Rng;

/// Random numbers, counters, rate limits, signatures, the logging of queries, and the time.
#[derive(Debug, Default)]
pub struct Worker {
    /// The random numbers for selections by weight.
    pub rng: Rng,
    /// The counters of this thread.
    pub counts: Arc<Counts>,
    /// The steered answers in the current response, until it is known whether the client gets them.
    steered_answers: ArrayVec<AnswerCounters, MAX_CHAIN_LENGTH>,
    /// The time of the current batch in seconds since 1970; `None` until a query of the batch needs it.
    now: Option<u32>,
    /// Rate limits by network.
    pub limiter: Limiter,
    /// Selects queries for the query log.
    pub sampler: Sampler,
    /// Logs every response, if dnstap is on.
    pub tap: Option<Tap>,
    /// Signatures for responses from signed zones.
    pub signatures: Signatures,
}

impl Worker {
    /// A worker that counts in `counts`.
    pub fn new(counts: Arc<Counts>) -> Self {
        Self {
            counts,
            ..Self::default()
        }
    }

    /// A worker with reproducible random numbers, for tests and benchmarks.
    pub fn from_seed(seed: u64) -> Self {
        Self {
            rng: Rng::from_seed(seed),
            ..Self::default()
        }
    }

    /// Begins a batch of queries. The clock is read for a whole batch, not for each query.
    #[inline(always)]
    pub fn begin_batch(&mut self) {
        self.now = None;
        if let Some(tap) = &mut self.tap {
            tap.begin_batch();
        }
    }

    /// Notes a steered answer in the current response, for `count_answers`.
    #[inline(always)]
    pub fn note_answer(&mut self, answer: AnswerCounters) {
        // The list is full only in a worker that never counts its answers.
        let _ = self.steered_answers.try_push(answer);
    }

    /// Counts the steered answers of the current response, as given or as withheld.
    #[inline(always)]
    pub fn count_answers(&mut self, is_given: bool) {
        while let Some(answer) = self.steered_answers.pop() {
            if is_given {
                self.counts.count_given(answer);
            } else {
                self.counts.count_withheld(answer);
            }
        }
    }

    /// Seconds since 1970. The clock is read only on demand, because only cookies and DNSSEC need the time.
    pub fn now(&mut self) -> u32 {
        *self.now.get_or_insert_with(|| {
            let since_epoch = SystemTime::now().duration_since(UNIX_EPOCH);
            since_epoch.map_or(0, |since_epoch| since_epoch.as_secs() as u32)
        })
    }
}
