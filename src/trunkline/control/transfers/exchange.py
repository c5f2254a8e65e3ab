"""Queries a primary server over TCP for the serial of a zone, for the whole zone (AXFR, RFC 5936), or for the changes
since a serial (IXFR, RFC 1995). The queries are signed if the zone has a key."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import dataclass

import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
import dns.rdataclass
import dns.rdatatype
import dns.tsig
import dns.xfr
from dns.rdatatype import RdataType

from trunkline.checks.connection import Connection, connect
from trunkline.checks.errors import describe_error
from trunkline.checks.target import Target
from trunkline.control.dns_requests.tsig import key_of
from trunkline.control.transfers.received_zone import ReceivedZone
from trunkline.documents.values.ip_text import join_host_port
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason, reason_of

SILENCE_TIMEOUT = 10.0
"""Seconds without data after which a primary server counts as failed."""

TRANSFER_TIMEOUT = 300.0
"""Seconds that a whole transfer may take."""

MAX_MEGABYTES = 100
"""The maximum size of a transfer."""


class TransferFailed(Exception):
    """A primary server did not send what was requested. The argument is the Reason."""


@dataclass(frozen=True, slots=True)
class Primary:
    """A primary server of a zone, and the key that signs the queries to it."""

    target: Target
    key: TsigKey | None

    def __str__(self) -> str:
        return join_host_port(self.target.endpoint, self.target.port)

    def sign(self, query: dns.message.Message) -> None:
        """Adds the TSIG record (RFC 8945), if there is a key."""
        if self.key:
            query.use_tsig(key_of(self.key))


async def serial_at(primary: Primary, zone: str) -> int:
    """The serial of the zone at a primary server. Raises TransferFailed."""
    origin = dns.name.from_text(zone)
    query = dns.message.make_query(origin, RdataType.SOA, flags=0)
    primary.sign(query)
    async with responses(primary, query) as messages:
        response = dns.message.from_wire(await messages.next(), keyring=query.keyring, request_mac=query.mac)
        _require_noerror(response.rcode())
        require_signature(primary, response)
        soa = response.get_rrset(dns.message.ANSWER, origin, dns.rdataclass.IN, RdataType.SOA)
        if not (soa and response.flags & dns.flags.AA):
            raise TransferFailed(Reason("transfer_not_authoritative"))
        return int(soa[0].serial)


async def transfer(primary: Primary, zone: Zone, *, whole: bool) -> tuple[RecordSet, ...]:
    """Transfers a zone from a primary server, and returns all its current records. Raises TransferFailed.

    If `whole` is False, this requests only the changes since the serial of `zone`. A server that no longer has those
    changes sends the whole zone instead. If the request fails, for example because the server does not support IXFR,
    the whole zone is requested.
    """
    if not whole and zone.soa_serial:  # dnspython cannot request the changes since serial 0
        try:
            return await _transfer(primary, zone, whole=False)
        except TransferFailed:
            pass  # the server may only lack IXFR, so AXFR is tried next
    return await _transfer(primary, zone, whole=True)


async def _transfer(primary: Primary, zone: Zone, *, whole: bool) -> tuple[RecordSet, ...]:
    received = ReceivedZone(zone, whole=whole)
    query, serial = dns.xfr.make_query(received, serial=None if whole else zone.soa_serial)
    primary.sign(query)
    type_ = RdataType.AXFR if whole else RdataType.IXFR
    with dns.xfr.Inbound(received, type_, serial) as inbound:
        async with responses(primary, query) as messages:
            tsig_context = None
            is_complete = False
            while not is_complete:
                wire = await messages.next()
                response, is_complete = await asyncio.to_thread(_process_message, inbound, query, wire, tsig_context)
                tsig_context = response.tsig_ctx
            require_signature(primary, response)
    return await asyncio.to_thread(received.record_sets)


def _process_message(
    inbound: dns.xfr.Inbound, query: dns.message.Message, wire: bytes, tsig_context: object
) -> tuple[dns.message.Message, bool]:
    """Parses one message of a transfer and applies its records, of which there may be thousands. Returns the parsed
    message, and whether the transfer is complete."""
    response = dns.message.from_wire(
        wire,
        keyring=query.keyring,
        request_mac=query.mac,
        xfr=True,
        tsig_ctx=tsig_context,  # type: ignore[arg-type]
        multi=True,
        one_rr_per_rrset=True,
    )
    _require_noerror(response.rcode())
    return response, inbound.process_message(response)


def _require_noerror(rcode: dns.rcode.Rcode) -> None:
    if rcode != dns.rcode.NOERROR:
        raise TransferFailed(Reason("transfer_refused", rcode=dns.rcode.to_text(rcode)))


def require_signature(primary: Primary, response: dns.message.Message) -> None:
    """Raises TransferFailed if there is a key, but the response is not signed."""
    if primary.key and not response.had_tsig:
        raise TransferFailed(Reason("transfer_not_signed"))


@asynccontextmanager
async def responses(primary: Primary, query: dns.message.Message) -> AsyncIterator[Messages]:
    """A context in which the query has been sent, and the messages of the response can be read. Any error inside the
    context, including the caller's, is raised as TransferFailed."""
    target = primary.target
    deadline = asyncio.timeout(TRANSFER_TIMEOUT)
    try:
        async with deadline:
            await target.address()  # raises CannotProbe if the destination is denied
            async with asyncio.timeout(SILENCE_TIMEOUT):
                connection = await connect(target.endpoint, target.port, None, "", "", target.source)
            messages = Messages(connection)
            wire = query.to_wire()
            connection.write(len(wire).to_bytes(2) + wire)
            receiving = asyncio.create_task(messages.receive())
            try:
                yield messages
            finally:
                receiving.cancel()
                connection.close()
    except TransferFailed:
        raise
    except TimeoutError:
        seconds = TRANSFER_TIMEOUT if deadline.expired() else SILENCE_TIMEOUT
        raise TransferFailed(Reason("no_answer", seconds=int(seconds))) from None
    except (CannotProbe, OSError) as error:
        raise TransferFailed(reason_of_failure(error)) from error
    except (dns.tsig.PeerError, dns.message.UnknownTSIGKey, dns.tsig.BadSignature) as error:
        raise TransferFailed(Reason("transfer_key_refused", error=str(error))) from error
    except Exception as error:  # dnspython raises many kinds of exceptions for invalid data
        raise TransferFailed(Reason("transfer_invalid", error=str(error) or type(error).__name__)) from error


