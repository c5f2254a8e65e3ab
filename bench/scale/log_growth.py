"""How much the logs grow in a day if one server, used by 100 access domains, fails and recovers repeatedly.

Publishes CHANGES changes with an engine and a store, and extrapolates the growth of the file to a day.
"""

from __future__ import annotations

import asyncio
import logging
import random
import tempfile
import time
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

import structlog
from support.figures import record

from trunkline.alerts.text import Alert
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.settings import Settings
from trunkline.engine import Engine
from trunkline.health.address_status import Verdicts
from trunkline.health.observation import Task
from trunkline.health.verdict import Verdict
from trunkline.lines.embedded import embedded
from trunkline.node.events.log import EventLog
from trunkline.node.publisher import Publisher
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.results.logs import DeliveryResult
from trunkline.store.contract import LogEntry
from trunkline.store.sqlite.store import SqliteStore

DOMAINS = 100
POOLS = 10
CHANGES = 400
CHANGE_INTERVAL = 20.0
"""Seconds between two changes of the server's health."""

DAY = 86_400.0


class Recorded(SqliteStore):
    """A store that keeps a copy of all log entries."""

    entries: list[LogEntry]

    async def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
        """See Store.record."""
        self.entries += entries
        return await super().record(entries)


class Channels:
    """Reports each alert as delivered, without sending it."""

    event_log: EventLog

    def take(self, alert: Alert, groups: Sequence[ContactGroup]) -> None:
        """See AlertDelivery.take."""
        for group in groups:
            self.event_log.delivered(DeliveryResult(alert.number, group.name, "chat", True, 1, "sent"), time.time())


def documents() -> Iterator[Document]:
    """Ten access domains use each pool of the server, and each has another pool as fallback."""
    yield ContactGroup(name="ops", channels=(Channel(title="chat", url="json://127.0.0.1"),))
    yield Settings(alert_groups=("ops",))
    yield Monitor.model_for({"protocol": "tcp"}).model_validate({"name": "web", "protocol": "tcp", "port": 443})
    yield Address(name="telecom-1", endpoint="192.0.2.1", monitors=("web",))
    yield Address(name="unicom-1", endpoint="192.0.2.2", monitors=("web",))
    for number in range(POOLS):
        yield Pool.model_validate({"name": f"telecom-{number}", "addresses": ["telecom-1"]})
        yield Pool.model_validate({"name": f"unicom-{number}", "addresses": ["unicom-1"]})
    for number in range(DOMAINS):
        pools = [f"{carrier}-{number % POOLS}" for carrier in ("telecom", "unicom")]
        fields: dict[str, Any] = {"enabled": True, "policy": "sequence", "pools": pools}
        yield AccessDomain.model_validate({"name": f"shop-{number:03}.example.com", **fields})


def verdicts(up: bool) -> Verdicts:
    """The results of the health checks; the other server is always up."""
    seen = Verdict(TaskState.OK, text(f"connected in {random.randint(20, 60)} ms"))
    failed = Verdict(TaskState.ALERT, text("no answer within 5 s"))
    return {Task("telecom-1", "web", 443): seen if up else failed, Task("unicom-1", "web", 443): seen}


async def fail_and_recover(store: SqliteStore) -> None:
    """Publishes the changes, and returns when all of them are in the store."""
    channels = Channels()
    channels.event_log = event_log = EventLog(channels, lambda: config)
    publisher = Publisher(Engine(), embedded(), log_update=event_log.take)
    by_key = {(document.kind, document.key): document for document in documents()}
    config = Config(1, by_key, dict.fromkeys(by_key, 1))
    await publisher.publish_documents(config, verdicts(True), replace_all=True)
    keeping = asyncio.create_task(event_log.keep(store))
    for change in range(CHANGES):
        await publisher.publish_health(verdicts(change % 2 == 1), {"telecom-1"})
        await asyncio.sleep(0.01)  # so that each is written separately, as in reality
    await asyncio.sleep(1)
    keeping.cancel()


async def main() -> None:
    """Prints the growth of the store in a day."""
    structlog.configure(wrapper_class=structlog.make_filtering_bound_logger(logging.ERROR))
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "store.sqlite"
        store = Recorded.open(file)
        store.entries = []
        await fail_and_recover(store)
        await store.close()
        changes_per_day = DAY / CHANGE_INTERVAL
        bytes_per_day = file.stat().st_size / CHANGES * changes_per_day
        record("store", megabytes_per_day=bytes_per_day / 1e6)
        print(f"{bytes_per_day / 1e6:.1f} MB a day, {len(store.entries) / CHANGES:.0f} rows a change")


if __name__ == "__main__":
    asyncio.run(main())
