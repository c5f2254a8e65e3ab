"""Shortens data that have very many errors. Pydantic cannot stop after some errors, and needs a kilobyte for each."""

from collections.abc import Iterable, Iterator, Mapping
from itertools import filterfalse, islice
from typing import Any

from pydantic import ValidationError

from trunkline.documents.document import Part, parts_in
from trunkline.documents.reading.text_length import MAX_DEPTH

MANY_VALUES = 10_000
"""The errors in data with more values are counted in advance."""

PORTION = 1000
"""About so many values are validated at once while errors are counted."""

Entry = tuple[Any, Any]
"""The index or key of a value, and the value."""


def is_large(data: Mapping[Any, Any]) -> bool:
    """Whether the errors of these data could take much memory."""
    return _size(data) > MANY_VALUES


def shortened(model: type[Part], data: Mapping[Any, Any], max_errors: int) -> dict[Any, Any]:
    """The data with only the first unknown fields. Each list and mapping ends soon after `max_errors` errors.

    So the result has the same first errors as the data, and equals them if they have few errors.
    """
    fields = model.model_fields
    first_unknown = set(islice(filterfalse(fields.__contains__, data), PORTION))
    kept = {field: value for field, value in data.items() if field in fields or field in first_unknown}
    for field in kept.keys() - first_unknown:
        if _size(kept[field]) > PORTION:
            kept[field] = _shortened_value(model, field, kept[field], max_errors)
    return kept


def _shortened_value(model: type[Part], field: str, value: Any, max_errors: int) -> Any:
    part = next(parts_in(model.model_fields[field].annotation), None)
    is_mapping = type(value) is dict
    if part and is_mapping:
        return shortened(part, value, max_errors)
    kept: list[Entry] = []
    error_count = 0
    for portion in _portions(value.items() if is_mapping else enumerate(value), part, max_errors):
        kept += portion
        error_count += _error_count(model, field, _like(value, portion))
        if error_count > max_errors + PORTION:  # some errors only follow from others, and are not reported
            break
    return _like(value, kept)


def _portions(entries: Iterable[Entry], part: type[Part] | None, max_errors: int) -> Iterator[list[Entry]]:
    """The entries, a few at a time. One that is a large `part` is shortened."""
    portion: list[Entry] = []
    portion_size = 0
    for key, member in entries:
        size = 1 + _size(member)
        if size > PORTION and part and type(member) is dict:
            member = shortened(part, member, max_errors)
        portion.append((key, member))
        portion_size += size
        if portion_size >= PORTION:
            yield portion
            portion = []
            portion_size = 0
    if portion:
        yield portion


def _like(value: Any, entries: list[Entry]) -> Any:
    return dict(entries) if type(value) is dict else [member for _, member in entries]


def _error_count(model: type[Part], field: str, value: Any) -> int:
    try:
        model.model_validate({field: value})
    except ValidationError as error:
        return sum(details["loc"][:1] == (field,) for details in error.errors(include_url=False))
    return 0


def _size(value: Any, depth: int = MAX_DEPTH) -> int:
    """How many values are inside a value. Parsed YAML and JSON contain no subclasses, so types are compared."""
    if type(value) is dict:
        value = value.values()
    elif type(value) is not list:
        return 0
    size = len(value)
    for member in value if depth else ():
        if type(member) is dict or type(member) is list:
            size += _size(member, depth - 1)
    return size
