"""When the page Lines reads the line table again."""

from types import SimpleNamespace
from typing import Any

import pytest
from nicegui import Client, ui

from trunkline.console.console_state import ConsoleState
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.pages.lines import _Table
from trunkline.console.parts.refresh import RefreshTask
from trunkline.documents.role import Role
from trunkline.reasons.reason import text
from trunkline.results.line_table import TableCoverage, TableStatus
from trunkline.results.security import Holder, Permissions
from trunkline.results.status import NodeStatus

pytestmark = pytest.mark.anyio


def state(version: str) -> ConsoleState:
    return ConsoleState(NodeStatus(True, "", text(""), False, 1, version, {}, ()))


@pytest.mark.parametrize(
    ("before", "read", "after", "is_read_again"),
    [("a", "a", "a", False), ("a", "a", "b", True), ("a", "b", "a", True), ("a", "b", "b", True)],
    ids=["no change", "a change", "restored before the next state", "read while it changed"],
)
async def test_the_table_is_read_again_unless_both_states_have_its_version(
    before: str, read: str, after: str, is_read_again: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    requests: list[RefreshTask] = []
    monkeypatch.setattr(RefreshTask, "request", lambda task: requests.append(task))
    client = SimpleNamespace(
        line_table=lambda: TableStatus(read, 0, 0, 0, (), None, False),
        coverage=lambda: TableCoverage(read, 1, 1, 1, 1, ()),
    )
    feed: Any = SimpleNamespace(client=client, state=state(before))
    viewer = Holder("someone", Role.VIEWER, permissions=Permissions())
    with Client(ui.page("")):
        table = _Table(PageContext(Translator(), feed, viewer, {}, {}))
        await table.read()
        table.follow(state(after))
    assert bool(requests) == is_read_again
