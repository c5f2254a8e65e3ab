"""What operators read when a site of the policy proximity fails."""

import pytest

from tests.alerts.edited_site import EditedSite, monitor
from tests.support import given
from trunkline.client.incident_report import merged_timelines
from trunkline.lines.embedded import embedded

SITES = ("Frankfurt", "Washington", "Singapore")


def documents(servers, versions):
    yield monitor("web", 80)
    for pool_type, record_type, pattern in [("IPv4", "A", "192.0.2.{}"), ("IPv6", "AAAA", "2001:db8::{}")][:versions]:
        for position, site in enumerate(SITES, 1):
            addresses = []
            for number in range(servers):
                server = f"{site[:3].lower()}-{number}"
                endpoint = pattern.format(10 * position + number)
                addresses.append(given.address(f"{server} {pool_type}", endpoint, monitors=["web"], server=server))
            yield from addresses
            yield given.pool(f"{site} {pool_type}", [address.name for address in addresses], site=site, type=pool_type)
        pools = [f"{site} {pool_type}" for site in SITES]
        for number in range(20):
            yield given.domain(f"w{number}.example.com", pools, policy="proximity", type=record_type)


@pytest.mark.slow_cases
@pytest.mark.parametrize(("servers", "versions", "by_line"), [(1, 1, True), (2, 2, False), (5, 1, False)])
def test_the_failure_of_a_site_sends_one_message_of_a_few_lines(servers, versions, by_line) -> None:
    site = EditedSite(list(documents(servers, versions)), by_line=by_line, table=embedded())
    site.dead = {address.endpoint for name, address in site.config.addresses.items() if name.startswith("sin")}
    site.run(120)

    (message,) = site.messages
    assert "users in most of Asia, mainland China and most of Oceania are moved" in message.title
    assert message.body.count("now get fra-0") == 1
    assert len(message.body.splitlines()) <= 7
    assert len(message.body) < 900
    assert "os_" not in message.body
    (incident,) = site.incidents()
    if not by_line:  # or else the carriers have their own times
        (timeline,) = merged_timelines(incident)
        assert str(timeline.regions) == "most of Asia, mainland China and most of Oceania"
