"""Fits the names that a scenario proposes for its servers, such as mobile-1, to the servers that exist."""

from collections.abc import Sequence
from itertools import count, filterfalse

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.pool import Address


def with_server_names(documents: Sequence[Document], config: Config, team: str | None) -> list[Document]:
    """A machine keeps the name that other addresses give it. A new machine gets a name that nothing else has."""
    machines: dict[str, list[Address]] = {}
    for document in documents:
        if isinstance(document, Address) and document.server:
            machines.setdefault(document.server, []).append(document)
    taken = {*(address.server for address in config.addresses.values()), *config.addresses}
    names = {}
    for proposed, addresses in machines.items():
        numbered = (f"{proposed.rpartition('-')[0]}-{number}" for number in count(1))
        free = (name for name in filterfalse(config.servers.similar_label, numbered) if name not in taken)
        names[proposed] = _known_name(proposed, addresses, config, team) or next(free)
        taken.add(names[proposed])
    return [
        document.model_copy(update={"server": names[document.server]})
        if isinstance(document, Address) and document.server
        else document
        for document in documents
    ]


def _known_name(proposed: str, addresses: Sequence[Address], config: Config, team: str | None) -> str | None:
    """The present name of a machine, unless the team of its new addresses would mean another machine by it."""
    endpoints = {address.endpoint for address in addresses}
    labels = (
        config.servers.label_of(address.model_copy(update={"server": None, "team": team})) for address in addresses
    )
    for label in filter(None, (proposed, *labels)):
        servers = config.servers.named(label)
        others = [server for server in servers if endpoints.isdisjoint(old.endpoint for old in server.addresses)]
        would_merge = any(team in (None, old.team) for server in others for old in server.addresses)
        if len(others) < len(servers) and not would_merge:
            return label
    return None
