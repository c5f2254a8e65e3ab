"""Signed requests are verified, and their responses are signed, as dnspython and so other programs expect."""

import base64
from collections.abc import Callable

import dns.message
import dns.rcode
import dns.tsig
import dns.update
import pytest
from dns.rcode import Rcode
from hypothesis import given
from hypothesis import strategies as st

from trunkline.control.dns_requests.tsig import NotAccepted, Signature, key_of, verify
from trunkline.documents.zones.primaries import TsigKey

SECRET = base64.b64encode(b"a secret of this test").decode()
OTHER = base64.b64encode(b"another secret").decode()
KEY = TsigKey(name="certbot", algorithm="hmac-sha256", secret=SECRET)
ALGORITHMS = ["hmac-sha256", "hmac-sha384", "hmac-sha512", "hmac-sha224", "hmac-sha1", "hmac-md5"]


def _request(key: TsigKey = KEY) -> dns.update.UpdateMessage:
    request = dns.update.UpdateMessage("example.com")
    request.add("_acme-challenge", 60, "TXT", '"token"')
    request.use_tsig(key_of(key))
    return request


@pytest.mark.parametrize("algorithm", ALGORITHMS)
def test_a_client_accepts_the_signed_response(algorithm: str) -> None:
    key = KEY.model_copy(update={"algorithm": algorithm})
    request = _request(key)
    signature = verify(request.to_wire(), [KEY.model_copy(update={"name": "other"}), key])
    assert signature
    assert signature.key is key
    response = signature.sign(dns.message.make_response(_unsigned(request)).to_wire())
    read = dns.message.from_wire(response, keyring=key_of(key), request_mac=request.mac)
    assert read.had_tsig
    assert read.rcode() == Rcode.NOERROR


def test_each_message_of_a_long_response_is_signed() -> None:
    query = dns.message.make_query("example.com", "AXFR")
    query.use_tsig(key_of(KEY))
    signature = verify(query.to_wire(), [KEY])
    assert signature
    context = None
    for _ in range(3):
        plain = dns.message.make_response(_unsigned(query)).to_wire()
        signed = signature.sign(plain)
        assert len(signed) - len(plain) == signature.size
        read = dns.message.from_wire(
            signed, keyring=key_of(KEY), request_mac=query.mac, xfr=True, tsig_ctx=context, multi=True
        )
        assert read.had_tsig
        context = read.tsig_ctx


def test_a_request_without_signature_has_none() -> None:
    assert verify(dns.update.UpdateMessage("example.com").to_wire(), [KEY]) is None
    assert verify(dns.message.make_query("example.com", "AXFR", use_edns=True).to_wire(), [KEY]) is None


@pytest.mark.parametrize(
    ("key", "error"),
    [
        (KEY.model_copy(update={"name": "unknown"}), Rcode.BADKEY),
        (KEY.model_copy(update={"algorithm": "hmac-sha512"}), Rcode.BADKEY),
        (KEY.model_copy(update={"secret": OTHER}), Rcode.BADSIG),
    ],
)
def test_a_wrong_key_is_named_in_an_unsigned_response(key: TsigKey, error: Rcode) -> None:
    request = _request(key)
    with pytest.raises(NotAccepted, match=dns.rcode.to_text(error, tsig=True)) as refused:
        verify(request.to_wire(), [KEY])
    response = dns.message.from_wire(refused.value.response, keyring=False)
    assert response.id == request.id
    assert response.rcode() == Rcode.NOTAUTH
    assert response.tsig
    assert (response.tsig[0].error, response.tsig[0].mac) == (error, b"")


@pytest.mark.parametrize("difference", [-301, 301])
def test_a_client_with_a_wrong_clock_gets_the_time_of_the_server(difference: int) -> None:
    request = _request()
    wire = request.to_wire()
    now = _unsigned(request).tsig[0].time_signed + difference
    with pytest.raises(NotAccepted, match="BADTIME") as refused:
        verify(wire, [KEY], _at(now))
    with pytest.raises(dns.tsig.PeerBadTime):
        dns.message.from_wire(refused.value.response, keyring=key_of(KEY), request_mac=request.mac)
    response = dns.message.from_wire(refused.value.response, keyring=False)
    assert response.tsig
    assert abs(int.from_bytes(response.tsig[0].other) - now) <= 1
    assert response.tsig[0].mac


@given(st.data())
def test_a_changed_request_is_never_accepted(data: st.DataObject) -> None:
    request = _request()
    wire = bytearray(request.to_wire())
    signature_starts = wire.index(KEY.name.encode()) - 1
    wire[data.draw(st.integers(2, signature_starts - 1))] ^= data.draw(st.integers(1, 255))
    assert _result(bytes(wire)) in (None, request.id)


@given(st.binary(min_size=12, max_size=200))
def test_any_data_gets_a_response_or_counts_as_not_signed(data: bytes) -> None:
    assert _result(data) in (None, int.from_bytes(data[:2]))


def _result(request: bytes) -> Signature | int | None:
    """The signature of the request, or the ID of the error response."""
    try:
        return verify(request, [KEY])
    except NotAccepted as refused:
        return int.from_bytes(refused.response[:2])


def _at(now: float) -> Callable[[], float]:
    return lambda: now


def _unsigned(request: dns.message.Message) -> dns.message.Message:
    """The request as it was sent. Another `to_wire` would sign it anew, and change its MAC once the second is over."""
    return dns.message.from_wire(request.wire, keyring=False)
