"""Zone files on the command line: what they leave as it is, what is skipped, and what they may include."""

import json
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from tests.support.given import records, zone
from trunkline.cli.commands.check import check_paths
from trunkline.cli.files import read_paths, reading_warnings
from trunkline.client import Client
from trunkline.errors import DocumentError

FILE = """\
$TTL 300
@ SOA ns1 hostmaster 1 7200 900 1209600 300
@ NS ns1
ns1 A 192.0.2.53
ns.example.net. A 192.0.2.54
"""


@pytest.fixture
def present(gtm: Client) -> None:
    address = records("ns1", "A", "192.0.2.9")
    gtm.apply([zone("example.org", address, min_ttl=60, ttl=77, remark="ours")])


@pytest.mark.usefixtures("present")
def test_an_applied_zone_file_keeps_the_other_fields_of_the_zone(run: Run, gtm: Client) -> None:
    Path("example.org.zone").write_text(FILE)
    Path("example.info.zone").write_text(FILE)
    applied = run("apply", "example.org.zone", "example.info.zone")
    assert applied.exit_code == 0, applied.output
    assert "warning: example.org.zone:5: ns.example.net is outside the zone example.org" in applied.stdout
    body = gtm.get("zone", "example.org").body
    assert (body["min_ttl"], body["ttl"], body["remark"], len(body["records"])) == (60, 77, "ours", 3)
    assert gtm.get("zone", "example.info").body["min_ttl"] == 1
    planned = json.loads(run("plan", "example.org.zone", "--json").stdout)
    assert (planned["documents"], len(planned["warnings"])) == ([], 1)


@pytest.mark.usefixtures("present")
def test_an_uploaded_zone_file_keeps_the_other_fields_of_the_zone(gtm: Client) -> None:
    applied = gtm.put_zone_file("example.org", FILE)
    assert applied.warnings[0].message.startswith("ns.example.net is outside")
    body = gtm.get("zone", "example.org").body
    assert (body["min_ttl"], body["remark"], len(body["records"])) == (60, "ours", 3)


def test_included_files_lie_in_the_folder_of_the_zone_file(tmp_path: Path) -> None:
    (tmp_path / "zones" / "parts").mkdir(parents=True)
    (tmp_path / "secret").write_text("a A 192.0.2.1\n")
    (tmp_path / "zones" / "parts" / "www").write_text("www A 192.0.2.1\nwww A x\n")
    file = tmp_path / "zones" / "example.org.zone"
    for name, expected in {
        "parts/www": "zones/parts/www:2: 'x' is not valid A data",
        "../secret": "$INCLUDE ../secret is outside the folder of the zone file",
        str(tmp_path / "secret"): "is outside the folder of the zone file",
        "nothing": "$INCLUDE nothing cannot be read: No such file",
    }.items():
        file.write_text(f"{FILE}$INCLUDE {name}\n")
        with pytest.raises(DocumentError) as refused:
            read_paths([file])
        assert expected in str(refused.value)


@pytest.mark.usefixtures("tutorial")
def test_an_address_in_ipv6_notation_is_explained_as_the_ipv4_address(run: Run) -> None:
    plain, mapped = (run("explain", "gtm.example.com", "--from", f"{one}221.130.33.52") for one in ("", "::ffff:"))
    assert mapped.stdout == plain.stdout != ""


SETTINGS = """\
zones:
  - name: example.org
    min_ttl: 30
    secondaries: 192.0.2.53
    tsig: {name: transfer, secret: bm90IGEgc2VjcmV0}
"""


def test_a_document_without_records_sets_the_other_fields_of_a_zone_file(run: Run, gtm: Client) -> None:
    Path("example.org.zone").write_text(FILE)
    Path("settings.yaml").write_text(SETTINGS)
    refused = run("apply", "settings.yaml")
    assert refused.exit_code == 3
    assert "settings.yaml:2: zone example.org: records: example.org has no NS records" in refused.stderr
    for files in ("example.org.zone", "settings.yaml", "example.org.zone"):  # a later import keeps them
        assert run("apply", files).exit_code == 0
    body = gtm.get("zone", "example.org").body
    assert (body["min_ttl"], body["secondaries"], len(body["records"])) == (30, ["192.0.2.53"], 3)
    assert json.loads(run("plan", "settings.yaml", "--json").stdout)["documents"] == []
    Path("settings.yaml").write_text("zones: [{name: example.org, min_ttl: 1}]")  # the default
    assert run("apply", "settings.yaml", "--yes").exit_code == 0
    body = gtm.get("zone", "example.org").body
    assert (body["min_ttl"], body["secondaries"], len(body["records"])) == (1, [], 3)


