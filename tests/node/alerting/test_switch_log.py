"""One line in the log for each address that became available or unavailable, and a summary when there are too many."""

import pytest

from tests.support import given
from trunkline.documents.config import Config
from trunkline.health.availability import Availability
from trunkline.node.alerting.status_tracker import MAX_LINES, StatusTracker
from trunkline.node.answers.engine_update import EngineUpdate

NAMES = [f"server-{number:03}" for number in range(MAX_LINES + 20)]
CONFIG = given.config(
    given.monitor("web"), [given.address(name, f"10.0.0.{at}", monitors=["web"]) for at, name in enumerate(NAMES, 1)]
)
UP = given.availability(CONFIG)
DOWN = given.availability(CONFIG, down=NAMES)


def logged(capsys: pytest.CaptureFixture[str], before: Availability, after: Availability, held=()) -> list[str]:
    """The lines for the second of these states."""
    tracker = StatusTracker()
    tracker.take(update(CONFIG, before))
    capsys.readouterr()
    tracker.take(update(CONFIG, after, held))
    return capsys.readouterr().out.splitlines()


def update(config: Config, current: Availability, held=()) -> EngineUpdate:
    return EngineUpdate(0.0, config, current, held, (), (), config.documents)


def test_mass_change_is_summarized_in_numbers(capsys: pytest.CaptureFixture[str]) -> None:
    lines = logged(capsys, UP, DOWN)
    assert len(lines) == MAX_LINES + 1
    assert "20 more addresses changed their status: 20 of them are not available" in lines[-1]


def test_unchanged_status_is_not_logged(capsys: pytest.CaptureFixture[str]) -> None:
    assert logged(capsys, DOWN, given.availability(CONFIG, down=NAMES)) == []


def test_a_server_that_the_brake_holds_is_not_called_unavailable(capsys: pytest.CaptureFixture[str]) -> None:
    (line,) = logged(capsys, UP, given.availability(CONFIG, down=NAMES[:1]), held=NAMES[:1])
    assert "address server-000 (10.0.0.1) is down, held by the brake: " in line


def test_recovery_is_logged(capsys: pytest.CaptureFixture[str]) -> None:
    (line,) = logged(capsys, given.availability(CONFIG, down=NAMES[:1]), UP)
    assert "address server-000 (10.0.0.1) is available again" in line
