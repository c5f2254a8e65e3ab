//! Answers a batch of datagrams from proxies. Each message is answered as if it came from the client in its
//! PROXY header.

use std::net::{IpAddr, SocketAddr};

use crate::client::{Client, Transport};
use crate::counters::Overload;
use crate::datagram::Datagram;
use crate::serve::ServeContext;
use crate::serve::batch::{Datagrams, Sender, answer_batch};
use crate::serve::proxy::header::Header;
use crate::serve::proxy::{DropCause, Proxies};
use crate::serve::syscalls::ReturnPath;
use crate::worker::Worker;

/// Answers the datagrams that have a valid header and come from a trusted network. The others are dropped and counted.
///
/// Never inlined, to keep the loop for ordinary addresses small.
#[inline(never)]
pub fn answer_proxied_batch(
    batch: &mut impl Datagrams,
    overload: Option<Overload>,
    context: &ServeContext,
    worker: &mut Worker,
    response: &mut Vec<u8>,
) {
    let mut clients = Vec::with_capacity(batch.received());
    for (datagram, sender) in batch.iter_from(0) {
        let client = remove_header(
            datagram,
            (sender.address(), sender.port()).into(),
            &context.proxies,
        );
        if let Err(cause) = client {
            context.proxies.count_drop(cause, sender.address());
        }
        clients.push(client.ok());
    }
    // A proxy may forward over UDP what it got over TCP or HTTPS. Rate limits do not apply to such queries, so the
    // batch is answered in two parts, by the transport between client and proxy.
    for transport in [Transport::Udp, Transport::Tcp] {
        let mut selection = Selection::of(batch, &clients, transport);
        if selection.count > 0 {
            answer_batch(&mut selection, overload, context, worker, response);
        }
    }
}

/// Removes the PROXY header from the datagram, and returns the client that the header names.
fn remove_header(
    datagram: &mut Datagram,
    sender: SocketAddr,
    proxies: &Proxies,
) -> Result<Client, DropCause> {
    if !proxies.trusts(sender.ip()) {
        return Err(DropCause::Untrusted);
    }
    let header = Header::read(datagram.message())?;
    let length = datagram.message().len();
    datagram.buffer.copy_within(header.length..length, 0);
    datagram.set_received((length - header.length) as u32);
    Ok(header.client_or(sender))
}

/// The datagrams of a batch whose clients reached the proxy over one transport.
struct Selection<'a, B> {
    batch: &'a mut B,
    /// The client of each datagram in the batch; `None` if the datagram is dropped.
    clients: &'a [Option<Client>],
    transport: Transport,
    count: usize,
}

impl<'a, B> Selection<'a, B> {
    fn of(batch: &'a mut B, clients: &'a [Option<Client>], transport: Transport) -> Self {
        let accepted = clients.iter().flatten();
        Self {
            batch,
            clients,
            transport,
            count: accepted.filter(|client| client.transport == transport).count(),
        }
    }
}

impl<B: Datagrams> Datagrams for Selection<'_, B> {
    fn received(&self) -> usize {
        self.count
    }

    fn iter_from(&mut self, first: usize) -> impl Iterator<Item = (&mut Datagram, impl Sender)> {
        let transport = self.transport;
        let with_clients = self.batch.iter_from(0).zip(self.clients);
        let selected = with_clients.filter_map(move |((datagram, proxy), client)| {
            let client = client.filter(|client| client.transport == transport)?;
            Some((datagram, BehindProxy { client, proxy }))
        });
        selected.skip(first)
    }

    fn may_be_forged(&self) -> bool {
        self.transport == Transport::Udp
    }
}

/// A client whose responses go to its proxy.
struct BehindProxy<S> {
    client: Client,
    proxy: S,
}

impl<S: Sender> Sender for BehindProxy<S> {
    fn address(&self) -> IpAddr {
        self.client.address
    }

    fn port(&self) -> u16 {
        self.client.port
    }

    fn return_path(&self) -> Option<ReturnPath> {
        self.proxy.return_path()
    }
}
