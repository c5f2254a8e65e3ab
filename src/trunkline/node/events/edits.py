"""Tells what an operator's edit has done to a status from what checks have found."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, replace
from functools import cached_property

from trunkline.documents.config import Config
from trunkline.health.events import StatusRecord, SubjectKey
from trunkline.health.status import Health, Status
from trunkline.health.tally import CANNOT_CHECK, NOT_CHECKED

_NO_RESULT = frozenset({NOT_CHECKED.code, *CANNOT_CHECK})


@dataclass(frozen=True)
class Edits:
    """The configuration before and after an update, and the `statuses` of the addresses after it."""

    before: Config
    after: Config
    statuses: Mapping[str, Status]

    def status_before(self, subject: SubjectKey, last: StatusRecord | None, now: StatusRecord) -> StatusRecord | None:
        """The status that contacts assume. The alert about an address ends when it is disabled or renamed, so what is
        still wrong when it returns is a new failure."""
        kind, name = subject
        if kind != "address" or now.health in (Health.OK, Health.OK_NO_MONITOR):
            return last
        has_returned = not last.enabled if last else self.after.addresses[name].endpoint in self._deleted_endpoints
        return replace(now, health=Health.OK, available=True, lines=()) if has_returned else last

    def is_unchecked_recovery(self, subject: SubjectKey) -> bool:
        """Whether no check has seen that this address or pool, whose status has improved, works again."""
        kind, name = subject
        if kind == "address":
            return self._has_lost_checks(name) or self._has_no_result(name)
        members = [reference.address for reference in self.after.pools[name].addresses]
        in_use = [member for member in members if self.statuses[member].anywhere.available]
        if any(self._has_lost_checks(member) or self._is_forced_up(member) for member in in_use):
            return True
        has_checks = any(self.after.addresses[member].monitors for member in members)
        return has_checks and all(map(self._has_no_result, in_use))

    @cached_property
    def _deleted_endpoints(self) -> set[str]:
        return {address.endpoint for name, address in self.before.addresses.items() if name not in self.after.addresses}

    def _has_lost_checks(self, name: str) -> bool:
        before = self.before.addresses.get(name)
        after = self.after.addresses[name]
        return before is not None and (before.monitors, before.judgement) != (after.monitors, after.judgement)

    def _has_no_result(self, name: str) -> bool:
        """A host name can also recover by resolving again."""
        address = self.after.addresses[name]
        return self.statuses[name].reason.code in _NO_RESULT if address.monitors else address.type != "domain"

    def _is_forced_up(self, name: str) -> bool:
        status = self.statuses[name]
        on_lines = [status, *(on_line for _, on_line in status.lines)]
        return any(on_line.available and on_line.health is Health.EXCEPTIONAL for on_line in on_lines)
