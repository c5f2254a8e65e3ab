"""The settings for the answer when nothing is available; disabled addresses are never answered."""

from typing import Any

import pytest

from tests.support.given import (
    active_member,
    address,
    addresses,
    choice,
    config,
    domain,
    last_good,
    monitor,
    override,
    pool,
)
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.steering.choice import Draw

NAMES = ("a1", "a2", "b1", "b2", "d1", "d2")
NEAREST = [
    {"pool": "A", "lines": ["mobile"]},
    {"pool": "B", "lines": ["telecom"]},
    {"pool": "D", "lines": ["default"]},
]


def world(*more: Document, **fields: Any) -> Config:
    """Pools A, B and D of two addresses and one line each."""
    pools = [pool(letter, [f"{letter.lower()}1", f"{letter.lower()}2"]) for letter in "ABD"]
    steered = domain(pools=NEAREST, **{"policy": "source_nearest", **fields})
    return config(monitor("web"), addresses(*NAMES, monitors=["web"]), pools, steered, more)


def answer(config: Config, *lines: str) -> tuple[str, str]:
    """The names and the rule when all that is monitored is down."""
    down = [name for name, address in config.addresses.items() if address.monitors]
    chosen = choice(config, *lines, down=down)
    assert chosen is not None
    assert str(chosen.reason).startswith("nothing available → ")
    return " ".join(address.name for pool in chosen.pools for address in pool.addresses), chosen.rule


LAST_GOOD = [
    # the last good addresses, the client's line, the answer now
    ("all", "a1 a2 b1 b2 d1 d2", "mobile", "a1 a2", "last_good"),
    ("one of the own line", "a2 b1 d1", "mobile", "a2", "last_good"),
    ("none of the own line: as in F1", "b1 d2", "mobile", "d2", "last_good"),
    ("neither own nor default line: as in Q2", "b1", "mobile", "b1", "last_good"),
    ("the own line of another", "b1 d2", "telecom", "b1", "last_good"),
    ("deleted since", "elsewhere", "mobile", "d1 d2", "F2"),
    ("nothing", "", "mobile", "d1 d2", "F2"),
]


@pytest.mark.parametrize(
    ("good", "line", "names", "rule"), [row[1:] for row in LAST_GOOD], ids=[r[0] for r in LAST_GOOD]
)
def test_last_good_answers_each_line_as_when_something_was_last_available(
    good: str, line: str, names: str, rule: str
) -> None:
    config = world(last_good(*good.split()), all_down="last_good")
    assert answer(config, line, "default") == (names, rule)


def test_without_stored_addresses_last_good_answers_with_all_addresses() -> None:
    assert answer(world(all_down="last_good"), "mobile", "default") == ("d1 d2", "F2")


@pytest.mark.parametrize(
    "out",
    [override("b1", "down"), override("b1", "drain"), address("b1", "192.0.2.3", enabled=False),
     address("b1", "192.0.2.3", mode="manual", manual_status="unavailable")],
    ids=["forced down", "draining", "disabled", "by hand"],
)  # fmt: skip
def test_last_good_omits_addresses_that_were_disabled_since(out: Document) -> None:
    config = world(last_good("b1", "d1"), out, all_down="last_good")
    assert answer(config, "telecom", "default") == ("d1", "last_good")
    assert answer(world(last_good("b1"), out, all_down="last_good"), "telecom", "default") == ("d1 d2", "F2")


def test_last_good_addresses_are_used_only_if_configured() -> None:
    assert answer(world(last_good("a1")), "mobile", "default") == ("d1 d2", "F2")


def test_last_good_keeps_the_active_member() -> None:
    sequence = {"policy": "sequence", "sequence_mode": "non_preemptive", "all_down": "last_good"}
    config = world(last_good("a1", "d2"), active_member(domain(), "D"), **sequence)
    assert answer(config) == ("d2", "last_good")


@pytest.mark.parametrize(
    ("given", "type"),
    [(["198.51.100.1", "198.51.100.2"], "A"), (["2001:db8::9"], "AAAA"), (["sorry.example.net"], "A"),
     (["sorry.example.net"], "CNAME")],
    ids=str,
)  # fmt: skip
def test_configured_records_are_answered_to_all_clients(given: list[str], type: str) -> None:
    out = [address("x", "sorry.example.org", mode="manual", manual_status="unavailable"), pool("X", ["x"])]
    configuration = config(out, domain(pools=["X"], type=type, all_down="records", all_down_records=given))
    chosen = choice(configuration, "mobile", key=f"gtm.example.com/{type}")
    assert chosen is not None
    assert (chosen.rule, list(chosen.endpoints), list(chosen.answers)) == ("given_records", given, given)
    assert str(chosen.reason) == "nothing available → configured records"


def test_servfail_is_answered_to_all_clients() -> None:
    config = world(all_down="servfail")
    chosen = choice(config, "mobile", down=NAMES)
    assert chosen is not None
    assert (chosen.draw, chosen.pools, chosen.rule, chosen.answers) == (Draw.FAIL, (), "servfail", ("SERVFAIL",))
    assert str(chosen.reason) == "nothing available → SERVFAIL"


ALL_DOWN_SETTINGS: list[dict[str, Any]] = [
    {"all_down": "all_addresses"},
    {"all_down": "last_good"},
    {"all_down": "records", "all_down_records": ["198.51.100.1"]},
    {"all_down": "servfail"},
]


@pytest.mark.parametrize("setting", ALL_DOWN_SETTINGS, ids=lambda setting: setting["all_down"])
def test_the_setting_applies_only_when_all_is_down(setting: dict[str, Any]) -> None:
    chosen = choice(world(last_good("b1"), **setting), "mobile", "default", down=NAMES[:-1])
    assert chosen is not None
    assert (chosen.rule, chosen.endpoints) == ("F1", ("192.0.2.6",))


@pytest.mark.parametrize("setting", ALL_DOWN_SETTINGS, ids=lambda setting: setting["all_down"])
def test_without_enabled_addresses_the_zone_answers_with_any_setting(setting: dict[str, Any]) -> None:
    """Q9."""
    off = [address(name, f"192.0.2.{number}", enabled=False) for number, name in enumerate(NAMES, 1)]
    assert choice(world(*off, last_good(*NAMES), **setting), "mobile", "default") is None


@pytest.mark.parametrize("state", ["down", "drain"])
def test_draining_and_forced_down_addresses_are_answered_only_as_the_last_ones(state: str) -> None:
    """Q5."""
    assert answer(world(override("d1", state)), "mobile", "default") == ("d2", "F2")
    both = override("d1", "drain"), override("d2", "down")
    assert answer(world(*both), "mobile", "default") == ("d1 d2", "F2")
