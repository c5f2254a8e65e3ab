"""Incidents: what is wrong now by cause, and what clients get because of it."""

from collections.abc import Iterable
from typing import Any

import pytest
from hypothesis import given

from tests.support.given import (
    active_member,
    addresses,
    availability,
    carriers,
    config,
    domain,
    monitor,
    override,
    pool,
)
from tests.support.random_configs import ADDRESSES, HOSTS, Situation, situations, some
from tests.support.sites import KEY, Sites, carrier_domain, sites
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.node_documents import LineOrder, Ranking
from trunkline.impact.problems.object_problems import find_effects, find_object_problems
from trunkline.results.answers import Incident
from trunkline.snapshot.compile import Compiler

NEAR = {"policy": "source_nearest"}
ON_LINES = (
    {"pool": "T", "lines": ["telecom"]},
    {"pool": "U", "lines": ["unicom"]},
    {"pool": "D", "lines": ["default"]},
)


OWN_POOLS = {end: pool(f"own-{end}", ["s"]) for end in "abcde"}


def incidents(config: Config, down: Iterable[str] = (), held: Iterable[str] = ()) -> tuple[Incident, ...]:
    """`held` fail too, but the brake keeps them in the answers."""
    published = availability(config, down)
    current = availability(config, {*down, *held})
    compiled = Compiler(carriers()).compile(config, published)
    return find_object_problems(compiled, published, {name: current.addresses[name] for name in held})


def servers() -> list[Document]:
    """t, u and d with endpoints 192.0.2.1 to 192.0.2.3, each in a pool of its own; s is in no pool."""
    return [
        monitor(),
        *addresses("t", "u", "d", "s", monitors=["web"]),
        *(pool(name.upper(), [name]) for name in "tud"),
    ]


def names(count: int, *pools: Any, **fields: Any) -> list[Document]:
    return [domain(f"n{number}.example.com", pools, **{**NEAR, **fields}) for number in range(count)]


@pytest.mark.parametrize(
    ("documents", "down", "expected"),
    [
        (names(1, *ON_LINES), "", []),
        (names(200, *ON_LINES), "u", ["u down: 200 names affected: clients on unicom now get d"]),
        (names(2, *ON_LINES), "s", ["s down: no access domain uses it"]),
        (names(2, "T", "U", policy="sequence"), "u", ["u down: no answer changes"]),
        (
            names(2, "T", "U", policy="sequence"),
            "t",
            ["t down: 2 names affected: all clients now get u"],
        ),
        (
            [*names(1, *ON_LINES), domain("only.example.com", ["U"])],
            "uts",
            [
                "u down: 2 names affected, 1 of them without an available address: all clients still get "
                "u (1 of them); clients on unicom now get d (1 of them)",
                "t down: 1 name affected: clients on telecom now get d",
                "s down: no access domain uses it",
            ],
        ),
        (
            names(3, "U", all_down="servfail"),
            "u",
            ["u down: 3 names without an available address: all clients now get SERVFAIL"],
        ),
        ([*names(1, *ON_LINES), override("u", "drain", "new disk", by="ann")], "", ["u drain: new disk (ann)"]),
        (
            [*names(1, *ON_LINES), override("u", "down", "old")],
            "u",
            ["u forced_down: old; checks fail (connection refused)"],
        ),
        (
            [pool("E"), *names(2, "E")],
            "",
            ["E empty: no enabled address: 2 names without an available address"],
        ),
        ([pool("E"), *names(2, "E", "T")], "", ["E empty: no enabled address: 2 names affected"]),
        ([pool("E", enabled=False), *names(1, "E", "T")], "", []),
        (
            [pool("E", ["s"], enabled=False), *names(1, "E")],
            "",
            ["E empty: disabled: 1 name without an available address"],
        ),
        (names(1), "", ["n0.example.com/A empty: no pool: 1 name without an available address"]),
        (names(3, *ON_LINES, enabled=False), "u", ["u down: no answer changes"]),
    ],
)
def test_incidents_are_listed_by_cause_the_worst_first(
    documents: list[Document], down: str, expected: list[str]
) -> None:
    present = incidents(config(servers(), documents), down)
    lines = [
        f"{problem.name} {problem.state}: {problem.because}: {problem.effect}".replace(" connection refused:", "", 1)
        for problem in present
    ]
    assert [line[: len(wanted)] for line, wanted in zip(lines, expected, strict=True)] == expected


