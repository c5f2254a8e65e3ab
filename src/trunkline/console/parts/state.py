"""States with colour, icon and text: colour alone would not be accessible."""

from dataclasses import dataclass

from trunkline.console.console_state import ObjectStatus
from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import Markup, icon, join_markup, span
from trunkline.reasons.causes import fails_somewhere
from trunkline.reasons.line_effect import line_effect, step_codes
from trunkline.reasons.reason import Reason
from trunkline.results.logs import LoggedStatus
from trunkline.results.status import (
    AddressStatus,
    DomainStatus,
    LineHealth,
    LineStatus,
    LocationReport,
    MonitorStatus,
    PoolStatus,
    TaskStatus,
)


@dataclass(frozen=True, slots=True)
class State:
    """How a state is shown. `code` selects its colour in the style sheet, and `label` is its English text."""

    code: str
    icon: str
    label: str


UP = State("ok", "check_circle", "Up")
STANDBY = State("unmonitored", "check_circle", "Standby")
"""A database that is well, and accepts no writes."""
NOT_MONITORED = State("unmonitored", "help", "Not monitored")
FAILING = State("down", "error", "Failing server")
"""What users get if their answer has a server that fails a check."""
NO_PAGE = State("down", "error", "No page")
DEGRADED = State("partly", "error", "Degraded")
"""A server, an address, a pool or a monitor with failures that do not make all of it unavailable."""
REDUCED = State("partly", "error", "Fewer servers")
"""An access domain or a line that works without some of its servers."""
FLAPPING = State("partly", "swap_vert", "Flapping")
UNSTEADY = State("partly", "network_check", "Unsteady")
"""An address that fails many of its checks, but not all, or whatever has only such addresses left."""
CHECK_FAILED = State("partly", "error", "Check failed")
"""The last check at a location has failed, but not enough in a row."""
OVERLOADED = State("down", "speed", "Overloaded")
DOWN_FOR_SOME = State("partly", "error", "Partly down")
DOWN = State("down", "cancel", "Down")
DISABLED = State("off", "pause_circle", "Disabled")
UNUSED = State("off", "pause_circle", "Unused")
SILENCED = State("drained", "notifications_off", "Silenced")
DRAINED = State("drained", "exit_to_app", "Drained")
FORCED_UP = State("forced", "back_hand", "Forced up")
FORCED_DOWN = State("forced", "back_hand", "Forced down")
HELD_BY_BRAKE = State("down", "pan_tool", "Down, held by the brake")
UNKNOWN = State("unknown", "pending", "Unknown")
CHECKING = State("unknown", "pending", "Checking")
"""An address before the result of its first check."""
UNCHECKED = State("partly", "visibility_off", "Unchecked")

NORMAL = State("ok", "check_circle", "Normal")
FAILED_OVER = State("partly", "alt_route", "Failed over")
SPILLING = State("partly", "call_split", "Spilling over")
ALL_DOWN = State("down", "cancel", "All down")

BY_EFFECT = {
    "all_down": ALL_DOWN,
    "failing": FAILING,
    "failed_over": FAILED_OVER,
    "spilling": SPILLING,
    "reduced": REDUCED,
    "normal": NORMAL,
}
"""What an answer means for the users on a line → its state."""

_OF_SERVERS = UP, STANDBY, DEGRADED, DOWN_FOR_SOME, NO_PAGE, UNSTEADY, DOWN, DRAINED, DISABLED, UNUSED, NOT_MONITORED
BY_WORD = {state.label.lower(): state for state in (*_OF_SERVERS, FAILED_OVER, REDUCED, UNKNOWN)}
"""The word that commands print for a server or an access domain → its state."""

_BY_HEALTH = {"ok": UP, "ok_alert": DEGRADED, "ok_no_monitor": NOT_MONITORED, "exceptional": DOWN}
_BY_RESULT = {"ok": UP, "alert": DOWN}
_BY_OVERRIDE = {"up": FORCED_UP, "down": FORCED_DOWN, "drain": DRAINED}
BY_CODE = {**_BY_HEALTH, **_BY_OVERRIDE, "disabled": DISABLED}
"""State code in the API's searches → state."""

_URGENCY_BY_CODE = {"down": 0, "partly": 1, "forced": 2, "drained": 3}


def urgency(state: State) -> int:
    """Sort key that puts problems first and keeps the order of the others."""
    return _URGENCY_BY_CODE.get(state.code, len(_URGENCY_BY_CODE))


