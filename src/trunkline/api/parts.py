"""The parts of a running process that the routes use."""

import asyncio
from dataclasses import dataclass

from trunkline.control.delegation.watch import DelegationWatch
from trunkline.control.dns_client import DnsClient
from trunkline.control.sign_in.watch import ProviderWatch
from trunkline.control.transfers.announce import Announcements
from trunkline.node.node import Node
from trunkline.replication.members import Members


@dataclass(frozen=True, slots=True)
class Parts:
    """`serve.assembly` makes these parts and runs them. The API only calls them."""

    node: Node
    members: Members
    dns_client: DnsClient
    announcements: Announcements
    delegations: DelegationWatch
    provider_watch: ProviderWatch
    stopping: asyncio.Event
    """Set it to end the requests that wait for a change."""
