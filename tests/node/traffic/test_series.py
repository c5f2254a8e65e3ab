"""Numbers over time: from counted queries and checks to the values of each step, also after a restart."""

import asyncio
import json
import zlib
from array import array
from dataclasses import replace
from pathlib import Path

import dns.message
import dns.query
import pytest

from tests.support.in_process_node import NodeHarness, healthy
from trunkline.health.recent import CheckCounts
from trunkline.node.traffic.series import MAX_NEW_SERIES, MAX_SERIES, STEP, STEPS, SeriesTable
from trunkline.node.traffic.series_recorder import SERIES, check_sums, query_sums
from trunkline.results.answers import DomainQueries, Traffic
from trunkline.results.series import RANGES, SeriesKind

LINES = SeriesKind.LINE_QUERIES
DOMAINS = SeriesKind.ACCESS_DOMAIN_QUERIES
ADDRESSES = SeriesKind.ADDRESS_QUERIES
NOON = 1_800_000_000.0
"""The beginning of a step."""


def newest(table: SeriesTable, kind: SeriesKind = LINES, count: int = 3) -> dict[str, tuple[float | None, ...]]:
    """The last values of each series."""
    return {one.key: one.values[-count:] for one in table.read([kind]).series}


def test_a_step_has_the_mean_of_its_samples_and_is_null_without_any() -> None:
    table = SeriesTable()
    for at, queries in ((0, 60), (60, 180), (3 * STEP - 1, 30)):
        table.add(NOON + at, {LINES: {"mobile": (queries, 60)}})
    assert newest(table) == {"mobile": (2.0, None, 0.5)}
    day = table.read([LINES])
    assert (day.start + STEPS * day.step, len(day.series[0].values)) == (NOON + 3 * STEP, STEPS)


def test_a_series_ends_after_a_day_without_data() -> None:
    table = SeriesTable()
    table.add(NOON, {LINES: {"mobile": (1, 1)}})
    table.add(NOON + (STEPS - 1) * STEP, {LINES: {"telecom": (1, 1)}})
    assert set(newest(table)) == {"mobile", "telecom"}
    table.add(NOON + STEPS * STEP, {})
    assert set(newest(table)) == {"telecom"}


def test_the_largest_series_are_kept_and_come_first() -> None:
    table = SeriesTable()
    table.add(NOON, {DOMAINS: {f"{number}.example.com/A": (number, 60) for number in range(MAX_SERIES + 50)}})
    table.add(NOON + STEP, {})
    found = table.read([DOMAINS]).series
    assert [one.key for one in found] == [f"{number}.example.com/A" for number in range(MAX_SERIES + 49, 49, -1)]
    assert [one.key for one in table.read([DOMAINS], ["60.example.com/A", "none"]).series] == ["60.example.com/A"]
    assert len(table.read([DOMAINS], limit=3).series) == 3
    assert len(table.encode()) < MAX_SERIES * (8 * STEPS + 60)


def traffic(at: float, others: int = 0, **domains: int) -> Traffic:
    rows = tuple(DomainQueries(name, "A", count) for name, count in domains.items())
    return Traffic(at, sum(domains.values()), rows, others, {"mobile": sum(domains.values())})


def test_a_name_that_was_not_among_the_busiest_counts_from_its_second_sample_on() -> None:
    before = traffic(0, 70, www=100)
    after = traffic(60, 70, www=160, api=80)
    assert query_sums(before, after) == {LINES: {"mobile": (140, 60)}, DOMAINS: {"www/A": (60, 60)}}
    assert query_sums(replace(before, others=0), after)[DOMAINS] == {"www/A": (60, 60), "api/A": (80, 60)}


def test_latency_is_the_mean_of_the_responses_and_uptime_a_share_of_the_time() -> None:
    before = {"a": CheckCounts(10, 10, 10, 1.0), "fewer monitors": CheckCounts(50, 50, 50, 5.0)}
    after = {"a": CheckCounts(14, 13, 12, 1.5), "fewer monitors": CheckCounts(20, 20, 20, 2.0)}
    assert check_sums(before, after) == {
        SeriesKind.ADDRESS_LATENCY: {"a": (0.5, 2)},
        SeriesKind.ADDRESS_UPTIME: {"a": (3, 4)},
    }


