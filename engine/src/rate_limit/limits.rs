//! Rate limits and connection limits from the settings.

use std::net::IpAddr;
use std::time::Duration;

use crate::network::Prefix;

/// Response rate limits and TCP connection limits. A network is a /24 or /56. By default only connections are limited.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Limits {
    /// Identical responses per second to one network over UDP; 0 means unlimited.
    pub identical: u32,
    /// Responses of any kind per second to one network over UDP; 0 means unlimited.
    pub all: u32,
    /// Above a limit, one response in `slip` is truncated instead of dropped, so that the client retries over
    /// TCP. With 0, all responses above the limit are dropped.
    pub slip: u32,
    /// The maximum number of TCP connections from all networks together.
    pub connections: u32,
    /// The maximum number of TCP connections from one network.
    pub connections_per_network: u32,
    /// The timeout for receiving a whole query over TCP.
    pub query_timeout: Duration,
    /// Networks without rate limits and without a limit of connections per network.
    pub exempt: Box<[Prefix]>,
}

impl Default for Limits {
    fn default() -> Self {
        Self {
            identical: 0,
            all: 0,
            slip: 2,
            connections: 1024,
            connections_per_network: 128,
            query_timeout: Duration::from_secs(5),
            exempt: Box::default(),
        }
    }
}

impl Limits {
    /// Whether any responses are limited.
    pub fn has_rate_limit(&self) -> bool {
        self.identical > 0 || self.all > 0
    }

    /// Whether `address` is in an exempt network.
    pub fn exempts(&self, address: IpAddr) -> bool {
        self.exempt.iter().any(|prefix| prefix.contains(address))
    }
}
