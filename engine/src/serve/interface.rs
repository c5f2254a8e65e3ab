//! A network interface whose queries are answered through AF_XDP: its filter and its queues.

use std::io;
use std::os::fd::{OwnedFd, RawFd};
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering::Relaxed};

use trunkline_xdp::{Destination, Filter, LAYOUT, Queue, Rings};

use crate::serve::bind::Bound;
use crate::serve::syscalls::duplicate;
use crate::serve::xdp::{QueueCounts, QueueThread};

/// An interface with its filter and queues. Queries reach the ordinary UDP sockets until the threads of the queues run
/// and `select` has been called.
pub struct Interface {
    /// The name, as the operator gave it.
    pub name: String,
    index: u32,
    filter: Arc<Filter>,
    mtu: Arc<AtomicUsize>,
    has_destinations: bool,
    queues: Vec<(Arc<Queue>, Arc<QueueCounts>)>,
    /// The rings of all queues, until threads take them.
    rings: Vec<Rings>,
}

/// The file descriptors of an interface, for handing them to another process.
pub struct InterfaceDescriptors {
    /// The name of the interface.
    pub name: String,
    /// Its number in the kernel.
    pub index: u32,
    /// The `LAYOUT` version of the process that created the filter and the queues.
    pub layout: u32,
    /// The filter runs in the driver.
    pub is_native: bool,
    /// The descriptors of the filter.
    pub filter: [RawFd; 3],
    /// The descriptors of each queue.
    pub queues: Vec<[RawFd; 2]>,
}

/// How an interface is served, and the sums over its queues.
#[derive(Debug, Default)]
pub struct InterfaceState {
    /// The filter runs in the driver.
    pub is_native: bool,
    /// All queues use zero copy.
    pub is_zero_copy: bool,
    /// The number of queues from which this process currently gets queries.
    pub queues: usize,
    /// Received messages.
    pub queries: u64,
    /// Frames with a wrong length or checksum.
    pub damaged: u64,
    /// Frames that were dropped because too many were waiting.
    pub overflowed: u64,
}

impl Interface {
    /// Attaches the filter and opens the queues. If any step fails, the earlier ones are undone. If `native`
    /// or `zero_copy` is true, that mode is used, provided that the driver supports it.
    pub fn attach(name: String, index: u32, queues: u32, native: bool, zero_copy: bool) -> io::Result<Self> {
        let filter = Filter::attach(index, queues, native)?;
        let mut rings = Vec::new();
        for number in 0..queues {
            let (queue_rings, _no_spare_frames) =
                Rings::open(index, number, zero_copy && filter.is_native, 0)?;
            rings.push(queue_rings);
        }
        Ok(Self::of(name, index, filter, rings))
    }

    /// Takes over an interface from another process. The descriptors are duplicated. The caller must close the
    /// originals before the threads start, because closing any descriptor of a file releases the process's locks on it.
    pub fn adopt(descriptors: InterfaceDescriptors) -> io::Result<Self> {
        if descriptors.layout != LAYOUT {
            return Err(io::Error::other("cannot take over the filter of another version"));
        }
        let filter = Filter::adopt(duplicates(descriptors.filter)?, descriptors.is_native)?;
        let mut rings = Vec::new();
        for (number, queue) in (0..).zip(descriptors.queues) {
            rings.push(Rings::adopt(number, duplicates(queue)?)?);
        }
        Ok(Self::of(descriptors.name, descriptors.index, filter, rings))
    }

    fn of(name: String, index: u32, filter: Filter, rings: Vec<Rings>) -> Self {
        Self {
            name,
            index,
            filter: Arc::new(filter),
            mtu: Arc::default(),
            has_destinations: false,
            queues: rings
                .iter()
                .map(|rings| (Arc::clone(rings.queue()), Arc::default()))
                .collect(),
            rings,
        }
    }

    /// The error with which the driver refused native mode. `None` if the driver accepted native mode, or if
    /// this process did not try that mode.
    pub fn native_error(&self) -> Option<&io::Error> {
        self.filter.native_error.as_ref()
    }

    /// The descriptors for another process. They remain open in this process.
    pub fn descriptors(&self) -> InterfaceDescriptors {
        InterfaceDescriptors {
            name: self.name.clone(),
            index: self.index,
            layout: LAYOUT,
            is_native: self.filter.is_native,
            filter: self.filter.descriptors(),
            queues: self.queues.iter().map(|(queue, _)| queue.descriptors()).collect(),
        }
    }

    /// Diverts only queries for these destinations to AF_XDP. Responses that exceed the MTU leave through a socket.
    pub fn select(&mut self, destinations: &[Destination], mtu: usize) -> io::Result<()> {
        self.mtu.store(mtu, Relaxed);
        self.has_destinations = !destinations.is_empty();
        self.filter.set_destinations(destinations)
    }

    /// Prepares a thread for each queue that has none yet.
    pub fn threads(&mut self, bound: &[Bound]) -> Vec<QueueThread> {
        let mut sockets = Vec::new();
        for bound in bound.iter().filter(|bound| !bound.is_proxied) {
            if let Some(socket) = bound.udp.first() {
                sockets.push((bound.address, Arc::clone(socket)));
            }
        }
        let mut threads = Vec::new();
        for (rings, (_, counts)) in self.rings.drain(..).zip(&self.queues) {
            threads.push(QueueThread {
                rings,
                filter: Arc::clone(&self.filter),
                mtu: Arc::clone(&self.mtu),
                counts: Arc::clone(counts),
                sockets: sockets.clone(),
            });
        }
        threads
    }

    /// The current state.
    pub fn state(&self) -> InterfaceState {
        let mut state = InterfaceState {
            is_native: self.filter.is_native,
            is_zero_copy: self.queues.iter().all(|(queue, _)| queue.is_zero_copy()),
            ..InterfaceState::default()
        };
        for (queue, counts) in &self.queues {
            if self.has_destinations && counts.is_serving.load(Relaxed) {
                state.queues += 1;
            }
            state.queries += counts.queries.load(Relaxed);
            state.damaged += counts.damaged.load(Relaxed);
            state.overflowed += queue.overflowed();
        }
        state
    }
}

fn duplicates<const N: usize>(descriptors: [RawFd; N]) -> io::Result<[OwnedFd; N]> {
    let copies = descriptors
        .into_iter()
        .map(duplicate)
        .collect::<io::Result<Vec<_>>>()?;
    copies.try_into().map_err(|_| io::ErrorKind::InvalidInput.into())
}
