"""Formats tables as plain text that is also valid Markdown."""

import statistics
from collections.abc import Sequence


def columns(head: Sequence[str], rows: Sequence[Sequence[str]], text_columns: int = 1) -> str:
    """A padded table; the first `text_columns` columns are aligned left, all others right."""
    widths = [max(map(len, column)) for column in zip(head, *rows, strict=True)]
    rule = [("-" * width if column < text_columns else "-" * (width - 1) + ":") for column, width in enumerate(widths)]
    return "\n".join(_line(row, widths, text_columns) for row in (head, rule, *rows))


def spread(figures: Sequence[float], pattern: str) -> str:
    """The median, with minimum and maximum."""
    median, minimum, maximum = map(pattern.format, (statistics.median(figures), min(figures), max(figures)))
    return median if len(figures) == 1 else f"{median} ({minimum}..{maximum})"


def _line(cells: Sequence[str], widths: Sequence[int], text_columns: int) -> str:
    pairs = enumerate(zip(cells, widths, strict=True))
    padded = (cell.ljust(width) if column < text_columns else cell.rjust(width) for column, (cell, width) in pairs)
    return f"| {' | '.join(padded)} |"
