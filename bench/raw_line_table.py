"""Writes the embedded line table for `engine/benches/lines.rs`: `python -m raw_line_table FILE`.

Little-endian: how many classes, IPv4 ranges and IPv6 ranges there are, 32 bits each; for each class the number of its
carrier, 0 for none, 16 bits each; then the ranges as the engine takes them.
"""

from __future__ import annotations

import struct
import sys
from array import array
from pathlib import Path

from trunkline.lines.catalogue import Category, find_line
from trunkline.lines.embedded import embedded
from trunkline.lines.table import LineTable


def main(file: Path) -> None:
    """Writes the file and prints a summary."""
    table = embedded()
    clients = table.client_classes
    carriers = carrier_of_class(table)
    counts = clients.classes, len(clients.v4.classes), len(clients.v6.classes)
    ranges = (clients.v4.starts, clients.v4.classes, clients.v6.starts, clients.v6.classes)
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_bytes(struct.pack("<3I", *counts) + b"".join(column.tobytes() for column in (carriers, *ranges)))
    print(f"{file}: {counts[0]} classes, {counts[1]:,} IPv4 and {counts[2]:,} IPv6 ranges")


def carrier_of_class(table: LineTable) -> array[int]:
    """The carrier of each class, by its most general carrier line, so that all provinces of a carrier are equal."""
    numbers: dict[str, int] = {"": 0}
    carrier_numbers = array("H")
    for lines in table.classes:
        carriers = [line for line in lines if _is_carrier(line)]
        most_general = carriers[-1] if carriers else ""
        carrier_numbers.append(numbers.setdefault(most_general, len(numbers)))
    return carrier_numbers


def _is_carrier(code: str) -> bool:
    line = find_line(code)
    return line is not None and line.category is Category.ISP


if __name__ == "__main__":
    assert sys.byteorder == "little", "the benchmark reads little-endian numbers"
    main(Path(sys.argv[1]))
