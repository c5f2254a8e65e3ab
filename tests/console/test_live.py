"""Every page shows the age of its data and the worst problem."""

import re
import signal
from dataclasses import replace
from typing import Any

import pytest
from playwright.sync_api import expect

from tests.console.conftest import Open
from tests.console.console_server import READY, TutorialConsole
from trunkline.console.console_state import ConsoleState
from trunkline.console.frame import Notice, notices
from trunkline.console.i18n import Translator, zone_of
from trunkline.console.worst_problem import banner
from trunkline.reasons.reason import Reason, several, text
from trunkline.results import problem_kinds as kinds
from trunkline.results.problems import ProblemList
from trunkline.results.status import NodeStatus, ProblemStatus

FAILURE = Reason(
    "without_store",
    cause=Reason(
        "store_unusable",
        error=Reason("file_failed", path="store.db", error="disk I/O error", remedy=Reason("disk_fails")),
    ),
)
STORE = ProblemStatus("store", str(FAILURE), FAILURE, 12.0)
ANSWERING = Reason("answering", revision=7)


def notices_for(language: str = "en", *reasons: Reason, **status: Any) -> tuple[Notice, ...]:
    """`reasons` is the state of the node."""
    reason = several(reasons or [ANSWERING])
    node_status = NodeStatus(True, str(reason), reason, False, 7, "", {}, ())
    return notices(Translator(language, zone_of("UTC")), ConsoleState(replace(node_status, **status)))


def test_a_healthy_node_causes_no_notice() -> None:
    assert notices_for() == ()


@pytest.mark.parametrize(
    ("language", "sentences"),
    [
        ("en", ["The store cannot be used", "writes are refused", "DNS answers, health checks and failover continue"]),
        ("zh", ["存储无法使用", "（磁盘故障：请查看系统日志）", "拒绝写入", "DNS 应答、健康检查和故障切换照常进行"]),
    ],
)
def test_a_problem_of_the_node_is_shown_once_with_what_still_works(language: str, sentences: list[str]) -> None:
    assert notices_for(language, ANSWERING, FAILURE, problems=(STORE,), stale=True) == ()
    shown = banner(Translator(language), ProblemList(1, (kinds.NODE.problem("store", FAILURE),)))
    assert [sentence for sentence in sentences if sentence not in shown] == []


@pytest.mark.parametrize(("kind", "color"), [(kinds.OUTAGE, ["down"]), (kinds.FAILOVER, ["partly"]), (kinds.DRAIN, [])])
def test_the_banner_has_the_colour_of_the_worst_problem_and_leaves_out_planned_work(
    kind: kinds.Kind, color: list[str]
) -> None:
    problems = kind.problem("a", text("<b>")), kinds.MAINTENANCE.problem("b", text("later"))
    shown = banner(Translator(), ProblemList(2, problems))
    assert re.findall(r"state-(\w+)", shown) == color
    assert "<b>" not in shown


def test_other_reasons_for_old_answers_are_shown_separately() -> None:
    notices = notices_for("en", Reason("answering_snapshot", at=0), FAILURE, problems=(STORE,), stale=True)
    assert notices == (Notice("Answering from the snapshot of 1970-01-01 00:00:00"),)


def test_ages_are_updated_without_new_data(open_page: Open) -> None:
    page = open_page("/", timezone_id="UTC")  # not a browser that other tests use: its clock is replaced
    passed = page.locator(".recent time").first
    expect(passed).to_have_text(re.compile(r"^\d+ (s|min) ago$"))
    page.clock.install()
    page.reload()
    page.wait_for_function(READY)  # or the jump of the clock would end the attempt to connect
    page.clock.fast_forward("02:00:00")
    expect(passed).to_have_text("2 h ago")


def test_every_page_shows_since_when_a_hanging_node_has_not_responded(
    open_page: Open, console: TutorialConsole
) -> None:
    pages = [open_page("/"), open_page("/zones", locale="zh-CN")]
    console.tutorial.node.process.send_signal(signal.SIGSTOP)
    try:
        for page, notice in zip(pages, ("shows its state of 2", "页面显示的是 2"), strict=True):
            # After a minute, the console's request would fail anyway.
            expect(page.get_by_role("status").filter(has_text=notice)).to_be_visible(timeout=45_000)
    finally:
        console.tutorial.node.process.send_signal(signal.SIGCONT)
    for page in pages:
        expect(page.locator(".live.on")).to_be_visible()
