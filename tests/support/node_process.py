"""A real node in its own process, on free loopback ports."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from tests.support import processes
from tests.support.given import monitor
from tests.support.waiting import eventually
from trunkline.client import Client
from trunkline.documents.document import Document
from trunkline.documents.kind_names import OPERATIONS, SECTION_OF

LAST = monitor("last")
"""Documents are never pruned to nothing, so one stays and is then deleted."""


@dataclass
class NodeProcess:
    """Where a node listens, and where its state is."""

    url: str
    dns: str
    state: Path
    audit: list[Any] = field(default_factory=list)
    """The lines of its audit log."""
    _reset_to: tuple[int, Sequence[Document]] | None = field(default=None, init=False)
    """The revision and the documents of the last reset."""

    @property
    def token(self) -> str:
        return (self.state / "token").read_text().strip()

    def client(self, token: str | None = None) -> Client:
        """It accepts harm, because most tests take names off the air in passing."""
        return Client(self.url, token or self.token, accepts_harm=True)

    def reset(self, client: Client, documents: Sequence[Document]) -> None:
        """Leaves these documents and no others. Does nothing if nothing was written since the last reset."""
        present = client.documents()
        if self._reset_to == (present.revision, documents):
            return
        for kind in OPERATIONS:
            for operation in present.body.get(SECTION_OF[kind], ()):
                client.delete(kind, operation["name"])
        result = client.apply(documents or [LAST], prune=True)
        if not documents:
            result = client.delete(LAST.kind, LAST.name)
        self._reset_to = result.revision, documents


@contextmanager
def running_node(state: Path, *more: str, until: str = "answering: ", **options: Any) -> Iterator[NodeProcess]:
    """Runs `trunkline serve` with `more` options. The block begins when the log contains `until`."""
    (state / "lines").mkdir(parents=True, exist_ok=True)  # so it begins without the layer of provinces
    with processes.running_node(state, *more, **options) as node:
        eventually(lambda: node.log_lines(until))
        yield NodeProcess(f"http://{node.host}:{node.http}", f"{node.host}:{node.dns}", state, node.audit)
        assert not node.log_lines("internal error")  # the node continues, so a test may pass nevertheless
