"""A system that cannot build trunkline is told so before anything is downloaded."""

import subprocess
from pathlib import Path

import pytest

ROOT = Path(__file__).parents[2]


def check(folder: Path, **outputs: str) -> subprocess.CompletedProcess[str]:
    """Runs the check on a machine that has only these commands."""
    for command, output in outputs.items():
        (folder / command).write_text(f"#!/bin/sh\necho {output}\n")
        (folder / command).chmod(0o755)
    script = ROOT / "packaging" / "check_system.sh"
    return subprocess.run(["/bin/sh", script], env={"PATH": str(folder)}, capture_output=True, text=True)


@pytest.mark.parametrize(
    ("system", "library", "description"),
    [
        ("Darwin", "", "Darwin"),
        ("Linux", "", "Linux without glibc"),
        ("Linux", "glibc 2.17", "Linux with glibc 2.17"),
        ("Linux", "glibc 2.27", "Linux with glibc 2.27"),
    ],
)
def test_an_unsupported_system_gets_the_docker_command_of_the_guide(tmp_path, system, library, description):
    done = check(tmp_path, uname=system, getconf=library)
    assert done.returncode == 1
    assert f"this is {description}." in done.stderr
    [command] = [line.strip() for line in done.stderr.splitlines() if "docker" in line]
    assert command in (ROOT / "docs" / "installing.md").read_text()


@pytest.mark.parametrize("library", ["glibc 2.28", "glibc 2.41.9000"])
def test_a_supported_system_needs_only_a_compiler(tmp_path, library):
    assert "needs a C compiler" in check(tmp_path, uname="Linux", getconf=library).stderr
    assert check(tmp_path, cc="").returncode == 0
