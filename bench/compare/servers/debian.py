"""Installs missing servers and tools from Debian."""

import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

POLICY = Path("/usr/sbin/policy-rc.d")
"""If this script returns 101, installing a package does not start its service (see invoke-rc.d)."""


class NotInstalled(Exception):
    """A package is missing; the message says how to install it."""


def install(packages: Sequence[str]) -> None:
    """Installs missing packages, without starting their services. Raises NotInstalled."""
    missing = [package for package in packages if not version_of(package)]
    if not missing:
        return
    wanted = " ".join(missing)
    if not shutil.which("apt-get"):
        raise NotInstalled(f"{wanted} is not installed, and this system has no apt-get")
    if os.geteuid() != 0:
        raise NotInstalled(f"{wanted} is not installed: apt-get install {wanted}, or run this as root")
    print(f"Installing {wanted} from Debian; services are not started", flush=True)
    with _services_stay_down():
        # If the update fails, the installation fails too and is reported.
        subprocess.run(["apt-get", "update", "--quiet"], capture_output=True)
        command = ["apt-get", "install", "--yes", "--quiet", "--no-install-recommends", *missing]
        done = subprocess.run(command, env={**os.environ, "DEBIAN_FRONTEND": "noninteractive"}, capture_output=True)
    if done.returncode:
        raise NotInstalled(f"{wanted} cannot be installed: {done.stderr.decode(errors='replace').strip()[-300:]}")


def version_of(package: str) -> str:
    """The version of an installed package; empty if it is not installed."""
    command = ["dpkg-query", "--show", "--showformat=${db:Status-Status} ${Version}", package]
    if not shutil.which("dpkg-query"):
        return ""
    done = subprocess.run(command, capture_output=True, text=True)
    status, _, version = done.stdout.partition(" ")
    return version if status == "installed" else ""


@contextmanager
def _services_stay_down() -> Iterator[None]:
    """Prevents services from starting; an existing policy is not changed."""
    if POLICY.exists():
        yield
        return
    POLICY.write_text("#!/bin/sh\nexit 101\n")
    POLICY.chmod(0o755)
    try:
        yield
    finally:
        POLICY.unlink()
