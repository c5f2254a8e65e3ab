"""DNS cookies, which prove that a client uses its own address (RFC 7873, RFC 9018). The clock is the engine's own
here; expiry is tested in Rust."""

import dns.edns
import dns.message
import dns.rcode
import pytest

from tests.support.hosting import Host, change, data, header, options_of, wire
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import ServerOptions

CLIENT = b"CLIENT42"
OPT_HEAD = b"\x00\x00\x29\x04\xd0\x00\x00\x00\x00"


def query_with_cookie(cookie: bytes, questions: int = 1) -> bytes:
    """A query, or a message without a question, with a cookie of any length."""
    question = (wire("mail.example.com") + b"\x00\x01\x00\x01") * questions
    option = b"\x00\x0a" + len(cookie).to_bytes(2) + cookie
    opt = OPT_HEAD + len(option).to_bytes(2) + option
    return header(counts=(questions, 0, 0, 1)) + question + opt


def answered(engine: Engine, message: bytes, client: str = "10.0.0.1") -> dns.message.Message:
    raw = engine.answer(message, client)
    assert raw is not None
    return dns.message.from_wire(raw)


def cookie_of(response: dns.message.Message) -> bytes:
    (option,) = options_of(response, dns.edns.OptionType.COOKIE)
    return option.to_wire()


def test_client_cookie_gets_a_server_cookie(host: Host) -> None:
    response = host.ask("mail.example.com", options=[dns.edns.CookieOption(CLIENT, b"")])
    cookie = cookie_of(response)
    assert (data(response), cookie[:8], cookie[8:12], len(cookie)) == (["192.0.2.25"], CLIENT, b"\x01\0\0\0", 24)


def test_valid_server_cookie_is_returned_unchanged(host: Host) -> None:
    first = cookie_of(host.ask("mail.example.com", options=[dns.edns.CookieOption(CLIENT, b"")]))
    again = host.ask("mail.example.com", options=[dns.edns.CookieOption(CLIENT, first[8:])], tcp=True)
    assert cookie_of(again) == first


@pytest.mark.parametrize("server", [b"x" * 8, b"x" * 16, b"x" * 32, b"\x01\0\0\0" + b"x" * 12])
def test_invalid_server_cookie_gets_the_correct_one(host: Host, server: bytes) -> None:
    right = cookie_of(answered(host.engine, query_with_cookie(CLIENT)))
    response = answered(host.engine, query_with_cookie(CLIENT + server))
    assert (response.rcode(), data(response)) == (dns.rcode.NOERROR, ["192.0.2.25"])
    assert (cookie_of(response)[:12], len(cookie_of(response))) == (right[:12], 24)


@pytest.mark.parametrize("length", [0, 1, 7, 9, 15, 41, 100])
def test_cookies_of_invalid_length_are_format_errors(host: Host, length: int) -> None:
    response = answered(host.engine, query_with_cookie(b"x" * length))
    assert (response.rcode(), response.answer, response.options) == (dns.rcode.FORMERR, [], ())


@pytest.mark.parametrize("name", ["nothing.example.com", "elsewhere.test", "sub.example.com", "fails.example.com"])
def test_cookie_is_returned_with_every_response_code(host: Host, name: str) -> None:
    option = dns.edns.CookieOption(CLIENT, b"")
    assert cookie_of(host.ask(name, options=[option]))[:8] == CLIENT
    assert cookie_of(host.ask(name, "AXFR", tcp=True, options=[option]))[:8] == CLIENT


@pytest.mark.parametrize(
    ("server", "rcode"), [("none", dns.rcode.NOERROR), ("good", dns.rcode.NOERROR), ("wrong", dns.rcode.BADCOOKIE)]
)
def test_query_without_a_question_gets_a_cookie(host: Host, server: str, rcode: dns.rcode.Rcode) -> None:
    """RFC 7873 section 5.4."""
    good = cookie_of(answered(host.engine, query_with_cookie(CLIENT)))
    sent = {"none": CLIENT, "good": good, "wrong": CLIENT + b"x" * 16}[server]
    response = answered(host.engine, query_with_cookie(sent, questions=0))
    assert (response.rcode(), response.question, response.answer) == (rcode, [], [])
    assert cookie_of(response)[:12] == good[:12]


def test_query_without_question_and_cookie_is_a_format_error(host: Host) -> None:
    response = answered(host.engine, header(counts=(0, 0, 0, 1)) + OPT_HEAD + b"\0\0")
    assert (response.rcode(), response.edns) == (dns.rcode.FORMERR, 0)


def test_cookie_is_valid_for_one_address(host: Host) -> None:
    cookie = cookie_of(answered(host.engine, query_with_cookie(CLIENT)))
    assert answered(host.engine, query_with_cookie(cookie, questions=0), "10.0.0.2").rcode() == dns.rcode.BADCOOKIE
    assert answered(host.engine, query_with_cookie(cookie, questions=0), "2001:db8::1").rcode() == dns.rcode.BADCOOKIE


def test_cookie_of_the_previous_secret_is_accepted_and_replaced() -> None:
    engine = Engine()
    old = b"o" * 16
    new = b"n" * 16

    def sent(cookie: bytes, *secrets: bytes) -> dns.message.Message:
        engine.publish(change(None, [], [], ServerOptions(secrets=secrets)))
        return answered(engine, query_with_cookie(cookie, questions=0))

    first = cookie_of(sent(CLIENT, old))
    rolled = sent(first, new, old)
    assert rolled.rcode() == dns.rcode.NOERROR
    assert cookie_of(rolled) != first
    assert sent(cookie_of(rolled), new).rcode() == dns.rcode.NOERROR
    assert sent(first, new).rcode() == dns.rcode.BADCOOKIE


@pytest.mark.parametrize("cookie", [CLIENT, b"of an odd length"[:9]])
def test_without_a_secret_cookies_are_ignored(cookie: bytes) -> None:
    response = answered(Engine(), query_with_cookie(cookie))
    assert (response.rcode(), response.options) == (dns.rcode.REFUSED, ())
    assert answered(Engine(), query_with_cookie(cookie, questions=0)).rcode() == dns.rcode.FORMERR


def test_first_of_two_cookies_counts(host: Host) -> None:
    options = [dns.edns.GenericOption(dns.edns.OptionType.COOKIE, data) for data in (CLIENT, b"other one")]
    assert cookie_of(host.ask("mail.example.com", options=options))[:8] == CLIENT


def test_badcookie_responses_are_counted(host: Host) -> None:
    before = host.engine.counters().responses["BADCOOKIE"]
    raw = host.exchange(query_with_cookie(CLIENT + b"x" * 16, questions=0))
    assert raw is not None
    assert dns.message.from_wire(raw).rcode() == dns.rcode.BADCOOKIE
    assert host.engine.counters().responses["BADCOOKIE"] == before + 1
