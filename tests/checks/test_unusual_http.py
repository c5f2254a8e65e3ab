"""HTTP/1.1 of old, verbose or broken servers: a response that curl accepts is accepted, unless it is ambiguous."""

import asyncio
import shutil
from asyncio.subprocess import DEVNULL, PIPE

import pytest

from tests.checks.web_servers import Answer, serve
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]


def send_parts(*parts: bytes) -> Answer:
    """Sends the parts one after another, and closes the connection."""

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        for part in parts:
            writer.write(part)
            await writer.drain()
            await asyncio.sleep(0)

    return answer


async def check(*parts: bytes, **fields: str) -> Observation:
    monitor = Monitor.model_validate({"name": "web", "protocol": "http", "timeout": 2, **fields})
    async with serve(send_parts(*parts)) as port:
        return await NetworkProber().check(monitor, "127.0.0.1", port)


OK = b"HTTP/1.1 200 OK\r\n"
LENGTH = b"Content-Length: 4\r\n"
CHUNKED = OK + b"Transfer-Encoding: chunked\r\n\r\n"
LAST = b"0\r\n\r\n"

TAKEN = {
    "byte by byte": [bytes([byte]) for byte in OK + LENGTH + b"\r\nwell"],
    "of HTTP/1.0": [b"HTTP/1.0 200 OK\r\n\r\nwell"],
    "with another version": [b"HTTP/2.0 200 OK\r\n\r\nwell"],
    "in lower case": [b"http/1.1 200 ok\r\ncontent-length: 4\r\n\r\nwell"],
    "without a reason": [b"HTTP/1.1 200\r\n\r\nwell"],
    "without a reason after the space": [b"HTTP/1.1 200 \r\n\r\nwell"],
    "with spaces before the status": [b"HTTP/1.1  200 OK\r\n\r\nwell"],
    "with a reason in Chinese": ["HTTP/1.1 200 正常\r\n\r\nwell".encode("gbk")],
    "to the end of the connection": [OK, b"\r\nwe", b"ll"],
    "after interim ones": [b"HTTP/1.1 103 H\r\nContent-Length: 9\r\n\r\n", b"HTTP/1.1 100 Go\r\n\r\n", OK, b"\r\nwell"],
    "with a second one behind": [OK, LENGTH, b"\r\nwell" + b"HTTP/1.1 503 No\r\nVary: 0\r\n\r\n"],
    "with rubbish behind": [OK, LENGTH, b"\r\nwell" + b"\0\0rubbish"],
    "with an offer of HTTP/2": [OK, b"Upgrade: h2,h2c\r\nConnection: Upgrade, close\r\n", LENGTH, b"\r\nwell"],
    # Lines and headers
    "with bare line feeds": [b"HTTP/1.1 200 OK\nContent-Length: 4\n\nwell"],
    "with both kinds of line ends": [OK, b"Content-Length: 4\n\r\nwell"],
    "with a carriage return too many": [b"HTTP/1.1 200 OK\r\r\nVary: x\r\r\n\r\r\nwell"],
    "with a folded header": [OK, b"X-Odd: a\r\n b\r\n\tc\r\n\r\nwell"],
    "with a space before the colon": [OK, b"Server : x\r\nContent-Length : 4\r\n\r\nwell"],
    "with spaces in a name": [OK, b"X Powered By: x\r\n\r\nwell"],
    "with a header without a name": [OK, b": x\r\n\r\nwell"],
    "with other characters than ASCII": [OK, "X-Größe: 移动\r\n\r\nwell".encode()],
    "with control characters": [OK, b"X-Odd: \x01\x7f\ra\r\n\r\nwell"],
    "with a long header": [OK, b"X-Long: " + b"x" * 90_000 + b"\r\n", LENGTH, b"\r\nwell"],
    "with many headers": [OK, b"Set-Cookie: x=y\r\n" * 10_000, LENGTH, b"\r\nwell"],
    # Lengths
    "with the same length twice": [OK, LENGTH, LENGTH, b"\r\nwell"],
    "with the same length in a list": [OK, b"Content-Length: 4, 4\r\n\r\nwell"],
    "with a length in two spellings": [OK, LENGTH, b"content-length:\t+04  \r\n\r\nwell"],
    # Codings
    "in no coding": [OK, b"Transfer-Encoding: identity\r\n", LENGTH, b"\r\nwell"],
    "with an empty coding": [OK, b"Transfer-Encoding:\r\n", LENGTH, b"\r\nwell"],
    "in chunks": [CHUNKED, b"2\r\nwe\r\n2;x=y\r\nll\r\n", LAST],
    "in chunks, in capitals": [OK, b"TRANSFER-ENCODING: Chunked\r\n\r\n4\r\nwell\r\n", LAST],
    "in chunks, declared twice": [OK, b"Transfer-Encoding: chunked\r\n" * 2, b"\r\n4\r\nwell\r\n", LAST],
    "in chunks with a length": [OK, b"Content-Length: 1\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nwell\r\n", LAST],
    "in chunks of HTTP/1.0": [b"HTTP/1.0 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n4\r\nwell\r\n", LAST],
    "in chunks with sizes filled up": [CHUNKED, b"4   \r\nwell\r\n", LAST],
    "in chunks with leading zeros": [CHUNKED, b"00000004\r\nwell\r\n", LAST],
    "in chunks with extensions": [CHUNKED, b'4 ; a="b;c"\r\nwell\r\n', LAST],
    "in chunks with bare line feeds": [CHUNKED, b"2\nwe\n2\nll\n0\n\n"],
    "in chunks with trailers": [CHUNKED, b"4\r\nwell\r\n0\r\nX-Sum: 1\r\n\r\n"],
    "in chunks, byte by byte": [*(bytes([byte]) for byte in CHUNKED + b"2\r\nwe\r\n2\r\nll\r\n" + LAST)],
}  # fmt: skip


