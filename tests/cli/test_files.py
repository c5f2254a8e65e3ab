"""Documents from files and folders: which files are read, in which format, and the lines in error messages."""

import io
import json
import os
import sys
from pathlib import Path

import pytest
import typer

from trunkline.cli.files import read_paths, with_source_lines
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import text

ZONE = "@ 300 IN NS ns1\nns1 IN A 192.0.2.53\n"
ADDRESS = {"name": "a", "endpoint": "192.0.2.1"}


@pytest.fixture(autouse=True)
def folder(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    monkeypatch.chdir(tmp_path)
    return tmp_path


def write(path: str, text: str) -> Path:
    file = Path(path)
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text)
    return file


def keys(*paths: Path, origin: str | None = None) -> list[str]:
    return [path.document.key for path in read_paths(paths, origin)]


def test_a_folder_is_read_through_with_all_it_holds() -> None:
    write("all/b/pools.yml", "pools: [{name: P}]")
    write("all/a.json", json.dumps({"addresses": [ADDRESS]}, indent="\t"))
    write("all/example.com.zone", ZONE)
    write("all/notes.txt", "no documents here")
    assert sorted(keys(Path("all"))) == ["P", "a", "example.com"]


def test_zone_files_with_other_names_in_a_folder_cause_a_warning() -> None:
    write("all/example.com.zone", ZONE)
    write("all/old/db.example.net", f"@ 300 IN SOA ns1 h 1 2 3 4 5\n{ZONE}")
    write("all/.git/db.example.net", f"@ 300 IN SOA ns1 h 1 2 3 4 5\n{ZONE}")
    write("all/hosts.inc", "www A 192.0.2.1 ; the SOA is elsewhere\n")
    os.mkfifo("all/pipe")  # reading it would never end
    (path,) = read_paths([Path("all")])
    (warning,) = path.warnings
    assert str(warning) == (
        "all: not read, because the name does not end in .zone: old/db.example.net "
        "(rename zone files, or move them away)"
    )


def test_a_file_named_twice_is_read_once() -> None:
    file = write("all/p.yaml", "pools: [{name: P}]")
    assert keys(file, Path("all")) == ["P"]


def test_standard_input_is_yaml(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(b"pools: [{name: P}]")))
    assert keys(Path("-")) == ["P"]


def test_the_zone_of_a_zone_file_is_its_file_name_or_the_origin() -> None:
    file = write("example.com.zone", ZONE)
    assert keys(file) == ["example.com"]
    assert keys(file, origin="example.net") == ["example.net"]


def test_an_origin_needs_exactly_one_zone_file() -> None:
    files = [write("a.example.zone", ZONE), write("b.example.zone", ZONE)]
    with pytest.raises(typer.BadParameter, match="exactly one zone file, not 2"):
        read_paths(files, "example.com")


@pytest.mark.parametrize("name", ["db.example.com", "example.txt", "zone", "odd.yaml"])
def test_with_an_origin_a_file_is_a_zone_file_whatever_its_name_ends_in(name: str) -> None:
    assert keys(write(name, ZONE), origin="example.com") == ["example.com"]


def test_with_an_origin_yaml_files_stay_yaml_if_there_is_a_zone_file() -> None:
    files = [write("p.yaml", "pools: [{name: P}]"), write("db.example.com", ZONE)]
    assert sorted(keys(*files, origin="example.com")) == ["P", "example.com"]


@pytest.mark.parametrize("text", [ZONE, "$TTL 60\n", "www 300 A 192.0.2.1\n", "@ IN SOA ns1 root 1 2 3 4 5\n"])
def test_a_zone_file_without_an_origin_is_recognised(text: str) -> None:
    with pytest.raises(DocumentError, match=r"db.example.com: looks like a zone file.*--origin"):
        read_paths([write("db.example.com", text)])


