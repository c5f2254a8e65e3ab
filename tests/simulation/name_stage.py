"""Plays the failures of single names on whole nodes, and finds the pages that users then load.

Three servers, one on each carrier, have all names. Their health check is a page that no application serves, or the
home page of the first name, as in `going_live`.
"""

import asyncio
import socket
import ssl
from bisect import bisect_right
from collections import defaultdict
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from functools import cache
from itertools import product
from math import inf
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import NamedTuple
from unittest.mock import patch

import dns.message

from tests.simulation import configuration
from tests.simulation.active_members import PrimaryStore, run_with_primary
from tests.simulation.installation import CARRIERS, Installation, on, server_of
from tests.simulation.members import HealthNode
from tests.simulation.play import MEMORY_FOLDER, Stage
from tests.simulation.story import Story
from tests.support import given
from trunkline.checks.errors import describe_error
from trunkline.checks.prober import NetworkProber
from trunkline.control.incidents import list_incidents
from trunkline.documents.monitors.requests import HttpReply, SeenCertificate
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.health.outlook import Outlook
from trunkline.node.node import Node
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import Reason
from trunkline.scenarios.check_url import advised_check
from trunkline.scenarios.within import TIMINGS
from trunkline.store.contract import Edit
from trunkline.store.document_codec import edit_of

TIMING = TIMINGS[30]
LOOPS = (
    "shared_names",
    "leaving_names",
    "left_names",
    "passed_checks",
    "blind_spots",
    "active_members",
    "silence_ends",
)
PAGE_LOOPS = "trunkline.node.pages."
ONE_NODE = Installation((on("mobile", "ns1"),))
TWO_NODES = Installation((on("mobile", "ns1"), on("telecom", "ns2")))
SITES = dict(zip(CARRIERS, ("beijing", "shanghai", "guangzhou"), strict=True))
IPV6 = {carrier: f"2001:db8::{number}" for number, carrier in enumerate(CARRIERS, 1)}


def name_of(number):
    return f"app{number}.example.com"


def number_of(name):
    """Also for another public name, and for the key of an access domain."""
    return int(name.partition(".")[0].removeprefix("app"))


class Failure(NamedTuple):
    """What a carrier's server gives for some names: a status, `silence`, `untrusted`, `expired` or `challenge`.

    It hits a `share` of the requests. If it `is_accepted`, the operator has said that the response is meant.
    """

    carrier: str
    begins: float
    ends: float = inf
    response: int | str = 502
    names: range = range(1)
    only_for_nodes: bool = False
    share: float = 1.0
    is_accepted: bool = False


class Request(NamedTuple):
    """A node or an agent has asked a server for a home page."""

    at: float
    method: str
    has_failed: bool


def everywhere(*arguments, **details):
    """The same failure on all servers."""
    return tuple(Failure(carrier, *arguments, **details) for carrier in CARRIERS)


@dataclass(frozen=True)
class NameStory:
    """`faults` are those of machines. `writes` has the operator's documents by time, or the key of one to
    delete. All names get the `fields`, and the first one the `public_names`. `unused` has the carrier whose server a
    name lacks, by its number. During the spans in `mistyped`, the `writes` have given the check a wrong path."""

    failures: tuple[Failure, ...]
    faults: tuple = ()
    writes: dict = field(default_factory=dict)
    fields: dict = field(default_factory=dict)
    installation: Installation = ONE_NODE
    check: dict = field(default_factory=lambda: {"protocol": "https", "host": name_of(0), "path": "/health"})
    name_count: int = 3
    types: tuple[str, ...] = ("A",)
    nodes_have_ipv6: bool = True
    has_sites: bool = False
    has_standbys: bool = False
    """Whether all users get the first server that works, instead of their carrier's."""
    public_names: tuple[str, ...] = (name_of(0),)
    unused: dict = field(default_factory=dict)
    mistyped: tuple = ()
    home_status: int | None = None
    """What a proxy gives for `/`. The failures are then those of `/ping`."""
    queries: dict = field(default_factory=dict)
    """By the number of a name."""
    seconds: float = 240
    seed: int = 0

    def failure_at(self, time, number, carrier, *, for_users=False):
        """The first that applies. A firewall stands in front of the application."""
        of_page = (one for one in self.failures if one.carrier == carrier and number in one.names)
        present = [one for one in of_page if one.begins <= time < one.ends and not (for_users and one.only_for_nodes)]
        return max(present, key=lambda one: (one.only_for_nodes, not one.is_accepted, one.share), default=None)


def going_live(*failures, fields=(), host=None, check=(), **details):
    """A story with the settings of a scenario whose `--check` is the home page of the first name."""
    fields = {"all_down": "responding", **dict(fields)}
    check = advised_check(f"https://{host or name_of(0)}/") | dict(check)
    return NameStory(failures, fields=fields, check=check, **details)


