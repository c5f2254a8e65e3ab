"""Changed answers are grouped by cause, line, answers and moment."""

from typing import Any

import pytest

from trunkline.client.answer_groups import group_answers
from trunkline.reasons.reason import Reason, steps, text
from trunkline.results.answers import AnswerChange
from trunkline.results.logs import LoggedSwitch


def failed(pool: str = "Unicom", seconds: int = 1) -> Reason:
    cause = Reason("pool_down", pool=pool, cause=Reason("no_answer", seconds=seconds))
    return steps(cause, Reason("default_line"), Reason("selected", name="Global"))


def row(
    key: str, *, line: str = "unicom", after: str = "127.1.1.1", at: float = 0.0, reason: Reason | None = None
) -> LoggedSwitch:
    reason = reason or failed()
    return LoggedSwitch(0, at, "access_domain", key, line, ("127.3.3.3",), (after,), str(reason), reason)


def planned(key: str, ttl_after: int | None = None) -> AnswerChange:
    ttls = 60 if ttl_after else None, ttl_after
    return AnswerChange(key, "any", (), ("127.1.1.1",), "", failed(), *ttls)


def working(address: str) -> Reason:
    return steps(Reason("line", line="unicom"), Reason("selected", name=address))


@pytest.mark.parametrize(
    ("rows", "expected"),
    [
        ([], []),
        ([row("a"), row("b"), row("c", reason=failed(pool="own"))], ["abc"]),
        ([row("a"), row("a", line="mobile"), row("b"), row("b", line="mobile")], ["ab", "ab"]),
        ([row("a"), row("b", after="127.2.2.2"), row("c", reason=failed(seconds=5))], ["a", "b", "c"]),
        ([row("a", at=9.5), row("b", at=9.0), row("a", at=2.0), row("b", at=1.5)], ["ab", "ab"]),
        ([planned("a", 5), planned("b", 60)], ["a", "b"]),
        ([planned("a"), planned("b")], ["ab"]),
        ([row("a", reason=working("x")), row("b", reason=working("y"))], ["ab"]),
        ([row("a", reason=text("it")), row("b", reason=text("it")), row("c", reason=text("else"))], ["ab", "c"]),
    ],
)
def test_changes_with_the_same_cause_line_and_answers_are_one_group(rows: list[Any], expected: list[str]) -> None:
    assert ["".join(group.access_domains) for group in group_answers(rows).groups] == expected


def test_a_limit_of_groups_reads_no_further_than_needed() -> None:
    endless = iter([row("a"), row("b"), row("c", line="mobile"), row("d", line="telecom")])
    grouped = group_answers(endless, 1)
    assert [group.access_domains for group in grouped.groups] == [("a", "b")]
    assert grouped.following == row("c", line="mobile")
    assert next(endless).key == "d"
