"""The script that makes the embedded table, on files of a few rows."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.support.generated_files import write_mmdb
from trunkline.lines.table_file import unpack_table

pytestmark = pytest.mark.slow

SCRIPT = Path(__file__).parents[2] / "scripts/build_line_table.py"


@pytest.fixture
def sources(tmp_path: Path) -> Path:
    rows = ["1.0.0.0 1.0.0.255 4134 CN a", "1.0.1.0 1.0.1.255 13335 US b", "2400:: 2400:1:: 9808 CN c"]
    rows.append("14.18.0.0 14.18.0.255 64500 CN CHINANET-NEW")
    (tmp_path / "asn.tsv").write_text("\n".join(rows).replace(" ", "\t"))
    countries = {"1.0.0.0/24": "DE", "1.0.1.0/24": "JP", "2400::/16": "CN", "6000::/3": "CH"}
    write_mmdb(tmp_path / "cities.mmdb", {network: {"country_code": code} for network, code in countries.items()})
    return tmp_path


def build(output: Path, *options: str) -> tuple[str, dict[str, bytes]]:
    """The output and the written files."""
    output.mkdir()
    command = [sys.executable, SCRIPT, "--asn", "asn.tsv", "--cities", "cities.mmdb", "--output", output, *options]
    done = subprocess.run(command, cwd=output.parent, capture_output=True, text=True)
    return done.stdout + done.stderr, {file.name: file.read_bytes() for file in output.iterdir()}


def test_the_same_sources_give_the_same_table_and_are_named_in_the_notice(sources: Path) -> None:
    output, files = build(sources / "1", "--force")
    assert build(sources / "2", "--force") == (output, files)
    assert "may be telecom: AS64500 CHINANET-NEW, with 256 addresses" in output
    table = unpack_table(files["table.zlib"])
    assert table.find("1.0.0.9").lines == ("telecom", "internal", "default")
    assert table.find("1.0.1.200").lines[:2] == ("cloudflare", "os_asia_jp")
    assert table.find("2400::1").lines == ("mobile", "internal", "default")
    assert table.find("6000::1").lines == ("default",)
    assert b"- asn.xz: IPtoASN" in files["NOTICE"]
    assert b"RouteViews" not in files["NOTICE"]


def test_incomplete_sources_are_refused(sources: Path) -> None:
    errors, files = build(sources / "out")
    assert "telecom would keep 0.0 %" in errors
    assert files == {}
