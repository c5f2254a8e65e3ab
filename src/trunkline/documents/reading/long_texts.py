"""Finds texts that are longer than the limits in `text_length`."""

from collections.abc import Iterable, Mapping
from functools import cache
from typing import Any, NamedTuple

from pydantic import BaseModel

from trunkline.documents.document import Document, parts_in
from trunkline.documents.reading.text_length import MAX_DEPTH, MAX_VALUE, MaxText, Path
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason


class _LongText(NamedTuple):
    path: Path
    text: str
    limit: int


def texts_too_long(documents: Iterable[Document], before: Mapping[tuple[str, str], Document]) -> list[Problem]:
    """A problem for each text that exceeds the limit of its field.

    `before` has the stored documents. A long text is accepted if the stored document has it in the same field.
    """
    problems: list[Problem] = []
    for document in documents:
        long_texts = _long_texts(document)
        if not long_texts:
            continue
        stored = before.get((document.kind, document.key))
        stored_texts = _long_texts(stored) if stored else []
        tolerated = {(_without_indexes(path), text) for path, text, _ in stored_texts}
        for path, text, limit in long_texts:
            if (_without_indexes(path), text) not in tolerated:
                reason = Reason("text_too_long", count=len(text), limit=limit)
                problems.append(Problem(f"{document.kind} {document.key}", ".".join(map(str, path)), reason))
    return problems


def values_too_long(model: type[BaseModel], data: Mapping[Any, Any]) -> list[tuple[Path, Reason]]:
    """Path and reason for each value that is too long to be valid.

    Called before validation, which would take minutes for a value of many megabytes. Fields with a limit of their own
    are checked by `texts_too_long`, which accepts texts that are already stored.
    """
    problems = []
    for path, length in _long_values(dict(data), MAX_DEPTH):
        field = path[0]
        if field not in _limits(model):
            problems.append((path, Reason("value_too_long", count=length, limit=MAX_VALUE)))
    return problems


def _long_values(data: Any, depth: int) -> list[tuple[Path, int]]:
    """The path and length of each key and each text that is longer than MAX_VALUE.

    A zone may have a million records, so this must be fast. Paths are built only for long texts. Types are compared
    directly, which is faster than isinstance, and is safe because parsed YAML and JSON contain no subclasses.
    """
    long_values: list[tuple[Path, int]] = []
    entries = data.items() if type(data) is dict else enumerate(data)
    for step, value in entries:
        kind = type(value)
        if type(step) is str and len(step) > MAX_VALUE:
            long_values.append(((f"{step[:20]}...",), len(step)))
        elif kind is str:
            if len(value) > MAX_VALUE:
                long_values.append(((step,), len(value)))
        elif depth and (kind is dict or kind is list or kind is tuple):
            for path, length in _long_values(value, depth - 1):
                long_values.append(((step, *path), length))
    return long_values


def _without_indexes(path: Path) -> Path:
    """The path without list indexes, because an entry may have another index in the stored document."""
    return tuple(step for step in path if isinstance(step, str))


def _long_texts(part: BaseModel, path: Path = ()) -> list[_LongText]:
    """The texts that exceed the limit of their field, in a document or a part of one, including nested parts."""
    long_texts = []
    for name, limit in _limits(type(part)).items():
        value = getattr(part, name)
        if isinstance(value, str):
            if limit and len(value) > limit:
                long_texts.append(_LongText((*path, name), value, limit))
        elif isinstance(value, BaseModel):
            long_texts += _long_texts(value, (*path, name))
        elif isinstance(value, tuple):
            for index, member in enumerate(value):
                long_texts += _long_texts(member, (*path, name, index))
    return long_texts


@cache
def _limits(model: type[BaseModel]) -> Mapping[str, int]:
    """The limit of each field that has one. A field has the value 0 if only the parts inside it have limits.

    Records have no limits, so the many records of a zone are not searched.
    """
    limits = {}
    for name, field in model.model_fields.items():
        limit = next((annotation.characters for annotation in field.metadata if isinstance(annotation, MaxText)), 0)
        if limit or any(map(_limits, parts_in(field.annotation))):
            limits[name] = limit
    return limits
