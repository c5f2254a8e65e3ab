//! Threads and sockets.

pub mod batch;
pub mod bind;
pub mod buffered_stream;
pub mod connection;
pub mod connection_slots;
pub mod interface;
pub mod overflow;
pub mod proxy;
pub mod responder;
pub mod syscalls;
pub mod tcp;
pub mod udp;
pub mod xdp;

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::{Builder, JoinHandle};

use crate::counters::{Counters, Counts};
use crate::dnstap::Dnstap;
use crate::publish::Published;
use crate::serve::bind::{Bound, CannotBind, Descriptors, bind};
use crate::serve::interface::Interface;
use crate::serve::proxy::Proxies;
use crate::serve::syscalls::{SignalsBlocked, Waker};
use crate::serve::tcp::Listener;
use crate::worker::Worker;

/// The maximum number of batches that a thread still receives and answers after it was asked to stop.
///
/// Together, these batches hold more queries than a receive buffer, so queries that arrived before the stop
/// are answered. The limit keeps a flood from delaying the stop for ever.
pub const MAX_DRAIN_ROUNDS: usize = 512;

/// What a serving thread needs.
pub struct ServeContext {
    /// The snapshots.
    pub published: Arc<Published>,
    /// The counters of this thread.
    pub counts: Arc<Counts>,
    /// The networks that may send to the proxy addresses, and the counters of drops there.
    pub proxies: Arc<Proxies>,
    dnstap: Option<Arc<Dnstap>>,
    stop: Arc<Stop>,
}

impl ServeContext {
    /// A context for tests and fuzzing, whose thread is never asked to stop.
    #[doc(hidden)]
    pub fn without_stop(published: Arc<Published>) -> io::Result<Self> {
        Ok(Self {
            published,
            counts: Arc::default(),
            proxies: Arc::default(),
            dnstap: None,
            stop: Stop::new()?,
        })
    }

    /// A worker for the thread. Call it once, because each worker has its own ring for dnstap.
    pub fn worker(&self) -> Worker {
        let mut worker = Worker::new(Arc::clone(&self.counts));
        worker.tap = self.dnstap.as_deref().map(Dnstap::tap);
        worker
    }

    /// Whether the thread should stop.
    pub fn is_stopping(&self) -> bool {
        self.stop.requested.load(Ordering::Relaxed)
    }

    /// Becomes readable when the thread should stop.
    pub fn waker(&self) -> &Waker {
        &self.stop.waker
    }
}

/// The request to stop, which all threads share. Busy threads read the flag, waiting ones are woken.
struct Stop {
    requested: AtomicBool,
    waker: Waker,
}

impl Stop {
    fn new() -> io::Result<Arc<Self>> {
        Ok(Arc::new(Self {
            requested: AtomicBool::new(false),
            waker: Waker::new()?,
        }))
    }
}

/// The sockets and the threads that serve them.
#[derive(Default)]
pub struct Service {
    /// Sockets that are not served yet.
    bound: Vec<Bound>,
    /// Sockets that are served. They are closed together.
    serving: Vec<Bound>,
    /// The interfaces whose queries are answered through AF_XDP. Their addresses must be bound before `start`.
    pub interfaces: Vec<Interface>,
    /// The networks that may send to the proxy addresses. Set them before `start`.
    pub proxies: Arc<Proxies>,
    /// The log of all responses. Set it before `start`.
    pub dnstap: Option<Arc<Dnstap>>,
    running: Vec<JoinHandle<()>>,
    stop_signal: Option<Arc<Stop>>,
}

impl Service {
    /// Binds UDP and TCP at each address, with one UDP socket per thread. If one address fails, none stays
    /// bound. With `is_proxied`, the addresses become proxy addresses. Returns the addresses with the
    /// assigned ports.
    pub fn bind(
        &mut self,
        listen: &[SocketAddr],
        threads: usize,
        is_proxied: bool,
    ) -> Result<Vec<SocketAddr>, CannotBind> {
        let bound = listen.iter().map(|&address| bind(address, threads));
        let bound: Vec<_> = bound.collect::<Result<_, _>>()?;
        let addresses = bound.iter().map(|bound| bound.address).collect();
        self.add(bound, is_proxied);
        Ok(addresses)
    }

