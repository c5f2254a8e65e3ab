"""Numbers of the last 24 hours for the tutorial's node, as if it had run for that long."""

import time
from pathlib import Path

from trunkline.node.traffic.series import STEP, STEPS, SeriesTable
from trunkline.node.traffic.series_recorder import SERIES
from trunkline.results.series import SeriesKind


def record_day(state: Path) -> None:
    """Writes the file that a node reads when it starts: more queries at noon than at night, and a short outage."""
    table = SeriesTable()
    now = time.time()
    for step in range(STEPS):
        load = 1 + min(step, STEPS - step) / 40
        was_up = 0.0 if 100 <= step < 105 else 60.0
        lines = {"telecom": 90 * load, "mobile": 70 * load, "unicom": 45 * load, "default": 12.0}
        sums = {
            SeriesKind.LINE_QUERIES: lines,
            SeriesKind.ACCESS_DOMAIN_QUERIES: {"gtm.example.com/A": sum(lines.values())},
            SeriesKind.ACCESS_DOMAIN_LINE_QUERIES: {f"gtm.example.com/A/{line}": rate for line, rate in lines.items()},
            SeriesKind.ADDRESS_QUERIES: {"server-unicom": lines["unicom"] * was_up / 60},
            SeriesKind.POOL_QUERIES: {"Unicom": lines["unicom"] * was_up / 60},
            SeriesKind.ADDRESS_LATENCY: {"server-unicom": 0.012 + step % 7 / 1000},
            SeriesKind.ADDRESS_UPTIME: {"server-unicom": was_up / 60},
        }
        at = now - (STEPS - 1 - step) * STEP
        table.add(at, {kind: {key: (60 * mean, 60) for key, mean in means.items()} for kind, means in sums.items()}, 60)
    state.mkdir(exist_ok=True)
    (state / SERIES).write_bytes(table.encode())
