//! Sends any bytes as EDNS options, or as the data of a supported option. Cookies in responses must be valid for
//! their client and for no other.

#![no_main]

use std::net::IpAddr;

use _engine::client::Transport;
use _engine::outcome::Outcome;
use _engine::snapshot::Snapshot;
use libfuzzer_sys::fuzz_target;
use model::example::EXAMPLES;
use model::invariants::Parsed;
use model::query::{CLIENT, send};

const QUESTION: &[u8] =
    b"\x00\x07\x01\x00\x00\x01\x00\x00\x00\x00\x00\x01\x03wWw\x07example\x03com\x00\x00\x01\x00\x01";
const NO_QUESTION: &[u8] = b"\x00\x07\x01\x00\x00\x00\x00\x00\x00\x00\x00\x01";
const OPT: &[u8] = b"\x00\x00\x29\x04\xd0\x00\x00\x80\x00";
const OTHER_CLIENT: IpAddr = IpAddr::V4(std::net::Ipv4Addr::new(10, 0, 0, 2));

fuzz_target!(|bytes: &[u8]| {
    let Some((&first, bytes)) = bytes.split_first().filter(|_| bytes.len() < 60_000) else {
        return;
    };
    let options = match first % 4 {
        0 => bytes.to_vec(),
        1 => option(8, bytes),
        2 => option(10, bytes),
        _ => option(11, bytes),
    };
    for snapshot in EXAMPLES.iter() {
        check_response(snapshot, NO_QUESTION, &options);
        let (parsed, _) = check_response(snapshot, QUESTION, &options);
        if let Some(cookie) = parsed.opt.and_then(|opt| opt.cookie().cloned()) {
            check_cookie(snapshot, &cookie, usize::from(first) % cookie.len());
        }
    }
});

fn option(code: u8, data: &[u8]) -> Vec<u8> {
    [&[0, code], &(data.len() as u16).to_be_bytes()[..], data].concat()
}

fn message(question: &[u8], options: &[u8]) -> Vec<u8> {
    [question, OPT, &(options.len() as u16).to_be_bytes(), options].concat()
}

fn check_response(snapshot: &Snapshot, question: &[u8], options: &[u8]) -> (Parsed, Outcome) {
    let message = message(question, options);
    let over_tcp = send(snapshot, &message, CLIENT, Transport::Tcp).expect("an answer");
    let over_udp = send(snapshot, &message, CLIENT, Transport::Udp).expect("an answer");
    assert_eq!(over_udp.0.code, over_tcp.0.code);
    over_tcp
}

/// The cookie must be valid for the client that received it, but not for another one, and not with another byte at
/// `at`.
fn check_cookie(snapshot: &Snapshot, cookie: &[u8], at: usize) {
    let has_valid_cookie = |cookie: &[u8], address| {
        let message = message(QUESTION, &option(10, cookie));
        let (_, outcome) = send(snapshot, &message, address, Transport::Udp).expect("an answer");
        outcome.has_valid_cookie
    };
    let mut other = cookie.to_vec();
    other[at] ^= 1;
    assert!(has_valid_cookie(cookie, CLIENT) && !has_valid_cookie(cookie, OTHER_CLIENT));
    assert!(!has_valid_cookie(&other, CLIENT), "byte {at} proves nothing");
}
