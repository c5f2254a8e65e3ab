"""Fetches a Rust toolchain into FOLDER, unless the one on PATH can build the engine: `python fetch_rust.py FOLDER`.

Each file must have its known checksum, so any mirror will do. Nothing outside FOLDER is changed.
FOLDER/bin gets the commands, and the Makefile puts it first on PATH.
"""

from __future__ import annotations

import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
import tomllib
from http.client import HTTPException
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.request import urlopen

MANIFEST = Path(__file__).parents[1] / "engine" / "Cargo.toml"

OFFICIAL_SERVER = "https://static.rust-lang.org"

RUST_VERSION = "1.95.0"
CHANNEL_SHA256 = "821ff14e4c4a1cbe1e8915f35aff0a3fbbdf8d293ad48ab8f31e3b0440c581f9"
"""Of the file that lists the parts of that version, each with its own checksum."""

PARTS = ("rustc", "cargo", "rust-std")

RUSTUP_VERSION = "1.29.0"
RUSTUP_SHA256 = {
    "x86_64-unknown-linux-gnu": "4acc9acc76d5079515b46346a485974457b5a79893cfb01112423c89aeb5aa10",
    "aarch64-unknown-linux-gnu": "9732d6c5e2a098d3521fca8145d826ae0aaa067ef2385ead08e6feac88fa5792",
    "x86_64-unknown-linux-musl": "9cd3fda5fd293890e36ab271af6a786ee22084b5f6c2b83fd8323cec6f0992c1",
    "aarch64-unknown-linux-musl": "88761caacddb92cd79b0b1f939f3990ba1997d701a38b3e8dd6746a562f2a759",
}

TIMEOUT = 60
"""Seconds for which a server may be silent."""

COMMANDS = ("cargo", "rustc", "rustup")
WRAPPER = f"""#!/bin/sh
folder=$(cd "$(dirname "$0")/.." && pwd)
export RUSTUP_HOME="$folder/rustup" CARGO_HOME="$folder/cargo" RUSTUP_TOOLCHAIN={RUST_VERSION}
exec "$CARGO_HOME/bin/$(basename "$0")" "$@"
"""

REMEDY = """
Rust could not be fetched: {cause}
Install Rust {needed} or newer from your distribution, and run this again:

    apt install cargo-web    # Debian 12
    apt install cargo        # Debian 13
    dnf install cargo        # Fedora

Or name a mirror of Rust in RUSTUP_DIST_SERVER and RUSTUP_UPDATE_ROOT: see docs/installing.md."""


class FetchFailed(Exception):
    """Its text is the cause."""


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
    except FetchFailed as error:
        sys.exit(REMEDY.format(cause=error, needed=needed))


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
    target = f"{platform.machine()}-unknown-linux-{'gnu' if platform.libc_ver()[0] == 'glibc' else 'musl'}"
    if target not in RUSTUP_SHA256:
        raise FetchFailed(f"there is no checksum for {target}")
    folder.mkdir(parents=True, exist_ok=True)
    with TemporaryDirectory(dir=folder) as downloads:
        installer = download_all(Path(downloads), target)
        environment = os.environ | {
            "RUSTUP_HOME": str(folder / "rustup"),
            "CARGO_HOME": str(folder / "cargo"),
            "RUSTUP_DIST_SERVER": Path(downloads).as_uri(),
            "RUSTUP_INIT_SKIP_PATH_CHECK": "yes",
        }
        environment.pop("RUSTUP_TOOLCHAIN", None)
        options = ["--profile", "minimal", "--default-host", target, "--default-toolchain", RUST_VERSION]
        if subprocess.run([installer, "-y", "--quiet", "--no-modify-path", *options], env=environment).returncode:
            raise FetchFailed("rustup-init has failed")
    link_cargo_settings(folder / "cargo" / "config.toml")
    (folder / "bin").mkdir(exist_ok=True)
    for command in COMMANDS:
        (folder / "bin" / command).write_text(WRAPPER)
        (folder / "bin" / command).chmod(0o755)


def download_all(folder: Path, target: str) -> Path:
    """Makes the folder a mirror with only verified files, so that rustup needs no network. Returns the installer."""
    server = (os.environ.get("RUSTUP_DIST_SERVER") or OFFICIAL_SERVER).rstrip("/")
    rustup_server = (os.environ.get("RUSTUP_UPDATE_ROOT") or f"{server}/rustup").rstrip("/")
    installer = folder / "rustup-init"
    download(f"{rustup_server}/archive/{RUSTUP_VERSION}/{target}/rustup-init", installer, RUSTUP_SHA256[target])
    installer.chmod(0o755)
    channel = f"dist/channel-rust-{RUST_VERSION}.toml"
    download(f"{server}/{channel}", folder / channel, CHANNEL_SHA256)
    (folder / f"{channel}.sha256").write_text(CHANNEL_SHA256)
    packages = tomllib.loads((folder / channel).read_text())["pkg"]
    for part in PARTS:
        archive = packages[part]["target"][target]
        path = archive["xz_url"].removeprefix(f"{OFFICIAL_SERVER}/")
        download(f"{server}/{path}", folder / path, archive["xz_hash"])
    return installer


def download(url: str, file: Path, sha256: str) -> None:
    """urllib follows the redirects of mirrors, and reads only the proxy variables that it needs."""
    print(f"Downloading {file.name}", flush=True)
    file.parent.mkdir(parents=True, exist_ok=True)
    try:
        with urlopen(url, timeout=TIMEOUT) as response, file.open("wb") as content:
            shutil.copyfileobj(response, content)
    except (OSError, ValueError, HTTPException) as error:
        raise FetchFailed(f"{url}: {error}") from None
    with file.open("rb") as content:
        if hashlib.file_digest(content, "sha256").hexdigest() != sha256:
            raise FetchFailed(f"{url} is not the file that Rust has published: its SHA-256 differs")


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
