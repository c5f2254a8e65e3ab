//! Response rate limiting. Without it, an attacker could flood a victim with our responses by sending queries
//! with the victim's address as their source.
//!
//! Each response takes a token from two buckets of the client's network: one for identical responses, as in
//! BIND, NSD and Knot DNS, and one for all responses.

pub mod limits;
pub mod token_buckets;

use std::hash::{BuildHasher, Hasher};
use std::net::IpAddr;
use std::time::Instant;

use foldhash::quality::RandomState;

use crate::network::Network;
use crate::outcome::Outcome;
use crate::rate_limit::limits::Limits;
use crate::rate_limit::token_buckets::{TokenBuckets, cost_at_rate};
use crate::wire::name::skip;
use crate::wire::truncate::truncate;
use crate::wire::{rcode, u16_at};

/// The flag AA in the third byte of a message.
const AUTHORITATIVE: u8 = 0x04;
/// A mask that turns eight ASCII letters into lower case at once. It also merges some other characters, such
/// as `[` and `{`, which do not occur in real names.
const LOWER_CASE: u64 = 0x2020_2020_2020_2020;

/// What to do with a response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    /// Send it.
    Send,
    /// Send an empty, truncated response instead. A real client retries over TCP, while the victim of a forged address
    /// gets only a few bytes.
    Slip,
    /// Send nothing.
    Drop,
}

impl Action {
    /// Changes the response in place, and returns the number of bytes to send.
    #[inline(always)]
    pub fn apply_to(self, response: &mut [u8]) -> usize {
        match self {
            Self::Send => response.len(),
            Self::Slip => truncate(response),
            Self::Drop => 0,
        }
    }
}

/// The kind of a response. It is part of a bucket's key, so responses of different classes never count as identical.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[repr(u8)]
enum Class {
    /// Records of the requested type.
    Answer,
    /// The name exists, but has no such records.
    NoData,
    /// The name does not exist.
    Absent,
    /// Other name servers are responsible for the name.
    Referral,
    /// Any response code but NOERROR and NXDOMAIN.
    Error,
    /// The key of the bucket that counts all responses to a network.
    Any,
}

impl Class {
    /// The number of bits that a class takes in a hash key.
    const BITS: u32 = 3;

    fn of(response: &[u8], code: u8) -> Self {
        // The header has the number of answers at offset 6, and the flag AA at offset 2.
        let answers = u16_at(response, 6).unwrap_or(0);
        let authoritative = response.get(2).is_some_and(|flags| flags & AUTHORITATIVE != 0);
        match code {
            rcode::NXDOMAIN => Self::Absent,
            rcode::NOERROR if answers > 0 => Self::Answer,
            rcode::NOERROR if authoritative => Self::NoData,
            rcode::NOERROR => Self::Referral,
            _ => Self::Error,
        }
    }
}

/// The rate limits of one thread.
#[derive(Debug, Default)]
pub struct Limiter {
    /// A random seed, so that nobody can predict which networks share a bucket.
    keys: RandomState,
    buckets: TokenBuckets,
    /// The time of the first batch with rate limits.
    epoch: Option<Instant>,
    /// Nanoseconds since `epoch`.
    now: u64,
    /// The cost of a response in nanoseconds, in the bucket for identical responses; 0 if they are not limited.
    identical_cost: u64,
    /// The cost of a response in nanoseconds, in the bucket for all responses; 0 if they are not limited.
    any_cost: u64,
}

impl Limiter {
    /// Begins a batch of responses. Returns whether responses are limited.
    ///
    /// `clock` must be monotonic. It is read only if responses are limited.
    #[inline(always)]
    pub fn begin_batch(&mut self, limits: &Limits, clock: impl FnOnce() -> Instant) -> bool {
        if !limits.has_rate_limit() {
            self.buckets.free();
            return false;
        }
        self.begin_limited_batch(limits, clock());
        true
    }

    fn begin_limited_batch(&mut self, limits: &Limits, now: Instant) {
        self.buckets.allocate();
        let epoch = *self.epoch.get_or_insert(now);
        self.now = now.duration_since(epoch).as_nanos() as u64;
        self.identical_cost = cost_at_rate(limits.identical);
        self.any_cost = cost_at_rate(limits.all);
    }

    /// Decides what to do with a response to `address`.
    pub fn check(&mut self, limits: &Limits, address: IpAddr, outcome: Outcome, response: &[u8]) -> Action {
        if outcome.has_valid_cookie {
            return Action::Send;
        }
        let network = Network::of(address);
        let mut excess_count = self.take_identical(network, outcome, response);
        if excess_count.is_none() {
            excess_count = self.take(self.any_cost, network, Class::Any, &[]);
        }
        match excess_count {
            None => Action::Send,
            // Exemptions are checked last, because that takes longest and is rarely needed.
            Some(_) if limits.exempts(address) => Action::Send,
            Some(count) if limits.slip > 0 && count % limits.slip == 0 => Action::Slip,
            Some(_) => Action::Drop,
        }
    }

