"""The answers of a name that has left a server alone."""

import pytest

from tests.steering.checked_site import BY_LINE, OWN_POOLS, Site
from tests.support import given
from tests.support.sites import KEY, Sites, carrier_domain, percent_on, sites
from trunkline.documents.node_documents import LeftAddresses
from trunkline.documents.staged import with_urgent_changes
from trunkline.health.availability import Availability
from trunkline.snapshot.advance import advance
from trunkline.snapshot.step import Inputs
from trunkline.steering.choose import choose

IPV6 = "gtm.example.com/AAAA"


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


def failing(*, key=KEY, **servers_by_label):
    """The record for a `Site` on whose servers these public names fail."""
    entries = [
        given.left_addresses(f"192.0.2.{server}", f"{label}.example.com/A").addresses[0]
        for label, servers in servers_by_label.items()
        for server in servers
    ]
    return LeftAddresses(name=key, addresses=tuple(entries))


def site(*more, **servers_by_label):
    names = [f"{label}.example.com" for label in servers_by_label]
    fields = {"policy": "source_nearest", "all_down": "responding", "fail_over_alone": True, "public_names": names}
    return Site(given.domain(pools=OWN_POOLS, **fields), failing(**servers_by_label), *more)


@pytest.mark.parametrize(
    ("failures", "checks", "expected"),
    [
        pytest.param({"pay": "123"}, "200 200 200", "1 2 3", id="it fails everywhere"),
        pytest.param({"pay": "23"}, "502 200 200", "1 1 1", id="only a responding server has it"),
        pytest.param({"pay": "23"}, "off 200 200", "2 2 3", id="that server is silent"),
        pytest.param({"pay": "123"}, "502 200 200", "2 2 3", id="that server fails it too"),
        pytest.param({"pay": "2"}, "502 200 200", "3 3 3", id="a server that is up comes first"),
        pytest.param({"pay": "1"}, "502 502 502", "2 2 3", id="all checks fail"),
        pytest.param({"pay": "1"}, "403 502 502", "2 2 3", id="a known failure beats a guess"),
        pytest.param({"pay": "12"}, "502 502 off", "1 2 1", id="all that respond fail it"),
        pytest.param({"pay": "1", "old": "123"}, "200 200 200", "2 2 3", id="another public name fails everywhere"),
        pytest.param({"pay": "1", "shop": "23"}, "200 200 200", "1 2 3", id="no server has both"),
        pytest.param({"pay": "23", "shop": ""}, "502 200 200", "2 2 3", id="those that are up serve something"),
    ],
)
def test_an_address_is_down_for_a_name_unless_all_candidates_fail_the_page(failures, checks, expected):
    assert site(**failures).check(checks) == expected


def test_a_name_that_keeps_a_responding_server_does_not_lack_one():
    stranded = site(pay="23")
    stranded.check("502 200 200")
    choice = stranded.choice("mobile")
    assert not choice.lacks_server
    assert str(choice.reason).startswith("this name fails on the servers that are up")


@pytest.mark.parametrize(
    ("failing_servers", "by_location", "expected"),
    [
        ("1", {"mobile": "200 off 200"}, "3 2 3"),
        ("1", {"mobile": "200 off 200", "telecom": "200 200 off"}, "3 2 3"),
        ("13", {"mobile": "200 off 200"}, "2 2 2"),
        ("123", {"mobile": "off 200 200"}, "2 2 3"),
    ],
)
def test_with_health_by_line_a_server_is_a_candidate_if_some_line_reaches_it(failing_servers, by_location, expected):
    assert site(BY_LINE, pay=failing_servers).check("200 200 200", **by_location) == expected


def with_ipv6():
    """Only the server that the name has left has IPv6."""
    return company(
        given.address("a6", "2001:db8::1"),
        given.pool("all6", ["a6"], type="IPv6"),
        given.domain(pools=["all6"], type="AAAA", all_down="empty", fail_over_alone=True),
        given.left_addresses("192.0.2.1"),
        given.left_addresses("2001:db8::1", IPV6),
    )


def test_the_answers_for_ipv6_can_be_tried_without_the_addresses_for_ipv4():
    """So weak points are found, for `doctor` and for each drain."""
    config = with_ipv6()
    whole = given.availability(config)
    own = Availability({"a6": whole.addresses["a6"]}, {"all6": whole.pools["all6"]})
    assert choose(config.access_domains[IPV6], (), config, own).answers == ("NODATA",)


def test_ipv6_returns_together_with_ipv4():
    """The change concerns only the A record's address, and a preview runs no loop for it."""
    config = with_ipv6()
    before = given.state(config)
    after = advance(before, Inputs(config=config.changed([given.override("b", "drain")], (), 2))).state
    answers = [[choice.answers for choice in state.compiled.choices[IPV6].values()] for state in (before, after)]
    assert answers == [[("NODATA",)], [("2001:db8::1",)]]


@pytest.mark.parametrize(("result", "lacks_server"), [("502", False), ("off", True)])
def test_a_name_keeps_a_responding_server_also_while_only_one_line_finds_it_down(result, lacks_server):
    stranded = site(BY_LINE, pay="23")
    assert stranded.check("200 200 200", telecom=f"{result} 200 200") == "1 1 1"
    assert stranded.choice("telecom").lacks_server is lacks_server
