"""Orders the members of lists with the policy `fastest` by their measured times, for each line that has locations.

Answers depend only on the stored order, not on times, so they are the same on all nodes and after a restart. A member
passes another one only for a clear and lasting gain, so a quiet network causes no writes. A member that the locations
of a line do not reach goes to the end of its order at once.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from math import inf
from statistics import median

from trunkline.documents.config import Config, Key
from trunkline.documents.node_documents import LineOrder, Ranking, list_name
from trunkline.documents.pool import Pool
from trunkline.health.availability import Availability
from trunkline.health.by_line import category_of, for_client, locations_by_line, without_repeats
from trunkline.lines.catalogue import DEFAULT, Category, chain
from trunkline.policies import find_policy
from trunkline.policies.policy import Member
from trunkline.steering.choose import CandidateList, Owner, address_members, pool_members, ranking_of

GAIN_SHARE, GAIN_SECONDS = 0.2, 0.010
"""A gain is clear if it is at least this share of the time, and at least so many seconds."""

LASTING = 300.0
"""Seconds for which a gain must be clear."""

Times = Callable[[str], Mapping[str, float]]
"""The seconds that checks of an address take, by location; infinite where they get no response."""

Reaches = Callable[[str, str], bool]
"""Whether an address is up by the locations on a line, also if health is not judged by line."""

Gain = tuple[str, str, str, str]
"""The kind of two members, a line, the faster member and the slower one. Without a faster one: any with a time.
Without both: the locations of other lines have times, and those of this one have none."""


@dataclass(frozen=True, slots=True)
class Measurement:
    """The present time of a member for a client.

    line        the line whose locations measure it; None if all do
    seconds     None if it has no time
    is_reached  whether these locations reach it
    faster_for  the seconds for which it has been clearly faster than the member in use; None if it is not
    """

    line: str | None
    seconds: float | None
    is_reached: bool
    faster_for: float | None


def ranked_lists(config: Config) -> list[Owner]:
    """The enabled access domains and pools whose policy needs a ranking."""
    owners: Iterable[Owner] = (*config.pools.values(), *config.access_domains.values())
    by_time = cache(lambda name: find_policy(name).by_time)
    return [one for one in owners if by_time(one.policy) and one.enabled]


@dataclass
class Ranker:
    """One look at the measured times. `before` has the start of each gain that was clear at the last look, and `gains`
    receives the same for this one. `now` and these times are those of a monotonic clock."""

    config: Config
    availability: Availability
    times: Times
    now: float
    before: Mapping[Gain, float] = field(default_factory=dict)
    reaches: Reaches = lambda address, line: True
    gains: dict[Gain, float] = field(default_factory=dict)

    def __post_init__(self) -> None:
        self._places = dict(locations_by_line({*self.config.locations, *self.config.found_lines}, self.config))
        self._on_line = cache(lambda line: self.availability.seen_from(chain(line)))
        self._time = cache(self._time_of)
        self._addresses = cache(self._addresses_of)

    def documents_to_store(self, owners: Iterable[Owner]) -> tuple[list[Ranking], list[Key]]:
        """The rankings of these lists that change, and the keys of the rankings of all other lists."""
        put: list[Ranking] = []
        obsolete = set(self.config.rankings)
        found: dict[object, tuple[LineOrder, ...]] = {}
        for owner in owners:
            name = list_name(owner.kind, owner.key)
            stored = ranking_of(owner, self.config)
            obsolete.discard(name)
            alike = name if isinstance(owner, Pool) else owner.settings, stored
            if alike not in found:
                found[alike] = self._orders(owner, stored)
            if found[alike] != stored:
                put.append(Ranking(name=name, orders=found[alike]))
        return put, [(Ranking.kind, name) for name in obsolete]

    def measurements(self, owner: Owner, active: str, client_lines: Sequence[str]) -> dict[str, Measurement]:
        """Those of the available members, for a client on these lines that gets the member `active`."""
        lines = (line for line in client_lines if line in self._places and not self._is_silent(owner, line))
        line = next(lines, DEFAULT)
        members = [member for member in self._members(owner, line) if member.available]
        times = {member.name: self._time(member.kind, member.name, line) for member in members}
        unreached = self._unreached(members, line)
        measured = {}
        for member in members:
            gain = member.kind, line, member.name, active
            is_faster = active in times and _is_clear_gain(times[member.name], times[active])
            measured[member.name] = Measurement(
                line=self._measuring_line(member, line) if member.name not in unreached else line,
                seconds=times[member.name] if times[member.name] < inf else None,
                is_reached=member.name not in unreached,
                faster_for=self.now - self.before.get(gain, self.now) if is_faster else None,
            )
        return measured

    def _orders(self, owner: Owner, stored: Sequence[LineOrder]) -> tuple[LineOrder, ...]:
        by_line = {one.line: one for one in stored}
        found: dict[str, LineOrder] = {}
        for line in (*self._places, DEFAULT):
            wider = chain(line) if category_of(line) >= Category.REGION else chain(line)[:-1]  # as they were left out
            own = next((by_line[one] for one in wider if one in by_line), None)
            if self._is_silent(owner, line) and (line not in by_line or self._note((owner.kind, line, "", ""))):
                continue  # a short silence, such as a restart of the agent, changes no answer
            members = self._members(owner, line)
            unreached = self._unreached(members, line)
            if order := self._next_order([member for member in members if member.name not in unreached], line, own):
                # They stay listed: a node that lacks the line's last reports would add them again at every look.
                last = [name for name in (own.members if own else ()) if name in unreached - {*order.members}]
                found[line] = order.model_copy(update={"members": (*order.members, *last)})
        return tuple(order for _, order in without_repeats(found, lambda one: (one.members, one.active)))

    def _next_order(self, members: Sequence[Member], line: str, stored: LineOrder | None) -> LineOrder | None:
        """The first order of a line follows from the times at once, as soon as all available members that are checked
        have one, or have been without for as long as a gain must last."""
        up = {one.name: self._time(one.kind, one.name, line) for one in members if one.available}
        if not up:
            return stored and stored.model_copy(update={"line": line})
        if stored is None:
            measured = {name: time for name, time in up.items() if time < inf}
            awaited = [one for one in members if measured and one.available and self._is_awaited(one, line)]
            is_overdue = [self._note((one.kind, line, "", one.name)) for one in awaited]
            if not (measured and all(is_overdue)):
                return None
            first = sorted(measured, key=measured.__getitem__)
            return LineOrder(line=line, members=tuple(first), active=first[0])

        def passes(name: str, other: str) -> bool:
            return name in up and other in up and self._has_lasted((members[0].kind, line, name, other), up)

        names = [one.name for one in members]
        order: list[str] = []
        for name in dict.fromkeys([*filter(names.__contains__, stored.members), *names]):
            passed = [place for place, other in enumerate(order) if passes(name, other)]
            order.insert(min(passed, default=len(order)), name)
        active = stored.active if stored.active in up else next(filter(up.__contains__, order))
        faster = [name for name in order if passes(name, active)]
        known = tuple(name for name in order if name in stored.members or up.get(name, inf) < inf)
        return LineOrder(line=line, members=known, active=next(iter(faster), active))

    def _has_lasted(self, gain: Gain, times: Mapping[str, float]) -> bool:
        """Whether the gain is clear, and has been for long enough."""
        return _is_clear_gain(times[gain[2]], times[gain[3]]) and self._note(gain)

    def _unreached(self, members: Sequence[Member], line: str) -> set[str]:
        """The available members of which the line reaches at most half of the addresses that it would get. None if that
        is so for all: its locations may be what is cut off."""
        available = [member for member in members if member.available]
        unreached = set()
        for member in available:
            addresses = self._addresses(member.kind, member.name, line)
            if 2 * sum(self.reaches(address, line) for address in addresses) <= len(addresses):
                unreached.add(member.name)
        return unreached if len(unreached) < len(available) else set()

    def _is_silent(self, owner: Owner, line: str) -> bool:
        """Whether only locations on other lines have anything to say about the members."""
        places = self._places.get(line)
        if places is None:
            return False
        members = [member for member in self._members(owner, line) if member.available]
        addresses = (address for member in members for address in self._addresses(member.kind, member.name, line))
        reporting = {place for address in addresses for place in self.times(address)}
        return bool(reporting) and places.isdisjoint(reporting) and not self._unreached(members, line)

    def _measuring_line(self, member: Member, line: str) -> str | None:
        """The line whose locations have the times of a member for clients on `line`; None if all locations count."""
        reporting = {place for name in self._addresses(member.kind, member.name, line) for place in self.times(name)}
        return next((wider for wider in chain(line) if not reporting.isdisjoint(self._places.get(wider, ()))), None)

    def _note(self, gain: Gain) -> bool:
        """Records that a gain is there. Returns whether it has been for long enough."""
        self.gains[gain] = since = self.before.get(gain, self.now)
        return self.now - since >= LASTING

    def _members(self, owner: Owner, line: str) -> list[Member]:
        seen = self._on_line(line)
        if isinstance(owner, Pool):
            return address_members(owner, self.config, seen.addresses)
        return pool_members(owner, self.config, seen.pools)

    def _addresses_of(self, kind: str, name: str, line: str) -> list[str]:
        """The addresses that clients on the line get from an available member."""
        if kind != Pool.kind:
            return [name]
        pool = self.config.pools[name]
        addresses = CandidateList(pool, self._members(pool, line), self.config)
        return [one.name for one in addresses.pick(addresses.best(chain(line)), parent_lines=False).members]

    def _time_of(self, kind: str, name: str, line: str) -> float:
        """The median of the times at the locations on the line, or else on a wider one, or else at all."""
        found = []
        for times in filter(None, map(self.times, self._addresses(kind, name, line))):
            by_line = tuple((one, there) for one, places in self._places.items() if (there := places & times.keys()))
            found.append(median(times[place] for place in for_client(by_line, chain(line), frozenset(times))))
        return median(found) if found else inf

    def _is_awaited(self, member: Member, line: str) -> bool:
        """Whether a member lacks a time from the line itself, although locations there check it."""
        here = self._places.get(line)
        for name in self._addresses(member.kind, member.name, line):
            times = self.times(name).keys()
            for ref in self.config.addresses[name].monitors[:1]:
                places = self.config.monitors[ref.monitor].places
                expected = here.intersection(places or here) if here else None
                if not times or (expected and expected.isdisjoint(times)):
                    return True
        return False


def _is_clear_gain(time: float, other: float) -> bool:
    """Any time is a gain over none."""
    return time < inf and other - time >= max(GAIN_SECONDS, GAIN_SHARE * other)
