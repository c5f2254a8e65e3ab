"""All documents at one revision, and what a change among them reaches."""

import pytest

from tests.support.given import address, addresses, config, domain, monitor, override, pool, zone
from trunkline.documents.config import MAX_INSERTED_KEYS, Config, Key, affected_domains, differences
from trunkline.documents.document import Document

CONFIG = config(
    zone("example.com"),
    monitor("web"),
    addresses("a", "b", monitors=["web"]),
    address("c", "192.0.2.3"),
    pool("P", ["a", "b"]),
    pool("Q", ["c"]),
    domain("x.example.com", ["P"]),
    domain("y.example.com", ["Q", "P"]),
    domain("z.example.com", ["Q"]),
)
X, Y, Z = (f"{letter}.example.com/A" for letter in "xyz")


@pytest.mark.parametrize(
    ("kind", "key", "by"),
    [
        ("monitor", "web", (("address", "a"), ("address", "b"))),
        ("address", "a", (("pool", "P"),)),
        ("pool", "P", (("access_domain", X), ("access_domain", Y))),
        ("pool", "none", ()),
        ("zone", "example.com", ()),
        ("access_domain", X, ()),
    ],
)
def test_referrers_of_each_document(kind: str, key: str, by: tuple[Key, ...]) -> None:
    assert CONFIG.referrers(kind, key) == by


@pytest.mark.parametrize(
    ("put", "reached"),
    [
        (monitor("web", timeout=1), {X, Y}),
        (address("a", "192.0.2.9"), {X, Y}),
        (address("c", "192.0.2.9"), {Y, Z}),
        (pool("P", ["a"]), {X, Y}),
        (domain("x.example.com", ["Q"]), {X}),
        (domain("new.example.com"), {"new.example.com/A"}),
        (override("c", "down"), {Y, Z}),
        (zone("example.com", ttl=5), set()),
    ],
    ids=lambda parameter: str(parameter) if isinstance(parameter, Document) else " ".join(sorted(parameter)),
)
def test_a_change_affects_the_access_domains_that_depend_on_it(put: Document, reached: set[str]) -> None:
    after = CONFIG.changed([put], [], 2)
    assert affected_domains(CONFIG, after) == reached
    assert affected_domains(after, CONFIG) == reached


def test_a_deletion_affects_the_documents_that_referred_to_it() -> None:
    after = CONFIG.changed([domain("y.example.com", ["Q"])], [("pool", "P"), ("access_domain", X)], 2)
    assert affected_domains(CONFIG, after) == {X, Y}


def test_a_config_is_immutable() -> None:
    after = CONFIG.changed([pool("P")], [("access_domain", Z), ("pool", "never was")], 7)
    assert (CONFIG.revision, after.revision) == (1, 7)
    assert CONFIG.pools["P"].addresses
    assert Z in CONFIG.access_domains
    assert differences(CONFIG, after) == {("pool", "P"), ("access_domain", Z)}


def test_each_document_has_the_revision_of_its_last_change() -> None:
    after = CONFIG.changed([pool("P")], [("access_domain", Z)], 7)
    assert after.revisions["pool", "P"] == 7
    assert after.revisions["pool", "Q"] == 1
    assert after.revisions.keys() == after.documents.keys()


def test_an_empty_config() -> None:
    assert not Config().documents
    assert Config().zone_of("example.com") is None


@pytest.mark.parametrize("count", [1, MAX_INSERTED_KEYS + 1])
def test_keys_stay_sorted_after_few_and_many_changes(count: int) -> None:
    before = config(pool("A"), pool("M"), pool("Z"))
    assert before.sorted_keys("pool") == ["A", "M", "Z"]
    names = [f"P{number:03}" for number in range(count)]
    after = before.changed([pool(name) for name in reversed(names)], [("pool", "M")], 2)
    assert after.sorted_keys("pool") == ["A", *names, "Z"]


def test_a_config_knows_the_one_change_that_it_came_from() -> None:
    after = CONFIG.changed([pool("P")], [], 2)
    assert after.is_after(CONFIG, [("pool", "P")])
    assert not after.is_after(CONFIG, [("pool", "Q")])
    assert not CONFIG.is_after(after, [("pool", "P")])


def test_only_enabled_access_domains_make_names_exist() -> None:
    names = config(domain("a.on.example"), domain("a.off.example", enabled=False)).answered_names
    assert names.keys() == {"a.on.example", "on.example", "example"}
