"""Each client of a node stops reading a response that does not end, and closes its connection."""

import asyncio
import gzip
import socket
import ssl
import zlib
from contextlib import aclosing

import httpx
import pytest
import trustme

from tests.alerts.sent_alerts import group
from tests.support.endless_server import OK, EndlessServer
from tests.support.local_servers import Webhook
from trunkline.alerts import attempt
from trunkline.cli import downloads
from trunkline.errors import LayerRefused, Unreachable
from trunkline.reasons.reason import reason_of
from trunkline.replication import remote_node
from trunkline.replication.etcd import client as etcd_client
from trunkline.runtime import read_limit
from trunkline.runtime.limited_body import limit_body
from trunkline.runtime.read_limit import ReadLimit

pytestmark = pytest.mark.anyio

MIB = 1 << 20
WEBHOOK = "json://127.0.0.1:{}/hook"
MAIL = "mailto://127.0.0.1:{}?from=gtm%40example.com&to=ops%40example.com"


def gzip_bomb():
    """The start of a response, and a piece of its body that expands to 4 MiB."""
    stream = zlib.compressobj(wbits=31)
    start, piece = (stream.compress(bytes(4 * MIB)) + stream.flush(zlib.Z_FULL_FLUSH) for _ in range(2))
    return OK + b"Content-Encoding: gzip\r\n\r\n" + start, piece


BODY = OK + b"\r\n", b"x" * 65_536
BOMB = gzip_bomb()
SLOW_BODY = OK + b"\r\n", b"x"
SLOW_HEADER = OK + b"Server: ", b"x"
CONTINUES = b"", b"HTTP/1.1 100 Continue\r\n\r\n"


async def is_cut_off(server):
    return await asyncio.to_thread(server.is_cut_off)


async def outcome(url):
    (result,) = await attempt.send_test(group(url))
    return result.detail


@pytest.mark.parametrize(
    ("url", "response", "detail"),
    [
        (WEBHOOK, BODY, "sent"),
        (WEBHOOK, BOMB, "sent"),
        (WEBHOOK, (b"HTTP/1.1 500 Error\r\n\r\n", BODY[1]), "the service returned HTTP 500"),
        (WEBHOOK, (OK, b"Server: " + b"x" * 60_000 + b"\r\n"), "the response is too large"),
        (MAIL, (b"", (b"220-" + b"x" * 1000 + b"\r\n") * 60), "the response is too large"),
    ],
    ids=["body", "compressed", "refusal", "headers", "mail"],
)
async def test_an_alert_reads_only_the_start_of_a_response(url, response, detail):
    server = EndlessServer(*response)
    assert (await outcome(url.format(server.port)), await is_cut_off(server)) == (detail, True)


@pytest.mark.parametrize(
    ("url", "response"),
    [
        (WEBHOOK, SLOW_BODY),
        (WEBHOOK, SLOW_HEADER),
        (WEBHOOK, CONTINUES),
        ("jsons://127.0.0.1:{}/hook?verify=no", SLOW_BODY),
        (MAIL, (b"", b"220-\r\n")),
    ],
    ids=["body", "header", "continue", "tls", "mail"],
)
@pytest.mark.filterwarnings("ignore:Unverified HTTPS request")
async def test_an_alert_that_times_out_closes_its_connection(url, response, monkeypatch):
    monkeypatch.setattr(attempt, "READ_LIMIT", ReadLimit(MIB, seconds=0.05))
    tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    trustme.CA().issue_cert("127.0.0.1").configure_cert(tls)
    server = EndlessServer(*response, trickles=True, tls=tls if url.startswith("jsons") else None)
    assert (await outcome(url.format(server.port)), await is_cut_off(server)) == ("no answer in time", True)


async def test_a_redirect_is_followed_without_reading_its_body():
    async with Webhook().serving() as hook:
        redirect = b"HTTP/1.1 307 Moved\r\nLocation: http://127.0.0.1:%d/\r\n\r\n" % hook.port
        server = EndlessServer(redirect, b"x", trickles=True)
        assert (await outcome(WEBHOOK.format(server.port)), await is_cut_off(server)) == ("sent", True)
        assert hook.got.qsize() == 1