def play_names(story, log=None, stage_class=None):
    with TemporaryDirectory(prefix="simulation-", dir=MEMORY_FOLDER) as folder:
        stage = (stage_class or NameStage)(story, Path(folder), log)
        stage.messages = stage.play().messages
    assert not stage._record.errors, stage._record.errors
    return stage


def _expiry():
    error = ssl.SSLCertVerificationError(1, "certificate verify failed")
    error.reason = "CERTIFICATE_VERIFY_FAILED"
    error.verify_code = 10
    error.verify_message = "certificate has expired"
    return error


@cache
def _query(number, record_type):
    return dns.message.make_query(name_of(number), record_type).to_wire()


class NameStage(Stage):
    """`answers` has the times and the servers of the three carriers' users, by node, name and record type.
    `asked` has the requests for home pages, by name and carrier."""

    def __init__(self, story, folder, log):
        super().__init__(Story(story.installation, story.faults, story.seconds, story.seed), folder, log)
        self.story = story
        self.answers = defaultdict(list)
        self.given_together = defaultdict(list)
        """By name: from which time on its answers have had which several servers."""
        self.requests = defaultdict(int)
        self.asked = defaultdict(list)
        self._stores = {name: PrimaryStore() for name in self._stores}
        self._carrier_of = {self._addresses.of[server_of(carrier)]: carrier for carrier in CARRIERS}
        self._carrier_of |= {ip: carrier for carrier, ip in IPV6.items()}

    # What users get

    def servers_at(self, time, number=0, record_type="A", node=None):
        """The answers of that node, or else of the first that runs. Without any, caches keep the last ones."""
        running = (name for name in self._stores if self._story.world_at(time).runs(name))
        history = self.answers[node or next(running, "ns1"), number, record_type]
        return history[max(0, bisect_right(history, time, key=lambda answer: answer[0]) - 1)][1]

    def lost_requests(self):
        """The times of the failed ones. Each name has users on each carrier behind caches of three ages, who load a
        page every second."""
        story = self.story
        numbers = {number for failure in story.failures for number in failure.names}
        phases = range(0, TIMING.ttl, TIMING.ttl // 3)
        lost = []
        for number, record_type, phase in product(numbers, story.types, phases):
            for asked in range(phase, int(story.seconds) - TIMING.ttl, TIMING.ttl):
                servers = self.servers_at(asked, number, record_type)
                for server, time in product(servers, range(asked, asked + TIMING.ttl)):
                    if story.failure_at(time, number, server, for_users=True):
                        lost.append(time)
        return lost

    @property
    def moved_names(self):
        return {number for (_, number, _), history in self.answers.items() if len(history) > 1}

    def _note_answers(self, node):
        for number, record_type in product(range(self.story.name_count), self.story.types):
            servers = tuple(self._server_for(node.engine, number, record_type, carrier) for carrier in CARRIERS)
            history = self.answers[node.place, number, record_type]
            if self._is_recording and (not history or history[-1][1] != servers):
                history.append((self._timeline.now, servers))

    def _server_for(self, engine, number, record_type, carrier):
        response = engine.answer(_query(number, record_type), self._addresses.of[f"users-{carrier}-beijing"], tcp=True)
        family, size = (socket.AF_INET, 4) if record_type == "A" else (socket.AF_INET6, 16)
        if record_type == "A" and carrier == CARRIERS[0]:
            is_several = int.from_bytes(response[6:8]) > 1  # the number of records
            records = dns.message.from_wire(response).answer[0] if is_several else ()
            self.given_together[number].append((self._timeline.now, {self._carrier_of[one.address] for one in records}))
        return self._carrier_of.get(socket.inet_ntop(family, response[-size:]))

    def _note_displays(self):
        """Keeps what the last node shows at the end."""
        for name in filter(self._network.world.runs, self._stores):
            process = self._network.processes[name]
            self._timeline.enter(process)
            self.node = node = process.node
            self.problems = node.problem_lister.list(node.problem_sources).problems
            self.incidents = list_incidents(node.alerting.incidents, name=None, since=None, until=None, limit=100)

    # The installation

    def _servers(self, installation, addresses):
        yield given.monitor(**self.story.check, **TIMING.monitor_fields())
        for ip, carrier in self._carrier_of.items():
            record_type = "AAAA" if ":" in ip else "A"
            if record_type in self.story.types:
                yield given.address(f"{carrier} {record_type}", ip, monitors=["web"], server=f"{carrier}-1")

    def _steering(self, installation):
        for record_type in self.story.types:
            version = "IPv4" if record_type == "A" else "IPv6"
            members = [f"{carrier} {record_type}" for carrier in CARRIERS]
            for carrier, member in zip(CARRIERS, members, strict=True):
                yield given.pool(member, [member], type=version, site=SITES[carrier] if self.story.has_sites else None)
            yield given.pool(f"all {record_type}", members, policy="sequence", type=version)
            pools = [{"pool": f"{carrier} {record_type}", "lines": [carrier]} for carrier in CARRIERS]
            pools.append({"pool": f"all {record_type}", "lines": ["default"]})
            fields = {"policy": "source_nearest", "ttl": TIMING.ttl, "fail_over_alone": True} | self.story.fields
            if record_type == "AAAA":
                fields["all_down"] = "empty"
            for number in range(self.story.name_count):
                own_pools = pools[-1:] if self.story.has_standbys else pools
                if unused := self.story.unused.get(number):
                    others = [member for member in members if member != f"{unused} {record_type}"]
                    rest = given.pool(f"rest {number} {record_type}", others, policy="sequence", type=version)
                    yield rest
                    own_pools = [pool for pool in pools if pool["pool"] in others]
                    own_pools.append({"pool": rest.name, "lines": ["default"]})
                public_names = [name_of(number)] if number else list(self.story.public_names)
                yield given.domain(
                    name_of(number), own_pools, type=record_type, **{"public_names": public_names} | fields
                )

    async def _check(self, monitor, endpoint, port, ip=""):
        if ":" in endpoint and not self.story.nodes_have_ipv6:
            raise CannotProbe(Reason("no_route", address=endpoint))
        carrier = self._carrier_of.get(endpoint)
        number = number_of(monitor.host)
        failure = self.story.failure_at(self._timeline.now, number, carrier) if monitor.path != "/health" else None
        if monitor.path == "/" and self.story.home_status:
            failure = Failure(carrier, 0, response=self.story.home_status)
        if failure and self._network._chance(endpoint, monitor.host) >= failure.share:
            failure = None
        self.requests[carrier] += monitor.path in ("/", "/ping")
        response = 200 if monitor.path in ("/", "/ping", "/health") else 404
        if server_of(carrier) in self._network.world.off:
            response = "silence"
        elif failure:
            response = failure.response
        await asyncio.sleep(monitor.timeout if response == "silence" else 0.05)
        if monitor.path == "/" and self._is_recording:
            self.asked[number, carrier].append(Request(self._timeline.now, monitor.method, response != 200))
        if server_of(carrier) in self._network.world.stopped:
            return Observation(False, Reason("refused"))
        if response == "silence":
            return Observation(False, Reason("no_answer", seconds=monitor.timeout))
        if response == "expired" and monitor.verify:
            return Observation(False, describe_error(_expiry()))
        refusal = Reason("certificate_self_signed") if response == "untrusted" else None
        headers = {"cf-mitigated": "challenge"} if response == "challenge" else {}
        status = {"untrusted": 200, "expired": 200, "challenge": 503}.get(response, response)
        identity = 2 if response in ("untrusted", "expired") else 1
        left = -1 if response == "expired" else 80 * DAY
        certificate = SeenCertificate(left, 90 * DAY, refusal=refusal, identity=identity)
        reply = HttpReply(status, 0.05, headers, certificate=certificate)
        result = monitor.judge(reply)
        if result.says_nothing:
            raise CannotProbe(result.reason)
        outlook = None if result.ok else Outlook.of_reply(reply)
        limited = status == 429 and not result.ok
        return Observation(
            result.ok, result.reason, seen_outlook=outlook, certificate=identity, is_rate_limited=limited
        )

    def _write_at_primary(self, documents):
        """A function among the documents gets the configuration, and returns a document."""
        process = self._network.processes["ns1"]
        documents = (one(process.node.stored) if callable(one) else one for one in documents)
        edits = [Edit(*one, None) if isinstance(one, tuple) else edit_of(one) for one in documents]
        process.create_task(self._stores["ns1"].write(edits, by="the operator", why="", at=0.0))

    @contextmanager
    def _replacements(self):
        def all_loops(node):
            health_loops(node)  # stops the samplers
            loops = Node._all_loops(node)
            queries = {(f"{name_of(number)}/A", ()): [count] for number, count in self.story.queries.items()}
            node.watches.shared_names._queries = lambda: queries
            return [loop for loop in loops if loop.name in LOOPS or loop.__module__.startswith(PAGE_LOOPS)]

        health_loops = HealthNode._all_loops
        for time, documents in self.story.writes.items():
            self._timeline.world.call_later(time, self._write_at_primary, documents)
        with ExitStack() as stack:
            stack.enter_context(super()._replacements())
            stack.enter_context(patch.object(configuration, "_servers", self._servers))
            stack.enter_context(patch.object(configuration, "_steering", self._steering))
            stack.enter_context(patch.object(HealthNode, "_all_loops", all_loops))
            stack.enter_context(patch.object(NetworkProber, "check", self._check))
            stack.enter_context(patch("tests.simulation.play.run_node", run_with_primary))
            yield
