//! Sends and receives through AF_XDP, on an interface with one queue.

use std::net::SocketAddr;
use std::time::Duration;

use anyhow::{Context, bail, ensure};
use trunkline_xdp::{Destination, Envelope, FRAME_COUNT, Filter, Frame, MAX_WAITING_FRAMES, Rings};

use crate::response::set_response_flag;
use crate::syscalls::interface_index;

/// The same batch size as trunkline's, so that the costs can be compared.
const BATCH: usize = 64;

type HardwareAddress = [u8; 6];

/// The options for AF_XDP.
#[derive(clap::Args)]
pub struct XdpOptions {
    /// Use AF_XDP on this interface instead of sockets; IPv4 only, and needs root
    #[arg(long, value_name = "INTERFACE", requires = "hardware")]
    xdp: Option<String>,
    /// The Ethernet address of that interface
    #[arg(long, value_name = "ADDRESS", value_parser = hardware, requires = "xdp")]
    hardware: Option<HardwareAddress>,
    /// The Ethernet address of the server, for commands that send queries
    #[arg(long, value_name = "ADDRESS", value_parser = hardware, requires = "xdp")]
    server_hardware: Option<HardwareAddress>,
}

impl XdpOptions {
    /// Takes the messages to this address; nothing without `--xdp`.
    pub fn listen(&self, address: SocketAddr) -> anyhow::Result<Option<Port>> {
        self.open(address, 0)
    }

    /// Takes the messages to `local`, for a client that sends queries to `server`; nothing without `--xdp`.
    pub fn connect(&self, local: SocketAddr, server: SocketAddr) -> anyhow::Result<Option<Port>> {
        let Some(mut port) = self.open(local, FRAME_COUNT - MAX_WAITING_FRAMES)? else {
            return Ok(None);
        };
        let (SocketAddr::V4(local), SocketAddr::V4(server)) = (local, server) else {
            bail!("--xdp needs an IPv4 address")
        };
        port.headers = [
            &self.server_hardware.context("--xdp needs --server-hardware")?[..],
            &self.hardware.unwrap_or_default(),
            &[8, 0],
            &[0; 12],
            &local.ip().octets(),
            &server.ip().octets(),
            &local.port().to_be_bytes(),
            &server.port().to_be_bytes(),
            &[0; 4],
        ]
        .concat();
        port.envelope = Envelope::of(&port.headers).context("the headers are incomplete")?;
        Ok(Some(port))
    }

    fn open(&self, address: SocketAddr, spare: u32) -> anyhow::Result<Option<Port>> {
        let (Some(name), Some(hardware)) = (&self.xdp, self.hardware) else {
            return Ok(None);
        };
        let index = interface_index(name).with_context(|| format!("there is no interface {name}"))?;
        let filter = Filter::attach(index, 1, true)?;
        let (mut rings, spare) = Rings::open(index, 0, filter.is_native, spare)?;
        ensure!(rings.take_turn(), "the queue is in use");
        filter.set_destinations(&[Destination {
            hardware,
            vlan: 0,
            address,
        }])?;
        filter.connect(rings.queue())?;
        Ok(Some(Port {
            _filter: filter,
            rings,
            spare,
            received: Vec::with_capacity(BATCH),
            headers: Vec::new(),
            envelope: Envelope::default(),
        }))
    }
}

fn hardware(text: &str) -> Result<HardwareAddress, &'static str> {
    let bytes: Option<Vec<u8>> = text
        .split(':')
        .map(|part| u8::from_str_radix(part, 16).ok())
        .collect();
    bytes
        .and_then(|bytes| bytes.try_into().ok())
        .ok_or("write it like 02:00:00:00:00:01")
}

/// A UDP port that is served through AF_XDP.
pub struct Port {
    _filter: Filter,
    rings: Rings,
    /// Frames for queries.
    spare: Vec<Frame>,
    received: Vec<Frame>,
    /// The headers of each query, without lengths and checksums.
    headers: Vec<u8>,
    envelope: Envelope,
}

impl Port {
    /// Adds a query. It is lost if all frames are in use.
    pub fn push(&mut self, message: &[u8]) {
        let Some(frame) = self.spare.pop() else { return };
        let bytes = self.rings.bytes(&frame);
        if bytes.len() < self.headers.len() + message.len() {
            return self.spare.push(frame);
        }
        bytes[..self.headers.len()].copy_from_slice(&self.headers);
        let length = self.envelope.seal(bytes, message, 0);
        self.rings.send(frame, length);
    }

    /// Sends the queries.
    pub fn send(&mut self) {
        self.rings.flush();
        self.rings.reclaim(|_, frame| self.spare.push(frame));
    }

    /// Passes the waiting messages to `on_message`, and returns the number of frames.
    pub fn receive(&mut self, mut on_message: impl FnMut(&[u8])) -> usize {
        self.rings.receive(BATCH, &mut self.received);
        let count = self.received.len();
        for frame in self.received.drain(..) {
            let bytes = &self.rings.bytes(&frame)[..frame.length];
            if let Some(message) = Envelope::of(bytes).and_then(|envelope| envelope.message(bytes)) {
                on_message(message);
            }
            self.rings.free(frame);
        }
        if count > 0 {
            self.send();
        }
        count
    }

    /// Returns the waiting messages to their senders, or waits for some. It does the least that is possible: it checks
    /// nothing, and sends no UDP checksum.
    pub fn echo(&mut self, timeout: Duration) -> usize {
        self.rings.receive(BATCH, &mut self.received);
        let count = self.received.len();
        for frame in self.received.drain(..) {
            let length = frame.length;
            let bytes = &mut self.rings.bytes(&frame)[..length];
            if let Some(envelope) = Envelope::of(bytes) {
                envelope.turn(bytes);
                bytes[envelope.message_at() - 2..][..2].fill(0);
                set_response_flag(&mut bytes[envelope.message_at()..]);
            }
            self.rings.send(frame, length);
        }
        self.rings.reclaim(Rings::free);
        self.rings.flush();
        if count == 0 {
            self.rings.wait(None, Some(timeout));
        }
        count
    }
}
