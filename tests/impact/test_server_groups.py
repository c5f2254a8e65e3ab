"""The servers as Home shows them: by site or carrier, the worst first, and in a few rows however many they are."""

from unittest.mock import Mock

import pytest

from tests.support import given
from trunkline.control.server_groups import server_groups
from trunkline.control.server_status import server_statuses
from trunkline.impact.problems.lost_pages import NO_LOST_PAGES, LostPages
from trunkline.node.problems import NodeProblem
from trunkline.node.status.problem_list import ProblemLister, ProblemSources
from trunkline.node.traffic.series import STEP, SeriesTable
from trunkline.reasons.reason import Reason, text
from trunkline.results.problem_types import CHECKS_OFTEN_FAIL
from trunkline.results.series import SeriesKind
from trunkline.results.traffic import Loads

TOKYO = [f"t{number}" for number in range(20)]
PARIS = [f"p{number}" for number in range(20)]


def groups(config, down=(), day=None):
    return server_groups(given.state(config, down), NO_LOST_PAGES, day or SeriesTable()).groups


def test_servers_are_grouped_by_carrier_with_their_present_users():
    found = groups(given.tutorial_config(), ["server-unicom"])
    assert [(group.carrier, row.name, row.state, str(row.users)) for group in found for row in group.rows] == [
        ("unicom", "server-unicom", "down", "no users"),
        ("mobile", "server-mobile", "up", "users on mobile, unicom and other lines"),
        ("telecom", "server-telecom", "up", "users on telecom"),
    ]


@pytest.mark.parametrize(
    ("down", "rows"),
    [
        ([], [("Paris, France", "up", 20), ("Tokyo, Japan", "up", 20)]),
        (TOKYO[:2], [*[("Tokyo, Japan", "down", 1)] * 2, ("Tokyo, Japan", "up", 18), ("Paris, France", "up", 20)]),
        (TOKYO, [("Tokyo, Japan", "down", 20), ("Paris, France", "up", 20)]),
    ],
)
def test_many_servers_share_rows_unless_few_are_in_trouble(down, rows):
    config = given.config(
        given.monitor(),
        given.addresses(*TOKYO, *PARIS, "unused", monitors=["web"]),
        given.pool("t", TOKYO, site="Tokyo"),
        given.pool("p", PARIS, site="Paris"),
        given.domain(pools=["t", "p"], policy="proximity"),
    )
    assert [(group.site, row.state, row.count) for group in groups(config, down) for row in group.rows] == rows


def test_a_bar_has_the_worst_step_of_its_half_hour_and_unrecorded_time_is_unknown():
    day = SeriesTable()
    for step in range(18):
        day.add(step * STEP, {SeriesKind.ADDRESS_UPTIME: {"server-mobile": (0 if step == 2 else 60, 60)}})
    mobile, telecom, _ = (group.rows[0] for group in groups(given.tutorial_config(), day=day))
    assert (mobile.day, mobile.uptime) == ((*[None] * 45, 0, 1, 1), 17 / 18)
    assert (telecom.day, telecom.uptime) == ((None,) * 48, None)


@pytest.mark.parametrize(("down", "kind"), [([], "notice"), (["server-unicom"], "failover")])
def test_users_are_not_said_to_stay_on_a_server_that_has_died(down, kind):
    state = given.state(given.tutorial_config(), down)
    reason = Reason("checks_often_fail", addresses=("server-unicom",), places=("a",), per_cent=50, cause=text("x"))
    problem = NodeProblem(type=CHECKS_OFTEN_FAIL, reason=reason, since=0.0, objects={"address": {"server-unicom"}})
    assert ProblemLister().list(ProblemSources(state, state.config, None, (problem,), (), {})).kinds == {kind: 1}


def test_a_server_is_one_problem_while_only_its_first_failure_is_recorded():
    addresses = given.addresses("a", "b", "c", monitors=["web"])
    named = [address.model_copy(update={"server": "web-1"}) for address in addresses[:2]]
    config = given.config(given.monitor(), named, addresses[2], given.pool("p", "abc"), given.domain(pools=["p"]))
    recorded = {"1": Mock(id="1", revision=None, failing={("address", "a")})}
    sources = ProblemSources(given.state(config, "ab"), config, None, (), (), {}, open_incidents=recorded)
    assert [problem.addresses for problem in ProblemLister().list(sources).problems] == [("a", "b")]


@pytest.mark.parametrize("leaving", ["shop", "www"])
def test_a_server_that_one_name_has_left_keeps_the_users_of_the_others(leaving):
    config = given.config(
        given.zone(),
        given.monitor(),
        given.address("a", "192.0.2.1", monitors=["web"]),
        given.address("b", "192.0.2.2", monitors=["web"]),
        given.pool("all", ["a", "b"], policy="sequence"),
        [given.domain(f"{label}.example.com", ["all"], fail_over_alone=True) for label in ("shop", "www")],
        given.left_addresses("192.0.2.1", f"{leaving}.example.com/A"),
    )
    users = [str(row.users) for group in groups(config) for row in group.rows]
    assert users == ["all users", f"all users only for {leaving}.example.com"]
    assert [len(row.left_by) for group in groups(config) for row in group.rows] == [1, 0]
    left, other = server_statuses(map(config.servers.of, "ab"), given.state(config), Loads())
    assert (left.state, "page_fails" in left.reason.codes, "page_fails" in other.reason.codes) == ("up", True, False)


@pytest.mark.parametrize(
    ("failing", "state", "working"), [(["shop"], "degraded", 2), (["pay", "shop", "www"], "no page", 0)]
)
def test_a_server_has_no_page_only_if_none_of_its_names_works(failing, state, working):
    config = given.config(
        given.monitor(),
        given.addresses("a", "b", monitors=["web"]),
        given.pool("all", ["a", "b"]),
        [given.domain(f"{label}.example.com", ["all"]) for label in ("pay", "shop", "www")],
    )
    published = given.state(config)
    pages = [page for label in failing for page in given.lost_pages(published, f"{label}.example.com/A", "a").pages]
    lost = LostPages(pages)
    rows = [row for group in server_groups(published, lost, SeriesTable()).groups for row in group.rows]
    names = tuple(f"{label}.example.com" for label in failing)
    assert [(row.state, row.failing_names, row.working_names) for row in rows] == [
        (state, names, working),
        ("up", (), 0),
    ]
    (status,) = server_statuses([config.servers.of("a")], published, Loads(), lost)
    assert status.word == state
    assert status.because.startswith("shop.example.com fails on a, where 2 other names work") == bool(working)
