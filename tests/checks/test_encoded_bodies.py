"""Text is found in the response body, whatever compression and chunking the server uses."""

import gzip
import zlib

import pytest

from tests.checks.web_servers import responding, serve
from trunkline.checks.http1 import decoder
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.http import BODY_LIMIT, HttpMonitor
from trunkline.health.observation import Observation

pytestmark = pytest.mark.anyio

TEXT = b"<p>all is well</p>" * 9


def raw_deflate(data: bytes) -> bytes:
    return zlib.compress(data, wbits=-15)


async def check(body: bytes, *headers: str, **fields: object) -> Observation:
    monitor = {"name": "web", "protocol": "http", "timeout": 30, "body_text": "all is well", **fields}
    async with serve(responding("200 OK", body, *headers)) as port:
        return await NetworkProber().check(HttpMonitor.model_validate(monitor), "127.0.0.1", port)


BODIES = {
    "gzip": ("gzip", gzip.compress(TEXT)),
    "gzip by its old name": ("X-GZIP", gzip.compress(TEXT)),
    "gzip in two parts": ("gzip", gzip.compress(b"all is") + gzip.compress(b" well")),
    "gzip with rubbish behind": ("gzip", gzip.compress(TEXT) + b"\0\0"),
    "gzip cut short": ("gzip", gzip.compress(TEXT)[:-8]),
    "gzip that is none": ("gzip", TEXT),
    "deflate": ("deflate", zlib.compress(TEXT)),
    "deflate without its frame": ("deflate", raw_deflate(TEXT)),
    "deflate that is gzip": ("deflate", gzip.compress(TEXT)),
    "none": ("identity", TEXT),
    "an empty value": ("", TEXT),
}


@pytest.mark.parametrize(("encoding", "body"), BODIES.values(), ids=BODIES)
async def test_text_is_found_in_a_compressed_body(encoding: str, body: bytes) -> None:
    seen = await check(body, f"Content-Encoding: {encoding}")
    assert seen.ok, seen.detail


@pytest.mark.parametrize(("encoding", "body"), BODIES.values(), ids=BODIES)
def test_body_may_arrive_byte_by_byte(encoding: str, body: bytes) -> None:
    decode = decoder(encoding)
    assert b"all is well" in b"".join(decode(body[index : index + 1], BODY_LIMIT) for index in range(len(body)))


@pytest.mark.slow
async def test_only_the_searched_part_is_decompressed() -> None:
    bomb = gzip.compress(bytes(50_000_000) + TEXT)
    assert "not in the first 64 KiB" in (await check(bomb, "Content-Encoding: gzip")).detail
    assert len(decoder("gzip")(bomb, BODY_LIMIT)) == BODY_LIMIT


async def test_unknown_encoding_is_named() -> None:
    seen = await check(b"\x0b\x02\x80all\x03", "Content-Encoding: br")
    assert (seen.ok, seen.detail) == (False, "HTTP 200, but its body has an encoding that cannot be searched")
    assert (await check(b"\x0b\x02\x80all\x03", "Content-Encoding: br", body_text=None)).ok
