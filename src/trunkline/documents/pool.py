"""Addresses of servers, the pools that group them, and overrides, with which operators set the state of an address."""

import math
from collections.abc import Sequence
from typing import Annotated, ClassVar, Literal, Self

from pydantic import AfterValidator, Field, StringConstraints, ValidationInfo, field_validator, model_validator

from trunkline.documents.document import Document, Name, Part
from trunkline.documents.drains.drain_tags import SITE_TAG
from trunkline.documents.exported_member import ACTIVE, ExportedMember
from trunkline.documents.host import shown_endpoint
from trunkline.documents.reading.text_length import REASON, SHORT_TEXT
from trunkline.documents.reference import (
    DEFAULT_POLICY,
    POOL_POLICIES,
    SEQUENCE_MODE,
    STICKY,
    AddressReferences,
    Judgement,
    MonitorReference,
    PoolPolicyName,
    SequenceMode,
    Sticky,
)
from trunkline.documents.sites import MAX_SITE_LENGTH, find_site, stored_site
from trunkline.documents.team import TeamObject
from trunkline.documents.values.endpoint import Endpoint, EndpointType, endpoint_type
from trunkline.reasons.reason import Reason


class Address(TeamObject):
    """An IP address or domain name, its monitors, and whether health checks decide if it is used."""

    kind: ClassVar[str] = "address"

    endpoint: Endpoint = Field(
        description="an IPv4 or IPv6 address, or a domain name, which is answered as a CNAME record unless flattened"
    )
    flatten: bool = Field(
        False,
        description="true: the domain name is resolved for each line, and answered with its IP addresses. The address "
        "then belongs in IPv4 and IPv6 pools, and can be used at the apex",
    )
    server: Name | None = Field(
        None,
        description="a name for the machine, such as mobile-1. Addresses with the same such name, or with the same "
        "endpoint, are one server, which one drain can take out. Each keeps its own health",
    )
    enabled: bool = Field(True, description="false: never used in answers, whatever its health")
    stays_disabled: bool = Field(
        False, description="true: it was disabled apart from its server, so enabling the server leaves it disabled"
    )
    mode: Literal["auto", "manual"] = Field(
        "auto", description="auto: health checks decide whether it is used; manual: manual_status decides"
    )
    manual_status: Literal["available", "unavailable"] = Field("available", description="used in manual mode only")
    judgement: Judgement = Field(Judgement.ALL_OK, description="how many of its monitors must find it up")
    monitors: tuple[MonitorReference, ...] = Field(
        (), description="how it is checked; without monitors it always counts as up"
    )
    capacity: Annotated[int, Field(strict=True, ge=1, le=1_000_000_000)] | None = Field(
        None,
        description="the DNS queries per second whose clients it can serve: at all nodes together if an access domain "
        "with spill_over uses it, otherwise at one node. Plans and simulations warn from 80 %, with spill-over from "
        "105 %",
    )

    @property
    def type(self) -> EndpointType:
        """IPv4, IPv6 or domain."""
        return endpoint_type(self.endpoint)

    @property
    def shown_endpoint(self) -> str:
        """The endpoint as answers show it: with ALIAS if it is flattened."""
        return shown_endpoint(self.endpoint, is_flattened=self.flatten)

    @field_validator("stays_disabled")
    @classmethod
    def _ends_when_enabled(cls, stays_disabled: bool, info: ValidationInfo) -> bool:
        return stays_disabled and not info.data.get("enabled")

    @field_validator("flatten")
    @classmethod
    def _needs_name(cls, flatten: bool, info: ValidationInfo) -> bool:
        endpoint = info.data.get("endpoint")
        if flatten and endpoint and endpoint_type(endpoint) != "domain":
            raise ValueError(Reason("flatten_needs_name", endpoint=endpoint))
        return flatten


def _require_known_site(site: str) -> str:
    find_site(site)
    return stored_site(site)


SiteName = Annotated[str, StringConstraints(max_length=MAX_SITE_LENGTH), AfterValidator(_require_known_site)]
"""A site, in a spelling that nodes of all builds understand."""


class Pool(TeamObject):
    """Addresses of one type, the policy that chooses among them, and how many must be available."""

    kind: ClassVar[str] = "pool"

    type: EndpointType = Field("IPv4", description="type of all its addresses")
    enabled: bool = Field(True, description="false: never used in answers, whatever its health")
    policy: PoolPolicyName = Field(
        DEFAULT_POLICY, description=f"how answers are chosen from its addresses: {POOL_POLICIES}"
    )
    sequence_mode: SequenceMode = Field("preemptive", description=SEQUENCE_MODE)
    sticky: Sticky = Field(False, description=STICKY)
    judgement: Judgement = Field(Judgement.ANY_OK, description="how many of its addresses must be available")
    addresses: AddressReferences = Field((), description="names, or references with serial, weight and lines")
    site: SiteName | None = Field(
        None,
        description="where its servers are, for the policy proximity: a city, a Chinese province, a country, a cloud's "
        "region, or coordinates with a country",
    )
    active: ExportedMember | None = Field(None, description=ACTIVE)


