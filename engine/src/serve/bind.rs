//! Binds the same port for UDP and TCP, and detects that another process uses it.

use std::fmt;
use std::io;
use std::net::{SocketAddr, TcpListener};
use std::os::fd::{AsRawFd, OwnedFd, RawFd};
use std::sync::Arc;

use crate::serve::overflow::Overflow;
use crate::serve::syscalls::{bound, duplicate, listen, local_port, set_receive_buffer};

const LISTEN_BACKLOG: libc::c_int = 1024;
/// The space for queries that wait while a thread is busy. Further queries are lost.
const RECEIVE_BUFFER_BYTES: libc::c_int = 4 << 20;
/// With port 0 the kernel assigns a free TCP port, which may be in use for UDP. At most this many ports are tried.
const MAX_BIND_ATTEMPTS: usize = 16;

/// The sockets of one address.
pub struct Bound {
    /// The address, with the port that was assigned.
    pub address: SocketAddr,
    /// One socket for each thread.
    pub udp: Vec<Arc<OwnedFd>>,
    /// For each UDP socket, the datagrams that the kernel has dropped since this process got the socket.
    pub overflows: Vec<Overflow>,
    /// The listening socket.
    pub tcp: TcpListener,
    /// This is a proxy address: each datagram and each connection must begin with a PROXY header.
    pub is_proxied: bool,
}

/// The file descriptors of one address's sockets, for handing them to another process.
pub struct Descriptors {
    /// The address that they are bound to.
    pub address: SocketAddr,
    /// One UDP socket for each thread.
    pub udp: Vec<RawFd>,
    /// The listening socket.
    pub tcp: RawFd,
}

impl Bound {
    fn new(address: SocketAddr, udp: Vec<OwnedFd>, tcp: OwnedFd) -> Self {
        Self {
            address,
            overflows: udp.iter().map(Overflow::of).collect(),
            udp: udp.into_iter().map(Arc::new).collect(),
            tcp: TcpListener::from(tcp),
            is_proxied: false,
        }
    }

    /// The descriptors for another process. The sockets remain open in this process.
    pub fn descriptors(&self) -> Descriptors {
        Descriptors {
            address: self.address,
            udp: self.udp.iter().map(|socket| socket.as_raw_fd()).collect(),
            tcp: self.tcp.as_raw_fd(),
        }
    }

    /// Takes over the sockets of another process. The descriptors are duplicated, so the caller can close the
    /// originals.
    pub fn adopt(descriptors: &Descriptors) -> io::Result<Self> {
        let udp = descriptors.udp.iter().map(|&raw| duplicate(raw));
        let udp = udp.collect::<Result<_, _>>()?;
        Ok(Self::new(descriptors.address, udp, duplicate(descriptors.tcp)?))
    }
}

/// An address that could not be bound.
#[derive(Debug)]
pub struct CannotBind {
    /// The address.
    pub address: SocketAddr,
    /// UDP or TCP.
    pub transport: &'static str,
    /// The error of the operating system.
    pub error: io::Error,
}

impl fmt::Display for CannotBind {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let address = self.address.ip();
        let transport = self.transport;
        let port = self.address.port();
        match self.error.kind() {
            io::ErrorKind::AddrInUse => write!(
                out,
                "{transport} port {port} of {address} is in use by another process: \
                 stop that one, or listen on another address or port"
            ),
            io::ErrorKind::AddrNotAvailable => write!(
                out,
                "{address} is not an address of this machine: listen on one that is"
            ),
            io::ErrorKind::PermissionDenied => write!(
                out,
                "{transport} port {port} of {address} needs a privilege: \
                 grant CAP_NET_BIND_SERVICE, or listen on a port from 1024 up"
            ),
            _ => write!(
                out,
                "cannot listen on {transport} port {port} of {address}: {}",
                self.error
            ),
        }
    }
}

impl std::error::Error for CannotBind {}

/// Binds both transports. Port 0 chooses a port that is free for both.
pub fn bind(address: SocketAddr, threads: usize) -> Result<Bound, CannotBind> {
    for _ in 1..MAX_BIND_ATTEMPTS {
        match bind_once(address, threads) {
            Err(failure) if address.port() == 0 && failure.error.kind() == io::ErrorKind::AddrInUse => {
                continue;
            }
            result => return result,
        }
    }
    bind_once(address, threads)
}

fn bind_once(mut address: SocketAddr, threads: usize) -> Result<Bound, CannotBind> {
    let tcp = bind_tcp(address).map_err(cannot_bind(address, "TCP"))?;
    let port = local_port(&tcp).map_err(cannot_bind(address, "TCP"))?;
    address.set_port(port);
    let udp = bind_udp(address, threads).map_err(cannot_bind(address, "UDP"))?;
    Ok(Bound::new(address, udp, tcp))
}

fn cannot_bind(address: SocketAddr, transport: &'static str) -> impl FnOnce(io::Error) -> CannotBind {
    move |error| CannotBind {
        address,
        transport,
        error,
    }
}

fn bind_tcp(address: SocketAddr) -> io::Result<OwnedFd> {
    // Old connections in TIME_WAIT must not block the port. Another listening socket still does.
    let socket = bound(address, libc::SOCK_STREAM, &[libc::SO_REUSEADDR])?;
    listen(&socket, LISTEN_BACKLOG)?;
    Ok(socket)
}

fn bind_udp(address: SocketAddr, threads: usize) -> io::Result<Vec<OwnedFd>> {
    // Several processes can share a port if all of them set SO_REUSEPORT, so the sockets below would not notice another
    // server. A trial socket without that option notices it: the trial socket cannot be bound if any other
    // socket has the port.
    drop(bound(address, libc::SOCK_DGRAM, &[])?);
    let shared_socket = || {
        let socket = bound(address, libc::SOCK_DGRAM, &[libc::SO_REUSEPORT])?;
        set_receive_buffer(&socket, RECEIVE_BUFFER_BYTES)?;
        Ok(socket)
    };
    (0..threads.max(1)).map(|_| shared_socket()).collect()
}
