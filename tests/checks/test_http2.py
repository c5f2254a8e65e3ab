"""HTTP/2 as real servers use it: valid frames around a response do not make a check fail."""

import asyncio
import struct

import pytest

from tests.checks.http2_frames import (
    BODY,
    HEAD,
    HELLO,
    REQUEST,
    RESPONSE,
    SETTINGS,
    TRAILERS,
    frame,
    headers,
)
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

RST_STREAM = 3
PING = 6
GOAWAY = 7
WINDOW_UPDATE = 8
ALTSVC = 10
NO_ERROR = 0
INTERNAL_ERROR = 2
REFUSED_STREAM = 7


def goaway(last_stream: int, code: int = NO_ERROR) -> bytes:
    return frame(GOAWAY, 0, 0, struct.pack("!II", last_stream, code))


def reset(code: int = NO_ERROR) -> bytes:
    return frame(RST_STREAM, 0, 1, struct.pack("!I", code))


async def check(*answers: bytes, pause: float = 0) -> Observation:
    """The result for a server that sends one of these on each connection; with a `pause`, frame by frame."""
    left = list(answers)

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(REQUEST)
        answer = left.pop(0)
        while answer:  # one frame at a time, or all together
            size = 9 + int.from_bytes(answer[:3]) if pause else len(answer)
            writer.write(answer[:size])
            answer = answer[size:]
            await asyncio.sleep(pause)
        writer.write_eof()
        await reader.read()
        writer.close()

    monitor = Monitor.model_validate({"name": "shop", "protocol": "grpc", "timeout": 1})
    async with await asyncio.start_server(accept, "127.0.0.1", 0) as server:
        return await NetworkProber().check(monitor, "127.0.0.1", server.sockets[0].getsockname()[1])


LEGAL = {
    "GOAWAY before the response": HELLO + goaway(1) + RESPONSE,
    "GOAWAY within the response": HELLO + HEAD + goaway(1) + BODY + TRAILERS,
    "GOAWAY after the response": HELLO + RESPONSE + goaway(1),
    "GOAWAY twice, as Envoy drains": HELLO + goaway(0x7FFF_FFFF) + goaway(1) + RESPONSE,
    "a reset after the complete response": HELLO + RESPONSE + reset(),
    "PING": HELLO + frame(PING, 0, 0, b"12345678") + RESPONSE,
    "more SETTINGS": HELLO + frame(SETTINGS, 0, 0, struct.pack("!HIHI", 3, 1, 0xFFAA, 1)) + RESPONSE,
    "WINDOW_UPDATE": HELLO + b"".join(frame(WINDOW_UPDATE, 0, stream, b"\0\1\0\0") for stream in (0, 1)) + RESPONSE,
    "interim responses": HELLO + headers(0, (":status", "103"), ("link", "</a>")) + RESPONSE,
    "frames of extensions": HELLO + frame(ALTSVC, 0, 0, b"\0\1ah3") + frame(0xB, 0, 0, b"grease") + RESPONSE,
    "a header of HTTP/1.1": HELLO + headers(0, (":status", "200"), ("connection", "close")) + BODY + TRAILERS,
    "nonsense after the response": HELLO + RESPONSE + frame(SETTINGS, 0, 0, b"x"),
}  # fmt: skip


@pytest.mark.parametrize("pause", [0, 0.005], ids=["at once", "frame by frame"])
@pytest.mark.parametrize("answer", LEGAL.values(), ids=LEGAL)
async def test_valid_frames_around_a_response_are_accepted(answer: bytes, pause: float) -> None:
    seen = await check(answer, pause=pause)
    assert seen.ok, seen.detail


@pytest.mark.parametrize("refusal", [goaway(0), reset(REFUSED_STREAM)], ids=["GOAWAY", "RST_STREAM"])
async def test_request_not_processed_by_a_restarting_server_is_sent_again(refusal: bytes) -> None:
    assert (await check(HELLO + refusal, HELLO + RESPONSE)).ok
    assert not (await check(HELLO + refusal, HELLO + refusal)).ok


BROKEN = {
    "GOAWAY with an error": (
        HELLO + goaway(1, INTERNAL_ERROR) + RESPONSE,
        "the server aborted the response: internal error",
    ),
    "a reset within the response": (HELLO + HEAD + reset(), "the server aborted the response: no error"),
    "an unknown error": (HELLO + HEAD + reset(999), "the server aborted the response: 999"),
    "GOAWAY and no response": (HELLO + goaway(1), "the server closed the connection without a response"),
    "half a response": (HELLO + HEAD + BODY, "the server closed the connection without a response"),
    "an endless frame": (HELLO + b"\xff\xff\xff\0\0\0\0\0\1", "invalid HTTP/2 response: a frame is too long"),
}


@pytest.mark.parametrize(("answer", "message"), BROKEN.values(), ids=BROKEN)
async def test_interrupted_response_fails(answer: bytes, message: str) -> None:
    seen = await check(answer)
    assert (seen.ok, seen.detail) == (False, message)
