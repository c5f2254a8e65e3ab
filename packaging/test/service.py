"""Tests the installed native package as the service uses it, in a root folder and a network namespace of its own.

`service.py PACKAGE VERSION`: the tutorial on port 53 as the user trunkline, an upgrade to that package that is refused
without Python, the upgrade during queries, a clean stop, a removal.
"""

import os
import re
import shlex
import signal
import socket
import subprocess
import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from string import Template

SOURCE = Path(__file__).parents[2]
# The test has modules of its own, because it replaces those of the package.
sys.path += [str(SOURCE / "site-packages"), str(SOURCE / "examples" / "carrier-failover")]
from demo import MOBILE, Demo, run, wait_until_healthy  # noqa: E402

from trunkline.demo.processes import ExampleSetup, running  # noqa: E402

STATE = Path("/var/lib/trunkline")
UNIT = Path("/usr/lib/systemd/system/trunkline.service")
AGENT_UNIT = UNIT.with_name("trunkline-agent.service")
PYTHON = Path("/usr/local/bin/python3.15")
LAUNCHER = Path("/usr/lib/trunkline/bin/python3")
CAPABILITY = "-all,+net_bind_service"
AS_SERVICE = ["setpriv", "--reuid=trunkline", "--regid=trunkline", "--clear-groups"]
AS_SERVICE += [f"--inh-caps={CAPABILITY}", f"--ambient-caps={CAPABILITY}"]
PROGRAMS = ("/usr/lib/trunkline", "/usr/bin/trunkline", str(UNIT), str(AGENT_UNIT))


@dataclass(frozen=True)
class Packages:
    """The commands that upgrade and remove a package, and what a removal must delete. With the option `again` an
    upgrade accepts the installed version."""

    upgrade: tuple[str, ...]
    again: str
    remove: tuple[str, ...]
    deleted: tuple[str, ...]


DEB = Packages(
    ("apt-get", "install", "--yes", "--no-install-recommends"),
    "--reinstall",
    ("dpkg", "--purge", "trunkline"),
    (*PROGRAMS, "/etc/trunkline", "/var/lib/trunkline"),
)
# RPM knows no purge: the state stays. The root folder is a Debian, where RPM knows none of the packages that it needs.
RPM_DATABASE = ("--dbpath=/var/lib/rpm", "--nodeps")
RPM = Packages(
    ("rpm", *RPM_DATABASE, "--upgrade"), "--replacepkgs", ("rpm", *RPM_DATABASE, "--erase", "trunkline"), PROGRAMS
)


def service_command(setting: str, **variables: object) -> list[str]:
    """What systemd would run for ExecStart= or ExecReload=."""
    text = UNIT.read_text()
    options = re.findall(r'^Environment="OPTIONS=(.*)"$', text, re.MULTILINE)[0]
    command = re.findall(rf"^{setting}=(.*)$", text, re.MULTILINE)[0]
    known = {"STATE_DIRECTORY": STATE, "OPTIONS": options, **variables}
    return AS_SERVICE + shlex.split(Template(command).substitute(known))


class Service(ExampleSetup):
    """The node as the service runs it."""

    def run_node(self, command: list[str]) -> None:
        super().run_node(service_command("ExecStart"))


def node_processes() -> list[int]:
    """The processes of the service."""
    process_ids = []
    for folder in Path("/proc").glob("[0-9]*"):
        try:
            words = (folder / "cmdline").read_bytes().split(b"\0")
        except OSError:  # it has just ended
            continue
        if words[0].startswith(b"/usr/lib/trunkline/") and b"serve" in words:
            process_ids.append(int(folder.name))
    return process_ids


def nodes_for_another_user() -> str:
    """What `show nodes` prints for a user who has a token, and cannot read the state folder."""
    command = ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups", "/usr/bin/trunkline", "show", "nodes"]
    token = (STATE / "token").read_text().strip()
    return subprocess.check_output(command, env=os.environ | {"TRUNKLINE_TOKEN": token}, text=True)


