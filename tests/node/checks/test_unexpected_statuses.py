"""A check that passes with an unexpected status or an expiring certificate is a warning, and changes no verdict."""

from pathlib import Path
from typing import Any

import pytest

from tests.checks.web_servers import responding, serve
from tests.node.checks.page_loops import CheckReading
from tests.support import given
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.requests import HttpReply, SeenCertificate
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.node.loops.loop import Now
from trunkline.node.pages.record import PageRecord
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

NOW = 1000.0
LIFETIME = 30
LOCATIONS = ["beijing", "here"]


class Watch:
    """The loop, with addresses that two locations check with one monitor."""

    def __init__(self, *names: str, enabled: bool = True, **fields: Any) -> None:
        self.monitor = given.monitor("web", **{"protocol": "http", "port": 80, "places": LOCATIONS} | fields)
        self.names = names or ("left",)
        self.config = given.config(self.monitor, given.addresses(*self.names, monitors=["web"], enabled=enabled))
        self.health = HealthState()
        self.health.expect(expected_of(self.config, "here"), NOW)
        self.changes = []
        record = PageRecord("here", lambda: given.state(self.config), Path("absent"), lambda: False)
        self.loop = CheckReading(self.health, record, self.changes.append)

    def respond(self, status: int, location: str = "here") -> None:
        head = f"HTTP/1.1 {status} Text\r\n\r\n".encode()
        result = self.monitor.request(0).judge(HttpReply(status, 0.003, head=head, certificate=SeenCertificate(100)))
        self.report(result.reason, TaskState.OK if result.ok else TaskState.ALERT, location)

    def report(self, reason: Reason, state: TaskState = TaskState.OK, location: str = "here") -> None:
        reports = [Report(Task(name, "web", 80), location, state, reason, NOW, NOW + LIFETIME) for name in self.names]
        self.health.add_reports(reports, NOW)

    async def warning(self, now: float = NOW) -> str:
        outcome = await self.loop.step(Now(now, now))
        return "".join(str(finding.reason) for finding in outcome.findings if finding.type.code == "unexpected_status")


@pytest.mark.parametrize(
    ("fields", "status", "is_warned"),
    [
        ({}, 200, False),
        ({}, 299, False),
        ({}, 301, True),
        ({"status_codes": ["200-399"]}, 301, False),
        ({}, 400, True),
        ({}, 499, True),
        ({}, 500, False),
        ({"host": "www.example.com", "path": "/health"}, 404, True),
        ({"protocol": "https", "certificate_days": 14}, 403, True),
        ({"status_threshold": 400}, 404, False),
        ({"status_codes": ["200-399", 404]}, 404, False),
        ({"status_codes": ["4xx"]}, 401, False),
        ({"pattern": "^HTTP/1.1 (200|401) "}, 401, False),
        ({"pattern": "^HTTP"}, 401, True),
        ({"enabled": False}, 404, False),
    ],
)
async def test_only_a_redirect_or_client_error_that_passes_unasked_is_a_warning(
    fields: dict[str, Any], status: int, is_warned: bool
) -> None:
    watch = Watch(**fields)
    watch.respond(status)
    assert bool(await watch.warning()) == is_warned


async def test_the_warning_has_the_cause_and_the_remedy() -> None:
    watch = Watch(*"abcdefg")
    watch.respond(404)
    watch.respond(404, "beijing")
    assert await watch.warning() == (
        "monitor web passes on a, b, c, d, e and 2 more only with HTTP 404, so a failure of the web site may go "
        "unnoticed (set the monitor's host to the name that users type and its path to a page that works, "
        "or list 404 in its status_codes if that is expected)"
    )
    assert {verdict.state for verdict in watch.health.verdicts.values()} == {TaskState.OK}


@pytest.mark.parametrize(
    ("follows", "remedy"), [(False, "web follow_redirects=true"), (True, "set the monitor's host")]
)
async def test_the_remedy_for_a_redirect_is_to_follow_it_or_to_ask_for_its_host(follows: bool, remedy: str) -> None:
    watch = Watch(follow_redirects=follows, same_host_only=True)
    watch.respond(301)
    assert remedy in await watch.warning()


