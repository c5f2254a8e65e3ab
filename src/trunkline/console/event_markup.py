"""How the page Events shows each kind of entry: its time, a label, what happened, and details that can be opened."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from contextlib import suppress
from datetime import datetime

from trunkline.console.i18n import Translator
from trunkline.console.labels.field_names import translated_change
from trunkline.console.parts.formatting import document_title, domain_list, object_path, shorten_list
from trunkline.console.parts.markup import Markup, html_tag, join_markup, span
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.state import DOWN_FOR_SOME, DRAINING, FORCED_DOWN, FORCED_UP, State, chip, state_of
from trunkline.documents.contact_group import BAD
from trunkline.documents.differences import FieldChange, body_changes, value_text
from trunkline.documents.kinds import SECTION_OF
from trunkline.results.documents import HistoryEntry, RecordedChange
from trunkline.results.logs import ChangedAnswers, LoggedAlert, LoggedDelivery, LoggedMoment, LoggedStatus

MAX_SHOWN = 3
"""Changes of an entry that are listed at once; the others can be expanded."""

UNDOABLE = SECTION_OF.keys()

TIMES = {("override", "since"), ("override", "expires"), ("maintenance", "starts"), ("maintenance", "ends")}
"""Kinds with their fields that are times."""

SIGNS = {"created": "+", "changed": "~", "deleted": "−"}

CRITICAL = State("down", "cancel", "Critical")
WARNING = State("partly", "error", "Warning")
RESOLVED = State("ok", "check_circle", "Resolved")
PLANNED = State("drained", "exit_to_app", "Maintenance")
ANSWERS = State("unknown", "alt_route", "Answers")
WRITE = State("unknown", "edit", "Configuration")

OVERRIDES = {"drain": DRAINING, "down": FORCED_DOWN, "up": FORCED_UP}


def alert(row: LoggedAlert, deliveries: Sequence[LoggedDelivery], t: Translator) -> Markup:
    """An alert, with the result of each channel."""
    state = RESOLVED if row.event not in BAD else CRITICAL if row.severity == "critical" else WARNING
    state = PLANNED if row.not_sent and row.not_sent.code == "unsent_in_maintenance" else state
    first, *more = t.reason(row.reason).split("\n")
    link = object_path(row.kind, row.key) if row.kind != "node" else "/"
    title = html_tag("a", {"class": "name", "href": link}, t.reason(row.title_reason))
    details = _expandable(t("Details"), *map(_line, more)) if more else ""
    return _entry(t, row.at, state, title, _line(first), details, *delivery_lines(t, row, deliveries))


def delivery_lines(t: Translator, row: LoggedAlert, deliveries: Sequence[LoggedDelivery]) -> Iterator[Markup]:
    """Who got an alert, and why the others did not."""
    if not row.groups:
        cause = t.reason(row.not_sent) if row.not_sent else t("no contact receives it")
        yield _line(t("Not sent: {cause}", cause=cause), "quiet")
    if reached := [f"{one.group} ({one.channel})" for one in deliveries if one.ok]:
        yield _line(t("Delivered to {contacts}", contacts=", ".join(reached)), "quiet")
    for one in (one for one in deliveries if not one.ok):
        contact = f"{one.group} ({one.channel})"
        yield _line(t("Not delivered to {contact}: {cause}", contact=contact, cause=one.detail), "undelivered")
    if waiting := [group for group in row.groups if all(one.group != group for one in deliveries)]:
        yield _line(t("Not delivered yet to {contacts}", contacts=", ".join(waiting)), "quiet")


def answers(row: LoggedMoment, t: Translator) -> Markup:
    """The answers that changed at one moment."""
    if not row.is_complete:
        title = t("Answers changed for at least {count} access domains; the log keeps no more", count=row.count)
    elif row.count == 1 and row.changes:
        title = t("Answers changed for {name}", name=row.changes[0].access_domains[0])
    else:
        title = t("Answers changed for {count} access domains", count=row.count)
    lines = [
        html_tag("div", {}, changed_answers(t, one, row), _line(t.reason(one.reason), "quiet")) for one in row.changes
    ]
    return _entry(t, row.at, ANSWERS, span(title, "name"), *_first(t, lines, row.left_out))


def changed_answers(t: Translator, one: ChangedAnswers, moment: LoggedMoment) -> Markup:
    """The access domains, the line, and the answers before and after. Home shows the same."""
    before = shorten_list(one.before) or "–"
    after = shorten_list(one.after) or "–"
    more = "" if moment.is_complete else t(" or more")
    return domain_list(t, one.access_domains, f"{more} · {t.line(one.line)}: {before} → {after}", one.count)


def health(row: LoggedStatus, t: Translator) -> Markup:
    """A new status of an address or a pool."""
    state = state_of(row)
    texts = [] if state is DOWN_FOR_SOME else [t("available") if row.available else t("not available")]
    texts += [t("held by the brake")] if row.held else []
    title = html_tag(
        "a", {"class": "name", "href": object_path(row.kind, row.key)}, document_title(t, row.kind, row.key)
    )
    return _entry(t, row.at, state, title, *(f" · {one}" for one in texts), _line(t.reason(row.reason), "quiet"))


def write(row: HistoryEntry, t: Translator) -> Markup:
    """A revision: why, by whom, and the fields that it changed."""
    why = span(t.change_reason(row.why), "name") if row.why else span(t("no reason given"), "quiet")
    author = span(f" · {row.by} · {t('Revision {n}', n=row.revision)}", "quiet")
    return _entry(t, row.at, WRITE, why, author, *_first(t, [_change(t, one) for one in row.changes], row.left_out))


def _change(t: Translator, change: RecordedChange) -> Markup:
    kind = change_kind(change)
    body = change.after or change.before or {}
    state = OVERRIDES.get(body.get("state", "")) if change.kind == "override" else None
    title = " · ".join((document_title(t, change.kind, change.key), *([t(state.label)] if state else []), t(kind)))
    sign = html_tag("span", {"class": f"sign {kind}", "aria-hidden": "true"}, SIGNS[kind])
    fields = []
    for field, before, after in differences(change, t):
        shown = f"{before or '–'} → {after or '–'}" if kind == "changed" else before or after
        fields.append(_line(join_markup(span(f"{field}: ", "quiet"), span(shown, "answer"))))
    hidden = _line(t("The history does not show its content."), "quiet")
    return _expandable(join_markup(sign, title), *fields or [hidden])


def _local(t: Translator, value: str) -> str:
    """The value of a field with Unix time or ISO 8601 in the user's time zone; any other as it is."""
    with suppress(ValueError, OverflowError):
        return format_time(t, datetime.fromisoformat(value).timestamp() if ":" in value else float(value))
    return value


