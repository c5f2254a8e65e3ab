"""The parts that query other name servers, for tests without a whole process."""

from typing import Any

from tests.support import given
from trunkline.control.dns_client import DnsClient, Lookup, Overrides
from trunkline.control.transfers.announce import Announcements
from trunkline.node.network import Network
from trunkline.node.node import Node
from trunkline.runtime.destinations import DEFAULT


def lookup_at(port: int, *, parent: str | None = "127.0.0.1") -> Lookup:
    """A lookup for which the server at this port of 127.0.0.1 is the resolver, and by default also the parent."""
    return DnsClient(Network(DEFAULT)).for_zone(given.zone(), Overrides("127.0.0.1", parent, port))


def announcements_of(node: Node, **options: Any) -> Announcements:
    return Announcements(lambda: node.published, node.change_feed, DnsClient(node.network), **options)
