//! Responds to a message, counts it and logs it, for all transports: UDP sockets, AF_XDP and TCP.
//!
//! A transport receives a message, calls `Responder::answer`, and does what the returned `Disposition` says.
//!
//! For datagrams there is a shortcut: the fast path answers simple queries, except those that are sampled for
//! the query log. Its responses skip `Responder::answer`, and go directly to `Responder::limit_and_count` and
//! to dnstap.

use std::net::IpAddr;
use std::time::Instant;

use crate::client::{Client, Transport};
use crate::counters::Overload;
use crate::outcome::Outcome;
use crate::query::Query;
use crate::rate_limit::Action;
use crate::respond::respond;
use crate::serve::ServeContext;
use crate::snapshot::Snapshot;
use crate::wire::{kind, rcode};
use crate::worker::Worker;

/// What the transport has to do with a message.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Disposition {
    /// Send the response.
    Send,
    /// Send nothing: the message must not be answered, or its response was dropped.
    Discard,
    /// Hand the message to Python, which answers and counts it.
    PythonAnswers,
    /// Hand the query and its response to Python, which verifies the query, and signs and sends the response.
    PythonSigns,
}

/// Answers messages from one snapshot.
pub struct Responder<'a> {
    context: &'a ServeContext,
    snapshot: &'a Snapshot,
    /// Rate limits apply to the responses.
    is_limited: bool,
    /// The messages are datagrams that a proxy forwards over TCP.
    is_forwarded: bool,
    /// Set under overload. Responses that are typical of floods are then dropped, to leave time for the others.
    overload: Option<Overload>,
}

impl<'a> Responder<'a> {
    /// A responder for one batch of datagrams.
    #[inline(always)]
    pub fn for_datagrams(
        context: &'a ServeContext,
        snapshot: &'a Snapshot,
        overload: Option<Overload>,
        worker: &mut Worker,
    ) -> Self {
        Self {
            is_limited: worker.limiter.begin_batch(snapshot.limits(), Instant::now),
            overload,
            ..Self::without_limits(context, snapshot, worker)
        }
    }

    /// A responder that drops no response. This is for TCP, where the client's address cannot be forged.
    #[inline(always)]
    pub fn without_limits(context: &'a ServeContext, snapshot: &'a Snapshot, worker: &mut Worker) -> Self {
        worker.sampler.set_rate(snapshot.server_options().query_log);
        Self {
            context,
            snapshot,
            is_limited: false,
            is_forwarded: false,
            overload: None,
        }
    }

    /// A responder for a datagram that a proxy forwards over TCP. Rate limits truncate the response instead
    /// of dropping it. If it were dropped, the proxy would wait for it, and then send the query again.
    #[inline(never)]
    pub fn for_forwarded_datagram(
        context: &'a ServeContext,
        snapshot: &'a Snapshot,
        worker: &mut Worker,
    ) -> Self {
        Self {
            is_forwarded: true,
            ..Self::for_datagrams(context, snapshot, None, worker)
        }
    }

    /// Applies no rate limits from now on.
    pub fn lift_rate_limits(&mut self) {
        self.is_limited = false;
    }

    /// The snapshot that messages are answered from.
    #[inline(always)]
    pub fn snapshot(&self) -> &'a Snapshot {
        self.snapshot
    }

    /// Writes the response to `message` into `response`, applies the limits to it, counts it and logs it.
    #[inline(always)]
    pub fn answer(
        &self,
        message: &[u8],
        client: Client,
        worker: &mut Worker,
        response: &mut Vec<u8>,
    ) -> Disposition {
        let requests = self.snapshot.server_options().requests;
        if requests.any() && requests.include(message, client.transport) {
            return self.admit_request(message, client.address, worker);
        }
        let is_logged = worker.sampler.is_due();
        if let Some(tap) = &mut worker.tap {
            tap.begin_query();
        }
        let Some(outcome) = respond(self.snapshot, message, client, worker, response) else {
            worker.sampler.reset();
            self.context.counts.count(client.transport, None);
            return Disposition::Discard;
        };
        // Python takes over the whole connection, beginning with this query.
        if outcome.signed && (client.transport == Transport::Tcp || self.is_forwarded) {
            worker.sampler.reset();
            worker.count_answers(true);
            return Disposition::PythonAnswers;
        }
        let action = self.limit_and_count(outcome, client.transport, || client.address, || response, worker);
        // After a truncated response the client asks again, and that answer is counted.
        worker.count_answers(action == Action::Send && !outcome.truncated);
        let length = action.apply_to(response);
        response.truncate(length);
        if is_logged {
            let query_log = &self.context.published.query_log;
            worker.sampler.log(query_log, message, client, outcome, response);
        }
        if response.is_empty() {
            Disposition::Discard
        } else if outcome.signed {
            Disposition::PythonSigns
        } else {
            // Only responses that the engine sends are logged here. Python logs its own responses to dnstap.
            if let Some(tap) = &mut worker.tap {
                tap.end_query(client, response);
            }
            Disposition::Send
        }
    }

    /// Decides whether a response is sent, truncated or dropped, and counts it. `client_address` and `response` are
    /// called only if there are rate limits.
    #[inline(always)]
    pub fn limit_and_count<'r>(
        &self,
        outcome: Outcome,
        transport: Transport,
        client_address: impl FnOnce() -> IpAddr,
        response: impl FnOnce() -> &'r [u8],
        worker: &mut Worker,
    ) -> Action {
        let counts = &self.context.counts;
        if let Some(overload) = self.overload.filter(|_| outcome.is_expendable()) {
            counts.count_shed(overload);
            return Action::Drop;
        }
        let action = if self.is_limited {
            let limits = self.snapshot.limits();
            match worker
                .limiter
                .check(limits, client_address(), outcome, response())
            {
                Action::Drop if self.is_forwarded => Action::Slip,
                action => action,
            }
        } else {
            Action::Send
        };
        match action {
            Action::Send => counts.count(transport, Some(outcome)),
            Action::Slip => counts.count_slipped(outcome.code),
            Action::Drop => counts.count_limited(),
        }
        action
    }

    /// Lets Python answer a request, unless the rate limit forbids it. Only IXFR is limited, because only its responses
    /// can be long: the responses to NOTIFY and UPDATE are shorter than the requests.
    #[cold]
    fn admit_request(&self, request: &[u8], client: IpAddr, worker: &mut Worker) -> Disposition {
        if self.is_limited && is_ixfr(request) {
            let limits = self.snapshot.limits();
            let outcome = Outcome::new(rcode::NOERROR);
            // The limiter finds the name of the zone in the question, which the response repeats.
            if worker.limiter.check(limits, client, outcome, request) != Action::Send {
                self.context.counts.count_limited();
                return Disposition::Discard;
            }
        }
        Disposition::PythonAnswers
    }
}

