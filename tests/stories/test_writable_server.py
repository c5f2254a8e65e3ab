"""A name with the monitor `postgresql` follows the real server that accepts writes."""

import signal
import time
from contextlib import ExitStack

import pytest

from tests.support.marks import LONG_RUN
from tests.support.ports import free_port
from tests.support.postgres import SUPERUSER, postgres
from tests.support.processes import running_node
from tests.support.waiting import eventually

NAME = "db.example.com"
PRIMARY = "127.0.73.1"
STANDBY = "127.0.73.2"

FILE = """\
zones: [{{name: example.com, records: [{{name: '@', type: NS, data: [ns1.example.net.]}}]}}]
monitors: [{{name: db, protocol: postgresql, port: {port}, user: trunkline, password: correct horse{timing}}}]
addresses:
  - {{name: db-a, endpoint: 127.0.73.1, monitors: [db]}}
  - {{name: db-b, endpoint: 127.0.73.2, monitors: [db]}}
pools: [{{name: A, addresses: [db-a]}}, {{name: B, addresses: [db-b]}}]
access_domains:
  - {{name: db.example.com, enabled: true, ttl: 5, policy: sequence, sequence_mode: manual_failback, pools: [A, B]}}
"""

QUICK = ", interval: 1, timeout: 1, evaluation_count: 2"


@pytest.mark.parametrize(
    ("timing", "restarts"), [(QUICK, [0]), pytest.param("", [15, 120], marks=LONG_RUN)], ids=["quick", "default"]
)
def test_the_name_moves_with_a_promotion_and_with_nothing_else(timing, restarts, tmp_path):
    port = free_port()
    with ExitStack() as stack:
        primary = stack.enter_context(postgres(PRIMARY, port))
        standby = stack.enter_context(postgres(STANDBY, port))
        node = stack.enter_context(running_node(tmp_path / "node"))
        servers = {PRIMARY: primary, STANDBY: standby}

        def write():
            (address,) = node.ask("198.51.100.1", NAME)
            servers[address].sql("insert into writes values (now())")

        def problems():
            return {(row.kind, row.severity) for row in client.problems().problems if row.kind != "flapping"}

        def wait_for_problems(*expected):
            eventually(problems, lambda found: found == set(expected))

        def signal_both(number):
            for server in servers.values():
                server.process.send_signal(number)

        primary.create()
        primary.allow(
            "host all trunkline 127.0.0.0/8 scram-sha-256",
            "host all all 127.0.0.0/8 trust",
            "host replication all 127.0.0.0/8 trust",
        )
        primary.start()
        primary.sql("create table writes (at timestamptz); create role trunkline login password 'correct horse'")
        source = f"host={PRIMARY} port={port} user={SUPERUSER}"
        standby.run("pg_basebackup", "-d", source, "-D", str(standby.data), "-R", "--no-sync", "--checkpoint=fast")
        standby.start()
        eventually(node.is_ready)
        client = stack.enter_context(node.client())
        (tmp_path / "db.yaml").write_text(FILE.format(port=port, timing=timing))
        assert node.run("apply", str(tmp_path / "db.yaml")).returncode == 0

        eventually(lambda: [row.name for row in client.statuses("address") if row.is_standby] == ["db-b"])
        write()
        assert problems() == set()
        assert "standby" in node.run("show", "servers").stdout
        assert [gap.id for gap in client.doctor().gaps if "db" in gap.id] == []

        for seconds in restarts:
            primary.stop()
            time.sleep(seconds)  # the length of the restart is the subject
            primary.start()
            wait_for_problems()
            write()

        signal_both(signal.SIGSTOP)  # like a cut before both: connections get no reply
        stack.callback(lambda: standby.process and standby.process.send_signal(signal.SIGCONT))
        wait_for_problems(("outage", "critical"))
        signal_both(signal.SIGCONT)
        wait_for_problems()
        write()

        primary.stop(signal.SIGQUIT)
        wait_for_problems(("outage", "critical"))
        assert node.log_lines(f"now get {STANDBY}") == []
        standby.sql("select pg_promote()")
        eventually(lambda: node.ask("198.51.100.1", NAME) == {STANDBY})
        write()

        primary.start()
        eventually(lambda: ("database", "critical") in problems())
        standby.stop()
        eventually(lambda: ("outage", "critical") in problems())
        assert node.ask("198.51.100.1", NAME) == {STANDBY}
        assert len(node.log_lines(f"now get {PRIMARY}")) == 1
        assert not any("correct horse" in str(line) for line in (*node.log, *node.audit))
