"""When the keys of a zone may be announced, retired and deleted: only after older answers have expired from caches."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from types import MappingProxyType
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.field_problem import internal_error
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.move import MoveProgress, progress_of
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

MAX_CACHE_SECONDS = 604_800
"""Resolvers keep no answer for longer than a week, whatever its TTL."""

KEY_RETENTION_SECONDS = 7 * 86_400.0
"""Seconds that keys are kept after signing ended. If signing begins again, the DS record at the parent still fits."""


MAX_MOVE_DAYS = 14
"""A move that takes longer is a problem. With the usual TTLs its waits take less than a week."""


class Schedule(NamedTuple):
    """What is due now: zones that need a first key, documents to write, and zones whose keys are to be deleted.

    `next` is when more will be due, in seconds since the epoch; None if only a change of documents can make more due.
    `failures` has the zones in which an internal error occurred, and `overdue` those whose move takes too long.
    """

    without_keys: tuple[str, ...]
    put: tuple[Document, ...]
    deleted: tuple[str, ...]
    next: float | None
    failures: Mapping[str, Reason] = MappingProxyType({})
    overdue: tuple[str, ...] = ()


def schedule(config: Config, now: float) -> Schedule:
    """What is due for all zones."""
    signed = {name: zone for name, zone in config.zones.items() if zone.dnssec}
    has_unannounced_key = any(not keys.newest.announced for keys in config.zone_keys.values())
    ttls = _steered_ttls(config) if has_unannounced_key else {}
    put: list[Document] = []
    deleted: list[str] = []
    later: list[float] = []
    failures: dict[str, Reason] = {}
    overdue: list[str] = []
    for name, keys in config.zone_keys.items():
        try:
            after: ZoneKeys | None
            if name in signed:
                ds_time = _ds_from(keys, signed[name], config, ttls)
                after = _updated(_with_move(keys, signed[name], now), ds_time, now)
            else:
                ds_time = now
                after = _ended(_with_move(keys, None, now), now)
        except Exception as error:
            failures[name] = internal_error(error)
            continue
        if after is None:
            deleted.append(name)
            continue
        if after != keys:
            put.append(after)
        later += _times(after, ds_time)
        if after.move and _move_deadline(after.move) <= now:
            overdue.append(name)
    without_keys = tuple(name for name in signed if name not in config.zone_keys)
    next_due = min((at for at in later if at > now), default=None)
    return Schedule(without_keys, tuple(put), tuple(deleted), next_due, failures, tuple(sorted(overdue)))


def ds_from(keys: ZoneKeys, zone: Zone, config: Config) -> float:
    """The time from which the parent may have the DS record of the newest key, in seconds since the epoch. By then,
    caches have no unsigned answers, and no DNSKEY records without this key. Reads all access domains."""
    return _ds_from(keys, zone, config, _steered_ttls(config))


def longest_ttl(zone: Zone, config: Config) -> int:
    """The longest time in seconds that caches may keep a record of the zone. Reads all access domains."""
    return _longest_ttl(zone, _steered_ttls(config))


def dnskey_ttl(zone: Zone) -> int:
    """The TTL of the DNSKEY, CDS and CDNSKEY records."""
    return min(zone.ttl, MAX_CACHE_SECONDS)


def rollout_seconds(config: Config) -> float:
    """How long a staged rollout keeps a change from some nodes."""
    rollout = config.settings.rollout
    return rollout.wait if rollout.first else 0


def _ds_from(keys: ZoneKeys, zone: Zone, config: Config, steered_ttls: Mapping[str, int]) -> float:
    signed_at_all_nodes = keys.since + rollout_seconds(config)
    return max(signed_at_all_nodes + _longest_ttl(zone, steered_ttls), keys.newest.made + dnskey_ttl(zone))


def _longest_ttl(zone: Zone, steered_ttls: Mapping[str, int]) -> int:
    record_ttls = (record_set.ttl for types in zone.contents.sets.values() for record_set in types.values())
    return min(max((zone.ttl, steered_ttls.get(zone.name, 0), *record_ttls)), MAX_CACHE_SECONDS)


def _steered_ttls(config: Config) -> Mapping[str, int]:
    """Zone → the longest TTL of its access domains."""
    ttls: dict[str, int] = {}
    for domain in config.access_domains.values():
        if zone := config.zone_of(domain.name):
            ttls[zone.name] = max(ttls.get(zone.name, 0), domain.ttl)
    return ttls


def _with_move(keys: ZoneKeys, zone: Zone | None, now: float) -> ZoneKeys:
    """The keys with the progress of a move for as long as the zone has one."""
    progress = progress_of(zone.move, keys.move, now) if zone and zone.move else None
    return keys if progress == keys.move else keys.model_copy(update={"move": progress})


def _move_deadline(progress: MoveProgress) -> float:
    return progress.began + MAX_MOVE_DAYS * 86_400


def _updated(keys: ZoneKeys, ds_time: float, now: float) -> ZoneKeys:
    """The keys of a signed zone. `ds_time` is when the parent may have the DS record of the newest key."""
    if keys.ended is not None:  # signing begins again
        unannounced = tuple(key.model_copy(update={"announced": False}) for key in keys.keys)
        return keys.model_copy(update={"keys": unannounced, "since": now, "ended": None})
    remaining = tuple(key for key in keys.keys if key.ends is None or key.ends > now)
    if not keys.newest.announced and ds_time <= now:
        remaining = (*remaining[:-1], keys.newest.model_copy(update={"announced": True}))
    return keys.model_copy(update={"keys": remaining}) if remaining != keys.keys else keys


def _ended(keys: ZoneKeys, now: float) -> ZoneKeys | None:
    """The keys of a zone that is not signed any more; None when they are to be deleted."""
    if keys.ended is None:
        return keys.model_copy(update={"ended": now})
    return keys if keys.ended + KEY_RETENTION_SECONDS > now else None


def _times(keys: ZoneKeys, ds_time: float) -> Iterator[float]:
    """The times at which something becomes due for these keys."""
    if keys.ended is not None:
        yield keys.ended + KEY_RETENTION_SECONDS
    yield from (key.ends for key in keys.keys if key.ends is not None)
    if keys.move:
        yield _move_deadline(keys.move)
    if not keys.newest.announced:
        yield ds_time
