"""Mistakes in JSON files are reported with file and line, and a folder may have other files beside them."""

import json
from pathlib import Path

import pytest

from tests.cli.conftest import Run
from trunkline.client import Json

ADDRESS = {"name": "a", "endpoint": "192.0.2.1"}
ZONE = {"name": "example.com", "records": [{"type": "NS", "data": "ns1.example.net."}]}
POOL = {"name": "p", "addresses": ["a"]}
DOMAIN = {"name": "www.example.com", "enabled": True, "pools": ["p"]}
VALID = {"access_domains": [DOMAIN], "pools": [POOL], "addresses": [ADDRESS], "zones": [ZONE]}

CASES = {
    "valid": ({}, "4 created"),
    "invalid field": ({"addresses": [ADDRESS | {"endpoint": "192.0.2.300"}]}, "gtm.json:"),
    "unknown reference": ({"pools": [POOL | {"addresses": ["b"]}]}, "gtm.json:"),
    "duplicate": ({"addresses": [ADDRESS, ADDRESS]}, "gtm.json:"),
    "not an object": ({"pools": [1]}, "gtm.json:"),
    "unknown section": ({"pool": []}, "gtm.json:"),
    "zone without records": ({"zones": [ZONE | {"records": []}]}, "gtm.json:"),
    "warning about the text": ({"addresses": [ADDRESS | {"enabled": "on"}]}, "warning: gtm.json:"),
    "warning about an object": ({"pools": [POOL | {"policy": "source_nearest"}]}, "warning: gtm.json:"),
    "half a character": ({"addresses": [ADDRESS | {"remark": "\ud800"}]}, "gtm.json:"),
}


@pytest.mark.parametrize(("changes", "expected"), CASES.values(), ids=CASES)
def test_a_mistake_is_reported_with_its_file(run: Run, changes: Json, expected: str) -> None:
    Path("gtm.json").write_text(json.dumps(VALID | changes, indent=1))
    assert expected in run("plan", "gtm.json").output


@pytest.mark.parametrize(
    ("name", "content", "expected"),
    [
        ("more.yaml", "addresses: [{name: b, endpoint: 192.0.2.2}]", "5 created"),
        ("more.yaml", "addresses: [{name: a, endpoint: 192.0.2.2}]", "more.yaml:1"),
        ("example.net.zone", "@ 300 IN NS ns1.example.org.\n", "5 created"),
        ("example.com.zone", "@ 300 IN NS ns1.example.org.\n", "example.com.zone"),
        ("db.example.net", "@ 300 IN SOA ns1 h 1 2 3 4 5\n", "not read"),
    ],
)
def test_a_folder_may_have_other_files_too(run: Run, name: str, content: str, expected: str) -> None:
    Path("all").mkdir()
    Path("all/gtm.json").write_text(json.dumps(VALID))
    Path("all", name).write_text(content)
    assert expected in run("plan", "all").output


def test_a_mistake_in_a_file_is_reported_without_a_node(run: Run) -> None:
    Path("gtm.json").write_text(json.dumps({"addresses": [{"name": "a"}]}))
    assert "gtm.json:1" in run("apply", "gtm.json", TRUNKLINE_URL=f"unix:{Path.cwd()}/no.sock").output
