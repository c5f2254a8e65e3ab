"""Responses to a network above its rate limit, over sockets. Queries wait in the socket until the engine starts, so
that it gets all of them at once."""

import socket
import time
from collections import Counter
from collections.abc import Iterable

import dns.edns
import dns.flags
import dns.message
import dns.rcode
import pytest

from tests.support.hosting import TIMEOUT, Host, answer, change, client_table, data, group, is_truncated, steered, zone
from tests.support.waiting import eventually
from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Limits, ServerOptions, SnapshotChange

ZONE = zone(
    "example.com",
    "@ 600 SOA ns1 hostmaster 1 3600 600 86400 300\n"
    "mail 60 A 192.0.2.25\n"
    "www 60 A 192.0.2.1\n"
    "moved 60 DNAME elsewhere.test.\n"
    "wild 60 A 192.0.2.3\n"
    "cut 60 NS ns.elsewhere.test.\n",
)
WILD = steered("*.wild.example.com", answer(group("192.0.2.9")), plan=(0,))
OPTIONS = ServerOptions(secrets=(b"0123456789abcdef",))
LAST = "mail.example.com"


def waiting(engine: Engine, limits: Limits) -> tuple[str, int]:
    """The address of an engine that is bound and has its snapshot, but is not started."""
    engine.publish(change(client_table({}), [ZONE], [WILD], OPTIONS), whole=True)
    engine.publish(SnapshotChange(limits=limits))
    (address,) = engine.bind([("127.0.0.1", 0)])
    return address


def flooded(engine: Engine, address: tuple[str, int], names: Iterable[str], client: str = "127.0.0.1") -> list[str]:
    """The responses to these queries until the last one is answered: response codes, or TC."""
    with socket.socket(type=socket.SOCK_DGRAM) as endpoint:
        endpoint.bind((client, 0))
        endpoint.settimeout(TIMEOUT)
        for name in [*names, LAST]:
            endpoint.sendto(dns.message.make_query(name, "A").to_wire(), address)
        engine.start()
        received = []
        while True:
            response = dns.message.from_wire(endpoint.recv(4096))
            if str(response.question[0].name) == f"{LAST}.":
                return received
            assert not response.flags & dns.flags.TC or not response.sections[1]
            received.append("TC" if response.flags & dns.flags.TC else dns.rcode.to_text(response.rcode()))


@pytest.mark.parametrize(
    "names",
    [
        pytest.param(["www.example.com"] * 20, id="one name"),
        pytest.param([f"{n}.wild.example.com" for n in range(20)], id="made up, and a wildcard answers"),
        pytest.param([f"{n}.moved.example.com" for n in range(20)], id="made up, below a DNAME"),
        pytest.param([f"{n}.cut.example.com" for n in range(20)], id="made up, below a cut"),
    ],
)
def test_above_the_limit_responses_are_dropped_or_truncated(engine: Engine, names: list[str]) -> None:
    address = waiting(engine, Limits(identical=4, slip=4))
    assert flooded(engine, address, names) == ["NOERROR"] * 4 + ["TC"] * 4
    counters = engine.counters()
    assert (counters.limited_dropped, counters.limited_slipped, counters.queries["udp"]) == (12, 4, 21)


def test_missing_names_share_one_limit(engine: Engine) -> None:
    address = waiting(engine, Limits(identical=4, slip=0))
    assert flooded(engine, address, [f"{n}.example.com" for n in range(20)]) == ["NXDOMAIN"] * 4


def test_all_responses_to_a_network_are_limited_together(engine: Engine) -> None:
    address = waiting(engine, Limits(all=9, slip=1))
    received = flooded(engine, address, [name for n in range(9) for name in ("www.example.com", f"{n}.example.com")])
    assert Counter(received) == {"NOERROR": 5, "NXDOMAIN": 4, "TC": 9}


def test_exempt_networks_have_no_limit(engine: Engine) -> None:
    address = waiting(engine, Limits(identical=1, exempt=((bytes([127, 7, 0, 0]), 16),)))
    assert flooded(engine, address, ["www.example.com"] * 20, "127.7.0.9") == ["NOERROR"] * 20


def test_clients_with_a_valid_cookie_and_tcp_have_no_limit(engine: Engine) -> None:
    address = waiting(engine, Limits(identical=1, slip=1))
    flooded(engine, address, ["www.example.com"] * 20)
    host = Host(engine, address)
    client_cookie = dns.edns.CookieOption(b"CLIENT42", b"")
    slipped = eventually(lambda: host.ask("www.example.com", options=[client_cookie]), is_truncated)
    cookie = next(option for option in slipped.options if isinstance(option, dns.edns.CookieOption))
    for _ in range(5):
        assert data(host.ask("www.example.com", options=[cookie])) == ["192.0.2.1"]
        assert data(host.ask("www.example.com", tcp=True)) == ["192.0.2.1"]


def test_changed_limits_apply_from_the_next_query(engine: Engine) -> None:
    host = Host(engine, waiting(engine, Limits()))
    engine.start()
    for limits, truncated in [(Limits(), 0), (Limits(identical=1, slip=1), 8), (Limits(), 0)]:
        engine.publish(SnapshotChange(limits=limits))
        began = time.monotonic()
        found = [bool(host.ask("www.example.com").flags & dns.flags.TC) for _ in range(10)]
        refilled = int(time.monotonic() - began)  # the limit permits another response each second
        assert sum(found) >= truncated - refilled
        assert truncated or not any(found)
