"""Alerts trust the authorities and use the proxy that other connections do, and arrive as their services expect."""

import hmac
import os
import ssl
import subprocess
from base64 import b64encode
from urllib.parse import parse_qs, urlsplit

import pytest
from apprise.plugins.dingtalk import NotifyDingTalk

from tests.alerts.sent_alerts import group
from tests.support.local_servers import MailServer, Webhook
from tests.support.middleboxes import http_proxy
from tests.support.ports import free_port
from trunkline.alerts import send
from trunkline.alerts.attempt import send_test

pytestmark = pytest.mark.anyio

MAIL = "from=gtm%40example.com&to=ops%40example.com"


@pytest.fixture(autouse=True)
def without_variables(monkeypatch):
    for name in [name for name in os.environ if name.lower().endswith(("_proxy", "_ca_bundle"))]:
        monkeypatch.delenv(name)


@pytest.fixture(scope="module")
def company(tmp_path_factory):
    """An authority without a key usage, which strict verification refuses, and the context of its server."""
    folder = tmp_path_factory.mktemp("company")
    request = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes"
    for options in (
        "-subj /CN=company -keyout ca.key -out ca.pem",
        "-subj /CN=server -keyout key.pem -out cert.pem -CA ca.pem -CAkey ca.key -addext subjectAltName=IP:127.0.0.1",
    ):
        subprocess.run(f"{request} {options}".split(), cwd=folder, check=True, capture_output=True)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(folder / "cert.pem", folder / "key.pem")
    return folder / "ca.pem", context


async def outcome(url):
    (result,) = await send_test(group(url))
    return result.detail


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("server", "url", "variable"),
    [
        (Webhook, "jsons://127.0.0.1:{}/hook", "SSL_CERT_FILE"),
        (Webhook, "jsons://127.0.0.1:{}/hook", "REQUESTS_CA_BUNDLE"),
        (MailServer, "mailtos://127.0.0.1:{}?mode=ssl&" + MAIL, "SSL_CERT_FILE"),
    ],
)
async def test_the_authority_of_a_company_is_trusted_once_it_is_named(server, url, variable, company, monkeypatch):
    authority, context = company
    async with server().serving(context) as receiver:
        assert await outcome(url.format(receiver.port)) == "the TLS certificate is not trusted"
        monkeypatch.setenv(variable, str(authority))
        assert await outcome(url.format(receiver.port)) == "sent"


@pytest.mark.parametrize(
    ("url", "mode"),
    [
        (f"mailtos://gtm:secret@mail.example.com:465?{MAIL}", "ssl"),
        (f"mailto://mail.example.com:465?{MAIL}", "ssl"),
        ("mailtos://gtm:secret@mail.example.com:465/ops@example.com", "ssl"),
        (f"mailtos://mail.example.com:465?mode=starttls&{MAIL}", "starttls"),
        (f"mailtos://mail.example.com:587?{MAIL}", "starttls"),
    ],
)
def test_mail_to_port_465_begins_with_tls(url, mode):
    assert send.plugin_of(url).secure_mode == mode


async def test_dingtalk_gets_a_signature_that_is_encoded_once(monkeypatch):
    monkeypatch.setattr(NotifyDingTalk, "notify_url", "http://192.0.2.1/robot/send?access_token={token}")
    async with Webhook(body=b'{"errcode":0}').serving() as robot:
        with http_proxy(robot.port) as proxy:
            monkeypatch.setenv("HTTP_PROXY", proxy.url)
            assert await outcome(f"dingtalk://SECRET@{'ab' * 32}") == "sent"
    query = parse_qs(urlsplit(proxy.seen[0].split()[1].decode()).query)
    signed_text = f"{query['timestamp'][0]}\nSECRET".encode()
    assert query["sign"] == [b64encode(hmac.digest(b"SECRET", signed_text, "sha256")).decode()]


async def test_a_proxy_gets_its_password_and_is_left_out_for_this_machine(monkeypatch):
    async with Webhook().serving() as hook:
        with http_proxy(hook.port) as proxy:
            monkeypatch.setenv("ALL_PROXY", f"http://gtm:p%40ss@127.0.0.1:{proxy.port}")
            monkeypatch.setenv("NO_PROXY", "fd00::/8")
            assert [await outcome(url) for url in (hook.url, "json://192.0.2.1/hook")] == ["sent", "sent"]
    (request,) = proxy.seen
    assert b64encode(b"gtm:p@ss") in request


@pytest.mark.parametrize(
    ("scheme", "cause"),
    [("http", "no connection through the proxy http://127.0.0.1:"), ("socks4", "is not the URL of a proxy")],
)
async def test_a_failure_names_the_proxy_and_no_secret(scheme, cause, monkeypatch):
    monkeypatch.setenv("HTTPS_PROXY", f"{scheme}://gtm:secret@127.0.0.1:{free_port()}")
    detail = await outcome("jsons://192.0.2.1/secret")
    assert (cause in detail, "secret" in detail) == (True, False)
