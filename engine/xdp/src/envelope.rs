//! The headers around a UDP message: Ethernet, perhaps a VLAN tag, IPv4 or IPv6, and UDP.
//!
//! Checksums (RFC 1071) are the same in either byte order, so all words are added as little-endian numbers.

use std::net::IpAddr;

/// The length of the Ethernet header.
pub const ETHERNET: usize = 14;
/// The length of a VLAN tag.
pub const TAG: usize = 4;
/// The length of an IPv4 header without options.
pub const IPV4_HEADER: usize = 20;
/// The length of an IPv6 header without extension headers.
pub const IPV6_HEADER: usize = 40;
/// The length of the UDP header.
pub const UDP_HEADER: usize = 8;
/// The Ethernet type of IPv4.
pub const IPV4: u16 = 0x0800;
/// The Ethernet type of IPv6.
pub const IPV6: u16 = 0x86DD;
/// The Ethernet type of a VLAN tag (IEEE 802.1Q).
pub const VLAN: u16 = 0x8100;
/// The protocol number of UDP.
pub const UDP: u8 = 17;
const HOP_LIMIT: u8 = 64;

/// The positions of the headers in one frame. Always pass that same frame to the methods.
#[derive(Clone, Copy, Debug, Default)]
pub struct Envelope {
    ip_at: u8,
    is_ipv6: bool,
    /// The part of the checksum that covers both IP addresses. Swapping the addresses for the response does
    /// not change it.
    addresses: u16,
}

impl Envelope {
    /// Finds the headers of a frame that the filter has accepted. `message` checks their lengths and checksums.
    #[inline(always)]
    pub fn of(frame: &[u8]) -> Option<Self> {
        // The Ethernet type is in the two bytes before the IP header, or before the content of a VLAN tag.
        let ip_at = match u16_at(frame, ETHERNET - 2)? {
            VLAN => ETHERNET + TAG,
            _ => ETHERNET,
        };
        let is_ipv6 = u16_at(frame, ip_at - 2)? == IPV6;
        // Both IP headers end with the source and the destination address.
        let addresses = if is_ipv6 {
            let headers = frame.get(ip_at..ip_at + IPV6_HEADER + UDP_HEADER)?;
            sum(&headers[8..IPV6_HEADER])
        } else {
            let headers = frame.get(ip_at..ip_at + IPV4_HEADER + UDP_HEADER)?;
            sum(&headers[12..IPV4_HEADER])
        };
        Some(Self {
            ip_at: ip_at as u8,
            is_ipv6,
            addresses: fold(addresses),
        })
    }

    /// The message; `None` if a length or a checksum is wrong.
    #[inline(always)]
    pub fn message(self, frame: &[u8]) -> Option<&[u8]> {
        let packet = frame.get(self.ip_at.into()..)?;
        let ip_payload = if self.is_ipv6 {
            let version = *packet.first()? >> 4;
            if version != 6 {
                return None;
            }
            let payload_length = usize::from(u16_at(packet, 4)?);
            packet.get(IPV6_HEADER..IPV6_HEADER + payload_length)?
        } else {
            // With a correct checksum, the sum of the header has all bits set.
            if fold(sum(packet.get(..IPV4_HEADER)?)) != 0xFFFF {
                return None;
            }
            let total_length = usize::from(u16_at(packet, 2)?);
            packet.get(IPV4_HEADER..total_length)?
        };
        // The UDP header has the length at offset 4, and the checksum at offset 6.
        let length = u16_at(ip_payload, 4)?;
        let datagram = ip_payload.get(..length.into())?;
        let pseudo_header = self.pseudo_header(length);
        let is_intact = match u16_at(datagram, 6)?.swap_bytes() {
            // Only IPv4 permits a datagram without a checksum.
            0 => !self.is_ipv6,
            // The second case is checksum offloading: a sender on the same machine (veth, virtio) sums only the pseudo
            // header, and leaves the rest to a network card, which this frame never passes.
            checksum => fold(pseudo_header + sum(datagram)) == 0xFFFF || checksum == fold(pseudo_header),
        };
        datagram.get(UDP_HEADER..).filter(|_| is_intact)
    }

    /// The address and port that the frame comes from.
    #[inline(always)]
    pub fn source(self, frame: &[u8]) -> (IpAddr, u16) {
        self.endpoint(frame, 0)
    }

    /// The address and port that the frame goes to.
    #[inline(always)]
    pub fn destination(self, frame: &[u8]) -> (IpAddr, u16) {
        self.endpoint(frame, 1)
    }

    /// The address and port of the source (`index` 0) or of the destination (1).
    #[inline(always)]
    fn endpoint(self, frame: &[u8], index: usize) -> (IpAddr, u16) {
        let packet = &frame[self.ip_at.into()..];
        // The source address is at offset 8 of an IPv6 header, and at offset 12 of IPv4. The destination
        // follows it.
        let address = if self.is_ipv6 {
            IpAddr::from(array::<16>(packet, 8 + 16 * index))
        } else {
            IpAddr::from(array::<4>(packet, 12 + 4 * index))
        };
        let port = u16::from_be_bytes(array(frame, self.udp_at() + 2 * index));
        (address, port)
    }

