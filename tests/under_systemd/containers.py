"""Debian systems in systemd-nspawn, connected only to each other. Needs its own mount and network namespaces."""

import os
import shutil
import subprocess
from collections.abc import Iterator
from contextlib import ExitStack, contextmanager
from pathlib import Path

from tests.support.waiting import TIMEOUT, eventually

RESOLVER = "198.51.100.53"
CGROUPS = Path("/sys/fs/cgroup")
ENVIRONMENT = {"PATH": "/usr/sbin:/usr/bin:/sbin:/bin", "LANG": "C.UTF-8", "DEBIAN_FRONTEND": "noninteractive"}
NSPAWN = "systemd-nspawn --boot --quiet --keep-unit --register=no --console=passive --link-journal=no --resolv-conf=off"
REBOOTS = 133
"""The exit code of systemd-nspawn if its container wants to boot again."""

COMMAND_TIMEOUT = 900.0


def shell(script: str) -> None:
    subprocess.run(["sh", "-ec", script], check=True, timeout=COMMAND_TIMEOUT)


def connect(name: str, *addresses: str) -> None:
    """Creates a network namespace at the switch."""
    shell(f"ip netns add {name}; ip -n {name} link set lo up")
    shell(f"ip link add name {name} up master switch type veth peer name eth0 netns {name}")
    shell(f"ip -n {name} link set eth0 up")
    set_addresses(name, *addresses)


def set_addresses(name: str, *addresses: str) -> None:
    """Each also gives an IPv6 address, as in Going live: 2001:db8::1 for 203.0.113.1."""
    shell(f"ip -n {name} address flush dev eth0 scope global")
    for address in addresses:
        shell(f"ip -n {name} address add {address}/32 dev eth0")
        shell(f"ip -n {name} address add 2001:db8::{address.removeprefix('203.0.113.')}/128 dev eth0 nodad")
    shell(f"ip -n {name} route replace default dev eth0; ip -6 -n {name} route replace default dev eth0")


