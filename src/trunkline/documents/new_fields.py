"""Leaves a new field out of JSON while it has its default, because older clients, agents and nodes refuse unknown
fields.

A field is new unless `data/always_serialized.json` lists it under the name of its class. The fields in that file
have a default too, but programs can rely on finding them in every response. The file never gets new entries.
Fields whose default has changed are never left out either, because each release would fill in its own.
"""

import json
import operator
from collections.abc import Mapping, Sequence
from functools import cache, partial
from importlib.resources import files

from pydantic import BaseModel

from trunkline.documents.former_defaults import former_defaults


def omit_new_defaults(model: type[BaseModel]) -> None:
    """Makes a model leave out its new fields while they have their defaults. Its serializer must not be built yet."""
    fields_by_class = _always_serialized()
    old_fields = {name for base in model.__mro__ for name in fields_by_class.get(base.__name__, ())}
    for name, field in model.model_fields.items():
        if name in old_fields or name in former_defaults(model):
            field.exclude_if = None  # the field may be inherited from a class in which it is new
        elif not field.is_required():
            default = field.get_default(call_default_factory=True)
            field.exclude_if = partial(operator.eq, default)


@cache
def _always_serialized() -> Mapping[str, Sequence[str]]:
    text = files(__package__).joinpath("data", "always_serialized.json").read_text(encoding="utf-8")
    fields_by_class: Mapping[str, Sequence[str]] = json.loads(text)
    return fields_by_class
