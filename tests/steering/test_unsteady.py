"""A client gets the best that it has: up, then sidelined, then down."""

from dataclasses import replace

import pytest

from tests.support import given
from tests.support.sites import KEY, Sites, carrier_domain, choice_on, percent_on, sites
from trunkline.console.parts.state import UNSTEADY, line_state
from trunkline.documents.host import Host
from trunkline.documents.node_documents import ActiveMember
from trunkline.documents.settings import Settings
from trunkline.health.availability import Availability, domain_status
from trunkline.health.demand import Demand
from trunkline.health.observation import Task
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.health.status import Rank
from trunkline.health.verdict import Verdict
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.results.status import LineStatus
from trunkline.snapshot.advance import advance_health
from trunkline.steering.choose import choose
from trunkline.steering.flatten import answered_ips

CARRIERS = ("mobile", "telecom", "unicom")
UP = Verdict(TaskState.OK, text("connected"))
HALF_DEAD = Verdict(TaskState.ALERT, Reason("unsteady", cause=text("HTTP 502")), unsteady=True)
GRADES = {
    "+": UP,
    "e": replace(UP, rank_as_replacement=Rank.PASSING),  # it has failed earlier
    "j": replace(UP, rank_as_replacement=Rank.FAILING_OFTEN),  # it has just failed
    "p": replace(HALF_DEAD, rank_while_out=Rank.PASSING),
    "~": replace(HALF_DEAD, rank_while_out=Rank.FAILING_OFTEN),
    "r": replace(HALF_DEAD, rank_while_out=Rank.FAILING_IN_A_ROW),
    "-": Verdict(TaskState.ALERT, text("refused")),
}


def three_sites(*more, capacity=None, **fields):
    return Sites.of(sites(dict.fromkeys(CARRIERS, capacity)), carrier_domain(**fields), more)


def verdicts(grades, on_mobile=None):
    """Each text has a grade for each server. `on_mobile` is what the agent of that carrier finds."""
    result = {}
    for server, grade, own in zip(CARRIERS, grades, on_mobile or grades, strict=True):
        lines = (("mobile", GRADES[own]),) if own != grade else ()
        result[Task(server, "web", 80)] = replace(GRADES[grade], lines=lines)
    return result


def servers(compiled, line):
    return {address.name for pool in choice_on(compiled, line).pools for address in pool.addresses}


@pytest.mark.parametrize("all_down", ["all_addresses", "last_good", "servfail", "as_if_up"])
@pytest.mark.parametrize(
    ("grades", "on_mobile", "expected"),
    [
        ("~++", None, "telecom"),
        ("~--", None, "mobile"),
        ("-~-", None, "telecom"),
        ("~~~", None, "mobile"),
        ("+++", "~++", "telecom"),
        ("+++", "-~-", "telecom"),
        ("+++", "~--", "mobile"),
        ("p++", None, "telecom"),
        ("pe+", None, "mobile"),
        ("~e+", None, "telecom"),
        ("~j+", None, "mobile"),
        ("~+j", None, "telecom"),
        ("p+e", None, "telecom"),
        ("rjj", None, "telecom"),
        ("~p-", None, "mobile"),
        ("r~-", None, "telecom"),
        ("-r-", None, "telecom"),
        ("-p-", None, "telecom"),
        ("pee", "-ee", "telecom"),
        ("pp-", "-p-", "telecom"),
    ],
)
def test_the_server_of_mobiles_users(all_down, grades, on_mobile, expected):
    installation = three_sites(Settings(by_line=True), all_down=all_down)
    availability = Availability.of(installation.config, verdicts(grades, on_mobile))
    assert servers(installation.compiler.compile(installation.config, availability), "mobile") == {expected}


