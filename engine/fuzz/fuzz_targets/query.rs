//! Sends any bytes as a query: there must be no panic, and the response must be valid.

#![no_main]

use _engine::client::Transport;
use libfuzzer_sys::fuzz_target;
use model::example::EXAMPLES;
use model::query::{CLIENT, send};

/// Names from the example, which random data would hardly contain.
const LABELS: [&[u8]; 8] = [
    b"\x03www",
    b"\x05alias",
    b"\x03sub",
    b"\x05names",
    b"\x02to",
    b"\x05fails",
    b"\x04shut",
    b"\x01x",
];

fuzz_target!(|bytes: &[u8]| {
    try_all(bytes);
    // Another query gets a valid header and name: only type, class and the rest are random.
    if let Some((&first, rest)) = bytes.split_first() {
        let header = b"\x00\x07\x00\x00\x00\x01\x00\x00\x00\x00\x00\x01";
        let label = LABELS[usize::from(first) % LABELS.len()];
        try_all(&[header, label, b"\x07example\x03com\x00", rest].concat());
    }
});

fn try_all(message: &[u8]) {
    for snapshot in EXAMPLES.iter() {
        for transport in [Transport::Udp, Transport::Tcp] {
            send(snapshot, message, CLIENT, transport);
        }
    }
}
