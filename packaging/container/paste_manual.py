"""Pastes the manual's container commands, and checks what they start: `paste_manual.py ARCHIVE [docker|podman]`.

The two machines are namespaces, each with its own engine and storage. So they reach only each other, and the
containers of this machine stay untouched. Needs root, ip, dig and curl, and of Python only the standard library.
"""

import json
import os
import re
import shutil
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path
from tempfile import TemporaryDirectory

ROOT = Path(__file__).resolve().parents[2]
FIRST_ADDRESS = "192.0.2.53"
SECOND_ADDRESS = "192.0.2.54"
UNICOM_CLIENT = "123.123.123.123"
UNICOM_SERVER = "203.0.113.3"
SERVERS = {"127.3.3.3": UNICOM_SERVER, "127.2.2.2": "203.0.113.2"}
"""Where the README's web servers are instead of on loopback, which each container has for itself."""

INVITATION = "tl1.…"
TIME_LIMIT = 120.0

BOOT = """
mount -t tmpfs none /run
mount -t tmpfs none /dev/shm
ip link set lo up
echo ready
while :; do sleep 1000; done
"""

START_ENGINE = {
    "docker": """
        echo {} >daemon.json
        dockerd --config-file daemon.json --data-root "$PWD/storage" --exec-opt native.cgroupdriver=cgroupfs \
            --cgroup-parent /trunkline-test &>dockerd.log &
        timeout 60 sh -c 'until docker version; do sleep 0.5; done' &>/dev/null || { cat dockerd.log; exit 1; }
    """,
    # The limits are for machines where Podman may not raise them.
    "podman": """
        printf '[containers]\ndefault_ulimits=["nofile=4096:4096","nproc=4096:4096"]\n' >containers.conf
        printf '[engine]\nruntime="runc"\ncgroup_manager="cgroupfs"\n' >>containers.conf
        printf '#!/bin/sh\nCONTAINERS_CONF=~/containers.conf exec podman --root ~/storage "$@"\n' >docker
        chmod +x docker
    """,
}

# The machines reach no registry, so the image is made from this machine's program.
PROMETHEUS_IMAGE = """
program=$(command -v prometheus)
install --directory --owner 65534 image/prometheus
cp --parents --dereference "$program" $(ldd "$program" | grep --only-matching '/[^ ]*') image
tar --create --directory image . |
    docker import --change 'USER 65534' --change "ENTRYPOINT [\\"$program\\"]" - prom/prometheus
"""


@dataclass(frozen=True)
class Machine:
    """`process` holds its namespaces."""

    folder: Path
    process: int

    def attempt(self, script: str) -> subprocess.CompletedProcess[str]:
        """Runs commands without a pause between them, until one fails."""
        enter = ["nsenter", f"--target={self.process}", "--net", "--mount", "--pid", "--wd"]
        return subprocess.run(
            [*enter, "bash", "-e", "-o", "pipefail", "-c", f"exec 2>&1\n{script}"],
            env={"PATH": f"{self.folder}:{os.environ['PATH']}", "HOME": str(self.folder)},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            text=True,
            timeout=TIME_LIMIT,
        )

    def paste(self, script: str) -> str:
        """Returns the output, and exits if a command fails."""
        result = self.attempt(script)
        if result.returncode:
            self._fail(f"exit code {result.returncode}", script, result.stdout)
        return result.stdout

    def expect(self, script: str, pattern: str) -> None:
        """Repeats commands until their output has the pattern."""
        deadline = time.monotonic() + TIME_LIMIT
        while not re.search(pattern, output := self.attempt(script).stdout):
            if time.monotonic() > deadline:
                self._fail(f"no match for {pattern}", script, output)
            time.sleep(1)

    def remove(self, name: str) -> None:
        """Removes a container and its volume."""
        self.paste(f"docker stop {name}; docker rm {name}; docker volume rm {name}")

    def _fail(self, fault: str, script: str, output: str) -> None:
        logs = self.attempt("docker ps --all --quiet | xargs -r -n 1 docker logs --tail 20").stdout
        sys.exit(f"{logs}\nWRONG on the {self.folder.name} machine: {fault}\n{script}\n{output}")


