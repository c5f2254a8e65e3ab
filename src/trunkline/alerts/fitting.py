"""Shortens the title and the body of a message to the limit of a service."""

from bisect import bisect_left
from collections.abc import Callable, Sequence

from trunkline.alerts.limits import TextLimit
from trunkline.health.events import Message
from trunkline.reasons.reason import Language, Reason

MAX_TITLE = 240
"""Maximum number of characters of a title, and of an alert's line in a list, even if the service accepts more."""

MIN_BODY = 24
"""If there is no room for this many characters of body, only the title is sent."""

TITLE_PREFIX = "trunkline: "
"""The start of every title."""

TITLE_END_LENGTH = 22
"""A title that is too long loses its middle. It keeps at most this many characters of its end."""

ComposeMessage = Callable[[TextLimit], Message]
"""A function that composes a message to fit the text limit of a service."""

Fits = Callable[[str], bool]
"""A function that checks whether a text is within a limit."""


def fit_message(title: str, limit: TextLimit, compose_body: Callable[[Fits], str], footer: str = "") -> Message:
    """Builds a message within `limit`. `compose_body(fits)` must return a body for which `fits(body)` is true.
    `footer` is added if there is room.

    If there is hardly any room, the title is sent as the body.
    """
    max_title = min(MAX_TITLE, limit.title or MAX_TITLE)

    def title_fits(text: str) -> bool:
        return len(text) <= max_title and limit.size(text) <= limit.body

    title = without_middle(TITLE_PREFIX + title, title_fits)
    heading = f"{title}\r\n" if limit.title_counts_towards_body else ""

    def fits(body: str) -> bool:
        return limit.size(heading + body) <= limit.body

    has_room_for_body = fits("m" * MIN_BODY)
    body = compose_body(fits) if has_room_for_body else ""
    if not body:
        return Message(title="", body=title)
    if fits(body + footer):
        body += footer
    return Message(title, body)


def cut(text: str, language: Language, fits: Fits) -> str:
    """The text, or its beginning with a note on how much is missing; empty if nothing fits."""

    def beginning(length: int) -> str:
        return language(Reason("characters_left_out", text=text[:length].rstrip(), count=len(text) - length))

    if fits(text):
        return text
    length = largest_fitting(len(text), lambda length: fits(beginning(length)))
    return beginning(length) if length else ""


def fit_lines(full_text: str, lines: Sequence[str], language: Language, fits: Fits) -> str:
    """The whole text if it fits; otherwise as many of the first lines as fit, and a note on how many are left out."""

    def first_lines(line_count: int) -> str:
        left_out = Reason("lines_left_out", count=len(lines) - line_count)
        return "\n".join([*lines[:line_count], language(left_out)])

    if fits(full_text):
        return full_text
    line_count = largest_fitting(len(lines) - 1, lambda line_count: fits(first_lines(line_count)))
    return first_lines(line_count) if line_count else cut("\n".join(lines), language, fits)


def fits_title(text: str) -> bool:
    return len(text) <= MAX_TITLE


def without_middle(title: str, fits: Fits) -> str:
    """Shortens a title that does not fit by cutting out its middle. The end is kept, because it says what happened:
    "... is no longer available".

    If wide characters leave little room, less of the end is kept, so that the prefix "trunkline: " stays.
    """

    def shortened(start_length: int, end_length: int) -> str:
        return f"{title[:start_length]}...{title[len(title) - end_length :]}"

    if fits(title):
        return title
    end_length = min(TITLE_END_LENGTH, len(title) // 2)
    while end_length and not fits(shortened(len(TITLE_PREFIX), end_length)):
        end_length -= 1
    start_length = largest_fitting(len(title) - end_length, lambda length: fits(shortened(length, end_length)))
    return shortened(start_length, end_length)


def largest_fitting(limit: int, fits: Callable[[int], bool]) -> int:
    """The greatest number up to `limit` that fits; 0 if none does. Assumes that all smaller numbers fit too."""

    def is_too_large(number: int) -> bool:
        return not fits(number)

    # A binary search for the first number that is too large. Its index is the count of the numbers that fit, and
    # because the numbers start at 1, that count is also the greatest of them.
    numbers = range(1, limit + 1)
    return bisect_left(numbers, True, key=is_too_large)
