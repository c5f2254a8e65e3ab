"""Plays a story with the product's nodes and agents, and records what users and operators get."""

import operator
import random
import socket
from bisect import bisect_right
from collections import defaultdict
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import partial
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple
from unittest.mock import patch

import dns.message
import structlog

from tests.simulation.configuration import NAME, Addresses, documents_of, line_table, monitors_of
from tests.simulation.members import HealthNode, for_ever, run_agent, run_node
from tests.simulation.network import Network
from tests.simulation.processes import FIRST_DAY, Process, Timeline
from tests.simulation.story import CLONE
from tests.simulation.traffic import Traffic
from tests.support.in_process_node import FragileStore
from trunkline.alerts.delivery import Delivery
from trunkline.alerts.grouping import Grouping
from trunkline.alerts.limits import TextLimit
from trunkline.control.incidents import list_incidents
from trunkline.documents.contact_group import BAD
from trunkline.engine import Engine
from trunkline.health.settling import BACKLOG
from trunkline.results.incidents import LoggedIncident
from trunkline.store.document_codec import edit_of
from trunkline.store.watch import Notifier

QUERY = dns.message.make_query(NAME, "A").to_wire()
A_RECORD_SIZE = 16

MEMORY_FOLDER = "/dev/shm" if Path("/dev/shm").is_dir() else None


class Answers(NamedTuple):
    """What a node says from the time `since` on: the servers in the answer, and those that it shows as down. Both are
    by the name of the users' machine."""

    since: float
    servers: dict[str, frozenset[str]]
    down: dict[str, frozenset[str]]


class Alert(NamedTuple):
    """`subject` is the name of a server or a pool. It is empty for a node problem."""

    at: float
    node: str
    subject: str
    title: str
    is_failure: bool = False


class Message(NamedTuple):
    """What a channel gets. `alerts` are the entries for programs."""

    at: float
    node: str
    title: str
    body: str
    type: str
    alerts: list[dict]


class Period(NamedTuple):
    """A time without service, as an incident states it: its earliest and latest beginning, and its latest end."""

    line: str
    earliest: float
    latest: float
    ended: float | None


class Display(NamedTuple):
    """What an operator sees at a node: the codes of its problems, and its incidents with their periods."""

    problems: frozenset[str]
    periods: list[Period]
    incidents: tuple[LoggedIncident, ...]


@dataclass
class Record:
    """`answers` is by node. `displays` is by node and the time at which a state of the world ended."""

    answers: dict[str, list[Answers]] = field(default_factory=lambda: defaultdict(list))
    alerts: list[Alert] = field(default_factory=list)
    messages: list[Message] = field(default_factory=list)
    displays: dict[tuple[str, float], Display] = field(default_factory=dict)
    errors: list[str] = field(default_factory=list)

    def spans(self, node, begins, ends):
        """What a node answered between two times, each with the times from and until which it did."""
        history = self.answers[node]
        first = max(0, bisect_right(history, begins, key=lambda answers: answers.since) - 1)
        changes = [*(answers.since for answers in history[first + 1 :]), ends]
        for answers, until in zip(history[first:], changes, strict=False):
            if max(begins, answers.since) < min(until, ends):
                yield max(begins, answers.since), min(until, ends), answers


def play(story, log=None):
    """`log` is called with each line that a member logs."""
    with TemporaryDirectory(prefix="simulation-", dir=MEMORY_FOLDER) as folder:
        return Stage(story, Path(folder), log).play()