fn is_ixfr(request: &[u8]) -> bool {
    let question = Query::read(request).and_then(|query| query.question);
    question.is_some_and(|question| question.kind == kind::IXFR)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::counters::Totals;
    use crate::example::{change_of, example};

    const QUERY: &[u8] = b"\0\x07\0\0\0\x01\0\0\0\0\0\0\x03www\x07example\x03com\0\0\x01\0\x01";
    const SIGNATURE: &[u8] = b"\x01k\0\0\xfa\0\xff\0\0\0\0\0\x01x";
    /// The steps of a change: every query is logged, and Python answers NOTIFY.
    const SETTINGS: &[u8] = b"\x07\0\0\0\x01\0\0\0\0\0\0\0\x0c\x01";

    /// Answers a message. Returns its disposition, the counters, and the number of log entries.
    fn answer(message: &[u8], transport: Transport) -> (Disposition, Totals, usize) {
        let published = example(2).unwrap();
        published.publish(&change_of(SETTINGS), false).unwrap();
        let mut context = ServeContext::without_stop(Arc::clone(&published)).unwrap();
        context.counts = published.counters.for_thread();
        let mut worker = Worker::from_seed(1);
        let snapshot = published.current();
        let responder = match transport {
            Transport::Udp => Responder::for_datagrams(&context, &snapshot, None, &mut worker),
            Transport::Tcp => Responder::without_limits(&context, &snapshot, &mut worker),
        };
        let address = [192, 0, 2, 1].into();
        let client = Client {
            address,
            port: 1024,
            transport,
        };
        let disposition = responder.answer(message, client, &mut worker, &mut Vec::new());
        (
            disposition,
            published.counters.read(),
            published.query_log.take().len(),
        )
    }

    #[test]
    fn a_message_is_counted_and_logged_once_unless_python_answers_it() {
        use Disposition::{Discard, PythonAnswers, PythonSigns, Send};
        use Transport::{Tcp, Udp};

        let notify = [b"\0\x07\x20\0", &QUERY[4..]].concat();
        let signed = [&QUERY[..11], &[1], &QUERY[12..], SIGNATURE].concat();
        let too_short = &QUERY[..11];
        // Message, transport, disposition, responses (counted and logged), unanswered messages.
        let table = [
            (QUERY, Udp, Send, 1, 0),
            (QUERY, Tcp, Send, 1, 0),
            (too_short, Udp, Discard, 0, 1),
            (too_short, Tcp, Discard, 0, 1),
            (&notify, Udp, PythonAnswers, 0, 0),
            (&notify, Tcp, PythonAnswers, 0, 0),
            (&signed, Udp, PythonSigns, 1, 0),
            (&signed, Tcp, PythonAnswers, 0, 0),
        ];
        for (message, transport, expected, responses, unanswered) in table {
            let case = format!("{message:02x?} over {transport:?}");
            let (disposition, totals, log_entries) = answer(message, transport);
            assert_eq!(disposition, expected, "{case}");
            let by_code = totals.codes[transport as usize];
            assert_eq!(by_code.iter().sum::<u64>(), responses, "{case}");
            assert_eq!(log_entries as u64, responses, "{case}");
            assert_eq!(totals.dropped[transport as usize], unanswered, "{case}");
        }
    }
}
