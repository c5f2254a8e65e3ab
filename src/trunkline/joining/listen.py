"""The command `trunkline listen`, which gives the node of the service what it needs to invite: HTTPS, and a name."""

from __future__ import annotations

import os
import platform
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from pathlib import Path
from typing import Annotated, Any

import typer

from trunkline.cli.errors import escape, exit_codes
from trunkline.cli.node_address import read_token_file, running_node_url
from trunkline.client import Client
from trunkline.documents.role import MemberRole
from trunkline.errors import Conflict, NotFound, NotReady, PrivilegeError, TrunklineError
from trunkline.joining.command import node_options
from trunkline.joining.folder import MemberFolder
from trunkline.joining.join import POLL_INTERVAL, START_TIMEOUT
from trunkline.joining.service import Service, find_service
from trunkline.reasons.reason import Reason
from trunkline.results.nodes import Member
from trunkline.runtime.member_file import SavedMember
from trunkline.serve import options
from trunkline.serve.listening import bind_http

DEFAULT_HTTPS = "*:8443"
UNNAMED = options.read_place(None, alone=True)


def listen_command(
    place: Annotated[
        str | None,
        typer.Option(
            "--location",
            "--place",
            help="A name for the node and its location, if it has none; default: the host name.",
        ),
    ] = None,
    https: Annotated[
        str | None, typer.Option(help=f"ADDRESS:PORT of its API for members; default: {DEFAULT_HTTPS}.")
    ] = None,
    advertise: Annotated[
        str | None,
        typer.Option(metavar="URL", help="The URL at which members reach it, behind NAT; default: its own address."),
    ] = None,
) -> None:
    """Let the node of the installed service listen with HTTPS, so that it can invite nodes and agents.

    The options are saved in the state folder. The service is started, or reloaded without a lost query.

    For example: trunkline listen --location ns1
    """
    given = node_options({"https": https, "advertise": advertise})
    with exit_codes():
        service = find_service(MemberRole.NODE)
        if service is None:
            raise NotFound(Reason("listen_without_service"))
        if os.geteuid() != 0:
            raise PrivilegeError(f"only root can reload {service.unit}: run the command with sudo")
        folder = MemberFolder(service.state, options.read_identity(service.user or None, None))
        with folder.locked():
            node = listen(service, folder, place, given)
    print(escape(f"{node.name} listens at {node.url}; open that TCP port for the other machines, and invite them:"))
    print("  trunkline invite node NAME\n  trunkline invite agent NAME")


def listen(service: Service, folder: MemberFolder, place: str | None, given: Mapping[str, Any]) -> Member:
    """Saves the options, and returns the node once it runs with them. If it does not, the former ones stay."""
    former = folder.member() or SavedMember(MemberRole.NODE, name="", invitation="")
    if former.role is MemberRole.AGENT:
        raise Conflict(Reason("folder_of_agent", folder=str(folder.path), name=former.name))
    if not folder.has_running_node:
        service.start()
    nodes = _wait_for_nodes(service, lambda _: True)
    name = _choose_name(place, former.name, nodes)
    member = replace(former, name=name, options={"https": DEFAULT_HTTPS, **former.options, **given})
    address = options.read_listen(member.options["https"])
    if not any(node.url.endswith(f":{address[1]}") for node in nodes) and "https" not in former.options:
        _require_free(address)

    folder.save_options(member)
    processes = {"", *(node.process for node in nodes)}  # empty for a node that has not been heard yet
    try:
        if former.options.get("https", member.options["https"]) == member.options["https"]:
            service.reload()
        else:  # a reload would keep the open port
            service.start()
        node, *_ = _wait_for_nodes(service, lambda node: node.process not in processes)
    except NotReady:
        folder.save_options(former)
        raise
    if len(nodes) == 1 and node.name != UNNAMED:
        with _client(service.state) as client, suppress(NotFound):
            client.rename("place", UNNAMED, node.name)
    return node


def _choose_name(place: str | None, saved_name: str, nodes: Sequence[Member]) -> str:
    """The name to save; empty if the node has one from its start options. Raises Conflict for a second name."""
    names = [node.name for node in nodes]
    if names == [UNNAMED]:
        return options.read_place(place or platform.node().partition(".")[0], alone=False)
    if place and place not in names:
        raise Conflict(Reason("node_has_name"))
    return saved_name


def _require_free(address: tuple[str, int]) -> None:
    """Raises AddressInUse."""
    with bind_http(address, "--https"):
        pass


def _wait_for_nodes(service: Service, is_wanted: Callable[[Member], bool]) -> list[Member]:
    """The wanted nodes among those that the service's node lists, as soon as there is one. Raises NotReady."""
    deadline = time.monotonic() + START_TIMEOUT
    while time.monotonic() < deadline:
        with suppress(TrunklineError, typer.BadParameter), _client(service.state) as client:
            if nodes := [node for node in client.nodes() if is_wanted(node)]:
                return nodes
        time.sleep(POLL_INTERVAL)
    raise NotReady(Reason("service_not_listening", unit=service.unit, seconds=START_TIMEOUT))


def _client(state: Path) -> Client:
    """A client of the node that runs with this folder. Raises NotFound if none does."""
    url = running_node_url(state)
    if url is None:
        raise NotFound(Reason("listen_without_service"))
    return Client(url, read_token_file(state / "token"), direct=True)
