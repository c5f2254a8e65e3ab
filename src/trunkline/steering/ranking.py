"""Implements the policy `fastest`: orders the members of a list by response time, for each line that has locations.

Answers depend only on the stored order, not on times, so they are the same on all nodes and after a restart. A member
overtakes another only for a clear and lasting gain, so a quiet network causes no writes. If the locations of a line do
not reach a member, that member moves to the end of the line's order at once.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from math import inf
from statistics import median
from typing import NamedTuple

from trunkline.documents.active_members import Owner
from trunkline.documents.config import Config, Key
from trunkline.documents.node_documents import LineOrder, Ranking, list_name
from trunkline.documents.pool import Pool
from trunkline.health.availability import Availability
from trunkline.health.by_line import (
    category_of,
    deciding_locations,
    locations_by_line,
    stand_ins,
    without_repeats,
)
from trunkline.lines.catalogue import DEFAULT, Category, chain
from trunkline.policies import find_policy
from trunkline.policies.policy import Member
from trunkline.steering.candidates import CandidateList, address_members, pool_members, ranking_of

GAIN_SHARE = 0.2
"""A gain is the time by which one member is faster than another. It is clear if it is at least this share of the slower
member's time, and at least GAIN_SECONDS."""

GAIN_SECONDS = 0.010

MIN_GAIN_DURATION = 300.0
"""Seconds for which a gain must stay clear before it changes an order."""

Times = Callable[[str], Mapping[str, float]]
"""The seconds that checks of an address take, by location; infinite where they get no response."""

Reaches = Callable[[str, str], bool]
"""Takes an address and a line. Says whether the locations on that line find the address up, even if health is not
judged by line."""


class Gain(NamedTuple):
    """A finding about a line. It changes the line's order only after it has lasted for MIN_GAIN_DURATION.

    There are three findings:

    - `faster` and `slower` are set: one member is faster than the other.
    - Only `slower` is set: that member has no measured time, while other members have times.
    - Both are empty: the locations on the line report no times, while other locations do.
    """

    kind: str
    line: str
    faster: str = ""
    slower: str = ""


@dataclass(frozen=True, slots=True)
class Measurement:
    """The present response time of a member, as it applies to a client."""

    line: str | None
    """The line whose locations measure the time; None if the times of all locations count."""
    seconds: float | None
    """The response time; None if none has been measured."""
    is_reached: bool
    """Whether the measuring locations reach the member."""
    faster_for: float | None
    """For how many seconds the member has been clearly faster than the active member; None if it is not faster."""


def ranked_lists(config: Config) -> list[Owner]:
    """The enabled access domains and pools whose policy needs a ranking."""
    owners: Iterable[Owner] = (*config.pools.values(), *config.access_domains.values())
    needs_ranking = cache(lambda policy: find_policy(policy).by_time)
    return [owner for owner in owners if needs_ranking(owner.policy) and owner.enabled]


