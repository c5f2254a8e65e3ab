"""A plan and a write warn of a changed endpoint that the node does not reach."""

from dataclasses import replace

import pytest

from tests.support import given
from tests.support.changes import apply, plan
from tests.support.in_process_node import DOWN, UP, NodeHarness
from trunkline.control.documents import apply as applying
from trunkline.control.documents import plan as planning
from trunkline.documents.role import Role

pytestmark = pytest.mark.anyio

OLD, MISTYPED, NEW = "192.0.2.1", "192.0.2.11", "192.0.2.2"


def server(endpoint):
    return given.address("left", endpoint, monitors=["web"])


def warnings_of(result):
    return [warning.reason.parts[0] for warning in result.warnings if warning.reason.code == "endpoint_unreachable"]


async def test_a_changed_endpoint_is_tested_without_a_request_and_not_for_viewers(tmp_path):
    harness = NodeHarness(tmp_path)
    for endpoint, result in {OLD: UP, NEW: UP, MISTYPED: DOWN}.items():
        harness.prober.set_result(endpoint, result)
    await harness.put(given.monitor("web", protocol="http", port=8080, headers={"X-Api-Key": "secret"}), server(OLD))
    expected = [f"node here does not reach {MISTYPED} on port 8080: refused; users get it until its checks have failed"]
    async with harness.running():
        node = harness.node
        await harness.first_checks()
        assert warnings_of(await plan(node, [server(NEW)])) == []
        assert warnings_of(await plan(node, [server(MISTYPED)])) == expected
        await planning.plan(node, applying.apply([server(MISTYPED)]), replace(given.ANN, role=Role.VIEWER))
        assert [monitor.protocol for endpoint, monitor in harness.prober.checks if endpoint == MISTYPED] == ["tcp"]
        assert warnings_of(await apply(node, [server(MISTYPED)])) == expected


def web(**fields):
    return given.monitor("web", **{"protocol": "http", "port": 8080} | fields)


def checked_by(*references):
    return given.address("left", OLD, monitors=list(references))


@pytest.mark.parametrize(
    ("change", "target"),
    [
        ([web(port=81)], f"{OLD} on port 81"),
        ([given.monitor("web", protocol="ping")], f"{OLD} for"),
        ([checked_by({"monitor": "web", "port": 81})], f"{OLD} on port 81"),
        ([checked_by({"monitor": "web", "endpoint": MISTYPED})], f"{MISTYPED} on port 8080"),
        ([given.monitor("tls", port=443), checked_by("web", "tls")], f"{OLD} on port 443"),
        ([web(path="/health", interval=7)], None),
        ([given.monitor("tcp", port=8080), checked_by("tcp")], None),
    ],
)
async def test_a_check_that_connects_elsewhere_is_tried(tmp_path, change, target):
    harness = NodeHarness(tmp_path)
    for endpoint in (OLD, MISTYPED):
        harness.prober.set_result(endpoint, DOWN)
    await harness.put(web(), server(OLD))
    async with harness.running():
        await harness.first_checks()
        for result in (await plan(harness.node, change), await apply(harness.node, change)):
            messages = [warning.message for warning in result.warnings if warning.reason.code == "check_unreachable"]
            assert [f"does not reach {target}" in message for message in messages] == ([True] if target else [])
