"""Which addresses, pools and access domains are available, and why."""

from collections import Counter
from typing import Any

import pytest
from hypothesis import given as for_all
from hypothesis import strategies as st

from tests.support.given import (
    NEEDED,
    address,
    addresses,
    availability,
    config,
    domain,
    monitor,
    override,
    pool,
    verdicts,
)
from tests.support.random_configs import Situation, changes, downs, situations
from trunkline.documents.config import Config, Key, affected_names
from trunkline.documents.document import Document
from trunkline.documents.reference import Judgement
from trunkline.health.address_status import address_status, tasks_of
from trunkline.health.availability import Availability, DomainStatuses, domain_status, pool_status
from trunkline.health.observation import Task
from trunkline.health.status import Health
from trunkline.health.verdict import Verdict
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState


def expected_health(down: int, has_enough_up: bool) -> Health:
    if down == 0:
        return Health.OK
    return Health.OK_ALERT if has_enough_up else Health.EXCEPTIONAL


@pytest.mark.parametrize("total", [1, 2, 3, 4, 5])
@pytest.mark.parametrize("judgement", NEEDED)
def test_a_judgement_is_met_from_its_minimum_on(judgement: str, total: int) -> None:
    met = [Judgement(judgement).met(good, total) for good in range(total + 1)]
    assert met == [good >= NEEDED[judgement][total - 1] for good in range(total + 1)]


@pytest.mark.parametrize("judgement", NEEDED)
def test_no_judgement_is_met_without_members(judgement: str) -> None:
    assert not Judgement(judgement).met(0, 0)


@pytest.mark.parametrize("total", [1, 2, 3, 4, 5])
@pytest.mark.parametrize("judgement", NEEDED)
def test_a_pool_is_available_when_its_judgement_is_met(judgement: str, total: int) -> None:
    names = [f"a{number}" for number in range(total)]
    found = config(monitor("web"), addresses(*names, monitors=["web"]), pool("P", names, judgement=judgement))
    for down in range(total + 1):
        status = availability(found, names[:down]).pools["P"]
        enough = total - down >= NEEDED[judgement][total - 1]
        health = expected_health(down, enough)
        assert (status.available, status.health) == (enough, health)


LADDER: list[tuple[dict[str, Any], str | None, bool, bool, str]] = [
    # fields of the address, override, failing?, available, because
    ({}, None, False, True, "connected"),
    ({}, None, True, False, "connection refused"),
    ({"mode": "manual"}, None, True, True, "set available manually; checks fail (connection refused)"),
    ({"mode": "manual", "manual_status": "unavailable"}, None, False, False, "set unavailable manually"),
    ({"manual_status": "unavailable"}, None, False, True, "connected"),
    ({}, "up", True, True, "forced up by ann: maintenance; checks fail (connection refused)"),
    ({}, "down", False, False, "forced down by ann: maintenance"),
    ({}, "drain", False, False, "draining by ann: maintenance"),
    ({}, "drain", True, False, "draining by ann: maintenance; checks fail (connection refused)"),
    ({"mode": "manual"}, "drain", False, False, "draining by ann: maintenance"),
    ({"enabled": False}, "drain", False, False, "disabled"),
    ({"mode": "manual"}, "down", False, False, "forced down by ann: maintenance"),
    (
        {"mode": "manual", "manual_status": "unavailable"},
        "up",
        True,
        True,
        "forced up by ann: maintenance; checks fail (connection refused)",
    ),
    ({"enabled": False}, None, False, False, "disabled"),
    ({"enabled": False}, "up", False, False, "disabled"),
    ({"enabled": False, "mode": "manual"}, "up", False, False, "disabled"),
]


@pytest.mark.parametrize(("fields", "forced", "failing", "available", "because"), LADDER, ids=str)
def test_enabled_takes_precedence_over_overrides_manual_status_and_checks(
    fields: dict[str, Any], forced: str | None, failing: bool, available: bool, because: str
) -> None:
    overrides = [override("a", forced, "maintenance", by="ann")] if forced else []
    found = config(monitor("web"), address("a", monitors=["web"], **fields), overrides)
    status = availability(found, ["a"] if failing else []).addresses["a"]
    assert (status.available, status.because) == (available, because)
    assert status.health is (Health.EXCEPTIONAL if failing else Health.OK)


def test_the_reason_of_a_drain_has_its_start() -> None:
    found = config(address("a"), override("a", "drain", "disk swap", by="ann", since=1_800_000_000))
    status = availability(found).addresses["a"]
    assert (status.available, status.health) == (False, Health.OK_NO_MONITOR)
    assert status.because == "draining since 2027-01-15 08:00:00 UTC by ann: disk swap"


