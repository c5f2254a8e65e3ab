"""Runs programs in a network that a test sets up."""

from __future__ import annotations

import os
import subprocess
import sys
from pathlib import Path

import pytest

import trunkline


def run_in_network_namespace(prepare: str, program: str, *, raw: bool) -> str:
    """The output of a Python program in a new network namespace, after these shell commands."""
    run = f'ip link set lo up && {prepare} && exec setpriv --bounding-set {"+" if raw else "-"}net_raw "$0" -c "$1"'
    home = {**os.environ, "PYTHONPATH": str(Path(trunkline.__file__).parents[1])}
    command = ["unshare", "--net", "sh", "-c", run, sys.executable, program]
    try:
        done = subprocess.run(command, capture_output=True, text=True, timeout=120, env=home)
    except FileNotFoundError:
        pytest.skip("unshare is not installed")
    if "unshare failed" in done.stderr:
        pytest.skip("a network namespace takes a privilege")
    return done.stdout + done.stderr
