"""What a trial reads from real responses: certificates behind any protocol, redirects and empty pages."""

import asyncio
import ssl
from contextlib import AsyncExitStack, suppress
from functools import partial

import pytest
import trustme

from tests.support import given
from tests.support.changes import apply, plan
from tests.support.in_process_node import NodeHarness, NodeWithoutLoops
from tests.support.ports import free_port
from tests.support.waiting import wait_until
from trunkline.checks.prober import NetworkProber
from trunkline.health.observation import Observation
from trunkline.health.web.response import Grade, Response
from trunkline.impact.trial.findings import _Fault, _remedy_for
from trunkline.node.loops.loop import Now
from trunkline.reasons.reason import Reason

pytestmark = [pytest.mark.anyio, pytest.mark.slow_cases]

PRESENT, NEW = "127.0.2.1", "127.0.2.2"
WWW = "www.example.com"
PAGE = "200 OK\r\nContent-Length: 4\r\n\r\npage"
EMPTY = "200 OK\r\nContent-Length: 0\r\n\r\n"
REDIRECT = "302 Found\r\nLocation: {}\r\nContent-Length: 5\r\n\r\nmoved"
ELSEWHERE = REDIRECT.format("http://127.0.2.9/")
ALERT = bytes.fromhex("15 0303 0002 02 50")
"""The TLS alert internal_error, which Caddy sends if it has no certificate."""

HTTP = {"protocol": "http", "host": WWW, "follow_redirects": True, "same_host_only": True}
HTTPS = HTTP | {"protocol": "https"}
TLS = {"protocol": "tcp", "tls": True, "tls_name": WWW}


async def respond(response, reader, writer):
    with suppress(OSError):
        await reader.read(4096)
        writer.write(response if response is ALERT else f"HTTP/1.1 {response}".encode())
    writer.close()


def context_for(name):
    """With a private CA; None without a name."""
    if not name:
        return None
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    trustme.CA().issue_cert(name).configure_cert(context)
    return context


async def planned(folder, fields, present=PAGE, new=PAGE, certified=WWW, is_live=True):
    """The plan of a web site at the new machine. Both machines redirect HTTP to HTTPS."""
    http_port, tls_port = free_port(), free_port()
    monitor = given.monitor("web", port=http_port if fields is HTTP else tls_port, timeout=60, **fields)
    site = [monitor, given.zone("example.com"), given.pool("Web", ["www"]), given.domain(WWW, ["Web"])]
    harness = NodeHarness(folder, node_type=NodeWithoutLoops)
    harness.prober.check = NetworkProber().check
    node = harness.node
    node.prober = NetworkProber()
    async with AsyncExitStack() as stack:
        for ip, response, name in (PRESENT, present, WWW), (NEW, new, certified):
            to_https = REDIRECT.format(f"https://{WWW}:{tls_port}/")
            for text, port, tls in (to_https, http_port, None), (response, tls_port, context_for(name)):
                await stack.enter_async_context(await asyncio.start_server(partial(respond, text), ip, port, ssl=tls))
        if is_live:
            await harness.put(*site, given.address("www", PRESENT, monitors=["web"]))
        await stack.enter_async_context(harness.running())
        await wait_until(lambda: node.ready and not node.monitoring.health.pending)
        return await plan(node, [*site, given.address("www", NEW, monitors=["web"])])


CASES = {
    "a certificate behind a redirect": (HTTP, {"certified": "other.example.com"}, "browsers_refuse"),
    "the certificate of a tcp check": (TLS, {"certified": "other.example.com"}, "browsers_refuse"),
    "the same with a payload": (TLS | {"send": "PING"}, {"certified": "other.example.com"}, "browsers_refuse"),
    "no certificate": (HTTPS, {"certified": "", "new": ALERT}, "tls_internal_error"),
    "a private CA behind a redirect": (HTTP, {}, None),
    "a private CA and a payload": (TLS | {"send": "PING"}, {}, None),
    "an empty page": (HTTP, {"new": EMPTY}, "trial_empty_page"),
    "an empty page in place of a redirect": (HTTPS, {"present": ELSEWHERE, "new": EMPTY}, "trial_empty_page"),
    "empty pages everywhere": (HTTPS, {"present": EMPTY, "new": EMPTY}, None),
    "a redirect to another host": (HTTP, {"new": ELSEWHERE}, None),
    "a redirect in place of an empty page": (HTTPS, {"present": EMPTY, "new": ELSEWHERE}, None),
}


@pytest.mark.parametrize(("fields", "machines", "cause"), CASES.values(), ids=CASES)
async def test_a_new_machine_is_compared_by_what_browsers_get(tmp_path, fields, machines, cause):
    result = await planned(tmp_path, fields, **machines)
    assert bool(result.harm) == bool(cause)
    if cause:
        assert cause in result.harm.groups[0].reason.codes
    assert any(warning.reason.code == "trial_incomplete" for warning in result.warnings) == ("send" in fields)


@pytest.mark.parametrize(
    ("fields", "advice"),
    [
        (HTTP, "--check https://"),
        (HTTPS | {"verify": True}, "--ca-certificate"),
        (HTTPS | {"verify": True, "path": "/?deep"}, "--no-verify"),
    ],
)
async def test_a_new_site_is_told_how_to_check_it(tmp_path, fields, advice):
    result = await planned(tmp_path, fields, is_live=False)
    (warning,) = (warning for warning in result.warnings if warning.reason.code.startswith("trial_"))
    assert advice in str(warning)


@pytest.mark.parametrize(
    ("code", "is_about_ca"), [("certificate_of_other_name", False), ("certificate_self_signed", True)]
)
def test_a_certificate_for_another_name_gets_no_advice_about_private_cas(code, is_about_ca):
    failure = Reason("certificate_untrusted", error=Reason(code) if is_about_ca else Reason(code, name=WWW))
    advice = str(_remedy_for(_Fault(NEW, "web", False, Response(max(Grade), failure=failure))))
    assert "correct the monitor's host" in advice
    assert ("--ca-certificate" in advice) == is_about_ca


@pytest.mark.parametrize(("change", "is_fault"), [(apply, True), (plan, False)])
async def test_a_page_that_has_worked_in_the_trial_of_a_write_is_missed(tmp_path, change, is_fault):
    shop = given.domain("shop.example.com", ["Web"], public_names=["shop.example.com"])
    harness = NodeHarness(tmp_path, node_type=NodeWithoutLoops)
    harness.prober.set_result(PRESENT, Observation(True, Reason("http_ok", status=200, milliseconds=1)))
    servers = given.monitor("web", **HTTP), given.address("www", PRESENT, monitors=["web"]), given.pool("Web", ["www"])
    await harness.put(given.zone("example.com"), *servers, given.domain(WWW, ["Web"]))
    async with harness.running():
        await harness.first_checks()
        await change(harness.node, [shop])
        await harness.put(shop)
        record = harness.node.watches.page_record
        await record.follow(Now(0.0, 0.0))
    (visit,) = record.faults.visits_of_name[shop.name]
    record.faults.record(visit, Response(Grade.FAILS, 502), 1.0)
    assert record.faults.has_fault(visit) == is_fault
