"""The faults of shared names, with TLS servers on loopback and a clock that the test advances."""

import asyncio
import json
import ssl
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, closing, suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import trustme
from cryptography import x509

from tests.node.checks.page_loops import PageLoops
from tests.support import given
from tests.support.in_process_node import StandingBy
from tests.support.ports import free_port
from trunkline.alerts.alert import Alert
from trunkline.alerts.node_alerts import TeamNews, team_alert
from trunkline.checks.prober import NetworkProber
from trunkline.documents.accepted_gap import AcceptedGap
from trunkline.documents.contact_group import Event
from trunkline.documents.document import Document
from trunkline.documents.monitors.requests import CheckCost
from trunkline.documents.team import Team
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.web.site_survey import survey
from trunkline.health.web.visits import Visit
from trunkline.impact.gaps.installation import Installation
from trunkline.impact.gaps.rules import examine
from trunkline.node.cluster import Alone
from trunkline.node.pages.queue import PageQueue
from trunkline.reasons.reason import Reason, several
from trunkline.results.checks import TaskState
from trunkline.results.problem_types import SHARED_NAME_FAILS
from trunkline.runtime import browser_view
from trunkline.runtime.destinations import DEFAULT, Destinations, read_networks

pytestmark = pytest.mark.anyio

ENDPOINTS = {"primary": "127.0.0.1", "standby": "127.0.0.2", "standby v6": "::1"}
PAY = "pay.example.com"
FAILS = "shared_name_fails"
AUTHORITY = trustme.CA()
PASSED = Reason("http_ok", status=200, milliseconds=1)
REFUSED = several([PASSED, Reason("browsers_refuse", cause=Reason("certificate_of_unknown_authority"))])
STEP = 1.5
SPARE = "127.0.0.3"
FAULTS = "502", "404", "0", "chain", "checked chain", "both chains"
CLOSED = "closed without a repair"
MOVED = "users get another server"


def certified(name: str, authority: trustme.CA = AUTHORITY, days: float = 1000) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    authority.issue_cert(name, not_after=datetime.now(UTC) + timedelta(days=days)).configure_cert(context)
    return context


UNTRUSTED = certified(PAY, trustme.CA())


def kind_of_end(alert: Alert) -> str:
    if "where no response has shown a repair" in alert.body:
        return MOVED
    return CLOSED if alert.title.startswith(CLOSED) else "resolved"


