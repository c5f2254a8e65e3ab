//! Publishes any bytes as a snapshot or a change. Either it is refused without any effect, or the result can be
//! queried.

#![no_main]

use std::cell::RefCell;
use std::sync::Arc;

use _engine::client::Transport;
use _engine::publish::Published;
use _engine::snapshot::Snapshot;
use libfuzzer_sys::fuzz_target;
use model::example::published;
use model::query::{CLIENT, send_any};
use model::steps::message;

/// A query without its type.
const QUERY: &[u8] = b"\x00\x07\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x03www\x07example\x03com\x00\x00";

thread_local! {
    static EXAMPLE: RefCell<Arc<Published>> = RefCell::new(published(2));
}

fuzz_target!(|steps: &[u8]| {
    // Random data would hardly ever have a valid header.
    let message = message(steps);
    let empty = Published::default();
    if empty.publish(&message, true).is_ok() {
        ask_all(&empty.current());
    }
    EXAMPLE.with_borrow_mut(|example| {
        let before = Arc::as_ptr(&example.current());
        if example.publish(&message, false).is_ok() {
            ask_all(&example.current());
            *example = published(2);
        } else {
            assert_eq!(
                Arc::as_ptr(&example.current()),
                before,
                "a refused change replaced the snapshot"
            );
        }
    });
});

fn ask_all(snapshot: &Snapshot) {
    for kind in [1, 5, 15, 255] {
        let query = [QUERY, &[kind, 0, 1]].concat();
        for transport in [Transport::Udp, Transport::Tcp] {
            assert!(send_any(snapshot, &query, CLIENT, transport).is_some());
        }
    }
}
