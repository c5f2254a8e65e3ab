"""Watches that no node goes back to older documents: by the revisions that it reports, and by its answers."""

import threading
from collections.abc import Callable, Mapping
from time import monotonic

from tests.faults.cluster.counter import read_by_dns
from tests.faults.testbed.node import Node

PAUSE = 0.2
"""Seconds between two looks at a node."""


class RevisionWatch:
    """Looks at one node in a thread of its own. `report` gets each number that is lower than one before.

    While `is_silent` the node starts, and may answer from the last snapshot that it saved.
    """

    def __init__(self, node: Node, is_silent: Callable[[], bool], report: Callable[[float, str], None]) -> None:
        self._node = node
        self._is_silent = is_silent
        self._report = report
        self._highest: dict[str, int] = {}
        self._over = threading.Event()
        self._thread = threading.Thread(target=self._run, name=f"revisions of {node.name}", daemon=True)

    def start(self) -> None:
        """Looks from now on."""
        self._thread.start()

    def stop(self) -> None:
        """Looks no more."""
        self._over.set()

    def _run(self) -> None:
        while not self._over.wait(PAUSE):
            was_silent = self._is_silent()
            answer = read_by_dns(self._node)
            if answer is not None and not (was_silent or self._is_silent()):
                self.note({"answer": answer})
            reply = self._node.api.request("GET", "/v1/nodes", within=5)
            if reply.status == 200:
                row = next(one for one in reply.body if one["name"] == self._node.name)
                self.note({"revision": row["revision"], "published": row["published"]})

    def note(self, numbers: Mapping[str, int]) -> None:
        """Numbers that the node gives now; 0 is that of a revision if it has just started, and does not know yet."""
        for name, number in numbers.items():
            highest = self._highest.get(name, 0)
            if 0 < number < highest:
                self._report(monotonic(), f"{self._node.name} went back in its {name} from {highest} to {number}")
            self._highest[name] = max(number, highest)
