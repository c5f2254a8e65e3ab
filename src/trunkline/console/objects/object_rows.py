"""States and settings of pools, addresses and monitors in words, and filters by state."""

from __future__ import annotations

from collections.abc import Iterator, Mapping

from trunkline.client import Json
from trunkline.console.console_state import ObjectStatus
from trunkline.console.forms.layout import LAYOUTS, Field, Values
from trunkline.console.i18n import Translator
from trunkline.console.parts.formatting import policy_name
from trunkline.console.parts.state import UP, state_of
from trunkline.documents.kinds import KINDS
from trunkline.results.status import AddressStatus, MonitorStatus

UNAVAILABLE = "unavailable"
"""Filter for what is enabled and not available, whatever the reason. The others are codes of states."""

MONITOR_STATES: Mapping[str, tuple[str, Mapping[str, Json]]] = {
    "": ("All states", {}),
    "down": ("Down", {"health": "exceptional"}),
    "partly": ("Degraded", {"health": "ok_alert"}),
    "ok": ("Up", {"health": "ok"}),
}
"""Code → label, and filters of the API."""

POOL_STATES: Mapping[str, tuple[str, Mapping[str, Json]]] = {
    "": ("All states", {}),
    UNAVAILABLE: ("Not available", {"enabled": True, "available": False}),
    "down": ("Down", {"enabled": True, "health": "exceptional"}),
    "partly": ("Degraded", {"enabled": True, "health": "ok_alert"}),
    "ok": ("Up", {"enabled": True, "health": "ok"}),
    "off": ("Disabled", {"enabled": False}),
}

ADDRESS_STATES: Mapping[str, tuple[str, Mapping[str, Json]]] = {
    **POOL_STATES,
    "unmonitored": ("Not monitored", {"enabled": True, "health": "ok_no_monitor"}),
    "forced-up": ("Forced up", {"override": "up"}),
    "forced-down": ("Forced down", {"override": "down"}),
    "drained": ("Draining", {"override": "drain"}),
}

STATES = {"monitor": MONITOR_STATES, "pool": POOL_STATES, "address": ADDRESS_STATES}


def reason_text(t: Translator, row: ObjectStatus) -> str:
    """Why a row has its state. For an address that is up, its checks show newer results."""
    if isinstance(row, MonitorStatus):
        up = t("{up} of {count} addresses up", up=row.succeeding, count=row.checks)
        return up if row.checks else t("No address uses it.")
    return "" if isinstance(row, AddressStatus) and state_of(row) is UP else t.reason(row.reason)


def summary(t: Translator, row: ObjectStatus) -> str:
    """The settings that matter most, for lists."""
    if isinstance(row, AddressStatus):
        return row.endpoint
    if isinstance(row, MonitorStatus):
        port = f":{row.port}" if row.port else ""
        return f"{row.protocol}{port} · " + t("every {seconds} s", seconds=f"{row.interval:g}")
    return f"{row.type} · {policy_name(t, row.policy)}"


def main_settings(t: Translator, kind: str, body: Values) -> Iterator[tuple[str, str]]:
    """Label and value of the main settings, and of others that are not the default or matter because of another one."""
    layout, fields = LAYOUTS[kind], KINDS[kind].model_for(body).model_fields
    for one in (*layout.head, *layout.first, *layout.others):
        value = body.get(one.name)
        if one.name in ("name", "enabled") or value in (None, "", [], {}) or not one.applies(body):
            continue
        is_conditional = not one.applies({})
        if one not in layout.others or is_conditional or value != fields[one.name].default:
            yield t(one.label), _value(t, one, value)


def _value(t: Translator, field: Field, value: Json) -> str:
    if isinstance(value, bool):
        return t("yes") if value else t("no")
    if isinstance(value, Mapping):
        return ", ".join(f"{name}: {one}" for name, one in value.items())
    if isinstance(value, list):
        return ", ".join(map(str, value))
    if value in field.choices:
        return t(field.choices[value])
    text = f"{value:g}" if isinstance(value, int | float) else str(value)
    return f"{text} {t(field.unit)}" if field.unit else text
