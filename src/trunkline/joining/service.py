"""The systemd services of the packages, which `trunkline join` starts."""

import re
import shlex
import subprocess
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path

from trunkline.documents.role import MemberRole
from trunkline.errors import NotReady
from trunkline.reasons.reason import Reason

UNITS = {MemberRole.NODE: "trunkline.service", MemberRole.AGENT: "trunkline-agent.service"}

OPTIONS_FILES = {
    UNITS[MemberRole.NODE]: "/etc/trunkline/options",
    UNITS[MemberRole.AGENT]: "/etc/trunkline/agent-options",
}

_ASSIGNMENT = re.compile(r"""^[ \t]*(\w+)[ \t]*=[ \t]*("[^"]*"|'[^']*'|.*)""", re.MULTILINE)
"""A variable and its value in an EnvironmentFile."""

STATE_ROOT = Path("/var/lib")
"""Where systemd creates the StateDirectory of a service."""


@dataclass(frozen=True, slots=True)
class Service:
    """An installed service, with its user and its state folder. The methods raise NotReady if systemctl fails."""

    unit: str
    user: str
    state: Path

    @property
    def options_file(self) -> str:
        """The file in which operators set its variables."""
        return OPTIONS_FILES[self.unit]

    def variables(self) -> dict[str, str]:
        """The environment that its unit gives it. As in systemd, the files win over the unit's own lines."""
        result = _systemctl("show", "--property=Environment,EnvironmentFiles", self.unit)
        variables = {}
        for words in re.findall(r"^Environment=(.*)", result.stdout, re.MULTILINE):
            for assignment in shlex.split(words):
                name, _, value = assignment.partition("=")
                variables[name] = value
        for path in re.findall(r"^EnvironmentFiles=(.*) \(ignore_errors=", result.stdout, re.MULTILINE):
            with suppress(FileNotFoundError):
                text = Path(path).read_text(errors="replace").replace("\\\n", "")
                variables |= {name: value.strip().strip("\"'") for name, value in _ASSIGNMENT.findall(text)}
        return variables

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
    return subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, errors="replace", check=False)
