"""The base class of all documents, and common field types."""

from collections.abc import Iterator, Mapping
from functools import cache
from typing import Annotated, Any, ClassVar, Self, get_args

from pydantic import BaseModel, BeforeValidator, ConfigDict, Field, StringConstraints

from trunkline.documents.containers.compact import compact_copy, make_compact
from trunkline.documents.former_defaults import former_defaults
from trunkline.documents.line_names import code_of_line, line_named, similar_line
from trunkline.documents.new_fields import omit_new_defaults
from trunkline.documents.reading.text_length import REMARK
from trunkline.documents.values.words import items_of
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
    if not isinstance(value, str):
        return value
    code = code_of_line(value)
    if not code.isidentifier() and len(code) <= 200 and not line_named(code):
        lines = tuple(map(line_named, items_of(code)))
        if len(lines) > 1 and all(lines):
            raise ValueError(
                Reason("several_lines_in_one", given=repr(value), example=f"[{', '.join(items_of(code))}]")
            )
    is_name = " " in code or not code.isascii()
    if is_name and (similar := similar_line(code)):
        raise ValueError(Reason("line_missing", name=code, close=similar))
    return code


LineReference = Annotated[LineCode, BeforeValidator(_line_code)]
"""A line, by its code or its name."""

Serial = Annotated[int, Field(strict=True, ge=1, le=1_000_000)]
"""Order in a list: the smallest number is first."""

Weight = Annotated[int, Field(strict=True, ge=1, le=100)]
"""Relative share of the answers."""

MAX_TTL = 2_147_483_647
"""RFC 2181 section 8."""

Ttl = Annotated[int, Field(strict=True, ge=0, le=MAX_TTL)]
"""Seconds."""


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

    @classmethod
    def with_plain_parts(cls, data: Mapping[str, Any]) -> Mapping[str, Any]:
        """Data with the same meaning that are validated faster: a class with very many parts makes them itself."""
        return data

    def compact(self) -> Self:
        """Makes this object and its parts use less memory, and returns it. A node can have millions of parts."""
        make_compact(self)
        for name in _fields_with_parts(type(self)):
            value = self.__dict__[name]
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

    def for_any_release(self) -> dict[str, Any]:
        """Like `without_defaults`, but with the fields whose default differs between releases."""
        data = self.without_defaults()
        if omitted := former_defaults(type(self)).keys() - data.keys():
            data |= self.__pydantic_serializer__.to_python(self, mode="json", include=omitted)
        return data

    def model_copy(self, *, update: Mapping[str, Any] | None = None, deep: bool = False) -> Self:
        """A copy with the values in `update`, which are not validated. The copy is compact (see `compact`), and does
        not inherit the values of cached properties."""
        if deep:
            return super().model_copy(update=update, deep=True)
        return compact_copy(self, update or {})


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
    def with_former_defaults(cls, body: Mapping[str, Any]) -> Mapping[str, Any]:
        """The data to parse for a body that is stored, or that a node has sent."""
        absent = former_defaults(cls.model_for(body))
        return {**absent, **body} if absent else body

    @classmethod
    def lacks_field(cls, field: str) -> Reason | None:
        """Explains an unknown field: the reason says which other classes of this kind have the field. Returns None if
        no class has it."""
        return None


def parts_in(annotation: Any) -> Iterator[type[Part]]:
    """The classes of parts that occur in a type annotation."""
    if isinstance(annotation, type) and issubclass(annotation, Part):
        yield annotation
    for argument in get_args(annotation):
        yield from parts_in(argument)


@cache
def _fields_with_parts(model: type[Part]) -> tuple[str, ...]:
    """The names of the fields whose values can contain other parts."""
    return tuple(name for name, field in model.model_fields.items() if any(parts_in(field.annotation)))
