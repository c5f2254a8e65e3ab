"""The published schema accepts the files that trunkline reads, and marks misspelled fields."""

import json
from collections.abc import Iterator
from pathlib import Path
from textwrap import dedent
from typing import Any

import pytest
from jsonschema import Draft7Validator

from tests.guides.pages import BLOCK
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.read import read_texts
from trunkline.documents.reading.yaml_text import read_yaml

ROOT = Path(__file__).parents[2]
VALIDATOR = Draft7Validator(json.loads((ROOT / "docs/reference/trunkline.schema.json").read_text()))

SHORT_FORMS = """
zones:
  - name: example.com
    secondaries: 192.0.2.2
    records: [{type: NS, data: ns1}]
    move: {nameservers: ns.old.example}
    updates: [{key: {name: certbot, secret: c2VjcmV0LW9mLWI=}, names: www, types: TXT}]
monitors: [{name: web, protocol: http, status_codes: [200, 3xx]}]
addresses: [{name: a, endpoint: 192.0.2.1, monitors: [web]}]
pools: [{name: web, addresses: [a]}]
access_domains: [{name: www.example.com, pools: [web, {pool: other, lines: [China Mobile, 电信]}]}]
lines: [{name: office, asns: [AS64500]}]
maintenance: [{name: a, reason: disks, starts: 2040-01-01 02:00+08:00, ends: 2040-01-01T03:00:00Z}]
teams:
"""


def examples() -> Iterator[tuple[str, str]]:
    """The files with objects, and the manual's blocks of YAML that begin with a section."""
    for path in (*ROOT.glob("examples/**/*.yaml"), *ROOT.glob("src/**/*.yaml")):
        yield str(path.relative_to(ROOT)), path.read_text()
    for path in (*ROOT.glob("*.md"), *ROOT.glob("docs/**/*.md"), *ROOT.glob("examples/**/*.md")):
        for language, text in BLOCK.findall(path.read_text()):
            lines = [line for line in dedent(text).splitlines() if line and not line.startswith("#")]
            if language == "yaml" and lines and lines[0].partition(":")[0] in SECTIONS:
                yield str(path.relative_to(ROOT)), dedent(text)


def errors_in(data: Any) -> list[str]:
    return [f"{error.json_path}: {error.message}" for error in VALIDATOR.iter_errors(data)]


def mappings_in(data: Any) -> Iterator[dict[str, Any]]:
    if isinstance(data, dict):
        yield data
        data = list(data.values())
    for inner in data if isinstance(data, list) else ():
        yield from mappings_in(inner)


def test_every_example_is_valid() -> None:
    Draft7Validator.check_schema(VALIDATOR.schema)
    texts = list(examples())
    assert len(texts) > 40
    assert [(name, error) for name, text in texts for error in errors_in(read_yaml(name, text))] == []


def test_short_forms_are_valid() -> None:
    assert read_texts([("gtm.yaml", SHORT_FORMS)])
    assert errors_in(read_yaml("gtm.yaml", SHORT_FORMS)) == []


def test_a_misspelled_field_is_marked_at_every_level() -> None:
    data = read_yaml("gtm.yaml", SHORT_FORMS)
    for mapping in list(mappings_in(data)):
        mapping["wieght"] = 1
        (error,) = errors_in(data)
        assert "'wieght' was unexpected" in error or "not valid under any" in error
        del mapping["wieght"]


@pytest.mark.parametrize("monitor", [{"protocol": "htp"}, {"protocol": "ping", "path": "/"}, {}])
def test_a_monitor_has_only_the_fields_of_its_protocol(monitor: dict[str, str]) -> None:
    assert len(errors_in({"monitors": [{"name": "web", **monitor}]})) == 1
