"""The peak memory of an empty node and of an agent, and what the first `probe` adds.

The node is on its first start. With --old, another build runs after this one, and this one must not need more.
"""

import argparse
import subprocess
import tempfile
from collections.abc import Sequence
from pathlib import Path

from support.node import TRUNKLINE, Node, count_requests, memory_of, wait_for, web_server

CASES = ("an empty node", "an agent", "added by the first probe")

CHECKS = 5

CONFIGURATION = """
zones:
- name: example.com
  records: [{{name: "@", type: NS, data: [ns1.example.net.]}}]
places: [{{name: far}}]
monitors: [{{name: web, protocol: http, interval: 1, timeout: 1, places: [far]}}]
addresses: [{{name: server, endpoint: 127.0.0.2, monitors: [{{monitor: web, port: {port}}}]}}]
pools: [{{name: servers, addresses: [server]}}]
access_domains: [{{name: www.example.com, type: A, enabled: true, pools: [servers]}}]
"""


def main() -> None:
    """Prints a line for each of the CASES."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--old", help="…/bin/trunkline of the other build")
    options = parser.parse_args()
    builds = [_measure(TRUNKLINE), *([_measure([options.old])] if options.old else [])]
    print(f"{'peak, MiB':28}{'this':>6}{'old':>6}")
    for title in CASES:
        print(f"{title:28}" + "".join(f"{peaks[title]:6.0f}" for peaks in builds))
    if worse := [title for title in CASES if builds[0][title] > builds[-1][title]]:
        raise SystemExit(f"more than the other build: {', '.join(worse)}")


def _measure(command: Sequence[str]) -> dict[str, float]:
    with tempfile.TemporaryDirectory() as folder, web_server() as (web, port):
        node = Node(Path(folder) / "state", command)
        node.options = ("--resolver", "127.0.0.1:9")
        try:
            node.start()
            wait_for(node.is_ready, "ready node")
            empty = node.memory("VmHWM")
            file = Path(folder) / "gtm.yaml"
            file.write_text(CONFIGURATION.format(port=port))
            node.run("apply", str(file))
            agent = _peak_of_agent(node, web)
            before = node.memory("VmHWM")
            node.run("probe", "www.example.com")
            return dict(zip(CASES, (empty, agent, node.memory("VmHWM") - before), strict=True))
        finally:
            node.stop()


def _peak_of_agent(node: Node, web: subprocess.Popen[str]) -> float:
    options = ["--location", "far", "--url", f"http://127.0.0.1:{node.http}", "--state", str(node.state)]
    requests = count_requests(web)
    with subprocess.Popen([*node.command, "agent", *options, *node.options], stderr=subprocess.DEVNULL) as agent:
        try:
            wait_for(lambda: count_requests(web) >= requests + CHECKS, "checks by the agent")
            return memory_of(agent.pid, "VmHWM")
        finally:
            agent.terminate()


if __name__ == "__main__":
    main()
