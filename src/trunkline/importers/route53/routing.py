"""Applies Route 53's routing policies to the tree of a name, for each class of clients."""

from collections import defaultdict
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NamedTuple

from trunkline.importers.conversion import Conversion
from trunkline.importers.places import assign_lines
from trunkline.importers.route53.cidr import Location, networks_by_locations
from trunkline.importers.route53.conditions import UP
from trunkline.importers.route53.geography import Area, area_of, orders_of
from trunkline.importers.route53.groups import fits_a_site
from trunkline.importers.route53.record_sets import Choice, Member
from trunkline.importers.route53.rules import Answer, Outcome, draw, first, only_if, together
from trunkline.importers.settings import Unusable
from trunkline.lines.catalogue import DEFAULT, ancestors

MAX_MULTIVALUE_ANSWERS = 8

BY_DISTANCE = {"Region": "latency", "GeoProximityLocation": "geoproximity"}


class Client(NamedTuple):
    """A class of clients. `locations` are the CIDR locations that contain them, the narrowest first."""

    area: Area
    locations: tuple[Location, ...] = ()
    lines: frozenset[str] = frozenset()


@dataclass(frozen=True, slots=True)
class Router:
    """Finds the answers of one name, and lists what cannot be the same after the import."""

    name: str
    conversion: Conversion

    def outcomes_by_site(self, tree: Choice) -> dict[str, Outcome]:
        """What each region answers, if the name has latency records that the policy proximity can express."""
        while len(tree.members) == 1 and tree.members[0].target and tree.members[0].condition == UP:
            tree = tree.members[0].target
        place_count = sum(member.place is not None for member in tree.all_members())
        if tree.policy != "Region" or not 1 < len(tree.members) == len(tree.sites) == place_count:
            return {}
        outcomes = [self._member_outcome(member, Client(Area())) for member in tree.members]
        if not all(map(fits_a_site, outcomes)):
            return {}
        difference = "latency routing became the policy proximity: distance decides instead of measured times"
        self.conversion.differs(self.name, difference, "`trunkline probe` shows who gets which site")
        return {site.name: outcome for site, outcome in zip(tree.sites, outcomes, strict=True)}

    def outcomes_by_line(self, tree: Choice) -> dict[str, Outcome]:
        """What the clients on each line get. The result always includes the line `default`."""
        if not tree.members:
            raise Unusable("none of them can be converted")
        places = dict.fromkeys(member.place for member in tree.all_members())
        used_lines = [line for place in places if isinstance(place, Area) for line in place.lines()]
        for choice in (tree, *(member.target for member in tree.all_members() if member.target)):
            used_lines += orders_of(choice.sites)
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
        outcomes, _ = assign_lines(lines, lambda own: self._outcome(tree, Client(area_of(own), locations, own)))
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
        if choice.policy in BY_DISTANCE:
            return _nearest_first(choice, client)
        by_rank: dict[int, list[Member]] = defaultdict(list)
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
        return [by_rank[rank] for rank in sorted(by_rank)]

    def _list_differences(self, choice: Choice) -> None:
        if choice.policy in BY_DISTANCE and len(choice.members) > 1:
            converted = "clients get the place that is nearest to their country"
            difference = f"{BY_DISTANCE[choice.policy]} routing became lines: {converted}"
            self.conversion.differs(self.name, difference, "check the lines, or use the policy proximity")
            if not all(member.place for member in choice.members):
                difference = f"a region of {choice.name} is unknown, so its record set comes last"
                self.conversion.differs(self.name, difference, "add a pool for it on the lines of its clients")
        if choice.policy == "MultiValueAnswer" and len(choice.members) > MAX_MULTIVALUE_ANSWERS:
            difference = f"answers have all healthy records, instead of at most {MAX_MULTIVALUE_ANSWERS}"
            self.conversion.differs(self.name, difference, "for smaller answers, use the policy weight")
        locations = [member.place for member in choice.members if isinstance(member.place, Location)]
        for location in locations:
            for inner in sorted(location.inner.difference(other.name for other in locations)):
                difference = f"the CIDR location {inner} has no record set, and gets that of {location.name} around it"
                self.conversion.differs(self.name, difference, "check that with `trunkline compare`")


def _nearest_first(choice: Choice, client: Client) -> list[list[Member]]:
    """The record sets of each place. Where no distance is known, the order of the export decides."""
    sites = choice.sites
    orders = orders_of(sites)
    narrowest = max(client.lines.intersection(orders), key=lambda line: len(ancestors(line)), default=DEFAULT)
    order = orders.get(narrowest, range(len(sites)))
    tiers = [[member for member in choice.members if member.place == sites[position]] for position in order]
    return tiers + [[member] for member in choice.members if member.place is None]


def _rank(member: Member, client: Client) -> int | None:
    """The rank of a record set for a client; None if it is for other clients. A lower rank is used first.

    Locations, countries and continents get negative ranks, so that they come before the record set for all others.
    """
    match member.place:
        case Location() as location:
            if location not in client.locations:
                return None
            return client.locations.index(location) - len(client.locations)
        case Area(part=part) if part:
            return -3 if part in client.lines else None
        case Area(country, continent):
            if country:
                return -2 if country == client.area.country else None
            return -1 if continent == client.area.continent else None
    return member.rank
