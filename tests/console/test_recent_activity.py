"""Recent activity is read again only when there can be something newer."""

from __future__ import annotations

import time
from functools import partial
from typing import Any, cast

import pytest

from trunkline.client import Client
from trunkline.console.readers import RecentActivity, RecentActivityReader
from trunkline.errors import Unreachable
from trunkline.results.documents import HistoryEntry
from trunkline.results.logs import LoggedMoment


class _Node:
    """Answers with the number of requests."""

    def __init__(self) -> None:
        self.switches = self.writes = 0
        self.is_away = False

    def log(self, shape: type[LoggedMoment], **sought: Any) -> tuple[LoggedMoment, ...]:
        if self.is_away:
            raise Unreachable("nobody there")
        self.switches += 1
        return (LoggedMoment(self.switches, 1.0, "", "", 0, True, (), 0),)

    def history(self, **sought: Any) -> tuple[HistoryEntry, ...]:
        self.writes += 1
        return (HistoryEntry(self.writes, 1.0, "", "", ()),)


def test_switches_are_read_after_each_change_and_writes_after_each_revision() -> None:
    newest = RecentActivityReader(cast(Client, _Node()))
    assert _rows(newest.read(1.0, 7)) == ([1], [1])
    assert _rows(newest.read(1.0, 7)) == ([1], [1])
    assert _rows(newest.read(2.0, 7)) == ([2], [1])
    assert _rows(newest.read(3.0, 8)) == ([3], [2])


def test_writes_are_read_again_after_the_node_was_unreachable() -> None:
    node = _Node()
    newest = RecentActivityReader(cast(Client, node))
    node.is_away = True
    with pytest.raises(Unreachable):
        newest.read(1.0, 7)
    node.is_away = False
    assert _rows(newest.read(1.0, 7)) == ([1], [2])


def test_recent_changes_are_read_after_the_node_has_logged_them(monkeypatch: pytest.MonkeyPatch) -> None:
    newest = RecentActivityReader(cast(Client, _Node()))
    for now, seen, switches in (
        (10.0, 10.0, [1]),  # nothing else was known
        (10.1, 10.0, [1]),
        (12.0, 10.0, [2]),
        (14.0, 13.9, [2]),
        (16.0, 13.9, [3]),
        (18.0, 13.9, [3]),
    ):
        monkeypatch.setattr(time, "time", partial(float, now))
        assert _rows(newest.read(seen, 7))[0] == switches


def _rows(activity: RecentActivity) -> tuple[Any, Any]:
    return [switch.number for switch in activity.switches], [write.revision for write in activity.writes]
