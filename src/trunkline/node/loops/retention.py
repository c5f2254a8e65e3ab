"""Deletes history and log entries that are older than the settings allow. If the logs are too large, also deletes their
oldest entries."""

from __future__ import annotations

from trunkline.node.loops.loop import Now, Outcome, StoreLoop
from trunkline.store.contract import ALERT, DELIVERY, INCIDENT, MOMENT, STATUS, SWITCH, TABLE

DAY = 86_400.0


class Retention(StoreLoop):
    """Deletes old entries directly in the store. It returns no change, because logs and history are not documents."""

    name = "retention"
    interval = 3600.0
    timeout = 3600.0

    async def step(self, now: Now) -> Outcome:
        """Deletes what has expired."""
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
            await store.prune(log_name, now.wall - days * DAY)
        await store.limit_logs(retention.log_megabytes * 1_000_000)
        await store.prune_history(now.wall - retention.history_days * DAY)
        return Outcome()