@pytest.mark.parametrize(
    ("policy", "weights", "grades", "is_kept"),
    [
        ("sequence", (1, 1, 1), "~+j", False),
        ("sequence", (1, 1, 1), "p+j", False),
        ("sequence", (1, 1, 1), "~j+", True),
        ("round_robin", (1, 1, 1), "~+j", True),
        ("round_robin", (1, 1, 1), "~+e", False),
        ("weight", (9, 9, 1), "~+j", False),
        ("weight", (9, 1, 9), "~+j", True),
    ],
)
def test_a_replacement_counts_with_the_share_of_users_that_it_would_get(policy, weights, grades, is_kept):
    addresses = [given.address(name, f"192.0.2.{number}", monitors=["web"]) for number, name in enumerate(CARRIERS, 1)]
    pools = [given.pool(name, [name]) for name in CARRIERS]
    members = [{"pool": name, "weight": weight} for name, weight in zip(CARRIERS, weights, strict=True)]
    domain = given.domain(pools=members, policy=policy)
    config = given.config(given.zone(), given.monitor(), *addresses, *pools, domain)
    choice = choose(domain, (), config, Availability.of(config, verdicts(grades)))
    assert any(pool.name == "mobile" for pool in choice.pools) is is_kept


def test_the_last_unsteady_server_is_no_working_server_for_operators():
    installation = three_sites()
    config = installation.config
    availability = Availability.of(config, verdicts("~--"))
    choice = choice_on(installation.compiler.compile(config, availability), "unicom")
    assert choice.lacks_server
    assert str(choice.reason).startswith("only unsteady servers are left")
    assert domain_status(config.access_domains[KEY], config, availability.pools).because == str(choice.steps[0])
    assert line_state(LineStatus("any", choice.answers, choice.rule, choice.rule_name, "", choice.reason)) is UNSTEADY


@pytest.mark.parametrize(("grades", "step"), [("p--", "held_but_passing"), ("~j+", "unsteady_kept")])
def test_a_held_server_beside_no_better_one_is_no_outage(grades, step):
    installation = three_sites()
    config = installation.config
    availability = Availability.of(config, verdicts(grades))
    choice = choice_on(installation.compiler.compile(config, availability), "mobile")
    assert (choice.lacks_server, choice.steps[0].code) == (False, step)
    assert domain_status(config.access_domains[KEY], config, availability.pools).available


def test_a_hold_ends_when_the_replacement_begins_to_fail():
    state = given.state(three_sites().config)
    state = advance_health(state, verdicts("p++"), CARRIERS, now=0, monotonic=0).state
    assert servers(state.compiled, "mobile") == {"telecom"}
    state = advance_health(state, verdicts("pj+"), ["telecom"], now=0, monotonic=0).state
    assert servers(state.compiled, "mobile") == {"mobile"}


@pytest.mark.parametrize(
    ("grades", "expected"), [("p--", "telecom"), ("~~-", "telecom"), ("p-e", "unicom"), ("+p-", "mobile")]
)
def test_a_non_preemptive_list_leaves_its_active_member_only_for_one_that_is_up(grades, expected):
    addresses = [given.address(name, f"192.0.2.{number}", monitors=["web"]) for number, name in enumerate(CARRIERS, 1)]
    pool = given.pool("P", CARRIERS, policy="sequence", sequence_mode="non_preemptive")
    domain = given.domain(pools=["P"])
    active = ActiveMember(name="pool P", member="telecom")
    config = given.config(given.zone(), given.monitor(), *addresses, pool, domain, active)
    availability = Availability.of(config, verdicts(grades))
    (chosen,) = choose(domain, (), config, availability).pools
    assert [address.name for address in chosen.addresses] == [expected]
    assert domain_status(domain, config, availability.pools).available == (expected != "telecom")


def test_a_drained_server_stays_out_although_it_is_the_last_that_works_at_all():
    installation = three_sites(given.override("mobile", "drain"), all_down="servfail")
    availability = Availability.of(installation.config, verdicts("~--"))
    assert servers(installation.compiler.compile(installation.config, availability), "mobile") == set()


def test_answers_follow_when_the_last_server_turns_from_dead_to_unsteady():
    state = given.state(three_sites(all_down="servfail").config, CARRIERS)
    state = advance_health(state, verdicts("--~"), CARRIERS, now=0, monotonic=0).state
    assert servers(state.compiled, "mobile") == {"unicom"}


