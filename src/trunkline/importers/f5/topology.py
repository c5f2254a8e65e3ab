"""Topology records: the score of each pool or member for a client, and the lines that follow from the scores."""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Sequence
from dataclasses import dataclass
from functools import cache, lru_cache
from ipaddress import ip_network
from typing import NamedTuple

from trunkline.documents.values.ip_text import IPNetwork
from trunkline.importers.f5.global_settings import GlobalSettings
from trunkline.importers.f5.objects import Entry, Objects
from trunkline.importers.f5.selectors import Selector, Selectors, Trait, Traits
from trunkline.importers.listing import Caveat
from trunkline.importers.places import assign_lines, with_supernets
from trunkline.importers.settings import Settings, Unusable
from trunkline.lines.catalogue import DEFAULT

LONGEST_MATCH_ORDER = ("subnet", "datacenter", "pool", "region", "isp", "geoip-isp", "state", "country", "continent")


WILDCARD_DISCOUNT = 0.5
"""Subtracted from the score of a record that matches all clients, so that a narrower record with that score wins."""

TIE = Caveat(
    "a topology record for 0.0.0.0/0 has the same score as a narrower one: BIG-IP may take turns between their "
    "destinations, while trunkline follows the narrower record",
    "keep that, or merge the pools",
)


class Record(NamedTuple):
    """A topology record. Records are tried in the order of their `rank`."""

    clients: Selector
    destination: Selector
    score: float
    rank: tuple[int, ...]
    settings: Settings


@dataclass(slots=True)
class SubnetClass:
    """Subnets that are all selected by the same selectors. `traits` are the traits of one representative subnet."""

    label: str
    networks: list[IPNetwork]
    traits: Traits
    is_within_others: bool
    is_public: bool
    line: str = ""
    """The code of its custom line, once that is needed."""


class Topology:
    """All topology records of an export."""

    def __init__(self, objects: Objects, global_settings: GlobalSettings) -> None:
        self.conversion = objects.conversion
        self.selectors = Selectors(objects)
        self._records: list[Record] = []
        self._caveats: list[Caveat] = []
        self._subnet_classes: dict[tuple[Selector, ...], list[SubnetClass]] = {}
        for entry in objects.all("topology"):
            with self.conversion.reading_object(entry.settings.label):
                self._records.append(self._read(entry, longest_match=global_settings.longest_match))
        if len(self._records) < len(objects.all("topology")):
            self._caveats.append(Caveat("it uses topology, and some records are left out", "correct these records"))
        self._records.sort(key=lambda record: record.rank)
        self._caveats += self._unknown_destinations()
        self._positions: dict[Trait, list[int]] = defaultdict(list)
        """For each trait, the positions of the records whose destination mentions it."""
        for position, record in enumerate(self._records):
            for selector in record.destination.tree():
                for trait in selector.traits:
                    self._positions[trait].append(position)

    def scores(self, candidates: Iterable[Traits]) -> Scores:
        """The scores of these pools and members. The current name becomes a user of the records that concern them."""
        records = {traits: self._records_for(traits) for traits in candidates}
        by_id = {id(record): record for matching in records.values() for record in matching}
        used = by_id.values()
        clients = [selector for record in used for selector in record.clients.tree()]
        destinations = [selector for record in used for selector in record.destination.tree()]
        record_settings = [record.settings for record in used]
        region_settings = [selector.settings for selector in clients + destinations]
        for settings in (*record_settings, *region_settings):
            if settings is not None:
                settings.use()
        caveats = [*selector.caveats for selector in clients]
        if records:
            caveats += self._caveats
        return Scores(self, records, tuple(dict.fromkeys(clients)), caveats)

    def subnet_classes(self, selectors: tuple[Selector, ...]) -> list[SubnetClass]:
        """The subnets of these selectors, grouped by which of the selectors contain them."""
        with_subnets = tuple(selector for selector in selectors if any(map(_is_network, selector.traits)))
        if with_subnets not in self._subnet_classes:
            self._subnet_classes[with_subnets] = _divide(with_subnets)
        return self._subnet_classes[with_subnets]

    def _records_for(self, traits: Traits) -> list[Record]:
        positions = {position for trait in traits for position in self._positions.get(trait, ())}
        records = (self._records[position] for position in sorted(positions))
        return [record for record in records if record.destination.selects(traits)]

    def _unknown_destinations(self) -> list[Caveat]:
        """Caveats for the records whose destination cannot be matched with pools and members."""
        caveats = []
        for record in self._records:
            for selector in record.destination.tree():
                if selector.names_a_place:
                    text = f"a topology record selects servers by their location ({selector.label}), which is ignored"
                    caveats.append(Caveat(text, "set the `lines` of the pools by hand"))
                else:
                    caveats += selector.caveats
        return list(dict.fromkeys(caveats))

    def _read(self, entry: Entry, *, longest_match: bool) -> Record:
        client_side, separator, server = entry.name.partition(" server: ")
        if not separator or not client_side.startswith("ldns: "):
            raise Unusable("it does not have the form `ldns: … server: …`")
        ldns = client_side.removeprefix("ldns: ")
        clients = self.selectors.read(ldns)
        destination = self.selectors.read(server)
        score = entry.settings.number("score", 1)
        order = entry.settings.number("order", 0)
        rank = (*_longest_match_rank(ldns, server), -score, order) if longest_match else (order,)
        discount = WILDCARD_DISCOUNT if score > 0 and _is_wildcard(ldns) else 0
        return Record(clients, destination, score - discount, rank, entry.settings)


