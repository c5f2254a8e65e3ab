"""Responses to signed queries are those to unsigned ones, with a signature (RFC 8945)."""

import time
from collections.abc import Sequence
from pathlib import Path
from typing import Any

import dns.asyncquery
import dns.edns
import dns.flags
import dns.message
import dns.tsig
import pytest
from dns.rcode import Rcode

from tests.control.served_node import Served, served
from tests.support import given
from tests.support.waiting import TIMEOUT
from trunkline.control.dns_requests.tsig import key_of
from trunkline.documents.document import Document
from trunkline.documents.zones.primaries import TsigKey

pytestmark = pytest.mark.anyio


def key(name: str, secret: str = "bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA==", algorithm: str = "hmac-sha256") -> TsigKey:
    return TsigKey.model_validate({"name": name, "secret": secret, "algorithm": algorithm})


OTHER_SECRET = "YW5vdGhlciBzZWNyZXQ="
TRANSFER = key("transfer")
UPDATES = key("certbot")
PRIMARY = key("primary")
MD5 = key("old", algorithm="hmac-md5")
LARGE = [f"192.0.2.{number}" for number in range(1, 101)]
DOCUMENTS: Sequence[Document] = [
    given.zone(
        "example.com",
        given.records("large", "A", *LARGE),
        given.records("sub", "NS", "ns1.example.net."),
        secondaries=["192.0.2.53"],
        tsig=TRANSFER,
        updates=[{"key": UPDATES, "names": ["_acme-challenge.*"]}, {"key": MD5}],
    ),
    given.zone("signed.example", given.records("www", "A", "192.0.2.1"), dnssec=True),
    given.zone("secondary.example", primaries=["192.0.2.1"], tsig=PRIMARY),
    given.address("server", "203.0.113.80"),
    given.pool("Servers", ["server"]),
    given.domain("gtm.example.com", ["Servers"]),
    given.domain("gtm.example.org", ["Servers"]),
]
SUBNET = dns.edns.ECSOption("198.51.100.0", 24)
COOKIE = dns.edns.CookieOption(b"12345678", b"")
QUERIES: Sequence[tuple[str, str, dict[str, Any]]] = [
    ("example.com", "SOA", {}),
    ("gtm.example.com", "A", {}),
    ("gtm.example.com", "A", {"options": [SUBNET]}),
    ("gtm.example.org", "A", {"use_edns": 0}),
    ("large.example.com", "A", {}),
    ("large.example.com", "A", {"payload": 1232}),
    ("none.example.com", "A", {"options": [COOKIE]}),
    ("example.com", "TXT", {"payload": 4096}),
    ("a.sub.example.com", "A", {}),
    ("www.signed.example", "A", {"want_dnssec": True}),
    ("none.signed.example", "A", {"want_dnssec": True}),
    ("elsewhere.example", "A", {"use_edns": 0}),
    ("example.com", "TYPE65534", {}),
    ("example.com", "TYPE41", {}),
]


async def ask(server: Served, transport: str, query: dns.message.Message) -> dns.message.Message:
    send = dns.asyncquery.udp if transport == "udp" else dns.asyncquery.tcp
    return await send(query, "127.0.0.1", TIMEOUT, server.port)


def content(response: dns.message.Message) -> object:
    """Without what differs in each response: the order of records, cookies and the signatures of DNSSEC."""
    lines = [
        [line.split() for rrset in section for line in rrset.to_text().splitlines()] for section in response.sections
    ]
    records = [sorted(line[:6] if "RRSIG" in line else line for line in section) for section in lines[1:]]
    options = [option for option in response.options if option.otype != dns.edns.OptionType.COOKIE]
    return response.rcode(), response.flags, response.edns, response.ednsflags, options, len(response.options), records


@pytest.mark.parametrize("transport", ["udp", "tcp"])
async def test_a_signed_response_is_the_unsigned_one_with_a_signature(tmp_path: Path, transport: str) -> None:
    async with served(tmp_path, *DOCUMENTS) as server:
        for name, type_, options in QUERIES:
            plain = await ask(server, transport, dns.message.make_query(name, type_, **options))
            for key in (TRANSFER, UPDATES, PRIMARY, MD5):
                query = dns.message.make_query(name, type_, **options)
                query.use_tsig(key_of(key))
                response = await ask(server, transport, query)  # dnspython verifies the signature
                assert response.had_tsig
                assert content(response) == content(plain), (name, type_, key.name)


async def test_the_signature_fits_into_the_response(tmp_path: Path) -> None:
    """A response that has no room for it is truncated, and the client comes over TCP."""
    sets = [
        given.records(f"n{count}", "TXT", *[f'"{"x" * 40}{number}"' for number in range(count)])
        for count in range(1, 9)
    ]
    async with served(tmp_path, given.zone("example.com", *sets, updates=[{"key": UPDATES, "names": ["@"]}])) as server:
        truncated = list[bool]()
        for count in range(1, 9):
            query = dns.message.make_query(f"n{count}.example.com", "TXT")
            query.use_tsig(key_of(UPDATES))
            response = await ask(server, "udp", query)
            assert len(response.wire or b"") <= 512
            truncated.append(bool(response.flags & dns.flags.TC))
        assert truncated == sorted(truncated)
        assert truncated[0] < truncated[-1]


ERRORS = [
    (key("unknown"), Rcode.BADKEY, 0),
    (key("transfer", algorithm="hmac-sha512"), Rcode.BADKEY, 0),
    (key("transfer", OTHER_SECRET), Rcode.BADSIG, 0),
    (key("transfer", OTHER_SECRET), Rcode.BADSIG, 1000),
    (TRANSFER, Rcode.BADTIME, 1000),
    (TRANSFER, Rcode.BADTIME, -1000),
]


@pytest.mark.slow_cases
@pytest.mark.parametrize("transport", ["udp", "tcp"])
@pytest.mark.parametrize(("other", "error", "late"), ERRORS)
async def test_an_invalid_signature_is_refused(
    tmp_path: Path, transport: str, other: TsigKey, error: Rcode, late: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with served(tmp_path, *DOCUMENTS) as server:
        query = dns.message.make_query("gtm.example.com", "A", use_edns=0, payload=1232)
        query.use_tsig(key_of(other))
        then = time.time() - late
        with monkeypatch.context() as changed:
            changed.setattr(time, "time", lambda: then)
            wire = query.to_wire()
        answer = await server.exchange(wire, transport)
        response = dns.message.from_wire(answer, keyring=False)
        assert (response.rcode(), response.edns, response.answer) == (Rcode.NOTAUTH, 0, [])
        assert response.tsig
        assert response.tsig[0].error == error
        assert bool(response.tsig[0].mac) == (error == Rcode.BADTIME)
        assert len(answer) <= len(wire) + 6, "forged queries are not amplified"
        assert (server.counted(transport, "NOTAUTH"), server.counted(transport, "NOERROR")) == (1, 0)