class Company:
    """Two servers, and the loops of a node. `statuses` and `certificates` are by server and name."""

    def __init__(self, folder: Path) -> None:
        self.port = free_port()
        self.file = folder / "saved.json"
        self.now = 1000.0
        self.statuses: dict[tuple[str, str], int] = {}
        self.certificates: dict[tuple[str, str], ssl.SSLContext] = {}
        self.requests: list[tuple[str, str]] = []
        self.log: list[Alert] = []
        self.head_status: int | None = None
        self.reasons: dict[str, Reason] = {}
        self.endpoints = dict(ENDPOINTS)
        self.last_checked: float | None = None
        self.cluster = Alone()
        self.health = HealthState()
        self.configure([PAY])
        self.start()

    async def serve(self, address: str, endpoint: str) -> asyncio.Server:
        server = address.split()[0]

        def choose_certificate(tls: ssl.SSLObject, name: str, default: ssl.SSLContext) -> None:
            tls.context = self.certificates.get((server, name), default)

        async def respond(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            with closing(writer), suppress(OSError):
                head = (await reader.readuntil(b"\r\n\r\n")).decode()
                self.requests.append((server, head))
                name = head.partition("Host: ")[2].split()[0]
                status = self.statuses.get((address, name), self.statuses.get((server, name), 200))
                status = self.head_status if self.head_status is not None and head.startswith("HEAD") else status
                writer.write(b"HTTP/1.1 %d Text\r\nContent-Length: 0\r\n\r\n" % status if status else b"")

        context = certified("*.example.com")
        context.sni_callback = choose_certificate
        return await asyncio.start_server(respond, endpoint, self.port, ssl=context)

    def configure(
        self, names: list[str], *more: Document, down: tuple[str, ...] = (), suffix: str = "", **fields: Any
    ) -> None:
        self.down = down
        config = given.config(
            given.zone(),
            given.monitor(f"web{suffix}", protocol="https", port=self.port, **{"host": "www.example.com"} | fields),
            [
                given.address(name + suffix, ip, monitors=[f"web{suffix}"], server=f"{name.split()[0]}-1")
                for name, ip in self.endpoints.items()
            ],
            given.pool("A", [f"primary{suffix}", f"standby{suffix}"]),
            given.pool("AAAA", [f"standby v6{suffix}"], type="IPv6"),
            [given.domain(pools=[type_], type=type_, public_names=names) for type_ in ("A", "AAAA")],
            [given.domain("www.example.com", [type_], type=type_) for type_ in ("A", "AAAA")],
            more,
        )
        self.published = given.state(config, down)
        self.health.expect(expected_of(config, "here"), self.now)

    def start(self, destinations: Destinations = DEFAULT) -> None:
        prober = NetworkProber(destinations=destinations)
        self.loops = PageLoops(prober, self.health, lambda: self.published, self.file, lambda: self.cluster, self.log)
        self.record = self.loops.record
        self.names = self.loops.requests

    @property
    def alerts(self) -> list[str]:
        """The text of each failure, and the kind of each end."""
        return [alert.body if alert.event is Event.NODE_PROBLEM else kind_of_end(alert) for alert in self.log]

    @property
    def critical(self) -> list[bool]:
        return [alert.is_critical for alert in self.log if alert.event is Event.NODE_PROBLEM]

    def spoil(self, fault: str, *servers: str) -> None:
        """Gives these servers one of the FAULTS, and repairs the others."""
        self.statuses = {(server, PAY): int(fault) for server in servers if fault.isdigit()}
        self.certificates = {(server, PAY): UNTRUSTED for server in servers if fault in ("chain", "both chains")}
        self.reasons = {server: REFUSED for server in servers if fault in ("checked chain", "both chains")}

    def gaps(self) -> list[str]:
        installation = Installation(self.published.config, 0, "here", "", (), sites=survey(self.record.faults))
        checkup = examine(installation, ["fails_everywhere", "no_web_site", "page_proves_nothing"])
        return [*(gap.id for gap in checkup.gaps), *(str(unknown.reason) for unknown in checkup.unchecked)]

    def accepting(self) -> AcceptedGap:
        """The acceptance of the only gap."""
        (gap,) = self.gaps()
        return AcceptedGap(name=gap, gap=gap, why="meant", by="test", at=self.now)

    async def after(self, minutes: float) -> dict[str, str]:
        """The problems after this time."""
        for _ in range(round(60 * minutes / STEP)):
            self.now += STEP
            checked = self.last_checked or self.now
            for task in self.health.expected:
                is_down = task.address in self.down
                reason = Reason("refused") if is_down else self.reasons.get(task.address.split()[0], PASSED)
                state = TaskState.ALERT if is_down else TaskState.OK
                report = Report(task, "here", state, reason, self.now, self.now + 3600, checked=checked)
                self.health.add_reports([report], self.now)
            await self.loops.step(self.now)
        return {problem.code: problem.message for problem in self.loops.problems.present}


@pytest.fixture
async def company(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Company]:
    trusted = x509.load_pem_x509_certificate(AUTHORITY.cert_pem.bytes())
    monkeypatch.setattr(browser_view, "_authorities", lambda: [trusted])
    company = Company(tmp_path)
    async with AsyncExitStack() as servers:
        for address, endpoint in (ENDPOINTS | {"spare": SPARE}).items():
            await servers.enter_async_context(await company.serve(address, endpoint))
        yield company


def numbered(count: int) -> list[str]:
    return [f"n{number:02}.example.com" for number in range(count)]


@pytest.mark.slow
async def test_among_a_hundred_names_each_fault_is_one_alert_within_ten_minutes(company: Company) -> None:
    names = numbered(100)[::-1]
    company.configure(names)
    assert await company.after(0.2) == {}  # the first names have just had their turn
    company.certificates["standby", names[0]] = certified("other.example")
    company.statuses = {("standby", name): 502 for name in names[1::5]}
    problems = await company.after(10)
    assert "and 15 more answer 502 on standby-1." in problems[FAILS]
    assert "standby-1, for n99.example.com: browsers refuse" in problems["server_certificate_refused"]
    assert len(company.alerts) == 2


@pytest.mark.slow
async def test_twenty_names_are_all_in_the_first_alert(company: Company) -> None:
    company.configure(numbered(20))
    company.certificates = dict.fromkeys([("standby", name) for name in numbered(20)], certified("other.example"))
    await company.after(4)
    (alert,) = company.alerts
    assert "n04.example.com and 15 more: browsers refuse its certificate: it was issued for another name" in alert


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("statuses", "message"),
    [
        ({"standby": 502}, "answers 502 on standby-1."),
        ({"standby v6": 404}, "answers 404 on IPv6 of standby-1."),
        ({"primary": 404, "standby": 502}, "answers 502 on standby-1."),
        ({"primary": 0}, "fails on primary-1: "),
        ({"primary": 404, "standby": 404}, ""),
        ({"primary": 502, "standby": 503}, ""),
        ({"standby": 302}, ""),
        ({"standby": 429}, ""),
    ],
)
async def test_a_failure_counts_only_beside_a_better_response(
    company: Company, statuses: dict[str, int], message: str
) -> None:
    company.statuses = {(server, PAY): status for server, status in statuses.items()}
    await company.after(3)
    assert len(company.alerts) == bool(message)
    for alert in company.alerts:
        if "404" in message:
            assert alert.startswith(f"{PAY} {message} The servers have always differed")
        else:
            assert alert.startswith(f"users of {PAY} get no page: {PAY} {message}")


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("servers", "certificate", "codes"),
    [
        (["standby"], {"days": 5}, ["server_certificate_expires"]),
        (["primary", "standby"], {"days": -1}, ["server_certificate_expired"]),
        (["primary", "standby"], {"name": "other.example"}, ["server_certificate_refused"]),
        (["standby"], {"authority": trustme.CA()}, ["server_certificate_refused"]),
        (["primary", "standby"], {"authority": trustme.CA()}, []),
    ],
)
async def test_certificates_are_judged_like_those_of_monitors(
    company: Company, servers: list[str], certificate: dict[str, Any], codes: list[str]
) -> None:
    company.certificates = {(server, PAY): certified(**{"name": PAY} | certificate) for server in servers}
    assert list(await company.after(3)) == codes


