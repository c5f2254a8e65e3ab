//! Receives and sends datagrams in batches, with one system call each.

use std::cell::UnsafeCell;
use std::io;
use std::mem::{size_of, zeroed};
use std::net::{IpAddr, Ipv6Addr};
use std::os::fd::{AsRawFd, OwnedFd};
use std::ptr::null_mut;
use std::sync::Arc;

use libc::{c_int, c_void};

use crate::datagram::{Datagram, MAX_QUERY_LENGTH};
use crate::serve::batch::{Datagrams, Sender};
use crate::serve::syscalls::replies::ReturnPath;
use crate::serve::syscalls::retried;
use crate::serve::syscalls::sockets::{ADDRESS_STORAGE_LENGTH, AddressStorage, from_kernel};

/// Storage for a control message, in which the kernel reports the destination address of a datagram.
pub(super) type Control = [u64; 8];

/// Received datagrams and their responses.
///
/// The same headers are used for receiving and sending, because a response is in the buffer of its query and
/// goes to the query's sender. The pointers in the headers never change, so the cost of a call depends on the
/// number of datagrams received, not on the capacity of the batch.
pub struct Batch {
    socket: Arc<OwnedFd>,
    slots: Box<[UnsafeCell<Slot>]>,
    headers: Box<[libc::mmsghdr]>,
    /// Pointers for the kernel: the buffer of each slot, and its length.
    vectors: Box<[UnsafeCell<libc::iovec>]>,
    received: usize,
}

// SAFETY: the raw pointers refer to heap memory that the batch owns.
unsafe impl Send for Batch {}

/// The memory for one datagram. The layout keeps what most queries and responses use within two cache lines.
#[repr(C, align(64))]
struct Slot {
    sender: AddressStorage,
    datagram: Datagram,
    control: Control,
}

impl Batch {
    /// Allocates a batch for this socket.
    pub fn of(socket: Arc<OwnedFd>, size: usize) -> Self {
        // SAFETY: these are plain numbers and null pointers, for which zero is a valid value.
        let slot = || unsafe {
            UnsafeCell::new(Slot {
                sender: zeroed(),
                datagram: Datagram::default(),
                control: zeroed(),
            })
        };
        // SAFETY: these are plain numbers and null pointers too.
        let (header, vector) = unsafe { (zeroed::<libc::mmsghdr>(), zeroed::<libc::iovec>()) };
        let mut batch = Self {
            socket,
            slots: (0..size).map(|_| slot()).collect(),
            headers: vec![header; size].into(),
            vectors: (0..size).map(|_| UnsafeCell::new(vector)).collect(),
            received: 0,
        };
        batch.link_headers();
        batch.reset_lengths(size);
        batch
    }

    /// Makes each header point to its slot and vector.
    fn link_headers(&mut self) {
        for ((slot, header), vector) in self.slots.iter().zip(&mut self.headers).zip(&self.vectors) {
            // SAFETY: there are no other references to the batch now. The pointers refer to cells on the heap, which
            // do not move.
            unsafe {
                let slot = slot.get();
                (*vector.get()).iov_base = (&raw mut (*slot).datagram.buffer).cast();
                header.msg_hdr.msg_name = (&raw mut (*slot).sender).cast();
                header.msg_hdr.msg_control = (&raw mut (*slot).control).cast();
            }
            header.msg_hdr.msg_iov = vector.get();
            header.msg_hdr.msg_iovlen = 1;
        }
    }

    /// Prepares the first `count` headers for receiving again. The kernel and `send` have overwritten their lengths.
    fn reset_lengths(&mut self, count: usize) {
        let headers_and_vectors = self.headers.iter_mut().zip(&mut self.vectors);
        headers_and_vectors.take(count).for_each(|(header, vector)| {
            vector.get_mut().iov_len = MAX_QUERY_LENGTH;
            header.msg_hdr.msg_namelen = ADDRESS_STORAGE_LENGTH;
            header.msg_hdr.msg_controllen = size_of::<Control>() as _;
            header.msg_hdr.msg_flags = 0;
        });
    }

