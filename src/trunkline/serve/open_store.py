"""Opens the store of a node. On a replica, the store is a copy of the primary's store."""

import asyncio
from functools import partial
from pathlib import Path

from trunkline.control.internal_documents import create_internal_documents
from trunkline.control.tokens import LOCAL, hash_of, local_name, local_secret
from trunkline.documents.node_documents import Authority, ClusterNode
from trunkline.errors import StoreNotWritable, StoreUnreadable, TrunklineError, Unauthorized
from trunkline.node.folder_token import FolderToken
from trunkline.node.storage.documents_file import DOCUMENTS
from trunkline.reasons.reason import Reason
from trunkline.replication.remote_node import RemoteNode
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.roles import NodeRoles
from trunkline.runtime.logs import log
from trunkline.serve.settings import Settings
from trunkline.store.contract import Store
from trunkline.store.sqlite.store import SqliteStore
lazy from trunkline.replication.etcd.source import EtcdSource
lazy from trunkline.replication.etcd.url import EtcdUrl

SNAPSHOT = "snapshot.bin"
STORE = "store.sqlite"
TOKEN = "token"


async def open_store(settings: Settings, folder_token: FolderToken | None = None) -> Store:
    """The store of the state folder, with the documents that every node needs. Fills in `folder_token`."""
    path = settings.state / STORE
    is_new = _is_new(path)
    may_create = bool(settings.store or settings.follow) or is_new
    store = ReplicatedStore(await asyncio.to_thread(SqliteStore.open, path, create=may_create))
    try:
        await _trust_stored_authority(store, settings)
        is_shared = await _start(store, settings)
        if is_new and is_shared:
            await _trust_stored_authority(store, settings)  # the store has its first copy now
            await _refuse_taken_name(store, settings)
        secret = await asyncio.to_thread(local_secret, settings.state / TOKEN)
        if folder_token:
            folder_token.hash = hash_of(secret)
        await _create_internal_documents(store, settings, secret, is_shared=is_shared)
    except BaseException:
        await store.close()  # an open store would lock out the next attempt
        raise
    return store


async def _trust_stored_authority(store: Store, settings: Settings) -> None:
    """Lets the node verify other nodes before it has read all documents. A restored store has no authority.pem yet."""
    for stored in (await store.read(Authority.kind)).documents:
        settings.authority.certificate = str(stored.body["certificate"])


async def _start(store: ReplicatedStore, settings: Settings) -> bool:
    """Begins to follow other nodes or etcd, if there are any. Returns whether the store is shared."""
    if settings.store:
        await EtcdSource(EtcdUrl.parse(settings.store).write_log(), store).start()
        return True
    roles = NodeRoles(store, settings.place, settings.follow, partial(connect, settings))
    store.roles = roles
    await roles.start()
    return bool(settings.follow or roles.promotion)


def connect(settings: Settings, url: str) -> RemoteNode:
    """A client for the node at `url`. It uses the token of --follow, or else the token of this node's state folder.

    Both work at any node: every node accepts the token that was created on the first primary, and the state folder
    tokens of all other nodes.
    """
    secret = settings.follow_token or local_secret(settings.state / TOKEN)
    return RemoteNode(url, secret, settings.process, settings.authority)


def _is_new(path: Path) -> bool:
    """Whether no node has saved anything in the folder of the store file `path`.

    Only then may a store be created. In a folder that was used before, a new, empty store would hide that the old store
    is lost.
    """
    return not any(path.with_name(name).exists() for name in (SNAPSHOT, DOCUMENTS))


async def _refuse_taken_name(store: Store, settings: Settings) -> None:
    """Raises StoreUnreadable if a running node already has the name of this new node. The new node would otherwise
    replace the other node's token.

    This node sends its token to the URL that is listed for the name. If the token is refused, another node runs at that
    URL. A node that replaces a lost node at the same URL is not affected: it reaches itself, and a starting node
    refuses no token.
    """
    nodes = (await store.read(ClusterNode.kind)).documents
    url = next((node.body["url"] for node in nodes if node.key == settings.place), "")
    if not url:
        return
    secret = await asyncio.to_thread(local_secret, settings.state / TOKEN)
    try:
        await RemoteNode(url, secret, authority=settings.authority).revision()
    except Unauthorized:
        raise StoreUnreadable(Reason("node_name_taken", name=settings.place, url=url)) from None
    except TrunklineError:
        return  # no other node runs there


async def _create_internal_documents(store: Store, settings: Settings, secret: str, *, is_shared: bool) -> None:
    """Stores the token of the state folder and the cookie secret.

    If a shared store does not accept writes, that is only logged, so that a replica can start without its primary.
    """
    token_name = local_name(settings.place) if is_shared else LOCAL
    try:
        await create_internal_documents(store, secret, token_name)
    except StoreNotWritable as error:
        if not is_shared:
            raise
        log.warning(f"other nodes may not accept the token of the state folder yet: {error}")
