//! DNS over TCP (RFC 7766): one thread serves all connections.
//!
//! The number of connections is limited, in total and per network. `ConnectionSlots` decides which ones are closed.

use std::io::{self, ErrorKind};
use std::net::{IpAddr, SocketAddr, TcpListener, TcpStream};
use std::os::fd::AsRawFd;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::thread::sleep;
use std::time::{Duration, Instant};

use crate::network::Network;
use crate::rate_limit::limits::Limits;
use crate::serve::buffered_stream::would_block;
use crate::serve::connection::{Connection, Progress};
use crate::serve::connection_slots::{ConnectionSlots, Stage, Timeouts};
use crate::serve::proxy::DropCause;
use crate::serve::syscalls::{Epoll, Event, Interest, max_descriptors};
use crate::serve::{MAX_DRAIN_ROUNDS, ServeContext};
use crate::snapshot::Snapshot;
use crate::worker::Worker;

/// The process's limit of file descriptors is divided by this, so that connections use at most half of them. A flood of
/// connections must leave descriptors for the health checks.
const DESCRIPTOR_LIMIT_DIVISOR: usize = 2;
const DEFAULT_IDLE_TIMEOUT: Duration = Duration::from_secs(10);
/// When more than three quarters of the slots are in use, the idle timeout is divided by this (RFC 7766 section
/// 6.2.3).
const IDLE_DIVISOR_WHEN_SCARCE: u32 = 4;
/// How often timeouts are checked.
const TIMEOUT_CHECK_INTERVAL: Duration = Duration::from_secs(1);
const DELAY_AFTER_ERROR: Duration = Duration::from_millis(10);
const MAX_ACCEPTS_AT_ONCE: usize = 64;
const MAX_EVENTS_AT_ONCE: usize = 64;

/// A listening socket.
pub struct Listener {
    /// The socket.
    pub socket: TcpListener,
    /// Its connections come from proxies, and must begin with a PROXY header.
    pub is_proxied: bool,
}

/// Serves connections to `listeners`. When stopped, answers what has already been received.
pub fn serve(listeners: Vec<Listener>, context: &ServeContext) -> io::Result<()> {
    let mut server = Server::new(listeners, context)?;
    let mut events = [Event { events: 0, u64: 0 }; MAX_EVENTS_AT_ONCE];
    let started = Instant::now();
    let mut last_timeout_check = Duration::ZERO;
    let waker_number = server.listeners.len() as u64;
    let mut drain_rounds = 0..MAX_DRAIN_ROUNDS;
    loop {
        // The flag is read before waiting for events, so that every event from before the stop is found.
        let is_stopping = context.is_stopping();
        let wait_time = if is_stopping {
            Duration::ZERO
        } else {
            TIMEOUT_CHECK_INTERVAL
        };
        let ready: Vec<u64> = server
            .epoll
            .wait(&mut events, wait_time.as_millis() as i32)?
            .collect();
        if is_stopping {
            let is_drained = ready.iter().all(|&number| number == waker_number);
            // Each call of `next` uses up one of the remaining rounds.
            if is_drained || drain_rounds.next().is_none() {
                context.counts.set_open(0);
                return Ok(());
            }
        }
        let now = started.elapsed();
        server.worker.begin_batch();
        for number in ready {
            server.handle(number as usize, now);
        }
        if now - last_timeout_check >= TIMEOUT_CHECK_INTERVAL {
            server.close_overdue(now);
            last_timeout_check = now;
        }
        context.counts.set_open(server.slots.taken());
    }
}

/// The listeners and their connections.
///
/// Epoll reports each socket by an event number. The listeners have the numbers from 0, the waker has the next one, and
/// the connections follow in the order of their slots.
struct Server<'d> {
    context: &'d ServeContext,
    epoll: Epoll,
    listeners: Vec<Listener>,
    slots: ConnectionSlots,
    connections: Vec<Option<Connection>>,
    /// The number of connections that the file descriptors allow, whatever the settings are.
    descriptor_limit: usize,
    worker: Worker,
    scratch: Vec<u8>,
}

