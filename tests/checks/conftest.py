"""Fixtures that the tests of several protocols use."""

import ssl
from collections.abc import Callable
from pathlib import Path

import pytest
import trustme

from trunkline.checks import connection
from trunkline.checks.connection import tls_context

Serve = Callable[..., ssl.SSLContext]
"""Returns the TLS context of a server with a certificate for these names, optionally with `not_after`."""


@pytest.fixture
def anyio_backend() -> tuple[str, dict[str, bool]]:
    """The event loop that nodes and agents use."""
    return "asyncio", {"use_uvloop": True}


@pytest.fixture(scope="session")
def authority() -> trustme.CA:
    """The authority that signs the test certificates; it is trusted only if a test says so."""
    return trustme.CA()


@pytest.fixture(scope="session")
def certified(authority: trustme.CA) -> Serve:
    def make(*names: str, **validity: object) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        authority.issue_cert(*names, **validity).configure_cert(context)  # type: ignore[arg-type]
        return context

    return make


@pytest.fixture(scope="session")
def tls(certified: Serve) -> ssl.SSLContext:
    """The server side of TLS, with an untrusted certificate for a different name."""
    return certified("other.example")


@pytest.fixture
def trusted(authority: trustme.CA, monkeypatch: pytest.MonkeyPatch, tmp_path: Path) -> None:
    """This machine trusts the authority during the test."""
    authority.cert_pem.write_to_path(str(tmp_path / "authority.pem"))
    monkeypatch.setenv("SSL_CERT_FILE", str(tmp_path / "authority.pem"))
    monkeypatch.setattr(connection, "tls_context", tls_context.__wrapped__)
