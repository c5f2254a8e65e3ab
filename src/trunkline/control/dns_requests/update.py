"""Dynamic updates (RFC 2136): tools such as certbot change records of a zone, with a key from the zone's `updates`.

Each update is one write in the history, with the name of the key as its author. Clients only get a response code, so
the log says why an update was refused.
"""

import asyncio
import hashlib
from collections.abc import Iterator
from weakref import WeakValueDictionary

import dns.rdata
import dns.rdatatype
from dns.exception import DNSException
from dns.rcode import Rcode
from dns.rdataclass import RdataClass
from dns.rdatatype import RdataType
from dns.update import UpdateMessage

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.dns_requests.changed_records import ChangedRecords, Served, check_prerequisites
from trunkline.control.dns_requests.message import error_response, zone_of
from trunkline.control.dns_requests.tsig import NotAccepted, Signature, verify
from trunkline.control.dns_requests.update_message import UpdateRefused, read_update
from trunkline.control.roles import Principal
from trunkline.control.writes.submit import PUBLISH_TIMEOUT, submit
from trunkline.documents.config import Config
from trunkline.documents.role import Role
from trunkline.documents.values.dns_name import text_to_wire, to_text
from trunkline.documents.zones.dynamic_updates import keys_of
from trunkline.documents.zones.secondary_zone import with_dynamic_sets
from trunkline.documents.zones.wildcard_gaps import gap_at
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, TrunklineError
from trunkline.node.node import Node
from trunkline.reasons.reason import text
from trunkline.runtime.audit import audited
from trunkline.runtime.logs import LogLimit, log
from trunkline.store.contract import IdempotencyKey

REMEDIES = {
    "BADKEY": "compare the name and the algorithm of the key with `updates` of the zone",
    "BADSIG": "compare the secret of the key with `updates` of the zone",
    "BADTIME": "set the clocks of both machines",
    "FORMERR": "the message is damaged",
}
"""The remedies for signatures that are not accepted, by their error code."""


class Updates:
    """Answers dynamic updates. The rate of log lines about refusals is limited, because any client can cause them."""

    def __init__(self) -> None:
        self._limit = LogLimit()
        self._locks: WeakValueDictionary[str, asyncio.Lock] = WeakValueDictionary()
        """A lock for each zone. With it, only one update per zone waits for the store, so that a flood of updates for
        one zone cannot hold up all other writes."""

    async def respond(self, node: Node, message: bytes, client: str) -> bytes:
        """The response to an update from this IP address. Waits until the engine answers with the new records."""
        name = zone_of(message) or ""
        with audited() as entry:
            entry.client = client
            entry.request = f"DNS UPDATE {name}"
            return await self._respond(node, name, message, client)

    async def _respond(self, node: Node, name: str, message: bytes, client: str) -> bytes:
        zone = node.stored.zones[name]
        if not zone.updates:
            self._warn(name, client, "the zone has no keys for updates: add `updates` to its configuration")
            return error_response(message, Rcode.REFUSED)
        try:
            signature = verify(message, keys_of(zone.updates))
        except NotAccepted as refused:
            self._warn(name, client, f"{refused}: {REMEDIES[str(refused)]}")
            return refused.response
        if signature is None:
            self._warn(name, client, "it is not signed: give the client a key of `updates` of the zone")
            return error_response(message, Rcode.REFUSED)
        with audited() as entry:
            entry.user = signature.key.name
            rcode = await self._apply(node, name, message, signature, client)
            if rcode is not Rcode.NOERROR:
                entry.outcome = "failed" if rcode is Rcode.SERVFAIL else "refused"
                entry.code = rcode.name
        return signature.sign(error_response(message, rcode))  # a response without records, also for NOERROR

    async def _apply(self, node: Node, name: str, message: bytes, signature: Signature, client: str) -> Rcode:
        """Writes the changed records, and returns the response code."""
        sender = f"{client} with the key {signature.key.name}"
        notes: list[str] = []
        try:
            async with self._locks.setdefault(name, asyncio.Lock()):
                revision = await _write(node, name, message, signature.key.name, client, notes)
        except UpdateRefused as refused:
            if refused.rcode in (Rcode.REFUSED, Rcode.NOTZONE):  # unmet prerequisites are normal, and are not logged
                self._warn(name, sender, str(refused))
            return refused.rcode
        except DocumentError as error:
            self._warn(name, sender, "; ".join(map(str, error.problems)))
            return Rcode.REFUSED
        except TrunklineError as error:
            self._warn(name, sender, f"it cannot be written: {error}")
            return Rcode.SERVFAIL
        except DNSException:
            return Rcode.FORMERR
        for note in notes:
            self._log(f"a dynamic update of {name} from {sender}: {note}")
        if not await node.answers.revisions.wait_until_answered(revision, PUBLISH_TIMEOUT):
            written = f"a dynamic update of {name} from {sender} is written in revision {revision}"
            self._log(f"{written}, but not answered yet: see `trunkline status`")
        return Rcode.NOERROR  # even if not answered yet: SERVFAIL would suggest that nothing was written

    def _warn(self, zone: str, sender: str, reason: str) -> None:
        with audited() as entry:
            entry.end_with("refused", text(reason))
        self._log(f"refused a dynamic update of {zone} from {sender}: {reason}")

    def _log(self, line: str) -> None:
        if self._limit.allows(line):
            log.warning(line)