Seconds = Annotated[float, Field(strict=True, ge=0, le=253_402_300_799, allow_inf_nan=False)]
"""Seconds since the epoch, up to the year 9999."""


class Drain(Part):
    """One of several reasons for which an address is out at the same time."""

    tag: Name | None = Field(None, description="as in an override")
    reason: Annotated[str, REASON] = Field(description="the reason of the drain; at most 4,000 characters")
    by: Annotated[str, SHORT_TEXT] = Field(
        "", description="the author, always set from the token; at most 500 characters"
    )
    expires: Seconds | None = Field(None, description="as in an override")
    alert: bool = Field(False, description="as in an override")
    for_site: bool = Field(False, description="as in an override")
    last_resort: bool | None = Field(None, description="as in an override")

    @property
    def is_of_site(self) -> bool:
        """Whether it was ordered for a whole site."""
        return self.for_site or self.tag == SITE_TAG

    @property
    def ends(self) -> float:
        """Seconds since the epoch; infinite if it has no end."""
        return math.inf if self.expires is None else self.expires


class Override(Document):
    """Forces the state of the address of the same name: health checks no longer decide whether it is used."""

    kind: ClassVar[str] = "override"

    name: Name = Field(description="the address's name")
    state: Literal["up", "down", "drain"] = Field(
        description="the state of the address; drain: not used in new answers, so that clients leave it as their "
        "caches expire"
    )
    reason: Annotated[str, StringConstraints(min_length=1), REASON] = Field(
        description="the reason; shown wherever the override has an effect; at most 4,000 characters"
    )
    by: Annotated[str, SHORT_TEXT] = Field(
        "", description="the author, always set from the token; at most 500 characters"
    )
    since: Seconds = Field(0, description="seconds since the epoch; set when it is written")
    expires: Seconds | None = Field(None, description="seconds since the epoch, when it ends. Default: never")
    alert: bool = Field(
        False,
        description="send alerts about the address and its pools during a drain, as at other times; default: only if "
        "access domains have no working server",
    )
    tag: Name | None = Field(
        None, description="only for a drain: it replaces only the drain with the same tag, and the others continue"
    )
    for_site: bool = Field(
        False,
        description="true: it was ordered for the whole site, so servers that join the site take it over. The tag "
        "site implies that",
    )
    last_resort: bool | None = Field(
        None,
        description="set by the node for planned maintenance. true: names without another working server keep the "
        "address while it passes its checks; false: that harm was confirmed",
    )
    others: tuple[Drain, ...] = Field((), description="the drains with other tags, which end no later; set by the node")

    @model_validator(mode="after")
    def _expires_after_since(self) -> Self:
        if self.expires is not None and self.expires <= self.since:
            raise ValueError(Reason("expires_before_since"))
        return self

    @model_validator(mode="after")
    def _only_drains_have_tags(self) -> Self:
        if self.tag and self.state != "drain":
            raise ValueError(Reason("tag_needs_drain"))
        return self

    @property
    def drains(self) -> tuple[Drain, ...]:
        """All reasons for which the address is out. A forced `down` counts as a drain with alerts."""
        if self.state == "up":
            return ()
        alert = self.alert or self.state == "down"
        first = Drain.model_construct(
            tag=self.tag,
            reason=self.reason,
            by=self.by,
            expires=self.expires,
            alert=alert,
            for_site=self.for_site,
            last_resort=self.last_resort,
        )
        return first, *self.others

    @property
    def is_last_resort(self) -> bool:
        """Whether the address is out only for maintenance that must not leave names without a server."""
        return bool(self.state == "drain" and self.last_resort and all(drain.last_resort for drain in self.others))

    def drain_with(self, tag: str | None) -> Drain | None:
        """The reason that has this tag."""
        return next((drain for drain in self.drains if drain.tag == tag), None)

    def beside(self, stored: Override | None, now: float) -> Override:
        """This override, together with the drains of the `stored` one that have other tags. `up` ends them all."""
        if self.state == "up" or not (stored or self.others):
            return self.model_copy(update={"others": ()})
        # An export has the other drains too. They count only if nothing is stored, or ended ones would come back.
        rest = (stored or self).without(self.tag, now)
        if rest is None:
            return self.model_copy(update={"others": ()})
        first = stored if stored and stored.state == "drain" else self
        return self.model_copy(update={"since": first.since}).with_drains([*rest.drains, self.drains[0]])

    def without(self, tag: str | None, now: float) -> Override | None:
        """The override after the drain with this tag has ended; None if no other drain lasts."""
        lasting = [drain for drain in self.drains if drain.tag != tag and drain.ends > max(now, self.since)]
        return self.with_drains(lasting) if lasting else None

    def with_drains(self, drains: Sequence[Drain]) -> Override:
        """The override for this list of drains, one for each tag. Only this derives the stored fields from the list.

        The drain that lasts longest fills them, so that the override expires when the last reason ends.
        """
        by_tag = {drain.tag: drain for drain in drains}
        longest, *others = sorted(by_tag.values(), key=lambda drain: (-drain.ends, drain.tag or ""))
        return self.model_copy(update={**dict(longest), "state": "drain", "others": tuple(others)})
