"""The behaviour that docs/steering.md describes: which addresses clients get, for given documents and health.

The rules of the fallback: F1 is the pool of the default line, F2 all addresses of that pool, F3 all of the first pool.
"""

from typing import Any

import pytest

from tests.support.given import (
    NEEDED,
    active_member,
    address,
    addresses,
    availability,
    choice,
    config,
    domain,
    monitor,
    override,
    pool,
    problems,
    tutorial_config,
    zone,
)
from tests.support.line_table import table
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.health.status import Health
from trunkline.lines.catalogue import chain
from trunkline.snapshot.compile import Compiler
from trunkline.steering.choice import Choice, Draw
from trunkline.steering.choose import configured_lines
from trunkline.steering.memory import documents_to_store

ABC = ("a", "b", "c")
A, B, C = (f"192.0.2.{number}" for number in (1, 2, 3))


def chosen(config: Config, *lines: str, down: str = "", key: str = "gtm.example.com/A") -> Choice:
    """The choice for clients on these lines (best first), while the checks of the addresses `down` fail."""
    pool_choice = choice(config, *lines, down=down.split(), key=key)
    assert pool_choice is not None
    return pool_choice


def one_each(policy: str, *more: Document, lines: tuple[str, ...] = (), **fields: Any) -> Config:
    """Pools A, B and C of one monitored address each; `lines` has the line of each."""
    served = [[line] for line in lines] or [[], [], []]
    refs = [{"pool": name.upper(), "lines": lines} for name, lines in zip(ABC, served, strict=True)]
    pools = [pool(name.upper(), [name]) for name in ABC]
    members = addresses(*ABC, monitors=["web"])
    return config(monitor("web"), members, pools, domain(pools=refs, policy=policy, **fields), more)


SERVERS = {"mobile": "127.1.1.1", "telecom": "127.2.2.2", "unicom": "127.3.3.3"}
TUTORIAL = [
    # servers that are down; the servers that clients of mobile, telecom, unicom and all others get, by number
    ("", "1 2 3 1"),
    ("server-mobile", "2 2 3 2"),
    ("server-mobile server-telecom", "3 3 3 3"),
    ("server-mobile server-telecom server-unicom", "123 123 123 123"),
    ("server-telecom server-unicom", "1 1 1 1"),
    ("", "1 2 3 1"),
]


@pytest.mark.parametrize(("down", "answers"), TUTORIAL, ids=range(len(TUTORIAL)))
def test_the_tutorial_from_normal_operation_to_all_down_and_recovery(down: str, answers: str) -> None:
    config = tutorial_config()
    for line, who in zip(("mobile", "telecom", "unicom", "default"), answers.split(), strict=True):
        expected = tuple([*SERVERS.values()][int(number) - 1] for number in who)
        assert chosen(config, *dict.fromkeys((line, "default")), down=down).endpoints == expected


STORY = ["", "a", "a b", "", "c", ""]
"""The addresses that are down, one after the other: a fails, b fails too, both recover, c fails, all are up."""


@pytest.mark.parametrize(
    ("mode", "serving"), [("preemptive", [A, B, C, A, A, A]), ("non_preemptive", [A, B, C, C, A, A])]
)
def test_a_sequence_returns_or_stays_according_to_its_mode_also_after_a_restart(mode: str, serving: list[str]) -> None:
    config = one_each("sequence", sequence_mode=mode)
    for down, expected in zip(STORY, serving, strict=True):
        assert chosen(config, down=down).endpoints == (expected,)
        put, gone = documents_to_store(config, availability(config, down.split()), config.access_domains)
        after = config.changed(put, gone, config.revision + 1)
        config = Config.of(after.documents.values(), after.revision)  # as a node reads it from the store when it begins


@pytest.mark.parametrize(("weights", "down", "left"), [((1, 1, 1), "", 3), ((3, 1, 1), "", 3), ((3, 1, 2), "a", 2)])
def test_only_available_members_have_weights(weights: tuple[int, ...], down: str, left: int) -> None:
    refs = [{"pool": name.upper(), "weight": weight} for name, weight in zip(ABC, weights, strict=True)]
    config = one_each("weight", domain(pools=refs, policy="weight"))
    choice = chosen(config, down=down)
    assert choice.draw is Draw.WEIGHT
    assert [pool.weight for pool in choice.pools] == list(weights[-left:])


def test_round_robin_rotates_all_addresses_and_refuses_mixed_types() -> None:
    config = one_each("round_robin")
    assert (chosen(config).draw, chosen(config).endpoints) == (Draw.ROTATE, (A, B, C))
    name = [address("n", "www.example.net"), pool("N", ["n"], type="domain"), zone("example.com")]
    mixed = [*config.documents.values(), *name, domain(pools=["A", "N"])]
    (message,) = problems(mixed)
    assert "round_robin would answer with addresses of A and a CNAME of N at once" in message
    assert problems([*mixed, domain(pools=["A", "N"], policy="sequence")]) == []


