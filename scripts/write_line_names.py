"""Writes the names of all lines to a CSV file, from which documents read them. `make docs` runs it."""

import csv
import io
from pathlib import Path

from trunkline.lines.catalogue import Category, catalogue

NAMES = Path(__file__).parent.parent / "src" / "trunkline" / "documents" / "data" / "line_names.csv"


def text_of_names() -> str:
    """One row per line: code, English name, Chinese name, parent, and 1 if it is a carrier's."""
    output = io.StringIO()
    rows = csv.writer(output, lineterminator="\n")
    rows.writerow(("code", "name", "zh", "parent", "carrier"))
    for line in catalogue().values():
        rows.writerow((line.code, line.name, line.zh, line.parent, int(line.category is Category.ISP)))
    return output.getvalue()


if __name__ == "__main__":
    NAMES.write_text(text_of_names(), encoding="utf-8")
