"""The state that nodes share: written when it changes, deleted with the document that it belongs to."""

from typing import Any

import pytest

from tests.support.given import (
    active_member,
    address,
    addresses,
    availability,
    choice,
    config,
    domain,
    last_good,
    monitor,
    pool,
)
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ActiveMember
from trunkline.steering.memory import documents_to_store, lists_apart

GTM = "gtm.example.com/A"
STAY: dict[str, Any] = {"policy": "sequence", "sequence_mode": "non_preemptive"}
NAMES = ("a1", "a2", "a3")
POOLS = ["P1", "P2", "P3"]
ACTIVE_POOL: Key = ("incumbent", f"access_domain {GTM}")
ACTIVE_ADDRESS: Key = ("incumbent", "pool P")
GOOD: Key = ("last_good", GTM)


def between_pools(*more: Document, **fields: Any) -> Config:
    pools = [pool(f"P{number}", [name]) for number, name in enumerate(NAMES, 1)]
    return config(
        monitor("web"), addresses(*NAMES, monitors=["web"]), pools, domain(pools=POOLS, **{**STAY, **fields}), more
    )


def inside_a_pool(*more: Document, **fields: Any) -> Config:
    members = addresses(*NAMES, monitors=["web"])
    return config(monitor("web"), members, pool("P", NAMES, **{**STAY, **fields}), domain(pools=["P"]), more)


def to_write(config: Config, *down: str) -> tuple[list[Document], list[Key]]:
    return documents_to_store(config, availability(config, down), config.access_domains)


def written(config: Config, *down: str) -> Config:
    put, gone = to_write(config, *down)
    return config.changed(put, gone, config.revision + 1)


def serving(config: Config, *down: str) -> str:
    chosen = choice(config, down=down)
    assert chosen is not None
    return " ".join(chosen.endpoints)


STORY = [
    # addresses that are down, the answer: P1 and P2 fail and recover, P3 stays; then P3 fails, and P1 follows
    ("", "192.0.2.1"),
    ("a1", "192.0.2.2"),
    ("a1 a2", "192.0.2.3"),
    ("", "192.0.2.3"),
    ("a1", "192.0.2.3"),
    ("a3", "192.0.2.1"),
    ("", "192.0.2.1"),
]


@pytest.mark.parametrize("made", [between_pools, inside_a_pool])
def test_the_active_member_stays_when_others_recover_at_both_levels(made: Any) -> None:
    config = made()
    for down, serves in STORY:
        assert serving(config, *down.split()) == serves
        config = written(config, *down.split())
        assert serving(config, *down.split()) == serves


@pytest.mark.parametrize("made", [between_pools, inside_a_pool])
def test_a_preemptive_sequence_has_no_active_member(made: Any) -> None:
    config = made(sequence_mode="preemptive")
    assert to_write(config) == ([], [])
    assert serving(config.changed([ActiveMember(name=ACTIVE_ADDRESS[1], member="a3")], [], 2)) == "192.0.2.1"


def test_the_active_member_is_written_once() -> None:
    config = between_pools()
    assert to_write(config) == ([active_member(config.access_domains[GTM], "P1")], [])
    assert to_write(written(config)) == ([], [])
    assert to_write(written(written(config), "a2", "a3")) == ([], [])


@pytest.mark.parametrize("down", ["a1", "a2", "a3", "a1 a2 a3"])
def test_the_active_member_is_kept_while_none_is_available(down: str) -> None:
    config = between_pools(active_member(domain(), "P2"))
    put, gone = to_write(config, "a1", "a2", "a3")
    assert (put, gone) == ([], [])
    assert serving(config) == "192.0.2.2"


WITHOUT_ACTIVE_MEMBER: list[tuple[str, dict[str, Any]]] = [
    ("another policy", {"policy": "weight"}),
    ("another mode", {"sequence_mode": "preemptive"}),
]


def test_a_disabled_list_keeps_its_active_member() -> None:
    assert to_write(between_pools(active_member(domain(), "P2"), enabled=False)) == ([], [])
    assert to_write(inside_a_pool(active_member(pool("P"), "a2"), enabled=False)) == ([], [])


@pytest.mark.parametrize(
    "fields", [case[1] for case in WITHOUT_ACTIVE_MEMBER], ids=[case[0] for case in WITHOUT_ACTIVE_MEMBER]
)
def test_the_active_member_is_deleted_when_the_mode_has_none(fields: dict[str, Any]) -> None:
    assert to_write(between_pools(active_member(domain(), "P2"), **fields)) == ([], [ACTIVE_POOL])
    inside = inside_a_pool(active_member(pool("P"), "a2"), **fields)
    assert to_write(inside) == ([], [ACTIVE_ADDRESS])


