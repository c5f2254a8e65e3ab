"""Keeps the built-in line table that a node answered from before an upgrade, so that the upgrade moves no users.

Most nodes have a stored table, which an upgrade leaves alone. A cluster on etcd, or a node after a rollback, uses the
table in the package. So each start leaves a copy of that table in the state folder, where the next release finds it.
"""

import json
import lzma
from array import array
from pathlib import Path

from trunkline.errors import LineTableUnreadable
from trunkline.line_tables.tables import LineTables
from trunkline.lines.embedded import read_data
from trunkline.lines.ranges import ClientClasses, Ranges, pairwise_ranges, ranges_of
from trunkline.lines.table import LineTable
from trunkline.lines.table_file import unpack_table
from trunkline.runtime.disk import write_whole
from trunkline.runtime.logs import log
from trunkline.snapshot.format import read_client_classes

COPY = "built-in-lines.zlib"


def keep_former_table(tables: LineTables, snapshot: Path) -> None:
    """Stores the former built-in table if the node used it, and leaves a copy of the new one beside the snapshot."""
    copy = snapshot.with_name(COPY)
    packed = read_data("table.zlib")
    try:
        copied = copy.read_bytes() if copy.exists() else b""
        if copied == packed:
            return
        if tables.has_chosen_embedded and snapshot.exists():
            former = _former_table(copied, snapshot, tables.current.table)
            if former:
                tables.keep(former)
            else:
                log.warning("the former built-in line table is lost; with this version's, some users may change lines")
        write_whole(copy, packed)
    except OSError as error:
        log.warning(f"the built-in line table cannot be kept, so an upgrade may move users to other lines: {error}")


def _former_table(copied: bytes, snapshot: Path, new: LineTable) -> LineTable | None:
    try:
        return unpack_table(copied) if copied else _table_in_snapshot(snapshot.read_bytes(), new)
    except LineTableUnreadable:
        return None


def _table_in_snapshot(snapshot: bytes, new: LineTable) -> LineTable | None:
    """The table of the builds that left no copy. Their snapshot has its ranges, and the package its classes' lines.

    Where a custom line has replaced the class of a range, the lines below it come from the `new` table.
    """
    former = json.loads(lzma.decompress(read_data("former_classes.xz")))
    numbers = {tuple(lines): number for number, lines in enumerate(former["classes"])}
    former_count = len(numbers)
    saved = read_client_classes(snapshot)
    if saved is None or saved.private != former_count:  # the class of private addresses follows the table's own
        return None
    if not all(map(_is_sorted, saved.halves)):
        return None

    def without_custom_lines(saved_ranges: Ranges, new_ranges: Ranges) -> Ranges:
        firsts = []
        classes = array("H")
        for first, _, number, new_number in pairwise_ranges(saved_ranges, new_ranges):
            if number >= former_count:
                number = numbers.setdefault(new.classes[new_number], len(numbers))
            if not classes or number != classes[-1]:
                firsts.append(first)
                classes.append(number)
        return ranges_of(saved_ranges.bits, firsts, classes)

    v4, v6 = map(without_custom_lines, saved.halves, new.client_classes.halves, strict=False)
    return LineTable(ClientClasses(len(numbers), v4, v6), tuple(numbers), former["version"])


def _is_sorted(ranges: Ranges) -> bool:
    """A snapshot has no checksum, and the engine would refuse a table from a damaged one."""
    return len(ranges) > 0 and ranges.first(0) == 0 and min(ranges.lengths()) > 0
