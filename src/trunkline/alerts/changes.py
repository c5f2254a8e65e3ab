"""What the gate needs to know about one change of status, and about its subject."""

from collections.abc import Sequence
from dataclasses import replace

from trunkline.alerts.alert import Alert
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.availability import Availability
from trunkline.health.events import (
    StatusChange,
    SubjectKey,
    in_maintenance,
    is_degraded,
)
from trunkline.health.steadiness import CALM_TIME

_PARTIAL_TITLES = frozenset({"fails_for", "address_degraded", "address_fails_often"})


def with_maintenance(change: StatusChange, config: Config, availability: Availability) -> StatusChange:
    """A drain may have begun while the change waited."""
    planned = in_maintenance(*change.subject, config, availability)
    return replace(change, status=replace(change.status, planned=planned))


def was_delayed(problem: StatusChange, logged_alerts: Sequence[Alert], since: float) -> bool:
    """Whether the last status that an earlier process has recorded was still waiting for its alert."""
    status = problem.status
    if not logged_alerts:
        return since <= status.at
    last = logged_alerts[-1]
    if last.event not in BAD:
        return last.at <= status.at
    if last.not_sent and not status.planned:  # the failure has outlasted maintenance
        return last.at < status.at
    was_partial = last.reasons is not None and not last.reasons.title.codes.isdisjoint(_PARTIAL_TITLES)
    return was_partial and is_failure(problem) and last.at < status.at


def calm_since(change: StatusChange) -> float:
    """When the subject last failed or recovered. One that was unsteady has already been calm for that long."""
    was_sidelined = change.event not in BAD and change.before is not None and "unsteady" in change.before.reason.codes
    return change.status.at - CALM_TIME if was_sidelined else change.status.at


def is_failure(change: StatusChange) -> bool:
    """Whether the subject has gone down, at least for further lines."""
    kind, _ = change.subject
    return change.event in BAD and not is_degraded(kind, change.status)


def outlasts_maintenance(change: StatusChange) -> bool:
    """Whether the subject was out for maintenance, and is still down after it."""
    return is_failure(change) and change.before is not None and change.before.planned and not change.status.planned


def remains_degraded(change: StatusChange, recovered_at: float) -> bool:
    """Whether the subject has been degraded ever since its recovery, so that this change is not a new failure."""
    kind, _ = change.subject
    return is_degraded(kind, change.status) and change.before is not None and change.before.at == recovered_at


def addresses_of(subject: SubjectKey, config: Config) -> list[str]:
    """The address itself, or the addresses of a pool."""
    kind, key = subject
    is_pool = kind == "pool" and key in config.pools
    return [ref.address for ref in config.pools[key].addresses] if is_pool else [key]


def monitors_of(subject: SubjectKey, config: Config) -> list[Monitor]:
    addresses = (config.addresses[name] for name in addresses_of(subject, config) if name in config.addresses)
    return [config.monitors[ref.monitor] for address in addresses for ref in address.monitors]
