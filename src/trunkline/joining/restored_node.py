"""Which node of a backup a new machine becomes. All nodes have the same configuration, so it can be any of them."""

from collections.abc import Mapping
from contextlib import suppress
from dataclasses import dataclass
from ipaddress import ip_address
from pathlib import Path
from typing import Any

from trunkline.control.tokens import LOCAL, local_name
from trunkline.documents.node_documents import Authority, ClusterNode, Promotion
from trunkline.documents.role import MemberRole
from trunkline.documents.token import Token
from trunkline.documents.values.ip_text import is_internal, join_host_port
from trunkline.errors import Conflict, NotFound, StoreUnreadable
from trunkline.joining.nodes import port_of
from trunkline.node.backups.backup import origin_of
from trunkline.reasons.reason import Reason
from trunkline.runtime.addresses import machine_addresses, main_address
from trunkline.runtime.member_file import SavedMember, read_member
from trunkline.runtime.trusted_authority import TrustedAuthority
from trunkline.serve.own_hosts import host_in
from trunkline.store.contract import Body, Contents
from trunkline.store.sqlite.backup_extras import Origin


@dataclass(frozen=True, slots=True)
class BackupNodes:
    """What a backup says about its installation.

    `maker`    the name of the node that the backup was made on; empty if unknown
    `options`  the saved start options of that node
    `urls`     the URL of each node, by name; empty for a single node
    `primary`  the name of the primary; empty for a single node
    """

    maker: str
    options: Mapping[str, Any]
    urls: Mapping[str, str]
    primary: str
    token_hashes: frozenset[str] = frozenset()
    authority: str = ""


def read_nodes(contents: Contents, origin: Origin) -> BackupNodes:
    """The nodes in the objects of a backup."""

    def bodies(kind: str) -> dict[str, Body]:
        return {stored.key: stored.body for stored in contents.documents if stored.kind == kind}

    entries = [ClusterNode.model_validate(body) for body in bodies(ClusterNode.kind).values()]
    urls = {entry.name: entry.url for entry in sorted(entries, key=lambda entry: entry.joined)}
    first_primary = next(iter(urls), "")
    primary = next((str(body["node"]) for body in bodies(Promotion.kind).values()), first_primary)
    token_names = {str(body["hash"]): name for name, body in bodies(Token.kind).items()}
    holders = {LOCAL: first_primary} | {local_name(name): name for name in urls}
    maker = origin.name or holders.get(token_names.get(origin.token_hash, ""), "")
    authority = next((str(body["certificate"]) for body in bodies(Authority.kind).values()), "")
    return BackupNodes(maker, origin.options, urls, primary, frozenset(token_names), authority.strip())


def member_for(state: Path, nodes: BackupNodes, wanted_name: str | None) -> SavedMember | None:
    """The name and options to save in a state folder; None if its node keeps its own, or needs none.

    Raises Conflict for the folder of an agent. Raises Conflict or NotFound if the node cannot get `wanted_name`.
    """
    saved = None
    with suppress(StoreUnreadable):  # a damaged file is replaced like a missing one
        saved = read_member(state)
    if saved and saved.role is MemberRole.AGENT:
        raise Conflict(Reason("folder_of_agent", folder=str(state), name=saved.name))
    saved_name = saved.name if saved else ""
    if (saved and saved.invitation) or _is_of_installation(state, nodes):
        if wanted_name and wanted_name != saved_name:
            raise Conflict(Reason("restore_keeps_name", folder=str(state)))
        return None
    if wanted_name and nodes.urls and wanted_name not in nodes.urls:
        raise NotFound(Reason("node_not_in_backup", name=wanted_name, nodes=tuple(sorted(nodes.urls))))
    name = wanted_name or _default_name(nodes, saved_name)
    options = {**_options_of(name, nodes), **(saved.options if saved else {})}
    return SavedMember(MemberRole.NODE, name, invitation="", options=options) if name or options else None


def _is_of_installation(state: Path, nodes: BackupNodes) -> bool:
    """Whether a node of the backup's installation has run with this folder."""
    has_authority = bool(nodes.authority) and TrustedAuthority(state).certificate == nodes.authority
    return has_authority or origin_of(state).token_hash in nodes.token_hashes


def _default_name(nodes: BackupNodes, saved_name: str) -> str:
    """A name that the operator has given before, or else that of the node whose address this machine has."""
    if not nodes.urls:
        return saved_name or nodes.maker
    if saved_name in nodes.urls:
        return saved_name
    names = [name for name in (nodes.maker, nodes.primary, *nodes.urls) if name in nodes.urls]
    return next((name for name in names if _is_own_address(host_in(nodes.urls[name]))), names[0])


def _options_of(name: str, nodes: BackupNodes) -> dict[str, str]:
    """The options with which other nodes and agents find the node where they last did, as far as that is possible."""
    former = nodes.options if name == nodes.maker or not nodes.urls else {}
    url = nodes.urls.get(name) or former.get("advertise", "")
    options = {}
    if url.lower().startswith("https://"):
        host = host_in(url)
        options["https"] = join_host_port(host, port_of(url)) if _is_loopback(host) else f"*:{port_of(url)}"
        if _may_lead_to_this_machine(host):
            options["advertise"] = url
    if "https" in former:
        host, _, port = former["https"].rpartition(":")
        options["https"] = former["https"] if _is_own_address(host.strip("[]")) else f"*:{port}"
    return options


def _may_lead_to_this_machine(host: str) -> bool:
    """True for a host name, for an address of this machine, and for a public address if this machine is behind NAT."""
    try:
        is_public = not is_internal(host)
    except ValueError:
        return True
    own_address = main_address()
    return _is_own_address(host) or (is_public and own_address is not None and is_internal(str(own_address)))


def _is_own_address(host: str) -> bool:
    return _is_loopback(host) or host in map(str, machine_addresses())


def _is_loopback(host: str) -> bool:
    try:
        return ip_address(host).is_loopback
    except ValueError:
        return False