REFUSED = [
    ({"p.yaml": "pools: [{name: P}]", "q.yaml": "pools: [{name: P}]"}, "q.yaml:1: name: a second pool named P"),
    ({"z.yaml": "zones: [{name: example.com}]", "example.com.zone": ZONE}, "example.com.zone: name: a second zone"),
    ({"example.com.zone": "$TTL 60\n@ IN A nowhere\n"}, "example.com.zone:2: "),
    ({"p.json": '{"pools": [{"name": "P",}}'}, "p.json:1: "),
    ({"z.yaml": "zones:\n- name: example.com\n  record: |\n   a IN A 192.0.2.1\n"}, "z.yaml:3: record: unknown field"),
    ({"z.yaml": "a text that is neither"}, "z.yaml:1: should be a mapping of sections"),
    ({"p.json": '{\n"pools": [\n{"nme": "P"}]}'}, "p.json:3: "),
]


@pytest.mark.parametrize(("files", "expected"), REFUSED)
def test_an_error_names_its_file(files: dict[str, str], expected: str) -> None:
    paths = [write(path, text) for path, text in files.items()]
    with pytest.raises(DocumentError) as refused:
        read_paths(paths)
    assert expected in str(refused.value)


@pytest.mark.parametrize("origin", [None, "example.com"])
def test_an_excel_workbook_is_named_as_such(origin: str | None) -> None:
    Path("records.xlsx").write_bytes(b"PK\x03\x04\x14\x00")
    with pytest.raises(DocumentError, match=r"records.xlsx: an Excel workbook, an archive or a compressed file"):
        read_paths([Path("records.xlsx")], origin)


def test_a_folder_without_documents_is_an_error() -> None:
    Path("empty").mkdir()
    with pytest.raises(DocumentError, match=r"empty: there are no configuration files in this folder"):
        read_paths([Path("empty")])


def test_the_errors_of_all_files_are_reported_together() -> None:
    files = [write("a.yaml", "pools: {"), write("b.yaml", "adresses: []"), write("example.com.zone", "@ IN A x\n")]
    with pytest.raises(DocumentError) as refused:
        read_paths(files)
    assert {problem.place.partition(":")[0] for problem in refused.value.problems} == {str(file) for file in files}


def test_errors_from_the_node_get_file_and_line() -> None:
    file = write("gtm.yaml", "pools:\n- name: Mobile\n  addresses:\n  - one\n  - {address: two, weight: 3}\n")
    reported = [
        Problem("pool Mobile", "addresses.1.weight", text("is odd", "make it even")),
        Problem("pool Other", "", text("is odd")),
    ]
    assert [str(problem) for problem in with_source_lines(reported, read_paths([file]))] == [
        "gtm.yaml:5: pool Mobile: addresses.1.weight: is odd (make it even)",
        "pool Other: is odd",
    ]


def test_errors_in_several_zone_files_have_their_lines() -> None:
    write("zones/a.example.zone", ZONE)
    write("zones/b.example.zone", ZONE + "www IN A nowhere\n")
    write("zones/c.example.zone", ZONE + "\n@ IN NS ns2\n")
    write("zones/d.example.zone", ZONE + "www IN A (\n 192.0.2.1 )\nwww IN CNAME ns1\n")
    write("zones/e.example.zone", "$TTL 60\n$GENERATE 1-3 host$ IN A 192.0.2.$\n")
    with pytest.raises(DocumentError) as refused:
        read_paths([Path("zones")])
    assert [problem.place for problem in refused.value.problems] == [
        "zones/b.example.zone:3",
        "zones/c.example.zone:1",
        "zones/d.example.zone:5",
        "zones/e.example.zone",
    ]


def test_errors_from_the_node_get_the_line_of_the_record() -> None:
    file = write("example.com.zone", "\n" + ZONE + "www IN A (\n 192.0.2.1 )\n$GENERATE 1-2 host$ IN A 192.0.2.$\n")
    reported = [Problem("zone example.com", f"records.{number}", text("is odd")) for number in range(5)]
    output = [problem.place for problem in with_source_lines(reported, read_paths([file]))]
    assert output == [f"example.com.zone:{line}" for line in (2, 3, 4, 6, 6)]
