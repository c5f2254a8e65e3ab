//! Reads the header of the PROXY protocol, version 2, in which a proxy names its client.
//!
//! ```text
//! signature (12 bytes) │ version, command │ family, transport │ length of the rest (2) │ addresses, ports │ TLVs
//! ```

use std::net::{IpAddr, SocketAddr};

use crate::client::{Client, Transport};

/// The first bytes of every header.
pub const SIGNATURE: &[u8; 12] = b"\r\n\r\n\0\r\nQUIT\n";
/// The maximum length of a header in bytes. It leaves half of a datagram's buffer for the query.
pub const MAX_HEADER_LENGTH: usize = 1024;

const FIXED_LENGTH: usize = 16;
/// The command byte for version 2 and a message that the proxy sends itself, such as a health check.
const LOCAL: u8 = 0x20;
/// The command byte for version 2 and a message that the proxy forwards for a client.
const PROXY: u8 = 0x21;
const FAMILY_IPV4: u8 = 1;
const FAMILY_IPV6: u8 = 2;
const TRANSPORT_STREAM: u8 = 1;
const TRANSPORT_DATAGRAM: u8 = 2;
/// The source port and the destination port.
const PORTS_LENGTH: usize = 4;

/// A complete, valid header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Header {
    /// The number of bytes before the DNS message.
    pub length: usize,
    /// The client, and how it reached the proxy; `None` if the proxy sends the message on its own behalf.
    pub client: Option<Client>,
}

/// Why some bytes do not begin with a header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum HeaderError {
    /// More bytes are needed to decide.
    Incomplete,
    /// The signature is missing.
    Missing,
    /// The header is malformed or too long, or its client has no IP address.
    Invalid,
}

impl Header {
    /// Reads the header at the beginning of `bytes`.
    pub fn read(bytes: &[u8]) -> Result<Self, HeaderError> {
        if !(bytes.starts_with(SIGNATURE) || SIGNATURE.starts_with(bytes)) {
            return Err(HeaderError::Missing);
        }
        let fixed = bytes.first_chunk::<FIXED_LENGTH>();
        let &[.., command, protocol, length_high, length_low] = fixed.ok_or(HeaderError::Incomplete)?;
        let length = FIXED_LENGTH + usize::from(u16::from_be_bytes([length_high, length_low]));
        if !matches!(command, LOCAL | PROXY) || length > MAX_HEADER_LENGTH {
            return Err(HeaderError::Invalid);
        }
        let body = bytes.get(FIXED_LENGTH..length).ok_or(HeaderError::Incomplete)?;
        let client = match command {
            LOCAL => None,
            _ => Some(read_client(protocol, body).ok_or(HeaderError::Invalid)?),
        };
        Ok(Self { length, client })
    }

    /// The client in the header, or else the proxy itself. The proxy's own messages count as TCP, which has no rate
    /// limit. Otherwise forged queries from the proxy's network could make its health checks fail.
    pub fn client_or(&self, proxy: SocketAddr) -> Client {
        self.client.unwrap_or(Client {
            address: proxy.ip(),
            port: proxy.port(),
            transport: Transport::Tcp,
        })
    }
}

/// Reads the client from the body of a header. Returns `None` if the family or the transport is unknown. The PROXY
/// protocol allows using the proxy's address in that case, but the client would then get the proxy's permissions.
fn read_client(protocol: u8, body: &[u8]) -> Option<Client> {
    let transport = match protocol & 0x0F {
        TRANSPORT_STREAM => Transport::Tcp,
        TRANSPORT_DATAGRAM => Transport::Udp,
        _ => return None,
    };
    let (source, tlvs) = match protocol >> 4 {
        FAMILY_IPV4 => read_source::<4>(body)?,
        FAMILY_IPV6 => read_source::<16>(body)?,
        _ => return None,
    };
    are_complete(tlvs).then_some(Client {
        // A proxy with one socket for both families reports IPv4 clients as ::ffff:192.0.2.1.
        address: source.ip().to_canonical(),
        port: source.port(),
        transport,
    })
}

/// Returns the source address with its port, and the TLVs (optional fields) that follow the addresses and ports.
fn read_source<const ADDRESS_LENGTH: usize>(body: &[u8]) -> Option<(SocketAddr, &[u8])>
where
    IpAddr: From<[u8; ADDRESS_LENGTH]>,
{
    let (&source, rest) = body.split_first_chunk::<ADDRESS_LENGTH>()?;
    let (_destination, rest) = rest.split_first_chunk::<ADDRESS_LENGTH>()?;
    let (ports, tlvs) = rest.split_first_chunk::<PORTS_LENGTH>()?;
    let source_port = u16::from_be_bytes(*ports.first_chunk()?);
    Some((SocketAddr::new(source.into(), source_port), tlvs))
}

/// Whether each TLV has a type, a length and a value of that length. The values are not used.
fn are_complete(mut tlvs: &[u8]) -> bool {
    while let [_kind, high, low, rest @ ..] = tlvs {
        let value_length = usize::from(u16::from_be_bytes([*high, *low]));
        match rest.get(value_length..) {
            Some(next) => tlvs = next,
            None => return false,
        }
    }
    tlvs.is_empty()
}

#[cfg(test)]
pub(crate) mod tests {
    use super::*;
    use crate::rng::Rng;

