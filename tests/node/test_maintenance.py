"""Maintenance that is planned ahead becomes a drain, and a node's alerts say what clients get."""

import time
from pathlib import Path

import pytest

from tests.support.changes import put, undo
from tests.support.given import ANN
from tests.support.in_process_node import DOWN, NodeHarness, healthy
from tests.support.local_servers import Webhook
from tests.support.waiting import wait_until
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.documents.settings import AlertSettings, Settings

pytestmark = pytest.mark.anyio


def planned(starts: float, ends: float) -> Maintenance:
    return Maintenance.model_validate({"name": "left", "reason": "disks", "starts": starts, "ends": ends})


async def test_maintenance_drains_from_its_start_to_its_end(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        starts = time.time() + 0.5
        await harness.put(planned(starts, starts + 3600))
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        drain = harness.node.config.overrides["left"]
        assert (drain.state, drain.expires) == ("drain", pytest.approx(starts + 3600, abs=0.01))
        assert drain.since >= starts - 0.01
        assert not harness.node.config.maintenance


async def test_undo_of_its_start_ends_maintenance(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        await put(node, planned(time.time() - 1, time.time() + 3600), by=ANN, why="")
        await wait_until(lambda: node.config.overrides)
        started = node.config.revisions["override", "left"]
        done = await undo(node, started)
        assert [(document.kind, document.what) for document in done.documents] == [("override", "deleted")]


@pytest.mark.parametrize(
    ("state", "expires", "now", "drains"),
    [
        ("down", None, 100, False),
        ("drain", 300, 100, False),
        ("drain", 150, 100, True),
        ("up", None, 100, True),
        ("up", None, 200, False),
    ],
)
def test_maintenance_shortens_no_override_and_does_not_start_after_its_end(
    state: str, expires: float | None, now: float, drains: bool
) -> None:
    present = Override.model_validate({"name": "left", "state": state, "reason": "broken", "expires": expires})
    assert bool(planned(100, 200).drain(present, now)) == drains


async def test_a_webhook_learns_what_clients_get(tmp_path: Path) -> None:
    async with Webhook().serving() as hook, healthy(NodeHarness(tmp_path)) as harness:
        alerts = AlertSettings(console_url="https://gtm.example.com/", time_zone="Asia/Shanghai")
        group = ContactGroup(name="ops", channels=(Channel(url=hook.url),))
        await harness.put(group, Settings(alert_groups=("ops",), alerts=alerts))
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(hook.got.qsize)
    posted = hook.got.get_nowait()
    first, *_, when, link = posted["message"].splitlines()
    assert (posted["title"], posted["type"]) == ("trunkline: left is down", "warning")
    assert first == "1 access domain affected: all clients now get 192.0.2.2"
    assert (when[:9], when[-9:], link) == ("Warning, ", "UTC+08:00", "https://gtm.example.com/addresses/left")