@pytest.mark.slow_cases
@pytest.mark.parametrize("is_public", [False, True])
async def test_names_are_judged_with_the_authority_of_the_monitor(company: Company, is_public: bool) -> None:
    private = trustme.CA()
    company.configure([PAY], verify=True, ca_certificate=private.cert_pem.bytes().decode())
    company.certificates["primary", PAY] = certified(PAY, AUTHORITY if is_public else private)
    company.certificates["standby", PAY] = UNTRUSTED
    (message,) = (await company.after(3)).values()
    assert f"get no page: standby-1, for {PAY}: browsers refuse" in message


@pytest.mark.slow
async def test_the_home_page_of_the_checked_name_is_watched_beside_a_check_of_another_page(company: Company) -> None:
    company.configure([], path="/health")
    await company.after(0.2)
    company.statuses = {(server, "www.example.com"): 502 for server in ("primary", "standby")}
    assert (await company.after(7.5))[FAILS].startswith("users of www.example.com get no page")


@pytest.mark.slow
async def test_a_check_that_has_lost_its_page_is_a_warning_while_the_home_page_works(company: Company) -> None:
    company.configure([], path="/health")
    await company.after(0.2)
    company.reasons = dict.fromkeys(("primary", "standby"), Reason("http_ok", status=404, milliseconds=1))
    assert list(await company.after(3)) == ["unexpected_status"]
    assert company.critical == [False]


async def test_a_short_failure_is_not_reported(company: Company) -> None:
    company.statuses["standby", PAY] = 502
    await company.after(1.5)
    company.statuses.clear()
    await company.after(3)
    company.statuses["standby", PAY] = 502
    await company.after(1.5)
    company.statuses.clear()
    await company.after(6)
    assert company.alerts == []