@pytest.mark.parametrize("parts", TAKEN.values(), ids=TAKEN)
async def test_unusual_responses_are_accepted(parts: list[bytes]) -> None:
    seen = await check(*parts, body_text="well")
    assert (seen.ok, seen.detail[:12]) == (True, "HTTP 200 in "), seen.detail


@pytest.mark.slow
@pytest.mark.skipif(not shutil.which("curl"), reason="there is no curl")
async def test_curl_accepts_them_too() -> None:
    async def fetch(parts: list[bytes]) -> int | None:
        async with serve(send_parts(*parts)) as port:
            curl = ["curl", "--disable", "--silent", "--noproxy", "*", "--max-time", "20", f"http://127.0.0.1:{port}/"]
            process = await asyncio.create_subprocess_exec(*curl, stdout=PIPE, stderr=DEVNULL)
            body, _ = await process.communicate()
            return process.returncode if body[:4] == b"well" else -1

    assert {name: result for name, parts in TAKEN.items() if (result := await fetch(parts))} == {}


@pytest.mark.parametrize(
    "parts", [[CHUNKED + b"no chunk\r\n"], [CHUNKED, b"2\r\nwe\r\n"], [OK, LENGTH, b"\r\nwe"], [OK, LENGTH, b"\r\n"]]
)
async def test_body_that_breaks_off_fails_also_if_no_text_is_searched(parts: list[bytes]) -> None:
    seen = await check(*parts)
    assert not seen.ok
    assert seen.detail.startswith(NOT_HTTP)
    assert (await check(*parts, method="HEAD")).ok


async def test_large_body_is_not_read_to_its_end() -> None:
    assert (await check(OK, b"Content-Length: 1000000\r\n\r\n", b"x" * 10_000)).ok


async def test_headers_may_end_with_the_connection() -> None:
    assert (await check(OK, b"Server: x\r\n")).ok


NOT_HTTP = "invalid or incomplete HTTP response: "

REFUSED = {
    "another protocol": ([b"RTSP/1.0 200 OK\r\n\r\n"], "invalid status line"),
    "no version": ([b"HTTP/ 200 OK\r\n\r\nwell"], "invalid status line"),
    "HTTP/0.9": ([b"well"], "invalid status line"),
    "lines before it": ([b"\r\n\r\n" + OK + b"\r\n"], "invalid status line"),
    "a request": ([b"GET / HTTP/1.1\r\n\r\n"], "invalid status line"),
    "a status of two digits": ([b"HTTP/1.1 20 OK\r\n\r\n"], "invalid status line"),
    "a status of four digits": ([b"HTTP/1.1 2000 OK\r\n\r\n"], "invalid status line"),
    "a status below 100": ([b"HTTP/1.1 099 OK\r\n\r\n"], "invalid status line"),
    "a switch to another protocol": (
        [b"HTTP/1.1 101 Go\r\nUpgrade: x\r\nConnection: upgrade\r\n\r\n"],
        "it switches to another protocol",
    ),
    "a line that is no header": ([OK, b"well\r\n\r\n"], "a header line without a colon, 'well'"),
    "a length that is none": ([OK, b"Content-Length: x\r\n\r\n"], "invalid Content-Length 'x'"),
    "a negative length": ([OK, b"Content-Length: -4\r\n\r\nwell"], "invalid Content-Length '-4'"),
    "two lengths": ([OK, LENGTH, b"Content-Length: 5\r\n\r\nwell"], "different Content-Lengths, 4, 5"),
    "a chunk that is none": ([CHUNKED, b"well\r\n"], "invalid size of a chunk, 'well'"),
    "a chunk too few": ([CHUNKED, b"2\r\nwe\r\n"], "peer closed connection before the end"),
    "half a head": ([OK, b"Server: x\r\n"], "peer closed connection before the end"),
    "endless interim answers": ([b"HTTP/1.1 100 Go on\r\n\r\n" * 20_000], "the headers are longer than 300 KiB"),
}


@pytest.mark.parametrize(("parts", "cause"), REFUSED.values(), ids=REFUSED)
async def test_invalid_responses_are_refused(parts: list[bytes], cause: str) -> None:
    seen = await check(*parts, body_text="well")
    assert (seen.ok, seen.detail) == (False, NOT_HTTP + cause)
