"""Signed zones: the DS record for the parent, and the replacement of keys."""

from __future__ import annotations

import time
from collections.abc import Callable

import dns.rdataset

from trunkline.control.diagnostics import parent_zone
from trunkline.control.documents.exclusive import write_internal
from trunkline.documents.config import Config
from trunkline.documents.dns_name import text_to_wire
from trunkline.documents.zones.keys import ZoneKeys, ds_text
from trunkline.documents.zones.signing_schedule import ds_from, longest_ttl
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.node.loops.signing_keys import new_key
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.security import KeyStatus, Retired, ZoneSigningStatus
from trunkline.runtime.threads import off_loop
from trunkline.store.contract import Edit, IdempotencyKey
from trunkline.store.document_codec import edit_of

DS_CACHED = 86_400
"""Seconds that caches may have a DS record that the parent has deleted, if its TTL is unknown: that of most parents."""


def signing_status(node: Node, name: str) -> ZoneSigningStatus:
    """According to the newest documents; raises NotFound."""
    config = node.config
    now = time.time()
    zone = parent_zone.hosted_zone(config, name)
    keys = parent_zone.keys_in_use(config, zone)
    reason = parent_zone.signing_step(zone, keys, config, now)
    if keys is None:
        return ZoneSigningStatus(name, False, None, None, (), str(reason), reason)
    origin = text_to_wire(name)
    usable = ds_from(keys, zone, config)
    found = tuple(
        KeyStatus(key.tag, key.made, ds_text(key.ds(origin) or b""), key.dnskey_text, key.ends) for key in keys.keys
    )
    return ZoneSigningStatus(name, True, keys.since, usable, found, str(reason), reason)


async def roll_key(node: Node, name: str, *, by: str, why: str, token: IdempotencyKey | None = None) -> int:
    """Adds a new key. Returns the revision when the zone is signed with both.

    Raises NotFound, or DocumentError if the zone is not signed or still has an old key. A request that is repeated with
    the same token is executed once.
    """

    def with_new_key(keys: ZoneKeys) -> ZoneKeys:
        if len(keys.keys) > 1:
            ends = keys.keys[0].ends
            raise _refusal(
                name, Reason("key_ends", tag=keys.keys[0].tag, at=ends) if ends else Reason("two_keys", name=name)
            )
        return keys.rolled(new_key(time.time(), keys.keys))

    return await _write(node, name, with_new_key, by=by, why=why, token=token)


async def retire_old_key(
    node: Node, name: str, lookup: parent_zone.Lookup, *, by: str, why: str, token: IdempotencyKey | None = None
) -> Retired:
    """Lets the old key be deleted when no cache needs it any more: when the old DS record has expired there, and the
    records that were cached before the new key signed them too (RFC 7583 sections 3.2.2 and 3.3.1).

    Queries every server of the parent zone. Raises DocumentError while one of them has the old DS record or lacks the
    new one, or none answers; and NotFound.
    """
    keys = _signed_with(node.config, name)
    if len(keys.keys) == 1:
        raise _refusal(name, Reason("one_key", name=name))
    if keys.keys[0].ends:
        return Retired(node.config.revisions[keys.kind, keys.key], keys.keys[0].ends)
    found = await parent_zone.parent_ds(name, lookup)
    if isinstance(found, Reason):
        raise _refusal(name, found)
    for rdatas in found:
        _refuse_if_needed(name, keys, rdatas)
    config = node.config
    cached = await off_loop(
        lambda: longest_ttl(parent_zone.hosted_zone(config, name), config), len(config.access_domains)
    )
    ends = time.time() + max(cached, max((rdatas.ttl for rdatas in found if rdatas), default=DS_CACHED))

    def retired(present: ZoneKeys) -> ZoneKeys:
        if present.keys != keys.keys:
            raise _refusal(name, Reason("keys_changed"))
        return present.retired(ends)

    return Retired(await _write(node, name, retired, by=by, why=why, token=token), ends)


def _refuse_if_needed(name: str, keys: ZoneKeys, rdatas: dns.rdataset.Rdataset) -> None:
    """Refuses if a server of the parent has a DS record of an old key, or only others than that of the new one."""
    if old := [key for key in keys.keys[:-1] if parent_zone.has_ds_of(rdatas, keys, key)]:
        raise _refusal(name, Reason("old_ds_needed", old=old[0].tag, new=keys.newest.tag))
    if rdatas and not parent_zone.has_ds_of(rdatas, keys, keys.newest):
        raise _refusal(name, Reason("parent_with_other_ds", name=name))


async def _write(
    node: Node, name: str, change: Callable[[ZoneKeys], ZoneKeys], *, by: str, why: str, token: IdempotencyKey | None
) -> int:
    """Writes the changed keys of a signed zone. Returns the revision when the answers follow."""

    def changed(config: Config) -> Edit:
        before = _signed_with(config, name)
        return edit_of(change(before), expected=config.revisions[before.kind, before.key])

    return await write_internal(node, changed, by=by, why=why, token=token)


def _signed_with(config: Config, name: str) -> ZoneKeys:
    zone = parent_zone.hosted_zone(config, name)
    keys = parent_zone.keys_in_use(config, zone)
    if keys is None:
        raise _refusal(name, Reason("signing_begins" if zone.dnssec else "not_signed"))
    return keys


def _refusal(name: str, reason: Reason) -> DocumentError:
    return DocumentError([Problem(f"{Zone.kind} {name}", "dnssec", reason)])