@dataclass
class Ranker:
    """Evaluates the measured times once.

    `before` has the start of each gain that was clear at the last evaluation. `gains` receives the starts of the gains
    that are clear now. `now` and these starts are times of a monotonic clock.
    """

    config: Config
    availability: Availability
    times: Times
    now: float
    before: Mapping[Gain, float] = frozendict()
    reaches: Reaches = lambda address, line: True
    gains: dict[Gain, float] = field(default_factory=dict)

    def __post_init__(self) -> None:
        locations = {*self.config.locations, *self.config.found_lines}
        self._locations_on = dict(locations_by_line(locations, self.config))
        self._stand_ins = stand_ins(self.config)
        self._on_line = cache(lambda line: self.availability.seen_from(chain(line)))
        self._time = cache(self._time_of)
        self._addresses = cache(self._addresses_of)

    def documents_to_store(self, owners: Iterable[Owner]) -> tuple[list[Ranking], list[Key]]:
        """Returns the changed rankings of the `owners`, and the keys of the obsolete rankings. A stored ranking is
        obsolete if its owner is not in `owners`."""
        put: list[Ranking] = []
        obsolete = set(self.config.rankings)
        new_orders: dict[object, tuple[LineOrder, ...]] = {}
        for owner in owners:
            name = list_name(owner.kind, owner.key)
            stored = ranking_of(owner, self.config)
            obsolete.discard(name)
            list_identity = name if isinstance(owner, Pool) else owner.settings  # equal settings give equal orders
            cache_key = list_identity, stored
            if cache_key not in new_orders:
                new_orders[cache_key] = self._orders(owner, stored)
            if new_orders[cache_key] != stored:
                put.append(Ranking(name=name, orders=new_orders[cache_key]))
        return put, [(Ranking.kind, name) for name in obsolete]

    def measurements(self, owner: Owner, active: str, client_lines: Sequence[str]) -> dict[str, Measurement]:
        """The times of the available members, for a client on these lines that gets the member `active`."""
        lines = (line for line in client_lines if line in self._locations_on and not self._is_silent(owner, line))
        line = next(lines, DEFAULT)
        members = [member for member in self._members(owner, line) if member.available]
        times = {member.name: self._time(member.kind, member.name, line) for member in members}
        unreached = self._unreached(members, line)
        measured = {}
        for member in members:
            gain = Gain(member.kind, line, member.name, active)
            is_faster = active in times and _is_clear_gain(times[member.name], times[active])
            measured[member.name] = Measurement(
                line=self._measuring_line(member, line) if member.name not in unreached else line,
                seconds=times[member.name] if times[member.name] < inf else None,
                is_reached=member.name not in unreached,
                faster_for=self.now - self.before.get(gain, self.now) if is_faster else None,
            )
        return measured

    def _orders(self, owner: Owner, stored: Sequence[LineOrder]) -> tuple[LineOrder, ...]:
        stored_by_line = {order.line: order for order in stored}
        orders: dict[str, LineOrder] = {}
        for line in (*self._locations_on, DEFAULT):
            if self._loses_order(owner, line, has_order=line in stored_by_line):
                continue
            previous = _order_in_effect(stored_by_line, line)
            members = self._members(owner, line)
            unreached = self._unreached(members, line)
            reached = [member for member in members if member.name not in unreached]
            order = self._next_order(reached, line, previous)
            if order is None:
                continue
            # Unreached members stay listed: a node that lacks the line's last reports would add them again each time.
            previous_names = previous.members if previous else ()
            at_the_end = [name for name in previous_names if name in unreached and name not in order.members]
            orders[line] = order.model_copy(update={"members": (*order.members, *at_the_end)})
        distinct_orders = without_repeats(orders, lambda order: (order.members, order.active))
        return tuple(order for _, order in distinct_orders)

    def _loses_order(self, owner: Owner, line: str, *, has_order: bool) -> bool:
        """Whether a line gets no order because its locations report no times. An existing order is dropped only after
        MIN_GAIN_DURATION, so that a short silence, such as a restart of the agent, changes no answer."""
        if not self._is_silent(owner, line):
            return False
        return not has_order or self._note(Gain(owner.kind, line))

    def _next_order(self, members: Sequence[Member], line: str, stored: LineOrder | None) -> LineOrder | None:
        """The order of a line after this evaluation; None if the line has no order yet."""
        times = {member.name: self._time(member.kind, member.name, line) for member in members if member.available}
        if not times:
            return stored.model_copy(update={"line": line}) if stored else None
        if stored is None:
            return self._first_order(members, line, times)

        def overtakes(name: str, other: str) -> bool:
            if name not in times or other not in times or not _is_clear_gain(times[name], times[other]):
                return False
            return self._note(Gain(members[0].kind, line, name, other))

        names = [member.name for member in members]
        stored_names = [name for name in stored.members if name in names]
        new_names = [name for name in names if name not in stored.members]
        order: list[str] = []
        for name in stored_names + new_names:
            overtaken_positions = [position for position, other in enumerate(order) if overtakes(name, other)]
            order.insert(min(overtaken_positions, default=len(order)), name)

        active = stored.active
        if active not in times:
            active = next(name for name in order if name in times)
        faster = [name for name in order if overtakes(name, active)]
        ranked = tuple(name for name in order if name in stored.members or times.get(name, inf) < inf)
        return LineOrder(line=line, members=ranked, active=faster[0] if faster else active)

    def _first_order(self, members: Sequence[Member], line: str, times: Mapping[str, float]) -> LineOrder | None:
        """The first order of a line, which follows directly from the times. Returns None while the time of an
        available member is still awaited, but waits for at most MIN_GAIN_DURATION."""
        measured = [name for name, time in times.items() if time < inf]
        if not measured:
            return None
        awaited = [member for member in members if member.available and self._is_awaited(member, line)]
        # A list and not a generator, because `_note` must record every member.
        is_overdue = [self._note(Gain(member.kind, line, slower=member.name)) for member in awaited]
        if not all(is_overdue):
            return None
        measured.sort(key=lambda name: times[name])
        return LineOrder(line=line, members=tuple(measured), active=measured[0])

    def _unreached(self, members: Sequence[Member], line: str) -> set[str]:
        """The available members that the line does not reach. A member is unreached if the line's locations reach at
        most half of the addresses that clients on the line would get from it.

        Empty if all members are unreached, because the line's locations may then be cut off themselves.
        """
        available = [member for member in members if member.available]
        unreached = set()
        for member in available:
            addresses = self._addresses(member.kind, member.name, line)
            reached = [address for address in addresses if self.reaches(address, line)]
            if len(reached) <= len(addresses) / 2:
                unreached.add(member.name)
        return unreached if len(unreached) < len(available) else set()

    def _is_silent(self, owner: Owner, line: str) -> bool:
        """Whether the locations on this line report no times for the members, while other locations do."""
        locations = self._locations_on.get(line)
        if locations is None:
            return False
        members = [member for member in self._members(owner, line) if member.available]
        reporting = {location for member in members for location in self._reporting_locations(member, line)}
        return bool(reporting) and locations.isdisjoint(reporting) and not self._unreached(members, line)

    def _measuring_line(self, member: Member, line: str) -> str | None:
        """The line whose locations have the times of a member for clients on `line`; None if all locations count."""
        reporting = self._reporting_locations(member, line)
        for wider_line in chain(line):
            if not reporting.isdisjoint(self._locations_on.get(wider_line, ())):
                return wider_line
        return None

    def _reporting_locations(self, member: Member, line: str) -> set[str]:
        addresses = self._addresses(member.kind, member.name, line)
        return {location for address in addresses for location in self.times(address)}

    def _note(self, gain: Gain) -> bool:
        """Records that a gain is clear now. Returns whether it has been clear for MIN_GAIN_DURATION."""
        since = self.before.get(gain, self.now)
        self.gains[gain] = since
        return self.now - since >= MIN_GAIN_DURATION

    def _members(self, owner: Owner, line: str) -> list[Member]:
        if not isinstance(owner, Pool):
            return pool_members(owner, self.config, self._on_line(line).pools)
        if self.config.flattened:  # such an address can be down for one IP version only
            availability = self.availability.in_pool(owner).seen_from(chain(line))
            return address_members(owner, self.config, availability.addresses)
        return address_members(owner, self.config, self._on_line(line).addresses)

    def _addresses_of(self, kind: str, name: str, line: str) -> list[str]:
        """The addresses that clients on the line get from an available member."""
        if kind != Pool.kind:
            return [name]
        pool = self.config.pools[name]
        addresses = CandidateList(pool, self._members(pool, line), self.config)
        return [member.name for member in addresses.pick(addresses.best(chain(line)), parent_lines=False).members]

    def _time_of(self, kind: str, name: str, line: str) -> float:
        """The time of a member: the median over the addresses that clients on the line get from it."""
        all_times = [self.times(address) for address in self._addresses(kind, name, line)]
        address_times = [self._median_for_line(times, line) for times in all_times if times]
        return median(address_times) if address_times else inf

    def _median_for_line(self, times: Mapping[str, float], line: str) -> float:
        """The median of the times at the locations on the line. If these locations have no times, the locations on a
        wider line are used, and as a last resort all locations."""
        reporting = frozenset(times)
        deciding = deciding_locations(self._locations_on, self._stand_ins, chain(line), reporting)
        return median(times[location] for location in deciding)

    def _is_awaited(self, member: Member, line: str) -> bool:
        """Whether a time for this member is still to come.

        That is the case if one of its checked addresses has no time from any location. It is also the case if locations
        on this line check the address, but none of them has reported a time.
        """
        on_line = self._locations_on.get(line, frozenset())
        for name in self._addresses(member.kind, member.name, line):
            monitor_refs = self.config.addresses[name].monitors
            if not monitor_refs:
                continue
            checking = self.config.monitors[monitor_refs[0].monitor].places  # empty: all locations
            expected = on_line.intersection(checking) if checking else on_line
            reporting = self.times(name).keys()
            if not reporting or (expected and expected.isdisjoint(reporting)):
                return True
        return False


def _order_in_effect(stored_by_line: Mapping[str, LineOrder], line: str) -> LineOrder | None:
    """The stored order that applies to a line. A line is not stored if its order equals the order of a wider line, so
    the wider line's order applies then.

    The order of the default line applies only to regions: see `without_repeats`.
    """
    candidates = chain(line)
    if category_of(line) < Category.REGION:
        candidates = candidates[:-1]  # without default
    return next((stored_by_line[code] for code in candidates if code in stored_by_line), None)


def _is_clear_gain(time: float, other: float) -> bool:
    """Whether `time` is clearly shorter than `other`. Any time is a gain over a missing (infinite) time."""
    return time < inf and other - time >= max(GAIN_SECONDS, GAIN_SHARE * other)
