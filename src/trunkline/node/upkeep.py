"""Keeps the store in order: trims history and logs, rotates the secret of DNS cookies, creates and deletes the keys of
signed zones, and corrects serials."""

from __future__ import annotations

import asyncio
import secrets
import time
from collections.abc import Callable, Collection, Sequence
from dataclasses import replace
from functools import partial
from typing import Any

import structlog

from trunkline.documents.config import Config
from trunkline.documents.node_documents import CookieSecret
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.serial import corrections
from trunkline.documents.zones.signing_schedule import schedule
from trunkline.errors import Conflict
from trunkline.node.store_session import SYSTEM_USER
from trunkline.runtime.threads import is_set_within, off_loop
from trunkline.store.contract import ALERT, DELIVERY, STATUS, SWITCH, TABLE, Edit, Store
from trunkline.store.document_codec import edit_of

log: Any = structlog.get_logger("trunkline")

TRIM_EVERY = 3600.0
"""Seconds between two runs."""

DAY = 86_400.0

SECRET_LASTS = 30 * DAY
"""Seconds after which a new secret is created (RFC 7873 section 7.1 allows at most 36 days)."""

COOKIES_LAST = 3900.0
"""Seconds after which a server cookie is no longer valid (RFC 9018 section 4.3)."""


CLOCK_INTERVAL = 60.0
"""Seconds between checks whether something is due. The clock may be adjusted."""


class Maintenance:
    """Loops that run while the store is open. `config` returns the newest documents.

    `writing` is the lock that every writer holds until `wait_for_revision` returns.
    """

    def __init__(
        self,
        config: Callable[[], Config],
        writing: asyncio.Lock,
        wait_for_revision: Callable[[int], Any],
    ) -> None:
        self._config, self._writing, self._wait_for_revision = config, writing, wait_for_revision

    async def trim(self, store: Store) -> None:
        """Deletes history and log entries that are older than the settings say, and the oldest ones if the logs are too
        large."""
        while True:
            kept, now = self._config().settings.retention, time.time()
            days = dict.fromkeys((ALERT, DELIVERY), kept.alert_days) | dict.fromkeys((SWITCH, STATUS), kept.switch_days)
            for name, most in (days | {TABLE: kept.history_days}).items():
                await store.prune(name, now - most * DAY)
            await store.limit_logs(kept.log_megabytes * 1_000_000)
            await store.prune_history(now - kept.history_days * DAY)
            await asyncio.sleep(TRIM_EVERY)

    async def roll_cookie_secret(self, store: Store) -> None:
        """Creates a new cookie secret after SECRET_LASTS. Deletes the previous one when its cookies have expired."""
        while True:
            config, now = self._config(), time.time()
            found = config.cookie_secret
            if found and found.made + SECRET_LASTS <= now:
                await self._keep_secret(store, found.rotated(new_cookie_secret(), now), "it served for long")
            elif found and found.former and found.made + COOKIES_LAST <= now:
                await self._keep_secret(store, found.without_previous(), "no cookie of the one before is good any more")
            await asyncio.sleep(TRIM_EVERY)

    async def _keep_secret(self, store: Store, secret: CookieSecret, why: str) -> None:
        revision = self._config().revisions[secret.kind, secret.key]
        await self._write(store, [edit_of(secret, expected=revision)], f"the secret of cookies: {why}")

    async def _write(self, store: Store, edits: Sequence[Edit], why: str) -> None:
        """Writes edits. If others have changed the same documents, nothing is written, and the next run tries again."""
        if not edits:
            return
        async with self._writing:
            try:
                revision = await store.write(edits, by=SYSTEM_USER, why=why, at=time.time())
            except Conflict as conflict:
                log.info(f"not written ({why}): {conflict}")
                return
            await self._wait_for_revision(revision)


def new_cookie_secret() -> str:
    """A random key for SipHash: 16 bytes in hexadecimal."""
    return secrets.token_hex(16)


