"""The parts of a preview that say what changes: the records of zones, and documents."""

from collections.abc import Sequence

from nicegui import ui

from trunkline.console.i18n import Translator
from trunkline.console.labels.field_names import change_line, field_title
from trunkline.console.parts.formatting import document_title, domain_list
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, join_markup, span
from trunkline.console.parts.widgets import Text, named
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ChangeKind, DocumentChange, Plan, RecordChange, ZoneChange

MAX_ZONES = 20
"""The maximum number of zones whose records are listed."""

MAX_OPEN_GROUPS = 8
"""A longer list of changes is folded, so that the changed answers and the warnings stay in view."""

COUNT_TEXTS = {
    ChangeKind.DELETED: "{count} deleted",
    ChangeKind.CREATED: "{count} added",
    ChangeKind.CHANGED: "{count} changed",
}

Groups = dict[tuple[str, str, ChangeKind, Reason | None, tuple[str, ...]], list[str]]
"""The keys of the documents that change in the same way."""


def draw_records(t: Translator, zones: Sequence[ZoneChange]) -> None:
    """Draws each zone's changed record sets. Also says if a zone's signing changes, or if it becomes a secondary."""
    for zone in zones[:MAX_ZONES]:
        _draw_record_sets(t, zone)
        if zone.dnssec is not None:
            text = t(
                "All answers of {zone} change: its record sets ({count}) and access domains get signatures."
                if zone.dnssec
                else "All answers of {zone} change: its record sets ({count}) and access domains lose signatures.",
                zone=zone.zone,
                count=zone.record_sets,
            )
            Text("p", text, "record-counts")
        if zone.transferred:
            Text("p", t("The records of {zone} will be those of its primary servers.", zone=zone.zone), "record-counts")
    if len(zones) > MAX_ZONES:
        Text("p", t("Records also change in {count} more zones.", count=len(zones) - MAX_ZONES), "quiet")


def _draw_record_sets(t: Translator, zone: ZoneChange) -> None:
    count = zone.deleted + zone.added + zone.changed
    if not count:
        return
    title = t("record sets of {zone}", zone=zone.zone)
    numbers = span(_counts_text(t, zone), "refused" if zone.deleted else "")
    MarkupElement("p", html_tag("strong", {}, numbers), span(title, "quiet block"), classes="record-counts")
    rows = [_record(t, record) for record in zone.records]
    if left_out := count - len(rows):
        rows.append(item(t("… and {count} more", count=left_out), classes="quiet"))
    # With tabindex, the keyboard can scroll the list.
    record_list = MarkupElement("ul", *rows, classes="record-changes").props("tabindex=0")
    named(record_list, title)


def _counts_text(t: Translator, zone: ZoneChange) -> str:
    """`64 deleted, 3 added, 1 changed`, without zeros."""
    texts = []
    if zone.deleted:
        texts.append(t("{count} deleted", count=zone.deleted))
    if zone.added:
        texts.append(t("{count} added", count=zone.added))
    if zone.changed:
        texts.append(t("{count} changed", count=zone.changed))
    return t(", ").join(texts)


def _record(t: Translator, change: RecordChange) -> Markup:
    mark = t({"created": "New", "changed": "Changed", "deleted": "Will be deleted"}[change.what])
    has_other_ttl = change.ttl_before != change.ttl_after
    values = []  # the old data and the new data, as far as they exist
    for data, ttl in ((change.before, change.ttl_before), (change.after, change.ttl_after)):
        if data:
            ttl_note = f" (TTL {ttl} s)" if has_other_ttl else ""
            values.append(", ".join(data) + ttl_note)
    parts = [
        span(mark, f"mark {change.what}"),
        span(f"{change.name} {change.type}", "mono name"),
        span(" → ".join(values), "answer"),
    ]
    if change.steered:
        parts.append(span(t("Clients do not get it: an access domain answers for this name."), "quiet"))
    return item(*(join_markup(part, " ") for part in parts))


def draw_documents(t: Translator, plan: Plan) -> None:
    """The changed documents with their fields. Access domains that change in the same way are one entry."""
    groups: Groups = {}
    zones_with_records = {zone.zone for zone in plan.zones[:MAX_ZONES] if zone.records}
    for change in plan.documents:
        if change.what != ChangeKind.UNCHANGED:
            lines = _field_lines(t, change, has_records=change.kind == "zone" and change.key in zones_with_records)
            # Documents of other kinds are never grouped, so their own key is part of the group's key.
            separate_key = "" if change.kind == "access_domain" else change.key
            group_key = (change.kind, separate_key, change.what, change.timing, lines)
            groups.setdefault(group_key, []).append(change.key)
    if not groups:
        if not plan.answers:  # a failback changes no object of the configuration
            Text("p", t("Nothing changes: the node already has this configuration."))
    elif len(groups) <= MAX_OPEN_GROUPS:
        _draw_groups(t, groups)
    else:
        _draw_totals(t, plan)
        with ui.element("details").classes("all-changes"):
            Text("summary", t("All changes"))
            _draw_groups(t, groups)


def _draw_totals(t: Translator, plan: Plan) -> None:
    """The names that change, and the numbers of other objects."""
    counts = []
    for change_kind, count_text in COUNT_TEXTS.items():
        changes = [change for change in plan.documents if change.what == change_kind]
        keys = [change.key for change in changes if change.kind == "access_domain"]
        if keys:
            MarkupElement("div", domain_list(t, keys, f" · {t(change_kind)}"), classes="plan-group")
        if count := len(changes) - len(keys):
            counts.append(t(count_text, count=count))
    if counts:
        Text("p", t("Objects: {counts}", counts=t(", ").join(counts)))
    for timing in dict.fromkeys(change.timing for change in plan.documents if change.timing):
        Text("p", t.sentence(timing), "quiet")


def _draw_groups(t: Translator, groups: Groups) -> None:
    for (kind, _, change_kind, timing, lines), keys in groups.items():
        if len(keys) == 1:
            Text("h3", f"{document_title(t, kind, keys[0])} · {t(change_kind)}")
        else:
            MarkupElement("div", domain_list(t, keys, f" · {t(change_kind)}"), classes="plan-group")
        if timing:
            Text("p", t.sentence(timing), "quiet")
        if lines:
            MarkupElement("ul", *map(item, lines), classes="plan-fields mono")


def _field_lines(t: Translator, change: DocumentChange, *, has_records: bool) -> tuple[str, ...]:
    """The changed fields as text.

    `has_records` says that the preview lists this zone's record sets already, so they are left out. A record set is
    recognised by the space in its field name.
    """
    if not (change.differences or has_records):
        return tuple(field_title(t, change.kind, name) for name in change.fields)
    field_changes = (
        field_change for field_change in change.differences if not (has_records and " " in field_change.field)
    )
    return tuple(change_line(t, change.kind, field_change) for field_change in field_changes)
