"""Whether oversized input is refused quickly, large input still loads, and an endless webhook costs little memory.

Commands and the node run with 2 GiB of address space, as under `ulimit -v`. The CPU time of a command includes its
start, and what the node does for it.
"""

import argparse
import json
import shlex
import socket
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from support.node import TRUNKLINE, Node, cpu_of_ended_children, print_row

from scale.sizing import new_node
from trunkline.errors import DocumentError

ADDRESS_SPACE = 2 << 30
MAX_CPU_SECONDS = 3.0
MAX_WEBHOOK_MIB = 10.0
MAX_MISTAKES_MIB = 100.0
MAX_MESSAGE_BYTES = 50_000
STOP_AFTER = 200_000_000
"""The bytes after which the webhook gives up, so that a node without a limit does not fill the machine."""

ORDINARY_NAMES = 2_000
"""The largest ordinary file is an import of so many names, each with its own monitor, addresses and pools."""
ORDINARY_RECORDS = 10_000

ZONE = "example.com.zone"
ZONE_TOP = "$TTL 60\n@ NS ns.example.net.\n"
EMPTY_ADDRESSES = {"addresses": [{}] * 100_000}


class Oversized(NamedTuple):
    """A file, and the texts that its refusal must have: the line and the limit."""

    title: str
    name: str
    content: str
    expected: tuple[str, str]


def main() -> None:
    """Prints a row for each input, and fails if one misses its target."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--program", default=shlex.join(TRUNKLINE), help="the command that runs trunkline")
    parser.add_argument("--only", choices=["refusals", "mistakes", "large", "webhook"], help="measure only this part")
    options = parser.parse_args()
    parts = {"webhook": _webhook, "mistakes": _many_mistakes, "refusals": _refusals, "large": _large_files}
    chosen = [parts[options.only]] if options.only else parts.values()
    with new_node(["prlimit", f"--as={ADDRESS_SPACE}", *shlex.split(options.program)]) as node:
        verdicts = [is_right for part in chosen for is_right in part(node)]
    sys.exit(not all(verdicts))


def _oversized_files() -> Iterator[Oversized]:
    first = f"monitors:\n- {{name: m, protocol: http, method: POST, request_body: &body {'x' * 60_000}}}\n"
    others = [f"- {{name: m{number}, protocol: http, method: POST, request_body: *body}}\n" for number in range(50_000)]
    yield Oversized("50,000 aliases of 60 kB", "gtm.yaml", first + "".join(others), ("gtm.yaml:1063:", "64 MiB"))
    generated = f'{ZONE_TOP}$GENERATE 1-900000 a$ TXT "{"x" * 10_000}"\n'
    yield Oversized("900,000 generated of 10 kB", ZONE, generated, (f"{ZONE}:3:", "64 MiB"))
    yield Oversized("a TXT value of 60 MB", ZONE, f"{ZONE_TOP}a TXT {'x' * 60_000_000}\n", (f"{ZONE}:3:", "300,000"))
    fields = "".join(f"  x{number}: 1\n" for number in range(2_000_000))
    yield Oversized("2,000,000 unknown fields", "gtm.yaml", f"monitors:\n- name: m\n{fields}", (":2:", "100,000"))
    headers = {f"h{number}": [] for number in range(200_000)}
    monitors = json.dumps({"monitors": [{"name": "m", "protocol": "http", "headers": headers}]})
    yield Oversized("200,000 headers with lists", "gtm.json", monitors, ("gtm.json:1:", "after 100 problems"))
    empty = json.dumps(EMPTY_ADDRESSES, indent=0)
    yield Oversized("100,000 empty addresses", "gtm.json", empty, ("gtm.json:53:", "after 100 problems"))


def _refusals(node: Node) -> Iterator[bool]:
    for file in _oversized_files():
        for command in ("check", "apply"):
            done, seconds = _run(node, command, file.name, file.content, cpu_limit=5)
            is_refused = done.returncode == 3 and all(text in done.stderr for text in file.expected)
            message = done.stderr.strip().rpartition("\n")[2].rpartition("/")[2]
            print_row(f"{command}: {file.title}", f"{seconds:.1f} s: {message[:120]}")
            yield is_refused and seconds <= MAX_CPU_SECONDS
    before = node.worked()
    message = "accepted"
    try:
        with node.client() as client:
            client.request("POST", "/v1/plan", json=EMPTY_ADDRESSES)
    except DocumentError as error:
        message = str(error.problems[-1])
    seconds = node.worked() - before
    print_row("POST /v1/plan: 100,000 empty addresses", f"{seconds:.1f} s: {message}")
    yield message.startswith("body.addresses.50") and "after 100 problems" in message and seconds <= MAX_CPU_SECONDS


def _many_mistakes(node: Node) -> Iterator[bool]:
    """What the same mistake in very many places costs: the node's memory, or the length of the messages."""
    address = {"name": "a", "endpoint": "192.0.2.1"}
    before = _reset_peak(node)
    with node.client() as client:
        with suppress(DocumentError):
            client.plan({"addresses": [address | {f"x{number}": 1 for number in range(400_000)}]})
        growth = node.memory("VmHWM") - before
        print_row("POST /v1/plan: 400,000 unknown fields", f"{growth:.1f} MiB at the peak")
        yield growth <= MAX_MISTAKES_MIB
        needless = [address | {"name": f"a{number}", "manual_status": "unavailable"} for number in range(10_000)]
        response = client.request("POST", "/v1/apply", json={"addresses": needless})
    warnings = json.dumps(response.json()["warnings"])
    print_row("POST /v1/apply: 10,000 equal warnings", f"{len(warnings):,} of {len(response.content):,} bytes")
    yield len(warnings) <= MAX_MESSAGE_BYTES
    aliases = "".join(f"a{number} CNAME gone\nb{number} CNAME 192.0.2.1\n" for number in range(10_000))
    checked, _ = _run(node, "check", ZONE, ZONE_TOP + aliases, cpu_limit=60)
    wide_ips = (f"gtm wideip a n{number}.example.com {{ pools {{ p{number} {{ }} }} }}\n" for number in range(25_000))
    command = [*node.command, "import", "f5", "-"]
    imported = subprocess.run(command, input="".join(wide_ips), capture_output=True, text=True, check=True)
    texts = {"check: 20,000 faulty records": checked.stdout, "import: 25,000 missing pools": imported.stderr}
    for title, text in texts.items():
        print_row(title, f"{len(text.splitlines()):,} lines, {len(text):,} bytes")
        yield len(text) <= MAX_MESSAGE_BYTES