@pytest.mark.parametrize(
    ("target", "leaves_host"),
    [("https://login.example.net/?key=1", True), ("https://WWW.example.com/", False), ("/a", False), ("//[", False)],
)
async def test_following_is_not_advised_for_a_redirect_to_another_host(target: str, leaves_host: bool) -> None:
    watch = Watch(host="www.example.com")
    async with serve(responding("302 Found", b"", f"Location: {target}")) as port:
        seen = await NetworkProber().check(watch.monitor, "127.0.0.1", port)
    watch.report(seen.reason)
    warning = await watch.warning()
    assert seen.detail.endswith("a redirect to login.example.net") == leaves_host
    assert ("does not reach the application" in warning) == leaves_host
    assert ("follow_redirects" in warning) != leaves_host


def certificate_watch(watch: Watch, folder: Path) -> CheckReading:
    published = given.state(watch.config)
    return CheckReading(watch.health, PageRecord("here", lambda: published, folder / "saved", lambda: True))


async def test_a_certificate_is_one_problem_before_its_expiry_and_another_after_it(tmp_path: Path) -> None:
    watch = Watch("left", "right", protocol="https", certificate_days=14)
    loop = certificate_watch(watch, tmp_path)

    async def problems(days_left: int, status: int = 200) -> dict[str, str]:
        reply = HttpReply(status, 0.003, certificate=SeenCertificate(days_left * DAY, date="2030-01-31"))
        watch.report(watch.monitor.request(0).judge(reply).reason if status else Reason("refused"))
        outcome = await loop.step(Now(NOW, NOW))
        return {finding.type.code: finding.reason.parts[0] for finding in outcome.findings}

    assert await problems(14) == {}
    soon = {"server_certificate_expires": "left, right: the certificate expires in 13 days (2030-01-31)"}
    assert await problems(13) == soon
    assert await problems(13, status=0) == soon
    assert await problems(0) == {"server_certificate_expired": "left, right: the certificate has expired (2030-01-31)"}
    assert await problems(90) == {}


OTHER_NAME = Reason("certificate_of_other_name", name="www.example.com")
SELF_SIGNED = Reason("certificate_self_signed")


@pytest.mark.parametrize(
    ("protocol", "left", "right", "servers"),
    [
        ("https", OTHER_NAME, OTHER_NAME, {"left", "right"}),
        ("https", None, SELF_SIGNED, {"right"}),
        ("https", SELF_SIGNED, SELF_SIGNED, set()),
        ("http", None, SELF_SIGNED, {"right"}),
        ("http", SELF_SIGNED, SELF_SIGNED, set()),
    ],
)
async def test_a_wrong_name_is_a_problem_and_so_is_an_untrusted_chain_beside_a_trusted_one(
    protocol: str, left: Reason | None, right: Reason | None, servers: set[str], tmp_path: Path
) -> None:
    watch = Watch("left", "right", protocol=protocol, host="www.example.com", follow_redirects=True)
    for name, refusal in {"left": left, "right": right}.items():
        watch.names = (name,)
        watch.report(
            watch.monitor.request(0)
            .judge(HttpReply(200, 0.003, certificate=SeenCertificate(DAY, refusal=refusal)))
            .reason
        )
    outcome = await certificate_watch(watch, tmp_path).step(Now(NOW, NOW))
    problems = {finding.type.code: finding.subjects for finding in outcome.findings}
    assert problems == ({"server_certificate_refused": servers} if servers else {})


