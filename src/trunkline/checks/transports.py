"""Checks without HTTP: ping (ICMP echo, RFC 792, RFC 4443 section 4), a UDP datagram and its reply, a TCP connection.

Each packet of a ping is sent without waiting for the previous reply, so lost packets do not delay the others. Replies
count until the end of the timeout.
"""

import asyncio
import secrets
import socket
import struct
from contextlib import suppress
from dataclasses import dataclass, field
from time import monotonic

from trunkline.checks.errors import describe_error
from trunkline.checks.handshake import REPEAT_SHARE, open_socket
from trunkline.checks.local_cause import require_unreserved
from trunkline.checks.target import Target, family_of
from trunkline.checks.time_limit import TimeLimit
from trunkline.documents.monitors.requests import PingReply, TcpReply, UdpReply
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason

_PROTOCOL = {socket.AF_INET: socket.IPPROTO_ICMP, socket.AF_INET6: socket.IPPROTO_ICMPV6}
_ECHO_REQUEST_TYPE = {socket.AF_INET: 8, socket.AF_INET6: 128}
_ECHO_REPLY_TYPE = {socket.AF_INET: 0, socket.AF_INET6: 129}

_ECHO_HEADER_BYTES = 8
"""Bytes before the payload of an echo request or reply. The last two of them are the sequence number."""

MAX_PACKET_SPACING = 0.1
"""Maximum seconds between packets. The spacing shrinks if needed to send all packets within half of the timeout."""

MAX_DATAGRAM_BYTES = 65_535
"""Maximum size of a datagram in bytes."""


async def echo(packets: int, target: Target, seconds: float) -> PingReply:
    """Sends a ping. Packets without a reply after `seconds` are lost.

    Raises CannotProbe if this process is not permitted to ping, OSError if there is no route to the host, and
    TimeoutError if the endpoint's name is not resolved in time.
    """
    limit = TimeLimit(seconds)
    echoed = await _echo(packets, target, limit, seconds)
    if len(echoed.round_trips) < packets and limit.paused:  # replies may be lost while this machine is suspended
        echoed = await _echo(packets, target, TimeLimit(seconds), seconds)
    return echoed


async def _echo(packets: int, target: Target, limit: TimeLimit, seconds: float) -> PingReply:
    ping = None
    try:
        async with limit:
            address = await target.address()
            family = family_of(address)
            with _open(family) as icmp:
                require_unreserved(icmp.fileno())
                icmp.setblocking(False)
                icmp.connect((address, 0))  # the kernel then drops packets of other hosts
                ping = _Ping(icmp, family, packets)
                spacing = min(MAX_PACKET_SPACING, seconds / 2 / packets)
                async with asyncio.TaskGroup() as group:
                    group.create_task(ping.send_all(spacing))
                    await ping.receive_all()
    except TimeoutError:
        if ping is None:
            raise
    return PingReply(tuple(ping.round_trips.values()), ping.error)


def _open(family: socket.AddressFamily) -> socket.socket:
    """A ping socket if the system permits it (net.ipv4.ping_group_range), otherwise a raw socket."""
    for kind in (socket.SOCK_DGRAM, socket.SOCK_RAW):
        with suppress(PermissionError):
            return socket.socket(family, kind, _PROTOCOL[family])
    raise CannotProbe(Reason("may_not_ping"))