    /// 192.0.2.7 port 1024 to 192.0.2.53 port 53.
    pub const IPV4: &[u8] = b"\xc0\0\x02\x07\xc0\0\x02\x35\x04\0\0\x35";

    pub fn header(command: u8, protocol: u8, body: &[u8]) -> Vec<u8> {
        let length = (body.len() as u16).to_be_bytes();
        [SIGNATURE, &[command, protocol][..], &length, body].concat()
    }

    fn ipv6(source: &str) -> Vec<u8> {
        let source: std::net::Ipv6Addr = source.parse().unwrap();
        [&source.octets()[..], &[0; 16], &IPV4[8..]].concat()
    }

    /// The IPv4 addresses and one TLV, for a header of this length.
    fn padded(header_length: usize) -> Vec<u8> {
        let value_length = header_length - FIXED_LENGTH - IPV4.len() - 3;
        let length = (value_length as u16).to_be_bytes();
        [IPV4, &[4], &length, &vec![0; value_length]].concat()
    }

    fn valid_headers() -> Vec<(Vec<u8>, Option<Client>)> {
        use Transport::{Tcp, Udp};

        let client = |address: &str, transport| {
            let address = address.parse().unwrap();
            Some(Client {
                address,
                port: 1024,
                transport,
            })
        };
        let with_tlvs = [IPV4, b"\xe0\0\x02ab\x04\0\0"].concat();
        let mapped = ipv6("::ffff:192.0.2.7");
        let longest = padded(MAX_HEADER_LENGTH);
        vec![
            (header(PROXY, 0x11, IPV4), client("192.0.2.7", Tcp)),
            (header(PROXY, 0x12, IPV4), client("192.0.2.7", Udp)),
            (
                header(PROXY, 0x21, &ipv6("2001:db8::7")),
                client("2001:db8::7", Tcp),
            ),
            (header(PROXY, 0x22, &mapped), client("192.0.2.7", Udp)),
            (header(PROXY, 0x12, &with_tlvs), client("192.0.2.7", Udp)),
            (header(PROXY, 0x12, &longest), client("192.0.2.7", Udp)),
            (header(LOCAL, 0x00, b""), None),
            (header(LOCAL, 0x11, IPV4), None),
            (header(LOCAL, 0xff, b"ignored"), None),
        ]
    }

    #[test]
    fn a_header_names_its_client_whatever_follows() {
        for (bytes, client) in valid_headers() {
            let length = bytes.len();
            for following in [&b""[..], b"\0", SIGNATURE] {
                let result = Header::read(&[&bytes, following].concat());
                assert_eq!(result, Ok(Header { length, client }), "{bytes:02x?}");
            }
        }
    }

    #[test]
    fn every_beginning_of_a_header_is_incomplete() {
        for (bytes, _) in valid_headers() {
            for length in 0..bytes.len() {
                assert_eq!(Header::read(&bytes[..length]), Err(HeaderError::Incomplete));
            }
        }
    }

    #[test]
    fn other_bytes_are_refused_as_early_as_possible() {
        use HeaderError::{Invalid, Missing};

        let too_long = header(PROXY, 0x11, &padded(MAX_HEADER_LENGTH + 1));
        let table = [
            ("a query", b"\0".to_vec(), Missing),
            ("version 1", b"PROXY TCP4 ".to_vec(), Missing),
            ("another signature", b"\r\n\r\n\0\r\nQUIT\r".to_vec(), Missing),
            ("version 3", header(0x31, 0x11, IPV4), Invalid),
            ("an unknown command", header(0x22, 0x11, IPV4), Invalid),
            ("no family", header(PROXY, 0x01, IPV4), Invalid),
            ("no transport", header(PROXY, 0x10, IPV4), Invalid),
            ("a Unix socket", header(PROXY, 0x31, &[0; 216]), Invalid),
            ("no last port", header(PROXY, 0x11, &IPV4[..11]), Invalid),
            ("IPv4 as IPv6", header(PROXY, 0x21, IPV4), Invalid),
            (
                "half a TLV",
                header(PROXY, 0x11, &[IPV4, b"\x04\0"].concat()),
                Invalid,
            ),
            (
                "a short value",
                header(PROXY, 0x11, &[IPV4, b"\x04\0\x02a"].concat()),
                Invalid,
            ),
            ("too long", too_long[..FIXED_LENGTH].to_vec(), Invalid),
        ];
        for (case, bytes, error) in table {
            assert_eq!(Header::read(&bytes), Err(error), "{case}");
        }
    }

    #[test]
    fn further_bytes_never_change_the_result_for_a_damaged_header() {
        let mut rng = Rng::from_seed(1);
        for (original, _) in valid_headers() {
            for _ in 0..200 {
                let mut bytes = [&original[..], &[0; 8]].concat();
                let position = rng.below(original.len().min(64) as u64) as usize;
                bytes[position] = rng.below(256) as u8;
                let results = (0..=bytes.len()).map(|length| Header::read(&bytes[..length]));
                let mut decided = results.skip_while(|result| *result == Err(HeaderError::Incomplete));
                let first = decided.next();
                assert!(decided.all(|result| Some(result) == first), "{bytes:02x?}");
            }
        }
    }
}
