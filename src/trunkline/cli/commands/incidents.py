"""The command `trunkline log incidents`: who had no service, and for how long."""

import math
from collections.abc import Callable, Sequence
from enum import StrEnum
from functools import partial
from typing import Annotated, Any

import typer
from rich.text import Text

from trunkline.cli import output
from trunkline.cli.errors import warn_of_unused
from trunkline.cli.hints import hint
from trunkline.cli.options import Limit, Since, Until, read_period
from trunkline.cli.session import Session
from trunkline.reasons.chinese import chinese_language
from trunkline.reasons.durations import duration
from trunkline.reasons.reason import ENGLISH, Language, Reason
lazy from trunkline.client.incident_report import availability_rows, length_of, percent_text, report_of
lazy from trunkline.documents.line_names import name_of_line
lazy from trunkline.documents.line_summary import region_in_chinese
lazy from trunkline.results.incidents import LoggedIncident, NameAvailability


class LanguageChoice(StrEnum):
    """The languages of a report."""

    EN = "en"
    ZH = "zh"


def incidents(
    session: Session,
    id: Annotated[str | None, typer.Argument(help="Print the report about this incident.")] = None,
    name: Annotated[
        str | None, typer.Option("--name", help="Only of this access domain, and with its availability in the period.")
    ] = None,
    since: Since = None,
    until: Until = None,
    limit: Limit = 40,
    language: Annotated[LanguageChoice, typer.Option("--language", help="Language of the report.")] = LanguageChoice.EN,
) -> None:
    """Show who had no service because of a failure, and for how long, newest first.

    For example: trunkline log incidents --since 7d --name www.example.com
    """
    client = session.client
    write = _language(language)
    if id is not None:
        warn_of_unused("on the report about one incident", {"--name": name, "--since": since, "--until": until})
        incident = client.logged_incident(id)
        session.print(incident, write(report_of(incident)).split("\n"))
        return
    period = read_period(since, until)
    availability = client.availability(name, **period) if name else None
    normal_name = availability.name if availability else None
    listed = client.logged_incidents(name=normal_name, limit=limit, **period)
    shown = list(_render(listed, write, availability))
    record = client.incident_record()
    if record.older_nodes and len(listed) < limit and (period["since"] or 0.0) < record.since:
        began = output.format_time(record.since)
        others = " or ".join(record.older_nodes)
        shown.append(f"this node has recorded since {began}; for earlier incidents, ask {others}")
    session.print({"availability": availability, "incidents": listed} if availability else listed, shown)


def _language(code: LanguageChoice) -> Language:
    """Writes reasons with the names of lines, and with this machine's time zone."""
    line_name = partial(name_of_line, in_chinese=code is LanguageChoice.ZH)
    formatters: dict[str, Callable[[Any], str]] = {**ENGLISH.shown, "at": output.format_time, "lines": line_name}
    formatters["line"] = line_name
    if code is LanguageChoice.ZH:
        return chinese_language(formatters | {"region": region_in_chinese})
    return Language(ENGLISH.templates, formatters)


def _render(
    listed: Sequence[LoggedIncident], write: Language, availability: NameAvailability | None = None
) -> output.Output:
    if availability:
        yield from _render_availability(availability)
    if not listed:
        yield "no incidents"
        return
    rows = output.table("id", output.time_column("began"), "incident", "cause", "ended")
    rows.columns[0].no_wrap = True
    for incident in listed:
        causes = [write(cause.title) if cause.title else cause.name for cause in incident.shown_causes]
        ended = output.time_cell(incident.ended.high) if incident.ended else Text("not yet", "red")
        more = incident.cause_count - len(causes[:3])
        cause_text = ", ".join(causes[:3]) + (f" and {more:,} more" if more else "")
        if incident.cause_reason and incident.cause_count > 1:
            cause_text = write(incident.cause_reason)
        rows.add_row(
            incident.id, output.time_cell(incident.began.high), write(incident.summary_reason), cause_text, ended
        )
    yield rows
    yield "  for a report: " + hint(f"trunkline log incidents {listed[0].id}")


def _render_availability(availability: NameAvailability) -> output.Output:
    since = output.format_time(availability.since)
    yield f"{availability.name} since {since}, until {output.format_time(availability.until)}"
    rows = output.table("line", "available at least", "without service", "unknown")
    for line, regions in availability_rows(availability):
        clients = str(regions or line.line)
        unknown = str(duration(math.ceil(line.unknown_seconds)))
        rows.add_row(clients, percent_text(line.percent.low), str(length_of(line.seconds)), unknown)
    yield rows if availability.was_enabled else "the name was not enabled in this period"
    if planned_seconds := math.ceil(availability.planned_seconds):
        yield str(Reason("planned_time", length=duration(planned_seconds)))
    if unknown_seconds := math.ceil(availability.unknown_seconds):
        yield f"unknown for up to {duration(unknown_seconds)}, in which this node was not running or kept no record"
    if any(line.unknown_seconds > availability.unknown_seconds for line in availability.lines):
        yield "unknown time, in which no check could tell whether users had service, does not count as available"
    yield ""