    /// Takes over sockets that another process bound. Queries that wait in them are not lost.
    pub fn adopt(&mut self, descriptors: &[Descriptors], is_proxied: bool) -> io::Result<()> {
        let adopted: Vec<_> = descriptors.iter().map(Bound::adopt).collect::<Result<_, _>>()?;
        self.add(adopted, is_proxied);
        Ok(())
    }

    fn add(&mut self, sockets: Vec<Bound>, is_proxied: bool) {
        for bound in sockets {
            self.bound.push(Bound { is_proxied, ..bound });
        }
    }

    /// The sockets of the proxy addresses if `is_proxied`, and otherwise those of the ordinary addresses. They are in
    /// the order in which they were bound or adopted.
    pub fn descriptors(&self, is_proxied: bool) -> Vec<Descriptors> {
        let sockets = self.serving.iter().chain(&self.bound);
        let selected = sockets.filter(|bound| bound.is_proxied == is_proxied);
        selected.map(Bound::descriptors).collect()
    }

    /// Starts the threads.
    pub fn start(&mut self, published: &Arc<Published>, counters: &Counters) -> io::Result<()> {
        let stop = match &self.stop_signal {
            Some(stop) => Arc::clone(stop),
            None => Stop::new()?,
        };
        self.stop_signal = Some(Arc::clone(&stop));
        let context = || ServeContext {
            published: Arc::clone(published),
            counts: counters.for_thread(),
            proxies: Arc::clone(&self.proxies),
            dnstap: self.dnstap.clone(),
            stop: Arc::clone(&stop),
        };
        // The new threads inherit the blocked signals, so that only Python's threads get signals.
        let _blocked = SignalsBlocked::new();
        if let Some(dnstap) = &self.dnstap {
            dnstap.start()?;
        }
        let mut listeners = Vec::new();
        for bound in self.bound.drain(..) {
            let is_proxied = bound.is_proxied;
            for (socket, &overflow) in bound.udp.iter().zip(&bound.overflows) {
                let socket = Arc::clone(socket);
                let context = context();
                let serve = move || drop(udp::serve(&socket, is_proxied, overflow, &context));
                self.running.push(spawn("dns-udp", serve)?);
            }
            let socket = bound.tcp.try_clone()?;
            listeners.push(Listener { socket, is_proxied });
            self.serving.push(bound);
        }
        for interface in &mut self.interfaces {
            for thread in interface.threads(&self.serving) {
                let context = context();
                let serve = move || thread.serve(&context);
                self.running.push(spawn("dns-xdp", serve)?);
            }
        }
        if !listeners.is_empty() {
            let context = context();
            let serve = move || drop(tcp::serve(listeners, &context));
            self.running.push(spawn("dns-tcp", serve)?);
        }
        Ok(())
    }

    /// Answers the waiting queries, stops the threads and closes the sockets. Can be called repeatedly.
    pub fn stop(&mut self) {
        if let Some(stop) = self.stop_signal.take() {
            stop.requested.store(true, Ordering::Relaxed);
            stop.waker.wake();
        }
        for thread in self.running.drain(..) {
            // A thread that panicked has stopped too.
            let _ = thread.join();
        }
        self.interfaces.clear();
        self.bound.clear();
        self.serving.clear();
        // This may wait for the receiver. The ports are free already.
        if let Some(dnstap) = &self.dnstap {
            dnstap.stop();
        }
    }
}

impl Drop for Service {
    fn drop(&mut self) {
        self.stop();
    }
}

fn spawn(name: &str, serve: impl FnOnce() + Send + 'static) -> io::Result<JoinHandle<()>> {
    Builder::new().name(name.into()).spawn(serve)
}
