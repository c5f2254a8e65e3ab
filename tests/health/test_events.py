"""Which changes of status cause an alert, its text and its recipients."""

from itertools import product

import pytest
from hypothesis import given as for_all
from hypothesis import strategies as st

from tests.support.given import address, addresses, config, domain, pool
from trunkline.alerts.recipients import node_recipients, recipients
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Event
from trunkline.documents.settings import Settings
from trunkline.health.events import (
    AlertReasons,
    Impact,
    StatusChange,
    StatusRecord,
    Subject,
    alert_event,
    alert_message,
    node_message,
    pools_of,
    users_of,
)
from trunkline.health.status import Health
from trunkline.reasons.reason import Reason, text
from trunkline.results import problem_types as types

OK = Health.OK
OK_ALERT = Health.OK_ALERT
NO_MONITOR = Health.OK_NO_MONITOR
BAD = Health.EXCEPTIONAL
GOOD = (OK, OK_ALERT, NO_MONITOR)

ADDRESS_EVENTS = {
    **{(good, BAD): Event.ADDR_ALERT for good in GOOD},
    **{(BAD, good): Event.ADDR_RESUME for good in GOOD},
    **{(good, OK_ALERT): Event.ADDR_ALERT for good in (OK, NO_MONITOR)},
    **{(OK_ALERT, good): Event.ADDR_RESUME for good in (OK, NO_MONITOR)},
}
"""The changes of health that cause an alert for an address; no others do."""


def groups_for(event: Event, kind: Subject, key: str, config: Config) -> tuple[str, ...]:
    return recipients(event, (kind, key), users_of(pools_of((kind, key), config), config), config)


def message_for(change: StatusChange, config: Config) -> AlertReasons:
    return alert_message(change, config, Impact())


def status(
    health: Health = OK, *, available: bool = True, enabled: bool = True, because: str = "a test"
) -> StatusRecord:
    return StatusRecord(health, available, enabled, text(because))


@pytest.mark.parametrize(("was", "now"), list(product(Health, Health)))
@pytest.mark.parametrize("available", [(True, True), (True, False), (False, True), (False, False)])
def test_an_address_causes_an_alert_when_it_gets_worse_or_better(
    was: Health, now: Health, available: tuple[bool, bool]
) -> None:
    before = status(was, available=available[0])
    after = status(now, available=available[1])
    assert alert_event("address", before, after) is ADDRESS_EVENTS.get((was, now))


@pytest.mark.parametrize(("was", "now"), list(product(Health, Health)))
def test_a_pool_causes_an_alert_when_its_availability_changes(was: Health, now: Health) -> None:
    events = {(True, False): Event.ADDR_POOL_UNAVAILABLE, (False, True): Event.ADDR_POOL_AVAILABLE}
    before = status(was, available=was in GOOD)
    after = status(now, available=now in GOOD)
    assert alert_event("pool", before, after) is events.get((before.available, after.available))


def test_a_pool_whose_database_becomes_a_standby_causes_no_alert() -> None:
    assert alert_event("pool", status(OK), status(OK, available=False)) is None


@pytest.mark.parametrize("kind", ["address", "pool"])
@pytest.mark.parametrize(("was", "now"), [(True, False), (False, True), (False, False)])
def test_disabled_documents_cause_no_alert(kind: str, was: bool, now: bool) -> None:
    up = status(OK)
    down = status(BAD, available=False)
    for before, after in ((up, down), (down, up)):
        before = status(before.health, available=before.available, enabled=was)
        after = status(after.health, available=after.available, enabled=now)
        assert alert_event(kind, before, after) is None  # type: ignore[arg-type]


@pytest.mark.parametrize("kind", ["address", "pool"])
def test_new_and_deleted_documents_cause_no_alert(kind: str) -> None:
    down = status(BAD, available=False)
    assert alert_event(kind, None, down) is None  # type: ignore[arg-type]
    assert alert_event(kind, down, None) is None  # type: ignore[arg-type]


STATUSES = st.builds(StatusRecord, st.sampled_from(Health), st.booleans(), st.booleans(), st.text(max_size=3))


