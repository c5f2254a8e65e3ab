"""An outage for all users, whose beginning and end the locations notice one after the other."""

import pytest

from tests.impact.history.site import CARRIERS, NAME, ORDERS, Site, everywhere, outage
from trunkline.client.incident_report import report_of
from trunkline.impact.history.exposure import Audience
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.summary import described
from trunkline.impact.typed_names import Naming
from trunkline.reasons.reason import text
from trunkline.results.incidents import Bounds


def lines_of_report(incident):
    sentences = str(report_of(incident)).split("\n")
    return [line.removeprefix("Without service, ") for line in sentences if line.startswith("Without service")]


@pytest.mark.parametrize("order", ORDERS[::2], ids=" ".join)
def test_the_bounds_for_all_users_contain_those_of_each_line(order) -> None:
    site = Site(order=order)
    outage(site, everywhere(*CARRIERS))
    (incident,) = site.incidents()
    everyone, *lines = incident.timelines
    assert [line.line for line in lines] == [*CARRIERS, "default"]
    assert all(line.seconds.high <= everyone.seconds.high for line in lines)
    assert [line.partition(":")[0] for line in lines_of_report(incident)] == ["all users"]


def test_a_region_that_gets_a_server_a_moment_later_has_no_line_in_the_report() -> None:
    everyone = Interruption(Audience("down", "any"), frozenset({NAME}), 5, Bounds(96, 100)).end(158, 160)
    region = Interruption(Audience("down", "oversea"), frozenset({NAME}), 5, Bounds(160.3, 160.3)).end(159, 161)
    failure = Failure("id", ("address", "a"), text("refused"), everyone.began, 101, (everyone, region))
    incident = described(Incident([failure]), (), 200, Naming())
    assert lines_of_report(incident) == ["all users: up to 72 s"]
    assert int(incident.timelines[0].seconds.low) == 57


def test_a_line_that_was_down_for_longer_is_reported() -> None:
    site = Site()
    site.stop_servers(*CARRIERS)
    site.run(60)
    outage(site, {(server, "unicom") for server in CARRIERS}, seconds=30)
    (incident,) = site.incidents()
    everyone, *lines = incident.timelines
    assert everyone.seconds.high < 90 < max(line.seconds.high for line in lines)
    assert [line.partition(":")[0] for line in lines_of_report(incident)] == ["all users", "users on unicom"]
    assert incident.summary == f"{NAME} was down for up to 81 s, for all users, and for up to 112 s for some"
