"""Fixtures for the tests of a node's loops."""

import pytest

from trunkline.alerts import gate
from trunkline.node.storage import store_session


@pytest.fixture
def quick_store_checks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nodes notice within hundredths of a second that their store has failed, or works again."""
    monkeypatch.setattr(store_session, "CHECK_INTERVAL", 0.02)
    monkeypatch.setattr(store_session, "RETRY_DELAY", 0.05)


@pytest.fixture(autouse=True)
def short_waits_for_alerts(monkeypatch: pytest.MonkeyPatch) -> None:
    """These tests run on the real clock. The simulation has the real waits."""
    monkeypatch.setattr(gate, "MAX_WAIT", 0.05)
    monkeypatch.setattr(gate, "MAX_LATER_WAIT", 0.05)
