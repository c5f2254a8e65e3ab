"""Changed fields in the user's language: in English with their names in files, in Chinese with their form labels."""

from __future__ import annotations

from collections.abc import Mapping

from trunkline.client import Json
from trunkline.console.i18n import Translator
from trunkline.console.labels import setting_labels
from trunkline.console.labels.layout import LAYOUTS, Field
from trunkline.console.locale_zh.fields import FIELDS
from trunkline.console.parts.formatting import policy_name
from trunkline.console.parts.state import BY_CODE
from trunkline.documents.differences import FieldChange, change_text
from trunkline.documents.reading.secret_values import HIDDEN

FIELDS_WITH_FREE_KEYS = ("headers", "header_env")
"""Fields whose keys the user chooses."""

_INPUTS: Mapping[tuple[str, str], Field] = {
    (kind, field.name): field for kind, layout in LAYOUTS.items() for field in layout.fields
}

_CHOICES: Mapping[str, Mapping[Json, str]] = {
    "state": {code: state.label for code, state in BY_CODE.items()},
    "tie": setting_labels.OPTIONS,
    "events": setting_labels.EVENTS,
    "alert_events": setting_labels.EVENTS,
    "severity": {"warning": "Warning", "critical": "Critical"},
}


def change_line(t: Translator, kind: str, change: FieldChange) -> str:
    """`ttl 60 → 30`, `+ 地址池 North (权重 2)`."""
    translated = translated_change(t, kind, change)
    if change.before == change.after == HIDDEN:
        return f"{translated.field} {t('changed (hidden)')}"
    text = change_text(translated.field, translated.before, translated.after)
    return f"{translated.field} {t('order changed')}" if text == f"{translated.field} order changed" else text


def translated_change(t: Translator, kind: str, change: FieldChange) -> FieldChange:
    """The change with its field and values translated. Names chosen by users stay, even if they equal a field name."""
    sides = change.before, change.after
    if t.language == "en" or (kind == "zone" and " " in change.field):  # the names of record sets have a space
        return change
    first, _, rest = change.field.partition(".")
    member, _, last = rest.rpartition(".")
    has_mapping = any(isinstance(side, Mapping) for side in sides)
    if not rest or kind == "settings":
        title = field_title(t, kind, change.field)
        name = first
    elif first in FIELDS_WITH_FREE_KEYS or has_mapping:  # all of `rest` is one name, even if it contains dots
        title = f"{field_title(t, kind, first)} {rest}"
        name = ""
    else:
        title = " ".join(filter(None, (field_title(t, kind, first), member, FIELDS.get(last, last))))
        name = last
    is_added_or_removed = None in sides and any(isinstance(side, Mapping | list) for side in sides)
    before, after = (side if is_added_or_removed and not side else _value(t, kind, name, side) for side in sides)
    return FieldChange(title, before, after)


def field_title(t: Translator, kind: str, path: str) -> str:
    """The label of a top-level field or a setting; its name if it has no label."""
    if t.language == "en":
        return path
    if form_field := _INPUTS.get((kind, path)):
        return t(form_field.label)
    labels = {**setting_labels.GROUPS, **setting_labels.LABELS} if kind == "settings" else {}
    title = FIELDS.get(path) or t(labels.get(path, "")) or path
    group = path.rpartition(".")[0]
    return f"{field_title(t, kind, group)} {title}" if group and path in labels else title


def _value(t: Translator, kind: str, name: str, value: Json) -> Json:
    if isinstance(value, Mapping):
        if name in FIELDS_WITH_FREE_KEYS or not value:
            return value
        labelled = {}
        for key, inner in value.items():
            label = field_title(t, kind, f"{name}.{key}") if kind == "settings" else FIELDS.get(key, key)
            labelled[label] = _value(t, kind, key, inner)
        return labelled
    if value in (None, "", []):
        return t("none")
    if isinstance(value, list):
        return [_value(t, kind, name, entry) for entry in value]
    if isinstance(value, bool):
        return t("on" if value else "off")
    if value == HIDDEN:
        return t(HIDDEN)
    if name == "policy":
        return policy_name(t, value)
    if name == "lines":
        return t.line(value)
    choices = _CHOICES.get(name) or _INPUTS.get((kind, name), Field(name, "")).choices
    return t(choices[value]) if value in choices else value
