//! TCP connections that send nothing.

use std::collections::BTreeSet;
use std::io::{ErrorKind, Read, Write};
use std::net::SocketAddr;
use std::time::{Duration, Instant};

use anyhow::ensure;
use mio::net::TcpStream;
use mio::{Events, Interest, Poll, Token};
use serde_json::{json, Value};

use crate::addresses::AllowedAddresses;
use crate::pace::{self, Pace};
use crate::syscalls::raise_descriptors;

/// The longest wait for events.
const POLL_TIMEOUT: Duration = Duration::from_millis(10);
const MAX_EVENTS_AT_ONCE: usize = 1024;
const BYTE_INTERVAL: Duration = Duration::from_secs(1);
/// File descriptors for other purposes.
const RESERVED_DESCRIPTORS: usize = 16;
/// The byte that is sent: part of the length of a message (RFC 7766 section 8) that is never completed.
const TRICKLE_BYTE: u8 = 0xFF;

/// Keep connections open that send nothing, or one byte a second, and reopen closed ones
///
/// Prints how many connections were `opened`, how many attempts `refused`, how many connections the server `closed`, how
/// many were still `open` at the end and the `most_open` at any time, bytes `sent`, and messages `answered`.
#[derive(clap::Args)]
pub struct SilentTcp {
    /// Address of the server
    #[arg(long, value_name = "IP:PORT")]
    to: SocketAddr,
    /// Duration of the flood
    #[arg(long, value_parser = pace::seconds)]
    seconds: Duration,
    /// Number of connections to keep open
    #[arg(long, default_value_t = 1000, value_parser = clap::value_parser!(u32).range(1..=25_000))]
    connections: u32,
    /// Maximum number of connections to open per second, including reopened ones
    #[arg(long, default_value = "5000", value_parser = pace::rate)]
    rate: f64,
    /// Send one byte per second on each connection
    #[arg(long)]
    trickle: bool,
    #[command(flatten)]
    allowed: AllowedAddresses,
}

struct Connection {
    stream: TcpStream,
    open: bool,
}

#[derive(Default)]
struct Counts {
    opened: u64,
    refused: u64,
    closed: u64,
    sent: u64,
    answered: u64,
    open: u64,
    most_open: u64,
}

impl SilentTcp {
    /// Runs the flood and returns the results.
    pub fn run(&self) -> anyhow::Result<Value> {
        self.allowed.check(self.to.ip())?;
        let allowed = raise_descriptors()?;
        let wanted = self.connections as usize;
        ensure!(
            wanted + RESERVED_DESCRIPTORS <= allowed,
            "{wanted} connections, but only {allowed} file descriptors are allowed"
        );
        let mut connections = Connections::of(self.to, wanted)?;
        let start = Instant::now();
        let mut pace = Pace::new(start, Some(self.rate));
        let mut events = Events::with_capacity(MAX_EVENTS_AT_ONCE);
        let mut next_bytes = start + BYTE_INTERVAL;
        loop {
            let now = Instant::now();
            if now >= start + self.seconds {
                return Ok(connections.counts.report());
            }
            let due = pace.due(now, connections.unopened.len());
            pace.add(due);
            connections.open(due)?;
            if self.trickle && now >= next_bytes {
                connections.trickle();
                next_bytes = now + BYTE_INTERVAL;
            }
            connections.poll.poll(&mut events, Some(POLL_TIMEOUT))?;
            for event in &events {
                connections.handle_event(event.token().0);
            }
        }
    }
}

struct Connections {
    to: SocketAddr,
    poll: Poll,
    connections: Vec<Option<Connection>>,
    unopened: BTreeSet<usize>,
    counts: Counts,
}

impl Connections {
    fn of(to: SocketAddr, size: usize) -> anyhow::Result<Self> {
        Ok(Self {
            to,
            poll: Poll::new()?,
            connections: (0..size).map(|_| None).collect(),
            unopened: (0..size).collect(),
            counts: Counts::default(),
        })
    }

    /// Starts to open this many connections.
    fn open(&mut self, count: usize) -> anyhow::Result<()> {
        for _ in 0..count {
            let Some(index) = self.unopened.pop_first() else {
                break;
            };
            match TcpStream::connect(self.to) {
                Ok(mut stream) => {
                    let interest = Interest::READABLE | Interest::WRITABLE;
                    self.poll
                        .registry()
                        .register(&mut stream, Token(index), interest)?;
                    self.connections[index] = Some(Connection { stream, open: false });
                }
                Err(_) => self.remove(index),
            }
        }
        Ok(())
    }

    /// Handles an event of a connection: it was opened, refused or closed, or has received data.
    fn handle_event(&mut self, index: usize) {
        let Some(connection) = &mut self.connections[index] else {
            return;
        };
        if !connection.open && connection.stream.peer_addr().is_ok() {
            connection.open = true;
            self.counts.open();
        }
        let mut buffer = [0; 4096];
        loop {
            match connection.stream.read(&mut buffer) {
                Ok(1..) => self.counts.answered += 1,
                Err(error) if error.kind() == ErrorKind::WouldBlock => return,
                Ok(0) | Err(_) => return self.remove(index),
            }
        }
    }

    /// Sends one byte on each open connection.
    fn trickle(&mut self) {
        let mut failed = Vec::new();
        for (index, slot) in self.connections.iter_mut().enumerate() {
            let Some(connection) = slot.as_mut().filter(|connection| connection.open) else {
                continue;
            };
            match connection.stream.write(&[TRICKLE_BYTE]) {
                Ok(count) => self.counts.sent += count as u64,
                Err(error) if error.kind() == ErrorKind::WouldBlock => {}
                Err(_) => failed.push(index),
            }
        }
        failed.into_iter().for_each(|index| self.remove(index));
    }

    /// Removes a connection that the server closed or refused.
    fn remove(&mut self, index: usize) {
        match self.connections[index].take() {
            Some(Connection { open: true, .. }) => self.counts.close(),
            _ => self.counts.refused += 1,
        }
        self.unopened.insert(index);
    }
}

impl Counts {
    fn open(&mut self) {
        self.opened += 1;
        self.open += 1;
        self.most_open = self.most_open.max(self.open);
    }

    fn close(&mut self) {
        self.closed += 1;
        self.open -= 1;
    }

    fn report(&self) -> Value {
        json!({
            "opened": self.opened,
            "refused": self.refused,
            "closed": self.closed,
            "open": self.open,
            "most_open": self.most_open,
            "sent": self.sent,
            "answered": self.answered,
        })
    }
}
