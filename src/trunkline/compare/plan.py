"""Decides which names, types and lines are compared, and how often each answer is drawn."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field

import dns.rdatatype

from trunkline.compare.draws import WEIGHTED_FACTOR
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import MAX_NAME_LENGTH, to_text, with_parents
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.zone import Zone
from trunkline.importers.answers import ADDRESS_TYPES
from trunkline.importers.conversion import Seen
from trunkline.lines.catalogue import DEFAULT, canonical

USUAL_TYPES = (*ADDRESS_TYPES, "MX", "TXT", "SRV", "CAA", "HTTPS")
"""Every name is queried for these types. A CNAME record or a delegation shows in the answer to any of them."""

NOT_COMPARED = frozenset(["SOA", "DNSKEY", "RRSIG", "NSEC", "NSEC3", "NSEC3PARAM", "CDS", "CDNSKEY", "ZONEMD"])
"""Types that always differ between two providers."""

DELEGATION_TYPES = ("NS", "DS")
"""Types that are compared only below the apex. No other type is compared at a delegation, and none below it."""

CARRIERS = ("telecom", "unicom", "mobile")
CONTINENTS = ("os_asia", "os_euro", "os_namerica", "os_samerica", "os_africa", "os_oceanica")
USUAL_LINES = (*CARRIERS, *CONTINENTS, DEFAULT)
"""Every name is queried on these lines, because the other server may have lines that this node lacks."""

MADE_UP_LABEL = "trunkline-compare"
"""The first label of the names that only a wildcard answers."""

QUERY_BUDGET = 45_000
"""The queries that large zones spend on lines and on repeated draws: seven and a half minutes at the highest rate."""

MIN_DRAWS = 10
MAX_DRAWS = 50

MIN_RATE = 20
MAX_RATE = 100
"""Queries a second. Small zones get MIN_RATE, and zones of 200 names or more get MAX_RATE."""


@dataclass(slots=True)
class Name:
    """A name to compare, with the types and lines that this node or the export has for it.

    A name `is_guessed` if neither this node nor the export has records for it. Servers disagree about whether such
    names exist.
    """

    name: str
    types: set[str] = field(default_factory=set)
    lines: set[str] = field(default_factory=set)
    is_guessed: bool = False

    @property
    def queried_types(self) -> Sequence[str]:
        """The types to query, A first."""
        if "NS" in self.types:
            return DELEGATION_TYPES
        return (*USUAL_TYPES, *sorted(self.types.difference(USUAL_TYPES)))


@dataclass(frozen=True, slots=True)
class Plan:
    """The names of a zone, and all lines that it uses. `answers` estimates how many answers need repeated draws."""

    names: Sequence[Name]
    lines: Sequence[str]
    answers: int

    @property
    def draws(self) -> int:
        """How often each answer can be drawn within the budget."""
        return min(max(QUERY_BUDGET // self.answers, MIN_DRAWS), MAX_DRAWS)

    @property
    def rate(self) -> int:
        """Queries a second. Small zones get a lower rate, because rate limits count the queries for the same name."""
        return min(max(len(self.names) // 2, MIN_RATE), MAX_RATE)

    @property
    def has_every_line(self) -> bool:
        """Whether the budget is enough to query every name on all lines of the zone."""
        return len(self.names) * len(self.lines) <= QUERY_BUDGET or len(self.lines) == len(USUAL_LINES)

    def lines_for(self, name: Name, type: str) -> Sequence[str]:
        """The lines on which a question is asked."""
        if type not in name.types and type not in ADDRESS_TYPES:
            return (DEFAULT,)
        if self.has_every_line and (type == "A" or type in name.types):
            return self.lines
        return [line for line in self.lines if line in name.lines or line in USUAL_LINES]


def make_plan(config: Config, zone: str, exported: Iterable[Seen] = ()) -> Plan:
    """The plan for a zone of the node, and for what an export has in that zone."""
    domains = [domain for domain in config.access_domains.values() if _is_in_zone(domain.name, zone, config)]
    of_export = [seen for seen in exported if _is_in_zone(seen.name, zone, config)]
    names: dict[str, Name] = {zone: Name(zone)}
    for seen in (*seen_in_zone(config.zones[zone]), *_steered(domains, config), *of_export):
        name = names.setdefault(seen.name, Name(seen.name))
        name.lines.add(canonical(seen.line))
        name.types.update(_compared_types(seen.type))
    names[zone].types.difference_update(DELEGATION_TYPES)
    delegations = {name.name for name in names.values() if "NS" in name.types}
    names = {text: name for text, name in names.items() if delegations.isdisjoint(with_parents(text)[1:])}
    guessed = {text: Name(text, is_guessed=True) for text in _guessed_names(names, zone)}
    names = guessed | names
    queried = [_under_wildcard(name) for _, name in sorted(names.items())]
    queried = [name for name in queried if len(name.name) <= MAX_NAME_LENGTH]
    used_lines = {*name.lines for name in queried}
    lines = [*sorted(used_lines.difference(USUAL_LINES)), *USUAL_LINES]
    answers_by_type = sum(len(name.types) or 1 for name in queried)
    further_answers_by_line = sum(_answers(domain, config) - 1 for domain in domains)
    return Plan(queried, lines, max(answers_by_type + further_answers_by_line, 1))


def _is_in_zone(name: str, zone: str, config: Config) -> bool:
    return config.zone_of(name) is config.zones[zone]


def seen_in_zone(zone: Zone) -> Iterator[Seen]:
    """The names and types of a zone's records."""
    for name, record_sets in zone.contents.sets.items():
        for type in record_sets:
            yield Seen(to_text(name), "ALIAS" if type == ALIAS else dns.rdatatype.to_text(type))