def change_kind(change: RecordedChange) -> str:
    """`created`, `changed` or `deleted`."""
    if change.before is None:
        return "created"
    return "deleted" if change.after is None else "changed"


def differences(change: RecordedChange, t: Translator) -> Iterator[tuple[str, str, str]]:
    """The changed fields, as in previews: the name, and the values before and after, empty if there is none."""
    for one in body_changes(change.kind, change.before, change.after):
        shown = translated_change(t, change.kind, one)
        sides = (one.before, shown.before), (one.after, shown.after)
        texts = ("" if value is None else _text(one, translated) for value, translated in sides)
        before, after = (_local(t, text) if (change.kind, one.field) in TIMES else text for text in texts)
        yield shown.field, before, after


def _text(change: FieldChange, value: object) -> str:
    """A list item without fields of its own is shown by its name."""
    return value_text(value) if value != {} else change.field.rpartition(".")[2]


def _entry(t: Translator, at: float, state: State, *content: str) -> Markup:
    when = html_tag("time", {"class": "quiet"}, format_time(t, at))
    return join_markup(when, span(chip(t, state)), html_tag("div", {"class": "happened"}, *content))


def _first(t: Translator, lines: Sequence[Markup], left_out: int) -> Iterator[Markup]:
    """MAX_SHOWN lines, and the others to expand. `left_out` more are only counted."""
    yield from lines[:MAX_SHOWN]
    rest = [_line(t("… and {count} more", count=left_out), "quiet")] if left_out else []
    if others := lines[MAX_SHOWN:]:
        yield _expandable(t("… and {count} more", count=len(others) + left_out), *others, *rest)
    else:
        yield from rest


def _expandable(title: str, *content: str) -> Markup:
    return html_tag("details", {}, html_tag("summary", {}, title), *content)


def _line(text: str, classes: str = "") -> Markup:
    return html_tag("div", {"class": classes}, text)
