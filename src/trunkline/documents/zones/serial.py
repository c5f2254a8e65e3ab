"""The serial of a zone, and how it is kept from decreasing: other name servers ignore lower ones (RFC 1982).

A serial follows from the documents, so that it is the same on all nodes. Where a change would lower it, a KeptSerial is
written together with the change.

A copy at another name server also has the answers of access domains, so it depends on more documents than the zone. Its
serial is the newest revision of all of them: a secondary server then sees every change, and the same serial always
means the same records.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from types import MappingProxyType

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key, differences
from trunkline.documents.dns_name import with_parents
from trunkline.documents.document import Document
from trunkline.documents.node_documents import KeptSerial, Promotion, SerialSkip, ZoneDeletion
from trunkline.documents.pool import Address, Pool
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone

SERIALS = 2**32


def is_newer(serial: int, present: int) -> bool:
    """Compares serials, which begin again after 4294967295 (RFC 1982)."""
    return 0 < (serial - present) % SERIALS < SERIALS // 2


def published_serial(config: Config, zone: Zone, copied: int = 0, offset: int = 0) -> int:
    """The serial that the zone is served with. `copied` is the newest revision that its copies at other name servers
    depend on; see `copied_revisions`. `offset` grows when the flattened addresses in these copies change."""
    revision = max(copied + config.serial_skip.skipped, _revision(config, zone))
    serial = _serial_at(zone, revision, config.kept_serials.get(zone.name))
    return (serial + offset) % SERIALS if zone.secondaries else serial


def _revision(config: Config, zone: Zone) -> int:
    """The newest revision of the zone and its keys, plus the skipped serials."""
    name = zone.name
    revisions = config.revisions
    revision = revisions[Zone.kind, name]
    if name in config.kept_serials:
        revision = max(revision, revisions[KeptSerial.kind, name])
    if zone.dnssec:
        revision = max(revision, revisions.get((ZoneKeys.kind, name), 0))
    return revision + config.serial_skip.skipped


def _serial_at(zone: Zone, revision: int, kept_serial: KeptSerial | None) -> int:
    """The serial of a zone at a revision. Without a SOA record, that is the revision itself.

    If other name servers keep copies, the revision is added to the zone's own serial: the answers of access domains are
    part of the copies, so that the serial has to increase with them. The same applies to dynamic updates (RFC 2136
    section 3.6).
    """
    soa_serial = zone.soa_serial
    if soa_serial is not None and _is_only_a_copy(zone):
        return soa_serial
    if kept_serial:
        return (kept_serial.serial + revision - kept_serial.after) % SERIALS
    if soa_serial is None:
        return revision % SERIALS
    return (soa_serial + revision) % SERIALS if _has_copies(zone) else soa_serial


def has_raised_serials(config: Config) -> bool:
    """Whether a zone would have another serial without the objects that keep serials from decreasing."""
    return any(
        published_serial(config, zone) != _serial_at(zone, config.revisions[Zone.kind, name], None)
        for name, zone in config.zones.items()
        if not zone.awaits_transfer and (config.serial_skip.skipped or name in config.kept_serials)
    )


def _is_only_a_copy(zone: Zone) -> bool:
    """Whether the zone is only transferred in. It then has its primary servers' serial, whatever it had before."""
    return bool(zone.primaries) and not zone.secondaries


def _has_copies(zone: Zone) -> bool:
    """Whether other servers may transfer the zone."""
    return bool(zone.secondaries or zone.updates)


@dataclass(frozen=True, slots=True)
class _UsedSerials:
    """The lowest and the highest serial of a zone that other servers may have.

    `is_reusable` says that no server could transfer the zone, so its serial may be used again.
    """

    lowest: int
    highest: int
    is_reusable: bool = False

    def precedes(self, serial: int) -> bool:
        """Whether the zone may have this serial next: a server with any of the used serials then transfers the zone."""
        if self.is_reusable and serial == self.highest:
            return True
        return is_newer(serial, self.lowest) and is_newer(serial, self.highest)


def kept_serials(before: Config, after: Config, *, is_written: bool = False) -> tuple[list[KeptSerial], list[Key]]:
    """What to write and to delete together with a change of zones, so that no serial decreases or is used again.

    `after` has the changed documents at the present revision. With `is_written`, the store has them already.
    """
    put: list[KeptSerial] = []
    deleted: list[Key] = []
    skipped = after.serial_skip.skipped
    for name in sorted({name for _, name in differences(before, after, (Zone.kind, KeptSerial.kind))}):
        used = _used_serials(before, name)
        if used is None:
            continue
        kept_serial = after.kept_serials.get(name)
        zone = after.zones.get(name)
        answered_zone = zone if zone and not zone.awaits_transfer else None
        if answered_zone:
            revision = after.revisions[Zone.kind, name] if is_written else after.revision + 1
            if used.precedes(_serial_at(answered_zone, revision + skipped, None)):
                if kept_serial:
                    deleted.append((KeptSerial.kind, name))
                continue
        step_back = 1 if used.is_reusable else 0
        serial = (used.highest - step_back) % SERIALS
        if answered_zone and not _is_only_a_copy(answered_zone):
            revision = max(revision, after.revisions.get((KeptSerial.kind, name), 0))
            next_serial = _serial_at(answered_zone, revision + skipped, kept_serial)
            is_needed = kept_serial is None or not used.precedes(next_serial)
        elif kept_serial:  # the zone continues from the kept serial once it has a serial of its own again
            is_needed = is_newer(serial, kept_serial.serial)
        else:
            is_needed = not _has_only_revisions(before.zones.get(name))
        if is_needed:
            put.append(KeptSerial(name=name, serial=serial, after=after.revision + skipped - step_back))
    return put, deleted