@pytest.mark.anyio
async def test_queries_and_checks_of_a_node_are_recorded_and_kept_across_a_restart(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    ((host, port),) = harness.engine.bind([("127.0.0.1", 0)])
    async with healthy(harness):
        recorder = harness.node.traffic.recorder
        recorder.sample(NOON)
        for _ in range(6):
            await asyncio.to_thread(dns.query.udp, dns.message.make_query("one.example.com", "A"), host, 30, port)
        recorder.sample(NOON + 60)
        for table in recorder.tables.values():
            assert newest(table, DOMAINS, 1) == {"one.example.com/A": (0.1,), "two.example.com/A": (0.0,)}
            assert newest(table, LINES, 1) == {"default": (0.1,)}
            assert newest(table, SeriesKind.ACCESS_DOMAIN_LINE_QUERIES, 1) == {"one.example.com/A/default": (0.1,)}
            assert newest(table, ADDRESSES, 1) == {"left": (0.1,)}
            assert newest(table, SeriesKind.POOL_QUERIES, 1) == {"Left": (0.1,)}
        kept = [table.read([*SeriesKind]) for table in recorder.tables.values()]
    harness.engine.stop()

    restarted = harness.restarted().node.traffic.recorder
    restarted.load()
    assert [table.read([*SeriesKind]) for table in restarted.tables.values()] == kept


def test_time_without_queries_counts_for_the_mean_of_an_address() -> None:
    table = SeriesTable()
    for minute, sums in enumerate([{}, {"a": (600, 60)}, {}, {}, {}, {}]):
        table.add(NOON + 60 * minute, {ADDRESSES: sums}, 60)
    assert newest(table, ADDRESSES) == {"a": (None, 2.0, 0.0)}


def test_the_lines_of_an_access_domain_are_found_by_its_key() -> None:
    table = SeriesTable()
    kind = SeriesKind.ACCESS_DOMAIN_LINE_QUERIES
    table.add(NOON, {kind: {"www/A/mobile": (1, 1), "www/A/telecom": (2, 1), "www/AAAA/mobile": (3, 1)}}, 1)
    assert [one.key for one in table.read([kind], ["www/A"]).series] == ["www/A/telecom", "www/A/mobile"]


def test_a_table_has_a_limit_also_within_a_long_step() -> None:
    table = SeriesTable(*RANGES["30d"])
    table.add(NOON, {ADDRESSES: {str(number): (1, 1) for number in range(2 * MAX_SERIES)}}, 1)
    assert len(table.read([ADDRESSES], limit=2 * MAX_SERIES).series) == MAX_SERIES + MAX_NEW_SERIES
    assert (MAX_SERIES + MAX_NEW_SERIES) * len(SeriesKind) * sum(
        8 * steps + 60 for _, steps in RANGES.values()
    ) < 65_000_000


def test_the_file_of_an_earlier_version_is_read_and_fills_the_long_ranges(tmp_path: Path) -> None:
    names = {"line_queries": ["mobile"], "access_domain_queries": [], "address_latency": [], "address_uptime": []}
    head = {"step": 300, "steps": 288, "last": int(NOON) // 300 - 1, "names": names}
    numbers = array("f", [300.0] * 282 + [900.0] * 6 + [300.0] * 288).tobytes()
    content = json.dumps(head).encode() + b"\n" + numbers
    (tmp_path / SERIES).write_bytes(b"%08x\n%b" % (zlib.crc32(content), content))
    recorder = NodeHarness(tmp_path).node.traffic.recorder
    recorder.load()
    assert newest(recorder.tables["24h"], count=7) == {"mobile": (1.0, *[3.0] * 6)}
    assert newest(recorder.tables["7d"], count=25) == {"mobile": (None, *[1.0] * 23, 2.0)}
    assert newest(recorder.tables["30d"], count=7) == {"mobile": (None, *[1.0] * 5, 1.25)}


def test_the_kinds_that_format_2_lists_separately_are_read_and_saved_with_the_others() -> None:
    header = {"step": 300, "steps": 288, "last": int(NOON) // 300, "names": {"line_queries": ["mobile"]}}
    header["later"] = {"pool_queries": ["web"], "seconds": ["seconds"]}
    numbers = array("f", [value for value in (300.0, 300.0, 600.0, 300.0, 0.0, 300.0) for _ in range(288)])
    content = json.dumps(header).encode() + b"\n" + numbers.tobytes()
    table = SeriesTable()
    table.load(b"%08x\n%b" % (zlib.crc32(content), content))
    saved = table.encode()
    assert json.loads(saved.split(b"\n")[1]).keys() == {"step", "steps", "last", "names"}
    table.load(saved)
    series = table.read([LINES, SeriesKind.POOL_QUERIES]).series
    assert [(row.key, row.values[-1]) for row in series] == [("mobile", 1.0), ("web", 2.0)]


def test_after_a_kill_the_long_ranges_keep_their_past_and_get_what_was_not_saved() -> None:
    day = SeriesTable()
    week = SeriesTable(*RANGES["7d"])
    for at, queries, tables in (
        (-48 * 3600, 60, (day, week)),
        (0, 60, (day, week)),
        (600, 180, (day,)),
        (3600, 6, (day,)),
    ):
        for table in tables:
            table.add(NOON + at, {LINES: {"mobile": (queries, 60)}}, 60)
    week.fill_from(day)
    assert newest(week, count=50) == {"mobile": (1.0, *[None] * 47, 2.0, 0.1)}


@pytest.mark.parametrize(
    "damage", [lambda old: b"", lambda old: old[:-1], lambda old: old.replace(b"mobile", b"mobilf"), lambda old: b"{}"]
)
def test_a_damaged_file_is_reported_and_the_series_start_anew(damage, tmp_path: Path, capsys) -> None:
    table = SeriesTable()
    table.add(NOON, {LINES: {"mobile": (1, 1)}})
    (tmp_path / SERIES).write_bytes(damage(table.encode()))
    recorder = NodeHarness(tmp_path).node.traffic.recorder
    recorder.load()
    assert newest(recorder.tables["24h"]) == {}
    assert "the charts start from scratch" in capsys.readouterr().out
    recorder.tables["24h"].load(table.encode())
    assert newest(recorder.tables["24h"], count=1) == {"mobile": (1.0,)}
