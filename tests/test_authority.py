"""Members verify the certificates that an installation's authority signs, with OpenSSL's strict rules."""

import ssl
import time
from pathlib import Path

import pytest

from tests.support.handshakes import handshake
from trunkline.authority import KeyPair, endorse, key_hash, make_authority, member_context, sign_node

DAY = 86_400
AUTHORITY = make_authority()


def server_with(node: KeyPair, folder: Path, *endorsements: str) -> ssl.SSLContext:
    path = folder / "node.pem"
    path.write_text("".join([node.key, node.certificate, *endorsements]))
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(path)
    return context


@pytest.mark.parametrize("days_ahead", [0, 29, -89])
def test_a_member_accepts_a_node_at_any_address_although_their_clocks_differ(days_ahead: int, tmp_path: Path) -> None:
    node = sign_node(AUTHORITY, time.time() + days_ahead * DAY)
    assert handshake(member_context(AUTHORITY.certificate), server_with(node, tmp_path), "192.0.2.1")


@pytest.mark.parametrize(
    ("signer", "days_ahead", "cause"),
    [
        (make_authority(), 0, "unable to get local issuer"),
        (AUTHORITY, 31, "not yet valid"),
        (AUTHORITY, -91, "expired"),
    ],
)
def test_a_member_refuses_other_certificates(signer: KeyPair, days_ahead: int, cause: str, tmp_path: Path) -> None:
    node = sign_node(signer, time.time() + days_ahead * DAY)
    with pytest.raises(ssl.SSLCertVerificationError, match=cause):
        handshake(member_context(AUTHORITY.certificate), server_with(node, tmp_path))


@pytest.mark.parametrize("host", ["ns1.example.com", "192.0.2.1", "2001:db8::1"])
def test_other_clients_verify_the_hosts_of_a_node(host: str, tmp_path: Path) -> None:
    server = server_with(sign_node(AUTHORITY, time.time(), [host]), tmp_path)
    client = ssl.create_default_context(cadata=AUTHORITY.certificate)
    client.verify_flags |= ssl.VERIFY_X509_STRICT | ssl.VERIFY_X509_PARTIAL_CHAIN  # the defaults of Python 3.13
    assert handshake(client, server, host)
    with pytest.raises(ssl.SSLCertVerificationError, match="mismatch"):
        handshake(client, server, "ns2.example.com")


def test_members_of_former_authorities_accept_a_node_of_the_newest_but_not_the_reverse(tmp_path: Path) -> None:
    second = make_authority()
    third = make_authority()
    server = server_with(sign_node(third, time.time()), tmp_path, endorse(third, second), endorse(second, AUTHORITY))
    for authority in (AUTHORITY, second, third):
        assert handshake(member_context(authority.certificate), server)
    removed = server_with(sign_node(second, time.time()), tmp_path, endorse(second, AUTHORITY))
    with pytest.raises(ssl.SSLCertVerificationError):
        handshake(member_context(third.certificate), removed)


def test_the_hash_identifies_the_key() -> None:
    other = make_authority()
    assert key_hash(AUTHORITY.certificate) == key_hash(endorse(AUTHORITY, other))
    assert key_hash(AUTHORITY.certificate) != key_hash(other.certificate)


@pytest.mark.parametrize(
    "text",
    ["", AUTHORITY.key, AUTHORITY.certificate[:200], AUTHORITY.certificate + make_authority().certificate],
    ids=["empty", "key", "cut", "two"],
)
def test_only_a_single_certificate_has_a_hash(text: str) -> None:
    with pytest.raises(ValueError, match=r"certificate|PEM"):
        key_hash(text)
