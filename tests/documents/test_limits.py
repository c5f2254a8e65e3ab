"""Limits for references between documents, which settings can raise."""

import pytest

from tests.support.given import KNOWN_LINES, address, addresses, config, domain, limits, monitor, pool, problems, zone
from trunkline.documents.config import Key
from trunkline.documents.document import Document
from trunkline.documents.settings import Settings
from trunkline.documents.validation.check import check
from trunkline.lines.catalogue import catalogue
from trunkline.store.document_codec import document_of, edit_of

HOME = zone("example.com")
NAMES = ["a", "b", "c"]
AT_PORTS = [{"monitor": "web", "port": port} for port in (81, 82, 83)]

CASES: list[tuple[str, list[Document], str, Key]] = [
    # the limit, documents with three of it, the error if two are allowed, the document that added the third
    ("pools_per_access_domain", [HOME, domain(pools=NAMES), *(pool(name) for name in NAMES)],
     "access_domain gtm.example.com/A: pools: 3 pools", ("access_domain", "gtm.example.com/A")),
    ("addresses_per_pool", [pool("P", NAMES), *addresses(*NAMES)], "pool P: addresses: 3 addresses", ("pool", "P")),
    ("monitors_per_address", [address("a", monitors=NAMES), *(monitor(name) for name in NAMES)],
     "address a: monitors: 3 monitors", ("address", "a")),
    ("ports_per_address", [address("a", monitors=AT_PORTS), monitor("web")],
     "address a: monitors: 3 different ports", ("address", "a")),
    ("references_per_monitor", [monitor("web"), *addresses(*NAMES, monitors=["web"])],
     "monitor web: 3 addresses refer to it", ("address", "b")),
    ("references_per_pool", [HOME, pool("P"), *(domain(f"{name}.example.com", ["P"]) for name in NAMES)],
     "pool P: 3 access domains refer to it", ("access_domain", "b.example.com/A")),
    ("references_per_address", [address("a"), *(pool(name, ["a"]) for name in NAMES)],
     "address a: 3 pools refer to it", ("pool", "b")),
]  # fmt: skip
ids = [case[0] for case in CASES]


@pytest.mark.parametrize(("limit", "documents", "message", "changed"), CASES, ids=ids)
def test_one_more_than_the_limit_is_refused(limit: str, documents: list[Document], message: str, changed: Key) -> None:
    (problem,) = problems(documents, limits(**{limit: 2}))
    assert problem == f"{message}, and the limit is 2 (remove some, or raise limits.{limit} under settings)"
    assert problems(documents, limits(**{limit: 3})) == []


@pytest.mark.parametrize(("limit", "documents", "message", "changed"), CASES, ids=ids)
def test_each_document_above_a_limit_is_reported(
    limit: str, documents: list[Document], message: str, changed: Key
) -> None:
    configuration = config(documents, limits(**{limit: 2}))
    assert len(check(configuration, KNOWN_LINES, [changed])) == 1
    assert len(check(configuration, KNOWN_LINES, [("settings", "global")])) == 1


@pytest.mark.parametrize(("limit", "documents", "message", "changed"), CASES[:2], ids=ids[:2])
def test_settings_cannot_exceed_the_limit_of_the_engine(
    limit: str, documents: list[Document], message: str, changed: Key, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("trunkline.documents.validation.check.MAX_LIST_LENGTH", 2)
    (problem,) = problems(documents, limits(**{limit: 3}))
    assert problem == f"{message}, and a list has at most 2 (remove some)"


def test_many_access_domains_share_a_pool_by_default() -> None:
    domains = [domain(f"d{number}.example.com", ["P"]) for number in range(200)]
    assert problems(HOME, pool("P", ["a"]), address("a"), domains) == []


def test_the_defaults_allow_a_pool_for_each_line_with_a_shared_server_and_monitor() -> None:
    lines = list(catalogue())
    servers = [address(line, f"2001:db8::{number:x}", monitors=["web"]) for number, line in enumerate(lines)]
    pools = [pool(line, [line, "spare"], type="IPv6") for line in lines]
    refs = [{"pool": line, "lines": [line]} for line in lines]
    steered = domain(pools=refs, type="AAAA", policy="source_nearest")
    everything = pool("all", lines, type="IPv6")
    assert problems(HOME, monitor("web"), servers, address("spare", "2001:db8:1::1"), pools, everything, steered) == []


def test_settings_of_an_earlier_release_keep_their_limits() -> None:
    stored = document_of("settings", "global", {"limits": {"addresses_per_pool": 7}})
    assert (stored.limits.addresses_per_pool, stored.limits.references_per_address) == (7, 10)


@pytest.mark.parametrize("settings", [Settings(), limits(references_per_address=10), limits(references_per_pool=3)])
def test_stored_settings_are_read_as_they_were_written(settings: Settings) -> None:
    assert document_of("settings", "global", edit_of(settings).body) == settings


def test_equal_ports_count_once() -> None:
    web = [monitor(name) for name in NAMES]
    assert problems(address("a", monitors=NAMES), web, limits(ports_per_address=1)) == []


def test_a_monitor_with_several_ports_counts_once() -> None:
    assert problems(address("a", monitors=AT_PORTS), monitor("web"), limits(monitors_per_address=1)) == []
