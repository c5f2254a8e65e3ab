"""When the keys of a zone may be announced, retired and deleted: only after older answers have expired from caches."""

from collections.abc import Iterator, Mapping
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
"""How long keys are kept after signing ends. If signing starts again during that time, the parent's DS record still
matches."""


MAX_MOVE_DAYS = 14
"""A move that takes longer is reported as a problem. With usual TTLs, all waits of a move take less than a week."""


class Schedule(NamedTuple):
    """The work on signing keys that is due now."""

    without_keys: tuple[str, ...]
    """The signed zones that need their first key."""
    put: tuple[Document, ...]
    """The documents to write."""
    deleted: tuple[str, ...]
    """The zones whose keys are to be deleted."""
    next: float | None
    """When more work will be due, in seconds since the epoch; None if only a change of documents can cause more."""
    failures: Mapping[str, Reason] = frozendict()
    """The internal errors that occurred, by zone."""
    overdue: tuple[str, ...] = ()
    """The zones whose move takes too long."""


def schedule(config: Config, now: float) -> Schedule:
    """What is due for all zones."""
    signed_zones = {name: zone for name, zone in config.zones.items() if zone.dnssec}
    has_unannounced_key = any(not keys.newest.announced for keys in config.zone_keys.values())
    ttls = _steered_ttls(config) if has_unannounced_key else {}
    put: list[Document] = []
    deleted: list[str] = []
    due_times: list[float] = []
    failures: dict[str, Reason] = {}
    overdue: list[str] = []
    for name, keys in config.zone_keys.items():
        try:
            new_keys: ZoneKeys | None
            if name in signed_zones:
                ds_time = _ds_from(keys, signed_zones[name], config, ttls)
                new_keys = _keys_while_signed(_with_move(keys, signed_zones[name], now), ds_time, now)
            else:
                ds_time = now
                new_keys = _keys_after_signing(_with_move(keys, zone=None, now=now), now)
        except Exception as error:
            failures[name] = internal_error(error)
            continue
        if new_keys is None:
            deleted.append(name)
            continue
        if new_keys != keys:
            put.append(new_keys)
        due_times += _due_times(new_keys, ds_time)
        if new_keys.move and _move_deadline(new_keys.move) <= now:
            overdue.append(name)
    without_keys = tuple(name for name in signed_zones if name not in config.zone_keys)
    next_due = min((at for at in due_times if at > now), default=None)
    return Schedule(without_keys, tuple(put), tuple(deleted), next_due, failures, tuple(sorted(overdue)))


def ds_from(keys: ZoneKeys, zone: Zone, config: Config) -> float:
    """The earliest time at which the parent may publish the DS record of the newest key, in seconds since the epoch.

    By then, caches have no unsigned answers, and no DNSKEY set without this key. This reads all access domains.
    """
    return _ds_from(keys, zone, config, _steered_ttls(config))


def longest_ttl(zone: Zone, config: Config) -> int:
    """The longest time in seconds that caches may keep a record of the zone. Reads all access domains."""
    return _longest_ttl(zone, _steered_ttls(config))


def dnskey_ttl(zone: Zone) -> int:
    """The TTL of the DNSKEY, CDS and CDNSKEY records."""
    return min(zone.ttl, MAX_CACHE_SECONDS)


def rollout_seconds(config: Config) -> float:
    """For how many seconds a staged rollout may delay a change at some nodes."""
    rollout = config.settings.rollout
    return rollout.wait if rollout.first else 0


def _ds_from(keys: ZoneKeys, zone: Zone, config: Config, steered_ttls: Mapping[str, int]) -> float:
    signed_at_all_nodes = keys.since + rollout_seconds(config)
    unsigned_answers_expire = signed_at_all_nodes + _longest_ttl(zone, steered_ttls)
    old_dnskey_sets_expire = keys.newest.made + dnskey_ttl(zone)
    return max(unsigned_answers_expire, old_dnskey_sets_expire)


def _longest_ttl(zone: Zone, steered_ttls: Mapping[str, int]) -> int:
    record_ttls = (record_set.ttl for types in zone.contents.sets.values() for record_set in types.values())
    longest = max((zone.ttl, steered_ttls.get(zone.name, 0), *record_ttls))
    return min(longest, MAX_CACHE_SECONDS)


def _steered_ttls(config: Config) -> Mapping[str, int]:
    """Zone → the longest TTL of its access domains."""
    ttls: dict[str, int] = {}
    for domain in config.access_domains.values():
        if zone := config.zone_of(domain.name):
            ttls[zone.name] = max(ttls.get(zone.name, 0), domain.ttl)
    return ttls


def _with_move(keys: ZoneKeys, zone: Zone | None, now: float) -> ZoneKeys:
    """The keys with the progress of the zone's move, or without any progress if the zone is not moving."""
    progress = progress_of(zone.move, keys.move, now) if zone and zone.move else None
    return keys if progress == keys.move else keys.model_copy(update={"move": progress})


def _move_deadline(progress: MoveProgress) -> float:
    return progress.began + MAX_MOVE_DAYS * 86_400


def _keys_while_signed(keys: ZoneKeys, ds_time: float, now: float) -> ZoneKeys:
    """The keys of a signed zone as they should be now: expired keys are removed, and from `ds_time` on the newest key
    is announced."""
    if keys.ended is not None:  # signing begins again
        unannounced = tuple(key.model_copy(update={"announced": False}) for key in keys.keys)
        return keys.model_copy(update={"keys": unannounced, "since": now, "ended": None})
    remaining = tuple(key for key in keys.keys if key.ends is None or key.ends > now)
    if not keys.newest.announced and ds_time <= now:
        remaining = (*remaining[:-1], keys.newest.model_copy(update={"announced": True}))
    return keys.model_copy(update={"keys": remaining}) if remaining != keys.keys else keys


def _keys_after_signing(keys: ZoneKeys, now: float) -> ZoneKeys | None:
    """The keys of a zone that is no longer signed, with the time when signing ended; None once they are to be
    deleted."""
    if keys.ended is None:
        return keys.model_copy(update={"ended": now})
    return keys if keys.ended + KEY_RETENTION_SECONDS > now else None


def _due_times(keys: ZoneKeys, ds_time: float) -> Iterator[float]:
    """The times at which something becomes due for these keys."""
    if keys.ended is not None:
        yield keys.ended + KEY_RETENTION_SECONDS
    yield from (key.ends for key in keys.keys if key.ends is not None)
    if keys.move:
        yield _move_deadline(keys.move)
    if not keys.newest.announced:
        yield ds_time
