"""Sets up logging to standard error, as text or JSON. Also limits how many log lines clients can cause."""

import logging
import os
import re
import select
import sys
import threading
import time
import warnings
from collections.abc import Callable, Hashable
from contextlib import suppress
from functools import partialmethod
from typing import Any

import structlog
from structlog.typing import EventDict, Processor, WrappedLogger

log: Any = structlog.get_logger("trunkline")

_BREAKS_A_LINE = re.compile(r"[\x00-\x1f\x7f-\x9f\u2028-\u202e\u2066-\u2069]")
"""Control characters, and the Unicode characters that end a line or change the text direction."""

WRITE_TIMEOUT_MS = 200
"""Milliseconds for which writing a line may block this process."""

MAX_WRITE_SIZE = 1000
"""Number of characters that can be written without blocking when standard error is ready."""

QUERIES = "trunkline.queries"
"""The logger of the query log. Its lines are always JSON, and contain the logger's name."""

AUDIT = "trunkline.audit"
"""The logger of changes and sign-ins. Its lines are always JSON too."""

LIMIT_INTERVAL = 600.0
"""The length of an interval in seconds. `LogLimit` allows each line only once per interval."""

MAX_LINES = 100
"""The number of different lines that `LogLimit` allows per interval."""


def set_up_logs(form: str) -> None:
    """Configures structlog, and redirects the warnings and errors of Python and of libraries to it.

    `form` is "text" or "json".
    """
    add_timestamp = structlog.processors.MaybeTimeStamper(fmt="iso", utc=True)
    is_utf8 = (sys.stderr.encoding or "utf-8").lower() == "utf-8"
    as_json: Processor = structlog.processors.JSONRenderer(ensure_ascii=not is_utf8)
    as_text: Processor = structlog.dev.ConsoleRenderer(colors=sys.stderr.isatty(), pad_event_to=0)
    in_chosen_form = as_json if form == "json" else as_text

    def render(logger: WrappedLogger, method: str, event: EventDict) -> Any:
        if logger.name in (QUERIES, AUDIT):
            return as_json(logger, method, {"logger": logger.name, **event})
        return in_chosen_form(logger, method, event)

    structlog.configure(
        processors=[
            structlog.processors.add_log_level,
            _on_one_line,
            add_timestamp,
            structlog.processors.format_exc_info,
            render,
        ],
        logger_factory=_StandardError,
    )
    logging.lastResort = _LibraryLog(logging.WARNING)
    for name in ("engineio.server", "socketio.server"):  # these libraries add their own handler unless a level is set
        logging.getLogger(name).setLevel(logging.ERROR)
    warnings.showwarning = lambda message, category, *_, **__: log.warning(f"{category.__name__}: {message}")
    threading.excepthook = lambda raised: log.error("internal error in a thread", exc_info=raised.exc_value)
    sys.unraisablehook = lambda raised: log.error("internal error, ignored", exc_info=raised.exc_value)


def is_journal() -> bool:
    """Whether standard error leads to journald. JOURNAL_STREAM alone is no proof: child processes inherit it."""
    with suppress(OSError):
        file = os.fstat(sys.stderr.fileno())
        return os.environ.get("JOURNAL_STREAM") == f"{file.st_dev}:{file.st_ino}"
    return False


class _LibraryLog(logging.Handler):
    """Logs the warnings and errors of libraries."""

    def emit(self, record: logging.LogRecord) -> None:
        level = logging.ERROR if record.levelno >= logging.ERROR else logging.WARNING
        with suppress(TypeError, ValueError):  # the arguments do not fit the message
            structlog.get_logger(record.name).log(level, record.getMessage().strip(), exc_info=record.exc_info)


class LogLimit:
    """Limits how often lines are logged. `clock` returns monotonic time in seconds."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._until = 0.0
        self._logged: set[Hashable] = set()

    def allows(self, line: Hashable) -> bool:
        """Whether this line may be logged now. If so, it counts as logged."""
        now = self._clock()
        if now >= self._until:
            self._until = now + LIMIT_INTERVAL
            self._logged.clear()
        if line in self._logged or len(self._logged) >= MAX_LINES:
            return False
        self._logged.add(line)
        return True


def _on_one_line(logger: WrappedLogger, method: str, event: EventDict) -> EventDict:
    """Escapes control characters, so that text from users or servers cannot forge log lines or control a terminal."""
    text = str(event["event"])
    event["event"] = _BREAKS_A_LINE.sub(lambda match: match[0].encode("unicode_escape").decode(), text)
    return event


class _StandardError:
    """Writes log lines to standard error.

    A line that cannot be written is dropped, because a full disk or a stuck reader must not stop or delay the node.
    """

    _timeout = WRITE_TIMEOUT_MS
    """Milliseconds to wait for standard error, shared by all loggers. After a timeout it is 0 until a write works."""

    def __init__(self, name: str = "trunkline") -> None:
        self.name = name
        self._is_journal = is_journal()

    def _write(self, priority: int, message: str) -> None:
        prefix = f"<{priority}>" if self._is_journal else ""  # journald reads the priority from it: see sd-daemon(3)
        text = "".join(f"{prefix}{line}\n" for line in message.split("\n"))
        with suppress(OSError):
            for start in range(0, len(text), MAX_WRITE_SIZE):
                is_ready = _is_ready(_StandardError._timeout)
                _StandardError._timeout = WRITE_TIMEOUT_MS if is_ready else 0
                if not is_ready:
                    return
                sys.stderr.write(text[start : start + MAX_WRITE_SIZE])
                sys.stderr.flush()

    # The numbers are the priorities of syslog(3).
    debug = partialmethod(_write, 7)
    info = partialmethod(_write, 6)
    warning = partialmethod(_write, 4)
    error = partialmethod(_write, 3)
    critical = partialmethod(_write, 2)


def _is_ready(timeout: int) -> bool:
    """Waits until standard error can be written, and returns True. Returns False after `timeout` milliseconds.

    If standard error has no file descriptor to wait for, it counts as ready.
    """
    try:
        descriptor = sys.stderr.fileno()
    except OSError:
        return True
    poller = select.poll()
    poller.register(descriptor, select.POLLOUT)
    return bool(poller.poll(timeout))
