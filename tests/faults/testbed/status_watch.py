"""Asks a node for its problems whenever it answers with a server that is dead or cut off."""

import threading
from collections.abc import Callable
from time import monotonic

from tests.faults.testbed.http_api import HttpApi
from tests.faults.testbed.judge import AllClear

PAUSE = 0.25
"""Seconds from one look to the next."""


def reports_no_problems(api: HttpApi) -> bool:
    """Whether `trunkline status` would print "no problems". It does not if a request fails."""
    status = api.request("GET", "/v1/status", within=2)
    incidents = api.request("GET", "/v1/incidents?limit=1", within=2)
    if status.status != 200 or incidents.status != 200:
        return False
    return not (status.body["problems"] or status.body["held"] or incidents.body["count"])


class StatusWatch:
    """`answered_dead` returns the dead servers in the latest answers of the node."""

    def __init__(self, api: HttpApi, answered_dead: Callable[[], frozenset[str]]) -> None:
        self.all_clear: list[AllClear] = []
        self._api = api
        self._answered_dead = answered_dead
        self._over = threading.Event()
        threading.Thread(target=self._run, name="status", daemon=True).start()

    def stop(self) -> None:
        """Ends the thread."""
        self._over.set()

    def _run(self) -> None:
        while not self._over.wait(PAUSE):
            asked = monotonic()
            dead = self._answered_dead()
            if dead and reports_no_problems(self._api):
                self.all_clear.append(AllClear(asked, dead & self._answered_dead()))
