"""A warning that is repeated very often is shown once, with a count and its first places."""

from pathlib import Path

import pytest
from typer.testing import CliRunner

from trunkline.__main__ import command_line
from trunkline.cli.change_output import brief_warnings
from trunkline.documents.reading.read import read_texts
from trunkline.documents.validation.repeats import join_repeats
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason


def needless(count):
    fields = {"endpoint": "127.0.0.1", "manual_status": "unavailable"}
    return {"addresses": [{"name": f"a{number:03}", **fields} for number in range(count)]}


@pytest.mark.parametrize("operation", ["plan", "apply"])
def test_a_node_joins_equal_warnings(gtm, operation):
    first, others = getattr(gtm, operation)(needless(1001)).warnings
    assert (first.place, first.reason.code) == ("address a000", "manual_status_ignored")
    assert str(others) == "1,000 more of this kind, first at address a001, address a002, address a003"


def test_hundreds_of_equal_warnings_are_all_listed(gtm):
    assert [warning.reason.code for warning in gtm.plan(needless(300)).warnings] == ["manual_status_ignored"] * 300


def test_check_lists_the_first_warnings_of_each_kind_and_counts_all(tmp_path: Path):
    file = tmp_path / "example.com.zone"
    aliases = "".join(f"a{number} CNAME gone\n" for number in range(500))
    file.write_text(f'$TTL 60\n@ NS ns.example.net.\n{aliases}z TXT "v=spf1 a"\nz TXT "v=spf1 mx"\n')
    *listed, others, rare, summary = CliRunner().invoke(command_line(), ["check", str(file)]).stdout.splitlines()
    assert len(listed) == 20
    assert others == f"warning: 480 more of this kind, first at {file}:23, {file}:24, {file}:25"
    assert ("SPF" in rare, summary) == (True, "1 object, no errors, 501 warnings")


@pytest.mark.parametrize("is_large", [False, True])
def test_a_preview_counts_joined_warnings_like_the_others(is_large):
    codes = ["manual_status_ignored"] * 30 + ["window_ignored"] * 2 + ["no_default"] * 25
    warnings = [Problem(f"address a{number}", "", Reason(code)) for number, code in enumerate(codes)]
    joined = join_repeats(warnings)
    assert len(joined) == 6
    assert list(brief_warnings(joined, is_large=is_large)) == list(brief_warnings(warnings, is_large=is_large))


def test_an_import_shortens_a_long_listing_and_keeps_all_of_it_in_the_configuration(tmp_path: Path):
    file = tmp_path / "bigip_gtm.conf"
    wide_ips = (f"gtm wideip a n{number}.example.com {{ pools {{ p{number} {{ }} }} }}\n" for number in range(400))
    file.write_text("".join(wide_ips))
    result = CliRunner().invoke(command_line(), ["import", "f5", str(file)])
    assert result.exit_code == 0
    assert len(result.stderr.splitlines()) < 150
    assert "  and 300 more; " in result.stderr
    assert all(f"its pool p{number} is not in the export" in result.stdout for number in range(400))
    read_texts([("gtm.yaml", result.stdout)])
