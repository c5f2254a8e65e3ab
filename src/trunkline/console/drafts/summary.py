"""Changes of documents in a few words, for the bar of a draft and the history of a document."""

from collections.abc import Iterator, Mapping, Sequence

from trunkline.client import Json
from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.draft import changed_fields, values_of
from trunkline.console.i18n import Translator
from trunkline.console.labels.field_names import translated_change
from trunkline.console.parts.formatting import document_title, field_label
from trunkline.documents.document import Document
from trunkline.documents.editing.differences import value_text
from trunkline.documents.field_change import FieldChange
from trunkline.documents.pool import Override

MAX_CONFLICTS = 5
"""The most fields of one document that a conflict lists."""


def planned_change(t: Translator, before: Document | None, after: Document) -> str:
    """What applying will do: `Pool Mobile: will be disabled`."""
    if isinstance(after, Override):
        effect = t({"drain": "will be drained", "down": "will be forced down", "up": "will be forced up"}[after.state])
        return _titled(t, "address", after.key, effect)
    enabled_text = t("will be enabled" if getattr(after, "enabled", True) else "will be disabled")
    fields = _field_texts(t, after.kind, values_of(before), values_of(after), enabled_text)
    effect = t(", ").join(fields) if before else t("will be created")
    return _titled(t, after.kind, after.key, effect)


def conflict_text(t: Translator, id: DocumentId, conflicts: Sequence[FieldChange], author: str) -> str:
    """Who has changed the same fields of a document, and both values of each. Without fields, it was deleted."""
    title = document_title(t, *id)
    if not conflicts:
        return t("{author} has deleted or renamed {name} in the meantime.", author=author, name=title)
    fields = []
    for conflict in conflicts[:MAX_CONFLICTS]:
        shown = translated_change(t, id.kind, conflict)
        theirs, mine = (_side_text(t, value) for value in (shown.before, shown.after))
        fields.append(t("{field} is now {theirs}, and yours is {mine}", field=shown.field, theirs=theirs, mine=mine))
    if len(conflicts) > MAX_CONFLICTS:
        fields.append(t("… and {count} more", count=len(conflicts) - MAX_CONFLICTS))
    what = t("; ").join(fields)
    return t("{author} has changed {name} in the meantime: {what}.", author=author, name=title, what=what)


def _side_text(t: Translator, value: Json) -> str:
    return t("present") if value == {} else _value_text(t, value)


def _titled(t: Translator, kind: str, key: str, effect: str) -> str:
    return document_title(t, kind, key) + t(": ") + effect


def past_fields(t: Translator, kind: str, before: Mapping[str, Json], after: Mapping[str, Json]) -> str:
    """What a write did to the fields of a document: `was disabled, TTL 60 → 30`."""
    enabled_text = t("was enabled" if after.get("enabled", True) else "was disabled")
    return t(", ").join(_field_texts(t, kind, before, after, enabled_text))


def _field_texts(
    t: Translator, kind: str, old: Mapping[str, Json], new: Mapping[str, Json], enabled_text: str
) -> Iterator[str]:
    """A text for each changed field. If the field `enabled` has changed, its text is `enabled_text`."""
    for name in changed_fields(old, new):
        sides = old.get(name), new.get(name)
        shown = translated_change(t, kind, FieldChange(name, *sides))
        is_translated = shown.field != name
        label = shown.field if is_translated else field_label(t, name)
        if name == "enabled":
            yield enabled_text
        elif name == "remark" or any(side is None or isinstance(side, list | dict) for side in sides):
            yield t("{field} changed", field=label)  # the name of the field alone could be read as its value
        else:
            yield f"{label} {_value_text(t, shown.before)} → {_value_text(t, shown.after)}"


def _value_text(t: Translator, value: Json) -> str:
    if isinstance(value, bool):
        return t("on" if value else "off")
    return value_text(value)
