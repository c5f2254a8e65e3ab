"""A transfer or dynamic updates that take most names of a zone off the air are a problem."""

import time
from pathlib import Path

import dns.message
import dns.rcode
import dns.tsig
import dns.update
import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness, NodeWithoutLoops
from tests.support.waiting import wait_until
from trunkline.control.dns_requests.update import Updates
from trunkline.control.transfers.fetch import write_records
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.node.loops.emptied_zones import WINDOW, EmptiedZones
from trunkline.node.loops.loop import Now

pytestmark = pytest.mark.anyio

ZONE = "example.com"
SECRET = "c2VjcmV0IG9mIHRoZSB0ZXN0LCBsb25nIGVub3VnaCE="
KEY = {"name": "tool", "algorithm": "hmac-sha256", "secret": SECRET}
APEX = (
    given.records("@", "SOA", "ns.example.net. admin.example.net. 1 3600 600 86400 300"),
    given.records("@", "NS", "ns.example.net."),
)


def hosts(count: int, record_type: str = "A") -> list[dict[str, object]]:
    return [given.records(f"host{number}", record_type, "192.0.2.1") for number in range(count)]


def secondary(count: int, primary: str = "127.0.0.1:1") -> Zone:
    return Zone.model_validate({"name": ZONE, "primaries": [primary], "records": [*APEX, *hosts(count)]})


def dynamic(count: int, record_type: str = "A", remark: str = "") -> Zone:
    updates = [{"key": KEY, "names": ["*"], "types": ["A", "TXT"]}]
    fields = {"records": APEX, "updates": updates, "dynamic_records": hosts(count, record_type)}
    return Zone.model_validate({"name": ZONE, "remark": remark, **fields})


def messages(harness: NodeHarness) -> list[str]:
    return [problem.message for problem in harness.node.problems.present if problem.type.code == "zone_emptied"]


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("versions", "pause", "is_problem"),
    [
        pytest.param([secondary(100), secondary(0)], 1, True, id="an empty transfer"),
        pytest.param([secondary(3), secondary(0)], 1, True, id="an empty transfer of a small zone"),
        pytest.param([secondary(100), secondary(50)], 1, False, id="half of the names"),
        pytest.param([secondary(100), secondary(0, "127.0.0.1:2")], 1, False, id="an operator's change"),
        pytest.param([secondary(100), secondary(0), secondary(90)], 1, False, id="repaired"),
        pytest.param([*map(dynamic, range(12, -1, -1))], 1, True, id="one by one"),
        pytest.param([*map(dynamic, range(12, -1, -3))], WINDOW + 1, False, id="over a long time"),
        pytest.param([dynamic(40), dynamic(37)], 1, False, id="one application of many"),
        pytest.param([dynamic(3), dynamic(0)], 1, False, id="the only application"),
        pytest.param([dynamic(40, "TXT"), dynamic(0)], 1, False, id="challenges"),
        pytest.param([dynamic(40), dynamic(0), dynamic(0)], 30 * 86_400, True, id="a month later"),
        pytest.param([dynamic(40), dynamic(0), dynamic(0, remark="retired")], 1, False, id="explained"),
        pytest.param([dynamic(40, remark="lab"), dynamic(0, remark="lab")], 1, True, id="an earlier remark"),
    ],
)
async def test_only_a_sudden_loss_of_most_names_is_a_problem(
    tmp_path: Path, versions: list[Zone], pause: float, is_problem: bool
) -> None:
    harness = NodeHarness(tmp_path, node_type=NodeWithoutLoops)
    await harness.put(versions[0])
    async with harness.running():
        await harness.first_checks()
        loop = EmptiedZones(harness.node.storage.documents)
        for number, zone in enumerate(versions):
            await harness.put(zone)
            now = Now(time.time() + number * pause, number * pause)
            for _ in range(2):  # the first step stores what the second reports
                await harness.node.loops.step(loop, now)
        assert bool(messages(harness)) == bool(harness.node.stored.emptied_zones) == is_problem


async def test_an_empty_transfer_stays_a_problem_through_a_restart_until_the_names_return(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(secondary(100))
    async with harness.running():
        await harness.first_checks()
        await write_records(harness.node, secondary(100), tuple(map(RecordSet.model_validate, APEX)), "127.0.0.1:1")
        (message,) = await wait_until(lambda: messages(harness))
        assert "example.com has only 0 of its 100 names left after a transfer" in message
    async with harness.restarted().running() as restarted:
        await wait_until(lambda: messages(restarted) == [message])
        await write_records(restarted.node, secondary(0), secondary(100).records, "127.0.0.1:1")
        await wait_until(lambda: not messages(restarted))


async def test_one_update_that_deletes_all_names_of_a_key_is_a_problem(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(dynamic(40))
    update = dns.update.UpdateMessage(ZONE, keyring=dns.tsig.Key("tool", SECRET))
    for number in range(40):
        update.delete(f"host{number}", "A")
    async with harness.running():
        await harness.first_checks()
        response = await Updates().respond(harness.node, update.to_wire(), "127.0.0.1")
        assert dns.message.from_wire(response, keyring=False).rcode() == dns.rcode.NOERROR
        (message,) = await wait_until(lambda: messages(harness))
        assert "dynamic updates have left example.com only 0 of the 40 names" in message
