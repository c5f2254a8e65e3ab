"""A running node records incidents, and the next process reads them from the event log."""

import pytest

from tests.support.in_process_node import UP, NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.incidents import list_incidents, name_availability
from trunkline.errors import NotFound
from trunkline.health.observation import Observation
from trunkline.reasons.reason import text
from trunkline.store.contract import INCIDENT

pytestmark = pytest.mark.anyio


def incidents_of(harness: NodeHarness):
    return list_incidents(harness.node.incidents, name=None, since=None, until=None, limit=10)


async def test_an_incident_survives_a_restart_and_ends_afterwards(tmp_path) -> None:
    async with healthy(NodeHarness(tmp_path)) as first:
        first.prober.set_result("192.0.2.1", Observation(False, text("refused")))
        await wait_until(lambda: first.store.read_log(INCIDENT, kind="failure"))
        (lasting,) = incidents_of(first)
    assert (lasting.names, lasting.causes[0].name, lasting.ended) == (("one.example.com",), "left", None)
    second = first.restarted()
    for endpoint in ("192.0.2.1", "192.0.2.2"):
        second.prober.set_result(endpoint, UP)
    async with second.running():
        (ended,) = await wait_until(lambda: incidents_of(second), lambda found: found and found[0].ended)
        assert (ended.id, ended.began, ended.failures) == (lasting.id, lasting.began, 1)
        await second.first_checks()
        assert (await name_availability(second.node, "ONE.example.com")).incidents == 1
        assert (await name_availability(second.node, "two.example.com")).lines[0].seconds.high == 0
        with pytest.raises(NotFound):
            await name_availability(second.node, "three.example.com")
