//! Sends a query to the engine and checks the response.

use std::cell::RefCell;
use std::net::IpAddr;

use _engine::client::{Client, Transport};
use _engine::datagram::{Datagram, MAX_QUERY_LENGTH};
use _engine::fast_path;
use _engine::outcome::Outcome;
use _engine::respond::respond;
use _engine::rng::Rng;
use _engine::snapshot::Snapshot;
use _engine::wire::truncate::truncate;
use _engine::worker::Worker;

use crate::invariants::{Parsed, check, check_duplicates, read};
use crate::message::question;
use crate::name::{uncompressed, wire};

/// The end of a name, type and class, and an OPT record with the client subnet 10.1.2.0/24.
const OLD_DATA: &[u8] =
    b"\x03com\x00\x00\x01\x00\x01\x00\x00\x29\x04\xd0\x00\x00\x00\x00\x00\x0b\x00\x08\x00\x07\x00\x01\x18\x00\x0a\x01\x02";

/// The default source address.
pub const CLIENT: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 1));

thread_local! {
    // Shared, because creating one is slow.
    static WORKER: RefCell<Worker> = RefCell::new(Worker::from_seed(1));
    // One for the fast path and one for `respond`. Both answer the same queries, so their rotations stay equal.
    static BOTH_PATHS: RefCell<[Worker; 2]> = RefCell::new([1, 1].map(Worker::from_seed));
}

/// Sends a query to a snapshot without duplicate records. Returns nothing if there is no response.
pub fn send(
    snapshot: &Snapshot,
    message: &[u8],
    address: IpAddr,
    transport: Transport,
) -> Option<(Parsed, Outcome)> {
    let (parsed, outcome) = send_any(snapshot, message, address, transport)?;
    for section in &parsed.sections {
        check_duplicates(section);
    }
    Some((parsed, outcome))
}

/// Sends a query to any snapshot. Duplicate records are not checked: the author of the snapshot has to avoid them.
pub fn send_any(
    snapshot: &Snapshot,
    message: &[u8],
    address: IpAddr,
    transport: Transport,
) -> Option<(Parsed, Outcome)> {
    let mut out = b"an earlier response".to_vec();
    let client = Client {
        address,
        port: 1024,
        transport,
    };
    let outcome = WORKER.with_borrow_mut(|worker| {
        worker.rng = Rng::from_seed(1);
        respond(snapshot, message, client, worker, &mut out)
    });
    if transport == Transport::Udp {
        compare_fast_path(snapshot, message, client);
    }
    let all_options = !snapshot.server_options().secrets.is_empty();
    let parsed = check(message, transport, outcome.map(|_| out.as_slice()), all_options)?;
    let outcome = outcome?;
    assert_eq!(
        u16::from(outcome.code),
        parsed.code,
        "counted with another code than sent"
    );
    assert_eq!(outcome.truncated, parsed.truncated);
    check_counted_name(&out, usize::from(outcome.counts_as));
    check_truncation(message, &out, &parsed);
    Some((parsed, outcome))
}

/// If the fast path answers the query, `respond` must give the same response.
fn compare_fast_path(snapshot: &Snapshot, message: &[u8], client: Client) {
    let mut datagram = Datagram::default();
    let mut response = Vec::new();
    // The buffer may contain old data after the message. Here it looks like the continuation of a query with a client
    // subnet.
    for (byte, old_byte) in datagram.buffer.iter_mut().zip(OLD_DATA.iter().cycle()) {
        *byte = *old_byte;
    }
    datagram.set_query(message);
    BOTH_PATHS.with_borrow_mut(|[fast_worker, slow_worker]| {
        if let Some(outcome) = fast_path::answer(snapshot, &mut datagram, client.address, fast_worker) {
            assert_eq!(
                respond(snapshot, message, client, slow_worker, &mut response),
                Some(outcome)
            );
            assert_eq!(datagram.message(), response);
        } else {
            assert!(datagram.message() == message || message.len() > MAX_QUERY_LENGTH);
        }
    });
}

/// Rate limits must count the response under the name in the question, or one above it; or under no name if there is
/// no question.
fn check_counted_name(response: &[u8], at: usize) {
    let Some((question, end)) = question(response).filter(|_| response[5] == 1) else {
        return assert_eq!(at, 12);
    };
    let (counted, counted_end) = uncompressed(response, at).expect("a name");
    assert!(
        question.name.ends_with(&counted) && counted_end == end - 4,
        "{:?}",
        wire(&counted)
    );
}

/// After truncation for the rate limit, the id, the question and the OPT record must be left.
fn check_truncation(message: &[u8], response: &[u8], parsed: &Parsed) {
    let mut truncated = response.to_vec();
    let length = truncate(&mut truncated);
    truncated.truncate(length);
    let remaining = read(message, &truncated);
    assert!(remaining.truncated && remaining.sections.iter().all(Vec::is_empty));
    assert_eq!(
        remaining.opt.map(|opt| opt.options),
        parsed.opt.as_ref().map(|opt| opt.options.clone())
    );
    assert_eq!(response[4..6], truncated[4..6]);
}