impl<'d> Server<'d> {
    fn new(listeners: Vec<Listener>, context: &'d ServeContext) -> io::Result<Self> {
        let epoll = Epoll::new()?;
        for (number, listener) in listeners.iter().enumerate() {
            listener.socket.set_nonblocking(true)?;
            epoll.add(listener.socket.as_raw_fd(), number as u64, Interest::READ)?;
        }
        epoll.add(
            context.waker().as_raw_fd(),
            listeners.len() as u64,
            Interest::READ,
        )?;
        Ok(Self {
            context,
            epoll,
            listeners,
            slots: ConnectionSlots::default(),
            connections: Vec::new(),
            descriptor_limit: max_descriptors() / DESCRIPTOR_LIMIT_DIVISOR,
            worker: context.worker(),
            scratch: Vec::new(),
        })
    }

    /// The number that epoll reports for the connection in this slot.
    fn event_number(&self, slot: usize) -> u64 {
        (self.listeners.len() + 1 + slot) as u64
    }

    /// Handles an event of a listener or a connection. The waker's event needs no handling.
    fn handle(&mut self, number: usize, now: Duration) {
        let first_connection_number = self.listeners.len() + 1;
        if number < self.listeners.len() {
            self.accept(number, now);
        } else if let Some(slot) = number.checked_sub(first_connection_number) {
            self.advance(slot, now);
        }
    }

    /// Accepts new connections, but not so many at once that existing ones have to wait.
    fn accept(&mut self, listener: usize, now: Duration) {
        let is_proxied = self.listeners[listener].is_proxied;
        let proxies = &self.context.proxies;
        for _ in 0..MAX_ACCEPTS_AT_ONCE {
            match self.listeners[listener].socket.accept() {
                // The stream is dropped here, which closes the connection.
                Ok((_stream, address)) if is_proxied && !proxies.trusts(address.ip()) => {
                    proxies.count_drop(DropCause::Untrusted, address.ip());
                }
                Ok((stream, address)) => self.add_connection(stream, address, is_proxied, now),
                Err(error) if would_block(&error) => return,
                // For example, no free file descriptor. The connection stays in the queue; an immediate retry would
                // fail too.
                Err(_) => {
                    sleep(DELAY_AFTER_ERROR);
                    return;
                }
            }
        }
    }

    fn add_connection(&mut self, stream: TcpStream, address: SocketAddr, is_proxied: bool, now: Duration) {
        // These calls fail only if the connection is already closed.
        let configured = stream
            .set_nonblocking(true)
            .and_then(|()| stream.set_nodelay(true));
        if configured.is_err() {
            return;
        }
        let slot = self.slot_for(address.ip(), is_proxied, now);
        let number = self.event_number(slot);
        match self.epoll.add(stream.as_raw_fd(), number, Interest::READ) {
            Ok(()) if is_proxied => self.connections[slot] = Some(Connection::from_proxy(stream, address)),
            Ok(()) => self.connections[slot] = Some(Connection::new(stream, address)),
            Err(_) => self.slots.release(slot),
        }
    }

    /// A free slot. If necessary, another connection is closed.
    fn slot_for(&mut self, address: IpAddr, is_proxied: bool, now: Duration) -> usize {
        let snapshot = self.context.published.current();
        let limits = snapshot.limits();
        // A proxy connects for clients of many networks. The limit per network is applied later, in `assign_to_client`.
        let per_network = if is_proxied {
            usize::MAX
        } else {
            connections_per_network(limits, address)
        };
        let admitted = self.slots.admit(
            Network::of(address),
            now,
            self.max_connections(limits),
            per_network,
        );
        if admitted.displaced {
            self.connections[admitted.slot] = None;
            self.context.counts.count_displaced();
        }
        if admitted.slot == self.connections.len() {
            self.connections.push(None);
        }
        self.context.counts.count_connection();
        admitted.slot
    }

    /// Makes a proxied connection count towards the limit of its client's network, instead of the proxy's. If
    /// necessary, another connection is closed.
    fn assign_to_client(&mut self, slot: usize, client: IpAddr) {
        let per_network = connections_per_network(self.context.published.current().limits(), client);
        if let Some(displaced) = self.slots.move_to(slot, Network::of(client), per_network) {
            self.close(displaced);
            self.context.counts.count_displaced();
        }
    }

