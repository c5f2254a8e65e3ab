"""How the page Events shows each kind of entry: its time, a label, what happened, and details that can be opened."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from itertools import product

from trunkline.console.i18n import KINDS, Translator
from trunkline.console.labels.field_names import translated_change
from trunkline.console.new_domain import scenario_inputs
from trunkline.console.parts.formatting import document_title, domain_list, kind_name, object_path, shorten_list
from trunkline.console.parts.markup import Markup, html_tag, join_markup, span
from trunkline.console.parts.relative_time import format_time
from trunkline.console.parts.state import (
    DOWN_FOR_SOME,
    DRAINED,
    FLAPPING,
    FORCED_DOWN,
    FORCED_UP,
    SILENCED,
    State,
    chip,
    state_of,
)
from trunkline.documents.contact_group import BAD
from trunkline.documents.editing.differences import body_changes, new_value_text, value_text
from trunkline.documents.field_change import FieldChange
from trunkline.documents.kind_names import SECTION_OF, plural_of
from trunkline.reasons.reason import Reason
from trunkline.reasons.stored_changes import read_change_reason
from trunkline.reasons.titles import GAP
from trunkline.results.documents import ChangeGroup, HistoryEntry, RecordedChange, Renaming
from trunkline.results.logs import ChangedAnswers, LoggedAlert, LoggedDelivery, LoggedMoment, LoggedStatus

MAX_SHOWN = 3
"""How many changes of an entry are visible at first. The others are in a section that the user can expand."""

MAX_FLAPS_SHOWN = 30
"""How many events the entry of a flapping address lists. These are the newest events, and the two events with which the
flapping began."""

UNDOABLE = SECTION_OF.keys()
"""The kinds of documents whose changes can be undone."""

TIME_FIELDS = {
    *product(("override", "silence"), ("since", "expires")),
    *product(("maintenance",), ("starts", "ends", "next_start")),
}
"""(kind, field) of the fields whose values are times."""

KEYED_BY_CODE = (GAP, "cookie_secret")
"""The kinds whose keys are codes for programs, which only the details show."""

CRITICAL = State("down", "cancel", "Critical")
WARNING = State("partly", "error", "Warning")
RESOLVED = State("ok", "check_circle", "Resolved")
PLANNED = State("drained", "exit_to_app", "Maintenance")
ANSWERS = State("unknown", "alt_route", "Answers")
WRITE = State("unknown", "edit", "Configuration")

OVERRIDES = {"drain": DRAINED, "down": FORCED_DOWN, "up": FORCED_UP}


def alert(row: LoggedAlert, deliveries: Sequence[LoggedDelivery], t: Translator) -> Markup:
    """An alert, with the result of each channel."""
    first_line, *other_lines = t.sentence(row.reason).split("\n")
    link = object_path(row.kind, row.key) if row.kind != "node" else "/"
    headline, *causes = map(t.sentence, _title_parts(row.title_reason))
    title = html_tag("a", {"class": "name", "href": link}, headline)
    details = _expandable(t("Details"), *map(_text_line, other_lines)) if other_lines else ""
    delivery = delivery_lines(t, row, deliveries)
    return _entry(t, row.at, _alert_state(row), title, *map(_text_line, [*causes, first_line]), details, *delivery)


def _title_parts(title: Reason) -> list[Reason]:
    """The effect on users and its cause, if the title has both."""
    parameters = dict(title.parameters)
    return [parameters["headline"], parameters["title"]] if title.code == "users_first" else [title]


def flapping(
    name: str, machine: str, at: float, since: float, draws: Sequence[Callable[[Translator], Markup]], t: Translator
) -> Markup:
    """The events of a flapping address from `since` until `at`.

    `draws` has one function for each event, which draws that event. The newest comes first.
    """
    sentence = t.reason(Reason("flapping", name=machine or name))
    title = html_tag("a", {"class": "name", "href": object_path("address", name)}, sentence)
    shown = draws if len(draws) <= MAX_FLAPS_SHOWN else [*draws[: MAX_FLAPS_SHOWN - 2], *draws[-2:]]
    entries = [html_tag("div", {"class": "flap"}, draw(t)) for draw in shown]
    if left_out := len(draws) - len(shown):
        entries.insert(-2, _text_line(t("… and {count} more", count=left_out), "quiet"))
    summary = t("{count} events since {when}", count=len(draws), when=format_time(t, since))
    return _entry(t, at, FLAPPING, title, _expandable(summary, *entries))


def _alert_state(row: LoggedAlert) -> State:
    if row.not_sent and row.not_sent.code == "unsent_in_maintenance":
        return PLANNED
    if row.not_sent and row.not_sent.code == "unsent_while_silenced":
        return SILENCED
    if row.event not in BAD:
        return RESOLVED
    return CRITICAL if row.severity == "critical" else WARNING


def delivery_lines(t: Translator, row: LoggedAlert, deliveries: Sequence[LoggedDelivery]) -> Iterator[Markup]:
    """Which contacts received an alert, and why the others did not."""
    if not row.groups:
        cause = t.reason(row.not_sent) if row.not_sent else t("no contact receives it")
        yield _text_line(t("Not sent: {cause}", cause=cause), "quiet")
    if reached_contacts := [_contact(delivery) for delivery in deliveries if delivery.ok]:
        yield _text_line(t("Delivered to {contacts}", contacts=", ".join(reached_contacts)), "quiet")
    for delivery in deliveries:
        if delivery.skipped:
            yield _text_line(t("No message was needed for {contact}", contact=_contact(delivery)), "quiet")
        elif not delivery.ok:
            text = t("Not delivered to {contact}: {cause}", contact=_contact(delivery), cause=delivery.detail)
            yield _text_line(text, "undelivered")
    attempted_groups = {delivery.group for delivery in deliveries}
    if waiting_groups := [group for group in row.groups if group not in attempted_groups]:
        yield _text_line(t("Not delivered yet to {contacts}", contacts=", ".join(waiting_groups)), "quiet")


def _contact(delivery: LoggedDelivery) -> str:
    return f"{delivery.group} ({delivery.channel})"


def answers(row: LoggedMoment, t: Translator) -> Markup:
    """The answers that changed at one moment."""
    if not row.is_complete:
        title = t("Answers changed for at least {count} access domains; the log keeps no more", count=row.count)
    elif row.count == 1 and row.changes:
        title = t("Answers changed for {name}", name=row.changes[0].access_domains[0])
    else:
        title = t("Answers changed for {count} access domains", count=row.count)
    lines = [
        html_tag("div", {}, changed_answers(t, change, row), _text_line(t.sentence(change.reason), "quiet"))
        for change in row.changes
    ]
    return _entry(t, row.at, ANSWERS, span(title, "name"), *_first_lines(t, lines, row.left_out))


def changed_answers(t: Translator, change: ChangedAnswers, moment: LoggedMoment) -> Markup:
    """One change of answers: its access domains, its line, and the answers before and after. Home shows this too."""
    before = shorten_list(change.before) or t("no records")
    after = shorten_list(change.after) or t("no records")
    or_more = "" if moment.is_complete else t(" or more")
    suffix = f"{or_more} · {t.clients(change.line, change.regions)}: {before} → {after}"
    return domain_list(t, change.access_domains, suffix, change.count)


def health(row: LoggedStatus, t: Translator) -> Markup:
    """A new status of an address or a pool."""
    state = state_of(row)
    notes = []
    if state is not DOWN_FOR_SOME:
        notes.append(t("available") if row.available else t("not available"))
    if row.held:
        notes.append(t("held by the brake"))
    title = document_title(t, row.kind, row.machine or row.key)
    link = html_tag("a", {"class": "name", "href": object_path(row.kind, row.key)}, title)
    return _entry(
        t, row.at, state, link, *(f" · {note}" for note in notes), _text_line(t.sentence(row.reason), "quiet")
    )


def write(row: HistoryEntry, t: Translator) -> Markup:
    """A write to the configuration: its reason, its author, its revision, and the fields that it changed."""
    reason = span(write_reason(t, row.why), "name") if row.why else span(t("No reason given"), "quiet")
    author = span(f" · {row.by} · {t('Revision {n}', n=row.revision)}", "quiet")
    changes = [_change(t, change) for change in row.changes]
    if row.renamed:
        renaming = _expandable(renaming_text(t, row.renamed), *_first_lines(t, changes, row.left_out))
        return _entry(t, row.at, WRITE, reason, author, renaming)
    groups = [_text_line(_group_text(t, group), "quiet change-group") for group in row.groups]
    return _entry(t, row.at, WRITE, reason, author, *groups, *_first_lines(t, changes, row.left_out))


def write_reason(t: Translator, stored_text: str) -> str:
    """The reason of a write as a title. Reasons that users typed stay as they are."""
    reason = read_change_reason(stored_text)
    if reason is None:
        return stored_text
    name = dict(reason.parameters).get("name")
    if reason.code == "change_scenario" and name in scenario_inputs.TEXTS:
        title, _ = scenario_inputs.TEXTS[name]
        return t("New access domain") if name == "custom" else t("Scenario: {title}", title=t(title))
    return t.sentence(reason)


def _group_text(t: Translator, group: ChangeGroup) -> str:
    """What a write did to many objects: `TTL → 30 on 120 access domains`."""
    kinds = plural_of(group.kind) if t.language == "en" else t(KINDS.get(group.kind, group.kind))
    count = f"{group.count:,}"
    if not group.differences:
        return t("{count} {kinds} {what}", count=count, kinds=kinds, what=t(group.what))
    texts = []
    for difference in group.differences:
        translated = translated_change(t, group.kind, difference)
        texts.append(new_value_text(translated if difference.before else replace(translated, before=None)))
    return t("{changes} on {count} {kinds}", changes=t(", ").join(texts), count=count, kinds=kinds)


def _change(t: Translator, change: RecordedChange) -> Markup:
    kind = change_kind(change)
    body = change.after or change.before or {}
    state = OVERRIDES.get(body.get("state", "")) if change.kind == "override" else None
    state_label = f" · {t(state.label)}" if state else ""
    full_title = document_title(t, change.kind, change.title or change.key)
    title = kind_name(t, change.kind) if change.kind in KEYED_BY_CODE else full_title
    fields = []
    for field, before, after in differences(change, t):
        values_text = before or after
        if kind == "changed":
            values_text = f"{before or '–'} → {after or '–'}"
        fields.append(_text_line(join_markup(span(f"{field}: ", "quiet"), span(values_text, "answer"))))
    if not fields:
        fields.append(_text_line(t("The history does not show its content."), "quiet"))
    code = _text_line(full_title) if title != full_title else ""
    return _expandable(f"{title}{state_label} · {t(kind)}", code, *fields)


def _as_local_time(t: Translator, value: str) -> str:
    """A Unix time or an ISO 8601 time as text in the user's time zone. Any other value stays as it is."""
    with suppress(ValueError, OverflowError):
        at = datetime.fromisoformat(value).timestamp() if ":" in value else float(value)
        return format_time(t, at)
    return value


