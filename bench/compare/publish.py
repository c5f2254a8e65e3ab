"""Measures the engine's part of a change: one name is published to a snapshot of all names."""

from ipaddress import IPv4Address
from pathlib import Path

from compare.change import changes
from compare.networks import LINES
from compare.queries import LOCALHOST, free_port
from compare.servers.server import CHANGED_ADDRESS, ORIGINAL_ADDRESS, ChangeMethod
from compare.servers.trunkline import documents_of, shared_documents
from compare.workload import Workload
from trunkline.documents.config import Config
from trunkline.documents.reading.read import read_data
from trunkline.engine import Engine
from trunkline.health.availability import Availability
from trunkline.lines.custom_lines import apply_custom_lines
from trunkline.lines.embedded import with_provinces
from trunkline.lines.table import separate_private
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.snapshot import Snapshot, SnapshotChange


def publish_alone(workload: Workload, snapshot: Path, flips: int) -> dict[str, list[float]]:
    """Seconds from `Engine.publish` to the first changed answer, with the saved snapshot of a node in the engine."""
    before, after = (change_of_first(workload, address) for address in (ORIGINAL_ADDRESS, CHANGED_ADDRESS))
    engine = Engine()
    port = free_port()
    engine.publish_bytes(snapshot.read_bytes())
    engine.bind([(LOCALHOST, port)], threads=1)
    engine.start()
    method = ChangeMethod(
        "the engine alone: one name published", lambda changed: engine.publish(after if changed else before)
    )
    try:
        return changes(workload, port, [method], flips)
    finally:
        engine.stop()


def change_of_first(workload: Workload, address: IPv4Address) -> SnapshotChange:
    """The change that makes name 0 answer with this address on line ct."""
    return SnapshotChange(steered=compile_first(workload, address).steered)


def compile_first(workload: Workload, address: IPv4Address) -> Snapshot:
    """A snapshot of name 0 alone, as a new node compiles it, with this address on line ct."""
    sections = shared_documents(workload.networks) | documents_of([0])
    for document in sections["addresses"]:
        if document["name"] == f"{LINES[1]}-0":
            document["endpoint"] = str(address)
    config = Config.of(written.document for written in read_data(sections))
    table = apply_custom_lines(separate_private(with_provinces()), config.lines.values())
    return Compiler(table).compile(config, Availability.of(config, {})).snapshot
