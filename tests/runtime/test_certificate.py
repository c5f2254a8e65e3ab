"""The files of a server's certificate: what their changes do, and that a certificate that nobody renewed is reported
before clients refuse it."""

import asyncio
import os
import ssl
from contextlib import suppress
from datetime import UTC, datetime, timedelta
from pathlib import Path

import pytest
import trustme

from tests.support.handshakes import handshake
from trunkline.authority import NODE_NAME, member_context
from trunkline.node.loops.authority import new_authority
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import CERTIFICATE_EXPIRES, ProblemType
from trunkline.runtime import tls
from trunkline.runtime.certificate_names import missing_names
from trunkline.runtime.signed_certificate import SignedCertificate
from trunkline.runtime.tls import Certificate
from trunkline.runtime.tls_files import TlsFiles


@pytest.mark.parametrize(
    ("age", "left", "is_reported"),
    [(60, 30, False), (84, 6, True), (91, -1, True), (300, 8, False), (2, 4, False), (5.7, 0.3, True)],
)
def test_end_of_a_certificate_is_reported_in_time(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, age: float, left: float, is_reported: bool
) -> None:
    """A week before, or for the last tenth of a shorter life; both times are in days."""
    monkeypatch.setattr(tls, "CHECK_INTERVAL", 0.0)
    now = datetime.now(UTC)
    path = tmp_path / "cert.pem"
    certificate = trustme.CA().issue_cert(
        "ns1.example.com", not_before=now - timedelta(days=age), not_after=now + timedelta(days=left)
    )
    certificate.private_key_and_cert_chain_pem.write_to_path(path)

    async def first_report() -> tuple[ProblemType, Reason | None]:
        reports: asyncio.Queue[tuple[ProblemType, Reason | None]] = asyncio.Queue()
        following = asyncio.create_task(
            Certificate(TlsFiles(path, path)).follow(lambda *report: reports.put_nowait(report))
        )
        try:
            return await reports.get()
        finally:
            following.cancel()

    problem_type, reason = asyncio.run(first_report())
    assert problem_type is CERTIFICATE_EXPIRES
    assert ("is valid until" in str(reason)) is is_reported


def test_clients_of_a_former_authority_are_refused_when_its_file_has_changed(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tls, "CHECK_INTERVAL", 0.0)
    server = trustme.CA()
    former = trustme.CA()
    present = trustme.CA()
    path = tmp_path / "cert.pem"
    trusted = tmp_path / "ca.pem"
    server.issue_cert("ns1.example.com").private_key_and_cert_chain_pem.write_to_path(path)
    former.cert_pem.write_to_path(trusted)
    certificate = Certificate(TlsFiles(path, path, trusted))
    clients = [_client(server, authority) for authority in (former, present)]
    assert [_accepts(certificate, client) for client in clients] == [True, False]
    present.cert_pem.write_to_path(trusted)
    os.utime(trusted, ns=(0, 0))  # the clock may be coarser than this test is fast

    async def follow() -> None:
        reported = asyncio.Event()
        following = asyncio.create_task(certificate.follow(lambda *report: reported.set()))
        await reported.wait()
        following.cancel()

    asyncio.run(follow())
    assert [_accepts(certificate, client) for client in clients] == [False, True]


@pytest.mark.parametrize(
    ("former", "renewed", "host", "missing"),
    [
        (["a.test"], ["a.test", "b.test"], "", []),
        (["a.test"], ["b.test"], "", ["a.test"]),
        (["a.test", "b.test"], ["b.test"], "", []),
        (["a.test", "b.test"], ["b.test"], "a.test", ["a.test"]),
        (["a.test"], ["*.test"], "a.test", []),
        (["*.test"], ["a.test"], "", []),
        (["*.test"], ["b.test"], "a.test", ["a.test"]),
        (["a.test"], ["a.test"], "proxy.example", []),
        (["192.0.2.1"], [], "192.0.2.1", ["192.0.2.1"]),
        ([], ["a.test"], "", []),
        (["a.test"], None, "a.test", []),
    ],
)
def test_a_renewed_certificate_must_keep_the_names_in_use(
    former: list[str], renewed: list[str] | None, host: str, missing: list[str]
) -> None:
    assert missing_names(former, renewed, host) == tuple(missing)


def test_a_certificate_with_the_wrong_name_is_reported_and_not_used_until_it_is_corrected(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tls, "CHECK_INTERVAL", 0.0)
    authority = trustme.CA()
    client = _client(authority, authority)
    path = tmp_path / "cert.pem"

    def renew(name: str, modified: int) -> None:
        new_path = tmp_path / "new.pem"
        authority.issue_cert(name).private_key_and_cert_chain_pem.write_to_path(new_path)
        os.utime(new_path, (modified, modified))
        new_path.replace(path)

    async def follow() -> None:
        reasons: asyncio.Queue[Reason | None] = asyncio.Queue()
        following = asyncio.create_task(certificate.follow(lambda _, reason: reasons.put_nowait(reason)))
        assert await reasons.get() is None
        first = handshake(client, certificate.context)
        renew("wrong.example.com", 2)
        while (reason := await reasons.get()) is None:
            pass
        assert "is not valid for ns1.example.com" in str(reason)
        assert handshake(client, certificate.context) == first
        renew("ns1.example.com", 3)
        while await reasons.get():
            pass
        assert handshake(client, certificate.context) != first
        following.cancel()

    renew("ns1.example.com", 1)
    certificate = Certificate(TlsFiles(path, path))
    asyncio.run(follow())


def test_members_get_the_certificate_of_the_authority_and_need_a_client_certificate_too(tmp_path: Path) -> None:
    company = trustme.CA()
    path = tmp_path / "cert.pem"
    company.issue_cert("ns1.example.com").private_key_and_cert_chain_pem.write_to_path(path)
    company.cert_pem.write_to_path(tmp_path / "ca.pem")
    authority = new_authority(0)
    signed = SignedCertificate(lambda: authority)
    server = Certificate(TlsFiles(path, path, tmp_path / "ca.pem"), for_members=signed.current).context
    assert handshake(_client(company, company), server)["subjectAltName"] == (("DNS", "ns1.example.com"),)
    member = member_context(authority.certificate)
    with pytest.raises(ssl.SSLError, match="PEER_DID_NOT_RETURN_A_CERTIFICATE"):
        handshake(member, server)
    company.issue_cert("client.example.com").configure_cert(member)
    assert handshake(member, server)["subjectAltName"] == (("DNS", NODE_NAME),)


def _client(server: trustme.CA, authority: trustme.CA) -> ssl.SSLContext:
    """Trusts the authority of the server, and has a certificate of another one."""
    context = ssl.create_default_context()
    server.configure_trust(context)
    authority.issue_cert("client.example.com").configure_cert(context)
    return context


def _accepts(certificate: Certificate, client: ssl.SSLContext) -> bool:
    """Whether the server accepts a connection of that client."""
    incoming = ssl.MemoryBIO()
    back = ssl.MemoryBIO()
    sides = [
        client.wrap_bio(back, incoming, server_hostname="ns1.example.com"),
        certificate.context.wrap_bio(incoming, back, server_side=True),
    ]
    try:
        while sides:
            for side in list(sides):
                with suppress(ssl.SSLWantReadError):
                    side.do_handshake()
                    sides.remove(side)
    except ssl.SSLCertVerificationError:
        return False
    return True
