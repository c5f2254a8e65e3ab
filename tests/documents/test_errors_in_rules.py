"""An internal error in one document is reported by its name, and hides nothing about the others."""

from collections.abc import Iterator
from typing import Any

import pytest

from tests.support import given
from tests.support.given import KNOWN_LINES, config, records
from trunkline.documents.document import Document
from trunkline.documents.field_problem import FieldProblem
from trunkline.documents.reading import read
from trunkline.documents.validation import check, warn
from trunkline.errors import DocumentError
from trunkline.reasons.reason import text

BROKEN = given.zone("broken.example")
OTHER = given.zone("other.example", records("ns1", "A", "192.0.2.1"))
ERROR = f"an internal error: KeyError at {__name__}:"


def rule(document: Document, *_: Any) -> Iterator[FieldProblem]:
    if document is BROKEN:
        raise KeyError("a bug")
    yield FieldProblem("name", text("found"))


@pytest.mark.parametrize("examine", [warn.warn, lambda config: check.check(config, KNOWN_LINES)])
def test_other_documents_are_examined(examine: Any, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(warn, "_warnings_of_document", rule)
    monkeypatch.setattr(check, "_problems_of", rule)
    first, second = examine(config(BROKEN, OTHER))
    assert str(first).startswith(f"zone broken.example: {ERROR}")
    assert str(second) == "zone other.example: name: found"


def test_other_documents_are_read(monkeypatch: pytest.MonkeyPatch) -> None:
    def read_one(raw: read.RawDocument, max_problems: int) -> read.ParsedDocument:
        if raw.data["name"] == "broken":
            raise KeyError("a bug")
        return original(raw, max_problems)

    original = read._parse
    monkeypatch.setattr(read, "_parse", read_one)
    source = "addresses:\n- {name: broken}\n- {name: wrong}\n"
    with pytest.raises(DocumentError) as refused:
        read.read_texts([("a.yaml", source), ("b.yaml", "pools: 5")])
    messages = [str(problem) for problem in refused.value.problems]
    assert len(messages) == 3
    assert any(message.startswith(f"a.yaml:2: {ERROR}") for message in messages)
    assert any(message.startswith("a.yaml:3: endpoint") for message in messages)
