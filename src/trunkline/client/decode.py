"""Decodes the JSON of the API into the types in `results`.

The node may run another release. Unknown fields are ignored, and missing fields get their defaults. A missing or
unknown reason is replaced with a plain text reason, made from the English sentence in a field such as `because`. Other
values are not validated, because a newer node may have states that this release does not know.
"""

from collections.abc import Hashable, Iterable, Mapping
from dataclasses import MISSING, Field, fields, is_dataclass
from enum import StrEnum
from functools import cache, lru_cache
from types import NoneType, UnionType
from typing import Any, cast, get_args, get_origin, get_type_hints

from pydantic_core import SchemaValidator, core_schema, from_json, to_json
from pydantic_core.core_schema import CoreSchema, ValidationInfo

from trunkline.errors import Problem
from trunkline.reasons.reason import Reason, read_reason

SENTENCE_FIELDS = ("because", "detail", "body")
"""The fields that can hold the English sentence for the field `reason`, in order of preference.

For a field `NAME_reason`, the sentence is in the field `NAME`.
"""


def decode[T](body: bytes, shape: type[T]) -> T:
    """Decodes JSON into this type; raises ValueError if it has another structure."""
    result: T = _validator(cast(Hashable, shape)).validate_json(body)
    return result


def rows_of[T](shape: type[T]) -> type[tuple[T, ...]]:
    """The type `tuple[shape, ...]`, into which a JSON list of such rows is decoded."""
    return tuple[shape, ...]  # type: ignore[valid-type]  # mypy allows no variables in types


def read_problems(bodies: Iterable[Any], reasons: Iterable[Any]) -> list[Problem]:
    """Decodes problems or warnings. `reasons` has the reason for each of `bodies`."""
    problems = []
    for body, reason_body in zip(bodies, reasons, strict=False):
        reason = read_reason(reason_body, body["message"], body["remedy"])
        problems.append(Problem(body["place"], body["field"], reason))
    return problems


@cache
def _validator(shape: Hashable) -> SchemaValidator:
    schemas = _Schemas()
    root = schemas.of(shape)
    return SchemaValidator(core_schema.definitions_schema(root, list(schemas.definitions.values())))


class _Schemas:
    """Creates schemas for Pydantic's decoder.

    Each dataclass gets an entry in `definitions` and is used by reference, because some dataclasses are recursive.
    """

    def __init__(self) -> None:
        self.definitions: dict[str, CoreSchema] = {}

    def of(self, shape: Any) -> CoreSchema:
        """The schema of a type."""
        origin = get_origin(shape)
        arguments = get_args(shape)
        if shape is Reason:
            return core_schema.no_info_plain_validator_function(lambda body: read_reason(body, ""))
        if is_dataclass(shape):
            return self._reference(shape)
        if origin is UnionType and NoneType in arguments:
            return core_schema.nullable_schema(self.of(arguments[0]))
        if origin is tuple:
            return core_schema.tuple_schema([self.of(arguments[0])], variadic_item_index=0)
        if origin in (Mapping, dict):
            return core_schema.dict_schema(values_schema=self.of(arguments[1]))
        if isinstance(shape, type) and issubclass(shape, StrEnum):
            members = {member.value: member for member in shape}
            return core_schema.no_info_plain_validator_function(lambda value: members.get(value, value))
        return core_schema.any_schema()

    def _reference(self, shape: Any) -> CoreSchema:
        name = f"{shape.__module__}.{shape.__name__}"
        if name not in self.definitions:
            # A placeholder, so that a dataclass that contains itself does not recurse forever.
            self.definitions[name] = core_schema.any_schema()
            self.definitions[name] = self._dataclass_schema(shape, name)
        return core_schema.definition_reference_schema(name)

    def _dataclass_schema(self, shape: Any, name: str) -> CoreSchema:
        """The schema of a dataclass.

        Fields with `init=False` are decoded first, because decoding `warnings` needs the field `warning_reasons`.
        """
        hints = get_type_hints(shape)
        ordered_fields = sorted(fields(shape), key=lambda field: field.init)
        field_schemas = [
            core_schema.dataclass_field(field.name, self._field_schema(field, hints)) for field in ordered_fields
        ]
        return core_schema.dataclass_schema(
            shape,
            core_schema.dataclass_args_schema(shape.__name__, field_schemas),
            [field.name for field in ordered_fields],
            post_init=hasattr(shape, "__post_init__"),
            ref=name,
            slots=True,
        )

    def _field_schema(self, field: Field[Any], hints: Mapping[str, Any]) -> CoreSchema:
        shape: Any = hints[field.name]
        schema: CoreSchema
        if shape in (Reason, Reason | None):
            return _reason_schema(field.name, hints, is_optional=shape is not Reason)
        if shape == tuple[Problem, ...]:
            schema = core_schema.with_info_plain_validator_function(_read_warnings)
        elif field.init:
            schema = self.of(shape)
        else:
            schema = core_schema.any_schema()
        if field.default_factory is not MISSING:
            return core_schema.with_default_schema(schema, default_factory=field.default_factory)
        if field.default is not MISSING:
            return core_schema.with_default_schema(schema, default=field.default)
        return schema


def _read_warnings(bodies: Any, info: ValidationInfo) -> tuple[Problem, ...]:
    return tuple(read_problems(bodies, info.data["warning_reasons"]))


def _reason_schema(name: str, hints: Mapping[str, Any], *, is_optional: bool) -> CoreSchema:
    """The schema of a field that holds a Reason.

    Its validator also reads the field that has the reason's English sentence. That field is decoded earlier.
    """
    is_note = is_optional and not name.endswith("reason")  # such as `flapping`: no other field has its sentence
    sentence_field = "" if is_note else _sentence_field(name, hints)

    def read(body: Any, earlier_fields: Mapping[str, Any]) -> Reason | None:
        sentence = earlier_fields.get(sentence_field) or ""
        if is_optional and body is None and not sentence:
            return None
        return _shared_reason(to_json(body), sentence)

    schema = core_schema.with_info_plain_validator_function(lambda body, info: read(body, info.data))
    # Without a sentence, null stays None. Pydantic handles that itself; calling `read` would be slow in long lists.
    if is_optional and not sentence_field:
        return core_schema.with_default_schema(core_schema.nullable_schema(schema), default=None)
    return core_schema.with_default_schema(
        schema,
        default_factory=lambda earlier_fields: read(None, earlier_fields),
        default_factory_takes_data=True,
    )


def _sentence_field(reason_field: str, hints: Mapping[str, Any]) -> str:
    """The name of the field that has this reason as an English sentence; empty if there is none."""
    if "_" in reason_field:
        return reason_field.removesuffix("_reason")
    return next((name for name in SENTENCE_FIELDS if name in hints), "")


@lru_cache(10_000)
def _shared_reason(json_text: bytes, sentence: str) -> Reason:
    """Decodes a reason once, and shares the object: thousands of rows can have the same reason."""
    return read_reason(from_json(json_text), sentence)
