"""Divides clients among addresses of limited capacity.

1. Clients are placed in three rounds: first the clients that can use only one address, then the clients whose own
   address is up, and then the clients that a failure displaced. So a failure does not move unaffected clients.
2. In each round, clients go to their first address as far as it has room, and the rest to their next address with room.
   All classes of clients are placed at the same pace. So no class is preferred, and a small change of demand changes
   the shares only a little.
3. If some clients still find no room, others that can go elsewhere make room for them.
4. If a set of addresses is too small for the clients that can use only these addresses, all addresses in the set are
   overloaded equally.

Step 2 is the "probabilistic serial" rule, and step 3 extends its result to a maximum flow.
"""

from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Mapping
from functools import cached_property
from itertools import chain
from math import fsum, inf
from typing import NamedTuple

Tier = tuple[tuple[str, float], ...]
"""Addresses that are equally good for a client, each with its weight."""

Parts = Mapping[str, float]
"""The part of some clients that goes to each address. The parts add up to 1."""

TOLERANCE = 1e-9
"""Less than this part of the whole demand is a rounding error."""


class Clients(NamedTuple):
    """Clients with the same order of addresses."""

    first: str
    """The address that they get without spill-over."""
    is_own: bool
    """Whether they also get that address while nothing has failed."""
    later: tuple[Tier, ...] = ()
    """The other addresses that are available for them, the best first."""

    @property
    def addresses(self) -> list[str]:
        """All addresses that they may get, the best first."""
        return [self.first, *(address for tier in self.later for address, _ in tier)]


class Division(NamedTuple):
    """Where clients go, and the addresses that have no room left."""

    parts: Mapping[Clients, Parts]
    full: frozenset[str]


def divide_clients(rates: Mapping[Clients, float], capacities: Mapping[str, float]) -> Division:
    """Divides clients with these query rates. An address without an entry in `capacities` is never full."""
    ordered = dict(sorted(rates.items()))  # so that rounding is the same on every node
    addresses = {*clients.addresses for clients in ordered}
    return _divide(ordered, {address: capacities.get(address, inf) for address in addresses})


def _divide(rates: Mapping[Clients, float], capacities: Mapping[str, float]) -> Division:
    """Divides clients among the addresses in `capacities`, and uses no others."""
    overload = max(1.0, fsum(rates.values()) / fsum(capacities.values()))
    placement = _Placement(rates, {address: capacity * overload for address, capacity in capacities.items()})
    crowded = placement.place_all()
    if not crowded or len(crowded) == len(capacities):
        return placement.division()
    roomy = capacities.keys() - crowded
    confined = {clients: rate for clients, rate in rates.items() if roomy.isdisjoint(clients.addresses)}
    others = {clients: rate for clients, rate in rates.items() if clients not in confined}
    inside = _divide(confined, {address: capacities[address] for address in crowded})
    outside = _divide(others, {address: capacities[address] for address in roomy})
    return Division({**inside.parts, **outside.parts}, inside.full | outside.full)


class _Move(NamedTuple):
    """Clients that go to `target`. They leave `source`, or have no address yet if it is None."""

    clients: Clients
    source: str | None
    target: str


