"""What an http check can expect of a response: status codes, patterns, and a text that is absent."""

import asyncio
import gzip
import threading
from typing import Any

import pytest

from tests.checks.web_servers import Answer, responding, serve
from tests.support.given import monitor
from tests.support.real_servers import from_the_manual
from trunkline.checks.prober import NetworkProber
from trunkline.checks.searches import MAX_COST_IN_LOOP, run_search
from trunkline.documents.monitors.patterns import PatternMonitor
from trunkline.documents.monitors.requests import HttpReply
from trunkline.health.observation import Observation

pytestmark = pytest.mark.anyio


async def check(answer: Answer, **fields: Any) -> Observation:
    async with serve(answer) as port:
        return await NetworkProber().check(monitor(protocol="http", timeout=30, **fields), "127.0.0.1", port)


GBK = responding("200 OK", "状态：正常".encode("gbk"), "Content-Type: text/plain; charset=gb2312")
CASES = {
    "a listed code": (responding("204 Empty"), {"status_codes": [200, 204]}, None),
    "a listed error": (responding("503 Busy"), {"status_codes": ["5xx"]}, None),
    "the end of a range": (responding("399 X"), {"status_codes": ["200-399"]}, None),
    "another code": (responding("404 No"), {"status_codes": [200, "300-399"]}, "HTTP 404 (expected 200, 300-399)"),
    "the status line": (responding("200 OK"), {"pattern": "200 OK"}, None),
    "a header, with HEAD": (responding("200 OK", b"", "X-Role: a"), {"pattern": "X-Role: a", "method": "HEAD"}, None),
    "from head to body": (responding("200 OK", b"up"), {"pattern": r"(?s)^HTTP.*\r\n\r\nup$"}, None),
    "a compressed body": (
        responding("200 OK", gzip.compress(b"up"), "Content-Encoding: gzip"),
        {"pattern": "\nup"},
        None,
    ),
    "another charset": (GBK, {"pattern": "状态.[正异]常"}, None),
    "no match": (
        responding("200 OK", b"down"),
        {"pattern": r"up\b"},
        r"HTTP 200, but the pattern 'up\b' does not match in the first 42 bytes",
    ),
    "a match after 64 KiB": (
        responding("200 OK", b"x" * 65_500 + b"up"),
        {"pattern": "up"},
        "HTTP 200, but the pattern 'up' does not match in the first 65,536 bytes",
    ),
    "a match does not excuse the status": (responding("500 OK"), {"pattern": "OK"}, "HTTP 500 (expected below 500)"),
    "an absent text": (responding("200 error", b"fine"), {"absent_text": "error"}, None),
    "it is present": (GBK, {"absent_text": "正常"}, "HTTP 200, but the body contains '正常', which must be absent"),
    "it comes long after the wanted text": (
        responding("200 OK", b"up" + b"." * 60_000 + b"error"),
        {"body_text": "up", "absent_text": "error"},
        "HTTP 200, but the body contains 'error', which must be absent",
    ),
    "it cannot be searched": (
        responding("200 OK", b"?", "Content-Encoding: br"),
        {"absent_text": "error"},
        "HTTP 200, but its body has an encoding that cannot be searched",
    ),
    "a pattern that backtracks elsewhere": (
        responding("200 OK", b"a" * 60_000 + b"!"),
        {"absent_pattern": "(a+)+$"},
        None,
    ),
}


@pytest.mark.parametrize(("answer", "fields", "failure"), CASES.values(), ids=CASES)
async def test_the_response_must_meet_every_expectation(answer, fields, failure) -> None:
    observation = await check(answer, **fields)
    assert (None if observation.ok else observation.detail) == failure


@pytest.mark.parametrize(
    ("answer", "ok"),
    [
        (responding("401 Who"), True),
        (responding("404 No"), False),
        (responding("200 OK", b"", "X-Maintenance: on"), False),
    ],
)
async def test_the_example_of_the_manual_judges_status_line_and_headers(answer: Answer, ok: bool) -> None:
    async with serve(answer) as port:
        observation = await NetworkProber().check(from_the_manual("Front"), "127.0.0.1", port)
    assert observation.ok is ok


@pytest.mark.parametrize(
    ("fields", "code"),
    [
        ({"pattern": "up"}, "http_ok"),
        ({"pattern": "down"}, "http_without_pattern"),
        ({"absent_text": "down"}, "http_body_late"),
        ({"absent_pattern": "down"}, "http_body_late"),
    ],
)
def test_a_body_that_does_not_end_proves_a_match_but_no_absence(fields: dict[str, str], code: str) -> None:
    reply = HttpReply(200, 0.1, body=b"up", is_late=True)
    assert monitor(protocol="http", **fields).request(0).judge(reply).reason.code == code


@pytest.mark.parametrize("charset", ["hex", "zlib", "rot13", "utf-16", "utf-32", "unicode_escape", "idna", "nonsense"])
def test_no_declared_charset_breaks_the_search(charset: str) -> None:
    reply = HttpReply(200, 0.1, {"content-type": f"text/html; charset={charset}"}, b"\xff\\ud800 up", head=b"200 OK")
    assert monitor(protocol="http", pattern="200 OK").request(0).judge(reply).ok


async def test_other_checks_finish_during_a_costly_search() -> None:
    other_check_is_done = threading.Event()
    costly = asyncio.create_task(run_search(other_check_is_done.wait, 30, MAX_COST_IN_LOOP + 1))
    assert (await check(responding("200 OK"), pattern="OK")).ok
    other_check_is_done.set()
    assert await costly


@pytest.mark.parametrize("protocol", ["http", "tcp"])
async def test_a_large_pattern_is_searched_outside_the_event_loop(
    protocol: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    threads = []
    lacks_pattern = PatternMonitor.lacks_pattern

    def noting_the_thread(self: PatternMonitor, reply: bytes) -> bool:
        threads.append(threading.current_thread())
        return lacks_pattern(self, reply)

    monkeypatch.setattr(PatternMonitor, "lacks_pattern", noting_the_thread)
    fields = {"send": "GET /\r\n\r\n"} if protocol == "tcp" else {}
    async with serve(responding("200 OK", b"ab" * 500)) as port:
        large = monitor(protocol=protocol, timeout=30, pattern="a[ab]{900}", **fields)
        assert (await NetworkProber().check(large, "127.0.0.1", port)).ok
    assert threads
    assert threading.current_thread() not in threads
