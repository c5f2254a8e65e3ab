"""A machine with two names and both IP versions is one server in the list of problems, in incidents and in messages."""

import pytest

from tests.impact.history.operator_view import alerts_about, grid_of, message_about, problems, stop
from tests.impact.history.site import CARRIERS, TTL, Site
from tests.support import given
from tests.support.real_site import addresses_of, real_site
from trunkline.documents.contact_group import Event
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.impact.load.moved_load import MovedLoad
from trunkline.node.status.problem_list import ProblemLister, ProblemSources
from trunkline.reasons.flapping import Flaps

MOBILE = addresses_of("mobile")


@pytest.fixture
def site():
    monitor = given.monitor(port=80, interval=5, timeout=2, evaluation_count=2, places=CARRIERS)
    locations = [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS]
    return Site(given.config(given.zone(), monitor, locations, real_site(ttl=TTL), Settings(by_line=True)))


def test_a_dead_machine_is_one_row_one_column_and_one_cause(site):
    stop(site, MOBILE)
    (problem,) = problems(site)
    assert problem.summary == f"{problem.cause}: 2 names moved to telecom-1"
    assert problem.cause == "mobile-1 down (refused, fails at 3 of 3 locations)"
    grid = grid_of(site, problem)
    assert (grid.titles, grid.more_servers) == (("mobile-1", "telecom-1", "unicom-1"), 0)
    mobile = grid.rows[0]
    assert [(cell.state, cell.version) for cell in mobile.cells] == [("down", ""), ("up", ""), ("up", "")]
    assert (mobile.effect, mobile.answered, mobile.cells[0].since) == ("failed_over", "telecom-1", site.now)
    (incident,) = site.incidents()
    assert incident.cause == "failure of mobile-1"


@pytest.mark.parametrize("language", ["en", "zh"])
def test_a_dead_machine_is_one_paragraph_but_programs_get_each_address(site, language):
    stop(site, MOBILE)
    message = message_about(site, MOBILE, language=language)
    lines = [message.title, *message.body.split("\n")]
    assert len(lines) <= 8
    assert all(lines)
    assert "mobile-1" in message.title
    assert "refused" in lines[1]
    assert "telecom-1" in lines[2]
    assert [alert["key"] for alert in message.alerts] == MOBILE
    site.broken = set()
    site.run(30)
    end = message_about(site, MOBILE, Event.ADDR_RESUME, language)
    assert "mobile-1" in end.title
    assert "\n\n" not in end.body


def test_a_paragraph_counts_all_names_that_have_no_server(site):
    stop(site, [*MOBILE, *addresses_of("telecom"), *addresses_of("unicom")])
    message = message_about(site, [*MOBILE, *addresses_of("telecom")], has_news=False)
    assert "mobile-1 is down: no working server for 2 names" in message.title
    assert "telecom-1 is down: no working server for 2 names" in message.body


def test_a_name_is_down_only_over_the_version_that_is_lost(site):
    stop(site, [name for carrier in CARRIERS for name in addresses_of(carrier, "AAAA")])
    listed = ProblemLister().list(ProblemSources(site.state, site.config, None, (), (), {}))
    assert listed.headline == "2 names are down over IPv6"
    assert listed.problems[0].summary.startswith("no working server for shop.example.com and 1 more over IPv6: ")


def test_two_dead_machines_with_one_cause_are_summed_up(site):
    addresses = [*MOBILE, *addresses_of("unicom")]
    stop(site, addresses)
    message = message_about(site, addresses)
    assert "(failure of mobile-1, unicom-1)" in message.title
    assert message.body.split("\n")[:-2] == [
        "mobile-1 at 203.0.113.1 and 2001:db8::1, unicom-1 at 203.0.113.3 and 2001:db8::3 down "
        "(refused, fails at 3 of 3 locations)",
        "2 names affected: clients on China Mobile, China Unicom now get telecom-1",
    ]


