"""When the keys of a zone may be announced, retired and deleted: not before caches have no older answers."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from types import MappingProxyType
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.field_problem import internal_error
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

LONGEST_CACHED = 604_800
"""Resolvers keep no answer for longer than a week, whatever its TTL."""

KEPT = 7 * 86_400.0
"""Seconds that keys are kept after signing ended. If it begins again, the DS record at the parent still fits."""


class Schedule(NamedTuple):
    """What is due now: zones that need a first key, documents to write, and zones whose keys are to be deleted.

    `next` is when more will be due, in seconds since the epoch; None: after a change of documents. `failures` has the
    zones in which an internal error occurred.
    """

    without_keys: tuple[str, ...]
    put: tuple[Document, ...]
    deleted: tuple[str, ...]
    next: float | None
    failures: Mapping[str, Reason] = MappingProxyType({})


def schedule(config: Config, now: float) -> Schedule:
    """What is due for all zones."""
    signed = {name: zone for name, zone in config.zones.items() if zone.dnssec}
    ttls = _steered_ttls(config) if any(not keys.newest.announced for keys in config.zone_keys.values()) else {}
    put: list[Document] = []
    deleted: list[str] = []
    later: list[float] = []
    failures = dict[str, Reason]()
    for name, keys in config.zone_keys.items():
        try:
            usable = _ds_from(keys, signed[name], config, ttls) if name in signed else now
            after = _updated(keys, usable, now) if name in signed else _ended(keys, now)
        except Exception as error:
            failures[name] = internal_error(error)
            continue
        if after is None:
            deleted.append(name)
            continue
        if after != keys:
            put.append(after)
        later += _times(after, usable)
    without_keys = tuple(name for name in signed if name not in config.zone_keys)
    next_due = min((at for at in later if at > now), default=None)
    return Schedule(without_keys, tuple(put), tuple(deleted), next_due, failures)


def ds_from(keys: ZoneKeys, zone: Zone, config: Config) -> float:
    """When the parent may have the DS record of the newest key, in seconds since the epoch: when caches have no answers
    without signatures, and no DNSKEY records without this key. Reads all access domains."""
    return _ds_from(keys, zone, config, _steered_ttls(config))


def longest_ttl(zone: Zone, config: Config) -> int:
    """The longest time in seconds that caches may keep a record of the zone. Reads all access domains."""
    return _longest_ttl(zone, _steered_ttls(config))


def dnskey_ttl(zone: Zone) -> int:
    """The TTL of the DNSKEY, CDS and CDNSKEY records."""
    return min(zone.ttl, LONGEST_CACHED)


def _ds_from(keys: ZoneKeys, zone: Zone, config: Config, steered_ttls: Mapping[str, int]) -> float:
    rollout = config.settings.rollout
    everywhere = keys.since + (rollout.wait if rollout.first else 0)
    return max(everywhere + _longest_ttl(zone, steered_ttls), keys.newest.made + dnskey_ttl(zone))


def _longest_ttl(zone: Zone, steered_ttls: Mapping[str, int]) -> int:
    own = (found.ttl for types in zone.contents.sets.values() for found in types.values())
    return min(max((zone.ttl, steered_ttls.get(zone.name, 0), *own)), LONGEST_CACHED)


def _steered_ttls(config: Config) -> Mapping[str, int]:
    """Zone → the longest TTL of its access domains."""
    found: dict[str, int] = {}
    for domain in config.access_domains.values():
        if zone := config.zone_of(domain.name):
            found[zone.name] = max(found.get(zone.name, 0), domain.ttl)
    return found


def _updated(keys: ZoneKeys, usable: float, now: float) -> ZoneKeys:
    """The keys of a signed zone. `usable` is when the parent may have the DS record of the newest one."""
    if keys.ended is not None:  # signing begins again
        again = tuple(key.model_copy(update={"announced": False}) for key in keys.keys)
        return keys.model_copy(update={"keys": again, "since": now, "ended": None})
    kept = tuple(key for key in keys.keys if key.ends is None or key.ends > now)
    if not keys.newest.announced and usable <= now:
        kept = (*kept[:-1], keys.newest.model_copy(update={"announced": True}))
    return keys.model_copy(update={"keys": kept}) if kept != keys.keys else keys


def _ended(keys: ZoneKeys, now: float) -> ZoneKeys | None:
    """The keys of a zone that is not signed any more; None when they are to be deleted."""
    if keys.ended is None:
        return keys.model_copy(update={"ended": now})
    return keys if keys.ended + KEPT > now else None


def _times(keys: ZoneKeys, usable: float) -> Iterator[float]:
    if keys.ended is not None:
        yield keys.ended + KEPT
    yield from (key.ends for key in keys.keys if key.ends is not None)
    if not keys.newest.announced:
        yield usable
