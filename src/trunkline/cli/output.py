"""Tables, colours and texts for the terminal. A colour is never the only signal: a word always says the same."""

import time
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from datetime import timedelta

from rich.console import Console, ConsoleOptions, RenderableType, RenderResult
from rich.segment import Segment
from rich.table import Table
from rich.text import Text

from trunkline.cli.errors import escape
from trunkline.reasons.times import date_of
lazy from trunkline.documents.values.dns_name import unicode_name

Output = Iterator[RenderableType]
"""What a command prints, part by part."""

STYLES = {
    "ok": "green",
    "up": "green",
    "available": "green",
    "enabled": "green",
    "created": "green",
    "ready": "green",
    "reporting": "green",
    "not monitored": "cyan",
    "standby": "cyan",
    "changed": "yellow",
    "degraded": "yellow",
    "partly down": "yellow",
    "failed over": "yellow",
    "fewer servers": "yellow",
    "drain": "yellow",
    "drained": "yellow",
    "flapping": "yellow",
    "unsteady": "red",
    "no data": "yellow",
    "silent": "yellow",
    "stale": "yellow",
    "unchecked": "yellow",
    "deleted": "red",
    "down": "red",
    "expired": "red",
    "held": "red",
    "no page": "red",
    "not ready": "red",
    "overloaded": "red",
    "unavailable": "red",
    "disabled": "dim",
    "idle": "dim",
}
"""The colour of each word that names a state."""

HEALTH = {
    "ok": "up",
    "ok_alert": "degraded",
    "ok_no_monitor": "not monitored",
    "exceptional": "down",
    "alert": "down",
    "no_data": "no data",
}
"""The word that users see for each health value of the API."""

MAX_TABLE_ROWS = 1000
"""The most rows in the table of one kind. Formatting more rows takes seconds."""

MAX_ROWS = 40
"""The most changes or rows that are printed. A last line says how many more there are."""


@dataclass(frozen=True)
class Escaped:
    """Wraps something to print, and replaces the control characters in all of its texts."""

    content: RenderableType

    def __rich_console__(self, console: Console, options: ConsoleOptions) -> RenderResult:
        for text, style, control in console.render(self.content, options):
            yield Segment(text if control else escape(text), style, control)


def state_text(state: str) -> Text:
    """A state in its colour."""
    return Text(state, STYLES.get(state, ""))


def availability_text(*, enabled: bool, available: bool) -> Text:
    """The word "disabled", "available" or "unavailable" in its colour."""
    if not enabled:
        return state_text("disabled")
    return state_text("available" if available else "unavailable")


def health_text(health: str) -> Text:
    """A health value as the word that users see, in its colour."""
    return state_text(HEALTH.get(health, health))


def reason_beside(health: str, reason: str) -> str:
    """The reason to print beside a health value; empty if it would only repeat that value."""
    return "" if reason == HEALTH.get(health) else reason


def table(*columns: str, rows: Iterable[Iterable[RenderableType]] = ()) -> Table:
    """A table with these headers; long texts are wrapped within their column."""
    result = Table(box=None, header_style="bold", padding=(0, 2, 0, 0), pad_edge=False)
    for column in columns:
        result.add_column(column.upper(), overflow="fold")
    for row in rows:
        result.add_row(*row)
    return result


def grid(rows: Iterable[tuple[str, str | Text]]) -> Table:
    """Names with their values, one pair in each line."""
    result = Table.grid(padding=(0, 2, 0, 0))
    result.add_column(style="dim", no_wrap=True)
    result.add_column(overflow="fold")
    for name, value in rows:
        result.add_row(name, value)
    return result


def format_time(seconds: float | None) -> str:
    """A time in seconds since the epoch, as local time with its zone: 2030-03-31 02:00:00 UTC+8."""
    if seconds is None:
        return "never"
    return f"{date_of(seconds, None):%Y-%m-%d %H:%M:%S} {_zone_at(seconds)}"


def time_column(title: str) -> str:
    """The heading of a column of times, with the present zone."""
    return f"{title} ({_zone_at(time.time())})"


def time_cell(seconds: float | None) -> str:
    """A time for a column whose heading comes from `time_column`.

    The time zone is added only if it differs from the zone in the heading, as happens with daylight saving time.
    """
    return format_time(seconds).removesuffix(f" {_zone_at(time.time())}")


def _zone_at(seconds: float) -> str:
    """The local zone at that time: UTC, UTC+8 or UTC-3:30. Abbreviations such as CST have several meanings."""
    offset = int((date_of(seconds, None).utcoffset() or timedelta()).total_seconds())
    if not offset:
        return "UTC"
    hours, minutes = divmod(abs(offset) // 60, 60)
    sign = "+" if offset > 0 else "-"
    return f"UTC{sign}{hours}:{minutes:02}" if minutes else f"UTC{sign}{hours}"


def format_seconds(value: float | None) -> str:
    """A duration in seconds."""
    return "" if value is None else f"{value:g} s"


def ditto(text: str, above: str) -> Text:
    """The text, or a ditto mark if it is the same as in the row above."""
    return Text('"', "dim") if text == above else Text(text)


def document_title(kind: str, key: str) -> str:
    """A document in a sentence: `access domain www.example.com/A`."""
    return f"{kind_title(kind)} {display_key(key)}"


def kind_title(kind: str) -> str:
    """A kind in a sentence: `access domain`. The kind `place` is called location."""
    return "location" if kind == "place" else kind.replace("_", " ")


def display_key(key: str) -> str:
    """A key as it is printed. An internationalized domain name is in Unicode, followed by its ASCII form."""
    if "xn--" not in key:
        return key
    name, slash, type_ = key.partition("/")
    in_unicode = unicode_name(name)
    return key if in_unicode == name else f"{in_unicode}{slash}{type_} ({key})"


def count(number: int, noun: str) -> str:
    """A number with its noun: 1 pool, 2 pools, 2 addresses."""
    if number == 1:
        return f"1 {noun}"
    plural_ending = "es" if noun.endswith("s") else "s"
    return f"{number:,} {noun}{plural_ending}"


def first_names(names: Sequence[str], limit: int = 1) -> str:
    """The first `limit` names, and how many others there are: "a, b and 3 more"."""
    listed = ", ".join(names[:limit])
    left_out = len(names) - limit
    return f"{listed} and {left_out:,} more" if left_out > 0 else listed


def with_count(similar: Sequence[object], total: int = 0) -> str:
    """The first of similar messages, and how many others there are. `total` counts also those that are left out."""
    others = (total or len(similar)) - 1
    return f"{similar[0]} (and {others:,} more of this kind)" if others else str(similar[0])


def singular(section: str) -> str:
    """What one document of a section is called: `access domain` for `access_domains`."""
    plural_ending = "es" if section.endswith("sses") else "s"
    return kind_title(section.removesuffix(plural_ending))


def more(left_out: int, noun: str = "") -> Iterable[Text]:
    """The line that says how many rows were left out, if any."""
    if left_out > 0:
        yield Text(f"  … and {left_out:,} more {noun}".rstrip(), "dim")
