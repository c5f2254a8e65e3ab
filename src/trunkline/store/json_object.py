"""JSON objects that are kept as text. Most are never parsed, which saves the memory and time of dictionaries."""

import json
from collections.abc import Iterator, Mapping
from typing import Any

lazy from pydantic import PlainSerializer

from trunkline.errors import EntryUnreadable
from trunkline.reasons.reason import Reason

Source = tuple[object, ...]
"""Where a JSON text comes from, as the words for an error message, such as `("pool", "web", "in", path)`."""

_ENCODER = json.JSONEncoder(
    check_circular=False, sort_keys=True, ensure_ascii=False, allow_nan=False, separators=(",", ":")
)


class JsonObject(Mapping[str, Any]):
    """A JSON object that is parsed when a field is first read.

    An invalid text raises EntryUnreadable, whose message names the `source`. The constructor raises it if the text is
    not enclosed in braces. Other errors are found only when the text is parsed.
    """

    __slots__ = ("_fields", "_source", "text")

    def __init__(self, text: str, source: Source = ()) -> None:
        self.text = text
        self._source = source
        self._fields: dict[str, Any] | None = None
        is_in_braces = type(text) is str and text[:1] == "{" and text[-1:] == "}"
        if not is_in_braces:  # parse the suspect text now, so that the error is raised at once
            self._fields = decode(text, describe(source))

    @property
    def fields(self) -> dict[str, Any]:
        """The object as a dictionary."""
        if self._fields is None:
            self._fields = self.parse()
        return self._fields

    def parse(self) -> dict[str, Any]:
        """The object as a new dictionary. Unlike `fields`, this method does not cache the dictionary."""
        return decode(self.text, describe(self._source))

    def __getitem__(self, name: str) -> Any:
        return self.fields[name]

    def __iter__(self) -> Iterator[str]:
        return iter(self.fields)

    def __len__(self) -> int:
        return len(self.fields)

    def __eq__(self, other: object) -> bool:
        if isinstance(other, JsonObject) and self.text == other.text:
            return True
        return super().__eq__(other)

    __hash__ = None  # type: ignore[assignment]  # like a dictionary

    def __repr__(self) -> str:
        return f"JsonObject({self.text!r})"


def decode(text: object, source: str) -> dict[str, Any]:
    """Parses a JSON object. Raises EntryUnreadable, which names the `source`, if the text is anything else."""
    try:
        body = json.loads(text)  # type: ignore[arg-type]  # a damaged column may hold any type
    except (ValueError, TypeError) as error:
        raise EntryUnreadable(Reason("stored_body_not_json", source=source, error=str(error))) from error
    if not isinstance(body, dict):
        raise EntryUnreadable(Reason("stored_body_not_object", source=source))
    return body


def describe(source: Source) -> str:
    """The words of a source as one text."""
    return " ".join(map(str, source))


def encode(body: Mapping[str, Any]) -> str:
    """The JSON text of a body; equal bodies have equal texts."""
    return body.text if isinstance(body, JsonObject) else _ENCODER.encode(body)


def quoted(text: str) -> str:
    """The text as a JSON string, with quotes and escapes."""
    return _ENCODER.encode(text)


def fields_of(body: Mapping[str, Any]) -> Mapping[str, Any]:
    """The body as a plain dictionary, because JSON libraries do not accept a JsonObject."""
    return body.fields if isinstance(body, JsonObject) else body


class AsDictionary:
    """An annotation that makes Pydantic serialize a body as a dictionary."""

    def __get_pydantic_core_schema__(self, source: Any, handler: Any) -> Any:
        return PlainSerializer(fields_of).__get_pydantic_core_schema__(source, handler)
