"""The four policies at both levels."""

from typing import Any

import pytest

from tests.support.given import addresses, availability, choice, config, domain, monitor, pool
from trunkline.steering.choice import Draw
from trunkline.steering.choose import choose_for_each

NAMES = ("a", "b", "c")
WEIGHTED = [{"address": "a", "weight": 70}, {"address": "b", "weight": 20}, {"address": "c", "weight": 10}]
REVERSED = [{"address": "a", "serial": 3}, {"address": "b", "serial": 2}, {"address": "c", "serial": 1}]
NEAREST = [
    {"address": "a", "lines": ["mobile"]},
    {"address": "b", "lines": ["cn_mobile_beijing"]},
    {"address": "c", "lines": ["default"]},
]
BEIJING = ("cn_mobile_beijing", "mobile", "default")

CASES: list[tuple[str, list[Any], tuple[str, ...], str, Draw, str, str]] = [
    # policy, members, lines of the client, down, draw, chosen, rule
    ("round_robin", list(NAMES), (), "", Draw.ROTATE, "a b c", "round_robin"),
    ("round_robin", list(NAMES), (), "b", Draw.ROTATE, "a c", "round_robin"),
    ("round_robin", REVERSED, (), "", Draw.ROTATE, "c b a", "round_robin"),
    ("sequence", list(NAMES), (), "", Draw.ALL, "a", "sequence"),
    ("sequence", list(NAMES), (), "a", Draw.ALL, "b", "sequence"),
    ("sequence", list(NAMES), (), "a b", Draw.ALL, "c", "sequence"),
    ("sequence", REVERSED, (), "", Draw.ALL, "c", "sequence"),
    ("sequence", REVERSED, (), "c", Draw.ALL, "b", "sequence"),
    ("weight", WEIGHTED, (), "", Draw.WEIGHT, "a b c", "weight"),
    ("weight", WEIGHTED, (), "a", Draw.WEIGHT, "b c", "weight"),
    ("source_nearest", NEAREST, BEIJING, "", Draw.ALL, "b", "source_nearest"),
    ("source_nearest", NEAREST, ("mobile", "default"), "", Draw.ALL, "a", "source_nearest"),
    ("source_nearest", NEAREST, ("default",), "", Draw.ALL, "c", "source_nearest"),
    ("source_nearest", NEAREST, BEIJING, "b", Draw.ALL, "c", "F1"),  # not the wider line (Q4)
    ("source_nearest", NEAREST, BEIJING, "b c", Draw.ALL, "a", "Q2"),
    ("source_nearest", NEAREST, ("default",), "c", Draw.ALL, "a", "Q2"),
    ("source_nearest", list(NAMES), BEIJING, "", Draw.ALL, "a", "Q3"),
    ("source_nearest", NEAREST[:2], ("default",), "a", Draw.ALL, "b", "Q3"),
]


@pytest.mark.parametrize(("policy", "members", "lines", "down", "draw", "chosen", "rule"), CASES)
def test_a_policy_between_pools(
    policy: str, members: list[Any], lines: tuple[str, ...], down: str, draw: Draw, chosen: str, rule: str
) -> None:
    pools = [member if isinstance(member, str) else {**member, "pool": member["address"]} for member in members]
    for one in pools:
        if isinstance(one, dict):
            del one["address"]
    configuration = config(
        monitor("web"),
        addresses(*NAMES, monitors=["web"]),
        [pool(name, [name]) for name in NAMES],
        domain(pools=pools, policy=policy),
    )
    pool_choice = choice(configuration, *lines, down=down.split())
    assert pool_choice is not None
    assert (pool_choice.draw, " ".join(pool.name for pool in pool_choice.pools), pool_choice.rule) == (
        draw,
        chosen,
        rule,
    )


@pytest.mark.parametrize(("policy", "members", "lines", "down", "draw", "chosen", "rule"), CASES)
def test_the_same_policy_between_addresses(
    policy: str, members: list[Any], lines: tuple[str, ...], down: str, draw: Draw, chosen: str, rule: str
) -> None:
    configuration = config(
        monitor("web"), addresses(*NAMES, monitors=["web"]), pool("P", members, policy=policy), domain(pools=["P"])
    )
    pool_choice = choice(configuration, *lines, down=down.split())
    assert pool_choice is not None
    (only,) = pool_choice.pools
    assert (only.draw, " ".join(address.name for address in only.addresses)) == (draw, chosen)
    assert pool_choice.rule == (rule if rule in {"F1", "Q2", "Q3"} else "round_robin")
    assert pool_choice.line == (lines[0] if members is NEAREST else None)


