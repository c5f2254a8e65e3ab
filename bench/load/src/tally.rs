//! Counts queries, responses and latencies.

use std::collections::BTreeMap;
use std::time::Duration;

use hdrhistogram::Histogram;
use serde_json::{Value, json};

use crate::questions::Mismatches;
use crate::response::Head;

const MAX_LATENCY_NANOSECONDS: u64 = 10_000_000_000;
/// Significant decimal digits of latencies.
const LATENCY_DIGITS: u8 = 2;

/// The counts of one measurement.
pub struct Tally {
    sent: u64,
    answered: u64,
    lost: u64,
    unmatched: u64,
    truncated: u64,
    rcodes: [u64; 16],
    checked: u64,
    wrong: u64,
    scopes_differ: u64,
    latencies: Histogram<u64>,
    idle: Duration,
}

impl Tally {
    /// Starts with the queries that were sent before and are still unanswered.
    pub fn new(under_way: usize) -> anyhow::Result<Self> {
        Ok(Self {
            sent: under_way as u64,
            answered: 0,
            lost: 0,
            unmatched: 0,
            truncated: 0,
            rcodes: [0; 16],
            checked: 0,
            wrong: 0,
            scopes_differ: 0,
            latencies: Histogram::new_with_bounds(1, MAX_LATENCY_NANOSECONDS, LATENCY_DIGITS)?,
            idle: Duration::ZERO,
        })
    }

    /// Counts sent queries.
    pub fn sent(&mut self, count: usize) {
        self.sent += count as u64;
    }

    /// Counts queries that will not be answered any more.
    pub fn lost(&mut self, count: u64) {
        self.lost += count;
    }

    /// Counts a message that matches no query.
    pub fn unmatched(&mut self) {
        self.unmatched += 1;
    }

    /// Counts a response with this latency.
    pub fn answered(&mut self, head: Head, latency: Duration) {
        self.answered += 1;
        self.truncated += u64::from(head.truncated);
        self.rcodes[usize::from(head.rcode & 0x0F)] += 1;
        self.latencies.saturating_record(latency.as_nanos() as u64);
    }

    /// Counts an answer that was compared with the expected one.
    pub fn checked(&mut self, mismatches: Mismatches) {
        self.checked += 1;
        self.wrong += u64::from(mismatches.address);
        self.scopes_differ += u64::from(mismatches.scope);
    }

    /// Adds time in which nothing could be sent, because the maximum number of queries was unanswered.
    pub fn idle(&mut self, time: Duration) {
        self.idle += time;
    }

    /// The results of a measurement of this duration; `under_way` is the number of queries that are neither answered nor
    /// lost at its end.
    pub fn report(&self, time: Duration, under_way: usize) -> Value {
        let codes = self.rcodes.iter().enumerate().filter(|&(_, &count)| count > 0);
        let rcodes: BTreeMap<String, u64> = codes.map(|(code, &count)| (code.to_string(), count)).collect();
        let latency = |quantile| self.latencies.value_at_quantile(quantile) as f64 / 1000.0;
        json!({
            "sent": self.sent,
            "answered": self.answered,
            "lost": self.lost,
            "in_flight": under_way,
            "unmatched": self.unmatched,
            "truncated": self.truncated,
            "rcodes": rcodes,
            "checked": self.checked,
            "wrong": self.wrong,
            "scopes_differ": self.scopes_differ,
            "seconds": time.as_secs_f64(),
            "per_second": self.answered as f64 / time.as_secs_f64(),
            "p50_us": latency(0.5),
            "p99_us": latency(0.99),
            "idle": self.idle.as_secs_f64() / time.as_secs_f64(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_report_has_all_counts() -> anyhow::Result<()> {
        let mut tally = Tally::new(3)?;
        tally.sent(7);
        tally.lost(1);
        for (rcode, micros) in [(0, 10), (0, 20), (5, 1000)] {
            tally.answered(
                Head {
                    id: 0,
                    truncated: rcode == 5,
                    rcode,
                },
                Duration::from_micros(micros),
            );
        }
        tally.checked(Mismatches {
            address: true,
            scope: false,
        });
        tally.checked(Mismatches {
            address: false,
            scope: true,
        });
        tally.idle(Duration::from_millis(500));
        let report = tally.report(Duration::from_secs(2), 6);
        for (field, value) in [
            ("sent", json!(10)),
            ("answered", json!(3)),
            ("lost", json!(1)),
            ("in_flight", json!(6)),
            ("truncated", json!(1)),
            ("rcodes", json!({"0": 2, "5": 1})),
            ("checked", json!(2)),
            ("wrong", json!(1)),
            ("scopes_differ", json!(1)),
            ("per_second", json!(1.5)),
            ("idle", json!(0.25)),
        ] {
            assert_eq!(report[field], value, "{field}");
        }
        for (field, micros) in [("p50_us", 20.0), ("p99_us", 1000.0)] {
            let latency = report[field].as_f64().unwrap_or_default();
            assert!((latency - micros).abs() <= micros * 0.01, "{field} {latency}");
        }
        Ok(())
    }
}
