"""Finds what failed in a reason, so that changes with the same cause can be shown together."""

from __future__ import annotations

from collections.abc import Iterator

from trunkline.reasons.reason import Reason, reasons_among


def causes_in(reason: Reason, *, is_cause: bool = False) -> Iterator[Reason | str]:
    """The innermost causes of a reason. If it has no parameter `cause` at any depth, its innermost codes.

    The pools through which a failure takes effect are left out, because each access domain may have its own.
    """
    parameters = dict(reason.parameters)
    if "cause" in parameters:
        is_cause = True
        nested = reasons_among([parameters["cause"]])
    else:
        nested = reasons_among(parameters.values())
    for inner in nested:
        yield from causes_in(inner, is_cause=is_cause)
    if not nested:
        yield reason if is_cause or reason.code == "text" else reason.code