def test_only_available_members_have_weights() -> None:
    configuration = config(
        monitor("web"),
        addresses(*NAMES, monitors=["web"]),
        pool("P", WEIGHTED, policy="weight"),
        pool("Q", ["c"]),
        domain(pools=[{"pool": "P", "weight": 3}, {"pool": "Q", "weight": 1}], policy="weight"),
    )
    chosen = choice(configuration, down=["a"])
    assert chosen is not None
    assert [(pool.name, pool.weight) for pool in chosen.pools] == [("P", 3), ("Q", 1)]
    assert [address.weight for address in chosen.pools[0].addresses] == [20, 10]
    assert str(chosen.reason).startswith(
        "one of P (weight 3), Q (weight 1); P → a down (connection refused) → one of b (weight 20), c (weight 10)"
    )


def test_equal_serials_are_ordered_by_name() -> None:
    """Q16."""
    members = [{"address": name, "serial": 5} for name in ("c", "a", "b")]
    configuration = config(addresses(*NAMES), pool("P", members), domain(pools=["P"]))
    chosen = choice(configuration)
    assert chosen is not None
    assert [address.name for address in chosen.pools[0].addresses] == ["a", "b", "c"]


def test_of_several_members_on_one_line_the_smallest_available_serial_answers() -> None:
    """Q18 and Q20."""
    pools = [{"pool": name, "lines": ["mobile"]} for name in NAMES]
    configuration = config(
        monitor("web"),
        addresses(*NAMES, monitors=["web"]),
        [pool(name, [name]) for name in NAMES],
        domain(pools=pools, policy="source_nearest"),
    )
    chosen = choice(configuration, "mobile", down=["a"])
    assert chosen is not None
    assert ([pool.name for pool in chosen.pools], chosen.rule) == (["b"], "source_nearest")
    assert str(chosen.reason) == "mobile line → a pool down (connection refused) → b → b"


def test_lines_count_only_under_source_nearest() -> None:
    """Q19."""
    pools = [{"pool": "P", "lines": ["mobile"]}, {"pool": "Q", "lines": ["default"]}]
    configuration = config(addresses("a", "b"), pool("P", ["a"]), pool("Q", ["b"]), domain(pools=pools))
    chosen = choice(configuration, "mobile", "default")
    assert chosen is not None
    assert chosen.endpoints == ("192.0.2.1", "192.0.2.2")


def test_older_spellings_of_lines_are_accepted() -> None:
    pools = [{"pool": "P", "lines": ["default"]}, {"pool": "Q", "lines": ["cn_region_shannxi"]}]
    configuration = config(
        addresses("a", "b"), pool("P", ["a"]), pool("Q", ["b"]), domain(pools=pools, policy="source_nearest")
    )
    chosen = choice(configuration, "cn_region_shaanxi", "default")
    assert chosen is not None
    assert chosen.endpoints == ("192.0.2.2",)


def test_both_levels_can_select_by_line() -> None:
    inner = [{"address": "a", "lines": ["cn_mobile_beijing"]}, {"address": "b", "lines": ["default"]}]
    configuration = config(
        addresses(*NAMES),
        pool("P", inner, policy="source_nearest"),
        pool("Q", ["c"]),
        domain(
            pools=[{"pool": "P", "lines": ["mobile"]}, {"pool": "Q", "lines": ["default"]}], policy="source_nearest"
        ),
    )
    answers = {lines: choice(configuration, *lines) for lines in (BEIJING, ("mobile", "default"), ("default",))}
    assert [answer.endpoints for answer in answers.values() if answer] == [
        ("192.0.2.1",),
        ("192.0.2.2",),
        ("192.0.2.3",),
    ]


def test_clients_with_the_same_best_line_in_every_list_share_a_choice() -> None:
    configuration = config(addresses(*NAMES), pool("P", NEAREST, policy="source_nearest"), domain(pools=["P"]))
    views = [BEIJING, ("cn_mobile_beijing", "default"), ("mobile", "default"), ("default",)]
    choices = choose_for_each(
        configuration.access_domains["gtm.example.com/A"], views, configuration, availability(configuration)
    )
    assert choices[views[0]] is choices[views[1]]
    assert [choice.endpoints for choice in choices.values()] == [
        ("192.0.2.2",),
        ("192.0.2.2",),
        ("192.0.2.1",),
        ("192.0.2.3",),
    ]
