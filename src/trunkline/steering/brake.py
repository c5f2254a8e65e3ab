"""The brake: limits how many answers health checks may change at once without an operator's confirmation."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass

from trunkline.documents.config import Config
from trunkline.documents.settings import Brake
from trunkline.health.availability import Availability
from trunkline.health.status import Status
from trunkline.reasons.reason import Reason


@dataclass(frozen=True, slots=True)
class Frozen:
    """Addresses that the brake holds: answers use their earlier status until an operator releases them.

    `since` is in seconds since the epoch. `revision` is the revision of the configuration at that time; only a release
    with a later revision counts. `statuses` are the statuses that answers use for these addresses.
    """

    since: float
    reason: Reason
    revision: int
    statuses: Mapping[str, Status]


@dataclass(frozen=True, slots=True)
class RecentChanges:
    """The times of recent changes (monotonic clock), each with the number of changed answers.

    An answer is counted for each line of each access domain.
    """

    counts: tuple[tuple[float, int], ...] = ()

    def with_changes(self, count: int, window: float, now: float) -> RecentChanges:
        """Adds `count` changes made now, and drops the changes that are more than `window` seconds old."""
        recent = [(at, earlier_count) for at, earlier_count in self.counts if at > now - window]
        return RecentChanges((*recent, (now, count)))

    def refusal(self, brake: Brake, changing: int, total: int, now: float) -> Reason | None:
        """Why the brake refuses to change `changing` more answers now, out of `total` answers; None if it allows it."""
        if brake.per_cent is None or not changing:
            return None
        changed = sum(count for at, count in self.counts if at > now - brake.window)
        if (changed + changing) * 100 <= brake.per_cent * total:
            return None
        return Reason(
            "brake_limit",
            changing=changed + changing,
            count=total,
            changed=changed or None,
            seconds=brake.window,
            per_cent=brake.per_cent,
        )


def frozen_statuses(config: Config, current: Availability, former: Mapping[str, Status]) -> dict[str, Status]:
    """The `former` statuses that the brake may hold, because only health checks make them differ from `current`.

    Changes by an operator (switch, mode, override) are never held.
    """
    return {
        name: status
        for name, status in former.items()
        if _follows_checks(name, config) and not status.steers_as(current.addresses[name])
    }


def _follows_checks(name: str, config: Config) -> bool:
    address = config.addresses.get(name)
    return address is not None and address.enabled and address.mode == "auto" and name not in config.overrides