def _used_serials(config: Config, name: str) -> _UsedSerials | None:
    """The serials that a zone has used; None if the zone is new."""
    zone = config.zones.get(name)
    kept_serial = config.kept_serials.get(name)
    if zone is None or zone.awaits_transfer or (kept_serial and _is_only_a_copy(zone)):
        return _UsedSerials(kept_serial.serial, kept_serial.serial) if kept_serial else None
    follows_soa_record = _is_only_a_copy(zone) or not (kept_serial or _has_copies(zone))
    if zone.soa_serial is not None and follows_soa_record:
        return _UsedSerials(zone.soa_serial, zone.soa_serial, is_reusable=True)
    revision = _revision(config, zone)
    newest = config.revision + config.serial_skip.skipped if zone.secondaries else revision
    return _UsedSerials(_serial_at(zone, revision, kept_serial), _serial_at(zone, newest, kept_serial))


def _has_only_revisions(zone: Zone | None) -> bool:
    """Whether the zone's serial was only ever a revision. The next zone of that name then has a higher one anyway."""
    return zone is not None and zone.soa_serial is None and not _has_copies(zone)


def corrections(before: Config, after: Config) -> tuple[Sequence[Document], Sequence[Key]]:
    """What to write and to delete if, between two configs in the store, serials have decreased or may have been used
    for other records. Call it again after the result is written."""
    skip = _raised_skip(before, after)
    return ([skip], ()) if skip else kept_serials(before, after, is_written=True)


def _raised_skip(before: Config, after: Config) -> SerialSkip | None:
    """A higher skip if writes may have been lost and no node has taken this into account. That happens if a node of an
    older release was promoted, two nodes were promoted at the same time, or a shared store was restored."""
    key = Promotion.kind, "primary"
    known = before.serial_skip
    skip = after.serial_skip
    promotion = after.documents.get(key)
    may_lack_writes = after.revision < before.revision or promotion != before.documents.get(key)
    if not may_lack_writes or (skip.skipped, skip.term) > (known.skipped, known.term):
        return None
    highest = skip if skip.skipped > known.skipped else known
    return highest.raised(promotion.term if isinstance(promotion, Promotion) else 0)


def copied_revisions(
    config: Config, changed: Iterable[str] = (), before: Mapping[str, int] = MappingProxyType({})
) -> Mapping[str, int]:
    """For each zone with secondary servers, the newest revision of all documents that its copies depend on.

    `before` has these revisions before the last change, and `changed` has the access domains that the change affected.
    Only these access domains are read again, because there may be many thousands. Zones below a zone count too, because
    a new child zone takes over the access domains in it.
    """
    revisions = config.revisions
    newest_by_zone = {
        name: max(before.get(name, 0), revisions[Zone.kind, name], revisions.get((ZoneDeletion.kind, name), 0))
        for name, zone in config.zones.items()
        if zone.secondaries
    }
    if not newest_by_zone:
        return newest_by_zone

    @cache
    def pool_revision(name: str) -> int:
        addresses = [revisions[Address.kind, ref.address] for ref in config.pools[name].addresses]
        return max([revisions[Pool.kind, name], *addresses])

    are_zones_known = newest_by_zone.keys() <= before.keys()
    domain_keys = changed if are_zones_known else config.access_domains
    for key in domain_keys:
        domain = config.access_domains.get(key)
        if domain is None:
            continue
        for name in _copied_above(domain.name, newest_by_zone):
            pool_revisions = [pool_revision(ref.pool) for ref in domain.pools] if domain.enabled else []
            newest_by_zone[name] = max(newest_by_zone[name], revisions[AccessDomain.kind, key], *pool_revisions)
    for zone in config.zones:
        for name in _copied_above(zone, newest_by_zone):
            newest_by_zone[name] = max(newest_by_zone[name], revisions[Zone.kind, zone])
    return newest_by_zone


def have_same_zones(before: Config, after: Config) -> bool:
    """Whether all zones have the same records, keys and serials."""
    has_same_zones = (
        after.zones is before.zones
        and after.zone_keys is before.zone_keys
        and after.kept_serials is before.kept_serials
        and after.serial_skip == before.serial_skip
    )
    if not has_same_zones:
        return False
    if not any(zone.secondaries for zone in after.zones.values()):
        return True
    return (
        after.access_domains is before.access_domains
        and after.pools is before.pools
        and after.addresses is before.addresses
        and after.zone_deletions is before.zone_deletions
    )


def noted_deletions(after: Config, deleted: Iterable[Key]) -> list[ZoneDeletion]:
    """What to write together with these deletions, so that the serials of copied zones increase. `after` has the
    documents without those that are deleted."""
    names = [key if kind == Zone.kind else key.rpartition("/")[0] for kind, key in deleted if kind in _IN_ZONES]
    copied = {name for name, zone in after.zones.items() if zone.secondaries} if names else ()
    above = {zone for name in names for zone in _copied_above(name, copied)}
    return [ZoneDeletion(name=zone, after=after.revision) for zone in sorted(above)]


def _copied_above(name: str, copied: Collection[str]) -> list[str]:
    """The zones among `copied` that are at or above this name."""
    return [above for above in with_parents(name) if above in copied]


_IN_ZONES = (Zone.kind, AccessDomain.kind)
