"""The tutorial's servers and node, and the expected answer for each client."""

from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

from tests.support.processes import CLIENTS, MOBILE, SERVERS, TELECOM, UNICOM, Node, Server
from tests.support.waiting import eventually
from trunkline.client.line_table import run_job
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.pool import Address
from trunkline.documents.reading.read import read_texts
from trunkline.documents.settings import Settings
from trunkline.results.line_table import JobStatus
from trunkline.results.logs import LoggedAlert
from trunkline.results.status import AddressStatus

OWN = {"mobile": {MOBILE}, "telecom": {TELECOM}, "unicom": {UNICOM}, "default": {MOBILE}}
"""The expected answers when all servers are up."""

CHECKS_AFTER_AN_EDIT = 9
"""At one a second, they outlast the suspicion of `trunkline.health.dead_endpoints`."""


def expected_answers(*addresses: str) -> dict[str, set[str]]:
    return {line: set(addresses) for line in CLIENTS}


@dataclass
class Tutorial:
    """Servers by carrier, the node, and the file with its documents."""

    node: Node
    servers: dict[str, Server]
    port: int
    file: Path
    _revision: int = field(default=0, init=False)
    """The revision at which the node last had the documents of the file."""
    _layers: set[str] | None = field(default=None, init=False)
    """The imported layers that the line table had at the start."""
    _last_alert: list[int] | None = field(default_factory=list, init=False)
    """The number of the newest alert when failures were last forgotten, if any; None after a server was killed."""

    def restore(self) -> None:
        """Restores documents, line table and servers, so that every client gets its own carrier's server."""
        for carrier, server in self.servers.items():
            if server.process.poll() is None:
                server.resume()
            else:
                self.servers[carrier] = Server(SERVERS[carrier], self.port)
                self._last_alert = None  # the alert may still wait for other failures
        self._restore_documents()
        eventually(self._remove_added_layers)
        eventually(self.node.answers, lambda answers: answers == OWN)
        rows = self._wait_for_passed_checks()
        if any(report.unsteady for row in rows for report in row.tasks[0].places):
            self._forget_strikes()
        self._forget_failures()

    def wait_until_failures_are_new(self) -> None:
        """Call it before a failure that must have an incident and an alert of its own. For some seconds after an edit,
        a failure continues that of the same machine in an earlier test, or is put down to the edit."""

        def fewest_checks() -> int:
            tasks = [task for row in self.statuses() for task in row.tasks]
            return min(sum(report.checks for report in task.places) for task in tasks)

        eventually(fewest_checks, lambda count: count >= CHECKS_AFTER_AN_EDIT)

    def _wait_for_passed_checks(self) -> Sequence[AddressStatus]:
        return eventually(self.statuses, lambda rows: all(row.tasks and row.tasks[0].state == "ok" for row in rows))

    def _forget_strikes(self) -> None:
        """Begins the checks anew. A server that several tests have stopped in turn would be a problem for minutes."""
        with self.node.client() as client:
            client.apply(Address.model_validate({**body, "monitors": ()}) for body in client.list("address").body)
        eventually(lambda: not any(row.tasks for row in self.statuses()))
        self._restore_documents()
        self._wait_for_passed_checks()

    def _forget_failures(self) -> None:
        """Turns the detection of flapping off and on, so that the next failure does not count as a relapse."""
        with self.node.client() as client:
            if [alert.number for alert in client.log(LoggedAlert, limit=1)] == self._last_alert:
                return
            client.put(Settings.model_validate({"alerts": {"flapping_seconds": 0}}))
            eventually(lambda: not any(row.flapping for row in self.statuses()))
            self._restore_documents()
            self._last_alert = [alert.number for alert in client.log(LoggedAlert, limit=1)]

    def _restore_documents(self) -> None:
        with self.node.client() as client:
            if client.documents().revision == self._revision:
                return
            for kind in OPERATIONS:
                for operation in client.list(kind).body:
                    client.delete(kind, operation["name"])
            entries = read_texts([(self.file.name, self.file.read_text())])
            client.apply((entry.document for entry in entries), prune=True)
            self._revision = client.documents().revision

    def _remove_added_layers(self) -> bool:
        """Removes the layers that tests imported. Returns False, and does nothing, while a job still runs."""
        with self.node.client() as client:
            jobs = client.read(tuple[JobStatus, ...], "GET", "/v1/line_table/acts")
            if any(job.state == "running" for job in jobs):
                return False
            layers = {layer.name for layer in client.line_table().layers if layer.imported}
            if self._layers is None:
                self._layers = layers
            for name in layers - self._layers:
                run_job(client, "DELETE", f"layers/{name}", {"anyway": True}, lambda *progress: None)
        return True

    def statuses(self) -> Sequence[AddressStatus]:
        with self.node.client() as client:
            return client.statuses(AddressStatus)
