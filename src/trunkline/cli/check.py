"""The command check: validates documents without a node."""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Sequence
from dataclasses import asdict
from pathlib import Path

from trunkline.cli.errors import escape
from trunkline.cli.files import documents_of, located, read_paths, reading_warnings
from trunkline.cli.output import count
from trunkline.cli.session import print_json
from trunkline.documents.check import check, refused_names
from trunkline.documents.config import Config
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.reading.long_texts import texts_too_long
from trunkline.documents.warn import warn
from trunkline.documents.zones.secondary_zone import has_only_settings
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.runtime.memory import gc_paused


@gc_paused()
def check_paths(
    paths: Sequence[Path],
    origin: str | None,
    *,
    known_lines: Container[str],
    warn_of_lines: Callable[[Config], Iterable[Problem]],
    check_channels: Callable[[ContactGroup], Iterable[Problem]] = lambda group: (),
    as_json: bool,
) -> None:
    """Prints the number of documents, and warnings; raises DocumentError with file and line of each problem.

    `check_channels` finds invalid URLs, if alerts are installed here.
    """
    parsed = read_paths(paths, origin)
    config = Config.of(documents_of(parsed))
    documents = config.documents.values()
    elsewhere = {f"{one.kind} {one.key}" for one in config.zones.values() if has_only_settings(one)}
    found = check(config, known_lines)
    without = [one for one in found if one.place in elsewhere and one.reason.code == "no_ns_records"]
    problems = (
        texts_too_long(documents, {}) or refused_names(documents, {}) or [one for one in found if one not in without]
    )
    if problems := problems or [one for group in config.contact_groups.values() for one in check_channels(group)]:
        raise DocumentError(located(problems, parsed))
    others = [Problem(one.place, one.field, Reason("records_elsewhere")) for one in without]
    warnings = [*reading_warnings(parsed), *located([*others, *warn(config), *warn_of_lines(config)], parsed)]
    if as_json:
        print_json({"documents": len(parsed), "warnings": [asdict(one.texts) for one in warnings]})
        return
    for one in warnings:
        print(escape(f"warning: {one}"))
    summary = f", {count(len(warnings), 'warning')}" if warnings else ""
    print(f"{count(len(parsed), 'object')}, no errors{summary}")
