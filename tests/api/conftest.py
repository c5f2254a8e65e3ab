"""One node for all tests of this folder. Before each test it is emptied, or gets the documents of the tutorial."""

from collections.abc import Callable, Iterator
from contextlib import ExitStack

import httpx
import pytest

from tests.support.given import TUTORIAL
from tests.support.node_process import NodeProcess, running_node
from tests.support.patience import patient_main
from tests.support.timers import uses_timers
from tests.support.waiting import TIMEOUT
from trunkline.client import Client
from trunkline.documents.document import Document
from trunkline.documents.reading.read import read_texts


@pytest.fixture(scope="session")
def shared_node(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Callable[[], NodeProcess]]:
    """Returns the node with timers or the one without, whichever the present test needs. Each starts on first use."""
    nodes: dict[bool, NodeProcess] = {}

    def choose() -> NodeProcess:
        has_timers = uses_timers()
        if has_timers not in nodes:
            state = tmp_path_factory.mktemp("node")
            nodes[has_timers] = running.enter_context(running_node(state, entry=patient_main))
        return nodes[has_timers]

    with ExitStack() as running:
        yield choose


@pytest.fixture
def node(shared_node: Callable[[], NodeProcess]) -> NodeProcess:
    return shared_node()


@pytest.fixture
def gtm(node: NodeProcess, first_documents: list[Document]) -> Iterator[Client]:
    """The API through our client."""
    with node.client() as client:
        node.reset(client, first_documents)
        yield client


@pytest.fixture
def first_documents(request: pytest.FixtureRequest) -> list[Document]:
    """The documents at the start of a test. If a file replaces this fixture, tests that only read share a write."""
    return request.getfixturevalue("tutorial_documents") if "tutorial" in request.fixturenames else []


@pytest.fixture(scope="session")
def tutorial_documents() -> list[Document]:
    """The tutorial's documents without their health checks, because nothing listens at those addresses."""
    text = TUTORIAL.read_text().replace(", monitors: [web]", "")
    return [entry.document for entry in read_texts([(TUTORIAL.name, text)])]


@pytest.fixture
def tutorial(gtm: Client) -> None:
    """Makes `gtm` apply the tutorial's documents."""


@pytest.fixture
def http(node: NodeProcess, gtm: Client) -> Iterator[httpx.Client]:
    """The API as any HTTP client sees it."""
    headers = {"Authorization": f"Bearer {node.token}"}
    # The node speaks plain HTTP, and loading the certificate authorities would take longer than most tests.
    with httpx.Client(base_url=node.url, headers=headers, timeout=TIMEOUT, verify=False) as client:
        yield client
