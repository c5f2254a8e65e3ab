//! The way to the server and back: sockets, or AF_XDP.

use std::net::{Ipv4Addr, SocketAddr, UdpSocket};

use anyhow::ensure;

use crate::outgoing::Outgoing;
use crate::syscalls::{BATCH, Incoming};
use crate::xdp::{Port, XdpOptions};

/// Sends queries in batches, and receives responses.
pub struct Channel {
    /// The sockets, which take turns. With AF_XDP there is a single socket, which only reserves the port.
    flows: Vec<UdpSocket>,
    flow: usize,
    outgoing: Outgoing,
    incoming: Incoming,
    xdp: Option<Port>,
    /// A copy of a query, with its ID.
    query: Vec<u8>,
}

impl Channel {
    /// A channel through these sockets, unless the options ask for AF_XDP.
    pub fn to(
        server: SocketAddr,
        flows: Vec<UdpSocket>,
        outgoing: Outgoing,
        xdp: &XdpOptions,
    ) -> anyhow::Result<Self> {
        let xdp = xdp.connect(flows[0].local_addr()?, server)?;
        let is_single = flows.len() == 1 && flows[0].peer_addr().is_ok();
        ensure!(xdp.is_none() || is_single, "--xdp excludes --flows and --sources");
        Ok(Self {
            flows,
            flow: 0,
            outgoing,
            incoming: Incoming::of(BATCH),
            xdp,
            query: Vec::new(),
        })
    }

    /// Adds a query with this ID.
    pub fn push(&mut self, message: &[u8], id: u16, source: Option<Ipv4Addr>) {
        let Some(port) = &mut self.xdp else {
            return self.outgoing.push(message, id, source);
        };
        message.clone_into(&mut self.query);
        self.query[..2].copy_from_slice(&id.to_be_bytes());
        port.push(&self.query);
    }

    /// Sends the queries; those that cannot be sent are lost.
    pub fn send(&mut self) {
        match &mut self.xdp {
            Some(port) => port.send(),
            None => self.outgoing.send(&self.flows[self.flow]),
        }
        self.flow = (self.flow + 1) % self.flows.len();
    }

    /// Passes some waiting messages to `on_message`, and returns their number.
    pub fn receive(&mut self, mut on_message: impl FnMut(&[u8])) -> anyhow::Result<usize> {
        if let Some(port) = &mut self.xdp {
            return Ok(port.receive(on_message));
        }
        let mut count = 0;
        for flow in &self.flows {
            count += self.incoming.receive(flow, false)?;
            for message in self.incoming.messages() {
                on_message(message);
            }
        }
        Ok(count)
    }
}