@dataclass(slots=True)
class Scores:
    """The records that concern the pools and members of one wide IP."""

    _topology: Topology
    _records: dict[Traits, list[Record]]
    _clients: tuple[Selector, ...]
    caveats: list[Caveat]

    def of(self, candidate: Traits, client: Traits) -> float:
        """The score of the first record that selects both the candidate and the client; 0 if there is none."""
        return next((record.score for record in self._records[candidate] if record.clients.selects(client)), 0)

    def list_ties(self, scores: Collection[float]) -> None:
        """Adds a caveat if only the discount of a wildcard separates two of these competing scores."""
        discounted = [score for score in scores if score % 1]  # all other scores are whole numbers
        if any(score + WILDCARD_DISCOUNT in scores for score in discounted):
            self.caveats.append(TIE)

    def by_line[T: Hashable](self, choose: Callable[[Traits], T]) -> dict[str, T]:
        """What `choose` gives the clients on each line, with as few lines as possible.

        Adds the custom lines that are needed to the conversion.
        """
        if not self._clients:
            return {DEFAULT: choose(frozenset({DEFAULT}))}
        used_lines = {trait for selector in self._clients for trait in selector.traits if isinstance(trait, str)}
        places: set[Traits] = set()

        @cache
        def choose_for_place(place: Traits) -> T:
            places.add(place)
            return choose(place)

        chosen, conflicts = assign_lines(used_lines, lambda lines: choose_for_place(lines & {*used_lines, DEFAULT}))
        for conflict in conflicts:
            self.caveats.append(Caveat(f"no line has exactly these clients: {conflict}", "add a custom line for them"))
        return self._by_custom_line(choose, places) | chosen

    def _by_custom_line[T: Hashable](self, choose: Callable[[Traits], T], places: set[Traits]) -> dict[str, T]:
        """What the clients on each custom line get.

        A custom line precedes all other lines, so the answer cannot depend on the location of its clients.
        """
        chosen = {}
        nowhere: Traits = frozenset({DEFAULT})
        for subnets in self._topology.subnet_classes(self._clients):
            possible_places = {nowhere, *places} if subnets.is_public else {nowhere}
            answers = {place: choose(place | subnets.traits) for place in possible_places}
            if not subnets.is_within_others and all(answer == choose(place) for place, answer in answers.items()):
                continue
            if len(set(answers.values())) > 1:
                text = f"clients in {subnets.label} are steered by their subnet alone, on BIG-IP also by their place"
                self.caveats.append(Caveat(text, "divide the custom line by place"))
            if not subnets.line:
                subnets.line = self._topology.conversion.line(subnets.label, map(str, subnets.networks))
            chosen[subnets.line] = answers[nowhere]
        return chosen


@lru_cache(4096)
def traits_of_server(address: str, datacenter: str) -> Traits:
    """The traits of a member with an IP address."""
    return frozenset({DEFAULT, ("datacenter", datacenter), *with_supernets(ip_network(address))})


def _divide(selectors: Sequence[Selector]) -> list[SubnetClass]:
    known = {trait for selector in selectors for trait in selector.traits if isinstance(trait, IPNetwork)}
    lengths = {network.prefixlen for network in known}
    classes: dict[tuple[Selector, ...], dict[IPNetwork, Traits]] = defaultdict(dict)
    for network in sorted(known, key=lambda network: (network.version, network)):
        supernets = (network.supernet(new_prefix=length) for length in lengths if length <= network.prefixlen)
        traits: Traits = frozenset(known.intersection(supernets))
        containing = tuple(selector for selector in selectors if not selector.traits.isdisjoint(traits))
        classes[containing][network] = traits
    return [_subnet_class(containing, traits_by_network) for containing, traits_by_network in classes.items()]


def _subnet_class(selectors: Sequence[Selector], traits_by_network: dict[IPNetwork, Traits]) -> SubnetClass:
    networks = list(traits_by_network)
    label = next(selector.label for selector in selectors if networks[0] in selector.traits)
    is_within_others = any(not traits <= traits_by_network.keys() for traits in traits_by_network.values())
    is_public = any(network.is_global or network.prefixlen == 0 for network in networks)
    return SubnetClass(label, networks, traits_by_network[networks[0]], is_within_others, is_public)


def _is_network(trait: Trait) -> bool:
    return isinstance(trait, IPNetwork)


def _longest_match_rank(ldns: str, server: str) -> tuple[int, ...]:
    """The sort key of a record for longest match.

    Records for all clients come last. Among the rest, records without `not` come first. Ties go to the narrower record.
    """
    return _is_wildcard(ldns), ldns.startswith("not "), server.startswith("not "), *_width(ldns), *_width(server)


def _is_wildcard(side: str) -> bool:
    return side.startswith("subnet ") and side.endswith("/0")


def _width(side: str) -> tuple[int, int]:
    """A sort key that puts narrower sides first: by their kind, and subnets by their prefix length."""
    kind, _, value = side.removeprefix("not ").partition(" ")
    length = value.partition("/")[2] or "128"
    prefix_length = int(length) if kind == "subnet" and length.isdecimal() else 0
    return LONGEST_MATCH_ORDER.index(kind), -prefix_length
