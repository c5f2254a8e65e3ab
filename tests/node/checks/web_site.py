"""The watches of a node over a web site whose responses a test dictates, on a clock that the test advances."""

from tests.node.checks.page_loops import PageLoops
from tests.support import given
from trunkline.documents.monitors.requests import HttpReply, SeenCertificate
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Observation, Report
from trunkline.node.cluster import Alone
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

CHECKED = "www.example.com"
SHARED = "pay.example.com"
SERVERS = {"a": "192.0.2.1", "b": "192.0.2.2"}
STEP = 65.0

REFUSALS = {
    "wrong name": Reason("certificate_of_other_name", name=CHECKED),
    "untrusted": Reason("certificate_self_signed"),
}
DAYS_LEFT = {"expired": -1, "expires": 3}


def reply_with(symptom):
    status = symptom if isinstance(symptom, int) else 200
    headers = {"age": "9000", "cache-control": "max-age=60"} if symptom == "old copy" else {}
    left = DAYS_LEFT.get(symptom, 80) * DAY
    refusal = REFUSALS.get(symptom)
    return HttpReply(
        status, 0.003, headers, certificate=SeenCertificate(left, 90 * DAY, date="2030-01-31", refusal=refusal)
    )


class WebSite:
    """Two servers with a checked name and a shared one. It is its own prober."""

    def __init__(self, folder, **fields):
        self.folder = folder
        self.now = 1000.0
        self.symptoms = {}
        self.alerts = []
        self.health = HealthState()
        self.configure(**fields)
        self.start()

    def configure(self, *more, monitor="web", down=(), label=lambda name: None, **fields):
        self.config = given.config(
            given.zone(),
            given.monitor(monitor, **{"protocol": "https", "host": CHECKED} | fields),
            [given.address(name, ip, monitors=[monitor], server=label(name)) for name, ip in SERVERS.items()],
            given.pool("all", list(SERVERS)),
            [given.domain(name, ["all"], public_names=[name]) for name in (CHECKED, SHARED)],
            more,
        )
        self.published = given.state(self.config, down)
        self.health.expect(expected_of(self.config, "here"), self.now)

    def start(self):
        self.loops = PageLoops(self, self.health, lambda: self.published, self.folder / "saved", Alone, self.alerts)
        self.problems = self.loops.problems
        self.record = self.loops.record
        self.report = self.loops.report
        self.tracker = self.loops.incidents.tracker

    def spoil(self, name, symptom, servers, locations=("here",)):
        """Repairs all else."""
        self.symptoms = {(name, SERVERS[server], location): symptom for server in servers for location in locations}

    async def check(self, monitor, endpoint, port, location="here"):
        symptom = self.symptoms.get((monitor.host, endpoint, location))
        if isinstance(symptom, Reason):
            return Observation(False, symptom)
        result = monitor.judge(reply_with(symptom))
        return Observation(result.ok, result.reason, certificate=2 if symptom in REFUSALS else 1)

    async def step(self):
        self.now += STEP
        for task in self.health.expected:
            monitor = self.config.monitors[task.monitor]
            for location in monitor.places or ["here"]:
                seen = await self.check(monitor, SERVERS[task.address], task.port, location)
                state = TaskState.OK if seen.ok else TaskState.ALERT
                report = Report(task, location, state, seen.reason, 0, self.now + 3600, checked=self.now)
                self.health.add_reports([report], self.now)
        await self.loops.step(self.now)

    async def settled(self, steps=10):
        """The severity of each problem. By default, every name has had its turn and its confirmation."""
        for _ in range(steps):
            await self.step()
        return {problem.code: problem.type.kind.severity for problem in self.problems.present}

    @property
    def message(self):
        (problem,) = self.problems.present
        return problem.message
