"""Makes immutable Pydantic objects smaller, and creates them without validation.

Pydantic creates a dictionary and a set of field names for each object. Compact objects of the same class share the keys
of their dictionaries (PEP 412), and those with equal sets share one set.
"""

from collections.abc import Collection, Mapping
from functools import cache, lru_cache
from typing import Any

from pydantic import BaseModel

# The objects refuse assignments, so these functions write to Pydantic's slots directly.
_set_fields = vars(BaseModel)["__dict__"].__set__
_set_explicit_names = vars(BaseModel)["__pydantic_fields_set__"].__set__
_set_extra = vars(BaseModel)["__pydantic_extra__"].__set__
_set_private = vars(BaseModel)["__pydantic_private__"].__set__


def make_compact(part: BaseModel) -> None:
    """Makes this object compact, but not the objects in its fields."""
    explicit_names = shared_set(frozenset(part.__pydantic_fields_set__))
    if explicit_names is part.__pydantic_fields_set__:  # it is compact already
        return
    fields = empty_fields(type(part)).copy()
    fields.update(part.__dict__)
    _set_fields(part, fields)
    _set_explicit_names(part, explicit_names)


def compact_copy[M: BaseModel](part: M, changes: Mapping[str, Any]) -> M:
    """A compact copy with these changes, which are not validated. It lacks the values of cached properties."""
    explicit_names = shared_set(frozenset({*part.model_fields_set, *changes}))
    fields = fields_from(type(part), part)
    fields.update(changes)
    return construct(type(part), fields, explicit_names)


def construct[M: BaseModel](model: type[M], fields: dict[str, Any], explicit_names: Collection[str]) -> M:
    """An object with these values, without validation. `explicit_names` are the fields that were set explicitly."""
    part = object.__new__(model)
    _set_fields(part, fields)
    _set_explicit_names(part, explicit_names)
    _set_extra(part, None)
    _set_private(part, None)
    return part


def fields_from(model: type[BaseModel], source: BaseModel) -> dict[str, Any]:
    """The values that `source` has for the fields of `model`, in a compact dictionary."""
    values = source.__dict__
    fields = empty_fields(model).copy()
    for name in fields:
        fields[name] = values[name]
    return fields


@lru_cache(1000)
def shared_set(names: frozenset[str]) -> set[str]:
    """One set for all compact objects that have set these fields explicitly."""
    return set(names)


@cache
def empty_fields(model: type[BaseModel]) -> dict[str, Any]:
    """A dictionary with None for each field of the class. Its copies share their keys.

    Python shares keys only among the attribute dictionaries of instances of one class. In the first 30 or so instances
    it also reserves room for further attributes. So this creates 33 instances, and returns the dictionary of the last.
    """
    plain_class = type("Fields", (), {})
    for _ in range(33):
        instance = plain_class()
        for key in model.model_fields:
            setattr(instance, key, None)
    attributes: dict[str, Any] = vars(instance)
    return attributes
