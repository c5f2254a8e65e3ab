"""Groups access domains by how they choose their answers, so that a failure is tried once for thousands of them.

A *layout* is everything that decides the answers of an access domain, with positions instead of the names of pools and
addresses. "Two monitored servers in sequence" is one layout, whichever servers they are. A *group* consists of the
access domains with the same layout and the same addresses. `steering.choose` runs for only one example of each layout.
"""

from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache, cached_property, partial
from operator import add

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.capacity import wants_spill_over
from trunkline.documents.config import Config
from trunkline.health.availability import Availability, pool_status
from trunkline.health.demand import Lines
from trunkline.health.status import Status
from trunkline.impact.known_page_failures import lacks_page, loses_page
from trunkline.impact.weak_points.balance import Reach
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table import LineTable
from trunkline.policies import find_policy
from trunkline.snapshot.compile import Choices
from trunkline.snapshot.counted_clients import ClassesByView, CountedClients
from trunkline.snapshot.views import View, Views, view_of
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.choice import Choice
from trunkline.steering.choose import choose_for_each, configured_lines, named_lines, seen_by, split_lines
from trunkline.steering.contents import Content, Contents
from trunkline.steering.failing_pages import Failures
from trunkline.steering.flatten import flatten, resolved_hosts, without_records
from trunkline.steering.shares import shares
from trunkline.steering.spill_order import SpillOrder

Positions = tuple[int, ...]
"""The positions of the addresses that some clients can get. Only with spill-over there are several."""

FailingSets = frozenset[frozenset[str]]
"""For each public name whose page fails: the addresses on which it does."""

Moves = Mapping[Positions, Sequence[float]]
"""For the addresses at these positions: the part of each counted line's queries that they gain. Losses are negative."""


_NO_FAILURES: FailingSets = frozenset()


def steering_of(status: Status) -> Hashable:
    """A key that is equal for statuses that make an address available to the same clients."""
    by_line = tuple((line, steering_of(on_line)) for line, on_line in status.lines) if status.is_split else ()
    by_type = tuple((type_, steering_of(of_type)) for type_, of_type in status.types)
    return status.available, status.rank_as_replacement, by_line, by_type, *map(steering_of, status.tolerated)