    /// The offset of the message.
    #[inline(always)]
    pub fn message_at(self) -> usize {
        self.udp_at() + UDP_HEADER
    }

    /// The length of the IP packet with this message, which the MTU limits.
    #[inline(always)]
    pub fn packet_length(self, message: &[u8]) -> usize {
        self.message_at() - usize::from(self.ip_at) + message.len()
    }

    /// Turns the frame around by swapping source and destination in all headers. The VLAN tag stays, and the checksums
    /// remain correct.
    #[inline(always)]
    pub fn turn(self, frame: &mut [u8]) {
        // The hardware addresses, the IP addresses, and the ports.
        swap::<6>(frame, 0);
        if self.is_ipv6 {
            swap::<16>(frame, usize::from(self.ip_at) + 8)
        } else {
            swap::<4>(frame, usize::from(self.ip_at) + 12)
        }
        swap::<2>(frame, self.udp_at());
    }

    /// Writes the message, and all fields of IP and UDP except addresses and ports. The frame must have room
    /// for the message. Returns the new length of the frame.
    ///
    /// Routers may fragment the packet if it is IPv4, just like packets from the engine's sockets. `id` is
    /// the packet's identification field, by which the receiver joins the fragments.
    #[inline(always)]
    pub fn seal(self, frame: &mut [u8], message: &[u8], id: u16) -> usize {
        let length = (UDP_HEADER + message.len()) as u16;
        let packet = &mut frame[self.ip_at.into()..];
        if self.is_ipv6 {
            let [high, low] = length.to_be_bytes();
            // Version 6 without traffic class and flow label, then payload length, next header and hop limit.
            packet[..8].copy_from_slice(&[0x60, 0, 0, 0, high, low, UDP, HOP_LIMIT]);
        } else {
            // The first eight bytes, little-endian: version and header length, type of service (0), total
            // length, id, and fragment (0). The next four are TTL, protocol and checksum.
            let version_and_header_length = 0x45;
            let total_length = (IPV4_HEADER as u16 + length).swap_bytes();
            let first_eight_bytes =
                version_and_header_length | u64::from(total_length) << 16 | u64::from(id) << 32;
            let ttl_and_protocol = u16::from_le_bytes([HOP_LIMIT, UDP]);
            let checksum = !fold(first_eight_bytes + u64::from(ttl_and_protocol) + u64::from(self.addresses));
            let next_four_bytes = u32::from(ttl_and_protocol) | u32::from(checksum) << 16;
            packet[..8].copy_from_slice(&first_eight_bytes.to_le_bytes());
            packet[8..12].copy_from_slice(&next_four_bytes.to_le_bytes());
        }
        let (header, message_space) = frame[self.udp_at()..].split_at_mut(UDP_HEADER);
        let ports = u32::from_le_bytes(array(header, 0));
        let total =
            self.pseudo_header(length) + u64::from(ports) + u64::from(length.swap_bytes()) + sum(message);
        // Zero would mean that there is no checksum.
        let checksum = match !fold(total) {
            0 => 0xFFFF,
            other => other,
        };
        header[4..6].copy_from_slice(&length.to_be_bytes());
        header[6..].copy_from_slice(&checksum.to_le_bytes());
        message_space[..message.len()].copy_from_slice(message);
        self.message_at() + message.len()
    }

    #[inline(always)]
    fn udp_at(self) -> usize {
        usize::from(self.ip_at) + if self.is_ipv6 { IPV6_HEADER } else { IPV4_HEADER }
    }

    /// The sum of the pseudo header that the UDP checksum covers: both IP addresses, the protocol and the UDP
    /// length.
    #[inline(always)]
    fn pseudo_header(self, length: u16) -> u64 {
        u64::from(self.addresses) + (u64::from(UDP) << 8) + u64::from(length.swap_bytes())
    }
}

#[inline(always)]
fn u16_at(bytes: &[u8], at: usize) -> Option<u16> {
    Some(u16::from_be_bytes(*bytes.get(at..)?.first_chunk()?))
}

#[inline(always)]
fn array<const N: usize>(bytes: &[u8], at: usize) -> [u8; N] {
    let mut array = [0; N];
    array.copy_from_slice(&bytes[at..at + N]);
    array
}

/// Exchanges two adjacent fields.
#[inline(always)]
fn swap<const N: usize>(bytes: &mut [u8], at: usize) {
    let (first, second) = bytes[at..at + 2 * N].split_at_mut(N);
    first.swap_with_slice(second);
}

