"""The faults of shared names, with TLS servers on loopback and a clock that the test advances."""

import asyncio
import ssl
from collections.abc import AsyncIterator
from contextlib import AsyncExitStack, closing, suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
import trustme

from tests.support import given
from tests.support.in_process_node import StandingBy
from tests.support.ports import free_port
from trunkline.checks.prober import NetworkProber
from trunkline.documents.document import Document
from trunkline.documents.monitors.requests import CheckCost
from trunkline.documents.team import Team
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.shared_names import NameCheck
from trunkline.node.cluster import Alone
from trunkline.node.loops.loop import Now
from trunkline.node.loops.server_certificates import ServerCertificateWatch
from trunkline.node.loops.shared_names import SharedNameWatch
from trunkline.node.name_queue import NameQueue
from trunkline.node.problems import NodeProblem, Problems
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.runtime import browser_view
from trunkline.runtime.destinations import DEFAULT, Destinations, read_networks

pytestmark = pytest.mark.anyio

ENDPOINTS = {"primary": "127.0.0.1", "standby": "127.0.0.2", "standby v6": "::1"}
PAY = "pay.example.com"
FAILS = "shared_name_fails"
AUTHORITY = trustme.CA()
PASSED = Reason("http_ok", status=200, milliseconds=1)
STEP = 1.5


def certified(name: str, authority: trustme.CA = AUTHORITY, days: float = 1000) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    authority.issue_cert(name, not_after=datetime.now(UTC) + timedelta(days=days)).configure_cert(context)
    return context


