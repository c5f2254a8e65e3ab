"""Asks systemd what it thinks of a unit."""

import subprocess


def complaints_about(unit):
    """It also reads the units that this machine has installed. What it says about those is left out."""
    done = subprocess.run(["systemd-analyze", "verify", "--man=no", unit], capture_output=True, text=True)
    assert done.returncode == 0, done.stderr
    lines = (done.stdout + done.stderr).splitlines()
    return [line for line in lines if not line.startswith(("/lib/systemd/", "/usr/lib/systemd/"))]
