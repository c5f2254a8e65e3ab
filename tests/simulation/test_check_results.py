"""P13: each result with which a check can fail passes through problems, incidents, alerts, metrics and Home."""

import asyncio

import pytest

from tests.simulation.installation import CARRIERS
from tests.simulation.name_stage import Failure, NameStory, name_of, play_names
from tests.simulation.watched_stage import WatchedStage
from tests.support import given
from trunkline.api.errors import AccessLog
from trunkline.api.metrics import Metrics
from trunkline.client.incident_report import report_of
from trunkline.console.i18n import Translator
from trunkline.console.problem_grid import grid_markup
from trunkline.console.problem_panel import _details, _heading
from trunkline.control.problems import ProblemReader
from trunkline.documents.monitors.requests import HttpReply
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.reasons.catalogue import TEMPLATES
from trunkline.reasons.check_results import FAILURES, TURNED_AWAY
from trunkline.reasons.reason import Reason, names_in, text

pytestmark = pytest.mark.slow

CHECKS = {
    "https": {"host": name_of(0), "path": "/health"},
    "grpc": {"port": 50051},
    "tcp": {"port": 25},
    "udp": {"port": 123},
    "dns": {"query_name": "example.com"},
    "ping": {},
}
PROTOCOLS = {"grpc": "grpc", "tcp": "tcp", "other_answer": "udp", "dns": "dns", "packet": "ping"}
"""By a part of a result's code. Other results are played with HTTPS."""

NUMBERS = {"status": 502, "threshold": 400, "seconds": 2.0, "count": 2, "size": 9, "kib": 64, "lost": 2, "sent": 3}
PARAMETERS = NUMBERS | {"per_cent": 50, "codes": ("200", "204")}
"""Other parameters are texts. Those in `OPTIONAL` have results of their own."""

OPTIONAL = {"refusal", "passes_with", "fails_with", "handshake", "cause"}


def typical(code, **special):
    parameters = {name: PARAMETERS.get(name, "a text") for name in names_in(TEMPLATES[code]) - OPTIONAL}
    protocol = next((protocol for part, protocol in PROTOCOLS.items() if part in code), "https")
    return protocol, Reason(code, **dict(sorted((parameters | special).items())))


def of_grpc(status):
    monitor = given.monitor(protocol="grpc", **CHECKS["grpc"])
    return "grpc", monitor.judge(HttpReply(200, 0.05, {"grpc-status": status})).reason


def untrusted(code, **page):
    return typical("certificate_untrusted", error=Reason(code), **page)


GRPC_ERRORS = [of_grpc(status) for status in ("5", "12", "14")]
SPECIAL = [
    *GRPC_ERRORS,
    untrusted("certificate_expired"),
    untrusted("certificate_of_unknown_authority", passes_with=200),
    untrusted("certificate_of_unknown_authority", fails_with=502),
    typical("http_status", status=403, refusal=403),
    typical("no_answer", handshake="TLS"),
    typical("no_packet", cause=Reason("host_unreachable")),
    ("https", text("a result of another release")),
    ("tcp", Reason("at_addresses", addresses=("192.0.2.1",), cause=Reason("refused"))),
    *((protocol, Reason("no_answer", seconds=2.0)) for protocol in CHECKS if protocol != "https"),
]
RESULTS = [*map(typical, sorted(FAILURES - {reason.code for _, reason in GRPC_ERRORS})), *SPECIAL]

FIRST_ON_ONE_THEN_ON_ALL = tuple(Failure(carrier, 6 if carrier == "mobile" else 21, 36) for carrier in CARRIERS)


class ResultStage(WatchedStage):
    """Failed checks have the `result`. New problems are also drawn as on Home, and the metrics are written."""

    channels = ("all",)
    result = None

    async def _check(self, monitor, endpoint, port, ip=""):
        await asyncio.sleep(0.05)
        if not self.story.failure_at(self._timeline.now, 0, self._carrier_of[endpoint]):
            return Observation(True, Reason("http_ok", status=200, milliseconds=50))
        if self.result.code in TURNED_AWAY:
            raise CannotProbe(self.result)
        return Observation(False, self.result)

    def _look(self, time):
        look = super()._look(time)
        if self.looks and look.listed != self.looks[-1].listed:
            self._timeline.current.create_task(self._draw(self._timeline.current, look.incidents))
        return look

    async def _draw(self, process, incidents):
        try:
            Metrics(process.node, process.members, AccessLog()).text()
            listed = await ProblemReader().problems(process.node, 10, grids=10)
            for t in map(Translator, ("en", "zh")):
                for problem in listed.problems:
                    _heading(t, problem)
                    _details(t, problem)
                    if problem.grid:
                        grid_markup(t, problem.grid)
                for incident in incidents:
                    t.reason(report_of(incident))
        except Exception as error:
            self._record.errors.append(repr(error))


@pytest.mark.parametrize(("protocol", "result"), RESULTS, ids=[f"{one} {result.code}" for one, result in RESULTS])
@pytest.mark.sampled_cases
def test_a_result_causes_no_internal_error(protocol, result, monkeypatch):
    monkeypatch.setattr(ResultStage, "result", result)
    check = {"protocol": protocol, **CHECKS[protocol]}
    stage = play_names(NameStory(FIRST_ON_ONE_THEN_ON_ALL, check=check, name_count=1, seconds=75), None, ResultStage)
    if result.code not in TURNED_AWAY:
        assert "outage" in {kind for look in stage.looks for kind in look.listed.kinds}
        assert stage.looks[-1].incidents
        types = [message.type for message in stage.messages]
        assert ("failure" in types, types[-1]) == (True, "success")
