"""A number that clients of all nodes increase at the same time, and that all nodes answer by DNS.

Each client reads it at its node, and writes the next one on the condition that nobody else did meanwhile.
"""

import threading
from collections.abc import Mapping, Sequence
from ipaddress import IPv4Address
from typing import Any

import dns.exception
import dns.message
import dns.query

from tests.faults.testbed.http_api import HttpApi
from tests.faults.testbed.node import Node

NAME = "count.example.com"
PATH = "/v1/addresses/count"
ZERO = int(IPv4Address("127.200.0.0"))
"""The number is the endpoint of an address, counted from this one."""

PAUSE = 0.5
"""Seconds between two increases by one client."""

TIMEOUT = 15.0
DNS_TIMEOUT = 0.5


def documents() -> Mapping[str, Sequence[Mapping[str, Any]]]:
    """The number, and the name that is answered with it."""
    return {
        "addresses": [_address(0)],
        "pools": [{"name": "count", "addresses": ["count"]}],
        "access_domains": [{"name": NAME, "type": "A", "ttl": 1, "enabled": True, "pools": ["count"]}],
    }


def read_by_dns(node: Node) -> int | None:
    """The number that a node answers with; None if it does not answer."""
    try:
        response = dns.query.udp(dns.message.make_query(NAME, "A"), node.host, DNS_TIMEOUT, node.dns)
    except OSError, dns.exception.DNSException:
        return None
    found = [data.to_text() for rows in response.answer for data in rows]
    return int(IPv4Address(found[0])) - ZERO if found else None


class Counter:
    """What all clients did: the numbers that were acknowledged, in the order of their acknowledgement, and how many
    more may have been written."""

    def __init__(self) -> None:
        self.acknowledged: list[int] = []
        self.unknown = 0
        self._over = threading.Event()

    def start(self, api: HttpApi, writing: threading.Lock) -> None:
        """One more client, that writes only while it has that lock."""
        threading.Thread(target=self._run, args=(api, writing), daemon=True).start()

    def stop(self) -> None:
        """No client begins another write."""
        self._over.set()

    def faults(self, present: int) -> list[str]:
        """What is wrong if that is the number in the end."""
        found = []
        if twice := len(self.acknowledged) - len({*self.acknowledged}):
            found.append(f"{twice} times two clients got a confirmation for the same number of the counter")
        most = len(self.acknowledged) + self.unknown
        if not len(self.acknowledged) <= present <= most:
            found.append(
                f"the counter is {present} after {len(self.acknowledged)} acknowledged increases, {most} at most"
            )
        return found

    def _run(self, api: HttpApi, writing: threading.Lock) -> None:
        while not self._over.wait(PAUSE):
            with writing:
                self._increase(api)

    def _increase(self, api: HttpApi) -> None:
        read = api.request("GET", PATH, within=TIMEOUT)
        if read.status != 200:
            return
        number = int(IPv4Address(read.body["endpoint"])) - ZERO + 1
        reply = api.request("PUT", PATH, _address(number), within=TIMEOUT, if_match=read.etag)
        if 200 <= reply.status < 300:
            self.acknowledged.append(number)
        elif reply.status != 412:
            self.unknown += 1


def _address(number: int) -> Mapping[str, str]:
    return {"name": "count", "endpoint": str(IPv4Address(ZERO + number))}