def test_a_download_follows_a_redirect_without_reading_its_body(tmp_path):
    file = EndlessServer(OK + b"Content-Length: 7\r\n\r\ncontent", b"x", trickles=True)
    redirect = b"HTTP/1.1 302 Found\r\nLocation: http://127.0.0.1:%d/\r\n\r\n" % file.port
    server = EndlessServer(redirect, BODY[1])
    path = downloads.download(f"http://127.0.0.1:{server.port}/lines.csv", tmp_path, lambda *_: None)
    assert (path.read_text(), server.is_cut_off()) == ("content", True)


@pytest.mark.parametrize("response", [SLOW_BODY, SLOW_HEADER, CONTINUES], ids=["body", "header", "continue"])
def test_a_download_that_trickles_is_given_up(response, tmp_path, monkeypatch):
    monkeypatch.setattr(downloads, "READ_LIMIT", ReadLimit(MIB, seconds=0.05))
    server = EndlessServer(*response, trickles=True)
    with pytest.raises(LayerRefused, match=r"the download failed: .*timed out"):
        downloads.download(f"http://127.0.0.1:{server.port}/lines.csv", tmp_path, lambda *_: None)
    assert server.is_cut_off()


@pytest.mark.parametrize("response", [BODY, BOMB, SLOW_BODY, SLOW_HEADER, CONTINUES], ids=range(5))
async def test_a_node_gives_up_on_another_node(response, monkeypatch):
    trickles = response not in (BODY, BOMB)
    monkeypatch.setattr(remote_node, "FROM_NODE", ReadLimit(MIB, seconds=0.05 if trickles else 60))
    server = EndlessServer(*response, trickles=trickles)
    with pytest.raises(Unreachable) as failure:
        await remote_node.RemoteNode(f"http://127.0.0.1:{server.port}", "token").copy()
    assert reason_of(failure.value).code == "node_silent" if trickles else "more than 1 MiB" in str(failure.value)
    assert await is_cut_off(server)


@pytest.mark.parametrize("user", ["", "trunkline"])
async def test_a_slow_response_of_etcd_is_closed_also_during_a_login(user, monkeypatch):
    monkeypatch.setattr(etcd_client, "TIMEOUT", 0.3)
    server = EndlessServer(*SLOW_BODY, trickles=True)
    client = etcd_client.EtcdClient([f"http://127.0.0.1:{server.port}"], user, "secret")
    with pytest.raises(Unreachable):
        await client.get("/a")
    assert await is_cut_off(server)
    await client.close()


async def test_a_watch_of_etcd_ends_at_the_limit(monkeypatch):
    monkeypatch.setattr(etcd_client, "MAX_RESPONSE", MIB)
    server = EndlessServer(*BODY)
    client = etcd_client.EtcdClient([f"http://127.0.0.1:{server.port}"])
    async with aclosing(client.watch("/a", 0)) as results:
        assert [result async for result in results] == []
    assert await is_cut_off(server)
    await client.close()


@pytest.mark.parametrize("encode", [bytes, gzip.compress])
def test_a_body_may_have_exactly_the_limit(encode):
    def read(size):
        headers = {} if encode is bytes else {"Content-Encoding": "gzip"}
        response = httpx.Response(200, headers=headers, content=iter([encode(bytes(size))]))
        limit_body(response, 1000)
        return response.read()

    assert read(1000) == bytes(1000)
    with pytest.raises(httpx.DecodingError):
        read(1001)


def test_data_earn_time_and_each_connection_has_its_own(monkeypatch):
    clock = [0.0]

    def read_at(now, size, pair):
        clock[0] = now
        pair[1].sendall(bytes(size))
        return pair[0].recv(size)

    def read():
        read_at(0, 100, first)
        read_at(19, 1, first)
        with pytest.raises(TimeoutError):
            read_at(21, 1, first)
        read_at(22, 1, second)

    first, second = socket.socketpair(), socket.socketpair()
    with first[0], first[1], second[0], second[1], monkeypatch.context() as patches:
        patches.setattr(read_limit.time, "monotonic", lambda: clock[0])
        ReadLimit(MIB, seconds=10, slowest_rate=10).call(read)
        assert read_at(1000, 1, second), "outside the call, there is no limit"
        assert first[0].gettimeout() is None
