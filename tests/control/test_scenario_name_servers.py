"""A scenario makes the nodes the name servers of a new zone, and says when it does not use given ones."""

import pytest

from tests.support import given
from trunkline.control.operations.scenario import with_name_servers
from trunkline.results.nodes import DnsListener, Member, NodeRole
from trunkline.scenarios.presets import read_scenario

ZONE = "gtm.example.com"


def node(name, listener, url=""):
    return Member(name, NodeRole.REPLICA, "1", 1, 1, 0, True, url=url, dns=(DnsListener(listener, 53),))


NS1 = node("ns1", "192.0.2.1")
BEHIND_NAT = node("west", "0.0.0.0", "https://198.51.100.1:8443")


def completed(nodes, *documents, **parameters):
    scenario = read_scenario("custom", {"name": f"www.{ZONE}", **parameters})
    scenario, notes = with_name_servers(scenario, parameters, given.config(*documents), nodes)
    return {name.removesuffix(f".{ZONE}"): address for name, address in scenario.glue}, "".join(notes)


@pytest.mark.parametrize(
    ("nodes", "parameters", "glue"),
    [
        ([NS1, BEHIND_NAT], {}, {"ns1": "192.0.2.1", "west": "198.51.100.1"}),
        ([NS1, node("上海", "2001:db8::2")], {}, {"ns1": "192.0.2.1", "ns2": "2001:db8::2"}),
        ([node("here", "192.0.2.1")], {}, {"ns1": "192.0.2.1"}),
        ([node("here", "127.0.0.1")], {}, {}),
        ([NS1, BEHIND_NAT], {"nameserver_addresses": ["203.0.113.1"]}, {"ns1": "203.0.113.1"}),
        ([NS1, BEHIND_NAT], {"nameservers": ["ns1.example.com"]}, {}),
    ],
)
def test_the_nodes_are_the_default(nodes, parameters, glue):
    assert completed(nodes, zone=ZONE, **parameters) == (glue, "")


def test_name_servers_without_ipv4_are_named():
    _, note = completed([node("here", "2001:db8::1")], zone=ZONE)
    assert f"no name server of {ZONE} has an IPv4 address" in note


def test_no_node_is_left_out_in_silence():
    glue, note = completed([NS1, node("ns2", "10.0.0.2", "https://10.0.0.2:8443")], zone=ZONE)
    assert (glue, "no public address of ns2" in note) == ({}, True)


@pytest.mark.parametrize(
    ("parameters", "is_noted"),
    [
        ({"zone": ZONE}, False),
        ({"zone": ZONE, "nameserver_addresses": ["192.0.2.1"]}, False),
        ({"zone": ZONE, "nameserver_addresses": ["192.0.2.9"]}, True),
        ({"nameservers": ["ns1.example.com"]}, True),
    ],
)
def test_name_servers_that_an_existing_zone_lacks_are_named(parameters, is_noted):
    zone = given.zone(ZONE, records=(given.records("@", "NS", "ns1"), given.records("ns1", "A", "192.0.2.1")))
    _, note = completed([NS1], zone, **parameters)
    assert ("are not used" in note) == is_noted
