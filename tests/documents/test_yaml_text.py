"""YAML without implicit types, deep nesting or expanding aliases."""

from contextlib import suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.documents.reading.yaml_text import MAX_DEPTH, read_yaml
from trunkline.errors import DocumentError


def refusal(text: str) -> str:
    with pytest.raises(DocumentError) as caught:
        read_yaml("gtm.yaml", text)
    (problem,) = caught.value.problems
    return str(problem)


@pytest.mark.parametrize(
    "word",
    ["on", "off", "yes", "no", "n", "010", "0x10", "1:30", "1_000", "2026-06-01", ".nan", ".inf", "1.2.3.4", "="],
)
def test_unquoted_words_stay_text(word: str) -> None:
    assert read_yaml("", f"a: {word}") == {"a": word}


@pytest.mark.parametrize(
    ("text", "value"),
    [
        *(("true", True), ("False", False), ("~", None), ("", None), ("null", None), ("0", 0), ("-12", -12)),
        *(("1.5", 1.5), (".5", 0.5), ("1e3", 1000.0), ("'1'", "1"), ('"true"', "true"), ("!!str 1", "1"), ("''", "")),
    ],
)
def test_numbers_booleans_and_null_are_converted(text: str, value: object) -> None:
    found = read_yaml("", f"a: {text}")["a"]
    assert (type(found), found) == (type(value), value)


def test_field_names_are_text() -> None:
    assert read_yaml("", "1: a\ntrue: b\n~: c\n") == {"1": "a", "true": "b", "~": "c"}


@pytest.mark.parametrize("text", ["", "# nothing\n", "---\n", "~"])
def test_empty_texts(text: str) -> None:
    assert read_yaml("", text) is None


@pytest.mark.parametrize(
    ("text", "location", "reason"),
    [
        ("a: 1\n---\nb: 2\n", ":2", "a second YAML document begins"),
        ("a: 1\n? [x]\n: 1\n", ":2", "a field name must be text"),
        ("a: 1\nb: 2\na: 3\n", ":3", "a is set twice, first in line 1"),
        ("a: 1\nb: *x\n", ":2", "no anchor &x"),
        ("a: &x [*x]\n", ":1", "no anchor &x"),
        ("a: 1\nb: !!python/object/apply:os.system [ls]\n", ":2", "unknown tag"),
        ("a: !!binary aGk=\n", ":1", "unknown tag"),
        ("a: {<<: 1}\n", ":1", "<< needs a mapping"),
        ("a: 1\nb: \x01\n", ":2", "the control character U+0001 is not allowed"),
        ("a: 1\nb: \udcfc\n", ":2", "the byte 0xfc in '\ufffd' is not UTF-8 text (save it as UTF-8: type"),
        ("a: 1\nb: \ud800\n", ":2", "surrogates not allowed"),
    ],
)
def test_ambiguous_yaml_is_refused_with_its_line(text: str, location: str, reason: str) -> None:
    message = refusal(text)
    assert message.startswith(f"gtm.yaml{location}: ")
    assert reason in message


@pytest.mark.parametrize("text", ["[" * 100_000, "{a: " * 100_000, "- " * 100_000], ids=["lists", "mappings", "block"])
def test_deep_nesting_is_refused(text: str) -> None:
    assert f"nested deeper than {MAX_DEPTH} levels" in refusal(text)


def test_exponential_aliases_are_refused() -> None:
    laughs = ["a: &l0 [ha, ha, ha, ha, ha, ha, ha, ha, ha]"]
    laughs += [f"a{n}: &l{n} [{', '.join([f'*l{n - 1}'] * 9)}]" for n in range(1, 12)]
    assert refusal("\n".join(laughs)).startswith("gtm.yaml:6: aliases repeat more than 100000 values")


def test_an_ordinary_text() -> None:
    text = "pools:\n  - {name: North, addresses: [a, '1', 2], on: on}\n  - name: 010\n    remark: |\n      text\n"
    first = {"name": "North", "addresses": ["a", "1", 2], "on": "on"}
    assert read_yaml("", text) == {"pools": [first, {"name": "010", "remark": "text\n"}]}


def test_aliases_and_merge_keys() -> None:
    parsed = read_yaml("", "- &a {x: 1, y: 2}\n- *a\n- {<<: *a, y: 3}\n- {<<: [{z: 1}, *a], x: 4}\n")
    assert parsed == [{"x": 1, "y": 2}, {"x": 1, "y": 2}, {"x": 1, "y": 3}, {"z": 1, "x": 4, "y": 2}]


def test_field_names_can_have_anchors_and_be_aliases() -> None:
    assert read_yaml("", "- {&field x: 1}\n- {*field : 2}\n") == [{"x": 1}, {"x": 2}]


@given(st.text())
def test_any_text_is_parsed_or_refused(text: str) -> None:
    with suppress(DocumentError):
        read_yaml("gtm.yaml", text)
