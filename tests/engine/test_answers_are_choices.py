"""The engine answers exactly what steering chose, for random documents and health."""

from collections.abc import Iterator
from itertools import product

import dns.message
import dns.rcode
import dns.rdatatype
import pytest
from hypothesis import given, settings

from tests.support.given import carriers
from tests.support.marks import runs
from tests.support.random_configs import ALIAS, NAMES, Situation, changes, downs, situations
from trunkline.control.diagnostics.sticky import for_network
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.engine import Engine
from trunkline.health.availability import Availability
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.format import whole
from trunkline.snapshot.snapshot import difference
from trunkline.steering.choice import Choice, ChosenPool, Draw
from trunkline.steering.choose import choose, configured_lines

TABLE = carriers()
CLIENTS = ("10.1.0.1", "10.2.0.1", "10.3.0.1", "10.99.0.1")
TIMES = 6
"""Queries of each client: enough for a full rotation of four, and for selection by weight."""

Response = tuple[str, frozenset[str]]
"""A response code or the type of the records, and their data."""


@pytest.fixture(scope="module")
def engine() -> Iterator[Engine]:
    engine = Engine()
    yield engine
    engine.stop()


def query(engine: Engine, name: str, client: str) -> Response:
    """The response to a query for A; no record is repeated, and all have one type."""
    raw = engine.answer(dns.message.make_query(name, "A").to_wire(), client)
    assert raw is not None
    response = dns.message.from_wire(raw)
    data = [rdata.to_text().removesuffix(".") for rrset in response.answer for rdata in rrset]
    assert int.from_bytes(raw[6:8]) == len(data), "a record is in the answer twice (RFC 2181 section 5)"
    if not data:
        return dns.rcode.to_text(response.rcode()), frozenset()
    (kind,) = {rrset.rdtype for rrset in response.answer}
    return dns.rdatatype.to_text(kind), frozenset(data)


def allowed_responses(name: str, client: str, config: Config, availability: Availability) -> set[Response]:
    """All responses that the choice allows; for a disabled access domain the wildcard applies."""
    access_domain = config.access_domains[f"{name}/A"]
    domain = access_domain if access_domain.enabled else config.access_domains[f"{ALIAS}/CNAME"]
    if not domain.enabled:
        return {("NXDOMAIN", frozenset())}
    lines = [line for line in TABLE.find(client).lines if line in configured_lines(domain, config)]
    choice = choose(domain, lines, config, availability)
    return {("NOERROR", frozenset())} if choice is None else set(allowed(for_network(choice, client)[0]))


def allowed(made: Choice) -> Iterator[Response]:
    if made.draw is Draw.FAIL:
        yield "SERVFAIL", frozenset()
        return
    if made.draw is Draw.EMPTY:
        yield "NOERROR", frozenset()
        return
    chosen = [[pool] for pool in made.pools] if made.draw is Draw.WEIGHT else [made.pools]
    for pools in chosen:
        for taken in product(*map(selections, pools)):
            data = frozenset().union(*taken)
            names = {text for text in data if text.endswith(".net")}
            yield from (("CNAME", frozenset([name])) for name in names) if names else [("A", data)]


def selections(pool: ChosenPool) -> list[frozenset[str]]:
    endpoints = [address.endpoint for address in pool.addresses]
    return [frozenset([endpoint]) for endpoint in endpoints] if pool.draw is Draw.WEIGHT else [frozenset(endpoints)]


@pytest.mark.slow
@settings(max_examples=runs(100), deadline=None, derandomize=True)
@given(situation=situations(), change=changes, down=downs)
def test_the_engine_answers_what_was_chosen_before_and_after_a_change(
    engine: Engine, situation: Situation, change: Document, down: frozenset[str]
) -> None:
    compiler = Compiler(TABLE)
    before = compiler.compile(situation.config, situation.availability)
    engine.publish(whole(before.snapshot), whole=True)
    answers_by(engine, situation)
    after = Situation(situation.config.changed([change], [], situation.config.revision + 1), down)
    keys = after.config.access_domains
    compiled = compiler.recompile(before, after.config, after.availability, keys)
    engine.publish(difference(before.snapshot, compiled.snapshot))
    answers_by(engine, after)


def answers_by(engine: Engine, situation: Situation) -> None:
    availability = situation.availability
    for name, client in product(NAMES, CLIENTS):
        expected = allowed_responses(name, client, situation.config, availability)
        seen = {query(engine, name, client) for _ in range(TIMES)}
        assert seen <= expected, f"{name} for {client}"
