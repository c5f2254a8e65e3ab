"""Applies Route 53's routing policies to the tree of a name, for each class of clients."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from math import inf
from typing import NamedTuple

from trunkline.importers.conversion import Conversion
from trunkline.importers.places import assign_lines
from trunkline.importers.route53.cidr import Location, networks_by_locations
from trunkline.importers.route53.conditions import UP
from trunkline.importers.route53.geography import Area, Site, area_of
from trunkline.importers.route53.record_sets import Choice, Member
from trunkline.importers.route53.rules import Answer, Outcome, draw, first, only_if, together
from trunkline.importers.settings import Unusable
from trunkline.lines.catalogue import DEFAULT

MAX_MULTIVALUE_ANSWERS = 8

BY_DISTANCE = {"Region": "latency", "GeoProximityLocation": "geoproximity"}


class Client(NamedTuple):
    """A class of clients. `locations` are the CIDR locations that contain them, the narrowest first."""

    area: Area
    locations: tuple[Location, ...] = ()


@dataclass(frozen=True, slots=True)
class Router:
    """Finds the answers of one name, and lists what cannot be the same after the import."""

    name: str
    conversion: Conversion

    def outcomes_by_line(self, tree: Choice) -> dict[str, Outcome]:
        """What the clients on each line get. The result always includes the line `default`."""
        if not tree.members:
            raise Unusable("none of them can be converted")
        places = dict.fromkeys(member.place for member in tree.all_members())
        used_lines = [line for place in places if isinstance(place, Area | Site) for line in place.lines()]
        outcomes = self._by_area(tree, used_lines, ())
        locations = [place for place in places if isinstance(place, Location)]
        for containing, networks in networks_by_locations(locations).items():
            by_area = self._by_area(tree, used_lines, containing)
            label = containing[0].name
            if len({outcome.rule for outcome in by_area.values()}) > 1:
                difference = (
                    f"the answer for the CIDR location {label} also depends on the country, but not after the import"
                )
                self.conversion.differs(self.name, difference, "put the pools of its country on its line")
            outcomes[self.conversion.line(label, map(str, networks))] = by_area[DEFAULT]
        return outcomes

    def _by_area(self, tree: Choice, lines: Sequence[str], locations: tuple[Location, ...]) -> dict[str, Outcome]:
        if not lines:
            return {DEFAULT: self._outcome(tree, Client(Area(), locations))}
        # Countries and continents are ranked alike at Route 53 and in trunkline, so there are no conflicts.
        outcomes, _ = assign_lines(lines, lambda own_lines: self._outcome(tree, Client(area_of(own_lines), locations)))
        return outcomes

    def _outcome(self, choice: Choice, client: Client) -> Outcome:
        """What a client gets: the best rank with a healthy record set. If none is healthy, all count as healthy."""
        self._list_differences(choice)
        tiers = [
            [(member.weight, self._member_outcome(member, client)) for member in tier]
            for tier in self._tiers(choice, client)
        ]
        if choice.policy == "MultiValueAnswer":
            healthy = together(outcome.healthy for _, outcome in tiers[0])
            last_resort = together(outcome.last_resort for _, outcome in tiers[0])
        else:
            healthy = first(draw((weight, outcome.healthy) for weight, outcome in tier) for tier in tiers)
            last_resort = draw((weight, outcome.last_resort) for weight, outcome in tiers[0])
        assert last_resort is not None
        return Outcome(healthy, last_resort)

    def _member_outcome(self, member: Member, client: Client) -> Outcome:
        """What a client gets from one record set.

        An alias is healthy while its own check is healthy. If the alias evaluates its target, something in the target
        must be healthy too. Whenever the alias is chosen, the target answers by its own rules.
        """
        if member.target is None:
            answer = Answer(member.values, UP, member.is_flattened)
            return Outcome(only_if(member.condition, answer), answer)
        target = self._outcome(member.target, client)
        healthy = only_if(member.condition, target.healthy if member.evaluates_target else target.rule)
        fails_only_with_target = member.evaluates_target and member.condition == UP
        return Outcome(healthy, target.last_resort if fails_only_with_target else target.rule)

    def _tiers(self, choice: Choice, client: Client) -> list[list[Member]]:
        """The record sets that the client can get, grouped by rank, the best first."""
        by_rank: dict[float, list[Member]] = defaultdict(list)
        for member in choice.members:
            rank = _rank(member, client)
            if rank is not None:
                by_rank[rank].append(member)
        if not by_rank:
            difference = (
                f"{choice.name} has no default location: other clients get its first record set instead of none"
            )
            self.conversion.differs(self.name, difference, "put the pool that they should get on the line default")
            return [[choice.members[0]]]
        if min(by_rank) == inf:  # no distance is known, so the order of the export decides
            return [[member] for member in choice.members]
        return [by_rank[rank] for rank in sorted(by_rank)]

    def _list_differences(self, choice: Choice) -> None:
        if choice.policy in BY_DISTANCE and len(choice.members) > 1:
            converted = "clients get the regions in their own country, or else the one nearest to their continent"
            difference = f"{BY_DISTANCE[choice.policy]} routing became lines: {converted}"
            self.conversion.differs(self.name, difference, "check the lines, or use the policy fastest")
        if choice.policy == "MultiValueAnswer" and len(choice.members) > MAX_MULTIVALUE_ANSWERS:
            difference = f"answers have all healthy records, instead of at most {MAX_MULTIVALUE_ANSWERS}"
            self.conversion.differs(self.name, difference, "for smaller answers, use the policy weight")
        locations = [member.place for member in choice.members if isinstance(member.place, Location)]
        for location in locations:
            for inner in sorted(location.inner.difference(other.name for other in locations)):
                difference = f"the CIDR location {inner} has no record set, and gets that of {location.name} around it"
                self.conversion.differs(self.name, difference, "check that with `trunkline compare`")


def _rank(member: Member, client: Client) -> float | None:
    """The rank of a record set for a client; None if it is for other clients. A lower rank is used first.

    Locations, countries and continents get negative ranks, so that they come before the record set for all others.
    """
    match member.place:
        case Location() as location:
            if location not in client.locations:
                return None
            return client.locations.index(location) - len(client.locations)
        case Site() as site:
            return site.distance(client.area)
        case Area(country, continent):
            if country:
                return -2 if country == client.area.country else None
            return -1 if continent == client.area.continent else None
    return member.rank
