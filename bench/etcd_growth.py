"""How large etcd's database becomes in a day with many small changes, while a node deletes what is old every hour.

python bench/etcd_growth.py [CHANGES]. It fails if the database grows beyond LIMIT. An hour lasts HOUR seconds here, and
the tokens of writes expire accordingly.
"""

from __future__ import annotations

import asyncio
import shutil
import subprocess
import sys
import tempfile
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from uuid import uuid4

import httpx

from trunkline.demo.processes import free_ports
from trunkline.replication import etcd_log
from trunkline.replication.etcd_client import EtcdClient
from trunkline.replication.etcd_log import EtcdLog
from trunkline.replication.etcd_source import EtcdSource
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.store.contract import IdempotencyKey, StoredChange, Write
from trunkline.store.sqlite import SqliteStore

HOURS = 24
HOUR = 30
etcd_log.KEY_LIFETIME = etcd_log.KEY_LIFETIME * HOUR // 3600
etcd_log.LEASE_SHARED_FOR = HOUR
LIMIT = 100.0
"""Megabytes; etcd takes no more writes when it has 2,000."""

DOCUMENTS = 1000
"""Addresses that change in turn."""


def main(changes: int = 100_000) -> None:
    """Prints the size every three hours."""
    with tempfile.TemporaryDirectory(prefix="trunkline-etcd-") as folder, _running_etcd(Path(folder)) as url:
        largest = asyncio.run(_write(Path(folder), url, changes))
    print(f"{changes:,} changes in a day: {largest:.1f} MB at most")
    sys.exit(largest > LIMIT)


async def _write(folder: Path, url: str, changes: int) -> float:
    """A client writes, with a token each time as the command line does; a node follows, and limits the log."""
    client = EtcdLog(EtcdClient([url]), "/bench")
    node = ReplicatedStore(SqliteStore.open(folder / "store.sqlite"))
    source = EtcdSource(EtcdLog(EtcdClient([url]), "/bench"), node)
    await source.start()
    head = await client.head()
    largest = 0.0
    began = time.monotonic()
    for hour in range(1, HOURS + 1):
        for revision in range(changes // HOURS * (hour - 1) + 1, changes // HOURS * hour + 1):
            written = Write(revision, time.time(), "bench", "a change", (_change(revision),))
            made = (await client.append(written, IdempotencyKey.of(str(uuid4()), b""), head)).head
            assert made
            head = made
        await node.catch_up()
        largest = max(largest, _size(url))
        await source.limit_log()
        await asyncio.sleep(began + hour * HOUR - time.monotonic())
        if hour % 3 == 0:
            took = time.monotonic() - began
            print(f"after {hour:2} h, {head.revision:,} changes: {_size(url):.1f} MB ({took:.0f} s)", flush=True)
    await node.close()
    await client.close()
    return largest


def _change(number: int) -> StoredChange:
    name = f"server-{number % DOCUMENTS}"
    endpoint = f"127.{number // 65536 % 256}.{number // 256 % 256}.{number % 256}"
    before = {"name": name, "endpoint": "127.0.0.1"} if number >= DOCUMENTS else None
    return StoredChange("address", name, before, {"name": name, "endpoint": endpoint})


def _size(url: str) -> float:
    """Megabytes of the database."""
    text = httpx.get(f"{url}/metrics").text
    line = next(one for one in text.splitlines() if one.startswith("etcd_mvcc_db_total_size_in_bytes "))
    return float(line.split()[1]) / 1e6


@contextmanager
def _running_etcd(folder: Path) -> Iterator[str]:
    """One member on the loopback interface."""
    if not shutil.which("etcd"):
        raise SystemExit("etcd is not installed: on Debian, apt-get install etcd-server (`make tools` does it)")
    client, peer, _ = free_ports()
    url = f"http://127.0.0.1:{client}"
    between = f"http://127.0.0.1:{peer}"
    options = {
        "data-dir": str(folder / "etcd"),
        "listen-client-urls": url,
        "advertise-client-urls": url,
        "listen-peer-urls": between,
        "initial-advertise-peer-urls": between,
        "initial-cluster": f"default={between}",
    }
    command = ["etcd", "--unsafe-no-fsync", *(f"--{name}={value}" for name, value in options.items())]
    with (folder / "etcd.log").open("wb") as log, subprocess.Popen(command, stdout=log, stderr=log) as process:
        try:
            while not _answers(url):
                time.sleep(0.05)
            yield url
        finally:
            process.terminate()


def _answers(url: str) -> bool:
    try:
        return httpx.get(f"{url}/health").json()["health"] == "true"
    except (httpx.HTTPError, ValueError):
        return False


if __name__ == "__main__":
    main(*map(int, sys.argv[1:2]))
