"""A node of trunkline whose zones four other name servers copy, and the comparison of all their records."""

import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass, field, replace
from pathlib import Path
from random import Random
from signal import SIGKILL, SIGTERM, Signals
from typing import Any

import dns.exception
from dns.xfr import TransferError

from tests.secondaries.changes import Operator
from tests.secondaries.documents import COPIED, documents
from tests.secondaries.records import Records, difference, is_newer, records_at, serial_at, serial_of
from tests.support.ports import free_port
from tests.support.processes import Node
from tests.support.secondary_programs import Key
from tests.support.secondary_server import SecondaryServer
from tests.support.waiting import eventually
from trunkline.results.documents import ApplyResult

PRIMARY = "127.0.5.1"
"""The node's address."""

ADDRESSES = {"Knot DNS": "127.0.5.2", "BIND": "127.0.0.1", "NSD": "127.0.5.4", "PowerDNS": "127.0.5.5"}
"""The addresses of the secondary servers. BIND listens only on addresses that an interface has."""

LIMIT = 60.0
"""Seconds until a server must have a change. It takes one or two; but on a busy machine longer, and a server that did
not run is notified again after up to a minute."""


class Primary(Node):
    """The node."""

    host = PRIMARY


@dataclass(slots=True)
class Report:
    """Of one run. `changes` are the descriptions of all."""

    seed: int
    changes: list[str] = field(default_factory=list)
    differences: list[str] = field(default_factory=list)
    comparisons: int = 0
    slowest: float = 0.0

    def __str__(self) -> str:
        return (
            f"seed {self.seed}: {len(self.changes)} changes, {self.comparisons} comparisons, the slowest server took "
            f"{self.slowest:.1f} s, {len(self.differences)} differences"
        )