def block(page: str, text: str) -> str:
    """The one code block of the page that has this text. The Chinese page must have it too."""
    blocks = re.findall(r"^```\w+\n(.*?)^```$", (ROOT / "docs" / page).read_text(), re.DOTALL | re.MULTILINE)
    (commands,) = (commands for commands in blocks if text in commands)
    if commands not in (ROOT / "docs/zh-CN" / page).read_text():
        sys.exit(f"WRONG: the Chinese {page} lacks these commands:\n{commands}")
    return commands


FIRST_NODE = block("containers.md", "docker load")
LOAD, START, *USE = re.split(r"(?<!\\)\n", FIRST_NODE)
SECOND_NODE = block("containers.md", "--name ns2")
BACKUP_AND_RESTORE = block("containers.md", "backup -") + block("containers.md", "restore -")
PUBLISHED_PORTS = block("containers.md", "--publish")
COMPOSE = block("containers.md", "docker compose")
AGENT = block("containers.md", "--name agent")


@contextmanager
def new_machine(folder: Path, archive: Path, engine: str) -> Iterator[Machine]:
    """A machine with the files that the manual expects. All its processes end with the block."""
    (folder / "dist").mkdir(parents=True)
    (folder / "dist/trunkline-0-image.tar").symlink_to(archive)
    shutil.copytree(ROOT / "packaging", folder / "packaging")
    configuration = re.findall(r"```yaml\n(.*?)```", (ROOT / "README.md").read_text(), re.DOTALL)[0]
    for loopback, address in SERVERS.items():
        configuration = configuration.replace(loopback, address)
    (folder / "gtm.yaml").write_text(configuration)
    unshare = ["unshare", "--net", "--mount", "--pid", "--fork", "--kill-child", "--mount-proc"]
    with subprocess.Popen([*unshare, "bash", "-ec", BOOT], cwd=folder, stdout=subprocess.PIPE) as parent:
        try:
            if not parent.stdout.readline():
                sys.exit("this system permits no namespaces")
            machine = Machine(folder, int(Path(f"/proc/{parent.pid}/task/{parent.pid}/children").read_text()))
            machine.paste(START_ENGINE[engine])
            try:
                yield machine
            finally:
                machine.attempt("docker ps --all --quiet | xargs -r docker rm --force")  # frees their cgroups
        finally:
            parent.kill()


def connect(first: Machine, second: Machine) -> None:
    """The second machine also has the web servers, and the address of a resolver of China Unicom."""
    peer = ["peer", "eth0", "netns", str(second.process)]
    subprocess.run(["ip", "link", "add", "eth0", "netns", str(first.process), "type", "veth", *peer], check=True)
    for machine, address, other in ((first, FIRST_ADDRESS, SECOND_ADDRESS), (second, SECOND_ADDRESS, FIRST_ADDRESS)):
        machine.paste(f"ip address add {address}/24 dev eth0; ip link set eth0 up; ip route add default via {other}")
    for address in (UNICOM_CLIENT, *SERVERS.values()):
        second.paste(f"ip address add {address} dev lo")
    second.paste("mkdir site; python3 -m http.server --directory site 8080 &>/dev/null &")
    first.expect(f"curl --silent --head http://{UNICOM_SERVER}:8080/", "200 OK")


def with_invitation(commands: str, output: str) -> str:
    return commands.replace(INVITATION, re.findall(r"tl1\.\S+", output)[0])


def check_answers(client: Machine, *nodes: str) -> None:
    """The answer shows that the node sees the address of its client."""
    for node in nodes:
        for transport in ("+notcp", "+tcp"):
            client.expect(f"dig -b {UNICOM_CLIENT} @{node} www.example.net +short {transport}", rf"^{UNICOM_SERVER}$")


