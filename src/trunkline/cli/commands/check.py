"""The command check: validates documents without a node."""

from collections.abc import Callable, Container, Iterable, Sequence
from dataclasses import asdict
from pathlib import Path

from trunkline.cli.errors import escape
from trunkline.cli.files import documents_of, read_paths, reading_warnings, with_source_lines
from trunkline.cli.output import count
from trunkline.cli.session import print_json
from trunkline.documents.config import Config
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.field_problem import first_problems
from trunkline.documents.line_references import with_line_codes
from trunkline.documents.reading.long_texts import texts_too_long
from trunkline.documents.reading.read import MAX_PROBLEMS
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.validation.check import check, refused_names
from trunkline.documents.validation.databases import missing_modes, punished_checks
from trunkline.documents.validation.repeats import join_repeats
from trunkline.documents.validation.single_writer import second_writers
from trunkline.documents.validation.unstated import unstated_fields
from trunkline.documents.validation.warn import warn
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

    `check_channels` finds invalid URLs in a contact group. The default checks nothing, for a machine on which the
    libraries for alerts are not installed.
    """
    parsed = read_paths(paths, origin)
    config = Config.of(with_line_codes(documents_of(parsed)))
    documents = config.documents.values()
    problems, missing_records_warnings = _split_off_zones_without_records(config, check(config, known_lines))
    # Only the first of these checks that finds problems is reported. `{}` stands for the stored documents: there are
    # none, so all documents count as new.
    problems = texts_too_long(documents, {}) or refused_names(documents, {}) or problems
    problems = problems or [
        *punished_checks(Config.of(()), config, config.documents),
        *missing_modes(documents, config),
        *unstated_fields(documents),
    ]
    problems = problems or second_writers(Config.of(()), config, config.documents)
    if not problems:
        problems = [
            problem
            for group in config.contact_groups.values()
            for problem in _unless_hidden(check_channels(group), group)
        ]
    if problems:
        listed_problems = first_problems(problems, MAX_PROBLEMS)
        raise DocumentError(with_source_lines(listed_problems, parsed))
    config_warnings = [*missing_records_warnings, *warn(config), *warn_of_lines(config)]
    warnings = reading_warnings(parsed) + with_source_lines(config_warnings, parsed)
    listed = join_repeats(warnings)
    if as_json:
        print_json({"documents": len(parsed), "warnings": [asdict(warning.texts) for warning in listed]})
        return
    for warning in listed:
        print(escape(f"warning: {warning}"))
    summary = f", {count(len(warnings), 'warning')}" if warnings else ""
    print(f"{count(len(parsed), 'object')}, no errors{summary}")


def _unless_hidden(problems: Iterable[Problem], group: ContactGroup) -> list[Problem]:
    """Leaves out the problems of placeholders, which stand for the URLs that the node has stored."""
    hidden_fields = {f"channels.{index}.url" for index, channel in enumerate(group.channels) if channel.url == HIDDEN}
    return [problem for problem in problems if problem.field not in hidden_fields]


def _split_off_zones_without_records(
    config: Config, problems: Iterable[Problem]
) -> tuple[Sequence[Problem], Sequence[Problem]]:
    """Splits problems into errors and warnings.

    A zone that has only settings lacks NS records. That is only a warning, because a node may have the zone's records.
    """
    zones_without_records = {f"{zone.kind} {zone.key}" for zone in config.zones.values() if has_only_settings(zone)}
    errors = []
    warnings = []
    for problem in problems:
        if problem.place in zones_without_records and problem.reason.code == "no_ns_records":
            warnings.append(Problem(problem.place, problem.field, Reason("records_elsewhere")))
        else:
            errors.append(problem)
    return errors, warnings
