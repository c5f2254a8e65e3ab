//! Sends prepared queries as fast as the server answers, or at a fixed rate, with one thread that never sleeps.

use std::hint::spin_loop;
use std::net::{Ipv4Addr, SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use anyhow::{Context, bail};
use serde_json::Value;

use crate::addresses::{AllowedAddresses, connected, unconnected};
use crate::channel::Channel;
use crate::cpu::CpuTime;
use crate::outgoing::Outgoing;
use crate::pace::{self, Pace};
use crate::questions::{Files, Questions};
use crate::response::head;
use crate::syscalls::{BATCH, pin};
use crate::tally::Tally;
use crate::window::{MAX_OUTSTANDING, SentQuery, Window};
use crate::xdp::XdpOptions;

/// A query without a response for this time is lost.
const RESPONSE_TIMEOUT: Duration = Duration::from_millis(250);
const LOSS_CHECK_INTERVAL: Duration = Duration::from_millis(50);
/// A pause of about a microsecond, so that responses can accumulate.
const SPINS_PER_PAUSE: usize = 64;
/// A longer pause is not idle time: another process was running.
const MAX_IDLE_PAUSE: Duration = Duration::from_micros(20);

/// Send prepared queries and count the responses
///
/// Prints a line for each measurement: `sent` `answered` `lost` `in_flight` (at the end), `unmatched` messages,
/// `truncated` answers, answers by `rcodes`, `checked` and `wrong` ones, `scopes_differ`, `seconds` measured, answers
/// `per_second`, latency `p50_us` and `p99_us`, and `idle`: the share of the time in which it waited because
/// `--outstanding` queries were unanswered. For each process of `--pids`, `cpu` has its CPU time: `seconds` exactly,
/// `user` and `system` sampled.
#[derive(clap::Args)]
pub struct Blast {
    /// Address of the server
    #[arg(long, value_name = "IP:PORT")]
    to: SocketAddr,
    #[command(flatten)]
    files: Files,
    /// Duration of a measurement
    #[arg(long, value_parser = pace::seconds)]
    seconds: Duration,
    /// Number of measurements, one after the other
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..))]
    stretches: u16,
    /// Seconds of load before the first measurement
    #[arg(long, default_value = "0.4", value_parser = pace::seconds)]
    warm_up: Duration,
    /// Maximum number of unanswered queries
    #[arg(long, default_value_t = 192, value_parser = clap::value_parser!(u16).range(1..=MAX_OUTSTANDING as i64))]
    outstanding: u16,
    /// Queries per second; default: as many as are answered
    #[arg(long, value_parser = pace::rate)]
    rate: Option<f64>,
    /// Run on this processor only
    #[arg(long)]
    cpu: Option<usize>,
    /// Processes whose CPU time is measured
    #[arg(long, value_delimiter = ',')]
    pids: Vec<u32>,
    /// Compare one of this many answers with the expected one
    #[arg(long, default_value_t = 16, value_parser = clap::value_parser!(u64).range(1..))]
    check_every: u64,
    /// Number of sockets; a server with several threads distributes its load by socket
    #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u16).range(1..=256))]
    flows: u16,
    /// Maximum number of consecutive queries of equal length that are sent as one datagram with UDP GSO; 1: off.
    /// Has no effect with `--sources`
    #[arg(long, default_value_t = BATCH as u16, value_parser = clap::value_parser!(u16).range(1..=BATCH as i64))]
    segments: u16,
    #[command(flatten)]
    xdp: XdpOptions,
    #[command(flatten)]
    allowed: AllowedAddresses,
}

impl Blast {
    /// Sends and measures. Returns the results of the last measurement; those before it are printed when they end.
    pub fn run(&self) -> anyhow::Result<Value> {
        self.allowed.check(self.to.ip())?;
        let questions = Questions::read(&self.files, self.allowed)?;
        if let Some(cpu) = self.cpu {
            pin(cpu).with_context(|| format!("cannot run on processor {cpu}"))?;
        }
        let mut sender = Sender::of(self, &questions)?;
        sender.send_for(self.warm_up)?;
        for _ in 1..self.stretches {
            println!("{}", self.measure(&mut sender)?);
        }
        self.measure(&mut sender)
    }

