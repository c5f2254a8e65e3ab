"""Reads documents from files, folders and standard input, and remembers the line of each field for error messages."""

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import replace
from functools import partial
from pathlib import Path

import typer

from trunkline.cli.folders import SUFFIXES, ZONE_SUFFIX, find_files, suffix_of
from trunkline.cli.limited_file import name_of, read_limited
from trunkline.cli.zone_files import merge_zone_settings, read_zone
from trunkline.documents.config import Key
from trunkline.documents.document import Document
from trunkline.documents.field_problem import problems_of, run_rule
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.decode import Decoded, decode, decoding_warnings, is_packed
from trunkline.documents.reading.read import ParsedDocument, duplicate, read_texts
from trunkline.documents.zones.file_names import zones_of_views
from trunkline.documents.zones.secondary_zone import zone_problems
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason, text
from trunkline.runtime.memory import gc_paused
lazy from trunkline.cli.newer_objects import NewerObjects
lazy from trunkline.cli.progress import SLOW_TEXT_LENGTH, progress_bar

_RECORD_OR_DIRECTIVE = re.compile(
    r"^(\$(TTL|ORIGIN|INCLUDE|GENERATE)\s|[^#:{\n]*\s(IN|\d+)\s+[A-Z][A-Z0-9]*\s)", re.MULTILINE
)
"""The start of a line of a zone file, such as `$TTL 300`, `www IN A ` or `www 300 A `."""
_SECTION_START = re.compile(rf"""^\s*[{{"']*({"|".join(SECTIONS)})["']?\s*:""", re.MULTILINE)
"""The start of a section of documents in YAML or JSON, such as `pools:` or `{"pools":`."""


@gc_paused()
def read_paths(
    paths: Sequence[Path], origin: str | None = None, *, prune: bool = False, newer: NewerObjects | None = None
) -> tuple[ParsedDocument, ...]:
    """All documents in these files and folders; raises DocumentError with the problems of all files.

    With `prune`, configuration that is not read is a problem. `newer` takes the objects that only the node understands.
    """
    problems: list[Problem] = []
    files, unread_warnings = find_files(paths, problems, prune=prune)
    zone_files = _zone_files(files, set(paths), origin)
    yaml_files = [path for path in files if path not in set(zone_files)]
    parsed = list(_read_yaml(yaml_files, problems, newer))
    views = {} if origin else zones_of_views(path.stem for path in zone_files)
    for path in zone_files:
        if decoded := _decode_file(path, problems, origin or path.stem):
            view_warnings = _view_warnings(path, views, decoded.text)
            try:
                zone = read_zone(path, origin or path.stem, decoded.text)
                parsed += _with_warnings((zone,), [*view_warnings, *decoding_warnings(decoded, name_of(path))])
            except Exception as error:
                problems += [*view_warnings, *problems_of(error, name_of(path))]
    if zone_files:
        parsed = list(merge_zone_settings(parsed))
        problems += _duplicates(parsed)
    if problems:
        problems += with_source_lines(_zone_problems(parsed), parsed)
        raise DocumentError(problems)
    return _with_warnings(tuple(parsed), unread_warnings)


def documents_of(parsed: Iterable[ParsedDocument]) -> list[Document]:
    """The plain documents, without the files and lines that they come from."""
    return [item.document for item in parsed]


def with_source_lines(problems: Iterable[Problem], parsed: Iterable[ParsedDocument]) -> list[Problem]:
    """Sets the `place` of each problem to the file and line of its document, instead of a title like "pool mobile"."""
    problems = list(problems)
    if not problems:  # usually there are none; then do not build the index, which may be large
        return []
    by_title = {f"{item.document.kind} {item.document.key}": item for item in parsed}
    return [_locate(problem, by_title) for problem in problems]


def reading_warnings(parsed: Iterable[ParsedDocument]) -> list[Problem]:
    """Warnings about the files themselves: skipped records, an ignored byte-order mark."""
    return [*item.warnings for item in parsed]


def _zone_files(files: Sequence[Path], named_paths: set[Path], origin: str | None) -> list[Path]:
    """The zone files among these files.

    With `--origin` there must be exactly one zone file, and it can have any name. If no file ends in .zone, the zone
    file is sought among `named_paths`, the arguments of the command. An argument with a YAML or JSON suffix counts as
    the zone file only if no argument has another suffix.
    """
    zone_files = [path for path in files if suffix_of(path) == ZONE_SUFFIX]
    if not origin:
        return zone_files
    if not zone_files:
        candidates = [path for path in files if path in named_paths]
        zone_files = [path for path in candidates if suffix_of(path) not in SUFFIXES] or candidates
    if len(zone_files) != 1:
        raise typer.BadParameter(f"--origin needs exactly one zone file, not {len(zone_files)}")
    return zone_files


