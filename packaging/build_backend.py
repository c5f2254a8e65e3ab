"""What pip builds with (PEP 517): maturin, and then the version from versions.py, which maturin cannot be given.

An editable installation keeps the version of the source, because its code changes without a build.
"""

import os
import subprocess
import sys
from pathlib import Path
from typing import Any

import fetch_rust
import maturin
from maturin import (  # noqa: F401  # the hooks that stay as they are
    build_editable,
    get_requires_for_build_editable,
    get_requires_for_build_sdist,
    get_requires_for_build_wheel,
    prepare_metadata_for_build_editable,
)
from versions import build_version, stamp, with_version

os.environ["MATURIN_NO_MISSING_BUILD_BACKEND_WARNING"] = "1"

Settings = dict[str, Any] | None

PACKAGING = Path(__file__).absolute().parent
RUST = PACKAGING.parent / ".cache" / "rust"


def provide_rust() -> None:
    """Fetches Rust as `make install` does. Otherwise maturin would run an installer without a known checksum."""
    if subprocess.run(["sh", PACKAGING / "check_system.sh"]).returncode:
        sys.exit(1)
    os.environ["PATH"] = os.pathsep.join([str(RUST / "bin"), *os.get_exec_path()])
    fetch_rust.main(RUST)


provide_rust()  # each hook runs in a new process, and looks for Cargo


def prepare_metadata_for_build_wheel(metadata_directory: str, config_settings: Settings = None) -> str:
    """The name of the folder with the metadata."""
    version = build_version()
    folder = Path(metadata_directory, maturin.prepare_metadata_for_build_wheel(metadata_directory, config_settings))
    metadata = folder / "METADATA"
    metadata.write_bytes(with_version(metadata.read_bytes().decode(), version).encode())
    return folder.rename(folder.with_name(f"trunkline-{version}.dist-info")).name


def build_wheel(wheel_directory: str, config_settings: Settings = None, metadata_directory: str | None = None) -> str:
    """The name of the wheel."""
    version = build_version()
    return stamp(Path(wheel_directory, maturin.build_wheel(wheel_directory, config_settings)), version).name


def build_sdist(sdist_directory: str, config_settings: Settings = None) -> str:
    """The name of the source archive."""
    version = build_version()
    return stamp(Path(sdist_directory, maturin.build_sdist(sdist_directory, config_settings)), version).name
