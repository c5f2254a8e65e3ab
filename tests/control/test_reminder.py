"""When the weekly reminder is sent. tests/simulation/test_years.py shows what it lists."""

import sys
import time
from collections.abc import AsyncIterator
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.alerts.sent_alerts import group
from tests.stories.one_name import DOCUMENTS
from tests.stories.programs import running_program
from tests.support.in_process_node import NodeHarness, healthy
from tests.support.local_servers import Webhook
from tests.support.waiting import eventually
from trunkline.control.reminder import Reminder
from trunkline.documents.accepted_gap import AcceptedGap
from trunkline.documents.pool import Override
from trunkline.documents.settings import Settings
from trunkline.node.loops.loop import Now
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import text
from trunkline.results.problem_types import DISK_FILLING

pytestmark = pytest.mark.anyio

NO_BACKUPS = AcceptedGap(name="no_backup", gap="no_backup", why="snapshots", by="ann", at=0.0)


@pytest.fixture
async def harness(tmp_path: Path) -> AsyncIterator[NodeHarness]:
    """A node that has never made a backup."""
    async with healthy(NodeHarness(tmp_path)) as running:
        yield running


async def days_with_reminder(harness: NodeHarness, days: range, **alerts: Any) -> list[int]:
    """Starts the loop, and lets it take three steps on each of these days from now."""
    await harness.put(Settings.model_validate({"alerts": {"time_zone": "UTC", **alerts}}))
    reminder = Reminder(harness.node, tuple)
    started = time.monotonic()
    noon = (time.time() // DAY + 1.5) * DAY
    reminded = []
    for day in days:
        harness.node.alerting.reporter.remind = lambda message, day=day, **_: reminded.append(day)
        for seconds in (0, 5, 10):
            await reminder.step(Now(noon + day * DAY + seconds, started + (day - days[0]) * DAY + seconds))
    return reminded


async def test_a_start_causes_no_reminder_and_does_not_shorten_the_week(harness: NodeHarness) -> None:
    assert await days_with_reminder(harness, range(10)) == [1, 8]
    assert await days_with_reminder(harness, range(10, 20)) == [15]


async def test_a_clock_that_was_years_ahead_does_not_stop_reminders(harness: NodeHarness) -> None:
    assert await days_with_reminder(harness, range(1000, 1002)) == [1001]
    assert await days_with_reminder(harness, range(3)) == [1]


async def test_the_reminder_can_be_turned_off(harness: NodeHarness) -> None:
    assert await days_with_reminder(harness, range(3), reminder="never") == []


@pytest.mark.parametrize(("ends_after", "days"), [(None, [1]), (30 * DAY, [])])
async def test_accepted_gaps_and_drains_with_an_end_are_left_out(
    harness: NodeHarness, ends_after: float | None, days: list[int]
) -> None:
    expires = ends_after and time.time() + ends_after
    await harness.put(NO_BACKUPS, Override(name="left", state="drain", reason="disks", since=1.0, expires=expires))
    assert await days_with_reminder(harness, range(3)) == days


async def test_always_sends_a_message_although_all_is_well(harness: NodeHarness) -> None:
    async with Webhook().serving() as webhook:
        settings = Settings.model_validate({"alert_groups": ["ops"], "alerts": {"reminder": "always"}})
        await harness.put(NO_BACKUPS, group(webhook.url), settings)
        reminder = Reminder(harness.node, tuple)
        for _ in range(2):
            await reminder.step(Now(time.time(), time.monotonic() + DAY))
        message = await webhook.got.get()
    assert message["title"] == "trunkline: weekly reminder: all is well"
    assert (message["type"], message["alerts"]) == ("info", [])
    assert "Resolved" not in message["message"]


async def test_all_is_not_well_during_a_new_problem(harness: NodeHarness) -> None:
    await harness.put(NO_BACKUPS, Settings.model_validate({"alerts": {"reminder": "always"}}))
    harness.node.problems.report(DISK_FILLING, text("the disk is nearly full"))
    bodies = []
    harness.node.alerting.reporter.remind = lambda message, **_: bodies.append(str(message.body))
    reminder = Reminder(harness.node, tuple)
    for _ in range(2):
        await reminder.step(Now(time.time(), time.monotonic() + DAY))
    assert "the disk is nearly full" in bodies[0]


@pytest.mark.slow
def test_serve_sends_the_reminder(tmp_path: Path) -> None:
    documents = tmp_path / "gtm.yaml"
    documents.write_text(yaml.safe_dump(DOCUMENTS))
    with running_program(tmp_path / "state") as node:
        eventually(node.is_ready)
        assert node.run("apply", str(documents)).returncode == 0
    program = tmp_path / "settled.py"
    program.write_text(
        "from trunkline.__main__ import main\n"
        "from trunkline.control import reminder\n"
        "reminder.SETTLING_TIME = 0\n"
        "step = reminder.Reminder.step\n"
        "async def step_with_documents(self, now):\n"
        "    return await step(self, now) if self._node.stored.zones else reminder.Outcome()\n"
        "reminder.Reminder.step = step_with_documents\n"
        "main()\n"
    )
    with running_program(tmp_path / "state", command=[sys.executable, str(program)]) as node:
        eventually(lambda: "weekly reminder: 1 thing needs attention" in node.run("log", "alerts").stdout)