@for_all(st.sampled_from(["address", "pool"]), STATUSES, STATUSES, st.text(max_size=3))
def test_another_reason_causes_no_alert_and_opposite_changes_cause_opposite_alerts(
    kind: str, one: StatusRecord, two: StatusRecord, because: str
) -> None:
    edited = StatusRecord(one.health, one.available, one.enabled, text(because))
    assert alert_event(kind, one, edited) is None  # type: ignore[arg-type]
    forth = alert_event(kind, one, two)
    back = alert_event(kind, two, one)  # type: ignore[arg-type]
    assert (forth is None) == (back is None)
    assert forth is None or forth is not back


def config_with_domains(settings: Settings, *domains: dict[str, object]) -> Config:
    """An address a in pool P, used by these access domains."""
    used = [domain(f"{index}.example.com", ["P"], **fields) for index, fields in enumerate(domains)]
    return config(address("a"), pool("P", ["a"]), used, settings)


OPS = Settings(alert_groups=("ops", "boss"))
OWN: dict[str, object] = {"alert_mode": "instance_config", "alert_groups": ("shop", "ops")}
MUTE: dict[str, object] = {"alert_mode": "instance_config"}


@pytest.mark.parametrize(
    ("domains", "groups"),
    [
        ([], ("ops", "boss")),
        ([{}], ("ops", "boss")),
        ([OWN], ("shop", "ops")),
        ([MUTE], ()),
        ([OWN, {}], ("ops", "boss", "shop")),
        ([OWN, MUTE], ("shop", "ops")),
        ([OWN | {"alert_events": (Event.ADDR_RESUME,)}], ()),
        ([OWN | {"alert_events": (Event.ADDR_RESUME,)}, {}], ("ops", "boss")),
    ],
    ids=["nobody uses it", "global", "own", "own, none", "own and global", "two of their own", "other event", "both"],
)
@pytest.mark.parametrize(("kind", "key"), [("address", "a"), ("pool", "P")])
def test_settings_and_access_domains_decide_who_gets_an_alert(
    domains: list[dict[str, object]], groups: tuple[str, ...], kind: Subject, key: str
) -> None:
    config = config_with_domains(OPS, *domains)
    assert groups_for(Event.ADDR_ALERT, kind, key, config) == groups


@pytest.mark.parametrize("event", tuple(Event))
def test_groups_of_the_settings_get_only_the_selected_events(event: Event) -> None:
    config = config_with_domains(Settings(alert_groups=("ops",), alert_events=(Event.ADDR_ALERT,)), {})
    assert groups_for(event, "address", "a", config) == (("ops",) if event is Event.ADDR_ALERT else ())


def test_groups_of_access_domains_get_only_alerts_of_their_own_addresses() -> None:
    other = domain("other.example.com", ["Q"], **OWN)
    configuration = config(address("a"), address("b", "192.0.2.2"), pool("P", ["a"]), pool("Q", ["b"]), other, OPS)
    assert groups_for(Event.ADDR_ALERT, "address", "a", configuration) == ("ops", "boss")


def test_by_default_nobody_gets_alerts() -> None:
    assert groups_for(Event.ADDR_ALERT, "address", "a", config(address("a"))) == ()


def test_a_message_has_the_event_its_reason_and_the_server() -> None:
    configuration = config(addresses("a"), pool("P", ["a"]), pool("Q", ["a"]), domain(pools=["P"]))
    message = message_for(
        StatusChange(Event.ADDR_ALERT, ("address", "a"), status(BAD, available=False, because="web: refused")),
        configuration,
    )
    assert str(message.title) == "a is down"
    assert str(message.body).splitlines() == ["It is not available: web: refused", "Server: a (192.0.2.1)"]


def test_a_message_mentions_that_an_address_is_set_available_by_hand() -> None:
    message = message_for(
        StatusChange(Event.ADDR_ALERT, ("address", "a"), status(BAD, because="set available manually")),
        config(),
    )
    assert str(message.body) == "It is still available: set available manually"


def test_a_recovery_explains_why_it_quotes_a_failure() -> None:
    reason = Reason("failing_at", cause=text("refused"), failing=1, count=5)
    recovery = StatusChange(Event.ADDR_RESUME, ("address", "a"), StatusRecord(OK, True, True, reason))
    body = str(message_for(recovery, config()).body)
    assert body.startswith("It is available, although not every location has found it up yet: refused (fails at 1 of 5")


