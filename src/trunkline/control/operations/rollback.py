"""Reads earlier versions of the configuration, and restores them."""

import asyncio
import time
from collections.abc import Iterator, Mapping
from functools import partial

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.operations.apply import parse_large_zones
from trunkline.control.operations.prune import belongs_in_file
from trunkline.control.writes.prepare import key_of
from trunkline.control.writes.submit import wait_for_unknown_revision
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.drains.server_orders import common_orders, following
from trunkline.documents.drains.site_orders import trusted_by
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.operations import has_ended
from trunkline.documents.pool import Address, Override
from trunkline.documents.silence import Silence
from trunkline.documents.zones.secondary_zone import with_stored_records
from trunkline.errors import NotFound
from trunkline.node.node import Node
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.store.contract import Revision, Store
from trunkline.store.document_codec import config_of


async def rollback(node: Node, revision: Revision) -> ConfigChange:
    """The change that restores every object of that revision, and deletes objects created since. Raises NotFound.

    Tokens, internal objects and the overrides of remaining addresses stay: they are not configuration. Records from
    transfers and dynamic updates stay too, because their older versions are of no use. The change is refused with
    DocumentError if the restored objects do not fit the objects that stay.
    """
    await wait_for_unknown_revision(node, revision)
    past = await config_at(node.storage.documents, revision)
    past_documents = [document for key, document in past.documents.items() if belongs_in_file(key)]
    parsed_documents = await parse_large_zones(past_documents, node.stored)
    last_seen = await _last_seen(node, past, revision)

    def derive(present: Config) -> Draft:
        restored = with_stored_records(parsed_documents, present)
        differing = [document for document in restored if document != present.documents.get(key_of(document))]
        created_since = [key for key in present.documents if belongs_in_file(key) and key not in past.documents]
        orders = _returning_orders(past, last_seen, present, time.time())
        return Draft(carried_over=[*differing, *orders], deleted=created_since)

    return ConfigChange(derive, reason=str(Reason("change_rolled_back", revision=revision)), covers_all=True)


async def _last_seen(node: Node, past: Config, revision: Revision) -> dict[str, Config]:
    """For the addresses of `past` that may have had orders: the latest configuration in which each existed."""
    present = node.stored
    ordered = {name for config in (past, present) for kind in OPERATIONS for name in config.of_kind(kind)}
    gone = {name for name, address in past.addresses.items() if not _still_exists(address, present)}
    last_seen = dict.fromkeys(ordered.intersection(past.addresses) - gone, present)
    if not gone:
        return last_seen
    writes_since = partial(node.store.history, after=revision, limit=present.revision)
    for kind in OPERATIONS:
        ordered |= {change.key for write in await writes_since(kind=kind) for change in write.changes}
    missing = gone & ordered
    for write in await writes_since(kind=Address.kind):
        if names := [change.key for change in write.changes if change.before and change.key in missing]:
            config = await config_at(node.storage.documents, write.revision - 1)
            last_seen |= {name: config for name in names if _still_exists(past.addresses[name], config)}
            missing.difference_update(last_seen)
    return last_seen


def _returning_orders(past: Config, last_seen: Mapping[str, Config], present: Config, now: float) -> Iterator[Document]:
    """The last orders of the addresses that a rollback creates again, with what has changed for their servers since.

    A forced `up` does not return, because the server may have been switched off.
    """
    renamed = {address.endpoint for name, address in present.addresses.items() if name not in past.addresses}
    for name, last in last_seen.items():
        address = past.addresses[name]
        if _still_exists(address, present) or address.endpoint in renamed:
            continue
        remaining = [other for other in last.servers.of(name).types if _still_exists(last.addresses[other], present)]
        others = trusted_by(address.team, remaining, present)
        then, since = ({order.kind: order for order in common_orders(others, config)} for config in (last, present))
        for old in filter(None, (last.of_kind(kind).get(name) for kind in OPERATIONS)):
            if isinstance(old, Override) and old.state == "up":
                continue
            order = following(name, old, then.get(old.kind), since.get(old.kind), now)
            if of_namesake := present.of_kind(old.kind).get(name):  # it may be the order of the whole site
                order = following(name, of_namesake, None, order, now)
            if order and not has_ended(order, now):  # nodes count its duration from `since`
                yield order.model_copy(update={"since": now}) if isinstance(order, Override | Silence) else order


def _still_exists(address: Address, present: Config) -> bool:
    """False also if its name has been given to another machine."""
    namesake = present.addresses.get(address.name)
    return namesake is not None and (namesake.server == address.server or namesake.endpoint == address.endpoint)


async def config_at(documents: StoreSession, revision: Revision) -> Config:
    """The configuration at that revision; raises NotFound if the history does not go back that far."""
    present = documents.config
    contents = await documents.store.read_at(revision)
    return await asyncio.to_thread(config_of, contents, present)


async def revision_at(store: Store, at: float) -> Revision:
    """The revision at a time, in seconds since the epoch; raises NotFound for a time before the history."""
    latest_writes = await store.history(until=at, limit=1)
    if latest_writes:
        return latest_writes[0].revision
    first_revision = await store.first_revision()
    oldest_writes = await store.history(before=first_revision + 1, limit=1)
    if not oldest_writes:
        raise NotFound(Reason("nothing_written"))
    raise NotFound(Reason("history_cut" if first_revision > 1 else "history_begins", at=oldest_writes[0].at))
