"""Fixtures for the tests of a node's loops."""

import pytest

from trunkline.node import store_session


@pytest.fixture
def quick_store_checks(monkeypatch: pytest.MonkeyPatch) -> None:
    """Nodes notice within hundredths of a second that their store has failed, or works again."""
    monkeypatch.setattr(store_session, "CHECK_INTERVAL", 0.02)
    monkeypatch.setattr(store_session, "RETRY_DELAY", 0.05)
