"""Passes each request to the module for its kind. This module itself answers NOTIFY (RFC 1996), with which a primary
server says that a zone has changed."""

from collections.abc import AsyncIterator, Awaitable, Callable, Mapping
from functools import partial

import dns.exception
from dns.rcode import Rcode

from trunkline.control.dns_requests import transfer
from trunkline.control.dns_requests.message import error_response, kind_of, rcode_of, zone_of
from trunkline.control.dns_requests.transfer import Copies
from trunkline.control.dns_requests.tsig import Keys, NotAccepted, verify
from trunkline.control.dns_requests.update import Updates
from trunkline.documents.zones.primaries import read_primary
from trunkline.engine import CODES
from trunkline.node.node import Node
from trunkline.runtime.supervise import note_internal_error
from trunkline.snapshot.snapshot import RequestKinds

Respond = Callable[[Node, bytes, str, str], AsyncIterator[bytes]]
"""A function that yields the responses to a message. Its arguments are the node, the message, the client's IP address,
and "udp" or "tcp". The name in the question is a zone of this node; the rest of the message may be malformed."""


class Dispatch:
    """Answers the requests of one node. `notified` is called with each zone that a primary server has changed."""

    def __init__(self, node: Node, notified: Callable[[str], None]) -> None:
        self._node = node
        self._keys = Keys(node.storage.documents)
        self._responders: Mapping[RequestKinds, Respond] = {
            RequestKinds.NOTIFY: _single(partial(_respond_to_notify, notified=notified)),
            RequestKinds.UPDATE: _single(Updates().respond),
            RequestKinds.TRANSFER: partial(transfer.respond, copies=Copies(node), keys=self._keys),
        }

    async def responses(self, message: bytes, client: str, transport: str) -> AsyncIterator[bytes]:
        """Yields the responses to a message that arrived over "udp" or "tcp".

        Yields nothing if the message must not be answered. A zone transfer has many responses, but the metrics count
        only the first response.
        """
        engine = self._node.engine
        is_first = True
        async for response in self._responses(message, client, transport):
            if is_first:
                engine.include(transport, rcode_of(response))
                is_first = False
            yield response

    def signed(self, query: bytes, answer: bytes) -> bytes | None:
        """The response to a signed query over UDP. `answer` is the engine's response, which is not signed yet."""
        if not self._node.storage.documents.has_documents:
            return None  # the client tries again
        response = self._keys.sign(query, answer)
        engine = self._node.engine
        if rcode_of(response) != rcode_of(answer):  # the signature is invalid: correct what the engine has counted
            engine.exclude("udp", CODES[rcode_of(answer)])
            engine.include("udp", rcode_of(response))
        return response

    async def _responses(self, message: bytes, client: str, transport: str) -> AsyncIterator[bytes]:
        respond = self._responders.get(kind_of(message))
        if respond is None:  # an ordinary query, on a TCP connection that the engine has handed over
            if answer := self._node.engine.answer(message, client, tcp=transport == "tcp"):
                yield self._keys.sign(message, answer)
            return
        if not self._node.storage.documents.has_documents:
            return  # the client tries again
        zone = zone_of(message)
        if zone not in self._node.stored.zones:
            yield self._keys.sign(message, error_response(message, Rcode.NOTAUTH if zone else Rcode.FORMERR))
            return
        try:
            async for response in respond(self._node, message, client, transport):
                yield response
        except dns.exception.DNSException:
            yield self._keys.sign(message, error_response(message, Rcode.FORMERR))
        except Exception as error:
            note_internal_error(f"the response to a DNS message from {client} for zone {zone}", error)
            yield self._keys.sign(message, error_response(message, Rcode.SERVFAIL))


def _single(respond: Callable[[Node, bytes, str], Awaitable[bytes | None]]) -> Respond:
    """Turns a function that returns one response, or None, into a Respond function."""

    async def responses(node: Node, message: bytes, client: str, _: str) -> AsyncIterator[bytes]:
        if response := await respond(node, message, client):
            yield response

    return responses


async def _respond_to_notify(node: Node, message: bytes, client: str, *, notified: Callable[[str], None]) -> bytes:
    """Responds to a NOTIFY. Calls `notified` with the zone's name if the message comes from one of the zone's primary
    servers, or is signed with the zone's key."""
    zone = node.stored.zones[zone_of(message) or ""]
    if not zone.primaries:
        return error_response(message, Rcode.NOTAUTH)
    primary_addresses = {address for address, _ in map(read_primary, zone.primaries)}
    is_primary = client in primary_addresses
    if not (is_primary or zone.tsig):
        return error_response(message, Rcode.REFUSED)
    try:
        signature = verify(message, [zone.tsig] if zone.tsig else [])
    except NotAccepted as refusal:
        return refusal.response
    if not (is_primary or signature):
        return error_response(message, Rcode.REFUSED)
    notified(zone.name)
    response = error_response(message, Rcode.NOERROR)  # an empty response that confirms the NOTIFY
    return signature.sign(response) if signature else response
