"""The settings for the answer when nothing is available, from documents to the engine's responses."""

from typing import Any

import pytest

from tests.engine.published import Published, world

ONE = "192.0.2.1"
TWO = "192.0.2.2"


@pytest.mark.parametrize(
    ("setting", "expected"),
    [
        ({"all_down": "all_addresses"}, ONE),
        ({"all_down": "records", "all_down_records": ["192.0.2.77"]}, "192.0.2.77"),
        ({"all_down": "records", "all_down_records": ["sorry.example.net"]}, "sorry.example.net."),
        ({"all_down": "servfail"}, "SERVFAIL"),
        ({"all_down": "empty"}, "NOERROR"),
        ({"all_down": "last_good"}, TWO),
        ({"all_down": "as_if_up"}, ONE),
    ],
    ids=["all addresses", "given addresses", "a given name", "a failure", "no records", "the last good", "as if up"],
)
def test_when_all_is_down_the_configured_answer_is_given(setting: dict[str, Any], expected: str) -> None:
    published = Published.of(world("sequence", **setting))
    published.check_answers(("a1 a3", TWO), ("a1 a2 a3", expected))
    published.restart()
    assert published.query() == expected
    published.check_answers(("", ONE))
