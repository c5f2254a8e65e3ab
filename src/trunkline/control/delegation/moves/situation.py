"""What the answers of all servers mean for a move: where the zone is delegated, and which records are missing."""

from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass
from functools import cached_property

from trunkline.control.delegation.moves.observation import Observation, ParentServer, ZoneServer, node_names
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.move import Move
from trunkline.documents.zones.move_rules import other_keys
from trunkline.documents.zones.public_key import DIGESTS, ENTRY_POINT, SHA256, PublicKey, digest_type_of
from trunkline.documents.zones.zone import Zone


@dataclass(frozen=True)
class Situation:
    """A moving zone with its keys, and what its servers have answered.

    A move has two *sides*: trunkline's nodes, and the other provider. The *target* is the side that the zone moves to.
    """

    zone: Zone
    move: Move
    keys: ZoneKeys
    observed: Observation

    @property
    def is_inward(self) -> bool:
        return self.move.direction == "in"

    @property
    def own_key(self) -> PublicKey:
        """The zone's newest key. It is given to the other provider and to the parent, and it signs every record, even
        during a key roll."""
        return self.keys.newest.public_key

    @cached_property
    def own_keys(self) -> frozenset[PublicKey]:
        return frozenset(key.public_key for key in self.keys.keys)

    @cached_property
    def published_keys(self) -> frozenset[PublicKey]:
        """The other provider's keys that the nodes publish."""
        return frozenset(other_keys(self.zone, self.keys))

    @cached_property
    def provider_keys(self) -> frozenset[PublicKey]:
        """The keys that the other provider's servers publish, except for the zone's own."""
        return frozenset(key for server in self.observed.provider.answering for key in server.keys) - self.own_keys

    @property
    def target_nameservers(self) -> Sequence[str]:
        return node_names(self.zone, self.move) if self.is_inward else self.move.nameservers

    # The delegation

    @property
    def has_begun(self) -> bool:
        """Whether the change of the delegation has begun: a server of the parent lists a name server of the target."""
        return any(map(self._targets_at, self.observed.parents))

    @property
    def is_delegated(self) -> bool:
        """Whether every server of the parent lists only name servers of the target."""
        parents = self.observed.parents
        return all(parent.nameservers and parent.nameservers == self._targets_at(parent) for parent in parents)

    def _targets_at(self, parent: ParentServer) -> frozenset[str]:
        return self._nodes_at(parent) if self.is_inward else parent.of_provider

    def _nodes_at(self, parent: ParentServer) -> frozenset[str]:
        """The trunkline nodes among the name servers that this parent server lists.

        In a move out, every name server that is not the other provider's counts as a node, because the zone's own NS
        records may no longer list the nodes.
        """
        other_servers = parent.nameservers - parent.of_provider
        return other_servers.intersection(self.target_nameservers) if self.is_inward else other_servers

    # The DNSKEY records

    @cached_property
    def unpublished_keys(self) -> list[PublicKey]:
        """The other provider's keys that the nodes do not publish, although these keys sign records or soon may."""
        signing_keys = {*server.signing_keys for server in self.observed.provider.answering}
        # A key without the entry point flag is a zone signing key. If it does not sign yet, it may soon do so.
        needed_keys = {key for key in self.provider_keys if key in signing_keys or not key.flags & ENTRY_POINT}
        return sorted(needed_keys - self.published_keys)

    @cached_property
    def servers_without_own_key(self) -> tuple[str, ...]:
        """The other provider's name servers that do not publish the zone's own key."""
        return names_of([server for server in self.observed.provider.answering if self.own_key not in server.keys])

    # The DS records

    @cached_property
    def ds_records(self) -> frozenset[bytes]:
        """The DS records that any server of the parent has. If there are none, resolvers do not validate the zone."""
        return frozenset(ds for parent in self.observed.parents for ds in parent.ds)

    def is_own(self, ds: bytes) -> bool:
        """Whether a DS record belongs to one of the zone's own keys."""
        return self.fits(ds, self.own_keys)

    def fits(self, ds: bytes, keys: Collection[PublicKey]) -> bool:
        """Whether a DS record belongs to one of these keys."""
        origin = text_to_wire(self.zone.name)
        return any(key.matches(origin, ds) for key in keys)

    def missing_ds(self, *, of_nodes: bool, of_provider: bool) -> list[bytes]:
        """The DS records that have to be added at the parent for the nodes, for the other provider, or for both.

        They use the strongest digest type that the parent has, and at least SHA-256, because resolvers may ignore
        records with weaker digests (RFC 4509 section 3).
        """
        digest_type = max(SHA256, _strongest_digest(self.ds_records))
        # Every server of the parent needs a DS record for at least one key of each of these sets.
        key_sets = [frozenset({self.own_key})] if of_nodes else []
        if of_provider:
            key_sets += [server.entry_keys for server in self.observed.provider.answering if server.entry_keys]
        origin = text_to_wire(self.zone.name)
        missing = set()
        for keys in key_sets:
            candidates = {key.ds(origin, digest_type) or b"" for key in keys}
            if any(candidates.isdisjoint(parent.ds) for parent in self.observed.parents):
                preferred = max(keys, key=self._suitability_for_ds)
                missing.add(preferred.ds(origin, digest_type) or b"")
        return sorted(missing)

    def _suitability_for_ds(self, key: PublicKey) -> tuple[bool, int, PublicKey]:
        """A sort key that prefers a key with a DS record of any digest type, and then one with the entry point flag."""
        has_ds = any(self.fits(ds, [key]) for ds in self.ds_records)
        return has_ds, key.flags & ENTRY_POINT, key

    @property
    def are_nodes_rejected(self) -> bool:
        """Whether the parent delegates to the nodes, but its DS records make resolvers reject the nodes' answers."""
        return any(self._nodes_at(parent) and self._rejects(parent, self.own_keys) for parent in self.observed.parents)

    @property
    def is_provider_rejected(self) -> bool:
        """Whether the parent delegates to the other provider, but its DS records make resolvers reject the provider's
        answers."""
        servers = self.observed.provider.answering
        parents = [parent for parent in self.observed.parents if parent.of_provider]
        return any(self._rejects(parent, server.entry_keys) for parent in parents for server in servers)

    def _rejects(self, parent: ParentServer, entry_keys: Collection[PublicKey]) -> bool:
        """Whether this parent server has DS records, but none of those with the strongest digest type fits one of
        these keys."""
        strongest = _strongest_digest(parent.ds)
        strongest_ds = [ds for ds in parent.ds if digest_type_of(ds) == strongest]
        return bool(strongest_ds) and not any(self.fits(ds, entry_keys) for ds in strongest_ds)

    def servers_dropping_own_ds(self) -> Iterator[ZoneServer]:
        """The other provider's servers whose CDS or CDNSKEY records omit the zone's own key. Such records ask the
        parent to delete the DS record of that key (RFC 7344 section 4.1)."""
        for server in self.observed.provider.answering:
            cds_drops = server.cds and not any(map(self.is_own, server.cds))
            cdnskey_drops = server.cdnskeys and self.own_keys.isdisjoint(server.cdnskeys)
            if cds_drops or cdnskey_drops:
                yield server


def names_of(servers: Sequence[ZoneServer]) -> tuple[str, ...]:
    """The names of these servers, without duplicates."""
    return tuple(dict.fromkeys(server.name for server in servers))


def _strongest_digest(ds_records: Collection[bytes]) -> int:
    """The strongest known digest type among DS records; 0 if none of them has a known type."""
    digest_types = {digest_type_of(ds) for ds in ds_records}
    return max(digest_types & DIGESTS.keys(), default=0)
