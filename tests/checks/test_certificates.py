"""What an https check requires of the server's certificate: nothing, unless the monitor enables verification."""

import ssl
from collections.abc import Iterator
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import certifi
import pytest
import trustme

from tests.checks.conftest import Serve
from tests.checks.web_servers import responding, serve
from trunkline.checks import connection
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.http import HttpMonitor, HttpsMonitor
from trunkline.documents.monitors.requests import HttpReply, SeenCertificate
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.health.observation import Observation
from trunkline.health.web.response import Response
from trunkline.reasons.durations import DAY
from trunkline.runtime import browser_view

pytestmark = pytest.mark.anyio


def secure(**fields: Any) -> HttpsMonitor:
    return HttpsMonitor.model_validate({"name": "web", "protocol": "https", "timeout": 30, **fields})


async def check(context: ssl.SSLContext, at: str = "127.0.0.1", **fields: Any) -> Observation:
    async with serve(responding("200 OK"), at, context) as port:
        return await NetworkProber().check(secure(**fields), at, port)


@pytest.mark.slow
async def test_untrusted_certificate_passes_unless_verification_is_enabled(tls: ssl.SSLContext) -> None:
    assert (await check(tls, host="other.example")).ok
    seen = await check(tls, host="other.example", verify=True)
    assert not seen.ok
    assert seen.detail.startswith("its certificate is not trusted: ")


@pytest.mark.usefixtures("trusted")
@pytest.mark.parametrize(
    ("host", "at", "ok"),
    [
        ("www.example.com", "127.0.0.1", True),
        ("www.example.org", "127.0.0.1", False),
        (None, "127.0.0.1", True),
        (None, "::1", True),
    ],
)
async def test_verified_certificate_must_match_the_requested_name_or_address(
    certified: Serve, host: str | None, at: str, ok: bool
) -> None:
    seen = await check(certified("www.example.com", "127.0.0.1", "::1"), at, host=host, verify=True)
    assert seen.ok is ok, seen.detail
    assert ok or "certificate is not valid for 'www.example.org'" in seen.detail


@pytest.mark.usefixtures("trusted", "fresh_authorities")
async def test_expired_certificate_is_not_trusted(certified: Serve) -> None:
    over = certified("www.example.com", not_after=datetime.now(UTC) - timedelta(days=1))
    seen = await check(over, host="www.example.com")
    assert seen.ok
    assert "; the certificate has expired (20" in seen.detail
    seen = await check(over, host="www.example.com", verify=True)
    assert (seen.ok, seen.detail) == (False, "its certificate is not trusted: the certificate has expired")


@pytest.mark.parametrize(("fails", "ok"), [(False, True), (True, False)])
async def test_near_expiry_is_reported_and_fails_if_configured(certified: Serve, fails: bool, ok: bool) -> None:
    expiry = datetime.now(UTC) + timedelta(days=9, hours=1)
    soon = certified("www.example.com", not_after=expiry)
    seen = await check(soon, certificate_days=10, certificate_fails=fails)
    assert seen.ok is ok
    assert seen.detail.startswith("HTTP 200 in ")
    assert seen.detail.endswith(f"; the certificate expires in 9 days ({expiry:%Y-%m-%d})")
    assert "certificate" not in (await check(soon, certificate_days=9, certificate_fails=fails)).detail


@pytest.mark.parametrize(("host", "is_reported"), [("www.example.com", True), ("localhost", False)])
async def test_only_the_checked_server_s_certificate_counts_after_a_redirect(
    certified: Serve, host: str, is_reported: bool
) -> None:
    over = certified(host, not_after=datetime.now(UTC) - timedelta(days=1))
    monitor = HttpMonitor(name="web", protocol="http", host="www.example.com", follow_redirects=True)
    async with (
        serve(responding("200 OK"), tls=over) as secure_port,
        serve(responding("301 Moved", b"", f"Location: https://{host}:{secure_port}/")) as port,
    ):
        seen = await NetworkProber().check(monitor, "127.0.0.1", port)
    assert seen.ok
    assert ("the certificate has expired" in seen.detail) is is_reported


@pytest.fixture
def fresh_authorities() -> Iterator[None]:
    """The authorities of this machine are read once, and results are cached."""
    caches = browser_view._authorities, browser_view._examine
    for cached in caches:
        cached.cache_clear()
    yield
    for cached in caches:
        cached.cache_clear()


