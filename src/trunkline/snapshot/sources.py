"""Finds what answers a query, in the same order as the engine:

1. a delegation or a DNAME record above the name
2. an access domain of the type CNAME, or of the queried type
3. the zone's records of that type, its CNAME record, or its ALIAS record
4. the access domain for the other IP version, for the clients to whom it gives a CNAME

If the name does not exist, a wildcard takes its place in steps 2 to 4 (RFC 4592). A query is written like the key of an
access domain, such as www.example.com/A. The type CNAME stands for A, or for AAAA if the name has only that.
"""

from functools import cache
from typing import NamedTuple

from dns.rdata import Rdata
from dns.rdatatype import RdataType, from_text

from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.host import shown_endpoint
from trunkline.documents.values.dns_name import normalize_name, parse_name, with_parents
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.hosted_names import existing_name
from trunkline.documents.zones.records import Contents
from trunkline.documents.zones.warnings import covering_dname
from trunkline.documents.zones.zone import Zone
from trunkline.policies.rule import Rule
from trunkline.snapshot.compile import Choices, Compiled
from trunkline.steering.choice import Choice, Draw

IP_TYPES = ("A", "AAAA")

_NODATA = Choice(Draw.EMPTY, pools=(), line=None, rule=Rule.ZONE_RECORDS, steps=())


class Source(NamedTuple):
    """What answers a query: the access domain `key` with its `choices`, or `records` of the zone."""

    key: str = ""
    choices: Choices = frozendict()
    records: tuple[Rdata, ...] = ()
    wildcard: str = ""
    """The wildcard that they belong to, if they are not the name's own."""

    @property
    def answers(self) -> bool:
        """Whether the query gets records, a CNAME or a referral, unless all servers are down."""
        return bool(self.choices or self.records)

    @property
    def has_addresses(self) -> bool:
        """Whether it answers for one IP version only."""
        type_ = self.records[0].rdtype.name if self.records else self.key.rpartition("/")[2]
        return type_ in IP_TYPES

    @property
    def shown_records(self) -> tuple[str, ...]:
        """The records as operators see them in place of addresses."""
        return tuple(map(_shown, self.records))


NO_SOURCE = Source()


class Sources:
    """Looks up names in one compilation. It does not follow CNAME records."""

    def __init__(self, compiled: Compiled) -> None:
        self._config = compiled.config
        self._choices = compiled.choices
        self._wildcards: dict[str, str] = {}
        """For each name, the wildcard that matches the missing names directly below it."""
        self._matched: dict[tuple[str, str], Source] = {}
        self._aliases: dict[int, Choices] = {}
        """The results of `_only_aliases`, by the id() of the choices."""

    def of(self, query: str) -> Source:
        """What answers the query."""
        name, _, type_ = query.rpartition("/")
        zone = self._config.zone_of(name)
        choices = self._choices.get(query)
        if choices and not (zone and zone.contents.dnames):  # the usual case, which needs no parsed name
            return Source(query, choices)
        if zone is None or zone.awaits_transfer:
            return NO_SOURCE
        contents = zone.contents
        if redirection := _redirection(name, contents):
            return redirection
        wildcard = self._wildcard_for(name, zone)
        if not wildcard:
            return self._at(name, type_, contents)
        if (wildcard, type_) not in self._matched:
            matched = self._at(wildcard, type_, contents)
            self._matched[wildcard, type_] = matched._replace(wildcard=wildcard) if matched.answers else NO_SOURCE
        return self._matched[wildcard, type_]

    def _at(self, owner: str, type_: str, contents: Contents) -> Source:
        if type_ == "CNAME":
            of_ipv4 = self._at(owner, "A", contents)
            return of_ipv4 if of_ipv4.answers else self._at(owner, "AAAA", contents)
        for steered_type in ("CNAME", type_):
            if choices := self._choices.get(key := f"{owner}/{steered_type}"):
                return Source(key, choices)
        if not contents.has_none_at(owner) and (record_sets := contents.sets.get(parse_name(owner))):
            for record_type in _answering_types(type_):
                if record_type in record_sets:
                    return Source(records=record_sets[record_type].rdatas)
        for other_type in IP_TYPES:
            choices = self._choices.get(key := f"{owner}/{other_type}")
            if choices and (aliases := self._only_aliases(choices)):
                return Source(key, aliases)
        return NO_SOURCE

    def _only_aliases(self, choices: Choices) -> Choices:
        """What these choices give to a query of another type; empty if no client gets a CNAME."""
        if id(choices) not in self._aliases:
            aliases = {view: choice for view, choice in choices.items() if choice.is_alias}
            self._aliases[id(choices)] = dict.fromkeys(choices, _NODATA) | aliases if aliases else {}
        return self._aliases[id(choices)]

    def _wildcard_for(self, name: str, zone: Zone) -> str:
        """The wildcard that would answer for the name; empty if the name exists."""
        if name == zone.name:
            return ""
        parent = with_parents(name)[1] if "\\" in name else name.partition(".")[2]
        if parent not in self._wildcards:
            self._wildcards[parent] = self._wildcard_below(parent, zone)
        wildcard = self._wildcards[parent]
        return wildcard if wildcard and not existing_name(name, self._config) else ""

    def _wildcard_below(self, parent: str, zone: Zone) -> str:
        ancestors = with_parents(parent)
        keys = (f"*.{ancestor}/{type_}" for ancestor in ancestors for type_ in ANSWERS_WITH)
        if not (zone.contents.has_wildcards or any(map(self._choices.get, keys))):
            return ""
        closest = next(ancestor for ancestor in ancestors if existing_name(ancestor, self._config))
        return f"*.{closest}"


def _redirection(name: str, contents: Contents) -> Source | None:
    """The delegation or DNAME record that applies to the name; None if there is none."""
    if contents.has_none_at(name) and not contents.dnames:
        return None
    parsed = parse_name(name)
    if cut := contents.delegation_above(parsed):
        servers = contents.sets[cut][RdataType.NS].rdatas
        own_servers = contents.sets.get(contents.origin, {}).get(RdataType.NS)
        is_lame = own_servers and set(servers) <= set(own_servers.rdatas)  # it leads to us, and we lack that zone
        return NO_SOURCE if is_lame else Source(records=servers)
    if contents.dnames and (owner := covering_dname(parsed, contents.dnames)):
        return Source(records=contents.sets[parse_name(owner)][RdataType.DNAME].rdatas)
    return None


@cache
def _answering_types(type_: str) -> tuple[RdataType, ...]:
    answering = from_text(type_), RdataType.CNAME
    return (*answering, ALIAS) if type_ in IP_TYPES else answering


def _shown(record: Rdata) -> str:
    if record.rdtype not in (RdataType.CNAME, ALIAS, RdataType.NS, RdataType.DNAME):
        return record.to_text()
    target = normalize_name(record.to_text())
    if record.rdtype in (RdataType.CNAME, ALIAS):
        return shown_endpoint(target, is_flattened=record.rdtype == ALIAS)
    return f"{record.rdtype.name} {target}"
