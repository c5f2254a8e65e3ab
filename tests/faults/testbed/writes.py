"""A steady load of writes: which were acknowledged, which were rejected with a clear message, and which neither."""

import threading
from collections import Counter
from collections.abc import Callable
from dataclasses import dataclass
from time import monotonic

from tests.faults.testbed.http_api import HttpApi, Reply
from tests.faults.testbed.timeline import Timeline

PAUSE = 0.25
"""Seconds from one write to the next."""

INVALID = 5
"""Every so-many-th write is one that no node may take."""

CONFLICT = 412
"""The status of a write that expects another revision."""

INTERNAL_ERROR = 500
"""A status without a remedy."""

TIMEOUT = 15.0
"""Seconds within which a write is acknowledged or rejected."""


@dataclass(frozen=True, slots=True)
class Acknowledged:
    """A write with the revision that it made; the times are those of the monotonic clock."""

    name: str
    sent: float
    received: float
    revision: int


class WriteLoad:
    """Writes a new address each time, in a thread of its own. `api` returns the API to use, which may change.

    While `expects_silence` answers True a write may remain without a reply. `number` distinguishes loads that write
    at the same time. A longer `timeout` is for nodes that wait for etcd; writes that need it are counted.
    """

    def __init__(
        self,
        api: Callable[[], HttpApi],
        timeline: Timeline,
        expects_silence: Callable[[], bool],
        number: int = 0,
        timeout: float = TIMEOUT,
    ) -> None:
        self.acknowledged: dict[str, str] = {}
        """Endpoints by name."""
        self.sequence: list[Acknowledged] = []
        """The same in the order of their acknowledgement."""
        self.faulty: list[str] = []
        """What was wrong with the replies to writes."""
        self.counts: Counter[str] = Counter()
        self.writing = threading.Lock()
        """Locked during each write; whoever else locks it prevents writes."""
        self._api = api
        self._timeline = timeline
        self._expects_silence = expects_silence
        self._number = number
        self._timeout = timeout
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._run, name="writes", daemon=True)
        self._last = ""

    def start(self) -> None:
        """Starts writing."""
        self._thread.start()

    def stop(self) -> None:
        """Stops writing, and returns when the last write has its response."""
        self._over.set()
        self._thread.join(2 * self._timeout)

    def missing(self, api: HttpApi) -> list[str]:
        """The acknowledged writes that a node does not have; all of them if it cannot respond."""
        reply = api.request("GET", "/v1/documents", within=TIMEOUT)
        if reply.status != 200:
            self._timeline.note("writes", f"the documents cannot be read: {reply.status} {reply.text[:300]}")
            return sorted(self.acknowledged)
        found = {one["name"]: one["endpoint"] for one in reply.body["addresses"]}
        return sorted(name for name, endpoint in self.acknowledged.items() if found.get(name) != endpoint)

    def _run(self) -> None:
        number = 0
        while not self._over.wait(PAUSE):
            number += 1
            with self.writing:
                if number % INVALID == 0:
                    self._write_nonsense(number)
                else:
                    endpoint = f"127.{9 + self._number}.{number // 250}.{number % 250 + 1}"
                    self._write(f"written-{self._number}-{number:05}", endpoint)

    def _write(self, name: str, endpoint: str) -> None:
        silent = self._expects_silence()
        sent = monotonic()
        reply = self._put(name, endpoint)
        if monotonic() - sent > TIMEOUT:
            self.counts[f"slower than {TIMEOUT:g} s"] += 1
        if 200 <= reply.status < 300:
            self.acknowledged[name] = endpoint
            self.sequence.append(Acknowledged(name, sent, monotonic(), reply.body["revision"]))
            self._count("acknowledged", "")
        elif reply.status == CONFLICT:
            self._count("conflicts", _message(reply))
            self.faulty.append(f"a write without a revision was refused because of others: {_message(reply)}")
        elif reply.status not in (0, INTERNAL_ERROR) and _message(reply):
            self._count("rejected", f"{reply.status} {_message(reply)}")
        elif silent or self._expects_silence():
            self._count("unanswered", reply.text)
        else:
            self._count("unclear", f"{reply.status} {reply.text[:200]}")
            self.faulty.append(f"a write got no clear reply: {reply.status} {reply.text[:200]}")

    def _write_nonsense(self, number: int) -> None:
        silent = self._expects_silence()
        name = f"invalid-{self._number}-{number}"
        reply = self._put(name, "a b")
        if 200 <= reply.status < 300:
            self.faulty.append(f"an invalid document was taken: {name}")
        elif not _message(reply) and not (silent or self._expects_silence()):
            self.faulty.append(f"an invalid write got no clear reply: {reply.status} {reply.text[:200]}")

    def _put(self, name: str, endpoint: str) -> Reply:
        address = {"name": name, "endpoint": endpoint}
        return self._api().request("PUT", f"/v1/addresses/{name}", address, within=self._timeout)

    def _count(self, what: str, why: str) -> None:
        self.counts[what] += 1
        if (outcome := f"{what} {why}".strip()) != self._last:
            self._last = outcome
            self._timeline.note("writes", outcome)


def _message(reply: Reply) -> str:
    """The message of an error response."""
    body = reply.body
    return str(body.get("message", "")) if isinstance(body, dict) else ""
