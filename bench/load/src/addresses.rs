//! Restricts load to loopback addresses, and creates sockets.

use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr, UdpSocket};

use anyhow::{Context, bail};

use crate::syscalls::set_receive_buffer;

/// Size of the receive buffer in bytes: responses that are dropped here would count as lost by the server.
pub const RECEIVE_BUFFER: i32 = 4 << 20;

/// The option that all commands have.
#[derive(clap::Args, Clone, Copy)]
pub struct AllowedAddresses {
    /// Allow addresses that are not loopback: only for a network namespace of your own
    #[arg(long)]
    pub any_address: bool,
}

impl AllowedAddresses {
    /// Returns an error for an address that is not loopback, unless all are allowed.
    pub fn check(self, address: IpAddr) -> anyhow::Result<()> {
        if !self.any_address && !address.is_loopback() {
            bail!(
                "{address} is not a loopback address: load must not be sent to other machines (see --any-address)"
            );
        }
        Ok(())
    }
}

/// A non-blocking socket on a free port of `from`.
pub fn unconnected(from: IpAddr) -> anyhow::Result<UdpSocket> {
    let socket = UdpSocket::bind((from, 0)).with_context(|| format!("cannot send from {from}"))?;
    socket.set_nonblocking(true)?;
    set_receive_buffer(&socket, RECEIVE_BUFFER)?;
    Ok(socket)
}

/// A non-blocking socket that is connected to `to`.
pub fn connected(to: SocketAddr) -> anyhow::Result<UdpSocket> {
    let unspecified = match to {
        SocketAddr::V4(_) => Ipv4Addr::UNSPECIFIED.into(),
        SocketAddr::V6(_) => Ipv6Addr::UNSPECIFIED.into(),
    };
    let socket = unconnected(unspecified)?;
    socket
        .connect(to)
        .with_context(|| format!("cannot send to {to}"))?;
    Ok(socket)
}

#[cfg(test)]
mod tests {
    use super::AllowedAddresses;

    #[test]
    fn only_loopback_is_allowed_by_default() -> anyhow::Result<()> {
        for (address, allowed) in [
            ("127.8.9.1", true),
            ("::1", true),
            ("192.0.2.1", false),
            ("0.0.0.0", false),
        ] {
            let address = address.parse()?;
            assert_eq!(
                AllowedAddresses { any_address: false }.check(address).is_ok(),
                allowed,
                "{address}"
            );
            assert!(
                AllowedAddresses { any_address: true }.check(address).is_ok(),
                "{address}"
            );
        }
        Ok(())
    }
}
