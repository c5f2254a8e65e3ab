"""A server in planned maintenance is the last resort of its names."""

import pytest

from tests.steering.checked_site import BY_LINE, KEY, Site
from tests.support import given
from trunkline.documents.pool import Drain


def in_maintenance(name, **fields):
    return given.override(name, "drain", **{"last_resort": True, **fields})


@pytest.mark.parametrize(
    ("orders", "results", "answers"),
    [
        ([in_maintenance("1")], "200 200 200", "2 2 3"),
        ([in_maintenance("1")], "200 off 200", "3 3 3"),
        ([in_maintenance("1")], "200 off off", "1 1 1"),
        ([in_maintenance("1")], "200 502 off", "1 1 1"),
        ([in_maintenance("1")], "off 502 off", "2 2 2"),
        ([in_maintenance("1"), in_maintenance("2"), in_maintenance("3")], "off 200 200", "2 2 3"),
        ([in_maintenance("1"), given.override("2", "drain")], "200 200 off", "1 1 1"),
        # Somebody has confirmed the harm, or has taken the server out for another reason too.
        ([in_maintenance("1", last_resort=False)], "200 502 off", "2 2 2"),
        ([in_maintenance("1"), in_maintenance("3", last_resort=False)], "200 502 200", "2 2 2"),
        ([given.override("1", "drain")], "200 502 off", "2 2 2"),
        ([in_maintenance("1", others=[Drain(tag="ci", reason="release")])], "200 502 off", "2 2 2"),
    ],
)
def test_users_get_it_only_while_it_passes_and_no_other_server_works(orders, results, answers):
    assert Site(*orders).check(results) == answers


def test_only_the_carrier_that_has_lost_the_other_servers_gets_it():
    site = Site(in_maintenance("1"), BY_LINE)
    assert site.check("200 200 200", unicom="200 off off") == "2 2 1"
    assert (site.choice("unicom").rule, site.choice("unicom").lacks_server) == ("in_maintenance", True)


def test_a_list_that_has_moved_for_good_does_not_return_to_it():
    domain = given.domain(pools=["mobile", "telecom"], policy="sequence", sequence_mode="non_preemptive")
    site = Site(in_maintenance("1"), domain, given.active_member(domain, "telecom"))
    assert domain.key == KEY
    assert site.check("200 off off") == "2 2 2"
