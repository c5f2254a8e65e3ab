"""Sends one alert for the names whose pages fail together. It gets worse, gets better and ends under one ID.

    users are kept away from servers ◄──► users have no page
               (warning)                     (critical)
                   └───────────► over ◄──────────┘

A channel for critical alerts learns of each way out of the critical state as an end.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field, replace
from heapq import nsmallest
from math import inf

from trunkline.alerts.alert import AffectedUsers, Alert
from trunkline.alerts.compose import subscribed_groups, temporary_numbers
from trunkline.alerts.node_alerts import NODE
from trunkline.alerts.recipients import page_recipients
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.contact_group import Event, Severity
from trunkline.documents.pool import Address
from trunkline.health.events import MAX_LISTED_NAMES, AlertReasons
from trunkline.health.web.name_faults import CERTIFICATE_TYPES
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.summary import described
from trunkline.impact.name_counts import names_of
from trunkline.impact.problems.effects import MAX_IN_SENTENCE
from trunkline.impact.problems.lost_pages import FailingPage, LostPage, LostPages, common_cause, may_lack_page
from trunkline.impact.problems.server_problems import first_names
from trunkline.impact.typed_names import typed_name
from trunkline.node.alerting.alert_sender import ALL_NODES
from trunkline.node.alerting.incidents import IncidentRecord
from trunkline.node.alerting.reporter import PROBLEM_DELAY, Reporter
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.pages.messages import PageMessages
from trunkline.node.pages.record import PageRecord
from trunkline.node.pages.report import PageReport
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import PAGE_TYPES, PAGE_UNSETTLED, ProblemType

PAGES = "pages"
"""Begins the `problem` of these alerts. The first name follows."""

FURTHER_NAMES_WAIT = 30.0
"""Seconds for which a message about further names without a page waits for more."""

FURTHER_NAMES_FACTOR = 10
"""Once a message could not list all names without a page, the next one waits until there are so many times as many."""

LOG_WAIT = 60.0
"""Seconds for which a start waits for the open alerts in the log. A store that is unreadable must not stop alerts."""

INCIDENT_WAIT = 0.05
"""Seconds until the next step, while the record of incidents is behind."""


@dataclass(eq=False)
class _Story:
    """The failure of some names of one team. Times are in seconds since the epoch."""

    problem: str
    team: str | None
    began: float
    names: set[str] = field(default_factory=set)
    pages: dict[object, FailingPage] = field(default_factory=dict)
    """All that have failed in it, by identity."""
    servers: set[str] = field(default_factory=set)
    types: set[ProblemType] = field(default_factory=set)
    """Those of the faults that users have met."""
    lasting: set[object] = field(default_factory=set)
    """The identities of the pages that failed at the last step."""
    everywhere: set[str] = field(default_factory=set)
    """The keys of the access domains that had no page for any user at the last step."""
    open: dict[str, Alert] = field(default_factory=dict)
    """The last alerts that have not ended, by `problem`. Only an earlier process can have left several."""
    told_at: float = inf
    told_names: set[str] = field(default_factory=set)
    """The public names that contacts know to have had no page."""
    due: float | None = None
    """When its news is sent, on the monotonic clock."""

    @property
    def is_critical(self) -> bool:
        """Whether its contacts have last heard that users have no page."""
        return any(alert.is_critical for alert in self.open.values())

    def covers(self, page: FailingPage, server: str) -> bool:
        """A round finds the names with one fault one after the other. So the last message covers a further name on its
        servers, unless that name has worked since."""
        return not self.open or (server in self.servers and page.began.low <= self.told_at)

    def is_news(self, page: FailingPage, server: str) -> bool:
        """Another server or type of fault needs another remedy than the last message has given."""
        is_other_type = isinstance(page, LostPage) and page.problem_type not in self.types
        is_told = page.began.low <= self.told_at and server in self.servers and not is_other_type
        return not (is_told or page.key in self.everywhere) and page.is_critical >= self.is_critical

    def has_further_names(self, pages: Iterable[FailingPage]) -> bool:
        """Whether the messages so far understate which names have no page."""
        count = len(self.told_names.union(page.name for page in pages))
        told = len(self.told_names)
        return told > 0 and count > (told if told < MAX_IN_SENTENCE else FURTHER_NAMES_FACTOR * told)

    def tell_by(self, time: float) -> None:
        self.due = time if self.due is None else min(self.due, time)

    def add(self, page: FailingPage, server: str) -> None:
        self.pages[page.identity] = page
        self.servers.add(server)
        self.lasting.add(page.identity)
        if isinstance(page, LostPage):
            self.types.add(page.problem_type)


class PageAlerts(Loop):
    """It takes a step after each step of the `report`."""

    name = "page_alerts"

    def __init__(self, record: PageRecord, report: PageReport, incidents: IncidentRecord, reporter: Reporter) -> None:
        super().__init__()
        self._record = record
        self.due = report.stepped
        self._report = report
        self._incidents = incidents
        self._reporter = reporter
        self._stories: list[_Story] = []
        self._story_of: dict[str, _Story] = {}
        """By the name of an access domain."""
        self._followed: LostPages | None = None
        self._is_restored = False
        self._waits_until = inf

    async def step(self, now: Now) -> Outcome:
        """Compares the record with what contacts know. The incidents must have taken it first."""
        lost = self._report.lost
        if not (lost.is_known and (lost.all or self._stories or not self._is_restored)):
            return Outcome()
        self._waits_until = min(self._waits_until, now.monotonic + LOG_WAIT)
        if not self._is_restored and self._reporter.open_before_start is not None:
            self._restore(self._reporter.open_before_start, lost, now)
        if not self._is_restored and now.monotonic < self._waits_until:
            return Outcome()
        if lost is not self._followed:
            self._follow(lost, now)
        if not self._incidents.has_taken(lost):
            self._reporter.record_incidents()
            return Outcome(findings=self._unsettled(lost, now), due_in=INCIDENT_WAIT)
        for story in list(self._stories):
            self._reporter.send(list(self._news(story, lost, now)))
        waits = (story.due - now.monotonic for story in self._stories if story.due is not None)
        return Outcome(findings=self._unsettled(lost, now), due_in=min(waits, default=None))

    def _unsettled(self, lost: LostPages, now: Now) -> list[Finding]:
        """An alert whose end waits is a problem too, or `status` would have nothing about it."""
        config = self._record.config
        calm = (story for story in self._stories if story.names.isdisjoint(lost.by_name))
        names = sorted(name for story in calm if self._end_waits(story, now) for name in story.names)
        if not names:
            return []
        keys = {domain.key for name in names for domain in config.domains_named(name)}
        reason = Reason("page_unsettled", names=first_names([typed_name(name, config) for name in names]))
        return [Finding(PAGE_UNSETTLED, reason, objects={AccessDomain.kind: keys})]

    def _follow(self, lost: LostPages, now: Now) -> None:
        """Gives each failing name its story, and notes what is news."""
        self._followed = lost
        config = self._record.config
        for name, pages in sorted(lost.by_name.items()):
            if name in lost.silenced:
                continue
            story = self._story_of.get(name) or self._story_for(name, pages)
            for page in (page for page in pages if page.identity not in story.lasting):
                server = config.servers.of(page.address).name
                if story.open and story.is_news(page, server):
                    story.tell_by(now.monotonic + PROBLEM_DELAY)
                story.add(page, server)
        for story in self._stories:
            pages = _pages_of(story, lost)
            untold = [page for page in pages if self._needs_alert(page)]
            if any(page.is_critical > story.is_critical or not story.open for page in untold):
                story.tell_by(now.monotonic + PROBLEM_DELAY)
            if story.is_critical and story.has_further_names(page for page in untold if page.is_critical):
                story.tell_by(now.monotonic + FURTHER_NAMES_WAIT)
            if pages:  # otherwise a relapse is no news
                story.lasting = {page.identity for page in pages}
                critical = {page.key for page in pages if page.is_critical}
                story.everywhere = critical & (story.everywhere | lost.everywhere)

    def _needs_alert(self, page: FailingPage) -> bool:
        """False during a silence, and if the page has failed with its server's checks, whose alert tells of that."""
        failure = self._incidents.tracker.incidents.last_failure((Address.kind, page.address))
        if (
            failure
            and isinstance(page, LostPage)
            and page.is_behind_failed_check
            and page.served_at <= failure.detected
        ):
            return False
        return not self._report.lost.is_silenced(page)

    def _story_for(self, name: str, pages: Sequence[FailingPage]) -> _Story:
        config = self._record.config
        team = config.name_owners.team_of(name)
        of_team = (story for story in reversed(self._stories) if story.team == team)
        places = [(page, config.servers.of(page.address).name) for page in pages]
        story = next((story for story in of_team if any(story.covers(*place) for place in places)), None)
        if story is None:
            story = _Story(f"{PAGES}/{name}", team, min(page.began.high for page in pages))
            self._stories.append(story)
        self._add_names([name], story)
        return story

    def _add_names(self, names: Iterable[str], story: _Story) -> None:
        for name in names:
            story.names.add(name)
            self._story_of[name] = story

    def _restore(self, logged: Iterable[Alert], lost: LostPages, now: Now) -> None:
        """Continues the alerts that an earlier process has left open. They list only their first names."""
        self._is_restored = True
        for alert in filter(is_about_pages, logged):
            names = set(alert.users.names if alert.users else ())
            incident = self._incidents.find(alert.users.incident) if alert.users else None
            names |= lost.by_name.keys() & (incident.names if incident else lost.by_name)
            story = next((self._story_of[name] for name in sorted(names) if name in self._story_of), None)
            if story is None:
                first = min(names, default="")
                problem = alert.problem if alert.problem.startswith(PAGES) else f"{PAGES}/{first}"
                team = self._record.config.name_owners.team_of(first) if first else None
                story = _Story(problem, team, alert.users.start if alert.users else alert.at)
                self._stories.append(story)
            self._add_names(names - self._story_of.keys(), story)
            story.open.setdefault(alert.problem, alert)
            story.told_at = now.wall
            story.due = None
            for page in filter(self._is_from_before_start, _pages_of(story, lost)):
                story.add(page, self._record.config.servers.of(page.address).name)
        self._follow(lost, now)
        if len(self._record.config.nodes) > 1:
            self._adopt_moves(lost, now)

    def _is_from_before_start(self, page: FailingPage) -> bool:
        if not isinstance(page, LostPage):
            return True
        fault = self._record.faults.faults.get((page.visit, page.problem_type))
        return fault is None or fault.since == -inf

    def _adopt_moves(self, lost: LostPages, now: Now) -> None:
        """Another node has sent the alerts about the moves that it stored while this one was away."""
        for story in self._stories:
            if not (story.open or any(isinstance(page, LostPage) for page in story.pages.values())):
                list(self._failure(story, lost, now, was_critical=False))

    def _news(self, story: _Story, lost: LostPages, now: Now) -> Iterator[Alert]:
        pages = _pages_of(story, lost)
        is_critical = any(page.is_critical for page in pages)
        if not pages:
            story.due = None
            if not self._end_waits(story, now):
                yield from self._ends(story, list(story.open.values()), lost, now)
                self._forget(story)
        elif story.is_critical and not is_critical:
            critical = [alert for alert in story.open.values() if alert.is_critical]
            yield from self._ends(story, critical, lost, now)
            yield from self._failure(story, lost, now, was_critical=True)
        elif story.due is not None and now.monotonic >= story.due:
            story.due = None
            yield from self._failure(story, lost, now, was_critical=False)

    def _end_waits(self, story: _Story, now: Now) -> bool:
        """A page that keeps coming and going causes no message each time."""
        relapsed = names_of(visit.domain for visit in self._record.faults.met_relapses())
        return bool(story.open) and (not story.names.isdisjoint(relapsed) or self._is_unknown(story, now))

    def _is_unknown(self, story: _Story, now: Now) -> bool:
        """Whether the alert is from before the start, and this process has yet to learn what its users get."""
        state = self._record.published()
        domains = (domain for name in story.names for domain in state.config.domains_named(name) if domain.enabled)
        pages = ((domain.key, name) for domain in domains for name in domain.public_names or (domain.name,))
        return not story.pages and any(
            may_lack_page(*page, self._record.faults, state, now.monotonic) for page in pages
        )

    def _forget(self, story: _Story) -> None:
        self._stories.remove(story)
        for name in story.names:
            del self._story_of[name]

    def _failure(self, story: _Story, lost: LostPages, now: Now, *, was_critical: bool) -> Iterator[Alert]:
        """Pages that are unconfirmed are no news."""
        pages = _pages_of(story, lost)
        is_critical = any(page.is_critical for page in pages)
        unconfirmed = set(lost.unconfirmed)
        worst = [page for page in pages if page.is_critical == is_critical and page not in unconfirmed]
        if not was_critical and not any(map(self._needs_alert, worst)):
            return
        message = self._messages(story, lost, now).failure(worst or pages, is_better=was_critical)
        severity = Severity.CRITICAL if is_critical else Severity.WARNING
        alert = self._alert(story, Event.NODE_PROBLEM, message, severity, now)
        is_of_certificate = any(isinstance(page, LostPage) and page.problem_type in CERTIFICATE_TYPES for page in worst)
        story.open[story.problem] = replace(alert, result=None if is_of_certificate else common_cause(worst or pages))
        story.told_at = now.wall
        story.told_names.update(page.name for page in pages if page.is_critical)
        story.due = None
        yield story.open[story.problem]

    def _ends(self, story: _Story, ended: Sequence[Alert], lost: LostPages, now: Now) -> Iterator[Alert]:
        for alert in ended:
            del story.open[alert.problem]
            messages = self._messages(story, lost, now)
            end = self._alert(story, Event.NODE_RECOVERED, messages.end(alert), alert.severity, now, alert.groups)
            yield replace(end, problem=alert.problem, users=end.users or alert.users, about_incident=messages.outcome)

    def _messages(self, story: _Story, lost: LostPages, now: Now) -> PageMessages:
        pages = list(story.pages.values())
        incident = self._incident_of(story)
        naming = self._incidents.naming()
        return PageMessages(self._record, lost, story.names, pages, story.began, incident, naming, now.wall)

    def _incident_of(self, story: _Story) -> Incident | None:
        """Its part that concerns these names."""
        known = (alert.users.incident for alert in story.open.values() if alert.users)
        newest = self._incidents.tracker.incident_of_pages(story.names)
        incident = newest or next(filter(None, map(self._incidents.find, known)), None)
        return incident.of_names(story.names) if incident else None

    def _alert(
        self,
        story: _Story,
        event: Event,
        message: AlertReasons,
        severity: Severity,
        now: Now,
        told_groups: Sequence[str] = (),
    ) -> Alert:
        config = self._record.config
        keys = {page.key for page in story.pages.values()}
        checked = {page.address for page in story.pages.values() if page.is_of_check}
        recipients = dict.fromkeys((*page_recipients(event, keys, checked, config), *told_groups))
        groups = subscribed_groups(list(recipients), event, severity, config)
        alert = Alert.of(next(temporary_numbers), now.wall, event, NODE, ALL_NODES, message, groups, severity)
        incident = self._incident_of(story)
        logged = described(incident, (), now.wall, self._incidents.naming()) if incident else None
        return replace(
            alert,
            problem=story.problem,
            users=AffectedUsers.of(logged) if logged else None,
            access_domains=nsmallest(MAX_LISTED_NAMES, keys),
        )


def is_about_pages(alert: Alert) -> bool:
    """The log may also have alerts whose ID is the code of one of the problems that show the record."""
    code, _, _ = alert.problem.partition("/")
    return code == PAGES or any((type_.code, type_.kind.severity) == (code, alert.severity) for type_ in PAGE_TYPES)


def _pages_of(story: _Story, lost: LostPages) -> list[FailingPage]:
    return [page for name in sorted(story.names & lost.by_name.keys()) for page in lost.by_name[name]]
