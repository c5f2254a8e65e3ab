"""Parses documents from YAML or JSON, and reports each problem with its location, field and remedy."""

from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from difflib import get_close_matches
from functools import partial
from itertools import filterfalse
from typing import Any, NamedTuple

from pydantic import ValidationError

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document, Part, parts_in
from trunkline.documents.field_problem import first_problems, problems_of
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.line import CustomLine
from trunkline.documents.reading.json_errors import ascii_punctuation, json_mistake
from trunkline.documents.reading.json_text import read_json
from trunkline.documents.reading.known_domains import domain_in_data
from trunkline.documents.reading.long_texts import values_too_long
from trunkline.documents.reading.many_errors import is_large, shortened
from trunkline.documents.reading.secret_values import hidden, is_secret, shown_path
from trunkline.documents.reading.text_length import Path
from trunkline.documents.reading.value_errors import coerced_booleans, short_repr, value_error
from trunkline.documents.settings import Settings
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
lazy from trunkline.documents.reading.yaml_text import YamlLines, read_yaml

MAX_PROBLEMS = 100
"""Reading stops after this many problems. Describing a problem takes far longer than reading a valid document."""

Known = Mapping[tuple[str, str], Document]
"""Valid documents by kind and key. Data that are exactly those of one of them need no validation, and no memory."""

NONE_KNOWN: Known = frozendict()


class RawDocument(NamedTuple):
    """The data of a document before validation."""

    section: str
    data: Any
    locate: Callable[[Path], str]
    """Returns where the field at a path is in the source, such as a file name and a line number."""
    is_short: bool = False
    """Whether the source text of the whole document is too short to contain a value longer than MAX_VALUE."""


class ParsedDocument(NamedTuple):
    """A valid document, with information about its source."""

    document: Document
    locate: Callable[[Path], str]
    """Returns where the field at a path is in the source, such as a file name and a line number."""
    warnings: tuple[Problem, ...] = ()
    """Warnings about the source text."""
    only_records: bool = False
    """Whether the document is from a zone file. It then replaces only the records of a stored zone."""


Progress = Callable[[int, int], None]
"""A callback that gets the number of texts read so far, and the total number."""


def read_texts(
    texts: Iterable[tuple[str, str]], progress: Progress = lambda done, total: None
) -> tuple[ParsedDocument, ...]:
    """All documents in the `texts`, which are pairs (source name, YAML text). Raises DocumentError.

    Invalid texts are parsed again with full-width punctuation replaced by ASCII.
    """
    texts = tuple(texts)
    try:
        return _read_texts(texts, progress)
    except DocumentError as error:
        corrected = tuple((source, ascii_punctuation(text)) for source, text in texts)
        if corrected == texts:
            raise _json_mistakes(texts) or error from None
    try:
        return _read_texts(corrected, progress)
    except DocumentError as error:
        raise _json_mistakes(corrected) or error from None


def _json_mistakes(texts: Sequence[tuple[str, str]]) -> DocumentError | None:
    """An error for the typical JSON mistakes in the texts, if there are any. The YAML reader's error would mislead."""
    problems = []
    for source, text in texts:
        if mistake := json_mistake(text):
            line, reason = mistake
            problems.append(Problem(f"{source}:{line}", "", reason))
    return DocumentError(problems) if problems else None


def _read_texts(texts: Sequence[tuple[str, str]], progress: Progress) -> tuple[ParsedDocument, ...]:
    problems: list[Problem] = []

    def raw_documents() -> Iterator[RawDocument]:
        for number, (source, text) in enumerate(texts):
            progress(number, len(texts))
            try:
                yield from _raw_from_text(source, text)
            except Exception as error:
                problems.extend(problems_of(error, source))

    return read_raw(raw_documents(), problems)


def split_texts(texts: Iterable[tuple[str, str]]) -> tuple[tuple[ParsedDocument, ...], list[RawDocument]]:
    """The valid documents in the texts, and the data of all others, also of unknown sections.

    Raises DocumentError for wrong syntax and for duplicates.
    """
    valid = []
    others = []
    for raw in _raw_of_any_section(texts):
        if _is_valid(raw):
            valid.append(raw)
        else:
            others.append(raw)
    return read_raw(valid), others


def invalid_documents(texts: Iterable[tuple[str, str]]) -> Iterator[RawDocument]:
    """The second result of `split_texts`, one by one."""
    return filterfalse(_is_valid, _raw_of_any_section(texts))


def _raw_of_any_section(texts: Iterable[tuple[str, str]]) -> Iterator[RawDocument]:
    for source, text in texts:
        yield from _raw_from_text(source, text, any_section=True)


