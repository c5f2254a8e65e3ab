"""What pip builds with (PEP 517): maturin, and then the version from versions.py, which maturin cannot be given.

An editable installation keeps the version of the source, because its code changes without a build.
"""

from __future__ import annotations

import os
from pathlib import Path
from typing import Any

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
