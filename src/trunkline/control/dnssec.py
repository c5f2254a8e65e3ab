"""Operations on signed zones: their status, the check of the parent's DS records, and key rolls."""

import time
from dataclasses import replace
from typing import NamedTuple

import dns.rdataset

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.delegation import parent_zone
from trunkline.control.delegation.check import delegated_elsewhere
from trunkline.control.delegation.moves.check import check_move
from trunkline.control.dns_client import Lookup
from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.move_rules import other_keys
from trunkline.documents.zones.public_key import ds_text
from trunkline.documents.zones.signing_schedule import ds_from, longest_ttl
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.node.loops.signing_keys import new_key
from trunkline.reasons.reason import Reason
from trunkline.results.diagnostics import ParentDs
from trunkline.results.security import KeyStatus, MoveStatus, OtherKey, ZoneSigningStatus
from trunkline.runtime.threads import off_loop


class Retirement(NamedTuple):
    """The scheduled deletion of a zone's old key."""

    change: ConfigChange | None
    """The change that stores the schedule; None if the key is already retired."""
    ends: float
    """When the key is deleted, in seconds since the epoch."""


def signing_status(config: Config, name: str) -> ZoneSigningStatus:
    """The keys of a zone and the next step. Raises NotFound."""
    zone = parent_zone.hosted_zone(config, name)
    keys = parent_zone.keys_in_use(config, zone)
    next_step = parent_zone.signing_step(zone, keys, config, time.time())
    if keys is None:
        return ZoneSigningStatus(
            name, signed=False, since=None, ds_from=None, keys=(), because=str(next_step), reason=next_step
        )
    origin = text_to_wire(name)
    key_statuses = tuple(
        KeyStatus(key.tag, key.made, ds_text(key.ds(origin) or b""), key.dnskey_text, key.ends) for key in keys.keys
    )
    ds_allowed_from = ds_from(keys, zone, config)
    move = _move_status(zone, keys)
    return ZoneSigningStatus(name, True, keys.since, ds_allowed_from, key_statuses, str(next_step), next_step, move)


def _move_status(zone: Zone, keys: ZoneKeys) -> MoveStatus | None:
    if zone.move is None:
        return None
    published = tuple(OtherKey(key.tag, key.text) for key in other_keys(zone, keys))
    return MoveStatus(zone.move.direction, zone.move.nameservers, published, keys.move.began if keys.move else None)


async def check_parent(config: Config, zone: Zone, lookup: Lookup) -> ParentDs:
    """The DS records at the parent, and the next step. For a moving zone, this is the full check of the move, but its
    progress is not stored."""
    if zone.move:
        checked = await check_move(config, zone, lookup, stores=False)
        return checked.result
    result = await parent_zone.check_parent_ds(config, zone, lookup)
    has_foreign_ds = result.ds and not result.in_order
    if has_foreign_ds and (nameservers := await delegated_elsewhere(zone, lookup)):
        # Another provider still serves and signs the zone, so the next step is a move, not a new DS record.
        step = Reason("move_begin", names=nameservers)
        reason = Reason("parent_ds_of_other_servers")
        return replace(result, because=str(reason), reason=reason, next=str(step), next_reason=step)
    return result


def roll_key(name: str) -> ConfigChange:
    """Adds a new key, so that the zone is signed with both the old and the new key.

    The change is refused with NotFound, or with DocumentError if the zone is not signed, still has an old key, or is
    moving.
    """

    def derive(current_config: Config) -> Draft:
        keys = _require_keys(current_config, name)
        if current_config.zones[name].move:
            raise _refusal(name, Reason("roll_during_move", name=name))
        oldest = keys.keys[0]
        if len(keys.keys) > 1 and oldest.ends:
            raise _refusal(name, Reason("key_ends", tag=oldest.tag, at=oldest.ends))
        if len(keys.keys) > 1:
            raise _refusal(name, Reason("two_keys", name=name))
        key = new_key(time.time(), others=keys.keys)
        return Draft(put=[keys.rolled(key)])

    return ConfigChange(derive)


async def retire_old_key(config: Config, zone: Zone, lookup: Lookup) -> Retirement:
    """Schedules the deletion of the old key for the time when no cache needs it any more. By then the old DS record has
    expired from caches, and so have the records that only the old key signed (RFC 7583 sections 3.2.2 and 3.3.1).

    Queries every server of the parent zone. Raises DocumentError if no server answers, or if any server still has the
    old DS record or lacks the new one.
    """
    name = zone.name
    keys = _require_keys(config, name)
    if len(keys.keys) == 1:
        raise _refusal(name, Reason("one_key", name=name))
    oldest_key = keys.keys[0]
    if oldest_key.ends:
        return Retirement(change=None, ends=oldest_key.ends)
    ds_sets = await parent_zone.parent_ds(name, lookup)
    if isinstance(ds_sets, Reason):
        raise _refusal(name, ds_sets)
    for ds_set in ds_sets:
        _require_new_ds_only(name, keys, ds_set)
    zone_ttl = await off_loop(lambda: longest_ttl(zone, config), len(config.access_domains))
    ds_ttl = max((ds_set.ttl for ds_set in ds_sets if ds_set), default=parent_zone.DEFAULT_DS_TTL)
    ends = time.time() + max(zone_ttl, ds_ttl)

    def derive(current_config: Config) -> Draft:
        current_keys = _require_keys(current_config, name)
        if current_keys.keys != keys.keys:
            raise _refusal(name, Reason("keys_changed"))
        return Draft(put=[current_keys.retired(ends)])

    return Retirement(ConfigChange(derive), ends)


def _require_new_ds_only(name: str, keys: ZoneKeys, ds_set: dns.rdataset.Rdataset) -> None:
    """Refuses if a server of the parent has a DS record of an old key, or has DS records but none of the new key."""
    for old_key in keys.keys[:-1]:
        if parent_zone.has_ds_of(ds_set, keys, old_key):
            raise _refusal(name, Reason("old_ds_needed", old=old_key.tag, new=keys.newest.tag))
    if ds_set and not parent_zone.has_ds_of(ds_set, keys, keys.newest):
        raise _refusal(name, Reason("parent_with_other_ds", name=name))


def _require_keys(config: Config, name: str) -> ZoneKeys:
    """The keys that sign the zone. Raises DocumentError if it has none."""
    zone = parent_zone.hosted_zone(config, name)
    keys = parent_zone.keys_in_use(config, zone)
    if keys is None:
        raise _refusal(name, Reason("signing_begins" if zone.dnssec else "not_signed"))
    return keys


def _refusal(name: str, reason: Reason) -> DocumentError:
    return DocumentError([Problem(f"{Zone.kind} {name}", "dnssec", reason)])