def test_the_brake_holds_a_move_from_unsteady_servers():
    state = given.state(three_sites(Settings.model_validate({"brake": {"per_cent": 10}})).config)
    state = advance_health(state, verdicts("~~+"), CARRIERS, now=0, monotonic=0).state
    assert (set(state.held.statuses), servers(state.compiled, "mobile")) == ({"mobile", "telecom"}, {"mobile"})


@pytest.mark.parametrize("then", ["-jj", "~ee"])
def test_the_brake_holds_a_move_from_an_unsteady_server_that_had_kept_its_users(then):
    state = given.state(three_sites(Settings.model_validate({"brake": {"per_cent": 10}})).config)
    for grades in ("~jj", then):
        state = advance_health(state, verdicts(grades), CARRIERS, now=0, monotonic=0).state
    assert (set(state.held.statuses), servers(state.compiled, "mobile")) == ({"mobile"}, {"mobile"})


def test_a_held_server_that_keeps_its_users_spills_over():
    installation = three_sites(capacity=100)
    demand = Demand(installation.rates({KEY: {"mobile": 180}}))
    well, held = (Availability.of(installation.config, verdicts(grades)) for grades in ("+e+", "pe+"))
    compiled = (installation.compiler.compile(installation.config, one, demand) for one in (well, held))
    usual_shares, shares = (percent_on(one, "mobile") for one in compiled)
    assert shares == usual_shares


def test_servers_of_a_disabled_pool_are_no_replacement():
    addresses = [given.address(name, f"192.0.2.{number}", monitors=["web"]) for number, name in enumerate(CARRIERS, 1)]
    pools = [given.pool(name, [name], enabled=name != "unicom") for name in CARRIERS]
    domain = given.domain(pools=list(CARRIERS), policy="sequence")
    config = given.config(given.zone(), given.monitor(), *addresses, *pools, domain)
    (chosen,) = choose(domain, (), config, Availability.of(config, verdicts("~+j"))).pools
    assert chosen.name == "telecom"


@pytest.mark.parametrize(("grades", "code"), [("~p-", "only_unsteady"), ("pp-", "held_but_passing")])
def test_a_name_is_said_to_have_passing_servers_only_if_no_user_gets_a_failing_one(grades, code):
    config = three_sites().config
    pools = Availability.of(config, verdicts(grades)).pools
    assert domain_status(config.access_domains[KEY], config, pools).reason.code == code


def test_spill_over_sends_nobody_to_an_unsteady_server():
    installation = three_sites(capacity=100)
    demand = Demand(installation.rates({KEY: {"mobile": 150}}))
    availability = Availability.of(installation.config, verdicts("+~+"))
    shares = percent_on(installation.compiler.compile(installation.config, availability, demand), "mobile")
    assert shares.keys() == {"mobile", "unicom"}


@pytest.mark.parametrize(("grades", "expected", "is_unsteady"), [("~+-", [1], False), ("~~-", [0, 1], True)])
def test_the_ip_addresses_of_a_flattened_host(grades, expected, is_unsteady):
    ips = "192.0.2.1", "192.0.2.2", "192.0.2.3"
    cdn = given.address("cdn", "cdn.example.net", flatten=True, monitors=["web"])
    config = given.config(given.zone(), given.monitor(), cdn, given.pool("P", ["cdn"]), given.domain(pools=["P"]))
    result = HostResult(ips, 60)
    resolution = Resolution((("default", result),))
    of_ips = {Task("cdn", "web", 80, ip): GRADES[grade] for ip, grade in zip(ips, grades, strict=True)}
    status = Availability.of(config, of_ips, Resolutions({Host("cdn.example.net", "A"): resolution})).addresses["cdn"]
    assert answered_ips(resolution, result, status, ()) == tuple(ips[position] for position in expected)
    assert status.unsteady is is_unsteady
