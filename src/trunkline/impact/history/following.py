"""Follows the states of the engine: which addresses fail, and which users have no service.

Only what differs from the previous state is examined, so the time does not grow with the failures that merely last.
"""

from collections import defaultdict
from collections.abc import Collection, Container, Iterable, Mapping, Sequence, Set
from dataclasses import dataclass
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key, affected_domains, differences
from trunkline.documents.containers.copy_on_write import changed_keys
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.documents.pool import Address, Pool
from trunkline.health.dead_endpoints import DeadEndpoints
from trunkline.health.status import Rank, Status
from trunkline.impact.analyses import dead_ends_of
from trunkline.impact.changes.dead_ends import DeadEnds
from trunkline.impact.history.exposure import Exposure, unserved_users
from trunkline.impact.history.failing import is_failing, is_in_use, is_kept
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES, LostPages
from trunkline.impact.problems.proof import proofs_of, proves_more
from trunkline.snapshot.state import EngineState


class Difference(NamedTuple):
    """The `addresses` that fail or have failed until now, with another status. The `names` whose users may have lost or
    regained their service, and those of their users who are `unserved` now. For `new_suspects`, see DeadEndpoints.
    The checks of the `worsened` addresses have failed before, and now prove a failure of further names."""

    addresses: Collection[str]
    names: frozenset[str]
    unserved: Sequence[Exposure]
    new_suspects: Collection[str]
    worsened: Set[str]


@dataclass(eq=False, slots=True)
class _Unserved:
    exposure: Exposure


class Follower:
    """`failing` has the addresses in use that the checks find down, at least in part."""

    def __init__(self) -> None:
        self.state: EngineState | None = None
        self.failing: dict[str, Status] = {}
        self.proofs: dict[str, frozenset[str]] = {}
        self.dead = DeadEndpoints(is_in_use)
        self.lost = NO_LOST_PAGES
        self._kept: dict[str, Status] = {}
        """The failing addresses that may still be in answers."""
        self._dead_ends = DeadEnds()
        self._of_name: dict[str, list[_Unserved]] = {}
        self._of_cause: dict[Key, dict[_Unserved, None]] = {}

    def unserved_by(self, cause: Key) -> list[Exposure]:
        """The users who have no service now because of this object."""
        return [unserved.exposure for unserved in self._of_cause.get(cause, ())]

    def take(
        self, state: EngineState, at: float, lost: LostPages, corrected: Container[str], anew: Iterable[str]
    ) -> Difference:
        """Compares the next state with the last one. The addresses `anew` count as changed. See also `proofs_of`."""
        before = self.state or EngineState.empty(state.table)
        self.state = state
        config = state.config
        changed = sorted(_changed_addresses(before, state).union(anew))
        new_suspects = self.dead.take(config, state.current.addresses, changed, at)
        addresses = [name for name in changed if self._note_status(name, state)]
        worsened = self._note_proofs(addresses, config, corrected)
        pools = {pool for name in addresses for pool in config.pools_of_address.get(name, ())}
        keys = _changed(before.compiled.choices, state.compiled.choices)
        keys.update(key for pool in pools for key in config.domains_of_pool.get(pool, ()))
        if before.config.revision and before.config is not config:
            keys |= affected_domains(before.config, config)
        keys.update(self._dead_ends.access_domains)
        self._dead_ends = dead_ends_of(state) if config.cname_addresses else DeadEnds()
        keys.update(self._dead_ends.access_domains)
        lost_before = self.lost
        self.lost = lost.within(state)
        keys.update(page.key for page in {*lost_before.pages} ^ {*self.lost.pages})
        keys.update(lost_before.doubted.keys() ^ self.lost.doubted.keys())
        names = frozenset(names_of(keys))
        with_all_types = (f"{name}/{type_}" for name in sorted(names) for type_ in ACCESS_DOMAIN_TYPES)
        enabled = list(filter(state.compiled.choices.__contains__, with_all_types))
        unserved = unserved_users(state, enabled, self._kept, self._dead_ends, self.lost, self.proofs)
        self._forget(names)
        self._remember(unserved)
        return Difference(addresses, names, unserved, new_suspects, worsened)

    def _note_proofs(self, changed: Collection[str], config: Config, corrected: Container[str]) -> set[str]:
        """Returns the addresses that are now known to fail further names."""
        before = {name: self.proofs.pop(name, None) for name in changed}
        failing = {name: self.failing[name] for name in changed if name in self.failing}
        self.proofs |= proofs_of(failing, config, corrected)
        return {name for name in failing if proves_more(before[name], self.proofs.get(name))}

    def _note_status(self, name: str, state: EngineState) -> bool:
        """Returns whether the address fails, or has failed until now."""
        has_failed = self.failing.pop(name, None) is not None
        self._kept.pop(name, None)
        if not is_failing(name, state):
            return has_failed
        self.failing[name] = state.current.addresses[name]
        if is_kept(name, state):
            self._kept[name] = self.failing[name].tolerating(Rank.PASSING)
        return True

    def _forget(self, names: frozenset[str]) -> None:
        leaving: defaultdict[_Unserved, list[str]] = defaultdict(list)
        for name in names:
            for unserved in self._of_name.pop(name, ()):
                leaving[unserved].append(name)
        for unserved, left in leaving.items():
            unserved.exposure = unserved.exposure._replace(names=unserved.exposure.names.difference(left))
            if not unserved.exposure.names:
                for cause in unserved.exposure.causes:
                    del self._of_cause[cause][unserved]
                    if not self._of_cause[cause]:
                        del self._of_cause[cause]

    def _remember(self, exposures: Iterable[Exposure]) -> None:
        for unserved in map(_Unserved, exposures):
            for name in unserved.exposure.names:
                self._of_name.setdefault(name, []).append(unserved)
            for cause in unserved.exposure.causes:
                self._of_cause.setdefault(cause, {})[unserved] = None


def _changed_addresses(before: EngineState, state: EngineState) -> set[str]:
    """The addresses that may have another status, or may have come into use or gone out of it."""
    names = _changed(before.current.addresses, state.current.addresses)
    if before.awaiting_brake or state.awaiting_brake:
        names |= _changed(before.availability.addresses, state.availability.addresses)
    if before.held is not state.held:
        names.update(name for held in (before.held, state.held) if held for name in held.statuses)
    if before.config.revision and before.config is not state.config:
        written = differences(before.config, state.config, (AccessDomain.kind, Pool.kind, Address.kind))
        names |= _addresses_of(written, before.config) | _addresses_of(written, state.config)
    return names


def _addresses_of(written: Collection[Key], config: Config) -> set[str]:
    documents = [config.documents.get(key) for key in written]
    settings = {document.settings for document in documents if isinstance(document, AccessDomain)}
    pools = {*shared.pool_names for shared in settings}
    pools.update(document.name for document in documents if isinstance(document, Pool))
    members = {reference.address for name in pools for reference in config.pools[name].addresses}
    return members.union(document.name for document in documents if isinstance(document, Address))


def _changed[V](before: Mapping[str, V], after: Mapping[str, V]) -> set[str]:
    return set() if before is after else changed_keys(before, after)
