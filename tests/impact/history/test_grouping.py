"""Which failures are one incident, and what they share."""

from unittest.mock import patch

import pytest

from tests.impact.history.site import CARRIERS, NAME, ORDERS, Site, carrier_config, everywhere, outage
from tests.support import given
from trunkline.client.incident_report import report_of
from trunkline.impact.history import following
from trunkline.impact.typed_names import name_behind


def cause_names(incident):
    return sorted(cause.name for cause in incident.causes)


@pytest.mark.slow_cases
@pytest.mark.parametrize("order", ORDERS[::2], ids=" ".join)
@pytest.mark.parametrize("earlier", [["mobile"], ["telecom"], ["unicom"], ["mobile", "unicom"]], ids=" ".join)
def test_failures_that_begin_together_are_one_incident_although_some_recur(earlier, order) -> None:
    site = Site(order=order)
    for server in earlier:
        outage(site, everywhere(server), seconds=30)
    before = site.incidents()
    outage(site, everywhere(*CARRIERS))
    *others, incident = incidents = site.incidents()
    assert tuple(others) == before
    assert cause_names(incident) == list(CARRIERS)
    assert not any(cause.beside for cause in incident.causes)
    assert incident.summary.startswith(f"{NAME} was down for")
    site.start(last_ran=site.now)
    assert site.incidents() == incidents


def test_servers_that_flap_together_are_one_incident() -> None:
    site = Site()
    for _ in range(4):
        outage(site, everywhere("mobile", "unicom"), seconds=30)
    (incident,) = site.incidents()
    assert (cause_names(incident), incident.failures) == (["mobile", "unicom"], 4)


@pytest.mark.parametrize("order", ORDERS[::2], ids=" ".join)
def test_an_outage_a_broken_path_and_a_wrong_change_in_a_row_are_three_incidents(order) -> None:
    site = Site(order=order)
    outage(site, everywhere(*CARRIERS), seconds=60)
    outage(site, {("mobile", "mobile")})
    site.apply(given.address("mobile", "192.0.2.77", monitors=["web"]))
    outage(site, everywhere("mobile"))
    incidents = site.incidents()
    assert [incident.cause for incident in incidents] == [
        "failure of mobile, telecom, unicom",
        "no connection from mobile to mobile",
        "failure of mobile, just after revision 2",
    ]
    assert "just after revision 2" in str(report_of(incidents[-1]))
    site.start(last_ran=site.now)
    assert site.incidents() == incidents


def test_other_users_who_lose_the_same_server_have_another_incident() -> None:
    site = Site(carrier_config(given.domain(NAME, ["mobile", "telecom"], policy="sequence")))
    for carrier in ("mobile", "unicom", "mobile"):
        outage(site, {("mobile", carrier)}, seconds=30)
    assert {incident.lines: incident.failures for incident in site.incidents()} == {("mobile",): 2, ("unicom",): 1}


def test_a_failure_that_spreads_to_further_carriers_stays_one_incident() -> None:
    site = Site(carrier_config(given.domain(NAME, ["mobile", "telecom"], policy="sequence")))
    site.broken = {("mobile", "mobile")}
    site.run(600)
    (id,) = site.record.open
    site.stop_servers("mobile")
    site.run(30)
    assert list(site.record.open) == [id]
    assert site.record.open[id].lines == (*CARRIERS, "default")
    assert site.record.open[id].cause(site.config).kind == "server"


def test_one_ip_address_behind_many_names_is_one_incident_that_leads_with_the_busiest_as_users_type_it() -> None:
    shops = [f"shop{number}" for number in range(5)]
    documents = [given.zone("gtm.example.net")]
    for shop in shops:
        documents += [
            given.monitor(shop, protocol="http", host=f"{shop}.example.net", interval=5, timeout=2, places=CARRIERS),
            given.address(shop, "192.0.2.80", monitors=[shop]),
            given.pool(shop, [shop]),
            given.domain(f"{shop}.gtm.example.net", [shop]),
        ]
    site = Site(carrier_config(*documents))
    site.queries = {("shop3.gtm.example.net/A", ("default",)): [7]}
    site.stop_servers(*shops)
    site.run(30)
    (incident,) = site.incidents()
    assert incident.cause == "failure of 192.0.2.80, which 5 addresses share"
    assert incident.summary == "shop3.example.net and 4 more names are down for all users"
    assert str(site.news.of_failure(shops, lambda id: False).headline) == incident.summary
    assert name_behind(incident.typed_names[0], site.config) == incident.names[0] == "shop3.gtm.example.net"
    assert name_behind("other.example.net", site.config) == "other.example.net"


def test_a_failure_does_not_touch_the_incidents_and_names_that_it_does_not_concern() -> None:
    other = [given.address("spare", "192.0.2.9", monitors=["web"]), given.pool("spare", ["spare"])]
    site = Site(carrier_config(*other, given.domain("api.example.com", ["spare"])))
    site.stop_servers("spare")
    site.run(60)
    (before,) = site.record.open.values()
    with patch.object(following, "unserved_users", wraps=following.unserved_users) as examine:
        site.stop_servers("mobile")
        site.run(30)
    assert {key for call in examine.call_args_list for key in call.args[1]} == {f"{NAME}/A"}
    assert site.record.open[before.id] is before
    assert len(site.record.open) == 2
