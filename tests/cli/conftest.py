"""The command line with one real node, which is empty at the start of each test."""

from collections.abc import Callable, Iterator
from pathlib import Path

import pytest
from typer import Typer
from typer.testing import CliRunner, Result

from tests.api.conftest import first_documents, gtm, http, node, shared_node, tutorial, tutorial_documents
from tests.support.name_server import name_server, response
from tests.support.node_process import NodeProcess
from trunkline.cli import node_client
from trunkline.cli.app import create_cli
from trunkline.client import Client

__all__ = ["first_documents", "gtm", "http", "node", "shared_node", "tutorial", "tutorial_documents"]

Run = Callable[..., Result]


@pytest.fixture(scope="session")
def cli() -> Typer:
    """The command line. It has no state, and creating it takes longer than most commands, so all tests share it."""
    return create_cli()


@pytest.fixture
def refusing_port() -> Iterator[str]:
    """The port of a name server on 127.0.0.1 that refuses all queries. At a closed port, each would take seconds."""
    with name_server(lambda query: response(query, rcode="REFUSED")) as address:
        yield address.rpartition(":")[2]


@pytest.fixture
def run(cli: Typer, node: NodeProcess, gtm: Client, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Run:
    """Runs one command in an empty folder: `run("show", "pools")`."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(node_client, "NOTICE_AFTER", 3600.0)  # the output must not depend on the machine's speed
    defaults = {"TRUNKLINE_URL": node.url, "TRUNKLINE_STATE": str(node.state), "COLUMNS": "100"}

    def type_in(*arguments: str, typed: str = "", **environment: str) -> Result:
        return CliRunner().invoke(cli, arguments, input=typed, env=defaults | environment)

    return type_in