def _reset_peak(node: Node) -> float:
    """Resets VmHWM, and returns the node's present memory."""
    assert node.process
    Path(f"/proc/{node.process.pid}/clear_refs").write_text("5")
    return node.resident()


def _large_files(node: Node) -> Iterator[bool]:
    names = 10 * ORDINARY_NAMES
    records = 10 * ORDINARY_RECORDS
    zone = ZONE_TOP + "".join(f"host{number} A 192.0.2.1\n" for number in range(records))
    files = {f"{names:,} names": ("gtm.yaml", "\n".join(_imported(names))), f"{records:,} records": (ZONE, zone)}
    for title, (name, content) in files.items():
        done, seconds = _run(node, "check", name, content, cpu_limit=300)
        message = (done.stdout + done.stderr).strip().rpartition("\n")[2]
        print_row(f"check: {title}, {len(content) / 1e6:.1f} MB", f"{seconds:.1f} s: {message[:120]}")
        yield done.returncode == 0


def _imported(count: int) -> Iterator[str]:
    """The lines of a file in which each name has a monitor, three addresses and four pools."""
    lines = ("telecom", "unicom", "mobile")
    yield "zones:\n- {name: example.com, records: [{name: '@', type: NS, data: [ns.example.net.]}]}"
    yield "monitors:"
    for number in range(count):
        yield f"- {{name: m{number}, protocol: http, interval: 120, host: app{number}.example.com}}"
    yield "addresses:"
    for number in range(count):
        for server, line in enumerate(lines, 1):
            yield f"- {{name: {line}{number}, endpoint: 192.0.2.{server}, server: {line}, monitors: [m{number}]}}"
    yield "pools:"
    for number in range(count):
        yield from (f"- {{name: {line}{number}, addresses: [{line}{number}]}}" for line in lines)
        yield f"- {{name: all{number}, addresses: [{', '.join(f'{line}{number}' for line in lines)}]}}"
    yield "access_domains:"
    for number in range(count):
        pools = "".join(f"{{pool: {line}{number}, lines: [{line}]}}, " for line in lines)
        yield f"- {{name: app{number}.example.com, policy: source_nearest, pools: [{pools}all{number}]}}"


def _run(
    node: Node, command: str, name: str, content: str, cpu_limit: int
) -> tuple[subprocess.CompletedProcess[str], float]:
    """Runs a command on a file, and ends it after `cpu_limit` seconds. Returns its result and the CPU seconds."""
    file = node.state.parent / name
    file.write_text(content)
    address = [] if command == "check" else ["--url", f"http://127.0.0.1:{node.http}", "--state", str(node.state)]
    arguments = ["prlimit", f"--cpu={cpu_limit}", "--core=0", *node.command, command, str(file), *address]
    before = cpu_of_ended_children() + node.worked()
    done = subprocess.run(arguments, capture_output=True, text=True, timeout=10 * cpu_limit)
    return done, cpu_of_ended_children() + node.worked() - before


def _webhook(node: Node) -> Iterator[bool]:
    """The first alert loads the libraries for alerts, so it goes to a webhook that ends its response."""
    _alert(node, body_bytes=0)
    before = _reset_peak(node)
    sent_bytes = _alert(node, STOP_AFTER)
    growth = node.memory("VmHWM") - before
    ending = "the node closed the connection" if sent_bytes < STOP_AFTER else "the node read all"
    print_row("a webhook that never stops sending", f"{growth:.1f} MiB at the peak: {ending}")
    yield growth <= MAX_WEBHOOK_MIB and sent_bytes < STOP_AFTER


def _alert(node: Node, body_bytes: int) -> int:
    """Lets the node test a webhook with so long a response. Returns how many bytes the webhook could send."""
    sent_bytes = 0

    def respond() -> None:
        nonlocal sent_bytes
        connection, _ = listener.accept()
        with connection, suppress(OSError):
            connection.recv(65_536)
            connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
            while sent_bytes < body_bytes:
                sent_bytes += connection.send(bytes(65_536))
            connection.shutdown(socket.SHUT_WR)
            while connection.recv(65_536):
                pass

    with socket.create_server(("127.0.0.1", 0)) as listener, node.client() as client:
        responding = threading.Thread(target=respond, daemon=True)
        responding.start()
        channels = [{"url": f"json://127.0.0.1:{listener.getsockname()[1]}/hook"}]
        client.apply({"contact_groups": [{"name": "ops", "channels": channels}]})
        node.run("alerts", "test", "ops")
        responding.join()
    return sent_bytes


if __name__ == "__main__":
    main()
