"""Limits on the length of texts in new and changed documents.

They are not part of the field types, because stores of older versions may contain longer texts and must stay readable.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass
from functools import cache
from typing import TYPE_CHECKING, Any, get_args

from pydantic import BaseModel

from trunkline.errors import Problem
from trunkline.reasons.reason import Reason

if TYPE_CHECKING:  # it imports this module
    from trunkline.documents.document import Document


@dataclass(frozen=True, slots=True)
class MaxText:
    """Annotation of a text field: its maximum length. The description of the field mentions it too."""

    characters: int


REMARK = MaxText(10_000)
REASON = MaxText(4_000)
SHORT = MaxText(500)
"""For titles and names."""
ADDRESS = MaxText(16_000)
"""For URLs and paths."""
CONTENT = MaxText(65_536)
"""For the expected content of a reply."""

MAX_BODY = 64 * 1024 * 1024
"""Bytes of a file with documents, and of a request; enough for 200,000 documents."""

MAX_VALUE = 300_000
"""Characters of any other value. A record of 65,535 bytes needs 262,911 if every byte is an escape like \\065."""

MAX_DEPTH = 8
"""Levels of lists and mappings that are searched; no document has more."""

Path = tuple[str | int, ...]
"""The fields and list indexes that lead to a value."""


def texts_too_long(documents: Iterable[Document], before: Mapping[tuple[str, str], Document]) -> list[Problem]:
    """Texts above their limits, except those that the stored document already has in the same field."""
    problems: list[Problem] = []
    for document in documents:
        if found := list(_too_long(document)):
            old = before.get((document.kind, document.key))
            kept = {(_field(path), text) for path, text, _ in _too_long(old)} if old else set()
            for path, text, most in found:
                if (_field(path), text) not in kept:
                    reason = Reason("text_too_long", count=len(text), limit=most)
                    problems.append(Problem(f"{document.kind} {document.key}", ".".join(map(str, path)), reason))
    return problems


def values_too_long(model: type[BaseModel], data: Mapping[Any, Any]) -> list[tuple[Path, Reason]]:
    """Path and reason for each value that is too long to be valid.

    Called before validation, which would take minutes for a value of many megabytes. Fields with a limit of their own
    are checked by `texts_too_long`, which accepts texts that are already stored.
    """
    checked = {name: value for name, value in data.items() if name not in _limited(model)}
    found = _long_values(checked, MAX_DEPTH)
    return [(path, Reason("value_too_long", count=size, limit=MAX_VALUE)) for path, size in found]


def _long_values(data: Any, depth: int) -> list[tuple[Path, int]]:
    """Path and length of each long text. A zone may have a million records: so paths are only built for what is found,
    and classes are compared, which is faster than isinstance. Parsed YAML and JSON have no subclasses."""
    found: list[tuple[Path, int]] = []
    for step, value in data.items() if data.__class__ is dict else enumerate(data):
        kind = value.__class__
        if step.__class__ is str and len(step) > MAX_VALUE:
            found.append(((f"{step[:20]}...",), len(step)))
        elif kind is str:
            if len(value) > MAX_VALUE:
                found.append(((step,), len(value)))
        elif (kind is dict or kind is list or kind is tuple) and depth and (inner := _long_values(value, depth - 1)):
            found += [((step, *path), size) for path, size in inner]
    return found


def _field(path: Path) -> Path:
    """The path without list indexes, because the list may have been sorted."""
    return tuple(step for step in path if isinstance(step, str))


def _too_long(part: BaseModel, path: Path = ()) -> Iterator[tuple[Path, str, int]]:
    """Path, text and limit of each text that is too long."""
    for name, most in _limited(type(part)).items():
        value = getattr(part, name)
        if isinstance(value, str):
            if len(value) > most > 0:
                yield (*path, name), value, most
        elif isinstance(value, BaseModel):
            yield from _too_long(value, (*path, name))
        elif isinstance(value, tuple):
            for index, one in enumerate(value):
                yield from _too_long(one, (*path, name, index))


@cache
def _limited(model: type[BaseModel]) -> Mapping[str, int]:
    """Fields with their limits; 0 for fields whose parts contain such fields. Records have none, so they are
    skipped."""
    found = {}
    for name, field in model.model_fields.items():
        most = next((one.characters for one in field.metadata if isinstance(one, MaxText)), 0)
        if most or any(map(_limited, _parts(field.annotation))):
            found[name] = most
    return found


def _parts(annotation: Any) -> Iterator[type[BaseModel]]:
    if isinstance(annotation, type) and issubclass(annotation, BaseModel):
        yield annotation
    for argument in get_args(annotation):
        yield from _parts(argument)
