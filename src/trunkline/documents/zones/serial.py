"""Computes the SOA serial of a zone, and keeps it from decreasing, because secondaries ignore lower serials (RFC 1982).

The serial is computed from the documents, so that it is the same on all nodes. If a change would lower it, a KeptSerial
is written together with the change.

The copy of a zone that a secondary gets includes the answers of access domains, so it depends on more documents than
the zone's own. Its serial comes from the newest revision of all these documents. A secondary then sees every change,
and the same serial always means the same records.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import cache

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key, differences
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ActiveMember, KeptSerial, Promotion, SerialSkip, ZoneDeletion, list_name
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.values.dns_name import with_parents
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone

SERIALS = 2**32
"""The number of possible serials. Arithmetic on serials is modulo this number."""


def is_newer(serial: int, other: int) -> bool:
    """Whether `serial` is newer than `other`. Serials wrap around after 4294967295 (RFC 1982)."""
    return 0 < (serial - other) % SERIALS < SERIALS // 2


def published_serial(config: Config, zone: Zone, copied: int = 0, offset: int = 0) -> int:
    """The serial that the zone is served with.

    Other name servers may hold copies of the zone. `copied` is the newest revision of the documents that go into such a
    copy; see `copied_revisions`. `offset` grows when the flattened addresses in the copies change.
    """
    revision = max(copied + config.serial_skip.skipped, _revision(config, zone))
    serial = _serial_at(zone, revision, config.kept_serials.get(zone.name))
    return serial if _is_only_a_copy(zone) else (serial + offset) % SERIALS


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
    """The serial of a zone at a revision. If the zone has no SOA record, the serial is the revision itself.

    If the zone has secondaries, the revision is added to the serial of its SOA record: their copies include the answers
    of access domains, so the serial has to increase when those change. The same is done for a zone with dynamic updates
    (RFC 2136 section 3.6).
    """
    soa_serial = zone.soa_serial
    if soa_serial is not None and _is_only_a_copy(zone):
        return soa_serial
    if kept_serial:
        return (kept_serial.serial + revision - kept_serial.after) % SERIALS
    if soa_serial is None:
        return revision % SERIALS
    return (soa_serial + revision) % SERIALS if _has_copies(zone) else soa_serial


def _is_only_a_copy(zone: Zone) -> bool:
    """Whether the zone has primaries but no secondaries. It then always has the serial of its primaries."""
    return bool(zone.primaries) and not zone.secondaries


def _has_copies(zone: Zone) -> bool:
    """Whether other servers may transfer the zone."""
    return bool(zone.secondaries or zone.updates)


@dataclass(frozen=True, slots=True)
class _UsedSerials:
    """The lowest and the highest serial of a zone that other servers may have.

    `is_reusable` is True if no server was able to transfer the zone. The same serial may then be used again.
    """

    lowest: int
    highest: int
    is_reusable: bool = False

    def precedes(self, serial: int) -> bool:
        """Whether `serial` may come next: every server that has one of the used serials would see it as newer."""
        if self.is_reusable and serial == self.highest:
            return True
        return is_newer(serial, self.lowest) and is_newer(serial, self.highest)


def kept_serials(before: Config, after: Config, *, is_written: bool = False) -> tuple[list[KeptSerial], list[Key]]:
    """The KeptSerials to write and to delete along with a change of zones, so that no serial decreases or is reused.

    `after` has the changed documents, but still the revision before the change. If `is_written` is true, the store
    already has the change, and `after` has the revisions that the store assigned.
    """
    put: list[KeptSerial] = []
    deleted: list[Key] = []
    skipped = after.serial_skip.skipped
    changed_keys = differences(before, after, kinds=(Zone.kind, KeptSerial.kind))
    for name in sorted({name for _, name in changed_keys}):
        used_serials = _used_serials(before, name)
        if used_serials is None:
            continue
        kept_serial = after.kept_serials.get(name)
        zone = after.zones.get(name)
        answered_zone = zone if zone and not zone.awaits_transfer else None
        if answered_zone:
            revision = after.revisions[Zone.kind, name] if is_written else after.revision + 1
            plain_serial = _serial_at(answered_zone, revision + skipped, kept_serial=None)
            if used_serials.precedes(plain_serial):  # the zone needs no kept serial
                if kept_serial:
                    deleted.append((KeptSerial.kind, name))
                continue
        # If the highest serial may be reused, store that serial minus 1. The zone's next serial is then the highest.
        step_back = 1 if used_serials.is_reusable else 0
        serial = (used_serials.highest - step_back) % SERIALS
        if answered_zone and not _is_only_a_copy(answered_zone):
            revision = max(revision, after.revisions.get((KeptSerial.kind, name), 0))
            next_serial = _serial_at(answered_zone, revision + skipped, kept_serial)
            is_needed = kept_serial is None or not used_serials.precedes(next_serial)
        elif kept_serial:
            # The zone is deleted, awaits a transfer, or is only a copy. Later it may continue from the kept serial.
            is_needed = is_newer(serial, kept_serial.serial)
        else:
            is_needed = not _has_only_revisions(before.zones.get(name))
        if is_needed:
            base_revision = after.revision + skipped - step_back
            put.append(KeptSerial(name=name, serial=serial, after=base_revision))
    return put, deleted


def _used_serials(config: Config, name: str) -> _UsedSerials | None:
    """The serials that a zone has used; None if the zone is new."""
    zone = config.zones.get(name)
    kept_serial = config.kept_serials.get(name)
    if zone is None or zone.awaits_transfer or (kept_serial and _is_only_a_copy(zone)):
        return _UsedSerials(kept_serial.serial, kept_serial.serial) if kept_serial else None
    grows_with_revisions = kept_serial is not None or _has_copies(zone)
    follows_soa_record = _is_only_a_copy(zone) or not grows_with_revisions
    if zone.soa_serial is not None and follows_soa_record:
        return _UsedSerials(zone.soa_serial, zone.soa_serial, is_reusable=True)
    revision = _revision(config, zone)
    newest_revision = (config.revision + config.serial_skip.skipped) if zone.secondaries else revision
    return _UsedSerials(
        lowest=_serial_at(zone, revision, kept_serial), highest=_serial_at(zone, newest_revision, kept_serial)
    )


def _has_only_revisions(zone: Zone | None) -> bool:
    """Whether the zone's serial was always just a revision. A later zone of that name then has a higher serial."""
    return zone is not None and zone.soa_serial is None and not _has_copies(zone)


