"""Fetches a Rust toolchain into FOLDER, unless the one on PATH can build the engine: `python fetch_rust.py FOLDER`.

Nothing outside FOLDER is changed. FOLDER/bin gets the commands, and the Makefile puts it first on PATH.
"""

from __future__ import annotations

import os
import re
import subprocess
import sys
import tomllib
from pathlib import Path

MANIFEST = Path(__file__).parents[1] / "engine" / "Cargo.toml"
INSTALLER = "puccinialin>=0.1.14,<0.2"

INSTALL = """
import sys
from puccinialin import setup_rust
try:
    setup_rust(sys.argv[1])
except Exception as error:
    sys.exit(f"{type(error).__name__}: {error}")
"""
"""Runs in a process of its own, because the installer needs another version of httpx than trunkline."""

COMMANDS = ("cargo", "rustc", "rustup")
WRAPPER = """#!/bin/sh
folder=$(cd "$(dirname "$0")/.." && pwd)
export RUSTUP_HOME="$folder/rustup" CARGO_HOME="$folder/cargo" RUSTUP_TOOLCHAIN=stable
exec "$CARGO_HOME/bin/$(basename "$0")" "$@"
"""

REMEDY = """
Rust could not be fetched: see above. Install Rust {needed} or newer from your distribution, and run this again:

    apt install cargo-web    # Debian 12
    apt install cargo        # Debian 13
    dnf install cargo        # Fedora

Or name a mirror of Rust in RUSTUP_DIST_SERVER and RUSTUP_UPDATE_ROOT: see docs/installing.md."""


def main(folder: Path) -> None:
    needed = tomllib.loads(MANIFEST.read_text())["package"]["rust-version"]
    versions = [version_of(command) for command in ("cargo", "rustc")]
    oldest = min(versions, key=numbers)
    if numbers(oldest) >= numbers(needed):
        return
    finding = f"this machine has {oldest}" if oldest else "none was found"
    print(f"trunkline's engine needs Rust {needed} or newer, and {finding}.")
    print(f"Fetching Rust into {folder}; `make clean` removes it.", flush=True)
    try:
        fetch(folder.absolute())
    except subprocess.CalledProcessError:
        sys.exit(REMEDY.format(needed=needed))


def version_of(command: str) -> str:
    """Empty if the command is missing or does not work, like that of rustup without a toolchain."""
    try:
        output = subprocess.run([command, "--version"], capture_output=True, text=True).stdout
    except OSError:
        return ""
    version = re.search(r"\d+\.\d+\.\d+", output)
    return version[0] if version else ""


def numbers(version: str) -> list[int]:
    return [int(number) for number in re.findall(r"\d+", version)]


def fetch(folder: Path) -> None:
    """Writes the commands last, so that a failed download does not hide a Rust that is installed afterwards."""
    installer = folder / "installer"
    options = ["--quiet", "--disable-pip-version-check", "--no-cache-dir", "--upgrade", "--target", str(installer)]
    subprocess.run([sys.executable, "-m", "pip", "install", *options, INSTALLER], check=True)
    environment = os.environ | {"PYTHONPATH": str(installer), "RUSTUP_INIT_SKIP_PATH_CHECK": "yes"}
    environment.pop("RUSTUP_TOOLCHAIN", None)
    subprocess.run([sys.executable, "-S", "-c", INSTALL, folder], env=environment, check=True)
    link_cargo_settings(folder / "cargo" / "config.toml")
    (folder / "bin").mkdir(exist_ok=True)
    for command in COMMANDS:
        (folder / "bin" / command).write_text(WRAPPER)
        (folder / "bin" / command).chmod(0o755)


def link_cargo_settings(link: Path) -> None:
    """The user's settings may name a mirror of the crates, now or later."""
    cargo_home = Path(os.environ.get("CARGO_HOME") or Path.home() / ".cargo")
    link.unlink(missing_ok=True)
    link.symlink_to(cargo_home.absolute() / "config.toml")


if __name__ == "__main__":
    try:
        main(Path(sys.argv[1]))
    except KeyboardInterrupt:
        sys.exit(130)
