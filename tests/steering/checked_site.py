"""Three servers whose checks have given results, and the answers that follow."""

from dataclasses import replace

from tests.support import given
from tests.support.three_carriers import CARRIERS
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.monitors.requests import HttpReply
from trunkline.documents.settings import Settings
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report
from trunkline.health.outlook import Outlook
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.lines.catalogue import chain
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.snapshot.advance import advance, advance_health
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs
from trunkline.snapshot.views import view_of
from trunkline.steering.flatten import flatten, resolved_hosts

KEY = "gtm.example.com/A"
MONITOR = given.monitor(protocol="http", status_threshold=400, places=list(CARRIERS))
BY_LINE = Settings(by_line=True)
OWN_POOLS = [{"pool": line, "lines": [line]} for line in (*CARRIERS, "default")]
UNKNOWN_CA = Reason("certificate_of_unknown_authority")
RESULTS = {
    **{str(status): MONITOR.judge(HttpReply(status, 0.003)).reason for status in (200, 403, 404, 429, 502)},
    "off": Reason("no_answer", seconds=2),
    "refused": Reason("refused"),
    "untrusted": Reason("certificate_untrusted", error=Reason("certificate_of_unknown_authority")),
    "misnamed": Reason("certificate_untrusted", error=Reason("certificate_of_other_name", name="www.example.com")),
    "expired": Reason("certificate_untrusted", error=Reason("certificate_expired")),
    "no-tls": Reason("port_without_tls"),
    "later": Reason("http_retry_later"),
    "sentence": text("HTTP 502 (expected below 400)"),
    "late": Reason("no_answer", seconds=2, handshake="TLS"),
    "chain": Reason("certificate_untrusted", error=UNKNOWN_CA, passes_with=200),
    "chain+502": Reason("certificate_untrusted", error=UNKNOWN_CA, fails_with=502),
}
SEEN = {"late": Outlook.LATE, **dict.fromkeys(["403", "429", "chain"], Outlook.PROBABLY_WORKS)}
"""`tests/checks/test_outlooks.py` gets these from servers."""


class Site:
    """The servers 1, 2 and 3, and a location on each carrier."""

    def __init__(self, *more, resolutions=NOTHING_RESOLVED):
        self.config = given.config(
            MONITOR,
            given.zone(),
            [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS],
            given.addresses(*"123", monitors=["web"]),
            [given.pool(carrier, [server]) for carrier, server in zip(CARRIERS, "123", strict=True)],
            given.pool("default", "123", policy="sequence"),
            given.domain(pools=OWN_POOLS, policy="source_nearest", all_down="responding"),
            more,
        )
        self.now = 1000.0
        self.health = HealthState()
        self.health.expect(expected_of(self.config, "here", resolutions=resolutions), self.now)
        self.state = advance(
            EngineState.empty(given.carriers()), Inputs(config=self.config, resolutions=resolutions)
        ).state

    def check(self, usual, **by_location):
        """Each argument has the results of the three servers. Returns the servers that each carrier then gets."""
        self.now += 1
        reports = []
        for task in self.health.expected:
            position = int((task.ip or task.address)[-1]) - 1
            for location in CARRIERS:
                result = by_location.get(location, usual).split()[position]
                state = TaskState.OK if result == "200" else TaskState.ALERT
                report = Report(task, location, state, RESULTS[result], 0, self.now + 100, checked=self.now)
                reports.append(replace(report, outlook=SEEN.get(result)))
        changed = self.health.add_reports(reports, self.now)
        self.state = advance_health(self.state, self.health.verdicts, changed, now=self.now, monotonic=self.now).state
        return " ".join(map(self._servers_for, CARRIERS))

    def choice(self, carrier):
        choices = self.state.compiled.choices[KEY]
        return choices[view_of(chain(carrier), frozenset().union(*choices))]

    def _servers_for(self, carrier):
        availability = self.state.availability
        hosts = resolved_hosts(self.config.access_domains[KEY], self.config, availability)
        choice = flatten(self.choice(carrier), hosts, chain(carrier), availability)
        return "".join(endpoint[-1] for endpoint in choice.endpoints)
