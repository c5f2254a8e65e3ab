"""Home lists the writes of users, and reads each write only once."""

from unittest.mock import Mock

import pytest

from trunkline.console.readers import RecentActivityReader
from trunkline.errors import Unreachable
from trunkline.results.documents import HistoryEntry, RecordedChange


def write(revision: int, by: str = "ann", kind: str = "pool") -> HistoryEntry:
    return HistoryEntry(revision, 0.0, by, "", (RecordedChange(kind=kind, key="a", before=None, after={}),), 0)


def revisions(reader: RecentActivityReader, revision: int) -> list[int]:
    return [entry.revision for entry in reader.read(revision).writes]


def test_the_bookkeeping_of_nodes_does_not_push_out_what_users_changed() -> None:
    history = [write(1), write(2, kind="node_schema"), *(write(number, by="trunkline") for number in range(3, 250))]

    def page(limit: int, before: int | None, changes: int) -> list[HistoryEntry]:
        return [entry for entry in reversed(history) if before is None or entry.revision < before][:limit]

    client = Mock(history=Mock(side_effect=page))
    reader = RecentActivityReader(client)
    assert revisions(reader, 249) == revisions(reader, 249) == [1]
    history.append(write(250))
    assert revisions(reader, 250) == [250, 1]
    assert client.history.call_count == 3 + 1


def test_a_change_of_the_line_table_is_read_until_the_node_has_logged_it() -> None:
    logged = Mock(version="new")
    client = Mock(history=Mock(return_value=[]), log=Mock(side_effect=[[], [], [logged]]))
    reader = RecentActivityReader(client)
    tables = [reader.read(1, version).tables for version in ("old", "old", "new", "new", "new")]
    assert tables == [(), (), (), (logged,), (logged,)]


def test_writes_are_read_again_after_the_node_was_unreachable() -> None:
    reader = RecentActivityReader(Mock(history=Mock(side_effect=[Unreachable("refused"), [write(7)]])))
    with pytest.raises(Unreachable):
        reader.read(7)
    assert revisions(reader, 7) == [7]
