"""One incident at one moment: who is hurt, and what its failures share."""

from collections.abc import Iterable, Iterator, Sequence, Set
from dataclasses import replace
from functools import cached_property
from itertools import chain
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.documents.servers import Title
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.problems.effects import ANY, MAX_IN_SENTENCE, widest_lines
from trunkline.impact.problems.faults import Faults
from trunkline.impact.problems.lost_sites import as_sites
from trunkline.impact.problems.server_problems import first_names
from trunkline.impact.typed_names import typed_name
from trunkline.reasons.causes import doubted_refusal
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import LEVELS, Bounds, CauseKind, Level


class SharedCause(NamedTuple):
    """What the failures of an incident have in common."""

    kind: CauseKind
    reason: Reason


class Incident:
    """The failures of one or more episodes. It never changes, and each attribute is computed when it is first read."""

    def __init__(self, *episodes: Iterable[Failure]) -> None:
        self._episodes = episodes
        first = next(iter(episodes[0]))
        self.id = first.incident
        self.detected = first.detected

    @cached_property
    def failures(self) -> Sequence[Failure]:
        """Oldest first."""
        return list(chain.from_iterable(self._episodes))

    @cached_property
    def began(self) -> Bounds:
        """When the first failure began."""
        beginnings = [failure.began for failure in self.failures]
        return Bounds(min(began.low for began in beginnings), min(began.high for began in beginnings))

    @cached_property
    def ended(self) -> Bounds | None:
        """When the last failure ended; None while one lasts."""
        return last_end([failure.ended for failure in self.failures])

    @cached_property
    def objects(self) -> frozenset[Key]:
        """The addresses, pools and access domains that have failed."""
        return frozenset(failure.cause for failure in self.failures)

    @cached_property
    def failing(self) -> frozenset[Key]:
        """The objects that still fail."""
        return frozenset(failure.cause for failure in self.failures if not failure.ended)

    @cached_property
    def servers(self) -> tuple[str, ...]:
        """The names of the addresses that have failed, in the order of their detection."""
        causes = (failure.cause for failure in self.failures)
        return tuple(dict.fromkeys(name for kind, name in causes if kind == "address"))

    @cached_property
    def interruptions(self) -> Sequence[Interruption]:
        """Empty if no user was hurt."""
        return [period for failure in self.failures for period in _interruptions_of(failure)]

    @cached_property
    def names(self) -> frozenset[str]:
        """The names whose users were hurt."""
        return _names_in(self.interruptions)

    @cached_property
    def lines(self) -> tuple[str, ...]:
        """The lines whose users were hurt."""
        return _lines_in(self.interruptions)

    @cached_property
    def down_lines(self) -> tuple[str, ...]:
        """The lines whose users have no working server now."""
        return _lines_in(self._outages)

    @cached_property
    def level(self) -> Level | None:
        """The present level, or the worst one after the end. None if no user was hurt."""
        if not self.interruptions:
            return None
        counted = (period for period in self.interruptions if self.ended or not period.ended)
        return min((period.audience.level for period in counted), key=LEVELS.index, default="failover")

    @cached_property
    def revision(self) -> int | None:
        """The revision that changed a failed object just before its failure."""
        return max(failure.revision for failure in self.failures) or None

    @cached_property
    def is_unproven(self) -> bool:
        """Whether no check has proved that any user was hurt."""
        return bool(self.interruptions) and not self.proven

    @cached_property
    def has_failed_check(self) -> bool:
        """False if operators alone have taken the servers out of service."""
        return any(failure.is_checked for failure in self.failures)

    @cached_property
    def proven(self) -> Sequence[Interruption]:
        """The interruptions that checks or requests have proved."""
        return [period for period in self.interruptions if not period.audience.is_unproven]

    @cached_property
    def failed_percent(self) -> int | None:
        """The highest share of failed checks, if all servers have failed only some of their checks."""
        shares = {failure.cause: failure.failed_percent for failure in self.failures if failure.failed_percent}
        return max(shares.values()) if len(shares) == len(self.objects) else None

    @cached_property
    def worst_partial_failure(self) -> Failure | None:
        """The failure with the highest share of failed checks, among the last partial ones of each server."""
        last = {failure.cause: failure for failure in self.failures if failure.failed_percent}
        return max(last.values(), key=lambda failure: failure.failed_percent, default=None)

    @cached_property
    def before_partial_failure(self) -> Sequence[Interruption]:
        """The interruptions of the failures that had ended before any was found that hits only some checks."""
        first = min((failure.began.high for failure in self.failures if failure.failed_percent), default=0.0)
        earlier = (failure for failure in self.failures if failure.ended and failure.ended.high < first)
        return [period for failure in earlier for period in _interruptions_of(failure)]

    @cached_property
    def doubted_location(self) -> str | None:
        """The location that has caused all failures, by refusing certificates that the others accept."""
        refusals = (doubted_refusal(failure.reason) if len(failure.lines) == 1 else None for failure in self.failures)
        location, *others = {str(dict(refusal.parameters)["location"]) if refusal else None for refusal in refusals}
        return None if others else location

    def of_names(self, names: Set[str]) -> Incident:
        """The incident without the users of other names."""

        def limited(failure: Failure) -> Failure:
            periods = (replace(period, names=period.names & names) for period in failure.interruptions)
            return replace(failure, interruptions=tuple(period for period in periods if period.names))

        return self if self.names <= names else Incident(list(map(limited, self.failures)))

    def under_present_names(self, config: Config) -> Incident:
        """The incident without the former names of its machines, which would read like further servers."""
        edited = {failure.endpoint for failure in self.failures if failure.is_continued}
        if not edited:
            return self
        named = {failure.endpoint for failure in self.failures if failure.cause in config.documents} & edited

        def is_shown(failure: Failure) -> bool:
            return failure.cause in config.documents if failure.endpoint in named else not failure.is_continued

        return Incident(list(filter(is_shown, self.failures)) or self.failures)

    def with_removed_servers(self, config: Config) -> Incident:
        """The incident in which each machine that no longer exists stands for its addresses, by its name of then."""

        def named(failure: Failure) -> Failure:
            is_removed = failure.server and failure.cause not in config.documents
            return replace(failure, cause=("address", failure.server)) if is_removed else failure

        failures = list(map(named, self.failures))
        return self if failures == self.failures else Incident(failures)

    def cause(self, config: Config) -> SharedCause:
        """What the failures share."""
        shared = self.under_present_names(config).with_removed_servers(config)._shared_by(config)
        if self.revision is None:
            return shared
        return SharedCause("revision", Reason("after_revision", cause=shared.reason, revision=self.revision))

    @cached_property
    def _outages(self) -> Sequence[Interruption]:
        return [period for period in self.interruptions if period.audience.level == "down" and not period.ended]

    def _shared_by(self, config: Config) -> SharedCause:
        servers = config.servers
        of_checks = [failure for failure in self.failures if not failure.is_of_page]
        if of_checks and len(of_checks) < len(self.failures):  # a page does not stand for all names of its address
            return Incident(of_checks)._shared_by(config)
        if self.names and not of_checks:
            return self._shared_by_pages(config)
        sites = as_sites(self.servers, config) if of_checks else None
        subjects: Sequence[Title] = [sites] if sites else Faults.in_past(config).subjects(self.servers)
        names = subjects or sorted(name for _, name in self.objects)
        listed = tuple(names[:MAX_IN_SENTENCE])
        more = len(names) - len(listed) or None
        if all(not failure.is_checked for failure in self.failures):
            return SharedCause("configuration", Reason("cause_out_of_service", servers=listed, more=more))
        if self.doubted_location:
            return SharedCause("carrier", Reason("cause_location", location=self.doubted_location))
        if all(failure.lines for failure in self.failures):
            lines = widest_lines(line for failure in self.failures for line in failure.lines)
            code = "cause_checks_from" if self.failed_percent else "cause_carrier"
            return SharedCause("carrier", Reason(code, lines=lines, servers=listed, more=more))
        endpoint, *others = {failure.endpoint for failure in self.failures}
        if len(self.servers) > 1 and not (others or servers.of(self.servers[0]).is_named):
            return SharedCause("ip", Reason("cause_ip", endpoint=endpoint, count=len(self.servers)))
        if len(names) == 1:
            kind: CauseKind = "site" if len(servers.names(self.servers)) > 1 else "server"
            return SharedCause(kind, Reason("cause_lost_site" if sites else "cause_server", name=names[0]))
        if len(machines := servers.names(self.servers)) == 1:  # it may have got its other addresses later
            addresses = Reason("first_names", names=listed, more=more)
            return SharedCause("server", Reason("cause_on_server", name=machines[0], names=addresses))
        return SharedCause("site", Reason("cause_site", servers=listed, more=more))

    def _shared_by_pages(self, config: Config) -> SharedCause:
        machines = config.servers.names(self.servers)
        where = Reason("on_servers", servers=first_names(machines))
        name = typed_name(min(self.names), config)
        subject = Reason("names_on_servers", name=name, more=len(self.names) - 1 or None, servers=where)
        return SharedCause("site" if len(machines) > 1 else "server", Reason("cause_server", name=subject))


