"""Lists that are read repeatedly: only rows that changed are decoded again."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Generic, TypeVar

import httpx

from trunkline.client.decode import decode, rows_of
from trunkline.client.http import decoded

T = TypeVar("T")

SEPARATOR = b",\n"
"""The node puts each row on a line of its own, and no row contains a line break."""


class Rows(Generic[T]):
    """Remembers the last list of rows of this type: a row that did not change is the same object again."""

    def __init__(self, shape: type[T]) -> None:
        self._shape = shape
        self._known: dict[bytes, T] = {}

    def of(self, pages: Iterable[httpx.Response]) -> list[T]:
        """The rows of all pages; raises NotTrunkline if one is not JSON."""
        known: dict[bytes, T] = {}
        found = [row for page in pages for row in self._page(page, known)]
        self._known = known
        return found

    def _page(self, page: httpx.Response, known: dict[bytes, T]) -> Iterable[T]:
        lines = page.content.removeprefix(b"[").removesuffix(b"]").split(SEPARATOR)
        try:
            for line in lines:
                known[line] = self._known[line] if line in self._known else decode(line, self._shape)
        except ValueError:  # the page is empty, or a proxy reformatted it
            return decoded(page, rows_of(self._shape))
        return [known[line] for line in lines]
