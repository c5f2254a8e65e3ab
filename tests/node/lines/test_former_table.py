"""A node that answers from the built-in line table keeps that table in an upgrade."""

import json
import lzma
from array import array
from pathlib import Path

import pytest

from tests.support.line_table import table
from trunkline.line_tables.tables import LineTables
from trunkline.lines.embedded import read_data
from trunkline.lines.ranges import ClientClasses, ranges_of
from trunkline.lines.table import LineTable, separate_private
from trunkline.lines.table_file import pack_table
from trunkline.node.answers.former_table import COPY, keep_former_table
from trunkline.snapshot.format import encode
from trunkline.snapshot.snapshot import SnapshotChange

NEW = table({"1.0.0.0/8": ["unicom"]})


def started(state: Path) -> LineTables:
    tables = LineTables(state / "lines", lambda: NEW)
    keep_former_table(tables, state / "snapshot")
    return tables


def released_snapshot() -> bytes:
    """1.0.0.0/8 is China Telecom, and a part of it is in a custom line."""
    classes = tuple(map(tuple, json.loads(lzma.decompress(read_data("former_classes.xz")))["classes"]))
    telecom = classes.index(("telecom", "internal", "default"))
    v4 = ranges_of(32, [0, 1 << 24, 2 << 24], array("H", [0, telecom, 0]))
    released = LineTable(ClientClasses(len(classes), v4, ranges_of(128, [0], array("H", [0]))), classes, "")
    answering = separate_private(released).with_custom_lines({"office": ["1.2.0.0/16"]})
    return encode(SnapshotChange(client_classes=answering.client_classes))


def test_the_copy_of_the_former_release_becomes_the_stored_table(tmp_path: Path) -> None:
    (tmp_path / "snapshot").touch()
    (tmp_path / COPY).write_bytes(pack_table(table({"1.0.0.0/8": ["telecom"]}, version="2025-01-01 (old)")))
    for _ in range(2):
        tables = started(tmp_path)
        assert tables.current.table.find("1.1.1.1").lines[0] == "telecom"
        assert tables.current.table.sources["country"].date == "2025-01-01"
        assert (tables.current.needs_rebuild, tables.chosen_since) == (True, 0.001)


def test_without_a_copy_the_table_is_taken_from_the_snapshot(tmp_path: Path) -> None:
    (tmp_path / "snapshot").write_bytes(released_snapshot())
    kept = started(tmp_path).current.table
    best_lines = [kept.find(address).lines[0] for address in ("1.1.1.1", "1.2.0.1", "10.0.0.1")]
    assert best_lines == ["telecom", "unicom", "default"]


@pytest.mark.parametrize("length", [0, 20, 41])
def test_a_damaged_snapshot_does_not_prevent_the_start(tmp_path: Path, length: int) -> None:
    (tmp_path / "snapshot").write_bytes(released_snapshot()[:length])
    assert started(tmp_path).current.table is NEW


def test_a_restart_without_an_upgrade_stores_no_table(tmp_path: Path) -> None:
    started(tmp_path)
    (tmp_path / "snapshot").write_bytes(released_snapshot())
    assert started(tmp_path).current.table is NEW
