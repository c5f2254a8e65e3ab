//! Answers a batch of datagrams, whether they came through a socket or through AF_XDP.
//!
//! Most queries are answered by the fast path, which turns a query into its response in place. The `Responder` answers
//! all others.

use std::net::IpAddr;
use std::panic::{AssertUnwindSafe, catch_unwind};

use arrayvec::ArrayVec;

use crate::client::{Client, Transport};
use crate::counters::Overload;
use crate::datagram::Datagram;
use crate::dnstap::message::Source;
use crate::fast_path::FastPath;
use crate::rate_limit::Action;
use crate::requests::DatagramRequest;
use crate::serve::ServeContext;
use crate::serve::responder::{Disposition, Responder};
use crate::serve::syscalls::ReturnPath;
use crate::worker::Worker;

/// The number of queries that are looked up together. Their data fits into the level 1 cache.
const LOOKUP_GROUP_SIZE: usize = 32;

/// Datagrams that were received together.
pub trait Datagrams {
    /// The number of datagrams.
    fn received(&self) -> usize;

    /// The datagrams from the index `first` on. A datagram is sent back only if it is turned into a response.
    fn iter_from(&mut self, first: usize) -> impl Iterator<Item = (&mut Datagram, impl Sender)>;

    /// Whether the addresses of the senders may be forged, so that rate limits apply.
    fn may_be_forged(&self) -> bool {
        true
    }

    /// Leaves the datagram with this index unanswered.
    fn discard(&mut self, index: usize) {
        if let Some((datagram, _)) = self.iter_from(index).next() {
            datagram.set_received(0);
        }
    }
}

/// Where a datagram came from.
pub trait Sender {
    /// The source address.
    fn address(&self) -> IpAddr;

    /// The bytes of the source address, if it is an IPv4 address.
    #[inline(always)]
    fn ipv4_octets(&self) -> Option<[u8; 4]> {
        match self.address() {
            IpAddr::V4(address) => Some(address.octets()),
            IpAddr::V6(_) => None,
        }
    }

    /// The source port.
    fn port(&self) -> u16;

    /// The sender as a client over UDP.
    #[inline(always)]
    fn client(&self) -> Client {
        Client {
            address: self.address(),
            port: self.port(),
            transport: Transport::Udp,
        }
    }

    /// The path on which a response can be sent after the batch is gone; `None` if no socket can send it.
    fn return_path(&self) -> Option<ReturnPath>;
}

/// Answers all queries of a batch. If `overload` is set, responses that are typical of floods are dropped; see
/// `Outcome::is_expendable`. `response` is a buffer for the slow path.
pub fn answer_batch(
    batch: &mut impl Datagrams,
    overload: Option<Overload>,
    context: &ServeContext,
    worker: &mut Worker,
    response: &mut Vec<u8>,
) {
    worker.begin_batch();
    let snapshot = context.published.current();
    let mut responder = Responder::for_datagrams(context, &snapshot, overload, worker);
    if !batch.may_be_forged() {
        responder.lift_rate_limits();
    }
    let mut started_count = 0;
    while started_count < batch.received() {
        let first = started_count;
        let result = catch_unwind(AssertUnwindSafe(|| {
            answer_next_group(&mut started_count, batch, &responder, context, worker, response);
        }));
        // After a panic, the query that caused it gets no response, and the loop continues with the next query. A panic
        // during the lookup of a whole group cannot be traced to one query, so the first query of the group is skipped.
        if result.is_err() {
            started_count = started_count.max(first + 1);
            batch.discard(started_count - 1);
            worker.sampler.reset();
            context.counts.count_failure();
        }
    }
}

/// Answers the next queries of the batch. Each step of the lookup is taken for the whole group, so that memory accesses
/// overlap.
///
/// `started_count` is the number of queries in the batch whose answer was started. It is increased before each answer,
/// so that it is also right after a panic.
fn answer_next_group(
    started_count: &mut usize,
    batch: &mut impl Datagrams,
    responder: &Responder<'_>,
    context: &ServeContext,
    worker: &mut Worker,
    response: &mut Vec<u8>,
) {
    let snapshot = responder.snapshot();
    let first = *started_count;
    let mut queries: ArrayVec<FastPath<'_>, LOOKUP_GROUP_SIZE> = ArrayVec::new();
    for (datagram, sender) in batch.iter_from(first).take(LOOKUP_GROUP_SIZE) {
        queries.push(FastPath::read(snapshot, datagram, || sender.address()));
    }
    queries.iter_mut().for_each(|query| query.look_up(snapshot));
    for (query, (datagram, _)) in queries.iter_mut().zip(batch.iter_from(first)) {
        query.find(snapshot, datagram, &worker.counts.by_name);
    }
    for (query, (datagram, sender)) in queries.iter().zip(batch.iter_from(first)) {
        *started_count += 1;
        if !answer_on_fast_path(query, datagram, &sender, responder, worker) {
            answer_on_slow_path(datagram, sender, responder, context, worker, response);
        }
    }
}

/// Returns false, and changes nothing, if the fast path cannot answer the query.
#[inline(always)]
fn answer_on_fast_path(
    query: &FastPath<'_>,
    datagram: &mut Datagram,
    sender: &impl Sender,
    responder: &Responder<'_>,
    worker: &mut Worker,
) -> bool {
    // A query that will be logged takes the slow path, because the fast path overwrites the query.
    if worker.sampler.logs_next_query() {
        return false;
    }
    let Some((outcome, steered, matched, counters)) = query.answer(responder.snapshot(), datagram, worker)
    else {
        return false;
    };
    worker.sampler.skip_query();
    let client_address = || sender.address();
    let action = responder.limit_and_count(
        outcome,
        Transport::Udp,
        client_address,
        || datagram.response(),
        worker,
    );
    if action == Action::Send {
        worker.counts.count_given(counters);
    } else {
        worker.counts.count_withheld(counters);
        let full_length = datagram.length();
        let length = action.apply_to(&mut datagram.buffer[..full_length]);
        datagram.set_response_length(length);
    }
    if let Some(tap) = &mut worker.tap {
        let line = steered.dnstap_line(matched);
        match sender.ipv4_octets() {
            Some(octets) => {
                let client = Source::new(octets, sender.port(), Transport::Udp);
                tap.log_inline(datagram.response(), line, client);
            }
            None => tap.log(datagram.response(), line, sender.client()),
        }
    }
    true
}

/// Lets the `Responder` answer. Never inlined, to keep the code for most queries small.
#[inline(never)]
fn answer_on_slow_path(
    datagram: &mut Datagram,
    sender: impl Sender,
    responder: &Responder<'_>,
    context: &ServeContext,
    worker: &mut Worker,
    response: &mut Vec<u8>,
) {
    match responder.answer(datagram.message(), sender.client(), worker, response) {
        Disposition::Send => datagram.set_response(response),
        Disposition::Discard => {}
        Disposition::PythonAnswers => hand_to_python(datagram.message(), &[], &sender, context),
        Disposition::PythonSigns => hand_to_python(datagram.message(), response, &sender, context),
    }
}

fn hand_to_python(message: &[u8], answer: &[u8], sender: &impl Sender, context: &ServeContext) {
    let Some(return_path) = sender.return_path() else {
        context.counts.count_failure();
        return;
    };
    context.published.requests.add_datagram(DatagramRequest {
        message: message.into(),
        answer: answer.into(),
        client: sender.client(),
        return_path,
    });
}
