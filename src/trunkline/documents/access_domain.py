"""Access domains: names that are answered from pools."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Sequence
from functools import cached_property
from operator import itemgetter
from typing import Annotated, Any, ClassVar, Literal, Self, TypeVar
from weakref import WeakValueDictionary

from pydantic import Field, model_validator

from trunkline.documents.contact_group import DOMAIN_EVENTS, DomainEvent, Groups
from trunkline.documents.dns_name import DomainName
from trunkline.documents.document import Document, Part, fill
from trunkline.documents.endpoint import Endpoint, EndpointType, endpoint_type
from trunkline.documents.reference import (
    DEFAULT_POLICY,
    POLICIES,
    SEQUENCE_MODE,
    PolicyName,
    PoolReferences,
    SequenceMode,
)
from trunkline.reasons.reason import Reason

F = TypeVar("F")

RecordType = Literal["A", "AAAA", "CNAME"]

ANSWERS_WITH: dict[RecordType, tuple[EndpointType, ...]] = {
    "A": ("IPv4", "domain"),
    "AAAA": ("IPv6", "domain"),
    "CNAME": ("domain",),
}
"""The pool types allowed for each record type. A domain name is answered as CNAME."""


class SteeringSettings(Part):
    """The settings of an access domain: all of its fields but the name and the remark."""

    kind: ClassVar[str] = "access_domain"

    type: RecordType = Field(
        "A", description="record type of the answers; one name can have an access domain for A and one for AAAA"
    )
    ttl: Annotated[int, Field(strict=True, ge=1, le=86_400)] = Field(60, description="seconds; the TTL of every answer")
    enabled: bool = Field(
        False, description="true: it answers in place of the zone's records of the same name and type"
    )
    policy: PolicyName = Field(DEFAULT_POLICY, description=f"how answers are chosen from its pools: {POLICIES}")
    sequence_mode: SequenceMode = Field("preemptive", description=SEQUENCE_MODE)
    parent_lines: bool = Field(
        False,
        description="with source_nearest, true: if a line's pools are down, wider lines are tried before default",
    )
    all_down: Literal["all_addresses", "last_good", "records", "servfail"] = Field(
        "all_addresses", description="what is answered when no pool is available"
    )
    all_down_records: tuple[Endpoint, ...] = Field(
        (), description="with all_down records: IP addresses of its type, or one domain name"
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
        given = self.all_down_records
        if self.all_down == "records" and not given:
            raise ValueError(Reason("no_all_down_records"))
        if len(set(given)) < len(given):
            raise ValueError(Reason("all_down_records_twice"))
        types = [endpoint_type(one) for one in given]
        if "domain" in types and len(given) > 1:
            raise ValueError(Reason("all_down_records_with_name"))
        wanted = ANSWERS_WITH[self.type]
        if wrong := [one for one, type_ in zip(given, types, strict=True) if type_ not in wanted]:
            raise ValueError(Reason("all_down_records_of_other_type", given=wrong[0], type=self.type, wanted=wanted))
        return self


class SharedSettings(SteeringSettings):
    """Settings that are one object for all access domains that have them, so they are compared by identity."""

    __eq__ = object.__eq__
    __hash__ = object.__hash__

    @cached_property
    def pool_names(self) -> tuple[str, ...]:
        """The names of the pools, each once."""
        return tuple(dict.fromkeys(one.pool for one in self.pools))


class OncePerSettings:
    """Calls functions of settings once for all access domains that have these. Use it only with the same further
    arguments."""

    def __init__(self) -> None:
        self._found: dict[tuple[object, SharedSettings], Any] = {}

    def __call__(self, find: Callable[..., Iterable[F]], domain: AccessDomain, *given: Any) -> Sequence[F]:
        """What the function finds."""
        settings = domain.settings
        found: Sequence[F] | None = self._found.get((find, settings))
        if found is None:
            found = self._found[find, settings] = tuple(find(settings, *given))
        return found


class AccessDomain(SteeringSettings, Document):
    """The pools that answer for one name and record type, and the policy that chooses among them."""

    name: DomainName = Field(
        description="a name in a hosted zone; *.example.com for all names that have no access domain of their own"
    )

    @property
    def key(self) -> str:
        """Name and type: a name can have one access domain for A and one for AAAA."""
        return f"{self.name}/{self.type}"

    def named(self, name: str) -> AccessDomain:
        """The same with another name, which must be valid. `model_copy` would take several times as long."""
        fields = self.__dict__.copy()
        fields["name"] = name
        return fill(object.__new__(AccessDomain), fields, self.model_fields_set)

    @cached_property
    def settings(self) -> SharedSettings:
        """The settings alone. What depends on nothing else is determined once for all access domains that have them: of
        very many, most have the same settings as others."""
        values = _VALUES(self.__dict__)
        found = _known.get(values)
        if found is None:  # if two threads get here at the same time, there are two objects, which only costs time
            found = _known[values] = SharedSettings.model_construct(**dict(zip(_FIELDS, values, strict=True)))
        return found


_FIELDS = tuple(SteeringSettings.model_fields)
_VALUES = itemgetter(*_FIELDS)
_known = WeakValueDictionary[tuple[object, ...], SharedSettings]()