@pytest.mark.usefixtures("trusted", "fresh_authorities")
@pytest.mark.parametrize(
    ("fields", "issuer", "refusal"),
    [
        ({"host": "www.example.com"}, "intermediate", ""),
        ({"host": "www.example.com"}, "intermediate that is not sent", "it is not signed by a CA"),
        ({"host": "www.example.com"}, "unknown", "it is not signed by a CA"),
        ({"host": "example.com"}, "intermediate", "the certificate is not valid for 'example.com'"),
        ({"host": "example.com", "tls_name": "cdn.example.com"}, "intermediate", ""),
        ({"host": "example.com", "sni": False}, "unknown", ""),
        ({}, "unknown", ""),
    ],
)
async def test_a_certificate_that_browsers_refuse_is_reported_and_passes(
    authority: trustme.CA, fields: dict[str, Any], issuer: str, refusal: str
) -> None:
    issued = (trustme.CA() if issuer == "unknown" else authority.create_child_ca()).issue_cert("*.example.com")
    if issuer == "intermediate that is not sent":
        issued = trustme.LeafCert(issued.private_key_pem.bytes(), issued.cert_chain_pems[0].bytes(), [])
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    issued.configure_cert(context)
    seen = await check(context, **fields)
    _, _, cause = seen.detail.partition("; browsers refuse its certificate: ")
    assert seen.ok
    assert cause.startswith(refusal)
    assert bool(cause) == bool(refusal)


@pytest.mark.parametrize(("life", "left", "is_reported"), [(90, 16, False), (90, 14, True), (398, 31, False)])
async def test_by_default_an_expiry_is_reported_in_the_last_sixth_of_the_life(
    certified: Serve, life: int, left: int, is_reported: bool
) -> None:
    expiry = datetime.now(UTC) + timedelta(days=left)
    seen = await check(certified("www.example.com", not_before=expiry - timedelta(days=life), not_after=expiry))
    assert seen.ok
    assert ("the certificate expires in" in seen.detail) is is_reported


LEFT = [(30.0, None), (29.9, "expires in 29 days"), (0.5, "expires in less than a day"), (-0.1, "has expired")]


@pytest.mark.parametrize(("days", "warning"), LEFT)
def test_remaining_days_are_rounded_down(days: float, warning: str | None) -> None:
    finding = secure(certificate_days=30).judge(HttpReply(200, 0.1, certificate=SeenCertificate(days * DAY)))
    assert str(finding.reason) == "HTTP 200 in 100 ms" + (f"; the certificate {warning}" if warning else "")


@pytest.mark.usefixtures("trusted", "fresh_authorities")
@pytest.mark.parametrize(
    ("name", "days", "symptoms"), [("mail", 900, []), ("other", 900, ["wrong_name"]), ("mail", -1, ["expired"])]
)
async def test_a_tcp_check_over_tls_passes_and_shows_the_certificate(certified, name, days, symptoms):
    context = certified(f"{name}.example.com", not_after=datetime.now(UTC) + timedelta(days=days))
    monitor = TcpMonitor(
        name="imap", protocol="tcp", tls=True, tls_name="mail.example.com", send="GET / HTTP/1.0\r\n\r\n", timeout=30
    )
    async with serve(responding("200 OK"), "127.0.0.1", context) as port:
        seen = await NetworkProber().check(monitor, "127.0.0.1", port)
    response = Response.of_pass(monitor, seen.reason)
    assert (seen.ok, response.has_certificate, list(response.symptoms)) == (True, True, symptoms)


@pytest.mark.usefixtures("trusted")
@pytest.mark.parametrize(
    ("name", "passes"),
    [("*.example.com", True), ("*.example.net", False), ("www.example.com", False), ("example.com", False)],
)
async def test_a_wildcard_covers_a_label_with_an_underscore(certified: Serve, name: str, passes: bool) -> None:
    seen = await check(certified(name), host="my_shop.example.com", verify=True)
    assert seen.ok is passes
    assert passes or seen.detail.endswith("not valid for 'my_shop.example.com'")


async def test_a_name_with_an_underscore_needs_a_trusted_chain_too(certified: Serve) -> None:
    seen = await check(certified("*.example.com"), host="my_shop.example.com", verify=True)
    assert (seen.ok, seen.reason.code) == (False, "certificate_untrusted")


@pytest.mark.parametrize("verify", [False, True])
async def test_checks_trust_the_present_roots_and_those_of_browsers(
    authority: trustme.CA, certified: Serve, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, verify: bool
) -> None:
    async def is_trusted() -> bool:
        connection._root_files._due = 0.0  # a second has passed
        seen = await check(certified("www.example.com"), host="www.example.com", verify=verify, timeout=30)
        return "certificate_of_unknown_authority" not in seen.reason.codes

    authority.cert_pem.write_to_path(tmp_path / "mozilla.pem")
    trustme.CA().cert_pem.write_to_path(tmp_path / "named.pem")
    with monkeypatch.context() as machine:
        machine.setattr(certifi, "where", lambda: str(tmp_path / "mozilla.pem"))
        machine.delenv("SSL_CERT_DIR", raising=False)
        machine.setenv("SSL_CERT_FILE", str(tmp_path / "named.pem"))
        assert not await is_trusted()
        machine.delenv("SSL_CERT_FILE")
        assert await is_trusted()
        machine.setenv("SSL_CERT_FILE", str(tmp_path / "named.pem"))
        assert not await is_trusted()
        authority.cert_pem.write_to_path(tmp_path / "named.pem", append=True)
        assert await is_trusted()
    assert not await is_trusted()
