"""Access domains: names that are answered from pools."""

from collections.abc import Callable, Iterable, Sequence
from functools import cached_property
from typing import Annotated, Any, ClassVar, Literal, Self
from weakref import WeakValueDictionary

from pydantic import Field, model_validator

from trunkline.documents.contact_group import DOMAIN_EVENTS, DomainEvent, Groups
from trunkline.documents.containers.compact import construct, fields_from
from trunkline.documents.document import Document, Part
from trunkline.documents.exported_member import ACTIVE, ExportedMember
from trunkline.documents.page import DESCRIPTION, PageText
from trunkline.documents.reference import (
    DEFAULT_POLICY,
    POLICIES,
    SEQUENCE_MODE,
    STICKY,
    PolicyName,
    PoolReferences,
    SequenceMode,
    Sticky,
)
from trunkline.documents.values.dns_name import DomainName
from trunkline.documents.values.endpoint import Endpoint, EndpointType, endpoint_type
from trunkline.reasons.reason import Reason

RecordType = Literal["A", "AAAA", "CNAME"]

ANSWERS_WITH: dict[RecordType, tuple[EndpointType, ...]] = {
    "A": ("IPv4", "domain"),
    "AAAA": ("IPv6", "domain"),
    "CNAME": ("domain",),
}
"""The pool types allowed for each record type. A domain name is answered as CNAME."""

MAX_PUBLIC_NAMES = 100


class SteeringSettings(Part):
    """The settings of an access domain: all of its fields but the names, the page and the remark."""

    kind: ClassVar[str] = "access_domain"

    type: RecordType = Field(
        "A", description="record type of the answers; one name can have an access domain for A and one for AAAA"
    )
    ttl: Annotated[int, Field(strict=True, ge=1, le=86_400)] = Field(60, description="seconds; the TTL of every answer")
    enabled: bool = Field(
        False,
        description="true: it answers in place of the zone's records of the same name and type. Without this field, a "
        "stored access domain keeps its value",
    )
    policy: PolicyName = Field(DEFAULT_POLICY, description=f"how answers are chosen from its pools: {POLICIES}")
    sequence_mode: SequenceMode = Field("preemptive", description=SEQUENCE_MODE)
    sticky: Sticky = Field(False, description=STICKY)
    spill_over: bool | None = Field(
        None,
        description="true: clients that exceed the capacity of an address get the next available one; default: as in "
        "the settings",
    )
    parent_lines: bool = Field(
        True,
        description="with source_nearest or proximity, true: if a line's pools are down, wider lines are tried before "
        "default",
    )
    all_down: Literal["all_addresses", "last_good", "records", "servfail", "empty", "as_if_up", "responding"] = Field(
        "responding",
        description="what is answered when no pool is available; as_if_up also replaces the pools of other lines. The "
        "default is empty for AAAA if the name has an access domain for A",
    )
    all_down_records: tuple[Endpoint, ...] = Field(
        (), description="with all_down records: IP addresses of its type, or one domain name"
    )
    fail_over_alone: bool = Field(
        True, description="it leaves a server that passes its checks, but fails its home page"
    )
    pools: PoolReferences = Field((), description="names, or references with serial, weight and lines")
    alert_mode: Literal["global", "instance_config"] = Field(
        "global", description="who receives alerts: as in the settings, or as in its own alert_groups and alert_events"
    )
    alert_groups: Groups = Field((), description="with instance_config: the contact groups that receive alerts")
    alert_events: tuple[DomainEvent, ...] = Field(
        DOMAIN_EVENTS, description="with instance_config: the events that cause alerts"
    )

    @model_validator(mode="after")
    def _check_all_down_records(self) -> Self:
        records = self.all_down_records
        if not records:
            if self.all_down == "records":
                raise ValueError(Reason("no_all_down_records"))
            return self
        if len(set(records)) < len(records):
            raise ValueError(Reason("all_down_records_twice"))
        if len(records) > 1 and "domain" in map(endpoint_type, records):
            raise ValueError(Reason("all_down_records_with_name"))
        allowed_types = ANSWERS_WITH[self.type]
        for record in records:
            if endpoint_type(record) not in allowed_types:
                reason = Reason("all_down_records_of_other_type", given=record, type=self.type, wanted=allowed_types)
                raise ValueError(reason)
        return self


class SharedSettings(SteeringSettings):
    """Access domains with equal settings share one instance of this class, so instances are compared by identity."""

    __eq__ = object.__eq__
    __hash__ = object.__hash__

    @cached_property
    def pool_names(self) -> tuple[str, ...]:
        """The names of the pools, without duplicates."""
        return tuple(dict.fromkeys([ref.pool for ref in self.pools]))


class OncePerSettings:
    """Caches the results of validation rules that depend only on the settings of an access domain.

    The other arguments of a rule are not part of the cache key, so they must be the same in every call of that rule.
    """

    def __init__(self) -> None:
        self._results: dict[tuple[object, SharedSettings], Any] = {}

    def __call__[F](self, rule: Callable[..., Iterable[F]], domain: AccessDomain, *arguments: Any) -> Sequence[F]:
        """The results of `rule(domain.settings, *arguments)`."""
        settings = domain.settings
        results: Sequence[F] | None = self._results.get((rule, settings))
        if results is None:
            results = tuple(rule(settings, *arguments))
            self._results[rule, settings] = results
        return results


class AccessDomain(SteeringSettings, Document):
    """The pools that answer for one name and record type, and the policy that chooses among them."""

    name: DomainName = Field(
        description="a name in a hosted zone; *.example.com for all names that have no access domain of their own"
    )
    public_names: Annotated[tuple[DomainName, ...], Field(max_length=MAX_PUBLIC_NAMES)] = Field(
        (),
        description="the names that users type, such as www.example.com with a CNAME record for this name. Commands "
        "accept them, and messages show them. Nodes ask each server for their home pages. Default: its own name",
    )
    page: PageText = Field("", description=f"{DESCRIPTION}. It holds for A and AAAA")
    active: ExportedMember | None = Field(None, description=ACTIVE)

    @property
    def key(self) -> str:
        """Name and type: a name can have one access domain for A and one for AAAA."""
        return f"{self.name}/{self.type}"

    @property
    def leaves_all_down_open(self) -> bool:
        """Whether the node chooses `all_down` at the write, because the default depends on the name's other type."""
        return self.type == "AAAA" and "all_down" not in self.model_fields_set

    @property
    def leaves_enabled_open(self) -> bool:
        """Whether `enabled` was left out, so that a write keeps the stored value."""
        return not self.enabled and "enabled" not in self.model_fields_set

    def named(self, name: str, public_names: tuple[str, ...] = ()) -> AccessDomain:
        """A copy with other names, which must be valid. Unlike `model_copy`, it keeps the cached `settings`."""
        fields = self.__dict__.copy()
        fields["name"] = name
        fields["public_names"] = public_names
        return construct(AccessDomain, fields, self.model_fields_set)

    @cached_property
    def settings(self) -> SharedSettings:
        """All fields except names, page and remark. Access domains with equal settings return the same object, so
        results that depend only on the settings can be computed once for all of them."""
        settings = construct(SharedSettings, fields_from(SharedSettings, self), _NO_FIELDS_SET)
        # If two threads get here at the same time, there may be two equal objects. That only costs time.
        return _shared_settings.setdefault(tuple(settings.__dict__.values()), settings)


_NO_FIELDS_SET: set[str] = set()
_shared_settings = WeakValueDictionary[tuple[object, ...], SharedSettings]()
"""The settings in use, by the values of their fields."""
