"""New fields are left out of JSON while they have their default."""

import json
from importlib.resources import files

import pytest

import trunkline.api.app  # noqa: F401  # imports all models
from tests.support import given
from trunkline.documents.document import Part
from trunkline.documents.pool import Address
from trunkline.documents.settings import Settings


class FutureAddress(Address):
    zones: tuple[str, ...] = ()


@pytest.mark.parametrize(("zones", "expected"), [((), None), (("east",), ["east"])])
def test_new_field_is_serialized_only_when_it_is_used(zones: tuple[str, ...], expected: list[str] | None) -> None:
    body = FutureAddress(name="a", endpoint="192.0.2.1", zones=zones).model_dump(mode="json")
    assert body.get("zones") == expected
    assert body["enabled"] is True
    assert "capacity" not in body


@pytest.mark.parametrize(("protocol", "is_serialized"), [("https", True), ("grpc", True), ("redis", False)])
def test_inherited_field_is_new_only_in_the_classes_that_lacked_it(protocol: str, is_serialized: bool) -> None:
    assert ("verify" in given.monitor(protocol=protocol).model_dump()) is is_serialized


def test_settings_have_the_fields_that_earlier_clients_accept() -> None:
    fields = Settings().model_dump().keys()
    assert "by_line" in fields
    assert not fields & {"stale_seconds", "alerts"}


def test_established_fields_are_listed_under_the_present_names_of_their_classes() -> None:
    listed = json.loads(files("trunkline.documents").joinpath("data", "always_serialized.json").read_text())
    models = [Part]
    for model in models:
        models.extend(model.__subclasses__())
    assert listed.keys() - {model.__name__ for model in models} == set()
