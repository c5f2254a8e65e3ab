"""Every change is tried at the servers, and compared with what users get now. `tests/previews` has real machines."""

import asyncio
import time
from contextlib import asynccontextmanager
from dataclasses import replace
from unittest.mock import Mock

import pytest

from tests.support import given
from tests.support.changes import apply, plan, request
from tests.support.in_process_node import NodeHarness, NodeWithoutLoops
from tests.support.virtual_loop import VirtualLoop
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.control.change import Consent
from trunkline.control.operations import apply as applying
from trunkline.control.writes import plan as planning
from trunkline.control.writes import trial
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.pool import Override
from trunkline.documents.role import Role
from trunkline.errors import CannotProbe, Forbidden, HarmRefused
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.web.symptoms import Symptom
from trunkline.reasons.reason import Reason, several, text
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

FIRST, SECOND, NEW = "127.0.2.1", "127.0.2.2", "127.0.2.3"
WWW, PAY = "www.example.com", "pay.example.com"
VIEWER = replace(given.ANN, role=Role.VIEWER)
CERTIFICATES = {
    "private": Reason("browsers_refuse", cause=Reason("certificate_self_signed")),
    "expired": Reason("certificate_expired", date="2020-01-01"),
}


class Servers(dict):
    """What is not 200: by endpoint, host, path or port, or by an endpoint with one of these. A list is used up.
    A tuple has a response, and the seconds that it takes."""

    def __init__(self, responses):
        super().__init__(responses)
        self.asked = []

    async def check(self, monitor, endpoint, port, ip=""):
        self.asked.append((endpoint, monitor))
        parts = getattr(monitor, "path", ""), getattr(monitor, "host", ""), port
        keys = *((endpoint, part) for part in parts), *parts, endpoint
        response = next((self[key] for key in keys if key in self), 200)
        if isinstance(response, list):
            response = response.pop(0) if response else 200
        if isinstance(response, asyncio.Event):
            await response.wait()
            response = 200
        if isinstance(response, tuple):
            response, seconds = response
            await asyncio.sleep(min(seconds, monitor.timeout))
            if seconds > monitor.timeout:
                return Observation(False, Reason("no_answer", seconds=monitor.timeout))
        if response == "no route":
            raise CannotProbe(Reason("no_route", address=endpoint))
        if response == "off" or monitor.protocol == "tcp":
            return Observation(response != "off", text("refused" if response == "off" else "connected"))
        if response in CERTIFICATES and monitor.verify:
            return Observation(False, Reason("certificate_untrusted", error=Reason("certificate_self_signed")))
        if response in CERTIFICATES:
            return Observation(True, several([Reason("http_ok", status=200, milliseconds=1), CERTIFICATES[response]]))
        if response >= monitor.status_threshold and not monitor.status_codes:
            return Observation(False, Reason("http_status", status=response, threshold=monitor.status_threshold))
        return Observation(True, Reason("http_ok", status=response, milliseconds=len(self.asked)))


def web(**fields):
    usual = {"protocol": "https", "port": 443, "host": WWW, "interval": 1, "timeout": 1, "evaluation_count": 1}
    return given.monitor("web", **usual | fields)


def address(name, endpoint):
    return given.address(name, endpoint, monitors=["web"])


def pool(*addresses):
    return given.pool("Web", list(addresses), policy="sequence")


def domain(name):
    return given.domain(name, ["Web"], public_names=[name])


def guarded(documents, confirmed=""):
    return replace(applying.apply(documents), consent=Consent(digests=confirmed))


@pytest.fixture
def company(tmp_path, monkeypatch):
    """Users get `first`, and `second` is its standby. `servers.asked` has only the requests of trials."""
    monkeypatch.setattr(trial, "MAX_SECONDS", TIMEOUT)
    monkeypatch.setattr(trial, "URGENT_SECONDS", TIMEOUT)
    monkeypatch.setattr(trial, "SLOW_SECONDS", TIMEOUT)
    monkeypatch.setattr(trial, "RATE_LIMIT_PAUSE", 0)

    @asynccontextmanager
    async def running(responses, *further):
        harness = NodeHarness(tmp_path, node_type=NodeWithoutLoops)
        harness.prober.check = Servers(responses).check
        node = harness.node
        node.prober = servers = Servers(responses)
        await harness.put(web(), address("first", FIRST), address("second", SECOND), pool("first", "second"))
        await harness.put(given.zone("example.com"), domain(WWW), domain(PAY))
        if further:
            await harness.put(*further)
        async with harness.running():
            await harness.first_checks()
            await wait_until(
                lambda: (
                    not (node.monitoring.health.pending or node.monitoring.checks.changed)
                    and node.answers.publishing.idle.is_set()
                )
            )
            yield node, servers

    return running


