"""`fail_over_alone` does not delay the first answer of a node that is one of several."""

import asyncio
import json
from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import UP, NodeHarness, web
from tests.support.waiting import wait_until
from trunkline.documents.node_documents import ClusterNode, LeftAddress, LeftAddresses
from trunkline.node.answers.state_file import STATE
from trunkline.reasons.reason import Reason

pytestmark = pytest.mark.anyio

NAME = "pay.example.com"
CAUSE = Reason("refused").as_json()
FAILURE = LeftAddress(endpoint="192.0.2.1", name=NAME, cause=CAUSE, worked_at=1.0, failed_at=2.0, alerted_at=3.0)
MOVE = LeftAddresses(name=f"{NAME}/A", addresses=(FAILURE,))


@pytest.fixture
async def stopped(tmp_path: Path) -> NodeHarness:
    harness = NodeHarness(tmp_path)
    harness.prober.set_result("192.0.2.1", UP)
    harness.prober.set_result("192.0.2.2", UP)
    await harness.put(
        web(),
        given.zone("example.com"),
        *given.addresses("first", "second", monitors=["web"]),
        given.pool("Main", ["first", "second"], policy="sequence"),
        given.domain(NAME, ["Main"], public_names=[NAME], fail_over_alone=True),
        *(ClusterNode(name=name, url="http://127.0.0.1:1", joined=1.0) for name in ("here", "other")),
    )
    async with harness.running():
        await harness.first_checks()
        await wait_until((tmp_path / STATE).exists)
    return harness


def first_row(folder: Path) -> dict[str, object]:
    """What a starting process reads to decide whether the snapshot may answer."""
    first_line, *_ = (folder / STATE).read_text().splitlines()
    *_, fields = json.loads(first_line)
    return fields


async def test_the_saved_state_lets_the_snapshot_answer_at_once(stopped: NodeHarness, tmp_path: Path) -> None:
    assert "asks_first" not in first_row(tmp_path)


async def test_the_snapshot_answers_until_the_others_have_told_of_a_move(stopped: NodeHarness) -> None:
    harness = stopped.restarted()
    is_asking = asyncio.Event()
    may_respond = asyncio.Event()

    async def learn_of_move() -> None:
        is_asking.set()
        await may_respond.wait()
        await harness.node.storage.documents.change_without_store([MOVE], [], by="trunkline", why="")

    harness.node.cluster.meet_others = learn_of_move
    async with harness.running():
        await wait_until(is_asking.is_set)
        assert harness.engine.started
        assert harness.query(NAME) == {"192.0.2.1"}
        may_respond.set()
        await wait_until(lambda: harness.node.answers.publishing.published)
        assert harness.query(NAME) == {"192.0.2.2"}


async def test_a_state_that_asks_first_without_active_members_is_replaced(stopped: NodeHarness, tmp_path: Path) -> None:
    """Development builds saved such states."""
    file = tmp_path / STATE
    file.write_text(file.read_text().replace('{"revision":', '{"asks_first":true,"revision":', 1))
    assert first_row(tmp_path)["asks_first"]
    async with stopped.restarted().running() as harness:
        await wait_until(lambda: harness.engine.started)
        assert harness.query(NAME) == {"192.0.2.1"}
        await wait_until(lambda: "asks_first" not in first_row(tmp_path))
