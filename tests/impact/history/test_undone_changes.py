"""A change that was undone is blamed for no later failure."""

import pytest

from tests.impact.history.site import CARRIERS, NAME, Site, carrier_config, everywhere, outage
from tests.support import given
from trunkline.client.incident_report import report_of
from trunkline.reasons.reason import Reason


def check_of(host):
    pace = {"interval": 5, "timeout": 2, "evaluation_count": 2}
    return given.monitor(protocol="http", host=host, port=80, places=CARRIERS, **pace)


def site_with_typo():
    site = Site(carrier_config(check_of(NAME)))
    site.failure = Reason("http_status", status=502, threshold=500)
    site.apply(check_of("www.exmaple.com"))
    site.stop_servers(*CARRIERS)
    site.run(30)
    return site


def correct(site, still_broken=()):
    site.apply(check_of(NAME))
    site.broken = everywhere(*still_broken)
    site.run(15)


def test_an_outage_soon_after_a_mistyped_check_is_another_incident() -> None:
    site = site_with_typo()
    correct(site)
    (typo,) = site.incidents()
    outage(site, everywhere(*CARRIERS))
    assert [incident.revision for incident in site.incidents()] == [2, None]
    assert site.incidents()[0] == typo
    for line in site.availability(since=typo.began.low, until=typo.ended.high).values():
        assert line.seconds.high == 0 < line.unknown_seconds


def test_a_failure_soon_after_a_wrong_endpoint_is_another_incident() -> None:
    site = Site()
    right = site.config.addresses["mobile"]
    site.apply(given.address("mobile", "192.0.2.77", monitors=["web"]))
    outage(site, everywhere("mobile"))
    outage(site, everywhere("mobile"))
    site.apply(right)
    site.run(15)
    outage(site, everywhere("mobile"))
    assert [(incident.revision, incident.failures) for incident in site.incidents()] == [(2, 2), (None, 1)]


@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("dead", [CARRIERS[:1], CARRIERS])
def test_servers_that_fail_the_corrected_check_too_leave_the_incident_of_the_typo(dead, restarts) -> None:
    site = site_with_typo()
    correct(site, still_broken=dead)
    if restarts:
        site.start(last_ran=site.now, reads_log_first=False)
    site.repeat_checks(15)
    typo, *later = site.incidents()
    assert typo.ended
    assert typo.summary == f"{NAME}: it is unknown whether users were affected"
    assert [incident.summary for incident in later] == ([f"{NAME} is down for all users"] if dead == CARRIERS else [])
    (lasting,) = site.record.open.values()
    assert (lasting.servers, lasting.revision, lasting.is_unproven) == (dead, None, False)


def test_another_edit_of_a_mistyped_check_proves_no_outage() -> None:
    site = site_with_typo()
    site.apply(check_of("www.exampel.com"))
    site.repeat_checks(15)
    (incident,) = site.record.open.values()
    assert incident.is_unproven


def test_the_report_of_a_typo_in_the_check_of_all_servers_tells_of_no_failover() -> None:
    site = site_with_typo()
    correct(site)
    (typo,) = site.incidents()
    assert typo.answer_changed
    assert report_of(typo).codes.isdisjoint({"report_answer_changed", "report_caches_expired"})
