"""The URL of etcd in `--store`, and the move of a store file to that URL."""

import asyncio
import os
import re
import time
from dataclasses import dataclass
from pathlib import Path
from typing import Self

from trunkline.documents.node_documents import KeptSerial, SerialSkip
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Conflict
from trunkline.node.answers.state_file import is_backup
from trunkline.node.backups.backup import take_lines_of_backup
from trunkline.node.storage.store_session import SYSTEM_USER
from trunkline.reasons.reason import Reason
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog
from trunkline.replication.history import copy_of
from trunkline.replication.source import Copy
from trunkline.store.document_codec import config_of, edit_of
from trunkline.store.sqlite.store import SqliteStore

PASSWORD_VARIABLE = "TRUNKLINE_ETCD_PASSWORD"
"""The environment variable with the password of the user in the URL."""

DEFAULT_PREFIX = "trunkline"

_URL = re.compile(
    r"(?P<scheme>etcds?)://"
    r"(?:(?P<user>[^@/:]+)@)?"
    r"(?P<hosts>[^@/,]+:\d{1,5}(?:,[^@/,]+:\d{1,5})*)"
    r"(?:/(?P<prefix>[^?#]*))?"
)


@dataclass(frozen=True, slots=True)
class EtcdUrl:
    """Where the documents are: etcd://user@host1:2379,host2:2379/prefix, or etcds:// with TLS.

    `hosts` are members of the cluster; keys begin with `prefix`.
    """

    hosts: tuple[str, ...]
    tls: bool
    user: str
    prefix: str

    @classmethod
    def parse(cls, text: str) -> Self:
        """Raises ValueError if the text is not an etcd URL. The error omits the text, which may contain a password."""
        match = _URL.fullmatch(text)
        if not match:
            message = "not an etcd URL such as etcd://10.0.0.1:2379,10.0.0.2:2379/trunkline"
            if "@" in text or "?" in text:
                message += f"; set the password in {PASSWORD_VARIABLE}, not in the URL"
            raise ValueError(message)
        prefix = (match["prefix"] or "").strip("/")
        return cls(
            hosts=tuple(match["hosts"].split(",")),
            tls=match["scheme"] == "etcds",
            user=match["user"] or "",
            prefix=prefix or DEFAULT_PREFIX,
        )

    def write_log(self) -> EtcdLog:
        """A client for the write log at this URL."""
        scheme = "https" if self.tls else "http"
        urls = [f"{scheme}://{host}" for host in self.hosts]
        client = EtcdClient(urls, self.user, os.environ.get(PASSWORD_VARIABLE, ""))
        return EtcdLog(client, f"/{self.prefix}")


def move_store(path: Path, url: EtcdUrl, *, dry_run: bool) -> Copy:
    """Copies all documents from the store file of a stopped node into an empty etcd. Revision numbers continue from the
    file's last revision.

    Returns the documents. Raises Conflict if etcd already has documents under the prefix.
    """
    return asyncio.run(_move(path, url, dry_run=dry_run))


async def _move(path: Path, url: EtcdUrl, *, dry_run: bool) -> Copy:
    is_restored = await asyncio.to_thread(is_backup, path)
    store = await asyncio.to_thread(SqliteStore.open, path, create=False, read_only=dry_run)
    etcd_log = url.write_log()
    try:
        if revision := await etcd_log.revision():
            raise Conflict(Reason("etcd_prefix_in_use", name=etcd_log.name, prefix=url.prefix, revision=revision))
        if is_restored and not dry_run:
            await asyncio.to_thread(take_lines_of_backup, path.parent)  # after a write, they would count as outdated
            await _skip_serials(store)
        copy = await copy_of(store)
        if not dry_run:
            await etcd_log.begin_with(copy)
        return copy
    finally:
        await etcd_log.close()
        await store.close()


async def _skip_serials(store: SqliteStore) -> None:
    """Increases the serials of all zones, because secondaries may have seen higher serials from writes that were made
    after the backup."""
    config = config_of(await store.read(Zone.kind, KeptSerial.kind, SerialSkip.kind))
    if config.documents:
        larger_skip = config.serial_skip.raised()
        edits = [edit_of(larger_skip)]
        await store.write(edits, by=SYSTEM_USER, why=str(Reason("change_restored")), at=time.time())
