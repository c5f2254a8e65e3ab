"""One run: servers, a node, queries and writes, the steps of a fault, and the result."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from time import monotonic, sleep

from tests.faults.testbed.documents import (
    CLIENTS,
    EVALUATION_COUNT,
    INTERVAL,
    TIMEOUT,
    Documents,
    documents,
    documents_of_names,
    questions,
    questions_of_names,
)
from tests.faults.testbed.judge import Figures, Interruption, Limits, judge, judge_status
from tests.faults.testbed.node import Node
from tests.faults.testbed.queries import QueryLoad
from tests.faults.testbed.reports import alerts_of, message_of, missing_reports, show
from tests.faults.testbed.servers import Failure, Servers, names_of
from tests.faults.testbed.status_watch import StatusWatch
from tests.faults.testbed.timeline import Timeline
from tests.faults.testbed.writes import WriteLoad

ENDPOINTS = {"mobile": "127.1.1.1", "telecom": "127.2.2.2", "unicom": "127.3.3.3", "spare": "127.4.4.4"}

ALLOWANCE = 0.6
"""Seconds that a limit is longer than the rule, for what the rule leaves out: a check begins up to a tenth of an
interval late on purpose, its result is published, and queries come one by one."""

MARGIN = 0.2
"""Seconds around a silence in which a query may be lost by it, too."""

START_TIMEOUT = 60.0
"""Seconds that a node has to start."""

NOTICE_TIMEOUT = 8.0
"""Seconds within which a node reports a problem."""


@dataclass(slots=True)
class Result:
    """The result of one fault; it failed if there are `reasons`."""

    name: str
    figures: Figures = field(default_factory=Figures)
    lost_queries: int = 0
    lost_writes: int = 0
    writes: int = 0
    reasons: list[str] = field(default_factory=list)
    left_out: str = ""
    seconds: float = 0.0


class Testbed:
    """`short` makes a fault run fewer rounds. `tolerance` multiplies the usual time limit of a removal."""

    __test__ = False  # pytest takes classes of this name for tests

    def __init__(self, name: str, folder: Path, *, short: bool) -> None:
        self.name = name
        self.folder = folder
        self.short = short
        self.state = folder / "state"
        self.timeline = Timeline()
        self.tolerance = 1.0
        self.node = Node(self.state, self.timeline)
        self.documents: Documents
        self.servers: Servers
        self.queries: QueryLoad
        self.writes: WriteLoad
        self.reasons: list[str] = []
        self._nodes: list[Node] = []
        self._loads: list[tuple[Node, QueryLoad]] = []
        self._watches: list[tuple[Node, StatusWatch]] = []
        self._without_failover: list[Interruption] = []
        self._silent = 0
        self._rotation = 0
        self._alerted: dict[str, str] = {}

    # Before the fault

    def start(
        self,
        *,
        options: Sequence[str] = (),
        environment: Mapping[str, str] | None = None,
        prefix: Sequence[str] = (),
        servers: Servers | None = None,
        named: str = "",
        line: str = "",
    ) -> None:
        """Everything runs and is as it should be when this returns.

        `named` is a domain: the documents then have names of the servers below it instead of addresses. With `line`,
        only clients on that line send queries.
        """
        self.servers = servers or Servers(ENDPOINTS, self.timeline)
        self.servers.listen()
        endpoints = {name: f"{name}.{named}" for name in ENDPOINTS} if named else self.servers.endpoints
        self.node = self.add_node(options, environment, prefix)
        self.wait("the node is ready", lambda: self.node.api.request("GET", "/readyz").status == 200)
        self.documents = documents_of_names(endpoints) if named else documents(endpoints)
        self.apply(self.documents)
        self._questions = tuple(questions_of_names(endpoints) if named else questions(endpoints))
        if line:
            self._questions = tuple(question for question in self._questions if question.client == CLIENTS[line])
        self._names = names_of(endpoints)
        self.queries = self.ask(self.node)
        self.writes = WriteLoad(lambda: self.node.api, self.timeline, lambda: self._silent > 0)
        self.writes.start()
        self.settle()
        self.hold(1.5)

    def add_node(
        self,
        options: Sequence[str] = (),
        environment: Mapping[str, str] | None = None,
        prefix: Sequence[str] = (),
    ) -> Node:
        """Starts one more node on the same state folder."""
        node = Node(self.state, self.timeline, options, environment, len(self._nodes), prefix)
        self._nodes.append(node)
        node.start()
        return node

    def ask(self, node: Node) -> QueryLoad:
        """Sends queries to a node from now on; each answer is judged at the end."""
        load = QueryLoad((node.host, node.dns), self._questions, self._names, self.timeline)
        self._loads.append((node, load))
        load.start()

        def answered_dead() -> frozenset[str]:
            answered = (server for answer in [*load.latest.values()] for server in answer.present)
            return frozenset(server for server in answered if load.runs and not self.servers.is_up(server))

        self._watches.append((node, StatusWatch(node.api, answered_dead)))
        return load

    def apply(self, applied: Documents) -> None:
        """Writes documents at the node."""
        reply = self.node.api.request("POST", "/v1/apply?refuse_harm=false", applied, within=30)
        if reply.status != 200:
            raise RuntimeError(f"the documents are not taken: {reply.status} {reply.text}")

    # Steps of a fault

    def note(self, text: str) -> None:
        """Writes the current step of the fault to the timeline."""
        self.timeline.note("fault", text)

    def fail_over(self) -> str:
        """Two servers fail one after the other, and the first comes back; returns the second, which stays down.

        Each time it is another one, so that what was saved before does not happen to be right.
        """
        up = [name for name in self.servers.endpoints if self.servers.is_up(name)]
        first, second = (up[(self._rotation + step) % len(up)] for step in (0, 1))
        self._rotation += 1
        self.fail(first, "refuses")
        self.fail(second, "hangs")
        self.recover(first)
        return second

    def fail(self, server: str, how: Failure) -> None:
        """A server fails; returns when it is out of the answers, or should be for long."""
        self.servers.fail(server, how)
        self.settle()

    def recover(self, *servers: str) -> None:
        """Servers answer again; returns when they are in the answers, or should be for long."""
        for server in servers:
            if not self.servers.is_up(server):
                self.servers.recover(server)
        self.settle()

    def recover_all(self) -> None:
        """All servers respond again."""
        self.recover(*self.servers.endpoints)

    def settle(self) -> None:
        """Waits until the answers are correct, with a limit: whether they were in time is judged at the end."""
        deadline = monotonic() + 2.5 * self.limits.removal
        while not self.is_right() and monotonic() < deadline:
            sleep(0.02)
        if not self.is_right():
            self.note("the answers are still not right")

    def is_right(self) -> bool:
        """Whether the last answers show the current state of every server."""
        latest = [*self.queries.latest.values()]
        up = {name for name in self.servers.endpoints if self.servers.is_up(name)}
        changed = max(map(self.servers.changed_at, self.servers.endpoints))
        return len(latest) == len(set(self._questions)) and all(
            one.sent > changed and one.present <= up and not one.absent & up for one in latest
        )

    def hold(self, seconds: float) -> None:
        """Continues without changes for this time."""
        sleep(seconds)

    @contextmanager
    def silence(self) -> Iterator[None]:
        """The node may be unable to answer during the block."""
        begins = monotonic()
        silent = self.node
        try:
            with self.overload():
                yield
        finally:
            for node, load in self._loads:
                if node is silent:
                    load.excuse(begins - MARGIN, monotonic() + MARGIN)

    @contextmanager
    def without_failover(self) -> Iterator[None]:
        """The node cannot notice failures during the block. It may answer with dead servers, but not in silence."""
        begins = monotonic()
        yield
        self._without_failover.append(Interruption(begins, monotonic(), monotonic() - begins))

    def restart(self, *, meanwhile: Callable[[], None] = lambda: None) -> None:
        """Kills the node and restarts it on the same state folder; `meanwhile` runs before the restart."""
        killed = monotonic()
        with self.overload():
            with self.silence():
                self.node.kill()
                meanwhile()
                self.node.start()
                begun = monotonic()
                self.wait("the node answers after its restart", lambda: self.queries.last_answered > begun)
                # Queries have queued up during the start, and their responses may overflow the client's socket.
                answering = monotonic()
                self.wait("it has answered the queries that waited", lambda: self.queries.last_answered > answering)
            self.wait("it is ready after the restart", lambda: self.node.api.request("GET", "/readyz").status == 200)
        self.node.interruptions.append(Interruption(killed, monotonic(), monotonic() - killed))

    @contextmanager
    def overload(self) -> Iterator[None]:
        """The API may refuse connections during the block."""
        self._silent += 1
        try:
            yield
        finally:
            self._silent -= 1

    def hand_over(self, node: Node) -> None:
        """The node of the writes ends, and another one replaces it."""
        with self.silence():
            self.node.terminate()
            self.node = node

    def wait(self, what: str, is_so: Callable[[], bool], within: float = START_TIMEOUT) -> bool:
        """Waits for a condition; if it never becomes true, the fault fails."""
        deadline = monotonic() + within
        while not is_so():
            if monotonic() > deadline or not self.node.runs:
                self.fault(f"in vain was waited for this: {what}")
                return False
            sleep(0.02)
        return True

    def fault(self, reason: str) -> None:
        """Records a failure of the node."""
        self.reasons.append(reason)
        self.note(f"FAILURE: {reason}")

    # What the node reports of itself

    def expect_problem(
        self, code: str, node: Node | None = None, within: float = NOTICE_TIMEOUT, *, alerted: bool = False
    ) -> None:
        """The node reports the problem everywhere where people and programs look; if `alerted`, people get one alert of
        it, and one when it is over."""
        node = node or self.node
        deadline = monotonic() + within
        while (missing := missing_reports(node.api, code)) and monotonic() < deadline:
            sleep(0.2)
        if missing:
            self.fault(f"the problem {code!r} is not reported in {', '.join(missing)}")
            return
        before = message_of(node.api, code)
        shown = show(node)
        message = message_of(node.api, code)
        self.note(f"the node reports: {message}")
        if before not in shown and message not in shown:
            self.fault(f"`trunkline show` does not report {message!r}")
        if alerted:
            self._alerted[code] = message
            self._expect_alerts(message, "node_problem")

    def expect_no_problem(self, code: str) -> None:
        """The node no longer reports it."""
        deadline = monotonic() + 2 * NOTICE_TIMEOUT
        while len(missing_reports(self.node.api, code)) < 3 and monotonic() < deadline:
            sleep(0.2)
        if len(missing_reports(self.node.api, code)) < 3:
            self.fault(f"the problem {code!r} is over and still reported")
        if message := self._alerted.pop(code, ""):
            self._expect_alerts(message, "node_problem", "node_recovered")

    def _expect_alerts(self, message: str, *events: str) -> None:
        deadline = monotonic() + NOTICE_TIMEOUT
        while (found := alerts_of(self.node.api, message)) != [*events] and monotonic() < deadline:
            sleep(0.2)
        if found != [*events]:
            self.fault(f"people should have been alerted of {', '.join(events)}, not of {found}: {message}")

    def expect_unable(self) -> None:
        """The node reports that its checks cannot run, and why."""
        self.wait("the node reports that it cannot check", self._reports_unable, NOTICE_TIMEOUT)

    def _reports_unable(self) -> bool:
        body = self.node.api.request("GET", "/v1/status/addresses?limit=1000").body
        tasks = [task for one in body for task in one["tasks"]] if isinstance(body, list) else []
        found = next((task["detail"] for task in tasks if "cannot check" in task["detail"]), "")
        if found:
            self.note(f"the node reports: {found}")
        return bool(found)

    # In the end

    @property
    def limits(self) -> Limits:
        """What is judged by."""
        check = INTERVAL + TIMEOUT
        return Limits(
            removal=(EVALUATION_COUNT * INTERVAL + TIMEOUT) * self.tolerance + ALLOWANCE, outage=check + ALLOWANCE
        )

    def finish(self) -> Result:
        """Starts the node once more to see what it kept, ends everything, and compares."""
        self.writes.stop()
        self.note("the last restart, to see what was kept")
        self.restart()
        self.wait("the documents can be read", lambda: self.node.api.request("GET", "/v1/documents").status == 200, 20)
        missing = self.writes.missing(self.node.api)
        self.settle()
        result = Result(self.name, lost_writes=len(missing), writes=len(self.writes.acknowledged))
        self.stop()
        if missing:
            self.fault(f"{len(missing)} of {result.writes} acknowledged writes are lost, such as {missing[0]}")
        for reason in dict.fromkeys(self.writes.faulty):
            self.fault(reason)
        self._judge(result)
        result.reasons = self.reasons
        self.note(f"writes: {dict(self.writes.counts)}")
        return result

    def _judge(self, result: Result) -> None:
        total = result.figures
        for node, watch in self._watches:
            interruptions = [*self.servers.interruptions, *node.interruptions, *node.pauses]
            periods = self.servers.periods
            origin = self.timeline.begins
            for remark in judge_status(periods, watch.all_clear, self.limits.removal, interruptions, origin):
                self.fault(remark)
        for node, load in self._loads:
            interruptions = [*self.servers.interruptions, *node.interruptions, *self._without_failover]
            found = judge(
                self.servers.periods, load.answers, self.limits, interruptions, node.pauses, self.timeline.begins
            )
            if lost := load.lost:
                self.fault(
                    f"{len(lost)} queries were never answered, the first of {lost[0] - self.timeline.begins:.2f}"
                )
            result.lost_queries += len(lost)
            total.answers += found.answers
            total.wrong += found.wrong
            total.returned += found.returned
            total.longest_outage = max(total.longest_outage, found.longest_outage)
            total.slowest_removal = max(total.slowest_removal, found.slowest_removal)
            for remark in found.remarks:
                self.fault(remark)

    def stop(self) -> None:
        """Ends all processes and threads that were started."""
        for _, load in self._loads:
            load.stop()
        for _, watch in self._watches:
            watch.stop()
        for node in self._nodes:
            node.kill()
        if hasattr(self, "servers"):
            self.servers.stop()
