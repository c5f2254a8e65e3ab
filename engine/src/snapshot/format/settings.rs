//! Reads settings that apply to all clients, and limits.

use std::net::IpAddr;
use std::time::Duration;

use crate::error::Unreadable;
use crate::network::Prefix;
use crate::rate_limit::limits::Limits;
use crate::requests::RequestKinds;
use crate::server_options::ServerOptions;
use crate::snapshot::format::reader::Reader;

impl Reader<'_> {
    pub(super) fn server_options(&mut self) -> Result<ServerOptions, Unreadable> {
        let extended_errors = self.u8()? != 0;
        let tcp_idle = self.u16()?;
        let query_log = self.u32()?;
        let secret_count = self.u8()?;
        Ok(ServerOptions {
            secrets: (0..secret_count)
                .map(|_| self.array())
                .collect::<Result<_, _>>()?,
            nsid: self.text()?,
            version: self.text()?,
            hostname: self.text()?,
            tcp_idle,
            extended_errors,
            query_log,
            requests: RequestKinds::default(),
        })
    }

    pub(super) fn limits(&mut self) -> Result<Limits, Unreadable> {
        Ok(Limits {
            identical: self.u32()?,
            all: self.u32()?,
            slip: self.u32()?,
            connections: self.u32()?,
            connections_per_network: self.u32()?,
            query_timeout: Duration::from_secs(u64::from(self.u16()?)),
            exempt: {
                let count = self.u16()?;
                (0..count).map(|_| self.prefix()).collect::<Result<_, _>>()?
            },
        })
    }

    fn prefix(&mut self) -> Result<Prefix, Unreadable> {
        let length = self.u8()?;
        let address_length = self.u8()?;
        let address = match address_length {
            4 => IpAddr::from(self.array::<4>()?),
            _ => IpAddr::from(self.array::<16>()?),
        };
        Prefix::new(address, length)
            .ok_or_else(|| Unreadable::new("a network prefix is longer than its address"))
    }
}
