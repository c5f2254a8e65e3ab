"""Tests the connections between a machine that joins and all nodes, before its invitation is used up."""

from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import dataclass, replace

from trunkline.documents.values.ip_text import join_host_port
from trunkline.errors import AddressInUse, TrunklineError, Unreachable
from trunkline.joining.nodes import InvitingNode, greeting_at, hash_of, port_of
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.joining import Welcome
from trunkline.serve.options import read_listen


@dataclass(frozen=True, slots=True)
class Connections:
    """The result of the test. `own_url` is where the nodes reach a new node, and empty if that was not tested.
    `warnings` are about the nodes that are not needed to join."""

    own_url: str
    warnings: Sequence[Reason]


def check_as_agent(node: InvitingNode, welcome: Welcome) -> Connections:
    """Nodes never connect to an agent, so only one direction is tested."""
    return Connections("", _check_others(node, welcome, own_url="", port=0))


def check_as_node(node: InvitingNode, welcome: Welcome, https: str, advertise: str, *, is_running: bool) -> Connections:
    """Tests both directions, with the primary first. Raises Unreachable if that test fails, and AddressInUse.

    Without `advertise`, two addresses are tried: the one that the primary sees, which NAT may have changed, and this
    machine's own. If the new node `is_running` already and has the port, only the way to the nodes is tested.
    """
    address = read_listen(https)
    _, port = address
    with ExitStack() as stack:
        try:
            stack.enter_context(greeting_at(address, hash_of(node.token)))
        except AddressInUse:
            if not is_running:
                raise
            return check_as_agent(node, welcome)
        own_urls = (advertise,) if advertise else _own_urls(address, node, welcome)
        own_url = node.check(own_urls).reached
        if not own_url:
            raise Unreachable(Reason("joining_node_unreachable", node=welcome.node, urls=own_urls, port=str(port)))
        return Connections(own_url, _check_others(node, welcome, own_url, port))


def _own_urls(address: tuple[str, int], node: InvitingNode, welcome: Welcome) -> tuple[str, ...]:
    host, port = address
    own_host = node.own_address() if host in ("0.0.0.0", "::") else host
    hosts = dict.fromkeys(filter(None, (welcome.address, own_host)))
    return tuple(f"https://{join_host_port(host, port)}" for host in hosts)


def _check_others(node: InvitingNode, welcome: Welcome, own_url: str, port: int) -> list[Reason]:
    """Why connections to the other nodes fail, and from them to `own_url`."""
    warnings = []
    for name, url in welcome.others.items():
        try:
            reached = replace(node, url=url).check([own_url] if own_url else []).reached
        except Unreachable as error:
            warnings.append(Reason("other_node_unreachable", name=name, cause=reason_of(error), port=str(port_of(url))))
        except TrunklineError as error:
            warnings.append(Reason("other_node_untested", name=name, cause=reason_of(error)))
        else:
            if reached != own_url:
                warnings.append(Reason("not_reached_by_node", name=name, url=own_url, port=str(port)))
    return warnings