    fn measure(&self, sender: &mut Sender) -> anyhow::Result<Value> {
        sender.tally = Tally::new(sender.window.under_way())?;
        let before = self.cpu_time()?;
        let time = sender.send_for(self.seconds)?;
        let after = self.cpu_time()?;
        let mut report = sender.tally.report(time, sender.window.under_way());
        report["cpu"] = after
            .iter()
            .zip(before)
            .map(|(after, before)| after.since(before))
            .collect();
        Ok(report)
    }

    fn cpu_time(&self) -> anyhow::Result<Vec<CpuTime>> {
        self.pids.iter().map(|&pid| CpuTime::by(pid)).collect()
    }
}

struct Sender<'q> {
    questions: &'q Questions,
    next: usize,
    channel: Channel,
    window: Window,
    /// The minimum number of queries to send at once, so that batches do not depend on the server's speed.
    min_batch: usize,
    rate: Option<f64>,
    check_every: u64,
    until_check: u64,
    tally: Tally,
}

impl<'q> Sender<'q> {
    fn of(options: &Blast, questions: &'q Questions) -> anyhow::Result<Self> {
        let destination = match options.to {
            _ if !questions.has_sources() => None,
            SocketAddr::V4(to) => Some(to),
            SocketAddr::V6(_) => bail!("sources are IPv4 addresses, but the server's address is not"),
        };
        let flow = || match destination {
            // Each query has its own source address.
            Some(_) => unconnected(Ipv4Addr::UNSPECIFIED.into()),
            None => connected(options.to),
        };
        let flows = (0..options.flows)
            .map(|_| flow())
            .collect::<anyhow::Result<Vec<UdpSocket>>>()?;
        let outgoing = Outgoing::to(destination, options.segments.into());
        let outstanding = usize::from(options.outstanding);
        let min_batch = match options.rate {
            Some(_) => 1,
            None => (outstanding / 4).clamp(1, BATCH),
        };
        Ok(Self {
            questions,
            next: 0,
            channel: Channel::to(options.to, flows, outgoing, &options.xdp)?,
            window: Window::of(outstanding),
            min_batch,
            rate: options.rate,
            check_every: options.check_every,
            until_check: options.check_every,
            tally: Tally::new(0)?,
        })
    }

    /// Sends and receives for about this time; returns the exact duration.
    fn send_for(&mut self, time: Duration) -> anyhow::Result<Duration> {
        let start = Instant::now();
        let mut pace = Pace::new(start, self.rate);
        let mut previous_round = start;
        let mut was_idle = false;
        let mut next_loss_check = start + LOSS_CHECK_INTERVAL;
        loop {
            let now = Instant::now();
            if was_idle {
                self.tally.idle((now - previous_round).min(MAX_IDLE_PAUSE));
            }
            if now >= start + time {
                return Ok(now - start);
            }
            if now >= next_loss_check {
                self.tally.lost(self.window.give_up(now, RESPONSE_TIMEOUT));
                next_loss_check = now + LOSS_CHECK_INTERVAL;
            }
            let sent = self.send_due(now, &mut pace);
            let received = self.receive()?;
            was_idle = sent == 0 && received == 0;
            previous_round = now;
            if was_idle {
                (0..SPINS_PER_PAUSE).for_each(|_| spin_loop());
            }
        }
    }

    fn send_due(&mut self, now: Instant, pace: &mut Pace) -> usize {
        let free = self.window.free();
        let count = pace.due(now, free.min(BATCH));
        if free < self.min_batch || count == 0 {
            return 0;
        }
        for _ in 0..count {
            let question = self.next;
            if let Some(id) = self.window.open(SentQuery { question, at: now }) {
                let source = self.questions.source(question);
                self.channel.push(self.questions.message(question), id, source);
            }
            self.next = (question + 1) % self.questions.count();
        }
        self.channel.send();
        pace.add(count);
        self.tally.sent(count);
        count
    }

    fn receive(&mut self) -> anyhow::Result<usize> {
        let mut received_at = None;
        self.channel.receive(|message| {
            let Some(head) = head(message) else {
                return self.tally.unmatched();
            };
            let Some(sent_query) = self.window.close(head.id) else {
                return self.tally.unmatched();
            };
            let now = *received_at.get_or_insert_with(Instant::now);
            self.tally.answered(head, now - sent_query.at);
            self.until_check -= 1;
            if self.until_check == 0 {
                self.until_check = self.check_every;
                if let Some(expected) = self.questions.expected(sent_query.question) {
                    self.tally.checked(expected.mismatches(message));
                }
            }
        })
    }
}
