//! An echo server as baseline: the cost of the system calls alone.

use std::net::{SocketAddr, UdpSocket};
use std::time::{Duration, Instant};

use anyhow::Context;
use serde_json::{Value, json};

use crate::addresses::{AllowedAddresses, RECEIVE_BUFFER};
use crate::pace;
use crate::response::set_response_flag;
use crate::syscalls::{Incoming, pin, set_receive_buffer};
use crate::xdp::XdpOptions;

/// The same batch size as trunkline's, so that the costs can be compared.
const BATCH: usize = 256;
const RECEIVE_TIMEOUT: Duration = Duration::from_millis(100);

/// Return every message unchanged, except that it is marked as a response: a baseline for servers
///
/// Prints `listening` when it is ready, and at the end how many messages it `echoed`; SIGTERM ends it at once.
#[derive(clap::Args)]
pub struct Echo {
    /// Address to listen on; port 0 selects a free port
    #[arg(long, value_name = "IP:PORT")]
    listen: SocketAddr,
    /// Stop after this time
    #[arg(long, default_value = "600", value_parser = pace::seconds)]
    seconds: Duration,
    /// Run on this processor only
    #[arg(long)]
    cpu: Option<usize>,
    #[command(flatten)]
    xdp: XdpOptions,
    #[command(flatten)]
    allowed: AllowedAddresses,
}

impl Echo {
    /// Runs until the time is over.
    pub fn run(&self) -> anyhow::Result<Value> {
        self.allowed.check(self.listen.ip())?;
        if let Some(cpu) = self.cpu {
            pin(cpu).with_context(|| format!("cannot run on processor {cpu}"))?;
        }
        let socket =
            UdpSocket::bind(self.listen).with_context(|| format!("cannot listen on {}", self.listen))?;
        socket.set_read_timeout(Some(RECEIVE_TIMEOUT))?;
        set_receive_buffer(&socket, RECEIVE_BUFFER)?;
        let mut xdp = self.xdp.listen(socket.local_addr()?)?;
        println!("{}", json!({"listening": socket.local_addr()?.to_string()}));
        let end = Instant::now() + self.seconds;
        let mut incoming = Incoming::of(BATCH);
        let mut echoed = 0;
        while Instant::now() < end {
            if let Some(port) = &mut xdp {
                echoed += port.echo(RECEIVE_TIMEOUT);
                continue;
            }
            echoed += incoming.receive(&socket, true)?;
            incoming.messages().for_each(set_response_flag);
            incoming.send_back(&socket);
        }
        Ok(json!({"echoed": echoed}))
    }
}