def upgrade(setup: ExampleSetup, command: tuple[str, ...]) -> int:
    """Installs the package and reloads the service during queries; returns how many answers were wrong."""
    done = threading.Event()
    results = []

    def query() -> None:
        demo = Demo(setup)
        while not done.is_set():
            try:
                results.append(demo.answer("mobile") == {MOBILE})
            except Exception as error:
                print(f"WRONG: {error!r}")
                results.append(False)

    client = threading.Thread(target=query, daemon=True)  # else it would go on after an error
    client.start()
    subprocess.run(command, check=True, stdout=subprocess.DEVNULL)
    old = node_processes()
    subprocess.run(service_command("ExecReload", MAINPID=old[0]), check=True)
    assert setup.node
    setup.node.wait(timeout=120)
    done.set()
    client.join()
    new = node_processes()
    print(f"\nUpgrade from process {old} to {new}: {len(results)} queries, {results.count(False)} lost or wrong")
    return results.count(False) + (new in ([], old))


def wrong_results_without_python(command: tuple[str, ...]) -> int:
    """Tries an upgrade, which must be refused and change nothing; returns how many results were wrong."""
    before = node_processes(), LAUNCHER.stat().st_ino
    with without_python():
        done = subprocess.run(command, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True)
    is_refused = done.returncode != 0 and "trunkline was not upgraded" in done.stdout
    print(f"\nUpgrade without Python: {'refused' if is_refused else done.stdout}")
    return (not is_refused) + (before != (node_processes(), LAUNCHER.stat().st_ino))


def says_that_python_is_missing() -> bool:
    with without_python():
        message = subprocess.run(["/usr/bin/trunkline", "--version"], capture_output=True, text=True).stderr
    print(f"Without Python: {message}")
    return message.startswith("trunkline needs Python")


@contextmanager
def without_python() -> Iterator[None]:
    moved = PYTHON.rename(PYTHON.with_name("moved"))
    yield
    moved.rename(PYTHON)


def main(package: str, version: str) -> int:
    """Returns 0 if everything was correct."""
    packages = RPM if package.endswith(".rpm") else DEB
    signal.signal(signal.SIGHUP, signal.SIG_DFL)  # under nohup, the node would ignore the request to reload
    is_installed = version in subprocess.check_output(["/usr/bin/trunkline", "--version"], text=True)
    STATE.mkdir(mode=0o750, exist_ok=True)  # as systemd does for StateDirectory=
    subprocess.run(["chown", "trunkline:", str(STATE)], check=True)
    resolver = socket.socket(type=socket.SOCK_DGRAM)
    resolver.bind(("127.0.0.53", 53))  # as on Ubuntu
    setup = Service(STATE, 53, 8300, 8080, log=Path("/tmp/node.log"), program=("/usr/bin/trunkline",))
    with resolver, running(setup):
        wait_until_healthy(setup)
        wrong = run(setup, short=True)
        command = (*packages.upgrade, *([packages.again] if is_installed else []), package)
        wrong += wrong_results_without_python(command)
        wrong += upgrade(setup, command)
        nodes = nodes_for_another_user()
        print(nodes)
        wrong += version not in nodes
        (successor,) = node_processes()
        os.kill(successor, signal.SIGTERM)
        deadline = time.monotonic() + 15
        while node_processes() and time.monotonic() < deadline:
            time.sleep(0.05)
        wrong += len(node_processes())
    wrong += not says_that_python_is_missing()
    subprocess.run(packages.remove, check=True, stdout=subprocess.DEVNULL)
    left = [path for path in packages.deleted if os.path.lexists(path)]
    print(f"Removed; left behind: {left or 'nothing'}")
    if wrong:
        print(Path("/tmp/node.log").read_text())
    return min(wrong + len(left), 1)


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