def check_console(machine: Machine, output: str) -> None:
    """Logs in with the token that the commands have printed. The IDs of containers are longer."""
    (token,) = re.findall(r"^[\w-]{30,50}$", output, re.MULTILINE)
    curl = "curl --silent --location --cookie '' --output /dev/null --write-out '%{http_code} %{url_effective}'"
    machine.expect(f"{curl} --data token={token} http://127.0.0.1:8301/session", r"^200 http://127.0.0.1:8301/$")


def check_agent(machine: Machine) -> None:
    machine.paste("docker exec agent rm -f agent-contact")
    machine.expect("docker exec agent trunkline-healthcheck && echo connected", "^connected")


def go_live(first: Machine, second: Machine, first_node: str) -> None:
    output = first.paste(first_node)
    second.paste(with_invitation(SECOND_NODE, output))
    second.paste(with_invitation(AGENT, first.paste("docker exec ns1 trunkline invite agent beijing")))
    check_answers(second, FIRST_ADDRESS, SECOND_ADDRESS)
    check_console(first, output)
    second.expect("docker exec agent trunkline-healthcheck && echo connected", "^connected")
    saved_dns = json.loads(second.paste("docker exec ns2 cat member.json"))["options"]["dns"]
    if saved_dns != ["auto:53"]:
        sys.exit(f"WRONG: outside a container, the second node would answer at {saved_dns}")


def restore(first: Machine, second: Machine) -> None:
    """Restores the backup in place, and then after the loss of both nodes."""
    first.paste(BACKUP_AND_RESTORE)
    check_answers(second, FIRST_ADDRESS)
    first.remove("ns1")
    second.remove("ns2")
    (command,) = re.findall(r".* restore - .*", BACKUP_AND_RESTORE)
    first.paste(f"{command}\n{START}\ndocker exec ns1 trunkline nodes promote --force")
    check_answers(second, FIRST_ADDRESS)
    check_agent(second)


def compose(machine: Machine) -> None:
    machine.paste(PROMETHEUS_IMAGE)
    output = machine.paste(COMPOSE)
    if "status: NOERROR" not in output:
        sys.exit(f"WRONG: the second node of Compose has no answer:\n{output}")
    check_console(machine, output)
    machine.expect("curl --silent 'http://127.0.0.1:9090/api/v1/query?query=sum(up)'", '"2"')


def main(archive: str, engine: str = "") -> None:
    engine = engine or ("docker" if shutil.which("dockerd") else "podman")
    if engine not in START_ENGINE or not Path(archive).is_file():
        sys.exit("name the archive that `make image` has written, and optionally docker or podman")
    programs = ("dockerd" if engine == "docker" else engine, "ip", "dig", "curl")
    if os.geteuid() or not all(map(shutil.which, programs)):
        sys.exit(f"this needs root, and {', '.join(programs)}")
    with (
        TemporaryDirectory(ignore_cleanup_errors=True) as folder,
        new_machine(Path(folder, "first"), Path(archive).resolve(), engine) as first,
        new_machine(Path(folder, "second"), Path(archive).resolve(), engine) as second,
    ):
        print(first.paste("docker --version"), end="")
        connect(first, second)
        second.paste(LOAD)
        go_live(first, second, FIRST_NODE)
        print("the host's network: two nodes, an agent and the console work")
        restore(first, second)
        print("a backup is restored in place and in a new volume, and the agent returns")
        first.remove("ns1")
        second.remove("agent")
        go_live(first, second, "\n".join([PUBLISHED_PORTS, *USE]))
        print("published ports: two nodes, an agent and the console work")
        first.remove("ns1")
        if engine == "docker" and not first.attempt("docker compose version; command -v prometheus").returncode:
            compose(first)
            print("Compose: two nodes, the console and Prometheus work")
        else:
            print("NOT TESTED: Compose, which needs Docker with that plugin, and the program prometheus")


if __name__ == "__main__":
    main(*sys.argv[1:])
