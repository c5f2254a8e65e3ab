"""The state that pages show for a line, an address or a location is what the node does."""

from dataclasses import replace
from typing import Any

import pytest

from tests.support import given
from trunkline.console.canvas.graph import Card, Edge, Graph, in_order_of_pools
from trunkline.console.console_state import DocumentId
from trunkline.console.i18n import Translator
from trunkline.console.locations import agent_state
from trunkline.console.pages.access_domain import line_path
from trunkline.console.parts.search_words import search_filter
from trunkline.console.parts.state import UP, line_health_state, line_state, state_of
from trunkline.documents.config import Config
from trunkline.reasons.reason import Reason
from trunkline.results.checks import LocationStatus
from trunkline.results.logs import LoggedStatus
from trunkline.results.status import AddressStatus, LineHealth, LineStatus


def line_of(config: Config, down: str = "") -> LineStatus:
    choice = given.choice(config, down=down)
    assert choice is not None
    return LineStatus("any", choice.answers, choice.rule, choice.rule_name, "", choice.reason)


@pytest.mark.parametrize("level", ["pools", "addresses"])
@pytest.mark.parametrize(
    ("policy", "down", "label"),
    [
        ("sequence", "", "Normal"),
        ("sequence", "a", "Failed over"),
        ("sequence", "ab", "Failed over"),
        ("sequence", "b", "Normal"),
        ("sequence", "abc", "All down"),
        ("fastest", "a", "Failed over"),
        ("fastest", "c", "Normal"),
        ("round_robin", "b", "Fewer servers"),
        ("weight", "b", "Fewer servers"),
    ],
)
def test_a_line_is_normal_only_with_its_usual_answer(level: str, policy: str, down: str, label: str) -> None:
    lists: list[Any] = [given.pool("all", "abc", policy=policy), given.domain(pools=["all"])]
    if level == "pools":
        lists = [*(given.pool(name, [name]) for name in "abc"), given.domain(pools="abc", policy=policy)]
    config = given.config(given.monitor(), given.addresses(*"abc", monitors=["web"]), lists)
    assert line_state(line_of(config, down)).label == label


def test_lines_are_drawn_in_the_order_of_their_pools() -> None:
    references = [{"pool": line, "lines": [line]} for line in ("unicom", "mobile", "default")]
    domain = given.domain(pools=references, policy="source_nearest")
    answer = line_of(given.config(given.addresses("a"), given.pool("all", "a"), given.domain(pools=["all"])))
    answers = [replace(answer, line=line) for line in ("default", "edu", "mobile", "unicom")]
    assert [row.line for row in in_order_of_pools(answers, domain)] == ["unicom", "mobile", "default", "edu"]


def test_the_path_of_a_line_has_only_the_fastest_of_the_pools_with_its_address() -> None:
    pools = [given.pool(name, ["a"]) for name in ("near", "far")]
    config = given.config(given.addresses("a"), pools, given.domain(pools=["near", "far"], policy="fastest"))
    server = Card(DocumentId("address", "a"), "a", UP, ("192.0.2.1",))
    members = tuple(Edge(DocumentId("pool", pool.name), server.id, UP) for pool in pools)
    graph = Graph(((), (), (), (server,), ()), ((), (), members, ()))
    assert line_path(line_of(config), graph) == {("pool", "near"), server.id}


@pytest.mark.parametrize(
    ("status", "down", "label"), [("unavailable", "", "Forced down"), ("available", "a", "Forced up")]
)
def test_an_address_that_is_set_by_hand_has_that_state(status: str, down: str, label: str) -> None:
    config = given.config(given.monitor(), given.address("a", monitors=["web"], mode="manual", manual_status=status))
    found = given.availability(config, down).addresses["a"]
    row = AddressStatus("a", "192.0.2.1", True, str(found.health), found.available, "", found.reason, ())
    assert state_of(row).label == label


NO_ANSWER = Reason("no_answer", seconds=2)


@pytest.mark.parametrize(
    ("reason", "available", "label"),
    [
        (Reason("connected", milliseconds=1), True, "Up"),
        (Reason("failing_at", cause=NO_ANSWER, failing=1, count=3), True, "Degraded"),
        (Reason("forced", state="down", why="drill"), False, "Forced down"),
        (Reason("draining", why="new disks"), False, "Drained"),
    ],
)
def test_the_state_agrees_with_the_reason_in_the_history_and_for_a_line(
    reason: Reason, available: bool, label: str
) -> None:
    fields: dict[str, Any] = {"health": "ok", "available": available, "because": "", "reason": reason}
    logged = LoggedStatus(number=1, at=0.0, kind="address", key="a", enabled=True, **fields)
    assert state_of(logged).label == line_health_state(LineHealth("mobile", **fields)).label == label


@pytest.mark.parametrize(("typed", "sought"), [("test", "test"), ("fast", "fast policy:fastest"), ("rain", "rain")])
def test_the_end_of_a_label_does_not_select_the_rows_with_that_label(typed: str, sought: str) -> None:
    assert search_filter(typed) == {"mentions": (sought,)}


@pytest.mark.parametrize(
    ("is_node", "tasks", "contact", "label", "explanation"),
    [
        (True, 0, None, "No checks", "No monitor"),
        (True, 3, None, "Reporting", "another node"),
        (False, 0, None, "No agent", "No agent"),
        (False, 0, float("inf"), "No checks", "No monitor"),
        (False, 0, 1.0, "Not reporting", "has stopped"),
        (False, 3, 1.0, "Reporting", "The agent"),
    ],
)
def test_only_a_location_that_is_no_node_can_lack_an_agent(
    is_node: bool, tasks: int, contact: float | None, label: str, explanation: str
) -> None:
    state, text = agent_state(Translator(), LocationStatus("b", "", "", "", False, tasks, contact, False, is_node))
    assert (state.label, explanation in text) == (label, True)
