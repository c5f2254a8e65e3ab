"""Journals keep what was written, whenever the process ends."""

import json
from pathlib import Path

import pytest

from trunkline.health.observation import Report, Task
from trunkline.health.tally import Tally
from trunkline.node.answers.saved_state import SavedState, TokenUse, read_released, rows_of, state_of
from trunkline.node.storage.journal import Journal, Row
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.steering.brake import BrakeHold

FIRST: Row = ("zone", "a", 1, {"name": "é"})
SECOND: Row = ("zone", "a", 2, {"name": "b"})
OTHER: Row = ("zone", "c", 2, {})
GONE: Row = ("zone", "c", 3, None)


@pytest.fixture
def journal(tmp_path: Path) -> Journal:
    journal = Journal(tmp_path / "journal")
    journal.write([FIRST], 1)
    return journal


def test_later_rows_replace_earlier_ones(journal: Journal) -> None:
    journal.append([SECOND, OTHER], 2)
    journal.append([GONE], 3)
    assert journal.read() == ({("zone", "a"): SECOND, ("zone", "c"): GONE}, 3)
    assert journal.last() == 3


def test_an_incomplete_group_is_ignored(journal: Journal) -> None:
    before = journal.path.read_bytes()
    journal.append([SECOND, OTHER], 2)
    both = journal.path.read_bytes()
    for end in range(len(before), len(both)):
        journal.path.write_bytes(both[:end])
        assert journal.read() == ({("zone", "a"): FIRST}, 1)
        assert journal.last() == (1 if end == len(before) else None)


def test_what_follows_damage_is_ignored(journal: Journal) -> None:
    journal.path.write_bytes(journal.path.read_bytes() + b"\0\0\n")
    journal.append([SECOND], 2)
    assert journal.read() == ({("zone", "a"): FIRST}, None)


def test_a_change_during_a_write_is_kept(journal: Journal) -> None:
    journal.begin()
    journal.append([SECOND], 2)
    journal.write([FIRST], 1)
    assert journal.read() == ({("zone", "a"): SECOND}, 2)


STATE = SavedState(
    7,
    {(Task("a", "web", None), "192.0.2.1"): Tally(TaskState.ALERT, 3, 1.0, Reason("refused"), checked=2.0)},
    (Report(Task("a", "web", 80), "there", TaskState.OK, text("fine"), 1.0, 2.0, latency=0.1),),
    BrakeHold(1.0, Reason("refused"), 6, {}),
    None,
    {"ann": TokenUse(3.0, "192.0.2.9")},
)


def test_a_state_is_read_as_it_was_written(journal: Journal) -> None:
    journal.write(rows_of(STATE), end=True)
    rows, answered = journal.read()
    assert (state_of(rows.values()), answered) == (STATE, True)


@pytest.mark.parametrize("is_answered", [True, False])
def test_the_state_of_version_0_1_0_is_read(tmp_path: Path, is_answered: bool) -> None:
    tally = {"address": "a", "monitor": "web", "port": None, "endpoint": "192.0.2.1", "state": "ok", "detail": "fine"}
    report = {"task": {"address": "a", "monitor": "web", "port": 80}, "place": "there", "state": "ok", "detail": "fine"}
    held = {"since": 1.0, "because": "refused", "revision": 6, "standings": {}}
    whole = {"revision": 7, "table": None, "changes": 5, "tallies": [tally], "words": [], "held": None}
    down = tally | {"state": "alert", "failures": 3, "since": 1.0, "reason": {"code": "refused"}, "checked": 2.0}
    seen = report | {"since": 1.0, "expires": 2.0, "latency": 0.1}
    changes = [
        {"number": 5, "tallies": [tally], "words": [], "held": None, "held_reason": None},
        {"number": 6, "tallies": [down], "words": [seen], "held": held, "held_reason": {"code": "refused"}},
        *([{"answered": 6}] if is_answered else []),
    ]
    (tmp_path / "health.json").write_text(json.dumps(whole))
    (tmp_path / "health_changes.jsonl").write_text("".join(f"{json.dumps(change)}\n" for change in changes))
    (tmp_path / "token_uses.json").write_text('{"ann": [3.0, "192.0.2.9"]}')
    rows, answered = read_released(tmp_path)
    assert (state_of(rows), answered) == (STATE, is_answered)