    fn max_connections(&self, limits: &Limits) -> usize {
        self.descriptor_limit.min(limits.connections as usize).max(1)
    }

    fn advance(&mut self, slot: usize, now: Duration) {
        let number = self.event_number(slot);
        let Some(Some(connection)) = self.connections.get_mut(slot) else {
            return;
        };
        let context = self.context;
        let worker = &mut self.worker;
        let scratch = &mut self.scratch;
        let result = catch_unwind(AssertUnwindSafe(|| connection.advance(context, worker, scratch)));
        let progress = match result {
            Ok(Ok(progress)) => {
                let registration = connection.wait_for(&self.epoll, number, progress.interest);
                registration.map(|()| progress)
            }
            Ok(Err(error)) => Err(error),
            Err(_) => {
                self.context.counts.count_failure();
                Err(ErrorKind::Other.into())
            }
        };
        match progress {
            Ok(progress) if progress.next_is_for_python => self.hand_over(slot),
            Ok(progress) => self.update_slot(slot, progress, now),
            Err(_) => self.close(slot),
        }
    }

    fn update_slot(&mut self, slot: usize, progress: Progress, now: Duration) {
        if let Some(client) = progress.new_client {
            self.assign_to_client(slot, client);
        }
        let stage = if progress.partial_query {
            Stage::ReceivingQuery
        } else {
            Stage::Idle
        };
        let was_idle = self.slots.stage(slot) == Some(Stage::Idle);
        // The timeout restarts after a whole query or a completed write, and when a new query begins on an idle
        // connection. Further bytes of a partial query do not restart it, so a slow client cannot hold its slot.
        if progress.completed_query_or_write || (was_idle && progress.partial_query) {
            self.slots.set_stage(slot, stage, now);
        }
    }

    /// Hands the connection to Python, which answers all its further messages.
    fn hand_over(&mut self, slot: usize) {
        self.slots.release(slot);
        if let Some(connection) = self.connections[slot].take() {
            let request = connection.into_request();
            if self.epoll.remove(request.stream.as_raw_fd()).is_ok() {
                self.context.published.requests.add_connection(request);
            }
        }
    }

    fn close(&mut self, slot: usize) {
        self.connections[slot] = None;
        self.slots.release(slot);
    }

    fn close_overdue(&mut self, now: Duration) {
        let snapshot = self.context.published.current();
        let max_connections = self.max_connections(snapshot.limits());
        let timeouts = self.timeouts(&snapshot, max_connections);
        while let Some(slot) = self.slots.overdue(now, timeouts, max_connections) {
            self.close(slot);
            self.context.counts.count_overdue();
        }
    }

    fn timeouts(&self, snapshot: &Snapshot, max_connections: usize) -> Timeouts {
        let idle = match snapshot.server_options().tcp_idle {
            0 => DEFAULT_IDLE_TIMEOUT,
            tenths => Duration::from_millis(u64::from(tenths) * 100),
        };
        let slots_are_scarce = self.slots.taken() * 4 > max_connections * 3;
        Timeouts {
            query: snapshot.limits().query_timeout,
            idle: if slots_are_scarce {
                idle / IDLE_DIVISOR_WHEN_SCARCE
            } else {
                idle
            },
        }
    }
}

