"""Nodes with the same configuration whose answers differ, as when health reports do not reach one of them."""

from dataclasses import replace
from pathlib import Path

import pytest
from structlog.testing import capture_logs

from tests.replication.in_process_cluster import Cluster
from trunkline.replication import cluster_watch
from trunkline.replication.cluster_watch import ClusterWatch
from trunkline.results.problem_types import DIFFERS

pytestmark = pytest.mark.anyio


@pytest.fixture(autouse=True)
def without_delays(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in ("COMPARE_CONFIGURATIONS_AFTER", "RELOAD_AFTER", "ALERT_AFTER"):
        monkeypatch.setattr(cluster_watch, name, 0.0)


async def test_node_with_the_same_configuration_does_not_copy_it_again(tmp_path: Path) -> None:
    async with Cluster(tmp_path).running() as (first, second, _):
        first.is_silent = True
        await first.members.update_configuration_digest()
        await second.members.update_digest()
        watch = ClusterWatch(second.node, second.members)
        with capture_logs() as logs:
            for _ in range(3):
                second.members.note(replace(first.members.this(), digest="other"))
                await watch._compare()
        (message,) = [entry["event"] for entry in logs if "same revision" in entry["event"]]
        assert message.endswith("it may have other health reports")


async def test_problem_lasts_until_the_answers_are_seen_to_agree(tmp_path: Path) -> None:
    async with Cluster(tmp_path).running() as (first, second, _):
        second.is_silent = True
        await first.members.update_digest()
        watch = ClusterWatch(first.node, first.members)
        for digest, is_problem in (("other", True), ("", True), (first.members.this().digest, False)):
            first.members.note(replace(second.members.this(), digest=digest))
            await watch._compare()
            assert any(problem.type is DIFFERS for problem in first.node.problems.present) is is_problem
