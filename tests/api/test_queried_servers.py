"""Which name servers a node queries for the four routes that look at a zone's parent."""

import math
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import Any

import dns.message
import pytest

from tests.support import given
from tests.support.name_server import name_server, response
from tests.support.processes import running_node
from tests.support.waiting import eventually
from trunkline.__main__ import main
from trunkline.client import Client
from trunkline.control.delegation.moves import watch
from trunkline.documents.zones.primaries import read_primary
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, NotFound

DENIED = "127.0.0.1"
ALLOWED = "127.0.0.2"

ROUTES = ["delegation", "parent_ds", "check_move", "retire_key"]
"""The methods of the client."""

RECORDS = {
    "SOA": "SOA ns.example. ops.example. 1 2 3 4 5",
    "NS": "NS ns.example.",
    "A": f"A {ALLOWED}",
    "DS": f"DS 1 13 2 {'ab' * 32}",
}
"""The DS record fits no key, so each request to retire a key queries the parent and is refused."""


@dataclass
class Server:
    """Answers for every name, both as a resolver and as a parent. All its name servers are at ALLOWED."""

    address: str = ""
    queries: list[dns.message.Message] = field(default_factory=list)

    @property
    def port(self) -> int:
        return read_primary(self.address)[1]

    def respond(self, query: dns.message.Message) -> dns.message.Message:
        self.queries.append(query)
        record = RECORDS.get(query.question[0].rdtype.name)
        return response(query, *([record] if record else []))


@contextmanager
def server_at(host: str) -> Iterator[Server]:
    server = Server()
    with name_server(server.respond, host=host) as server.address:
        yield server


@dataclass
class Setup:
    """A node that denies DENIED. `resolver` is there too, but is named by a start option."""

    client: Client
    resolver: Server
    denied: Server
    allowed: Server

    def request(self, route: str, parent_server: str, **servers: Any) -> Any:
        """Calls the route for the zone whose `parent_server` is `denied`, `allowed` or `unset`. The name servers of
        the first are denied too."""
        state = "moving" if route == "check_move" else "rolling"
        return getattr(self.client, route)(f"{state}-{parent_server}.example", **servers)


def signed_zone(name: str, name_server_host: str, **fields: Any) -> Zone:
    return given.zone(name, given.records("ns1", "A", name_server_host), dnssec=True, **fields)


def serve_without_checks_of_moves() -> None:
    """The node's own checks would mix their queries with those of the routes."""
    watch.FIRST_DELAY = math.inf
    main()


@pytest.fixture(scope="module")
def running(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Setup]:
    state = tmp_path_factory.mktemp("queried") / "state"
    with (
        server_at(DENIED) as resolver,
        server_at(DENIED) as denied,
        server_at(ALLOWED) as allowed,
        running_node(
            state, "--deny-destination", DENIED, "--resolver", resolver.address, entry=serve_without_checks_of_moves
        ) as node,
    ):
        eventually(node.is_fresh)
        with node.client() as client:
            for label, address in {"denied": denied.address, "allowed": allowed.address, "unset": None}.items():
                host = DENIED if label == "denied" else ALLOWED
                rolling = signed_zone(f"rolling-{label}.example", host, parent_server=address)
                moving = signed_zone(f"moving-{label}.example", host, parent_server=address, move={"nameservers": host})
                client.apply([rolling, moving])
                for zone in (rolling, moving):
                    eventually(lambda name=zone.name: client.dnssec(name).keys)
                client.roll_key(rolling.name)
            yield Setup(client, resolver, denied, allowed)


@pytest.fixture
def setup(running: Setup) -> Setup:
    for server in (running.resolver, running.denied, running.allowed):
        server.queries.clear()
    return running


@pytest.mark.parametrize("route", ROUTES)
def test_a_denied_resolver_receives_nothing_and_the_result_says_why(setup: Setup, route: str) -> None:
    try:
        result = setup.request(route, "denied", resolver=DENIED, port=setup.denied.port).because
    except DocumentError as error:
        result = str(error)
    assert setup.denied.queries == []
    assert f"connections to {DENIED}/32 are denied" in result


@pytest.mark.parametrize("route", ROUTES)
def test_a_denied_parent_or_name_server_receives_nothing(setup: Setup, route: str) -> None:
    with suppress(DocumentError):  # a key is not retired without an answer of the parent
        setup.request(route, "denied", parent=DENIED, port=setup.denied.port)
    with suppress(DocumentError):
        setup.request(route, "denied")
    assert setup.denied.queries == []


@pytest.mark.parametrize("route", ROUTES)
@pytest.mark.parametrize("servers", [{}, {"port": 53}], ids=["api", "command"])
def test_the_zones_parent_server_is_queried(setup: Setup, route: str, servers: dict[str, int]) -> None:
    with suppress(DocumentError):
        setup.request(route, "allowed", **servers)
    assert setup.allowed.queries


@pytest.mark.parametrize("route", ROUTES)
def test_the_resolver_from_the_start_options_is_used_although_its_network_is_denied(setup: Setup, route: str) -> None:
    with suppress(DocumentError):
        setup.request(route, "unset", port=setup.allowed.port)
    assert setup.resolver.queries
    assert setup.allowed.queries


def test_a_request_may_name_the_resolver_from_the_start_options(setup: Setup, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setitem(RECORDS, "A", f"A {DENIED}")  # no parent listens at the resolver's port
    setup.request("parent_ds", "unset", resolver=DENIED, port=setup.resolver.port)
    assert setup.resolver.queries


@pytest.mark.parametrize("parameter", ["resolver", "parent"])
def test_a_server_in_the_request_replaces_the_zones_parent_server(setup: Setup, parameter: str) -> None:
    setup.request("parent_ds", "denied", **{parameter: ALLOWED}, port=setup.allowed.port)
    assert "DS" in [query.question[0].rdtype.name for query in setup.allowed.queries]
    assert setup.resolver.queries == []


@pytest.mark.parametrize("route", ROUTES)
def test_a_zone_must_be_hosted_here(setup: Setup, route: str) -> None:
    with pytest.raises(NotFound, match=r"there is no zone example\.net"):
        getattr(setup.client, route)("example.net")