fn connections_per_network(limits: &Limits, client: IpAddr) -> usize {
    if limits.exempts(client) {
        usize::MAX
    } else {
        limits.connections_per_network as usize
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::io::{Read, Write};

    const QUERY: &[u8] = b"\x00\x11\x00\x07\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x01";
    const SECOND: Duration = Duration::from_secs(1);

    fn context_without_stop() -> ServeContext {
        ServeContext::without_stop(std::sync::Arc::default()).unwrap()
    }

    /// A server that has accepted this many connections.
    fn serving(context: &ServeContext, count: usize) -> (Server<'_>, Vec<TcpStream>) {
        let socket = TcpListener::bind("127.0.0.1:0").unwrap();
        let address = socket.local_addr().unwrap();
        let listener = Listener {
            socket,
            is_proxied: false,
        };
        let clients = (0..count).map(|_| TcpStream::connect(address).unwrap()).collect();
        let mut server = Server::new(vec![listener], context).unwrap();
        server.handle(0, Duration::ZERO);
        (server, clients)
    }

    fn has_ended(client: &mut TcpStream) -> bool {
        client.set_read_timeout(Some(Duration::from_millis(1))).unwrap();
        client.read(&mut [0; 100]).is_ok_and(|count| count == 0)
    }

    /// Sends the bytes and lets the server handle them at this time.
    fn send_and_handle(server: &mut Server<'_>, client: &mut TcpStream, bytes: &[u8], now: Duration) {
        client.write_all(bytes).unwrap();
        let mut events = [Event { events: 0, u64: 0 }; MAX_EVENTS_AT_ONCE];
        let ready: Vec<u64> = server.epoll.wait(&mut events, 1000).unwrap().collect();
        for number in ready {
            server.handle(number as usize, now);
        }
    }

    #[test]
    fn all_waiting_connections_are_accepted() {
        let context = context_without_stop();
        let (server, _clients) = serving(&context, 20);
        assert_eq!(server.slots.taken(), 20);
    }

    #[test]
    fn a_silent_connection_is_closed() {
        let context = context_without_stop();
        let (mut server, mut clients) = serving(&context, 1);
        server.close_overdue(SECOND * 4);
        assert!(!has_ended(&mut clients[0]));
        server.close_overdue(SECOND * 5);
        assert!(has_ended(&mut clients[0]));
        assert_eq!(server.slots.taken(), 0);
    }

    #[test]
    fn a_slow_query_times_out_although_bytes_arrive() {
        let context = context_without_stop();
        let (mut server, mut clients) = serving(&context, 1);
        send_and_handle(&mut server, &mut clients[0], QUERY, SECOND);
        for (byte, second) in QUERY.chunks(1).zip(2..7u32) {
            send_and_handle(&mut server, &mut clients[0], byte, SECOND * second);
            server.close_overdue(SECOND * second);
        }
        assert_eq!(server.slots.stage(0), Some(Stage::ReceivingQuery));
        server.close_overdue(SECOND * 7);
        assert_eq!(server.slots.taken(), 0);
    }

    #[test]
    fn a_used_connection_has_the_idle_timeout() {
        let context = context_without_stop();
        let (mut server, mut clients) = serving(&context, 1);
        send_and_handle(&mut server, &mut clients[0], QUERY, SECOND);
        server.close_overdue(SECOND + DEFAULT_IDLE_TIMEOUT - SECOND);
        assert_eq!(server.slots.taken(), 1);
        server.close_overdue(SECOND + DEFAULT_IDLE_TIMEOUT);
        assert_eq!(server.slots.taken(), 0);
    }

    #[test]
    fn the_idle_timeout_is_shorter_when_slots_are_scarce() {
        let context = context_without_stop();
        let (mut server, mut clients) = serving(&context, 4);
        for client in &mut clients {
            send_and_handle(&mut server, client, QUERY, SECOND);
        }
        server.descriptor_limit = 6;
        server.close_overdue(SECOND + DEFAULT_IDLE_TIMEOUT / 4);
        assert_eq!(server.slots.taken(), 4);
        server.descriptor_limit = 5;
        server.close_overdue(SECOND + DEFAULT_IDLE_TIMEOUT / 4);
        assert_eq!(server.slots.taken(), 0);
    }

    #[test]
    fn at_the_limit_an_unused_connection_is_closed() {
        let context = context_without_stop();
        let (mut server, mut clients) = serving(&context, 3);
        for slot in [0, 2] {
            send_and_handle(&mut server, &mut clients[slot], QUERY, SECOND);
        }
        server.descriptor_limit = 3;
        let address = server.listeners[0].socket.local_addr().unwrap();
        let _newest = TcpStream::connect(address).unwrap();
        server.handle(0, SECOND);
        assert_eq!(server.slots.taken(), 3);
        assert!(has_ended(&mut clients[1]));
    }
}
