"""The workload of `make bench-lines` and the exported table of `make bench-engine`."""

from __future__ import annotations

import struct
from pathlib import Path

import pytest
from lines.raw import main
from lines.workload import DOMAINS, MOVING, config, size_of, tables

from tests.support.given import KNOWN_LINES
from trunkline.documents.check import check
from trunkline.lines.embedded import embedded


def test_between_two_tables_one_network_moves_from_a_carrier_to_another() -> None:
    before, after = tables()
    assert {"telecom"} <= set(before.find(MOVING).lines)
    assert {"unicom"} <= set(after.find(MOVING).lines)
    for other in ("202.96.127.255", "202.96.129.0", "8.8.8.8", "240e::1"):
        assert before.find(other).lines == after.find(other).lines


def test_a_thousand_access_domains_pass_the_checks() -> None:
    configuration = config()
    assert len(configuration.access_domains) == DOMAINS
    assert check(configuration, KNOWN_LINES) == []


def test_the_raw_table_holds_all_numbers_of_the_embedded_one(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    clients = embedded().client_classes
    main(tmp_path / "deep" / "lines.bin")
    written = (tmp_path / "deep" / "lines.bin").read_bytes()
    assert struct.unpack_from("<3I", written) == (clients.classes, len(clients.v4.classes), len(clients.v6.classes))
    assert len(written) == 12 + 2 * clients.classes + size_of(clients)
    assert f"{len(clients.v4.classes):,} IPv4" in capsys.readouterr().out
