"""Queries per second by address and pool, compared with the answers to real queries."""

import time
from collections.abc import Mapping
from math import inf
from pathlib import Path
from typing import Any

import dns.message
import dns.query
import pytest

from tests.node.carrier_probes import ONE, alerts, all_up, cut_mobile, started
from tests.node.traffic.clients import ABROAD, ADDRESSES, BY_CARRIER, GTM, UNICOM, Clients, rates, serving
from tests.support import given
from tests.support.changes import plan, plan_rename
from tests.support.in_process_node import DOWN, MOBILE, TELECOM
from tests.support.line_table import table
from tests.support.waiting import wait_until
from trunkline.control.diagnostics.simulate import Failing, simulate
from trunkline.documents.node_documents import ClusterNode
from trunkline.errors import NotFound
from trunkline.node.loops import sampling
from trunkline.node.loops.loop import Now
from trunkline.node.traffic import query_rates
from trunkline.node.traffic.query_sum import Reading
from trunkline.results.series import SeriesKind
from trunkline.results.traffic import Load, Rates
from trunkline.store.contract import ALERT
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio


def weighted(kind: str, **weights: int) -> list[dict[str, Any]]:
    return [{kind: name, "weight": weight} for name, weight in weights.items()]


SETUPS = {
    "by carrier": BY_CARRIER,
    "pools of different sizes in turn": [
        given.pool("P", ["a"]),
        given.pool("Q", ["b", "c", "d"], policy="round_robin"),
        given.domain(GTM, ["P", "Q"], policy="round_robin"),
    ],
    "pools that share an address": [
        given.pool("P", ["a", "b"], policy="round_robin"),
        given.pool("Q", ["b", "c"], policy="round_robin"),
        given.domain(GTM, ["P", "Q"], policy="round_robin"),
    ],
    "weights on both levels": [
        given.pool("P", weighted("address", a=3, b=1), policy="weight"),
        given.pool("Q", ["c", "d"], policy="sequence"),
        given.domain(GTM, weighted("pool", P=4, Q=1), policy="weight"),
    ],
    "lines in a pool": [
        given.pool(
            "P",
            [
                {"address": name, "lines": [line]}
                for name, line in zip("abc", ("mobile", "mobile", "default"), strict=True)
            ],
            policy="source_nearest",
        ),
        given.domain(GTM, ["P"], policy="sequence"),
    ],
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("setup", SETUPS)
async def test_the_figures_are_those_of_the_real_answers(setup: str, tmp_path: Path) -> None:
    async with serving(tmp_path, *SETUPS[setup]) as clients:
        first = clients.minute({MOBILE: 3, TELECOM: 2, ABROAD: 1})
        printed = clients.loads()
    assert rates(printed.addresses) == pytest.approx(first, abs=0.001)
    assert sum(rates(printed.pools).values()) == pytest.approx(sum(first.values()), abs=0.01)
    assert (printed.seconds, printed.estimated, printed.left_out) == (60, 0, 0)


async def test_a_simulation_has_the_figures_of_the_real_failure_and_warns_of_the_capacity(tmp_path: Path) -> None:
    small = given.address("c", "192.0.2.3", monitors=["web"], capacity=2)
    async with serving(tmp_path, *BY_CARRIER, small) as clients:
        before = clients.minute({MOBILE: 3, TELECOM: 4, ABROAD: 1})
        traffic = (await simulate(clients.node, Failing(["b"]))).traffic
        assert clients.loads("c").addresses == (Load("c", 0.5, None, 2),)
        clients.harness.prober.set_result("192.0.2.2", DOWN)
        await wait_until(lambda: "192.0.2.2" not in clients.harness.query(GTM, TELECOM))
        after = clients.minute({MOBILE: 3, TELECOM: 4, ABROAD: 1})
        assert (
            str(clients.loads("", "Global").addresses[0].warning) == "c gets 2.5 queries/s, 125 % of its capacity of 2"
        )
    assert [(address.name, address.now, address.then) for address in traffic.addresses] == [
        (name, before[name], after.get(name, 0)) for name in "cdb"
    ]
    assert traffic.pools == (Load("Global", 1, 5), Load("Telecom", 4, 0))
    warnings = [str(address.warning) for address in traffic.addresses if address.warning]
    assert warnings == ["c would get 2.5 queries/s, 125 % of its capacity of 2"]


async def test_an_overloaded_survivor_is_a_problem_and_is_named_in_the_alert_of_the_failure(tmp_path: Path) -> None:
    small = given.address("c", "192.0.2.3", monitors=["web"], capacity=2, server="hk-1")
    warning = "hk-1 gets 2.5 queries/s, 125 % of its capacity of 2"
    async with serving(tmp_path, *BY_CARRIER, small) as clients:

        async def problems(rates: Mapping[str, int]) -> list[str]:
            clients.minute(rates)
            await clients.node.loops.step(clients.node.watches.overload, Now(0.0, 0.0))
            return [problem.reason.parts[0] for problem in clients.node.problems.present if problem.code == "overload"]

        assert await problems({TELECOM: 4, ABROAD: 1}) == []
        clients.harness.prober.set_result("192.0.2.2", DOWN)
        await alerts(clients.harness, 1)
        assert all(warning in alert.body["body"] for alert in await clients.harness.store.read_log(ALERT, limit=9))
        assert await problems({TELECOM: 4, ABROAD: 1}) == [f"overload: {warning}"]
        assert await problems({TELECOM: 4}) == ["overload: hk-1 gets 2 queries/s, 100 % of its capacity of 2"]
        assert await problems({TELECOM: 3}) == []


@pytest.mark.slow
async def test_a_large_network_overloads_its_server_whatever_the_weights_say_and_is_named(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sampling, "MAX_SAMPLES_PER_SECOND", inf)  # a minute of queries arrives in a moment
    limited = [address.model_copy(update={"capacity": 3}) for address in ADDRESSES[:2]]
    pool = given.pool("P", weighted("address", a=1, b=1), policy="weight", sticky=True)
    async with serving(tmp_path, *limited, pool, given.domain(GTM, ["P"])) as clients:
        node = clients.node
        (busy,) = clients.minute({MOBILE: 4})
        await wait_until(lambda: node.engine.default_sampling)
        node.engine.sample_by_default(1)  # returns only when the engine has the setting
        clients.minute({MOBILE: 4})
        await wait_until(lambda: node.watches.overload.main_senders)
        (row,) = [row for row in node.problem_lister.list(node.problem_sources).problems if row.kind == "overload"]
    load, sender, _ = row.summary.split("; ")
    assert load == f"{busy} gets 4 queries/s, 133 % of its capacity of 3"
    assert sender == f"127.0.0.1 sends about 100 % of this node's queries for {busy}"


async def test_a_plan_has_the_figures_of_the_real_change(tmp_path: Path) -> None:
    queries = {MOBILE: 3, TELECOM: 2, ABROAD: 2}
    drain = given.override("c", "drain")
    async with serving(tmp_path, *BY_CARRIER) as clients:
        before = clients.minute(queries)
        small = await plan(clients.node, [given.address("a", monitors=["web"], capacity=3)])
        assert (small.traffic.addresses, small.traffic.pools) == ((Load("a", 3, 3, 3),), ())
        assert (await plan_rename(clients.node, ("address", "a"), "z")).traffic.addresses == ()
        traffic = (await plan(clients.node, [drain])).traffic
        await clients.harness.put(drain)
        after = clients.minute(queries)
    assert (traffic.addresses, traffic.pools) == ((Load("d", before["d"], after["d"]), Load("c", before["c"], 0)), ())


async def test_queries_counted_with_other_lines_are_divided_by_the_present_answers(tmp_path: Path) -> None:
    async with serving(tmp_path, *BY_CARRIER) as clients:
        clients.minute({MOBILE: 3, TELECOM: 2, UNICOM: 1})
        fewer = [{"pool": "Mobile", "lines": ["mobile"]}, {"pool": "Telecom", "lines": ["default"]}]
        await clients.harness.put(given.domain(GTM, fewer, policy="source_nearest"))
        assert (rates(clients.loads().addresses), clients.loads().estimated) == ({"a": 3, "b": 3}, 0)
        assert clients.minute({MOBILE: 4, TELECOM: 1}) == rates(clients.loads().addresses)

        await clients.harness.put(BY_CARRIER[-1])
        printed = clients.loads()
        assert (printed.estimated, sum(rates(printed.addresses).values())) == (1, pytest.approx(5, abs=0.01))
        assert "1 queries/s are estimated from the size of networks" in str(printed.notes[1])


async def test_the_figures_follow_a_server_that_is_down_for_one_line(tmp_path: Path) -> None:
    harness = await started(tmp_path)
    (server,) = harness.engine.bind([("127.0.0.1", 0)])
    async with harness.running():
        await all_up(harness)
        clients = Clients(harness, server)
        clients.minute({MOBILE: 9, TELECOM: 1}, ONE)
        forecast = (await simulate(harness.node, Failing(cuts=["left:mobile"]))).traffic
        await cut_mobile(harness)
        at_once = clients.loads()
        first = clients.minute({MOBILE: 3, TELECOM: 2}, ONE)
        after = clients.loads()
    harness.engine.stop()
    for loads in forecast, at_once:
        assert (rates(loads.addresses), loads.estimated) == ({"left": 1, "right": 9}, 0)
    assert (rates(after.addresses), after.estimated) == ({"left": first["a"], "right": first["b"]}, 0)


async def test_queries_are_counted_by_the_lines_of_both_levels_and_reported_under_the_first(tmp_path: Path) -> None:
    by_region = [{"address": "a", "lines": ["cn_region_beijing"]}, {"address": "b", "lines": ["default"]}]
    by_carrier = [{"pool": "P", "lines": ["mobile"]}, {"pool": "Q", "lines": ["default"]}]
    lists = given.pool("P", by_region, policy="source_nearest"), given.pool("Q", "c")
    networks = {"10.1.0.0/24": ["mobile", "cn_region_beijing"], "10.2.0.0/16": ["mobile", "cn_region_hebei"]}
    async with serving(tmp_path, *lists, given.domain(GTM, by_carrier, policy="source_nearest")) as clients:
        await clients.node.answers.publishing.use_table(table(networks))
        assert clients.minute({"10.1.0.1": 3, "10.2.0.1": 2, ABROAD: 1}) == {"a": 3, "b": 2, "c": 1}
        assert (rates(clients.loads().addresses), clients.loads().estimated) == ({"a": 3, "b": 2, "c": 1}, 0)
        assert clients.node.engine.queries_by_line() == {"mobile": 300, "default": 60}


async def test_queries_leave_the_figures_after_a_minute(tmp_path: Path) -> None:
    async with serving(tmp_path, *BY_CARRIER) as clients:
        clients.minute({MOBILE: 1})
        for _ in range(6):
            assert clients.loads("a").addresses[0].now > 0
            clients.wait(10)
        assert clients.loads("a").addresses == (Load("a", 0),)
        with pytest.raises(NotFound, match="there is no pool Mobil"):
            clients.loads("", "Mobil")


def hear_from_other_nodes(clients: Clients, *names: str) -> None:
    """Each of these nodes has had the same queries as the node of `clients`."""
    queries = clients.node.traffic.queries
    now = queries.clock()
    queries.clock = lambda: now
    queries.take(Reading(name, 1, now, 2.0, queries.meter.read()) for name in names)


THREE_NODES = [ClusterNode(name=name, joined=1.0) for name in ("here", "ns2", "ns3")]
SMALL = given.address("c", "192.0.2.3", monitors=["web"], capacity=2)


async def test_previews_charts_commands_and_problems_agree_on_the_sum_of_all_nodes(tmp_path: Path) -> None:
    async with serving(tmp_path, *BY_CARRIER, SMALL, *THREE_NODES) as clients:
        node = clients.node
        clients.minute({TELECOM: 4, ABROAD: 2})
        hear_from_other_nodes(clients, "ns2", "ns3")
        simulated = (await simulate(node, Failing(["b"]))).traffic
        drained = (await plan(node, [given.override("b", "drain")])).traffic
        assert simulated == drained
        assert simulated.addresses[0] == Load("c", 1, 3, 2, total=Rates(3, 9))
        await clients.harness.put(given.override("b", "drain"))
        present = clients.loads("c")
        assert present.addresses == (Load("c", 3, None, 2, total=Rates(9)),)
        assert node.watches.overload.overloads() == list(present.addresses)
        for minute in (0, 60):
            node.traffic.recorder.sample(6000 + minute)
        (chart,) = node.traffic.recorder.tables["1h"].read([SeriesKind.ADDRESS_TOTAL_QUERIES], ["c"]).series
        assert chart.values[-2:] == (None, 9)
    assert (
        str(present.addresses[0].warning) == "c gets 3 queries/s at this node, 150 % of its capacity of 2 for one node"
    )
    assert list(map(str, present.notes)) == [
        "DNS queries of the last 60 s, added up over here, ns2, ns3",
        "without spill-over, a capacity is for one node, and is compared with this node's queries",
    ]


async def test_a_node_without_figures_is_named_beside_the_sum_and_leaves_a_gap_in_the_chart(tmp_path: Path) -> None:
    async with serving(tmp_path, *BY_CARRIER, *THREE_NODES) as clients:
        clients.minute({TELECOM: 1})
        hear_from_other_nodes(clients, "ns2")
        loads = clients.loads("b")
        for minute in (0, 60):
            clients.node.traffic.recorder.sample(6000 + minute)
        assert clients.node.traffic.recorder.tables["1h"].read([SeriesKind.ADDRESS_TOTAL_QUERIES]).series == ()
    assert loads.addresses == (Load("b", 1, total=Rates(2)),)
    assert str(loads.notes[1]) == "no figures from ns3, so the real rates may be higher"


async def test_a_plan_that_switches_spill_over_on_has_its_shares_and_warns_of_capacities(tmp_path: Path) -> None:
    lists = given.pool("P", "cd", policy="sequence"), given.domain(GTM, ["P"])
    switched_on = given.domain(GTM, ["P"], spill_over=True)
    async with serving(tmp_path, *lists, SMALL, *THREE_NODES) as clients:
        clients.minute({ABROAD: 2})
        hear_from_other_nodes(clients, "ns2", "ns3")
        planned = await plan(clients.node, [switched_on])
        corrected = await plan(clients.node, [switched_on, SMALL.model_copy(update={"capacity": 6})])
    totals = {load.name: load.summed.rate for load in planned.traffic.addresses}
    assert totals == pytest.approx({"c": 2, "d": 4}, abs=0.05)
    assert [load.warning for load in planned.traffic.addresses] == [None, None]
    assert [warning.reason.code for warning in planned.warnings if warning.reason.code.startswith("capacity")] == [
        "capacity_now_total"
    ]
    assert corrected.warnings == ()


async def test_names_beyond_the_limit_are_reported_as_left_out(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(query_rates, "MAX_NAMES", 1)
    async with serving(tmp_path, *BY_CARRIER, given.domain("rare.example.com", ["Telecom"])) as clients:
        clients.minute({MOBILE: 3})
        clients.minute({MOBILE: 2}, "rare.example.com")
        assert (clients.loads().addresses, clients.loads().left_out) == ((), 2)
        assert clients.minute({MOBILE: 2}, "rare.example.com") == rates(clients.loads().addresses)


@pytest.mark.parametrize(("rate", "warns"), [(7.9, False), (8, True), (11, True)])
def test_an_address_has_a_warning_from_80_percent_of_its_capacity(rate: float, warns: bool) -> None:
    assert bool(Load("a", 1, rate, 10).warning) == warns
    assert Load("a", 1, rate).warning is None


def test_an_address_without_a_capacity_is_written_as_earlier_versions_read_it() -> None:
    assert "capacity" not in given.address("a").model_dump()
    assert given.address("a", capacity=5).model_dump()["capacity"] == 5


@pytest.mark.slow
@pytest.mark.timers
async def test_queries_are_sampled_only_while_a_name_is_disabled_and_show_that_it_is_missed(tmp_path: Path) -> None:
    async with serving(tmp_path, *BY_CARRIER, given.domain("off.example.com", ["Global"])) as clients:
        node = clients.node
        disabled = given.domain("off.example.com", ["Global"], enabled=False)
        # With the time of the first write, the history would show a name that was never enabled.
        await clients.harness.store.write([edit_of(disabled)], by="a test", why="", at=time.time())
        await wait_until(lambda: node.engine.default_sampling)

        def is_reported() -> bool:
            clients.send("off.example.com")
            return any(problem.code == "disabled_names" for problem in node.problems.present)

        await wait_until(is_reported)
        await clients.harness.put(given.domain("off.example.com", ["Global"]))
        await wait_until(lambda: not node.engine.default_sampling)


@pytest.mark.slow
@pytest.mark.timers
async def test_a_name_without_ipv6_is_missed_only_if_it_was_enabled_and_has_no_ipv4(tmp_path: Path) -> None:
    names = "new.example.com", GTM, "static.example.com", "z.example.com"
    disabled = [given.domain(name, type="AAAA", enabled=False) for name in names]
    async with serving(tmp_path, *BY_CARRIER, *(given.domain(name, type="AAAA") for name in names[1:])) as clients:
        # The history must not expire, so this write has the present time.
        await clients.harness.store.write([*map(edit_of, disabled)], by="a test", why="", at=time.time())
        await clients.harness.put(given.zone("example.com", given.records("static", "A", "192.0.2.9")))
        host, port = clients.server

        def reports() -> list[str]:
            for name in names:
                dns.query.udp(dns.message.make_query(name, "AAAA"), host, 30, port)
            return [problem.message for problem in clients.node.problems.present if problem.code == "disabled_names"]

        assert await wait_until(reports) == ["disabled, without records, and still queried: z.example.com"]
