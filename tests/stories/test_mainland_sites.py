"""By DNS queries: users abroad get a site in mainland China only by a line, or while no other site works."""

from ipaddress import ip_address

import dns.edns
import dns.message
import dns.query

from tests.support.given import addresses, domain, pool, zone
from tests.support.processes import addresses_of, running_node
from tests.support.waiting import TIMEOUT, eventually
from trunkline.documents.pool import Override
from trunkline.line_tables.tables import LineTables
from trunkline.lines.networks import to_address

NAME = "www.example.com"
SITES = ("Beijing", "Guangzhou", "Hong Kong", "Sao Paulo")
MAINLAND = {"192.0.2.1", "192.0.2.2"}


def clients_abroad(table):
    """An IP address for each class of clients outside the mainland, by their lines."""
    clients = {}
    for ranges in table.client_classes.halves:
        positions = {number: position for position, number in enumerate(ranges.classes)}
        for number, position in positions.items():
            if "oversea" in table.classes[number]:
                clients.setdefault(table.classes[number], str(to_address(ranges.bits, ranges.first(position))))
    return clients


def answer_for(node, client):
    subnet = dns.edns.ECSOption(client, ip_address(client).max_prefixlen)
    query = dns.message.make_query(NAME, "A", use_edns=0, options=[subnet])
    (address,) = addresses_of(dns.query.udp(query, node.host, TIMEOUT, node.dns))
    return address


def test_no_country_gets_a_mainland_site_while_another_works_unless_a_line_says_so(tmp_path):
    pools = [pool(site, [site], site=site) for site in SITES]
    steered = domain(NAME, [{"pool": "Beijing", "lines": ["Mongolia"]}, *SITES[1:]], policy="proximity")
    with running_node(tmp_path / "state") as node:
        eventually(node.is_ready)
        clients = clients_abroad(LineTables(node.state / "lines").current.table)
        assert len(clients) > 200
        assert ("oversea", "default") in clients

        def sent_to_mainland_after(*documents):
            with node.client() as api:
                api.apply(documents)
            return {lines for lines, client in clients.items() if answer_for(node, client) in MAINLAND}

        mongolia = {lines for lines in clients if "os_asia_mn" in lines}
        assert sent_to_mainland_after(zone(), *addresses(*SITES), *pools, steered) == mongolia
        assert sent_to_mainland_after(Override(name="Hong Kong", state="down", reason="test")) == mongolia
        assert sent_to_mainland_after(Override(name="Sao Paulo", state="down", reason="test")) == set(clients)
