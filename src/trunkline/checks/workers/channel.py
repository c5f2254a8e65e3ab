"""The messages between a worker and its parent. Both run the same version, and share the monotonic clock."""

import asyncio
import pickle
from collections.abc import Callable
from typing import Any, NamedTuple, cast

from trunkline.checks.prober import Outcome
from trunkline.documents.monitors.requests import CheckCost
from trunkline.health.observation import Observation
from trunkline.reasons.reason import Reason

BEAT_INTERVAL = 0.25
"""The most seconds between two beats of a worker."""

MAX_WAITING = 128
"""So many checks may wait in a worker for their start. A longer queue would undo the priorities of `CheckQueue`."""

OTHER_VERSION = 3
"""The exit code of a worker that finds the files of another version than its parent's."""

LENGTH_BYTES = 4


class Beat(NamedTuple):
    """A sign of life. `begun` is the number of the last check that has begun, `load` the recent busy share, and
    `lateness` the seconds for which checks wait in the worker: for their start, or for a pattern search."""

    begun: int = 0
    load: float = 0.0
    lateness: float = 0.0
    is_behind: bool = False


def packed(outcome: Outcome) -> tuple[Any, ...]:
    """Plain values, because the parent would spend most of its time on unpickling classes."""
    seen, *rest = outcome
    cost = seen.cost and tuple(seen.cost)
    reason = seen.reason
    return (
        seen.ok,
        reason.code,
        reason.parameters,
        seen.latency,
        seen.load,
        cost,
        seen.is_empty,
        seen.seen_outlook,
        seen.is_client_error,
        seen.is_standby,
        seen.login,
        seen.is_rate_limited,
        *rest,
    )


def unpacked(values: tuple[Any, ...]) -> Outcome:
    ok, code, parameters, latency, load, cost, is_empty, outlook, is_client_error, is_standby, login, *rest = values
    is_rate_limited, *rest = rest
    reason = Reason(code, **dict(parameters))
    cost = cost and CheckCost(*cost)
    seen = Observation(
        ok,
        reason,
        latency,
        load,
        cost=cost,
        is_empty=is_empty,
        seen_outlook=outlook,
        is_client_error=is_client_error,
        is_standby=is_standby,
        login=login,
        is_rate_limited=is_rate_limited,
    )
    return Outcome(seen, *rest)


class Channel(asyncio.Protocol):
    """Carries messages to `take`. A message waits `delay` seconds for others, because each write wakes a process."""

    def __init__(self, take: Callable[[Any], None], on_close: Callable[[], object], delay: float) -> None:
        self._take = take
        self._on_close = on_close
        self._delay = delay
        self._unsent: list[object] = []
        self._received = bytearray()

    def send(self, message: object) -> None:
        if not self._unsent:
            asyncio.get_running_loop().call_later(self._delay, self._flush)
        self._unsent.append(message)

    def _flush(self) -> None:
        data = pickle.dumps(self._unsent)
        self._unsent.clear()
        if not self._transport.is_closing():
            self._transport.write(len(data).to_bytes(LENGTH_BYTES) + data)

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self._transport = cast(asyncio.Transport, transport)

    def data_received(self, data: bytes) -> None:
        self._received += data
        while len(self._received) >= (end := LENGTH_BYTES + int.from_bytes(self._received[:LENGTH_BYTES])):
            for message in pickle.loads(self._received[LENGTH_BYTES:end]):
                self._take(message)
            del self._received[:end]

    def connection_lost(self, exc: Exception | None) -> None:
        self._on_close()
