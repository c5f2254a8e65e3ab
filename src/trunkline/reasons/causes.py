"""Finds what failed in a reason, so that changes with the same cause can be shown together."""

from __future__ import annotations

from collections.abc import Iterator

from trunkline.reasons.reason import Reason


def causes_in(reason: Reason, *, is_cause: bool = False) -> Iterator[Reason | str]:
    """What failed, without the pools through which it has an effect: each access domain may have its own. If nothing
    did, the codes of the reason."""
    parameters = dict(reason.parameters)
    is_cause = is_cause or "cause" in parameters
    values = (parameters["cause"],) if "cause" in parameters else parameters.values()
    inner = [one for value in values for one in (value if isinstance(value, tuple) else (value,))]
    nested = [one for one in inner if isinstance(one, Reason)]
    for one in nested:
        yield from causes_in(one, is_cause=is_cause)
    if not nested:
        yield reason if is_cause or reason.code == "text" else reason.code
