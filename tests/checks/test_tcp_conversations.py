"""A tcp check that sends a request, judges the reply and ends the conversation."""

import asyncio
import ssl
from collections.abc import Sequence
from contextlib import suppress
from typing import Any

import pytest

from tests.support.given import monitor
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.requests import TcpReply
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]


async def talk(
    parts: Sequence[bytes], *, closes: bool = False, context: ssl.SSLContext | None = None, **fields: Any
) -> tuple[Observation, bytes]:
    """The result of a check of a server that sends these parts, and what the server has received."""
    received: asyncio.Future[bytes] = asyncio.get_running_loop().create_future()

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        request = b""
        with suppress(OSError):
            for part in parts:
                writer.write(part)
                await asyncio.sleep(0.01)  # so that the parts usually arrive separately
            while not closes and not request.endswith(b"BYE") and (data := await reader.read(1000)):
                request += data
        writer.close()
        received.set_result(request)

    async with await asyncio.start_server(accept, "127.0.0.1", 0, ssl=context) as server:
        port = server.sockets[0].getsockname()[1]
        observation = await NetworkProber().check(monitor(**{"timeout": 30} | fields), "127.0.0.1", port)
        return observation, await received


CASES = {
    "a greeting in parts": ([b"22", b"0 hello"], {"expect": "220"}, None),
    "another greeting": (
        [b"421 busy\r\n"],
        {"expect": "220"},
        r"received '421 busy\r\n' (expected a reply that begins with '220')",
    ),
    "bytes": ([b"\x00\xff\x01"], {"expect": "hex: 00 ff"}, None),
    "a pattern over parts": ([b"220-a\r\n22", b"0 b\r\n"], {"pattern": "(?m)^220 "}, None),
    "a pattern of bytes": ([b"\xc3\xa9\x00\xff"], {"pattern": r"^..\x00\xff"}, None),
    "a pattern in another script": (["状态正常".encode()], {"pattern": "正常"}, None),
    "what must be absent": (
        [b"bad"],
        {"absent_pattern": "bad"},
        "received 'bad' (expected no match for the pattern 'bad')",
    ),
    "it comes after a good beginning": (
        [b"ok ", b"bad"],
        {"expect": "ok", "absent_pattern": "d"},
        "received 'ok bad' (expected no match for the pattern 'd')",
    ),
}


@pytest.mark.parametrize(("parts", "fields", "failure"), CASES.values(), ids=CASES)
async def test_the_reply_decides_and_quit_follows_in_any_case(parts, fields, failure) -> None:
    observation, request = await talk(parts, send="hex: 00 ff", quit="BYE", **fields)
    assert (None if observation.ok else observation.detail) == failure
    assert request == b"\x00\xffBYE"


async def test_the_conversation_works_over_tls(tls: ssl.SSLContext) -> None:
    observation, request = await talk([b"+PONG"], context=tls, tls=True, send="PING", expect="+PONG", quit="BYE")
    assert (observation.ok, request) == (True, b"PINGBYE")


async def test_a_request_without_an_expected_reply_arrives() -> None:
    observation, request = await talk([], send="BYE")
    assert (observation.reason.code, request) == ("connected", b"BYE")


async def test_a_server_that_does_not_close_after_quit_is_up() -> None:
    observation, request = await talk([b"220"], expect="220", quit="ignored")
    assert (observation.ok, request) == (True, b"ignored")


async def test_a_server_that_is_silent_or_closes_is_down() -> None:
    silent, request = await talk([], expect="220", quit="BYE", timeout=0.5)
    closed, _ = await talk([], closes=True, absent_pattern="bad")
    assert silent.detail == "connected, but no reply within 0.5 s (expected a reply that begins with '220')"
    assert closed.detail == "the server closed the connection without a reply (expected any reply)"
    assert (silent.ok, closed.ok, request) == (False, False, b"")


async def test_only_the_first_64_kib_are_read() -> None:
    observation, _ = await talk([b"x" * 65_536 + b"ok"], pattern="ok")
    assert observation.detail == f"received '{'x' * 80}'… (expected a match for the pattern 'ok')"


@pytest.mark.parametrize(
    ("fields", "data", "detail"),
    [
        ({"pattern": "^220 "}, b"220-", "received '220-' within 5 s (expected a match for the pattern '^220 ')"),
        ({"absent_pattern": "bad"}, b"fine", "answered in 100 ms"),
        ({"expect": "+"}, b"\x1b[2J\xe2\x80\xae", r"received '\x1b[2J\xe2\x80\xae' within 5 s"),
        ({"send": "AUTH s3cret-and-more", "expect": "+"}, b"- 's3cret-and'", "received \"- '(hidden)-(hidden)'\""),
        ({"send": "a LOGIN ann " + "z" * 200, "expect": "+"}, b"no " + b"z" * 128, "received 'no (hidden)'"),
    ],
)
def test_what_has_arrived_at_the_timeout_is_judged_and_quoted_as_text(fields, data, detail) -> None:
    result = monitor(**fields).request(0).judge(TcpReply(0.1, data, is_late=True))
    assert str(result.reason).startswith(detail)
