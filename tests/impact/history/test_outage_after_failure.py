"""All servers stop at once, soon after one of them has failed alone."""

import pytest

from tests.impact.history.simulated_site import CARRIERS, NAME, SimulatedSite, everywhere, outage


def cause_names(incident):
    return sorted(cause.name for cause in incident.causes)


@pytest.mark.parametrize("seed", range(3))
@pytest.mark.parametrize("earlier", [["mobile"], ["telecom"], ["unicom"], ["mobile", "unicom"]], ids=" ".join)
def test_failures_that_begin_together_are_one_incident_although_some_recur(earlier, seed) -> None:
    site = SimulatedSite(seed=seed)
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
    site = SimulatedSite()
    for _ in range(4):
        outage(site, everywhere("mobile", "unicom"), seconds=30)
    (incident,) = site.incidents()
    assert (cause_names(incident), incident.failures) == (["mobile", "unicom"], 4)


def test_the_end_of_flapping_does_not_announce_the_end_of_the_outage_again() -> None:
    site = SimulatedSite()
    outage(site, everywhere("mobile"), seconds=30)
    outage(site, everywhere(*CARRIERS))
    assert site.messages[-1].body.startswith(f"{NAME} was down for")
    site.messages.clear()
    site.run(330)
    assert site.titles[0].startswith("mobile is up again, and no longer flapping")
    assert not any("after" in title for title in site.titles)
