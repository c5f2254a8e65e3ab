"""Commands that show the line table."""

from pathlib import Path

import pytest

from tests.cli.conftest import Run
from trunkline.cli.commands.line_table import _layer_values
from trunkline.cli.errors import TEST_FAILED
from trunkline.client import Client
from trunkline.documents.line import CustomLine
from trunkline.results.line_table import LayerValue

LAB = CustomLine(name="lab", networks=("202.96.128.0/24",))


def rows(run: Run, *typed: str) -> list[list[str]]:
    ended = run("lines", *typed)
    assert ended.exit_code == 0, ended.output
    return [row.split() for row in ended.stdout.splitlines()]


def test_an_address_is_shown_with_its_lines_and_their_layers(run: Run, gtm: Client) -> None:
    gtm.put(LAB)
    shown = rows(run, "show", "202.96.128.86")
    assert ["lines", "lab", "›", "telecom", "›", "internal", "›", "default"] in shown
    assert [row[:4] for row in shown if row[:1] == ["asn"]] == [["asn", "carrier", "telecom", "AS4134"]]
    assert ["own", "lines", "line", "lab", "202.96.128.0/24", "202.96.128.0", "202.96.128.255"] in shown


def test_overruled_values_are_marked(run: Run) -> None:
    assert "no carrier, whatever lower layers have" in run("lines", "show", "192.168.1.1").stdout
    shown = run("lines", "show", "2001:da8::1").stdout
    assert "carrier edu (too)" in shown
    lower = LayerValue("country", "", {"country": "AU"}, (), "2001:da8::", "2001:da8::1")
    assert _layer_values(lower, {"country": "CN"}).plain == "country AU (overruled)"


def test_an_address_without_data_is_shown_as_such(run: Run) -> None:
    assert "no layer has data about this address" in run("lines", "show", "4000::1").stdout


def test_an_invalid_address_is_refused(run: Run) -> None:
    ended = run("lines", "show", "here")
    assert (ended.exit_code, "'here' is not an IP address" in ended.stderr) == (3, True)


def test_coverage_shows_the_widest_lines_or_those_below_a_line(run: Run) -> None:
    widest = rows(run, "coverage")
    assert {"oversea", "internal", "telecom", "edu"} < {row[0] for row in widest if row}
    assert "cn_telecom_huanan" not in {row[0] for row in widest if row}
    assert "unknown:" in {row[0] for row in widest if row}
    assert {"telecom", "cn_telecom_huanan"} < {row[0] for row in rows(run, "coverage", "telecom") if row}


def test_layers_are_shown_with_their_day_and_age(run: Run, gtm: Client) -> None:
    gtm.put(LAB)
    shown = rows(run, "layers")
    assert [row[0] for row in shown[1:7]] == ["own", "special", "supernets", "asn", "western_us", "country"]
    assert "days" in shown[5]


def test_the_known_resolvers_are_right(run: Run) -> None:
    assert run("lines", "test").stdout.endswith(" right, 0 wrong\n")


def test_resolvers_on_a_wrong_line_are_listed_and_have_an_exit_code(run: Run) -> None:
    Path("mine.csv").write_text("address,line,name\n202.96.128.86,unicom,Guangdong's\n8.8.8.8,,Google\n")
    ended = run("lines", "test", "--file", "mine.csv")
    assert (ended.exit_code, ended.stdout.splitlines()[-1]) == (TEST_FAILED, "2 resolvers: 1 right, 1 wrong")
    assert ["202.96.128.86", "Guangdong's", "unicom", "matches", "telecom,", "not", "unicom"] in [
        row.split() for row in ended.stdout.splitlines()
    ]


@pytest.mark.parametrize("content", [b"", b"no header\n", b"\xff\xfe"])
def test_a_file_in_another_format_is_refused(run: Run, content: bytes) -> None:
    Path("mine.csv").write_bytes(content)
    ended = run("lines", "test", "--file", "mine.csv")
    assert (ended.exit_code, bool(ended.stderr)) == (3, True)


def test_a_missing_file_is_reported(run: Run) -> None:
    assert "mine.csv: cannot be read" in run("lines", "test", "--file", "mine.csv").stderr


def test_an_invalid_row_is_reported_with_file_and_line(run: Run) -> None:
    Path("mine.csv").write_text("address,line,name\nhere,telecom,\n")
    ended = run("lines", "test", "--file", "mine.csv")
    assert ended.exit_code == 3
    assert ended.stderr.startswith("mine.csv:2: address: ")