async def _write(node: Node, name: str, message: bytes, key: str, client: str, notes: list[str]) -> int:
    """Writes the records that the update changes, and returns the revision that has them. Raises UpdateRefused or
    DocumentError. `key` is the name of the TSIG key. Remarks for the log are added to the list `notes`.

    If the same message arrives again, it is not executed twice, and gets the result of the first time. Clients repeat
    messages that are not answered soon.
    """
    update = read_update(message)

    def derive(config: Config) -> Draft:
        zone, changed = _changed(config, name, update, key, _soa(node, name))
        notes[:] = [f"ignored {record}" for record in changed.ignored]  # replaces the notes of an earlier attempt
        if zone is None:
            return Draft()
        updated_config = config.changed([zone], (), config.revision)
        notes.extend(_gaps(updated_config, changed))
        return Draft(put=[zone])

    message_hash = hashlib.sha256(message).hexdigest()[:48]  # an idempotency key has at most 64 characters
    idempotency_key = IdempotencyKey.of(f"update {message_hash}", message)
    change = ConfigChange(derive, f"dynamic update from {client}", idempotency_key=idempotency_key, revision_only=True)
    result = await submit(node, change, Principal(key, Role.OPERATOR))
    return result.revision


def _changed(
    config: Config, name: str, update: UpdateMessage, key: str, soa: dns.rdata.Rdata | None
) -> tuple[Zone | None, ChangedRecords]:
    """Executes an update. Returns the updated zone, or None if nothing changes, and the changed records."""
    zone = config.zones.get(name)
    if zone is None:
        raise UpdateRefused(Rcode.NOTAUTH, f"zone {name} has just been deleted")
    served = Served(zone, config, soa)
    check_prerequisites(update, served)
    permissions = [permission for permission in zone.updates if permission.key.name == key]
    changed = ChangedRecords(update, served, permissions)
    updated = with_dynamic_sets(zone, changed.sets) if changed.sets else None
    return updated, changed


def _gaps(config: Config, changed: ChangedRecords) -> Iterator[str]:
    """A note for each name that loses its address through the update.

    This happens because a wildcard stops answering for a name as soon as that name, or a name below it, has records.
    """
    gaps = (gap_at(to_text(name), config) for name, types in changed.sets.items() if types)
    yield from (str(gap.reason) for gap in gaps if gap)


def _soa(node: Node, name: str) -> dns.rdata.Rdata | None:
    """The SOA record that this node answers with; None if it does not answer for the zone yet."""
    origin = text_to_wire(name)
    zone = node.answers.publisher.compiled.snapshot.zones.get(origin)
    if zone is None:
        return None
    for record_set in zone.names[origin]:
        if record_set.type == RdataType.SOA:
            (wire,) = record_set.rdatas
            return dns.rdata.from_wire(RdataClass.IN, RdataType.SOA, wire, 0, len(wire))
    return None