    /// Receives up to a whole batch, and returns the number of datagrams. If none is waiting, returns `WouldBlock`.
    /// With `wait`, the call first waits for a datagram until the socket's receive timeout.
    pub fn receive(&mut self, wait: bool) -> io::Result<usize> {
        self.reset_lengths(self.received);
        self.received = 0;
        let headers = self.headers.as_mut_ptr();
        let count = self.headers.len() as u32;
        let flags = if wait {
            libc::MSG_WAITFORONE
        } else {
            libc::MSG_DONTWAIT
        };
        let descriptor = self.socket.as_raw_fd();
        let no_timeout = null_mut::<libc::timespec>();
        // SAFETY: each header points to a slot and a vector of this batch, to which there are no other references
        // now. The system call is made directly, because libc's wrapper adds a cancellation point, which is not
        // needed here.
        let received = retried(|| unsafe {
            libc::syscall(libc::SYS_recvmmsg, descriptor, headers, count, flags, no_timeout) as c_int
        })?;
        self.received = received as usize;
        let filled_slots = self.headers.iter().zip(&mut self.slots).take(self.received);
        filled_slots.for_each(|(header, slot)| slot.get_mut().datagram.set_received(header.msg_len));
        Ok(self.received)
    }

    /// Sends the responses. A response that cannot be sent is lost, and datagrams without a response are
    /// skipped.
    pub fn send(&mut self) {
        let mut response_count = 0;
        for index in 0..self.received {
            if !self.prepare(index) {
                continue;
            }
            // The headers for one call must be consecutive, so gaps are closed.
            if response_count < index {
                self.headers[response_count] = self.headers[index];
            }
            response_count += 1;
        }
        let mut sent = 0;
        while sent < response_count {
            let unsent = &mut self.headers[sent..response_count];
            let descriptor = self.socket.as_raw_fd();
            let headers = unsent.as_mut_ptr();
            let count = unsent.len() as u32;
            // SAFETY: these headers point to slots and vectors of this batch, to which there are no other references
            // now.
            let result = retried(|| unsafe {
                libc::syscall(libc::SYS_sendmmsg, descriptor, headers, count, 0) as c_int
            });
            // An error means that the first of the unsent responses cannot be sent. It is skipped.
            sent += result.map_or(1, |count| count.max(1) as usize);
        }
        // Closing gaps has overwritten headers, so their pointers must be restored.
        if response_count < self.received {
            self.link_headers();
        }
    }

    /// Prepares a header for sending. Returns false if there is no response.
    #[inline(always)]
    fn prepare(&mut self, index: usize) -> bool {
        let slot = self.slots[index].get_mut();
        let header = &mut self.headers[index].msg_hdr;
        let length = slot.datagram.response().len();
        self.vectors[index].get_mut().iov_len = length;
        if header.msg_controllen > 0 {
            header.msg_controllen = clear_interface(&mut slot.control, header.msg_controllen);
        }
        length > 0
    }
}

impl Datagrams for Batch {
    fn received(&self) -> usize {
        self.received
    }

    fn iter_from(&mut self, first: usize) -> impl Iterator<Item = (&mut Datagram, impl Sender)> {
        let socket = &self.socket;
        self.slots[first..self.received].iter_mut().map(move |slot| {
            let Slot {
                sender,
                datagram,
                control,
            } = slot.get_mut();
            let source = Source {
                socket,
                sender,
                control,
            };
            (datagram, source)
        })
    }
}

/// What the kernel reported with a datagram.
struct Source<'b> {
    socket: &'b Arc<OwnedFd>,
    sender: &'b AddressStorage,
    control: &'b Control,
}

