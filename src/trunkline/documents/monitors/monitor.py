"""The base class of all monitors, and the locations that they check from."""

from abc import abstractmethod
from collections.abc import Mapping
from typing import Annotated, Any, ClassVar, Literal, Self, get_args, get_origin

from pydantic import (
    ConfigDict,
    Field,
    GetJsonSchemaHandler,
    ModelWrapValidatorHandler,
    ValidationError,
    model_validator,
)
from pydantic.json_schema import JsonSchemaValue
from pydantic_core import CoreSchema, InitErrorDetails
from pydantic_core.core_schema import tagged_union_schema

from trunkline.documents.document import Document, LineReference, Name
from trunkline.documents.field_problem import FieldProblems
from trunkline.documents.monitors.requests import Request
from trunkline.documents.reading.secrecy import HARMLESS, Secrecy
from trunkline.documents.reading.text_length import SHORT_TEXT
from trunkline.documents.team import TeamObject
from trunkline.reasons.reason import Reason

Port = Annotated[int, Field(strict=True, ge=1, le=65535)]

PROTOCOLS: dict[str, type[Monitor]] = {}
"""Protocol → monitor class. Subclasses register themselves."""

GUARDED_FIELDS: dict[str, Secrecy] = {}
"""The fields of all protocols that are not HARMLESS. They go by name, because so do stored bodies of other releases."""


class Monitor(TeamObject):
    """Describes how to check a server. A monitor and an address that uses it form a health check task.

    Each protocol has its own fields: `Monitor.model_validate` returns the class for the protocol in the data.
    """

    model_config = ConfigDict(polymorphic_serialization=True)

    kind: ClassVar[str] = "monitor"
    takes_port: ClassVar[bool] = False

    protocol: str = Field(description="how to check")
    ip_version: Literal["IPv4", "IPv6"] | None = Field(
        None,
        description="the only IP version to check over. Default: that of the address, or any address of a domain name",
    )
    interval: float = Field(
        10.0,
        strict=True,
        ge=1,
        le=86_400,
        description="seconds from one check to the next. The default grows with a longer timeout or retry_interval",
    )
    timeout: float = Field(5, strict=True, ge=0.05, le=60, description="seconds; a later reply counts as a failure")
    evaluation_count: int = Field(
        3, strict=True, ge=1, le=100, description="consecutive failures after which a server is down"
    )
    retry_interval: float | None = Field(
        1.0,
        strict=True,
        ge=0.1,
        le=86_400,
        description="seconds from a failed check's start to the next, until the server is down; null: interval",
    )
    recovery_count: int = Field(
        1, strict=True, ge=1, le=100, description="consecutive successes after which it is up again"
    )
    fail_back_delay: float = Field(
        0, strict=True, ge=0, le=86_400, description="seconds of successful checks before it is up again"
    )
    avoid_unsteady: bool = Field(
        True, strict=True, description="users also leave a server that fails many checks, but too few consecutive ones"
    )
    failure_rate: int = Field(
        50, strict=True, ge=0, le=100, description="percentage of locations that must find it down; 0: one is enough"
    )
    places: tuple[Name, ...] = Field((), description="names of the locations that check it; none: all locations")

    @abstractmethod
    def request(self, token: int) -> Request[Any]:
        """The request to send, with the function that evaluates the reply.

        `token` is a new random 16-bit number, for protocols whose reply repeats an ID from the request, as in DNS.
        """

    @property
    def check_key(self) -> str:
        """A key that is equal for two monitors if they send the same request and evaluate the reply in the same way,
        whatever their names, intervals and locations."""
        return self.at_port(None).model_dump_json(exclude=_SCHEDULING_FIELDS, exclude_defaults=True)

    @property
    def retry_pause(self) -> float | None:
        """The `retry_interval`, if it is shorter than the usual one."""
        return self.retry_interval if self.retry_interval and self.retry_interval < self.interval else None

    @property
    def guarded_fields(self) -> dict[str, Secrecy]:
        """The GUARDED_FIELDS of this protocol."""
        return {name: mark for name, mark in GUARDED_FIELDS.items() if name in self.__dict__}

    @property
    def suits_any_server(self) -> bool:
        """Whether the request has no credentials and changes nothing, so that an unknown server may get it."""
        return not any(mark.is_withheld(getattr(self, name)) for name, mark in self.guarded_fields.items())

    @property
    def needs_writes(self) -> bool:
        """Whether the check tells a server that accepts writes from a standby."""
        return False

    @property
    def utilisation_header(self) -> str | None:
        """The response header in which servers state their utilisation; None if the monitor reads none."""
        return None

    def port_for(self, address_port: int | None) -> int | None:
        """The port to check, given the port in the address's reference to this monitor. None if the protocol has no
        ports."""
        return None

    def at_port(self, port: int | None) -> Self:
        """The monitor as it runs on this port, with the fields that follow from the port."""
        return self

    def run_for(self, team: str | None) -> Self:
        """The monitor as it checks an address of this team. The team chooses what even a shared monitor connects to."""
        return self.model_copy(update={"team": team}) if team and not self.team else self

    def problems(self) -> FieldProblems:
        """Problems that are refused in new and changed monitors only.

        Documents in the store must stay readable. So a rule that earlier versions did not have belongs in this method,
        not in the validation of a field, which also applies to stored documents.
        """
        return iter(())

    @classmethod
    def __pydantic_init_subclass__(cls, **kwargs: Any) -> None:
        super().__pydantic_init_subclass__(**kwargs)
        protocol = cls.model_fields["protocol"].annotation
        if get_origin(protocol) is Literal:
            PROTOCOLS.update(dict.fromkeys(get_args(protocol), cls))
        for name, field in cls.model_fields.items():
            for mark in field.metadata:
                if isinstance(mark, Secrecy) and mark is not HARMLESS:
                    GUARDED_FIELDS[name] = mark

    @classmethod
    def model_for(cls, data: Mapping[str, Any]) -> type[Document]:
        """The monitor class for the protocol in this data."""
        protocol = data.get("protocol")
        return PROTOCOLS.get(protocol.lower(), cls) if cls is Monitor and isinstance(protocol, str) else cls

    @classmethod
    def lacks_field(cls, field: str) -> Reason | None:
        """A reason that lists the protocols that have the field; None if no protocol has it."""
        protocols = sorted(name for name, model in PROTOCOLS.items() if field in model.model_fields)
        if not protocols:
            return None
        protocol = next((name for name, model in PROTOCOLS.items() if model is cls), "it")
        *first_protocols, last_protocol = protocols
        if first_protocols:
            return Reason(
                "field_of_other_protocols",
                protocol=protocol,
                field=field,
                others=tuple(first_protocols),
                other=last_protocol,
            )
        return Reason("field_of_other_protocol", protocol=protocol, field=field, other=last_protocol)

    @model_validator(mode="wrap")
    @classmethod
    def _as_its_protocol(cls, data: Any, build: ModelWrapValidatorHandler[Self]) -> Any:
        protocol = data.get("protocol") if isinstance(data, Mapping) else None
        if isinstance(protocol, str) and protocol not in PROTOCOLS and protocol.lower() in PROTOCOLS:
            data = {**data, "protocol": protocol.lower()}
        if cls is not Monitor or not isinstance(data, Mapping):
            return build(data)
        model = cls.model_for(data)
        return _refuse_protocol(data) if model is Monitor else model.model_validate(data)

    @model_validator(mode="after")
    def _default_interval_grows(self) -> Self:
        if "interval" not in self.model_fields_set:
            self.__dict__["interval"] = max(self.interval, self.timeout, self.retry_interval or 0.0)
        return self

    @model_validator(mode="after")
    def _timeout_is_within_interval(self) -> Self:
        if self.timeout > self.interval:
            raise ValueError(Reason("timeout_above_interval", timeout=self.timeout, interval=self.interval))
        return self

    @model_validator(mode="after")
    def _retry_is_within_interval(self) -> Self:
        if self.retry_interval is not None and self.retry_interval > self.interval:
            raise ValueError(Reason("retry_above_interval", retry_interval=self.retry_interval, interval=self.interval))
        return self

    @classmethod
    def __get_pydantic_json_schema__(cls, schema: CoreSchema, handler: GetJsonSchemaHandler) -> JsonSchemaValue:
        """The schema of the base class is a choice among the protocols."""
        if cls is not Monitor:
            return handler(schema)
        choices = {name: model.__pydantic_core_schema__ for name, model in PROTOCOLS.items()}
        schema = handler(tagged_union_schema(choices, discriminator="protocol"))
        return {"title": cls.__name__, "description": "How to check: the fields depend on the protocol.", **schema}


