"""`all_down: as_if_up`: the answers, and how operators learn that clients get servers which are down."""

from typing import Any

import pytest

from tests.support import given
from trunkline.alerts.compose import alerts_for
from trunkline.alerts.gate import MAX_WAIT, Gate
from trunkline.alerts.impacts import Situation
from trunkline.control.writes.plan import _warn_of_fallbacks
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.host import Host
from trunkline.health.availability import Availability, domain_status
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.impact.problems.object_problems import find_object_problems
from trunkline.impact.simulation import simulate_failures
from trunkline.lines.catalogue import chain
from trunkline.node.alerting.status_tracker import StatusTracker
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.snapshot.compile import Compiled, Compiler
from trunkline.steering.choose import choose

KEY = "gtm.example.com/A"
LINES = {"B": "cn_mobile_beijing", "M": "mobile", "N": "mobile", "T": "telecom"}
"""The line of each pool. N is the standby of M, and no pool is on `default`."""
MEMBERS = {"B": ["b"], "M": ["m1", "m2"], "N": ["n"], "T": ["t"]}
ALL = "b m1 m2 n t"
BEIJING = LINES["B"]


def world(*more: Document, lines: dict[str, str] = LINES, **fields: Any) -> Config:
    refs = [{"pool": name, "lines": [line]} for name, line in lines.items()]
    steered = given.domain(pools=refs, **{"policy": "source_nearest", "all_down": "as_if_up", **fields})
    pools = [given.pool(name, members) for name, members in MEMBERS.items()]
    return given.config(given.monitor(), given.addresses(*ALL.split(), monitors=["web"]), pools, steered, more)


def answer(config: Config, line: str, availability: Availability) -> tuple[str, str]:
    choice = choose(config.access_domains[KEY], chain(line), config, availability)
    assert choice is not None
    return " ".join(address.name for pool in choice.pools for address in pool.addresses), choice.rule


def drained(*names: str) -> list[Document]:
    return [given.override(name, "drain") for name in names]


WITH_DEFAULT = LINES | {"T": "default"}
STRICT = given.pool("M", ["m1", "m2"], judgement="all_ok")
NEAREST_ADDRESS = given.pool(
    "M", [{"address": "m1", "lines": ["mobile"]}, {"address": "m2", "lines": ["unicom"]}], policy="source_nearest"
)

CASES = {
    # the configuration, the servers that are down, the client's line, the answer, its rule
    "all down": (world(), ALL, "telecom", "t", "as_if_up"),
    "all down, on no line": (world(), ALL, "unicom", "b", "as_if_up"),
    "all down, another policy": (world(policy="round_robin"), ALL, "telecom", ALL, "as_if_up"),
    "a standby on the line": (world(), "m1 m2", "mobile", "n", "source_nearest"),
    "one line down": (world(), "m1 m2 n", "mobile", "m1 m2", "as_if_up"),
    "another line down": (world(), "m1 m2 n", "telecom", "t", "source_nearest"),
    "on no line": (world(), "b", "unicom", "m1 m2", "Q3"),
    "default is up": (world(lines=WITH_DEFAULT), "m1 m2 n", "mobile", "t", "F1"),
    "default is down too": (world(lines=WITH_DEFAULT), "m1 m2 n t", "mobile", "m1 m2", "as_if_up"),
    "only default is down": (world(lines=WITH_DEFAULT), "t", "unicom", "t", "as_if_up"),
    "a wider line": (world(parent_lines=True), "b", BEIJING, "m1 m2", "parent_line"),
    "a wider line that is not permitted": (world(), "b", BEIJING, "b", "as_if_up"),
    "among addresses": (world(NEAREST_ADDRESS), "m1", "mobile", "m2", "Q2"),
    "a drained server": (world(*drained("m1")), "m2 n", "mobile", "m2", "as_if_up"),
    "a drained pool": (world(*drained("m1", "m2")), "n", "mobile", "n", "as_if_up"),
    "a drained line": (world(*drained("m1", "m2", "n")), "", "mobile", "m1 m2", "as_if_up"),
    "a drained line and default": (world(*drained("b"), lines=WITH_DEFAULT), "t", BEIJING, "t", "as_if_up"),
    "a drain breaks the judgement": (world(STRICT, *drained("m1")), "n", "mobile", "n", "as_if_up"),
    "and the standby is drained": (world(STRICT, *drained("m1", "n")), "", "mobile", "m2", "as_if_up"),
    "a disabled server": (world(given.address("m1", enabled=False)), "m2 n", "mobile", "m2", "as_if_up"),
}