    /// Takes a token from the bucket for responses that are identical to `response`. The result is as for `take`.
    fn take_identical(&mut self, network: Network, outcome: Outcome, response: &[u8]) -> Option<u32> {
        if self.identical_cost == 0 {
            return None;
        }
        let class = Class::of(response, outcome.code);
        let name = counted_name(class, outcome, response);
        self.take(self.identical_cost, network, class, name)
    }

    /// Takes a token from a bucket. Returns `None` if the response is within the limit. Otherwise returns how many
    /// responses have exceeded the limit so far.
    fn take(&mut self, cost: u64, network: Network, class: Class, name: &[u8]) -> Option<u32> {
        if cost == 0 {
            return None;
        }
        let hash = self.hash(network, class, name);
        self.buckets.take(hash, cost, self.now)
    }

    fn hash(&self, network: Network, class: Class, name: &[u8]) -> u64 {
        let mut hasher = self.keys.build_hasher();
        hasher.write_u64(network.number() << Class::BITS | class as u64);
        // The name is hashed eight bytes at a time, ignoring case.
        for chunk in name.chunks(8) {
            let word = match chunk.try_into() {
                Ok(whole) => u64::from_be_bytes(whole),
                Err(_) => chunk.iter().fold(0, |word, &byte| word << 8 | u64::from(byte)),
            };
            hasher.write_u64(word | LOWER_CASE);
        }
        hasher.finish()
    }
}

