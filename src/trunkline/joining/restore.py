"""Restores a backup as one of its nodes, and says which steps remain."""

from collections.abc import Iterator
from pathlib import Path

from trunkline.documents.node_documents import ActiveMember
from trunkline.documents.role import MemberRole
from trunkline.joining.restored_node import BackupNodes, member_for, read_nodes
from trunkline.joining.service import find_service
from trunkline.node.backups.restore import Restored, restore
from trunkline.reasons.shell import shell_arguments, shell_word
from trunkline.runtime.image import is_in_image
from trunkline.runtime.member_file import SavedMember
from trunkline.serve.options import read_listen
from trunkline.serve.own_hosts import url_for_members

REVOKE_AGAIN = "revoke again any tokens that were revoked after the backup"


def restore_node(backup: Path, state: Path, lines: Path | None, name: str | None) -> Restored:
    """See `node.backups.restore.restore`. A folder that belongs to no node of the backup gets the name and the HTTPS
    options of one: of the node `name`, if that is given."""
    return restore(backup, state, lines, lambda contents, origin: member_for(state, read_nodes(contents, origin), name))


def describe(restored: Restored, state: Path) -> Iterator[str]:
    """The lines that say what was restored, and what remains to be done."""
    nodes = read_nodes(restored.contents, restored.origin)
    member = restored.member
    yield f"revision {restored.revision} is restored in {state}"
    if nodes.maker or nodes.urls:
        yield _whose(nodes)
    if restored.layers:
        yield f"layers added to the built-in line table: {', '.join(restored.layers)}"
    if restored.former:
        yield f"the replaced files are kept in {restored.former}"
    if any(row.kind == ActiveMember.kind for row in restored.contents.documents):
        yield "sequences have the active members of the backup: correct later failovers with `trunkline fail-back --to`"
    if member is None:
        yield f"next: start the node, and {REVOKE_AGAIN}"
        return
    url = _url_of(member)
    yield f"this machine is now {member.name or 'its node'}" + (f", at {url}" if url else "")
    former_url = nodes.urls.get(member.name, "")
    if url and former_url and url != former_url:
        yield f"its URL was {former_url}: invite the agents again, unless another node gets its former address"
    yield "next, if no other node has survived:" if nodes.urls else "next:"
    yield from (f"  {command}" for command in _next_commands(nodes, member, state))
    yield f"then {REVOKE_AGAIN}"


def _whose(nodes: BackupNodes) -> str:
    if not nodes.urls:
        return f"the backup is from the single node {nodes.maker}"
    names = ", ".join(f"{name} (primary)" if name == nodes.primary else name for name in sorted(nodes.urls))
    return f"the backup is from {nodes.maker + ', ' if nodes.maker else ''}one of the nodes {names}"


def _url_of(member: SavedMember) -> str:
    https = member.options.get("https")
    return url_for_members(read_listen(https), member.options.get("advertise", "")) if https else ""


def _next_commands(nodes: BackupNodes, member: SavedMember, state: Path) -> Iterator[str]:
    service = find_service(MemberRole.NODE)
    if service and service.state.resolve() == state.resolve():
        option = ""
        yield "trunkline listen" if "https" in member.options else f"systemctl enable --now {service.unit}"
    elif is_in_image():
        option = ""
        yield "# start the node's container with this volume, and run in it:"
    else:
        option = f" --state {shell_word(str(state))}"
        yield f"trunkline serve{option} --dns auto:53"
    if nodes.urls:
        yield f"trunkline nodes promote --force{option}"
    for name in sorted(nodes.urls.keys() - {member.name}):
        yield f"trunkline invite node{option} {shell_arguments(name)}"
    yield f"trunkline doctor{option}"
