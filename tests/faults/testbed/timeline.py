"""The sequence of events: from the node's log, the servers, the fault and the comparison. It shows why a fault
failed."""

import threading
from pathlib import Path
from time import monotonic


class Timeline:
    """May be written to by any thread; times are seconds since `begins`."""

    def __init__(self) -> None:
        self.begins = monotonic()
        self._lines: list[tuple[float, str, str]] = []
        self._lock = threading.Lock()

    def note(self, source: str, text: str, at: float | None = None) -> None:
        """One line; `at` is a moment of the monotonic clock, now by default."""
        with self._lock:
            self._lines.append((monotonic() if at is None else at, source, text))

    def write(self, path: Path) -> None:
        """All lines in the order of time."""
        with self._lock:
            lines = sorted(self._lines, key=lambda line: line[0])
        path.write_text("".join(f"{at - self.begins:8.3f} {source:8} {text}\n" for at, source, text in lines))
