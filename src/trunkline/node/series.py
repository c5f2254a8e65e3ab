"""Numbers over time in steps of equal length, for charts.

Each value is a mean: a sum, such as queries or latencies, and what it is divided by, such as seconds or responses.
"""

from __future__ import annotations

import json
import zlib
from array import array
from collections.abc import Collection, Iterator, Mapping
from threading import Lock

from trunkline.results.series import RANGES, Day, Series, SeriesKind
from trunkline.store.migration import series_keys

STEP, STEPS = RANGES["24h"]

MOST = 1000
"""Series that are kept of each kind."""

NEW = 200
"""Room for further series until the step ends. All ranges together take 50 MB at most, in memory and on disk."""

SPARSE = (SeriesKind.ACCESS_DOMAIN_LINE_QUERIES, SeriesKind.ADDRESS_QUERIES, SeriesKind.POOL_QUERIES)
"""Kinds whose keys are left out while they have no queries. They are divided by all seconds that were counted."""

SECONDS = "seconds"
"""The kind and the key of the series that has these seconds."""

Sums = Mapping[str, tuple[float, float]]
"""For each key an amount, and what to divide it by."""


class _Steps:
    """The amounts of a series and what they are divided by, one of each for every step."""

    __slots__ = ("amounts", "parts")

    def __init__(self, amounts: bytes, parts: bytes) -> None:
        self.amounts = array("f", amounts)
        self.parts = array("f", parts)

    def move(self, steps: int) -> None:
        for values in (self.amounts, self.parts):
            passed = min(steps, len(values))
            del values[:passed]
            values.extend([0.0] * passed)


class SeriesTable:
    """All series of one range: so many `steps` of `step` seconds. Thread-safe."""

    def __init__(self, step: int = STEP, steps: int = STEPS) -> None:
        self._lock = Lock()
        self._step = step
        self._steps = steps
        self._last = 0
        """The number of the newest step: seconds since the epoch divided by `step`."""
        self._kinds: dict[str, dict[str, _Steps]] = {kind: {} for kind in (*SeriesKind, SECONDS)}

    def add(self, at: float, sums: Mapping[SeriesKind, Sums], seconds: float = 0.0) -> bool:
        """Adds what was counted within `seconds` to the step of this time. Returns True if it is a new one."""
        with self._lock:
            is_new = self._move_to(int(at // self._step))
            for kind, found in (*sums.items(), (SECONDS, {SECONDS: (0.0, seconds)})):
                for key, (amount, part) in found.items():
                    if steps := self._series(kind, key):
                        steps.amounts[-1] += amount
                        steps.parts[-1] += part
            return is_new

    def fill_from(self, finer: SeriesTable) -> None:
        """Takes over the steps of which a table with shorter steps knows more, because it was saved later."""
        with self._lock, finer._lock:
            ratio = self._step // finer._step
            begins = finer._last - finer._steps + 1
            self._move_to(max(self._last, finer._last // ratio))
            numbers = range(max(begins // ratio, self._last - self._steps + 1), finer._last // ratio + 1)
            spans = {
                one - self._last - 1: slice(max(one * ratio - begins, 0), (one + 1) * ratio - begins) for one in numbers
            }
            for kind, known in finer._kinds.items():
                for key, source in known.items():
                    for index, span in spans.items():
                        parts = sum(source.parts[span])
                        if parts and (steps := self._series(kind, key)) and parts > steps.parts[index]:
                            steps.amounts[index] = sum(source.amounts[span])
                            steps.parts[index] = parts

    def read(self, kinds: Collection[SeriesKind], keys: Collection[str] = (), most: int = MOST) -> Day:
        """The series with these keys. Without keys, the `most` with the largest sums of each kind, in that order."""
        with self._lock:
            found = tuple(
                Series(kind, key, self._means(kind, key)) for kind in kinds for key in self._keys(kind, keys, most)
            )
            return Day(float((self._last - self._steps + 1) * self._step), self._step, found)

    def _series(self, kind: str, key: str) -> _Steps | None:
        """None if it is new, and there is no room for it."""
        known = self._kinds[kind]
        if key not in known and len(known) < MOST + NEW:
            known[key] = _Steps(bytes(4 * self._steps), bytes(4 * self._steps))
        return known.get(key)

    def _means(self, kind: SeriesKind, key: str) -> tuple[float | None, ...]:
        steps = self._kinds[kind][key]
        parts = (self._kinds[SECONDS].get(SECONDS, steps) if kind in SPARSE else steps).parts
        return tuple(round(one / part, 5) if part else None for one, part in zip(steps.amounts, parts, strict=True))

    def _keys(self, kind: str, keys: Collection[str], most: int) -> list[str]:
        known = self._kinds[kind]
        if keys and kind != SeriesKind.ACCESS_DOMAIN_LINE_QUERIES:
            return [key for key in keys if key in known]
        matching = (key for key in known if not keys or key in keys or key.rpartition("/")[0] in keys)
        return sorted(matching, key=lambda key: (-sum(known[key].amounts), key))[:most]

    def _move_to(self, step: int) -> bool:
        """Begins a new step. If the clock was set back, all steps are taken to be as much earlier."""
        passed = step - self._last
        self._last = step
        if passed > 0:
            for kind, known in self._kinds.items():
                for steps in known.values():
                    steps.move(passed)
                kept = self._keys(kind, (), MOST) if len(known) > MOST else known
                self._kinds[kind] = {key: known[key] for key in kept if any(known[key].parts)}
        return passed != 0

    def encode(self) -> bytes:
        """Everything as bytes: a checksum, a line of JSON with the names, and the numbers."""
        with self._lock:
            names = {kind: list(series) for kind, series in self._kinds.items()}
            head = {"step": self._step, "steps": self._steps, "last": self._last, "names": names}
            content = b"\n".join([json.dumps(head).encode(), b"".join(self._numbers())])
        return b"%08x\n%b" % (zlib.crc32(content), content)

    def _numbers(self) -> Iterator[bytes]:
        for known in self._kinds.values():
            for steps in known.values():
                yield steps.amounts.tobytes()
                yield steps.parts.tobytes()

    def load(self, encoded: bytes) -> None:
        """Replaces everything by what `encode` returned. Raises ValueError if that is damaged or has other steps."""
        checksum, _, content = encoded.partition(b"\n")
        if checksum != b"%08x" % zlib.crc32(content):
            raise ValueError("the checksum is wrong")
        line, _, numbers = content.partition(b"\n")
        head = json.loads(line)
        if (head["step"], head["steps"]) != (self._step, self._steps):
            raise ValueError("it has steps of another length")
        size = 4 * self._steps
        parts = (numbers[first : first + size] for first in range(0, len(numbers), size))
        kinds = {
            kind: {key: _Steps(next(parts), next(parts)) for key in keys} for kind, keys in series_keys(head).items()
        }
        with self._lock:
            self._last = head["last"]
            self._kinds = {kind: kinds.get(kind, {}) for kind in self._kinds}
