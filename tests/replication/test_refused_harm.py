"""Changes that refuse harm, at the same time: each is judged against the configuration that it replaces."""

import asyncio
import itertools
from collections.abc import AsyncIterator
from dataclasses import replace
from pathlib import Path

import pytest

from tests.replication.two_writers import Change, PrimaryInProcess, Writers, over_etcd, with_primary
from tests.support import given
from tests.support.changes import apply, request
from tests.support.etcd_process import running_etcd
from tests.support.in_process_node import NodeHarness, healthy
from trunkline.control.change import Consent
from trunkline.control.operations import apply as applying
from trunkline.control.operations.undrain import undrain
from trunkline.documents.document import Document
from trunkline.documents.drains.undrain import Undrain
from trunkline.errors import HarmRefused
from trunkline.node.node import Node
from trunkline.store.contract import IdempotencyKey

pytestmark = pytest.mark.anyio

ONE_NAME = given.domain("two.example.com", ["Left", "Right"], policy="sequence")
"""With it, both names of `two_names` need only one of the two servers."""
DRAINS = given.override("left", "drain"), given.override("right", "drain")


@pytest.fixture(params=["a replica", pytest.param("over etcd", marks=pytest.mark.slow)])
async def writers(request: pytest.FixtureRequest, tmp_path: Path) -> AsyncIterator[Writers]:
    if request.param == "a replica":
        async with with_primary(tmp_path) as writers:
            yield writers
        return
    (tmp_path / "etcd").mkdir()
    with running_etcd(tmp_path / "etcd") as url:
        async with over_etcd(tmp_path, url) as writers:
            yield writers


async def is_written(node: Node, document: Document, confirmed: str = "", **caller: object) -> bool:
    change = replace(applying.apply([document]), consent=Consent(digests=confirmed))
    try:
        await request(node, change, **caller)
    except HarmRefused:
        return False
    return True


@pytest.mark.parametrize("rounds", [6, pytest.param(50, marks=[pytest.mark.slow, pytest.mark.long_form])])
async def test_of_two_drains_of_the_last_servers_exactly_one_succeeds(writers: Writers, rounds: int) -> None:
    await apply(writers.near, [ONE_NAME])
    pairs = [(writers.near, writers.far), (writers.far, writers.near), (writers.far, writers.far)]
    for number in range(rounds):
        await writers.agree()
        outcomes = await asyncio.gather(*map(is_written, pairs[number % len(pairs)], DRAINS, strict=False))
        await writers.agree()
        assert (sorted(outcomes), len(writers.near.stored.overrides)) == ([False, True], 1)
        await request(writers.near, undrain(Undrain(addresses=("left", "right"))))


async def test_a_write_that_overtakes_the_judged_change_counts(writers: Writers) -> None:
    await apply(writers.far, [ONE_NAME])
    writers.first = [lambda node: apply(node, [DRAINS[0]])]
    assert not await is_written(writers.far, given.address("right", "192.0.2.2", enabled=False))


async def test_two_harmless_changes_both_succeed(writers: Writers) -> None:
    writers.first = [lambda node: apply(node, [given.address("spare", "192.0.2.9")])]
    assert await is_written(writers.far, DRAINS[0])
    await writers.agree()
    assert ("spare" in writers.near.stored.addresses, list(writers.near.stored.overrides)) == (True, ["left"])


def change_ttl(ttl: int) -> Change:
    return lambda node: apply(node, [given.domain("one.example.com", ["Left", "Right"], policy="sequence", ttl=ttl)])


async def test_harmless_writes_before_each_attempt_do_not_starve_a_judged_change(
    writers: Writers, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("trunkline.control.writes.submit.RETRY_TIMEOUT", 0)
    ttls = itertools.count(100)

    async def keep_writing(node: Node) -> None:
        await change_ttl(next(ttls))(node)
        if not node.stored.overrides:
            writers.first = [keep_writing]

    writers.first = [keep_writing]
    assert await is_written(writers.far, DRAINS[0])
    await writers.agree()
    assert list(writers.near.stored.overrides) == ["left"]


@pytest.mark.parametrize("is_hidden", [False, True])
async def test_a_write_among_harmless_ones_counts(
    writers: Writers, monkeypatch: pytest.MonkeyPatch, is_hidden: bool
) -> None:
    if is_hidden:
        monkeypatch.setattr("trunkline.control.writes.new_problems.MAX_PASSING_WRITES", 1)
    await apply(writers.far, [ONE_NAME])
    writers.first = [change_ttl(100), lambda node: apply(node, [DRAINS[0]]), change_ttl(101)]
    assert not await is_written(writers.far, given.address("right", "192.0.2.2", enabled=False))


async def test_a_primary_that_ignores_the_judgement_lets_no_write_pass(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    write = PrimaryInProcess.write
    monkeypatch.setattr(PrimaryInProcess, "write", lambda self, sent, _: write(self, replace(sent, judged=False)))
    async with with_primary(tmp_path) as writers:
        await apply(writers.far, [ONE_NAME])
        writers.first = [lambda node: apply(node, [DRAINS[0]])]
        assert not await is_written(writers.far, given.address("right", "192.0.2.2", enabled=False))


async def test_without_the_store_one_node_still_refuses_the_second_drain(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(ONE_NAME)
        harness.store.full = True
        outcomes = await asyncio.gather(*(is_written(harness.node, drain) for drain in DRAINS))
        assert (sorted(outcomes), len(harness.node.stored.overrides)) == ([False, True], 1)


async def test_only_the_confirmed_harm_is_done_and_a_repeated_request_gets_its_result(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        assert not await is_written(harness.node, DRAINS[1], confirmed="one.example.com")
        key = IdempotencyKey.of("once", b"")
        for _ in range(2):
            assert await is_written(harness.node, DRAINS[1], confirmed="two.example.com", idempotency_key=key)
