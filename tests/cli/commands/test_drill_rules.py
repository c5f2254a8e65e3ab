"""When a failover drill may start, and when it must end."""

import dataclasses

import pytest

from trunkline.cli.commands.drill import Moved, Situation, changed_answers, failed_since, refusal, situation_of
from trunkline.reasons.reason import text
from trunkline.results.status import AddressStatus, DomainStatus, LineStatus, OverrideStatus, PoolStatus

UP = text("up")
OVERRIDE = OverrideStatus("up", "tested", "ann", 0.0, None)


def pool(name: str, *addresses: str, enabled: bool = True) -> PoolStatus:
    return PoolStatus(name, "IPv4", enabled, "round_robin", "ok", True, "up", UP, addresses)


def situation(
    available: str,
    *,
    answer: str = "a",
    override: OverrideStatus | None = None,
    second: str = "",
    enabled: bool = True,
) -> Situation:
    """The name www has the pools P (a) and Q (b, c); `second` are the addresses of another name with the server a."""
    addresses = [
        AddressStatus(name, f"ip-{name}", True, "ok", name in available, "up", UP, (), override=override)
        for name in "abcd"
    ]
    pools = [pool("P", "a"), pool("Q", "b", "c"), pool("R", *second, enabled=enabled)]
    answers = (LineStatus("default", (f"ip-{answer}",), "own_line", "own line", "up", UP),)
    used = [("www", ("P", "Q")), ("api", ("R",)), ("off", ("P",))]
    domains = [
        DomainStatus(name, "A", name != "off", "round_robin", 60, "ok", True, "up", UP, names, answers)
        for name, names in used
    ]
    return situation_of(["a"], addresses, pools, domains)


REFUSED = {
    "others remain": (situation("abc"), 1, None),
    "one remains": (situation("ab"), 1, None),
    "as many as demanded": (situation("abc"), 2, None),
    "fewer than demanded": (situation("ab"), 2, "without a there would be fewer than 2 available addresses for www/A"),
    "none remains": (situation("ad"), 1, "without a there would be no available address for www/A"),
    "none has to remain": (situation("a"), 0, None),
    "another name has no other server": (situation("abc", second="a"), 1, "no available address for api/A"),
    "that name's pool is disabled": (situation("abc", second="a", enabled=False), 1, None),
    "it is down": (situation("bc"), 1, "a is not available now"),
    "it is overridden": (situation("abc", override=OVERRIDE), 1, "a has an override already"),
    "it is a standby": (situation("abc", answer="b"), 1, "no answer contains a now"),
}


@pytest.mark.parametrize("case", REFUSED)
def test_a_drill_starts_only_if_enough_servers_remain(case: str) -> None:
    now, minimum, expected = REFUSED[case]
    refused = refusal("a", now, minimum)
    assert (refused is None) == (expected is None)
    assert (expected or "") in str(refused or "")


def test_the_hint_names_the_machine_only_if_all_its_addresses_have_overrides() -> None:
    whole = situation("abc", override=OVERRIDE)
    part = dataclasses.replace(whole, endpoints={"a": "ip-a", "d": "ip-d"})
    hints = [str(refusal("hk-1", now, 1, typed="hk-1")).rpartition(": ")[2] for now in (whole, part)]
    assert hints == ["trunkline undrain hk-1", "trunkline undrain a"]


@pytest.mark.parametrize(
    ("before", "now", "failed"),
    [
        ("abc", "bc", []),
        ("abc", "b", ["c"]),
        ("abc", "", ["b", "c"]),
        ("ab", "b", []),
        ("abcd", "bc", []),
    ],
    ids=["only the server itself", "another one", "all", "one that was down before", "one of other names"],
)
def test_a_drill_ends_if_another_server_fails(before: str, now: str, failed: list[str]) -> None:
    assert failed_since(situation(before), situation(now)) == failed


def test_only_different_answers_are_changed() -> None:
    before = situation("abc")
    now = situation("bc", answer="b", second="a")
    assert changed_answers(before.answers, now.answers) == (
        Moved("api/A", "default", (), ("ip-b",)),
        Moved("www/A", "default", ("ip-a",), ("ip-b",)),
    )
    assert changed_answers(now.answers, now.answers) == ()
