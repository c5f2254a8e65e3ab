"""The worker process for line table jobs: reads imported files and builds tables.

    python -m trunkline.line_tables.worker FOLDER JOB_FOLDER

It reads `request.json` in JOB_FOLDER and writes `result.json` at the end. On standard output it writes a line of JSON
for each step: {"step": text, "done": number, "of": number}.

Imported files may come from anywhere, so they are read in a separate process: a file that needs too much memory ends
this process and not the node. The process also ends when its standard input is closed, so it does not outlive the node.
"""

import json
import os
import resource
import sys
from collections.abc import Iterator, Sequence
from dataclasses import replace
from datetime import UTC, datetime
from fcntl import F_GETFL, F_SETFL, F_SETOWN, fcntl
from functools import partial
from pathlib import Path
from select import select

from trunkline.errors import LayerRefused, LineTableUnreadable, TrunklineError
from trunkline.line_tables import generation
from trunkline.line_tables.folder import EMBEDDED, Folder
from trunkline.line_tables.formats import formats, open_rows, sniff
from trunkline.line_tables.formats.format import Format, ImportOptions
from trunkline.line_tables.jobs import EXIT_NO_RESULT, REQUEST_JSON, RESULT_JSON, JobRequest, JobResult
from trunkline.lines.compose import ASN, COUNTRY, compose
from trunkline.lines.countries import rows_of_countries
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.lines.embedded import all_states, embedded, embedded_base, embedded_layers, provinces
from trunkline.lines.file_comparison import compare_layer
from trunkline.lines.guards import MAX_NAMED_RESOLVERS, notices, violations
from trunkline.lines.known_resolvers import misplaced_by, newly_wrong, without_provinces_at
from trunkline.lines.layer import Layer, Row, Source, build_layer, keep_fields
from trunkline.lines.provinces import PROVINCE, rows_of_provinces
from trunkline.lines.states import STATES, countries_in, limited_to_countries
from trunkline.lines.table import LineTable, separate_private
from trunkline.lines.table_diff import LineTableDiff, diff_tables, limited_to
from trunkline.lines.western_us import WESTERN_US, rows_of_western_us
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.line_table import FETCHED_PROVINCES
from trunkline.runtime.disk import write_whole
from trunkline.runtime.resource_limits import MAX_MEMORY, job_memory_limit

ANNOUNCED_NETWORKS_SINCE = "2026-09-16"
"""Built-in tables with older data also gave carriers the networks that were only allocated to them."""

FORMER_CARRIERS_NOTICE = (
    "the table in use gives carriers millions of addresses that they do not announce, and the built-in data of this "
    "version does not; so run `trunkline lines rebuild --force` once, before other changes"
)

_HIGHEST_LIMITS = MAX_MEMORY, MAX_MEMORY

EARLIEST_FILE_DATE = 946_684_800.0
"""The start of the year 2000, in seconds since the epoch. If a file gives an earlier date, that date is ignored."""


def main() -> None:
    """Runs the job. Errors in the request or its file are reported in `result.json`."""
    _exit_when_node_exits()
    os.nice(10)  # the health checks of the node have priority
    folder = Folder(Path(sys.argv[1]))
    job_folder = Path(sys.argv[2])
    request = REQUEST_JSON.validate_json((job_folder / "request.json").read_bytes())
    result = _run_catching_errors(request, folder, job_folder)
    try:
        write_whole(job_folder / "result.json", RESULT_JSON.dump_json(result))
    except OSError:
        raise SystemExit(EXIT_NO_RESULT) from None


def _run_catching_errors(request: JobRequest, folder: Folder, job_folder: Path) -> JobResult:
    memory_limit = job_memory_limit()
    try:
        resource.setrlimit(resource.RLIMIT_AS, (memory_limit, MAX_MEMORY))
        return run(request, folder, job_folder)
    except LineTableUnreadable as error:
        reason = Reason("job_table_damaged", cause=reason_of(error))
    except TrunklineError as error:
        reason = reason_of(error)
    except OSError as error:
        reason = Reason("table_not_saved", error=str(error))
    except MemoryError:
        resource.setrlimit(resource.RLIMIT_AS, _HIGHEST_LIMITS)  # reporting the error needs memory too
        reason = Reason("job_needs_memory", file=request.file, gib=MAX_MEMORY >> 30)
        if memory_limit < MAX_MEMORY:
            reason = Reason("job_exceeds_memory_limit", mib=memory_limit >> 20)
    return JobResult(error=str(reason), error_reason=reason.as_json())


def _exit_when_node_exits() -> None:
    """Makes this process end with its node. When the node exits, standard input is closed, and SIGIO ends the worker.

    A worker must not outlive its node, because the next node writes to the same folder.
    """
    fcntl(sys.stdin, F_SETOWN, os.getpid())
    fcntl(sys.stdin, F_SETFL, fcntl(sys.stdin, F_GETFL) | os.O_ASYNC)
    readable, _, _ = select([sys.stdin], [], [], 0)
    if readable:  # the node never writes to this pipe, so it was closed before the signal was set up
        raise SystemExit(EXIT_NO_RESULT)


