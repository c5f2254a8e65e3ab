"""TLS handshakes of a check: without `verify` as tolerant as `curl -k`, with it the same on every Python version."""

import asyncio
import ssl
import warnings
from datetime import UTC, datetime, timedelta
from pathlib import Path
from typing import Any

import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from tests.checks.web_servers import responding, serve
from trunkline.checks import connection
from trunkline.checks.connection import tls_context
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

AUTHORITY, NAME = (
    x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, name)]) for name in ("Private CA", "www.example.com")
)


def certificate(folder: Path, bits: int = 2048) -> Path:
    """A server's key and certificate, and the private authority that signed it, as created by `openssl req -x509`:
    without key usage."""
    authority = rsa.generate_private_key(65537, 2048)
    key = rsa.generate_private_key(65537, bits)
    chain = signed(AUTHORITY, authority, authority, ca=True), signed(NAME, key, authority, ca=False)
    private = key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption())
    path = folder / f"{bits}.pem"
    path.write_bytes(private + b"".join(issued.public_bytes(Encoding.PEM) for issued in reversed(chain)))
    return path


def signed(name: x509.Name, key: rsa.RSAPrivateKey, by: rsa.RSAPrivateKey, *, ca: bool) -> x509.Certificate:
    now = datetime.now(UTC)
    authority = x509.AuthorityKeyIdentifier.from_issuer_public_key(by.public_key())
    return (
        x509.CertificateBuilder(AUTHORITY, name, key.public_key(), x509.random_serial_number())
        .not_valid_before(now - timedelta(days=1))
        .not_valid_after(now + timedelta(days=30))
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
        .add_extension(authority, critical=False)
        .add_extension(x509.BasicConstraints(ca=ca, path_length=None), critical=True)
        .add_extension(x509.SubjectAlternativeName([x509.DNSName("www.example.com")]), critical=False)
        .sign(by, hashes.SHA256())
    )


def server(pem: Path, ciphers: str = "DEFAULT", newest: ssl.TLSVersion = ssl.TLSVersion.TLSv1_2) -> ssl.SSLContext:
    """The server side of TLS, limited to this version and these ciphers."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.set_ciphers(f"{ciphers}:@SECLEVEL=0")
    context.load_cert_chain(pem)
    with warnings.catch_warnings():
        warnings.simplefilter("ignore", DeprecationWarning)
        context.minimum_version = context.maximum_version = newest
    return context


async def check(context: ssl.SSLContext, **fields: Any) -> Observation:
    monitor = {"name": "web", "protocol": "https", "timeout": 2, "host": "www.example.com", **fields}
    async with serve(responding("200 OK"), tls=context) as port:
        return await NetworkProber().check(Monitor.model_validate(monitor), "127.0.0.1", port)


OLD = {
    "RSA key exchange": {"ciphers": "AES256-GCM-SHA384"},
    "SHA-1": {"ciphers": "ECDHE-RSA-AES128-SHA"},
    "CBC and RSA": {"ciphers": "AES128-SHA"},
    "TLS 1.1": {"newest": ssl.TLSVersion.TLSv1_1},
    "TLS 1.0": {"newest": ssl.TLSVersion.TLSv1},
}


@pytest.mark.slow_cases
@pytest.mark.parametrize("old", OLD.values(), ids=OLD)
async def test_old_ciphers_and_versions_are_accepted(tmp_path: Path, old: dict[str, Any]) -> None:
    seen = await check(server(certificate(tmp_path), **old))
    assert seen.ok, seen.detail


async def test_small_key_is_accepted_unless_verification_is_enabled(tmp_path: Path, trust: Any) -> None:
    small = trust(certificate(tmp_path, 1024))
    assert (await check(server(small))).ok
    assert "key too weak" in (await check(server(small), verify=True)).detail


@pytest.mark.parametrize("verify", [False, True])
async def test_server_without_secure_renegotiation_is_accepted(verify: bool) -> None:
    """The server starts the handshake without that extension, and the check continues instead of refusing."""
    hello = b"\x03\x03" + b"r" * 32 + b"\0" + b"\x00\x9d" + b"\0"  # TLS 1.2, no session, AES256-GCM-SHA384
    message = b"\x02" + len(hello).to_bytes(3) + hello

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.read(10_000)
        writer.write(b"\x16\x03\x03" + len(message).to_bytes(2) + message)
        await reader.read()
        writer.close()

    monitor = Monitor.model_validate({"name": "web", "protocol": "https", "timeout": 0.3, "verify": verify})
    async with await asyncio.start_server(accept, "127.0.0.1", 0) as listening:
        seen = await NetworkProber().check(monitor, "127.0.0.1", listening.sockets[0].getsockname()[1])
    assert seen.detail == "no answer within 0.3 s"


@pytest.fixture
def trust(monkeypatch: pytest.MonkeyPatch) -> Any:
    """This machine trusts the certificates of a file, with defaults as strict as those of Python 3.13."""
    usual = ssl.create_default_context

    def strict() -> ssl.SSLContext:
        context = usual()
        context.verify_flags |= ssl.VERIFY_X509_STRICT
        return context

    def use(pem: Path) -> Path:
        monkeypatch.setenv("SSL_CERT_FILE", str(pem))
        return pem

    monkeypatch.setattr(ssl, "create_default_context", strict)
    monkeypatch.setattr(connection, "tls_context", tls_context.__wrapped__)
    return use


@pytest.mark.parametrize("cipher", ["DEFAULT", "AES256-GCM-SHA384"])
async def test_private_authority_without_key_usage_is_trusted_on_every_python(
    tmp_path: Path, trust: Any, cipher: str
) -> None:
    seen = await check(server(trust(certificate(tmp_path)), cipher), verify=True)
    assert seen.ok, seen.detail


@pytest.mark.slow
async def test_body_ending_with_the_connection_needs_no_tls_close_notify(tmp_path: Path) -> None:
    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        writer.write(b"HTTP/1.1 200 OK\r\n\r\nall is well")
        await writer.drain()
        await asyncio.sleep(0.01)
        writer.transport.abort()

    monitor = {"name": "web", "protocol": "https", "timeout": 2, "body_text": "all is well"}
    async with serve(answer, tls=server(certificate(tmp_path))) as port:
        seen = await NetworkProber().check(Monitor.model_validate(monitor), "127.0.0.1", port)
    assert seen.ok, seen.detail
