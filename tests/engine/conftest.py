"""An engine for each test."""

from collections.abc import Iterator

import pytest

from trunkline.engine import Engine


@pytest.fixture
def engine() -> Iterator[Engine]:
    engine = Engine()
    yield engine
    engine.stop()