class ZoneSigning:
    """Writes the documents with the keys. Every node does so; the first one that writes wins.

    `config` returns the newest documents. `writing` is the lock that every writer holds until `wait_for_revision`
    returns.
    """

    def __init__(
        self,
        config: Callable[[], Config],
        writing: asyncio.Lock,
        wait_for_revision: Callable[[int], Any],
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._config, self._writing, self._wait_for_revision = config, writing, wait_for_revision
        self._clock = clock
        self._changed = asyncio.Event()

    def documents_changed(self) -> None:
        """Called when there are newer documents."""
        self._changed.set()

    async def keep_keys(self, store: Store) -> None:
        """Writes what is due, after each change of zones or keys and whenever a time has come."""
        zones = keys = None
        next_due: float | None = None
        while True:
            self._changed.clear()
            config, now = self._config(), self._clock()
            is_due = next_due is not None and next_due <= now
            if is_due or zones is not config.zones or keys is not config.zone_keys:
                next_due = await self._write_due(store, config, now)
                zones, keys = config.zones, config.zone_keys
            await self._wait(next_due)

    async def _wait(self, next_due: float | None) -> None:
        seconds = None if next_due is None else min(max(1.0, next_due - self._clock()), CLOCK_INTERVAL)
        await is_set_within(self._changed, seconds)

    async def _write_due(self, store: Store, config: Config, now: float) -> float | None:
        """Writes what is due. Returns when more will be."""
        size = len(config.zones) + (len(config.access_domains) if config.zone_keys else 0)
        due = await off_loop(lambda: schedule(config, now), size)
        for name, reason in due.failures.items():
            log.error(f"the keys of zone {name} stay as they are: {reason}")
        new = await asyncio.to_thread(_first_keys, due.without_keys, now) if due.without_keys else []
        revisions = config.revisions
        edits = [
            *(edit_of(one, expected=0) for one in new),
            *(edit_of(one, expected=revisions[one.kind, one.key]) for one in due.put),
            *(Edit(ZoneKeys.kind, name, None, revisions[ZoneKeys.kind, name]) for name in due.deleted),
        ]
        if not edits:
            return due.next
        async with self._writing:
            try:
                revision = await store.write(edits, by=SYSTEM_USER, why="keys of signed zones", at=now)
            except Conflict as conflict:  # another node was faster
                log.info(f"keys of signed zones not written: {conflict}")
                return now
            await self._wait_for_revision(revision)
        return due.next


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


class ZoneSerials:
    """Compares each new config with the one before. Every node does so; the first one that writes wins.

    `config` returns the newest documents. `writing` is the lock that every writer holds until `wait_for_revision`
    returns. `lacks_writes`: the store was restored, so that the last writes are missing.
    """

    def __init__(
        self,
        config: Callable[[], Config],
        writing: asyncio.Lock,
        wait_for_revision: Callable[[int], Any],
        *,
        lacks_writes: bool = False,
    ) -> None:
        self.lacks_writes = lacks_writes
        self._config, self._writing, self._wait_for_revision = config, writing, wait_for_revision
        self._known: Config | None = None
        self._changed = asyncio.Event()

    def documents_changed(self) -> None:
        """Called when there are newer documents."""
        if self._known is None:
            config = self._config()
            is_ahead = self.lacks_writes and (config.zones or config.kept_serials)
            self._known = replace(config, revision=config.revision + 1) if is_ahead else config
        self._changed.set()

    async def keep(self, store: Store) -> None:
        """Writes the corrections. What was known stays known while the store cannot be used."""
        while True:
            await self._changed.wait()
            self._changed.clear()
            before, after = self._known or Config(), self._config()
            size = len(after.zones) if after.zones is not before.zones else 0
            put, deleted = await off_loop(partial(corrections, before, after), size)
            if not (put or deleted):
                self._known = after
                continue
            edits = [
                *(edit_of(one, after.revisions.get((one.kind, one.key), 0)) for one in put),
                *(Edit(*key, None, after.revisions[key]) for key in deleted),
            ]
            try:
                async with self._writing:
                    revision = await store.write(edits, by=SYSTEM_USER, why="serials of zones", at=time.time())
                    await self._wait_for_revision(revision)
            except Conflict as conflict:  # another node was faster, and its write arrives soon
                log.info(f"serials of zones not written: {conflict}")
            except BaseException:
                self._changed.set()  # for the next attempt
                raise
