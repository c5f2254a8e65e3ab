"""Which members each policy selects from a list, and the reason that it gives."""

import pytest

from trunkline.lines.catalogue import ancestors
from trunkline.policies import find_policy
from trunkline.policies.policy import Member, Picked, PolicyInput
from trunkline.reasons.reason import Reason, steps

GUANGDONG = ("cn_telecom_guangdong", "cn_telecom_huanan", "telecom", "default")


def member(number: int, *, down: str = "", line: str = "") -> Member:
    """P1, P2 … on a line; those whose number is in `down` are down."""
    lines = frozenset([line]) if line else frozenset()
    return Member(f"P{number}", number, 1, lines, Reason("refused") if str(number) in down else None)


def three(down: str = "") -> list[Member]:
    return [member(number, down=down) for number in (1, 2, 3)]


def near(down: str, *lines: str) -> list[Member]:
    return [member(number, down=down, line=line) for number, line in enumerate(lines, start=1)]


def names(picked: Picked) -> str:
    return " ".join(member.name for member in picked.members)


STORY = [
    # down, previous active member, selected, reason
    ("", None, "P1", "P1"),
    ("", "P1", "P1", "P1"),
    ("1", "P1", "P2", "P1 down (refused) → P2"),
    ("12", "P2", "P3", "P1, P2 down (refused) → P3"),
    ("", "P3", "P3", "P3 is active, though P1 comes first"),
    ("1", "P3", "P3", "P3 is active, though P2 comes first"),
    ("12", "P3", "P3", "P1, P2 down (refused) → P3"),
    ("3", "P3", "P1", "P1"),
    ("13", "P3", "P2", "P1 down (refused) → P2"),
    ("", "who left the list", "P1", "P1"),
]


@pytest.mark.parametrize(("down", "active", "serves", "reason"), STORY)
def test_active_member_stays_until_it_is_down(down: str, active: str | None, serves: str, reason: str) -> None:
    picked = find_policy("sequence").pick(three(down), PolicyInput(active=active))
    assert (names(picked), str(steps(*picked.steps)), picked.rule) == (serves, reason, "sequence")


@pytest.mark.parametrize("policy", ["round_robin", "weight", "source_nearest"])
def test_other_policies_ignore_the_active_member(policy: str) -> None:
    pick = find_policy(policy).pick
    assert pick(three(), PolicyInput(active="P3")) == pick(three(), PolicyInput())


WIDER = [
    # down of P1 … P4 on Guangdong, Huanan, telecom and default → rule, selected, its line
    ("", "source_nearest", "P1", "cn_telecom_guangdong"),
    ("1", "parent_line", "P2", "cn_telecom_huanan"),
    ("12", "parent_line", "P3", "telecom"),
    ("123", "F1", "P4", "default"),
    ("2", "source_nearest", "P1", "cn_telecom_guangdong"),
]


@pytest.mark.parametrize(("down", "rule", "serves", "line"), WIDER)
def test_with_parent_lines_the_next_wider_line_with_an_available_member_is_used(
    down: str, rule: str, serves: str, line: str
) -> None:
    picked = find_policy("source_nearest").pick(near(down, *GUANGDONG), PolicyInput(GUANGDONG[0], wider=GUANGDONG[1:]))
    assert (picked.rule, names(picked), picked.served) == (rule, serves, line)
    assert picked.line == "cn_telecom_guangdong"


@pytest.mark.parametrize("down", ["1", "12", "123"])
def test_without_parent_lines_the_default_line_is_used(down: str) -> None:
    """Rules F1 and Q4."""
    picked = find_policy("source_nearest").pick(near(down, *GUANGDONG), PolicyInput(GUANGDONG[0]))
    assert (picked.rule, names(picked), picked.served) == ("F1", "P4", "default")


def test_wider_line_is_given_as_the_reason() -> None:
    picked = find_policy("source_nearest").pick(
        near("1", "cn_telecom_guangdong", "telecom", "default"),
        PolicyInput(GUANGDONG[0], wider=GUANGDONG[1:]),
    )
    assert str(steps(*picked.steps)) == "P1 down (refused) → telecom line → P2"


def test_sibling_line_is_not_a_wider_line() -> None:
    lines = ("unicom", "cn_region_beijing", "default")
    picked = find_policy("source_nearest").pick(near("1", *lines), PolicyInput("unicom", wider=ancestors("unicom")))
    assert (picked.rule, names(picked)) == ("F1", "P3")
