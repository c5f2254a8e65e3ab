"""Reports messages that are dropped at the listening addresses for proxies.

The sender of such a message gets no response, so it cannot learn why the message was dropped.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass

from trunkline.engine import ProxyDrops
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DNS_PROXY
from trunkline.runtime.logs import log

CLEAR_DELAY = 60.0
"""A cause is forgotten after this many seconds without a drop. Proxies send their health checks at shorter
intervals."""


@dataclass(frozen=True, slots=True)
class _RecentDrop:
    reason: Reason
    at: float
    is_repeated: bool


class ProxyDropWatch(Loop):
    """Logs the first drop for each cause, and reports causes that recur.

    A cause is reported as a problem only if a later step finds more drops, so that a stray packet causes no alert.
    """

    name = "proxy_drops"
    interval = 2.0

    def __init__(self, read_drops: Callable[[], Sequence[ProxyDrops]]) -> None:
        super().__init__()
        self._read_drops = read_drops
        self._counts: dict[str, int] = {}
        self._recent: dict[str, _RecentDrop] = {}

    async def step(self, now: Now) -> Outcome:
        """Compares the numbers of drops with the numbers at the last step."""
        self._recent = {cause: drop for cause, drop in self._recent.items() if now.monotonic - drop.at < CLEAR_DELAY}
        for drops in self._read_drops():
            if drops.times > self._counts.get(drops.cause, 0):
                self._counts[drops.cause] = drops.times
                self._note(drops, now)
        reasons = {cause: drop.reason for cause, drop in self._recent.items() if drop.is_repeated}
        if not reasons:
            return Outcome()
        reason = Reason(DNS_PROXY.code, causes=tuple(reasons.values()))
        return Outcome(findings=[Finding(DNS_PROXY, reason, tuple(reasons))])

    def _note(self, drops: ProxyDrops, now: Now) -> None:
        reason = _reason_for(drops)
        is_repeated = drops.cause in self._recent
        self._recent[drops.cause] = _RecentDrop(reason, now.monotonic, is_repeated)
        if not is_repeated:
            log.warning(str(Reason(DNS_PROXY.code, causes=(reason,))))


def _reason_for(drops: ProxyDrops) -> Reason:
    match drops.cause:
        case "untrusted":
            return Reason("proxy_untrusted", sender=drops.sender)
        case "no_header":
            return Reason("proxy_no_header", sender=drops.sender)
    return Reason("proxy_bad_header", sender=drops.sender)
