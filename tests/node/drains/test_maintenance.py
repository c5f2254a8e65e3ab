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
from trunkline.documents.silence import Silence
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio

DAY = 86_400


def planned(starts: float, ends: float) -> Maintenance:
    return Maintenance.model_validate({"name": "left", "reason": "disks", "starts": starts, "ends": ends})


@pytest.mark.timers
async def test_maintenance_drains_from_its_start_to_its_end(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        starts = time.time() + 0.5
        await harness.put(planned(starts, starts + 3600))
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        drain = harness.node.stored.overrides["left"]
        assert (drain.state, drain.expires) == ("drain", pytest.approx(starts + 3600, abs=0.01))
        assert drain.since >= starts - 0.01
        assert not harness.node.stored.maintenance


def nightly(starts: float) -> Maintenance:
    """A series whose first occurrence was ten days before `starts`."""
    first = round(starts) - 10 * DAY
    times = {"starts": first, "ends": first + 3600, "repeat": "daily", "time_zone": "UTC"}
    return Maintenance.model_validate({"name": "left", "reason": "backup", **times})


async def test_an_ended_occurrence_stays_ended_and_the_series_continues(tmp_path: Path) -> None:
    starts = round(time.time()) - 60
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        await put(node, nightly(starts), by=ANN, why="")
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        assert node.stored.overrides["left"].expires == starts + 3600
        await undo(node, node.stored.revisions["override", "left"])
        applied_again = await put(node, nightly(starts), by=ANN, why="")
        assert applied_again.documents == ()
        assert not node.stored.overrides
        assert node.stored.maintenance["left"].upcoming == (starts + DAY, starts + DAY + 3600)


@pytest.mark.parametrize(("late_by", "is_drained"), [(60, True), (7200, False)])
async def test_a_node_that_was_down_for_days_runs_only_the_present_occurrence(
    tmp_path: Path, late_by: int, is_drained: bool
) -> None:
    starts = round(time.time()) - late_by
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        await node.storage.documents.write_unchecked([edit_of(nightly(starts))], "as stored ten days ago")
        await wait_until(lambda: any(planned.next_start for planned in node.stored.maintenance.values()))
        assert node.stored.maintenance["left"].upcoming.starts == starts + DAY
        assert bool(node.stored.overrides) == is_drained


@pytest.mark.slow
async def test_a_silence_changes_no_answer_and_ends_with_an_alert(tmp_path: Path) -> None:
    async with Webhook().serving() as hook, healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        group = ContactGroup(name="ops", channels=(Channel(url=hook.url),))
        await harness.put(group, Settings(alert_groups=("ops",)))
        await put(node, Silence(name="left", reason="bad disk", expires=time.time() + 3600), by=ANN, why="")
        assert harness.query("one.example.com") == {"192.0.2.1"}
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        assert "by ann: bad disk" in node.published.availability.addresses["left"].because
        await harness.put(Silence(name="left", reason="bad disk", expires=time.time() + 1.5))
        await wait_until(hook.got.qsize)
        assert not node.stored.silences
    posted = hook.got.get_nowait()
    assert posted["title"] == "trunkline: one.example.com: all users are moved (left is down)"
    assert "silenced" not in posted["message"]


async def test_a_silence_does_not_hide_a_failing_server_that_users_get(tmp_path: Path) -> None:
    async with Webhook().serving() as hook, healthy(NodeHarness(tmp_path)) as harness:
        group = ContactGroup(name="ops", channels=(Channel(url=hook.url),))
        silence = Silence(name="left", reason="known", expires=time.time() + 3600)
        forced_up = Override(name="left", state="up", reason="the monitor is wrong")
        await harness.put(group, Settings(alert_groups=("ops",)), silence, forced_up)
        await wait_until(lambda: "forced up" in harness.node.published.availability.addresses["left"].because)
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(hook.got.qsize)
        assert harness.query("one.example.com") == {"192.0.2.1"}
    assert hook.got.get_nowait()["type"] == "failure"


async def test_undo_of_its_start_ends_maintenance(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        await put(node, planned(time.time() - 1, time.time() + 3600), by=ANN, why="")
        await wait_until(lambda: node.stored.overrides)
        started = node.stored.revisions["override", "left"]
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
    cause, effect, *_, when, link = posted["message"].splitlines()
    assert (posted["title"], posted["type"]) == (
        "trunkline: one.example.com: all users are moved (left is down)",
        "warning",
    )
    assert (cause, effect) == ("Cause: refused", "1 name affected: all clients now get right")
    assert (when[:9], when[-9:]) == ("Warning, ", "UTC+08:00")
    assert link == f"https://gtm.example.com/incidents/{posted['alerts'][0]['incident']}"
