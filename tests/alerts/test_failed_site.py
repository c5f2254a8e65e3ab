"""What operators read when a site of the policy proximity fails."""

from random import Random
from unittest.mock import patch

import pytest

from tests.alerts.edited_site import EditedSite, monitor
from tests.support import given
from trunkline.client.incident_report import merged_timelines, report_of
from trunkline.impact.history import news
from trunkline.lines.embedded import embedded

SITES = ("Frankfurt", "Virginia", "Singapore")


def documents(servers, versions, sites=SITES):
    yield monitor("web", 80)
    for pool_type, record_type, pattern in [("IPv4", "A", "192.0.2.{}"), ("IPv6", "AAAA", "2001:db8::{}")][:versions]:
        for position, site in enumerate(sites, 1):
            addresses = []
            for number in range(servers):
                server = f"{site[:3].lower()}-{number}"
                endpoint = pattern.format(10 * position + number)
                addresses.append(given.address(f"{server} {pool_type}", endpoint, monitors=["web"], server=server))
            yield from addresses
            yield given.pool(f"{site} {pool_type}", [address.name for address in addresses], site=site, type=pool_type)
        pools = [f"{site} {pool_type}" for site in sites]
        for number in range(20):
            yield given.domain(f"w{number}.example.com", pools, policy="proximity", type=record_type)


@pytest.mark.slow_cases
@pytest.mark.parametrize(("servers", "versions", "by_line"), [(1, 1, True), (2, 2, False), (5, 1, False)])
def test_the_failure_of_a_site_sends_one_message_of_a_few_lines(servers, versions, by_line) -> None:
    site = EditedSite(list(documents(servers, versions)), by_line=by_line, table=embedded())
    site.dead = {address.endpoint for name, address in site.config.addresses.items() if name.startswith("sin")}
    site.run(120)

    (message,) = site.messages
    assert message.title == "trunkline: Singapore is down: its users get Frankfurt and Virginia"
    assert message.body.count("now get fra-0") == 1
    assert len(message.body.splitlines()) <= 8
    assert len(message.body) < 900
    assert "os_" not in message.body
    (incident,) = site.incidents()
    if not by_line:  # or else the carriers have their own times
        (timeline,) = merged_timelines(incident)
        assert str(timeline.regions) == "mainland China, most of Asia and most of Oceania"


def stop(site, *servers, seconds=30):
    site.dead |= {address.endpoint for address in site.config.addresses.values() if address.server in servers}
    site.run(seconds)


def titles(site):
    return [message.title.removeprefix("trunkline: ") for message in site.messages]


@pytest.mark.slow_cases
@pytest.mark.parametrize(("pause", "incident_count"), [(30, 1), (400, 2)])
def test_a_site_is_down_when_its_last_server_is(pause, incident_count) -> None:
    site = EditedSite(list(documents(2, 1)), table=embedded())
    stop(site, "fra-0", seconds=pause)
    stop(site, "fra-1")
    (problem,) = site.problems().problems
    site.dead = set()
    site.run(60)

    assert titles(site)[:2] == [
        "fra-0 is down: its users get fra-1",
        "Frankfurt is down: its users get Virginia and Singapore",
    ]
    assert incident_count > 1 or titles(site)[2:] == ["Frankfurt is up again"]
    assert problem.fault == titles(site)[1]
    assert problem.summary == f"{problem.fault} (20 names)"
    assert problem.cause == "fra-0, fra-1 down (no answer, fails at 3 of 3 locations)"
    assert len(site.incidents()) == incident_count
    reports = [str(report_of(incident)) for incident in site.incidents()]
    assert ("failure of Frankfurt" in reports[0]) == (incident_count == 1)
    assert "-0 IPv4" not in str([*reports, problem.because, *(message.body for message in site.messages)])


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("servers", "language", "title"),
    [
        (["fra-0"], "zh", "德国法兰克福异常：其用户已切换到美国弗吉尼亚和新加坡"),
        (["fra-0", "vir-0"], "en", "Frankfurt and Virginia are down: their users get Singapore"),
        (
            ["fra-0", "vir-0", "sin-0"],
            "en",
            "w0.example.com and 19 more names are down for all users (failure of Frankfurt, Singapore and Virginia)",
        ),
    ],
)
def test_the_title_names_the_sites(servers, language, title) -> None:
    site = EditedSite(list(documents(1, 1)), table=embedded())
    site.language = language
    stop(site, *servers)
    assert titles(site) == [title]
    assert all(server in site.messages[0].body for server in servers)


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("spared", "failure", "recovery"),
    [
        ((), "are down for all users (failure of all 4 sites)", "(all 4 sites are up again)"),
        (("Tokyo",), "and 1 more are down: their users get Tokyo", "and 1 more are up again"),
    ],
)
def test_four_sites_are_counted_if_no_other_is_left(spared, failure, recovery) -> None:
    site = EditedSite(list(documents(1, 1, (*SITES, "Oregon", *spared))), table=embedded())
    stop(site, "fra-0", "vir-0", "sin-0", "ore-0")
    site.dead = set()
    site.run(60)
    first, second = titles(site)
    assert first.endswith(failure)
    assert second.endswith(recovery)


