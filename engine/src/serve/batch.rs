//! Answers a batch of datagrams, whether they came through a socket or through AF_XDP.
//!
//! Most queries are answered by the fast path, which turns a query into its response in place. `respond` answers all
//! others.

use std::net::IpAddr;
use std::panic::{catch_unwind, AssertUnwindSafe};
use std::time::Instant;

use arrayvec::ArrayVec;

use crate::client::{Client, Transport};
use crate::counters::Overload;
use crate::datagram::Datagram;
use crate::fast_path::FastPath;
use crate::outcome::Outcome;
use crate::query::Query;
use crate::rate_limit::Action;
use crate::requests::DatagramRequest;
use crate::respond::respond;
use crate::serve::syscalls::ReturnPath;
use crate::serve::ServeContext;
use crate::snapshot::Snapshot;
use crate::wire::truncate::truncate;
use crate::wire::{kind, rcode};
use crate::worker::Worker;

/// The number of queries that are looked up together. Their data fits into the level 1 cache.
const LOOKUP_BATCH: usize = 32;

/// Datagrams that were received together.
pub trait Datagrams {
    /// Their number.
    fn received(&self) -> usize;

    /// Those from this number on. Each query is turned into its response; otherwise nothing is sent.
    fn each_from(&mut self, first: usize) -> impl Iterator<Item = (&mut Datagram, impl Sender)>;

    /// Does not answer this one.
    fn discard(&mut self, number: usize) {
        if let Some((datagram, _)) = self.each_from(number).next() {
            datagram.set_received(0);
        }
    }
}

/// Where a datagram came from.
pub trait Sender {
    /// The source address.
    fn address(&self) -> IpAddr;

    /// For a response that is sent later; nothing if there is no socket for it.
    fn return_path(&self) -> Option<ReturnPath>;
}

/// What all queries of a batch have in common.
#[derive(Clone, Copy)]
struct BatchContext<'a> {
    serve: &'a ServeContext,
    snapshot: &'a Snapshot,
    /// There are rate limits.
    limited: bool,
    /// Responses that floods cause are dropped, so that others need not be.
    overload: Option<Overload>,
}

/// Answers all queries of a batch. With an `overload`, the responses that floods cause are dropped.
pub fn answer_batch(
    batch: &mut impl Datagrams,
    overload: Option<Overload>,
    context: &ServeContext,
    worker: &mut Worker,
    response: &mut Vec<u8>,
) {
    worker.begin_batch();
    let snapshot = context.published.present();
    let limited = worker.limiter.begin_batch(snapshot.limits(), Instant::now);
    worker.sampler.set_rate(snapshot.server_options().query_log);
    let shared = BatchContext {
        serve: context,
        snapshot: &snapshot,
        limited,
        overload,
    };
    let mut begun = 0;
    while begun < batch.received() {
        let first = begun;
        let result = catch_unwind(AssertUnwindSafe(|| {
            answer_some(&mut begun, batch, shared, worker, response);
        }));
        // After an internal error the query that caused it gets no response. If the error occurred while several were
        // looked up, that is the first of them. The others are answered.
        if result.is_err() {
            begun = begun.max(first + 1);
            batch.discard(begun - 1);
            worker.sampler.reset();
            context.counts.count_failure();
        }
    }
}

/// Answers the next queries of the batch. They are looked up in steps, each for all of them, so that memory accesses
/// overlap.
///
/// `begun` is the number of queries in the batch whose answer was begun. It is counted while they are answered, so that
/// it is also right after a panic.
fn answer_some(
    begun: &mut usize,
    batch: &mut impl Datagrams,
    shared: BatchContext<'_>,
    worker: &mut Worker,
    response: &mut Vec<u8>,
) {
    let snapshot = shared.snapshot;
    let first = *begun;
    let mut queries: ArrayVec<FastPath<'_>, LOOKUP_BATCH> = ArrayVec::new();
    for (datagram, sender) in batch.each_from(first).take(LOOKUP_BATCH) {
        queries.push(FastPath::read(snapshot, datagram, || sender.address()));
    }
    queries.iter_mut().for_each(|query| query.look_up(snapshot));
    for (query, (datagram, _)) in queries.iter_mut().zip(batch.each_from(first)) {
        query.find(snapshot, datagram, &worker.counts.by_name);
    }
    for (query, (datagram, sender)) in queries.iter().zip(batch.each_from(first)) {
        *begun += 1;
        let is_logged = worker.sampler.is_due();
        let outcome = match is_logged {
            // The log needs the original query, which the fast path overwrites, and the line, which only `respond`
            // reports.
            true => None,
            false => query.answer(snapshot, datagram, worker),
        };
        match outcome {
            Some(outcome) if !shared.limited => shared.serve.counts.count(Transport::Udp, Some(outcome)),
            _ => answer_slowly(datagram, sender, outcome, is_logged, shared, worker, response),
        }
    }
}

