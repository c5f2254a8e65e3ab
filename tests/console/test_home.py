"""What Home shows at first sight: the problems that are not folded, the strip of a server, and the recent changes."""

import re
from collections import Counter

import pytest

from tests.support import given
from trunkline.console.i18n import CHINESE, Translator
from trunkline.console.incidents.timelines import Axis, _bars
from trunkline.console.pages.home import ACTIONS, describe_changes
from trunkline.console.parts.formatting import percent_failed
from trunkline.console.parts.state import BY_WORD
from trunkline.console.problem_panel import by_card, is_lost_site, unfolded_problems
from trunkline.console.problem_title import titled_failure, titled_summary
from trunkline.console.servers.board import row_markup, up_text
from trunkline.node.status.problem_list import ProblemLister, ProblemSources
from trunkline.reasons.reason import Reason, several, text
from trunkline.reasons.titles import TitleTable
from trunkline.results import problem_kinds as kinds
from trunkline.results.documents import ChangeGroup, ChangeKind, RecordedChange
from trunkline.results.incidents import Bounds, Period, Timeline
from trunkline.results.problems import ProblemList
from trunkline.results.servers import STATE_WORDS, ServerGroups, ServerRow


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
        ("en", "created pool A, pool B; deleted pool D; changed contact ops; drained a; ended the override of b"),
        ("zh", "新建：地址池 A，地址池 B；删除：地址池 D；修改：联系人 ops；摘除：a；解除强制状态：b"),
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


@pytest.mark.parametrize(
    ("left_out", "sentence"),
    [
        (9, "created monitor web, 8 pools; deleted 2 addresses"),
        (10, "created monitor web, 8 pools; deleted 2 addresses …"),
    ],
)
def test_a_large_write_is_counted(left_out: int, sentence: str) -> None:
    changes = [RecordedChange("monitor", "web", None, {}), RecordedChange("pool", "A", None, {})]
    groups = [ChangeGroup("pool", ChangeKind.CREATED, 8), ChangeGroup("address", ChangeKind.DELETED, 2)]
    assert describe_changes(Translator(), changes, groups, left_out) == sentence


def test_a_drain_names_each_machine_once() -> None:
    titles = TitleTable({"a": "hk-1 (a)", "b": "hk-1 (b)", "c": "bj-1"}, {"a": "hk-1", "b": "hk-1"})
    changes = [RecordedChange("override", name, None, {"state": "drain"}) for name in "abc"]
    assert describe_changes(Translator(titles=lambda: titles), changes) == "drained hk-1 (2 addresses), bj-1"


@pytest.mark.translation
def test_the_actions_of_changes_are_translated() -> None:
    assert set(ACTIONS.values()) <= set(CHINESE)


def test_a_strip_ends_with_the_present_state_and_rounds_no_outage_away() -> None:
    markup = row_markup(Translator(), ServerRow("<b>", "a", 1, "no page", (), None, (None, 0, 0.9, 1), 0.99999))
    assert re.findall(r"bar-(\w+)", markup) == ["none", "down", "partly", "ok", "down"]
    assert "99.99 %" in markup
    assert "<b>" not in markup


def test_a_new_server_is_grey_until_it_is_checked_and_has_no_percentage_or_red_bar() -> None:
    markup = row_markup(Translator(), ServerRow("a", "a", 1, "up", (), None, (None, 0.1), None, awaits_check=True))
    assert re.findall(r"bar-(\w+)", markup) == ["none", "partly", "unknown"]
    assert "Checking" in markup
    assert "%" not in markup


@pytest.mark.parametrize(
    ("states", "shown"),
    [
        ({"up": 2, "down": 1, "not monitored": 1}, "2 of 3 up"),
        ({"degraded": 4}, ""),
        ({"no page": 3, "up": 1}, ""),
        ({"not monitored": 1}, ""),
    ],
)
def test_servers_are_not_counted_as_out_because_one_name_fails(states: dict[str, int], shown: str) -> None:
    assert up_text(Translator(), ServerGroups((), states)) == shown


@pytest.mark.parametrize(
    ("reason", "shown"),
    [
        (Reason("gap_one_name_server"), "This node is the only name server"),
        (Reason("name_is_down", name="www.example.com"), "www.example.com is down"),
        (Reason("servers_down", servers=Reason("first_names", names=("web",))), "web down"),
    ],
)
def test_a_sentence_begins_with_a_capital_but_a_name_keeps_its_spelling(reason: Reason, shown: str) -> None:
    assert Translator().sentence(reason) == shown


@pytest.mark.parametrize(
    ("language", "parts"),
    [
        ("en", ("web down", "No answer changes", "not checked yet")),
        ("zh", ("web 异常", "解析结果不受影响", "尚未检查")),
    ],
)
def test_a_card_has_a_short_title_with_the_rest_below(language: str, parts: tuple[str, ...]) -> None:
    down = Reason("servers_down", servers="web", cause=Reason("not_checked"))
    assert titled_summary(Translator(language), Reason("without_effect", cause=down)) == (*parts, "")


@pytest.mark.parametrize("is_unproven", [False, True])
def test_an_unproven_period_is_not_drawn_as_certain(is_unproven: bool) -> None:
    period = Period("down", False, Bounds(10, 20), Bounds(80, 90), is_unproven)
    bars = "".join(_bars(Timeline("any", Bounds(0, 80), (period,)), Axis(0, 100)))
    assert ("possible" in bars, "certain" in bars) == (True, not is_unproven)


def test_the_results_of_checks_are_below_the_title_of_an_incident() -> None:
    failure = several([Reason("cause_server", name="web"), text("HTTP 403")])
    assert titled_failure(Translator(), failure) == ("Failure of web", "", "HTTP 403", "")


def test_the_lines_on_which_a_server_works_are_no_cause() -> None:
    failure = several([Reason("cause_server", name="web"), Reason("up_for", lines=("telecom",))])
    assert titled_failure(Translator(), failure) == ("Failure of web", "", "", "")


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


@pytest.mark.parametrize("language", ["en", "zh"])
def test_punctuation_in_a_name_or_an_error_does_not_end_a_title(language: str) -> None:
    summary = Reason("without_effect", cause=Reason("servers_down", servers="St. Louis: web; 1"))
    assert "St. Louis: web; 1" in titled_summary(Translator(language), summary).title


def test_no_title_ends_within_brackets() -> None:
    summary = Reason("servers_unsteady", servers="web", cause=several([text("a"), text("b")]))
    assert titled_summary(Translator(), summary).title.endswith("(a; b)")
