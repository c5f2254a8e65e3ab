"""Files with valid JSON take the JSON parser, with the results and the lines that the YAML reader would give."""

import json

import pytest

from trunkline.documents.reading.read import read_texts
from trunkline.errors import DocumentError

ADDRESS = {"name": "a", "endpoint": "192.0.2.1"}

SECTIONS = {
    "valid": {"addresses": [ADDRESS], "pools": [{"name": "p", "addresses": ["a"]}]},
    "other scripts": {"addresses": [{**ADDRESS, "remark": "北京 😀"}]},
    "warning": {"addresses": [{**ADDRESS, "enabled": "yes"}]},
    "invalid field": {"addresses": [ADDRESS, {"name": "b", "endpoint": "192.0.2.256"}]},
    "second object": {"addresses": [ADDRESS, ADDRESS]},
    "unknown section": {"adresses": [ADDRESS]},
    "no sections": [ADDRESS],
}


def outcome(text: str) -> object:
    try:
        return [(parsed.document, parsed.warnings, parsed.locate(("name",))) for parsed in read_texts([("file", text)])]
    except DocumentError as error:
        return [str(problem) for problem in error.problems]


@pytest.mark.parametrize("ensure_ascii", [False, True])
@pytest.mark.parametrize("case", SECTIONS)
def test_json_is_read_like_the_same_text_as_yaml(case: str, ensure_ascii: bool) -> None:
    text = json.dumps(SECTIONS[case], indent=1, ensure_ascii=ensure_ascii)
    assert outcome(text) == outcome(f"{text}\n# only YAML has comments")


def test_a_field_that_occurs_twice_is_refused_with_its_line() -> None:
    with pytest.raises(DocumentError) as refusal:
        read_texts([("file", '{"addresses": [{"name": "a",\n"name": "b"}]}')])
    (problem,) = refusal.value.problems
    assert (problem.place, problem.reason.code) == ("file:2", "yaml_field_twice")


def test_a_problem_in_json_that_is_not_yaml_is_still_reported() -> None:
    with pytest.raises(DocumentError) as refusal:
        read_texts([("file", '{"addresses": [{"name": "a", "remark": "\x7f"}]}')])
    (problem,) = refusal.value.problems
    assert (problem.place, problem.field) == ("file:1", "endpoint")
