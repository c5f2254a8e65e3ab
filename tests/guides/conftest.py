"""The machine on which the commands of the guides run."""

from collections.abc import Iterator

import pytest

from tests.guides.machine import Machine, running_machine


@pytest.fixture(scope="module")
def machine(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Machine]:
    with running_machine(tmp_path_factory.mktemp("programs")) as machine:
        yield machine
