//! Responds to a single datagram after its batch has been reused. Python's responses are sent this way.

use std::io;
use std::mem::zeroed;
use std::net::{IpAddr, SocketAddr};
use std::os::fd::{AsRawFd, OwnedFd};
use std::sync::Arc;

use libc::{c_int, c_void};

use crate::serve::syscalls::datagrams::{Control, clear_interface};
use crate::serve::syscalls::retried;
use crate::serve::syscalls::sockets::{ADDRESS_STORAGE_LENGTH, AddressStorage, to_kernel};

/// What is needed to respond to a datagram: the socket, the client's address, and the local address that received the
/// datagram. The response must have that local address as its source.
pub struct ReturnPath {
    socket: Arc<OwnedFd>,
    client: AddressStorage,
    control: Control,
    control_length: usize,
}

impl ReturnPath {
    /// `control` is the control message that the kernel delivered with the datagram. It is all zeros if the socket is
    /// bound to one specific address.
    pub(super) fn new(socket: &Arc<OwnedFd>, client: &AddressStorage, control: &Control) -> Self {
        let mut control = *control;
        // SAFETY: `control` is larger than a `cmsghdr`, has the same alignment, and holds only plain numbers.
        let length = unsafe { (*(&raw const control).cast::<libc::cmsghdr>()).cmsg_len };
        let control_length = if length > 0 {
            clear_interface(&mut control, length)
        } else {
            0
        };
        Self {
            socket: Arc::clone(socket),
            client: *client,
            control,
            control_length,
        }
    }

    /// The return path for a datagram that came through AF_XDP. The response leaves through `socket`, from
    /// `local_address` to `client`.
    pub fn between(socket: &Arc<OwnedFd>, local_address: IpAddr, client: SocketAddr) -> Self {
        // The data of `in_pktinfo` is interface, source address and an unused address. The data of
        // `in6_pktinfo` is source address and interface.
        let (level, kind, data) = match local_address {
            IpAddr::V4(local_address) => (
                libc::IPPROTO_IP,
                libc::IP_PKTINFO,
                [[0; 4], local_address.octets(), [0; 4]].concat(),
            ),
            IpAddr::V6(local_address) => (
                libc::IPPROTO_IPV6,
                libc::IPV6_PKTINFO,
                [&local_address.octets()[..], &[0; 4]].concat(),
            ),
        };
        let mut control = Control::default();
        // SAFETY: `control` has the alignment of a `cmsghdr`, and room for the header and the IPv4 or IPv6 data.
        unsafe {
            let header = (&raw mut control).cast::<libc::cmsghdr>();
            (*header).cmsg_level = level;
            (*header).cmsg_type = kind;
            (*header).cmsg_len = libc::CMSG_LEN(data.len() as u32) as _;
            libc::CMSG_DATA(header).copy_from(data.as_ptr(), data.len());
        }
        let (client, _length) = to_kernel(client);
        Self::new(socket, &client, &control)
    }

    /// Sends the response without waiting.
    pub fn send(&self, response: &[u8]) -> io::Result<()> {
        let mut vector = libc::iovec {
            iov_base: response.as_ptr().cast_mut().cast::<c_void>(),
            iov_len: response.len(),
        };
        // SAFETY: the header is zeroed, which is valid, and then points to values that live through the call. The
        // kernel only reads them.
        retried(|| unsafe {
            let mut header: libc::msghdr = zeroed();
            header.msg_name = (&raw const self.client).cast_mut().cast();
            header.msg_namelen = ADDRESS_STORAGE_LENGTH;
            header.msg_iov = &raw mut vector;
            header.msg_iovlen = 1;
            header.msg_control = (&raw const self.control).cast_mut().cast();
            header.msg_controllen = self.control_length;
            libc::sendmsg(self.socket.as_raw_fd(), &raw const header, libc::MSG_DONTWAIT) as c_int
        })
        .map(drop)
    }
}