@pytest.mark.parametrize("total", [1, 2, 3, 4, 5])
@pytest.mark.parametrize("judgement", NEEDED)
def test_a_pool_answers_with_its_available_addresses_while_its_judgement_is_met(judgement: str, total: int) -> None:
    names = [f"s{number}" for number in range(1, total + 1)]
    last = [address("z", "192.0.2.99"), pool("Z", ["z"])]
    configuration = config(
        monitor("web"), addresses(*names, monitors=["web"]), pool("P", names, judgement=judgement), last,
        domain(pools=["P", "Z"], policy="sequence"),
    )  # fmt: skip
    for down in range(total + 1):
        left = tuple(f"192.0.2.{number}" for number in range(down + 1, total + 1))
        enough = len(left) >= NEEDED[judgement][total - 1]
        assert chosen(configuration, down=" ".join(names[:down])).endpoints == (left if enough else ("192.0.2.99",))


@pytest.mark.parametrize("failing", [False, True])
@pytest.mark.parametrize("status", ["available", "unavailable"])
def test_an_address_in_manual_mode_ignores_its_checks_but_shows_its_health(status: str, failing: bool) -> None:
    by_hand = address("a", A, mode="manual", manual_status=status, monitors=["web"])
    config = one_each("sequence", by_hand)
    down = "a" if failing else ""
    assert chosen(config, down=down).endpoints == ((A,) if status == "available" else (B,))
    judged = availability(config, down.split()).addresses["a"]
    assert judged.health is (Health.EXCEPTIONAL if failing else Health.OK)


def test_of_two_default_pools_the_first_available_one_is_the_fallback() -> None:
    config = one_each("source_nearest", lines=("mobile", "default", "default"))
    for down, expected in (("a", B), ("a b", C)):
        choice = chosen(config, "mobile", "default", down=down)
        assert (choice.rule, choice.endpoints) == ("F1", (expected,))


def test_when_all_is_down_an_empty_default_pool_is_skipped() -> None:
    lines = ("mobile", "default", "default")
    empty: list[Document] = [pool("B"), pool("B", ["b"], enabled=False), address("b", B, enabled=False)]
    for variant in empty:
        fallen = chosen(one_each("source_nearest", variant, lines=lines), "mobile", "default", down="a c")
        assert (fallen.rule, fallen.endpoints) == ("F2", (C,))


def test_when_all_is_down_without_a_default_line_the_smallest_serial_answers() -> None:
    fallen = chosen(one_each("source_nearest", lines=("mobile", "telecom", "unicom")), "telecom", down="a b c")
    assert (fallen.rule, fallen.endpoints) == ("F3", (A,))


LINES = [
    (("unicom", "cn_region_beijing", "default"), A),  # a carrier goes before a region
    (("telecom", "cn_unicom_beijing", "unicom"), B),  # the narrower before the wider
    (("cn_region_beijing", "internal", "default"), A),
    (("default", "internal", "telecom"), B),
]


@pytest.mark.parametrize(("lines", "endpoint"), LINES, ids=str)
def test_a_carrier_line_precedes_a_region_line_and_a_narrow_line_a_wide_one(
    lines: tuple[str, ...], endpoint: str
) -> None:
    """The client is in Beijing, on China Unicom."""
    config = one_each("source_nearest", lines=lines)
    known = configured_lines(config.access_domains["gtm.example.com/A"], config)
    client = [line for line in chain("cn_unicom_beijing", "cn_region_beijing") if line in known]
    assert chosen(config, *client).endpoints == (endpoint,)


def test_a_client_subnet_has_the_same_lines_as_a_resolver_there() -> None:
    """The engine prefers the subnet; the same line table applies to both."""
    lines = table({"10.1.0.0/16": ["cn_unicom_beijing"], "10.2.0.0/16": ["telecom"]})
    config = one_each("source_nearest", lines=("unicom", "telecom", "default"))
    choices = Compiler(lines).compile(config, availability(config)).choices["gtm.example.com/A"]
    known = configured_lines(config.access_domains["gtm.example.com/A"], config)
    for client, expected in (("10.1.2.3", A), ("10.2.2.3", B), ("10.3.2.3", C)):
        view = tuple(line for line in lines.find(client).lines if line in known)
        assert choices[view].endpoints == (expected,)


def test_the_zone_answers_for_disabled_and_deleted_access_domains_and_for_other_types() -> None:
    config = one_each("sequence")
    steered = config.access_domains["gtm.example.com/A"]
    off = config.changed([steered.model_copy(update={"enabled": False})], [], 2)
    gone = config.changed([], [(steered.kind, steered.key)], 3)
    sides = [
        Compiler(table({})).compile(variant, availability(variant)).snapshot.steered for variant in (config, off, gone)
    ]
    assert [[type_ for _, type_ in side] for side in sides] == [[1], [], []]


def test_disabled_addresses_are_never_answered_even_if_active_or_forced_up() -> None:
    off = address("a", A, enabled=False)
    stay = {"sequence_mode": "non_preemptive"}
    config = one_each("sequence", off, override("a", "up"), active_member(domain(), "A"), **stay)
    assert chosen(config).endpoints == (B,)
    assert chosen(config, down="b c").endpoints == (B,)
