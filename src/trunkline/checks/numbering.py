"""Numbers the reports and lookups of this process; see `health.report_order`."""

from __future__ import annotations

import secrets
from dataclasses import replace
from itertools import count

from trunkline.health.observation import Report
from trunkline.health.report_order import MAX_FIRST_SEQUENCE


class Numbering:
    """Gives out rising sequence numbers."""

    def __init__(self) -> None:
        self._numbers = count(1 + secrets.randbelow(MAX_FIRST_SEQUENCE))

    def next_number(self) -> int:
        """A number that is higher than all earlier ones."""
        return next(self._numbers)

    def numbered(self, report: Report) -> Report:
        """The report with the next number."""
        return replace(report, sequence=self.next_number())
