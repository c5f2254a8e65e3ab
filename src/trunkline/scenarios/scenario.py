"""The base class of preset scenarios.

Every scenario creates an access domain for each record type, and optionally its zone. All scenarios except `custom`
also create a monitor, addresses and pools, unless they share those of another name. `custom` can create a monitor.
"""

from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Annotated, Any, ClassVar, Self, cast

from pydantic import Field, PrivateAttr, model_validator

from trunkline.documents.access_domain import AccessDomain, RecordType
from trunkline.documents.document import Document, Part
from trunkline.documents.editing.sharing import DomainNames
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.monitors.database import Password
from trunkline.documents.monitors.known_ports import DATABASE_PROTOCOLS
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.tls import Certificates
from trunkline.documents.page import DESCRIPTION, PageText
from trunkline.documents.reading.read import read_document
from trunkline.documents.values.dns_name import DomainName, with_parents
from trunkline.documents.values.endpoint import Endpoint, endpoint_type
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason
from trunkline.scenarios.check_url import (
    PORT_BY_PROTOCOL,
    CheckUrl,
    advised_check,
    database_check,
    is_database_url,
    require_agreement,
)
from trunkline.scenarios.pool_plan import PoolPlan
from trunkline.scenarios.way_in import address_type, small_zone

EXAMPLE_NAME = "gtm.example.com"
EXAMPLE_ZONE = "example.com"


Integer = Annotated[int, Field(strict=True)]
"""An integer without limits. Its range is checked later, by the document that gets the value."""


@dataclass(frozen=True, slots=True)
class Fit:
    """What a scenario takes from the configuration in which it is set up."""

    public_names: tuple[str, ...] = ()
    label: str = ""
    """What the names of objects begin with, if not the first label."""
    copied_pools: Mapping[RecordType, Sequence[PoolPlan]] = frozendict()
    """With `servers_of`: these replace the record types and pools from the parameters."""
    copied_path: str | None = None
    sharing_domains: tuple[Document, ...] = ()
    """The access domains of `more_names`; with `pools_of`, those of all names."""


