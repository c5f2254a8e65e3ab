//! Opens and configures sockets, and converts socket addresses.

use std::io;
use std::mem::{size_of, size_of_val, zeroed};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr, SocketAddrV4, SocketAddrV6};
use std::os::fd::{AsRawFd, FromRawFd, OwnedFd, RawFd};
use std::time::Duration;

use libc::{c_int, sockaddr_in6, socklen_t};

use crate::serve::syscalls::checked;

/// Opens a socket and binds it to `address`. `socket_type` is `SOCK_DGRAM` or `SOCK_STREAM`. `options` are the options
/// of the level `SOL_SOCKET` to switch on before binding.
///
/// A UDP socket that is bound to `0.0.0.0` or `::` is made to report the destination address of each datagram, because
/// the response must be sent from that address.
pub fn bound(address: SocketAddr, socket_type: c_int, options: &[c_int]) -> io::Result<OwnedFd> {
    let family = if address.is_ipv4() {
        libc::AF_INET
    } else {
        libc::AF_INET6
    };
    // SAFETY: no pointers. The returned descriptor is new, and no one else owns it.
    let socket = unsafe {
        let raw = checked(libc::socket(family, socket_type | libc::SOCK_CLOEXEC, 0))?;
        OwnedFd::from_raw_fd(raw)
    };
    for &option in options {
        switch_on(&socket, libc::SOL_SOCKET, option)?;
    }
    if address.is_ipv6() {
        switch_on(&socket, libc::IPPROTO_IPV6, libc::IPV6_V6ONLY)?;
    }
    if socket_type == libc::SOCK_DGRAM {
        ignore_path_mtu(&socket, address)?;
    }
    if socket_type == libc::SOCK_DGRAM && address.ip().is_unspecified() {
        match address {
            SocketAddr::V4(_) => switch_on(&socket, libc::IPPROTO_IP, libc::IP_PKTINFO)?,
            SocketAddr::V6(_) => switch_on(&socket, libc::IPPROTO_IPV6, libc::IPV6_RECVPKTINFO)?,
        }
    }
    let (storage, length) = to_kernel(address);
    // SAFETY: `storage` lives through the call and is at least `length` bytes long.
    checked(unsafe { libc::bind(socket.as_raw_fd(), (&raw const storage).cast(), length) })?;
    Ok(socket)
}

/// Path MTU discovery is ignored: with forged ICMP messages an attacker could otherwise cause fragmentation, and
/// forge fragments (RFC 9715).
fn ignore_path_mtu(socket: &OwnedFd, address: SocketAddr) -> io::Result<()> {
    match address {
        SocketAddr::V4(_) => set(
            socket,
            libc::IPPROTO_IP,
            libc::IP_MTU_DISCOVER,
            libc::IP_PMTUDISC_OMIT,
        ),
        SocketAddr::V6(_) => set(
            socket,
            libc::IPPROTO_IPV6,
            libc::IPV6_MTU_DISCOVER,
            libc::IPV6_PMTUDISC_OMIT,
        ),
    }
}

/// Duplicates the descriptor. Child processes do not inherit it.
pub fn duplicate(raw: RawFd) -> io::Result<OwnedFd> {
    // SAFETY: no pointers. The returned descriptor is new, and no one else owns it.
    unsafe {
        // The new number is at least 3, so that it never stands for standard input, output or error.
        let copy = checked(libc::fcntl(raw, libc::F_DUPFD_CLOEXEC, 3))?;
        Ok(OwnedFd::from_raw_fd(copy))
    }
}

/// Starts accepting connections.
pub fn listen(socket: &OwnedFd, backlog: c_int) -> io::Result<()> {
    // SAFETY: no pointers.
    checked(unsafe { libc::listen(socket.as_raw_fd(), backlog) }).map(drop)
}

/// Requests a receive buffer of this size. The system may assign less.
pub fn set_receive_buffer(socket: &OwnedFd, bytes: c_int) -> io::Result<()> {
    set(socket, libc::SOL_SOCKET, libc::SO_RCVBUF, bytes)
}

