"""Keeps the store in order: trims history and logs, rotates the secret of DNS cookies, creates and deletes the keys of
signed zones, and corrects serials."""

from __future__ import annotations

import asyncio
import secrets
import time
from collections.abc import Collection, Sequence
from dataclasses import replace
from functools import partial

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.serial import corrections
from trunkline.documents.zones.signing_schedule import schedule
from trunkline.errors import Conflict
from trunkline.node.node_status import NodeStatus
from trunkline.runtime.logs import log
from trunkline.runtime.threads import is_set_within, off_loop
from trunkline.store.contract import ALERT, DELIVERY, MOMENT, STATUS, SWITCH, TABLE, Edit, Store
from trunkline.store.document_codec import edit_of

TRIM_EVERY = 3600.0
"""Seconds between two runs of the loops that do not wait for changes."""

DAY = 86_400.0

SECRET_LASTS = 30 * DAY
"""Seconds after which a new secret is created (RFC 7873 section 7.1 allows at most 36 days)."""

COOKIES_LAST = 3900.0
"""Seconds after which a server cookie is no longer valid (RFC 9018 section 4.3)."""


CLOCK_INTERVAL = 60.0
"""Seconds between checks whether a key is due. The clock may be adjusted."""


class Upkeep:
    """Loops that run while the store is open. Every node runs them; the first one that writes wins.

    `lacks_writes`: the store was restored, so that the last writes are missing.
    """

    def __init__(self, node: NodeStatus, *, lacks_writes: bool = False) -> None:
        self._node = node
        self.lacks_writes = lacks_writes
        self._write = partial(write_unless_changed, node)
        self.loops = self.trim, self.roll_cookie_secret, self.keep_keys, self.keep_serials
        self._keys_due = asyncio.Event()
        self._serials_due = asyncio.Event()
        self._compared: Config | None = None
        """The last documents whose serials were right. They stay known while the store cannot be used."""

    def documents_changed(self) -> None:
        """Called when there are newer documents."""
        if self._compared is None:
            config = self._node.config
            is_ahead = self.lacks_writes and (config.zones or config.kept_serials)
            self._compared = replace(config, revision=config.revision + 1) if is_ahead else config
        self._keys_due.set()
        self._serials_due.set()

    async def trim(self, store: Store) -> None:
        """Deletes history and log entries that are older than the settings say, and the oldest ones if the logs are too
        large."""
        while True:
            kept = self._node.config.settings.retention
            now = time.time()
            days = dict.fromkeys((ALERT, DELIVERY), kept.alert_days)
            days |= dict.fromkeys((SWITCH, MOMENT, STATUS), kept.switch_days)
            for name, most in (days | {TABLE: kept.history_days}).items():
                await store.prune(name, now - most * DAY)
            await store.limit_logs(kept.log_megabytes * 1_000_000)
            await store.prune_history(now - kept.history_days * DAY)
            await asyncio.sleep(TRIM_EVERY)

    async def roll_cookie_secret(self, store: Store) -> None:
        """Creates a new cookie secret after SECRET_LASTS. Deletes the previous one when its cookies have expired."""
        while True:
            config = self._node.config
            now = time.time()
            found = config.cookie_secret
            why = "the secret of cookies"
            if found and found.made + SECRET_LASTS <= now:
                await self._write(config, [found.rotated(new_cookie_secret(), now)], (), f"{why}: it served for long")
            elif found and found.former and found.made + COOKIES_LAST <= now:
                why += ": no cookie of the one before is good any more"
                await self._write(config, [found.without_previous()], (), why)
            await asyncio.sleep(TRIM_EVERY)

    async def keep_keys(self, store: Store) -> None:
        """Creates the keys of signed zones, announces new ones to the parent, and deletes those that are no longer
        needed: after each change of zones or keys, and whenever a time has come."""
        zones = keys = None
        next_due: float | None = None
        while True:
            self._keys_due.clear()
            config = self._node.config
            now = time.time()
            is_due = next_due is not None and next_due <= now
            if is_due or zones is not config.zones or keys is not config.zone_keys:
                next_due = await self._write_keys(config, now)
                zones = config.zones
                keys = config.zone_keys
            seconds = None if next_due is None else min(max(1.0, next_due - time.time()), CLOCK_INTERVAL)
            await is_set_within(self._keys_due, seconds)

    async def _write_keys(self, config: Config, now: float) -> float | None:
        """Writes what is due. Returns when more will be."""
        size = len(config.zones) + (len(config.access_domains) if config.zone_keys else 0)
        due = await off_loop(lambda: schedule(config, now), size)
        for name, reason in due.failures.items():
            log.error(f"the keys of zone {name} stay as they are: {reason}")
        new = await asyncio.to_thread(_first_keys, due.without_keys, now) if due.without_keys else []
        deleted = [(ZoneKeys.kind, name) for name in due.deleted]
        return due.next if await self._write(config, [*new, *due.put], deleted, "keys of signed zones") else now

    async def keep_serials(self, store: Store) -> None:
        """Corrects the serials of zones where writes did not keep them from decreasing.

        Such writes were made by a node of an older release, or are lost: another node was promoted without them, or the
        store was restored from a backup.
        """
        while True:
            await self._serials_due.wait()
            self._serials_due.clear()
            before = self._compared or Config()
            after = self._node.config
            size = len(after.zones) if after.zones is not before.zones else 0
            put, deleted = await off_loop(partial(corrections, before, after), size)
            if not (put or deleted):
                self._compared = after
            try:
                await self._write(after, put, deleted, "serials of zones")
            except BaseException:
                self._serials_due.set()  # for the next attempt
                raise


async def write_unless_changed(
    node: NodeStatus, config: Config, put: Sequence[Document], deleted: Sequence[Key], why: str
) -> bool:
    """Writes and deletes documents, as decided from `config`. Returns False, without any change, if others have changed
    one of them since: their write arrives soon, and is a reason to decide again."""
    edits = [edit_of(one, config.revisions.get((one.kind, one.key), 0)) for one in put]
    edits += [Edit(*key, None, config.revisions.get(key)) for key in deleted]
    try:
        if edits:
            async with node.writing:
                await node.write(edits, why)
    except Conflict as conflict:
        log.info(f"not written ({why}): {conflict}")
        return False
    return True


def new_cookie_secret() -> str:
    """A random key for SipHash: 16 bytes in hexadecimal."""
    return secrets.token_hex(16)


def _first_keys(zones: Collection[str], now: float) -> list[ZoneKeys]:
    return [ZoneKeys(name=name, keys=(new_key(now),), since=now) for name in zones]


def new_key(now: float, others: Collection[SigningKey] = ()) -> SigningKey:
    """A random key whose tag differs from those of the others."""
    from cryptography.hazmat.primitives.asymmetric import ec  # large, and only needed here

    tags = {one.tag for one in others}
    while True:
        numbers = ec.generate_private_key(ec.SECP256R1()).private_numbers()
        public = f"{numbers.public_numbers.x:064x}{numbers.public_numbers.y:064x}"
        key = SigningKey(private=f"{numbers.private_value:064x}", public=public, made=now)
        if key.tag not in tags:
            return key
