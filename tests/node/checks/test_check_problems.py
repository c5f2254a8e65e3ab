"""Problems that keep a node from checking: reported only if they affect all checks, once, and until they end."""

import pytest

from trunkline.checks.local_cause import LocalCause
from trunkline.checks.scheduler import CheckScheduler
from trunkline.health.observation import Task
from trunkline.node.loops.check_problems import CLEAR_DELAY, REPORT_DELAY, CheckProblems, affected
from trunkline.node.loops.loop import Now
from trunkline.node.problems import NodeProblem, Problems

WEB = {name: Task(name, "web", 80) for name in ("one", "two", "three")}
PING = Task("one", "ping", None)
ENDPOINTS = {task: f"{name}.example.com" for name, task in WEB.items()} | {PING: "one.example.com"}
ONE, TWO, THREE = WEB.values()

AFFECTED = {
    "nothing": ({}, (), {}),
    "an address with two monitors counts once": ({ONE: "local_ports", PING: "local_ports"}, (), {"local_ports": 1}),
    "a cause that concerns one server": ({ONE: ""}, (), {}),
    "no route to some": ({ONE: "no_route", TWO: "no_route"}, (), {}),
    "no route to any": (dict.fromkeys(ENDPOINTS, "no_route"), (), {"network": 3}),
    "a silent reference address": ({ONE: "network", TWO: "no_route"}, (), {"network": 2}),
    "names without an answer": ({}, ["two.example.com", "www.example.com"], {"resolver": 1}),
    "names that nobody checks": ({}, ["www.example.com"], {}),
    "names that cannot be looked up without a port": ({ONE: "local_ports"}, ["two.example.com"], {"local_ports": 1}),
}


@pytest.mark.parametrize(("unable", "unanswered", "expected"), AFFECTED.values(), ids=AFFECTED)
def test_which_failures_affect_the_whole_node(
    unable: dict[Task, str], unanswered: list[str], expected: dict[LocalCause, int]
) -> None:
    assert affected(unable, ENDPOINTS, unanswered) == expected


class Checks(CheckScheduler):
    """A scheduler whose check states a test sets."""

    def __init__(self) -> None:
        self.now: dict[Task, str] = {}

    unable = property(lambda self: self.now)  # type: ignore[assignment]
    endpoints = property(lambda self: ENDPOINTS)  # type: ignore[assignment]


@pytest.mark.anyio
async def test_repeated_shortage_is_one_problem() -> None:
    changes: list[tuple[str, bool]] = []

    def note(problem: NodeProblem, exists: bool) -> None:
        changes.append((problem.code, exists))

    checks = Checks()
    problems = Problems(note)
    watched = CheckProblems(checks, tuple)
    for second in range(60):
        checks.now = (
            {ONE: "file_descriptors"} if second == 3 or (10 <= second < 40 and second % int(CLEAR_DELAY)) else {}
        )
        problems.replace(watched.name, (await watched.step(Now(0.0, second))).findings)
        assert bool(problems.present) == (11 + REPORT_DELAY <= second < 39 + CLEAR_DELAY)
    assert changes == [("file_descriptors", True), ("file_descriptors", False)]


@pytest.mark.anyio
async def test_problem_text_names_cause_remedy_and_what_still_works() -> None:
    checks = Checks()
    problems = Problems()
    watched = CheckProblems(checks, tuple)
    checks.now = {ONE: "file_descriptors", TWO: "file_descriptors"}
    problems.replace(watched.name, (await watched.step(Now(0.0, 0))).findings)
    problems.replace(watched.name, (await watched.step(Now(0.0, REPORT_DELAY))).findings)
    (problem,) = problems.present
    assert problem.message == (
        "health checks cannot run: this process has no free file descriptor: raise its limit (ulimit -n); "
        "addresses affected: 2; answers continue with the last verdicts"
    )