@pytest.mark.parametrize("total", [1, 2, 3, 4, 5])
@pytest.mark.parametrize("judgement", NEEDED)
def test_an_address_is_available_when_its_judgement_is_met(judgement: str, total: int) -> None:
    names = [f"m{number}" for number in range(total)]
    found = config([monitor(name) for name in names], address("a", monitors=names, judgement=judgement))
    tasks = tasks_of(found.addresses["a"], found)
    for down in range(total + 1):
        results = {task: Verdict(TaskState.ALERT, text("no")) for task in tasks[:down]}
        status = address_status(found.addresses["a"], found, results)
        enough = total - down >= NEEDED[judgement][total - 1]
        health = expected_health(down, enough)
        assert (status.available, status.health) == (enough, health)


@pytest.mark.parametrize(
    ("judgement", "failing", "health"),
    [
        ("any_ok", "", Health.OK),
        ("any_ok", "m0", Health.OK_ALERT),
        ("any_ok", "m0 m1", Health.OK_ALERT),
        ("any_ok", "m0 m1 m2", Health.EXCEPTIONAL),
        ("p50_ok", "m0", Health.OK_ALERT),
        ("p50_ok", "m0 m1", Health.EXCEPTIONAL),
        ("all_ok", "m2", Health.EXCEPTIONAL),
    ],
)
def test_an_address_is_judged_by_its_monitors(judgement: str, failing: str, health: Health) -> None:
    names = ["m0", "m1", "m2"]
    found = config([monitor(name) for name in names], address("a", monitors=names, judgement=judgement))
    results = {
        task: Verdict(TaskState.ALERT if task.monitor in failing.split() else TaskState.OK, text("refused"))
        for task in tasks_of(found.addresses["a"], found)
    }
    status = address_status(found.addresses["a"], found, results)
    assert (status.health, status.available) == (health, health is not Health.EXCEPTIONAL)
    assert all(f"{name}: refused" in status.because for name in failing.split())


def test_an_address_without_a_monitor_is_available() -> None:
    found = config(address("a"))
    assert availability(found).addresses["a"].health is Health.OK_NO_MONITOR
    assert availability(found).addresses["a"].available


def test_an_address_that_was_not_checked_yet_is_available() -> None:
    found = config(monitor("web"), address("a", monitors=["web"]))
    status = Availability.of(found, {}).addresses["a"]
    assert (status.available, status.because) == (True, "not checked yet")


def test_a_health_task_is_a_monitor_at_its_port() -> None:
    monitors = [
        monitor("tcp"),
        monitor("https", protocol="https"),
        monitor("own", port=8),
        monitor("p", protocol="ping"),
    ]
    refs = ["tcp", "https", "own", {"monitor": "own", "port": 9}, "p"]
    found = config(monitors, address("a", monitors=refs))
    ports = [("tcp", 80), ("https", 443), ("own", 8), ("own", 9), ("p", None)]
    assert tasks_of(found.addresses["a"], found) == tuple(Task("a", name, port) for name, port in ports)


def test_a_disabled_address_does_not_count_in_its_pool() -> None:
    """Q7: to take an address into maintenance never takes its pool down."""
    off = address("c", "192.0.2.9", enabled=False)
    found = config(addresses("a", "b"), off, pool("P", ["a", "b", "c"], judgement="all_ok"))
    status = availability(found).pools["P"]
    assert (status.health, status.available) == (Health.OK, True)


@pytest.mark.parametrize("members", [[], ["off"]], ids=["no address", "only disabled ones"])
def test_a_pool_without_enabled_addresses_is_unavailable(members: list[str]) -> None:
    """Q8."""
    found = config(address("off", enabled=False), pool("P", members))
    status = availability(found).pools["P"]
    assert (status.health, status.available) == (Health.EXCEPTIONAL, False)
    assert status.because == "no enabled address"


def test_a_disabled_pool_is_not_available_whatever_its_health() -> None:
    status = availability(config(addresses("a"), pool("P", ["a"], enabled=False))).pools["P"]
    assert (status.health, status.available, status.because) == (Health.OK, False, "disabled")


def test_the_reason_of_a_pool_names_the_unavailable_addresses_and_the_judgement() -> None:
    found = config(monitor("web"), addresses("a", "b", monitors=["web"]), pool("P", ["a", "b"], judgement="all_ok"))
    because = availability(found, ["b"]).pools["P"].because
    assert because == "1 of 2 addresses available, but all must be: b down (connection refused)"


