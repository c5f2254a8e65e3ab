"""Regular expressions that a reply must match, or must not match.

They are run by RE2, whose time is at most proportional to the size of the pattern times the length of the reply.
Python's `re` module backtracks, so with it a pattern such as `(a+)+$` could block all checks for years.
"""

from functools import lru_cache
from typing import Annotated, Any, ClassVar

from pydantic import Field, StringConstraints
lazy import re2

from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.monitors.monitor import PortMonitor
from trunkline.documents.monitors.payload import quoted
from trunkline.documents.reading.secrecy import HARMLESS
from trunkline.reasons.reason import Reason, reason_of

SEARCHED_BYTES = 64 * 1024
"""How many bytes at the beginning of a reply are searched for patterns."""

MAX_PATTERN_SIZE = 2_500
"""The maximum number of instructions in a compiled pattern. With this many, the slowest search takes about a second."""

MAX_PATTERN_MEMORY = 1024 * 1024
"""The maximum memory in bytes for a compiled pattern and its cache of states."""

Pattern = Annotated[str, StringConstraints(strip_whitespace=False, min_length=1, max_length=1000)]


class PatternMonitor(PortMonitor):
    """A monitor that can search its reply for regular expressions."""

    is_binary: ClassVar[bool] = False
    """Whether `.` and `\\xff` in a pattern stand for a byte. Otherwise they stand for a character in UTF-8."""

    pattern: Annotated[Pattern | None, HARMLESS] = Field(
        None,
        description="a regular expression (RE2) that must match in the first 64 KiB of the reply; for HTTP, these "
        "include the status line and the headers",
    )
    absent_pattern: Annotated[Pattern | None, HARMLESS] = Field(
        None, description="like pattern, but the check fails if it matches"
    )

    @property
    def pattern_size(self) -> int:
        """The number of instructions in both compiled patterns, a measure of their cost; 0 without patterns."""
        patterns = [pattern for pattern in (self.pattern, self.absent_pattern) if pattern]
        return sum(_compiled(pattern, self.is_binary).programsize for pattern in patterns)

    def lacks_pattern(self, reply: bytes) -> bool:
        """Whether the monitor has a `pattern` that does not match."""
        return self.pattern is not None and not self._matches(self.pattern, reply)

    def has_absent_pattern(self, reply: bytes) -> bool:
        """Whether the monitor has an `absent_pattern` that matches."""
        return self.absent_pattern is not None and self._matches(self.absent_pattern, reply)

    def problems(self) -> FieldProblems:
        """See Monitor.problems."""
        yield from super().problems()
        for field, pattern in (("pattern", self.pattern), ("absent_pattern", self.absent_pattern)):
            if pattern is None:
                continue
            try:
                _compiled(pattern, self.is_binary)
            except ValueError as error:
                yield FieldProblem(field, reason_of(error))

    def _matches(self, pattern: str, reply: bytes) -> bool:
        return _compiled(pattern, self.is_binary).search(reply) is not None


@lru_cache(1024)
def _compiled(pattern: str, is_binary: bool) -> Any:
    """The pattern for searches in bytes. Raises ValueError with the reason if it is invalid or too large."""
    options = re2.Options()
    options.encoding = options.Encoding.LATIN1 if is_binary else options.Encoding.UTF8
    options.max_mem = MAX_PATTERN_MEMORY
    options.never_capture = True
    options.log_errors = False
    try:
        compiled = re2.compile(pattern.encode(), options)
    except re2.error as error:
        message = error.args[0].decode(errors="replace")
        if "too large" in message:
            raise ValueError(Reason("pattern_too_large")) from None
        raise ValueError(Reason("invalid_pattern", error=quoted(message))) from None
    if compiled.programsize > MAX_PATTERN_SIZE:
        raise ValueError(Reason("pattern_too_large"))
    return compiled
