"""Which Python the packages run."""

import re
import subprocess
from pathlib import Path

import pytest

NATIVE = Path(__file__).parents[2] / "packaging" / "native"


@pytest.mark.parametrize(
    ("installed", "default", "chosen"),
    [
        (["system/python3.11", "local/python3.14"], "", "local/python3.14"),
        (["system/python3.13", "local/python3.12"], "", "system/python3.13"),
        (["system/python3.11", "local/python3.11"], "", "local/python3.11"),
        (["system/python3.11", "local/python3.11", "local/python3.14"], "system/python3.11", "system/python3.11"),
    ],
)
def test_the_default_python_is_chosen_or_else_the_newest(installed, default, chosen, tmp_path):
    for name in installed:
        (tmp_path / name).parent.mkdir(exist_ok=True)
        (tmp_path / name).write_text(f"#!/bin/sh\necho {name}\n")
        (tmp_path / name).chmod(0o755)
    script = (NATIVE / "python.sh").read_text().replace("/usr/lib/trunkline", str(tmp_path))
    script = script.replace("/usr/bin/python3", str(tmp_path / default))
    assert subprocess.check_output(["sh", "-c", script], text=True).strip() == chosen


def test_the_script_knows_the_versions_that_are_built():
    scripts = [(NATIVE / name).read_text() for name in ("python.sh", "build.sh")]
    known, built = (re.findall(r"for \w+ in (3\.[\d. ]+);", script) for script in scripts)
    assert known == built != []
