"""Outages, incidents and flapping as rows of the list of problems: one row for each cause, the worst first."""

from collections.abc import Iterable, Mapping
from typing import Any

import pytest
from hypothesis import given, settings

from tests.support.given import (
    address,
    addresses,
    availability,
    carriers,
    config,
    domain,
    left_addresses,
    monitor,
    override,
    pool,
    zone,
)
from tests.support.random_configs import Situation, situations
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.silence import Silence
from trunkline.health.availability import Availability, domain_status
from trunkline.impact.changes.dead_ends import find_dead_ends
from trunkline.impact.load.moved_load import moved_load
from trunkline.impact.problems.object_problems import find_object_problems
from trunkline.impact.problems.outages import Outage, find_outages
from trunkline.impact.problems.server_problems import headline, server_problems
from trunkline.reasons.flapping import Flaps
from trunkline.results.problem_kinds import KINDS, rank
from trunkline.results.problems import ListedProblem
from trunkline.snapshot.compile import Compiled, Compiler

SERVERS = [
    monitor(),
    *addresses("t", "u", "d", "s", monitors=["web"]),
    *(pool(name.upper(), [name]) for name in "tud"),
]
T, U, D = ({"pool": name[0].upper(), "lines": [name]} for name in ("telecom", "unicom", "default"))
REFUSED = "(connection refused)"
SILENCE = Silence(name="u", reason="cable", expires=0, by="ann")
SILENCED = "silenced until 1970-01-01 00:00:00 UTC by ann: cable"
SILENCED_FAILURE = f"connection refused; {SILENCED}"


def names(count: int, *pools: Any, prefix: str = "n", **fields: Any) -> list[Document]:
    fields = {"policy": "source_nearest", **fields}
    return [domain(f"{prefix}{number}.example.com", pools, **fields) for number in range(count)]


def examined(
    compiled: Compiled, statuses: Availability, flapping: Mapping[str, Flaps]
) -> tuple[list[Outage], list[ListedProblem]]:
    outages = find_outages(compiled, statuses, find_dead_ends(compiled, statuses))
    rows = server_problems(outages, find_object_problems(compiled, statuses, {}), flapping, compiled.config)
    return outages, sorted(rows, key=rank)


def listed(documents: Config, down: Iterable[str], flapping: Mapping[str, Flaps] | None = None) -> list[str]:
    """The headline, if there is one, and the kind and summary of each row."""
    statuses = availability(documents, down)
    outages, rows = examined(Compiler(carriers()).compile(documents, statuses), statuses, flapping or {})
    _, title = headline([outage for outage in outages if not outage.is_served], documents)
    return [*([str(title)] if title else []), *(f"{row.kind}: {row.summary}" for row in rows)]


