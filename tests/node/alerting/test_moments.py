"""Changed answers are counted for each moment, also those that earlier releases logged one by one."""

from pathlib import Path

import pytest

from tests.support.in_process_node import NodeHarness, healthy
from trunkline.control.logs import read_moments
from trunkline.node.alerting.entries import PendingEvents, entries_of, switch_entry
from trunkline.reasons.reason import text
from trunkline.results.answers import AnswerChange

pytestmark = pytest.mark.anyio


def changes(count: int) -> list[AnswerChange]:
    answers = ("192.0.2.1",), ("192.0.2.2",), "refused", text("refused")
    return [AnswerChange(f"n{number}/A", line, *answers) for number in range(count) for line in ("mobile", "default")]


@pytest.mark.parametrize("size", [1, 3, 10])
async def test_each_moment_is_listed_once_with_all_its_access_domains_counted(tmp_path: Path, size: int) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.store.record([switch_entry(at, change) for at in (1.0, 2.0) for change in changes(int(at) * 60)])
        await harness.store.record(entries_of([PendingEvents(at, switches=changes(70)) for at in (3.0, 4.0)], {})[0])
        moments = []
        before = None
        while page := await read_moments(
            harness.node.store, harness.node.stored.servers, first="N59/", limit=size, until=5.0, before=before
        ):
            moments = [*moments, *page]
            before = page[-1].number
    assert [(moment.at, [change.count for change in moment.changes]) for moment in moments] == [
        (4.0, [70, 70]),
        (3.0, [70, 70]),
        (2.0, [120, 120]),
        (1.0, [60, 60]),
    ]
    assert {moment.changes[0].access_domains[0] for moment in moments} == {"n59/A"}
