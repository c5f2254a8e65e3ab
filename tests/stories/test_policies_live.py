"""The rules of the cloud model, with real servers, checks and queries. Those of the tutorial are in test_failover.py
and test_carriers.py, weights in tests/conformance."""

import shutil
import subprocess
from collections.abc import Iterator

import pytest

from tests.stories.live_setup import NAME, ONE, PLAIN, THREE, TWO, Setup, pool, set_up
from tests.support.processes import CLIENTS, addresses_of
from tests.support.waiting import eventually
from trunkline.results.status import AddressStatus

PRIMARY = pool("P1", "one")
SECOND = pool("P2", "two")
THIRD = pool("P3", "three")
MOBILE = CLIENTS["mobile"]
BEIJING_UNICOM = "123.125.114.144"


@pytest.fixture(scope="module")
def shared(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Setup]:
    with set_up(tmp_path_factory.mktemp("promises")) as setup:
        yield setup


@pytest.fixture
def setup(shared: Setup) -> Setup:
    """With every server up."""
    shared.restore("one", "two", "three")
    return shared


def test_preemptive_sequence_returns_to_the_first_pool_when_it_recovers(setup: Setup) -> None:
    setup.apply(PRIMARY, SECOND, THIRD, policy="sequence")
    setup.get(ONE)
    setup.fail("one", "two")
    setup.get(THREE)
    setup.restore("one", "two")
    setup.get(ONE)


def test_non_preemptive_sequence_keeps_the_active_pool_even_after_a_restart(setup: Setup) -> None:
    setup.apply(PRIMARY, SECOND, THIRD, policy="sequence", sequence_mode="non_preemptive")
    setup.get(ONE)
    setup.fail("one", "two")
    setup.get(THREE)
    setup.restart()
    setup.restore("one", "two")
    setup.get(THREE)
    with setup.node.client() as client:
        assert "P3 stays active" in client.explain(NAME, "8.8.8.8").pools[0].because
    setup.fail("three")
    setup.get(ONE)


def test_non_preemptive_pool_keeps_the_active_address(setup: Setup) -> None:
    setup.apply(pool("P", "one", "two", policy="sequence", sequence_mode="non_preemptive"))
    setup.get(ONE)
    setup.fail("one")
    setup.get(TWO)
    setup.restore("one")
    setup.get(TWO)


def test_round_robin_rotates_all_available_addresses(setup: Setup) -> None:
    setup.apply(pool("P", "one", "two", "three"))
    orders = [_order(setup) for _ in range(6)]
    rotations = [[ONE, TWO, THREE], [THREE, ONE, TWO], [TWO, THREE, ONE]]
    first = rotations.index(orders[0])
    assert orders == [rotations[(first + step) % 3] for step in range(6)]
    setup.fail("two")
    setup.get(ONE, THREE)


def _order(setup: Setup) -> list[str]:
    response = setup.node.response("8.8.8.8", NAME)
    return [rdata.to_text() for rrset in response.answer for rdata in rrset]


def test_round_robin_refuses_a_mix_of_addresses_and_domain_names(setup: Setup) -> None:
    setup.apply(PRIMARY)
    names = {"three": {"endpoint": "elsewhere.example.net", "monitors": []}}
    refused = setup.try_to_apply(PRIMARY, pool("N", "three", type="domain"), addresses=names, policy="round_robin")
    assert "round_robin" in refused
    assert "domain" in refused
    setup.get(ONE)


@pytest.mark.parametrize(
    ("judgement", "failing", "serves"),
    [("any_ok", 2, True), ("p30_ok", 2, True), ("p50_ok", 1, True), ("p50_ok", 2, False), ("p70_ok", 1, False)],
)
def test_pool_is_available_while_its_minimum_is_met(setup: Setup, judgement: str, failing: int, serves: bool) -> None:
    """Two of three; below that, rule F3 answers with all three whatever their health."""
    setup.apply(pool("P", "one", "two", "three", judgement=judgement), policy="sequence")
    setup.fail(*["one", "two"][:failing])
    setup.get(*[TWO, THREE][failing - 1 :] if serves else [ONE, TWO, THREE])


def test_manual_address_stays_when_it_fails_and_an_alert_is_raised(setup: Setup) -> None:
    setup.apply(PRIMARY, SECOND, addresses={"one": {"mode": "manual"}}, policy="sequence")
    setup.fail("one")
    setup.get(ONE)
    with setup.node.client() as client:
        rows = {row.name: row for row in client.statuses(AddressStatus)}
    assert (rows["one"].health, rows["one"].available) == ("exceptional", True)
    eventually(lambda: "addr_alert" in setup.node.run("log", "alerts", "--json").stdout)


def test_manual_address_set_unavailable_stays_out_although_it_is_healthy(setup: Setup) -> None:
    by_hand = {"one": {"mode": "manual", "manual_status": "unavailable"}}
    setup.apply(PRIMARY, SECOND, addresses=by_hand, policy="sequence")
    setup.get(TWO)


