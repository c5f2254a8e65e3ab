"""An engine with the answers for documents and failing addresses, published as a node does, without its loops."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

import dns.edns
import dns.message
import dns.rcode

from tests.support.given import addresses, availability, carriers, config, domain, monitor, pool, zone
from tests.support.hosting import counted
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.engine import Engine
from trunkline.lines.table import LineTable
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.format import whole
from trunkline.snapshot.snapshot import difference
from trunkline.steering.memory import documents_to_store

OTHER_CLIENT = "10.99.0.1"
"""A client on no carrier's network in `given.carriers()`."""


@dataclass
class Published:
    """Changes of documents and health are published as changes, never as a whole snapshot."""

    config: Config
    table: LineTable
    down: tuple[str, ...] = ()
    engine: Engine = field(default_factory=Engine)

    @classmethod
    def of(cls, *documents: Document | Iterable[Document], table: LineTable | None = None) -> Published:
        published = cls(config(*documents), table or carriers())
        published.restart()
        return published

    def restart(self) -> None:
        """A new engine with a whole snapshot; only the documents and the failing checks remain."""
        self.engine = Engine()
        self._compiler = Compiler(self.table)
        self._store_state()
        self._compiled = self._compiler.compile(self.config, availability(self.config, self.down))
        self.engine.publish(whole(self._compiled.snapshot), whole=True)

    def fail(self, *names: str) -> None:
        """Lets exactly these addresses fail their checks."""
        self.down = names
        self._publish(self.config.access_domains)

    def change(self, *put: Document, gone: Iterable[Key] = ()) -> None:
        """An operator puts and deletes documents."""
        before = set(self.config.access_domains)
        self.config = self.config.changed(put, gone, self.config.revision + 1)
        self._publish(before | self.config.access_domains.keys())

    def _publish(self, keys: Iterable[str]) -> None:
        self._store_state()
        status = availability(self.config, self.down)
        before = self._compiled
        self._compiled = self._compiler.recompile(self._compiled, self.config, status, keys)
        self.engine.publish(difference(before.snapshot, self._compiled.snapshot))

    def _store_state(self) -> None:
        put, gone = documents_to_store(self.config, availability(self.config, self.down), self.config.access_domains)
        self.config = self.config.changed(put, gone, self.config.revision + 1)

    def check_answers(self, *steps: tuple[str, str]) -> None:
        """Each step: the addresses that are down, and the expected answer."""
        for down, answered in steps:
            self.fail(*down.split())
            assert self.query() == answered, f"down: {down or 'none'}"

    def response(self, client: str, type: str = "A", *, subnet: str = "") -> dns.message.Message:
        options = [dns.edns.ECSOption.from_text(subnet)] if subnet else None
        query = dns.message.make_query("gtm.example.com", type, options=options)
        raw = self.engine.answer(query.to_wire(), client)
        assert raw is not None
        return dns.message.from_wire(raw)

    def query(self, client: str = OTHER_CLIENT, type: str = "A", *, subnet: str = "") -> str:
        """The data of all answers in order, or the response code if there are none, in one line."""
        response = self.response(client, type, subnet=subnet)
        texts = [rdata.to_text() for rrset in response.answer for rdata in rrset]
        return " ".join(texts) or dns.rcode.to_text(response.rcode())

    def query_often(self, times: int = 10_000) -> dict[str, int]:
        """How often each answer comes."""
        message = dns.message.make_query("gtm.example.com", "A").to_wire()
        counts = counted(self.engine.answer(message, OTHER_CLIENT) or b"" for _ in range(times))
        return {" ".join(answer): count for answer, count in counts.items()}


def world(policy: str, *, members: Sequence[Any] = ("P1", "P2", "P3"), **fields: Any) -> list[Document]:
    """Three pools with a monitored address each, 192.0.2.1 and so on, under one access domain."""
    one_each = [pool(f"P{n}", [f"a{n}"]) for n in (1, 2, 3)]
    steered = domain(pools=members, policy=policy, **fields)
    return [zone(), monitor(), *addresses("a1", "a2", "a3", monitors=["web"]), *one_each, steered]
