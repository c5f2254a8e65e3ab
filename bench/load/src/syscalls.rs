//! The system calls that the standard library does not offer; the only unsafe code here.
//!
//! Each function is safe to call: pointers handed to the kernel come from values that outlive the call, and their
//! lengths are those of these values.

#![allow(unsafe_code)]

use std::ffi::CString;
use std::io::{self, ErrorKind};
use std::mem::{size_of, zeroed};
use std::net::{Ipv4Addr, SocketAddrV4, UdpSocket};
use std::os::fd::AsRawFd;
use std::ptr::null_mut;

use libc::{c_int, c_uint, sockaddr_storage, socklen_t};

use crate::outgoing::GsoBatch;

/// Maximum number of messages that are sent or received with one system call.
pub const BATCH: usize = 32;

const MAX_ANSWER_LENGTH: usize = 4096;

fn checked(returned: c_int) -> io::Result<usize> {
    usize::try_from(returned).map_err(|_| io::Error::last_os_error())
}

/// Keeps this thread on one processor.
pub fn pin(cpu: usize) -> io::Result<()> {
    if cpu >= libc::CPU_SETSIZE as usize {
        return Err(io::Error::new(
            ErrorKind::InvalidInput,
            "there is no such processor",
        ));
    }
    // SAFETY: a zeroed set is empty; `cpu` is an index within the set, and the set lives through the call.
    unsafe {
        let mut set: libc::cpu_set_t = zeroed();
        libc::CPU_SET(cpu, &mut set);
        checked(libc::sched_setaffinity(0, size_of::<libc::cpu_set_t>(), &set)).map(drop)
    }
}

/// The index of a network interface, if it exists.
pub fn interface_index(name: &str) -> Option<u32> {
    let name = CString::new(name).ok()?;
    // SAFETY: the name ends with a zero and lives through the call.
    Some(unsafe { libc::if_nametoindex(name.as_ptr()) }).filter(|&index| index > 0)
}

/// How many ticks of the processor clock make a second in `/proc`.
pub fn ticks_per_second() -> f64 {
    // SAFETY: no pointers.
    unsafe { libc::sysconf(libc::_SC_CLK_TCK) as f64 }
}

/// Sets the size of the socket's receive buffer, above the system's limit if this process is permitted to.
pub fn set_receive_buffer(socket: &UdpSocket, bytes: c_int) -> io::Result<()> {
    let set = |option| {
        let length = size_of::<c_int>() as socklen_t;
        // SAFETY: `bytes` lives through the call and is `length` bytes long.
        checked(unsafe {
            libc::setsockopt(
                socket.as_raw_fd(),
                libc::SOL_SOCKET,
                option,
                (&raw const bytes).cast(),
                length,
            )
        })
    };
    set(libc::SO_RCVBUFFORCE)
        .or_else(|_| set(libc::SO_RCVBUF))
        .map(drop)
}

/// Ancillary data of a datagram: its source address, or the size of its segments.
#[repr(C)]
struct Control {
    head: libc::cmsghdr,
    body: [u8; 16],
}

impl Control {
    fn of(level: c_int, kind: c_int, data: &[u8]) -> Self {
        // SAFETY: plain numbers, for which zero is a value; computes a length and follows no pointer.
        let (mut head, length): (libc::cmsghdr, _) =
            unsafe { (zeroed(), libc::CMSG_LEN(data.len() as c_uint)) };
        head.cmsg_level = level;
        head.cmsg_type = kind;
        head.cmsg_len = length as _;
        let mut body = [0; 16];
        body[..data.len()].copy_from_slice(data);
        Self { head, body }
    }

    /// Sets the source address, as `in_pktinfo`: interface, source, and a field that only receivers use.
    fn source(address: Ipv4Addr) -> Self {
        let mut data = [0; 12];
        data[4..8].copy_from_slice(&address.octets());
        Self::of(libc::IPPROTO_IP, libc::IP_PKTINFO, &data)
    }

    /// Splits the datagram into segments of this length.
    fn segments(length: u16) -> Self {
        Self::of(libc::SOL_UDP, libc::UDP_SEGMENT, &length.to_ne_bytes())
    }
}

/// The structures for sending messages together.
pub struct SendBuffers {
    destination: Option<libc::sockaddr_in>,
    controls: Vec<Control>,
    vectors: Vec<libc::iovec>,
    headers: Vec<libc::mmsghdr>,
}

impl SendBuffers {
    /// Empty buffers; `destination` is needed if the socket is not connected.
    pub fn to(destination: Option<SocketAddrV4>) -> Self {
        let name = |to: SocketAddrV4| {
            // SAFETY: plain numbers, for which zero is a value.
            let mut name: libc::sockaddr_in = unsafe { zeroed() };
            name.sin_family = libc::AF_INET as libc::sa_family_t;
            name.sin_port = to.port().to_be();
            name.sin_addr.s_addr = u32::from(*to.ip()).to_be();
            name
        };
        Self {
            destination: destination.map(name),
            controls: Vec::with_capacity(BATCH),
            vectors: Vec::with_capacity(BATCH),
            headers: Vec::with_capacity(BATCH),
        }
    }