def _is_valid(raw: RawDocument) -> bool:
    """Describes no problem, because that would take most of the time."""
    try:
        model = SECTIONS[raw.section]
        return not values_too_long(_concrete_model(model, raw.data), raw.data) and bool(_validated(model, raw.data))
    except Exception:
        return False


def read_data(data: Any, source: str = "body", max_problems: int = MAX_PROBLEMS) -> tuple[ParsedDocument, ...]:
    """All documents in parsed data: a mapping of sections to lists of documents."""

    def locate(path: Path) -> str:
        return ".".join(map(str, (source, *path)))

    return read_raw(_raw_from_sections(data, locate), max_problems=max_problems)


def read_raw(
    raw_documents: Iterable[RawDocument],
    problems: Sequence[Problem] = (),
    known: Known = NONE_KNOWN,
    max_problems: int = MAX_PROBLEMS,
) -> tuple[ParsedDocument, ...]:
    """Validates each document, until it has more than `max_problems`. Two of the same kind and name are an error.

    Equal custom lines count as one, because the files of several imported zones can have the same line.

    `problems` are the problems of the source texts, which are reported first. If `raw_documents` is a generator, it may
    append to `problems` while it runs.
    """
    by_key: dict[tuple[str, str], ParsedDocument] = {}
    document_problems: list[Problem] = []
    for raw in raw_documents:
        if len(problems) + len(document_problems) > max_problems:
            break
        try:
            parsed = _unchanged(raw, known) or _parse(raw, max_problems)
        except Exception as error:
            document_problems.extend(problems_of(error, raw.locate(())))
            continue
        document = parsed.document
        first = by_key.setdefault((document.kind, document.key), parsed)
        if first is parsed:
            continue
        is_shared_line = isinstance(document, CustomLine) and document == first.document
        if not is_shared_line:
            document_problems.append(duplicate(document, raw.locate(()), first))
    if problems or document_problems:
        raise DocumentError(first_problems([*problems, *document_problems], max_problems))
    return tuple(by_key.values())


def _unchanged(raw: RawDocument, known: Known) -> ParsedDocument | None:
    """Only for the kinds that are numerous. The data are compared as text, because 1 == 1.0 == True."""
    if not (known and raw.section in ("addresses", "pools", "access_domains") and isinstance(raw.data, dict)):
        return None
    model = SECTIONS[raw.section]
    name = raw.data.get("name")
    key = f"{name}/{raw.data.get('type', 'A')}" if model is AccessDomain else name
    document = known.get((model.kind, key)) if isinstance(key, str) else None
    if model is AccessDomain and raw.data.get("type") == "AAAA" and "all_down" not in raw.data:
        return None  # see AccessDomain.leaves_all_down_open
    if document and "sequence_mode" not in raw.data and "sequence_mode" in document.model_fields_set:
        return None  # see missing_modes
    if document and repr(raw.data) in (repr(document.for_any_release()), repr(document.without_defaults())):
        return ParsedDocument(document, raw.locate)
    return None


def _parse(raw: RawDocument, max_problems: int) -> ParsedDocument:
    model = SECTIONS[raw.section]
    if model is AccessDomain and (domain := domain_in_data(raw.data)):
        return ParsedDocument(domain, raw.locate)
    document = read_document(model, raw.data, raw.locate, is_short=raw.is_short, max_problems=max_problems)
    return ParsedDocument(document, raw.locate, coerced_booleans(document, raw.data, raw.locate))


def duplicate(document: Document, location: str, first: ParsedDocument) -> Problem:
    """The problem of a second document with the same kind and name."""
    reason = Reason("second_document", kind=document.kind, name=document.key, first=first.locate(()))
    is_singleton = isinstance(document, Settings)
    return Problem(location, "name", reason.with_remedy(Reason("combine_both")) if is_singleton else reason)


def read_document[P: Part](
    model: type[P],
    data: Any,
    locate: Callable[[Path], str],
    *,
    is_short: bool = False,
    max_problems: int = MAX_PROBLEMS,
) -> P:
    """Validates a document or a part of one; raises DocumentError with a problem for each invalid field.

    With `is_short` the data is not searched for values that are too long; see RawDocument.
    """
    if not isinstance(data, (dict, Mapping)):  # the test for dict is much faster
        reason = Reason("not_a_document", given=short_repr(data))
        section = f"{getattr(model, 'kind', '')}s"
        raise DocumentError([Problem(locate(()), "", hidden(reason) if is_secret((section,)) else reason)])
    data = model.with_plain_parts(data)
    long_values = () if is_short else values_too_long(_concrete_model(model, data), data)
    if long_values:
        raise DocumentError([Problem(locate(path), shown_path(path), reason) for path, reason in long_values])
    try:
        return _validated(model, data, max_problems).compact()
    except ValidationError as error:
        problems = _problems(_concrete_model(model, data), error.errors(include_url=False), locate)
        raise DocumentError(first_problems(problems, max_problems)) from None