def renaming_text(t: Translator, renamed: Renaming) -> str:
    """`renamed Pool A to B`."""
    return t("renamed {what} to {name}", what=f"{kind_name(t, renamed.kind)} {renamed.before}", name=renamed.after)


def change_kind(change: RecordedChange) -> str:
    """`created`, `changed` or `deleted`."""
    if change.before is None:
        return "created"
    return "deleted" if change.after is None else "changed"


def differences(change: RecordedChange, t: Translator) -> Iterator[tuple[str, str, str]]:
    """The changed fields, worded as in previews. Yields each field's name, its old value and its new value. A value
    that does not exist is an empty text."""
    for field_change in body_changes(change.kind, change.before, change.after):
        translated = translated_change(t, change.kind, field_change)
        before = "" if field_change.before is None else _value_text(field_change, translated.before)
        after = "" if field_change.after is None else _value_text(field_change, translated.after)
        if (change.kind, field_change.field) in TIME_FIELDS:
            before = _as_local_time(t, before)
            after = _as_local_time(t, after)
        yield translated.field, before, after


def _value_text(change: FieldChange, value: object) -> str:
    """A value as text. A list item that has no fields is shown by its name."""
    if value == {}:
        _, _, item_name = change.field.rpartition(".")
        return item_name
    return value_text(value)


def _entry(t: Translator, at: float, state: State, *content: str) -> Markup:
    when = html_tag("time", {"class": "quiet"}, format_time(t, at))
    return join_markup(when, span(chip(t, state)), html_tag("div", {"class": "happened"}, *content))


def _first_lines(t: Translator, lines: Sequence[Markup], left_out: int) -> Iterator[Markup]:
    """The first MAX_SHOWN lines, and the others in an expandable section.

    `left_out` is the number of further lines that are not in `lines`; only their number is shown.
    """
    yield from lines[:MAX_SHOWN]
    left_out_note = [_text_line(t("… and {count} more", count=left_out), "quiet")] if left_out else []
    if collapsed_lines := lines[MAX_SHOWN:]:
        title = t("… and {count} more", count=len(collapsed_lines) + left_out)
        yield _expandable(title, *collapsed_lines, *left_out_note)
    else:
        yield from left_out_note


def _expandable(title: str, *content: str) -> Markup:
    return html_tag("details", {}, html_tag("summary", {}, title), *content)


def _text_line(text: str, classes: str = "") -> Markup:
    return html_tag("div", {"class": classes}, text)