    /// Sends these ranges of `bytes`.
    pub fn send(&mut self, socket: &UdpSocket, bytes: &[u8], batches: &[GsoBatch]) {
        self.controls.clear();
        self.vectors.clear();
        self.headers.clear();
        for batch in batches {
            let part = &bytes[batch.range.clone()];
            self.vectors.push(libc::iovec {
                iov_base: part.as_ptr().cast_mut().cast(),
                iov_len: part.len(),
            });
            self.controls.push(match batch.source {
                Some(address) => Control::source(address),
                None => Control::segments(batch.length as u16),
            });
        }
        for ((batch, vector), control) in batches.iter().zip(&mut self.vectors).zip(&mut self.controls) {
            // SAFETY: plain numbers and null pointers, for which zero is a value.
            let mut data: libc::mmsghdr = unsafe { zeroed() };
            let header = &mut data.msg_hdr;
            header.msg_iov = vector;
            header.msg_iovlen = 1;
            if let Some(name) = &mut self.destination {
                header.msg_name = (&raw mut *name).cast();
                header.msg_namelen = size_of::<libc::sockaddr_in>() as socklen_t;
            }
            if batch.source.is_some() || batch.messages() > 1 {
                header.msg_controllen = control.head.cmsg_len;
                header.msg_control = (&raw mut *control).cast();
            }
            self.headers.push(data);
        }
        send(socket, &mut self.headers);
    }
}

/// Sends the message of each header; those that cannot be sent are skipped.
///
/// Callers set each pointer to a value that outlives the call and is as long as the header says.
fn send(socket: &UdpSocket, headers: &mut [libc::mmsghdr]) {
    let mut sent = 0;
    while sent < headers.len() {
        let rest = &mut headers[sent..];
        // SAFETY: the length is that of `rest`, and callers guarantee that its pointers are valid.
        let count = unsafe { libc::sendmmsg(socket.as_raw_fd(), rest.as_mut_ptr(), rest.len() as c_uint, 0) };
        sent += checked(count).map_or(1, |count| count.max(1));
    }
}

/// Messages that were received together.
pub struct Incoming {
    messages: Vec<[u8; MAX_ANSWER_LENGTH]>,
    senders: Vec<sockaddr_storage>,
    vectors: Vec<libc::iovec>,
    headers: Vec<libc::mmsghdr>,
    received: usize,
}

impl Incoming {
    /// Buffers for `size` messages.
    pub fn of(size: usize) -> Self {
        // SAFETY: all these are plain numbers and null pointers, for which zero is a value.
        let (senders, vectors, headers) =
            unsafe { (vec![zeroed(); size], vec![zeroed(); size], vec![zeroed(); size]) };
        let mut incoming = Self {
            messages: vec![[0; MAX_ANSWER_LENGTH]; size],
            senders,
            vectors,
            headers,
            received: 0,
        };
        (0..size).for_each(|index| incoming.reset_header(index));
        incoming
    }

    /// Receives the available messages and returns their number: 0 if there are none, or if a destination was
    /// unreachable.
    ///
    /// With `wait` it waits for the first one, up to the socket's timeout.
    pub fn receive(&mut self, socket: &UdpSocket, wait: bool) -> io::Result<usize> {
        for index in 0..self.received {
            self.reset_header(index);
        }
        let flags = if wait {
            libc::MSG_WAITFORONE
        } else {
            libc::MSG_DONTWAIT
        };
        let headers = self.headers.as_mut_ptr();
        let max_messages = self.headers.len() as c_uint;
        // SAFETY: each of the headers points to a message, a sender and a vector of our own, which stay as they are.
        let count = checked(unsafe {
            libc::recvmmsg(socket.as_raw_fd(), headers, max_messages, flags as _, null_mut())
        });
        self.received = match count {
            Err(error) if NO_MESSAGE.contains(&error.kind()) => 0,
            other => other?,
        };
        Ok(self.received)
    }

    /// The received messages.
    pub fn messages(&mut self) -> impl Iterator<Item = &mut [u8]> {
        let received = self.messages.iter_mut().zip(&self.headers).take(self.received);
        received.map(|(message, header)| &mut message[..(header.msg_len as usize).min(MAX_ANSWER_LENGTH)])
    }

    /// Sends the received messages, with any changes made to them, back to their senders.
    pub fn send_back(&mut self, socket: &UdpSocket) {
        for index in 0..self.received {
            self.vectors[index].iov_len = self.headers[index].msg_len as usize;
        }
        send(socket, &mut self.headers[..self.received]);
    }

    fn reset_header(&mut self, index: usize) {
        let vector = &mut self.vectors[index];
        vector.iov_base = self.messages[index].as_mut_ptr().cast();
        vector.iov_len = MAX_ANSWER_LENGTH;
        let header = &mut self.headers[index].msg_hdr;
        header.msg_iov = vector;
        header.msg_iovlen = 1;
        header.msg_name = (&raw mut self.senders[index]).cast();
        header.msg_namelen = size_of::<sockaddr_storage>() as socklen_t;
    }
}

const NO_MESSAGE: [ErrorKind; 3] = [
    ErrorKind::WouldBlock,
    ErrorKind::Interrupted,
    ErrorKind::ConnectionRefused,
];
