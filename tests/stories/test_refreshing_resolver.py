"""PowerDNS Recursor refreshes a busy answer early, by asking for the scope that it was given."""

import dns.edns
import dns.exception
import dns.message
import dns.query
import pytest

from tests.support import given
from tests.support.processes import CLIENTS, addresses_of, running_node
from tests.support.recursor_process import RECURSOR, running_recursor
from tests.support.waiting import eventually
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings

pytestmark = pytest.mark.skipif(not RECURSOR, reason="needs PowerDNS Recursor")

SERVERS = {"mobile": "192.0.2.1", "telecom": "192.0.2.2"}
PLACES = ("mobile", "telecom", "unicom")
NAMES = ("near.example.com", "sequence.example.com")
TTL = 5
REFRESH_EARLY = {"disable-packetcache": "yes", "refresh-on-ttl-perc": "90"}


def documents():
    members = [{"address": line, "lines": [line, "default"]} for line in SERVERS]
    return [
        Settings(by_line=True),
        given.zone(),
        *(Location(name=line, lines=(line,)) for line in PLACES),
        given.monitor(port=80, interval=600, places=PLACES),
        *(given.address(line, endpoint, monitors=["web"]) for line, endpoint in SERVERS.items()),
        given.pool("near", members, policy="source_nearest"),
        given.pool("sequence", SERVERS, policy="sequence"),
        *(given.domain(name, [name.partition(".")[0]], ttl=TTL) for name in NAMES),
    ]


def report(client, place, down=()):
    fields = {"monitor": "web", "port": 80, "ago": 0, "lasts": 1800}
    reports = [
        {"address": name, "endpoint": endpoint, "state": "alert" if name in down else "ok", **fields}
        for name, endpoint in SERVERS.items()
    ]
    client.request("POST", "/v1/reports", json={"place": place, "reports": reports})


def resolved(port, name, line):
    query = dns.message.make_query(name, "A", options=[dns.edns.ECSOption(CLIENTS[line], 24)])
    try:
        return addresses_of(dns.query.udp(query, "127.0.0.1", timeout=1, port=port))
    except dns.exception.Timeout:
        return set()


def test_the_users_of_a_carrier_leave_the_server_that_it_has_lost_and_come_back(tmp_path):
    with running_node(tmp_path / "state") as node, running_recursor(tmp_path, node.dns, REFRESH_EARLY) as port:
        eventually(node.is_ready)
        with node.client() as client:
            client.apply(documents())
            report(client, "telecom")
            report(client, "unicom")
            for down, server in (((), "mobile"), (["mobile"], "telecom"), ((), "mobile")):
                report(client, "mobile", down)
                wanted = [{SERVERS[server]}] * len(NAMES)
                eventually(lambda: [resolved(port, name, "mobile") for name in NAMES], wanted.__eq__)