class Messages:
    """The DNS messages that arrive over a connection.

    They are read from the socket as fast as the server sends them, and buffered until they are processed. That is
    needed because Knot DNS closes a connection that accepts no data for half a second.
    """

    def __init__(self, connection: Connection) -> None:
        self._connection = connection
        self._data = bytearray()
        self._received_bytes = 0
        self._changed = asyncio.Event()
        self._failure: TransferFailed | OSError | None = None

    async def receive(self) -> None:
        """Fills the buffer until cancelled or until the connection fails. `next` raises such a failure only after it
        has returned all complete messages."""
        try:
            while True:
                async with asyncio.timeout(SILENCE_TIMEOUT):
                    data = await self._connection.read()
                if not data:
                    raise TransferFailed(Reason("connection_closed"))
                self._received_bytes += len(data)
                if self._received_bytes > MAX_MEGABYTES * 1_000_000:
                    raise TransferFailed(Reason("transfer_too_large", limit=MAX_MEGABYTES))
                self._data += data
                self._changed.set()
        except (TransferFailed, OSError) as failure:
            self._failure = failure
            self._changed.set()

    async def next(self) -> bytes:
        """The next message. Raises TransferFailed or OSError."""
        length = int.from_bytes(await self._take(2))
        return await self._take(length)

    async def _take(self, size: int) -> bytes:
        while len(self._data) < size:
            if self._failure:
                raise self._failure
            self._changed.clear()
            await self._changed.wait()
        taken = bytes(self._data[:size])
        del self._data[:size]
        return taken


def reason_of_failure(error: Exception) -> Reason:
    """Why there is no response, whether the cause is the server or this machine."""
    try:
        return describe_error(error)
    except CannotProbe as cause:
        return reason_of(cause)
