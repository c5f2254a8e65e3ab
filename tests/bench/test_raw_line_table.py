"""The line table that is written for the engine's criterion benchmarks."""

from __future__ import annotations

import struct
from pathlib import Path

import pytest
from raw_line_table import main

from trunkline.lines.embedded import embedded


def test_the_raw_table_holds_all_numbers_of_the_embedded_one(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    clients = embedded().client_classes
    main(tmp_path / "deep" / "lines.bin")
    written = (tmp_path / "deep" / "lines.bin").read_bytes()
    assert struct.unpack_from("<3I", written) == (clients.classes, len(clients.v4.classes), len(clients.v6.classes))
    columns = (clients.v4.starts, clients.v4.classes, clients.v6.starts, clients.v6.classes)
    size_of_ranges = sum(len(column) * column.itemsize for column in columns)
    assert len(written) == 12 + 2 * clients.classes + size_of_ranges
    assert f"{len(clients.v4.classes):,} IPv4" in capsys.readouterr().out
