"""What the operator of an installation has configured, and the IP addresses of its machines."""

from functools import cache

from tests.simulation.installation import CARRIERS, MAIL_SERVER, PROVINCES
from tests.support import given
from tests.support.line_table import table
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ClusterNode, FoundLines, NodeSchema
from trunkline.documents.settings import Settings
from trunkline.replication.schema import own_schema
from trunkline.scenarios.within import TIMINGS

NAME = "www.example.com"
CDN_HOST = "shop.cdn.example.net"


@cache
def line_table():
    networks = {
        f"10.{network}.{area}.0/24": [f"cn_{carrier}_{province}", f"cn_region_{province}"]
        for network, carrier in enumerate(CARRIERS, 1)
        for area, province in enumerate(PROVINCES, 1)
    }
    return table(networks)


class Addresses:
    """The IP address of each machine. A flattened host has all of 203.0.113.0/24."""

    def __init__(self, installation):
        self.of = {}
        for number, machine in enumerate(installation.machines.values(), 1):
            if machine.carrier:
                network = f"10.{CARRIERS.index(machine.carrier) + 1}.{PROVINCES.index(machine.province) + 1}"
            else:
                network = "198.51.100"
            self.of[machine.name] = f"{network}.{number}"
        self.machines = {ip: name for name, ip in self.of.items()}
        self.machines |= {f"203.0.113.{number}": installation.servers[0] for number in range(256)}
        self._ip_lifetime = installation.ip_lifetime

    def of_flattened_host(self, now):
        generation = int(now // self._ip_lifetime)
        return tuple(f"203.0.113.{(2 * generation + number) % 250 + 1}" for number in range(2))

    def url_of(self, node):
        return f"https://{self.of[node]}:8443"


def documents_of(installation, addresses):
    """What the store of each node has, once all members have joined."""
    alerts = {"flapping_seconds": installation.flapping_seconds}
    settings = {"by_line": installation.by_line, "tie": installation.tie, "alerts": alerts}
    return [
        Settings.model_validate({**settings, "alert_groups": ["on call"]}),
        ContactGroup.model_validate({"name": "on call", "channels": [{"title": "hook", "url": "json://localhost/"}]}),
        given.zone("example.com"),
        *_servers(installation, addresses),
        *_steering(installation),
        *_members(installation, addresses),
    ]


def monitors_of(installation, locations=()):
    """The monitors of the servers that users get."""
    fields = TIMINGS[installation.within].monitor_fields()
    fields |= {"failure_rate": installation.failure_rate, "recovery_count": installation.recovery_count}
    fields["evaluation_count"] = installation.evaluation_count or fields["evaluation_count"]
    fields |= {"avoid_unsteady": installation.avoid_unsteady, "fail_back_delay": installation.fail_back_delay}
    ports = {"web": 80, "tls": 443} if installation.second_monitor else {"web": 80}
    if installation.apart:
        ports["apart"] = 80
    return [given.monitor(name, port=port, places=locations, **fields) for name, port in ports.items()]


def _servers(installation, addresses):
    yield from monitors_of(installation)
    monitors = ["web", "tls"] if installation.second_monitor else ["web"]
    checked = {"monitors": monitors, "judgement": installation.second_monitor or "any_ok"}
    for server in installation.servers:
        if server == installation.standby:
            yield given.address(server, addresses.of[server])
        elif server == installation.apart:
            yield given.address(server, addresses.of[server], monitors=["apart"])
        elif installation.ip_lifetime and server == installation.servers[0]:
            yield given.address(server, CDN_HOST, flatten=True, **checked)
        else:
            yield given.address(server, addresses.of[server], **checked)
    if installation.has_mail_server:
        yield given.monitor("smtp", port=25, interval=300)
        yield given.address(MAIL_SERVER, addresses.of[MAIL_SERVER], monitors=["smtp"])


def _steering(installation):
    """As in the tutorial."""
    pools = [{"pool": carrier, "lines": [carrier]} for carrier in installation.carriers]
    yield from map(given.pool, installation.carriers, ([server] for server in installation.servers), strict=False)
    yield given.pool("all", installation.servers, policy="sequence")
    ttl = TIMINGS[installation.within].ttl
    yield given.domain(NAME, [*pools, {"pool": "all", "lines": ["default"]}], policy="source_nearest", ttl=ttl)


def _members(installation, addresses):
    for location in installation.locations:
        if location.has_written_line:
            yield Location(name=location.name, lines=(location.carrier,))
        elif location in installation.agents:
            yield Location(name=location.name)
        if location.carrier and len(installation.locations) > 1:
            yield FoundLines(name=location.name, lines=line_table().find(addresses.of[location.name]).lines[:-1])
    if len(installation.nodes) > 1:
        schema = own_schema()
        for joined, node in enumerate(installation.nodes):
            yield ClusterNode(name=node.name, url=addresses.url_of(node.name), joined=joined)
            yield NodeSchema(name=node.name, digest=schema.digest, rules={}, features=schema.features)