def _steered(domains: Iterable[AccessDomain], config: Config) -> Iterator[Seen]:
    for domain in domains:
        address_refs = [*config.pools[pool_ref.pool].addresses for pool_ref in domain.pools]
        lines = {*ref.lines for ref in (*domain.pools, *address_refs)}
        yield from (Seen(domain.name, domain.type, line) for line in (DEFAULT, *lines))


def _compared_types(type: str) -> Sequence[str]:
    """The query types that test a record type of a zone or an export; empty for a type that only the provider knows."""
    if type in ("ALIAS", "ANAME"):
        return ADDRESS_TYPES
    if type == "CNAME":  # clients get a CNAME by querying for A, and some servers steer only such queries
        return ("A",)
    try:
        code = dns.rdatatype.from_text(type)
    except dns.rdatatype.UnknownRdatatype, ValueError:
        return ()
    standard_name = dns.rdatatype.to_text(code)
    if standard_name in NOT_COMPARED or dns.rdatatype.is_metatype(code):
        return ()
    return (standard_name,)


def _guessed_names(names: Iterable[str], zone: str) -> set[str]:
    """Names that the other server may have too: www, the names between a name and the apex, and wildcards."""
    depth = len(with_parents(zone))
    parents = {zone} | {parent for name in names for parent in with_parents(name)[1:-depth]}
    wildcards = {f"*.{parent}" for parent in parents if not parent.startswith("*.")}
    return {f"www.{zone}", *parents, *wildcards}


def _under_wildcard(name: Name) -> Name:
    """Replaces a wildcard with a made-up name that the wildcard matches. Other names are returned as they are."""
    if not name.name.startswith("*."):
        return name
    return Name(MADE_UP_LABEL + name.name.removeprefix("*"), name.types, name.lines, name.is_guessed)


def _answers(domain: AccessDomain, config: Config) -> int:
    """About how many answers an access domain has for different lines. A weighted answer counts several times."""
    answers_by_line: dict[str, int] = defaultdict(int, {DEFAULT: 1})
    for pool_ref in domain.pools:
        pool = config.pools[pool_ref.pool]
        is_weighted = "weight" in (domain.policy, pool.policy)
        address_lines = [*ref.lines for ref in pool.addresses]
        lines = {*pool_ref.lines, *address_lines} or {DEFAULT}
        for line in lines:
            answers_by_line[line] = max(answers_by_line[line], WEIGHTED_FACTOR if is_weighted else 1)
    return sum(answers_by_line.values())
