"""How often pages are updated: less often with many open pages, and on a busy machine."""

from dataclasses import dataclass
from pathlib import Path

CPU_SHARE = 0.3
"""The share of the machine's idle processor time that may be spent on reading the node's state and updating pages."""

MIN_IDLE_SHARE = 0.01
"""The lower limit of the measured idle share, which avoids a division by zero."""

PROC_STAT = Path("/proc/stat")
"""The first line of this file has the processor time of all cores together, with a column for each kind of use; see
proc_stat(5)."""

TIME_COLUMNS = 8
"""How many columns of PROC_STAT add up to the total time. The later columns count time that these already include."""

IDLE_COLUMN = 3


@dataclass(frozen=True, slots=True)
class Pacing:
    """The limits of the pause between two updates of the pages, in seconds."""

    min_pause: float = 0.25
    max_pause: float = 5.0

    def pause_after(self, update_seconds: float, idle_share: float) -> float:
        """The seconds to wait after an update that took `update_seconds` while `idle_share` of the CPU was idle."""
        usable_share = CPU_SHARE * max(idle_share, MIN_IDLE_SHARE)
        pause = update_seconds / usable_share
        return min(max(pause, self.min_pause), self.max_pause)


class CpuIdle:
    """Measures how idle the machine is."""

    def __init__(self, stat: Path = PROC_STAT) -> None:
        self._stat = stat
        self._last_ticks = (0,) * TIME_COLUMNS

    def share(self) -> float:
        """The idle share of all cores since the last call, from 0 to 1. The first call measures since boot."""
        ticks = self._read_ticks()
        elapsed = [current - previous for current, previous in zip(ticks, self._last_ticks, strict=True)]
        self._last_ticks = ticks
        return elapsed[IDLE_COLUMN] / max(sum(elapsed), 1)

    def _read_ticks(self) -> tuple[int, ...]:
        with self._stat.open(encoding="ascii") as file:
            _, *columns = file.readline().split()
        return tuple(int(column) for column in columns[:TIME_COLUMNS])
