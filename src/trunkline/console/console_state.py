"""What the pages show of the node: status rows and documents."""

from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from functools import cached_property
from typing import NamedTuple, cast

from trunkline.client import Json
from trunkline.documents.document import Document
from trunkline.documents.kind_names import ACCESS_DOMAIN_TYPES
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.team import NameOwners, Team
from trunkline.reasons.reason import Reason
from trunkline.results.checks import LocationStatus
from trunkline.results.status import AddressStatus, DomainStatus, MonitorStatus, NodeStatus, PoolStatus, ZoneStatus

CACHED_STATES = 8
"""The size of caches that are keyed by a ConsoleState. Each token in use has its own state."""


class DocumentId(NamedTuple):
    """The kind and key of a document."""

    kind: str
    key: str

    @classmethod
    def of(cls, document: Document) -> DocumentId:
        """The ID of a document."""
        return cls(document.kind, document.key)

    def other_types(self) -> list[DocumentId]:
        """For an access domain: the IDs that the others of its name would have."""
        if self.kind != "access_domain":
            return []
        keys = (f"{self.key.rpartition('/')[0]}/{record_type}" for record_type in ACCESS_DOMAIN_TYPES)
        return [DocumentId(self.kind, key) for key in keys if key != self.key]

    def as_filter(self) -> dict[str, Json]:
        """The API filter that selects the objects that use this document."""
        return {self.kind: self.key}


ObjectStatus = AddressStatus | DomainStatus | MonitorStatus | PoolStatus
"""A status row of the API."""

STATUS_TYPES: Mapping[str, type[ObjectStatus]] = {
    "access_domain": DomainStatus,
    "pool": PoolStatus,
    "address": AddressStatus,
    "monitor": MonitorStatus,
}
"""Kind → type of its status rows."""


@dataclass(frozen=True, eq=False)
class ConsoleState:
    """One consistent state of the node.

    States are compared by identity, so that results computed from a state can be cached for all pages.

    The state that the feed publishes has no `rows`, and has only the documents of the small kinds (see `SMALL_KINDS`).
    `NodeReader` returns copies with more content: the documents that a page asks for, everything that these documents
    refer to, and the status rows of all of them.
    """

    status: NodeStatus | None = None
    rows: Mapping[DocumentId, ObjectStatus] = frozendict()
    """The status of documents, as in the API's status lists."""
    locations: tuple[LocationStatus, ...] = ()
    documents: Mapping[DocumentId, Document] = frozendict()
    revision: int = 0
    read_at: float = 0.0
    """The Unix time at which the feed read this state."""
    error: Reason | None = None
    """Why no newer state could be read; None while the node responds."""
    last_response: float = 0.0
    """The Unix time of the node's last response before `error`."""
    is_unauthorized: bool = False
    """Whether the node no longer accepts the token."""

    @property
    def has_domains(self) -> bool:
        """Whether there is any access domain."""
        return bool(self.status and self.status.documents.get("access_domains"))

    @property
    def addresses(self) -> list[AddressStatus]:
        """The status rows of addresses."""
        return [row for row in self.rows.values() if isinstance(row, AddressStatus)]

    @cached_property
    def name_owners(self) -> NameOwners:
        """Which team owns which DNS names."""
        return NameOwners(self.of_kind(Team).values())

    def of_kind[D: Document](self, model: type[D]) -> Mapping[str, D]:
        """The documents of that class, by key. They are searched once, because each row of a list may ask for them."""
        if model not in self._by_class:
            documents = (document for document in self.documents.values() if isinstance(document, model))
            self._by_class[model] = {document.key: document for document in documents}
        return cast(Mapping[str, D], self._by_class[model])

    @cached_property
    def _by_class(self) -> dict[type[Document], Mapping[str, Document]]:
        return {}


def row_key(row: ObjectStatus | ZoneStatus) -> str:
    """The key of the document that a status row is about."""
    return f"{row.name}/{row.type}" if isinstance(row, DomainStatus) else row.name


def stored_document[D: Document](model: type[D], body: Json) -> D:
    """Parses a document that the API returned. Fields that only a newer node knows are ignored."""
    return cast(D, model.model_for(body).model_validate(body, extra="ignore"))


def stored_documents(sections: Mapping[str, Iterable[Json]]) -> dict[DocumentId, Document]:
    """The documents of an API response, which groups them by section."""
    documents: dict[DocumentId, Document] = {}
    for section, bodies in sections.items():
        for body in bodies:
            document = stored_document(SECTIONS[section], body)
            documents[DocumentId.of(document)] = document
    return documents
