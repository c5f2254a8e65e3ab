//! The PROXY protocol, version 2. At a proxy address, each datagram and each connection begins with a header that names
//! the client. Responses have no header, and go to the proxy.

pub mod datagrams;
pub mod header;

use std::net::IpAddr;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Mutex, PoisonError};

use crate::network::Prefix;
use crate::serve::proxy::header::HeaderError;

/// Why a datagram or a connection at a proxy address is dropped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DropCause {
    /// The sender is not in a network of trusted proxies.
    Untrusted,
    /// There is no header of version 2.
    NoHeader,
    /// The header is invalid, or is cut off.
    BadHeader,
}

impl DropCause {
    /// All causes, with their names in the metrics.
    pub const NAMES: [(Self, &'static str); 3] = [
        (Self::Untrusted, "untrusted"),
        (Self::NoHeader, "no_header"),
        (Self::BadHeader, "bad_header"),
    ];
}

impl From<HeaderError> for DropCause {
    fn from(error: HeaderError) -> Self {
        match error {
            HeaderError::Missing => Self::NoHeader,
            HeaderError::Incomplete | HeaderError::Invalid => Self::BadHeader,
        }
    }
}

/// The networks that may send to the proxy addresses (none by default), and the counters of what was dropped there.
#[derive(Debug, Default)]
pub struct Proxies {
    networks: Box<[Prefix]>,
    drops: [Drops; DropCause::NAMES.len()],
}

#[derive(Debug, Default)]
struct Drops {
    count: AtomicU64,
    last_sender: Mutex<Option<IpAddr>>,
}

impl Proxies {
    /// Trusts the senders in these networks.
    pub fn new(networks: Box<[Prefix]>) -> Self {
        Self {
            networks,
            ..Self::default()
        }
    }

    /// Whether `sender` is a trusted proxy, whose PROXY headers are accepted.
    pub fn trusts(&self, sender: IpAddr) -> bool {
        self.networks.iter().any(|network| network.contains(sender))
    }

    /// Counts a datagram or a connection that is dropped.
    pub fn count_drop(&self, cause: DropCause, sender: IpAddr) {
        let drops = &self.drops[cause as usize];
        // Serving threads never wait for a lock, and any recent sender will do.
        if let Ok(mut last_sender) = drops.last_sender.try_lock() {
            *last_sender = Some(sender);
        }
        drops.count.fetch_add(1, Ordering::Release);
    }

    /// The number of drops for this cause, and the address of a recent sender.
    pub fn drops(&self, cause: DropCause) -> (u64, Option<IpAddr>) {
        let drops = &self.drops[cause as usize];
        let count = drops.count.load(Ordering::Acquire);
        let last_sender = drops.last_sender.lock().unwrap_or_else(PoisonError::into_inner);
        (count, *last_sender)
    }
}
