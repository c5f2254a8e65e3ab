"""One run: sites with all that fails, clients of all nodes, and what they found."""

import threading
from collections import Counter
from collections.abc import Callable, Mapping, Sequence
from contextlib import ExitStack
from dataclasses import dataclass, field, replace
from math import inf
from pathlib import Path
from time import monotonic, sleep

from tests.faults.cluster import counter
from tests.faults.cluster.agreement import different_documents, disagreement
from tests.faults.cluster.failures import Failures
from tests.faults.cluster.lost_data import empty_etcd, wrong_refusals
from tests.faults.cluster.network import ACCESS, Network
from tests.faults.cluster.presence import Presence
from tests.faults.cluster.revisions import RevisionWatch
from tests.faults.cluster.schedule import Event, rounds, server_failures
from tests.faults.cluster.silent_failures import DeadAnswer, StatusWatch, dead_answers, silent_failures
from tests.faults.cluster.site import Site
from tests.faults.cluster.unheard import outvoted
from tests.faults.cluster.write_order import broken_order
from tests.faults.testbed.documents import EVALUATION_COUNT, INTERVAL, TIMEOUT, documents, questions
from tests.faults.testbed.judge import Interruption, Limits, LostTime, judge
from tests.faults.testbed.queries import QueryLoad
from tests.faults.testbed.servers import Servers, names_of
from tests.faults.testbed.testbed import ALLOWANCE, MARGIN
from tests.faults.testbed.timeline import Timeline
from tests.faults.testbed.writes import WriteLoad

SITES = (1, 2, 3)
ENDPOINTS = {name: f"{ACCESS}.{number}" for number, name in enumerate(("mobile", "telecom", "unicom", "spare"), 11)}

QUERY_PAUSE = 0.02
"""Seconds between two queries to a node."""

START_TIMEOUT = 60.0
"""Seconds that a node has to answer after it was started."""

CATCH_UP = 30.0
"""Seconds after which all nodes must be alike once nothing fails any more."""

WRITE_TIMEOUT = 42.0
"""Seconds within which a write has its reply: the manual's 40 while etcd does not respond, and a bit for its way."""

MAX_EXCUSED = 0.75
"""The part of a moment that does not count if the node waited for a processor in it: on a machine that is busy all the
time limits are four times as long, and not without end."""

REPORTS_LAST = 3 * INTERVAL + TIMEOUT + 0.5
"""Seconds for which a report counts after it was made, and a bit for its way."""

EXCHANGE = 0.4
"""Seconds that reports need to other nodes at most, if nothing fails."""

DETECTION = EVALUATION_COUNT * INTERVAL + TIMEOUT + ALLOWANCE + EXCHANGE
"""Seconds after which a dead server is gone from the answers of all nodes, according to the manual."""


@dataclass(slots=True)
class Violation:
    """A broken guarantee, and when it was broken in seconds of the run."""

    at: float
    text: str
    during: str = ""


@dataclass(slots=True)
class Report:
    """What a run did and found."""

    seed: int
    seconds: float = 0.0
    failures: int = 0
    answers: int = 0
    writes: dict[str, int] = field(default_factory=dict)
    statuses: int = 0
    """Readings of the status while a node answered with a dead server: each must report a problem."""
    slowest_agreement: float = 0.0
    excused: float = 0.0
    """The part of the time in which a node could not know better, or had to wait for a processor."""
    violations: list[Violation] = field(default_factory=list)


