"""Access domains whose answers change in the same way are one row in the terminal; `--all` and `--json` list each."""

import json
from collections.abc import Callable
from pathlib import Path
from typing import Any, cast

import pytest
from rich.console import Console

from tests.cli.conftest import Run
from tests.support.given import domain
from trunkline.cli.change_output import brief_warnings, render_moves
from trunkline.cli.commands.apply import render_plan
from trunkline.cli.commands.log import answers
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.errors import Problem
from trunkline.reasons.reason import text
from trunkline.results.answers import AnswerChange
from trunkline.results.documents import ChangeKind, DocumentChange, Plan
from trunkline.results.logs import LoggedSwitch

OTHERS = 2


@pytest.fixture
def three(gtm: Client) -> None:
    """Three access domains with the same settings."""
    body = gtm.get("access_domain", "gtm.example.com/A").body
    gtm.apply([domain(**{**body, "name": f"n{number}.example.com"}) for number in range(OTHERS)])


@pytest.mark.usefixtures("tutorial", "three")
def test_a_plan_and_a_simulation_have_one_row_for_a_server(run: Run, tmp_path: Path) -> None:
    (tmp_path / "drain.yaml").write_text("overrides: [{name: server-unicom, state: drain, reason: disks}]")
    planned = run("plan", "drain.yaml").stdout
    assert "gtm.example.com/A and 2 more" in planned
    assert "3 steered answers would change" in planned
    assert "n1.example.com/A" not in planned
    assert "n1.example.com/A" in run("plan", "drain.yaml", "--all").stdout
    assert len(json.loads(run("plan", "drain.yaml", "--json").stdout)["answers"]) == 3


def test_a_plan_lists_answers_that_follow_the_next_checks_apart(capsys: pytest.CaptureFixture[str]) -> None:
    now, later = (
        AnswerChange(f"{name}/A", "unicom", ("192.0.2.1",), (after,), "a test", text("a test"))
        for name, after in (("one", "192.0.2.2"), ("two", "192.0.2.3"))
    )
    edited = DocumentChange("address", "left", ChangeKind.CHANGED, ("endpoint",))
    for line in render_plan(Plan(7, (edited,), (now,), answers_when_up=(later,))):
        Console(width=150, markup=False).print(line)
    at_once, _, after_checks = capsys.readouterr().out.partition("If the next checks of the changed servers succeed:")
    assert ("192.0.2.2" in at_once, "192.0.2.3" in after_checks) == (True, True)
    assert "1 steered answer would change at once, 1 after the next checks" in after_checks


@pytest.mark.parametrize("render", [render_plan, render_moves])
def test_a_plan_lists_answers_that_wait_for_a_rollout_apart(capsys: pytest.CaptureFixture[str], render) -> None:
    now, later = (
        AnswerChange("one/A", "any", ("192.0.2.1",), (after,), "a test", text("a test"))
        for after in ("192.0.2.2", "192.0.2.3")
    )
    drain = DocumentChange("override", "left", ChangeKind.CREATED, ())
    for line in render(Plan(7, (drain,), (now,), answers_after_rollout=(later,))):
        Console(width=150, markup=False).print(line)
    at_once, _, afterwards = capsys.readouterr().out.partition("When the staged rollout continues:")
    assert ("192.0.2.2" in at_once, "192.0.2.3" in at_once, "192.0.2.3" in afterwards) == (True, False, True)
    assert ("1 steered answer would change at once, 1 when the rollout" in afterwards) == (render is render_plan)
    assert ("NOW" in at_once, "NOW" in afterwards) == (render is render_plan, False)
    assert "without this change" in afterwards.lower()


def test_a_drain_has_its_warnings_before_what_follows_the_rollout(capsys: pytest.CaptureFixture[str]) -> None:
    later = AnswerChange("one/A", "any", ("192.0.2.1",), ("192.0.2.3",), "a test", text("a test"))
    warning = Problem("", "", text("nothing is available"))
    plan = Plan(7, (), (), (warning,), servers={"192.0.2.3": "new"}, answers_after_rollout=(later,))
    for line in render_moves(plan):
        Console(width=150, markup=False).print(line)
    at_once, _, afterwards = capsys.readouterr().out.partition("When the staged rollout continues:")
    assert "nothing is available" in at_once
    assert "→ new for " in afterwards


class Log:
    """2,500 changes: those of one server at 1,200 access domains, twice, and a hundred others before."""

    def __init__(self) -> None:
        self.requests = 0
        self.json_of = json_of

    def log(
        self, shape: type[LoggedSwitch], *, limit: int, before: int | None = None, **filters: Any
    ) -> list[LoggedSwitch]:
        self.requests += 1
        end = before or 2501
        return [entry(number) for number in range(end - 1, max(0, end - 1 - limit), -1)]


def entry(number: int) -> LoggedSwitch:
    moment = 0 if number <= 100 else 100 if number <= 1300 else 200
    after = f"192.0.2.{number}" if moment == 0 else "192.0.2.200"
    key = "access_domain", f"n{number}/A"
    return LoggedSwitch(number, 1e9 + moment, *key, "unicom", ("192.0.2.1",), (after,), "refused", text("refused"))


def json_of(row: LoggedSwitch) -> dict[str, Any]:
    return {"number": row.number, "key": row.key}


@pytest.fixture
def log_answers(capsys: pytest.CaptureFixture[str]) -> Callable[..., str]:
    def run_command(log: Log, *, as_json: bool = False, **options: Any) -> str:
        answers(Session(cast(Client, log), Console(width=150, markup=False), as_json), **options)
        return capsys.readouterr().out

    return run_command


def test_the_log_has_one_row_for_each_cause_and_reads_no_more_than_needed(log_answers: Callable[..., str]) -> None:
    log = Log()
    lines = log_answers(log, limit=2).splitlines()
    assert [("and 1,199 more" in line, "192.0.2.200" in line) for line in lines[1:]] == [(True, True)] * 2
    assert log.requests == 3
    assert len(log_answers(Log(), limit=40).splitlines()) == 41


def test_each_entry_is_listed_on_request(log_answers: Callable[..., str]) -> None:
    listed = log_answers(Log(), limit=5, list_all=True).splitlines()[1:]
    assert [line.split()[2] for line in listed] == [f"n{number}/A" for number in range(2500, 2495, -1)]
    assert json.loads(log_answers(Log(), limit=3, as_json=True)) == [
        json_of(entry(number)) for number in (2500, 2499, 2498)
    ]


def test_warnings_in_plain_text_are_left_out_only_if_they_repeat_another():
    sentences = ["too slow", "too slow", "too slow", "too far", "too small"]
    warnings = [Problem(f"pool p{number}", "", text(sentence)) for number, sentence in enumerate(sentences)]
    assert [line.plain.strip() for line in brief_warnings(warnings)] == [
        "warning: pool p0: too slow",
        "… and 2 more warnings of this kind",
        "warning: pool p3: too far",
        "warning: pool p4: too small",
    ]
