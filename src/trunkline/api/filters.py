"""Filters for lists of objects, one class per kind."""

from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated, Any, Literal

from fastapi import Query

from trunkline.api.router import Contains
from trunkline.control.lookup import find_keys, find_line_code
from trunkline.control.status import zone_finder
from trunkline.documents.access_domain import AccessDomain, RecordType, SharedSettings
from trunkline.documents.config import Config
from trunkline.documents.containers.index import REFERRER
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.values.dns_name import normalize_name, unicode_name
from trunkline.documents.values.endpoint import EndpointType
from trunkline.documents.zones.zone import Zone
from trunkline.health.status import Health, Status
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical
from trunkline.steering.choose import configured_lines

EQUALITY_FIELDS = ("protocol", "type", "enabled", "state")
"""Fields of filters that are compared with the object's field of the same name."""

USAGE_FIELDS = (Pool.kind, Address.kind, Monitor.kind)
"""Fields of filters that are named after a kind, and hold the name of an object of that kind. They select the objects
that use the named object, directly or indirectly. For example, `monitor=ping` selects the pools with an address that is
checked by the monitor ping."""

Enabled = Annotated[bool | None, Query(description="only those that are enabled, or that are not")]
OverrideState = Annotated[
    Literal["up", "down", "drain"] | None, Query(description="only those with an override of this state")
]


@dataclass(frozen=True, slots=True)
class Filter:
    """Filters objects of any kind by a text and by team.

    Subclasses add fields. The fields listed in EQUALITY_FIELDS or USAGE_FIELDS are applied by `matching_keys`, not by
    `matches`.
    """

    contains: Annotated[
        Contains,
        Query(description="only those with this text in the name, endpoint, server or remark, in upper or lower case"),
    ] = None
    team: Annotated[str | None, Query(description="only those of this team; zones in which it has names")] = None

    @property
    def is_empty(self) -> bool:
        """Whether every object matches, because no field is set."""
        return self == type(self)()  # compares with a filter of the same class that has only defaults

    def matches(self, document: Any, config: Config) -> bool:
        """Whether the object has the text `contains`."""
        if self.contains is None:
            return True
        search_text = self.contains.casefold()
        if search_text in document.name.casefold() or search_text in document.remark.casefold():
            return True
        if isinstance(document, Address):
            return search_text in document.endpoint.casefold() or search_text in (document.server or "").casefold()
        names = (document.name, *document.public_names) if isinstance(document, AccessDomain) else (document.name,)
        return any(_is_in_name(search_text, name) for name in names)


def _is_in_name(text: str, name: str) -> bool:
    return text in name or ("xn--" in name and text in unicode_name(name).casefold())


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
        """Whether the object has the requested override, and the text `contains`."""
        if self.override is not None:
            override = config.overrides.get(document.name)
            if override is None or override.state != self.override:
                return False
        return Filter.matches(self, document, config)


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
    name: Annotated[Contains, Query(description="only those of this name, or of this name that users type")] = None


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
        has_health = self.health in (None, status.health)  # None accepts any value
        return has_health and self.available in (None, status.available)


FILTERS: Mapping[type[Document], type[Filter]] = {
    Monitor: MonitorFilter,
    Address: AddressFilter,
    Pool: PoolFilter,
    AccessDomain: AccessDomainFilter,
    Override: OverrideFilter,
}
"""The filter for each kind; other kinds have only `contains` and `team`."""


def matching_keys(config: Config, kind: str, document_filter: Filter) -> Iterator[str]:
    """The keys of the objects that match, in order."""
    documents = config.documents
    keys = config.sorted_keys(kind)
    if isinstance(document_filter, AccessDomainFilter) and document_filter.name is not None:
        keys = [key for key in find_keys(config, kind, document_filter.name) if key in config.access_domains]
    for used_kind in USAGE_FIELDS:
        used_name = getattr(document_filter, used_kind, None)
        if used_name is not None:
            users = _users(config, kind, used_kind, used_name)
            keys = [key for key in keys if key in users]
    for field in EQUALITY_FIELDS:
        value = getattr(document_filter, field, None)
        if value is not None:
            keys = [key for key in keys if getattr(documents[kind, key], field) == value]
    if document_filter.team is not None:
        keys = [key for key in keys if _is_of_team(documents[kind, key], document_filter.team, config)]
    if isinstance(document_filter, AccessDomainFilter):
        if document_filter.zone is not None:
            zone = _normal_zone(document_filter.zone)
            zone_of = zone_finder(config)
            keys = [key for key in keys if zone_of(config.access_domains[key].name) == zone]
        if document_filter.line is not None:
            line = find_line_code(config, document_filter.line) or document_filter.line
            keys = _with_line(config, keys, canonical(line))
        document_filter = Filter(document_filter.contains)  # only this field is left to apply
    if document_filter.is_empty:
        return iter(keys)
    return (key for key in keys if document_filter.matches(documents[kind, key], config))


def _is_of_team(document: Document, team: str, config: Config) -> bool:
    if document.kind != Zone.kind:
        return config.team_of(document) == team
    listed_below = config.name_owners.listed_below(document.name)
    own_names = [name for name, owner in listed_below.items() if owner == team]
    return config.team_of(document) == team or any(config.zone_of(name) is document for name in own_names)


def _with_line(config: Config, keys: Sequence[str], line: str) -> list[str]:
    """The keys of the access domains that use the line, or a narrower line within it. The default line is an exception:
    every line is within it, so it selects only the access domains that use the default line itself."""

    def has_line(domain: AccessDomain) -> bool:
        lines = configured_lines(domain, config)
        if line in lines:
            return True
        return line != DEFAULT and any(line in ancestors(configured) for configured in lines)

    result_by_settings: dict[SharedSettings, bool] = {}
    keys_with_line = []
    for key in keys:
        domain = config.access_domains[key]
        if domain.settings not in result_by_settings:
            result_by_settings[domain.settings] = has_line(domain)
        if result_by_settings[domain.settings]:
            keys_with_line.append(key)
    return keys_with_line


def _users(config: Config, user_kind: str, used_kind: str, used_name: str) -> set[str]:
    """The keys of the objects of `user_kind` that use the object `used_name` of `used_kind`, directly or indirectly. An
    address may be given by its endpoint instead of its name."""
    kind = used_kind
    names = {used_name}
    if kind == Address.kind:
        names |= {address.name for address in config.addresses.values() if address.endpoint == used_name.lower()}
    while kind != user_kind:  # each round goes one level up: monitor, address, pool, access domain
        names = {referrer for name in names for _, referrer in config.referrers(kind, name)}
        kind = REFERRER[kind]
    return names


def _normal_zone(zone: str) -> str:
    try:
        return normalize_name(zone)
    except ValueError:
        return zone