def test_a_message_about_a_pool_names_its_addresses() -> None:
    configuration = config(addresses("a", "b"), pool("P", ["a", "b"]), domain(pools=["P"]))
    message = message_for(
        StatusChange(Event.ADDR_POOL_AVAILABLE, ("pool", "P"), status(because="1 of 2")), configuration
    )
    assert str(message.title) == "pool P is available again"
    assert str(message.body).splitlines()[1:] == ["Its addresses: a, b"]


def test_a_message_names_ten_documents_and_counts_the_others() -> None:
    names = [f"a{number:02}" for number in range(12)]
    configuration = config(addresses(*names), pool("P", names))
    message = message_for(StatusChange(Event.ADDR_POOL_AVAILABLE, ("pool", "P"), status()), configuration)
    assert str(message.body).splitlines()[-1].endswith("a09 and 2 more")


def test_only_groups_of_the_settings_get_problems_of_a_node() -> None:
    configuration = config(
        Settings(alert_groups=("ops",)), domain(pools=[], alert_mode="instance_config", alert_groups=("boss",))
    )
    assert node_recipients(Event.NODE_PROBLEM, configuration) == ("ops",)
    unwanted = config(Settings(alert_groups=("ops",), alert_events=(Event.NODE_RECOVERED,)))
    assert node_recipients(Event.NODE_PROBLEM, unwanted) == ()


def test_problems_of_a_node_and_their_end_are_described() -> None:
    problem = node_message(Event.NODE_PROBLEM, "ns1", types.STORE_FAILS, text("the store cannot be read"))
    assert (str(problem.title), str(problem.body)) == ("the store fails (node ns1)", "the store cannot be read")
    over = node_message(Event.NODE_RECOVERED, "ns1", types.STORE_FAILS, text("the store cannot be read"))
    assert (str(over.title), str(over.body)) == (
        "resolved: the store fails (node ns1)",
        "Resolved problem: the store cannot be read",
    )


def test_the_title_of_every_problem_names_its_fault() -> None:
    with_own_titles = (types.SPILLING, types.DELEGATION_BROKEN, types.DELEGATION_FAULTY, types.DELEGATION_UNCHECKED)
    problem = Reason("nodes_unreachable", nodes=("ns2",))
    own_reasons = dict.fromkeys(types.STANDBY_TYPES, Reason("on_standby", name="db.example.com", member="db-b"))
    titles = {
        one: str(node_message(Event.NODE_PROBLEM, "ns1", one, own_reasons.get(one, problem)).title)
        for one in types.TYPES
        if one.has_alert and one not in with_own_titles
    }
    assert [one.code for one, title in titles.items() if "has a problem" in title] == []
    assert len(set(titles.values())) == len(titles)
    assert titles[types.UNREACHABLE] == "node ns2 cannot be reached (node ns1)"


NO_SERVER = text("no name server answers")
BROKEN = Reason("delegation_broken", zone="example.com", cause=NO_SERVER)
UNCHECKED = Reason("delegation_unchecked", zone="example.com", at="noon", cause=NO_SERVER)
UNWATCHED = Reason("delegation_broken", zone="example.com", cause=NO_SERVER, ended=Reason("watch_ended"))
DISABLED = Reason("disabled_names", name="www.example.com")


@pytest.mark.parametrize(
    ("event", "problem", "title", "body"),
    [
        (Event.NODE_PROBLEM, BROKEN, "the delegation of example.com is broken", NO_SERVER),
        (
            Event.NODE_RECOVERED,
            BROKEN,
            "the delegation of example.com is no longer broken",
            Reason("over", cause=BROKEN),
        ),
        (Event.NODE_PROBLEM, UNCHECKED, "the delegation of example.com cannot be checked", UNCHECKED),
        (Event.NODE_RECOVERED, UNWATCHED, "the delegation of example.com is no longer watched", UNWATCHED),
        (Event.NODE_PROBLEM, DISABLED, "disabled names are still queried (node ns1)", DISABLED),
    ],
)
def test_a_problem_that_a_node_only_observes_has_its_own_title(
    event: Event, problem: Reason, title: str, body: Reason
) -> None:
    message = node_message(event, "ns1", types.DISABLED_NAMES, problem)
    assert (str(message.title), message.body) == (title, body)