/// The sum of all words, which `fold` reduces to 16 bits. Several such sums can be added without overflow.
#[inline(always)]
fn sum(bytes: &[u8]) -> u64 {
    let (words, rest) = bytes.as_chunks::<8>();
    // The bytes after the last whole word, padded with zeros. If there are eight bytes or more in all, the
    // last eight are loaded at once, and the bytes that belong to a whole word are shifted out.
    let remainder = match (rest, bytes.last_chunk()) {
        ([], _) => 0,
        (remainder, Some(last)) => u64::from_le_bytes(*last) >> (64 - 8 * remainder.len()),
        (remainder, None) => remainder
            .iter()
            .rev()
            .fold(0, |word, &byte| word << 8 | u64::from(byte)),
    };
    let total = words.iter().fold(u128::from(remainder), |total, word| {
        total + u128::from(u64::from_le_bytes(*word))
    });
    // Adds up the carries and the two 32-bit halves. The result is far below the limit of u64, so callers can add more.
    (total >> 64) as u64 + (total as u64 >> 32) + u64::from(total as u32)
}

/// Reduces a sum to 16 bits in ones' complement.
#[inline(always)]
fn fold(sum: u64) -> u16 {
    // Adding a number to itself with swapped halves puts the sum of both halves, including the carry, into the upper
    // half. The first line reduces 64 bits to 32 in this way, and the second 32 to 16.
    let half = (sum.wrapping_add(sum.rotate_left(32)) >> 32) as u32;
    (half.wrapping_add(half.rotate_left(16)) >> 16) as u16
}

#[cfg(test)]
mod tests {
    use super::*;

    /// RFC 1071, word by word.
    fn plain_sum(parts: &[&[u8]]) -> u16 {
        let bytes = parts.concat();
        let words = bytes
            .chunks(2)
            .map(|word| u32::from(word[0]) << 8 | u32::from(*word.get(1).unwrap_or(&0)));
        words.fold(0, |sum, word| (sum + word) % 0x1_0000 + (sum + word) / 0x1_0000) as u16
    }

    /// A frame in which all but the Ethernet types is arbitrary.
    fn frame(is_ipv6: bool, is_tagged: bool) -> (Envelope, Vec<u8>) {
        let mut frame: Vec<u8> = (0..1400u32).map(|at| (at * 151 + 203) as u8).collect();
        let at = if is_tagged { 16 } else { 12 };
        frame[12..14].copy_from_slice(&VLAN.to_be_bytes());
        frame[at..at + 2].copy_from_slice(&if is_ipv6 { IPV6 } else { IPV4 }.to_be_bytes());
        (Envelope::of(&frame).unwrap(), frame)
    }

    const KINDS: [(bool, bool); 4] = [(false, false), (false, true), (true, false), (true, true)];

    #[test]
    fn responses_of_all_lengths_have_the_checksums_of_the_standard() {
        for (is_ipv6, is_tagged) in KINDS {
            for length in (0..70).chain([511, 1232]) {
                let (envelope, mut frame) = frame(is_ipv6, is_tagged);
                let ends = (envelope.source(&frame), envelope.destination(&frame));
                let message: Vec<u8> = (0..length).map(|at| 255 - (at % 3) as u8).collect();
                envelope.turn(&mut frame);
                let end = envelope.seal(&mut frame, &message, 0xFFFE);
                let (ip, udp) = frame[envelope.ip_at.into()..end].split_at(if is_ipv6 { 40 } else { 20 });
                let addresses = &ip[if is_ipv6 { 8 } else { 12 }..];
                assert_eq!(plain_sum(&[addresses, &[0, UDP], &udp[4..6], udp]), 0xFFFF);
                assert!(is_ipv6 || plain_sum(&[ip]) == 0xFFFF);
                assert_eq!((envelope.destination(&frame), envelope.source(&frame)), ends);
                assert_eq!(envelope.packet_length(&message), ip.len() + udp.len());
                assert_eq!(envelope.message(&frame), Some(&message[..]), "padding is ignored");
            }
        }
    }

    #[test]
    fn a_checksum_is_never_zero() {
        let (envelope, mut frame) = frame(true, false);
        for word in 0..=u16::MAX {
            envelope.seal(&mut frame, &word.to_be_bytes(), 0);
            assert_ne!(frame[60..62], [0, 0]);
        }
    }

    #[test]
    fn damaged_and_incomplete_frames_have_no_message() {
        let has_message = |frame: &[u8]| {
            Envelope::of(frame)
                .and_then(|envelope| envelope.message(frame))
                .is_some()
        };
        for (is_ipv6, is_tagged) in KINDS {
            let (envelope, mut frame) = frame(is_ipv6, is_tagged);
            let end = envelope.seal(&mut frame, b"thirteen long", 7);
            frame.truncate(end);
            assert!(has_message(&frame));
            assert!((0..end).all(|length| !has_message(&frame[..length])));
            // No checksum covers the first bytes of IPv6.
            for at in usize::from(envelope.ip_at) + if is_ipv6 { 8 } else { 0 }..end {
                frame[at] ^= 4;
                assert!(!has_message(&frame), "byte {at}");
                frame[at] ^= 4;
            }
            frame[envelope.udp_at() + 6..][..2].fill(0);
            assert_eq!(has_message(&frame), !is_ipv6, "without a checksum");
        }
    }
}
