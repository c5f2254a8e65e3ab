"""Divides the US into its 13 western states and the rest. In the facts of a network, these parts are provinces."""

from collections.abc import Iterable, Iterator

from trunkline.lines.layer import Facts, Row, merge_adjacent

WESTERN_US = "western_us"
"""The name of the layer."""

WEST = "US-West"

NOT_WEST = "US-Other"
"""It has no line. An imported database needs it to overrule a lower layer that says WEST."""

US_PARTS = WEST, NOT_WEST


def rows_of_western_us(rows: Iterable[Row]) -> Iterator[Row]:
    """The rows of the western states, with no other facts."""
    west = Facts(province=WEST)
    western_rows = ((bits, first, last, west) for bits, first, last, facts in rows if facts.province == WEST)
    return merge_adjacent(western_rows)
