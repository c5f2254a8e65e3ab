"""When repeated checks of a delegation become a problem, and when that ends."""

from pathlib import Path

import pytest

from trunkline.health.delegation import BROKEN, FAULTY, DelegationState, Fault, Observation, after_check
from trunkline.node.storage.delegations_file import read_delegations, write_delegations
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DELEGATION_BROKEN, DELEGATION_FAULTY, DELEGATION_UNCHECKED

ZONE = "example.com"
PARENT_SILENT = Reason("parent_silent")
DS_UNKNOWN = Reason("parent_ds_unknown", address="192.0.2.53")
UNRESOLVED = Reason("nameserver_unresolved")
WRONG_DS = Fault(BROKEN, Reason("parent_with_other_ds", name=ZONE))


def server_fault(name: str, cause: Reason = UNRESOLVED) -> Fault:
    return Fault(FAULTY, Reason("nameserver", name=name, cause=cause))


def seen(*faults: Fault) -> Observation:
    return Observation(faults[0].reason if faults else Reason("delegation_complete", names=("ns1",)), faults)


CHECKS = {
    ".": seen(),
    "1": seen(server_fault("ns1")),
    "s": seen(server_fault("ns1", Reason("nameserver_silent", address="192.0.2.1", error="refused"))),
    "2": seen(server_fault("ns2")),
    "D": seen(WRONG_DS),
    "?": Observation(PARENT_SILENT, [server_fault("ns1")], PARENT_SILENT, has_nameservers=False),
    "d": Observation(DS_UNKNOWN, obstacle=DS_UNKNOWN),
}
LETTERS = {DELEGATION_BROKEN: "B", DELEGATION_FAULTY: "F", DELEGATION_UNCHECKED: "U"}


def states_after(checks: str) -> list[DelegationState]:
    """The state after each check, which takes place when it is due."""
    states = [after_check(None, CHECKS[checks[0]], 1e9)]
    for check in checks[1:]:
        states.append(after_check(states[-1], CHECKS[check], states[-1].next_check(ZONE)))
    return states


@pytest.mark.parametrize(
    ("checks", "problems"),
    [
        pytest.param(".1.11.1.", "........", id="lost packets"),
        pytest.param("121212", "......", id="lost packets of different servers"),
        pytest.param("111...", "..FFF.", id="a fault begins and ends"),
        pytest.param("1s1", "..F", id="one server fails in different ways"),
        pytest.param("111..1..", "..FFFFFF", id="a server answers now and then"),
        pytest.param("DDD", "..B", id="a wrong DS record"),
        pytest.param("DDDddd...", "..BBBBBB.", id="an unanswered query for DS is no recovery"),
        pytest.param("???????.", "......U.", id="the node is cut off"),
        pytest.param("??????.??????", ".............", id="the parent answers now and then"),
        pytest.param("ddddddd", "......U", id="the DS records stay unknown"),
        pytest.param("222???", "..FFFF", id="a silent parent is no recovery"),
    ],
)
def test_a_problem_needs_several_checks_in_a_row(checks: str, problems: str) -> None:
    letters = ["".join(LETTERS[found] for found in state.problems(ZONE)) or "." for state in states_after(checks)]
    assert "".join(letters) == problems


def test_only_a_change_is_checked_again_after_a_minute() -> None:
    times = [state.checked for state in states_after("...1111??")[1:]]
    assert [time - times[0] for time in times] == [0, 600, 1200, 1260, 1320, 1800, 2400, 3000]


@pytest.mark.parametrize("checks", [".", "DD", "DDD1", "111???????"])
def test_a_saved_state_has_the_same_problems(tmp_path: Path, checks: str) -> None:
    state = states_after(checks)[-1]
    write_delegations(tmp_path / "file", {ZONE: state})
    saved = read_delegations(tmp_path / "file")[ZONE]
    assert (saved.faults.keys(), saved.contradictions) == (state.faults.keys(), state.contradictions)
    assert saved.next_check(ZONE) == state.next_check(ZONE)
    texts = [[str(problem.reason) for problem in each.problems(ZONE).values()] for each in (saved, state)]
    assert texts[0] == texts[1]


@pytest.mark.parametrize("content", ["", "[]", '{"example.com": {}}', '{"example.com": 1}'])
def test_a_damaged_file_is_ignored(tmp_path: Path, content: str) -> None:
    (tmp_path / "file").write_text(content)
    assert read_delegations(tmp_path / "file") == {}
