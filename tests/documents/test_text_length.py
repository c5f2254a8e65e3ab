"""Texts have a limit, which their descriptions name, and which does not apply to stored documents."""

import json
from collections.abc import Iterator
from typing import Any, get_args

import pytest
from pydantic import BaseModel

from tests.support.given import address
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.kinds import KINDS
from trunkline.documents.monitors.http import HttpMonitor
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.documents.pool import Address, Override
from trunkline.documents.reading.long_texts import texts_too_long
from trunkline.documents.reading.read import read_document
from trunkline.documents.reading.text_length import MaxText
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError


def models(model: type[BaseModel]) -> Iterator[type[BaseModel]]:
    """It, what is derived from it, and the parts that its fields hold."""
    yield model
    for derived in model.__subclasses__():
        yield from models(derived)
    for field in model.model_fields.values():
        for part in parts(field.annotation):
            yield from models(part)


def parts(annotation: Any) -> Iterator[type[BaseModel]]:
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        yield annotation
    for argument in get_args(annotation):
        yield from parts(argument)


MODELS = sorted({model for kind in KINDS.values() for model in models(kind)}, key=lambda model: model.__name__)


@pytest.mark.parametrize("model", MODELS)
def test_descriptions_mention_limits_and_schemas_do_not(model: type[BaseModel]) -> None:
    for name, field in model.model_fields.items():
        for limit in field.metadata:
            if isinstance(limit, MaxText):
                assert f"at most {limit.characters:,} characters" in (field.description or ""), name
                assert "maxLength" not in json.dumps(model.model_json_schema().get("properties", {}).get(name))


LONG_TEXT = "x" * 1_000_000

TOO_LONG: list[tuple[Document, str]] = [
    (address("a").model_copy(update={"remark": LONG_TEXT}), "remark"),
    (Location(name="a", city=LONG_TEXT), "city"),
    (Override(name="a", state="up", reason=LONG_TEXT), "reason"),
    (
        ContactGroup(name="a", channels=(Channel(url="json://a"), Channel(url="json://b", title=LONG_TEXT))),
        "channels.1.title",
    ),
    (HttpMonitor(name="a", protocol="http", path=f"/{LONG_TEXT}"), "path"),
]


@pytest.mark.parametrize(("document", "field"), TOO_LONG, ids=[field for _, field in TOO_LONG])
def test_a_text_above_its_limit_is_reported(document: Document, field: str) -> None:
    (problem,) = texts_too_long([document], {})
    assert (problem.place, problem.field) == (f"{document.kind} a", field)
    assert "and the limit is " in problem.message
    assert problem.remedy
    assert len(str(problem)) < 200


def test_stored_long_texts_are_accepted_and_new_ones_refused() -> None:
    before = ContactGroup(name="ops", remark="r" * 10_001, channels=(Channel(url="json://a", title="t" * 501),))
    old = {("contact_group", "ops"): before}
    first = Channel(url="json://new")
    after = before.model_copy(update={"channels": (first, *before.channels)})
    assert texts_too_long([after], old) == []
    (problem,) = texts_too_long([after.model_copy(update={"remark": "s" * 10_001})], old)
    assert problem.field == "remark"
    assert texts_too_long([before.model_copy(update={"remark": "r" * 10_000})], old) == []


VALUES: list[tuple[type[Document], dict[str, Any], str]] = [
    (Address, {"endpoint": LONG_TEXT}, "endpoint"),
    (Zone, {"records": [{"type": "TXT", "data": ["a", LONG_TEXT]}]}, "records.0.data.1"),
    (Zone, {"records": [{"type": "TXT", LONG_TEXT: ["a"]}]}, f"records.0.{'x' * 20}..."),
    (Monitor, {"protocol": "dns", "query_name": LONG_TEXT}, "query_name"),
]


@pytest.mark.parametrize(("model", "data", "field"), VALUES, ids=[field for _, _, field in VALUES])
def test_a_huge_value_is_refused_before_validation(model: type[Document], data: dict[str, Any], field: str) -> None:
    with pytest.raises(DocumentError) as refused:
        read_document(model, {"name": "a", **data}, lambda path: "here")
    (problem,) = refused.value.problems
    assert (problem.field, problem.message) == (field, "has 1,000,000 characters, and the limit is 300,000")


def test_a_huge_text_with_a_limit_of_its_own_can_be_read_from_the_store() -> None:
    stored = read_document(Location, {"name": "a", "city": LONG_TEXT}, lambda path: "here")
    assert stored.city == LONG_TEXT


def test_deep_nesting_is_left_to_validation() -> None:
    data: Any = []
    for _ in range(900):
        data = [data]
    with pytest.raises(DocumentError, match="endpoint: should be text"):
        read_document(Address, {"name": "a", "endpoint": data}, lambda path: "here")


def test_the_longest_record_is_accepted() -> None:
    text = " ".join(['"' + r"\000" * 255 + '"'] * 253)
    records = [{"type": "NS", "data": ["ns1"]}, {"name": "t", "type": "TXT", "data": [text]}]
    zone = read_document(Zone, {"name": "example.com", "records": records}, lambda path: "here")
    assert list(zone.contents.problems) == []
