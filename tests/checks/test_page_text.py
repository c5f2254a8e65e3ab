"""`body_text` is found in whatever charset the page has, and as soon as it has arrived."""

import asyncio
import zlib

import pytest

from tests.checks.web_servers import Answer, responding, serve
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.http import HttpMonitor
from trunkline.health.observation import Observation

pytestmark = pytest.mark.anyio


async def check(answer: Answer, text: str, **fields: object) -> Observation:
    monitor = {"name": "web", "protocol": "http", "timeout": 30, "interval": 30, "body_text": text, **fields}
    async with serve(answer) as port:
        return await NetworkProber().check(HttpMonitor.model_validate(monitor), "127.0.0.1", port)


PAGES = {
    "UTF-8, not declared": ("", "移动", "utf-8"),
    "UTF-8, with a wrong declaration": ('<meta charset="iso-8859-1">', "移动", "utf-8"),
    "GBK, not declared": ("", "移动", "gbk"),
    "meta": ('<meta charset="iso-8859-1">', "Verfügbar", "latin-1"),
    "meta without quotes": ("<META CHARSET=windows-1251>", "доступно", "cp1251"),
    "http-equiv": ('<meta http-equiv=Content-Type content="text/html; charset=Big5">', "營運正常", "big5"),
    "XML": ("<?xml version='1.0' encoding='ISO-8859-2'?>", "dostępny", "iso8859-2"),
    "CSS": ('@charset "windows-1252";', "disponível", "cp1252"),
    "characters of Windows": ("<meta charset=latin1>", "100 € – “ok”", "cp1252"),
    "Shift JIS": ("<meta charset=x-sjis>", "正常①", "cp932"),
    "Windows-31J": ("<meta charset=Windows-31J>", "正常①", "cp932"),
    "EUC-JP": ("<meta charset=euc-jp>", "正常", "euc-jp"),
    "ISO-2022-JP": ("<meta charset=iso-2022-jp>", "正常", "iso-2022-jp"),
    "Korean": ("<meta charset=ks_c_5601-1987>", "정상", "cp949"),
    "Thai": ("<meta charset=windows-874>", "ปกติ", "cp874"),
    "UTF-16 with a byte order mark": ("\ufeff", "移动", "utf-16-be"),
    "UTF-16 without one": ("<p>", "移动", "utf-16-le"),
    "Western, not declared": ("", "Verfügbar", "cp1252"),
    "a charset that browsers refuse": ("<meta charset=iso-2022-kr>", "Verfügbar", "cp1252"),
    "no charset at all": ("<meta charset=nonsense><meta charset=hex>", "移动", "utf-8"),
}


ESCAPED = {
    "JSON": (r'{"状态":"\u6b63\u5e38"}', "正常"),
    "JSON in capitals": (r'{"status":"\u6B63\u5E38 ok"}', "正常 ok"),
    "JSON with a character beyond 16 bits": (r'"\ud83d\ude00"', "😀"),
    "HTML with names": ("<p>Verf&uuml;gbar", "Verfügbar"),
    "HTML with names and numbers": ("&eacute;t&eacute; &#27491;", "été 正"),
    "HTML with numbers": ("&#27491;&#24120;", "正常"),
    "HTML with hexadecimal numbers": ("Verf&#xFC;gbar", "Verfügbar"),
}


@pytest.mark.parametrize(("page", "text"), ESCAPED.values(), ids=ESCAPED)
async def test_text_is_found_if_the_page_escapes_it(page: str, text: str) -> None:
    seen = await check(responding("200 OK", page.encode()), text)
    assert seen.ok, seen.detail
    assert not (await check(responding("200 OK", page.encode()), f"{text}不")).ok


@pytest.mark.parametrize(("head", "text", "charset"), PAGES.values(), ids=PAGES)
async def test_text_is_found_in_the_charset_of_the_page(head: str, text: str, charset: str) -> None:
    seen = await check(responding("200 OK", f"{head}... {text} ...".encode(charset)), text)
    assert seen.ok, seen.detail


async def test_charset_of_the_header_is_used() -> None:
    page = "доступно".encode("koi8-r")
    assert (await check(responding("200 OK", page, "Content-Type: text/html; Charset='KOI8-R'"), "доступно")).ok
    assert not (await check(responding("200 OK", page), "доступно")).ok


def staying_open(*parts: bytes) -> Answer:
    """Sends these parts after the status line, and keeps the connection."""

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        writer.write(b"HTTP/1.1 200 OK\r\n")
        for part in parts:
            writer.write(part)
            await writer.drain()
        await asyncio.Event().wait()

    return answer


def flushed(data: bytes) -> bytes:
    """Compressed so far that all of it can be read, but without an end."""
    stream = zlib.compressobj(wbits=31)
    return stream.compress(data) + stream.flush(zlib.Z_SYNC_FLUSH)


WELL = b"all is well\n"

STREAMS = {
    "to the end of the connection": [b"\r\n", WELL],
    "with a length": [b"Content-Length: 9999\r\n\r\n", WELL],
    "in two parts": [b"\r\nall is", b" well\n"],
    "in chunks": [b"Transfer-Encoding: chunked\r\n\r\n", b"c\r\n" + WELL + b"\r\n"],
    "within a chunk": [b"Transfer-Encoding: chunked\r\n\r\n", b"ffff\r\n" + WELL],
    "compressed": [b"Content-Encoding: gzip\r\n\r\n", flushed(WELL)],
    "events": [b"Content-Type: text/event-stream\r\n\r\n", b"data: " + WELL + b"\n"],
}


@pytest.mark.parametrize("parts", STREAMS.values(), ids=STREAMS)
async def test_text_counts_when_it_has_arrived(parts: list[bytes]) -> None:
    """The response never ends, and the test does not wait for the timeout."""
    async with asyncio.timeout(20):
        seen = await check(staying_open(*parts), "all is well")
        assert seen.ok, seen.detail
        missing = await check(staying_open(*parts), "all is bad", timeout=0.2)
    assert (missing.ok, missing.detail) == (
        False,
        "HTTP 200, but the text 'all is bad' is not in the part of the page that arrived within 0.2 s",
    )


async def test_error_status_and_redirect_do_not_wait_for_their_body() -> None:
    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        if head.startswith(b"GET /moved"):
            writer.write(b"HTTP/1.1 302 Found\r\nLocation: /\r\nContent-Length: 99\r\n\r\n")
        else:
            writer.write(b"HTTP/1.1 503 Busy\r\nContent-Length: 99\r\n\r\n")
        await asyncio.Event().wait()

    async with asyncio.timeout(20):
        seen = await check(answer, "all is well", path="/moved", follow_redirects=True)
    assert seen.detail == "HTTP 503 (expected below 500)"
