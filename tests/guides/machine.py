"""A machine of its own for pasted commands: namespaces with only loopback, and with private copies of system folders.

The addresses that the guides name are local there, and nothing else is reachable. All its processes end with it.
"""

import os
import shlex
import shutil
import signal
import subprocess
import sys
import threading
from collections.abc import Iterator, Mapping
from contextlib import contextmanager, suppress
from pathlib import Path

import pytest

from tests.guides.pages import ROOT
from tests.support.waiting import TIMEOUT

PROGRAMS = ("unshare", "nsenter", "ip", "make", "dig", "nsupdate", "curl", "useradd")
UNSHARE = ("unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc")
SET_UP = """
ip link set lo up
for network in 192.0.2.1/24 198.51.100.1/24 203.0.113.1/24 10.0.0.1/24; do ip address add $network dev lo; done
mount -t tmpfs tmpfs /run
for folder in /etc /usr/local/bin /var/backups /var/lib /var/log; do
    mkdir -p /run/changes$folder /run/work$folder
    mount -t overlay overlay -o lowerdir=$folder,upperdir=/run/changes$folder,workdir=/run/work$folder $folder
done
rm -rf /etc/hosts /etc/resolv.conf /etc/trunkline /usr/local/bin/trunkline
echo 127.0.0.1 localhost > /etc/hosts
echo nameserver 198.51.100.53 > /etc/resolv.conf
mkdir -p /etc/systemd/system
"""


class Process:
    """A shell script that was started on the machine. `output` has both of its streams so far."""

    def __init__(self, command: list[str], environment: Mapping[str, str]) -> None:
        self.output = ""
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        self._process = subprocess.Popen(command, env=environment, text=True, start_new_session=True, **streams)
        self._reader = threading.Thread(target=self._read, daemon=True)
        self._reader.start()

    def _read(self) -> None:
        with self._process.stdout as lines:
            for line in lines:
                self.output += line

    @property
    def is_running(self) -> bool:
        return self._reader.is_alive()

    def wait(self) -> int:
        """The exit code, when all of its processes have ended."""
        self._reader.join(TIMEOUT)
        assert not self.is_running, f"{self._process.args[-1]}\ndoes not end:\n{self.output}"
        return self._process.wait(TIMEOUT)

    def interrupt(self) -> None:
        """Like Ctrl-C."""
        if self._process.returncode is None:
            with suppress(ProcessLookupError):
                os.killpg(self._process.pid, signal.SIGINT)
        self.wait()


class Machine:
    """`programs` stands for `.venv/bin`; its subfolder `system` has `make`."""

    def __init__(self, pid: int, programs: Path) -> None:
        self.programs = programs
        namespaces = {"net": "net", "mount": "mnt", "pid": "pid_for_children"}
        self._enter = ["nsenter", *(f"--{option}=/proc/{pid}/ns/{name}" for option, name in namespaces.items())]

    def start(self, script: str, environment: Mapping[str, str]) -> Process:
        """Starts the script in the folder `PWD` of the environment."""
        script = f"cd {shlex.quote(environment['PWD'])}\n{script}"
        shell = ["env", "--default-signal=INT", "bash", "-e", "-o", "pipefail", "-c", script]
        return Process([*self._enter, *shell], environment)


@contextmanager
def running_machine(programs: Path) -> Iterator[Machine]:
    """Skips the test if this system cannot provide one."""
    if missing := [name for name in PROGRAMS if not shutil.which(name)]:
        pytest.skip(f"needs {', '.join(missing)}: `make tools` installs them")
    trial = subprocess.run([*UNSHARE, "sh", "-ec", SET_UP], capture_output=True, text=True, timeout=TIMEOUT)
    if trial.returncode:
        pytest.skip(f"needs root, for namespaces and overlay mounts: {trial.stderr.strip()}")
    _write_programs(programs)
    command = [*UNSHARE, "sh", "-ec", f'{SET_UP}exec "$0" -u -m tests.guides.launcher /run/launcher', sys.executable]
    environment = {"PATH": os.environ["PATH"], "PYTHONPATH": os.pathsep.join(sys.path), "LANG": "C.UTF-8"}
    with subprocess.Popen(command, env=environment, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as first:
        assert first.stdout.readline() == b"ready\n"
        yield Machine(first.pid, programs)


def _write_programs(folder: Path) -> None:
    """`python -m trunkline`, by which the demo starts its node, is forked too; `make` finds the build done."""
    python = shlex.quote(sys.executable)
    texts = {
        "trunkline": f"#!{sys.executable} -IS\n{(ROOT / 'tests' / 'guides' / 'forward.py').read_text()}",
        "python": f"""#!/bin/sh
[ "$1 $2" = "-m trunkline" ] || exec {python} "$@"
shift 2
exec "$(dirname "$0")/trunkline" "$@"
""",
        "system/make": f'#!/bin/sh\nexec {shutil.which("make")} --assume-old=.venv/.installed "$@"\n',
    }
    (folder / "system").mkdir()
    for name, text in texts.items():
        (folder / name).write_text(text)
        (folder / name).chmod(0o755)
    (folder / "activate").write_text(f'export PATH={shlex.quote(str(folder))}:"$PATH"\n')
