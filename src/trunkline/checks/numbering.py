"""Numbers the reports and lookups of this process; see `health.report_order`."""

from __future__ import annotations

import secrets
from dataclasses import replace
from itertools import count
from typing import TypeVar

from trunkline.health.lookup import Lookup
from trunkline.health.observation import Report
from trunkline.health.report_order import MAX_FIRST_SEQUENCE

T = TypeVar("T", Report, Lookup)


class Numbering:
    """Gives out rising sequence numbers."""

    def __init__(self) -> None:
        self._numbers = count(1 + secrets.randbelow(MAX_FIRST_SEQUENCE))

    def numbered(self, result: T) -> T:
        """The report or lookup with the next number."""
        return replace(result, sequence=next(self._numbers))
