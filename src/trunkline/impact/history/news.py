"""What an alert says about users: who is affected when addresses fail, and for how long when they recover."""

from collections.abc import Callable, Collection, Iterable, Sequence
from dataclasses import dataclass
from functools import cache, partial

from trunkline.documents.config import Key
from trunkline.impact.history.exposure import Exposure
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.summary import (
    MAX_SPREAD,
    common_audiences,
    described,
    failed_name,
    outage_in_words,
    users_in_words,
)
from trunkline.impact.history.timelines import last_outage_length
from trunkline.impact.history.tracker import IncidentTracker
from trunkline.impact.typed_names import Naming, with_subject
from trunkline.reasons.durations import rounded_duration
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import LEVELS, Bounds, LoggedIncident, length_of

MAX_SMALL_GROUP = 50
"""Larger groups of names are united only once, because thousands of alerts may have them in common."""

_HEADLINES = {"failing": "users_get_failing_server", "failover": "users_are_moved"}


@dataclass(frozen=True, slots=True)
class UserNews:
    """`headline` leads the title of an alert. `lasted` is how long the failure has lasted, once it is over."""

    incident: LoggedIncident
    headline: Reason | None = None
    lasted: Reason | None = None

    def outcome(self, now: float, *, has_length: bool) -> tuple[Reason, ...]:
        """What users have been through, and for how long the incident has lasted. That is left out if the title
        `has_length`, or if the summary has the length of an outage, beside which little time is in doubt."""
        incident = self.incident
        seconds = (incident.ended.high if incident.ended else now) - incident.began.high
        if incident.present_level in ("down", "failing"):  # its summary would be out of date with its next message
            return (Reason("incident_began", length=rounded_duration(seconds)),)
        is_after_outage = incident.down_seconds and incident.present_level in (None, "failover")
        is_proven = not any(period.is_unproven for timeline in incident.timelines for period in timeline.periods)
        is_whole = is_proven or seconds <= incident.down_seconds + MAX_SPREAD
        if has_length or (is_after_outage and is_whole and not incident.partial_reason):
            return (incident.summary_reason,)
        if incident.ended:
            return incident.summary_reason, Reason("incident_lasted", length=length_of(Bounds(0.0, seconds)))
        return incident.summary_reason, Reason("incident_began", length=rounded_duration(seconds))


