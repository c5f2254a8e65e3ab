"""The host of a monitor: one spelling for a name, and a remedy for names that no server can have."""

import pytest

from tests.support import given
from trunkline.documents.validation.check import check
from trunkline.store.document_codec import body_of, document_of

SPELLINGS = {
    "www.example.com": "www.example.com",
    "www.example.com.": "www.example.com",
    "WWW.Example.COM:8080": "www.example.com:8080",
    "www.example.com.:8080": "www.example.com:8080",
    "bücher.example": "xn--bcher-kva.example",
    "商店。例え": "xn--czrs0t.xn--r8jz45g",
    "a_b.example": "a_b.example",
    "localhost": "localhost",
    "192.0.2.1:81": "192.0.2.1:81",
    "[2001:DB8::1]:81": "[2001:db8::1]:81",
}


@pytest.mark.parametrize("protocol", ["http", "https", "grpc"])
@pytest.mark.parametrize(("written", "spelling"), SPELLINGS.items())
def test_hosts_are_normalized(protocol: str, written: str, spelling: str) -> None:
    monitor = given.monitor(protocol=protocol, host=written)
    assert monitor.host == spelling  # type: ignore[attr-defined]
    assert not check(given.config(monitor), ())


IMPOSSIBLE = {
    "www..example.com": "a label is empty",
    "*.example.com": "a wildcard is not allowed",
    "www.exa$mple.com": "$ is not allowed",
    "192.0.2.256": "it ends with a number, but is not an IPv4 address",
    "a" * 64 + ".example": "it is longer than 253 characters, or a label is longer than 63",
    "ab." * 90 + "example": "it is longer than 253 characters, or a label is longer than 63",
}


@pytest.mark.parametrize("protocol", ["http", "https", "grpc"])
@pytest.mark.parametrize(("host", "why"), IMPOSSIBLE.items())
def test_an_invalid_host_is_refused_but_a_stored_one_stays_readable(protocol: str, host: str, why: str) -> None:
    monitor = given.monitor(protocol=protocol, host=host)
    (problem,) = check(given.config(monitor), ())
    assert (problem.place, problem.field) == ("monitor web", "host")
    assert problem.reason.parts[0] == f"{host} is not a valid host name: {why}"
    assert "such as www.example.com" in problem.reason.parts[1]
    assert document_of("monitor", "web", body_of(monitor)) == monitor


@pytest.mark.parametrize("host", ["a b", "a/b", "a@b", "a:99999", "[zz]", "ü" * 70 + ".example"])
def test_text_that_cannot_be_a_host_is_refused(host: str) -> None:
    with pytest.raises(ValueError, match="is not a host"):
        given.monitor(protocol="http", host=host)
