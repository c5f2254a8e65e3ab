"""Decodes the JSON of the API into the types in `results`.

The node may be of another release. Fields that are unknown here are ignored, missing ones get their defaults, and a
missing or unknown reason is the sentence beside it. Other values are taken as they are, because a newer node may have
states that this release does not know.
"""

from __future__ import annotations

from collections.abc import Hashable, Iterable, Mapping
from dataclasses import MISSING, Field, fields, is_dataclass
from enum import StrEnum
from functools import cache, lru_cache
from itertools import chain, repeat
from types import NoneType, UnionType
from typing import Any, TypeVar, cast, get_args, get_origin, get_type_hints

from pydantic_core import SchemaValidator, core_schema, from_json, to_json
from pydantic_core.core_schema import CoreSchema, ValidationInfo

from trunkline.errors import Problem
from trunkline.reasons.reason import Reason, read_reason

T = TypeVar("T")

SENTENCES = ("because", "detail", "body")
"""The first of these fields that a type has is the sentence for `reason`. That for `effect_reason` is `effect`."""


def decode(body: bytes, shape: type[T]) -> T:
    """Raises ValueError if the body has another structure."""
    found: T = _validator(cast(Hashable, shape)).validate_json(body)
    return found


def rows_of(shape: type[T]) -> type[tuple[T, ...]]:
    """The type of a list with rows of this type."""
    return tuple[shape, ...]  # type: ignore[valid-type]  # mypy knows no variables in types


def read_problems(written: Iterable[Any], reasons: Iterable[Any]) -> list[Problem]:
    """Problems or warnings, whose reasons are in a list beside them. Nodes of earlier versions send no reasons."""
    return [
        Problem(one["place"], one["field"], read_reason(reason, one["message"], one["remedy"]))
        for one, reason in zip(written, chain(reasons, repeat(None)), strict=False)
    ]


@cache
def _validator(shape: Hashable) -> SchemaValidator:
    schemas = _Schemas()
    return SchemaValidator(core_schema.definitions_schema(schemas.of(shape), [*schemas.definitions.values()]))


class _Schemas:
    """Creates the schemas of Pydantic's decoder. `definitions` has one for each dataclass, because some contain
    themselves."""

    def __init__(self) -> None:
        self.definitions: dict[str, CoreSchema] = {}

    def of(self, shape: Any) -> CoreSchema:
        """The schema of a type."""
        origin = get_origin(shape)
        arguments = get_args(shape)
        if is_dataclass(shape):
            return self._reference(shape)
        if origin is UnionType and NoneType in arguments:
            return core_schema.nullable_schema(self.of(arguments[0]))
        if origin is tuple:
            return core_schema.tuple_schema([self.of(arguments[0])], variadic_item_index=0)
        if origin in (Mapping, dict):
            return core_schema.dict_schema(values_schema=self.of(arguments[1]))
        if isinstance(shape, type) and issubclass(shape, StrEnum):
            members = {one.value: one for one in shape}
            return core_schema.no_info_plain_validator_function(lambda found: members.get(found, found))
        return core_schema.any_schema()

    def _reference(self, shape: Any) -> CoreSchema:
        name = f"{shape.__module__}.{shape.__name__}"
        if name not in self.definitions:
            self.definitions[name] = core_schema.any_schema()  # ends the recursion
            self.definitions[name] = self._of_dataclass(shape, name)
        return core_schema.definition_reference_schema(name)

    def _of_dataclass(self, shape: Any, name: str) -> CoreSchema:
        """Derived fields come first, because `warnings` are read together with `warning_reasons`."""
        hints = get_type_hints(shape)
        own = sorted(fields(shape), key=lambda field: field.init)
        read = [core_schema.dataclass_field(field.name, self._of_field(field, hints)) for field in own]
        return core_schema.dataclass_schema(
            shape,
            core_schema.dataclass_args_schema(shape.__name__, read),
            [field.name for field in own],
            post_init=hasattr(shape, "__post_init__"),
            ref=name,
            slots=True,
        )

    def _of_field(self, field: Field[Any], hints: Mapping[str, Any]) -> CoreSchema:
        shape: Any = hints[field.name]
        schema: CoreSchema
        if shape in (Reason, Reason | None):
            return _reason_schema(field.name, hints, is_optional=shape is not Reason)
        if shape == tuple[Problem, ...]:
            schema = core_schema.with_info_plain_validator_function(_read_warnings)
        else:
            schema = self.of(shape) if field.init else core_schema.any_schema()
        if field.default_factory is not MISSING:
            return core_schema.with_default_schema(schema, default_factory=field.default_factory)
        return schema if field.default is MISSING else core_schema.with_default_schema(schema, default=field.default)


def _read_warnings(found: Any, info: ValidationInfo) -> tuple[Problem, ...]:
    return tuple(read_problems(found, info.data["warning_reasons"]))


def _reason_schema(name: str, hints: Mapping[str, Any], *, is_optional: bool) -> CoreSchema:
    sentence = name.removesuffix("_reason") if "_" in name else next((one for one in SENTENCES if one in hints), "")

    def read(found: Any, given: Mapping[str, Any]) -> Reason | None:
        text = given.get(sentence) or ""
        return None if is_optional and found is None and not text else _shared_reason(to_json(found), text)

    return core_schema.with_default_schema(
        core_schema.with_info_plain_validator_function(lambda found, info: read(found, info.data)),
        default_factory=lambda given: read(None, given),
        default_factory_takes_data=True,
    )


@lru_cache(10_000)
def _shared_reason(found: bytes, sentence: str) -> Reason:
    """Thousands of rows have the same reason: it is one object, and read once."""
    return read_reason(from_json(found), sentence)
