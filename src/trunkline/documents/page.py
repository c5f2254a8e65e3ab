"""The page that shows whether a name works, as an access domain states it: `/ping`, `/ 200 404` or `none`."""

import re
from functools import lru_cache
from typing import Annotated, Any, NamedTuple

from pydantic import BeforeValidator, StringConstraints

from trunkline.documents.monitors.status_codes import is_listed, normalize_entry
from trunkline.documents.values.words import items_of
from trunkline.reasons.reason import Reason

NO_PAGE = "none"
"""The name is no web site."""

DESCRIPTION = (
    "what shows that the name works: a path, followed by the right statuses unless they are 2xx and 3xx, such as "
    "`/ping` or `/ 200 404`; `none` for a name that is no web site. Default: the home page, compared with its past"
)

_PATH = re.compile(r"/[^?#\x00-\x20\x7f-\U0010ffff]*")
"""Without a query: that may be secret, and every server and viewer would get it."""


class StatedPage(NamedTuple):
    """Without `statuses`, 2xx and 3xx are right."""

    path: str
    statuses: tuple[int | str, ...]

    def accepts(self, status: int) -> bool:
        """Whether this status is right."""
        return is_listed(status, self.statuses or ("200-399",))


@lru_cache(4096)
def read_page(text: str) -> StatedPage:
    """Statuses without a path are those of the home page, which an empty text means too. Raises ValueError."""
    words = text.split()
    path = words.pop(0) if words and not words[0][0].isdigit() else "/"
    if not _PATH.fullmatch(path):
        raise ValueError(Reason("invalid_page"))
    return StatedPage(path, tuple(normalize_entry(status) for word in words for status in items_of(word)))


def _normalize_page(value: Any) -> str:
    """YAML reads `404` as a number, and `no` as false."""
    text = NO_PAGE if value is False else value
    if not isinstance(text, str | int):
        raise ValueError(Reason("invalid_page"))
    text = str(text).strip()
    if text.lower() in ("", NO_PAGE):
        return text.lower()
    path, statuses = read_page(text)
    return " ".join([path, *map(str, statuses)])


PageText = Annotated[str, StringConstraints(max_length=1000), BeforeValidator(_normalize_page)]
