"""The serial of a zone with secondary servers increases with everything that its copies contain."""

from collections.abc import Sequence

import pytest
from hypothesis import given as given_any
from hypothesis import strategies as st

from tests.support.given import (
    address,
    availability,
    carriers,
    domain,
    pool,
    records,
    zone,
)
from trunkline.documents.config import Config, Key, affected_domains
from trunkline.documents.document import Document
from trunkline.documents.zones.serial import copied_revisions, have_same_zones, noted_deletions
from trunkline.snapshot.compile import Compiler

COPIED = zone(secondaries=["192.0.2.53"])
BEFORE = Config.of(
    [
        COPIED,
        zone("example.net"),
        address("server"),
        address("other", "192.0.2.2"),
        address("unused", "192.0.2.3"),
        pool("Servers", ["server"]),
        domain("www.example.com", ["Servers"]),
        domain("a.sub.example.com", ["Servers"]),
        domain("www.example.net", ["Servers"]),
    ],
    revision=5,
)


def written(put: Sequence[Document], deleted: Sequence[Key] = ()) -> Config:
    """The next revision, with everything that is written together with these changes."""
    after = BEFORE.changed(put, deleted, BEFORE.revision)
    return BEFORE.changed([*put, *noted_deletions(after, deleted)], deleted, BEFORE.revision + 1)


CASES: list[tuple[list[Document], list[Key], bool]] = [
    ([zone("example.com", records("a", "A", "192.0.2.1"), secondaries=["192.0.2.53"])], [], True),
    ([domain("www.example.com", ["Servers"], ttl=5)], [], True),
    ([pool("Servers", ["other"])], [], True),
    ([address("server", "192.0.2.9")], [], True),
    ([zone("sub.example.com")], [], True),
    ([], [("access_domain", "www.example.com/A")], True),
    ([domain("new.example.net", ["Servers"])], [("access_domain", "www.example.com/A")], True),
    ([address("unused", "192.0.2.9")], [], False),
    ([domain("www.example.net", ["Servers"], ttl=5)], [], False),
    ([], [("access_domain", "www.example.net/A")], False),
    ([], [("zone", "example.net")], False),
]


@pytest.mark.parametrize(("put", "deleted", "is_copied"), CASES)
def test_serial_follows_what_is_copied(put: list[Document], deleted: list[Key], is_copied: bool) -> None:
    after = written(put, deleted)
    assert copied_revisions(BEFORE) == {"example.com": 5}
    assert copied_revisions(after) == {"example.com": 6 if is_copied else 5}
    assert not (is_copied and have_same_zones(BEFORE, after))


def test_a_serial_never_decreases_when_a_zone_below_ends() -> None:
    divided = written([zone("sub.example.com")])
    deleted = [("zone", "sub.example.com")]
    without = divided.changed([], deleted, divided.revision)
    joined = divided.changed(noted_deletions(without, deleted), deleted, divided.revision + 1)
    assert copied_revisions(joined) == {"example.com": 7}


def test_documents_without_secondary_servers_need_no_notes() -> None:
    config = Config.of([zone(), domain("www.example.com")])
    deleted = [("access_domain", "www.example.com/A")]
    assert noted_deletions(config.changed([], deleted, 1), deleted) == []
    assert copied_revisions(config) == {}
    assert have_same_zones(config, config.changed([address("server")], [], 2))


TTLS = st.integers(1, 2)
NAMES = st.sampled_from(["www.example.com", "a.sub.example.com", "www.example.net"])
SERVERS = st.lists(st.sampled_from(["server", "other", "unused"]), min_size=1, unique=True)
COPIES = st.sampled_from([[], ["192.0.2.53"]])
WRITES = st.one_of(
    st.builds(lambda name, ttl, on: domain(name, ["Servers"], ttl=ttl, enabled=on), NAMES, TTLS, st.booleans()),
    st.builds(lambda name: ("access_domain", f"{name}/A"), NAMES),
    st.builds(lambda members: pool("Servers", members), SERVERS),
    st.builds(lambda last: address("server", f"192.0.2.{last}"), st.integers(1, 3)),
    st.builds(lambda copies: zone("sub.example.com", secondaries=copies), COPIES),
    st.just(("zone", "sub.example.com")),
    st.builds(lambda copies: zone("example.com", secondaries=copies), COPIES),
)


@given_any(st.lists(WRITES, min_size=1, max_size=12))
def test_the_serial_after_each_change_is_that_of_a_new_start(writes: list[Document | Key]) -> None:
    config = BEFORE
    revisions = copied_revisions(BEFORE)
    for write in writes:
        put, deleted = ([], [write]) if isinstance(write, tuple) else ([write], [])
        without = config.changed(put, deleted, config.revision)
        after = config.changed([*put, *noted_deletions(without, deleted)], deleted, config.revision + 1)
        revisions = copied_revisions(after, affected_domains(config, after), revisions)
        assert revisions == copied_revisions(after)
        config = after


def test_the_serial_after_another_history_was_copied_is_that_of_a_new_start() -> None:
    """As at a former primary that gives up its own writes."""
    changed_config = BEFORE.changed([zone(secondaries=["192.0.2.54"])], [], 13)
    copied = Config.of([*BEFORE.documents.values()], revision=11)
    compiler = Compiler(carriers())
    before = compiler.compile(changed_config, availability(changed_config))
    after = compiler.recompile(before, copied, availability(copied), affected_domains(changed_config, copied))
    assert after.copied == {"example.com": 11}