/// Everything that is not on the fast path: other queries, requests for Python, rate limits and the query log.
/// `outcome` is that of the fast path, if it has answered the query.
///
/// Never inlined, to keep the code of the fast path small.
#[inline(never)]
fn answer_slowly(
    datagram: &mut Datagram,
    sender: impl Sender,
    outcome: Option<Outcome>,
    is_logged: bool,
    shared: BatchContext<'_>,
    worker: &mut Worker,
    response: &mut Vec<u8>,
) {
    let snapshot = shared.snapshot;
    let (address, transport) = (sender.address(), Transport::Udp);
    let requests = snapshot.server_options().requests;
    if outcome.is_none() && requests.any() && requests.include(datagram.message(), transport) {
        worker.sampler.reset();
        // Without a response, nothing is sent now.
        if shared.limited && !admits(snapshot, address, datagram.message(), worker) {
            return worker.counts.count_limited();
        }
        return hand_to_python(datagram.message().into(), &[], &sender, shared);
    }
    let client = Client { address, transport };
    let logged_query = is_logged.then(|| datagram.message().to_vec());
    let mut signed_query = None;
    let outcome = outcome.or_else(|| {
        let outcome = respond(snapshot, datagram.message(), client, worker, response)?;
        signed_query = outcome.signed.then(|| Box::from(datagram.message()));
        datagram.set_response(response);
        Some(outcome)
    });
    match (outcome, shared.overload) {
        (Some(outcome), Some(overload)) if outcome.is_expendable() => {
            datagram.set_received(0);
            worker.counts.count_shed(overload);
        }
        (Some(outcome), _) if shared.limited => {
            apply_rate_limit(snapshot, address, outcome, worker, datagram)
        }
        _ => shared.serve.counts.count(Transport::Udp, outcome),
    }
    if let Some(message) = logged_query {
        let query_log = &shared.serve.published.query_log;
        worker
            .sampler
            .log(query_log, &message, client, outcome, datagram.response());
    }
    if let Some(message) = signed_query.filter(|_| !datagram.response().is_empty()) {
        hand_to_python(message, datagram.response(), &sender, shared);
        datagram.set_received(0);
    }
}

fn hand_to_python(message: Box<[u8]>, answer: &[u8], sender: &impl Sender, shared: BatchContext<'_>) {
    let Some(return_path) = sender.return_path() else {
        return shared.serve.counts.count_failure();
    };
    shared.serve.published.requests.add_datagram(DatagramRequest {
        message,
        answer: answer.into(),
        client: sender.address(),
        return_path,
    });
}

/// Whether the rate limit lets Python answer a request. Only responses to IXFR can be long; those to NOTIFY and UPDATE
/// are shorter than the requests.
fn admits(snapshot: &Snapshot, client: IpAddr, request: &[u8], worker: &mut Worker) -> bool {
    let asked = Query::read(request).and_then(|query| Some(query.asked()?.1));
    let (limits, outcome) = (snapshot.limits(), Outcome::new(rcode::NOERROR));
    // The limiter finds the name of the zone in the question, which the response repeats.
    asked != Some(kind::IXFR) || worker.limiter.check(limits, client, outcome, request) == Action::Send
}

/// Sends, truncates or drops the response. After a truncated one (`Slip`) a real client retries over TCP, and the owner
/// of a forged address gets little data.
fn apply_rate_limit(
    snapshot: &Snapshot,
    client: IpAddr,
    outcome: Outcome,
    worker: &mut Worker,
    datagram: &mut Datagram,
) {
    match worker
        .limiter
        .check(snapshot.limits(), client, outcome, datagram.response())
    {
        Action::Send => worker.counts.count(Transport::Udp, Some(outcome)),
        Action::Slip => {
            let length = datagram.length();
            let length = truncate(&mut datagram.buffer[..length]);
            datagram.set_response_length(length);
            worker.counts.count_slipped(outcome.code);
        }
        Action::Drop => {
            // Without a response, nothing is sent.
            datagram.set_received(0);
            worker.counts.count_limited();
        }
    }
}