@dataclass(eq=False)
class Trial:
    """The choices of a layout while some of its addresses fail. `before` is the trial without a failure."""

    choices: Choices
    lines: frozenset[str]
    """The lines that the views of `choices` consist of."""
    positions: Mapping[str, int]
    """The position of each address of the layout's example."""
    clients: CountedClients
    reachable: Callable[[View, Choice], Iterable[tuple[Iterable[str], float]]]
    """Finds the addresses that each part of the clients with a choice can get."""
    failing_sets: FailingSets
    before: Trial | None = None
    _parts: dict[Lines, list[dict[int, float]]] = field(default_factory=dict)
    _reaches: dict[Lines, list[dict[Positions, float]]] = field(default_factory=dict)
    _reaches_by_choice: dict[int, list[tuple[Positions, float]]] = field(default_factory=dict)
    _moves: dict[Lines, Moves] = field(default_factory=dict)
    _parts_by_choice: dict[int | None, dict[int, float]] = field(default_factory=dict)

    @cached_property
    def lost_views(self) -> frozenset[View]:
        """The clients that had a working server before the failure, and have none now, or none with their page."""
        before = self.before or self
        lost = set()
        for view, choice in self.choices.items():
            if self._is_unserved(choice):
                old = before.choices[view_of(view, before.lines)]
                if (choice.lacks_server and not old.lacks_server) or loses_page(old, choice, self.failing_sets):
                    lost.add(view)
        return frozenset(lost)

    @cached_property
    def lacks_servers(self) -> bool:
        """Whether no client has a working server."""
        return all(choice.lacks_server for choice in self.choices.values())

    @cached_property
    def lost_lines(self) -> frozenset[str]:
        """The lines of `lost_views`; empty if no client has a working server."""
        if all(map(self._is_unserved, self.choices.values())):
            return frozenset()
        return frozenset(view[0] if view else DEFAULT for view in self.lost_views)

    def views_served_by(self, position: int) -> list[View]:
        """The clients whose answers can contain the address at this position, as a working server."""
        views = []
        for view, choice in self.choices.items():
            names = (address.name for pool in choice.pools for address in pool.addresses)
            if not choice.lacks_server and any(self.positions.get(name) == position for name in names):
                views.append(view)
        return views

    def indexes_of(self, counted_lines: Lines, views: Iterable[View]) -> list[int]:
        """The indexes of the counted lines that have clients with one of these views."""
        wanted = frozenset(views)
        return [index for index, classes in enumerate(self.classes(counted_lines)) if not wanted.isdisjoint(classes)]

    def parts(self, counted_lines: Lines) -> list[dict[int, float]]:
        """For each counted line, the part of its queries that the address at each position gets."""
        if counted_lines not in self._parts:
            self._parts[counted_lines] = [self._parts_of(classes) for classes in self.classes(counted_lines)]
        return self._parts[counted_lines]

    def reaches(self, counted_lines: Lines) -> list[dict[Positions, float]]:
        """Like `parts`, but by all addresses that the clients can get."""
        if counted_lines not in self._reaches:
            view_parts = self.clients.view_parts(counted_lines, frozenset(self.choices))
            self._reaches[counted_lines] = [self._reaches_of(parts) for parts in view_parts]
        return self._reaches[counted_lines]

    def moves(self, counted_lines: Lines) -> Moves:
        """How the failure moves queries between the addresses."""
        if counted_lines not in self._moves:
            old_parts = (self.before or self).reaches(counted_lines)
            moves: defaultdict[Positions, list[float]] = defaultdict(lambda: [0.0] * len(counted_lines))
            for index, (old, new) in enumerate(zip(old_parts, self.reaches(counted_lines), strict=True)):
                if old == new:
                    continue
                for positions in old.keys() | new.keys():
                    moves[positions][index] = new.get(positions, 0) - old.get(positions, 0)
            self._moves[counted_lines] = dict(moves)
        return self._moves[counted_lines]

    def classes(self, counted_lines: Lines) -> list[ClassesByView]:
        """The classes of clients whose queries are counted under each line."""
        classes = self.clients.classes(counted_lines, frozenset(self.choices))
        return [classes.get(line) or classes[DEFAULT] for line in counted_lines]

    def _is_unserved(self, choice: Choice) -> bool:
        return choice.lacks_server or any(lacks_page(choice, failing) for failing in self.failing_sets)

    def _reaches_of(self, view_parts: Mapping[View, float]) -> dict[Positions, float]:
        """The part of these clients' queries that each set of addresses gets."""
        views_by_choice = {id(self.choices[view]): view for view in view_parts}
        if len(views_by_choice) == 1:  # the part is then exactly 1, so that no rounding error counts as a move
            view_parts = dict.fromkeys(views_by_choice.values(), 1.0)
        reaches: dict[Positions, float] = {}
        for view, view_part in view_parts.items():
            for positions, part in self._reaches_for(view):
                reaches[positions] = reaches.get(positions, 0) + view_part * part
        return reaches

    def _reaches_for(self, view: View) -> list[tuple[Positions, float]]:
        """Clients with the same choice can get the same addresses, although perhaps in another order."""
        choice = self.choices[view]
        if id(choice) not in self._reaches_by_choice:
            self._reaches_by_choice[id(choice)] = [
                (tuple(sorted([self.positions[name] for name in names])), part)
                for names, part in self.reachable(view, choice)
            ]
        return self._reaches_by_choice[id(choice)]

    def _parts_of(self, classes: ClassesByView) -> dict[int, float]:
        """The part of these clients' queries that the address at each position gets. If they all have the same choice,
        the result is cached for that choice."""
        identities = {id(self.choices[view]) for view in classes}
        shared_choice = identities.pop() if len(identities) == 1 else None
        if shared_choice in self._parts_by_choice:
            return self._parts_by_choice[shared_choice]
        parts: dict[int, float] = {}
        combined_shares, _ = self.clients.shares(self.choices, classes)
        for share in combined_shares:
            position = self.positions[share.address]
            parts[position] = parts.get(position, 0) + share.part
        if shared_choice is not None:
            self._parts_by_choice[shared_choice] = parts
        return parts


