"""Tests that send queries run twice: through sockets on loopback, and through AF_XDP over a veth pair."""

from collections.abc import Iterator
from contextlib import ExitStack, contextmanager

import pytest
from support.veth import CLIENTS_PREFIX, SERVER

from tests.conformance.example_zones import CLIENTS, CONDUCT, STEERED, ZONES
from tests.support import through_xdp
from tests.support.hosting import Host, Serve, change, client_table
from trunkline.engine import Engine


def example_engine() -> Engine:
    engine = Engine()
    engine.publish(change(client_table(CLIENTS), ZONES, STEERED, CONDUCT), whole=True)
    return engine


@pytest.fixture(scope="session")
def engine() -> Engine:
    """An engine with the example zones that does not listen. No test publishes changes."""
    return example_engine()


@contextmanager
def _through_sockets(engine: Engine, threads: int = 1) -> Iterator[Host]:
    (address,) = engine.bind([("127.0.0.1", 0)], threads=threads)
    engine.start()
    yield Host(engine, address)
    engine.stop()


@contextmanager
def _through_xdp(engine: Engine, threads: int = 1) -> Iterator[Host]:
    with through_xdp.network(queues=threads) as pair, ExitStack() as stack:
        stack.callback(engine.stop)
        through_xdp.start(engine, pair, [(SERVER.ipv4, 53)])
        yield Host(engine, (SERVER.ipv4, 53), CLIENTS_PREFIX)
        (state,) = engine.xdp_states()
        counters = engine.counters()
        # The filter leaves some messages to the sockets: other opcodes, those without a header, and fragments.
        others = sum(counters.by_transport["udp", code] for code in ("NOTIMP", "FORMERR")) + counters.dropped
        assert state.queries >= counters.queries["udp"] - others
        assert state.damaged == 0


@pytest.fixture(scope="module", params=["sockets", pytest.param("xdp", marks=pytest.mark.needs_root)])
def serve(request: pytest.FixtureRequest) -> Serve:
    """Has an engine answer during a block. Through AF_XDP, the test is in the client's namespace meanwhile."""
    return _through_xdp if request.param == "xdp" else _through_sockets


@pytest.fixture(scope="module")
def host(serve: Serve) -> Iterator[Host]:
    """An engine with the example zones."""
    with serve(example_engine()) as host:
        yield host
