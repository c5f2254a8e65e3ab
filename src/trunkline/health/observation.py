"""Health tasks, the result of a single check, and the report of a location on a task."""

from collections.abc import Iterable, Mapping
from dataclasses import field, replace
from typing import NamedTuple

from trunkline.documents.monitors.requests import CheckCost, Login
from trunkline.health.outlook import Outlook
from trunkline.health.steadiness import UNMEASURED, Steadiness
from trunkline.health.value import value_class
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState


class Task(NamedTuple):
    """One thing to check: a monitor on an address. `port` is None for ping.

    A flattened address has a task for each `ip` that its host resolves to. For other addresses `ip` is empty.
    It is a tuple because each report looks it up dozens of times, and a dataclass is slow to hash.
    """

    address: str
    monitor: str
    port: int | None
    ip: str = ""

    def __str__(self) -> str:
        ip = f" at {self.ip}" if self.ip else ""
        port = f" port {self.port}" if self.port else ""
        return f"{self.monitor} on {self.address}{ip}{port}"


def predecessors(
    new: Mapping[Task, object], before: Iterable[tuple[Task, object]], gone: Iterable[Task]
) -> dict[Task, Task]:
    """Maps new tasks to earlier tasks whose results they can take over. This keeps a server down when its address or
    monitor is renamed, or when the monitor checks another port.

    `new` and `before` give the request (including the endpoint) of each new and each earlier task. `gone` are the
    earlier tasks that no longer exist.
    """
    if not new:
        return {}
    new_requests = {request for request in new.values() if request is not None}
    by_request = {request: task for task, request in before if request in new_requests}
    by_names = {(task.address, task.monitor, task.ip): task for task in gone}
    taken_over = {}
    for task, request in new.items():
        predecessor = by_names.get((task.address, task.monitor, task.ip)) or by_request.get(request)
        if predecessor:
            taken_over[task] = predecessor
    return taken_over


@value_class
class Observation:
    """The result of one check. `latency` is in seconds; None if there was no response."""

    ok: bool
    reason: Reason
    latency: float | None = None
    load: str | None = None
    """The value of the monitor's `load_header`; empty if the response lacks it, None if it was not read."""
    has_references: bool = False
    """Whether reference addresses would have shown if the network of this location were the cause of a failure."""
    cost: CheckCost | None = field(default=None, compare=False)
    """None without a response over HTTP/1.1."""
    is_empty: bool = field(default=False, compare=False)
    """Whether an HTTP response has the Content-Length 0."""
    certificate: int = field(default=0, compare=False)
    """The `identity` of the certificate of an HTTP response; 0 without one, and for a check in a worker."""
    seen_outlook: Outlook | None = field(default=None, compare=False)
    """For a failure of which the check knows more than the kind of its reason."""
    is_client_error: bool = field(default=False, compare=False)
    """Whether the check has failed only by a 4xx status."""
    is_rate_limited: bool = field(default=False, compare=False)
    """Whether the check has failed with the status 429."""
    is_standby: bool = False
    """For a check that is `ok`: whether the server accepts no writes, and so must get no clients."""
    login: Login | None = None
    """For a failed check: what has become of its login, if that has failed."""

    @property
    def outlook(self) -> Outlook:
        """What users can expect, if the check has failed."""
        return self.seen_outlook or Outlook.of_kind(self.reason)

    @property
    def outlook_if_usual(self) -> Outlook:
        """The outlook of a check that has never passed. Its 4xx may be how the working server responds to this page,
        as a WebSocket server does."""
        return Outlook.PROBABLY_WORKS if self.is_client_error else self.outlook

    @property
    def detail(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)


@value_class
class Report:
    """The current result of one task at one location. It expires if the location stops reporting.

    `place` is the name of the location. Times are in seconds since the epoch.
    """

    task: Task
    place: str
    state: TaskState
    reason: Reason
    since: float
    """When `state` began."""
    expires: float
    """When the report stops counting."""
    unable: bool = False
    """Whether the location cannot run the check now. `state` is then the result of its last check."""
    checked: float = 0.0
    """The time of the last check; 0 if there was none."""
    has_references: bool = field(default=False, kw_only=True)
    """See Observation."""
    latency: float | None = None
    """The seconds that the response to the last check took; None if there was no response."""
    load: str | None = None
    """The value of the monitor's `load_header`; empty if the response lacks it, None if it was not read."""
    sequence: int = 0
    """Rises with each report of the process that runs the checks; 0 if unknown. See `report_order`."""
    late: float = 0.0
    """The seconds by which the most overdue check of the location, of any task, was late; 0 if all were on time."""
    steadiness: Steadiness = field(default=UNMEASURED, compare=False)
    since_pass: float | None = field(default=None, compare=False)
    """If the task is down: the seconds from the start of its last good check until `since`. Only the process that has
    run the checks knows them."""
    outlook: Outlook | None = None
    """As in Tally."""
    is_standby: bool = False
    """As in Tally."""

    @property
    def detail(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)

    def shifted(self, step: float) -> Report:
        """The report after the clock has jumped by `step` seconds."""
        checked = self.checked + step if self.checked else 0.0
        steadiness = self.steadiness.shifted(step)
        return replace(
            self, since=self.since + step, expires=self.expires + step, checked=checked, steadiness=steadiness
        )
