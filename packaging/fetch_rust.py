"""Fetches a Rust toolchain into FOLDER, unless the one on PATH can build the engine: `python fetch_rust.py FOLDER`.
Further arguments are architectures for which it must be able to build, such as aarch64.

It comes from Rust's server or a mirror, as archives with known checksums. If these cannot be had, an installed client
of conda-forge fetches and verifies it. FOLDER/bin gets the commands, and the caller puts it first on PATH.
"""

import hashlib
import os
import platform
import re
import shutil
import subprocess
import sys
import tarfile
import tomllib
from collections.abc import Sequence
from http import HTTPStatus
from http.client import HTTPException
from pathlib import Path
from tempfile import TemporaryDirectory
from urllib.error import HTTPError
from urllib.request import urlopen

MANIFEST = Path(__file__).parents[1] / "engine" / "Cargo.toml"

OFFICIAL_SERVER = "https://static.rust-lang.org"

RUST_VERSION = "1.100.1"
RELEASE_DATE = "2026-11-27"
SHA256 = {
    "x86_64": {
        "cargo": "f0a81f7ea2e3238e85fadb3b9f5bc03111ed368697a04dd350567f6ed836d638",
        "rustc": "e8e8f0a79da23a7526aea34f2da59e96ea8f51e4ef5e5a3831f71f41e63a495e",
        "rust-std": "27c6ff8ce7d6a968dc98c74e0c214a92a1e7b61d7c2b027189040bc649a4bdc1",
        "clippy": "b52b5e99cefde12a46f861c39f335a4fc441e5c56bddf1f4884536ebf29a6fd7",
        "rustfmt": "26c96dbf9253c9be9c340233d91ca9e385095335fd8a97a2698373e188620461",
    },
    "aarch64": {
        "cargo": "c1996df187de68a3b637a211424ad17988c78eed483199067333081f38989ee9",
        "rustc": "1c195c642704e29d908f784e4df6b3fd90bc792f8ac8a1b222b1dfa36c8f9e40",
        "rust-std": "0d3133492cb063e54073458f05dc59d7ec05a944f6942f47854b6aef74b6ec26",
        "clippy": "36a39a923464d01444ec50b61704abbeefff2f226ad1b0b12e3081f6852aad9c",
        "rustfmt": "c6a64e6b7fd254fb1aa30c64dc41df583f55a3366f42831b1a2d3103701eeea4",
    },
}
"""Of each archive: its `xz_hash` in Rust's channel-rust-VERSION.toml. That file is not used, as mirrors rewrite it."""

CONDA_CLIENTS = ("micromamba", "mamba", "conda")

TIMEOUT = 60
"""Seconds for which a server may be silent."""

COMMANDS = ("rustc", "rustdoc", "rustfmt", "cargo-fmt", "cargo-clippy", "clippy-driver", "cargo")

REMEDY = """
Rust could not be fetched: {cause}
Install Rust {needed} or newer with rustup, and run this again:

    rustup toolchain install stable
    rustup default stable

Both rustup and this build take a mirror of Rust from RUSTUP_DIST_SERVER: see docs/installing.md."""

TARGET_REMEDY = """
Rust could not be fetched: {cause}
Run `rustup target add {targets}`, or build only for this machine, with ARCHITECTURES={machine}."""


class FetchFailed(Exception):
    """Its text is the cause."""


class Unavailable(FetchFailed):
    """The archives cannot be had, so another source may be tried. A changed archive ends the build instead."""


class NotOnServer(Unavailable):
    """The server responds, but lacks an archive. Some mirrors keep only the current Rust."""


def main(folder: Path, architectures: Sequence[str] = ()) -> None:
    needed = needed_version()
    versions = [version_of(command) for command in ("cargo", "rustc")]
    oldest = min(versions, key=numbers)
    if unknown := set(architectures) - {*SHA256, platform.machine()}:
        sys.exit(f"trunkline is not built for {min(unknown)}: choose from {' and '.join(SHA256)}")
    others = [architecture for architecture in architectures if architecture != platform.machine()]
    targets = " ".join(map(target_of, others))
    if numbers(oldest) < numbers(needed):
        finding = f"this machine has {oldest}" if oldest else "none was found"
        print(f"trunkline's engine needs Rust {needed} or newer, and {finding}.")
    elif all(map(can_build_for, others)):
        return
    else:
        print(f"This machine's Rust lacks the target {targets}.")
    print(f"Fetching Rust into {folder}.", flush=True)
    try:
        fetch(folder.absolute(), others)
    except (FetchFailed, OSError) as error:
        if others:
            sys.exit(TARGET_REMEDY.format(cause=error, targets=targets, machine=platform.machine()))
        sys.exit(REMEDY.format(cause=error, needed=needed))


