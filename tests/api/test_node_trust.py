"""Which servers a client accepts, and that a certificate is renewed while requests are sent."""

import ssl
import time
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread
from typing import Any

import pytest
import trustme

from tests.support.middleboxes import name_filter
from trunkline.client import Client
from trunkline.documents.node_documents import Authority
from trunkline.errors import Unreachable
from trunkline.node.loops.authority import new_authority
from trunkline.runtime.signed_certificate import SignedCertificate
from trunkline.runtime.tls import Certificate
from trunkline.runtime.tls_files import TlsFiles
from trunkline.runtime.trusted_authority import AUTHORITY_FILE, TrustedAuthority

DAY = 86_400
OURS = new_authority(0)
OTHERS = new_authority(0)
COMPANY = trustme.CA()


@dataclass
class Server:
    """What a server has seen: the token of each request."""

    url: str = ""
    tokens: list[str] = field(default_factory=list)


@contextmanager
def serving(context: Callable[[], ssl.SSLContext | None]) -> Iterator[Server]:
    """A server that closes each connection after one request, so that each request needs a handshake."""
    seen = Server()

    class Request(BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            seen.tokens.append(self.headers["Authorization"])
            self.send_response(204)
            self.end_headers()

        def log_message(self, *arguments: Any) -> None:
            pass

    class TlsServer(ThreadingHTTPServer):
        def finish_request(self, request: Any, client_address: Any) -> None:
            current = context()
            assert current
            with suppress(OSError), current.wrap_socket(request, server_side=True) as connection:
                Request(connection, client_address, self)

    with TlsServer(("127.0.0.1", 0), Request) as server:
        seen.url = f"https://127.0.0.1:{server.server_port}"
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        try:
            yield seen
        finally:
            server.shutdown()


def signed_by(authority: Authority, days_ahead: int = 0) -> ssl.SSLContext | None:
    """The certificate has no host of the server, as behind NAT."""
    return SignedCertificate(lambda: authority, clock=lambda: time.time() + days_ahead * DAY).current()


def issued_for(host: str) -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    COMPANY.issue_cert(host).configure_cert(context)
    return context


def proxy_for(host: str) -> ssl.SSLContext:
    """Ends a handshake that has an unknown name. Clients send no name for an IP address."""
    context = issued_for(host)
    context.sni_callback = lambda connection, name, _: ssl.ALERT_DESCRIPTION_UNRECOGNIZED_NAME if name else None
    return context


@pytest.fixture
def member(tmp_path: Path) -> TrustedAuthority:
    (tmp_path / AUTHORITY_FILE).write_text(OURS.certificate)
    return TrustedAuthority(tmp_path)


@pytest.fixture(autouse=True)
def trusted_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    path = tmp_path / "ca.pem"
    COMPANY.cert_pem.write_to_path(path)
    monkeypatch.setenv("TRUNKLINE_CA_CERT", str(path))
    return path


def report(client: Client) -> None:
    client.request("POST", "/v1/reports")


@pytest.mark.parametrize(
    "context", [signed_by(OURS), issued_for("127.0.0.1"), proxy_for("127.0.0.1")], ids=["signed", "file", "proxy"]
)
def test_a_member_reaches_servers_of_both_kinds(context: ssl.SSLContext, member: TrustedAuthority) -> None:
    with serving(lambda: context) as server, Client(server.url, "secret", authority=member) as client:
        report(client)
        report(client)
    assert server.tokens == ["Bearer secret"] * 2


@pytest.mark.parametrize(
    ("context", "is_member", "cause"),
    [
        (signed_by(OTHERS), True, "not from this installation's CA.*new invitation.*TRUNKLINE_CA_CERT"),
        (signed_by(OURS), False, "unknown CA.*TRUNKLINE_CA_CERT.*trunkline nodes authority"),
        (signed_by(OURS, days_ahead=40), True, "not yet valid.*clocks"),
        (issued_for("other.example.com"), True, "not valid for '127.0.0.1'"),
    ],
    ids=["other installation", "no member", "clock", "other name"],
)
def test_a_refused_server_gets_no_token_and_the_error_names_the_cause(
    context: ssl.SSLContext, is_member: bool, cause: str, member: TrustedAuthority
) -> None:
    with (
        serving(lambda: context) as server,
        Client(server.url, "secret", authority=member if is_member else None) as client,
        pytest.raises(Unreachable, match=cause),
    ):
        report(client)
    assert server.tokens == []


@pytest.mark.parametrize("has_file", [False, True])
def test_a_starting_node_is_not_taken_for_one_of_another_installation(
    has_file: bool, member: TrustedAuthority, tmp_path: Path
) -> None:
    signed = SignedCertificate(lambda: None)
    path = tmp_path / "cert.pem"
    trustme.CA().issue_cert("127.0.0.1").private_key_and_cert_chain_pem.write_to_path(path)
    with_file = Certificate(TlsFiles(path, path), for_members=signed.current).context.newest
    with (
        serving(lambda: with_file if has_file else signed.listening_context()) as server,
        Client(server.url, authority=member) as client,
        pytest.raises(Unreachable, match="just starting"),
    ):
        report(client)


def test_a_node_that_breaks_off_the_first_handshakes_is_not_taken_for_a_stranger(member: TrustedAuthority) -> None:
    without_certificate = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    contexts = iter([without_certificate, without_certificate])
    working = signed_by(OURS)
    with serving(lambda: next(contexts, working)) as server, Client(server.url, "secret", authority=member) as client:
        report(client)
    assert server.tokens == ["Bearer secret"]


def test_behind_a_filter_of_names_a_member_connects_and_still_verifies(member: TrustedAuthority) -> None:
    contexts = [signed_by(OURS)]
    with (
        serving(lambda: contexts[-1]) as server,
        name_filter(int(server.url.rpartition(":")[2])) as box,
        Client(f"https://127.0.0.1:{box.port}", "secret", authority=member) as client,
    ):
        report(client)
        assert len(box.seen) == 1
        contexts.append(signed_by(OTHERS))
        with pytest.raises(Unreachable, match="not from this installation's CA"):
            report(client)
    assert server.tokens == ["Bearer secret"]


def test_a_node_with_a_file_for_another_host_is_reached_by_the_fixed_name(
    member: TrustedAuthority, tmp_path: Path
) -> None:
    path = tmp_path / "cert.pem"
    COMPANY.issue_cert("ns1.example.com").private_key_and_cert_chain_pem.write_to_path(path)
    context = Certificate(TlsFiles(path, path), for_members=SignedCertificate(lambda: OURS).current).context.newest
    with serving(lambda: context) as server, Client(server.url, "secret", authority=member) as client:
        report(client)
    assert server.tokens == ["Bearer secret"]


def test_the_variable_can_name_the_authority_for_a_node_behind_nat(trusted_file: Path) -> None:
    trusted_file.write_text(f"{trusted_file.read_text()}{OURS.certificate}")
    context = signed_by(OURS)
    with serving(lambda: context) as server, Client(server.url, "secret") as client:
        report(client)
    assert len(server.tokens) == 1


def test_a_member_that_has_learned_of_a_replacement_refuses_the_former_authority(member: TrustedAuthority) -> None:
    context = signed_by(OURS)
    with serving(lambda: context) as removed, Client(removed.url, "secret", authority=member) as client:
        report(client)
        member.certificate = new_authority(0, OURS).certificate
        with pytest.raises(Unreachable, match="not from this installation's CA"):
            report(client)
    assert len(removed.tokens) == 1


def test_a_damaged_file_is_named(member: TrustedAuthority) -> None:
    member.path.write_text("broken")
    with (
        Client("https://127.0.0.1:1", authority=member) as client,
        pytest.raises(Unreachable, match="contains no cert"),
    ):
        report(client)


@pytest.mark.parametrize(
    ("days", "certificates"),
    [((-61, -30, -2), 1), ((-61, -2, 0, 0), 2), ((-365, 0), 2), ((365, 0), 2)],
    ids=["young", "two thirds", "a year later", "clock set back"],
)
def test_no_request_is_lost_while_the_clock_of_the_node_moves(
    days: tuple[int, ...], certificates: int, member: TrustedAuthority
) -> None:
    """The first certificate is signed on the first of these days. The member's clock stays at day 0."""
    today = time.time()
    first_day, *later_days = days
    clock = [today + first_day * DAY]
    certificate = SignedCertificate(lambda: OURS, clock=lambda: clock[-1])
    contexts = {certificate.current()}
    with serving(certificate.current) as server, Client(server.url, "secret", authority=member) as client:
        for day in later_days:
            clock.append(today + day * DAY)
            report(client)
            contexts.add(certificate.current())
    assert (len(server.tokens), len(contexts)) == (len(later_days), certificates)
