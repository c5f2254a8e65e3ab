"""The proxy for a URL comes from the variables that concern this URL."""

import asyncio
import os
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from threading import Thread

import pytest

from tests.support.middleboxes import http_proxy
from tests.support.ports import free_port
from trunkline.cli.downloads import download
from trunkline.client import Client
from trunkline.control.sign_in.provider import connect
from trunkline.documents.sign_in import SignIn
from trunkline.errors import LayerRefused, NotReady, Unreachable
from trunkline.runtime.destinations import DEFAULT
from trunkline.runtime.proxies import proxy_for

PROXY = "http://127.0.0.1:3128"


@pytest.fixture(autouse=True)
def without_proxies(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)


@pytest.mark.parametrize(
    ("variables", "expected"),
    [
        ({"NO_PROXY": "localhost,fd00::/8"}, None),
        ({"HTTP_PROXY": "no proxy://"}, None),
        ({"https_proxy": "127.0.0.1:3128"}, PROXY),
        ({"HTTPS_PROXY": PROXY, "ALL_PROXY": "socks4://127.0.0.1:1080"}, PROXY),
        ({"ALL_PROXY": "socks5://127.0.0.1:1080"}, "socks5://127.0.0.1:1080"),
    ],
)
def test_the_variable_of_the_scheme_goes_first(
    monkeypatch: pytest.MonkeyPatch, variables: dict[str, str], expected: str | None
) -> None:
    for name, value in variables.items():
        monkeypatch.setenv(name, value)
    proxy = proxy_for("https://ns1.example.com:8443")
    assert (proxy and str(proxy.url)) == expected


@pytest.mark.parametrize(
    ("exceptions", "url", "is_direct"),
    [
        ("", "http://127.0.0.1:8300", True),
        ("*", "https://ns1.example.com", True),
        ("localhost, Example.com", "https://ns1.example.com", True),
        (".example.com", "https://ns1.example.com", True),
        ("*.example.com", "https://ns1.example.com", True),
        ("ample.com", "https://ns1.example.com", False),
        ("example.com:443", "https://ns1.example.com", True),
        ("example.com:443", "https://ns1.example.com:8443", False),
        ("https://ns1.example.com", "https://ns1.example.com", True),
        ("http://ns1.example.com", "https://ns1.example.com", False),
        ("192.0.2.0/24", "https://192.0.2.53:8443", True),
        ("192.0.2.53:8443", "https://192.0.2.53:8443", True),
        ("192.0.2.0/28,fd00::/8", "https://192.0.2.53:8443", False),
        ("2001:db8::/32", "https://[2001:db8::53]:8443", True),
        ("[2001:db8::53]:8443", "https://[2001:db8::53]:8443", True),
    ],
)
def test_exceptions_are_domains_addresses_and_networks(
    monkeypatch: pytest.MonkeyPatch, exceptions: str, url: str, is_direct: bool
) -> None:
    monkeypatch.setenv("ALL_PROXY", PROXY)
    monkeypatch.setenv("NO_PROXY", exceptions)
    assert (proxy_for(url) is None) == is_direct


@pytest.mark.parametrize("value", ["socks4://user:secret@127.0.0.1:1080", "http://user:secret", "http://"])
def test_a_client_names_an_unusable_variable_without_its_password(monkeypatch: pytest.MonkeyPatch, value: str) -> None:
    monkeypatch.setenv("ALL_PROXY", value)
    with pytest.raises(Unreachable, match="ALL_PROXY is not the URL of a proxy") as raised:
        Client("http://192.0.2.53:8300")
    assert "secret" not in str(raised.value)


def test_sign_in_names_an_unusable_variable(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HTTPS_PROXY", "socks4://127.0.0.1:1080")

    async def describe() -> None:
        async with connect(SignIn.model_construct(issuer="https://192.0.2.1"), DEFAULT) as provider:
            await provider.describe()

    with pytest.raises(NotReady, match="HTTPS_PROXY is not the URL of a proxy"):
        asyncio.run(describe())


def test_a_client_can_use_socks(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("ALL_PROXY", f"socks5://127.0.0.1:{free_port()}")
    with Client("http://192.0.2.53:8300") as client, pytest.raises(Unreachable, match="Connection refused"):
        client.status()


def test_errors_name_a_stopped_proxy_without_its_password(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    address = f"127.0.0.1:{free_port()}"
    monkeypatch.setenv("HTTPS_PROXY", f"http://user:secret@{address}")
    with Client("https://192.0.2.53:8443") as client, pytest.raises(Unreachable) as of_node:
        client.status()
    with pytest.raises(LayerRefused) as of_download:
        download("https://192.0.2.53/lines.csv", tmp_path, lambda *_: None)
    for error in (of_node.value, of_download.value):
        assert f"through the proxy http://{address}" in str(error)
    assert "trunkline serve" not in str(of_node.value)


def test_a_download_chooses_the_proxy_again_after_a_redirect(monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    class Files(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            self.send_response(200 if self.path == "/moved" else 302)
            self.send_header("Location", f"http://127.0.0.1:{server.server_port}/moved")
            self.end_headers()
            self.wfile.write(b"content")

    with HTTPServer(("127.0.0.1", 0), Files) as server, http_proxy(server.server_port) as proxy:
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        monkeypatch.setenv("HTTP_PROXY", proxy.url)
        monkeypatch.setenv("NO_PROXY", "localhost,fd00::/8")
        try:
            path = download("http://192.0.2.53/lines.csv", tmp_path, lambda *_: None)
        finally:
            server.shutdown()
    assert (path.read_text(), len(proxy.seen)) == ("content", 1)
