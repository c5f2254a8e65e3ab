"""The weekly reminder: the problems of `status` that last, and the gaps of `doctor` that come with time."""

import asyncio
import time
from collections.abc import Callable, Sequence
from datetime import date, datetime, timedelta
from pathlib import Path

from trunkline.control.doctor import table_layers
from trunkline.control.problems import ProblemReader
from trunkline.documents.config import Config
from trunkline.health.events import AlertReasons
from trunkline.impact.gaps.installation import Installation
from trunkline.impact.gaps.rules import examine
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.node import Node
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import Reason
from trunkline.results import problem_kinds as kinds
from trunkline.results.doctor import Gap
from trunkline.results.nodes import Member
from trunkline.results.problems import ListedProblem
from trunkline.runtime.disk import write_whole
from trunkline.runtime.logs import log

LAST_REMINDER = "last-reminder"
"""The file in the state folder that has the date of the last reminder."""

RULES_OF_AGE = ("token_expires", "certificate_expires", "monitor_certificate_expires", "no_backup", "old_line_table")
"""The rules of `doctor` whose gaps appear although nothing was changed."""

TIME_OF_DAY = timedelta(hours=10)
"""When reminders are sent, in the time zone of alerts. They should wake nobody."""

DAYS_BETWEEN = 7

SETTLING_TIME = 3600.0
"""Seconds after its start in which a node sends no reminder, because it may not know the other nodes' state yet."""

PAUSE = 60.0
"""If steps are more seconds apart, the process was paused, and the other nodes seem to be lost until the next step."""

MAX_LISTED = 15
"""The number of problems, and of gaps, that a reminder lists."""

MAX_EXAMINED = 10_000
"""The number of problems among which lasting ones are searched."""


class Reminder(Loop):
    """Looks once a day, unless the last reminder is less than a week old. `members` returns the status of all nodes.

    All nodes do so at the same time, and one of them sends the message, as with any problem that they share.
    """

    name = "reminder"
    interval = 5.0

    def __init__(self, node: Node, members: Callable[[], Sequence[Member]]) -> None:
        super().__init__()
        self._node = node
        self._members = members
        self._started = time.monotonic()
        self._last_step = self._started
        self._file = node.state_folder / LAST_REMINDER
        self._reminded = _read_date(self._file)
        self._examined = date.min

    async def step(self, now: Now) -> Outcome:
        was_paused = now.monotonic - self._last_step > PAUSE
        self._last_step = now.monotonic
        if was_paused:
            return Outcome()
        settings = self._node.stored.settings.alerts
        today = (datetime.fromtimestamp(now.wall, settings.zone) - TIME_OF_DAY).date()
        is_settled = now.monotonic - self._started >= SETTLING_TIME
        is_due = abs((today - self._reminded).days) >= DAYS_BETWEEN  # a wrong clock may have left a future date
        if today != self._examined and is_settled and is_due and settings.reminder != "never":
            await self._remind(today, now.wall, also_if_well=settings.reminder == "always")
        self._examined = today
        return Outcome()

    async def _remind(self, today: date, now: float, *, also_if_well: bool) -> None:
        node = self._node
        listed = await ProblemReader().problems(node, MAX_EXAMINED)
        problems = [problem for problem in listed.problems if _lasts(problem, node.stored, now)]
        layers = table_layers(node.table.sources, now)
        folder = str(node.state_folder)
        installation = Installation(node.stored, now, node.place, folder, self._members(), layers=layers)
        checkup = await asyncio.to_thread(examine, installation, RULES_OF_AGE)
        if not (problems or checkup.gaps):
            if not also_if_well:
                return
            problems = [problem for problem in listed.problems if problem.severity != "planned"]
        is_well = not (problems or checkup.gaps)
        message = _all_is_well() if is_well else _message_about(problems, checkup.gaps)
        node.alerting.reporter.remind(
            message, is_well=is_well, is_critical=any(problem.severity == "critical" for problem in problems)
        )
        self._reminded = today
        try:
            await asyncio.to_thread(write_whole, self._file, today.isoformat().encode())
        except OSError as error:
            log.warning(f"{LAST_REMINDER} cannot be saved, so a restart may cause an early reminder: {error}")


def _lasts(problem: ListedProblem, config: Config, now: float) -> bool:
    """Whether a problem is at least a day old, and will not end by itself."""
    if problem.since is not None and now - problem.since < DAY:
        return False
    if problem.kind != kinds.DRAIN.name:
        return problem.severity != "planned"
    overrides = map(config.overrides.get, problem.addresses)
    return any(override is None or override.expires is None for override in overrides)


def _all_is_well() -> AlertReasons:
    return AlertReasons(Reason("reminder_title_well"), Reason("reminder_well"))


def _message_about(problems: Sequence[ListedProblem], gaps: Sequence[Gap]) -> AlertReasons:
    lines = [Reason("reminder_of_problem", cause=row.summary_reason, at=row.since) for row in problems[:MAX_LISTED]]
    if unlisted := problems[MAX_LISTED:]:
        lines.append(Reason("reminder_more_problems", count=len(unlisted)))
    for gap in gaps[:MAX_LISTED]:
        lines.append(Reason("reminder_of_gap", cause=gap.summary_reason, effect=gap.consequence_reason))
    if gaps:
        lines.append(Reason("reminder_see_doctor", more=len(gaps[MAX_LISTED:]) or None))
    title = Reason("reminder_title", count=len(problems) + len(gaps))
    return AlertReasons(title, Reason("message", sentences=tuple(lines)))


def _read_date(path: Path) -> date:
    """The saved date; the earliest possible one if the file is missing or damaged."""
    try:
        return date.fromisoformat(path.read_text())
    except OSError, ValueError:
        return date.min
