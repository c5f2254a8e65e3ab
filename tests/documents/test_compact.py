"""Compact documents are equal to those that Pydantic creates, and take less memory."""

import sys

import pytest

from tests.support import given

DOCUMENTS = [
    given.pool("P", ["a", "b"]),
    given.domain("www.example.com", ["P"]),
    given.zone("example.com", given.records("www", "A", "192.0.2.1")),
    *given.addresses("a"),
]


@pytest.mark.parametrize("document", DOCUMENTS, ids=lambda document: document.kind)
def test_compact_document_is_equal(document):
    plain = type(document).model_validate(document.model_dump(exclude_unset=True))
    small = plain.model_copy(deep=True).compact()
    assert (small, repr(small), small.model_dump_json()) == (plain, repr(plain), plain.model_dump_json())
    assert small.model_fields_set == plain.model_fields_set
    assert sys.getsizeof(small.__dict__) < sys.getsizeof(plain.__dict__)


def test_a_copy_has_fields_of_its_own():
    first, second = (address.model_copy(update={"remark": ""}) for address in given.addresses("a", "b"))
    changed = first.model_copy(update={"enabled": False})
    assert "enabled" in changed.model_fields_set
    assert "enabled" not in first.model_fields_set | second.model_fields_set
    assert (first.enabled, second.enabled, changed.enabled) == (True, True, False)
