"""Numbers over time in steps of equal length, for charts.

Each value is a mean: an amount, such as queries or latencies, divided by a divisor, such as seconds or responses.
"""

import json
import zlib
from array import array
from collections.abc import Collection, Iterator, Mapping
from threading import Lock

from trunkline.results.series import RANGES, Day, Series, SeriesKind
from trunkline.store.migration import series_keys

STEP, STEPS = RANGES["24h"]

MAX_SERIES = 1000
"""The maximum number of series of each kind that are kept when a step ends. The largest series are kept."""

MAX_NEW_SERIES = 200
"""Series of each kind that may be added on top of MAX_SERIES until the step ends. With these limits, all ranges
together take at most 65 MB, in memory and on disk."""

SECONDS = "seconds"
"""The kind and the key of a special series. Its divisors are the seconds for which queries were counted."""

TOTAL_SECONDS = "total_seconds"
"""The key of a second series of the kind SECONDS: the seconds for which the queries of all nodes were known."""

SPARSE_KINDS = {
    SeriesKind.ACCESS_DOMAIN_LINE_QUERIES: SECONDS,
    SeriesKind.ADDRESS_QUERIES: SECONDS,
    SeriesKind.POOL_QUERIES: SECONDS,
    SeriesKind.ADDRESS_TOTAL_QUERIES: TOTAL_SECONDS,
    SeriesKind.POOL_TOTAL_QUERIES: TOTAL_SECONDS,
}
"""The kinds of series that get no entry for a step without queries, so that their own divisors are incomplete. Each
kind is mapped to the key of the SECONDS series whose divisors it uses instead."""

FLOAT_BYTES = array("f").itemsize

Sums = Mapping[str, tuple[float, float]]
"""An amount and its divisor for each key."""


class _Steps:
    """The amount and the divisor of each step of a series, the newest last."""

    __slots__ = ("amounts", "divisors")

    def __init__(self, amounts: bytes, divisors: bytes) -> None:
        self.amounts = array("f", amounts)
        self.divisors = array("f", divisors)

    def advance(self, steps: int) -> None:
        """Drops the oldest `steps` steps, and appends the same number of empty steps."""
        for values in (self.amounts, self.divisors):
            dropped = min(steps, len(values))
            del values[:dropped]
            values.extend([0.0] * dropped)


