"""The load generator, built once, and an engine for each test."""

import subprocess
from collections.abc import Iterator
from pathlib import Path

import compare.load
import compare.servers.echo
import pytest
from support.figures import FILE_VARIABLE

from trunkline.engine import Engine

CRATE = Path(__file__).parents[2] / "bench" / "load"


@pytest.fixture(scope="session")
def load() -> Iterator[Path]:
    """The load generator, built from the current sources.

    The debug build is enough, because tests measure nothing.
    """
    subprocess.run(["cargo", "build", "--locked", "--quiet"], cwd=CRATE, check=True)
    built = CRATE / "target" / "debug" / "load"
    with pytest.MonkeyPatch.context() as patch:
        for module in (compare.load, compare.servers.echo):
            patch.setattr(module, "LOAD", built)
        yield built


@pytest.fixture
def engine() -> Iterator[Engine]:
    engine = Engine()
    yield engine
    engine.stop()


@pytest.fixture
def figures_file(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The file in which benchmarks record their figures."""
    file = tmp_path / "figures.json"
    monkeypatch.setenv(FILE_VARIABLE, str(file))
    return file
