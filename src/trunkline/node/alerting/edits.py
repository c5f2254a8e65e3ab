"""Tells what an operator's edit has done to a status from what checks have found."""

from collections.abc import Callable, Mapping
from dataclasses import dataclass

from trunkline.alerts.changes import addresses_of
from trunkline.documents.config import Config
from trunkline.health.dead_endpoints import DeadEndpoints
from trunkline.health.events import StatusRecord, SubjectKey
from trunkline.health.status import Health, Status
from trunkline.health.tally import NOT_CHECKED
from trunkline.reasons.check_results import CANNOT_CHECK

_NO_RESULT = frozenset({NOT_CHECKED.code, *CANNOT_CHECK})


@dataclass(frozen=True)
class Edits:
    """The configuration before and after an update, and the `statuses` of the addresses after it."""

    before: Config
    after: Config
    statuses: Mapping[str, Status]
    dead: DeadEndpoints

    def status_before(self, subject: SubjectKey, last: StatusRecord | None, now: StatusRecord) -> StatusRecord | None:
        """The status that contacts assume. An alert ends when its subject is disabled or renamed, so what is still
        wrong when it returns needs an alert again."""
        kind, _ = subject
        if (last and last.enabled) or now.health in (Health.OK, Health.OK_NO_MONITOR):
            return last
        has_returned = (last and kind == "address") or self.has_got_dead_machine(subject)
        return now.as_well if has_returned else last

    def has_got_dead_machine(self, subject: SubjectKey) -> bool:
        """Whether an edit has just made this address or pool depend on a machine that was dead already."""
        kind, _ = subject
        members = addresses_of(subject, self.after)
        if any(member in self.dead.suspects for member in members):
            return True
        keys = [subject, *(("address", member) for member in members)]
        if kind == "address" or all(self.before.documents.get(key) == self.after.documents[key] for key in keys):
            return False
        return any(address.endpoint in self.dead for address in filter(None, map(self.before.addresses.get, members)))

    def rests_on(self, subject: SubjectKey, is_open: Callable[[str], bool]) -> bool:
        """Whether this is an address whose result `is_open`, or a pool that would be unavailable without those."""
        kind, name = subject
        if kind == "address":
            return is_open(name)
        members = [member for member in addresses_of(subject, self.after) if self.after.addresses[member].enabled]
        in_use = [member for member in members if self.statuses[member].anywhere.available]
        open_count = sum(map(is_open, in_use))
        return bool(open_count) and not self.after.pools[name].judgement.met(len(in_use) - open_count, len(members))

    def awaits_result(self, subject: SubjectKey) -> bool:
        """Whether the subject counts as up only because a check has had no result yet."""
        return self.rests_on(subject, lambda name: self.statuses[name].awaits_result)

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