@pytest.mark.parametrize(
    ("documents", "down", "expected"),
    [
        (names(3, T, U, D), "", []),
        (names(3, T, U, D), "u", [f"failover: u down {REFUSED}: 3 names moved to d"]),
        (names(3, T, U, D), "s", [f"spare: s down {REFUSED}: no answer changes"]),
        (
            [*names(19, "U"), *names(100, T, U, D, prefix="other")],
            "ut",
            [
                "19 names are down",
                f"outage: no working server for n0.example.com and 18 more: u down {REFUSED}",
                f"failover: t down {REFUSED}: 100 names moved to d",
            ],
        ),
        (
            [*names(1, T, U, D), *names(1, "D", prefix="only")],
            "tud",
            ["2 names are down", f"outage: no working server for n0.example.com and 1 more: d, t, u down {REFUSED}"],
        ),
        (
            [*names(1, "U"), override("u", "drain", "disks")],
            "",
            [
                "spare: n0.example.com: users still get drained servers, because no other is left; u drained (disks); "
                "no check fails on u, so `trunkline undrain u` would help n0.example.com",
            ],
        ),
        (
            names(2, T, U, all_down="as_if_up"),
            "u",
            [
                "2 names are down for unicom",
                f"outage: no working server for n0.example.com and 1 more on unicom: u down {REFUSED}",
            ],
        ),
        (
            [pool("E"), *names(1, "E")],
            "",
            [
                "n0.example.com is down",
                "outage: no working server for n0.example.com: pool E unusable (no enabled address)",
            ],
        ),
        (names(1), "", ["n0.example.com is down", "outage: no working server for n0.example.com: no pool"]),
        (
            [*names(2, T, U, D), override("t", "drain", "disks"), override("u", "drain", "disks")],
            "",
            ["drain: t, u drained (disks): 2 names moved to d"],
        ),
        (
            [*names(1, T, U, D), *names(9, T, D, prefix="more"), override("u", "up", "it works")],
            "tu",
            [
                "failing_server: users of 1 name get a failing server: u failing (forced up: it works; "
                "checks fail, connection refused)",
                f"failover: t down {REFUSED}: 10 names moved to d",
            ],
        ),
        ([*names(3, T, U, D), SILENCE], "", []),
        (
            [*names(3, T, U, D), SILENCE],
            "tu",
            [
                f"failover: t down {REFUSED}: 3 names moved to d",
                f"silenced: u down {REFUSED}: 3 names moved to d; {SILENCED}",
            ],
        ),
        (
            [*names(1, "U"), SILENCE],
            "u",
            ["n0.example.com is down", f"outage: no working server for n0.example.com: u down {REFUSED}"],
        ),
        (
            [*names(1, T, U, D), override("u", "up", "it works"), SILENCE],
            "u",
            [
                "failing_server: users of 1 name get a failing server: u failing (forced up: it works; "
                f"checks fail, {SILENCED_FAILURE})"
            ],
        ),
        (
            [*names(2, "T", "U", "D", policy="sequence"), override("u", "drain", "disks")],
            "t",
            [
                f"failover: t down {REFUSED}: 2 names moved to d",
                "drain: u drained (disks): cannot replace t",
            ],
        ),
        (names(3, "U", enabled=False), "u", [f"spare: u down {REFUSED}: no answer changes"]),
    ],
)
def test_each_cause_is_one_row_and_the_worst_comes_first(
    documents: list[Document], down: str, expected: list[str]
) -> None:
    assert listed(config(SERVERS, documents), down) == expected


@pytest.mark.parametrize(
    ("pools", "down", "expected"),
    [
        ((T, U, D), "", "flapping: u is flapping, 12 changes in 5 min"),
        ((T, U, D), "u", f"flapping: u down {REFUSED}: 1 name moved to d; u is flapping, 12 changes in 5 min"),
        (
            ("U",),
            "u",
            f"outage: no working server for n0.example.com: u down {REFUSED}; u is flapping, 12 changes in 5 min",
        ),
    ],
)
def test_a_flapping_server_is_listed_whether_it_is_up_or_down(pools: tuple[Any, ...], down: str, expected: str) -> None:
    rows = listed(config(SERVERS, names(1, *pools)), down, {"u": Flaps(12, 100.0, 390.0)})
    assert [row for row in rows if ": " in row] == [expected]


def test_a_flapping_server_that_is_down_is_not_said_to_be_down_since_its_first_change() -> None:
    documents = config(SERVERS, names(1, T, U, D))
    statuses = availability(documents, "u")
    _, (row,) = examined(Compiler(carriers()).compile(documents, statuses), statuses, {"u": Flaps(12, 100.0, 390.0)})
    assert row.reason
    assert row.since is None  # the node fills in the time of the present failure


def test_a_silenced_server_that_flaps_is_listed_as_silenced() -> None:
    rows = listed(config(SERVERS, names(1, T, U, D), SILENCE), "", {"u": Flaps(12, 100.0, 390.0)})
    assert rows == [f"silenced: u is flapping, 12 changes in 5 min; {SILENCED}"]


def test_critical_kinds_come_before_warnings_and_planned_work() -> None:
    severities = [kind.severity for kind in KINDS]
    assert severities == sorted(severities, key=["critical", "warning", "planned"].index)


@pytest.mark.parametrize(
    ("pools", "expected"),
    [(("U", "D"), "5 queries/s moved to d"), (("U",), "5 queries/s still go to u"), (("D", "U"), "None")],
)
def test_the_load_of_a_failed_server_is_followed(pools: tuple[str, ...], expected: str) -> None:
    documents = config(SERVERS, names(1, *pools, policy="sequence"))
    statuses = availability(documents, "u")
    compiler = Compiler(carriers())
    counts = {("n0.example.com/A", ("default",)): (300,)}
    load = moved_load(counts, 60.0, compiler.compile(documents, statuses), statuses, compiler.table, {"u"})
    assert str(load.reason(["u"], "tud", documents.servers)) == expected


