"""Short constructors for documents, health and line tables in tests."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from pathlib import Path
from typing import Any

from tests.support.line_table import table
from trunkline.control.roles import Principal
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.node_documents import ActiveMember, LastGood, LeftAddress, LeftAddresses, list_name
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.reading.read import read_texts
from trunkline.documents.role import Role
from trunkline.documents.settings import Settings
from trunkline.documents.validation.check import check
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.zone import Zone
from trunkline.health.address_status import tasks_of
from trunkline.health.availability import Availability
from trunkline.health.counting import Deadlines
from trunkline.health.demand import Demand
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Task
from trunkline.health.verdict import Verdict
from trunkline.health.voting import Voting
from trunkline.health.web.visits import Visit
from trunkline.impact.present import Present
from trunkline.impact.problems.lost_pages import LostPage, LostPages
from trunkline.lines.catalogue import ALIASES, catalogue
from trunkline.lines.embedded import embedded_layers
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.results.incidents import Bounds
from trunkline.results.problem_types import SHARED_NAME_FAILS
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs
from trunkline.steering.choice import Choice
from trunkline.steering.choose import choose

NEEDED = {
    "any_ok": (1, 1, 1, 1, 1),
    "p30_ok": (1, 1, 1, 2, 2),
    "p50_ok": (1, 1, 2, 2, 3),
    "p70_ok": (1, 2, 3, 3, 4),
    "all_ok": (1, 2, 3, 4, 5),
}
"""How many of one, two … five members must be up."""

TUTORIAL = Path(__file__).parents[2] / "examples" / "carrier-failover" / "gtm.yaml"
ANN = Principal("ann", Role.ADMIN)
KNOWN_LINES = catalogue().keys() | ALIASES.keys()


def as_stored[D: Document](model: type[D], fields: Mapping[str, Any]) -> D:
    """An object whose absent fields have their former defaults. These switch nothing on, so a test states each feature
    that it needs. For an object with today's defaults, call the model itself."""
    return model.model_validate(model.with_former_defaults(fields))


def monitor(name: str = "web", **fields: Any) -> Monitor:
    return as_stored(Monitor, {"name": name, "protocol": "tcp", **fields})  # type: ignore[type-abstract]


def address(name: str, endpoint: str = "192.0.2.1", **fields: Any) -> Address:
    return as_stored(Address, {"name": name, "endpoint": endpoint, **fields})


def addresses(*names: str, **fields: Any) -> list[Address]:
    """Addresses with endpoints 192.0.2.1, 192.0.2.2, …"""
    return [address(name, f"192.0.2.{number}", **fields) for number, name in enumerate(names, start=1)]


def pool(name: str, addresses: Iterable[Any] = (), **fields: Any) -> Pool:
    return Pool.model_validate({"name": name, "addresses": tuple(addresses), **fields})


def domain(name: str = "gtm.example.com", pools: Iterable[Any] = (), **fields: Any) -> AccessDomain:
    """An access domain that is enabled by default."""
    return as_stored(AccessDomain, {"name": name, "enabled": True, "pools": tuple(pools), **fields})


def override(name: str, state: str, reason: str = "a test", **fields: Any) -> Override:
    return Override.model_validate({"name": name, "state": state, "reason": reason, **fields})


def active_member(owner: AccessDomain | Pool, member: str) -> ActiveMember:
    """The stored active member of this pool or access domain."""
    return ActiveMember(name=list_name(owner.kind, owner.key), member=member)


def last_good(*names: str, key: str = "gtm.example.com/A") -> LastGood:
    return LastGood(name=key, addresses=names)


def left_addresses(endpoint: str, key: str = "gtm.example.com/A") -> LeftAddresses:
    times = {"worked_at": 0, "failed_at": 0, "alerted_at": 0}
    failure = LeftAddress(endpoint=endpoint, name=key.partition("/")[0], cause={"code": "hung_up"}, **times)
    return LeftAddresses(name=key, addresses=(failure,))