class _Placement:
    """Places as many clients as the limits of the addresses allow."""

    def __init__(self, rates: Mapping[Clients, float], limits: Mapping[str, float]) -> None:
        self._rates = rates
        self._room = dict(limits)
        self._negligible = TOLERANCE * fsum(rates.values())
        self._parts: dict[Clients, defaultdict[str, float]] = {clients: defaultdict(float) for clients in rates}
        self._waiting = dict.fromkeys(rates, 1.0)
        """The part of the clients that has no address yet."""

    def place_all(self) -> Collection[str]:
        """Returns the full addresses among which some clients find no room; empty if all were placed."""
        fixed = [clients for clients in self._rates if not clients.later]
        residents = [clients for clients in self._rates if clients.later and clients.is_own]
        displaced = [clients for clients in self._rates if clients.later and not clients.is_own]
        for candidates in (fixed, residents, displaced):
            self._fill(candidates, self._first_with_room)
            self._fill(candidates, self._next_with_room)
        self._make_room(moves_own_clients=False)
        return self._make_room(moves_own_clients=True)

    def division(self) -> Division:
        """The result. Clients that are still unplaced have a negligible query rate, and get their best address."""
        for clients, waiting in self._waiting.items():
            if waiting > TOLERANCE:
                best = next(address for address in clients.addresses if address in self._room)
                self._parts[clients][best] += waiting
        full = frozenset(address for address in self._room if not self._has_room(address))
        return Division(self._parts, full)

    def _has_room(self, address: str) -> bool:
        return self._room.get(address, 0.0) > self._negligible

    def _first_with_room(self, clients: Clients) -> Parts:
        return {clients.first: 1.0} if self._has_room(clients.first) else {}

    def _next_with_room(self, clients: Clients) -> Parts:
        for tier in clients.later:
            weights = {address: weight for address, weight in tier if self._has_room(address)}
            if weights:
                total = fsum(weights.values())
                return {address: weight / total for address, weight in weights.items()}
        return {}

    def _fill(self, candidates: Iterable[Clients], targets_of: Callable[[Clients], Parts]) -> None:
        """Places the same part of all waiting clients until an address is full, and then chooses their targets anew."""
        while True:
            targets = {clients: targets_of(clients) for clients in candidates if self._waiting[clients] > TOLERANCE}
            candidates = [clients for clients, parts in targets.items() if parts]
            if not candidates:
                return
            arriving: defaultdict[str, float] = defaultdict(float)
            for clients in candidates:
                for address, part in targets[clients].items():
                    arriving[address] += self._waiting_rate(clients) * part
            fitting = min([1.0, *(self._room[address] / rate for address, rate in arriving.items() if rate)])
            for clients in candidates:
                placed = self._waiting[clients] * fitting
                for address, part in targets[clients].items():
                    self._move(_Move(clients, None, address), placed * part)

    def _waiting_rate(self, clients: Clients) -> float:
        return self._rates[clients] * self._waiting[clients]

    def _movable_rate(self, clients: Clients, source: str | None) -> float:
        if source is None:
            return self._waiting_rate(clients)
        return self._rates[clients] * self._parts[clients].get(source, 0.0)

    def _move(self, move: _Move, part: float) -> None:
        """Moves a part of some clients."""
        clients, source, target = move
        rate = self._rates[clients] * part
        if source is None:
            self._waiting[clients] -= part
        else:
            self._parts[clients][source] -= part
            self._room[source] += rate
        self._parts[clients][target] += part
        self._room[target] -= rate

    def _make_room(self, *, moves_own_clients: bool) -> Collection[str]:
        """Makes room for waiting clients with chains of moves. In a chain, each move frees the room for the previous
        move, and the last move goes to an address with room.

        Returns the addresses that the remaining waiting clients can reach through a chain. All of these are full.
        """
        waiting = [*self._rates]
        while True:
            waiting = [clients for clients in waiting if self._waiting_rate(clients) > self._negligible]
            arrivals, end = self._search(waiting, moves_own_clients)
            if end is None:
                return arrivals.keys()
            moves = [arrivals[end]]
            while (source := moves[-1].source) is not None:
                moves.append(arrivals[source])
            rate = min(self._room[end], *(self._movable_rate(move.clients, move.source) for move in moves))
            for move in moves:
                self._move(move, rate / self._rates[move.clients])

    def _search(self, waiting: Iterable[Clients], moves_own_clients: bool) -> tuple[Mapping[str, _Move], str | None]:
        """Searches for the shortest chain of moves. Returns the move that reaches each visited address, and the address
        with room at the end of the chain; None if there is none."""
        arrivals: dict[str, _Move] = {}
        sources: deque[str | None] = deque([None])
        while sources:
            source = sources.popleft()
            for clients in waiting if source is None else self._leaving(source, moves_own_clients):
                for target in clients.addresses:
                    if target in arrivals or target not in self._room:
                        continue
                    arrivals[target] = _Move(clients, source, target)
                    if self._has_room(target):
                        return arrivals, target
                    sources.append(target)
        return arrivals, None

    @cached_property
    def _users(self) -> Mapping[str, list[Clients]]:
        """For each address, the clients that may get it. Clients without any other address are left out."""
        users: defaultdict[str, list[Clients]] = defaultdict(list)
        for clients in self._rates:
            for address in clients.addresses if clients.later else ():
                users[address].append(clients)
        return users

    def _leaving(self, source: str, moves_own_clients: bool) -> Iterable[Clients]:
        """The clients that may leave the address `source`. The address's own clients come last, and are included only
        with `moves_own_clients`."""
        present = [clients for clients in self._users[source] if self._movable_rate(clients, source) > self._negligible]
        residents = [clients for clients in present if clients.is_own and clients.first == source]
        guests = [clients for clients in present if not (clients.is_own and clients.first == source)]
        return chain(guests, residents) if moves_own_clients else guests