/// The number of datagrams that the kernel has dropped at this socket. It wraps around.
pub fn dropped_datagrams(socket: &OwnedFd) -> io::Result<u32> {
    const DROPS: usize = libc::SK_MEMINFO_DROPS as usize;
    let mut values = [0u32; DROPS + 1];
    let mut length = size_of_val(&values) as socklen_t;
    // SAFETY: `values` lives through the call and is `length` bytes long.
    checked(unsafe {
        libc::getsockopt(
            socket.as_raw_fd(),
            libc::SOL_SOCKET,
            libc::SO_MEMINFO,
            values.as_mut_ptr().cast(),
            &mut length,
        )
    })?;
    Ok(values[DROPS])
}

/// Sets how long receiving calls block.
pub fn set_receive_timeout(socket: &OwnedFd, timeout: Duration) -> io::Result<()> {
    let timeout = libc::timeval {
        tv_sec: timeout.as_secs() as libc::time_t,
        tv_usec: timeout.subsec_micros() as libc::suseconds_t,
    };
    set(socket, libc::SOL_SOCKET, libc::SO_RCVTIMEO, timeout)
}

fn switch_on(socket: &OwnedFd, level: c_int, option: c_int) -> io::Result<()> {
    set(socket, level, option, 1)
}

fn set<T: Copy>(socket: &OwnedFd, level: c_int, option: c_int, value: T) -> io::Result<()> {
    let length = size_of::<T>() as socklen_t;
    // SAFETY: `value` lives through the call and is `length` bytes long.
    checked(unsafe {
        libc::setsockopt(
            socket.as_raw_fd(),
            level,
            option,
            (&raw const value).cast(),
            length,
        )
    })
    .map(drop)
}

/// The port that the socket is bound to.
pub fn local_port(socket: &OwnedFd) -> io::Result<u16> {
    // SAFETY: zero is a valid value of `storage`, which lives through the call and is `length` bytes long.
    let storage = unsafe {
        let mut storage: AddressStorage = zeroed();
        let mut length = ADDRESS_STORAGE_LENGTH;
        checked(libc::getsockname(
            socket.as_raw_fd(),
            (&raw mut storage).cast(),
            &mut length,
        ))?;
        storage
    };
    Ok(from_kernel(&storage).map_or(0, |address| address.port()))
}

/// Storage for a socket address of either family. An IPv4 socket address is shorter, so it fits too.
pub(super) type AddressStorage = sockaddr_in6;
/// The size of `AddressStorage` in bytes.
pub(super) const ADDRESS_STORAGE_LENGTH: socklen_t = size_of::<AddressStorage>() as socklen_t;

/// Returns the address in the kernel's format, and its length.
pub(super) fn to_kernel(address: SocketAddr) -> (AddressStorage, socklen_t) {
    // SAFETY: these are plain numbers, for which zero is a valid value. An IPv4 socket address is shorter than an
    // IPv6 one and has the same alignment.
    unsafe {
        let mut storage: AddressStorage = zeroed();
        let length = match address {
            SocketAddr::V4(v4) => {
                let v4_storage = &mut *(&raw mut storage).cast::<libc::sockaddr_in>();
                v4_storage.sin_family = libc::AF_INET as libc::sa_family_t;
                v4_storage.sin_port = v4.port().to_be();
                v4_storage.sin_addr.s_addr = u32::from(*v4.ip()).to_be();
                size_of::<libc::sockaddr_in>()
            }
            SocketAddr::V6(v6) => {
                storage.sin6_family = libc::AF_INET6 as libc::sa_family_t;
                storage.sin6_port = v6.port().to_be();
                storage.sin6_addr.s6_addr = v6.ip().octets();
                storage.sin6_scope_id = v6.scope_id();
                size_of::<AddressStorage>()
            }
        };
        (storage, length as socklen_t)
    }
}

/// Converts an address from the kernel's format. Returns `None` if the family is unknown.
pub(super) fn from_kernel(storage: &AddressStorage) -> Option<SocketAddr> {
    match c_int::from(storage.sin6_family) {
        libc::AF_INET => {
            // SAFETY: the family says that the kernel wrote this type, which is shorter.
            let v4 = unsafe { &*(&raw const *storage).cast::<libc::sockaddr_in>() };
            let ip = Ipv4Addr::from(u32::from_be(v4.sin_addr.s_addr));
            Some(SocketAddrV4::new(ip, u16::from_be(v4.sin_port)).into())
        }
        libc::AF_INET6 => {
            let ip = Ipv6Addr::from(storage.sin6_addr.s6_addr);
            Some(SocketAddrV6::new(ip, u16::from_be(storage.sin6_port), 0, storage.sin6_scope_id).into())
        }
        _ => None,
    }
}
