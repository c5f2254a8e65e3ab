"""All preset scenarios in display order, and the parser for their parameters."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain
from typing import Any, ClassVar, Self

from pydantic import Field, model_validator

from trunkline.documents.access_domain import RecordType
from trunkline.documents.document import Weight
from trunkline.documents.monitors.known_ports import DATABASE_PORTS
from trunkline.documents.reading.read import read_document
from trunkline.documents.reference import SEQUENCE_MODE, SequenceMode
from trunkline.reasons.reason import Reason
from trunkline.scenarios.check_url import PORT_BY_PROTOCOL
from trunkline.scenarios.nearest_site import NearestSite
from trunkline.scenarios.pool_plan import PoolPlan, Server, numbered_servers, weights_for
from trunkline.scenarios.scenario import Custom, Scenario
from trunkline.scenarios.server_scenario import Endpoints, ServerScenario

CARRIERS: Mapping[str, str] = {"mobile": "Mobile", "telecom": "Telecom", "unicom": "Unicom"}
"""For the line of each carrier, the title that is used in the name of its pool."""


class HealthCheckOnly(ServerScenario):
    """One pool. Its addresses are in manual mode, so a failed check causes an alert and nothing else."""

    code: ClassVar[str] = "health_check_only"
    summary: ClassVar[str] = "monitor and alert without switching traffic"
    servers: ClassVar[tuple[str, ...]] = ("addresses",)
    address_fields: ClassVar[dict[str, Any]] = {"mode": "manual", "manual_status": "available"}

    addresses: Endpoints = Field(("127.1.1.1", "127.2.2.2"), description="addresses, all returned in rotating order")

    def pools(self) -> Iterable[PoolPlan]:
        """A single pool."""
        return [PoolPlan("Servers", numbered_servers("Server", self.addresses))]


class ActiveStandby(ServerScenario):
    """Two pools in sequence: the primary data centre while it is available, otherwise the standby."""

    code: ClassVar[str] = "active_standby"
    summary: ClassVar[str] = "automatic failover from a primary data centre to a standby"
    servers: ClassVar[tuple[str, ...]] = ("primary", "standby")
    policy: ClassVar[str] = "sequence"
    has_one_writer: ClassVar[bool] = True

    primary: Endpoints = Field(("127.1.1.1",), description="addresses of the primary data centre")
    standby: Endpoints = Field(("127.2.2.2",), description="addresses of the standby data centre")
    sequence_mode: SequenceMode = Field(
        "preemptive", description=f"{SEQUENCE_MODE}. With the URL of a database, the default is manual_failback"
    )

    @property
    def _mode(self) -> SequenceMode:
        """A database's former primary may return without the latest writes."""
        is_open = "sequence_mode" not in self.model_fields_set
        return "manual_failback" if is_open and self.logs_in else self.sequence_mode

    @model_validator(mode="after")
    def _database_has_account_or_mode(self) -> Self:
        if self._tcp_port in DATABASE_PORTS and not self.pools_of and "sequence_mode" not in self.model_fields_set:
            raise ValueError(Reason("database_needs_account", port=self.port))
        return self

    @model_validator(mode="after")
    def _has_other_server(self) -> Self:
        if self.standby and set(self.standby) <= set(self.primary):
            raise ValueError(Reason("server_replaces_itself", endpoint=self.standby[0]))
        return self

    @model_validator(mode="after")
    def _keeps_users_together(self) -> Self:
        are_pairs = all(2 * sum(":" in ip for ip in site) == len(site) for site in (self.primary, self.standby))
        if self._mode != "preemptive" and len(self.types) > 1 and not are_pairs:
            raise ValueError(Reason("non_preemptive_versions", mode=self._mode))
        return self

    def access_domain_fields(self, record_type: RecordType) -> Mapping[str, Any]:
        """The policy sequence, with its mode."""
        return {**super().access_domain_fields(record_type), "sequence_mode": self._mode}

    def pools(self) -> Iterable[PoolPlan]:
        """Primary-DC and Backup-DC."""
        centres = {"Primary-DC": self.primary, "Backup-DC": self.standby}
        return [PoolPlan(title, numbered_servers(title, endpoints)) for title, endpoints in centres.items()]


class ActiveActive(ServerScenario):
    """One pool per data centre, chosen by weight. If one fails, the others take over its share."""

    code: ClassVar[str] = "active_active"
    summary: ClassVar[str] = "several data centres share the traffic by weight"
    servers: ClassVar[tuple[str, ...]] = ("centres",)
    policy: ClassVar[str] = "weight"

    centres: tuple[Endpoints, ...] = Field(
        (("127.1.1.1",), ("127.2.2.2",)), description="addresses of each data centre"
    )
    weights: tuple[Weight, ...] = Field((), description="weight of each data centre; default: equal weights")

    def pools(self) -> Iterable[PoolPlan]:
        """One pool for each data centre: DC-1, DC-2, …"""
        shares = zip(self.centres, weights_for(len(self.centres), self.weights), strict=True)
        for number, (endpoints, weight) in enumerate(shares, start=1):
            title = f"DC-{number}"
            yield PoolPlan(title, numbered_servers(title, endpoints), reference={"weight": weight})


class MultiIsp(ServerScenario):
    """Clients get the address on their own carrier. If that address is down, or their carrier has no address, they get
    the first available address."""

    code: ClassVar[str] = "multi_isp"
    summary: ClassVar[str] = (
        "one data centre connected to several carriers: clients get the address on their own carrier"
    )
    servers: ClassVar[tuple[str, ...]] = tuple(CARRIERS)
    needs_all: ClassVar[bool] = False
    policy: ClassVar[str] = "source_nearest"

    mobile: Endpoints = Field(("127.1.1.1",), description="addresses on China Mobile's network")
    telecom: Endpoints = Field(("127.2.2.2",), description="addresses on China Telecom's network")
    unicom: Endpoints = Field(("127.3.3.3",), description="addresses on China Unicom's network")

    def pools(self) -> Iterable[PoolPlan]:
        """Mobile, Telecom, Unicom and Global."""
        servers = {line: numbered_servers(title, getattr(self, line)) for line, title in CARRIERS.items()}
        return _pools_by_line(servers)