class Bed:
    """All runs from `start` to `finish`. Logs are in `folder`."""

    def __init__(self, seed: int, folder: Path) -> None:
        self.report = Report(seed)
        self.timeline = Timeline()
        self._rounds = rounds(seed, SITES)
        self._network = Network(SITES, ENDPOINTS)
        self._servers = Servers(ENDPOINTS, self.timeline)
        self.sites = [Site(number, SITES, folder, self.timeline) for number in SITES]
        self._presence = Presence(SITES)
        self._failures = Failures(self.sites, self._network, self._presence, self._revive, self._report_fault)
        self._down: dict[int, list[Interruption]] = {number: [] for number in SITES}
        self._active: list[tuple[float, float, Event]] = []
        self._queries: dict[int, QueryLoad] = {}
        self._writes: list[WriteLoad] = []
        self._watches: list[RevisionWatch] = []
        self._statuses = {site.number: StatusWatch(site.node) for site in self.sites}
        self._failing_servers = threading.Thread(target=self._fail_servers, daemon=True)
        self._counter = counter.Counter()
        self._over = threading.Event()

    def start(self) -> None:
        """All is well when this returns."""
        self._servers.listen()
        for site in self.sites:
            site.etcd.start()
        self._wait("etcd has a leader", lambda: any(one.etcd.leads() for one in self.sites))
        for site in self.sites:
            site.node.start()
        for site in self.sites:
            self._wait(f"{site.node.name} is ready", site.is_ready)
        reply = self.sites[0].node.api.request("POST", "/v1/apply", _documents(), within=30)
        if reply.status != 200:
            raise RuntimeError(f"the documents are not taken: {reply.status} {reply.text}")
        self._wait("all nodes are alike", lambda: not disagreement(self.sites, reply.body["revision"]))
        sleep(2 * INTERVAL + TIMEOUT)  # until all servers were checked
        for site in self.sites:
            self._load(site)
        self._failing_servers.start()

    def _load(self, site: Site) -> None:
        name = site.node.name
        number = site.number
        api = site.node.api
        address = (site.node.host, site.node.dns)
        queried = tuple(questions(ENDPOINTS))
        queries = QueryLoad(address, queried, names_of(ENDPOINTS), self.timeline, f"answer of {name}", QUERY_PAUSE)
        writes = WriteLoad(lambda: api, self.timeline, lambda: self._presence.is_silent(number), number, WRITE_TIMEOUT)
        watch = RevisionWatch(site.node, lambda: self._presence.is_silent(number), self._report_fault)
        self._queries[number] = queries
        self._writes.append(writes)
        self._watches.append(watch)
        for load in (queries, writes, watch, self._statuses[number]):
            load.start()
        self._counter.start(api, writes.writing)

    def run_round(self) -> None:
        """The next failures, one after the other or at the same time."""
        began = monotonic()
        events = next(self._rounds)
        steps = [(one.begins, self._failures.begin, one) for one in events]
        steps += [(one.ends, self._failures.end, one) for one in events]
        for at, step, event in sorted(steps, key=lambda one: one[0]):
            self._hold(began + at - monotonic())
            is_begin = at == event.begins
            self.timeline.note("fault", f"{event}" if is_begin else f"over: {event}")
            if is_begin:
                self._active.append((monotonic(), began + event.ends, event))
            step(event)
        self.report.failures += len(events)

    def expect_agreement(self) -> None:
        """Nothing fails any more: all nodes must be alike soon, and have every write."""
        began = monotonic()
        self._failures.repair()
        for site in self.sites:
            if not site.node.runs:
                self._report_fault(began, f"{site.node.name} ended by itself")
        with ExitStack() as stack:
            for load in self._writes:
                stack.enter_context(load.writing)
            highest = max((one.revision for load in self._writes for one in load.sequence), default=0)
            until = monotonic() + CATCH_UP
            while (wrong := disagreement(self.sites, highest)) and monotonic() < until:
                sleep(0.1)
            if wrong:
                self._report_fault(monotonic(), f"not alike {CATCH_UP:g} s after the last failure: {wrong}")
                return
            self.report.slowest_agreement = max(self.report.slowest_agreement, monotonic() - began)
            self.timeline.note("fault", f"all nodes are alike after {monotonic() - began:.1f} s")
            if wrong := different_documents({site.node.name: site.node.api for site in self.sites}):
                self._report_fault(monotonic(), wrong)
            self._find_lost_writes()
            for text in self._counter.faults(counter.read_by_dns(self.sites[0].node) or 0):
                self._report_fault(monotonic(), text)

    def finish(self) -> Report:
        """Ends the run with the failures that leave nothing to continue with, and judges what the clients recorded."""
        self._over.set()
        self._counter.stop()
        for load in (*self._watches, *self._writes):
            load.stop()
        self._failing_servers.join()
        self._fail_all_servers()
        self.timeline.note("fault", "etcd loses its data")
        empty_etcd(self.sites)
        for text in wrong_refusals(self.sites):
            self._report_fault(monotonic(), text)
        for load in (*self._statuses.values(), *self._queries.values()):
            load.stop()
        self.report.seconds = monotonic() - self.timeline.begins
        for at, text in broken_order(one for load in self._writes for one in load.sequence):
            self._report_fault(at, text)
        self.report.writes = dict(sum((load.counts for load in self._writes), Counter()))
        for load in self._writes:
            for text in dict.fromkeys(load.faulty):
                self._report_fault(monotonic(), text)
        for site in self.sites:
            self._judge(site)
        for site in self.sites:
            site.node.kill()
            site.etcd.kill()
        self._servers.stop()
        return self.report

    def _fail_servers(self) -> None:
        for one in server_failures(self.report.seed, [*ENDPOINTS]):
            if self._over.wait(one.after):
                return
            self._servers.fail(one.server, one.how)
            self._over.wait(one.lasts)
            self._servers.recover(one.server)

    def _fail_all_servers(self) -> None:
        """The nodes then answer with dead servers for as long as it lasts, and must say so."""
        for server in ENDPOINTS:
            self._servers.fail(server, "refuses")
        deadline = monotonic() + START_TIMEOUT
        while not all(self._dead_answers(site, only_present=True) for site in self.sites):
            if monotonic() > deadline:
                self._report_fault(monotonic(), "the status could not be read while all servers were dead")
                break
            sleep(1)
        for server in ENDPOINTS:
            self._servers.recover(server)

    def _judge(self, site: Site) -> None:
        """The answers of one node, as all other failures are judged."""
        load = self._queries[site.number]
        for one in site.node.pauses:
            load.excuse(one.begins - MARGIN, one.ends + MARGIN)
        limits = Limits(removal=DETECTION, outage=INTERVAL + TIMEOUT + ALLOWANCE + EXCHANGE)
        excused = self._excused(site)
        found = judge(self._servers.periods, load.answers, limits, excused, site.node.pauses, self.timeline.begins)
        self.report.answers += found.answers
        lost = LostTime(excused).between(load.answers[0].sent, load.answers[-1].sent)
        self.report.excused = max(self.report.excused, lost / (load.answers[-1].sent - load.answers[0].sent))
        for at, text in zip(found.moments, found.remarks, strict=True):
            self._report_fault(at, f"{site.node.name}: {text}")
        if unanswered := load.lost:
            self._report_fault(unanswered[0], f"{site.node.name} never answered {len(unanswered)} queries")
        applicable = self._dead_answers(site)
        self.report.statuses += len(applicable)
        for dead in silent_failures(applicable):
            self._report_fault(dead.reading.sent, f"{site.node.name} {dead}")

    def _excused(self, site: Site) -> list[Interruption]:
        """When a node could not know better, or had to wait for a processor."""
        down = self._down[site.number]
        waiting = [replace(one, seconds=MAX_EXCUSED * one.seconds) for one in site.node.interruptions]
        old = outvoted(self._presence.silences(site.number), REPORTS_LAST, [one.ends for one in down])
        return [*self._servers.interruptions, *waiting, *down, *old]

    def _dead_answers(self, site: Site, *, only_present: bool = False) -> list[DeadAnswer]:
        """With `only_present`, of the servers that are dead now."""
        periods = [period for period in self._servers.periods if period.ends == inf or not only_present]
        lost = LostTime([*self._excused(site), *site.node.pauses])
        readings = [*self._statuses[site.number].readings]
        return dead_answers(periods, self._queries[site.number].answers, readings, DETECTION, lost)

    def _find_lost_writes(self) -> None:
        for site in self.sites:
            for load in self._writes:
                if missing := load.missing(site.node.api):
                    text = f"{site.node.name} lacks {len(missing)} acknowledged writes, such as {missing[0]}"
                    self._report_fault(monotonic(), text)

    def _revive(self, site: Site) -> None:
        """The node was started again; until it is ready it need not answer."""
        threading.Thread(target=self._await_return, args=(site,), daemon=True).start()

    def _await_return(self, site: Site) -> None:
        number = site.number
        pid = site.node.pid
        started = monotonic()
        queries = self._queries[number]
        answering = inf  # the responses to the queries that have queued up until then may overflow the socket
        while site.node.pid == pid and site.node.runs:
            if queries.last_answered > started:
                answering = min(answering, monotonic())
            if queries.last_answered > answering and site.is_ready():
                killed = self._presence.down.pop(number)
                now = monotonic()
                self._down[number].append(Interruption(killed, now, now - killed))
                queries.excuse(killed - MARGIN, now + MARGIN)
                self._presence.update()
                return
            if monotonic() > started + START_TIMEOUT:
                self._report_fault(monotonic(), f"{site.node.name} is not ready {START_TIMEOUT:g} s after its start")
                return
            sleep(0.05)

    def _report_fault(self, at: float, text: str) -> None:
        during = "; ".join(str(event) for begins, ends, event in self._active if begins <= at <= ends)
        self.report.violations.append(Violation(round(at - self.timeline.begins, 2), text, during))
        self.timeline.note("fault", f"FAILURE: {text}")

    def _hold(self, seconds: float) -> None:
        sleep(max(seconds, 0))

    def _wait(self, what: str, is_so: Callable[[], bool]) -> None:
        deadline = monotonic() + START_TIMEOUT
        while not is_so():
            if monotonic() > deadline:
                raise RuntimeError(f"not so after {START_TIMEOUT:g} s: {what}")
            sleep(0.05)


def _documents() -> Mapping[str, Sequence[object]]:
    servers = documents(ENDPOINTS)
    count = counter.documents()
    return {section: [*servers.get(section, ()), *count.get(section, ())] for section in servers.keys() | count.keys()}