def needed_version() -> str:
    return str(tomllib.loads(MANIFEST.read_text())["package"]["rust-version"])


def target_of(architecture: str) -> str:
    return f"{architecture}-unknown-linux-gnu"


def can_build_for(architecture: str) -> bool:
    """Whether the Rust on PATH has that standard library."""
    command = ["rustc", "--print", "target-libdir", "--target", target_of(architecture)]
    library = subprocess.run(command, capture_output=True, text=True).stdout.strip()
    return bool(library) and Path(library).is_dir()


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


def fetch(folder: Path, other_architectures: Sequence[str] = ()) -> None:
    """Writes the commands last, so that a failed download does not hide a Rust that is installed afterwards."""
    toolchain = folder / "toolchain"
    shutil.rmtree(toolchain, ignore_errors=True)
    folder.mkdir(parents=True, exist_ok=True)
    with TemporaryDirectory(dir=folder) as downloads:
        try:
            archives = download_all(Path(downloads), other_architectures)
        except Unavailable as cause:
            install_from_conda_forge(toolchain, Path(downloads), other_architectures, cause)
        else:
            for archive in archives:
                unpack(archive, toolchain)
    (folder / "bin").mkdir(exist_ok=True)
    for command in COMMANDS:
        link = folder / "bin" / command
        link.unlink(missing_ok=True)
        link.symlink_to(f"../toolchain/bin/{command}")


def download_all(folder: Path, other_architectures: Sequence[str]) -> list[Path]:
    """Returns the verified archives."""
    machine = platform.machine()
    if machine not in SHA256:
        raise Unavailable(f"its archives are known for {' and '.join(SHA256)}, and this machine is {machine}")
    server = (os.environ.get("RUSTUP_DIST_SERVER") or OFFICIAL_SERVER).rstrip("/")
    parts = [(part, machine) for part in SHA256[machine]]
    parts += [("rust-std", architecture) for architecture in other_architectures]
    try:
        return download_from(server, parts, folder)
    except NotOnServer:
        if server == OFFICIAL_SERVER:
            raise
    print(f"The mirror lacks Rust {RUST_VERSION}, so Rust's own server is tried.", flush=True)
    try:
        return download_from(OFFICIAL_SERVER, parts, folder)
    except Unavailable as cause:
        raise Unavailable(f"the mirror lacks Rust {RUST_VERSION}; {cause}") from None


def download_from(server: str, parts: Sequence[tuple[str, str]], folder: Path) -> list[Path]:
    """`parts` has the name and the architecture of each archive."""
    archives = []
    for part, architecture in parts:
        archive = folder / f"{part}-{RUST_VERSION}-{target_of(architecture)}.tar.xz"
        download(f"{server}/dist/{RELEASE_DATE}/{archive.name}", archive, SHA256[architecture][part])
        archives.append(archive)
    return archives


def download(url: str, file: Path, sha256: str) -> None:
    """urllib follows the redirects of mirrors, and reads only the proxy variables that it needs."""
    print(f"Downloading {file.name}", flush=True)
    try:
        with urlopen(url, timeout=TIMEOUT) as response, file.open("wb") as content:
            shutil.copyfileobj(response, content)
    except HTTPError as error:
        error.close()
        failure = NotOnServer if error.code == HTTPStatus.NOT_FOUND else Unavailable
        raise failure(f"{url}: {error}") from None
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


def install_from_conda_forge(
    toolchain: Path, downloads: Path, other_architectures: Sequence[str], cause: Unavailable
) -> None:
    """The client knows the user's mirror, and compares each package with the checksum in the channel's index."""
    client = next(filter(shutil.which, CONDA_CLIENTS), None)
    if not client:
        raise cause
    print(f"{cause}\nFetching Rust from conda-forge instead, with {client}.", flush=True)
    options = ["--yes", "--quiet", "--prefix", str(toolchain), "--override-channels", "--channel", "conda-forge"]
    environment = os.environ | {"CONDA_PKGS_DIRS": str(downloads)}
    libraries = [f"rust-std-{target_of(architecture)}" for architecture in other_architectures]
    # A channel may lack other architectures for some versions. Each library requires its own version of Rust.
    versions = f">={needed_version()},<={RUST_VERSION}" if libraries else f"={RUST_VERSION}"
    packages = [name + versions for name in ("rust", *libraries)]
    if subprocess.run([client, "create", *options, *packages], env=environment).returncode:
        raise FetchFailed(f"{cause}; {client} has failed too")


if __name__ == "__main__":
    try:
        main(Path(sys.argv[1]), sys.argv[2:])
    except KeyboardInterrupt:
        sys.exit(130)