def test_a_replacement_is_named_only_if_all_moved_names_have_it() -> None:
    web = pool("web", ["t", "u"], policy="sequence")
    weighted = {"pool": "web", "weight": 90}, {"pool": "D", "weight": 10}
    documents = config(
        SERVERS, web, names(11, "web", policy="sequence"), names(1, *weighted, prefix="api", policy="weight")
    )
    assert listed(documents, "t") == [f"failover: t down {REFUSED}: 12 names moved to u"]


@pytest.mark.slow
@settings(max_examples=60)
@given(situations())
def test_every_unavailable_access_domain_is_in_one_outage(situation: Situation) -> None:
    documents = situation.config
    statuses = situation.availability
    outages, rows = examined(Compiler(carriers()).compile(documents, statuses), statuses, {})
    keys = [key for outage in outages for key in {*outage.keys, *outage.partial_keys}]
    assert len(keys) == len(set(keys))
    for key, access_domain in documents.access_domains.items():
        status = domain_status(access_domain, documents, statuses.pools)
        lines = dict(status.reason.parameters).get("lines", ["default"])
        has_clients = not all(line.startswith("cn_") for line in lines)  # this table has only the carriers
        if access_domain.enabled and has_clients and not status.available:
            assert key in keys
    assert len({row.id for row in rows}) == len(rows)
    listed_addresses = [name for row in rows for name in row.addresses]
    assert len(listed_addresses) == len(set(listed_addresses))


def test_a_cname_that_leads_nowhere_is_an_outage() -> None:
    target = [zone(), address("edge", "edge.example.com"), pool("Names", ["edge"], type="domain")]
    title, row = listed(config(target, domain(pools=["Names"])), "")
    assert title == "gtm.example.com is down"
    assert row.startswith("outage: no working server for gtm.example.com: edge down (")


def test_the_servers_that_the_brake_holds_are_one_row() -> None:
    documents = config(SERVERS, names(1, T, U, D))
    published = availability(documents)
    failing = availability(documents, "tu").addresses
    incidents = find_object_problems(
        Compiler(carriers()).compile(documents, published), published, {name: failing[name] for name in "tu"}
    )
    (row,) = server_problems([], incidents, {}, documents)
    assert "t, u" in str(row.summary)


def test_a_cname_that_leads_nowhere_beside_one_that_works_is_no_outage() -> None:
    targets = [address("edge", "edge.example.com"), address("cdn", "cdn.example.net")]
    documents = config(zone(), targets, pool("Names", ["edge", "cdn"], type="domain"), domain(pools=["Names"]))
    (row,) = listed(documents, "")
    assert "edge down (" in row
    assert not row.startswith("outage")


@pytest.mark.parametrize(("down", "is_advised"), [("ud", True), ("tud", False)])
def test_an_outage_names_a_drained_server_that_would_help(down: str, is_advised: bool) -> None:
    _, row = listed(config(SERVERS, names(1, T, U, D), override("t", "drain")), down)
    assert ("`trunkline undrain t` would help" in row) == is_advised


@pytest.mark.parametrize(
    ("canary_pool", "more", "helped"),
    [
        pytest.param({}, [], "pay0.example.com", id="only the name that has the server"),
        pytest.param({"judgement": "all_ok"}, [], None, id="its pool stays down"),
        pytest.param({}, [left_addresses("192.0.2.77", "pay0.example.com/A")], None, id="the page fails there"),
    ],
)
def test_the_end_of_a_drain_is_advised_only_for_names_that_it_helps(
    canary_pool: dict[str, str], more: list[Document], helped: str | None
) -> None:
    canary = address("canary", "192.0.2.77", monitors=["web"]), pool("C", ["canary", "u"], **canary_pool)
    domains = names(1, "U") + names(1, "C", prefix="pay", fail_over_alone=True)
    _, row = listed(config(SERVERS, canary, domains, override("canary", "drain"), more), "u")
    assert row.endswith(f"`trunkline undrain canary` would help {helped}") if helped else "undrain" not in row
