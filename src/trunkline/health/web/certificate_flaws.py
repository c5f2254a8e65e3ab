"""Reads from the result of a check what is wrong with the server's certificate."""

from __future__ import annotations

from trunkline.reasons.reason import Reason, reasons_among
from trunkline.results.problem_types import (
    SERVER_CERTIFICATE_EXPIRED,
    SERVER_CERTIFICATE_EXPIRES,
    SERVER_CERTIFICATE_REFUSED,
)

PROBLEM_TYPES = {
    "certificate_expired": SERVER_CERTIFICATE_EXPIRED,
    "certificate_expires_today": SERVER_CERTIFICATE_EXPIRES,
    "certificate_expires": SERVER_CERTIFICATE_EXPIRES,
    "browsers_refuse": SERVER_CERTIFICATE_REFUSED,
}
"""The reasons with which a check reports a certificate, the worst first, and the problems that they cause."""


def flaws_in(reason: Reason) -> list[Reason]:
    """A check adds the flaws to its result. With `verify`, an expiry is the cause of a failure instead."""
    if reason.code != "several":
        return [reason] if reason.code in PROBLEM_TYPES else []
    parts = reasons_among(value for _, value in reason.parameters)
    return [flaw for part in parts for flaw in flaws_in(part)]


def is_about_chain(flaw: Reason) -> bool:
    """Whether the certificate is for the right name, but not trusted."""
    wrong_name = {"certificate_of_other_name", "certificate_for_another_name"}
    return flaw.code == "browsers_refuse" and flaw.codes.isdisjoint(wrong_name)


def urgency(flaw: Reason) -> tuple[int, int, str]:
    """The sort key that puts the worst flaw first."""
    return list(PROBLEM_TYPES).index(flaw.code), dict(flaw.parameters).get("days", 0), str(flaw)
