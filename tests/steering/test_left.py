"""The answers of a name that has left a server alone."""

import pytest

from tests.support import given
from tests.support.sites import KEY, Sites, carrier_domain, percent_on, sites
from trunkline.documents.staged import with_urgent_changes


def company(*more, first="a", endpoint="192.0.2.1", **fields):
    servers = given.address(first, endpoint, monitors=["web"]), given.address("b", "192.0.2.2", monitors=["web"])
    pool = given.pool("all", [first, "b"], **{"policy": "sequence"} | fields)
    domains = [given.domain(f"{label}.example.com", ["all"], fail_over_alone=True) for label in ("gtm", "other")]
    return given.config(given.zone(), given.monitor(), servers, pool, domains, more)


@pytest.mark.parametrize(
    ("fields", "down", "expected"),
    [
        pytest.param({}, [], "192.0.2.2", id="it leaves"),
        pytest.param({}, ["b"], "192.0.2.1", id="the other is down"),
        pytest.param({"first": "renamed"}, [], "192.0.2.2", id="renamed or copied"),
        pytest.param({"endpoint": "192.0.2.9"}, [], "192.0.2.9", id="another machine"),
        pytest.param({"sequence_mode": "non_preemptive"}, [], "192.0.2.1", id="non-preemptive"),
        pytest.param({"judgement": "all_ok"}, [], "192.0.2.1", id="no pool would remain"),
    ],
)
def test_a_name_avoids_the_machine_while_it_has_another(fields, down, expected):
    choices = given.state(company(given.left_addresses("192.0.2.1"), **fields), down).compiled.choices
    answers = {key: [choice.endpoints for choice in by_view.values()] for key, by_view in choices.items()}
    usual = fields.get("endpoint", "192.0.2.1")
    assert answers == {"gtm.example.com/A": [(expected,)], "other.example.com/A": [(usual,)]}


def test_a_move_passes_a_staged_rollout():
    answered = company()
    newest = answered.changed([given.left_addresses("192.0.2.1"), given.pool("all", ["a", "b"])], (), 2)
    assert given.choice(with_urgent_changes(answered, newest)).endpoints == ("192.0.2.2",)


def test_spill_over_avoids_the_server_for_that_name():
    servers = list(sites({"mobile": 80, "telecom": 500, "unicom": 500}))
    failure = given.left_addresses(given.config(*servers).addresses["telecom"].endpoint, KEY)
    compiled = Sites.of(servers, carrier_domain(fail_over_alone=True), failure).compile({KEY: {"mobile": 100}})
    assert percent_on(compiled, "mobile") == {"mobile": 80, "unicom": 20}
