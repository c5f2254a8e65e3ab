"""What Home shows at first sight: the problems that are not folded, the strip of a server, and the recent changes."""

from __future__ import annotations

import re
from collections import Counter

import pytest

from tests.support import given
from trunkline.console.i18n import CHINESE, Translator
from trunkline.console.pages.home import ACTIONS, describe_changes
from trunkline.console.parts.formatting import percent_failed
from trunkline.console.parts.state import BY_WORD
from trunkline.console.problem_panel import by_card, is_lost_site, unfolded_problems
from trunkline.console.servers.board import row_markup
from trunkline.node.problem_list import ProblemLister, ProblemSources
from trunkline.reasons.reason import text
from trunkline.results import problem_kinds as kinds
from trunkline.results.documents import RecordedChange
from trunkline.results.problems import ProblemList
from trunkline.results.servers import STATE_WORDS, ServerRow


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


def test_a_strip_ends_with_the_present_state_and_rounds_no_outage_away() -> None:
    markup = row_markup(Translator(), ServerRow("<b>", "a", 1, "no page", (), None, (None, 0, 0.9, 1), 0.99999))
    assert re.findall(r"bar-(\w+)", markup) == ["none", "down", "partly", "ok", "down"]
    assert "99.99 %" in markup
    assert "<b>" not in markup


def test_the_console_has_the_words_of_commands_for_all_states_of_servers() -> None:
    assert BY_WORD.keys() >= set(STATE_WORDS)


def test_a_problem_keeps_its_card_when_its_id_changes() -> None:
    before = by_card([kinds.SPARE.problem("b", text(""), addresses=["b", "c"])], {})
    grown = kinds.FAILOVER.problem("a", text(""), addresses=["a", "b"])
    split_off = kinds.DRAIN.problem("c", text(""), addresses=["c"])
    after = by_card([grown, split_off], before)
    assert [after[key] for key in before] == [grown]
    assert [*after.values()] == [grown, split_off]


@pytest.mark.parametrize(
    ("share", "shown"), [(0, "0 %"), (0.001, "1 %"), (0.45, "45 %"), (0.999, "99 %"), (1, "100 %")]
)
def test_a_share_of_failed_checks_is_not_rounded_to_none_or_all(share: float, shown: str) -> None:
    assert percent_failed(Translator(), share) == f"{shown} failed"


@pytest.mark.parametrize(("down", "is_lost"), [("a", False), ("ab", False), ("abc", True)])
def test_the_buttons_of_a_card_are_for_a_site_only_if_all_of_it_is_down(down: str, is_lost: bool) -> None:
    pools = given.pool("p", "abc", site="Paris"), given.pool("t", "d", site="Tokyo")
    domain = given.domain(pools=["p", "t"], policy="proximity")
    config = given.config(given.monitor(), given.addresses(*"abcd", monitors=["web"]), pools, domain)
    (problem,) = ProblemLister().list(ProblemSources(given.state(config, down), config, None, (), (), {})).problems
    assert is_lost_site(problem) == is_lost