@pytest.mark.parametrize(("config", "down", "line", "names", "rule"), CASES.values(), ids=CASES)
def test_clients_stay_on_their_lines(config: Config, down: str, line: str, names: str, rule: str) -> None:
    assert answer(config, line, given.availability(config, down.split())) == (names, rule)


@pytest.mark.parametrize(("ips", "name"), [(("198.51.100.1",), "cdn"), ((), "n")])
def test_a_flattened_name_is_answered_only_if_it_has_ip_addresses(ips: tuple[str, ...], name: str) -> None:
    config = world(given.address("cdn", "cdn.example.net", flatten=True, monitors=["web"]), given.pool("M", ["cdn"]))
    resolutions = Resolutions({Host("cdn.example.net", "A"): Resolution((("default", HostResult(ips, 60)),))})
    all_down = given.availability(config, ALL.split())
    failing = all_down.with_statuses(config, {"cdn": all_down.addresses["n"]}).with_resolutions(resolutions)
    assert answer(config, "mobile", failing) == (name, "as_if_up")


def test_a_line_whose_only_host_has_no_ip_addresses_does_not_get_the_servers_of_another_line() -> None:
    config = world(given.address("cdn", "cdn.example.net", flatten=True, monitors=["web"]), given.pool("T", ["cdn"]))
    resolutions = Resolutions({Host("cdn.example.net", "A"): Resolution((("default", HostResult((), 60)),))})
    n_is_down = given.availability(config, ["n"])
    failing = n_is_down.with_statuses(config, {"cdn": n_is_down.addresses["n"]}).with_resolutions(resolutions)
    assert answer(config, "telecom", failing) == ("cdn", "as_if_up")


def compiled(config: Config, down: str = "") -> Compiled:
    return Compiler(given.carriers()).compile(config, given.availability(config, down.split()))


def test_one_line_without_a_server_is_an_incident_and_makes_the_access_domain_down() -> None:
    config = world()
    availability = given.availability(config, ["t", "m1"])
    status = domain_status(config.access_domains[KEY], config, availability.pools)
    assert (status.available, status.because) == (False, "nothing available for telecom, the fallback answers")
    worst, harmless = find_object_problems(compiled(config, "t m1"), availability, {})
    assert worst.effect == "1 name without an available address: clients on telecom still get t"
    assert (harmless.name, harmless.unavailable) == ("m1", 0)


def test_alerts_are_critical_only_for_the_servers_of_a_line_that_has_none() -> None:
    config = world()
    tracker = StatusTracker()
    tracker.log_was_read({})
    gate = Gate()
    reported = []
    for hour, down in enumerate(["", "t", "t m1", "t", ""]):
        now = hour * 3600.0
        availability = given.availability(config, down.split())
        _, changes = tracker.take(EngineUpdate(now, config, availability, (), (), (), config.documents))
        situation = Situation(config, availability)
        for alert in alerts_for(changes, situation, gate, now) + alerts_for((), situation, gate, now + MAX_WAIT):
            if alert.kind == "address":
                reported.append((alert.title, str(alert.severity), "works again for 1 name" in alert.body))
    assert reported == [
        ("t is down: no working server for 1 name", "critical", False),
        ("m1 is down", "warning", False),
        ("m1 is up again", "warning", False),
        ("t is up again", "critical", True),
    ]


def test_plan_and_simulate_report_each_further_line_without_a_server() -> None:
    config = world()
    before = compiled(config, "t")
    assert len(_warn_of_fallbacks(before, compiled(world(*drained("b")), "t"))) == 1
    assert _warn_of_fallbacks(before, compiled(world(*drained("m1")), "t")) == []
    (fallback,) = simulate_failures(given.present(config, ["t"]), ["b"]).fallen_back
    assert (fallback.rule, fallback.after) == ("as_if_up", ("192.0.2.1",))