def test_the_first_names_and_all_changes_are_data() -> None:
    (incident,) = incidents(config(servers(), names(7, *ON_LINES)), "u")
    assert incident.examples == tuple(f"n{number}.example.com/A" for number in range(5))
    assert (incident.kind, incident.endpoint, incident.access_domains, incident.unavailable) == (
        "address",
        "192.0.2.2",
        7,
        0,
    )
    (change,) = incident.changes
    assert (change.lines, change.before, change.after) == (("unicom",), ("192.0.2.2",), ("192.0.2.3",))


def test_a_failing_address_that_the_brake_keeps_in_answers_is_the_worst() -> None:
    first, second = incidents(config(servers(), names(3, *ON_LINES)), down="t", held="u")
    assert (first.name, first.state, second.name) == ("u", "held", "t")
    assert first.effect == "3 names affected: clients on unicom still get u"


def test_a_failing_address_that_is_forced_up_is_degraded_and_follows_those_that_change_answers() -> None:
    first, second = incidents(config(servers(), names(3, *ON_LINES), override("t", "up")), down="tu")
    assert (first.name, second.name, second.state) == ("u", "t", "degraded")
    assert second.effect == "3 names affected: clients on telecom still get t"


def test_an_address_that_was_replaced_as_active_member_is_compared_with_its_own_answer() -> None:
    stays = domain(pools=["T", "U"], policy="sequence", sequence_mode="non_preemptive")
    (incident,) = incidents(config(servers(), stays, active_member(stays, "U")), "t")
    assert incident.effect == "1 name affected: all clients now get u"


def test_the_fastest_address_is_compared_with_its_own_answer_after_the_next_one_became_active() -> None:
    order = LineOrder(line="default", members=("T", "U"), active="U")
    ranking = Ranking(name="access_domain gtm.example.com/A", orders=(order,))
    (incident,) = incidents(config(servers(), domain(pools=["U", "T"], policy="fastest"), ranking), "t")
    assert incident.effect == "1 name affected: all clients now get u"


def test_names_that_compete_for_servers_are_compared_with_their_usual_shares() -> None:
    other = carrier_domain("other.example.com", ttl=5)
    setup = Sites.of(sites({"mobile": 100, "telecom": 100, "unicom": 100}), carrier_domain(), other)
    compiled = setup.compile({KEY: {"mobile": 50, "telecom": 40}, other.key: {"mobile": 50}}, ["mobile"])
    (incident,) = find_object_problems(compiled, availability(setup.config, ["mobile"]), {})
    assert incident.effect.startswith("2 names affected: clients on mobile now get ")
    assert {(change.before, change.after) for change in incident.changes} == {
        (("192.0.2.1",), ("192.0.2.2", "192.0.2.3"))
    }


def test_of_many_different_settings_only_some_are_examined(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("trunkline.impact.problems.effects.MAX_GROUPS", 2)
    different = [domain(f"{end}.example.com", [*ON_LINES, pool.name], **NEAR) for end, pool in OWN_POOLS.items()]
    (incident,) = incidents(config(servers(), OWN_POOLS.values(), different), "u")
    assert incident.effect == "5 names affected: clients on unicom now get d"
    assert [change.access_domains for change in incident.changes] == [2]


@given(situations())
def test_every_address_that_is_down_is_one_incident(situation: Situation) -> None:
    compiled = Compiler(carriers()).compile(situation.config, situation.availability)
    incidents = find_object_problems(compiled, situation.availability, {})
    down = {name for name, address in situation.availability.addresses.items() if not address.available}
    enabled = {name for name, address in situation.config.addresses.items() if address.enabled}
    assert sorted(
        incident.name for incident in incidents if incident.kind == "address" and incident.state != "degraded"
    ) == sorted(down & enabled)
    for incident in incidents:
        assert incident.unavailable <= incident.access_domains <= len(compiled.choices)


@pytest.mark.slow
@given(situations(), some([*ADDRESSES, *HOSTS, "deleted"]))
def test_the_effects_of_some_addresses_are_as_in_their_incidents(situation: Situation, asked: frozenset[str]) -> None:
    compiled = Compiler(carriers()).compile(situation.config, situation.availability)
    all_incidents = find_object_problems(compiled, situation.availability, {})
    expected = {row.name: row.effect_reason for row in all_incidents if row.kind == "address" and row.name in asked}
    assert find_effects(compiled, situation.availability, asked) == expected