def corrections(before: Config, after: Config) -> tuple[Sequence[Document], Sequence[Key]]:
    """Corrects serials that decreased from `before` to `after`, or that may have been served with other contents.

    Returns the documents to write and the keys to delete. Call this function again after the result is written.
    """
    if skip := _raised_skip(before, after):
        return [skip], ()
    return kept_serials(before, after, is_written=True)


def _raised_skip(before: Config, after: Config) -> SerialSkip | None:
    """A larger SerialSkip if writes may have been lost and no node has increased the skip yet. That happens if a
    promotion lacks its skip, two nodes were promoted at the same time, or a shared store was restored."""
    key = Promotion.kind, "primary"
    old_skip = before.serial_skip
    new_skip = after.serial_skip
    promotion = after.documents.get(key)
    may_lack_writes = after.revision < before.revision or promotion != before.documents.get(key)
    is_already_raised = (new_skip.skipped, new_skip.term) > (old_skip.skipped, old_skip.term)
    if not may_lack_writes or is_already_raised:
        return None
    highest = new_skip if new_skip.skipped > old_skip.skipped else old_skip
    return highest.raised(promotion.term if isinstance(promotion, Promotion) else 0)


def copied_revisions(
    config: Config, changed: Iterable[str] = (), before: Mapping[str, int] = frozendict()
) -> Mapping[str, int]:
    """For each zone with secondary servers, the newest revision of all documents that its copies depend on.

    `before` is the result from before the last change, and `changed` has the keys of the access domains that the change
    affected. Only these access domains are read again, because there may be many thousands. The revisions of child
    zones count too, because a new child zone takes the access domains below it out of its parent.
    """
    revisions = config.revisions
    newest_by_zone = {
        name: max(before.get(name, 0), revisions[Zone.kind, name], revisions.get((ZoneDeletion.kind, name), 0))
        for name, zone in config.zones.items()
        if zone.secondaries
    }
    if not newest_by_zone:
        return newest_by_zone

    def active_revision(kind: str, key: str) -> int:
        active = config.active_members.get(list_name(kind, key))
        return revisions[ActiveMember.kind, active.name] if active and active.progress else 0

    @cache
    def pool_revision(name: str) -> int:
        members = [ref.address for ref in config.pools[name].addresses]
        of_members = [revisions.get((kind, member), 0) for member in members for kind in (Address.kind, Override.kind)]
        return max(revisions[Pool.kind, name], active_revision(Pool.kind, name), *of_members)

    are_zones_known = newest_by_zone.keys() <= before.keys()
    domain_keys = changed if are_zones_known else config.access_domains
    for key in domain_keys:
        domain = config.access_domains.get(key)
        if domain is None:
            continue
        for name in _enclosing_zones(domain.name, newest_by_zone):
            pool_revisions = [pool_revision(ref.pool) for ref in domain.pools] if domain.enabled else []
            own_revisions = revisions[AccessDomain.kind, key], active_revision(AccessDomain.kind, key)
            newest_by_zone[name] = max(newest_by_zone[name], *own_revisions, *pool_revisions)
    for zone in config.zones:
        for name in _enclosing_zones(zone, newest_by_zone):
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
        and after.overrides is before.overrides
        and after.active_members is before.active_members
        and after.zone_deletions is before.zone_deletions
    )


