"""Finds the objects that a change of access domains leaves without a use."""

from collections.abc import Collection, Iterable

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.containers.index import references_of
from trunkline.documents.document import Document
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool


def left_unused(config: Config, put: Collection[Document] = (), deleted: Collection[Key] = ()) -> list[Key]:
    """The pools, addresses and monitors whose last use ends with this change, and the overrides, maintenance and
    silences of those addresses.

    An object stays if it has another owner than its last user: shared objects are there for all teams.
    """
    after = config.changed(put, deleted, config.revision)
    changed = [*((document.kind, document.key) for document in put), *deleted]
    users = [key for key in changed if key[0] == AccessDomain.kind and key in config.documents]
    users += [key for key in deleted if key[0] in (Pool.kind, Address.kind)]
    unused: list[Key] = []
    for _ in (Pool, Address, Monitor):
        gone = set(unused)
        used = (key for key in _used_by(users, config) if key in after.documents)
        users = [key for key in used if gone.issuperset(after.referrers(*key))]
        unused += users
    addresses = [name for kind, name in unused if kind == Address.kind]
    return unused + [(kind, name) for kind in sorted(OPERATIONS) for name in addresses if name in after.of_kind(kind)]


def _used_by(users: Iterable[Key], config: Config) -> Iterable[Key]:
    used: dict[Key, None] = {}
    for user in (config.documents[key] for key in users):
        for key in references_of(user):
            if config.team_of(config.documents[key]) == config.team_of(user):
                used[key] = None
    return used
