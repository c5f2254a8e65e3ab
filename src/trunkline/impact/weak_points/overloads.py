"""Finds the addresses that a failure would overload."""

from collections import defaultdict
from collections.abc import Container, Hashable, Iterable, Mapping
from dataclasses import replace
from functools import cached_property
from itertools import chain
from operator import mul

from trunkline.documents.capacity import has_limit
from trunkline.health.demand import Lines
from trunkline.health.status import Status
from trunkline.impact.load.loads import Distribution, forecast_of, with_learned
from trunkline.impact.present import Present
from trunkline.impact.weak_points.balance import Balance, Reach
from trunkline.impact.weak_points.layouts import Group, Trial, steering_of
from trunkline.reasons.reason import Reason
from trunkline.results.traffic import Load, Rates

MIN_INCREASE = 1.001
"""An overload that exists without a failure must grow by more than this factor to count as its effect."""

Clients = frozenset[int]
"""Classes of clients, by their numbers in the line table."""

Target = tuple[Reach, bool]
"""The addresses that some clients can get, and whether only their queries at this node are meant. Without spill-over,
it is one address, and only these local queries count against its `capacity`."""


class Gains:
    """The queries that a failure moves: what each set of addresses gains or loses, and the groups that these queries
    belong to."""

    def __init__(self) -> None:
        self.by_address: defaultdict[Target, float] = defaultdict(float)
        self.groups: dict[Group, None] = {}

    def add(self, trial: Trial, groups: Iterable[Group]) -> None:
        """Adds the queries of these groups, whose choices after the failure are those of `trial`."""
        for group in groups:
            for is_local, lines, queries in group.all_counts:
                for positions, parts in trial.moves(lines).items():
                    if gain := sum(map(mul, queries, parts, strict=False)):
                        self.by_address[group.reach(positions), is_local] += gain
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
    """The queries of the addresses, and how failures change them. Only overloads of `addresses` are reported."""

    def __init__(self, present: Present, addresses: Container[str]) -> None:
        self._addresses = addresses
        self._state = present.state
        self._config = present.state.config
        self._counted = present.counted
        self._learned = present.learned
        self._queries: defaultdict[Reach, float] = defaultdict(float)
        """The queries of all nodes without a failure."""
        self._with_limit: set[str] = set()
        """The addresses of queried access domains that can be full, even if their capacity is unknown."""
        self._capacities: dict[str, float] = {}
        """The known capacities among them, in queries per second."""
        self.is_possible = False
        """Whether the capacity of any of `addresses` is known, and an access domain with queries uses it."""
        self._server_gains: defaultdict[str, ServerGains] = defaultdict(ServerGains)
        self._cut_off: dict[Hashable, Clients] = {}
        """The clients to which an address with a certain status is unavailable. The key is `steering_of(status)`."""
        self._clients_by_line: dict[Lines, list[Clients]] = {}
        self._client_sets: dict[Clients, Clients] = {}
        self._present_loads: dict[str, Load] = {}

    def add(self, group: Group) -> None:
        """Adds the present queries of a group. All groups must be added before the first failure is tried."""
        if not group.counts:
            return
        for name in group.addresses:
            if name not in self._with_limit and has_limit(self._config.addresses[name], self._config):
                self._add_limit(name)
        for lines, queries in group.counts.items():
            for count, parts in zip(queries, group.layout.healthy.reaches(lines), strict=True):
                for positions, part in parts.items():
                    self._queries[group.reach(positions)] += count * part

    def _add_limit(self, name: str) -> None:
        self._with_limit.add(name)
        idle = Load(name, 0, capacity=self._config.addresses[name].capacity)
        load = with_learned(idle, self._state.compiled, self._learned)
        if known := [capacity for capacity in (load.capacity, load.learned_capacity) if capacity]:
            self._capacities[name] = min(known)
            self.is_possible = self.is_possible or name in self._addresses

    def add_server_trial(self, server: str, trial: Trial, groups: Iterable[Group]) -> None:
        """Remembers which queries of these groups the failure of a server moves. `path_gains` uses this later."""
        gains = self._server_gains[server]
        # Clients without a working server get those of other lines, which a failed path does not take away.
        has_unserved_clients = any(choice.lacks_server for choice in trial.choices.values())
        for group in groups:
            if has_unserved_clients:
                gains.undecided.append(group)
                continue
            for is_local, lines, queries in group.all_counts:
                clients = self._counted_clients(trial, lines)
                for positions, parts in trial.moves(lines).items():
                    target = group.reach(positions), is_local
                    for index, gain in enumerate(map(mul, queries, parts, strict=False)):
                        if gain:
                            of_clients = gains.by_clients[clients[index]]
                            of_clients.by_address[target] += gain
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

    def after(self, statuses: Mapping[str, Status], gains: Gains) -> list[Load]:
        """The overloads if addresses get these statuses: the working addresses that gain queries and exceed their
        capacity, the fullest first."""
        failed = {name for name, status in statuses.items() if not status.anywhere.available}
        loads = [*self._without_spill_over(gains.by_address), *self._with_spill_over(gains.by_address)]
        overloads = [load for load in loads if load.name not in failed and _is_overloaded(load)]
        return sorted(overloads, key=lambda load: (-load.used, load.name))

    def _without_spill_over(self, gains: Mapping[Target, float]) -> Iterable[Load]:
        """The loads of the addresses that gain queries and cannot pass them on."""
        spill_addresses = self._state.compiled.spill_addresses
        names = {reach[0] for (reach, _), gain in gains.items() if len(reach) == 1 and gain > 0}
        for name in names:
            if name in self._capacities and name in self._addresses and name not in spill_addresses:
                load = self._computed.address(name)
                gain = self._counted.rate(gains.get(((name,), False), 0))
                local_gain = self._counted.local.rate(gains.get(((name,), True), 0)) if load.total else gain
                yield self._forecast(load, load.summed.now + gain, load.now + local_gain)

    def _with_spill_over(self, gains: Mapping[Target, float]) -> Iterable[Load]:
        """The loads of the addresses that spill-over cannot keep within their capacity, if the failure raises them."""
        summed_gains = {reach: gain for (reach, is_local), gain in gains.items() if not is_local}
        for balance, balance_gains in self._by_balance(summed_gains).items():
            before = self._usual_overloads[balance]
            for name, queries in balance.overloads_with(balance_gains).items():
                if name in self._addresses and queries > before.get(name, 0) * MIN_INCREASE:
                    load = self._computed.address(name)
                    rate = self._counted.rate(queries)
                    local_part = load.now / load.summed.now if load.summed.now else self._local_part
                    yield self._forecast(load, rate, rate * local_part)

    def _forecast(self, computed: Load, rate: float, local_rate: float) -> Load:
        """The counted load of an address, with the change from its `computed` load to these computed rates."""
        load = self._present_load(computed.name)
        total = forecast_of(load.summed.now, computed.summed.now, rate)
        local = forecast_of(load.now, computed.now, local_rate)
        return _with_rates(load, total.rate, local.rate)

    def _by_balance(self, queries: Mapping[Reach, float]) -> Mapping[Balance, Mapping[Reach, float]]:
        """These queries by the balance that they belong to. Those that belong to none always find room."""
        by_balance: defaultdict[Balance, dict[Reach, float]] = defaultdict(dict)
        for reach, count in queries.items():
            if balance := self._balances.get(reach[0]):
                by_balance[balance][reach] = count
        return by_balance

    @cached_property
    def _balances(self) -> Mapping[str, Balance]:
        """The balance of each address with spill-over. Each competition has its own, so that a failure costs no time
        for the overloads that it cannot affect."""
        compiled = self._state.compiled
        balances: dict[str, Balance] = {}
        for competition in compiled.spill.competitions.of(self._config).all:
            names = [name for name in competition.addresses if name in self._capacities]
            names = [name for name in names if name in compiled.spill_addresses]
            capacities = {name: self._capacities[name] * self._counted.seconds for name in names}
            balances |= dict.fromkeys(names, Balance(capacities))
        return balances

    @cached_property
    def _usual_overloads(self) -> Mapping[Balance, Mapping[str, float]]:
        """Fills the balances with the queries without a failure, and returns the overloads that each has then."""
        for balance, queries in self._by_balance(self._queries).items():
            balance.add(queries)
        return {balance: balance.overloads() for balance in dict.fromkeys(self._balances.values())}

    @cached_property
    def _local_part(self) -> float:
        """The part of all queries that this node gets."""
        local, total = (side.rate(sum(map(sum, side.counts.values()))) for side in (self._counted.local, self._counted))
        return local / total if total else 0.0

    @cached_property
    def _distribution(self) -> Distribution:
        return Distribution.present(self._counted, self._state, for_forecast=self._counted.answers is not None)

    @property
    def _computed(self) -> Distribution:
        return self._distribution.computed or self._distribution

    def _present_load(self, name: str) -> Load:
        if name not in self._present_loads:
            load = self._distribution.address(name)
            self._present_loads[name] = with_learned(load, self._state.compiled, self._learned)
        return self._present_loads[name]

    @property
    def notes(self) -> tuple[Reason, ...]:
        """Notes for users on what the counted queries cover, and on unknown capacities."""
        distribution = self._distribution
        return distribution.loads(map(self._present_load, self._with_limit), (), distribution.computed).notes


def percent_before(load: Load) -> int:
    """The percentage of an address's capacity that is in use without the failure."""
    return round(100 * _with_rates(load, load.summed.now, load.now).used)


def _with_rates(load: Load, rate: float, local_rate: float) -> Load:
    """The load with these rates after a failure, for all nodes and for this one."""
    total = Rates(load.total.now, round(rate, 3)) if load.total else None
    return replace(load, then=round(local_rate, 3), total=total)


def _is_overloaded(load: Load) -> bool:
    """Whether an address is over its capacity after the failure, and its rounded percentage is higher than before."""
    return load.is_over_capacity and round(100 * load.used) > max(100, percent_before(load))
