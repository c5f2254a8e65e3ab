"""Which servers of a node use TLS, by its options."""

from ipaddress import ip_address
from pathlib import Path
from typing import Any

import pytest
import typer

from trunkline.runtime.tls_files import TlsFiles
from trunkline.serve.options import console_tls, read_tls
from trunkline.serve.own_hosts import own_hosts
from trunkline.serve.settings import Settings

FILES = TlsFiles(Path("cert.pem"), Path("key.pem"))
HTTPS = "192.0.2.1:8443"


@pytest.mark.parametrize(
    ("https", "console", "expected"),
    [
        (HTTPS, None, None),
        (HTTPS, ("127.0.0.1", 8301), None),
        (HTTPS, ("::1", 8301), None),
        (HTTPS, ("192.0.2.1", 8301), FILES),
        (None, ("0.0.0.0", 8301), FILES),
    ],
)
def test_console_beyond_loopback_uses_tls(
    https: str | None, console: tuple[str, int] | None, expected: TlsFiles | None
) -> None:
    assert console_tls(FILES, https, console) == expected


def test_incomplete_options_are_refused() -> None:
    with pytest.raises(typer.BadParameter, match="--tls-client-ca needs --tls-cert"):
        read_tls(None, None, Path("ca.pem"))
    with pytest.raises(typer.BadParameter, match="nothing uses the certificate"):
        console_tls(FILES, None, ("127.0.0.1", 8301))
    with pytest.raises(typer.BadParameter, match="go together"):
        read_tls(Path("cert.pem"), None, None)


@pytest.mark.parametrize(
    ("options", "advertise", "hosts"),
    [
        ({"https": HTTPS}, "https://192.0.2.1:8443", ["192.0.2.1"]),
        ({"https": "[2001:db8::1]:8443"}, "https://[2001:db8::1]:8443", ["2001:db8::1"]),
        ({"https": "0.0.0.0:8443"}, "https://192.0.2.9:8443", ["192.0.2.9"]),
        ({"https": "192.0.2.1:0"}, "", []),
        ({"https": HTTPS, "advertise": "https://NS1.example"}, "https://NS1.example", ["192.0.2.1", "ns1.example"]),
        ({"https": "0.0.0.0:8443", "advertise": "https://例.example"}, "https://例.example", ["xn--fsq.example"]),
        ({"https": HTTPS, "tls_cert": FILES.certificate, "tls_key": FILES.key}, "", ["192.0.2.1"]),
    ],
)
def test_url_and_hosts_follow_from_the_https_address(
    options: dict[str, Any], advertise: str, hosts: list[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("trunkline.serve.own_hosts.main_address", lambda: ip_address("192.0.2.9"))
    settings = Settings(**options)
    assert settings.advertise == advertise
    assert set(own_hosts(settings.https, settings.advertise)) == {*hosts, "localhost", "127.0.0.1", "::1"}


@pytest.mark.parametrize(
    ("options", "url"),
    [
        ({"advertise": "https://proxy.example"}, ""),
        ({"https": "127.0.0.1:8443"}, ""),
        ({"https": "127.0.0.1:8443", "advertise": "https://127.0.0.1:8443"}, "https://127.0.0.1:8443"),
        ({"https": HTTPS, "advertise": "http://192.0.2.1:8300"}, "https://192.0.2.1:8443"),
        ({"https": HTTPS, "tls_cert": FILES.certificate, "tls_key": FILES.key}, "https://192.0.2.1:8443"),
    ],
)
def test_invitations_name_the_https_port_unless_it_is_only_on_loopback(options: dict[str, Any], url: str) -> None:
    assert Settings(**options).https_url == url