async def test_each_location_has_its_own_trust_and_a_lost_one_keeps_no_repaired_fault(tmp_path: Path) -> None:
    watch = Watch(protocol="https", host="www.example.com")
    loop = certificate_watch(watch, tmp_path)

    async def is_refused_after(location: str, refusal: Reason | None, state: TaskState = TaskState.OK) -> bool:
        passed = (
            watch.monitor.request(0)
            .judge(HttpReply(200, 0.003, certificate=SeenCertificate(DAY, refusal=refusal)))
            .reason
        )
        watch.report(passed if state is TaskState.OK else Reason("refused"), state, location)
        return bool((await loop.step(Now(NOW, NOW))).findings)

    assert not await is_refused_after("beijing", None)
    assert not await is_refused_after("here", SELF_SIGNED)
    assert await is_refused_after("beijing", SELF_SIGNED)
    assert await is_refused_after("beijing", None, TaskState.ALERT)
    assert not await is_refused_after("here", None)


async def test_an_untrusted_standby_stays_a_problem_while_it_has_the_users(tmp_path: Path) -> None:
    watch = Watch("primary", "standby", protocol="https", host="www.example.com")
    loop = certificate_watch(watch, tmp_path)

    async def refused_after(name: str, refusal: Reason | None, state: TaskState = TaskState.OK) -> list[object]:
        watch.names = (name,)
        passed = (
            watch.monitor.request(0)
            .judge(HttpReply(200, 0.003, certificate=SeenCertificate(DAY, refusal=refusal)))
            .reason
        )
        watch.report(passed if state is TaskState.OK else Reason("refused"), state)
        return [finding.subjects for finding in (await loop.step(Now(NOW, NOW))).findings]

    assert await refused_after("primary", None) == []
    assert await refused_after("standby", SELF_SIGNED) == [{"standby"}]
    assert await refused_after("primary", None, TaskState.ALERT) == [{"standby"}]
    assert await refused_after("primary", SELF_SIGNED) == [{"primary", "standby"}]


async def test_the_location_is_named_if_others_get_another_status() -> None:
    watch = Watch()
    watch.respond(200)
    watch.respond(403, "beijing")
    assert "only with HTTP 403 (from beijing)," in await watch.warning()


async def test_an_agent_that_reports_only_sentences_is_understood() -> None:
    watch = Watch()
    watch.report(text("HTTP 404 in 3.1 ms"), location="beijing")
    assert "HTTP 404" in await watch.warning()
    assert "when last seen up" in await watch.warning(NOW + LIFETIME)


async def test_the_warning_outlasts_one_failed_check_and_ends_with_another_status() -> None:
    watch = Watch()
    watch.respond(404)
    warning = await watch.warning()
    watch.respond(404)
    assert (await watch.warning(), watch.changes) == (warning, [{("address", "left")}])
    watch.report(Reason("http_status", status=502, threshold=500))
    assert await watch.warning() == warning
    watch.respond(200)
    assert (await watch.warning(), watch.changes) == ("", 2 * [{("address", "left")}])


async def test_listing_the_status_ends_the_warning_before_the_next_check() -> None:
    watch = Watch()
    watch.respond(404)
    assert await watch.warning()
    watch.config = Watch(status_codes=[404]).config
    assert await watch.warning() == ""


@pytest.mark.parametrize(
    ("age", "cache_control", "is_warned"),
    [
        ("3800", "max-age=60", True),
        ("3800", 'public, MAX-AGE="60"', True),
        ("30", "max-age=60", False),
        ("65", "max-age=60", False),
        ("3800", "max-age=60, s-maxage=7200", False),
        ("3800", "max-age=60, stale-while-revalidate=7200", False),
        ("3800", "max-age=60, stale-if-error=7200", True),
        ("3800", "public", False),
        ("9" * 5000, "max-age=60", False),
        ("old", "max-age=60", False),
    ],
    ids=lambda value: str(value)[:20],
)
async def test_a_copy_that_has_long_expired_in_a_cache_is_a_warning(
    age: str, cache_control: str, is_warned: bool
) -> None:
    watch = Watch()
    result = watch.monitor.request(0).judge(HttpReply(200, 0.003, {"age": age, "cache-control": cache_control}))
    watch.report(result.reason)
    warning = (
        "monitor web passes on left only with an expired copy from a cache, so a failure of the web site may go "
        "unnoticed (check the server behind the cache, and set the monitor's path to a page that is not cached)"
    )
    assert (result.ok, await watch.warning()) == (True, warning if is_warned else "")
