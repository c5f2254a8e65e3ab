"""Alerts teams of the problems that concern their servers and names.

A node has one problem of each type, such as one overload of all full servers. For each team it begins and ends with
that team's own objects. So a problem that one team tolerates neither hides nor repeats the alerts of another.
"""

import asyncio
from collections.abc import Callable, Collection, Sequence
from dataclasses import dataclass, field, replace

from trunkline.alerts.node_alerts import TeamNews
from trunkline.alerts.recipients import Concern, concerns_of
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import Event
from trunkline.node.alerting.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.problems import NodeProblem

TeamProblem = tuple[str, str]
"""The code of a problem, and a team that it concerns."""


@dataclass
class _Told:
    """What a team knows of a problem."""

    problem: NodeProblem
    objects: set[Key] = field(default_factory=set)
    groups: set[str] = field(default_factory=set)
    spread_at: float | None = None
    """The monotonic time since which the problem has objects that the team does not know of."""


class TeamAlerts(Loop):
    """Calls `alert` when a problem has reached objects of a team and lasted, and when it has left them all."""

    name = "team_alerts"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self,
        problems: Callable[[], Sequence[NodeProblem]],
        config: Callable[[], Config],
        alert: Callable[[NodeProblem, TeamNews], None],
    ) -> None:
        super().__init__()
        self._problems = problems
        self._config = config
        self._alert = alert
        self._told: dict[TeamProblem, _Told] = {}

    async def step(self, now: Now) -> Outcome:
        """Compares the present problems with what each team has been told."""
        config = self._config()
        present = self._problems() if config.teams else ()
        problems = {problem.code: problem for problem in present if problem.objects}
        concerns = await asyncio.to_thread(_concerns, problems.values(), config) if problems else {}
        for (code, team), concern in concerns.items():
            if problems[code].type.has_alert:
                self._note(problems[code], team, concern, now.monotonic)
        for code, team in sorted(self._told.keys() - concerns.keys()):
            told = self._told.pop((code, team))
            if told.objects:
                news = TeamNews(Event.NODE_RECOVERED, team, told.objects, told.groups, continues=code in problems)
                self._alert(replace(problems.get(code, told.problem), type=told.problem.type), news)
        return Outcome()

    def _note(self, problem: NodeProblem, team: str, concern: Concern, now: float) -> None:
        told = self._told.get((problem.code, team))
        if told is None:
            told = _Told(problem, concern.objects, concern.groups) if problem.is_resumed else _Told(problem)
            self._told[problem.code, team] = told
        told.problem = problem
        if concern.objects <= told.objects and concern.groups <= told.groups:
            told.spread_at = None
            return
        if told.spread_at is None:
            told.spread_at = now
        own_delay = problem.type.alert_delay
        if now - told.spread_at < (PROBLEM_DELAY if own_delay is None else own_delay):
            return
        self._alert(problem, TeamNews(Event.NODE_PROBLEM, team, concern.objects, concern.groups))
        self._told[problem.code, team] = _Told(problem, told.objects | concern.objects, told.groups | concern.groups)


def _concerns(problems: Collection[NodeProblem], config: Config) -> dict[TeamProblem, Concern]:
    return {
        (problem.code, team): concern
        for problem in problems
        for team, concern in sorted(concerns_of(problem.objects, config).items())
    }