def _view_warnings(path: Path, views: Mapping[str, str], content: str) -> list[Problem]:
    """A warning if the name of a zone file is among the `views`, unless its content confirms that zone."""
    name = path.stem
    if name not in views or re.search(rf"^(\$ORIGIN\s+)?{re.escape(name)}\.\s", content, re.MULTILINE | re.IGNORECASE):
        return []
    return [Problem(name_of(path), "", Reason("zone_named_after_view", name=name, zone=views[name]))]


def _read_yaml(
    files: Iterable[Path], problems: list[Problem], newer: NewerObjects | None
) -> tuple[ParsedDocument, ...]:
    texts = []
    warnings: list[Problem] = []
    misnamed_zone_files = []
    for path in files:
        decoded = _decode_file(path, problems)
        if decoded is None:
            continue
        name = name_of(path)
        warnings += decoding_warnings(decoded, name)
        # JSON is valid YAML, except that it allows tabs between tokens. Replacing all tabs is safe, because JSON
        # strings cannot contain literal tabs (RFC 8259, section 7).
        content = decoded.text.replace("\t", " ") if suffix_of(path) == ".json" else decoded.text
        if _looks_like_zone_file(content):
            misnamed_zone_files.append(name)
        else:
            texts.append((name, content))
    for name in misnamed_zone_files:
        remedy = "name its zone: --origin example.com, or rename it to example.com.zone"
        problems.append(Problem(name, "", text("looks like a zone file, not like YAML", remedy)))
    try:
        return _with_warnings(_parse_texts(texts, newer), warnings)
    except DocumentError as error:
        problems += [*warnings, *error.problems]
        return ()


def _parse_texts(texts: Sequence[tuple[str, str]], newer: NewerObjects | None) -> tuple[ParsedDocument, ...]:
    total_length = sum(len(content) for _, content in texts)
    try:
        with progress_bar(is_needed=total_length >= SLOW_TEXT_LENGTH) as progress:
            return read_texts(texts, partial(progress, "reading files"))
    except DocumentError as refusal:
        if newer is None:
            raise
        return newer.take_from(texts, refusal)


def _decode_file(path: Path, problems: list[Problem], zone: str = "") -> Decoded | None:
    try:
        data = read_limited(path, zone)
    except DocumentError as error:
        problems += error.problems
        return None
    except OSError as error:
        problems.append(Problem(name_of(path), "", text(f"cannot be read: {error.strerror}")))
        return None
    if is_packed(data):
        remedy = "unpack it, or save it as text"
        problems.append(Problem(name_of(path), "", text("an Excel workbook, an archive or a compressed file", remedy)))
        return None
    return decode(data)


def _looks_like_zone_file(text: str) -> bool:
    """Whether some line begins with a record or a directive, and no line begins with a section of documents."""
    if _SECTION_START.search(text):  # this search comes first, because it ends early in large YAML files
        return False
    return bool(_RECORD_OR_DIRECTIVE.search(text))


def _with_warnings(parsed: tuple[ParsedDocument, ...], warnings: Sequence[Problem]) -> tuple[ParsedDocument, ...]:
    """Adds warnings about files to the first document, because the files that they are about may have no documents."""
    if not parsed:
        return ()
    first = parsed[0]._replace(warnings=(*warnings, *parsed[0].warnings))
    return (first, *parsed[1:])


def _duplicates(parsed: Iterable[ParsedDocument]) -> Iterator[Problem]:
    """Yields a problem for each zone that is defined both in a zone file and in another file.

    Duplicates among YAML files do not get this far: `read_texts` has already refused them.
    """
    first_by_key: dict[Key, ParsedDocument] = {}
    for item in parsed:
        document = item.document
        earlier = first_by_key.setdefault((document.kind, document.key), item)
        if earlier is not item:
            problem = duplicate(document, item.locate(()), earlier)
            are_zone_files = item.only_records and earlier.only_records
            yield (
                replace(problem, reason=problem.reason.with_remedy(Reason("move_views"))) if are_zone_files else problem
            )


def _zone_problems(parsed: Iterable[ParsedDocument]) -> Iterator[Problem]:
    """Yields the problems within each zone, so that the user sees them together with the problems of other files.

    This is called only if the files have other problems. Otherwise the node reports the problems of zones.
    """
    zones = (document for document in documents_of(parsed) if isinstance(document, Zone))
    for zone in zones:
        for problem in run_rule(zone_problems, zone):
            yield problem.at(f"{zone.kind} {zone.key}")


def _locate(problem: Problem, by_title: Mapping[str, ParsedDocument]) -> Problem:
    parsed = by_title.get(problem.place)
    if not parsed:
        return problem
    steps = [step for step in problem.field.split(".") if step]
    path = tuple(int(step) if step.isdecimal() else step for step in steps)  # "pools.0" becomes ("pools", 0)
    object_and_field = ": ".join(part for part in (problem.place, problem.field) if part)  # "pool mobile: addresses.0"
    return Problem(parsed.locate(path), object_and_field, problem.reason)