def state_of(row: ObjectStatus | LoggedStatus) -> State:
    """The state of a status row. What an operator set for an address takes precedence over its health."""
    if isinstance(row, MonitorStatus):
        return UNKNOWN if row.health == "ok_no_monitor" else _BY_HEALTH.get(row.health, UNKNOWN)
    if not row.enabled:
        return DISABLED
    if isinstance(row, DomainStatus):
        return BY_WORD[row.state]
    if isinstance(row, AddressStatus) and row.override:
        return _BY_OVERRIDE[row.override.state]
    if by_operator := _set_by_operator(row.reason, available=row.available):
        return by_operator
    if isinstance(row, AddressStatus) and row.held:
        return HELD_BY_BRAKE
    if isinstance(row, AddressStatus | PoolStatus) and row.unsteady and not row.lines:
        return UNSTEADY
    if row.reason.code == "only_unsteady":
        return UNSTEADY
    if row.reason.code == "page_fails":
        return NO_PAGE
    if isinstance(row, AddressStatus) and row.flapping:
        return FLAPPING
    if isinstance(row, AddressStatus) and row.overload and row.health in ("ok", "ok_no_monitor"):
        return OVERLOADED
    if isinstance(row, AddressStatus | PoolStatus) and row.lines:
        return DOWN_FOR_SOME
    if isinstance(row, AddressStatus) and row.unchecked and row.health == "ok":
        return UNCHECKED
    if isinstance(row, AddressStatus | PoolStatus) and row.is_standby:
        return STANDBY
    if isinstance(row, AddressStatus) and row.reason.code == "not_checked":
        return CHECKING
    if isinstance(row, LoggedStatus) and row.health == "ok" and "cannot_check" in row.reason.codes:
        return UNCHECKED
    # A log entry has no field `lines`, so only its reason shows that the object is up for some lines only.
    if isinstance(row, LoggedStatus) and next(step_codes(row.reason), "") == "up_for":
        return DOWN_FOR_SOME
    is_address = isinstance(row, AddressStatus) or (isinstance(row, LoggedStatus) and row.kind == "address")
    return _health_state(row.health, row.reason) if is_address else _BY_HEALTH.get(row.health, UNKNOWN)


def _set_by_operator(reason: Reason, *, available: bool) -> State | None:
    """The state that an operator has set, according to the reason. Log entries and lines have only the reason."""
    if reason.code == "for_line":
        reason = dict(reason.parameters)["cause"]
    if reason.code == "draining":
        return DRAINED
    if reason.code in ("forced", "manual"):
        return FORCED_UP if available else FORCED_DOWN
    return None


def _health_state(health: str, reason: Reason) -> State:
    if health == "exceptional" and reason.code == "unsteady":  # a log entry has only the reason
        return UNSTEADY
    if health == "ok" and fails_somewhere(reason):
        return DEGRADED
    return _BY_HEALTH.get(health, UNKNOWN)


def line_health_state(row: LineHealth) -> State:
    """The state of an address or a pool for the clients on one line."""
    if row.unsteady:
        return UNSTEADY
    if "some_addresses_available" in row.reason.codes:
        return DEGRADED
    return _set_by_operator(row.reason, available=row.available) or _health_state(row.health, row.reason)


def task_state(task: TaskStatus | LocationReport) -> State:
    """The state of a check, or of its result at one location.

    A success is shown as unknown if the report no longer counts, because an old success says nothing about the present.
    """
    state = _BY_RESULT.get(task.state, UNKNOWN)
    if state is not UP or not isinstance(task, LocationReport):
        return UNSTEADY if state is DOWN and task.reason.code == "unsteady" else state
    if not task.counts:
        return UNKNOWN
    if task.unsteady:
        return UNSTEADY
    return CHECK_FAILED if task.last_failed else UP


def line_state(row: LineStatus) -> State:
    """The state of a line, from the rule and the steps of its answer."""
    if not {"only_unsteady", "unsteady_kept"}.isdisjoint(step_codes(row.reason)):
        return UNSTEADY
    return BY_EFFECT[line_effect(row.rule_name, row.reason, spills=bool(row.shares))]


def chip(t: Translator, state: State) -> Markup:
    """A label with icon and text."""
    return span(join_markup(icon(state.icon), span(t(state.label))), f"chip state-{state.code}")