@dataclass(slots=True)
class _Ping:
    """The packets of one check.

    `sent_at` has the time at which each packet was sent. `round_trips` has the seconds until its reply arrived. The key
    of both is the sequence number. `error` is the last error that occurred in sending or receiving.
    """

    icmp: socket.socket
    family: socket.AddressFamily
    packets: int
    token: bytes = field(default_factory=lambda: secrets.token_bytes(16))
    sent_at: dict[int, float] = field(default_factory=dict)
    round_trips: dict[int, float] = field(default_factory=dict)
    error: Reason | None = None

    async def send_all(self, spacing: float) -> None:
        for number in range(self.packets):
            await asyncio.sleep(spacing if number else 0)
            self.sent_at[number] = monotonic()
            try:
                self.icmp.send(_echo_request(self.family, number, self.token))
            except OSError as error:
                self.error = describe_error(error)

    async def receive_all(self) -> None:
        loop = asyncio.get_running_loop()
        while len(self.round_trips) < self.packets:
            try:
                packet = await loop.sock_recv(self.icmp, 2048)
            except OSError as error:  # a router reported an error for an earlier packet
                self.error = describe_error(error)
                await asyncio.sleep(0)  # if the error repeats immediately, this must not block the event loop
                continue
            number = self._sequence_number(packet)
            if number in self.sent_at:
                self.round_trips.setdefault(number, monotonic() - self.sent_at[number])

    def _sequence_number(self, packet: bytes) -> int:
        """The number of the request that a packet replies to; -1 if it is not a reply to this ping.

        Packets from raw IPv4 sockets begin with the IP header (raw(7)).
        """
        if self.family == socket.AF_INET and self.icmp.type == socket.SOCK_RAW:
            header_words = packet[0] & 0x0F  # the field IHL: the length of the IP header in words of four bytes
            packet = packet[4 * header_words :]
        is_echo_reply = packet[:1] == bytes([_ECHO_REPLY_TYPE[self.family]])
        if not is_echo_reply or packet[_ECHO_HEADER_BYTES:] != self.token:
            return -1
        return int.from_bytes(packet[_ECHO_HEADER_BYTES - 2 : _ECHO_HEADER_BYTES])


def _echo_request(family: socket.AddressFamily, number: int, token: bytes) -> bytes:
    """An ICMP packet: type, code, checksum, identifier, sequence number, and the token as payload.

    The identifier is zero, unless the kernel sets it. It is not needed, because replies are recognized by the token.
    """
    code = checksum = identifier = 0
    packet = struct.pack("!BBHHH", _ECHO_REQUEST_TYPE[family], code, checksum, identifier, number) + token
    if family == socket.AF_INET6:
        return packet  # the kernel adds the checksum (RFC 3542 section 3.1)
    return packet[:2] + _checksum(packet).to_bytes(2) + packet[4:]


def _checksum(packet: bytes) -> int:
    """The Internet checksum (RFC 1071) of a packet of even length."""
    total: int = sum(struct.unpack(f"!{len(packet) // 2}H", packet))
    while total > 0xFFFF:
        total = (total & 0xFFFF) + (total >> 16)
    return total ^ 0xFFFF


async def exchange(payload: bytes, target: Target, seconds: float, *, repeat: bool = False) -> UdpReply:
    """Returns the first datagram that the server sends back.

    If no datagram arrives within `seconds`, the payload of the result is None. The monitor decides whether that is a
    failure. With `repeat`, the datagram is sent a second time if the reply is late, so one lost packet does no harm.

    Raises OSError if the datagram is refused (ICMP) or cannot be sent, TimeoutError if the endpoint's name is not
    resolved in time.
    """
    limit = TimeLimit(seconds)
    repeat_after = seconds * REPEAT_SHARE if repeat else None
    reply = await _exchange(payload, target, limit, repeat_after)
    if reply.payload is None and limit.paused:  # the reply may have been lost while this machine was suspended
        reply = await _exchange(payload, target, TimeLimit(seconds), repeat_after)
    return reply


async def _exchange(payload: bytes, target: Target, limit: TimeLimit, repeat_after: float | None) -> UdpReply:
    began = None
    try:
        async with limit:
            address = await target.address()
            with socket.socket(family_of(address), socket.SOCK_DGRAM) as udp:
                require_unreserved(udp.fileno())
                udp.setblocking(False)
                if target.source:
                    udp.bind((target.source, 0))
                udp.connect((address, target.port))  # the kernel then drops datagrams of other hosts
                began = monotonic()
                response = await _ask(udp, payload, repeat_after)
                return UdpReply(response, monotonic() - began)
    except TimeoutError:
        if began is None:
            raise
    return UdpReply(None, None)


async def _ask(udp: socket.socket, payload: bytes, repeat_after: float | None) -> bytes:
    loop = asyncio.get_running_loop()

    def send_again() -> None:
        with suppress(OSError):  # the first datagram may still get a reply
            udp.send(payload)

    udp.send(payload)
    timer = None if repeat_after is None else loop.call_later(repeat_after, send_again)
    try:
        return await loop.sock_recv(udp, MAX_DATAGRAM_BYTES)
    finally:
        if timer:
            timer.cancel()


async def connect(target: Target) -> TcpReply:
    """Measures the time to connect. Raises OSError if that fails. The caller sets the time limit."""
    address = await target.address()
    began = monotonic()
    with await open_socket(address, target.port, target.timeout):
        return TcpReply(monotonic() - began)