@pytest.mark.parametrize(
    ("down", "enabled", "health", "available", "because"),
    [
        ("", True, Health.OK, True, "all pools available"),
        ("a", True, Health.OK_ALERT, True, "pools down: P"),
        ("a b", True, Health.EXCEPTIONAL, False, "nothing available, the fallback answers"),
        ("", False, Health.OK, False, "disabled"),
        ("a", False, Health.OK_ALERT, False, "disabled"),
    ],
)
def test_the_status_of_an_access_domain_follows_its_pools(
    down: str, enabled: bool, health: Health, available: bool, because: str
) -> None:
    found = config(monitor("web"), addresses("a", "b", monitors=["web"]), pool("P", ["a"]), pool("Q", ["b"]))
    judged = domain(pools=["P", "Q"], enabled=enabled)
    status = domain_status(judged, found, availability(found, down.split()).pools)
    assert (status.health, status.available, status.because) == (health, available, because)


def test_an_access_domain_without_pools_is_unavailable() -> None:
    assert domain_status(domain(), config(), {}).because == "no pool"


def test_an_access_domain_without_enabled_addresses_is_answered_from_the_zone() -> None:
    found = config(address("a", enabled=False), pool("P", ["a"]))
    status = domain_status(domain(pools=["P"]), found, availability(found).pools)
    assert status.because == "no enabled address → records of the zone"


@for_all(situations())
def test_access_domains_with_the_same_settings_have_the_same_status(situation: Situation) -> None:
    found = situation.config
    pools = situation.availability.pools
    statuses = DomainStatuses(found, pools)
    anew = {key: domain_status(one, found, pools) for key, one in found.access_domains.items()}
    assert dict(statuses) == anew
    counts = Counter(str(one) for one in anew.values())
    assert sum((Counter({str(one): count}) for one, count in statuses.counted()), Counter()) == counts


def test_a_partial_update_gives_the_same_as_a_full_one() -> None:
    members = addresses("a", "b", "c", monitors=["web"])
    found = config(
        monitor("web"), members, pool("P", ["a", "b"], judgement="all_ok"), pool("Q", ["c"]), pool("R", ["b"])
    )
    before = availability(found, ["c"])
    after = availability(found, ["b", "c"])
    keys = [("address", "b"), ("pool", "P"), ("pool", "R")]
    assert before.reevaluated(found, verdicts(found, ["b", "c"]), keys) == after
    assert after.reevaluated(found, verdicts(found, ["c"]), keys) == before


@pytest.mark.slow
def test_a_pool_with_ten_thousand_addresses_has_a_status() -> None:
    names = [f"a{number}" for number in range(10_000)]
    crowd = [address(name, f"10.0.{n // 250}.{n % 250 + 1}", enabled=True) for n, name in enumerate(names)]
    found = config(crowd, [override(name, "down") for name in names[5_000:]], pool("P", names))
    status = pool_status(found.pools["P"], found, availability(found).addresses)
    assert "5000 of 10000" in status.because
    assert status.because.count(", ") >= 4_999


def affected_keys(before: Config, after: Config) -> list[Key]:
    return [(kind, name) for kind, names in affected_names(before, after).items() for name in names]


@for_all(situations(), st.lists(changes, max_size=4), downs)
def test_updating_the_affected_documents_gives_the_same_as_a_full_update(
    situation: Situation, story: list[Document], down: frozenset[str]
) -> None:
    found = situation.config
    judged = Situation(situation.config, down).availability
    for revision, document in enumerate(story, start=2):
        following = found.changed([document], [], revision)
        verdicts_then = verdicts(following, {name for name in down if following.addresses[name].monitors})
        judged = judged.reevaluated(following, verdicts_then, affected_keys(found, following))
        assert judged == Availability.of(following, verdicts_then)
        found = following


def test_deleted_documents_have_no_status() -> None:
    before = config(address("a"), pool("P", ["a"]))
    after = before.changed([], [("pool", "P"), ("address", "a")], 2)
    assert availability(before).reevaluated(after, {}, affected_keys(before, after)) == Availability()


def test_the_statuses_for_some_clients_and_those_of_access_domains_are_complete_mappings() -> None:
    documents = config(addresses("a", "b"), pool("P", ["a", "b"]), domain(pools=["P"]))
    statuses = availability(documents)
    on_mobile = statuses.seen_from(("mobile",)).addresses
    assert (len(on_mobile), dict(on_mobile)) == (len(documents.addresses), statuses.addresses)
    assert len(DomainStatuses(documents, statuses.pools)) == len(documents.access_domains)