CENTRES = ("primary", "standby")


class ActiveStandbyMultiIsp(ServerScenario):
    """Two pools per line, the primary before the standby. If one carrier's connection fails at the primary, that
    carrier's clients get the standby's address on the same carrier."""

    code: ClassVar[str] = "active_standby_multi_isp"
    summary: ClassVar[str] = "failover to a standby data centre, carrier by carrier"
    servers: ClassVar[tuple[str, ...]] = tuple(f"{centre}_{line}" for centre in CENTRES for line in CARRIERS)
    needs_all: ClassVar[bool] = False
    policy: ClassVar[str] = "source_nearest"

    primary_mobile: Endpoints = Field(("127.1.1.1",), description="the primary's addresses on China Mobile's network")
    primary_telecom: Endpoints = Field(("127.2.2.2",), description="the primary's addresses on China Telecom's network")
    primary_unicom: Endpoints = Field(("127.3.3.3",), description="the primary's addresses on China Unicom's network")
    standby_mobile: Endpoints = Field(("127.4.4.4",), description="the standby's addresses on China Mobile's network")
    standby_telecom: Endpoints = Field(("127.5.5.5",), description="the standby's addresses on China Telecom's network")
    standby_unicom: Endpoints = Field(("127.6.6.6",), description="the standby's addresses on China Unicom's network")

    @model_validator(mode="after")
    def _is_no_database(self) -> Self:
        if self.logs_in or self._tcp_port in DATABASE_PORTS:
            raise ValueError(Reason("scenario_fails_back", port=self.port or PORT_BY_PROTOCOL[self.protocol]))
        return self

    def pools(self) -> Iterable[PoolPlan]:
        """Mobile Primary, Telecom Primary, Unicom Primary and Global Primary, then four such pools for the standby."""
        for centre in CENTRES:
            suffix = f" {centre.capitalize()}"
            servers = {
                line: numbered_servers(f"{title}{suffix}", getattr(self, f"{centre}_{line}"))
                for line, title in CARRIERS.items()
            }
            yield from _pools_by_line(servers, suffix)


class ActiveActiveMultiIsp(ServerScenario):
    """One pool per line, in which data centres are chosen by weight."""

    code: ClassVar[str] = "active_active_multi_isp"
    summary: ClassVar[str] = "several data centres share each carrier's traffic by weight"
    servers: ClassVar[tuple[str, ...]] = tuple(CARRIERS)
    needs_all: ClassVar[bool] = False
    policy: ClassVar[str] = "source_nearest"

    mobile: tuple[Endpoints, ...] = Field(
        (("127.1.1.1",), ("127.4.4.4",)), description="addresses of each data centre on China Mobile's network"
    )
    telecom: tuple[Endpoints, ...] = Field(
        (("127.2.2.2",), ("127.5.5.5",)),
        description="addresses of each data centre on China Telecom's network, in the same order",
    )
    unicom: tuple[Endpoints, ...] = Field(
        (("127.3.3.3",), ("127.6.6.6",)),
        description="addresses of each data centre on China Unicom's network, in the same order",
    )
    weights: tuple[Weight, ...] = Field((), description="weight of each data centre; default: equal weights")

    def pools(self) -> Iterable[PoolPlan]:
        """Mobile, Telecom, Unicom and Global."""
        servers = {line: self._servers(title, getattr(self, line)) for line, title in CARRIERS.items()}
        return _pools_by_line(servers, policy="weight")

    def _servers(self, title: str, centres: Sequence[Endpoints]) -> Sequence[Server]:
        """The servers of one carrier in all data centres, each with the weight of its data centre."""
        centre_count = max(len(getattr(self, line)) for line in CARRIERS)
        weights = weights_for(centre_count, self.weights)
        servers = []
        for number, (endpoints, weight) in enumerate(zip(centres, weights, strict=False), start=1):
            servers += numbered_servers(f"{title} DC-{number}", endpoints, weight)
        return servers


_IN_ORDER: tuple[type[Scenario], ...] = (
    HealthCheckOnly,
    ActiveStandby,
    ActiveActive,
    MultiIsp,
    ActiveStandbyMultiIsp,
    ActiveActiveMultiIsp,
    NearestSite,
    Custom,
)


SCENARIOS: Mapping[str, type[Scenario]] = {model.code: model for model in _IN_ORDER}
"""Scenario classes by code."""


def read_scenario(code: str, data: Any) -> Scenario:
    """Parses the parameters of a scenario; raises DocumentError with a problem for each invalid one."""
    model = SCENARIOS[code]
    return read_document(model, data, lambda path: f"scenario {model.command()}")


def _pools_by_line(servers: Mapping[str, Sequence[Server]], suffix: str = "", policy: str = "") -> Iterator[PoolPlan]:
    """One pool for each carrier's line, and one pool for the line default with the servers of all carriers.

    Without a policy, a carrier's pool uses all its servers, and the default pool uses the first available server.
    """
    for line, carrier_servers in servers.items():
        yield PoolPlan(f"{CARRIERS[line]}{suffix}", carrier_servers, policy or "round_robin", {"lines": [line]})
    all_servers = list(chain.from_iterable(servers.values()))
    yield PoolPlan(f"Global{suffix}", all_servers, policy or "sequence", {"lines": ["default"]})
