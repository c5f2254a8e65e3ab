"""A steady load of DNS queries, and the servers that are in service according to each response."""

import selectors
import socket
import threading
from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from time import monotonic

import dns.edns
import dns.exception
import dns.message
import dns.rcode
import dns.rdatatype

from tests.faults.testbed.judge import Answer
from tests.faults.testbed.timeline import Timeline

PAUSE = 0.005
"""Seconds from one query to the next."""

TIMEOUT = 5.0
"""Seconds after the last query in which responses may still come."""

IDS = 1 << 16


@dataclass(frozen=True, slots=True)
class Question:
    """A name, and the servers that it may be answered with.

    `ordered`: the answer is the first of `servers` that is in service; else it is all that are.
    """

    name: str
    servers: tuple[str, ...]
    ordered: bool
    type: str = "A"
    client: str = ""
    """The client subnet in the query."""

    def __str__(self) -> str:
        return f"{self.name} for {self.client}" if self.client else self.name

    def wire(self) -> bytes:
        """The query, without its number."""
        subnet: list[dns.edns.Option] = [dns.edns.ECSOption(self.client, 32)] if self.client else []
        return dns.message.make_query(self.name, self.type, options=subnet, use_edns=0).to_wire()[2:]

    def read(self, response: bytes, names: Mapping[str, str]) -> tuple[frozenset[str], frozenset[str]]:
        """Which servers are in service by this response, and which are not. An error means that none is."""
        message = dns.message.from_wire(b"\0\0" + response)
        wanted = dns.rdatatype.from_text(self.type)
        answered = [data.to_text().rstrip(".") for rows in message.answer if rows.rdtype == wanted for data in rows]
        present = frozenset(names[one] for one in answered if one in names)
        if not self.ordered or not present:
            return present, frozenset(self.servers) - present
        if len(present) > 1:  # nothing is available, so all are answered
            return present, frozenset()
        (first,) = present
        return present, frozenset(self.servers[: self.servers.index(first)])


class QueryLoad:
    """Sends all queries one after the other, in a thread of its own, until it is stopped.

    `names` are the servers by endpoint.

    `source` precedes the changed answers in the timeline.
    """

    def __init__(
        self,
        address: tuple[str, int],
        questions: Sequence[Question],
        names: Mapping[str, str],
        timeline: Timeline,
        source: str = "answer",
        pause: float = PAUSE,
    ) -> None:
        self.answers: list[Answer] = []
        self.latest: dict[Question, Answer] = {}
        self._address = address
        self._names = names
        self._timeline = timeline
        self._source = source
        self._pause = pause
        self._questions = [(one, one.wire()) for one in questions]
        self._known: dict[tuple[Question, bytes], tuple[frozenset[str], frozenset[str]]] = {}
        self._waiting: dict[int, tuple[Question, float]] = {}
        self._unanswered: list[float] = []
        self._excused: list[tuple[float, float]] = []
        self._over = threading.Event()
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.bind(("", 0))
        self._socket.setblocking(False)
        self._thread = threading.Thread(target=self._run, name="queries", daemon=True)

    def start(self) -> None:
        """Starts the thread."""
        self._thread.start()

    def stop(self) -> None:
        """Ends the queries, and returns when all responses have arrived."""
        self._over.set()
        self._thread.join(3 * TIMEOUT)
        self._socket.close()

    def excuse(self, begins: float, ends: float) -> None:
        """Queries between these times need not be answered."""
        self._excused.append((begins, ends))

    @property
    def runs(self) -> bool:
        """Whether it still sends queries."""
        return not self._over.is_set()

    @property
    def lost(self) -> list[float]:
        """When each query was sent that was not answered, and should have been."""
        sent = sorted([*self._unanswered, *(sent for _, sent in self._waiting.values())])
        return [one for one in sent if not any(begins <= one <= ends for begins, ends in self._excused)]

    @property
    def last_answered(self) -> float:
        """When the last query was sent that has an answer."""
        return max((one.sent for one in self.latest.values()), default=0.0)

    def lacks(self, server: str) -> bool:
        """Whether somebody is answered without that server already, who would be answered with it."""
        return any(server in one.absent for one in [*self.latest.values()])

    def _run(self) -> None:
        number = 0
        due = monotonic()
        with selectors.DefaultSelector() as selector:
            selector.register(self._socket, selectors.EVENT_READ)
            while not self._over.is_set():
                if (now := monotonic()) >= due:
                    self._send(number)
                    number = number + 1
                    due = max(due + self._pause, now)
                if selector.select(max(due - monotonic(), 0)):
                    self._receive()
            deadline = monotonic() + TIMEOUT
            while self.lost and monotonic() < deadline:
                if selector.select(0.1):
                    self._receive()

    def _send(self, number: int) -> None:
        question, query = self._questions[number % len(self._questions)]
        key = number % IDS
        if before := self._waiting.pop(key, None):
            self._unanswered.append(before[1])
        self._waiting[key] = question, monotonic()
        with suppress(OSError):  # then it is lost, and counted
            self._socket.sendto(key.to_bytes(2, "big") + query, self._address)

    def _receive(self) -> None:
        with suppress(BlockingIOError):
            while True:
                response = self._socket.recv(4096)
                received = monotonic()
                question, sent = self._waiting.pop(int.from_bytes(response[:2], "big"), (None, 0.0))
                if question:
                    self._take(question, response[2:], sent, received)

    def _take(self, question: Question, response: bytes, sent: float, received: float) -> None:
        found = self._known.get((question, response))
        if found is None:
            found = self._known[question, response] = question.read(response, self._names)
        present, absent = found
        before = self.latest.get(question)
        answer = Answer(sent, received, present, absent)
        self.answers.append(answer)
        self.latest[question] = answer
        if before is None or (before.present, before.absent) != (present, absent):
            self._timeline.note(self._source, f"{question}: {', '.join(sorted(present)) or 'nobody'}", received)
