//! The side of dnstap that belongs to one serving thread.

use std::net::IpAddr;

use crate::client::Client;
use crate::dnstap::message::{MAX_OVERHEAD, Source, TextField, Time, encode};
use crate::dnstap::ring::Producer;
use crate::serve::syscalls::wall_clock;

/// Adds the responses of one thread to its ring.
#[derive(Debug)]
pub struct Tap {
    ring: Producer,
    identity: TextField,
    time: Time,
    /// The client's line for the current query on the slow path; `None` until a steered name answers.
    line: Option<TextField>,
}

impl Tap {
    pub(super) fn new(ring: Producer, identity: TextField) -> Self {
        Self {
            ring,
            identity,
            time: Time::default(),
            line: None,
        }
    }

    /// Reads the clock. All responses of a batch have the same time.
    #[inline(always)]
    pub fn begin_batch(&mut self) {
        let (seconds, nanoseconds) = wall_clock();
        self.time.set(seconds, nanoseconds);
    }

    /// Logs a response with the client's line. An empty `response` means that nothing is sent, so nothing is
    /// logged.
    #[inline(never)]
    pub fn log(&mut self, response: &[u8], line: &TextField, client: Client) {
        let Client { port, transport, .. } = client;
        match client.address {
            IpAddr::V4(address) => {
                self.log_inline(response, line, Source::new(address.octets(), port, transport))
            }
            IpAddr::V6(address) => {
                self.log_inline(response, line, Source::new(address.octets(), port, transport))
            }
        }
    }

    /// Does what `log` does, without a call, for a client whose address family is known.
    #[inline(always)]
    pub fn log_inline<const N: usize>(&mut self, response: &[u8], line: &TextField, client: Source<N>) {
        if !response.is_empty() {
            self.ring.add(
                MAX_OVERHEAD + response.len(),
                #[inline(always)]
                |room| encode(room, &self.identity, line, client, &self.time, response),
            );
        }
    }

    /// Begins a query on the slow path. The client's line is not known yet.
    pub fn begin_query(&mut self) {
        self.line = None;
    }

    /// Sets the line of the query on the slow path. In a CNAME chain the first line counts.
    #[inline(never)]
    pub fn set_line(&mut self, line: &TextField) {
        self.line.get_or_insert_with(|| line.clone());
    }

    /// Logs the response to the query on the slow path.
    #[inline(never)]
    pub fn end_query(&mut self, client: Client, response: &[u8]) {
        let line = self.line.take().unwrap_or_default();
        self.log(response, &line, client);
    }
}