def _validated[P: Part](model: type[P], data: Mapping[str, Any], max_problems: int = MAX_PROBLEMS) -> P:
    """Raises ValidationError. Data with very many errors are validated only up to them."""
    start = shortened(_concrete_model(model, data), data, max_problems) if is_large(data) else data
    if start is not data and start != data:
        try:
            model.model_validate(start)
        except ValidationError as error:
            if error.error_count() > max_problems:
                raise
    return model.model_validate(data)


def _concrete_model(model: type[Part], data: Mapping[str, Any]) -> type[Part]:
    """The class that validates the data. For example, a monitor has a class for each protocol."""
    return model.model_for(data) if issubclass(model, Document) else model


def _problems(model: type[Part], errors: Sequence[Any], locate: Callable[[Path], str]) -> Iterator[Problem]:
    for error in errors:
        if not _is_consequence(error, errors):
            path: Path = tuple(step for step in error["loc"] if step != "[key]")
            yield Problem(locate(path), shown_path(path), _reason(model, error, path))


def _is_consequence(error: Any, errors: Sequence[Any]) -> bool:
    """Whether the error says that a list is too short, although that only follows from errors in its entries."""
    if error["type"] != "too_short":
        return False
    path = error["loc"]
    return any(other["loc"] != path and other["loc"][: len(path)] == path for other in errors)


def _reason(model: type[Part], error: Any, path: Path) -> Reason:
    if error["type"] == "string_too_short" and error["input"] == "":
        return Reason("must_not_be_empty")
    if error["type"] == "extra_forbidden":
        other_model_reason = model.lacks_field(".".join(map(str, path))) if issubclass(model, Document) else None
        if other_model_reason:
            return other_model_reason
        field_names = tuple(_part_at(model, path[:-1]).model_fields)
        remedy = suggest_similar(str(path[-1]), field_names)
        is_rest_of_text = error["input"] is None and remedy.code != "did_you_mean"  # YAML reads it as a key
        return Reason("unknown_field", remedy=Reason("comma_ends_value") if is_rest_of_text else remedy)
    reason = value_error(error)
    if error["type"] == "string_type" and isinstance(error["input"], list) and path == ("name",):
        return reason.with_remedy(Reason("one_entry_each"))
    if path and error["input"] in (0, False, ""):
        field = _part_at(model, path[:-1]).model_fields.get(str(path[-1]))
        if field and field.default is None:  # 0, false or "" then probably stands for "no value"
            return reason.with_remedy(Reason("leave_out_for_none"))
    return reason


def _part_at(model: type[Any], path: Path) -> type[Any]:
    """The class of the part at a path. For example, Pool and ("addresses", 2) give AddressReference."""
    for step in path:
        if isinstance(step, str):
            model = next(parts_in(model.model_fields[step].annotation), model)
    return model


def suggest_similar(word: str, known: Sequence[str]) -> Reason:
    """A remedy that suggests the most similar of the `known` words. If none is similar, it lists all of them."""
    similar_words = get_close_matches(word, known, n=1)
    return Reason("did_you_mean", name=similar_words[0]) if similar_words else Reason("valid", names=tuple(known))


def _raw_from_text(source: str, text: str, *, any_section: bool = False) -> Iterator[RawDocument]:
    data = read_json(text) or read_yaml(source, text)
    return iter(()) if data is None else _raw_from_sections(data, YamlLines(source, text), any_section=any_section)


def _raw_from_sections(data: Any, locate: Callable[[Path], str], *, any_section: bool = False) -> Iterator[RawDocument]:
    if not isinstance(data, Mapping):
        reason = Reason("not_sections", given=short_repr(data), names=tuple(SECTIONS))
        raise DocumentError([Problem(locate(()), "", reason)])
    if problems := first_problems(_section_problems(data, locate, any_section=any_section), MAX_PROBLEMS):
        raise DocumentError(problems)
    return (
        RawDocument(section, item, partial(_locate_in, locate, section, index))
        for section, items in data.items()
        for index, item in enumerate(items or ())
    )


def _section_problems(
    data: Mapping[Any, Any], locate: Callable[[Path], str], *, any_section: bool
) -> Iterator[Problem]:
    for section, value in data.items():
        if section not in SECTIONS and not (any_section and value):
            reason = Reason("unknown_section", remedy=suggest_similar(str(section), tuple(SECTIONS)))
            yield Problem(locate((section,)), str(section), reason)
        elif value is not None and not isinstance(value, list):
            reason = Reason("not_a_section", given=short_repr(value))
            yield Problem(locate((section,)), section, hidden(reason) if is_secret((section,)) else reason)


def _locate_in(locate: Callable[[Path], str], section: str, index: int, path: Path) -> str:
    return locate((section, index, *path))