@pytest.mark.slow_cases
@pytest.mark.parametrize("state", ["down", "drained", "denied"])
async def test_a_server_that_is_out_is_neither_asked_nor_reported(company: Company, state: str) -> None:
    company.statuses["primary", PAY] = 502
    await company.after(1)
    company.requests.clear()
    if state == "down":
        company.configure([PAY], down=("primary",))
    elif state == "drained":
        company.configure([PAY], given.override("primary", "drain"))
    else:
        company.start(Destinations(denied=read_networks(ENDPOINTS["primary"])))
    await company.after(8)
    assert company.alerts == []
    assert {server for server, _ in company.requests} == {"standby"}


@pytest.mark.slow
async def test_a_failure_waits_until_a_slow_monitor_has_shown_that_the_server_lives(company: Company) -> None:
    company.configure([PAY], interval=600)
    company.last_checked = company.now
    company.statuses["primary", PAY] = 0
    assert await company.after(9) == {}
    company.last_checked = company.now
    assert FAILS in await company.after(2)


async def test_faults_outlast_a_restart_and_the_loss_of_the_good_server_and_end_with_the_repair(
    company: Company,
) -> None:
    company.statuses["standby", PAY] = 502
    company.certificates["standby", PAY] = certified("other.example")
    problems = await company.after(3)
    company.start()
    assert await company.after(0.1) == problems
    company.configure([PAY], down=("primary",))
    company.start()
    assert (await company.after(6)).keys() == problems.keys()
    assert "answers 502" in str(company.names.warning("standby", "gtm.example.com/A"))
    assert company.names.warning("primary", "gtm.example.com/A") is None
    company.statuses.clear()
    company.certificates.clear()
    await company.after(5)
    company.start()
    assert await company.after(0.03) == {}
    failure, end = company.alerts
    assert (set(failure.splitlines()), end) == ({*problems.values()}, "resolved")


@pytest.mark.slow_cases
@pytest.mark.parametrize("fault", FAULTS)
async def test_only_a_good_response_resolves_a_fault(company: Company, fault: str) -> None:
    await company.after(0.2)
    company.spoil(fault, "primary")
    company.start()
    (code,) = await company.after(2.5)
    company.configure([PAY], given.override("primary", "drain"))
    assert "now down or drained" in (await company.after(0.2))[code]
    company.configure([PAY], down=("primary",))
    company.start()
    assert "now down or drained" in (await company.after(0.2))[code]
    company.configure([PAY], suffix=" renamed")
    await company.after(0.2)
    # The drain ends the critical alert, and the server's return begins it again.
    assert company.critical == [True, False, True]
    company.spoil(fault, "primary", "standby")
    company.start()
    assert "If the change is meant" in (await company.after(2.5))[code]
    company.cluster = StandingBy()
    company.configure([PAY])
    company.start()
    assert "If the change is meant" in (await company.after(0.5))[code]
    company.spoil(fault)
    assert await company.after(5.5) == {}
    assert company.critical == [True, False, True, True]
    assert [company.alerts[1], *company.alerts[5:]] == [MOVED, "resolved", "resolved"]
    assert {*{alert.id: alert.event for alert in company.log}.values()} == {Event.NODE_RECOVERED}


@pytest.mark.slow_cases
@pytest.mark.parametrize("fault", FAULTS)
async def test_a_change_on_all_servers_is_a_fault_until_it_is_accepted(company: Company, fault: str) -> None:
    await company.after(0.2)
    company.spoil(fault, "primary", "standby")
    company.start()
    assert await company.after(2.5)
    company.configure([PAY], company.accepting())
    await company.after(0.5)
    company.start()
    assert await company.after(2.5) == {}
    assert (company.critical, company.alerts[1:]) == ([True], [CLOSED])
    for servers in ((), ("primary", "standby")):  # an acceptance ends with the repair
        company.spoil(fault, *servers)
        company.start()
        await company.after(2.5)
    assert company.alerts[2:] == company.alerts[:1]
    assert len(company.gaps()) == 1


@pytest.mark.slow_cases
@pytest.mark.parametrize("second", ["502", "chain"])
async def test_a_fault_that_moves_is_not_resolved(company: Company, second: str) -> None:
    company.spoil("502", "primary")
    await company.after(3)
    company.spoil(second, "standby")
    (message,) = (await company.after(5)).values()
    assert company.alerts[1:] == [message]


async def test_a_certificate_is_not_resolved_by_silence_or_by_that_of_another_name(company: Company) -> None:
    company.spoil("both chains", "primary")
    await company.after(0.5)
    company.spoil("0", "primary")
    assert PAY in (await company.after(3))["server_certificate_refused"]
    assert "resolved" not in company.alerts


