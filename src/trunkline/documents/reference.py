"""References between documents, with serial, weight and lines, and the fields that say how to choose among them."""

from collections.abc import Callable
from enum import StrEnum
from typing import Annotated, Any, ClassVar, Literal

from pydantic import AfterValidator, Field, ValidationInfo, WrapValidator, model_validator

from trunkline.documents.document import LineReference, Name, Part, Serial, Weight
from trunkline.documents.monitors.monitor import Port
from trunkline.documents.values.endpoint import Endpoint
from trunkline.policies import all_policies, find_policy, policies_with
from trunkline.reasons.reason import Reason


class Reference(Part):
    """A plain name is short for a reference with default values."""

    name_field: ClassVar[str]
    """The field that holds the name of the referenced document."""

    @model_validator(mode="before")
    @classmethod
    def _from_bare_name(cls, value: Any) -> Any:
        return {cls.name_field: value} if isinstance(value, str) else value


def _remove_default(schema: dict[str, Any]) -> None:
    """Removes the default 0 from the schema. It means that no serial is given, and is not a valid serial."""
    schema.pop("default")


class Share(Reference):
    """A member of a list from which a policy chooses. `serial` is its position in the list by default."""

    serial: Serial = Field(
        0,
        validate_default=False,
        description="order, the smallest number first; default: its position in the list",
        json_schema_extra=_remove_default,
    )
    weight: Weight = Field(1, description="its share with the policy weight")
    lines: tuple[LineReference, ...] = Field(
        (),
        fail_fast=True,
        description="the lines (client networks) that it serves with the policy source_nearest; with proximity, "
        "they get it whatever the distance",
    )


class PoolReference(Share):
    """A pool in an access domain."""

    name_field: ClassVar[str] = "pool"
    pool: Name = Field(description="the pool's name")


class AddressReference(Share):
    """An address in a pool."""

    name_field: ClassVar[str] = "address"
    address: Name = Field(description="the address's name")


class MonitorReference(Reference):
    """A monitor of an address."""

    name_field: ClassVar[str] = "monitor"
    monitor: Name = Field(description="the monitor's name")
    port: Port | None = Field(
        None, description="the port to check; default: the port of the monitor, then that of the protocol"
    )
    endpoint: Endpoint | None = Field(
        None,
        description="the IP address or domain name to check, as for a server behind NAT; default: the address's "
        "endpoint. It is never used in answers",
    )


def number_shares[S: Share](members: Any, validate: Callable[[Any], tuple[S, ...]]) -> tuple[S, ...]:
    """Validates the members of a list, and sets missing serials to their position, counted from 1.

    Members that were just created from data are changed in place: copying them would take half of the time of reading
    large files. Members that were passed as objects are copied, because they may belong to another document.
    """
    shares = validate(members)
    is_sequence = isinstance(members, (list, tuple))
    numbered = []
    for index, share in enumerate(shares):
        if share.serial:
            numbered.append(share)
        elif is_sequence and share is not members[index]:  # just created from data
            share.__dict__["serial"] = index + 1
            share.model_fields_set.add("serial")
            numbered.append(share)
        else:
            numbered.append(share.model_copy(update={"serial": index + 1}))
    return tuple(numbered)


PoolReferences = Annotated[tuple[PoolReference, ...], WrapValidator(number_shares)]
AddressReferences = Annotated[tuple[AddressReference, ...], WrapValidator(number_shares)]

DEFAULT_POLICY = "round_robin"

SequenceMode = Literal["preemptive", "non_preemptive", "manual_failback"]


def _validate_policy(name: str) -> str:
    return find_policy(name).name


def _add_policy_names(schema: dict[str, Any]) -> None:
    schema["enum"] = list(all_policies())


PolicyName = Annotated[str, AfterValidator(_validate_policy), Field(json_schema_extra=_add_policy_names)]
"""The name of a policy; the schema lists all of them."""

POLICIES = ", ".join(all_policies())


def _pool_policies() -> list[str]:
    return [name for name, policy in all_policies().items() if not policy.by_distance]


def _validate_pool_policy(name: str) -> str:
    if find_policy(name).by_distance:
        raise ValueError(Reason("policy_not_for_pools", policy=name))
    return name


def _add_pool_policy_names(schema: dict[str, Any]) -> None:
    schema["enum"] = _pool_policies()


PoolPolicyName = Annotated[str, AfterValidator(_validate_pool_policy), Field(json_schema_extra=_add_pool_policy_names)]
"""The name of a policy that can choose among addresses."""

POOL_POLICIES = ", ".join(_pool_policies())
SEQUENCE_MODE = (
    "with the policy sequence: preemptive returns to an earlier member when it recovers, "
    "non_preemptive stays with the active one until that fails, and manual_failback leaves every return to an operator"
)


def _fits_policy(sticky: bool, info: ValidationInfo) -> bool:
    policy = info.data.get("policy")  # None if it is invalid
    if sticky and policy and not find_policy(policy).can_stick:
        raise ValueError(Reason("sticky_needs_weight", policy=policy, policies=policies_with("can_stick")))
    return sticky


Sticky = Annotated[bool, AfterValidator(_fits_policy)]
"""Whether a client network always gets the same member. In a class, this field must come after `policy`, which its
validator reads."""

STICKY = (
    "with the policy weight, true: a client network (/24, /48) gets the same member on all nodes, as long as that "
    "member is available"
)


class Judgement(StrEnum):
    """How many monitors must find an address up, or how many addresses a pool needs."""

    ANY_OK = "any_ok"
    P30_OK = "p30_ok"
    P50_OK = "p50_ok"
    P70_OK = "p70_ok"
    ALL_OK = "all_ok"

    def met(self, good: int, total: int) -> bool:
        """Whether `good` of `total` are enough; an empty list is never enough."""
        if self is Judgement.ANY_OK:
            return good >= 1
        return total > 0 and good * 100 >= _PER_CENT[self] * total


_PER_CENT = {Judgement.P30_OK: 30, Judgement.P50_OK: 50, Judgement.P70_OK: 70, Judgement.ALL_OK: 100}