def run(request: JobRequest, folder: Folder, job_folder: Path) -> JobResult:
    """The result of a job. A new table is written to the folder; the node decides whether to use it."""
    if request.kind == "diff":
        old = apply_custom_lines(_named_table(request.old, folder), request.custom_lines)
        new = apply_custom_lines(_named_table(request.new, folder), request.custom_lines)
        diff = _limit_to_used_lines(request, diff_tables(old, new))
        return JobResult(version=new.version, diff=diff)
    imported = _imported_layers(folder)
    if request.kind == "agreement":
        layer, format_name, row_count = _read_layer(request, ImportOptions(line=request.line))
        _report("comparing")
        comparison = compare_layer(generation.stack(imported), layer)
        return JobResult(format=format_name, rows=row_count, comparison=comparison)
    if _has_other_base(folder) and any(layer.name == PROVINCE for layer in imported):
        imported = _with_newest_provinces(imported)  # the new table has this release's other layers too
    if request.kind in ("divide", "compose") or _has_other_base(folder):
        imported = _with_newest_states(imported, request.countries)
    if request.kind == "import":
        if request.name == STATES and _divided_countries(imported):
            raise LayerRefused(request.file, Reason("layer_name_of_states"))
        options = ImportOptions(line=request.line)
        layer, format_name, row_count = _read_layer(request, options)
        if format_name != "cidr" and not request.force:  # an operator's own list is used whole, or not at all
            layer = _spare_known_resolvers(layer, _named_table("current", folder), options)
        result = _build_table(request, folder, generation.with_layer(imported, layer))
        return replace(result, format=format_name, rows=row_count, notices=(*options.notices, *result.notices))
    if request.kind == "remove":
        return _build_table(request, folder, generation.without_layer(imported, request.name))
    if request.kind == "divide":
        return _build_table(request, folder, imported)
    return _build_table(request, folder, _with_newest_provinces(imported))


def _with_newest_provinces(imported: tuple[Layer, ...]) -> tuple[Layer, ...]:
    """Adds the embedded layer of provinces below all imported layers, or replaces an older version of that layer."""
    newest = provinces()
    existing = next((layer for layer in imported if layer.name == PROVINCE), None)
    if existing is None:
        return (newest, *imported)
    is_older = existing.source.format == newest.source.format and existing.source.date < newest.source.date
    has_same_file = existing.source.sha256 == newest.source.sha256  # this release may derive more from it
    return generation.with_layer(imported, newest) if is_older or has_same_file else imported


def _with_newest_states(imported: tuple[Layer, ...], countries: Sequence[str]) -> tuple[Layer, ...]:
    """Renews the divided countries, and adds these. The states lie below all imported files."""
    divided = _divided_countries(imported)
    if not (divided or countries):
        return imported
    if not divided and any(layer.name == STATES for layer in imported):
        raise LayerRefused(Reason("layer_name_of_states_taken"))
    _report("composing")
    newest = limited_to_countries(all_states(), divided.union(countries))
    return generation.with_layer(imported, newest) if divided else (newest, *imported)


def _divided_countries(imported: Sequence[Layer]) -> set[str]:
    """An operator's file may be called `states` too. Only layers of the package have a licence."""
    return next((countries_in(layer) for layer in imported if layer.name == STATES and layer.source.licence), set())


def _build_table(request: JobRequest, folder: Folder, imported: Sequence[Layer]) -> JobResult:
    """Builds the table with these imported layers, and compares it with the current one."""
    _report("composing")
    layers = generation.stack(imported)
    version = generation.version_of(layers) if imported else embedded().version
    table = compose(layers, version, embedded_base())
    _report("comparing")
    current = _named_table("current", folder)
    current_with_custom = apply_custom_lines(current, request.custom_lines)
    new_with_custom = apply_custom_lines(table, request.custom_lines)
    diff = diff_tables(current_with_custom, new_with_custom)
    diff_without_custom = diff_tables(current, table) if request.custom_lines else diff
    result = JobResult(
        version=version,
        violations=violations(diff_without_custom, newly_wrong(current, table)),
        notices=notices(diff_without_custom),
        diff=_limit_to_used_lines(request, diff),
    )
    if request.kind != "compose" and _has_other_base(folder):
        result = replace(result, notices=(*result.notices, "the changes include the built-in data of this version"))
    is_refused = result.violations and not request.force
    if is_refused and _has_former_carriers(folder):
        result = replace(result, notices=(*result.notices, FORMER_CARRIERS_NOTICE))
    if request.dry_run or is_refused or _is_unchanged(table, imported, current, folder):
        return result
    _report("writing")
    number = folder.next_number()
    current_number = folder.in_use().current
    current_folder = None if current_number == EMBEDDED else folder.of(current_number)
    info = generation.new_info(request.kind, request.by, request.why, request.at, table, imported)
    generation.write_generation(folder.of(number), info, table, imported, current_folder)
    return replace(result, generation=number)