class Stage:
    def __init__(self, story, folder, log):
        self._story = story
        self._installation = story.installation
        self._folder = folder
        self._log = log
        self._timeline = Timeline()
        self._addresses = Addresses(story.installation)
        self._record = Record()
        self._network = Network(story, self._timeline, self._addresses, Traffic(story, self._record.answers))
        self._is_recording = True
        self._stores = {node.name: FragileStore() for node in self._installation.nodes}
        self._started = []
        self._last_ran = {}
        self._lines = {
            users.name: line_table().find(self._addresses.of[users.name]).lines for users in self._installation.users
        }

    def play(self):
        timeline = self._timeline
        with timeline.as_the_clock(), self._replacements():
            self._write(documents_of(self._installation, self._addresses))
            timeline.run(0.0)
            try:
                for world in self._story.worlds:
                    self._change_to(world)
                    self._run_until(world.ends)
                    self._note_displays()
                self._record.errors += timeline.errors
            finally:
                self._is_recording = False
                timeline.end(self._started)
        return self._record

    def _run_until(self, time):
        self._timeline.run(time)

    def _write(self, documents):
        edits = list(map(edit_of, documents))
        for store in self._stores.values():
            self._timeline.world.create_task(store.write(edits, by="the operator", why="", at=0.0))

    def _change_to(self, world):
        if world.checking != self._network.world.checking:
            self._write(monitors_of(self._installation, world.checking))
        self._network.world = world
        locations = {location.name: location for location in self._installation.locations}
        clones = {CLONE + agent.name: agent for agent in self._installation.agents}
        for machine, location in (locations | clones).items():
            process = self._network.processes.get(machine)
            should_exist = not world.is_dead(machine) and (machine in locations or machine in world.clones)
            if process and not should_exist:
                self._stop(machine, is_killed=machine in world.off or process.is_halted)
            elif should_exist:
                process = process or self._start(machine, location)
                process.clock_error = world.clock_errors.get(machine, 0.0)
                if machine in world.frozen:
                    process.is_halted = True
                else:
                    process.resume()

    def _start(self, machine, location):
        process = Process(self._timeline)
        process.machine = machine
        self._network.processes[machine] = process
        self._started.append(process)
        if location in self._installation.agents:
            process.start(run_agent(location, self._installation.nodes, self._network, self._addresses))
            return process
        store = self._stores[machine]
        store._notifier = Notifier()  # the former one belongs to the event loop of the former process
        folder = self._folder / machine
        folder.mkdir(exist_ok=True)
        process.start(run_node(location, store, Engine(), folder, self._network, self._addresses))
        return process

    def _stop(self, machine, *, is_killed):
        process = self._network.processes.pop(machine)
        self._last_ran[machine] = FIRST_DAY + self._timeline.now + process.clock_error
        if is_killed:
            process.is_halted = True
        else:
            self._network.close_connections(machine)
            process.main.cancel()

    def _note_answers(self, node):
        if not self._is_recording:
            return
        statuses = node.answers.publisher.current.addresses
        servers = {users: self._ask(node.engine, users) for users in self._lines}
        down = {
            users: frozenset(name for name in self._installation.servers if not statuses[name].on(lines).available)
            for users, lines in self._lines.items()
        }
        history = self._record.answers[node.place]
        if not history or (servers, down) != history[-1][1:]:
            history.append(Answers(self._timeline.now, servers, down))

    def _ask(self, engine, users):
        """The servers in the engine's answer. Reading it with dnspython would take a tenth of a story's time."""
        response = engine.answer(QUERY, self._addresses.of[users], tcp=True)
        count = int.from_bytes(response[6:8])
        ends = (len(QUERY) + A_RECORD_SIZE * (number + 1) for number in range(count))
        return frozenset(self._addresses.machines[socket.inet_ntoa(response[end - 4 : end])] for end in ends)

    def _note_displays(self):
        for name in self._stores:
            if self._network.world.runs(name):
                process = self._network.processes[name]
                self._timeline.enter(process)
                problems = frozenset(problem.code for problem in process.node.problems.present)
                incidents = list_incidents(
                    process.node.alerting.incidents, name=NAME, since=None, until=None, limit=100
                )
                periods = list(_periods(incidents, FIRST_DAY + process.clock_error))
                self._record.displays[name, self._timeline.now] = Display(problems, periods, incidents)

    def _note_node_alert(self, alert):
        """It is judged when it arises, even if it waits for a later message."""
        if self._is_recording and alert.kind == "node":
            node = self._timeline.current.machine
            self._record.alerts.append(Alert(self._timeline.now, node, "", alert.title, alert.event in BAD))

    def _send(self, send, url, write, message_type):
        """Replaces the thread that sends a message. A node reaches its channel even without an uplink."""
        if self._is_recording:
            now, node = self._timeline.now, self._timeline.current.machine
            message = write(TextLimit(250, 32_768))
            title = message.title.removeprefix("trunkline: ")
            self._record.messages.append(Message(now, node, title, message.body, message_type, message.alerts))
            for one in message.alerts:
                is_failure = one["state"] == "failing" and "flapping" not in title
                if one["kind"] != "node":
                    self._record.alerts.append(Alert(now, node, one["key"], title, is_failure))
            if self._log:
                self._log(f"{now:7.2f} {node} sends: {title}")
        sent = self._timeline.current.create_future()
        sent.set_result(None)
        return sent

    def _note_log(self, logger, level, entry):
        if self._is_recording:
            line = f"{self._timeline.now:7.2f} {getattr(self._timeline.current, 'machine', '')}: {entry['event']}"
            if level == "exception" or "exc_info" in entry:
                self._record.errors.append(f"{line}: {structlog.processors.format_exc_info(logger, level, entry)}")
            if self._log:
                self._log(line)
        raise structlog.DropEvent

    @contextmanager
    def _replacements(self):
        """Replaces the network, threads, chance and the way of alerts to their channels."""
        network = self._network
        clock = self._timeline.world.time
        chance = random.Random(self._story.seed)
        restarting = {name for world in self._story.worlds for name in world.off | world.stopped}  # others need no disk
        engine_updated = HealthNode._engine_updated

        def note_update(node, update):
            engine_updated(node, update)
            self._note_answers(node)

        add_alert = Grouping.add

        def note_alert(grouping, addressed, now):
            add_alert(grouping, addressed, now)
            self._note_node_alert(addressed.alert)

        replacements = {
            "trunkline.checks.transports.connect": network.connect,
            "trunkline.checks.postgresql.ask": network.ask_database,
            "trunkline.checks.reach.connect": network.connect,
            "trunkline.checks.reach.echo": network.echo,
            "trunkline.checks.reach.monotonic": clock,
            "trunkline.checks.prober.monotonic": clock,
            "trunkline.checks.prober.require_route": network.require_route,
            "trunkline.checks.reach._is_routed_elsewhere": network.has_route,
            "trunkline.checks.reach.has_proxy": lambda url: bool(network.proxies()),
            "trunkline.agents.agent.in_daemon_thread": operator.call,
            "trunkline.agents.node_link.in_daemon_thread": operator.call,
            "trunkline.alerts.delivery.begin": self._send,
            "trunkline.alerts.grouping.Grouping.add": note_alert,
            "trunkline.node.parts.alerting.Delivery": partial(Delivery, monotonic=clock),
            "trunkline.node.node.write_query_log": for_ever,
            "trunkline.node.parts.alerting.last_written": lambda *paths: self._last_ran.get(
                self._timeline.current.machine
            ),
            "trunkline.node.monitoring.health_checks.BACKLOG": 1 if self._installation.is_behind else BACKLOG,
            "trunkline.node.storage.store_session.CHECK_INTERVAL": 3600.0,
            "trunkline.node.answers.publish_loop.ignore_present_objects": lambda: None,
            "tests.simulation.members.HealthNode._engine_updated": note_update,
            "tests.simulation.members.HealthNode._owns_state_folder": lambda node: node.place in restarting,
            "secrets.randbelow": chance.randrange,
            "os.fsync": lambda descriptor: None,
        }
        with ExitStack() as stack:
            for target, replacement in replacements.items():
                stack.enter_context(patch(target, replacement))
            stack.callback(random.setstate, random.getstate())
            random.seed(self._story.seed)
            stack.callback(structlog.configure, **structlog.get_config())
            structlog.configure(processors=[self._note_log])
            yield


def _periods(incidents, first_day):
    for incident in incidents:
        for timeline in incident.timelines:
            for period in timeline.periods:
                ended = period.ended.high - first_day if period.ended else None
                yield Period(timeline.line, period.began.low - first_day, period.began.high - first_day, ended)
