"""The tutorial, running: its servers, a node, and the example configuration."""

import shutil
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest

from tests.support.ports import free_port
from tests.support.processes import example, running_node, running_servers
from tests.support.tutorial import Tutorial
from tests.support.waiting import eventually


@pytest.fixture(scope="module")
def tutorial(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Tutorial]:
    """Shared by the tests of a file; tests that stop a server use `healthy`."""
    folder = tmp_path_factory.mktemp("tutorial")
    port = free_port()
    file = folder / "gtm.yaml"
    file.write_text(example(port))
    with running_servers(port) as servers, running_node(folder / "state") as node:
        eventually(node.is_ready)
        tutorial = Tutorial(node, servers, port, file)
        tutorial.restore()
        yield tutorial


@pytest.fixture
def healthy(tutorial: Tutorial) -> Iterator[Tutorial]:
    """Every client is answered with its own carrier's server, before the test and after it."""
    yield tutorial
    tutorial.restore()


@pytest.fixture
def normal_priority(tmp_path_factory: pytest.TempPathFactory, monkeypatch: pytest.MonkeyPatch) -> None:
    """Like `tests.support.normal_priority`, for the consoles and line table jobs of programs that are not forked."""
    folder = tmp_path_factory.mktemp("priority")
    (folder / "sitecustomize.py").write_text("import os\nos.nice = lambda increment: 0\n")
    monkeypatch.setenv("PYTHONPATH", str(folder), prepend=":")


@pytest.fixture
def folder() -> Iterator[Path]:
    """A folder that every user can reach, unlike those of pytest."""
    folder = Path(tempfile.mkdtemp())
    folder.chmod(0o755)
    yield folder
    shutil.rmtree(folder)
