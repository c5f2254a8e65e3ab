//! Sends queries at a fixed rate, independent of the responses.

use std::net::SocketAddr;
use std::thread::sleep;
use std::time::{Duration, Instant};

use serde_json::{Value, json};

use crate::addresses::{AllowedAddresses, connected};
use crate::channel::Channel;
use crate::outgoing::Outgoing;
use crate::pace::{self, Pace};
use crate::response::head;
use crate::syscalls::BATCH;
use crate::xdp::XdpOptions;

/// Pause between batches, which leaves CPU time to the server.
const PAUSE_BETWEEN_BATCHES: Duration = Duration::from_micros(500);
/// How long to wait for the last responses.
const LAST_RESPONSES_TIMEOUT: Duration = Duration::from_millis(250);
const REFUSED: u8 = 5;

/// The options of all floods of queries.
#[derive(clap::Args)]
pub struct Datagrams {
    /// Address of the server
    #[arg(long, value_name = "IP:PORT")]
    to: SocketAddr,
    /// Duration of the flood
    #[arg(long, value_parser = pace::seconds)]
    seconds: Duration,
    /// Queries per second
    #[arg(long, default_value = "10000", value_parser = pace::rate)]
    rate: f64,
    #[command(flatten)]
    xdp: XdpOptions,
    #[command(flatten)]
    pub allowed: AllowedAddresses,
}

#[derive(Default)]
struct Counts {
    sent: u64,
    answered: u64,
    refused: u64,
    truncated: u64,
}

impl Datagrams {
    /// Sends the messages that `next` returns from one socket.
    pub fn send(&self, mut next: impl FnMut() -> Vec<u8>) -> anyhow::Result<Value> {
        self.allowed.check(self.to.ip())?;
        let flows = vec![connected(self.to)?];
        let mut channel = Channel::to(self.to, flows, Outgoing::to(None, 1), &self.xdp)?;
        let start = Instant::now();
        let mut pace = Pace::new(start, Some(self.rate));
        let mut counts = Counts::default();
        let mut now = start;
        while now < start + self.seconds + LAST_RESPONSES_TIMEOUT {
            // At most one batch at a time; the rest is sent in the next rounds.
            let due = if now < start + self.seconds {
                pace.due(now, BATCH)
            } else {
                0
            };
            for _ in 0..due {
                channel.push(&next(), counts.sent as u16, None);
                counts.sent += 1;
            }
            channel.send();
            pace.add(due);
            while channel.receive(|message| counts.add(message))? > 0 {}
            if due < BATCH {
                sleep(PAUSE_BETWEEN_BATCHES);
            }
            now = Instant::now();
        }
        Ok(counts.report())
    }
}

impl Counts {
    fn add(&mut self, message: &[u8]) {
        if let Some(head) = head(message) {
            self.answered += 1;
            if head.rcode == REFUSED {
                self.refused += 1;
            }
            if head.truncated {
                self.truncated += 1;
            }
        }
    }

    fn report(&self) -> Value {
        json!({
            "sent": self.sent,
            "answered": self.answered,
            "refused": self.refused,
            "truncated": self.truncated,
        })
    }
}