def noted_deletions(after: Config, deleted: Iterable[Key]) -> list[ZoneDeletion]:
    """What to write together with these deletions, so that the serials of copied zones increase. `after` is the config
    after the deletions."""
    deleted_names = []
    for kind, key in deleted:
        if kind in _KINDS_IN_ZONES:
            deleted_names.append(key if kind == Zone.kind else key.rpartition("/")[0])
    return _deletions_at(deleted_names, after) if deleted_names else []


def noted_ends_of_overrides(before: Config, after: Config) -> list[ZoneDeletion]:
    """What to write after overrides have ended, so that the serials of copied zones increase. An override also ends by
    itself or without the store, so its own write cannot have that."""
    if before.overrides is after.overrides or not any(zone.secondaries for zone in after.zones.values()):
        return []
    ended = [(Address.kind, name) for name in before.overrides if name not in after.overrides]
    keys = after.dependent_names(ended).get(AccessDomain.kind, ())
    deletions = _deletions_at([after.access_domains[key].name for key in keys], after)
    # If the newest write is such a note, another node has been faster.
    return [deletion for deletion in deletions if after.revisions.get((deletion.kind, deletion.key)) != after.revision]


def _deletions_at(names: Iterable[str], config: Config) -> list[ZoneDeletion]:
    zones_with_secondaries = {name for name, zone in config.zones.items() if zone.secondaries}
    affected_zones = {zone for name in names for zone in _enclosing_zones(name, zones_with_secondaries)}
    return [ZoneDeletion(name=zone, after=config.revision) for zone in sorted(affected_zones)]


def _enclosing_zones(name: str, zones: Collection[str]) -> list[str]:
    """The `zones` that are at or above this name."""
    return [ancestor for ancestor in with_parents(name) if ancestor in zones]


_KINDS_IN_ZONES = (Zone.kind, AccessDomain.kind)