@pytest.mark.parametrize("ports", [[80], [80, 443]])
def test_an_alert_counts_the_locations_that_fail_when_it_is_sent(ports) -> None:
    monitors = [monitor(f"port {port}", port) for port in ports]
    addresses = given.addresses("a", "b", monitors=[check.name for check in monitors])
    site = EditedSite([*monitors, *addresses, given.pool("all", ["a", "b"]), given.domain(pools=["all"])])
    site.dead = {addresses[0].endpoint}
    site.run(30)
    (message,) = site.messages
    (incident,) = site.incidents()
    (failure,) = site.failures()
    assert "2 of 3 locations" in str(failure.reason)
    assert "3 of 3 locations" in message.body
    assert "2 of 3" not in f"{message.body} {report_of(incident)}"


def test_a_site_that_has_lost_only_ipv6_is_not_called_down() -> None:
    site = EditedSite(list(documents(1, 2)), table=embedded())
    site.dead = {site.config.addresses["fra-0 IPv6"].endpoint}
    site.run(30)
    assert titles(site) == ["w0.example.com and 19 more names: some users are moved (IPv6 of fra-0 is down)"]
    assert "Frankfurt" not in site.problems().problems[0].summary


def large_site(servers):
    yield from (document for document in documents(1, 1) if document.name[:3].lower() in ("web", "vir", "sin"))
    for number, server in enumerate(servers):
        yield given.address(server, f"127.1.{number // 250}.{number % 250}", monitors=["web"], server=server)
    for number in range(50):
        yield given.pool(f"p{number}", servers[number::50], site="Frankfurt")
        pools = [f"p{number}", "Virginia IPv4", "Singapore IPv4"]
        yield given.domain(f"w{number}.example.com", pools, policy="proximity")


@pytest.mark.slow
@pytest.mark.long_form
def test_a_lost_site_with_1000_servers_is_one_incident_with_short_messages() -> None:
    servers = [f"fra-{number}" for number in range(1000)]
    site = EditedSite(list(large_site(servers)), table=embedded())
    Random(1).shuffle(servers)
    for wave in range(4):
        stop(site, *servers[wave::4], seconds=10)
    site.run(30)
    (problem,) = site.problems().problems
    with patch.object(news, "described", wraps=news.described) as describe:
        for wave in range(4):
            site.dead -= {site.config.addresses[server].endpoint for server in servers[wave::4]}
            site.run(5)
        site.run(40)
    assert describe.call_count == 1, "only the last recovery changes the summary"

    (incident,) = site.incidents()
    assert (incident.cause, incident.cause_count, problem.address_count) == ("failure of Frankfurt", 1000, 1000)
    assert str(report_of(incident)).count("Cause:") == 5
    assert titles(site)[0].startswith("250 servers in Frankfurt are down")
    assert titles(site)[-2:] == ["Frankfurt is down: its users get Virginia and Singapore", "Frankfurt is up again"]
    for message in site.messages:
        assert len(message.title) <= 100
        assert len(message.body.splitlines()) < 15
    assert {alert["key"] for message in site.messages for alert in message.alerts} >= set(servers)


@pytest.mark.parametrize("is_lost", [True, False])
def test_a_lost_site_is_up_again_with_its_last_server(is_lost) -> None:
    site = EditedSite(list(documents(2, 1)), table=embedded())
    stop(site, "fra-0", *(["fra-1"] if is_lost else []))
    site.dead.remove(site.config.addresses["fra-0 IPv4"].endpoint)
    site.run(90)
    assert titles(site)[-1].startswith("fra-0 is up again")
    stop(site, "fra-1")
    site.dead = set()
    site.run(60)
    assert titles(site)[-1].startswith("Frankfurt is up again" if is_lost else "fra-1 is up again")