class Layout:
    """Computes the choices of one access domain, `example`, which stands for all access domains with the same layout.
    `addresses` are the names of the example's addresses."""

    def __init__(
        self, example: AccessDomain, addresses: Sequence[str], failing_sets: FailingSets, groups: Groups
    ) -> None:
        self._failing_sets = failing_sets
        self.example = example
        self._addresses = addresses
        self._positions = {name: position for position, name in enumerate(addresses)}
        self._config = groups.config
        self._availability = groups.availability
        self._views = groups.views
        self._clients = groups.clients
        self._pools = [groups.config.pools[ref.pool] for ref in example.pools]
        self.path_lines = (named_lines(example, groups.config) | groups.location_lines) - {DEFAULT}
        """The lines for which the search tries a failure of the path to each address."""
        policies = {example.policy, *(pool.policy for pool in self._pools)}
        self.is_ranked = any(find_policy(policy).by_time for policy in policies)
        self._order = SpillOrder(example, groups.config) if wants_spill_over(example, groups.config) else None
        self._hosts = resolved_hosts(example, groups.config, groups.availability)
        self.healthy = self._decide(statuses={}, before=None)
        """The trial without any further failure."""

    def trial(self, statuses: Mapping[int, Status]) -> Trial:
        """The trial in which the addresses at these positions have these statuses."""
        return self._decide(statuses, self.healthy)

    def _decide(self, statuses: Mapping[int, Status], before: Trial | None) -> Trial:
        config = self._config
        addresses = {name: self._availability.addresses[name] for name in self._addresses}
        addresses |= {self._addresses[position]: status for position, status in statuses.items()}
        pools = {pool.name: pool_status(pool, config, addresses) for pool in self._pools}
        availability = Availability(addresses, pools, self._availability.resolutions)
        lines = before.lines if before else self.path_lines | configured_lines(self.example, config)
        lines |= split_lines(self.example, config, availability)
        choices = choose_for_each(self.example, self._views(lines).distinct, config, availability)
        reachable = partial(self._reachable, availability)
        return Trial(choices, lines, self._positions, self._clients, reachable, self._failing_sets, before)

    def _reachable(self, availability: Availability, view: View, choice: Choice) -> Iterator[tuple[list[str], float]]:
        if self._order is None or choice.lacks_server:
            yield from (([share.address], share.part) for share in shares(choice))
            return
        seen = seen_by(view, self.example, self._config, availability)
        unusable = without_records(self._hosts, view, availability)
        for share in shares(flatten(choice, self._hosts, view, availability) if self._hosts else choice):
            tiers = self._order.after(view, share.pool, share.address, seen)
            others = [target.address for tier in tiers for target in tier if target.address not in unusable]
            yield [share.address, *others], share.part


@dataclass(eq=False)
class Group:
    """Access domains with the same layout and the same addresses."""

    layout: Layout
    addresses: tuple[str, ...]
    """The names of the addresses, by position."""
    pools: dict[frozenset[str], str]
    """The names of the first access domain's enabled pools. The key is the pool's addresses that can still fail."""
    keys: list[str] = field(default_factory=list)
    counts: dict[Lines, Sequence[float]] = field(default_factory=dict)
    """The queries of all these access domains on each counted line, at all nodes."""
    local_counts: dict[Lines, Sequence[float]] = field(default_factory=dict)
    """The part of `counts` at this node; empty if there is only one node."""
    _reaches: dict[Positions, Reach] = field(default_factory=dict)

    @cached_property
    def positions(self) -> dict[str, int]:
        """The position of each address."""
        return {name: position for position, name in enumerate(self.addresses)}

    @cached_property
    def all_counts(self) -> list[tuple[bool, Lines, Sequence[float]]]:
        """The entries of `counts` and `local_counts`, each preceded by whether it counts only this node."""
        totals = [(False, lines, queries) for lines, queries in self.counts.items()]
        return totals + [(True, lines, queries) for lines, queries in self.local_counts.items()]

    def reach(self, positions: Positions) -> Reach:
        """The addresses at these positions."""
        if positions not in self._reaches:
            self._reaches[positions] = tuple(sorted([self.addresses[position] for position in positions]))
        return self._reaches[positions]

    def count(self, lines: Lines, queries: Sequence[float], *, is_local: bool) -> None:
        """Adds the queries of an access domain."""
        counts = self.local_counts if is_local else self.counts
        earlier = counts.get(lines)
        counts[lines] = tuple(map(add, earlier, queries, strict=False)) if earlier else queries


