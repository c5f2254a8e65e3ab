"""Finds the addresses that a failure would overload."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Container, Hashable, Iterable, Mapping
from functools import cached_property
from itertools import chain
from operator import mul

from trunkline.documents.capacity import spills_over
from trunkline.health.address_status import Verdicts
from trunkline.health.demand import Lines
from trunkline.health.status import Status
from trunkline.impact.counted import Counted
from trunkline.impact.loads import Distribution
from trunkline.impact.traffic import Divided
from trunkline.impact.weak_points.condensed import condensed
from trunkline.impact.weak_points.layouts import Group, Trial, steering_of
from trunkline.reasons.reason import Reason
from trunkline.results.traffic import Load
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState

Clients = frozenset[int]
"""Classes of clients, by their numbers in the line table."""

Target = tuple[str, bool]
"""The name of an address, and whether only its queries at this node are meant. Without spill-over, only these local
queries count against its capacity."""


class Gains:
    """The queries that a failure moves without spill-over: what each address gains or loses, and the groups that these
    queries belong to."""

    def __init__(self) -> None:
        self.by_address: defaultdict[Target, float] = defaultdict(float)
        self.groups: dict[Group, None] = {}

    def add(self, trial: Trial, groups: Iterable[Group]) -> None:
        """Adds the queries of these groups, whose choices after the failure are those of `trial`."""
        for group in groups:
            for is_local, lines, queries in group.all_counts:
                for position, parts in trial.moves(lines).items():
                    if gain := sum(map(mul, queries, parts)):
                        self.by_address[group.addresses[position], is_local] += gain
                        self.groups[group] = None

    def update(self, other: Gains) -> None:
        """Adds the gains of other clients."""
        for target, gain in other.by_address.items():
            self.by_address[target] += gain
        self.groups |= other.groups


class ServerGains:
    """The queries that the failure of a server moves, kept separately for the clients of each counted line.

    When a path fails, the clients that are cut off see the same as if the server had failed. So these gains also apply
    to failed paths to the server. The exception is the `undecided` groups, in which some clients have no server left:
    in that case, a failed path and a failed server follow different rules.
    """

    def __init__(self) -> None:
        self.by_clients: defaultdict[Clients, Gains] = defaultdict(Gains)
        self.undecided: list[Group] = []


class Overloads:
    """The queries of each address without spill-over, and how failures change them.

    Spill-over changes nothing while all addresses are within their capacity. So the answers are compiled (as in
    `simulate`) only for failures after which an address exceeds its capacity.
    """

    def __init__(self, state: EngineState, counted: Counted, addresses: Container[str]) -> None:
        self._addresses = addresses
        self._state = state
        self._config = state.compiled.config
        self._counted = counted
        self._queries: defaultdict[Target, float] = defaultdict(float)
        self._limited: set[str] = set()
        """The addresses with a capacity."""
        self._spills = False
        """Whether any access domain with queries uses spill-over."""
        self._server_gains: defaultdict[str, ServerGains] = defaultdict(ServerGains)
        self._cut_off: dict[Hashable, Clients] = {}
        """The clients to which an address with a certain status is unavailable. The key is `steering_of(status)`."""
        self._clients_by_line: dict[Lines, list[Clients]] = {}
        self._client_sets: dict[Clients, Clients] = {}

    @property
    def is_possible(self) -> bool:
        """Whether any access domain with queries has an address with a capacity."""
        return bool(self._limited)

    def add(self, group: Group) -> None:
        """Adds the present queries of a group."""
        if not group.counts:
            return
        self._spills = self._spills or spills_over(self._config.access_domains[group.keys[0]], self._config)
        for name in group.addresses:
            if self._config.addresses[name].capacity and name in self._addresses:
                self._limited.add(name)
        for is_local, lines, queries in group.all_counts:
            for count, parts in zip(queries, group.layout.healthy.parts(lines), strict=True):
                for position, part in parts.items():
                    self._queries[group.addresses[position], is_local] += count * part

    def add_server_trial(self, server: str, trial: Trial, groups: Iterable[Group]) -> None:
        """Remembers which queries of these groups the failure of a server moves. `path_gains` uses this later."""
        gains = self._server_gains[server]
        for group in groups:
            if trial.lost_views:
                gains.undecided.append(group)
                continue
            for is_local, lines, queries in group.all_counts:
                clients = self._counted_clients(trial, lines)
                for position, parts in trial.moves(lines).items():
                    for index, gain in enumerate(map(mul, queries, parts)):
                        if gain:
                            of_clients = gains.by_clients[clients[index]]
                            of_clients.by_address[group.addresses[position], is_local] += gain
                            of_clients.groups[group] = None

    def path_gains(self, server: str, status: Status) -> tuple[Gains, list[Group]] | None:
        """Derives the gains of a failed path from those of the failed server, which must have been tried before.

        `status` is the server's status after the path has failed, so only some lines reach the server. Returns the
        gains, and the groups that these gains do not cover. Returns None if the failure cuts off only some clients of a
        counted line, because all groups must then be decided again.
        """
        server_gains = self._server_gains[server]
        steering = steering_of(status)
        if steering not in self._cut_off:
            classes = enumerate(self._state.compiler.table.classes)
            self._cut_off[steering] = frozenset(number for number, lines in classes if not status.on(lines).available)
        cut_off = self._cut_off[steering]
        gains = Gains()
        for clients, of_clients in server_gains.by_clients.items():
            if clients <= cut_off:
                gains.update(of_clients)
            elif not clients.isdisjoint(cut_off):
                return None
        return gains, server_gains.undecided

    def _counted_clients(self, trial: Trial, lines: Lines) -> list[Clients]:
        """The clients of each counted line. Equal sets are the same object, so that they are compared quickly."""
        if lines not in self._clients_by_line:
            sets = (frozenset(chain.from_iterable(by_view.values())) for by_view in trial.classes(lines))
            self._clients_by_line[lines] = [self._client_sets.setdefault(clients, clients) for clients in sets]
        return self._clients_by_line[lines]

    def after(self, statuses: Mapping[str, Status], verdicts: Callable[[], Verdicts], gains: Gains) -> list[Load]:
        """The overloads if addresses get these statuses: the working addresses that gain queries and exceed their
        capacity, the fullest first. `verdicts` returns the verdicts that lead to the statuses."""
        loads = self._loads(gains.by_address)
        if self._spills and any(load.used > 1 for load in loads):
            loads = self._compiled_loads(statuses.keys(), verdicts())
        failed = {name for name, status in statuses.items() if not status.anywhere.available}
        overloads = [load for load in loads if _is_overloaded(load) and load.name not in failed]
        return sorted(overloads, key=lambda load: (-load.used, load.name))

    def _loads(self, gains: Mapping[Target, float]) -> list[Load]:
        """The loads before spill-over of the addresses that gain or lose queries. If spill-over is in use, all
        addresses with a capacity are included, because one that is already full passes queries on."""
        names = self._limited if self._spills else self._limited.intersection(name for name, _ in gains)
        before = self._distribution(names, {})
        after = self._distribution(names, gains)
        return [before.address(name, after) for name in names]

    def _distribution(self, names: Collection[str], gains: Mapping[Target, float]) -> Distribution:
        def divided(*, is_local: bool) -> Divided:
            queries = {name: self._queries[name, is_local] + gains.get((name, is_local), 0) for name in names}
            return Divided(queries, pools={}, estimated=0)

        total = divided(is_local=False)
        local = divided(is_local=True) if self._counted.sources else total
        return Distribution(self._counted, self._state.compiled, local, total)

    @property
    def notes(self) -> tuple[Reason, ...]:
        """Notes for users on what the counted queries cover."""
        present = self._distribution(self._limited, {})
        return present.loads(map(present.address, self._limited), ()).notes

    def _compiled_loads(self, names: Collection[str], verdicts: Verdicts) -> list[Load]:
        state, before = self._condensed
        compiled = advance(state, verdicts=verdicts, changed=names).state.compiled
        after = Distribution.of(before.counted, compiled, state.compiler.table)
        return [before.address(name, after) for name in self._limited]

    @cached_property
    def _condensed(self) -> tuple[EngineState, Distribution]:
        state, counted = condensed(self._state, self._counted)
        return state, Distribution.of(counted, state.compiled, state.compiler.table)


def percent_before(load: Load) -> int:
    """The percentage of an address's capacity that is in use without the failure."""
    rate = load.summed.now if load.spill_over else load.now
    return round(100 * rate / load.capacity) if load.capacity else 0


def _is_overloaded(load: Load) -> bool:
    """Whether an address is over its capacity after the failure, and its rounded percentage is higher than before."""
    return load.is_over_capacity and round(100 * load.used) > max(100, percent_before(load))