@pytest.mark.slow
async def test_a_repair_is_seen_while_the_server_is_drained(company: Company) -> None:
    company.spoil("502", "primary")
    await company.after(3)
    company.configure([PAY], given.override("primary", "drain"))
    company.spoil("502")
    await company.after(3)
    assert company.alerts[1::2] == [MOVED, "resolved"]


@pytest.mark.slow
@pytest.mark.parametrize(("change", "is_closed"), [({"names": []}, True), ({"names": [PAY], "host": PAY}, False)])
async def test_a_fault_is_not_resolved_while_its_name_is_not_asked_for(
    company: Company, change: dict[str, Any], is_closed: bool
) -> None:
    await company.after(0.2)
    company.spoil("502", "primary", "standby")
    (message,) = (await company.after(7.5)).values()
    company.last_checked = company.now  # no check has asked for the name yet
    company.configure(**change)
    await company.after(0.2)
    company.last_checked = None
    company.configure([PAY])
    await company.after(2.5)
    assert company.alerts == ([message, CLOSED, message] if is_closed else [message])


@pytest.mark.slow_cases
@pytest.mark.parametrize("status", [200, 502])
async def test_a_new_machine_is_asked_at_once_and_answers_only_for_itself(company: Company, status: int) -> None:
    names = [PAY, "shop.example.com", "wiki.example.com"]
    company.configure(names)
    company.statuses = {("primary", PAY): 502, ("spare", PAY): status}
    await company.after(3)
    company.endpoints["primary"] = SPARE
    company.configure(names)
    assert (await company.after(0.03))[FAILS].endswith(f"got no page; last seen: {PAY} answers 502 on 127.0.0.1")
    await company.after(0.2)
    asked = [head.partition("Host: ")[2].split()[0] for server, head in company.requests if server == "spare"]
    assert asked[:3] == names[::-1]
    assert company.alerts[1:] == (["resolved"] if status == 200 else [])


async def test_the_last_report_on_a_former_machine_does_not_blame_the_new_one(company: Company) -> None:
    company.spoil("checked chain", "primary")
    await company.after(0.2)
    company.last_checked = company.now
    company.endpoints["primary"] = SPARE
    company.configure([PAY])
    (message,) = (await company.after(0.2)).values()
    assert "got no page; last seen: 127.0.0.1: " in message


@pytest.mark.slow_cases
@pytest.mark.parametrize("ban", [0, 400, 403, 405, 501])
async def test_a_ban_on_head_hides_no_fault_and_is_remembered(company: Company, ban: int) -> None:
    company.head_status = ban
    company.spoil("502", "primary")
    assert "answers 502 on primary-1." in (await company.after(2.5))[FAILS]
    assert [head.split()[0] for server, head in company.requests if server == "primary"] == ["HEAD", "GET", "GET"]


@pytest.mark.slow_cases
@pytest.mark.parametrize("was_covered", [False, True])
async def test_the_host_for_a_wildcard_needs_a_certificate_only_if_it_had_one(
    company: Company, was_covered: bool
) -> None:
    company.configure(["*.example.com"])
    await company.after(0.2 * was_covered)
    default = certified("other.example", days=-1)
    company.certificates = {(server, "any.example.com"): default for server in ("primary", "standby")}
    company.start()
    assert bool(await company.after(2.5)) == was_covered
    assert ("no_web_site:*.example.com" in company.gaps()) != was_covered


@pytest.mark.parametrize("is_stated", [True, False])
async def test_a_name_that_is_no_web_site_is_not_asked_for(company: Company, is_stated: bool) -> None:
    names = ["mqtt.example.net"]
    company.configure(names)
    (message,) = (await company.after(2.5)).values()
    assert "`trunkline set domain mqtt.example.net page=" in message
    stating = given.domain(pools=["A"], public_names=names, page="none")
    company.configure(names, stating if is_stated else company.accepting())
    company.requests.clear()
    assert await company.after(3) == {}
    assert (company.requests, company.alerts[1:]) == ([], [CLOSED])