class SeriesTable:
    """All series of one range, which has `steps` steps of `step` seconds. Thread-safe."""

    def __init__(self, step: int = STEP, steps: int = STEPS) -> None:
        self._lock = Lock()
        self._step_seconds = step
        self._step_count = steps
        self._last_step = 0
        """The number of the newest step: seconds since the epoch, divided by the length of a step."""
        self._series: dict[str, dict[str, _Steps]] = {kind: {} for kind in (*SeriesKind, SECONDS)}
        """The series by kind and key."""

    @property
    def _first_step(self) -> int:
        return self._last_step - self._step_count + 1

    def add(self, at: float, sums: Mapping[SeriesKind, Sums], seconds: float = 0.0) -> bool:
        """Adds `sums` to the step that contains the time `at`, and returns whether that step is new.

        `seconds` is the length of the period in which the sums were counted.
        """
        with self._lock:
            is_new_step = self._move_to(int(at // self._step_seconds))
            for kind, sums_of_kind in sums.items():
                for key, (amount, divisor) in sums_of_kind.items():
                    self._add_to_last_step(kind, key, amount, divisor)
            self._add_to_last_step(SECONDS, SECONDS, 0.0, seconds)
            if SeriesKind.ADDRESS_TOTAL_QUERIES in sums:
                self._add_to_last_step(SECONDS, TOTAL_SECONDS, 0.0, seconds)
            return is_new_step

    def fill_from(self, finer: SeriesTable) -> None:
        """Fills gaps from `finer`, a table with shorter steps that was saved later. A step is replaced if `finer` has
        more data for the same period."""
        with self._lock, finer._lock:
            spans = self._advance_and_align(finer)
            for kind, series_by_key in finer._series.items():
                for key, source in series_by_key.items():
                    self._fill_series(kind, key, source, spans)

    def read(self, kinds: Collection[SeriesKind], keys: Collection[str] = (), limit: int = MAX_SERIES) -> Day:
        """The series with these keys. Without keys, up to `limit` series of each kind, the largest amounts first."""
        with self._lock:
            series = tuple(
                Series(kind, key, self._means(kind, key)) for kind in kinds for key in self._keys(kind, keys, limit)
            )
            return Day(float(self._first_step * self._step_seconds), self._step_seconds, series)

    def mean_of(self, kind: SeriesKind, keys: Collection[str]) -> list[float | None]:
        """The value of each step for these series together; None for a step without data. Not for SPARSE_KINDS."""
        with self._lock:
            found = [self._series[kind][key] for key in keys if key in self._series[kind]]
            amounts = map(sum, zip(*(steps.amounts for steps in found), strict=True))
            divisors = map(sum, zip(*(steps.divisors for steps in found), strict=True))
            means = [amount / divisor if divisor else None for amount, divisor in zip(amounts, divisors, strict=True)]
        return means or [None] * self._step_count

    def encode(self) -> bytes:
        """The contents of a file: a line with a checksum, a line of JSON with the keys, and the numbers."""
        with self._lock:
            names = {kind: list(series_by_key) for kind, series_by_key in self._series.items()}
            header = {"step": self._step_seconds, "steps": self._step_count, "last": self._last_step, "names": names}
            content = json.dumps(header).encode() + b"\n" + b"".join(self._encoded_arrays())
        return _checksum(content) + b"\n" + content

    def load(self, encoded: bytes) -> None:
        """Replaces all series with those in a file. Raises ValueError if the file is damaged or has other steps."""
        checksum, _, content = encoded.partition(b"\n")
        if checksum != _checksum(content):
            raise ValueError("the checksum is wrong")
        header_line, _, numbers = content.partition(b"\n")
        header = json.loads(header_line)
        if (header["step"], header["steps"]) != (self._step_seconds, self._step_count):
            raise ValueError("it has steps of another length")
        array_bytes = FLOAT_BYTES * self._step_count
        arrays = (numbers[start : start + array_bytes] for start in range(0, len(numbers), array_bytes))
        loaded = {}
        for kind, keys in series_keys(header).items():
            loaded[kind] = {key: _Steps(amounts=next(arrays), divisors=next(arrays)) for key in keys}
        with self._lock:
            self._last_step = header["last"]
            self._series = {kind: loaded.get(kind, {}) for kind in self._series}

    def _add_to_last_step(self, kind: str, key: str, amount: float, divisor: float) -> None:
        if steps := self._get_or_create(kind, key):
            steps.amounts[-1] += amount
            steps.divisors[-1] += divisor

    def _advance_and_align(self, finer: SeriesTable) -> Mapping[int, slice]:
        """Advances this table to the time of `finer`. Returns, for the index of each step that both tables cover, the
        slice of the steps of `finer` that lie within it."""
        ratio = self._step_seconds // finer._step_seconds
        last_shared = finer._last_step // ratio
        self._move_to(max(self._last_step, last_shared))
        first_shared = max(finer._first_step // ratio, self._first_step)
        spans = {}
        for step in range(first_shared, last_shared + 1):
            start = step * ratio - finer._first_step
            spans[step - self._first_step] = slice(max(start, 0), start + ratio)
        return spans

    def _fill_series(self, kind: str, key: str, source: _Steps, spans: Mapping[int, slice]) -> None:
        for index, span in spans.items():
            divisor = sum(source.divisors[span])
            if not divisor:
                continue
            target = self._get_or_create(kind, key)
            if target and divisor > target.divisors[index]:
                target.amounts[index] = sum(source.amounts[span])
                target.divisors[index] = divisor

    def _get_or_create(self, kind: str, key: str) -> _Steps | None:
        """The series with that key, created if necessary. None if the kind has reached its limit of series."""
        series_by_key = self._series[kind]
        if key not in series_by_key and len(series_by_key) < MAX_SERIES + MAX_NEW_SERIES:
            zeros = bytes(FLOAT_BYTES * self._step_count)
            series_by_key[key] = _Steps(zeros, zeros)
        return series_by_key.get(key)

    def _means(self, kind: SeriesKind, key: str) -> tuple[float | None, ...]:
        """The value of each step; None for a step without data."""
        steps = self._series[kind][key]
        divisors = steps.divisors
        if kind in SPARSE_KINDS and SPARSE_KINDS[kind] in self._series[SECONDS]:
            divisors = self._series[SECONDS][SPARSE_KINDS[kind]].divisors
        pairs = zip(steps.amounts, divisors, strict=True)
        return tuple(round(amount / divisor, 5) if divisor else None for amount, divisor in pairs)

    def _keys(self, kind: str, wanted: Collection[str], limit: int) -> list[str]:
        """The keys that `read` returns. The key of an access domain selects the series of all its lines."""
        existing = self._series[kind]
        if not wanted:
            return self._largest(kind, existing, limit)
        if kind != SeriesKind.ACCESS_DOMAIN_LINE_QUERIES:
            return [key for key in wanted if key in existing]
        matching = [key for key in existing if key in wanted or _without_line(key) in wanted]
        return self._largest(kind, matching, limit)

    def _largest(self, kind: str, keys: Collection[str], limit: int) -> list[str]:
        """The keys of the series with the largest total amounts, in descending order."""
        series_by_key = self._series[kind]
        return sorted(keys, key=lambda key: (-sum(series_by_key[key].amounts), key))[:limit]

    def _move_to(self, step: int) -> bool:
        """Makes `step` the newest step, and returns whether the newest step has changed.

        If the clock was set back, no data is dropped: the existing steps are just dated earlier.
        """
        elapsed_steps = step - self._last_step
        self._last_step = step
        if elapsed_steps > 0:
            for kind in self._series:
                self._advance(kind, elapsed_steps)
        return elapsed_steps != 0

    def _advance(self, kind: str, elapsed_steps: int) -> None:
        """Advances all series of a kind, and drops those without data. Above MAX_SERIES, drops the smallest too."""
        series_by_key = self._series[kind]
        for steps in series_by_key.values():
            steps.advance(elapsed_steps)
        keys = list(series_by_key)
        if len(keys) > MAX_SERIES:
            keys = self._largest(kind, keys, MAX_SERIES)
        self._series[kind] = {key: series_by_key[key] for key in keys if any(series_by_key[key].divisors)}

    def _encoded_arrays(self) -> Iterator[bytes]:
        for series_by_key in self._series.values():
            for steps in series_by_key.values():
                yield steps.amounts.tobytes()
                yield steps.divisors.tobytes()


def _without_line(key: str) -> str:
    """The access domain in a key such as "www.example.com/A/telecom"."""
    access_domain, _, _ = key.rpartition("/")
    return access_domain


def _checksum(content: bytes) -> bytes:
    return b"%08x" % zlib.crc32(content)
