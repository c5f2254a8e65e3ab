"""Saves the results of checks of delegations, so that a restart neither forgets a problem nor repeats its alert."""

import json
from collections.abc import Mapping
from pathlib import Path
from typing import Any

from trunkline.health.delegation import DelegationState, Fault
from trunkline.reasons.reason import Reason, read_reason
from trunkline.runtime.disk import write_whole
from trunkline.runtime.logs import log

DELEGATIONS = "delegations.json"
"""The name of the file in the state folder."""


def write_delegations(path: Path, states: Mapping[str, DelegationState]) -> None:
    """Replaces the file with these states, by zone. Blocks, and raises OSError."""
    bodies = {zone: _body_of(state) for zone, state in states.items()}
    write_whole(path, json.dumps(bodies, default=Reason.as_json).encode())


def read_delegations(path: Path) -> dict[str, DelegationState]:
    """The saved states by zone; empty if the file is missing or damaged. Blocks."""
    try:
        return {zone: _state_of(body) for zone, body in json.loads(path.read_bytes()).items()}
    except FileNotFoundError:
        return {}
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        log.warning(f"{path} cannot be read, so alerts about delegations may be repeated: {error!r}")
        return {}


def _body_of(state: DelegationState) -> dict[str, Any]:
    body = {name: getattr(state, name) for name in state.__slots__}
    return body | {"faults": [(fault.code, fault.reason, since) for fault, since in state.faults.values()]}


def _state_of(body: Mapping[str, Any]) -> DelegationState:
    faults = [(Fault(code, read_reason(reason, "")), float(since)) for code, reason, since in body["faults"]]
    return DelegationState(
        checked=float(body["checked"]),
        in_order=bool(body["in_order"]),
        reason=read_reason(body["reason"], ""),
        faults={fault.key: (fault, since) for fault, since in faults},
        contradictions={key: int(count) for key, count in body["contradictions"].items()},
        incomplete_checks=int(body["incomplete_checks"]),
        incomplete_since=float(body["incomplete_since"]),
        obstacle=read_reason(body["obstacle"], "") if body["obstacle"] else None,
        has_worked=bool(body.get("has_worked", True)),  # without the field, every fault was reported
        was_in_order=bool(body.get("was_in_order", True)),
    )
