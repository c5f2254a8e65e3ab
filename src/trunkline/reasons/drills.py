"""A failover drill is an override whose reason says so. Alerts recognise it by that reason."""

from collections.abc import Iterator

from trunkline.reasons.causes import causes_in
from trunkline.reasons.reason import Reason, reasons_among

DRILL = str(Reason("change_drill"))


def drill_reason(why: str) -> str:
    """The reason for the override of a drill, with the operator's own words."""
    return why if why.startswith(DRILL) else f"{DRILL}: {why}"


def is_due_to_drill(reason: Reason) -> bool:
    """Whether the reason of a status has no other cause than drills."""
    return all(map(_is_drill, causes_in(reason, is_cause=True)))


def drilled_addresses(reason: Reason) -> Iterator[str]:
    """The addresses that the reason of a pool names as down because of drills. That of a sole member names none."""
    parameters = dict(reason.parameters)
    if reason.code not in ("address_down", "addresses_down"):
        for nested in reasons_among(parameters.values()):
            yield from drilled_addresses(nested)
    elif is_due_to_drill(parameters["cause"]):
        yield from parameters.get("addresses") or [parameters["address"]]


def _is_drill(cause: Reason | str) -> bool:
    if isinstance(cause, str) or cause.code != "forced":
        return False
    parameters = dict(cause.parameters)
    return parameters["state"] == "down" and str(parameters["why"]).startswith(DRILL)
