"""Parses documents from YAML or JSON, and reports every problem with its location, field and remedy."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from difflib import get_close_matches
from functools import partial
from typing import Any, NamedTuple, TypeVar

from pydantic import ValidationError

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document, Part
from trunkline.documents.field_problem import problems_of
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.decode import SURROGATE
from trunkline.documents.reading.json_errors import ascii_punctuation, json_mistake
from trunkline.documents.reading.json_text import DECODER, has_escaped_surrogate
from trunkline.documents.reading.known_domains import domain_in_data
from trunkline.documents.reading.long_texts import values_too_long
from trunkline.documents.reading.secret_values import hidden, is_secret, shown_path
from trunkline.documents.reading.text_length import Path
from trunkline.documents.reading.value_errors import coerced_booleans, short_repr, value_error
from trunkline.documents.settings import Settings
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

P = TypeVar("P", bound=Part)


class RawDocument(NamedTuple):
    """The data of a document before validation. `locate` returns the source of a field, such as file and line."""

    section: str
    data: Any
    locate: Callable[[Path], str]


class ParsedDocument(NamedTuple):
    """A valid document, and the locations of its fields.

    `warnings` are about the source text. `only_records` says that it is from a zone file: the other fields of a stored
    zone keep their values.
    """

    document: Document
    locate: Callable[[Path], str]
    warnings: tuple[Problem, ...] = ()
    only_records: bool = False


Progress = Callable[[int, int], None]
"""Is called with the number of texts that were read, and of all."""


def read_texts(
    texts: Iterable[tuple[str, str]], progress: Progress = lambda done, total: None
) -> tuple[ParsedDocument, ...]:
    """All documents of (source, YAML text) pairs; raises DocumentError with all problems in all texts.

    Invalid texts are parsed again with full-width punctuation replaced by ASCII.
    """
    texts = tuple(texts)
    try:
        return _read_texts(texts, progress)
    except DocumentError as error:
        corrected = tuple((source, ascii_punctuation(text)) for source, text in texts)
        if corrected == texts:
            raise _in_json(texts) or error from None
    try:
        return _read_texts(corrected, progress)
    except DocumentError as error:
        raise _in_json(corrected) or error from None


def _in_json(texts: Sequence[tuple[str, str]]) -> DocumentError | None:
    """The mistakes that only JSON has: they cause other errors, which would mislead."""
    found = [(source, json_mistake(text)) for source, text in texts]
    problems = [Problem(f"{source}:{mistake[0]}", "", mistake[1]) for source, mistake in found if mistake]
    return DocumentError(problems) if problems else None


def _read_texts(texts: Sequence[tuple[str, str]], progress: Progress) -> tuple[ParsedDocument, ...]:
    problems: list[Problem] = []

    def raw() -> Iterator[RawDocument]:
        for number, (source, text) in enumerate(texts):
            progress(number, len(texts))
            try:
                yield from _raw_from_text(source, text)
            except Exception as error:
                problems.extend(problems_of(error, source))

    return read_raw(raw(), problems)


def read_data(data: Any, source: str = "body") -> tuple[ParsedDocument, ...]:
    """All documents in parsed data: a mapping of sections to lists of documents."""
    return read_raw(_raw_from_sections(data, lambda path: ".".join(map(str, (source, *path)))))


def read_raw(raw: Iterable[RawDocument], problems: Sequence[Problem] = ()) -> tuple[ParsedDocument, ...]:
    """Validates each document, and refuses two of the same kind and name.

    `problems` are those of reading `raw`: they are reported first, and may be added while it is read.
    """
    parsed: dict[tuple[str, str], ParsedDocument] = {}
    found: list[Problem] = []
    for one in raw:
        try:
            one_parsed = _read_one(one)
        except Exception as error:
            found.extend(problems_of(error, one.locate(())))
            continue
        document = one_parsed.document
        first = parsed.setdefault((document.kind, document.key), one_parsed)
        if first is not one_parsed:
            found.append(duplicate(document, one.locate(()), first))
    if found := [*problems, *found]:
        raise DocumentError(found)
    return tuple(parsed.values())


def _read_one(raw: RawDocument) -> ParsedDocument:
    model = SECTIONS[raw.section]
    if model is AccessDomain and (similar := domain_in_data(raw.data)):
        return ParsedDocument(similar, raw.locate)
    document = read_document(model, raw.data, raw.locate)
    return ParsedDocument(document, raw.locate, coerced_booleans(document, raw.data, raw.locate))


def duplicate(document: Document, location: str, first: ParsedDocument) -> Problem:
    """The problem of a second document with the same kind and name."""
    reason = Reason("second_document", kind=document.kind, name=document.key, first=first.locate(()))
    is_single = isinstance(document, Settings)
    return Problem(location, "name", reason.with_remedy(Reason("combine_both")) if is_single else reason)


def read_document(model: type[P], data: Any, locate: Callable[[Path], str]) -> P:
    """Validates a document or a part of one; raises DocumentError with a problem for each invalid field."""
    if not isinstance(data, (dict, Mapping)):  # the test for dict is much faster
        reason = Reason("not_a_document", given=short_repr(data))
        is_hidden = is_secret((f"{getattr(model, 'kind', '')}s",))
        raise DocumentError([Problem(locate(()), "", hidden(reason) if is_hidden else reason)])
    actual = model.model_for(data) if issubclass(model, Document) else model
    if long := values_too_long(actual, data):
        raise DocumentError([Problem(locate(path), shown_path(path), reason) for path, reason in long])
    try:
        return model.model_validate(data).compact()
    except ValidationError as error:
        raise DocumentError([*_problems(actual, error.errors(), locate)]) from None


def _problems(model: type[Part], errors: Sequence[Any], locate: Callable[[Path], str]) -> Iterator[Problem]:
    for error in errors:
        if not _is_consequence(error, errors):
            path: Path = tuple(step for step in error["loc"] if step != "[key]")
            yield Problem(locate(path), shown_path(path), _reason(model, error, path))


def _is_consequence(error: Any, errors: Sequence[Any]) -> bool:
    """Whether a list is too short only because entries are invalid. These have errors of their own."""
    path = error["loc"]
    return error["type"] == "too_short" and any(one["loc"][: len(path)] == path != one["loc"] for one in errors)


def _reason(model: type[Part], error: Any, path: Path) -> Reason:
    if error["type"] == "extra_forbidden":
        if issubclass(model, Document) and (elsewhere := model.lacks_field(".".join(map(str, path)))):
            return elsewhere
        known = tuple(_part_at(model, path[:-1]).model_fields)
        return Reason("unknown_field", remedy=nearest(str(path[-1]), known))
    reason = value_error(error)
    if path and error["input"] in (0, False, ""):
        field = _part_at(model, path[:-1]).model_fields.get(str(path[-1]))
        if field and field.default is None:  # then it probably means that there is no value
            return reason.with_remedy(Reason("leave_out_for_none"))
    return reason


def _part_at(model: type[Any], path: Path) -> type[Any]:
    """The class of the part at a path: Pool, ("addresses", 2) → AddressReference."""
    for step in path:
        if isinstance(step, str):
            annotation = model.model_fields[step].annotation
            found = (annotation, *getattr(annotation, "__args__", ()))
            model = next((one for one in found if hasattr(one, "model_fields")), model)
    return model


def nearest(word: str, known: Sequence[str]) -> Reason:
    """Suggests the most similar of the known words, or all of them."""
    close = get_close_matches(word, known, n=1)
    return Reason("did_you_mean", name=close[0]) if close else Reason("valid", names=tuple(known))


def _raw_from_text(source: str, text: str) -> Iterator[RawDocument]:
    from trunkline.documents.reading.yaml_text import YamlLines, read_yaml  # slow to import

    data = _read_json(text) or read_yaml(source, text)
    return iter(()) if data is None else _raw_from_sections(data, YamlLines(source, text))


def _read_json(text: str) -> Any:
    """The data of a valid JSON text, otherwise None. The YAML reader would take twenty times as long."""
    has_invalid_bytes = not text.isascii() and SURROGATE.search(text)
    if has_invalid_bytes or has_escaped_surrogate(text):
        return None
    try:
        return DECODER.decode(text)
    except (ValueError, RecursionError):
        return None


def _raw_from_sections(data: Any, locate: Callable[[Path], str]) -> Iterator[RawDocument]:
    if not isinstance(data, Mapping):
        reason = Reason("not_sections", given=short_repr(data), names=tuple(SECTIONS))
        raise DocumentError([Problem(locate(()), "", reason)])
    problems = []
    for section, value in data.items():
        if section not in SECTIONS:
            reason = Reason("unknown_section", remedy=nearest(str(section), tuple(SECTIONS)))
            problems.append(Problem(locate((section,)), str(section), reason))
        elif value is not None and not isinstance(value, list):
            reason = Reason("not_a_section", given=short_repr(value))
            problems.append(Problem(locate((section,)), section, hidden(reason) if is_secret((section,)) else reason))
    if problems:
        raise DocumentError(problems)
    return (
        RawDocument(section, item, partial(_locate_in, locate, section, index))
        for section, items in data.items()
        for index, item in enumerate(items or ())
    )


def _locate_in(locate: Callable[[Path], str], section: str, index: int, path: Path) -> str:
    return locate((section, index, *path))
