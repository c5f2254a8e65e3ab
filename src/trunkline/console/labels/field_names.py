"""Shows changed fields in the user's language. English uses the field names of configuration files, and Chinese uses
the labels of the forms."""

from collections.abc import Mapping

from trunkline.client import Json
from trunkline.console.drafts.draft import REFERENCES
from trunkline.console.i18n import Translator
from trunkline.console.labels import setting_labels
from trunkline.console.labels.layout import LAYOUTS, Field
from trunkline.console.locale_zh.fields import FIELDS
from trunkline.console.parts.formatting import policy_name
from trunkline.console.parts.state import BY_CODE
from trunkline.documents.editing.differences import change_text, with_date
from trunkline.documents.field_change import FieldChange
from trunkline.documents.reading.secrecy import HIDDEN

FIELDS_WITH_FREE_KEYS = ("headers", "header_env")
"""Fields whose keys the user chooses."""

_FORM_FIELDS: Mapping[tuple[str, str], Field] = {
    (kind, field.name): field for kind, layout in LAYOUTS.items() for field in layout.fields
}
"""The fields of the forms, by kind and field name."""

_CHOICES: Mapping[str, Mapping[Json, str]] = {
    "state": {code: state.label for code, state in BY_CODE.items()},
    "tie": setting_labels.OPTIONS,
    "events": setting_labels.EVENTS,
    "alert_events": setting_labels.EVENTS,
    "severity": {"warning": "Warning", "critical": "Critical"},
}
"""For fields with a fixed set of values: the label of each value."""


def change_line(t: Translator, kind: str, change: FieldChange) -> str:
    """One changed field as a line of text, such as `ttl 60 → 30` or `+ 地址池 North (权重 2)`."""
    translated = translated_change(t, kind, change)
    if change.before == change.after == HIDDEN:
        return f"{translated.field} {t('changed (hidden)')}"
    text = change_text(translated.field, translated.before, translated.after)
    if text == f"{translated.field} order changed":
        return f"{translated.field} {t('order changed')}"
    return text


def translated_change(t: Translator, kind: str, change: FieldChange) -> FieldChange:
    """The change with its field and values translated. Names that users chose are not translated, even if they equal
    the name of a field."""
    sides = with_date(change.field, change.before), with_date(change.field, change.after)
    if (kind, change.field) == ("pool", "addresses"):
        sides = _titled_members(t, change.before), _titled_members(t, change.after)
    change = FieldChange(change.field, *sides)
    if kind == "zone" and " " in change.field:  # the names of record sets have a space
        return change
    # A path such as pools.North.weight has a top-level field, the name of a member, and a field of that member.
    top_field, _, inner_path = change.field.partition(".")
    member, _, last_field = inner_path.rpartition(".")
    if (kind, top_field) == ("pool", "addresses"):
        inner_path = t.name("address", inner_path)
        member = t.name("address", member)
    has_mapping = any(isinstance(side, Mapping) for side in sides)
    if t.language == "en":
        references, member_kind = REFERENCES.get(kind, ("", ""))
        if top_field != references or not inner_path:
            return change
        words = (inner_path,) if has_mapping else (member, last_field)
        return FieldChange(" ".join(filter(None, (member_kind, *words))), *sides)
    if not inner_path or kind == "settings":
        title = field_title(t, kind, change.field)
        field_name = top_field
    elif top_field in FIELDS_WITH_FREE_KEYS or has_mapping:  # `inner_path` is one name, even if it contains dots
        title = f"{field_title(t, kind, top_field)} {inner_path}"
        field_name = ""
    else:
        title_parts = (field_title(t, kind, top_field), member, FIELDS.get(last_field, last_field))
        title = " ".join(part for part in title_parts if part)
        field_name = last_field
    is_added_or_removed = None in sides and any(isinstance(side, Mapping | list) for side in sides)

    def translated(side: Json) -> Json:
        if is_added_or_removed and not side:
            return side  # stays empty, so that `change_text` shows + or -
        return _translated_value(t, kind, field_name, side)

    return FieldChange(title, translated(change.before), translated(change.after))


def _titled_members(t: Translator, value: Json) -> Json:
    if isinstance(value, list):
        return [_titled_members(t, member) for member in value]
    if isinstance(value, Mapping):
        return {**value, "address": t.name("address", value["address"])}
    return t.name("address", value) if isinstance(value, str) else value


def field_title(t: Translator, kind: str, path: str) -> str:
    """The label of a top-level field or of a setting. In English, or without a label, the result is `path`."""
    if t.language == "en":
        return path
    if form_field := _FORM_FIELDS.get((kind, path)):
        return t(form_field.label)
    labels = {**setting_labels.GROUPS, **setting_labels.LABELS} if kind == "settings" else {}
    title = FIELDS.get(path) or t(labels.get(path, "")) or path
    group = path.rpartition(".")[0]
    return f"{field_title(t, kind, group)} {title}" if group and path in labels else title


def _translated_value(t: Translator, kind: str, name: str, value: Json) -> Json:
    if isinstance(value, Mapping):
        if name in FIELDS_WITH_FREE_KEYS or not value:
            return value
        labelled = {}
        for key, inner in value.items():
            label = field_title(t, kind, f"{name}.{key}") if kind == "settings" else FIELDS.get(key, key)
            labelled[label] = _translated_value(t, kind, key, inner)
        return labelled
    if value in (None, "", []):
        return t("none")
    if isinstance(value, list):
        return [_translated_value(t, kind, name, entry) for entry in value]
    if isinstance(value, bool):
        return t("on" if value else "off")
    if value == HIDDEN:
        return t(HIDDEN)
    if name == "policy":
        return policy_name(t, value)
    if name == "lines":
        return t.line(value)
    form_field = _FORM_FIELDS.get((kind, name))
    choices = _CHOICES.get(name) or (form_field.choices if form_field else {})
    return t(choices[value]) if value in choices else value
