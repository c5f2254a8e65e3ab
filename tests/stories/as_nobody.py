"""Runs a node as the user `nobody`, and reads which privileges it has."""

import os
import pwd
import sys
import sysconfig
from pathlib import Path

import pytest

from trunkline import __file__ as program

NOBODY = pwd.getpwnam("nobody").pw_uid


def make_readable(path: str) -> bool:
    return all(file.stat().st_mode & 0o005 == 0o005 for file in Path(path).resolve().parents)


def command() -> tuple[list[str], dict[str, str]]:
    """A Python that every user can read, with the packages of this one, and the environment that it needs."""
    if not make_readable(program):
        pytest.skip(f"the user nobody cannot read {program}: clone into a folder that every user can read")
    python = str(Path(sys.executable).resolve())  # its links may lead through a home folder
    if not make_readable(python):
        pytest.skip(f"the user nobody cannot read {python}")
    packages = os.pathsep.join([str(Path(program).parents[1]), sysconfig.get_path("purelib")])
    return [python, "-m", "trunkline"], {"PYTHONPATH": packages}


def rights(pid: int) -> dict[str, str]:
    lines = Path(f"/proc/{pid}/status").read_text().splitlines()
    return {name: " ".join(value.split()) for name, _, value in (line.partition(":") for line in lines)}


def threads_run_as_nobody(pid: int) -> None:
    for thread in Path(f"/proc/{pid}/task").iterdir():
        privileges = rights(int(thread.name))
        assert privileges["Uid"] == " ".join([str(NOBODY)] * 4)
        assert "0" not in privileges["Gid"].split() + privileges["Groups"].split()
        assert all(int(privileges[kind], 16) == 0 for kind in ("CapInh", "CapPrm", "CapEff", "CapAmb"))