def test_without_an_available_pool_on_its_line_a_client_gets_the_default_line(setup: Setup) -> None:
    setup.apply(
        pool("Mobile", "one", reference={"lines": ["mobile"]}),
        pool("D1", "two", reference={"lines": ["default"]}),
        pool("D2", "three", reference={"lines": ["default"]}),
        policy="source_nearest",
    )
    setup.get(ONE, client=MOBILE)
    setup.fail("one", "two")
    setup.get(THREE, client=MOBILE)


def test_with_all_down_the_first_nonempty_pool_of_the_default_line_answers_completely(setup: Setup) -> None:
    setup.apply(
        pool("Mobile", "one", reference={"lines": ["mobile"]}),
        pool("Empty", reference={"lines": ["default"]}),
        pool("D", "two", "three", policy="sequence", reference={"lines": ["default"]}),
        policy="source_nearest",
    )
    setup.fail("one", "two", "three")
    setup.get(TWO, THREE, client=MOBILE)


def test_with_all_down_and_no_default_line_the_first_pool_answers(setup: Setup) -> None:
    setup.apply(
        pool("Mobile", "one", reference={"lines": ["mobile"]}),
        pool("Unicom", "two", "three", reference={"lines": ["unicom"]}),
        policy="source_nearest",
    )
    setup.fail("one", "two", "three")
    setup.get(ONE, client=CLIENTS["unicom"])


def test_carrier_line_takes_precedence_over_the_region(setup: Setup) -> None:
    setup.apply(
        pool("Inland", "one", reference={"lines": ["internal"]}),
        pool("Unicom", "two", reference={"lines": ["unicom"]}),
        pool("World", "three", reference={"lines": ["default"]}),
        policy="source_nearest",
    )
    setup.get(TWO, client=BEIJING_UNICOM)
    setup.get(THREE, client="8.8.8.8")


def test_disabled_access_domain_restores_zone_records_and_never_affects_other_types(setup: Setup) -> None:
    setup.apply(PRIMARY)
    setup.get(ONE)
    assert setup.node.run("disable", NAME).returncode == 0
    setup.get(PLAIN)
    assert setup.node.run("enable", NAME).returncode == 0
    setup.get(ONE)


@pytest.mark.parametrize(
    ("all_down", "wanted"),
    [
        ({"all_down": "records", "all_down_records": ["127.8.8.8"]}, {"127.8.8.8"}),
        ({"all_down": "last_good"}, {TWO}),
    ],
)
def test_with_all_down_the_configured_fallback_is_answered(
    setup: Setup, all_down: dict[str, object], wanted: set[str]
) -> None:
    setup.apply(PRIMARY, SECOND, policy="sequence", **all_down)
    setup.get(ONE)
    setup.fail("one")
    setup.get(TWO)
    setup.fail("two")
    setup.get(*wanted)


@pytest.mark.skipif(shutil.which("dig") is None, reason="dig is not installed")
def test_as_if_up_keeps_a_line_on_its_dead_server_and_says_so(setup: Setup) -> None:
    def dig(client: str) -> list[str]:
        command = ["dig", "@127.0.0.1", "-p", f"{setup.node.dns}", NAME, "+short", f"+subnet={client}/32"]
        return subprocess.run(command, capture_output=True, text=True, check=True).stdout.split()

    mobile = [pool(name, server, reference={"lines": ["mobile"]}) for name, server in (("M1", "one"), ("M2", "two"))]
    unicom = pool("U", "three", reference={"lines": ["unicom"]})
    setup.apply(*mobile, unicom, policy="source_nearest", all_down="as_if_up")
    setup.fail("one")
    setup.get(TWO, client=MOBILE)
    simulation = setup.node.run("simulate", "--address", "two").stdout
    assert f"clients on mobile would have nothing available, and get {ONE} (as_if_up)" in " ".join(simulation.split())
    setup.fail("two")
    setup.get(ONE, client=MOBILE)
    assert (dig(MOBILE), dig(BEIJING_UNICOM), dig("8.8.8.8")) == ([ONE], [THREE], [THREE])
    assert "; rule: as_if_up" in setup.node.run("explain", NAME, "--from", MOBILE).stdout
    outage = f"no working server for {NAME} on mobile: one, two down"  # they may also be flapping from earlier tests
    with setup.node.client() as client:
        eventually(lambda: client.problems().problems[0].summary, lambda summary: summary.startswith(outage))
    assert "mobile" in setup.node.run("status").stdout
    setup.fail("three")
    assert (dig(MOBILE), dig(BEIJING_UNICOM)) == ([ONE], [THREE])


def test_with_all_down_servfail_makes_resolvers_try_another_server(setup: Setup) -> None:
    setup.apply(PRIMARY, all_down="servfail")
    setup.get(ONE)
    setup.fail("one")
    setup.get()
    response = setup.node.response("8.8.8.8", NAME)
    assert (response.rcode().name, addresses_of(response)) == ("SERVFAIL", set())


def test_pool_of_domain_names_answers_with_one_name_and_its_hosted_addresses(setup: Setup) -> None:
    names = {"one": {"endpoint": "plain.example.com", "monitors": []}}
    setup.apply(pool("N", "one", type="domain"), addresses=names)
    response = setup.node.response("8.8.8.8", NAME)
    assert [rrset.rdtype.name for rrset in response.answer] == ["CNAME", "A"]
    assert addresses_of(response) == {PLAIN}
