"""The base class of all documents, and common field types."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from functools import cache, lru_cache
from typing import Annotated, Any, ClassVar, NamedTuple, Self, TypeVar, get_args

from pydantic import BaseModel, BeforeValidator, ConfigDict, Field, StringConstraints

from trunkline.documents.line_names import code_of_line
from trunkline.documents.new_fields import omit_new_defaults
from trunkline.documents.reading.text_length import REMARK
from trunkline.reasons.reason import Reason

NAME = r"^[^\s/\x00-\x1f\x7f][^/\x00-\x1f\x7f]*$"
CODE = r"^[a-z][a-z0-9_-]*$"
PRINTABLE = r"^[\x20-\x7e]+$"
HEADER_VALUE = r"^[\x20-\x7e\t]*$"
PATH = r"^/[\x21-\x7e]*$"

CODE_BY_PATTERN: Mapping[str, str] = {
    NAME: "invalid_name",
    CODE: "invalid_line_code",
    PRINTABLE: "not_one_line_of_ascii",
    HEADER_VALUE: "not_one_line_of_ascii",
    PATH: "invalid_path",
}
"""For each pattern, the code of the reason for a text that does not match it."""

Name = Annotated[str, StringConstraints(min_length=1, max_length=128, pattern=NAME)]
"""A document's name: any script, spaces allowed inside, no slash, because it is part of URLs."""

LineCode = Annotated[str, StringConstraints(pattern=CODE, max_length=64)]
"""A line's code, such as cn_telecom_guangdong."""


def _line_code(value: Any) -> Any:
    return code_of_line(value) if isinstance(value, str) else value


LineReference = Annotated[LineCode, BeforeValidator(_line_code)]
"""A line, by its code or its name."""

Serial = Annotated[int, Field(strict=True, ge=1, le=1_000_000)]
"""Order in a list: the smallest number is first."""

Weight = Annotated[int, Field(strict=True, ge=1, le=100)]
"""Relative share of the answers."""

Ttl = Annotated[int, Field(strict=True, ge=0, le=2_147_483_647)]
"""Seconds; RFC 2181 section 8 gives the upper bound."""


P = TypeVar("P", bound="Part")


class Part(BaseModel):
    """A value inside a document."""

    model_config = ConfigDict(
        frozen=True,
        extra="forbid",
        str_strip_whitespace=True,
        defer_build=True,
        hide_input_in_errors=True,  # tracebacks must not show secrets
    )

    @classmethod
    def __pydantic_init_subclass__(cls, **kwargs: Any) -> None:
        omit_new_defaults(cls)

    def compact(self) -> Self:
        """Makes this object and its parts use less memory, and returns it. A node can have millions of parts.

        Pydantic creates a dictionary and a set of field names for each object. After this call, objects of the same
        class share the keys of their dictionaries (PEP 412), and objects with equal sets share one set. This is safe
        because documents are immutable.
        """
        empty_fields, fields_with_parts = _layout(type(self))
        fields = empty_fields.copy()
        fields.update(self.__dict__)
        _set_fields(self, fields)
        _set_explicit_names(self, _shared_set(frozenset(self.__pydantic_fields_set__)))
        for name in fields_with_parts:
            value = fields[name]
            if isinstance(value, tuple):
                for member in value:
                    member.compact()
            elif isinstance(value, Part):
                value.compact()
        return self

    def without_defaults(self) -> dict[str, Any]:
        """The JSON data of the fields that do not have their default. Faster than `model_dump`."""
        data: dict[str, Any] = self.__pydantic_serializer__.to_python(self, mode="json", exclude_defaults=True)
        return data

    def model_copy(self, *, update: Mapping[str, Any] | None = None, deep: bool = False) -> Self:
        """A copy with the values in `update`, which are not validated. The copy is compact (see `compact`), and does
        not inherit the values of cached properties."""
        if deep:
            return super().model_copy(update=update, deep=True)
        changes = update or {}
        explicit_names = _shared_set(frozenset({*self.model_fields_set, *changes}))
        fields = fields_from(type(self), self)
        fields.update(changes)
        return construct(type(self), fields, explicit_names)


class Document(Part):
    """A configuration object, identified by its kind and name."""

    # isinstance() is slow for Pydantic's classes, so code that runs for each of very many objects compares `kind` or
    # `type()` instead.
    kind: ClassVar[str]
    name: Name = Field(description="the name by which other objects refer to it")
    remark: Annotated[str, REMARK] = Field("", description="a comment; at most 10,000 characters")

    @property
    def key(self) -> str:
        """Identifies the document among those of its kind; usually its name."""
        return self.name

    @classmethod
    def model_for(cls, data: Mapping[str, Any]) -> type[Document]:
        """The class to parse this data with; a kind can have several."""
        return cls

    @classmethod
    def lacks_field(cls, field: str) -> Reason | None:
        """Explains an unknown field: the reason says which other classes of this kind have the field. Returns None if
        no class has it."""
        return None


# Parts refuse assignments, so these functions write to Pydantic's slots directly.
_set_fields = vars(BaseModel)["__dict__"].__set__
_set_explicit_names = vars(BaseModel)["__pydantic_fields_set__"].__set__
_set_extra = vars(BaseModel)["__pydantic_extra__"].__set__
_set_private = vars(BaseModel)["__pydantic_private__"].__set__


def construct(model: type[P], fields: dict[str, Any], explicit_names: Collection[str]) -> P:
    """A part with these values, without validation. `explicit_names` are the fields that were set explicitly."""
    part = object.__new__(model)
    _set_fields(part, fields)
    _set_explicit_names(part, explicit_names)
    _set_extra(part, None)
    _set_private(part, None)
    return part


def fields_from(model: type[Part], source: Part) -> dict[str, Any]:
    """The values that `source` has for the fields of `model`, in a compact dictionary."""
    values = source.__dict__
    fields = _layout(model).empty_fields.copy()
    for name in fields:
        fields[name] = values[name]
    return fields


def parts_in(annotation: Any) -> Iterator[type[Part]]:
    """The classes of parts that occur in a type annotation."""
    if isinstance(annotation, type) and issubclass(annotation, Part):
        yield annotation
    for argument in get_args(annotation):
        yield from parts_in(argument)


@lru_cache(1000)
def _shared_set(names: frozenset[str]) -> set[str]:
    return set(names)


class _Layout(NamedTuple):
    """What `Part.compact` needs to know about a class."""

    empty_fields: dict[str, Any]
    """A dictionary with None for each field of the class. Its copies share their keys, which saves memory."""
    fields_with_parts: tuple[str, ...]
    """The names of the fields whose values can contain other parts."""


@cache
def _layout(model: type[Part]) -> _Layout:
    fields_with_parts = tuple(name for name, field in model.model_fields.items() if any(parts_in(field.annotation)))
    return _Layout(_dictionary_with_shared_keys(model.model_fields), fields_with_parts)


def _dictionary_with_shared_keys(keys: Collection[str]) -> dict[str, Any]:
    """A dictionary whose copies share their keys.

    Python shares keys only among the attribute dictionaries of instances of one class. In the first 30 or so instances
    it also reserves room for further attributes. So this creates 33 instances, and returns the dictionary of the last.
    """
    plain_class = type("Fields", (), {})
    for _ in range(33):
        instance = plain_class()
        for key in keys:
            setattr(instance, key, None)
    attributes: dict[str, Any] = vars(instance)
    return attributes
