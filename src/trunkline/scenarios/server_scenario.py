"""The base class of the scenarios that create a monitor, addresses and pools."""

from abc import abstractmethod
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any, ClassVar, Literal, Self, cast

from pydantic import Field, model_validator

from trunkline.documents.access_domain import AccessDomain, RecordType
from trunkline.documents.config import Config
from trunkline.documents.document import Document, Name
from trunkline.documents.failover_time import monitor_detection_time
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.known_ports import MYSQL_PORT
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.reference import DEFAULT_POLICY, Judgement
from trunkline.documents.values.dns_name import DomainName
from trunkline.documents.values.endpoint import Endpoint, endpoint_type
from trunkline.errors import DocumentError
from trunkline.reasons.reason import Reason
from trunkline.scenarios.check_url import advised_check, is_database_url
from trunkline.scenarios.pool_plan import PoolPlan, Server
from trunkline.scenarios.scenario import Integer, Scenario, build_document
from trunkline.scenarios.way_in import label_of
from trunkline.scenarios.within import Within, timing_within

Endpoints = tuple[Endpoint, ...]

VERSION_OF = {"A": "IPv4", "AAAA": "IPv6"}

TIMING_FIELDS = ("interval", "timeout", "evaluation_count", "retry_interval")


class ServerScenario(Scenario):
    """A scenario with servers. An endpoint that occurs in several pools is a single address document."""

    policy: ClassVar[str] = DEFAULT_POLICY
    """The policy of the access domain."""
    address_fields: ClassVar[Mapping[str, Any]] = {}
    """Additional fields of each address."""

    servers_of: DomainName | None = Field(
        None,
        description="instead of addresses: an existing name of the same scenario, whose servers, pools and weights are "
        "copied for all its record types. The new name has its own checks",
    )
    within: Within | None = Field(
        None,
        description="how soon users have a working server after a failure: 10s, 30s or 90s; for another time, the "
        "slowest of these that is fast enough. Sets the TTL and the timing of checks, except values that you give",
    )
    protocol: Literal["ping", "tcp", "http", "https", "postgresql", "mysql", "redis"] = Field(
        "http", description="protocol of the health checks"
    )
    port: Integer | None = Field(None, description="port of the health checks; default: the protocol's port")
    path: str | None = Field(None, description="path for http and https; default: /")
    host: str | None = Field(
        None,
        description="the name that users type, which http and https checks send as Host and in TLS handshakes; "
        "default: the domain name; empty: each server's own address",
    )
    status_threshold: Literal[400, 500] | None = Field(
        None,
        description="lowest status that fails an http or https check: 400 or 500. With 400, users leave a server "
        "whose page turns to 404; default: 500",
    )
    interval: float | None = Field(
        None, strict=True, description="seconds between checks; default: 10, or a longer timeout"
    )
    timeout: float | None = Field(None, strict=True, description="seconds after which a check fails; default: 5")
    evaluation_count: Integer | None = Field(
        None, description="consecutive failures after which a server is down; default: 3"
    )
    retry_interval: float | None = Field(
        None, strict=True, description="seconds from a failed check to the next; default: 1"
    )
    judgement: Judgement = Field(Judgement.ANY_OK, description="how many addresses of a pool must be available")
    all_down: Literal["all_addresses", "responding", "last_good", "as_if_up", "servfail", "empty"] | None = Field(
        None,
        description="what is answered when all servers are down. With responding, users are steered among the best "
        "that still respond. AAAA beside A is always empty; default: responding",
    )

    prefix: Name | None = Field(
        None, description="beginning of the objects' names; default: the first label of the domain name"
    )
    pool_names: tuple[Name, ...] = Field(
        (), description="names of the pools, in order; default: the prefix and the purpose of each pool"
    )

    @model_validator(mode="before")
    @classmethod
    def _fill_in_from_check(cls, values: Any) -> Any:
        if not (isinstance(values, Mapping) and isinstance(values.get("check"), str)):
            return values
        try:
            implied = advised_check(values["check"])
        except ValueError:  # the validator of the field reports it
            return values
        if is_database_url(values["check"]):
            implied = {field: implied[field] for field in ("protocol", "host", "port") if field in implied}
        if values.get("pools_of"):
            del implied["host"]  # it is that of the shared check, not what the users of the new names type
        return {**values, **{field: value for field, value in implied.items() if values.get(field) is None}}

    @model_validator(mode="after")
    def _pool_names_match_named_pools(self) -> Self:
        """Requires a different name for each pool, because two pools with the same name would become one."""
        titles = [plan.title for plan in self._non_empty_pools()]
        name_count = len(set(self.pool_names))
        if self.pool_names and name_count != len(titles):
            numbers = f"{name_count} different pool_names for {len(titles)} pools"
            raise ValueError(f"there are {numbers}: give one for each of {', '.join(titles)}")
        return self

    @model_validator(mode="after")
    def _threshold_needs_web_check(self) -> Self:
        if self.status_threshold and self.protocol not in ("http", "https"):
            raise ValueError(Reason("setting_needs", field="status_threshold", other="protocol: http / https"))
        return self

    @model_validator(mode="after")
    def _spares_mysql(self) -> Self:
        if self._tcp_port == MYSQL_PORT and not self.pools_of:
            raise ValueError(Reason("mysql_punishes"))
        return self

    def following(self, domains: Sequence[AccessDomain], config: Config) -> Self:
        """If these access domains have `all_down: responding`, a copy with that and with the threshold of their checks,
        unless the user has given other values. Without it, a lower threshold would be a risk that nobody chose."""
        if not any(domain.all_down == "responding" for domain in domains):
            return self
        values: dict[str, Any] = {"all_down": "responding"}
        monitors = [monitor for monitor in config.monitors_of(domains) if isinstance(monitor, WebMonitor)]
        if monitors and self.protocol in ("http", "https"):
            values["status_threshold"] = monitors[0].status_threshold
        return self.model_copy(update=values | self._given(*values), deep=True)

    def differences_from(self, document: Document, *fields: str) -> list[str]:
        """The `fields` that the user has given with another value than the document has."""
        given = self._given(*(field for field in fields if field in self.model_fields_set))
        return [field for field, value in given.items() if value != getattr(document, field, None)]

    def differences_from_check(self, monitor: Monitor) -> list[str]:
        """The given parameters of the check that an existing monitor does not fulfil, apart from `host`."""
        port = [] if self.port in (None, monitor.port_for(None)) else ["port"]
        others = self.differences_from(monitor, "protocol", "path", "status_threshold", *TIMING_FIELDS)
        return others + port + super().differences_from_check(monitor)

    @property
    def types(self) -> tuple[RecordType, ...]:
        """A and AAAA if there are addresses of both IP versions."""
        if self._fit.copied_pools:
            return tuple(self._fit.copied_pools)
        versions = {endpoint_type(server.endpoint) for plan in self.pools() for server in plan.servers}
        return ("A", "AAAA") if self.type != "CNAME" and versions >= {"IPv4", "IPv6"} else (self.type,)

    @property
    def answer_ttl(self) -> int:
        """The TTL that was given, or else that of `within`, or else the default."""
        if self.within is None or "ttl" in self.model_fields_set:
            return self.ttl
        return timing_within(self.within, self._tcp_port).ttl

    @property
    def _tcp_port(self) -> int | None:
        return self.port if self.protocol == "tcp" else None

    @abstractmethod
    def pools(self) -> Iterable[PoolPlan]:
        """The pools in their order. A pool without servers is not created. Raises ValueError for invalid parameters."""

    def access_domain_fields(self, record_type: RecordType) -> Mapping[str, Any]:
        """The policy, and a reference to each pool. While only IPv6 is down, an empty answer makes clients use IPv4."""
        pools = [{"pool": name, **plan.reference} for name, plan in self._named_pools(record_type)]
        all_down = {"all_down": "empty"} if record_type != self.types[0] else self._given("all_down")
        return {"policy": self.policy, "pools": pools, **all_down}

    def backend_documents(self, *, is_apex: bool) -> tuple[Document, ...]:
        """The monitor, one address for each different endpoint, and the pools."""
        flattened = self._flattened_endpoints(is_apex=is_apex)
        monitor = self.prefixed("check", self.types[0])
        addresses: dict[str, Document] = {}
        machines = self._first_machines()
        pools = []
        for record_type in self.types:
            for name, plan in self._named_pools(record_type):
                for server in plan.servers:
                    named = replace(server, machine=machines.get(server.machine, server.machine))
                    address = self._address(named, record_type, monitor, flatten=server.endpoint in flattened)
                    addresses.setdefault(server.endpoint, address)
                pools.append(self._pool(name, plan, record_type, addresses, flattened))
        return (self._monitor(monitor), *addresses.values(), *pools)

    def _first_machines(self) -> dict[str | None, str | None]:
        """For a machine that is given for several pools: its first name, by each later one. Machines that share only
        one of their two IP addresses stay apart."""
        endpoints_of: dict[str | None, set[str]] = {}
        for server in (server for plan in self.pools() for server in plan.servers):
            endpoints_of.setdefault(server.machine, set()).add(server.endpoint)
        by_endpoint: dict[str, str | None] = {}
        first_names: dict[str | None, str | None] = {}
        for machine, endpoints in endpoints_of.items():
            for endpoint in sorted(endpoints):
                first = by_endpoint.setdefault(endpoint, machine)
                if first != machine and (endpoints <= endpoints_of[first] or endpoints >= endpoints_of[first]):
                    first_names[machine] = first_names.get(first, first)
        return first_names

    def _flattened_endpoints(self, *, is_apex: bool) -> set[str]:
        """The endpoints that must be flattened.

        A CNAME is not possible at the apex of a zone, in a pool that also has IP addresses, or for only one of two
        record types. In these cases, all host names among the servers are flattened. Otherwise, and for the record type
        CNAME, only those that are flattened for the name `servers_of`.
        """
        plans = [plan for record_type in self.types for _, plan in self._named_pools(record_type)]
        pools = [{server.endpoint for server in plan.servers} for plan in plans]
        hosts = {endpoint for pool in pools for endpoint in pool if endpoint_type(endpoint) == "domain"}
        has_mixed_pool = any(pool & hosts and pool - hosts for pool in pools)
        if "CNAME" not in self.types and (is_apex or has_mixed_pool or len(self.types) > 1):
            return hosts
        return {server.endpoint for plan in plans for server in plan.servers if server.is_flattened}

    def _address(self, server: Server, record_type: RecordType, monitor: str, *, flatten: bool) -> Document:
        name = self.prefixed(server.title, record_type)
        fields = {"endpoint": server.endpoint, "server": server.machine, "flatten": flatten, **self.address_fields}
        return build_document("addresses", name=name, monitors=[monitor], **fields)

    def _non_empty_pools(self) -> list[PoolPlan]:
        return [plan for plan in self.pools() if plan.servers]

    def _named_pools(self, record_type: RecordType) -> Iterator[tuple[str, PoolPlan]]:
        """The name and plan of each pool of this record type."""
        plans = self._fit.copied_pools.get(record_type) or self._non_empty_pools()
        given_names = [self._for_type(name, record_type) for name in self.pool_names]
        names = given_names or [self.prefixed(plan.title, record_type) for plan in plans]
        other_versions = [VERSION_OF[other] for other in self.types if other != record_type]
        for name, plan in zip(names, plans, strict=True):
            if servers := [server for server in plan.servers if endpoint_type(server.endpoint) not in other_versions]:
                yield name, replace(plan, servers=servers)

    def _monitor(self, name: str) -> Document:
        fields = self.new_monitor_fields() | self._timing()
        if host := self._checked_host():
            fields["host"] = host
        if self.protocol in ("http", "https"):
            fields.setdefault("path", self._fit.copied_path or "/")
        monitor = cast(Monitor, build_document("monitors", name=name, **fields))
        self._require_promise(monitor)
        return monitor

    def _timing(self) -> dict[str, Any]:
        """The fields of the monitor that decide how soon it detects a failure."""
        given = self._given(*TIMING_FIELDS)
        if self.within is None:
            return given
        return timing_within(self.within, self._tcp_port).monitor_fields(given)

    def _checked_host(self) -> str | None:
        """The name that the checks ask for. Without one, a server with virtual hosts answers for another site."""
        if self.logs_in:
            return None
        if self.check and not self.pools_of:
            return str(advised_check(self.check)["host"])
        if self.host is None and self.protocol in ("http", "https"):
            return host_for(self.names[self.name] or self.name)
        return self.host.replace("*", "any", 1) if self.host and self.host.startswith("*.") else self.host

    def _require_promise(self, monitor: Monitor) -> None:
        """Raises DocumentError if values that the user gave make a failover take longer than `within`."""
        seconds = monitor_detection_time(monitor) + self.answer_ttl
        if self.within is None or seconds <= self.within:
            return
        given = self._given(*(field for field in ("ttl", *TIMING_FIELDS) if field in self.model_fields_set))
        values = tuple(f"{field} {value:g}" for field, value in given.items())
        reason = Reason("within_exceeded", values=values, seconds=seconds, within=self.within)
        raise DocumentError([self.problem("within", reason)])

    def _pool(
        self, name: str, plan: PoolPlan, record_type: RecordType, addresses: Mapping[str, Document], flattened: set[str]
    ) -> Document:
        first_endpoint = plan.servers[0].endpoint
        by_endpoint: dict[str, Server] = {}
        for server in plan.servers:
            by_endpoint.setdefault(server.endpoint, server)
        return build_document(
            "pools",
            name=name,
            type=VERSION_OF[record_type] if first_endpoint in flattened else endpoint_type(first_endpoint),
            policy=plan.policy,
            site=plan.site,
            judgement=self.judgement,
            addresses=[
                {"address": addresses[server.endpoint].name, "weight": server.weight, "lines": server.lines}
                for server in by_endpoint.values()
            ],
        )

    def prefixed(self, title: str, record_type: RecordType) -> str:
        """The name of a document. It differs for A and AAAA, so that both can exist for one name."""
        if self.prefix:
            return f"{self._for_type(self.prefix, record_type)} {title}"
        label = self._fit.label or label_of(self.name)
        return f"{label} {title}" if record_type == "A" else f"{label} {record_type} {title}"

    def _for_type(self, given_name: str, record_type: RecordType) -> str:
        """A name that the user has given is for the first record type."""
        return given_name if record_type == self.types[0] else f"{given_name} {record_type}"