@pytest.mark.parametrize(("carriers", "has_replacement"), [(["mobile"], True), (CARRIERS, False)])
def test_only_a_working_server_is_a_reason_to_drain_or_to_say_that_queries_have_moved(site, carriers, has_replacement):
    dead = [name for carrier in carriers for name in addresses_of(carrier)]
    stop(site, dead)
    load = MovedLoad(dict.fromkeys(MOBILE, 5.0), dict.fromkeys(addresses_of("telecom"), 5.0))
    for addresses in (MOBILE, MOBILE[:1]):
        assert ("queries/s moved" in message_about(site, addresses, moved_load=lambda _: load).body) == has_replacement
        assert ("trunkline drain" in message_about(site, addresses, held=dead).body) == has_replacement


def test_one_version_is_named_if_it_fails_alone(site):
    addresses = addresses_of("mobile", "AAAA")
    stop(site, addresses)
    (problem,) = problems(site)
    assert problem.cause == "IPv6 of mobile-1 down (refused, fails at 3 of 3 locations)"
    mobile = grid_of(site, problem).rows[0]
    assert (mobile.cells[0].state, mobile.cells[0].version) == ("down", "IPv6")
    assert sorted(mobile.answered.split(", ")) == ["IPv4 of mobile-1", "IPv6 of telecom-1"]
    assert message_about(site, addresses).title.endswith(
        "some users on China Mobile are moved (IPv6 of mobile-1 is down)"
    )


def test_a_machine_is_not_called_down_while_it_serves_another_name(site):
    addresses = ["shop A mobile", "shop AAAA mobile"]
    stop(site, addresses)
    fault = "shop.example.com fails on mobile-1, where 1 other name works"
    (problem,) = problems(site)
    assert (problem.fault, problem.cause) == (fault, f"{fault} (refused, fails at 3 of 3 locations)")
    assert grid_of(site, problem).rows[0].cells[0].working_names == 1
    assert f"({fault})" in message_about(site, addresses).title


@pytest.mark.parametrize(("delay", "users"), [(3, "users"), (60, "some users")])
def test_all_users_of_a_carrier_are_hurt_while_the_failures_of_both_versions_overlap(site, delay, users):
    site.broken = {(name, "unicom") for name in addresses_of("unicom", "A")}
    site.run(delay)
    site.broken = {(name, "unicom") for name in addresses_of("unicom")}
    site.run(30)
    assert f": {users} on China Unicom" in message_about(site, addresses_of("unicom")).title
    assert f": {users} on unicom" in site.incidents()[-1].summary


def test_a_recovered_server_is_one_line_below_the_present_failure(site):
    stop(site, MOBILE)
    flapping = dict.fromkeys(addresses_of("telecom"), Flaps(4, site.now - 100, site.now - 90))
    present, past = problems(site, flapping)
    assert present.kind == "failover"
    assert (past.summary, past.cause) == ("telecom-1 is flapping, 4 changes in 1 min", "")


def test_twenty_names_count_as_twenty_although_one_lacks_ipv6(site):
    ipv4, ipv6 = site.config.domains_named("www.example.com")
    sharing = [domain.named(f"n{number}.example.com") for domain in (ipv4, ipv6) for number in range(17)]
    site = Site(site.config.changed([*sharing, ipv4.named("a.example.com")], (), 2))
    stop(site, MOBILE)
    (problem,) = problems(site)
    assert (problem.name_count, problem.access_domains) == (20, 39)
    assert "20 names moved to telecom-1" in problem.summary
    assert "20 names affected" in message_about(site, MOBILE).body


def test_what_a_deleted_name_leaves_is_no_failure_of_its_server(site):
    deleted = [(domain.kind, domain.key) for domain in site.config.domains_named("shop.example.com")]
    site = Site(site.config.changed((), deleted, 2))
    leftovers = [name for name in site.config.addresses if name.startswith("shop")]
    stop(site, leftovers)
    assert problems(site) == ()
    assert {str(alert.not_sent) for alert in alerts_about(site, leftovers)} == {"no access domain uses it"}
    assert not site.record.open
    stop(site, MOBILE)
    (problem,) = problems(site)
    assert problem.cause.startswith("mobile-1 down")
    assert "shop" not in problem.summary