class Groups:
    """The groups of the access domains that have been added. For every group, the search also tries failures of the
    paths from `location_lines`. `page_failures` says where the pages of access domains fail."""

    def __init__(
        self,
        config: Config,
        availability: Availability,
        table: LineTable,
        location_lines: frozenset[str],
        page_failures: Mapping[str, Failures],
    ) -> None:
        self._page_failures = page_failures
        self.config = config
        self.availability = availability
        self.location_lines = location_lines
        self.views = cache(partial(Views.of, table))
        self.clients = CountedClients(table)
        self.by_key: dict[str, Group] = {}
        self.layouts: dict[Hashable, Layout] = {}
        self.by_content: dict[tuple[Content, FailingSets], Group] = {}
        self._by_settings: dict[tuple[AnswerKey, FailingSets], Group] = {}
        self._contents = Contents(config)
        self._address_traits: dict[str, Hashable] = {}

    def add(self, domain: AccessDomain) -> None:
        """Adds an enabled access domain to its group."""
        key = domain.key
        failures = self._page_failures.get(key)
        failing_sets = frozenset(map(frozenset, failures.values())) if failures else _NO_FAILURES
        settings = answer_key(domain, self.config), failing_sets
        group = self._by_settings.get(settings)
        if group is None:
            group = self._group_of(domain, failing_sets)
            self._by_settings[settings] = group
        group.keys.append(key)
        self.by_key[key] = group

    def can_fail(self, address: str) -> bool:
        """Whether an address is available to any clients now."""
        return self.availability.addresses[address].anywhere.available

    def _group_of(self, domain: AccessDomain, failing_sets: FailingSets) -> Group:
        """The group of an access domain. The group and its layout are created if they do not exist yet."""
        content, pool_names = self._contents.of(domain)
        group = self.by_content.get((content, failing_sets))
        if group:
            return group

        settings, pool_contents, last_good = content
        addresses = tuple(dict.fromkeys([*pool.addresses for pool in pool_contents]))
        positions = {name: position for position, name in enumerate(addresses)}
        endpoints = [self.config.addresses[name].endpoint for name in addresses]
        layout_key = (
            settings,
            tuple([(pool.settings, *map(positions.get, pool.addresses)) for pool in pool_contents]),
            tuple(map(self._traits_of, addresses)),
            tuple(map(endpoints.index, endpoints)),  # equal endpoints are answered once
            None if last_good is None else tuple(name in last_good for name in addresses),
            frozenset(tuple(name in failing for name in addresses) for failing in failing_sets),
        )
        if layout_key not in self.layouts:
            self.layouts[layout_key] = Layout(domain, addresses, failing_sets, self)
        pools = {
            frozenset(filter(self.can_fail, pool.addresses)): name
            for name, pool in zip(pool_names, pool_contents, strict=True)
            if self.config.pools[name].enabled
        }
        group = Group(self.layouts[layout_key], addresses, pools)
        self.by_content[content, failing_sets] = group
        return group

    def _traits_of(self, name: str) -> Hashable:
        """All properties of an address that affect the choice of answers, except its name and its endpoint."""
        if name not in self._address_traits:
            address = self.config.addresses[name]
            override = self.config.overrides.get(name)
            self._address_traits[name] = (
                steering_of(self.availability.addresses[name]),
                address.enabled,
                address.mode,
                address.manual_status,
                override.state if override else None,
                address.endpoint if address.flatten else None,
            )
        return self._address_traits[name]
