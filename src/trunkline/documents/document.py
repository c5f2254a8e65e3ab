"""The base class of all documents, and common field types."""

from __future__ import annotations

from collections.abc import Collection, Iterator, Mapping
from functools import cache, lru_cache
from typing import Annotated, Any, ClassVar, Self, TypeVar, get_args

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

REASONS_OF_PATTERNS: Mapping[str, str] = {
    NAME: "invalid_name",
    CODE: "invalid_line_code",
    PRINTABLE: "not_one_line_of_ascii",
    HEADER_VALUE: "not_one_line_of_ascii",
    PATH: "invalid_path",
}
"""The code of the reason why a text does not match."""

Name = Annotated[str, StringConstraints(min_length=1, max_length=128, pattern=NAME)]
"""A document's name: any script, spaces allowed inside, no slash, because it is part of URLs."""

LineCode = Annotated[str, StringConstraints(pattern=CODE, max_length=64)]
"""A line's code, such as cn_telecom_guangdong."""

LineReference = Annotated[LineCode, BeforeValidator(lambda one: code_of_line(one) if isinstance(one, str) else one)]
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
        """The same object with less memory, and so the parts in it: a node with 100,000 names has many more of them.

        Pydantic creates a dictionary and a set of field names for each object. Here objects of a class share the keys
        of their dictionaries (PEP 412), and equal sets are one object. Nobody may change these: documents are
        immutable.
        """
        for value in self.__dict__.values():
            for one in value if isinstance(value, tuple) else (value,):
                if isinstance(one, Part):
                    one.compact()
        fill(self, _shared_keys(type(self), self.__dict__), _shared_set(frozenset(self.model_fields_set)))
        return self

    def model_copy(self, *, update: Mapping[str, Any] | None = None, deep: bool = False) -> Self:
        """A copy with other values, which must be valid. It is compact, and has no cached properties."""
        if deep:
            return super().model_copy(update=update, deep=True)
        changed = dict(update or {})
        fields = {name: self.__dict__[name] for name in type(self).model_fields} | changed
        names = _shared_set(frozenset({*self.model_fields_set, *changed}))
        return fill(object.__new__(type(self)), _shared_keys(type(self), fields), names)


class Document(Part):
    """A configuration object, identified by its kind and name."""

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
        """Says which other models of this kind have a field that this one lacks; None if there is none."""
        return None


_set = object.__setattr__
"""Documents refuse assignments."""


def fill(part: P, fields: dict[str, Any], names: Collection[str]) -> P:
    """Sets the values of a part and the names of those that were given, without validation."""
    _set(part, "__dict__", fields)
    _set(part, "__pydantic_fields_set__", names)
    _set(part, "__pydantic_extra__", None)
    _set(part, "__pydantic_private__", None)
    return part


def parts_in(annotation: Any) -> Iterator[type[Part]]:
    """The classes of parts that occur in a type annotation."""
    if isinstance(annotation, type) and issubclass(annotation, Part):
        yield annotation
    for argument in get_args(annotation):
        yield from parts_in(argument)


@lru_cache(1000)
def _shared_set(names: frozenset[str]) -> set[str]:
    return set(names)


def _shared_keys(model: type[Part], fields: Mapping[str, Any]) -> dict[str, Any]:
    """An equal dictionary that shares its keys with those of other objects of this class."""
    holder = _holder(model)()
    for name, value in fields.items():
        setattr(holder, name, value)
    shared: dict[str, Any] = vars(holder)
    return shared


@cache
def _holder(model: type[Part]) -> type[Any]:
    """A class whose instances have these attributes. Python reserves memory for further ones until it has created some
    instances with all of them."""
    holder = type(model.__name__, (), {})
    for _ in range(2):
        first = holder()
        for name in model.model_fields:
            setattr(first, name, None)
    for _ in range(30):
        holder()
    return holder
