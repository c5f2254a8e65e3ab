"""Says whether the hosted zones and access domains have an answer for a name and type."""

from __future__ import annotations

from functools import cache

from dns.rdatatype import RdataType, from_text

from trunkline.documents.access_domain import ANSWERS_WITH
from trunkline.documents.dns_name import parse_name, with_parents
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.hosted_names import existing_name
from trunkline.documents.zones.records import Contents
from trunkline.snapshot.compile import Compiled

IP_TYPES = ("A", "AAAA")


class Sources:
    """Looks up names in one compilation. It does not follow CNAME records, and ignores health."""

    def __init__(self, compiled: Compiled) -> None:
        self._config = compiled.config
        self._choices = compiled.choices
        self._wildcard_below = cache(self._find_wildcard)

    def has_answer(self, name: str, type_: str) -> bool:
        """Whether a query gets records, a CNAME or a referral. For the type CNAME, an IP address counts too."""
        zone = self._config.zone_of(name)
        if zone is None or zone.awaits_transfer:
            return False
        if self._has_own_answer(name, type_, zone.contents):
            return True
        if name == zone.name:
            return False
        wildcard = self._wildcard_below(_parent_of(name), zone.name)
        if wildcard is None or existing_name(name, self._config):
            return False
        return self._has_own_answer(wildcard, type_, zone.contents)

    def _has_own_answer(self, name: str, type_: str, contents: Contents) -> bool:
        types = ("CNAME", *IP_TYPES) if type_ == "CNAME" else ("CNAME", type_)
        if any(self._choices.get(f"{name}/{answering_type}") for answering_type in types):
            return True
        if contents.has_none_at(name):
            return False
        parsed = parse_name(name)
        if contents.delegation_above(parsed):
            return True
        if any(parsed != owner and parsed.is_subdomain(owner) for owner in contents.dnames):
            return True
        records = contents.sets.get(parsed, {})
        if ALIAS in records and type_ in ANSWERS_WITH:
            return True
        return any(_type_number(answering_type) in records for answering_type in types)

    def _find_wildcard(self, parent: str, zone_name: str) -> str | None:
        """The wildcard that answers for the missing names directly below `parent` (RFC 4592); None if there is none."""
        ancestors = list(with_parents(parent))
        keys = (f"*.{ancestor}/{type_}" for ancestor in ancestors for type_ in ANSWERS_WITH)
        if not (self._config.zones[zone_name].contents.has_wildcards or any(map(self._choices.get, keys))):
            return None
        closest = next(ancestor for ancestor in ancestors if existing_name(ancestor, self._config))
        return f"*.{closest}"


@cache
def _type_number(type_: str) -> RdataType:
    return from_text(type_)


def _parent_of(name: str) -> str:
    if "\\" in name:  # an escaped dot does not end a label
        return [*with_parents(name), ""][1]
    return name.partition(".")[2]