class Container:
    """A system whose files are an overlay of `layers`, the topmost first."""

    def __init__(self, name: str, address: str, layers: list[Path], folder: Path, cgroup: Path) -> None:
        self.name = name
        self.address = address
        self.root = mount_overlay(layers, folder)
        self._cgroup = cgroup
        self._nspawn: subprocess.Popen[bytes] | None = None
        (self.root / "etc" / "resolv.conf").write_text(f"nameserver {RESOLVER}\n")
        (self.root / "etc" / "hostname").write_text(f"{name}\n")
        (self.root / "etc" / "hosts").write_text(f"127.0.0.1 localhost {name}\n")
        connect(name, address)

    def boot(self) -> None:
        self._cgroup.mkdir()
        options = f"--machine={self.name} --directory={self.root} --network-namespace-path=/run/netns/{self.name}"
        script = f"echo $$ > {self._cgroup}/cgroup.procs; exec {NSPAWN} {options}"
        self._nspawn = subprocess.Popen(
            ["sh", "-ec", script], stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL, env=ENVIRONMENT
        )
        eventually(lambda: self._nspawn.poll() is not None or self._init())
        assert self._nspawn.poll() is None, "systemd-nspawn has ended"
        self.wait_for("systemctl is-system-running | grep -E 'running|degraded'")

    def _init(self) -> str:
        """The ID of the container's first process; empty before systemd runs."""
        processes = self._cgroup / "payload" / "init.scope" / "cgroup.procs"
        return min(processes.read_text().split(), key=int, default="") if processes.exists() else ""

    def move(self, address: str) -> None:
        self.address = address
        set_addresses(self.name, address)

    def print_journal(self) -> None:
        if self._nspawn and self._init():
            print(f"== {self.name}\n{self.try_to_run('journalctl --unit=trunkline* --lines=25').stdout}")

    def reboot(self) -> None:
        self.try_to_run("systemctl reboot")
        assert self._wait_for_end() == REBOOTS
        self.boot()

    def destroy(self) -> None:
        if self._nspawn:
            self._nspawn.terminate()  # an orderly shutdown
            self._wait_for_end()
            shell(f"ip link delete dev {self.name}; ip netns delete {self.name}")

    def _wait_for_end(self) -> int:
        assert self._nspawn
        code = self._nspawn.wait(TIMEOUT)
        self._nspawn = None
        for folder, _, _ in os.walk(self._cgroup, topdown=False):
            Path(folder).rmdir()
        return code

    def copy(self, file: Path, name: str) -> None:
        shutil.copy(file, self.root / "root" / name)

    def try_to_run(self, command: str) -> subprocess.CompletedProcess[str]:
        """Runs a command as root, in root's home folder."""
        enter = ["nsenter", f"--target={self._init()}", "--mount", "--uts", "--ipc", "--net", "--pid", "--root"]
        streams = {"stdin": subprocess.DEVNULL, "stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
        arguments = [*enter, "bash", "-ec", f"cd /root\n{command}"]
        return subprocess.run(arguments, env=ENVIRONMENT, text=True, timeout=COMMAND_TIMEOUT, check=False, **streams)

    def run(self, command: str) -> str:
        result = self.try_to_run(command)
        print(f"{self.name}$ {command}\n{result.stdout}", end="")
        assert result.returncode == 0, f"exit code {result.returncode}"
        return result.stdout

    def wait_for(self, command: str, text: str = "") -> None:
        """Repeats a command until it succeeds and prints this text."""
        result = eventually(
            lambda: self.try_to_run(command), lambda result: not result.returncode and text in result.stdout
        )
        print(f"{self.name}$ {command}\n{result.stdout}", end="")


def mount_overlay(layers: list[Path], folder: Path) -> Path:
    """The root of a system whose changes go to `folder`/changes."""
    lower = ":".join(map(str, layers))
    shell(f"mkdir -p {folder}; cd {folder}; mkdir changes work root")
    shell(f"mount -t overlay overlay -o lowerdir={lower},upperdir={folder}/changes,workdir={folder}/work {folder}/root")
    return folder / "root"


class Containers:
    """Boots containers, and ends those that still run with the `stack`."""

    def __init__(self, debian: Path, folder: Path, cgroup: Path, stack: ExitStack) -> None:
        self._debian = debian
        self._folder = folder
        self._cgroup = cgroup
        self._stack = stack
        self._count = 0

    def image(self, package: Path, authority: Path) -> list[Path]:
        """The layers of a system with the package, which has this authority among its root certificates."""
        folder = self._next_folder()
        root = mount_overlay([self._debian], folder)
        shutil.copy(package, root / "trunkline.deb")
        shell(f"chroot {root} apt-get install --yes --quiet=2 --no-install-recommends /trunkline.deb")
        shutil.copy(authority, root / "usr/local/share/ca-certificates/test.crt")
        shell(f"chroot {root} /usr/sbin/update-ca-certificates; umount {root}")
        return [folder / "changes", self._debian]

    def boot(self, name: str, address: str, image: list[Path]) -> Container:
        container = Container(name, address, image, self._next_folder(), self._cgroup / name)
        self._stack.callback(container.destroy)
        self._stack.push(lambda failure, *_: container.print_journal() if failure else None)
        container.boot()
        return container

    def _next_folder(self) -> Path:
        self._count += 1
        return self._folder / str(self._count)


@contextmanager
def running_containers(debian: Path) -> Iterator[Containers]:
    """Their changed files are in memory. The unified cgroup hierarchy is mounted, because not every machine has it."""
    shell(f"mount -t tmpfs tmpfs /run; mount -t cgroup2 cgroup2 {CGROUPS}; ip link add switch up type bridge")
    shell("mkdir /run/containers; mount -t tmpfs -o size=4G tmpfs /run/containers")
    cgroup = CGROUPS / f"trunkline-test-{os.urandom(4).hex()}"
    with ExitStack() as stack:
        cgroup.mkdir()
        stack.callback(cgroup.rmdir)
        yield Containers(debian, Path("/run/containers"), cgroup, stack)