impl Sender for Source<'_> {
    #[inline(always)]
    fn address(&self) -> IpAddr {
        // A socket receives only datagrams of its own address family.
        from_kernel(self.sender).map_or(IpAddr::V6(Ipv6Addr::UNSPECIFIED), |address| address.ip())
    }

    #[inline(always)]
    fn ipv4_octets(&self) -> Option<[u8; 4]> {
        // The IP address in an IPv4 socket address has the same offset as `sin6_flowinfo` in an IPv6 one.
        let is_ipv4 = c_int::from(self.sender.sin6_family) == libc::AF_INET;
        is_ipv4.then_some(self.sender.sin6_flowinfo.to_ne_bytes())
    }

    #[inline(always)]
    fn port(&self) -> u16 {
        // The socket addresses of both families have the port at the same offset.
        u16::from_be(self.sender.sin6_port)
    }

    fn return_path(&self) -> Option<ReturnPath> {
        Some(ReturnPath::new(self.socket, self.sender, self.control))
    }
}

/// Prepares the control message for sending. The destination address of the query becomes the source address of the
/// response.
///
/// The index of the interface is cleared, so that the routing table chooses the interface. For a link-local
/// address, the index is kept.
///
/// Returns the length of the control message.
pub(super) fn clear_interface(control: &mut Control, length: usize) -> usize {
    // SAFETY: the header describes these control bytes, which the kernel wrote and which do not move. The
    // macros return pointers into them or null, and the message type says what they point to.
    unsafe {
        let mut header: libc::msghdr = zeroed();
        header.msg_control = (&raw mut *control).cast::<c_void>();
        header.msg_controllen = length;
        let first = libc::CMSG_FIRSTHDR(&header);
        let Some(head) = first.as_ref() else { return 0 };
        match (head.cmsg_level, head.cmsg_type) {
            (libc::IPPROTO_IP, libc::IP_PKTINFO) => {
                (*libc::CMSG_DATA(first).cast::<libc::in_pktinfo>()).ipi_ifindex = 0;
            }
            (libc::IPPROTO_IPV6, libc::IPV6_PKTINFO) => {
                let info = &mut *libc::CMSG_DATA(first).cast::<libc::in6_pktinfo>();
                let is_link_local = info.ipi6_addr.s6_addr[..2] == [0xFE, 0x80];
                if !is_link_local {
                    info.ipi6_ifindex = 0;
                }
            }
            _ => return 0,
        }
    }
    length
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::net::UdpSocket;

    /// A server socket and a client socket.
    fn connected() -> (OwnedFd, UdpSocket) {
        let [server, client] = [(); 2].map(|()| UdpSocket::bind("127.0.0.1:0").unwrap());
        client.connect(server.local_addr().unwrap()).unwrap();
        (server.into(), client)
    }

    #[test]
    fn a_failed_query_does_not_affect_other_responses() {
        let (server, client) = connected();
        for query in ["one", "two", "three"] {
            client.send(query.as_bytes()).unwrap();
        }
        let mut batch = Batch::of(server.into(), 4);
        assert_eq!(batch.receive(true).unwrap(), 3);
        // The second query fails, and the third is still answered.
        for (datagram, _) in batch.iter_from(0).take(2) {
            datagram.set_response_length(datagram.length());
        }
        batch.discard(1);
        for (datagram, _) in batch.iter_from(2) {
            datagram.set_response_length(datagram.length());
        }
        batch.send();
        let mut buffer = [0; 16];
        for expected in ["one", "three"] {
            let length = client.recv(&mut buffer).unwrap();
            assert_eq!(&buffer[..length], expected.as_bytes());
        }
    }

    #[test]
    fn a_discarded_query_does_not_affect_other_responses() {
        let (server, client) = connected();
        let mut batch = Batch::of(server.into(), 4);
        let mut buffer = [0; 16];
        for silent in [0, 1, 2] {
            for query in ["one", "two", "three"] {
                client.send(query.as_bytes()).unwrap();
            }
            assert_eq!(batch.receive(true).unwrap(), 3);
            for (datagram, _) in batch.iter_from(0) {
                datagram.set_response_length(datagram.length());
            }
            batch.discard(silent);
            batch.send();
            let others = (0..3).filter(|&number| number != silent);
            for expected in others.map(|number| ["one", "two", "three"][number]) {
                let length = client.recv(&mut buffer).unwrap();
                assert_eq!(&buffer[..length], expected.as_bytes());
            }
        }
    }
}
