"""Deletes history and log entries that are older than the settings allow. If the logs are too large, also deletes their
oldest entries."""

from collections.abc import Callable

from trunkline.node.loops.loop import Now, Outcome, StoreLoop
from trunkline.node.storage.store_session import StoreSession
from trunkline.store.contract import ALERT, DELIVERY, INCIDENT, MOMENT, STATUS, SWITCH, TABLE

DAY = 86_400.0

RETRY_DELAY = 0.5
"""Seconds until the next step, while the node is still reading its log."""


class Retention(StoreLoop):
    """Deletes old entries directly in the store. It returns no change, because logs and history are not documents.

    `expiry_time` gives the time from which ages are counted. It does not follow a clock that may be wrong.
    """

    name = "retention"
    interval = 3600.0
    timeout = 3600.0

    def __init__(self, documents: StoreSession, expiry_time: Callable[[float], float | None]) -> None:
        super().__init__(documents)
        self._expiry_time = expiry_time

    async def step(self, now: Now) -> Outcome:
        """Deletes what has expired."""
        time = self._expiry_time(now.wall)
        if time is None:
            return Outcome(due_in=RETRY_DELAY)
        store = self._documents.store
        retention = self._documents.config.settings.retention
        days_by_log = {
            ALERT: retention.alert_days,
            DELIVERY: retention.alert_days,
            SWITCH: retention.switch_days,
            MOMENT: retention.switch_days,
            INCIDENT: retention.switch_days,
            STATUS: retention.switch_days,
            TABLE: retention.history_days,
        }
        for log_name, days in days_by_log.items():
            await store.prune(log_name, time - days * DAY)
        await store.limit_logs(retention.log_megabytes * 1_000_000)
        await store.prune_history(time - retention.history_days * DAY)
        return Outcome()
