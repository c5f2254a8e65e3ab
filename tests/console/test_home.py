"""What Home shows at first sight: the problems that are not folded, the bars of a name, and the recent changes."""

from __future__ import annotations

import re
from collections import Counter

import pytest

from trunkline.console.i18n import CHINESE, Translator
from trunkline.console.incidents.busiest_names import PERIOD, name_markup
from trunkline.console.pages.home import ACTIONS, describe_changes
from trunkline.console.parts.formatting import percent_failed
from trunkline.console.problem_panel import unfolded_problems
from trunkline.console.readers import BusyName
from trunkline.reasons.reason import text
from trunkline.results import problem_kinds as kinds
from trunkline.results.documents import RecordedChange
from trunkline.results.incidents import Bounds, LineAvailability, NameAvailability
from trunkline.results.problems import ProblemList


@pytest.mark.parametrize(("worst", "drains"), [(kinds.OVERLOAD, ["drain:moved"]), (kinds.FAILING_SERVER, [])])
def test_a_drain_that_moved_users_stays_visible_during_an_overload(worst: kinds.Kind, drains: list[str]) -> None:
    problems = (
        worst.problem("busy", text("")),
        *(kinds.SPARE.problem(f"spare-{number}", text("")) for number in range(8)),
        kinds.DRAIN.problem("moved", text(""), access_domains=1),
        kinds.DRAIN.problem("unused", text("")),
    )
    listed = ProblemList(len(problems), problems, Counter(problem.kind for problem in problems))
    assert [problem.id for problem in unfolded_problems(listed)[6:]] == drains


@pytest.mark.parametrize(
    ("language", "sentence"),
    [
        ("en", "created Pool A, Pool B; deleted Pool D; changed Contact ops; drained a; ended the override of b"),
        ("zh", "新建了地址池 A，地址池 B；删除了地址池 D；修改了联系人 ops；摘除了 a；解除了 b 的强制状态"),
    ],
)
def test_recent_changes_say_what_was_done(language: str, sentence: str) -> None:
    changes = [
        RecordedChange(kind="pool", key="A", before=None, after={}),
        RecordedChange(kind="pool", key="D", before={}, after=None),
        RecordedChange(kind="pool", key="B", before=None, after={}),
        RecordedChange(kind="contact_group", key="ops", before={}, after={}),
        RecordedChange(kind="override", key="a", before=None, after={"state": "drain"}),
        RecordedChange(kind="override", key="b", before={"state": "drain"}, after=None),
    ]
    assert describe_changes(Translator(language), changes) == sentence


@pytest.mark.translation
def test_the_actions_of_changes_are_translated() -> None:
    assert set(ACTIONS.values()) <= set(CHINESE)


def test_a_bar_shows_unknown_time_as_unknown_and_joins_close_interruptions() -> None:
    third = PERIOD / 3
    line = LineAvailability(
        "mobile",
        seconds=Bounds(20, 40),
        percent=Bounds(99.9, 99.99),
        unknown_seconds=70,
        interrupted=(Bounds(2 * third, 2 * third + 20), Bounds(2 * third + 60, 2 * third + 80)),
        unknown=(Bounds(2.4 * third, 2.4 * third + 70),),
    )
    availability = NameAvailability("<b>.example.com", third, PERIOD, 70, 2, (line,))
    markup = name_markup(Translator(), BusyName("a.example.com/A", 5.0, availability))
    bars = re.findall(r'class="(gap|certain)" style="left:min\((\d+)', markup)
    assert bars == [("gap", "0"), ("gap", "80"), ("certain", "66")]
    assert "Without service: 40 s; Unknown: 70 s" in markup
    assert "<b>" not in markup


@pytest.mark.parametrize(
    ("share", "shown"), [(0, "0 %"), (0.001, "1 %"), (0.45, "45 %"), (0.999, "99 %"), (1, "100 %")]
)
def test_a_share_of_failed_checks_is_not_rounded_to_none_or_all(share: float, shown: str) -> None:
    assert percent_failed(Translator(), share) == f"{shown} failed"
