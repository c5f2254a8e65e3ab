"""A CDN whose IP addresses change every 5 seconds. The server of each carrier has those for that carrier."""

import socket
import time
from functools import cache
from ipaddress import ip_address, ip_network
from threading import Thread

import dns.edns
import dns.message
import dns.rcode
import dns.rdatatype
import dns.rrset
from network import SERVERS

from tests.outages.ipv6 import ipv4_of
from trunkline.lines.embedded import read_embedded

CDN_HOST = "shop.cdn.example.net"
ORIGIN = "203.0.113.9"
EDGE_NETWORKS = dict(zip(SERVERS, ip_network("198.51.100.0/24").subnets(2), strict=False))
LIFETIME = 5
IPS_PER_ANSWER = 2
DEFAULT_CARRIER = "telecom"
"""Its server is also for the clients on no carrier."""

_line_table = cache(read_embedded)


def server_at(address):
    """The name of the server that has this IP address: that of a carrier, or "origin"."""
    address = ipv4_of(address)
    if address == ORIGIN:
        return "origin"
    for carrier, network in EDGE_NETWORKS.items():
        if address == SERVERS[carrier] or ip_address(address) in network:
            return carrier
    return address


def start_resolver(host):
    """Lets a machine resolve the CDN's host at the address in its resolv.conf."""
    listener = host.run(lambda: socket.socket(type=socket.SOCK_DGRAM))
    listener.bind(("127.0.0.1", 53))
    _line_table()

    def serve():
        while True:
            wire, sender = listener.recvfrom(1500)
            listener.sendto(_response(dns.message.from_wire(wire), host.address).to_wire(), sender)

    Thread(target=serve, daemon=True).start()


def _response(query, source):
    response = dns.message.make_response(query, recursion_available=True)
    client = source
    for subnet in query.get_options(dns.edns.OptionType.ECS):
        client = subnet.address
        response.use_edns(options=[dns.edns.ECSOption(subnet.address, subnet.srclen, subnet.srclen)])
    (question,) = query.question
    if question.name.to_text(omit_final_dot=True).lower() != CDN_HOST:
        response.set_rcode(dns.rcode.NXDOMAIN)
    elif question.rdtype == dns.rdatatype.A:
        response.answer.append(dns.rrset.from_text_list(question.name, LIFETIME, "IN", "A", _ips_for(client)))
    return response


def _ips_for(client):
    lines = _line_table().find(client).lines
    carrier = next((carrier for carrier in EDGE_NETWORKS if carrier in lines), DEFAULT_CARRIER)
    edges = list(EDGE_NETWORKS[carrier].hosts())
    first = int(time.monotonic() / LIFETIME) * IPS_PER_ANSWER
    return [str(edges[number % len(edges)]) for number in range(first, first + IPS_PER_ANSWER)]