def _is_unchanged(table: LineTable, imported: Sequence[Layer], current: LineTable, folder: Folder) -> bool:
    """Whether the new table equals the current table.

    Such a table is not written. Otherwise importing a file twice would lose the table that a rollback returns to.
    """
    if separate_private(table) != current or tuple(imported) != _imported_layers(folder):
        return False
    return not _has_other_base(folder)


def _has_other_base(folder: Folder) -> bool:
    number = folder.in_use().current
    return number != EMBEDDED and generation.has_other_base(generation.read_info(folder.of(number)))


def _has_former_carriers(folder: Folder) -> bool:
    """Whether the current table has its carriers from built-in data that is older than ANNOUNCED_NETWORKS_SINCE."""
    if not _has_other_base(folder):
        return False
    info = generation.read_info(folder.of(folder.in_use().current))
    return ASN not in info.layers and info.embedded < ANNOUNCED_NETWORKS_SINCE  # a version begins with its date


def _limit_to_used_lines(request: JobRequest, diff: LineTableDiff) -> LineTableDiff:
    """Limits a difference to the lines in use: two large tables have tens of thousands of differences."""
    return limited_to(diff, frozenset(request.used_lines))


def _spare_known_resolvers(layer: Layer, current: LineTable, options: ImportOptions) -> Layer:
    """Leaves out the provinces that a database has wrong for a few known resolvers. With more, the guards refuse it."""
    misplaced = misplaced_by(layer, current)
    if not 0 < len(misplaced) <= MAX_NAMED_RESOLVERS:
        return layer
    for resolver in misplaced:
        options.notices.append(
            f"the range with the known resolver {resolver.address} ({resolver.name}) has another province in the "
            "file, which is left out; --force uses it"
        )
    return without_provinces_at(layer, misplaced)


def _read_layer(request: JobRequest, options: ImportOptions) -> tuple[Layer, str, int]:
    """The layer in the file, the name of the file's format, and its number of rows."""
    path = Path(request.path)
    format_ = _format(request, path)
    if request.line and format_.name != "cidr":
        raise LayerRefused(request.file, Reason("format_names_lines", format=format_.name))
    is_province = request.name == PROVINCE and format_.name == "mmdb"
    is_western_us = request.name == WESTERN_US
    row_count = 0

    def counted_rows() -> Iterator[Row]:
        nonlocal row_count
        for row in open_rows(path, format_, replace(options, cities=is_province), partial(_report, "reading")):
            row_count += 1
            yield row

    rows = counted_rows()
    if is_province:
        rows = rows_of_provinces(rows, embedded())
    elif request.name == COUNTRY and format_.name == "mmdb" and request.only == ("country",):
        *_, asn, supernets, _special = embedded_layers()
        rows = rows_of_countries(rows, asn, supernets)
    elif is_western_us:
        rows = rows_of_western_us(rows)
    layer = build_layer(request.name, rows)
    if is_western_us and not any(layer.rows()):
        raise LayerRefused(request.file, Reason("import_without_western_us"))
    date = _date(format_.built_at(path), request.at)  # after reading the rows, which has shown that the file is valid
    layer = replace(layer, source=Source(format_.name, request.file, request.sha256, date))
    if request.only:
        layer = keep_fields(layer, request.only)
    if request.name == FETCHED_PROVINCES:
        _require_provinces(layer, request.file)
    return layer, format_.name, row_count


def _require_provinces(layer: Layer, file: str) -> None:
    """Refuses a layer with an address family without provinces, as from a file whose texts have an unknown layout."""
    for family, ranges in zip((4, 6), layer.halves, strict=True):
        classes = set(ranges.classes)
        has_rows = classes != {0}
        if has_rows and not any(layer.facts[number].province for number in classes):
            raise LayerRefused(file, Reason("import_without_provinces", family=family))


def _date(built_at: float, now: float) -> str:
    """The date that the file gives, if it is plausible; otherwise the date of the import."""
    timestamp = built_at if EARLIEST_FILE_DATE <= built_at <= now else now
    return f"{datetime.fromtimestamp(timestamp, UTC):%Y-%m-%d}"


def _format(request: JobRequest, path: Path) -> Format:
    if not request.format:
        return sniff(path)
    if request.format not in formats():
        raise LayerRefused(request.file, Reason("format_not_found", format=request.format, formats=tuple(formats())))
    return formats()[request.format]


def _imported_layers(folder: Folder) -> tuple[Layer, ...]:
    current = folder.in_use().current
    return () if current == EMBEDDED else generation.read_layers(folder.of(current))


def _named_table(name: str, folder: Folder) -> LineTable:
    in_use = folder.in_use()
    number = {"embedded": EMBEDDED, "current": in_use.current, "previous": in_use.previous}[name]
    if number is None:
        raise LayerRefused(Reason("no_previous_table"))
    return embedded() if number == EMBEDDED else generation.read_table(folder.of(number))


def _report(step: str, done: int = 0, of: int = 0) -> None:
    """Sends the progress of the job to the node: in this step, `done` units out of `of` are finished."""
    print(json.dumps({"step": step, "done": done, "of": of}), flush=True)


if __name__ == "__main__":
    main()
