"""Mistakes in JSON are named as such, with their line, although documents are read as YAML."""

import pytest

from trunkline.api.bodies import parse_json
from trunkline.documents.reading.json_errors import json_mistake
from trunkline.documents.reading.read import read_texts
from trunkline.errors import BadRequest, DocumentError

ADDRESS = '{"name": "a", "endpoint": "192.0.2.1"}'

MISTAKES = {
    "comment before a name": (f'{{\n// ours\n"addresses": [{ADDRESS}]}}', 2, "JSON has no comments"),
    "comment after a value": (f'{{"addresses": [\n{ADDRESS}, // http://x\n{ADDRESS}]}}', 2, "JSON has no comments"),
    "comment after a number": ('{"zones": [{"name": "a.b",\n"ttl": 60 // short\n}]}', 2, "JSON has no comments"),
    "comment of several lines": (f'/* ours\n*/{{"addresses": [{ADDRESS}]}}', 1, "JSON has no comments"),
    "comment in a list": (f'{{"addresses": [\n/* ours */\n{ADDRESS}]}}', 2, "JSON has no comments"),
    "several objects": (f'{{"addresses": [{ADDRESS}]}}\n{{"pools": []}}', 2, "a second JSON value begins"),
    "missing comma": (f'{{"addresses": [{ADDRESS}\n{ADDRESS}]}}', 2, "a comma is missing before this {"),
    "missing comma after a value": ('{"zones": [{"name": "a.b"\n"ttl": 60}]}', 2, 'a comma is missing before this "'),
}


@pytest.mark.parametrize("case", MISTAKES)
def test_mistakes_in_json_are_named(case: str) -> None:
    text, line, message = MISTAKES[case]
    with pytest.raises(DocumentError) as refused:
        read_texts([("gtm.json", text)])
    (problem,) = refused.value.problems
    assert (problem.place, problem.message) == (f"gtm.json:{line}", message)
    with pytest.raises(BadRequest, match=f"broken JSON in line {line}: {message}"):
        parse_json(text.encode())


@pytest.mark.parametrize("text", [f'{{"addresses": [{ADDRESS},]}}', f'{{"addresses": [{ADDRESS}],\n}}'])
def test_a_last_comma_is_accepted_in_files_and_named_in_requests(text: str) -> None:
    assert len(read_texts([("gtm.json", text)])) == 1
    with pytest.raises(BadRequest, match="JSON allows no comma after the last element"):
        parse_json(text.encode())


def test_urls_in_yaml_are_no_comments() -> None:
    with pytest.raises(DocumentError, match="unknown section"):
        read_texts([("gtm.yaml", "{addresses: [{name: a, endpoint: 192.0.2.1, remark: http://example.com/}], x: 1}")])


@pytest.mark.parametrize("text", ['{"pools": }', "[" * 100_000, f"[{'1' * 5000}]"], ids=["no value", "deep", "digits"])
def test_other_mistakes_are_not_taken_for_typical_ones(text: str) -> None:
    assert json_mistake(text, is_strict=True) is None
