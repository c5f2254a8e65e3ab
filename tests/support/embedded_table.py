"""Composes the line table once, for processes forked later: it is half of a node's start time."""

from tests.support.small_line_table import use_small_table
from trunkline.lines.embedded import embedded, with_provinces

use_small_table()
embedded()
with_provinces()
