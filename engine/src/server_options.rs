//! Settings that apply to all clients: server identity, cookies, TCP keepalive, extended errors and query log.

use crate::requests::RequestKinds;

/// A secret for server cookies (RFC 9018 section 4.4).
pub type Secret = [u8; 16];

/// The settings for all clients. Everything is off by default. Texts have at most 255 bytes; an empty one is
/// not sent.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct ServerOptions {
    /// The name server identifier, for queries with NSID (RFC 5001).
    pub nsid: Box<[u8]>,
    /// The answer for `version.bind` and `version.server` in class CHAOS.
    pub version: Box<[u8]>,
    /// The answer for `hostname.bind` and `id.server` in class CHAOS (RFC 4892).
    pub hostname: Box<[u8]>,
    /// The current secret, then previous ones whose cookies are still valid. Without secrets, cookies are ignored.
    pub secrets: Box<[Secret]>,
    /// The idle timeout of TCP connections in tenths of a second, which is sent to clients that ask for it (RFC 7828).
    /// With 0, the default timeout applies and is not sent.
    pub tcp_idle: u16,
    /// Whether errors are sent with a reason (RFC 8914).
    pub extended_errors: bool,
    /// One query in this many is logged; 0 if no query is logged.
    pub query_log: u32,
    /// The messages that Python answers.
    pub requests: RequestKinds,
}

impl ServerOptions {
    /// The answer for this name in class CHAOS; `None` if it is unknown or disabled.
    pub fn chaos_text(&self, name: &[u8]) -> Option<&[u8]> {
        let text: &[u8] = match name {
            b"\x07version\x04bind\x00" | b"\x07version\x06server\x00" => &self.version,
            b"\x08hostname\x04bind\x00" | b"\x02id\x06server\x00" => &self.hostname,
            _ => b"",
        };
        Some(text).filter(|text| !text.is_empty())
    }
}
