"""Reads from a node on this machine give the same results and errors as with httpx's own transport."""

from __future__ import annotations

import gzip
import socket
import threading

import httpx
import pytest

from trunkline.cli.local_transport import LocalTransport, transport_for

PACKED = gzip.compress(b"packed")
OK = b"HTTP/1.1 200 OK\r\n"

REPLIES = {
    "plain": (OK + b"Content-Length: 2\r\n\r\nhi", "hi"),
    "chunked": (OK + b"Transfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\n\r\n", "hi"),
    "compressed": (OK + b"Content-Encoding: gzip\r\n\r\n" + PACKED, "packed"),
    "not modified": (b"HTTP/1.1 304 Not Modified\r\n\r\n", ""),
    "cut off": (OK + b"Content-Length: 9\r\n\r\nhi", httpx.RemoteProtocolError),
    "closed": (b"", httpx.RemoteProtocolError),
    "not HTTP": (b"220 mail.example.com\r\n\r\n", httpx.RemoteProtocolError),
    "silent": (None, httpx.ReadTimeout),
}


def respond_once(server: socket.socket, reply: bytes) -> None:
    connection, _ = server.accept()
    with connection:
        connection.recv(65536)
        connection.sendall(reply)


@pytest.mark.parametrize(
    "transport", [LocalTransport, lambda: httpx.HTTPTransport(verify=False)], ids=["local", "httpx"]
)
@pytest.mark.parametrize(("reply", "expected"), REPLIES.values(), ids=REPLIES)
def test_a_reply_has_the_same_result_with_both_transports(transport, reply, expected) -> None:
    timeout = httpx.Timeout(30, read=0.05 if reply is None else 30)
    with socket.create_server(("127.0.0.1", 0)) as server, httpx.Client(transport=transport(), timeout=timeout) as http:
        if reply is not None:
            threading.Thread(target=respond_once, args=(server, reply), daemon=True).start()
        try:
            result = http.get(f"http://127.0.0.1:{server.getsockname()[1]}/").text
        except httpx.RequestError as error:
            result = type(error)
    assert result == expected


@pytest.mark.parametrize("url", ["https://127.0.0.1:8300", "http://192.0.2.1:8300", "unix:/run/trunkline/api.sock"])
def test_other_nodes_are_reached_with_the_transport_of_httpx(url: str) -> None:
    assert transport_for(url) is None
