"""Indexes that are updated from one config to the next equal new ones."""

import pytest
from hypothesis import given as for_all
from hypothesis import strategies as st

from tests.support import given
from tests.support.random_configs import Situation, changes, situations
from trunkline.documents.capacity import has_limit
from trunkline.documents.config import Config, Key, differences
from trunkline.documents.containers.index import Index
from trunkline.documents.document import Document

CHANGES = st.lists(st.tuples(changes, st.booleans()), max_size=5)
"""Documents with whether each is deleted."""


def configs_of(changed: list[tuple[Document, bool]], config: Config) -> list[Config]:
    configs = [config]
    for document, deleted in changed:
        put: list[Document] = [] if deleted else [document]
        gone: list[Key] = [(document.kind, document.key)] if deleted else []
        configs.append(configs[-1].changed(put, gone, configs[-1].revision + 1))
    return configs


@pytest.mark.slow
@for_all(situations(), CHANGES)
def test_updated_indexes_equal_new_ones(situation: Situation, changed: list[tuple[Document, bool]]) -> None:
    last = configs_of(changed, situation.config)[-1]
    anew = Index.of(last.documents)
    for target, referrers in anew.referrers.items():
        for key in [*last.documents, *((target, referrer) for referrer in referrers)]:
            assert sorted(last.referrers(*key)) == sorted(Config(1, last.documents).referrers(*key))
    assert last.zones == anew.kinds.get("zone", {})
    assert last.addresses == anew.kinds.get("address", {})
    assert last.pools == anew.kinds.get("pool", {})
    assert last.access_domains == anew.kinds.get("access_domain", {})
    assert last.overrides == anew.kinds.get("override", {})


@for_all(situations(), CHANGES, st.integers(0, 5))
def test_keys_stay_sorted(situation: Situation, changed: list[tuple[Document, bool]], asked: int) -> None:
    for number, config in enumerate(configs_of(changed, situation.config)):
        if number >= asked:
            for kind in ("address", "access_domain", "override"):
                assert config.sorted_keys(kind) == sorted(
                    key for document_kind, key in config.documents if document_kind == kind
                )
                assert config.count(kind) == len(config.sorted_keys(kind))


@for_all(situations(), CHANGES)
def test_differences_do_not_depend_on_how_configs_were_made(
    situation: Situation, changed: list[tuple[Document, bool]]
) -> None:
    *_, last = configs_of(changed, situation.config)
    stranger = Config(situation.config.revision, situation.config.documents, situation.config.revisions)
    assert differences(situation.config, last) == differences(stranger, last)
    assert differences(last, situation.config) == differences(situation.config, last)


def test_unchanged_parts_are_shared() -> None:
    before = given.config(given.zone(), given.addresses("a", "b"), given.pool("P", ["a"]), given.domain(pools=["P"]))
    after = before.changed([given.address("a", "192.0.2.9")], [], 2)
    assert after.zones is before.zones
    assert after.pools is before.pools
    assert after.access_domains is before.access_domains
    assert after.pools_of_address is before.pools_of_address
    assert after.domains_of_pool is before.domains_of_pool


def test_limits_and_endpoints_are_indexed_as_a_search_of_all_addresses_finds_them() -> None:
    stating = given.monitor(protocol="http", load_header="X-Load")
    changes = [
        [given.monitor(), given.address("a", capacity=5), given.address("b", monitors=["web"]), given.address("c")],
        [stating],
        [given.address("a", "192.0.2.2"), given.address("c", "192.0.2.2", monitors=["web"])],
        [given.monitor(), given.address("b", capacity=1)],
    ]
    config = given.config()
    for put, removed in [*((put, []) for put in changes), ([], [("address", "b")])]:
        config = config.changed(put, removed, config.revision + 1)
        addresses = config.addresses.values()
        assert config.limited_addresses == {address.name for address in addresses if has_limit(address, config)}
        indexed = [(endpoint, name) for endpoint, names in config.addresses_at.items() for name in names]
        assert sorted(indexed) == sorted((address.endpoint, address.name) for address in addresses)
