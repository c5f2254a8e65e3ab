"""Drains of one server at two nodes at the same time."""

from pathlib import Path

import pytest

from tests.replication.two_writers import with_primary
from tests.support.changes import put, request
from trunkline.control.operations.undrain import undrain
from trunkline.control.writes import submit
from trunkline.documents.drains.undrain import Undrain
from trunkline.documents.pool import Override

pytestmark = pytest.mark.anyio

DEPLOY = Override(name="left", state="drain", reason="deploy", tag="ci")
DISK = Override(name="left", state="drain", reason="disk")


@pytest.mark.parametrize("overtaken", ["drain", "undrain"])
async def test_a_pipeline_never_ends_a_drain_that_its_node_has_not_seen_yet(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, overtaken: str
) -> None:
    monkeypatch.setattr(submit, "URGENT_TIMEOUT", 60.0)
    changes = {
        "drain": lambda node: put(node, DEPLOY),
        "undrain": lambda node: request(node, undrain(Undrain(addresses=("left",), tag="ci"))),
    }
    async with with_primary(tmp_path) as writers:
        for name, change in changes.items():
            if name == overtaken:
                writers.first = [lambda node: put(node, DISK)]
            await change(writers.far)
        await writers.agree()
        assert [drain.reason for drain in writers.near.stored.overrides["left"].drains] == ["disk"]


def test_a_drain_that_has_expired_does_not_return_when_a_longer_one_ends() -> None:
    both = DEPLOY.beside(DISK.model_copy(update={"expires": 100.0}), now=50.0)
    assert both.without("ci", now=99.0) == DISK.model_copy(update={"expires": 100.0})
    assert both.without("ci", now=100.0) is None