def lost_pages(state: EngineState, key: str, addresses: Iterable[str]) -> LostPages:
    """The users of an access domain meet a failing page on these addresses."""
    config = state.config
    name = key.partition("/")[0]
    tasks = (task for address in addresses for task in tasks_of(config.addresses[address], config))
    visits = (Visit(name, key, task, config.addresses[task.address].endpoint, "here", name) for task in tasks)
    failure = SHARED_NAME_FAILS, Reason("hung_up"), Bounds(0, 0)
    pages = [LostPage(key, visit, *failure, visit.task.address) for visit in visits]
    return LostPages(pages).within(state)


def limits(**numbers: int) -> Settings:
    return as_stored(Settings, {"limits": numbers})


def records(name: str, type: str, *data: str, **fields: Any) -> dict[str, Any]:
    return {"name": name, "type": type, "data": data, **fields}


def zone(name: str = "example.com", *sets: dict[str, Any], **fields: Any) -> Zone:
    """A zone with a name server and these record sets."""
    return Zone.model_validate({"name": name, "records": (records("@", "NS", "ns1"), *sets), **fields})


def config(*documents: Document | Iterable[Document], revision: int = 1) -> Config:
    """Health is judged by line only if a Settings object says so."""
    flattened: list[Document] = []
    for argument in documents:
        flattened.extend([argument] if isinstance(argument, Document) else argument)
    plain = Config.of(flattened, revision)
    is_by_line_by_default = plain.settings.by_line and not plain.of_kind(Settings.kind)
    return Config.of([*flattened, Settings(by_line=False)], revision) if is_by_line_by_default else plain


def tutorial_config() -> Config:
    """The tutorial's documents, as quoted in README and docs."""
    written = read_texts([(TUTORIAL.name, TUTORIAL.read_text(encoding="utf-8"))])
    return Config.of(entry.document for entry in written)


def problems(*documents: Document | Iterable[Document]) -> list[str]:
    """The problems that `check` finds, as shown to an operator."""
    return [str(problem) for problem in check(config(*documents), KNOWN_LINES)]


def warnings(*documents: Document | Iterable[Document]) -> list[str]:
    """The warnings for valid documents, as shown to an operator."""
    configuration = config(*documents)
    assert check(configuration, KNOWN_LINES) == []
    return [str(problem) for problem in warn(configuration)]


def voting(*locations: str, **fields: Any) -> Voting:
    """Reports are valid for 8 s, and overdue after 5.2 s."""
    return Voting(frozenset(locations), Deadlines.of(monitor(interval=2, timeout=2)), **fields)


def verdicts(config: Config, down: Iterable[str] = ()) -> Mapping[Task, Verdict]:
    """A verdict for every task: those of addresses that are down fail, the others are ok."""
    failing = Verdict(TaskState.ALERT, text("connection refused"))
    passing = Verdict(TaskState.OK, text("connected"))
    return {
        task: failing if name in down else passing
        for name, address in config.addresses.items()
        for task in tasks_of(address, config)
    }


def availability(config: Config, down: Iterable[str] = ()) -> Availability:
    """The status of everything when these monitored addresses fail their checks."""
    down = set(down)
    assert all(config.addresses[name].monitors for name in down), "what is not monitored is never down"
    return Availability.of(config, verdicts(config, down))


def state(config: Config, down: Iterable[str] = (), demand: Demand | None = None) -> EngineState:
    """The answers with the line table `carriers`, when these monitored addresses fail their checks."""
    return advance(
        EngineState.empty(carriers()), Inputs(config=config, verdicts=verdicts(config, down), demand=demand)
    ).state


def present(config: Config, down: Iterable[str] = ()) -> Present:
    """What previews read of a node, when these monitored addresses fail their checks."""
    health = HealthState()
    health.verdicts.update(verdicts(config, down))
    return Present(state(config, down), health, "here")


def choice(config: Config, *lines: str, down: Iterable[str] = (), key: str = "gtm.example.com/A") -> Choice | None:
    """The choice for clients on these lines (best first)."""
    return choose(config.access_domains[key], lines, config, availability(config, down))


def carriers() -> LineTable:
    """10.1 is China Mobile in Beijing, 10.2 China Telecom, 10.3 China Unicom; the rest of the world is default. The
    layers are those of the embedded table."""
    lines = {"10.1.0.0/16": ["cn_mobile_beijing"], "10.2.0.0/16": ["telecom"], "10.3.0.0/16": ["unicom"]}
    return replace(table(lines), read_layers=embedded_layers)
