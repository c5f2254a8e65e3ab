"""Messages and problems say each fact once, with the reason first, and claim no more than is known."""

from tests.alerts.edited_site import INTERVAL, LOCATIONS, EditedSite
from tests.support import given
from trunkline.lines.embedded import embedded
from trunkline.reasons.flapping import Flaps
from trunkline.reasons.reason import Reason

SERVERS = {"Frankfurt": ("fra-1", "fra-2"), "Virginia": ("vir-1",), "Singapore": ("sin-1",)}
ALL = [server for servers in SERVERS.values() for server in servers]
FOREIGN = "since revision 3 the check asks for www.exmaple.com, which is not a name of these servers"


def documents(host="www.example.com"):
    yield given.monitor(protocol="http", host=host, port=80, interval=INTERVAL, timeout=2, places=LOCATIONS)
    for number, server in enumerate(ALL, 1):
        yield given.address(server, f"192.0.2.{number}", monitors=["web"], server=server)
    for city, servers in SERVERS.items():
        yield given.pool(city, servers, site=city)
    for name in ("api.example.com", "www.example.com"):
        yield given.domain(name, list(SERVERS), policy="proximity", public_names=[name])


def three_sites():
    site = EditedSite(list(documents()), table=embedded())
    site.failure = Reason("http_status", status=502, threshold=500)
    return site


def fail_only(site, *servers, seconds=30):
    site.dead = {site.config.addresses[server].endpoint for server in servers}
    site.run(seconds)


def site_with_typo():
    site = three_sites()
    site.apply(list(documents("www.exmaple.com")))
    fail_only(site, *ALL)
    return site


def test_the_alert_of_a_mistyped_check_has_the_headline_of_the_list_and_begins_with_the_reason() -> None:
    site = site_with_typo()
    (message,) = site.messages
    assert message.title == f"trunkline: {site.problems().headline} (HTTP 502)"
    assert "and 1 more name: the check fails on all servers, but users may be unaffected" in message.title
    assert message.body.startswith(FOREIGN)
    assert site.problems().problems[0].summary.startswith(FOREIGN)


def test_names_are_not_called_back_after_a_mistyped_check() -> None:
    site = site_with_typo()
    site.apply(list(documents()))
    assert "asks for www.example.com" not in str(site.problems())
    fail_only(site, seconds=60)
    _, end = site.messages
    assert end.title == "trunkline: www.example.com and 1 more name: the checks pass again"
    assert "had none" not in end.body


def test_recoveries_that_share_the_message_of_a_failure_get_one_line_each() -> None:
    site = site_with_typo()
    site.apply(list(documents()))
    fail_only(site, seconds=15)
    fail_only(site, "fra-2", seconds=20)
    _, message = site.messages
    assert message.title == "trunkline: fra-2 is down (HTTP 502): its users get fra-1; 3 earlier alerts have ended"
    assert message.body.startswith("Cause: ")
    assert "fra-2 is down" not in message.body
    assert "It is available" not in message.body


def test_a_title_does_not_mix_a_site_of_one_server_with_a_server() -> None:
    site = three_sites()
    fail_only(site, "fra-1", "vir-1")
    assert site.problems().problems[0].fault.startswith("fra-1 and vir-1 are down: their users get fra-2")


def test_the_recovery_of_several_servers_is_said_once() -> None:
    site = three_sites()
    fail_only(site, "sin-1", "vir-1")
    fail_only(site, seconds=60)
    _, end = site.messages
    assert end.title.endswith("are up again")
    assert "up again" not in end.body


def test_a_flapping_server_that_is_a_whole_site_is_listed_with_its_reason_first() -> None:
    site = three_sites()
    fail_only(site, "vir-1")
    (problem,) = site.problems({"vir-1": Flaps(5, site.now - 290, site.now)}).problems
    assert problem.summary.startswith("vir-1 down (HTTP")
    assert problem.summary.endswith("; vir-1 is flapping, 5 changes in 5 min")