class IncidentNews:
    """Reads a tracker for the alerts of one moment. What they have in common is computed once.

    `part_of` returns as much of an incident as the readers of the alerts are to learn.
    """

    def __init__(
        self,
        tracker: IncidentTracker,
        now: float,
        naming: Naming | None = None,
        part_of: Callable[[Incident], Incident] = lambda incident: incident,
    ) -> None:
        self._part_of = cache(part_of)
        self._tracker = tracker
        self._naming = naming or Naming()
        self._now = now
        self._certainly_away = cache(self._find_certainly_away)
        self._united = cache(self._unite)
        self._typed = cache(self._find_typed)
        self._incident = cache(self._find_incident)
        self._last_outage_length = cache(self._find_last_outage_length)
        self._incident_of_causes = cache(lambda causes: self._newest_incident(self._last_failures(causes)))

    def limited_to(self, part_of: Callable[[Incident], Incident]) -> IncidentNews:
        """News that has only a part of each incident."""
        return IncidentNews(self._tracker, self._now, self._naming, part_of)

    def find(self, id: str) -> Incident | None:
        """The incident with this ID, or its part."""
        incident = self._tracker.incidents.find(id)
        return self._part_of(incident) if incident else None

    def of_incident(self, id: str) -> UserNews | None:
        """The incident with this ID as it is now; None if no user was affected."""
        incident = self._incident(id)
        return UserNews(incident) if incident else None

    def brought_up_to_date(self, headline: Reason | None, id: str) -> Reason | None:
        """The headline of a recovery that has waited. Meanwhile, the outage may have turned out to be longer."""
        if headline is None or headline.code != "back_after":
            return headline
        return Reason(headline.code, **dict(headline.parameters) | {"length": self._last_outage_length(id)})

    def incident_id(self, address: str) -> str:
        """The incident of an address's newest failed checks, even if they have hurt nobody; empty if there is none."""
        incidents = self._tracker.incidents
        failure = incidents.last_failure_of_checks(("address", address))
        incident = incidents.find(failure.incident) if failure else incidents.of_cause(("address", address))
        return incident.id if incident else ""

    def headline_of(self, id: str, *, is_in_doubt: bool) -> Reason | None:
        """Who is affected by all lasting failures of an incident; None if no user is."""
        incident = self.find(id)
        failures = [failure for failure in incident.failures if not failure.ended] if incident else []
        periods = (period for failure in failures for period in failure.interruptions)
        lasting = [period for period in periods if not period.ended or period.audience.level == "failover"]
        level = min((period.audience.level for period in lasting), key=LEVELS.index, default=None)
        worst = [period for period in lasting if period.audience.level == level]
        return self._headline(id, worst, is_in_doubt=is_in_doubt) if worst else None

    def of_failure(self, addresses: Collection[str], is_in_doubt: Callable[[str], bool]) -> UserNews | None:
        """Who is affected by these failing addresses; None if no user is.

        `is_in_doubt` says of an incident whether checks of the servers that its users get now are failing too.
        """
        causes = [("address", name) for name in addresses]
        failures = [failure for failure in self._last_failures(causes) if not failure.ended]
        unserved = [exposure for cause in causes for exposure in self._tracker.unserved_by(cause)]
        down = [exposure for exposure in unserved if exposure.audience.level == "down"]
        moved = [
            period for failure in failures for period in failure.interruptions if period.audience.level == "failover"
        ]
        incident = self._incident_of_causes(down[0].causes) if down else self._newest_incident(failures)
        affected: Sequence[Exposure | Interruption] = down or unserved or moved
        if not (incident and affected):
            return None
        return UserNews(incident, self._headline(incident.id, affected, is_in_doubt=is_in_doubt(incident.id)))

    def of_recovery(self, addresses: Collection[str], since: float) -> UserNews | None:
        """What has ended after `since` with the recovery of these addresses; None if no user was affected."""
        causes = [("address", name) for name in addresses]
        of_causes = ((cause, self._tracker.returns.get(cause)) for cause in causes)
        returns = [back for cause, back in of_causes if back and back.at > since and self._is_in(cause, back.incident)]
        incident = self._incident(returns[0].incident) if returns else None
        if incident and (headline := self._return_headline(incident.id, [back.names for back in returns])):
            return UserNews(incident, headline)
        failures = [
            failure for failure in self._last_failures(causes) if not failure.ended or failure.ended.high > since
        ]
        incident = self._newest_incident(failures)
        if incident is None:
            return None
        lengths = [failure.ended.high - failure.began.high for failure in failures if failure.ended]
        is_one_failure = incident.failures == 1 and len(failures) == len(lengths) == 1
        if is_one_failure and incident.ended and len(incident.server_causes) == 1:  # as in the server's incident
            lengths = [incident.ended.high - incident.began.high]
        elif is_one_failure and failures[0].is_continued:
            lengths[0] += failures[0].began.high - incident.began.high
        return UserNews(incident, lasted=rounded_duration(lengths[0]) if is_one_failure else None)

    def were_out_together(self, addresses: Collection[str]) -> bool:
        """Whether the last failures of all these addresses have overlapped, and are over."""
        failures = self._last_failures(("address", name) for name in addresses)
        ends = [failure.ended.high for failure in failures if failure.ended]
        return len(ends) == len(addresses) and max(failure.began.high for failure in failures) < min(ends)

    def _headline(self, id: str, affected: Sequence[Exposure | Interruption], *, is_in_doubt: bool) -> Reason:
        level = affected[0].audience.level
        if level == "down":
            known = [group for group in affected if not group.audience.is_unproven] or affected
            subject = self._subject(id, [group.names for group in known])
            return outage_in_words(*subject, known, has_failed_check=self._has_failed_check(id))
        code = "users_lost_server" if level == "failover" and is_in_doubt else _HEADLINES[level]
        users = users_in_words(common_audiences(affected))
        if users.code in ("users_in", "some_users_in"):  # the regions would fill the title
            users = Reason("some_users")
        return with_subject(code, *self._subject(id, [group.names for group in affected]), users=users)

    def _return_headline(self, id: str, groups: Sequence[frozenset[str]]) -> Reason | None:
        """Only the names that were certainly away are back."""
        if away := list(filter(None, (self._certainly_away(id, group) for group in groups))):
            return with_subject("back_after", *self._subject(id, away), length=self._last_outage_length(id))
        return with_subject("checks_pass_again", *self._subject(id, groups)) if self._has_failed_check(id) else None

    def _is_in(self, cause: Key, id: str) -> bool:
        """Whether the failed checks of an address are part of an incident. Failures of pages have their own alerts."""
        incident = self._tracker.incidents.find(id)
        failures = incident.failures if incident else ()
        _, address = cause
        if any(failure.cause == cause for failure in failures):
            return any(failure.cause == cause and not failure.is_of_page for failure in failures)
        return any(address in failure.beside and not failure.is_of_page for failure in failures)

    def _has_failed_check(self, id: str) -> bool:
        incident = self.find(id)
        return incident is not None and incident.has_failed_check

    def _find_certainly_away(self, id: str, names: frozenset[str]) -> frozenset[str]:
        incident = self.find(id)
        if incident is None or len(incident.proven) == len(incident.interruptions):
            return names
        groups = {period.names for period in incident.proven if period.audience.level == "down"}
        return frozenset().union(*(names & group for group in groups))

    def _subject(self, id: str, groups: Sequence[frozenset[str]]) -> tuple[str, int]:
        """What users type for the leading name in these groups of an incident, and the number of all names."""
        many, first = self._united(frozenset(group for group in groups if len(group) > MAX_SMALL_GROUP))
        few = {name for group in groups if len(group) <= MAX_SMALL_GROUP for name in group if name not in many}
        (busiest,) = self._naming.busiest([*first, *few], 1)
        return self._typed(id, busiest), len(many) + len(few)

    def _find_typed(self, id: str, name: str) -> str:
        incident = self.find(id)
        return failed_name(name, incident, self._naming) if incident else self._naming.typed(name)

    def _last_failures(self, causes: Iterable[Key]) -> list[Failure]:
        return list(filter(None, map(self._tracker.incidents.last_failure_of_checks, causes)))

    def _newest_incident(self, failures: Sequence[Failure]) -> LoggedIncident | None:
        return self._incident(max(failures, key=lambda failure: failure.detected).incident) if failures else None

    def _find_incident(self, id: str) -> LoggedIncident | None:
        """The servers of a large site return one by one. While their users are elsewhere, that is no news for them,
        and describing the incident for each would delay alerts by minutes."""
        incident = self.find(id)
        if incident is None:
            return None
        describe = partial(described, incident, (), self._now, self._naming)
        is_large = len(incident.failures) > MAX_SMALL_GROUP and incident is self._tracker.incidents.find(id)
        if not is_large or incident.ended or incident.level != "failover":
            return describe()
        version = id, incident.began, len(incident.failures), len(incident.interruptions), self._naming.config.revision
        if version not in self._tracker.last_described:
            self._tracker.last_described = {version: describe()}
        return self._tracker.last_described[version]

    def _find_last_outage_length(self, id: str) -> Reason | None:
        """It is an upper bound, so time in doubt counts."""
        incident = self.find(id)
        if incident and incident.worst_partial_failure:
            return None
        return last_outage_length(incident.interruptions if incident else (), self._now)

    def _unite(self, groups: Iterable[frozenset[str]]) -> tuple[frozenset[str], list[str]]:
        """All names in these groups, and a list with the busiest one."""
        names: frozenset[str] = frozenset().union(*groups)
        return names, self._naming.busiest(names, 1)
