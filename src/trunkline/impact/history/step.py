"""One new state of the engine, with what all parts of the tracker need to know about it."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence, Set
from functools import cached_property
from math import inf

from trunkline.documents.config import Key
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.impact.history.exposure import Audience
from trunkline.impact.history.failing import Statuses
from trunkline.impact.history.failures import FailureId, Interruption, Onset, recovery_time
from trunkline.impact.history.following import Difference
from trunkline.impact.problems.lost_pages import LostPage, LostPages
from trunkline.impact.problems.proof import Proofs, is_unproven, proofs_of
from trunkline.snapshot.state import EngineState


class Step:
    """A new state. `known` has the statuses of addresses before it, and `began` the addresses that have got worse."""

    def __init__(
        self,
        state: EngineState,
        known: Statuses,
        difference: Difference,
        at: float,
        began: dict[Key, Onset],
        lost_before: LostPages,
        proofs: Proofs,
    ) -> None:
        self._proofs = proofs
        self.state = state
        self.at = at
        self.began = began
        self.known = known
        self.lost_before = lost_before
        self.addresses, self.names, self.unserved, *_ = difference
        self.returned: defaultdict[tuple[Key, str], set[frozenset[str]]] = defaultdict(set)
        """For a server that has recovered and an incident: the names whose outage has ended."""
        self.ended: defaultdict[str, list[Interruption]] = defaultdict(list)
        """By name: the periods that have ended in this step."""
        self.reviewed: dict[FailureId, None] = {}
        """The failures from which users of `names` have suffered until now."""

    @cached_property
    def unserved_names(self) -> Mapping[Audience, set[str]]:
        """The names of which these users have no service."""
        names: defaultdict[Audience, set[str]] = defaultdict(set)
        for exposure in self.unserved:
            names[exposure.audience] |= exposure.names
        return names

    @cached_property
    def names_down(self) -> frozenset[str]:
        """The names of the step that have no working server for some users."""
        return frozenset().union(*(exposure.names for exposure in self.unserved if exposure.audience.level == "down"))

    @cached_property
    def proving(self) -> Mapping[str, Sequence[str]]:
        """By name: the addresses whose checks have proved a failure of only some names, and of this one."""
        addresses: defaultdict[str, list[str]] = defaultdict(list)
        for address, names in self._proofs.items():
            for name in names:
                addresses[name].append(address)
        return addresses

    def unseen_repair_time(self, names: Iterable[str]) -> float:
        """For how many seconds the lost pages of these names may have worked again before a request has shown it."""
        keys = (f"{name}/{type_}" for name in names for type_ in ACCESS_DOMAIN_TYPES) if self.lost_before.pages else ()
        lost = (page for key in keys for page in self.lost_before.by_domain.get(key, ()))
        pages = [page for page in lost if not (page.is_behind_failed_check and self._was_proven(page))]
        return max(map(self._time_since_failure, pages), default=0.0)

    def _time_since_failure(self, page: LostPage) -> float:
        if page.is_of_check:
            return recovery_time(("address", page.address), self.state.config, {})
        return self.at - page.last_failed()

    def _was_proven(self, page: LostPage) -> bool:
        """Whether the failed checks have shown this failure too, and so would have shown its repair."""
        return not is_unproven(page.key, [page.address], self._former_proofs)

    @cached_property
    def _former_proofs(self) -> Proofs:
        config = self.state.config
        addresses = self.lost_before.by_address.keys() & self.known.keys() & config.addresses.keys()
        return proofs_of({name: self.known[name] for name in addresses}, config, corrected=())

    def onsets_among(self, names: Iterable[str], causes: Set[Key]) -> Iterator[float]:
        """The earliest beginnings of the new failures that the users of these names may have met on their way to the
        present answers."""
        failed = causes | self.changed_servers_of(names) if self.began else ()
        return (self.began[cause].began.low for cause in failed if cause in self.began)

    def last_certain(self, names: Iterable[str], audience: Audience) -> float:
        """Until when all these users certainly had no service, by periods that have just ended; else infinite."""

        def of_name(name: str) -> float:
            covering = (period for period in self.ended.get(name, ()) if period.audience.includes(audience))
            proven = (period for period in covering if period.audience.is_partial <= audience.is_partial)
            return max((period.ended.low for period in proven if period.ended), default=inf)

        return max(map(of_name, names), default=inf)

    def changed_servers_of(self, names: Iterable[str]) -> set[Key]:
        """The addresses of these names whose status has changed."""
        config = self.state.config
        domains = (config.access_domains.get(f"{name}/{type_}") for name in names for type_ in ACCESS_DOMAIN_TYPES)
        pools = {reference.pool for domain in domains if domain for reference in domain.pools}
        servers = {reference.address for pool in pools for reference in config.pools[pool].addresses}
        statuses = self.state.current.addresses
        return {("address", name) for name in servers if self.known.get(name) != statuses[name]}