class Bed:
    """Has its files in `folder`, whose path must be short, because it contains sockets. `log` gets each difference."""

    def __init__(self, seed: int, folder: Path, log: Callable[[str], None] = print) -> None:
        self.report = Report(seed)
        self._folder = folder
        self._chance = Random(seed)
        self._log = log
        self._primary = (PRIMARY, free_port())
        self._keys: dict[str, Key | None] = {name: zone.key for name, zone in COPIED.items()}
        self._served: dict[str, dict[int, Records]] = {name: {} for name in COPIED}
        """By zone, the records that the node had with each serial, the newest last."""
        self._servers: dict[str, SecondaryServer] = {}
        """By address and port, as in the field `secondaries`."""
        for program, address in ADDRESSES.items():
            where = (address, free_port())
            home = folder / program.replace(" ", "")
            home.mkdir()
            server = SecondaryServer(
                program, home, where, self._primary, [*COPIED.values()], folder / f"{home.name}.log"
            )
            self._servers["{}:{}".format(*where)] = server
        self._node = Primary(folder / "state", dns=self._primary[1], http=free_port(), wait=False)

    def start(self) -> None:
        """Returns when all servers have the first documents."""
        eventually(self._node.is_fresh)
        self._client = self._node.client()
        self._client.write(ApplyResult, "POST", "/v1/apply", json=documents([*self._servers]))
        disturbances = {self.restart_node: 1, self.kill_node: 1, self.stop_server: 2}
        self._operator = Operator(self._chance, self._client, self._primary, [*self._servers], disturbances)
        for server in self._servers.values():
            server.start()
        self._check_serials()
        self.compare()

    def stop(self) -> None:
        """Ends all processes."""
        for server in self._servers.values():
            server.stop()
        self._node.end(SIGKILL)

    def run(self, changes: int) -> None:
        """Makes so many changes, and compares all records after each or a few of them."""
        while len(self.report.changes) < changes:
            for _ in range(min(self._chance.choice((1, 1, 2, 3, 5)), changes - len(self.report.changes))):
                self.report.changes.append(self._operator.change())
                self._check_serials()
            self.compare()
        self._note_errors()

    def restart_node(self, how: Signals = SIGTERM) -> str:
        """One of the changes, like the next two."""
        self._node.end(how)
        self._note_errors()
        self._node = Primary(self._folder / "state", dns=self._primary[1], http=self._node.http)
        eventually(self._node.is_fresh)
        return "restart the node"

    def kill_node(self) -> str:
        self.restart_node(SIGKILL)
        return "kill the node"

    def stop_server(self) -> str:
        """Until the next comparison. It has all records: it would not remember a NOTIFY."""
        self.compare()
        server = self._chance.choice([*self._servers.values()])
        server.stop()
        return f"stop {server.program}"

    def compare(self) -> None:
        """Waits until all secondary servers have the records of the node, and reports those that do not get them."""
        zones = self._copied_zones()
        for server in self._servers.values():
            server.start()
        keys = {name: zone["tsig"] for name, zone in zones.items()}
        if changed := {name for name, key in keys.items() if key != self._keys[name]}:
            self._wait({name: zone for name, zone in zones.items() if name not in changed})
            self._keys |= keys
            for server in self._servers.values():
                server.configure([replace(zone, key=self._keys[zone.name]) for zone in COPIED.values()])
                server.forget()  # otherwise it waits for the next NOTIFY
        self._wait(zones)
        self.report.comparisons += 1

    def _wait(self, zones: Mapping[str, Any]) -> None:
        began = time.monotonic()
        for name, zone in zones.items():
            for server in map(self._servers.__getitem__, zone["secondaries"]):
                if difference := self._difference(name, server):
                    self._note(f"{server.program} {difference}")
                    server.forget()
        self.report.slowest = max(self.report.slowest, time.monotonic() - began)

    def _difference(self, zone: str, server: SecondaryServer) -> str:
        """Waits for the present serial. Empty if the server has the same records."""
        until = time.monotonic() + LIMIT
        serial, expected = [*self._served[zone].items()][-1]
        while time.monotonic() < until:
            present = serial_at(server.where, zone)
            if present == serial:
                # While a server loads new records, it may close the connection or refuse the transfer.
                with suppress(OSError, EOFError, TransferError):
                    mismatch = difference(expected, records_at(server.where, zone))
                    return mismatch and f"has other records of {zone} with the same serial {serial}: {mismatch}"
            elif present is not None and is_newer(present, serial):
                return f"has a later serial of {zone}, {present} instead of {serial}"
            time.sleep(0.02)
        if present == serial:
            return f"has the serial {serial} of {zone}, but does not transfer its records"
        return f"still has the serial {present} of {zone} instead of {serial}"

    def _check_serials(self) -> None:
        """A serial never decreases, and never stands for different records."""
        for name, zone in self._copied_zones().items():
            source = zone["secondaries"][0].partition(":")[0]
            try:
                records = records_at(self._primary, name, zone["tsig"], source)
                served = self._served[name]
            except (OSError, EOFError, dns.exception.DNSException) as error:
                self._note(f"the node does not transfer {name}: {error!r}")
                continue
            serial = serial_of(records)
            before = next(reversed(served), None)
            if before is not None and is_newer(before, serial):
                self._note(f"the serial of {name} decreases from {before} to {serial}")
            if other := difference(served.pop(serial, records), records):
                self._note(f"the serial {serial} of {name} had other records before: {other}")
            served[serial] = records

    def _copied_zones(self) -> dict[str, Any]:
        return {document["name"]: document for document in self._client.list("zone").body if document["secondaries"]}

    def _note(self, message: str) -> None:
        done = self.report.changes
        self.report.differences.append(f"change {len(done)} ({done[-1] if done else 'the first documents'}): {message}")
        self._log(f"seed {self.report.seed}, {self.report.differences[-1]}")

    def _note_errors(self) -> None:
        for line in self._node.log_lines("internal error"):
            self._note(f"in the log of the node: {line}")


def run(seed: int, changes: int, folder: Path, log: Callable[[str], None] = print) -> Report:
    """The changes of that seed, and what was found."""
    bed = Bed(seed, folder, log)
    try:
        bed.start()
        bed.run(changes)
        return bed.report
    finally:
        bed.stop()
        (folder / "changes.txt").write_text("\n".join(bed.report.changes))
