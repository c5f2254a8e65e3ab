//! The filter on an interface. It decides for each frame whether it goes to an AF_XDP queue or to the
//! kernel's network stack.

use std::collections::HashSet;
use std::io::{self, ErrorKind};
use std::iter::successors;
use std::net::{IpAddr, SocketAddr};
use std::os::fd::{AsRawFd, OwnedFd, RawFd};

use crate::cannot;
use crate::kernel::{Map, link, load_program};
use crate::program::{instructions, key};
use crate::queue::Queue;

/// The largest number of destinations.
const MAX_DESTINATIONS: usize = 4096;
// The kernel's numbers for the map types HASH and XSKMAP, and for the XDP flags `SKB_MODE` and `DRV_MODE`.
const HASH_MAP: u32 = 1;
const SOCKET_MAP: u32 = 17;
const GENERIC_MODE: u32 = 2;
const NATIVE_MODE: u32 = 4;

/// A destination whose frames the filter takes.
#[derive(Clone, Copy, Debug)]
pub struct Destination {
    /// The hardware address.
    pub hardware: [u8; 6],
    /// The number in the VLAN tag; 0 if there is none.
    pub vlan: u16,
    /// The IP address and UDP port.
    pub address: SocketAddr,
}

impl Destination {
    fn key(&self) -> [u8; key::LENGTH] {
        let mut bytes = [0; key::LENGTH];
        let mut put = |at: usize, part: &[u8]| bytes[at..at + part.len()].copy_from_slice(part);
        put(0, &self.hardware);
        put(key::VLAN, &self.vlan.to_be_bytes());
        match self.address.ip() {
            IpAddr::V4(address) => put(key::ADDRESS, &address.octets()),
            IpAddr::V6(address) => put(key::ADDRESS, &address.octets()),
        }
        put(key::PORT, &self.address.port().to_be_bytes());
        put(key::VERSION, &[if self.address.is_ipv4() { 4 } else { 6 }]);
        bytes
    }
}

/// The XDP program on an interface. It stays attached as long as any process has its descriptors. The kernel detaches
/// it when the last such process closes the descriptors or ends, even by SIGKILL.
pub struct Filter {
    link: OwnedFd,
    destinations: Map<{ key::LENGTH }>,
    sockets: Map<4>,
    /// The filter runs in the driver. Otherwise it runs in generic mode, after the kernel has allocated a buffer.
    pub is_native: bool,
    /// The error with which the driver refused native mode. `None` if the driver accepted native mode, or if
    /// this process did not try that mode.
    pub native_error: Option<io::Error>,
}

impl Filter {
    /// Attaches a filter that takes nothing yet. It runs in native mode if `native` permits that and the
    /// driver supports it, and otherwise in generic mode.
    pub fn attach(interface: u32, queues: u32, native: bool) -> io::Result<Self> {
        let destinations =
            Map::create(HASH_MAP, MAX_DESTINATIONS as u32).map_err(cannot("create a BPF map"))?;
        let sockets = Map::create(SOCKET_MAP, queues).map_err(cannot("create a BPF map"))?;
        let code = instructions(destinations.as_raw_fd(), sockets.as_raw_fd());
        let program = load_program(&code).map_err(cannot("load the filter"))?;
        let has_other_program =
            |error: &io::Error| matches!(error.kind(), ErrorKind::ResourceBusy | ErrorKind::AlreadyExists);
        let mode = if native { NATIVE_MODE } else { GENERIC_MODE };
        let (link, native_error) = match link(&program, interface, mode) {
            Err(error) if native && !has_other_program(&error) => {
                (link(&program, interface, GENERIC_MODE), Some(error))
            }
            result => (result, None),
        };
        Ok(Self {
            link: link.map_err(cannot("attach the filter"))?,
            destinations,
            sockets,
            is_native: native && native_error.is_none(),
            native_error,
        })
    }

    /// The descriptors for another process.
    pub fn descriptors(&self) -> [RawFd; 3] {
        [
            self.link.as_raw_fd(),
            self.destinations.as_raw_fd(),
            self.sockets.as_raw_fd(),
        ]
    }

    /// The filter of another process, from its `descriptors`.
    pub fn adopt([link, destinations, sockets]: [OwnedFd; 3], is_native: bool) -> io::Result<Self> {
        Ok(Self {
            link,
            destinations: Map::adopt(destinations).map_err(cannot("take over a BPF map"))?,
            sockets: Map::adopt(sockets).map_err(cannot("take over a BPF map"))?,
            is_native,
            native_error: None,
        })
    }

    /// Makes the filter take frames for these destinations and no others. Only the first `MAX_DESTINATIONS` count.
    pub fn set_destinations(&self, destinations: &[Destination]) -> io::Result<()> {
        let wanted_keys: HashSet<_> = destinations
            .iter()
            .take(MAX_DESTINATIONS)
            .map(Destination::key)
            .collect();
        let keys = successors(self.destinations.key_after(None), |key| {
            self.destinations.key_after(Some(key))
        });
        let current_keys: HashSet<_> = keys.collect();
        for key in current_keys.difference(&wanted_keys) {
            self.destinations.remove(key);
        }
        for key in wanted_keys.difference(&current_keys) {
            self.destinations
                .insert(key, 1)
                .map_err(cannot("change a BPF map"))?;
        }
        Ok(())
    }

    /// From now on the queue's socket gets the frames that the filter takes from this queue.
    pub fn connect(&self, queue: &Queue) -> io::Result<()> {
        let [socket, _] = queue.descriptors();
        self.sockets.insert(&queue.number.to_ne_bytes(), socket as u32)
    }

    /// From now on the kernel gets the frames of this queue. Frames that are passing the filter at this moment may still
    /// reach the socket.
    pub fn disconnect(&self, queue: &Queue) {
        self.sockets.remove(&queue.number.to_ne_bytes());
    }
}
