"""Finds servers that pass their checks with a certificate that has expired, or expires soon.

Such a server stays in answers, because the others may have the same certificate. But browsers will refuse it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import WebMonitor
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Task
from trunkline.health.unexpected_status import MAX_NAMED, named_servers, reports_of_up
from trunkline.reasons.reason import Reason, reasons_among

_EXPIRY_CODES = ("certificate_expired", "certificate_expires_today", "certificate_expires")
"""The reasons with which a check reports the end of a certificate, the worst first."""


def find_expiring(tasks: Iterable[Task], health: HealthState, config: Config, now: float) -> dict[Task, Reason]:
    """The tasks of enabled addresses for which some location reports such a certificate, each with the worst report."""
    expiry_by_task = {}
    for task in tasks:
        address = config.addresses.get(task.address)
        if not (isinstance(config.monitors.get(task.monitor), WebMonitor) and address and address.enabled):
            continue
        reports = reports_of_up(task, health, now)
        if expiries := [expiry for report in reports for expiry in _expiries_in(report.reason)]:
            expiry_by_task[task] = min(expiries, key=_urgency)
    return expiry_by_task


def has_expired(expiry: Reason) -> bool:
    """Whether browsers already refuse the certificate."""
    return expiry.code == "certificate_expired"


def warning_of_expiry(expiry_by_task: Mapping[Task, Reason]) -> Reason:
    """The warning about a result of `find_expiring` that is not empty, with its remedy."""
    addresses_by_expiry: dict[Reason, set[str]] = {}
    for task, expiry in expiry_by_task.items():
        addresses_by_expiry.setdefault(expiry, set()).add(task.address)
    expiries = sorted(addresses_by_expiry, key=_urgency)
    causes = tuple(
        Reason("certificate_of_servers", servers=named_servers(addresses_by_expiry[expiry]), cause=expiry)
        for expiry in expiries[:MAX_NAMED]
    )
    return Reason("server_certificates", causes=causes, more=len(expiries[MAX_NAMED:]) or None)


def _expiries_in(reason: Reason) -> list[Reason]:
    """A check adds the expiry to its result. With `verify`, the expiry is the cause of a failure instead."""
    if reason.code != "several":
        return [reason] if reason.code in _EXPIRY_CODES else []
    parts = reasons_among(value for _, value in reason.parameters)
    return [expiry for part in parts for expiry in _expiries_in(part)]


def _urgency(expiry: Reason) -> tuple[int, int, str]:
    parameters = dict(expiry.parameters)
    return _EXPIRY_CODES.index(expiry.code), parameters.get("days", 0), parameters.get("date", "")
