"""Names whose servers differ between IPv4 and IPv6, through scenarios and files."""

import socket

import dns.message
import dns.query
import pytest

from tests.support import given
from tests.support.ports import free_port
from tests.support.processes import running_node
from tests.support.waiting import TIMEOUT, eventually

NAME = "shop.example.com"
PRIMARY = "127.4.1.1"
STANDBY = "127.4.1.2"


@pytest.fixture
def node(tmp_path):
    with running_node(tmp_path / "state") as node:
        eventually(node.is_fresh)
        yield node


def answers(node):
    queries = (dns.message.make_query(NAME, type_) for type_ in ("A", "AAAA"))
    responses = (dns.query.udp(query, node.host, TIMEOUT, node.dns) for query in queries)
    return [{rdata.address for rrset in response.answer for rdata in rrset} for response in responses]


def listener(address, port):
    return socket.create_server((address, port), family=socket.AF_INET6 if ":" in address else socket.AF_INET)


def test_a_standby_that_alone_has_ipv6_gets_those_users_only_after_a_failover(node):
    port = free_port()
    servers = [listener(address, port) for address in (PRIMARY, STANDBY, "::1")]
    try:
        node.client().apply([given.zone()])
        options = ["--primary", PRIMARY, "--standby", f"{STANDBY},::1", "--protocol", "tcp", "--port", str(port)]
        done = node.run("scenario", "active-standby", NAME, *options, "--within", "10s", "--enable", "--refuse-harm")
        assert done.returncode == 0, done.stderr
        assert answers(node) == [{PRIMARY}, set()]
        assert "no problems" in node.run("status").stdout
        assert "server has no IPv6" in node.run("explain", NAME, "--from", "8.8.8.8", "--type", "AAAA").stdout

        servers[0].close()
        eventually(lambda: answers(node), [{STANDBY}, {"::1"}].__eq__)
        servers[0] = listener(PRIMARY, port)
        eventually(lambda: answers(node), [{PRIMARY}, set()].__eq__)
        assert not node.log_lines("internal error")
    finally:
        for server in servers:
            server.close()


WEIGHTS = """
zones: [{name: example.com, records: [{name: "@", type: NS, data: ns1.example.net.}]}]
addresses:
  - {name: large, endpoint: 192.0.2.1, server: large-1}
  - {name: small, endpoint: 192.0.2.2, server: small-1}
  - {name: small v6, endpoint: "2001:db8::2", server: small-1}
pools:
  - {name: Four, policy: weight, addresses: [{address: large, weight: 95}, {address: small, weight: 5}]}
  - {name: Six, type: IPv6, addresses: [small v6]}
access_domains:
  - {name: shop.example.com, enabled: true, pools: [Four]}
  - {name: shop.example.com, type: AAAA, enabled: true, pools: [Six]}
"""
STATIC = """
zones:
  - name: example.com
    records: [{name: "@", type: NS, data: ns1.example.net.}, {name: shop, type: AAAA, data: "2001:db8::2"}]
addresses: [{name: web, endpoint: 192.0.2.1}]
pools: [{name: Four, addresses: [web]}]
access_domains: [{name: shop.example.com, enabled: true, pools: [Four]}]
"""


@pytest.mark.parametrize(("text", "harm"), [(WEIGHTS, "only some of its servers"), (STATIC, "never fail over")])
def test_a_file_that_lets_ipv6_bypass_the_steering_needs_one_confirmation(node, tmp_path, text, harm):
    file = tmp_path / "gtm.yaml"
    file.write_text(text)
    refused = node.run("apply", str(file), "--refuse-harm")
    assert refused.returncode != 0
    assert harm in refused.stderr
    assert answers(node) == [set(), set()]

    assert node.run("apply", str(file), "--refuse-harm", "--accept-loss", NAME).returncode == 0
    assert answers(node)[1] == {"2001:db8::2"}
    file.write_text(text.replace("192.0.2.1", "192.0.2.9"))
    assert node.run("apply", str(file), "--refuse-harm").returncode == 0


def test_a_static_record_that_is_added_later_is_harm_too(node, tmp_path):
    file = tmp_path / "gtm.yaml"
    file.write_text(STATIC.replace("name: shop, type", "name: other, type"))
    assert node.run("apply", str(file), "--refuse-harm").returncode == 0
    file.write_text(STATIC)
    assert "(only AAAA)" in node.run("apply", str(file), "--refuse-harm").stderr
    assert answers(node) == [{"192.0.2.1"}, set()]
