"""Fetches a Rust toolchain into FOLDER, unless the one on PATH can build the engine: `python fetch_rust.py FOLDER`.

It comes from Rust's server or a mirror, as archives with known checksums. If these cannot be had, an installed client
of conda-forge fetches and verifies it. FOLDER/bin gets the commands, and the caller puts it first on PATH.
"""

from __future__ import annotations

import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
import tarfile
import tomllib
from http.client import HTTPException
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.request import urlopen

MANIFEST = Path(__file__).parents[1] / "engine" / "Cargo.toml"

OFFICIAL_SERVER = "https://static.rust-lang.org"

RUST_VERSION = "1.95.0"
RELEASE_DATE = "2026-04-16"
SHA256 = {
    "x86_64": {
        "cargo": "e74edd2cf7d0f1f1383b4f00eb90c843750bc489e2ccf7214e6476678a907425",
        "rustc": "8426a3d170a5879f5682f5fbdd024a1779b3951e7baba685af2d6dc32a6dfc15",
        "rust-std": "047ea7098803d3500fa1072e9cee5392697e21525559e4458128a2bf874aa382",
        "clippy": "ac779bc9839dd47180806b133e4e2563c4a34716284cd5b8fede8ef289f452ca",
        "rustfmt": "f1b2a7301513ffdd95ebf22ebbdd932e4d17fc806f748d93924740d0297b1396",
    },
    "aarch64": {
        "cargo": "7c070aeba9bbf12073646995a03f36c346bb5f541d0078ba6d9dc2a7adaaf6af",
        "rustc": "0fe3689eeaed603e5ef24572d11597d3edadaefd2cb181674ad621260f2501d2",
        "rust-std": "3a21b271b1ff973b94d69b25e7a39992f9fbcae1ab6d9475844a23e6ad3908ac",
        "clippy": "fb021e0c0fc2238be9266d7614f4a26bc372544c4cba3528d729ab24ad229fc9",
        "rustfmt": "64cce868f0f3d29f1524e11e9bab01ac9d538a31665fea1cd6b78af46a1c0a41",
    },
}
"""Of each archive: its `xz_hash` in Rust's channel-rust-VERSION.toml. That file is not used, as mirrors rewrite it."""

CONDA_CLIENTS = ("micromamba", "mamba", "conda")

TIMEOUT = 60
"""Seconds for which a server may be silent."""

COMMANDS = ("rustc", "rustdoc", "rustfmt", "cargo-fmt", "cargo-clippy", "clippy-driver", "cargo")

REMEDY = """
Rust could not be fetched: {cause}
Install Rust {needed} or newer from your distribution, and run this again:

    apt install cargo-web    # Debian 12
    apt install cargo        # Debian 13
    dnf install cargo        # Fedora

Or name a mirror of Rust in RUSTUP_DIST_SERVER: see docs/installing.md."""


class FetchFailed(Exception):
    """Its text is the cause."""


class Unavailable(FetchFailed):
    """The archives cannot be had, so another source may be tried. A changed archive ends the build instead."""


def main(folder: Path) -> None:
    needed = tomllib.loads(MANIFEST.read_text())["package"]["rust-version"]
    versions = [version_of(command) for command in ("cargo", "rustc")]
    oldest = min(versions, key=numbers)
    if numbers(oldest) >= numbers(needed):
        return
    finding = f"this machine has {oldest}" if oldest else "none was found"
    print(f"trunkline's engine needs Rust {needed} or newer, and {finding}.")
    print(f"Fetching Rust into {folder}.", flush=True)
    try:
        fetch(folder.absolute())
    except (FetchFailed, OSError) as error:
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
    toolchain = folder / "toolchain"
    shutil.rmtree(toolchain, ignore_errors=True)
    folder.mkdir(parents=True, exist_ok=True)
    with TemporaryDirectory(dir=folder) as downloads:
        try:
            archives = download_all(Path(downloads))
        except Unavailable as cause:
            install_from_conda_forge(toolchain, Path(downloads), cause)
        else:
            for archive in archives:
                unpack(archive, toolchain)
    (folder / "bin").mkdir(exist_ok=True)
    for command in COMMANDS:
        link = folder / "bin" / command
        link.unlink(missing_ok=True)
        link.symlink_to(f"../toolchain/bin/{command}")


def download_all(folder: Path) -> list[Path]:
    """Returns the verified archives."""
    machine = platform.machine()
    if machine not in SHA256:
        raise Unavailable(f"its archives are known for {' and '.join(SHA256)}, and this machine is {machine}")
    server = (os.environ.get("RUSTUP_DIST_SERVER") or OFFICIAL_SERVER).rstrip("/")
    archives = []
    for part, sha256 in SHA256[machine].items():
        archive = folder / f"{part}-{RUST_VERSION}-{machine}-unknown-linux-gnu.tar.xz"
        download(f"{server}/dist/{RELEASE_DATE}/{archive.name}", archive, sha256)
        archives.append(archive)
    return archives


def download(url: str, file: Path, sha256: str) -> None:
    """urllib follows the redirects of mirrors, and reads only the proxy variables that it needs."""
    print(f"Downloading {file.name}", flush=True)
    try:
        with urlopen(url, timeout=TIMEOUT) as response, file.open("wb") as content:
            shutil.copyfileobj(response, content)
    except (OSError, ValueError, HTTPException) as error:
        raise Unavailable(f"{url}: {error}") from None
    with file.open("rb") as content:
        if hashlib.file_digest(content, "sha256").hexdigest() != sha256:
            raise FetchFailed(f"{url} is not the file that Rust has published: its SHA-256 differs")


def unpack(archive: Path, toolchain: Path) -> None:
    """An archive has its programs and libraries in TOP/PART/bin and TOP/PART/lib."""
    print(f"Unpacking {archive.name}", flush=True)
    try:
        with tarfile.open(archive, "r:xz") as members:
            for member in members:
                path = Path(*Path(member.name).parts[2:])
                if member.isfile() and len(path.parts) > 1:
                    file = toolchain / path
                    file.parent.mkdir(parents=True, exist_ok=True)
                    with file.open("wb") as content:
                        shutil.copyfileobj(members.extractfile(member), content)
                    file.chmod(member.mode)
    except tarfile.CompressionError:
        raise FetchFailed(f"{sys.executable} cannot unpack it, because it was built without the module lzma") from None


def install_from_conda_forge(toolchain: Path, downloads: Path, cause: Unavailable) -> None:
    """The client knows the user's mirror, and compares each package with the checksum in the channel's index."""
    client = next(filter(shutil.which, CONDA_CLIENTS), None)
    if not client:
        raise cause
    print(f"{cause}\nFetching Rust from conda-forge instead, with {client}.", flush=True)
    options = ["--yes", "--quiet", "--prefix", str(toolchain), "--override-channels", "--channel", "conda-forge"]
    environment = os.environ | {"CONDA_PKGS_DIRS": str(downloads)}
    if subprocess.run([client, "create", *options, f"rust={RUST_VERSION}"], env=environment).returncode:
        raise FetchFailed(f"{cause}; {client} has failed too")


if __name__ == "__main__":
    try:
        main(Path(sys.argv[1]))
    except KeyboardInterrupt:
        sys.exit(130)
