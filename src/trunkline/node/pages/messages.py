"""Writes the messages about the names whose pages fail together. An end is written from their incident."""

from collections.abc import Sequence, Set
from dataclasses import dataclass
from functools import cached_property

from trunkline.alerts.alert import Alert
from trunkline.documents.contact_group import Event
from trunkline.health.events import AlertReasons, node_message
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.news import UserNews
from trunkline.impact.history.summary import described, longest_time
from trunkline.impact.problems.avoided_pages import AvoidedPage, causes_in_words
from trunkline.impact.problems.lost_pages import FailingPage, LostPages, answered_servers
from trunkline.impact.problems.server_problems import first_names
from trunkline.impact.typed_names import Naming, typed_names, with_subject
from trunkline.node.pages.record import PageRecord
from trunkline.node.pages.wording import findings_of_pages
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import Bounds, length_of


@dataclass(frozen=True)
class PageMessages:
    """`pages` are all that have failed for the access domains with these `names`, from the time `began` on."""

    record: PageRecord
    lost: LostPages
    names: Set[str]
    pages: Sequence[FailingPage]
    began: float
    incident: Incident | None
    naming: Naming
    now: float

    def failure(self, worst: Sequence[FailingPage], *, is_better: bool) -> AlertReasons:
        """What users get now. If that `is_better` than before, the title begins with the end of the outage."""
        findings = findings_of_pages(worst, self.record.faults, self.record.published())
        title = node_message(Event.NODE_PROBLEM, "", findings[0].type, findings[0].reason).title
        if all(page.is_critical and page.failed_percent for page in worst):
            title = Reason("page_fails_often", names=first_names(sorted({page.name for page in worst})))
        sentences = [finding.reason for finding in findings]
        if is_better and (back := self._return()):
            title = Reason("back_but", back=back, servers=self._servers_of(worst))
            sentences += self.outcome
        return AlertReasons(title, Reason("message", sentences=tuple(sentences)))

    def end(self, alert: Alert) -> AlertReasons:
        """The end of an alert: who had no service, for how long, and why."""
        config = self.record.config
        unrepaired = self._unrepaired_servers()
        answered = [answered_servers(name, self.record.published()) for name in self.names]
        causes = [Reason("cause_is", cause=causes_in_words(self.pages, config))] if self.pages else []
        sentences = [*self.outcome, *causes]
        names = first_names(sorted({page.name for page in self.pages} or map(self.naming.typed, self.names)))
        is_avoided = any(self.names & self.lost.by_name.keys())
        if not any(domain.enabled for name in self.names for domain in config.domains_named(name)):
            title = Reason("fault_closed", title=Reason("name_is_gone", names=names))
            return AlertReasons(title, Reason("message", sentences=tuple(sentences)))
        if not any(answered) or (not is_avoided and any(servers & unrepaired for servers in answered)):
            title = Reason("fault_closed", title=self._with_length(Reason("page_failed", names=names)))
            return AlertReasons(title, Reason("message", sentences=(Reason("no_repair_seen"), *sentences)))
        if unrepaired and not is_avoided:
            sentences.append(Reason("servers_unrepaired", servers=first_names(sorted(unrepaired))))
        left = [page for page in self.pages if isinstance(page, AvoidedPage)]
        returned = Reason("name_has_returned", names=names, servers=self._servers_of(left or self.pages))
        back = self._return() if alert.is_critical or unrepaired else None
        title = back or self._with_length(
            Reason("page_works", names=names) if unrepaired or not self.pages else returned
        )
        return AlertReasons(title, Reason("message", sentences=tuple(sentences)))

    def _unrepaired_servers(self) -> set[str]:
        """A check of another page does not show the repair of a home page."""
        home_pages = {page.name for page in self.pages if not page.is_of_check}
        serves = self.record.faults.serves
        return {
            server for server, name in self._places() if not serves(server, name, needs_home_page=name in home_pages)
        }

    def _places(self) -> set[tuple[str, str]]:
        """Each server and public name that has failed. After a restart, that may be any which users get."""
        config = self.record.config
        if self.pages:
            return {(config.servers.of(page.address).name, page.name) for page in self.pages}
        servers_of = {name: answered_servers(name, self.record.published()) for name in self.names}
        return {(server, typed_names(name, config)[0]) for name, servers in servers_of.items() for server in servers}

    def _servers_of(self, pages: Sequence[FailingPage]) -> Reason | None:
        return first_names(self.record.config.servers.names(sorted({page.address for page in pages})))

    def _with_length(self, title: Reason) -> Reason:
        """The length is a bound: after a relapse, users return some time after the repair."""
        ended = self.incident.ended.high if self.incident and self.incident.ended else self.now
        return Reason("recovered_after", title=title, length=length_of(Bounds(0.0, ended - self.began)))

    def _return(self) -> Reason | None:
        """Such as "shop.example.com is back after up to 3 min"; None unless users have certainly met the failure."""
        known = self.incident.interruptions if self.incident else ()
        periods = [period for period in known if not period.ended or period.ended.high > self.began]
        proven = (period for period in periods if not period.audience.is_unproven)
        outages = [period for period in proven if period.audience.level != "failover"]
        if not (self.incident and outages):
            return None
        shown = self.naming.shown(frozenset(period.names for period in outages))
        length = None if self.incident.worst_partial_failure else length_of(longest_time(periods, self.now))
        return with_subject("back_after", shown.typed[0], shown.total, length=length)

    @cached_property
    def outcome(self) -> tuple[Reason, ...]:
        """What users have been through."""
        logged = described(self.incident, (), self.now, self.naming) if self.incident else None
        if not (self.incident and logged):
            return ()
        is_plain = all(failure.is_of_page and not failure.failed_percent for failure in self.incident.failures)
        is_whole = logged.failures == 1 and self.began <= logged.began.high
        return UserNews(logged).outcome(self.now, has_length=is_plain and is_whole)