@pytest.mark.parametrize(
    ("status", "gap"),
    [("502", f"no_web_site:{PAY}"), ("401", f"page_proves_nothing:{PAY}"), ("429", "this node cannot ask")],
)
async def test_doctor_names_what_has_never_been_seen_working(company: Company, status: str, gap: str) -> None:
    company.spoil(status, "primary", "standby")
    await company.after(0.2)
    assert company.gaps()[0].startswith(gap)


@pytest.mark.parametrize("continues", [False, True])
@pytest.mark.parametrize("code", ["closed_unrepaired", "closed_by_expiry"])
def test_a_team_is_not_told_that_a_closed_fault_is_resolved(code: str, continues: bool) -> None:
    news = TeamNews(Event.NODE_RECOVERED, "shop", [("address", "primary")], (), continues)
    reason = Reason(code, cause=Reason("hung_up"))
    alert = team_alert(news, "here", "all", SHARED_NAME_FAILS, reason, given.config(), 0)
    assert alert.is_unchecked
    assert "resolved" not in f"{alert.title} {alert.body}".lower()


async def test_faults_are_resumed_from_the_older_format(company: Company) -> None:
    common = {"name": PAY, "domain": "gtm.example.com/A", "flaws": [], "is_trusted": True, "at": None}
    rows = [
        common | {"task": [address, "web", company.port, ""], "grade": grade, "failure": status}
        for address, grade, status in [("primary", 2, 502), ("standby", 0, 200)]
    ]
    company.file.write_text(json.dumps({"results": rows, "since": {FAILS: 1}}))
    company.spoil("502", "primary")
    assert FAILS in await company.after(0.2)
    assert company.critical == [True], "the earlier release has sent only a warning"


@pytest.mark.slow
async def test_a_tolerated_fault_does_not_hide_a_later_one(company: Company) -> None:
    company.configure(numbered(2))
    for count, name in enumerate(numbered(2), start=1):
        company.statuses["standby", name] = 502
        await company.after(8)
        assert len(company.alerts) == count


@pytest.mark.slow
async def test_a_node_alerts_of_what_the_lost_sender_had_not_found(company: Company) -> None:
    company.cluster = StandingBy()
    company.statuses["standby", PAY] = 502
    assert await company.after(5) == {}
    company.cluster = Alone()
    await company.after(0.2)
    assert len(company.alerts) == 1


@pytest.mark.slow
async def test_a_wildcard_is_found_also_with_a_damaged_file_and_a_server_that_refuses_head(company: Company) -> None:
    company.file.write_text('{"since": {}, "results": [1]}')
    company.configure(["*.example.com"])
    company.head_status = 405
    company.statuses["standby", "any.example.com"] = 500
    assert "*.example.com answers 500 on standby" in (await company.after(3))[FAILS]


async def test_requests_have_nothing_that_the_monitor_sends(company: Company) -> None:
    company.configure([PAY], path="/?key=secret", headers={"X-Key": "secret"}, method="POST", request_body="secret")
    await company.after(1)
    assert {head.splitlines()[0] for _, head in company.requests} == {"HEAD / HTTP/1.1"}
    assert "secret" not in str(company.requests)


@pytest.mark.parametrize("names", [[], ["www.example.com"], [PAY]])
async def test_no_request_is_for_a_checked_name_or_for_that_of_another_team(company: Company, names: list[str]) -> None:
    company.configure(names, Team(name="shop", names=("gtm.example.com",)), Team(name="pay", names=(PAY,)))
    await company.after(1)
    assert company.requests == []


@pytest.mark.parametrize("cost", [CheckCost(1, 4000), CheckCost(3, 12_000), CheckCost(2, 60_000)])
@pytest.mark.parametrize("slowdown", [1, 4])
def test_a_server_with_a_thousand_names_gets_a_bounded_load(cost: CheckCost, slowdown: int) -> None:
    queue = PageQueue()
    queue.expect([Visit(name, "", Task("primary", "web", 443), "", "", "") for name in numbered(1000)])
    count = 0
    for step in range(7200):
        if check := queue.take(step / 2, slowdown, lambda check: True):
            queue.charge(cost, slowdown)
            queue.confirm(check, step / 2 + 120)
            count += 1
    assert 0 < slowdown * count * cost.requests / 3600 < 0.7
    assert slowdown * count * cost.size * 8 / 3600 < 70_000
