"""Weak points and simulations while the page of a name fails on servers that pass their checks."""

from dataclasses import replace

import pytest

from tests.support import given
from trunkline.cli.commands.explain import _losses
from trunkline.control.diagnostics.weak_points import _without_failures
from trunkline.documents.node_documents import LeftAddresses
from trunkline.impact.simulation import simulate_failures
from trunkline.impact.weak_points.search import Search

SHOP = "shop.example.com/A"
WWW = "www.example.com/A"
ENDPOINTS = {"a": "192.0.2.1", "b": "192.0.2.2", "c": "192.0.2.3"}


def stored(servers, key=SHOP, name=None, **fields):
    failures = (given.left_addresses(ENDPOINTS[server], name or key).addresses[0] for server in servers)
    return LeftAddresses(name=key, addresses=tuple(failure.model_copy(update=fields) for failure in failures))


def company(*more, policy="sequence", **fields):
    return given.config(
        given.zone(),
        given.monitor(),
        [given.address(name, endpoint, monitors=["web"]) for name, endpoint in ENDPOINTS.items()],
        given.pool("all", "abc", policy=policy),
        given.domain("shop.example.com", ["all"], **{"fail_over_alone": True} | fields),
        given.domain("www.example.com", ["all"], fail_over_alone=True),
        more,
    )


def outages(present):
    """By server: the access domains that its failure takes down. The search and the simulation must agree."""
    search = Search(present)
    list(search.steps(search.config.access_domains, ["server"]))
    found = {
        finding.failures[0].name: {key for group in finding.groups for key in group.keys} for finding in search.findings
    }
    simulated = {
        server: {fallback.access_domain for fallback in simulate_failures(present, [server]).fallen_back}
        for server in search.config.addresses
    }
    assert found == {server: keys for server, keys in simulated.items() if keys}
    return found


@pytest.mark.parametrize("all_down", ["responding", "as_if_up", "empty"])
@pytest.mark.parametrize(("failing", "weak"), [("", ""), ("a", ""), ("ab", "c"), ("bc", "a"), ("abc", "")])
def test_the_last_server_with_the_page_is_a_weak_point(failing, weak, all_down):
    assert outages(given.present(company(stored(failing), all_down=all_down))) == {server: {SHOP} for server in weak}


def test_each_name_has_its_own_last_server():
    assert outages(given.present(company(stored("ab"), stored("bc", WWW)))) == {"c": {SHOP}, "a": {WWW}}


def test_names_with_the_same_failures_and_another_order_of_servers_are_judged_apart():
    reversed_order = given.pool("back", "cba", policy="sequence")
    pay = given.domain("pay.example.com", ["back"], fail_over_alone=True)
    config = company(stored("ab"), reversed_order, pay, stored("ab", pay.key))
    assert outages(given.present(config)) == {"c": {SHOP, pay.key}}


def test_a_failure_counts_while_the_brake_keeps_users_on_it():
    assert outages(given.present(company(stored("ab", held_by=1), policy="round_robin"))) == {"c": {SHOP}}


def test_a_page_that_users_meet_counts_without_a_stored_failure():
    present = given.present(company(policy="round_robin", fail_over_alone=False))
    lost = given.lost_pages(present.state, SHOP, "ab")
    assert outages(replace(present, lost_pages=lost)) == {"c": {SHOP}}


def test_a_simulation_says_where_the_page_fails():
    simulation = simulate_failures(given.present(company(stored("ab"))), ["c"])
    assert [fallback.lacks_page for fallback in simulation.fallen_back] == [True]
    sentence = f"{SHOP}: users would get no page, because it fails on a"
    assert [str(line) for line in _losses(simulation, list_all=False)] == [sentence]


def test_a_public_name_that_fails_everywhere_hides_no_other():
    everywhere = stored("abc", name="old.example.com/A")
    failures = LeftAddresses(name=SHOP, addresses=everywhere.addresses + stored("ab").addresses)
    present = given.present(company(failures, public_names=["old.example.com", "shop.example.com"]))
    assert outages(present) == {"c": {SHOP}}
    assert "no page of shop.example.com" in simulate_failures(present, ["c"]).fallen_back[0].because


def test_a_search_that_ignores_health_ignores_failing_pages():
    assert outages(_without_failures(given.present(company(stored("ab"))))) == {}