class Scenario(Part):
    """The parameters of a scenario, and the documents that are created from them.

    If the user gives neither a name nor addresses, the scenario creates a complete example with loopback addresses and
    a zone. Example addresses are never mixed with the user's values, because the user might not notice them.
    """

    code: ClassVar[str]
    summary: ClassVar[str]
    servers: ClassVar[tuple[str, ...]] = ()
    """The names of the parameters with server addresses."""
    needs_all: ClassVar[bool] = True
    """True if all parameters in `servers` are required; False if any one of them is enough."""
    has_one_writer: ClassVar[bool] = False
    """Whether the name of a database follows the server that accepts writes. Otherwise replicas pass too."""

    _fit: Fit = PrivateAttr(Fit())

    name: DomainName = Field(EXAMPLE_NAME, description="the domain name; wildcards such as *.example.com are possible")
    more_names: DomainNames = Field((), description="further names that share the same pools; at most 1,000")
    check: CheckUrl | None = Field(
        None,
        description="the page that checks fetch from each server, such as https://www.example.com/health. Advised for "
        "web sites: it sets protocol, host, port and path, status_threshold 400 and, for https, verify. For a "
        "database: postgresql://USER@NAME/DATABASE, mysql://… or redis://…, with ?sslmode=require or verify-full for "
        "TLS; the command asks for the password, or reads TRUNKLINE_CHECK_PASSWORD",
    )
    page: PageText = Field("", description=DESCRIPTION)
    password: Password = Field("", repr=False, description="the password for the database in check")
    verify: bool | None = Field(
        None,
        description="whether a certificate that browsers refuse fails a check; switch it off for origins "
        "behind a CDN; default: on with check or ca_certificate",
    )
    ca_certificate: Certificates | None = Field(
        None, description="the certificate of your private CA, in PEM; checks then trust only that CA"
    )
    pools_of: DomainName | None = Field(
        None,
        description="instead of addresses: an existing name whose pools and checks the new names share, for all its "
        "record types. This is the usual way to add names",
    )
    type: RecordType = Field(
        "A", description="record type; with CNAME all addresses are domain names. IPv4 and IPv6 give both A and AAAA"
    )
    ttl: Integer = Field(60, description="seconds; the TTL of every answer")
    zone: DomainName | None = Field(
        None, description="create this zone if it does not exist; default: a hosted zone must contain the name"
    )
    nameservers: tuple[DomainName, ...] = Field(
        (),
        description="name servers of a new zone; default: the nodes if their public addresses are known, or else ns1",
    )
    nameserver_addresses: tuple[Endpoint, ...] = Field(
        (), description="IP addresses of the name servers inside a new zone, in the same order"
    )
    enable: bool = Field(False, description="put the name into service at once; default: by `trunkline enable`")

    @model_validator(mode="before")
    @classmethod
    def _use_example_values(cls, values: Any) -> Any:
        if not isinstance(values, Mapping):
            return values
        essential_fields = ("name", "more_names", "pools_of", "servers_of", *cls.servers)
        if not any(field in values for field in essential_fields):
            example: dict[str, Any] = {"zone": EXAMPLE_ZONE}
            if not values.get("nameservers"):
                example["nameserver_addresses"] = ("127.0.0.1",)
            return {**example, **values}
        if not values.get("name"):
            raise ValueError("name is missing: it is required if you give addresses")
        without_examples = dict.fromkeys(cls.servers, ())
        if values.get("more_names") and not (values.get("pools_of") or cls.servers):
            raise ValueError(Reason("more_names_need_pools"))
        if values.get("more_names") and values.get("pools_of") and values.get("host"):
            raise ValueError(Reason("host_of_several_names"))
        if values.get("servers_of") or values.get("pools_of"):
            of_copies = ("servers_of", "prefix") if values.get("pools_of") else ()
            if unused := [field for field in (*cls.servers, "weights", "pool_names", *of_copies) if values.get(field)]:
                raise ValueError(Reason("servers_given_twice", name=unused[0]))
            return {**values, **without_examples}
        missing_fields = [field for field in cls.servers if not values.get(field)]
        if missing_fields and cls.needs_all:
            raise ValueError(
                f"{missing_fields[0]} is missing: with a name, {_enumeration(cls.servers, 'and')} are required"
            )
        if missing_fields and len(missing_fields) == len(cls.servers):
            raise ValueError(f"there are no addresses: with a name, give {_enumeration(cls.servers, 'or')}")
        return {**without_examples, **values}

    @model_validator(mode="after")
    def _is_inside_its_zone(self) -> Self:
        zones = {zone for name in (self.name, *self.more_names) for zone in (*with_parents(name), small_zone(name))}
        if self.zone and self.zone not in zones:
            raise ValueError(f"{self.name} is not in the zone {self.zone}")
        return self

    @model_validator(mode="after")
    def _check_nameserver_addresses(self) -> Self:
        if any(endpoint_type(address) == "domain" for address in self.nameserver_addresses):
            raise ValueError("nameserver_addresses are IP addresses, not names")
        if self.nameserver_addresses and not self._own_nameservers:
            raise ValueError(
                "nameserver_addresses are for name servers inside a new zone: "
                "give zone, with nameservers inside it, or leave them out"
            )
        if self.nameserver_addresses and len(self._own_nameservers) not in (1, len(self.nameserver_addresses)):
            numbers = f"{len(self.nameserver_addresses)} addresses for {len(self._own_nameservers)} name servers"
            raise ValueError(f"there are {numbers} inside the zone: give one for each")
        return self

    @model_validator(mode="after")
    def _check_is_consistent(self) -> Self:
        if self.check:
            require_agreement(self.check, self._given(*self.model_fields_set))
        fields = self.check_fields()
        if self.logs_in:
            return self
        if self.password or fields.get("protocol") in DATABASE_PROTOCOLS:
            raise ValueError(Reason("needs_database_check", field="password" if self.password else fields["protocol"]))
        for name in ("ca_certificate", "verify"):
            if getattr(self, name) and fields.get("protocol") != "https":
                raise ValueError(Reason("needs_https_check", field=name))
        return self

    @property
    def logs_in(self) -> bool:
        """Whether the check is that of a database, with an account."""
        return is_database_url(self.check or "")

    def _given(self, *fields: str) -> dict[str, Any]:
        """The values of those parameters that the scenario has, and that have one."""
        values = {field: getattr(self, field, None) for field in fields}
        return {field: value for field, value in values.items() if value is not None}

    def check_fields(self) -> dict[str, Any]:
        """The fields of the monitor that say what it asks for, and what passes."""
        if self.check and self.logs_in:
            return database_check(self.check, self._given("verify", "ca_certificate"))
        fields = advised_check(self.check) if self.check else {}
        fields |= self._given("protocol", "port", "path", "status_threshold")
        if fields.get("protocol") == "https":
            fields |= {"verify": True} if self.ca_certificate else {}
            fields |= self._given("verify", "ca_certificate")
        return fields

    def new_monitor_fields(self) -> dict[str, Any]:
        """With the password, which is never compared with a stored one: a dry run would confirm a guess."""
        login = {"password": self.password, "accept_replicas": not self.has_one_writer} if self.logs_in else {}
        return self.check_fields() | login

    def differences_from_check(self, monitor: Monitor) -> list[str]:
        """The given parameters of the check that an existing monitor does not fulfil."""
        wanted = self._given("verify", "ca_certificate")
        if self.check:
            wanted = self.check_fields()
            wanted.setdefault("port", PORT_BY_PROTOCOL[wanted["protocol"]])
        present = {"verify": False, **dict(monitor), "port": monitor.port_for(None)}
        if "host" in wanted and wanted["host"] == f"{present.get('host')}:{wanted['port']}":
            del wanted["host"]  # many servers need no port in it
        return [field for field, value in wanted.items() if value != present.get(field)]

    @classmethod
    def command(cls) -> str:
        """The name of the scenario on the command line, as in `trunkline scenario active-standby`."""
        return cls.code.replace("_", "-")

    def problem(self, parameter: str, reason: Reason) -> Problem:
        """A problem of one of its parameters."""
        return Problem(f"scenario {self.command()}", parameter, reason)

    def fitted(self, **changes: Any) -> Self:
        """A copy with these fields of its `Fit`."""
        scenario = self.model_copy(deep=True)
        scenario._fit = replace(self._fit, **changes)
        return scenario

    @property
    def types(self) -> tuple[RecordType, ...]:
        """The record types, each of which gets an access domain."""
        return (self.type,)

    @property
    def names(self) -> dict[str, str]:
        """The name of each access domain, with the name that users type; empty if that is not known."""
        domains = cast(Sequence[AccessDomain], self._fit.sharing_domains)
        shared = {domain.name: domain.public_names[0] for domain in domains}
        return {self.name: next(iter(self._fit.public_names), "")} | shared

    @property
    def zone_nameservers(self) -> tuple[str, ...]:
        """The name servers of a new zone."""
        return self.nameservers or (f"ns1.{self.zone}",)

    @property
    def _own_nameservers(self) -> tuple[str, ...]:
        """The name servers whose names are inside the new zone. The zone needs address records for them."""
        return tuple(server for server in self.zone_nameservers if self.zone and self.zone in with_parents(server))

    @property
    def nameservers_without_address(self) -> tuple[str, ...]:
        """Name servers for which the user still has to add address records."""
        return () if self.nameserver_addresses else self._own_nameservers

    @property
    def glue(self) -> list[tuple[str, str]]:
        """Pairs of a name server inside the new zone and its address. A single name server gets all addresses."""
        servers = self._own_nameservers
        owners = servers * len(self.nameserver_addresses) if len(servers) == 1 else servers
        return list(zip(owners, self.nameserver_addresses, strict=False))

    def documents(self, hosted_zones: Container[str] = ()) -> tuple[Document, ...]:
        """All documents of the scenario; raises DocumentError for a parameter that is not valid in its document."""
        if self.pools_of:
            return (*self._zone(), *self._fit.sharing_domains)
        is_apex = self.name == self.zone or self.name in hosted_zones
        own = *self._zone(), *self.backend_documents(is_apex=is_apex), *map(self._access_domain, self.types)
        return (*own, *self._fit.sharing_domains)

    def backend_documents(self, *, is_apex: bool) -> tuple[Document, ...]:
        """The monitor, addresses and pools. `is_apex` says whether the domain name is the apex of a zone."""
        return ()

    def access_domain_fields(self, record_type: RecordType) -> Mapping[str, Any]:
        """The policy and pools of the access domain."""
        return {}

    @property
    def answer_ttl(self) -> int:
        """The TTL of the access domain."""
        return self.ttl

    def _zone(self) -> tuple[Document, ...]:
        if not self.zone:
            return ()
        data = [f"{server}." for server in self.zone_nameservers]
        records = [{"name": "@", "type": "NS", "data": data}, *self._address_records()]
        return (build_document("zones", name=self.zone, records=records),)

    def _address_records(self) -> list[dict[str, Any]]:
        """A and AAAA records for the name servers inside the zone."""
        addresses: dict[tuple[str, str], list[str]] = {}
        for owner, address in self.glue:
            name = owner.removesuffix(f"{self.zone}").removesuffix(".") or "@"
            addresses.setdefault((name, address_type(address)), []).append(address)
        return [{"name": name, "type": type_, "data": data} for (name, type_), data in addresses.items()]

    def _access_domain(self, record_type: RecordType) -> Document:
        fields = {"name": self.name, "type": record_type, "ttl": self.answer_ttl}
        if self.enable:
            fields["enabled"] = True
        fields["public_names"] = self._fit.public_names
        fields["page"] = self.page
        return build_document("access_domains", **fields, **self.access_domain_fields(record_type))


def build_document(section: str, **fields: Any) -> Document:
    """Creates a document of that section; raises DocumentError with its name and the invalid field."""
    model = SECTIONS[section]
    source = f"{model.kind} {fields['name']}"
    if model is AccessDomain:
        source += f"/{fields['type']}"
    return read_document(model, fields, lambda path: source)


def _enumeration(words: tuple[str, ...], conjunction: str) -> str:
    """Joins words as in a sentence, such as "a, b and c"."""
    *others, last = words
    return f"{', '.join(others)} {conjunction} {last}" if others else last


class Custom(Scenario):
    """Only an access domain, and with `check` a monitor. Until it has pools, the records of the zone answer."""

    code: ClassVar[str] = "custom"
    summary: ClassVar[str] = "an access domain without pools, for a configuration of your own"
    has_one_writer: ClassVar[bool] = True

    def backend_documents(self, *, is_apex: bool) -> tuple[Document, ...]:
        """The monitor, for the addresses that the user will add."""
        if not self.check:
            return ()
        name = f"{self.name.replace('*', 'any')} {self.type} check"
        return (build_document("monitors", name=name, **self.new_monitor_fields()),)
