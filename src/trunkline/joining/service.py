"""The systemd services of the packages, which `trunkline join` starts."""

from __future__ import annotations

import subprocess
from dataclasses import dataclass
from pathlib import Path

from trunkline.documents.role import MemberRole
from trunkline.errors import NotReady
from trunkline.reasons.reason import Reason

UNITS = {MemberRole.NODE: "trunkline.service", MemberRole.AGENT: "trunkline-agent.service"}

STATE_ROOT = Path("/var/lib")
"""Where systemd creates the StateDirectory of a service."""


@dataclass(frozen=True, slots=True)
class Service:
    """An installed service, with its user and its state folder. The methods raise NotReady if systemctl fails."""

    unit: str
    user: str
    state: Path

    def stop(self) -> None:
        """Returns when it has stopped."""
        self._run("stop")

    def disable(self) -> None:
        """Stops it, also for later boots."""
        self._run("disable", "--now")

    def start(self) -> None:
        """Starts it, also at later boots. Does not wait until it is ready, which may take until a first check."""
        self._run("enable")
        self._run("restart", "--no-block")

    def reload(self) -> None:
        """Lets a new process take over from the running one. Does not wait for that."""
        self._run("reload", "--no-block")

    def _run(self, *arguments: str) -> None:
        result = _systemctl(*arguments, self.unit)
        if result.returncode:
            command = " ".join(result.args)
            raise NotReady(Reason("systemctl_failed", command=command, error=result.stderr.strip()))


def find_service(role: MemberRole) -> Service | None:
    """The service for this role; None if it is not installed, or the machine does not run systemd."""
    unit = UNITS[role]
    try:
        result = _systemctl("show", "--property=LoadState,User,StateDirectory", unit)
    except FileNotFoundError:
        return None
    properties = dict(line.split("=", 1) for line in result.stdout.splitlines() if "=" in line)
    if properties.get("LoadState") != "loaded" or not properties.get("StateDirectory"):
        return None
    return Service(unit, properties.get("User", ""), STATE_ROOT / properties["StateDirectory"])


def _systemctl(*arguments: str) -> subprocess.CompletedProcess[str]:
    command = ["systemctl", *arguments]
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, check=False)