_SCHEDULING_FIELDS = {*Monitor.model_fields, "port"} - {"protocol", "ip_version"}
"""The fields that say when and from where to check, and not what to send."""


class PortMonitor(Monitor):
    """A monitor that connects to a port."""

    takes_port: ClassVar[bool] = True
    default_port: ClassVar[int | None] = None

    port: Port | None = Field(
        None,
        description="port to check, unless the address names one; default: 80 for http and tcp, 443 for https, 53 for "
        "dns, 50051 for grpc, and the usual port of a database",
    )

    def port_for(self, address_port: int | None) -> int | None:
        """The first port that is set: the address's, the monitor's, or the protocol's default. None if none is set."""
        return address_port or self.port or self.default_port


class Location(Document):
    """A location of an agent or node: its city, carrier and lines."""

    kind: ClassVar[str] = "place"

    city: Annotated[str, SHORT_TEXT] = Field("", description="a comment; at most 500 characters")
    carrier: Annotated[str, SHORT_TEXT] = Field(
        "",
        description="the carrier that it should be on: without lines, `trunkline doctor` reports if its address is on "
        "another; at most 500 characters",
    )
    lines: Annotated[tuple[LineReference, ...], Field(max_length=100)] = Field(
        (), description="the lines whose clients it stands for, with all wider ones; default: those of its own address"
    )


def _refuse_protocol(data: Mapping[str, Any]) -> Any:
    """Raises the validation error for a monitor whose protocol is missing or unknown."""
    if "protocol" not in data:
        error = InitErrorDetails(type="missing", loc=("protocol",), input=data)
    else:
        protocol_names = ", ".join(repr(name) for name in sorted(PROTOCOLS))
        error = InitErrorDetails(
            type="literal_error", loc=("protocol",), input=data["protocol"], ctx={"expected": protocol_names}
        )
    raise ValidationError.from_exception_data("Monitor", [error])