def outcome(result):
    """The trial's warnings, and each effect with its number of names."""
    codes = {warning.reason.code for warning in result.warnings}
    words = sorted(code.removeprefix("trial_") for code in codes if code.startswith("trial_"))
    return " ".join(
        [*words, *(f"{group.effect}:{group.count}" for group in result.harm.groups)] if result.harm else words
    )


MOVED = [address("first", NEW)]
DRAINED = [Override(name="first", state="drain", reason="disks")]
SHOP = "shop.example.com"
WITH_IPV6 = [
    address("six", "::1"),
    given.pool("Six", ["six"], type="IPv6"),
    given.domain(PAY, ["Six"], type="AAAA", public_names=[PAY]),
]
"""Only one server has it. That is harm too, but must not hide what the trial finds."""
ALL_WITH_IPV6 = [
    address("six", "::1"),
    address("six-standby", "::2"),
    given.pool("Six", ["six", "six-standby"], type="IPv6", policy="sequence"),
    WITH_IPV6[-1],
]
CASES = {
    "a working machine": ({}, MOVED, ""),
    "a dead machine": ({NEW: "off"}, MOVED, "worse dead_server:2"),
    "one lost check": ({NEW: ["off"]}, MOVED, ""),
    "a new address in the pool": ({NEW: 502}, [address("new", NEW), pool("new")], "worse dead_server:2"),
    "no site": ({NEW: 404}, MOVED, "worse dead_server:2"),
    "no site, in place of a dead server": ({FIRST: "off", NEW: 404}, MOVED, "worse dead_server:2"),
    "dead, in place of a dead server": ({FIRST: "off", NEW: "off"}, MOVED, "worse"),
    "a standby gets no users": ({(NEW, PAY): 502}, [address("second", NEW)], "worse"),
    "a shared name fails": ({(NEW, PAY): 502}, MOVED, "worse dead_server:1"),
    "a shared name fails everywhere": ({PAY: 502}, MOVED, "failed"),
    "404 everywhere": ({"/": 404}, MOVED, ""),
    "an untrusted certificate": ({NEW: "private"}, MOVED, "worse dead_server:2"),
    "a private CA": ({"/": "private"}, MOVED, ""),
    "expired beside a private CA": ({"/": "private", (NEW, "/"): "expired"}, MOVED, "worse dead_server:2"),
    "no route": ({NEW: "no route"}, MOVED, "incomplete"),
    "a rate limit": ({NEW: 429}, [*MOVED, web(status_threshold=400)], "incomplete"),
    "a rate limit with 503": ({(NEW, PAY): [503, 503]}, MOVED, ""),
    "a mistyped path": ({"/helth": 404}, [web(path="/helth")], "worse no_server:2"),
    "a mistyped host": ({"wwww.example.com": "off"}, [web(host="wwww.example.com")], "worse no_server:2"),
    "a status that is asked for": ({"/office": 401}, [web(path="/office", status_codes=[401])], ""),
    "a page that one server lacks": ({(FIRST, "/health"): 502}, [web(path="/health")], "worse"),
    "a check that hides a failure": ({FIRST: 502}, [given.monitor("web", port=443)], "worse dead_server:2"),
    "a drain onto a failing name": ({(SECOND, PAY): 502}, DRAINED, "worse dead_server:1"),
    "a drain onto a 404": ({SECOND: 404}, DRAINED, "worse dead_server:2"),
    "a threshold notices a 404": ({FIRST: 404}, [web(status_threshold=400)], "noticed"),
    "a threshold fails an API": ({"/": 404}, [web(status_threshold=400)], "worse no_server:2"),
    "verification notices a certificate": ({FIRST: "expired"}, [web(verify=True)], "noticed"),
    "verification fails a private CA": ({"/": "private"}, [web(verify=True)], "worse no_server:2"),
    "a mistyped path with a query": ({"/helth?a": 404}, [web(path="/helth?a")], "worse no_server:2"),
    "a redirect to another host": ({NEW: 302}, MOVED, ""),
    "a redirect everywhere": ({"/": 302}, MOVED, ""),
    "IPv6 is added": ({}, ALL_WITH_IPV6, ""),
    "IPv6 lacks a site": ({("::1", PAY): 404}, WITH_IPV6, "proves_nothing worse dead_server:1"),
    "IPv6 is added to an API": ({PAY: 404}, ALL_WITH_IPV6, "proves_nothing"),
    "a new name": ({}, [domain(SHOP)], ""),
    "a new name fails": ({SHOP: 502}, [domain(SHOP)], "failed"),
    "a new name is missing at a standby": ({(SECOND, SHOP): 404}, [domain(SHOP)], "failed"),
    "a new name has no valid certificate": ({SHOP: "expired"}, [domain(SHOP)], "failed"),
    "a new API": ({SHOP: 404}, [domain(SHOP)], "proves_nothing"),
    "a further public name": ({SHOP: 502}, [given.domain(PAY, ["Web"], public_names=[PAY, SHOP])], "failed"),
    "an unused address": ({NEW: "off"}, [address("new", NEW)], "failed"),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize(("responses", "change", "expected"), CASES.values(), ids=CASES)
async def test_a_plan_and_both_kinds_of_write_agree(company, responses, change, expected):
    async with company(responses) as (node, _):
        planned = await plan(node, change)
        assert outcome(planned) == expected
        if planned.harm:
            with pytest.raises(HarmRefused, match=r" at (127\.0\.2\.|::1)"):
                await request(node, guarded(change))
            written = await apply(node, change)
            assert written.harm.digest == planned.harm.digest
        else:
            written = await request(node, guarded(change))
        assert outcome(written) == expected


def checked_by(name, endpoint, /, **reference):
    return given.address(name, endpoint, monitors=[{"monitor": "web", **reference}])


OWN_HOSTS = [
    *(web(host=f"{name}.example.net").model_copy(update={"name": name}) for name in ("a", "b")),
    *(checked_by("first", FIRST, monitor="a"), checked_by("second", SECOND, monitor="b")),
    *(given.domain(name, ["Web"]) for name in (WWW, PAY)),
]
WITH_KEY = {"headers": {"X-Api-Key": "secret"}}
STEERED_API = [address("new", NEW), given.pool("API", ["new"]), given.domain("api.example.com", ["API"])]
PLAIN_SHOP = [given.zone("example.com", given.records("shop", "A", NEW))]
OTHER_SETUPS = {
    "an untried check may end a failover": (
        {FIRST: "off", NEW: 404},
        [web(**WITH_KEY)],
        MOVED,
        "incomplete worse dead_server:2",
    ),
    "a record gets existing pools": ({(FIRST, SHOP): 502}, PLAIN_SHOP, [domain(SHOP)], "worse dead_server:1"),
    "a record, without public names": (
        {(FIRST, SHOP): 404},
        PLAIN_SHOP,
        [given.domain(SHOP, ["Web"])],
        "worse dead_server:1",
    ),
    "the record had no page either": ({SHOP: 502}, PLAIN_SHOP, [domain(SHOP)], "failed"),
    "IPv6 beside a record": (
        {("::1", SHOP): 404},
        PLAIN_SHOP,
        [*WITH_IPV6[:2], given.domain(SHOP, ["Six"], type="AAAA")],
        "worse dead_server:1",
    ),
    "a known address becomes a standby": ({(NEW, PAY): 502}, [address("new", NEW)], [pool("first", "new")], "worse"),
    "a monitor has a header": (
        {"/helth": 404},
        [web(**WITH_KEY)],
        [web(path="/helth", **WITH_KEY)],
        "worse no_server:2",
    ),
    "a port is repaired": ({444: "off"}, [checked_by("first", FIRST, port=444)], [address("first", FIRST)], ""),
    "a port is repaired, with a faulty machine": (
        {444: "off", NEW: "expired"},
        [web(port=444)],
        [web(), *MOVED],
        "worse dead_server:2",
    ),
    "the port is wrong everywhere": ({444: "off"}, [web(port=444)], MOVED, "failed incomplete"),
    "users had no page before": ({(FIRST, PAY): "expired", (SECOND, PAY): 502}, [], DRAINED, ""),
    "only /health works": ({(SECOND, "/"): 502}, [web(path="/health")], DRAINED, "worse dead_server:2"),
    "checks go elsewhere": (
        {NEW: "off"},
        [checked_by("first", FIRST, endpoint=FIRST)],
        [checked_by("first", NEW, endpoint=FIRST)],
        "worse dead_server:2",
    ),
    "each server has its own host": ({(SECOND, "a.example.net"): 404}, OWN_HOSTS, DRAINED, ""),
    "one server is not tried": ({(SECOND, 8443): "off"}, [], [web(port=8443, **WITH_KEY)], "incomplete worse"),
    "a record keeps its machine": (
        {NEW: 502},
        [given.zone("example.com", given.records("api", "A", NEW))],
        STEERED_API,
        "failed",
    ),
    "a record gets a dead machine": (
        {NEW: "off"},
        [given.zone("example.com", given.records("api", "A", FIRST))],
        STEERED_API,
        "worse dead_server:1",
    ),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize(("responses", "setup", "change", "expected"), OTHER_SETUPS.values(), ids=OTHER_SETUPS)
async def test_the_comparison_suits_the_setup(company, responses, setup, change, expected):
    async with company(responses, *setup) as (node, _):
        assert outcome(await plan(node, change)) == expected


async def test_a_write_that_passes_a_trial_does_not_let_a_faulty_server_in(company):
    response = asyncio.Event()
    async with company({(NEW, "/"): response, NEW: 404}) as (node, servers):
        waiting = asyncio.create_task(request(node, guarded(MOVED)))
        await wait_until(lambda: servers.asked)
        await apply(node, [web(path="/health")])
        response.set()
        with pytest.raises(HarmRefused):
            await waiting


@pytest.mark.parametrize(
    ("change", "waits"),
    [
        ([address("new", NEW)], False),
        ([address("new", NEW), given.pool("New", ["new"]), given.domain("new.example.com", ["New"])], False),
        ([address("new", NEW), pool("first", "second", "new")], True),
        ([address("new", NEW), pool("new", "first")], True),
    ],
    ids=["an unused address", "a new name", "a standby", "a server that gets users"],
)
async def test_only_a_write_that_may_be_harm_waits_for_its_trial(company, change, waits):
    response = asyncio.Event()
    async with company({NEW: response}) as (node, servers):
        writing = asyncio.create_task(request(node, guarded(change)))
        await wait_until(lambda: servers.asked)
        assert ("new" not in node.stored.addresses) == waits
        response.set()
        assert (await writing).harm is None


async def test_what_is_known_of_a_name_is_read_once_for_all_its_servers(company, monkeypatch):
    others = [address(f"other{number}", f"127.0.3.{number}") for number in range(1, 6)]
    spread = given.pool("Web", ["first", *(other.name for other in others)])
    async with company({PAY: 404}, *others) as (node, servers):
        watch = node.watches.shared_names
        is_fault = Mock(wraps=watch.is_fault)
        monkeypatch.setattr(watch, "is_fault", is_fault)
        assert (await plan(node, [spread])).harm is None
        assert {other.endpoint for other in others} <= {ip for ip, monitor in servers.asked if monitor.host == PAY}
        is_fault.assert_called_once_with(PAY, Symptom.CLIENT_ERROR)


async def test_a_drain_is_tried_as_if_its_names_might_have_new_endpoints(company, monkeypatch):
    async with company({SECOND: 404}) as (node, servers):
        planned = await plan(node, DRAINED)
        asked = set(servers.asked)
        servers.asked.clear()
        monkeypatch.setattr("trunkline.impact.trial.comparison.is_edit", lambda transition: True)
        assert (await plan(node, DRAINED)).harm.digest == planned.harm.digest
        assert set(servers.asked) == asked


async def test_a_confirmed_harm_is_written_after_one_trial(company):
    async with company({NEW: 404}) as (node, servers):
        harm = (await plan(node, MOVED)).harm
        servers.asked.clear()
        assert (await request(node, guarded(MOVED, harm.digest))).documents
        assert len(servers.asked) == 1


async def test_viewers_and_plans_without_a_trial_connect_nowhere(company):
    async with company({NEW: "off"}) as (node, servers):
        planned = await planning.plan(node, applying.apply(MOVED), VIEWER)
        assert outcome(planned) == "incomplete"
        assert "1 check and 2 names at 127.0.2.3: a viewer's plan" in str(planned.warnings[0])
        with pytest.raises(Forbidden):
            await request(node, guarded(MOVED), by=VIEWER)
        assert outcome(await planning.plan(node, applying.apply(MOVED), given.ANN, is_tried=False)) == ""
        assert servers.asked == []


@pytest.mark.parametrize(("response", "expected"), [(200, "incomplete"), ("off", "worse dead_server:2")])
async def test_no_request_has_credentials(company, response, expected):
    async with company({NEW: response}, web(headers={"X-Api-Key": "secret"})) as (node, servers):
        assert outcome(await plan(node, MOVED)) == expected
        assert not any(getattr(monitor, "headers", None) for _, monitor in servers.asked)


async def test_a_trial_holds_up_neither_a_drain_nor_a_plain_write(company):
    response = asyncio.Event()
    async with company({NEW: response}) as (node, servers):
        waiting = asyncio.create_task(request(node, guarded(MOVED)))
        await wait_until(lambda: servers.asked)
        drained = await apply(node, [Override(name="second", state="drain", reason="disks")])
        assert drained.undoable
        plain = asyncio.create_task(apply(node, [address("new", NEW)]))
        await wait_until(lambda: "new" in node.answering.addresses)
        assert node.stored.addresses["first"].endpoint == FIRST
        response.set()
        assert [outcome(await write) for write in (waiting, plain)] == ["", ""]


def redis(**fields):
    return given.monitor("web", **{"protocol": "tcp", "port": 6379, "send": "PING", "expect": "+PONG"} | fields)


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("running", "changed", "is_sent"),
    [
        (redis(), redis(expect="PONG"), True),
        (redis(), redis(send="FLUSHALL"), False),
        (redis(), redis(quit="SHUTDOWN"), False),
        (redis(), redis(port=25), False),
        (redis(tls=True), redis(), False),
        (web(), web(**WITH_KEY), True),
        (web(**WITH_KEY), web(port=8443, **WITH_KEY), True),
        (web(**WITH_KEY), web(protocol="http", **WITH_KEY), False),
        (web(), web(header_env={"X-Key": "TRUNKLINE_HEADER_KEY"}), False),
        (web(method="POST"), web(method="POST", path="/restart"), False),
    ],
)
async def test_a_known_endpoint_gets_the_whole_check_if_that_is_safe(company, running, changed, is_sent):
    async with company({}, running) as (node, servers):
        assert outcome(await plan(node, [changed])) == ("" if is_sent else "incomplete")
        assert ((FIRST, changed) in servers.asked) == is_sent


@pytest.mark.slow_cases
@pytest.mark.parametrize("threshold", [400, 500])
@pytest.mark.parametrize("response", [403, "off"])
async def test_a_firewall_that_refuses_only_the_node_stops_no_drain(company, response, threshold):
    agents = [Location(name=name) for name in "ab"]
    async with company({SECOND: response}, web(status_threshold=threshold), *agents) as (node, _):
        now = time.time()
        passed = Reason("http_ok", status=200, milliseconds=1)
        task = Task("second", "web", 443)
        reports = [Report(task, place, TaskState.OK, passed, now, now + 600, checked=now) for place in "ab"]
        node.monitoring.checks.take(reports)
        await wait_until(lambda: node.published.current.addresses["second"].is_available_everywhere)
        assert outcome(await request(node, guarded(DRAINED))) == "incomplete"


def use_real_limits(monkeypatch):
    """Trials then run on a simulated clock. The list gets the seconds of each."""
    monkeypatch.undo()
    durations = []
    run = trial.Trial.run

    def simulate(*arguments):
        with asyncio.Runner(loop_factory=VirtualLoop) as runner:
            findings = runner.run(run(*arguments))
            durations.append(runner.get_loop().time())
        return findings

    monkeypatch.setattr(trial.Trial, "run", lambda *arguments: asyncio.to_thread(simulate, *arguments))
    return durations


SILENT = 200, 3600
MOVE = applying.apply(MOVED)
DRAIN = applying.apply(DRAINED)
UNDRAIN = applying.delete(Override.kind, "first")
OWN_DRAIN = [DRAINED[0].model_copy(update={"by": given.ANN.name})]
MANY_NAMES = [domain(f"n{number}.example.com") for number in range(20)]
LONG_TIMEOUT = [web(timeout=60, interval=60)]
SLOW_SERVERS = {
    "a slow 502": ({(NEW, PAY): (502, 2)}, [], MOVE, "worse dead_server:1", 3),
    "a slow 503": ({(NEW, PAY): (503, 7)}, [], MOVE, "worse dead_server:1", 16),
    "a page hangs": ({(NEW, PAY): SILENT}, [], MOVE, "worse dead_server:1", 11),
    "a slow page": ({(NEW, PAY): (200, 9)}, [], MOVE, "", 9),
    "a slow present server": ({(NEW, PAY): (502, 8), PAY: (200, 9)}, [], MOVE, "worse dead_server:1", 10),
    "a silent address": ({NEW: SILENT}, LONG_TIMEOUT, MOVE, "worse dead_server:2", 61),
    "pages after a slow check": ({NEW: (200, 8), (NEW, PAY): 502}, LONG_TIMEOUT, MOVE, "worse dead_server:1", 16),
    "nothing is begun late": ({NEW: (200, 4)}, [*LONG_TIMEOUT, *MANY_NAMES], MOVE, "incomplete", 12),
    "an undrain": ({(FIRST, PAY): SILENT}, OWN_DRAIN, UNDRAIN, "worse dead_server:1", 11),
    "a drain counts one 502": ({(SECOND, PAY): (502, 1.8), PAY: (200, 1)}, [], DRAIN, "worse dead_server:1", 2),
    "a drain awaits no timeout": ({(SECOND, PAY): SILENT}, [], DRAIN, "incomplete", 2),
}


@pytest.mark.slow_cases
@pytest.mark.parametrize(("slow", "setup", "change", "expected", "seconds"), SLOW_SERVERS.values(), ids=SLOW_SERVERS)
async def test_the_real_limits_let_a_trial_hear_slow_servers(
    company, monkeypatch, slow, setup, change, expected, seconds
):
    async with company({}, *setup) as (node, servers):
        durations = use_real_limits(monkeypatch)
        servers.update(slow)
        assert outcome(await planning.plan(node, change, given.ANN)) == expected
        if "worse" in expected:
            with pytest.raises(HarmRefused):
                await request(node, replace(change, consent=Consent()))
        assert max(durations) <= seconds


async def test_a_plain_write_awaits_no_timeout(company, monkeypatch):
    async with company({}) as (node, servers):
        durations = use_real_limits(monkeypatch)
        servers[NEW, PAY] = SILENT
        assert outcome(await apply(node, MOVED)) == "incomplete"
        assert durations == [6]


@pytest.mark.slow
async def test_a_large_change_tries_first_what_gets_users_and_counts_the_rest(company):
    unused = [address(f"a{number}", f"127.3.{number // 250}.{number % 250}") for number in range(10_000)]
    async with company({NEW: 404}) as (node, servers):
        planned = await plan(node, [*unused, *MOVED])
        assert outcome(planned) == "incomplete worse dead_server:2"
        assert len(servers.asked) == trial.MAX_REQUESTS
        assert f"{10_001 - trial.MAX_REQUESTS} checks" in str(planned.warnings[1]).replace(",", "")


async def test_the_names_beyond_the_bound_are_counted(company):
    async with company({}, *(domain(f"n{number}.example.com") for number in range(trial.MAX_REQUESTS + 6))) as (
        node,
        _,
    ):
        warning = str((await plan(node, MOVED)).warnings[0])
        assert "could not try 9 names at 127.0.2.3" in warning
        assert warning.endswith(f"n98.example.com, n99.example.com, {PAY}, {WWW} at {NEW}")


async def test_the_warning_says_which_name_was_left_out_at_which_endpoint(company):
    other = "127.0.2.4"
    async with company({(NEW, PAY): 429, (other, WWW): "no route"}) as (node, _):
        warning = str((await plan(node, [*MOVED, address("second", other)])).warnings[0])
        assert f"Not tried: monitor web at {other}; {PAY} at {NEW}" in warning


@pytest.mark.parametrize(("status", "is_harm"), [(502, True), (200, False)])
async def test_a_server_that_returns_is_tried_for_the_names_that_have_left_it(company, status, is_harm):
    disabled = given.address("first", FIRST, monitors=["web"], enabled=False)
    moving = given.domain(PAY, ["Web"], public_names=[PAY], fail_over_alone=True)
    async with company({(FIRST, PAY): status}, disabled, moving, given.left_addresses(FIRST, f"{PAY}/A")) as (node, _):
        assert bool((await plan(node, [address("first", FIRST)])).harm) == is_harm


async def test_a_write_is_foreseen_and_compared_once_although_its_trial_interrupts_it(company, monkeypatch):
    calls = []

    def count(owner, name):
        original = getattr(owner, name)
        monkeypatch.setattr(owner, name, lambda *arguments: calls.append(name) or original(*arguments))

    async with company({}) as (node, servers):
        count(planning, "forecast")
        count(trial.Comparison, "_derive_pages")
        await request(node, guarded([given.override("first", "drain")]))
        assert servers.asked
        assert calls == ["forecast", "_derive_pages"]