/// The name in the key of a response's bucket. For errors it is empty, so that they all share one bucket: an attacker
/// can provoke an error for any name.
fn counted_name(class: Class, outcome: Outcome, response: &[u8]) -> &[u8] {
    if class == Class::Error {
        return &[];
    }
    let start = usize::from(outcome.counts_as);
    match skip(response, start) {
        Ok(end) => &response[start..end],
        Err(_) => &[],
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::network::Prefix;
    use std::time::Duration;

    const HEADER: [u8; 12] = [0, 7, 0x84, 0, 0, 1, 0, 1, 0, 0, 0, 0];

    /// A response with this question, code, flags and number of answers.
    #[derive(Clone, Copy)]
    struct Example {
        name: &'static [u8],
        code: u8,
        flags: u8,
        answers: u8,
        /// The number of labels that are not counted.
        skipped: usize,
    }

    const ANSWER: Example = Example {
        name: b"\x03www\x07example\x00",
        code: rcode::NOERROR,
        flags: AUTHORITATIVE,
        answers: 1,
        skipped: 0,
    };

    fn action_for(limiter: &mut Limiter, limits: &Limits, from: &str, sent: Example) -> Action {
        let mut response = [&HEADER, sent.name, b"\x00\x01\x00\x01"].concat();
        response[2] = 0x80 | sent.flags;
        response[7] = sent.answers;
        let mut outcome = Outcome::new(sent.code);
        for _ in 0..sent.skipped {
            outcome.counts_as += u16::from(response[usize::from(outcome.counts_as)]) + 1;
        }
        let same_moment = limiter.epoch.unwrap_or_else(Instant::now);
        assert!(limiter.begin_batch(limits, || same_moment));
        limiter.check(limits, from.parse().unwrap(), outcome, &response)
    }

    fn identical(rate: u32) -> Limits {
        Limits {
            identical: rate,
            slip: 0,
            ..Limits::default()
        }
    }

    /// The number of responses, out of `count` at the same time, that are sent.
    fn sent(limiter: &mut Limiter, limits: &Limits, count: usize) -> usize {
        let verdicts = (0..count).map(|_| action_for(limiter, limits, "192.0.2.1", ANSWER));
        verdicts.filter(|&action| action == Action::Send).count()
    }

    #[test]
    fn one_in_slip_responses_above_the_limit_is_truncated() {
        for (slip, expected) in [(0, "DDDDDD"), (1, "SSSSSS"), (2, "DSDSDS"), (3, "DDSDDS")] {
            let mut limiter = Limiter::default();
            let limits = Limits { slip, ..identical(2) };
            assert_eq!(sent(&mut limiter, &limits, 2), 2);
            let verdicts = (0..6).map(|_| match action_for(&mut limiter, &limits, "192.0.2.1", ANSWER) {
                Action::Send => '.',
                Action::Slip => 'S',
                Action::Drop => 'D',
            });
            assert_eq!(verdicts.collect::<String>(), expected);
        }
    }

    #[test]
    fn only_identical_responses_share_a_bucket() {
        let table: [(&str, &str, Example, bool); 10] = [
            ("the same response", "192.0.2.1", ANSWER, true),
            ("another host in the network", "192.0.2.99", ANSWER, true),
            (
                "in capitals",
                "192.0.2.1",
                Example {
                    name: b"\x03wWw\x07EXAMPLE\x00",
                    ..ANSWER
                },
                true,
            ),
            ("another network", "192.0.3.1", ANSWER, false),
            ("another family", "2001:db8::1", ANSWER, false),
            (
                "another name",
                "192.0.2.1",
                Example {
                    name: b"\x03wwx\x07example\x00",
                    ..ANSWER
                },
                false,
            ),
            (
                "counted under the name above",
                "192.0.2.1",
                Example { skipped: 1, ..ANSWER },
                false,
            ),
            ("no data", "192.0.2.1", Example { answers: 0, ..ANSWER }, false),
            (
                "a referral",
                "192.0.2.1",
                Example {
                    answers: 0,
                    flags: 0,
                    ..ANSWER
                },
                false,
            ),
            (
                "no such name",
                "192.0.2.1",
                Example {
                    code: rcode::NXDOMAIN,
                    ..ANSWER
                },
                false,
            ),
        ];
        for (case, from, other, shared) in table {
            let mut limiter = Limiter::default();
            let limits = identical(1);
            assert_eq!(sent(&mut limiter, &limits, 2), 1);
            let action = action_for(&mut limiter, &limits, from, other);
            assert_eq!(action == Action::Drop, shared, "{case}");
        }
    }

    #[test]
    fn invented_names_count_as_one() {
        let mut limiter = Limiter::default();
        let made_up: [&'static [u8]; 3] = [
            b"\x01a\x07example\x00",
            b"\x02bb\x07example\x00",
            b"\x03ccc\x07example\x00",
        ];
        let actions = made_up.map(|name| {
            let sent = Example {
                name,
                skipped: 1,
                code: rcode::NXDOMAIN,
                ..ANSWER
            };
            action_for(&mut limiter, &identical(2), "192.0.2.1", sent)
        });
        assert_eq!(actions, [Action::Send, Action::Send, Action::Drop]);
    }

    #[test]
    fn errors_are_counted_together_for_all_names() {
        let mut limiter = Limiter::default();
        let refused = Example {
            code: rcode::REFUSED,
            flags: 0,
            answers: 0,
            ..ANSWER
        };
        let other = Example {
            name: b"\x04else\x00",
            ..refused
        };
        let actions = [refused, other].map(|sent| action_for(&mut limiter, &identical(1), "192.0.2.1", sent));
        assert_eq!(actions, [Action::Send, Action::Drop]);
    }

    #[test]
    fn buckets_refill_between_batches() {
        let mut limiter = Limiter::default();
        let limits = identical(10);
        let began = Instant::now();
        for (after, expected) in [(0, true), (50, false), (100, true)] {
            assert!(limiter.begin_batch(&limits, || began + Duration::from_millis(after)));
            let refused = limiter.buckets.take(7, limiter.identical_cost, limiter.now);
            assert_eq!(refused.is_none(), expected, "{after}");
            while limiter
                .buckets
                .take(7, limiter.identical_cost, limiter.now)
                .is_none()
            {}
        }
    }

    #[test]
    fn the_clock_is_not_read_without_limits() {
        let mut limiter = Limiter::default();
        assert!(!limiter.begin_batch(&Limits::default(), || unreachable!()));
        assert!(limiter.epoch.is_none());
    }

    #[test]
    fn the_limit_for_all_responses_is_separate() {
        let mut limiter = Limiter::default();
        let limits = Limits {
            all: 3,
            ..identical(2)
        };
        let other = Example {
            name: b"\x04else\x00",
            ..ANSWER
        };
        let sent = [ANSWER, ANSWER, ANSWER, other, other];
        let actions = sent.map(|sent| action_for(&mut limiter, &limits, "192.0.2.1", sent) == Action::Send);
        assert_eq!(actions, [true, true, false, true, false]);
    }

    #[test]
    fn clients_with_a_cookie_and_exempt_networks_are_not_limited() {
        let mut limiter = Limiter::default();
        let known = Outcome {
            has_valid_cookie: true,
            ..Outcome::new(0)
        };
        let prefix = Prefix::new([192, 0, 2, 0].into(), 24).unwrap();
        let limits = Limits {
            exempt: [prefix].into(),
            ..identical(1)
        };
        assert_eq!(sent(&mut limiter, &limits, 100), 100);
        assert!(limiter.begin_batch(&limits, Instant::now));
        let response = [&HEADER[..], b"\x00\x00\x01\x00\x01"].concat();
        for _ in 0..100 {
            let action = limiter.check(&limits, [198, 51, 100, 1].into(), known, &response);
            assert_eq!(action, Action::Send);
        }
    }
}