def test_both_files_can_be_in_one_folder(run: Run, gtm: Client) -> None:
    folder = Path("zones")
    folder.mkdir()
    (folder / "example.org.zone").write_text(FILE)
    (folder / "settings.yaml").write_text(SETTINGS)
    applied = run("apply", "zones", "--prune")
    assert applied.exit_code == 0, applied.output
    body = gtm.get("zone", "example.org").body
    assert (body["min_ttl"], body["secondaries"], len(body["records"])) == (30, ["192.0.2.53"], 3)
    (folder / "settings.yaml").write_text(SETTINGS.replace("192.0.2.53", "192.0.2.x"))
    assert "zones/settings.yaml:4: secondaries.0" in run("plan", "zones").stderr
    (folder / "settings.yaml").write_text(SETTINGS + "    records: [{type: NS, data: ns1.example.net.}]\n")
    assert "a second zone named example.org" in run("plan", "zones").stderr


def test_missing_records_are_no_empty_ones(run: Run, gtm: Client, tmp_path: Path) -> None:
    gtm.apply([zone("example.org")])
    (tmp_path / "gtm.yaml").write_text("zones:\n  - {name: example.org, records: []}\n")
    (tmp_path / "example.org.zone").write_text("; cut short\n")
    for file in ("gtm.yaml", "example.org.zone"):
        assert "example.org has no NS records" in run("apply", file).stderr


def test_settings_can_be_checked_alone(capsys: pytest.CaptureFixture[str], tmp_path: Path) -> None:
    (tmp_path / "settings.yaml").write_text(SETTINGS)
    check_paths([tmp_path / "settings.yaml"], None, known_lines=(), warn_of_lines=lambda config: (), as_json=False)
    assert "settings.yaml:2: zone example.org: records: these files have no records" in capsys.readouterr().out


@pytest.mark.parametrize(
    ("names", "zone_name"),
    [
        (["example.com.telecom", "example.com.ct", "example.com_cnc", "example.com-beijing"], "example.com"),
        (["example.com.cn.unicom", "example.com.cn.view2"], "example.com.cn"),
        (["example.de.internal"], "example.de"),
        (["telecom.example.com", "unicom.example.com"], "example.com"),
        (["example.com.au", "example.cn.com", "mobile.example.com", "a.net.example.org", "corp.internal"], None),
    ],
)
def test_files_that_are_named_after_views_cause_a_warning(
    names: list[str], zone_name: str | None, tmp_path: Path
) -> None:
    for name in names:
        (tmp_path / f"{name}.zone").write_text("@ 60 NS ns.example.info.\n")
    warnings = reading_warnings(read_paths([tmp_path]))
    assert len(warnings) == (len(names) if zone_name else 0)
    assert all(warning.message.endswith(f"a view or a part of {zone_name}") for warning in warnings)
    for name in names:
        (tmp_path / f"{name}.zone").write_text(f"$ORIGIN {name}.\n@ 60 NS ns.example.info.\n")
    assert reading_warnings(read_paths([tmp_path])) == []


@pytest.mark.parametrize("name", ["{view}/example.com.zone", "example.com.{view}.zone"])
def test_the_refusal_of_views_says_how_to_move_them(name: str, tmp_path: Path) -> None:
    for view in ("telecom", "unicom"):
        path = tmp_path / name.format(view=view)
        path.parent.mkdir(exist_ok=True)
        path.write_text(f"$ORIGIN example.com.\n{FILE}")
    with pytest.raises(DocumentError, match="Move from BIND's views"):
        read_paths([tmp_path])