def test_a_removed_active_member_is_replaced() -> None:
    left = between_pools(active_member(domain(), "P3")).changed([domain(pools=["P1", "P2"], **STAY)], [], 2)
    assert to_write(left) == ([active_member(domain(), "P1")], [])
    assert to_write(left, "a1", "a2") == ([], [ACTIVE_POOL])


@pytest.mark.parametrize("key", [ACTIVE_POOL, ACTIVE_ADDRESS, ("incumbent", "moon x"), GOOD], ids=str)
def test_the_state_of_deleted_documents_is_deleted_without_access_domains_too(key: Key) -> None:
    memory = last_good("a1") if key is GOOD else ActiveMember(name=key[1], member="a1")
    configuration = config(memory)
    assert documents_to_store(configuration, availability(configuration), []) == ([], [key])


def test_only_the_given_access_domains_are_updated() -> None:
    config = between_pools(domain("other.example.com", POOLS, **STAY))
    put, _ = documents_to_store(config, availability(config), ["other.example.com/A", "gone.example.com/A"])
    assert [document.key for document in put] == ["access_domain other.example.com/A"]


def test_a_shared_pool_has_one_active_member() -> None:
    put, _ = to_write(inside_a_pool(domain("other.example.com", ["P"])), "a1")
    assert put == [active_member(pool("P"), "a2").model_copy(update={"is_ordered": False})]


def test_the_last_good_addresses_are_kept_while_none_is_available() -> None:
    config = between_pools(all_down="last_good", policy="weight")
    assert to_write(config, "a2") == ([last_good("a1", "a3")], [])
    config = written(config, "a2")
    assert to_write(config, "a2") == ([], [])
    assert to_write(config, "a1", "a2", "a3") == ([], [])


@pytest.mark.parametrize("fields", [{"all_down": "servfail"}, {"enabled": False}], ids=str)
def test_last_good_addresses_are_deleted_when_they_are_not_used(fields: dict[str, Any]) -> None:
    config = between_pools(last_good("a1"), **{"policy": "weight", "all_down": "last_good", **fields})
    assert to_write(config) == ([], [GOOD])


def test_available_addresses_of_an_unavailable_pool_are_not_stored_as_last_good() -> None:
    strict = pool("P", ["a1", "a2"], judgement="all_ok")
    members = addresses("a1", "a2", monitors=["web"])
    configuration = config(monitor("web"), members, strict, domain(pools=["P"], all_down="last_good"))
    assert to_write(configuration, "a1") == ([], [])


def both_versions(*names: str) -> Config:
    """The names share a pool for IPv4. Each has its own for IPv6, with the same servers."""
    documents: list[Any] = [monitor("web"), pool("P", ["a1", "a2"], **STAY)]
    for number in (1, 2):
        documents.append(address(f"a{number}", f"192.0.2.{number}", server=f"s{number}", monitors=["web"]))
    for name in names:
        for number in (1, 2):
            documents.append(address(f"{name}{number}", f"2001:db8::{number}", server=f"s{number}", monitors=["web"]))
        documents.append(pool(name, [f"{name}1", f"{name}2"], type="IPv6", **STAY))
        documents += [domain(f"{name}.example.com", ["P"]), domain(f"{name}.example.com", [name], type="AAAA")]
    return config(documents)


def members(config: Config) -> set[str]:
    return {active.member for active in config.active_members.values()}


def test_pools_with_the_same_servers_move_together_and_then_rest() -> None:
    moved = written(written(both_versions("x", "y")), "x1")
    assert members(moved) == {"a2", "x2", "y2"}
    assert to_write(moved) == ([], [])
    returned = written(moved, "y2")
    assert members(returned) == {"a1", "x1", "y1"}
    assert to_write(returned, "y2") == ([], [])


def test_without_a_server_that_works_in_both_versions_the_lists_are_apart_until_one_does() -> None:
    apart = written(written(both_versions("x")), "x1", "a2")
    assert members(apart) == {"a1", "x2"}
    assert [(first.name, second.name) for first, second in lists_apart(apart)] == [("P", "x")]
    assert members(written(apart)) == {"a2", "x2"}
    assert lists_apart(written(apart)) == []


def test_a_list_stays_with_its_member_although_another_is_on_the_same_server() -> None:
    second = address("b1", "192.0.2.9", server="s1", monitors=["web"])
    documents = {**both_versions("x").documents, ("pool", "P"): pool("P", ["a1", "b1", "a2"], **STAY)}
    started = written(config(*documents.values(), second))
    assert members(started) == {"a1", "x1"}
    assert members(written(written(started, "a1"))) == {"b1", "x1"}
