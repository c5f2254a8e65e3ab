"""`make install` fetches Rust only where it is missing or too old, and names a package if it cannot."""

from __future__ import annotations

import subprocess
import sys
from pathlib import Path

import pytest

SCRIPT = Path(__file__).parents[2] / "scripts" / "fetch_rust.py"


def fetch_offline(home: Path, **scripts: str) -> subprocess.CompletedProcess[str]:
    """Runs the script on a machine that has only these commands, and no package index."""
    for command, script in scripts.items():
        (home / command).write_text(f"#!/bin/sh\n{script}\n")
        (home / command).chmod(0o755)
    environment = {"PATH": str(home), "HOME": str(home), "PIP_NO_INDEX": "1"}
    return subprocess.run([sys.executable, SCRIPT, home / "rust"], env=environment, capture_output=True, text=True)


@pytest.mark.parametrize("version", ["1.85.0", "1.100.0-nightly"])
def test_a_rust_that_is_new_enough_is_used(tmp_path: Path, version: str) -> None:
    done = fetch_offline(tmp_path, cargo=f"echo cargo {version}", rustc=f"echo rustc {version}")
    assert (done.returncode, done.stdout, done.stderr) == (0, "", "")
    assert not (tmp_path / "rust").exists()


@pytest.mark.parametrize(
    ("scripts", "found"),
    [
        ({"cargo": "echo cargo 1.90.0", "rustc": "echo rustc 1.63.0"}, "this machine has 1.63.0"),
        ({"cargo": "echo no toolchain is configured >&2; exit 1"}, "none was found"),
    ],
)
def test_a_failed_download_names_a_package_and_leaves_no_commands(
    tmp_path: Path, scripts: dict[str, str], found: str
) -> None:
    done = fetch_offline(tmp_path, **scripts)
    assert done.returncode == 1
    assert f"needs Rust 1.85 or newer, and {found}" in done.stdout
    assert "apt install cargo-web" in done.stderr
    assert not (tmp_path / "rust" / "bin").exists()