def newest_with(addresses: Iterable[str], incidents: Iterable[Incident]) -> Incident | None:
    """The newest of these incidents in which one of the addresses still fails, and that has hurt users."""
    keys = {("address", name) for name in addresses}
    matching = (incident for incident in incidents if incident.level and not keys.isdisjoint(incident.failing))
    return max(matching, key=lambda incident: incident.detected, default=None)


def corrected_addresses(incidents: Iterable[Incident], config: Config) -> set[str]:
    """The addresses that still fail since an edit of their check which has proved nothing, and has been replaced."""
    unproven = (incident for incident in incidents if incident.revision and incident.is_unproven)
    lasting = (failure for incident in unproven for failure in incident.failures if not failure.ended)
    checked = (failure for failure in lasting if failure.is_checked and failure.cause in config.documents)
    return {failure.cause[1] for failure in checked if failure.outlives_revision(config)}


def last_end(ends: Sequence[Bounds | None]) -> Bounds | None:
    """When the last of several things ended; None if one of them has not."""
    known = [end for end in ends if end]
    if len(known) < len(ends):
        return None
    return Bounds(max(end.low for end in known), max(end.high for end in known))


def _interruptions_of(failure: Failure) -> Iterator[Interruption]:
    """If only some checks have failed, or they prove nothing, no time is certain to have lacked service."""
    for period in failure.interruptions:
        is_estimate = bool(failure.failed_percent) and (
            period.audience.is_partial or period.audience.level != "failover"
        )
        ended = period.ended
        if ended and (is_estimate or period.audience.is_unproven):
            ended = Bounds(min(period.began.high, ended.low), ended.high)
        yield replace(period, ended=ended, is_estimate=is_estimate) if is_estimate or ended != period.ended else period


def _names_in(interruptions: Iterable[Interruption]) -> frozenset[str]:
    return frozenset().union(*{period.names for period in interruptions})


def _lines_in(interruptions: Iterable[Interruption]) -> tuple[str, ...]:
    lines = {period.audience.line for period in interruptions}
    return (ANY,) if ANY in lines else widest_lines(lines)
