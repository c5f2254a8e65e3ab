"""The serial of a zone, and how it is kept from decreasing: other name servers ignore lower ones (RFC 1982).

A serial follows from the documents, so that all nodes have the same. Where a change would lower it, a KeptSerial is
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


def published_serial(config: Config, zone: Zone, copied: int = 0) -> int:
    """The serial that is answered. `copied` is the newest revision that its copies at other name servers depend on, see
    `copied_revisions`."""
    return _serial_at(
        zone, max(copied + config.serial_skip.skipped, _revision(config, zone)), config.kept_serials.get(zone.name)
    )


def _revision(config: Config, zone: Zone) -> int:
    """The newest revision of the zone, with the skipped ones. There may be very many zones."""
    name = zone.name
    revisions = config.revisions
    revision = revisions[Zone.kind, name]
    if name in config.kept_serials:
        revision = max(revision, revisions[KeptSerial.kind, name])
    if zone.dnssec:
        revision = max(revision, revisions.get((ZoneKeys.kind, name), 0))
    return revision + config.serial_skip.skipped


def _serial_at(zone: Zone, revision: int, kept: KeptSerial | None) -> int:
    """A zone without a SOA record has the revision as serial.

    If other name servers keep copies, the revision is added to the zone's own serial: the answers of access domains are
    part of the copies, so that the serial has to increase with them. The same applies to dynamic updates (RFC 2136
    section 3.6).
    """
    own = zone.soa_serial
    if own is not None and _is_only_a_copy(zone):
        return own
    if kept:
        return (kept.serial + revision - kept.after) % SERIALS
    if own is None:
        return revision % SERIALS
    return (own + revision) % SERIALS if _has_copies(zone) else own


def has_raised_serials(config: Config) -> bool:
    """Whether a zone would have another serial without the objects that keep serials from decreasing."""
    return any(
        published_serial(config, zone) != _serial_at(zone, config.revisions[Zone.kind, name], None)
        for name, zone in config.zones.items()
        if not zone.awaits_transfer and (config.serial_skip.skipped or name in config.kept_serials)
    )


def _is_only_a_copy(zone: Zone) -> bool:
    """Whether it has the serial of its primary servers, whatever it had before."""
    return bool(zone.primaries) and not zone.secondaries


def _has_copies(zone: Zone) -> bool:
    """Whether others may transfer it."""
    return bool(zone.secondaries or zone.updates)


@dataclass(frozen=True, slots=True)
class _Last:
    """The lowest and the highest serial that others may have of a zone. `is_free`: nobody could transfer the zone, so
    the same one may be used again."""

    lowest: int
    highest: int
    is_free: bool = False

    def precedes(self, serial: int) -> bool:
        """Whether the zone may have this serial next: servers that have any of these then transfer it."""
        if self.is_free and serial == self.highest:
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
        last = _last_serials(before, name)
        kept = after.kept_serials.get(name)
        zone = after.zones.get(name)
        if last is None:
            continue
        is_answered = zone is not None and not zone.awaits_transfer
        if zone and is_answered:
            revision = after.revisions[Zone.kind, name] if is_written else after.revision + 1
            if last.precedes(_serial_at(zone, revision + skipped, None)):
                deleted += [(KeptSerial.kind, name)] if kept else []
                continue
        serial = (last.highest - last.is_free) % SERIALS
        if zone and is_answered and not _is_only_a_copy(zone):
            revision = max(revision, after.revisions.get((KeptSerial.kind, name), 0))
            is_needed = kept is None or not last.precedes(_serial_at(zone, revision + skipped, kept))
        else:  # it continues when the zone has a serial of its own again
            is_needed = is_newer(serial, kept.serial) if kept else not _has_only_revisions(before.zones.get(name))
        if is_needed:
            put.append(KeptSerial(name=name, serial=serial, after=after.revision + skipped - last.is_free))
    return put, deleted


def _last_serials(config: Config, name: str) -> _Last | None:
    """None if the zone is new."""
    zone = config.zones.get(name)
    kept = config.kept_serials.get(name)
    if zone is None or zone.awaits_transfer or (kept and _is_only_a_copy(zone)):
        return _Last(kept.serial, kept.serial) if kept else None
    own = zone.soa_serial
    if own is not None and (_is_only_a_copy(zone) or not (kept or _has_copies(zone))):
        return _Last(own, own, is_free=True)
    revision = _revision(config, zone)
    newest = config.revision + config.serial_skip.skipped if zone.secondaries else revision
    return _Last(_serial_at(zone, revision, kept), _serial_at(zone, newest, kept))


def _has_only_revisions(zone: Zone | None) -> bool:
    """Whether the next zone of that name has a higher serial in any case."""
    return zone is not None and zone.soa_serial is None and not _has_copies(zone)


def corrections(before: Config, after: Config) -> tuple[Sequence[Document], Sequence[Key]]:
    """What to write and to delete because serials have decreased between two configs in the store, or may have been
    used for other records. Repeat it with the result."""
    skip = _raised_skip(before, after)
    return ([skip], ()) if skip else kept_serials(before, after, is_written=True)


def _raised_skip(before: Config, after: Config) -> SerialSkip | None:
    """If writes may have been lost and no node has taken this into account: one of an older release was promoted, or
    two nodes at the same time, or a shared store was restored."""
    key = Promotion.kind, "primary"
    known = before.serial_skip
    skip = after.serial_skip
    promotion = after.documents.get(key)
    may_lack_writes = after.revision < before.revision or promotion != before.documents.get(key)
    if not may_lack_writes or (skip.skipped, skip.term) > (known.skipped, known.term):
        return None
    return max(known, skip, key=lambda one: one.skipped).raised(
        promotion.term if isinstance(promotion, Promotion) else 0
    )


def copied_revisions(
    config: Config, changed: Iterable[str] = (), before: Mapping[str, int] = MappingProxyType({})
) -> Mapping[str, int]:
    """For each zone with secondary servers, the newest revision of all documents that its copies depend on.

    `before` has these revisions before the last change, and `changed` the access domains that it affected: only these
    are read again, because there may be many thousands. Zones below a zone count too: a new one takes over the access
    domains in it.
    """
    revisions = config.revisions
    found = {
        name: max(before.get(name, 0), revisions[Zone.kind, name], revisions.get((ZoneDeletion.kind, name), 0))
        for name, zone in config.zones.items()
        if zone.secondaries
    }
    if not found:
        return found

    @cache
    def of_pool(name: str) -> int:
        addresses = [revisions[Address.kind, ref.address] for ref in config.pools[name].addresses]
        return max([revisions[Pool.kind, name], *addresses])

    for key in changed if found.keys() <= before.keys() else config.access_domains:
        domain = config.access_domains.get(key)
        if domain and (above := _copied_above(domain.name, found)):
            pools = (of_pool(ref.pool) for ref in domain.pools if domain.enabled)
            newest = max([revisions[AccessDomain.kind, key], *pools])
            found.update({name: newest for name in above if newest > found[name]})
    for zone in config.zones:
        found.update({name: max(found[name], revisions[Zone.kind, zone]) for name in _copied_above(zone, found)})
    return found


def have_same_zones(before: Config, after: Config) -> bool:
    """Whether all zones have the same records, keys and serials."""
    same = (
        after.zones is before.zones,
        after.zone_keys is before.zone_keys,
        after.kept_serials is before.kept_serials,
        after.serial_skip == before.serial_skip,
    )
    if not all(same):
        return False
    is_copied = any(zone.secondaries for zone in after.zones.values())
    return not is_copied or all(
        (
            after.access_domains is before.access_domains,
            after.pools is before.pools,
            after.addresses is before.addresses,
            after.zone_deletions is before.zone_deletions,
        )
    )


def noted_deletions(after: Config, deleted: Iterable[Key]) -> list[ZoneDeletion]:
    """What to write together with these deletions, so that the serials of copied zones increase. `after` has the
    documents without those that are deleted."""
    names = [key if kind == Zone.kind else key.rpartition("/")[0] for kind, key in deleted if kind in _IN_ZONES]
    copied = {name for name, zone in after.zones.items() if zone.secondaries} if names else ()
    above = {zone for name in names for zone in _copied_above(name, copied)}
    return [ZoneDeletion(name=zone, after=after.revision) for zone in sorted(above)]


def _copied_above(name: str, copied: Collection[str]) -> list[str]:
    return [above for above in with_parents(name) if above in copied]


_IN_ZONES = (Zone.kind, AccessDomain.kind)
