"""Pairs, limits, and how a search shares the node."""

import asyncio
from pathlib import Path

import pytest

from tests.support import given
from tests.weak_points.sites import name_with, replay, running, server
from trunkline.control.diagnostics.weak_points import find_weak_points
from trunkline.documents.settings import Settings
from trunkline.errors import DocumentError

pytestmark = pytest.mark.anyio

PAIR = [server("a"), server("b"), *name_with("www", ["a"], ["b"])]


async def test_pairs_list_only_what_no_simpler_failure_causes(tmp_path: Path) -> None:
    async with running(tmp_path, [*PAIR, server("c"), *name_with("alone", ["c"])]) as harness:
        result = await find_weak_points(harness.node, pairs=True)
        assert {point.command.removeprefix("trunkline simulate ") for point in result.points} == {
            "--address c",
            "--address a --address b",
        }
        assert (result.tried, result.complete) == (12 + 66, True)
        paths = await find_weak_points(harness.node, ["path"], pairs=True)
        (point,) = [point for point in paths.points if point.command.endswith("a:mobile --cut b:mobile")]
        assert point.because == "no working server for mobile"
        (fallback,) = (await replay(harness.node, point.command)).fallen_back
        assert fallback.access_domain == "www.example.com/A"


async def test_a_server_with_several_addresses_is_one_weak_point(tmp_path: Path) -> None:
    addresses = [server(name).model_copy(update={"server": "machine"}) for name in "ab"]
    async with running(tmp_path, [*addresses, *name_with("www", ["a"]), *name_with("shop", ["b"])]) as harness:
        (point,) = (await find_weak_points(harness.node, pairs=True)).points
        assert (point.command, point.count) == ("trunkline simulate --address machine", 2)
        assert len((await replay(harness.node, point.command)).fallen_back) == 2


async def test_a_pair_lists_only_the_overloads_that_neither_failure_causes_alone(tmp_path: Path) -> None:
    servers = [server("a"), server("b", capacity=10), server("c", capacity=10)]
    async with running(tmp_path, [*servers, *name_with("www", "a", "b", "c")], {"www": {"default": 50}}) as harness:
        result = await find_weak_points(harness.node, ["server"], pairs=True)
    overloaded = {point.command: [load.name for load in point.loads] for point in result.points}
    assert overloaded == {"trunkline simulate --address a": ["b"], "trunkline simulate --address a --address b": ["c"]}


async def test_a_path_that_cuts_off_only_some_of_the_counted_clients_overloads_as_in_its_simulation(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("trunkline.impact.weak_points.search.MAX_CACHED_TRIALS", 1)
    documents = [server("a"), server("b", capacity=1), *name_with("www", "a", "b")]
    async with running(tmp_path, documents, {"www": {"default": 100_000}}) as harness:
        result = await find_weak_points(harness.node)
        paths = [point for point in result.points if point.failures[0].kind == "path"]
        assert paths
        for point in paths:
            simulation = await replay(harness.node, point.command)
            assert point.loads == tuple(load for load in simulation.traffic.addresses if load.used > 1)


async def test_without_health_by_line_a_note_says_that_paths_of_fastest_are_not_tried(tmp_path: Path) -> None:
    documents = [Settings(by_line=False), *map(server, "ab"), *name_with("www", "a", "b", policy="fastest")]
    async with running(tmp_path, documents) as harness:
        result = await find_weak_points(harness.node)
    assert "paths_of_fastest" in [note.reason.code for note in result.notes]


async def test_too_many_pairs_are_refused(tmp_path: Path) -> None:
    names = [f"s{number}" for number in range(36)]
    async with running(tmp_path, [*map(server, names), *name_with("www", names)]) as harness:
        with pytest.raises(DocumentError, match=r"145 single failures make 10,440 pairs.*--only server"):
            await find_weak_points(harness.node, pairs=True)
        assert (await find_weak_points(harness.node, ["pool"], pairs=True)).tried == 1


async def test_the_failure_of_all_servers_of_a_name_is_no_weak_point(tmp_path: Path) -> None:
    async with running(tmp_path, [*map(server, "ab"), *name_with("www", "ab")]) as harness:
        result = await find_weak_points(harness.node, ["server", "pool"])
    assert (result.tried, result.points) == (3, ())


async def test_names_share_a_row_and_rows_that_are_left_out_are_counted(tmp_path: Path) -> None:
    documents = [*map(server, "abc"), *name_with("quiet", "b"), *name_with("silent", "c")]
    documents += [document for number in range(30) for document in name_with(f"n{number}", "a")]
    async with running(tmp_path, documents, {"n7": {"default": 9}, "quiet": {"default": 2}}) as harness:
        result = await find_weak_points(harness.node, rows_of_sort=2)
    assert [(point.rate, point.count, point.examples[0]) for point in result.points] == [
        (9, 30, "n7.example.com/A"),
        (2, 1, "quiet.example.com/A"),
    ]
    assert result.count == 3
    assert result.notes[0].because.startswith("not listed: 1 more")
    assert "no address of a queried name has a known capacity" in result.notes[-1].because


async def test_without_health_by_line_the_path_to_a_lines_own_server_is_unnoticed(tmp_path: Path) -> None:
    refs = [{"pool": "A", "lines": ["mobile"]}, {"pool": "B", "lines": ["default"]}]
    documents = [Settings(by_line=False), *map(server, "ab"), given.pool("A", "a"), given.pool("B", "b")]
    async with running(tmp_path, [*documents, given.domain(pools=refs, policy="source_nearest")]) as harness:
        (point,) = (await find_weak_points(harness.node)).points
        assert (point.reason.code, point.command) == ("unnoticed_by_line_off", "trunkline simulate --cut a:mobile")
        assert (await replay(harness.node, point.command)).ignored_cuts == ("a",)


async def test_a_search_that_runs_out_of_time_says_so(tmp_path: Path) -> None:
    async with running(tmp_path, PAIR) as harness:
        result = await find_weak_points(harness.node, seconds=0)
    assert (result.complete, result.notes[0].reason.code) == (False, "search_incomplete")


async def test_searches_take_turns_and_an_abandoned_one_ends(tmp_path: Path) -> None:
    events = []
    is_first_running = asyncio.Event()
    is_second_requested = asyncio.Event()

    async def first_leaves() -> bool:
        is_first_running.set()
        await is_second_requested.wait()
        await asyncio.to_thread(events.append, "first ends")
        return True

    async def second_stays() -> bool:
        events.append("second runs")
        return False

    async with running(tmp_path, PAIR) as harness:
        first = asyncio.create_task(find_weak_points(harness.node, is_abandoned=first_leaves))
        await is_first_running.wait()
        second = asyncio.create_task(find_weak_points(harness.node, is_abandoned=second_stays))
        await replay(harness.node, "trunkline simulate --address a")  # other requests are served meanwhile
        is_second_requested.set()
        assert ((await first).tried, (await second).complete) == (0, True)
    assert events[:2] == ["first ends", "second runs"]
