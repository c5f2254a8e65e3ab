"""A node must fail over and reload after a package upgrade has replaced its files.

A lazy import reads its module at the first use, and would then get that of another release.
"""

import sys
from functools import partial

from tests.stories.programs import running_program
from tests.support import given
from tests.support.ports import free_port
from tests.support.processes import running_servers
from tests.support.waiting import eventually

NAME = "www.example.com"
SERVERS = {"first": "127.4.1.1", "second": "127.4.1.2"}

REPORTS_LATE_IMPORTS = """
import os, sys
from trunkline.__main__ import main

class LateImports:
    def find_spec(name, *_):
        is_late = os.path.exists(f"{os.environ['MARKS']}/{os.getpid()}")
        if is_late and name.partition(".")[0] not in sys.stdlib_module_names:
            print("late import of", name, file=sys.stderr, flush=True)

sys.meta_path.insert(0, LateImports)
main()
"""
"""The program. It reports imports once the folder MARKS has a file with the ID of its process."""


def test_a_failover_and_a_reload_import_nothing(tmp_path):
    port = free_port()
    documents = [
        given.zone("example.com"),
        given.monitor("web", protocol="http", port=port, interval=1, timeout=1, evaluation_count=1),
        *(given.address(name, ip, monitors=["web"]) for name, ip in SERVERS.items()),
        given.pool("Both", list(SERVERS), policy="sequence"),
        given.domain(NAME, ["Both"]),
    ]
    command = (sys.executable, "-c", REPORTS_LATE_IMPORTS)
    running = partial(running_program, tmp_path / "state", command=command, variables={"MARKS": str(tmp_path)})
    with running_servers(port, SERVERS) as servers, running() as node:
        eventually(node.is_ready)
        with node.client() as client:
            client.apply(documents)
        node.replace()  # the write has loaded modules that a node lacks after its start
        eventually(node.is_fresh)

        (tmp_path / str(node.pid)).touch()
        servers["first"].kill()
        eventually(lambda: node.ask("192.0.2.1", NAME) == {SERVERS["second"]})
        node.replace()
        assert node.log_lines("late import") == []

        (tmp_path / str(node.pid)).touch()
        with node.client() as client:
            client.apply([given.monitor("searching", protocol="http", pattern="o+k")])
        eventually(lambda: node.log_lines("late import of re2"))
