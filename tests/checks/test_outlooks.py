"""What failed checks say about the page of users, from the server to the report."""

import asyncio
import socket
from datetime import UTC, datetime

import pytest

from tests.checks.web_servers import responding, serve
from tests.support import given
from trunkline.checks.agent_protocol import CheckReport, previous_tallies
from trunkline.checks.check_state import CheckState
from trunkline.checks.prober import NetworkProber, Outcome
from trunkline.checks.workers.channel import packed, unpacked
from trunkline.health.observation import Observation, Task
from trunkline.health.outlook import Outlook
from trunkline.health.tally import Rules
from trunkline.reasons.reason import Reason

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

HOST = "www.example.com"
HEAD = b"HTTP/1.1 200 OK\r\nContent-Length: 9\r\n\r\n"
WORKS, LATE, ERROR, SILENT = Outlook


def stalling(sent=b""):
    async def answer(request, writer):
        writer.write(sent)
        await asyncio.Event().wait()

    return answer


async def check(port, protocol="https", **fields):
    """The failure, as a worker passes it on."""
    monitor = given.monitor(protocol=protocol, host=HOST, status_threshold=400, **fields)
    seen = await NetworkProber().check(monitor, "127.0.0.1", port)
    assert not seen.ok
    return unpacked(packed(Outcome(seen))).observation


@pytest.mark.parametrize("verify", [False, True])
@pytest.mark.parametrize(("status", "outlook"), [(401, WORKS), (403, WORKS), (429, WORKS), (404, ERROR), (502, ERROR)])
async def test_a_status_decides_also_behind_an_unknown_ca(certified, verify, status, outlook):
    async with serve(responding(f"{status} No"), tls=certified(HOST)) as port:
        seen = await check(port, verify=verify)
    assert seen.outlook is outlook
    assert f"HTTP {status}" in seen.detail


@pytest.mark.parametrize("status", ["200 OK", "403 Forbidden"])
@pytest.mark.parametrize(
    ("name", "validity", "outlook"),
    [(HOST, {}, WORKS), ("other.example", {}, ERROR), (HOST, {"not_after": datetime(2020, 1, 1, tzinfo=UTC)}, ERROR)],
)
async def test_a_page_probably_works_only_if_the_ca_is_the_only_flaw(certified, status, name, validity, outlook):
    async with serve(responding(status), tls=certified(name, **validity)) as port:
        assert (await check(port, verify=True)).outlook is outlook


@pytest.mark.parametrize("fields", [{"headers": {"Cookie": "1"}}, {"path": "/?key=1"}, {"method": "POST"}])
async def test_an_unverified_server_gets_no_secret_and_no_write(certified, fields):
    requests = []

    async def answer(request, writer):
        requests.append(request)

    async with serve(answer, tls=certified(HOST)) as port:
        assert (await check(port, verify=True, **fields)).outlook is ERROR
    assert not requests


@pytest.mark.parametrize(
    ("sent", "outlook"),
    [
        (HEAD + b"half", ERROR),
        (b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nno size\r\n", ERROR),
        (b"HTTP/1.1 301 Moved\r\nLocation: https:///x\r\n\r\n", ERROR),
        (b"HTTP/1.", SILENT),
        (b"", SILENT),
    ],
)
async def test_a_server_that_has_sent_a_status_is_not_silent(sent, outlook):
    async def answer(request, writer):
        writer.write(sent)

    async with serve(answer) as port:
        assert (await check(port, "http", follow_redirects=True)).outlook is outlook


@pytest.mark.slow
async def test_a_server_is_late_only_after_a_handshake_or_a_status(certified):
    async with serve(stalling(), tls=certified(HOST)) as slow, serve(stalling(HEAD)) as begun:
        with socket.create_server(("127.0.0.1", 0)) as listener:
            frozen = listener.getsockname()[1]
            results = await asyncio.gather(
                check(slow, timeout=2),
                check(slow, timeout=2, verify=True),
                check(begun, "http", timeout=2),
                check(frozen, timeout=2),
                check(frozen, "http", timeout=2),
            )
    assert [seen.outlook for seen in results] == [LATE, LATE, LATE, SILENT, SILENT]


@pytest.mark.parametrize(
    ("checks", "reported"),
    [
        ("+lll", "---l"),
        ("+sls", "---l"),
        ("lllsslsss", "--lllllls"),
        ("ssslelel", "--ssseee"),
        ("eeewwewww", "--eeeeeew"),
        ("wwwesle", "--wwwll"),
        ("eee?e???", "--eeeeew"),
        ("ee+lll+s++", "-----llll-"),
    ],
)
def test_a_new_outlook_needs_evaluation_count_results(checks, reported):
    """A check passes (+), is turned away (?), or has the outlook with that letter."""
    outlooks = dict(zip("wles", Outlook, strict=True))
    state = CheckState(Task("a", "web", 80), "192.0.2.1")
    rules = Rules(evaluation_count=3, recovery_count=2)
    for now, (letter, expected) in enumerate(zip(checks, reported, strict=True), 1):
        if letter == "?":
            state.note_unable(Reason("cannot_check", cause=Reason("http_rate_limited")), rules)
        else:
            state.count(Observation(letter == "+", Reason("refused"), seen_outlook=outlooks.get(letter)), rules, now)
        sent = CheckReport.of(state.report("here", given.monitor(), now, late=0), state.endpoint, now).model_dump()
        assert CheckReport.model_validate(sent).report("here", now, 60).outlook is outlooks.get(expected), now
        (after_restart,) = previous_tallies({"reports": [sent]}, now).values()
        assert after_restart.outlook is outlooks.get(expected)


@pytest.mark.parametrize(
    ("history", "outlook"),
    [
        ([426], WORKS),
        ([404, 502, 404], WORKS),
        ([400, 502], ERROR),
        ([200, 404], ERROR),
        ([200, 502, 404], ERROR),
        ([200, {"interval": 5}, 404], ERROR),
        ([200, {"path": "/socket"}, 426], WORKS),
    ],
)
async def test_a_4xx_probably_works_if_the_check_has_never_passed(history, outlook):
    """A step is the status of a response, or a change of the monitor."""
    fields = {"protocol": "http", "host": HOST, "status_threshold": 400}
    monitor = given.monitor(**fields)
    state = CheckState(Task("a", "web", 80), "127.0.0.1")
    for now, step in enumerate(history, 1):
        if isinstance(step, dict):
            state.note_new_monitor(monitor, given.monitor(**fields, **step))
            continue
        async with serve(responding(f"{step} Status")) as port:
            seen = await NetworkProber().check(monitor, "127.0.0.1", port)
        state.count(unpacked(packed(Outcome(seen))).observation, Rules(evaluation_count=1), now)
    assert state.tally.outlook is outlook
