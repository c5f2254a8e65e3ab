"""The parts of a preview that say what changes: the records of zones, and documents."""

from __future__ import annotations

from collections.abc import Sequence

from trunkline.console.i18n import Translator
from trunkline.console.labels.field_names import change_line, field_title
from trunkline.console.parts.formatting import document_title, domain_list
from trunkline.console.parts.markup import Markup, MarkupElement, html_tag, item, join_markup, span
from trunkline.console.parts.widgets import Text, named
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ChangeKind, DocumentChange, Plan, RecordChange, ZoneChange

MAX_ZONES = 20
"""Zones whose records are listed."""


def draw_records(t: Translator, zones: Sequence[ZoneChange]) -> None:
    """For each zone the numbers of its changed record sets, these sets, and what else changes its answers."""
    for zone in zones[:MAX_ZONES]:
        if count := zone.deleted + zone.added + zone.changed:
            numbers = span(_numbers(t, zone), "refused" if zone.deleted else "")
            of_zone = span(t("record sets of {zone}", zone=zone.zone), "quiet block")
            MarkupElement("p", html_tag("strong", {}, numbers), of_zone, classes="record-counts")
            rows = [_record(t, one) for one in zone.records]
            if rest := count - len(rows):
                rows.append(item(t("… and {count} more", count=rest), classes="quiet"))
            listed = MarkupElement("ul", *rows, classes="record-changes").props("tabindex=0")  # scrolls by keyboard
            named(listed, t("record sets of {zone}", zone=zone.zone))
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


def _numbers(t: Translator, zone: ZoneChange) -> str:
    """`64 deleted, 3 added, 1 changed`, without zeros."""
    texts = (
        zone.deleted and t("{count} deleted", count=zone.deleted),
        zone.added and t("{count} added", count=zone.added),
        zone.changed and t("{count} changed", count=zone.changed),
    )
    return t(", ").join(text for text in texts if text)


def _record(t: Translator, one: RecordChange) -> Markup:
    mark = t({"created": "New", "changed": "Changed", "deleted": "Will be deleted"}[one.what])
    sides = (one.before, one.ttl_before), (one.after, one.ttl_after)
    has_other_ttl = one.ttl_before != one.ttl_after
    values = [", ".join(data) + (f" (TTL {ttl} s)" if has_other_ttl else "") for data, ttl in sides if data]
    parts = [
        span(mark, f"mark {one.what}"),
        span(f"{one.name} {one.type}", "mono name"),
        span(" → ".join(values), "answer"),
    ]
    if one.steered:
        parts.append(span(t("Clients do not get it: an access domain answers for this name."), "quiet"))
    return item(*(join_markup(part, " ") for part in parts))


def draw_documents(t: Translator, plan: Plan) -> None:
    """The changed documents with their fields. Access domains that change in the same way are one entry."""
    groups: dict[tuple[str, str, ChangeKind, Reason | None, tuple[str, ...]], list[str]] = {}
    with_records = {zone.zone for zone in plan.zones[:MAX_ZONES] if zone.records}
    for one in plan.documents:
        if one.what != ChangeKind.UNCHANGED:
            lines = _lines(t, one, has_records=one.kind == "zone" and one.key in with_records)
            own = "" if one.kind == "access_domain" else one.key
            groups.setdefault((one.kind, own, one.what, one.timing, lines), []).append(one.key)
    if not groups:
        Text("p", t("Nothing changes: the node already has this configuration."))
    for (kind, _, what, timing, lines), keys in groups.items():
        if len(keys) == 1:
            Text("h3", f"{document_title(t, kind, keys[0])} · {t(what)}")
        else:
            MarkupElement("div", domain_list(t, keys, f" · {t(what)}"), classes="plan-group")
        if timing:
            Text("p", t.reason(timing), "quiet")
        if lines:
            MarkupElement("ul", *map(item, lines), classes="plan-fields mono")


def _lines(t: Translator, change: DocumentChange, *, has_records: bool) -> tuple[str, ...]:
    """Without the record sets, if `draw_records` lists them. Only their names contain a space."""
    if not (change.differences or has_records):
        return tuple(field_title(t, change.kind, name) for name in change.fields)
    shown = (one for one in change.differences if not (has_records and " " in one.field))
    return tuple(change_line(t, change.kind, one) for one in shown)
