"""Finds names that a wildcard does not answer, because they exist (RFC 4592 section 2.2).

A name exists if it has records of any type, or if a name below it does. For example, if there is a record for
_dmarc.shop.example.com, *.example.com does not answer shop.example.com.
"""

from collections.abc import Iterator
from itertools import pairwise
from typing import NamedTuple

import dns.name
from dns.rdatatype import RdataType

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.monitors.host import host_for
from trunkline.documents.values.dns_name import parse_name, to_text, with_parents
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

MAX_LISTED_GAPS = 5
"""At most this many gaps get a warning of their own. The others are only counted."""

_TYPES_WITH_ANSWERS = frozenset({RdataType.A, RdataType.AAAA, RdataType.CNAME, RdataType.NS, ALIAS})
"""Records that answer address queries, or let another server do so."""


class Gap(NamedTuple):
    """A name that exists but has no addresses, so that a wildcard does not answer for it."""

    name: str
    cause: str
    """The name at or below `name` that makes it exist."""
    wildcard: str
    """What would answer for `name` if it did not exist: the key of an access domain, or the name of records."""

    @property
    def reason(self) -> Reason:
        """The warning, which explains the empty answer and how to fix it."""
        cause = self.cause if self.cause != self.name else None
        return Reason("wildcard_gap", wildcard=self.wildcard, name=self.name, because=cause)


def gap_at(name: str, config: Config) -> Gap | None:
    """The gap that an existing name causes, at the name itself or at one of its ancestors; None if it causes none."""
    zone = config.zone_of(name)
    for child, parent in pairwise(with_parents(name.removeprefix("*."))):
        if zone is None or child == zone.name:
            return None
        if wildcard := wildcard_below(parent, config):
            return None if _needs_no_address(child, zone, config) else Gap(child, name, wildcard)
        if zone.contents.has_wildcards and (types := zone.contents.sets.get(parse_name(f"*.{parent}"))):
            is_harmless = _TYPES_WITH_ANSWERS.isdisjoint(types) or _needs_no_address(child, zone, config)
            return None if is_harmless else Gap(child, name, f"*.{parent}")
    return None


def wildcard_below(parent: str, config: Config) -> str | None:
    """The key of an enabled access domain named `*.parent`; None if there is none."""
    for type_ in ANSWERS_WITH:
        key = f"*.{parent}/{type_}"
        domain = config.access_domains.get(key)
        if domain and domain.enabled:
            return key
    return None


def gap_problems(domain: AccessDomain, zone: Zone, config: Config) -> FieldProblems:
    """Warns if an access domain causes a gap at one of its ancestors. For a wildcard access domain, also warns about
    the names that it does not answer."""
    has_ancestors = domain.name.partition(".")[2] != zone.name
    gap = gap_at(domain.name, config) if has_ancestors else None
    wildcard = config.access_domains.get(gap.wildcard) if gap else None
    if gap and wildcard and gap.name != domain.name and _is_queried(gap, wildcard):
        yield FieldProblem("name", gap.reason)
    if not domain.name.startswith("*."):
        return
    parent = domain.name.removeprefix("*.")
    gaps = [Gap(name, cause, wildcard=domain.key) for name, cause in _gaps_below(parent, zone, config)]
    gaps = [gap for gap in gaps if _is_queried(gap, domain)]
    yield from (FieldProblem("name", gap.reason) for gap in gaps[:MAX_LISTED_GAPS])
    unlisted_count = len(gaps) - MAX_LISTED_GAPS
    if unlisted_count > 0:
        yield FieldProblem("name", Reason("more_wildcard_gaps", wildcard=domain.key, count=unlisted_count))


def _is_queried(gap: Gap, wildcard: AccessDomain) -> bool:
    """If users type other names than those of the wildcard, resolvers ask only for the target of the CNAME record."""
    is_typed = not wildcard.public_names or wildcard.name in wildcard.public_names
    return is_typed or gap.name == host_for(wildcard.name)


def _gaps_below(parent: str, zone: Zone, config: Config) -> Iterator[tuple[str, str]]:
    """The children of `parent` that have no address, but exist because of records of the zone. Yields each child with
    the name that makes it exist."""
    parent_labels = parse_name(parent).labels
    names_by_label: dict[bytes, dns.name.Name] = {}
    for name in zone.contents.sets:
        labels = name.labels
        if len(labels) > len(parent_labels) and labels[-len(parent_labels) :] == parent_labels:
            child_label = labels[-len(parent_labels) - 1]
            names_by_label.setdefault(child_label, name)
    for label, cause in sorted(names_by_label.items()):
        child = to_text(dns.name.Name((label, *parent_labels)))
        if not _needs_no_address(child, zone, config):
            yield child, to_text(cause)


def _needs_no_address(name: str, zone: Zone, config: Config) -> bool:
    """Whether the name is no gap: it already has an answer for address queries, or it is not a host name, such as
    _dmarc and *."""
    if name in zone.above_challenges:
        return True
    if name[0] in "_*" or not _TYPES_WITH_ANSWERS.isdisjoint(zone.contents.sets.get(parse_name(name), {})):
        return True
    keys = (f"{name}/{type_}" for type_ in ANSWERS_WITH)
    return any(key in config.access_domains and config.access_domains[key].enabled for key in keys)
