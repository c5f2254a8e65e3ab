"""NOTICE names the files that have the data of others."""

import json
import re
from pathlib import Path

ROOT = Path(__file__).parents[2]


def test_the_notice_names_the_files_of_the_line_table() -> None:
    manifest = json.loads((ROOT / "src/trunkline/lines/data/manifest.json").read_text())
    assert set(re.findall(r"\w+\.(?:xz|zlib)", (ROOT / "NOTICE").read_text())) == set(manifest["files"])
