"""Forwards NOTIFY messages to the one node that transfers secondary zones for the cluster. The messages travel in the
status that each node sends."""

import asyncio
import time
from collections.abc import Callable

from trunkline.replication.members import Members

SEND_DELAY = 0.2
"""Seconds within which NOTIFY messages for several zones are passed on together."""

MAX_ZONES = 100
"""The most zones whose last NOTIFY is listed in the status of a node."""


class NotifiedZones:
    """Calls `compare` with each zone for which any node got a NOTIFY. `compare` checks the zone's serial at its primary
    server.

    The call is made only on the node that sends the alerts, because that node also transfers the zones.
    """

    def __init__(self, members: Members, compare: Callable[[str], None], send_status: Callable[[], None]) -> None:
        self._send_status = send_status
        self._members = members
        self._compare = compare
        self._handled: dict[tuple[str, str], float] = {}
        """The time of the last NOTIFY that was handled, by node and zone."""
        self._send_timer: asyncio.TimerHandle | None = None
        members.listeners.append(self._handle_others)

    def notify(self, zone: str) -> None:
        """Handles a NOTIFY that a primary server sent to this node."""
        if self._members.is_alerting():
            self._compare(zone)
            return
        notified = self._members.notified
        notified.pop(zone, None)  # moves the zone to the end
        notified[zone] = time.time()
        if len(notified) > MAX_ZONES:
            oldest = next(iter(notified))
            del notified[oldest]
        if self._send_timer is None:
            self._send_timer = asyncio.get_running_loop().call_later(SEND_DELAY, self._send)

    def _send(self) -> None:
        self._send_timer = None
        self._send_status()

    def _handle_others(self) -> None:
        """Handles the NOTIFY messages that are new in the statuses of the other nodes."""
        if not self._members.is_alerting():
            return
        notify_times = {}
        for member in self._members.others():
            for zone, notified_at in member.notified.items():
                notify_times[member.name, zone] = notified_at
                if self._handled.get((member.name, zone)) != notified_at:
                    self._compare(zone)
        self._handled = notify_times
