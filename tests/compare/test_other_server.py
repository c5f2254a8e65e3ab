"""Responses of the other server over real sockets: which are answers, and which are trouble."""

from dataclasses import replace

import pytest
import typer

from tests.support.name_server import name_server, response
from tests.support.waiting import TIMEOUT
from trunkline.compare.other_server import OtherServer, Patience, Question, ServerAddress, Trouble
from trunkline.compare.pace import Pace
from trunkline.compare.records import read_record
from trunkline.errors import OtherServerFailed

WWW = Question("www.example.com", "A")
SOA = Question("example.com", "SOA")
CLIENT = "192.0.2.53"
PATIENCE = Patience(timeout=TIMEOUT, max_attempts=3, first_pause=0)


def other_server(address, pace=None, patience=PATIENCE):
    return OtherServer(ServerAddress.resolve(address), "example.com", pace or Pace(1000), patience)


@pytest.mark.parametrize(
    ("answer", "options", "shown"),
    [
        (["A 192.0.2.1", "A 192.0.2.2"], {}, ["192.0.2.1", "192.0.2.2"]),
        (["A 192.0.2.1"], {"flags": ""}, ["192.0.2.1"]),
        (["CNAME Gone.Example.com."], {"rcode": "NXDOMAIN"}, ["gone.example.com"]),
        ([], {"rcode": "NXDOMAIN"}, ["NXDOMAIN"]),
        ([], {"authority": ["example.com. NS ns.example.net."]}, ["NOERROR"]),
        ([], {"flags": "RA", "authority": ["www.example.com. NS ns.example.net."]}, ["NS ns.example.net"]),
    ],
)
def test_answers_are_read(answer, options, shown):
    with name_server(lambda query: response(query, *answer, **options)) as address:
        records = other_server(address).ask(WWW, CLIENT).records
    assert sorted(record.shown for record in records) == shown


@pytest.mark.parametrize(
    ("respond", "cause"),
    [
        (lambda query: response(query, rcode="REFUSED"), "REFUSED"),
        (lambda query: response(query, rcode="SERVFAIL"), "SERVFAIL"),
        (lambda query: response(query, flags="AA TC"), "truncated, and no answer over TCP"),
        (lambda query: response(query, "A 192.0.2.1", flags="RA"), "not authoritative"),
        (lambda query: response(query, flags="", authority=["com. NS ns.example.net."]), "not authoritative"),
        (lambda query: b"nonsense", "malformed response"),
    ],
)
def test_trouble_is_repeated_more_slowly_and_counted(respond, cause):
    pace = Pace(1000)
    with name_server(respond) as address:
        other = other_server(address, pace)
        with pytest.raises(Trouble, match=cause):
            other.ask(WWW, CLIENT)
    assert other.trouble == {cause: 3}
    assert pace.rate < 1000


def test_a_truncated_answer_is_fetched_over_tcp():
    with name_server(
        lambda query: response(query, flags="TC"), lambda query: response(query, "A 192.0.2.1")
    ) as address:
        assert other_server(address).ask(WWW, CLIENT).records == {read_record("A", "192.0.2.1")}


def test_a_silent_server_is_an_error_after_a_few_queries():
    with name_server(lambda query: None) as address:
        other = other_server(address, patience=replace(PATIENCE, timeout=0.01, max_timeouts=2))
        with pytest.raises(OtherServerFailed, match=r"does not answer for example.com \(timeout\): check --with"):
            other.require_answer([SOA, WWW], CLIENT)
    assert other.queries == 4


def test_a_server_that_stops_answering_is_an_error():
    rcodes = iter(["NOERROR"])
    with name_server(lambda query: response(query, rcode=next(rcodes, "REFUSED"))) as address:
        other = other_server(address)
        other.require_answer([SOA], CLIENT)
        with pytest.raises(OtherServerFailed, match="has stopped answering"):
            other.ask(WWW, CLIENT)


def test_a_type_that_is_never_answered_is_soon_sent_only_once():
    with name_server(lambda query: response(query, rcode="NOTIMP")) as address:
        other = other_server(address)
        for number in range(10):
            with pytest.raises(Trouble):
                other.ask(Question(f"n{number}.example.com", "HTTPS"), CLIENT)
    assert other.queries == 3 * 3 + 7


@pytest.mark.parametrize(
    ("type", "first", "second", "is_equal"),
    [
        ("TXT", '"v=DKIM1; " "p=abc"', '"v=DKIM1; p=abc"', True),
        ("TXT", '"Text"', '"text"', False),
        ("MX", "10 Mail.Example.net.", "10 mail.example.net.", True),
        ("AAAA", "2001:DB8:0::1", "2001:db8::1", True),
    ],
)
def test_records_are_equal_if_they_mean_the_same(type, first, second, is_equal):
    assert (read_record(type, first) == read_record(type, second)) == is_equal


def test_an_impossible_port_is_refused():
    with pytest.raises(typer.BadParameter, match="port must be"):
        ServerAddress.resolve("127.0.0.1:70000")
