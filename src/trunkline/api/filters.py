"""Filters for lists of documents, one class per kind."""

from __future__ import annotations

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated, Any, Literal

from fastapi import Query

from trunkline.api.router import Contains
from trunkline.control.status import zone_finder
from trunkline.documents.access_domain import AccessDomain, RecordType, SharedSettings
from trunkline.documents.config import Config
from trunkline.documents.dns_name import normalize_name, unicode_name
from trunkline.documents.document import Document
from trunkline.documents.endpoint import EndpointType
from trunkline.documents.index import REFERRER
from trunkline.documents.line_names import code_of_line
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Override, Pool
from trunkline.health.availability import Health, Status
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical
from trunkline.steering.choose import configured_lines

EQUAL = ("protocol", "type", "enabled", "state")
USED = (Pool.kind, Address.kind, Monitor.kind)

Enabled = Annotated[bool | None, Query(description="only those that are enabled, or that are not")]
OverrideState = Annotated[
    Literal["up", "down", "drain"] | None, Query(description="only those with an override of this state")
]


@dataclass(frozen=True, slots=True)
class Filter:
    """Filters documents of any kind.

    Further fields are for the value of that field in documents (EQUAL), or for those that use a document of that kind,
    directly or through others (USED).
    """

    contains: Annotated[
        Contains, Query(description="only those with this text in the name, endpoint or remark, in upper or lower case")
    ] = None

    def matches(self, document: Any, config: Config) -> bool:
        """Whether the document matches."""
        if self.contains is None:
            return True
        wanted = self.contains.casefold()
        if wanted in document.name.casefold() or (document.remark and wanted in document.remark.casefold()):
            return True
        if isinstance(document, Address):
            return wanted in document.endpoint.casefold()
        return "xn--" in document.name and wanted in unicode_name(document.name).casefold()


@dataclass(frozen=True, slots=True)
class MonitorFilter(Filter):
    """Filters monitors."""

    protocol: Annotated[str | None, Query(description="only those of this protocol")] = None


@dataclass(frozen=True, slots=True)
class AddressFilter(Filter):
    """Filters addresses."""

    type: Annotated[EndpointType | None, Query(description="only those with this type of endpoint")] = None
    enabled: Enabled = None
    monitor: Annotated[str | None, Query(description="only those that this monitor checks")] = None
    override: OverrideState = None

    def matches(self, document: Address, config: Config) -> bool:
        """Whether the document matches."""
        present = config.overrides.get(document.name) if self.override else None
        is_forced = self.override is None or (present is not None and present.state == self.override)
        return is_forced and Filter.matches(self, document, config)


@dataclass(frozen=True, slots=True)
class PoolFilter(Filter):
    """Filters pools."""

    type: Annotated[EndpointType | None, Query(description="only those with this type of addresses")] = None
    enabled: Enabled = None
    address: Annotated[str | None, Query(description="only those with this address")] = None
    monitor: Annotated[str | None, Query(description="only those with an address that this monitor checks")] = None


@dataclass(frozen=True, slots=True)
class AccessDomainFilter(Filter):
    """Filters access domains."""

    type: Annotated[RecordType | None, Query(description="only those of this record type")] = None
    enabled: Enabled = None
    zone: Annotated[str | None, Query(description="only those in this hosted zone")] = None
    pool: Annotated[str | None, Query(description="only those that refer to this pool")] = None
    address: Annotated[str | None, Query(description="only those with a pool that has this address")] = None
    monitor: Annotated[str | None, Query(description="only those with an address that this monitor checks")] = None
    line: Annotated[
        str | None, Query(description="only those with a pool or an address for this line, or for a part of it")
    ] = None


@dataclass(frozen=True, slots=True)
class OverrideFilter(Filter):
    """Filters overrides."""

    state: OverrideState = None


@dataclass(frozen=True, slots=True)
class StatusFilter:
    """Filters addresses, pools and access domains by status."""

    health: Annotated[Health | None, Query(description="only those of this health")] = None
    available: Annotated[bool | None, Query(description="only those that are available, or that are not")] = None

    def matches(self, status: Status) -> bool:
        """Whether the status matches."""
        return self.health in (None, status.health) and self.available in (None, status.available)


FILTERS: Mapping[type[Document], type[Filter]] = {
    Monitor: MonitorFilter,
    Address: AddressFilter,
    Pool: PoolFilter,
    AccessDomain: AccessDomainFilter,
    Override: OverrideFilter,
}
"""The filter for each kind; other kinds have only `contains`."""


def matching_keys(config: Config, kind: str, matching: Filter) -> Iterator[str]:
    """The keys of the documents that match, in order."""
    documents = config.documents
    keys = config.sorted_keys(kind)
    used = {one: name for one in USED if (name := getattr(matching, one, None)) is not None}
    if used:
        found = set.intersection(*(_users(config, kind, *one) for one in used.items()))
        keys = keys if len(found) == len(keys) else sorted(found)
    wanted = [(field, value) for field in EQUAL if (value := getattr(matching, field, None)) is not None]
    for field, value in wanted:
        keys = [key for key in keys if getattr(documents[kind, key], field) == value]
    if isinstance(matching, AccessDomainFilter):
        if matching.zone is not None:
            zone = _normal_zone(matching.zone)
            zone_of = zone_finder(config)
            keys = [key for key in keys if zone_of(key.rpartition("/")[0]) == zone]
        if matching.line is not None:
            keys = _with_line(config, keys, canonical(code_of_line(matching.line)))
        matching = Filter(matching.contains)
    if matching == type(matching)():
        return iter(keys)
    return (key for key in keys if matching.matches(documents[kind, key], config))


def _with_line(config: Config, keys: Sequence[str], line: str) -> list[str]:
    """Each line is a part of the default line, so that one counts only where it is named."""
    domains = config.access_domains
    known: dict[SharedSettings, bool] = {}

    def has_line(domain: AccessDomain) -> bool:
        settings = domain.settings
        if settings not in known:
            lines = configured_lines(domain, config)
            known[settings] = line in lines or (line != DEFAULT and any(line in ancestors(one) for one in lines))
        return known[settings]

    return [key for key in keys if has_line(domains[key])]


def _users(config: Config, wanted: str, kind: str, name: str) -> set[str]:
    """The keys of the documents of the kind `wanted` that use this one, directly or through others. An address can be
    given by its endpoint."""
    found = {name}
    if kind == Address.kind:
        found |= {one.name for one in config.addresses.values() if one.endpoint == name.lower()}
    while kind != wanted:
        found = {user for one in found for _, user in config.referrers(kind, one)}
        kind = REFERRER[kind]
    return found


def _normal_zone(zone: str) -> str:
    try:
        return normalize_name(zone)
    except ValueError:
        return zone
