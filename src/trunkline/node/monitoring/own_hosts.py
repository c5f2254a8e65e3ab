"""Looks up hosts in the node's own zones in its engine.

That needs no resolver that passes client subnets on, and works before the zone is delegated.
"""

from collections.abc import Callable, Mapping

import dns.message
import dns.name

from trunkline.checks.host_query import HostResponse, LookupFailed, Question, read_response, write_query
from trunkline.snapshot.short_ttl import ShortTtl
from trunkline.snapshot.snapshot import Snapshot, Steered, SteeredKey

_SENDER = "127.0.0.1"

MAX_MESSAGE_SIZE = 65_535

OwnAnswer = Callable[[bytes, str], bytes | None]
"""Returns the engine's response to a query from an IP address."""


def ask_engine(answer: OwnAnswer, question: Question, own_subnet: str) -> HostResponse | None:
    """The engine's response. A question without a subnet is asked with `own_subnet`, that of the node's own line.

    Returns None if a resolver has to be asked: the name is delegated, leads to a CNAME in another zone, or does not
    exist here. The zone may still be served elsewhere, with more names.
    """
    asked = question._replace(subnet=question.subnet or own_subnet)
    wire = answer(write_query(asked), _SENDER)
    if wire is None:
        return None
    try:
        response = read_response(wire, asked)
    except LookupFailed:
        return None
    if not response.exists:
        return None
    return response if question.subnet else response._replace(ignores_subnet=False)


def with_full_ttls(wire: bytes, short_ttls: Mapping[SteeredKey, ShortTtl], snapshot: Snapshot) -> bytes:
    """A response without its short TTLs. Otherwise a doubt would change a resolution, and so the serials of zones."""
    if not short_ttls:
        return wire
    response = dns.message.from_wire(wire)
    for records in response.answer:
        owner = records.name.canonicalize()
        wildcards = [dns.name.Name((b"*", *owner.labels[depth:])) for depth in range(1, len(owner))]
        types = records.rdtype, response.question[0].rdtype
        keys = ((name.to_digestable(), type_) for name in (owner, *wildcards) for type_ in types)
        entry = next((snapshot.steered[key] for key in keys if key in snapshot.steered), None)
        if entry and entry.key in short_ttls:
            records.ttl = _ttl_in(entry, records[0].to_digestable()) or records.ttl
    return response.to_wire(max_size=MAX_MESSAGE_SIZE, want_shuffle=False)


def _ttl_in(entry: Steered, rdata: bytes) -> int | None:
    """The TTL that this entry gives a record; None if the record is not one of its own."""
    answers = (answer for answer in entry.answers if any(rdata in group.rdatas for group in answer.groups))
    return min((min(answer.ttl or entry.ttl, entry.ttl) for answer in answers), default=None)
