"""Upgrades three nodes of an older build one at a time, while clients query and write at all of them.

It does so with a primary and over etcd. It fails if a query gets no answer or a wrong one, or if an acknowledged write
is missing at any node. A second run of each has agents of both builds and servers that fail; see `failovers`.
"""

import argparse
import tempfile
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from tests.rolling_upgrade.failovers import upgrade_with_failures
from tests.rolling_upgrade.nodes import ADDRESS, SECRET, ZONE, Node, cluster
from tests.support.waiting import eventually
from trunkline.documents.settings import Settings
from trunkline.documents.zones.zone import Zone

MODES = ("primary", "etcd")

LAST_WRITE = Settings(stale_seconds=60)

WRITES_PER_STAGE = 4
"""Writes that each node must acknowledge before the next node is upgraded."""


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("old", type=Path, help="the program trunkline in the virtual environment of the older build")
    parser.add_argument("--records", type=int, default=10_000, help="records of the zone: %(default)s")
    parser.add_argument("--only", choices=MODES)
    options = parser.parse_args()
    for mode in [options.only] if options.only else MODES:
        with _cluster_with_logs(mode, options.old) as (nodes, _):
            _upgrade_under_load(nodes, options.records)
            _print_counts(mode, nodes)
        with _cluster_with_logs(mode, options.old) as (nodes, folder):
            upgrade_with_failures(nodes, options.old, folder, mode)


@contextmanager
def _cluster_with_logs(mode: str, old: Path) -> Iterator[tuple[Sequence[Node], Path]]:
    """Three nodes of the older build, and their folder. Prints the ends of the logs after a failure."""
    with tempfile.TemporaryDirectory() as folder, cluster(Path(folder), mode, old) as nodes:
        try:
            yield nodes, Path(folder)
        except BaseException:
            for log in sorted(Path(folder).glob("*.log")):
                print(f"--- {log.stem}", *log.read_text().splitlines()[-30:], sep="\n")
            raise


def _upgrade_under_load(nodes: Sequence[Node], records: int) -> None:
    first, second, third = nodes
    with first.client() as client:
        client.apply([_zone(records)])
    for node in nodes:
        eventually(lambda node=node: node.answers(f"h1.{ZONE}"))
    with _running([node.keep_querying for node in nodes]):
        with _running([node.keep_writing for node in nodes]):
            # In this order, a new replica follows an old primary, and then an old replica follows a new primary.
            for node in (second, first, third):
                node.upgrade()
                _wait_for_writes(nodes)
        with second.client() as client:
            client.apply([LAST_WRITE])
        for node in nodes:
            _require_all_writes(node, nodes)
    assert [node.lost_queries for node in nodes] == [0, 0, 0]


def _zone(records: int) -> Zone:
    hosts = [{"name": f"h{number}", "type": "A", "data": ADDRESS} for number in range(records)]
    name_server = {"type": "NS", "data": "ns1.example.net."}
    updates = [{"key": {"name": "test", "secret": SECRET}, "names": ["@"]}]
    return Zone.model_validate({"name": ZONE, "records": [name_server, *hosts], "updates": updates})


@contextmanager
def _running(loops: Sequence[Callable[[threading.Event], None]]) -> Iterator[None]:
    finished = threading.Event()
    threads = [threading.Thread(target=loop, args=(finished,)) for loop in loops]
    for thread in threads:
        thread.start()
    try:
        yield
    finally:
        finished.set()
        for thread in threads:
            thread.join()


def _wait_for_writes(nodes: Sequence[Node]) -> None:
    """Waits until each node has acknowledged more writes of both kinds."""
    for names in [names for node in nodes for names in (node.addresses, node.records)]:
        wanted = len(names) + WRITES_PER_STAGE // 2
        eventually(lambda names=names, wanted=wanted: len(names) >= wanted)


def _require_all_writes(node: Node, writers: Sequence[Node]) -> None:
    acknowledged = {name for writer in writers for name in writer.addresses}
    with node.client() as client:
        eventually(lambda: "stale_seconds" in str(client.documents().body.get("settings")))
        stored = {address["name"] for address in client.documents().body["addresses"]}
    assert acknowledged <= stored, node.name
    for name in [name for writer in writers for name in writer.records]:
        eventually(lambda name=name: node.answers(name))
    assert "Traceback" not in node.log.read_text().removeprefix(node.log_until_upgrade), node.name


def _print_counts(mode: str, nodes: Sequence[Node]) -> None:
    queries = sum(node.queries for node in nodes)
    writes = sum(len(node.addresses) + len(node.records) for node in nodes)
    failures = [failure for node in nodes for failure in node.failed_writes]
    print(f"{mode}: {queries:,} queries and {writes:,} acknowledged writes, none lost; {len(failures)} writes failed")
    for failure in sorted(set(failures)):
        print(f"  {failures.count(failure)} times {failure[:200]}")


if __name__ == "__main__":
    main()
