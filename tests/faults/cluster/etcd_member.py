"""A member of etcd as a process, in the namespace of its site."""

import json
import os
import shutil
import signal
import subprocess
from collections.abc import Mapping, Sequence
from pathlib import Path
from time import monotonic
from typing import Any

from tests.faults.cluster.network import cluster_address, inside
from tests.faults.testbed.timeline import Timeline
from trunkline.replication.etcd.transaction import encoded

CLIENTS = 2379
PEERS = 2380

QUOTA = 40_000_000
"""Bytes of the database, after which etcd does not accept writes."""

FILLING = "filling"
"""A key with large values."""

FILL_TIMEOUT = 60.0
"""Seconds that this may take on a busy machine."""

STOP_TIMEOUT = 20.0
"""Maximum seconds that it takes to end."""

ASK_TIMEOUT = 2.0
"""Seconds for a question to a member, which may be stopped or cut off."""


class EtcdMember:
    """The member of the site with that number, of those in `sites`. Its data is in `folder`, its log beside it."""

    def __init__(self, number: int, sites: Sequence[int], folder: Path, timeline: Timeline) -> None:
        self.number = number
        self.folder = folder
        self.name = f"etcd{number}"
        self.log = folder.with_suffix(".log")
        self._sites = tuple(sites)
        self._timeline = timeline
        self._process: subprocess.Popen[bytes] | None = None

    @property
    def runs(self) -> bool:
        """Whether its process exists."""
        return self._process is not None and self._process.poll() is None

    def start(self) -> None:
        """Begins it, or begins it anew; it answers some time later."""
        here = cluster_address(self.number)
        clients = f"http://{here}:{CLIENTS}"
        peers = f"http://{here}:{PEERS}"
        options = {
            "name": self.name,
            "data-dir": str(self.folder / "data"),
            "listen-client-urls": f"{clients},http://127.0.0.1:{CLIENTS}",
            "advertise-client-urls": clients,
            "listen-peer-urls": peers,
            "initial-advertise-peer-urls": peers,
            "initial-cluster": ",".join(f"etcd{one}=http://{cluster_address(one)}:{PEERS}" for one in self._sites),
            "max-wals": "2",
            "max-snapshots": "2",
            "snapshot-count": "2000",
            "quota-backend-bytes": str(QUOTA),
        }
        command = [*inside(self.number), "etcd", *(f"--{name}={value}" for name, value in options.items())]
        with self.log.open("ab") as log:
            self._process = subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)
        self._timeline.note("fault", f"{self.name} starts as process {self._process.pid}")

    def kill(self) -> None:
        """Ends it without warning."""
        if self._process and self.runs:
            self._process.kill()
            self._process.wait(STOP_TIMEOUT)

    def lose_data(self) -> None:
        """Removes all that it has stored. It must not run."""
        shutil.rmtree(self.folder / "data")

    def pause(self) -> None:
        """Stops its process until `resume`."""
        if self._process and self.runs:
            os.kill(self._process.pid, signal.SIGSTOP)

    def resume(self) -> None:
        """Continues the process."""
        if self._process and self.runs:
            os.kill(self._process.pid, signal.SIGCONT)

    def leads(self) -> bool:
        """Whether it reports that it is the leader."""
        status = self.status()
        return bool(status) and status.get("leader") == status["header"]["member_id"]

    def is_full(self) -> bool:
        """Whether it has that alarm. Its status also lists other errors, such as a missing leader."""
        return any("NOSPACE" in error for error in self.status().get("errors", ()))

    def status(self) -> Mapping[str, Any]:
        """Nothing if it does not answer."""
        return self._ask("/v3/maintenance/status", {})

    def compact(self) -> None:
        """Forgets all former values of keys, at every member, and frees the space at this one."""
        if status := self.status():
            self._ask("/v3/kv/compaction", {"revision": status["header"]["revision"], "physical": True})
            self._ask("/v3/maintenance/defragment", {})

    def use_quota(self) -> None:
        """Writes until etcd has an alarm. Each value is kept in its history."""
        large = {"key": encoded(FILLING), "value": encoded("x" * 1_000_000)}
        until = monotonic() + FILL_TIMEOUT
        while monotonic() < until:
            if not self._ask("/v3/kv/put", large) and self.is_full():
                return
        raise TimeoutError(f"{self.name} has no alarm after {FILL_TIMEOUT:g} s of large writes")

    def end_alarms(self) -> None:
        """Of all members, which must have space again."""
        for alarm in self._ask("/v3/maintenance/alarm", {"action": "GET"}).get("alarms", ()):
            self._ask("/v3/maintenance/alarm", {"action": "DEACTIVATE", **alarm})

    def _ask(self, path: str, body: object) -> Mapping[str, Any]:
        """By way of curl, which can be begun in the namespace."""
        command = [*inside(self.number), "curl", "--silent", "--max-time", str(ASK_TIMEOUT), "--data", "@-"]
        command += ["--header", "Expect:"]  # or curl waits for a second before it sends much
        asked = json.dumps(body).encode()
        done = subprocess.run([*command, f"http://127.0.0.1:{CLIENTS}{path}"], input=asked, capture_output=True)
        try:
            found: Mapping[str, Any] = json.loads(done.stdout)
        except ValueError:
            return {}
        return {} if "code" in found else found  # an error; a list of alarms may have no header
