"""Incidents of names with many regions count only the users who were affected."""

import pytest

from tests.alerts.edited_site import EditedSite, monitor
from tests.support import given
from trunkline.impact.history.availability import availability_of
from trunkline.impact.history.exposure import Audience
from trunkline.impact.history.failures import Interruption
from trunkline.lines.embedded import embedded
from trunkline.results.incidents import Bounds

NAME = "www.example.com"
JAPAN = "os_asia_jp"
SITES = {"fra": "Frankfurt", "iad": "Washington", "sin": "Singapore", "sin-2": "Singapore"}


def site_with(*domains, by_line=False):
    documents = [monitor("web", 80), *domains]
    for number, (name, place) in enumerate(SITES.items(), 1):
        for pool, version, prefix in [(name, "IPv4", "192.0.2."), (f"{name}6", "IPv6", "2001:db8::")]:
            documents.append(given.address(pool, f"{prefix}{number}", monitors=["web"]))
            documents.append(given.pool(pool, [pool], site=place, type=version))
    return EditedSite(documents, by_line=by_line, table=embedded())


def nearest(*pools, name=NAME, **fields):
    return given.domain(name, pools, policy="proximity", **fields)


def pinned(pool, *lines):
    return {"pool": pool, "lines": lines}


def stop(site, *servers):
    site.dead |= {site.config.addresses[server].endpoint for server in servers}
    site.run(60)


def seconds_by_line(site):
    incidents = site._record.tracker.incidents.all()
    availability = availability_of(NAME, ["os_asia", JAPAN], incidents, (), (0, site.now), site.now)
    return {row.line: row.seconds for row in availability.lines}


def test_a_country_has_only_the_times_of_the_names_that_failed_there() -> None:
    shop = nearest("fra", pinned("iad", JAPAN), "sin", name="shop.example.com", ttl=300)
    site = site_with(nearest("fra", "iad", "sin", ttl=10), shop)
    stop(site, "sin")

    (incident,) = site.incidents()
    timelines = {timeline.line: timeline for timeline in incident.timelines}
    assert str(timelines[JAPAN].regions) == "Japan"
    assert timelines[JAPAN].seconds.high < 60
    assert timelines["os_asia"].seconds.high > 300


def test_a_country_with_a_working_record_type_is_not_certainly_without_service() -> None:
    site = site_with(nearest("fra", "iad", "sin"), nearest("fra6", pinned("iad6", JAPAN), "sin6", type="AAAA"))
    stop(site, "sin", "sin6")

    seconds = seconds_by_line(site)
    assert seconds["os_asia"].low > 0
    assert seconds[JAPAN].low == 0


def test_a_served_country_is_not_down_with_the_rest_of_its_continent() -> None:
    pools = [pinned("sin", "os_asia", "default"), pinned("iad", JAPAN, "os_euro", "os_namerica")]
    site = site_with(given.domain(NAME, pools, policy="source_nearest", all_down="as_if_up"))
    stop(site, "sin")

    seconds = seconds_by_line(site)
    assert seconds["os_asia"].low > 50
    assert seconds[JAPAN].high == 0


@pytest.mark.parametrize("by_line", [False, True])
def test_a_region_with_a_carrier_on_another_site_is_affected_only_in_part(by_line) -> None:
    """China Telecom also has networks elsewhere in Asia."""
    site = site_with(nearest("fra", pinned("iad", "telecom"), "sin"), by_line=by_line)
    stop(site, "sin")

    (incident,) = site.incidents()
    assert "users in most of Oceania, and some users in mainland China and most of Asia" in incident.summary


def test_failovers_of_two_record_types_overlap_only_in_their_common_regions() -> None:
    names = frozenset({NAME})
    earlier = Interruption(Audience("failover", "os_asia", excluded=(JAPAN,)), names, 5, Bounds(0, 1)).end(6, 6)
    later = Interruption(Audience("failover", "os_asia", excluded=()), names, 5, Bounds(1, 2)).end(7, 7)

    assert later.overlap(earlier, names).audience.excluded == (JAPAN,)