class Company:
    """Two servers, and the loops of a node. `statuses` and `certificates` are by server and name."""

    def __init__(self, folder: Path) -> None:
        self.port = free_port()
        self.file = folder / "saved.json"
        self.now = 1000.0
        self.statuses: dict[tuple[str, str], int] = {}
        self.certificates: dict[tuple[str, str], ssl.SSLContext] = {}
        self.requests: list[tuple[str, str]] = []
        self.alerts: list[str] = []
        self.refuses_head = False
        self.last_checked: float | None = None
        self.cluster = Alone()
        self.health = HealthState()
        self.configure([PAY])
        self.start()

    async def serve(self, address: str) -> asyncio.Server:
        server = address.split()[0]

        def choose_certificate(tls: ssl.SSLObject, name: str, default: ssl.SSLContext) -> None:
            tls.context = self.certificates.get((server, name), default)

        async def respond(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
            with closing(writer), suppress(OSError):
                head = (await reader.readuntil(b"\r\n\r\n")).decode()
                self.requests.append((server, head))
                name = head.partition("Host: ")[2].split()[0]
                status = self.statuses.get((address, name), self.statuses.get((server, name), 200))
                status = 405 if self.refuses_head and head.startswith("HEAD") else status
                writer.write(b"HTTP/1.1 %d Text\r\nContent-Length: 0\r\n\r\n" % status if status else b"")

        context = certified("*.example.com")
        context.sni_callback = choose_certificate
        return await asyncio.start_server(respond, ENDPOINTS[address], self.port, ssl=context)

    def configure(self, names: list[str], *more: Document, down: tuple[str, ...] = (), **fields: Any) -> None:
        config = given.config(
            given.zone(),
            given.monitor(protocol="https", port=self.port, host="www.example.com", **fields),
            [
                given.address(name, ip, monitors=["web"], server=f"{name.split()[0]}-1")
                for name, ip in ENDPOINTS.items()
            ],
            given.pool("A", ["primary", "standby"]),
            given.pool("AAAA", ["standby v6"], type="IPv6"),
            [given.domain(pools=[type_], type=type_, public_names=names) for type_ in ("A", "AAAA")],
            more,
        )
        self.published = given.state(config, down)
        self.health.expect(expected_of(config, "here"), self.now)

    def start(self, destinations: Destinations = DEFAULT) -> None:
        prober = NetworkProber(destinations=destinations)
        self.problems = Problems(self._note_alert)
        self.names = SharedNameWatch(
            prober, self.health, "here", lambda: self.published, lambda: self.cluster, self.file, lambda: True
        )
        certificates = ServerCertificateWatch(self.health, lambda: self.published.config, lambda: self.names.problems)
        self.loops = self.names, certificates

    def _note_alert(self, problem: NodeProblem, exists: bool) -> None:
        if not (exists and problem.is_resumed):
            self.alerts.append(problem.message if exists else "over")

    async def after(self, minutes: float) -> dict[str, str]:
        """The problems after this time."""
        tasks = [Task(name, "web", self.port) for name in ENDPOINTS]
        for _ in range(round(60 * minutes / STEP)):
            self.now += STEP
            checked = self.last_checked or self.now
            reports = [
                Report(task, "here", TaskState.OK, PASSED, 1, self.now + 3600, checked=checked) for task in tasks
            ]
            self.health.add_reports(reports, self.now)
            for loop in self.loops:
                outcome = await loop.step(Now(self.now, self.now))
                self.problems.replace(loop.name, outcome.findings)
            await asyncio.gather(*self.names.running.values(), return_exceptions=True)
        return {problem.code: problem.message for problem in self.problems.present}


@pytest.fixture
async def company(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Company]:
    trusted = browser_view._read(AUTHORITY.cert_pem.bytes().decode())
    monkeypatch.setattr(browser_view, "_authorities", lambda: [trusted])
    company = Company(tmp_path)
    async with AsyncExitStack() as servers:
        for address in ENDPOINTS:
            await servers.enter_async_context(await company.serve(address))
        yield company


def numbered(count: int) -> list[str]:
    return [f"n{number:02}.example.com" for number in range(count)]


async def test_among_a_hundred_names_each_fault_is_one_alert_within_ten_minutes(company: Company) -> None:
    names = numbered(100)
    company.configure(names)
    assert await company.after(0.2) == {}  # the first names have just had their turn
    company.certificates["standby", names[0]] = certified("other.example")
    company.statuses = {("standby", name): 502 for name in names[1::5]}
    problems = await company.after(10)
    assert "and 15 more answer 502 on standby-1." in problems[FAILS]
    assert problems["server_certificate_refused"].startswith("standby-1, for n00.example.com: browsers refuse")
    assert len(company.alerts) == 2


async def test_twenty_names_are_all_in_the_first_alert(company: Company) -> None:
    company.configure(numbered(20))
    company.certificates = dict.fromkeys([("standby", name) for name in numbered(20)], certified("other.example"))
    await company.after(4)
    (alert,) = company.alerts
    assert "n04.example.com and 15 more: browsers refuse its certificate: it was issued for another name" in alert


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
        assert alert.startswith(f"{PAY} {message}")
        assert f"`trunkline unshare {PAY}`" in alert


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


async def test_a_short_failure_and_one_that_reaches_all_servers_are_not_reported(company: Company) -> None:
    company.statuses["standby", PAY] = 502
    await company.after(1.5)
    company.statuses.clear()
    await company.after(3)
    company.statuses["standby", PAY] = 502
    await company.after(1.5)
    company.statuses["primary", PAY] = 502
    await company.after(6)
    assert company.alerts == []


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
    company.configure([PAY], down=("primary",))
    company.start()
    assert await company.after(0.1) == problems
    assert await company.after(6) == problems
    assert "answers 502" in str(company.names.warning("standby", "gtm.example.com/A"))
    assert company.names.warning("primary", "gtm.example.com/A") is None
    company.statuses.clear()
    company.certificates.clear()
    await company.after(5)
    company.start()
    assert await company.after(0.03) == {}
    assert company.alerts == [*problems.values(), "over", "over"]


async def test_a_tolerated_fault_does_not_hide_a_later_one(company: Company) -> None:
    company.configure(numbered(2))
    for count, name in enumerate(numbered(2), start=1):
        company.statuses["standby", name] = 502
        await company.after(8)
        assert len(company.alerts) == count


async def test_a_node_alerts_of_what_the_lost_sender_had_not_found(company: Company) -> None:
    company.cluster = StandingBy()
    company.statuses["standby", PAY] = 502
    assert await company.after(5) == {}
    company.cluster = Alone()
    await company.after(0.1)
    assert len(company.alerts) == 1


async def test_a_wildcard_is_found_also_with_a_damaged_file_and_a_server_that_refuses_head(company: Company) -> None:
    company.file.write_text('{"since": {}, "results": [1]}')
    company.configure(["*.example.com"])
    company.refuses_head = True
    company.statuses["standby", "any.example.com"] = 500
    assert "`trunkline unshare '*.example.com'`" in (await company.after(3))[FAILS]


async def test_requests_have_nothing_that_the_monitor_sends(company: Company) -> None:
    company.configure([PAY], path="/?key=secret", headers={"X-Key": "secret"}, method="POST", request_body="secret")
    await company.after(1)
    (head,) = {head for _, head in company.requests}
    assert head.startswith("HEAD / HTTP/1.1")
    assert "secret" not in head


@pytest.mark.parametrize("names", [[], ["www.example.com"], [PAY]])
async def test_no_request_is_for_a_checked_name_or_for_that_of_another_team(company: Company, names: list[str]) -> None:
    company.configure(names, Team(name="shop", names=("gtm.example.com",)), Team(name="pay", names=(PAY,)))
    await company.after(1)
    assert company.requests == []


@pytest.mark.parametrize("cost", [CheckCost(1, 4000), CheckCost(3, 12_000), CheckCost(2, 60_000)])
@pytest.mark.parametrize("slowdown", [1, 4])
def test_a_server_with_a_thousand_names_gets_a_bounded_load(cost: CheckCost, slowdown: int) -> None:
    queue = NameQueue()
    queue.expect([NameCheck(name, "", Task("primary", "web", 443)) for name in numbered(1000)])
    count = 0
    for step in range(7200):
        if check := queue.take(step / 2, slowdown, lambda check: True):
            queue.charge(cost, slowdown)
            queue.confirm(check, step / 2 + 120)
            count += 1
    assert 0 < slowdown * count * cost.requests / 3600 < 0.7
    assert slowdown * count * cost.size * 8 / 3600 < 70_000
