"""The documents that a form can refer to or has created, and how long a failover takes with them."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from trunkline.client import Json
from trunkline.console.console_state import STATUS_TYPES, ConsoleState, DocumentId, ObjectStatus
from trunkline.console.drafts.draft import REFERENCES, Change, Draft, members, parse_document
from trunkline.console.forms.picker import Option
from trunkline.console.i18n import Translator
from trunkline.console.labels.layout import Values
from trunkline.console.page import PageContext
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.endpoint import endpoint_type, normalize_endpoint
from trunkline.documents.failover_time import address_detection_time, domain_failover, monitor_failover
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address
from trunkline.documents.words import has_words, plain_punctuation, words_of
from trunkline.errors import DocumentError, NotFound
from trunkline.reasons.reason import Reason
from trunkline.results.status import AddressStatus, MonitorStatus

MAX_SUGGESTIONS = 50
"""Names that are suggested at a time. Large nodes have too many documents to send them all to the browser."""


class RelatedDocuments:
    """The documents that a form knows. They come from the node or from a draft, or were created in the form and are
    written together with it."""

    def __init__(self, state: ConsoleState, draft: Draft) -> None:
        self._state = state
        self.draft = draft

    async def options(self, ctx: PageContext, kind: str, typed: str, owner: Values) -> list[Option]:
        """Suggests documents that contain the typed words, the best first, including unwritten documents.

        A typed endpoint that no address has yet is offered as a new address in `owner`.
        """
        if typed:
            await self.read_entered(ctx, kind, typed)
        longest_word = max(words_of(typed), key=len, default="")
        page = await ctx.statuses(STATUS_TYPES[kind], MAX_SUGGESTIONS, order="key", contains=longest_word)
        known = {row.name: detail_of(row) for row in page.rows}
        known.update(self.names(kind))
        endpoint = _endpoint(typed) if kind == "address" and typed not in known else None
        exact = [name for name, detail in known.items() if typed == name or endpoint == detail]
        similar = [name for name in known if name not in exact and has_words(f"{name} {known[name]}", typed)]
        similar.sort(key=lambda name: (not name.casefold().startswith(typed.casefold()), name.casefold()))
        options = [Option(name, name, known[name], name in exact) for name in (*exact, *similar)][:MAX_SUGGESTIONS]
        if endpoint is None or exact:
            return options
        new = Option(endpoint, endpoint, ctx.t("new address"), is_exact=True)
        if endpoint_type(endpoint) != "domain":
            return [new, *options]
        if owner.get("type") != "domain":
            return options
        return [*options, new._replace(is_exact=not options)]  # a half-typed domain name is a valid name too

    async def read_missing(self, ctx: PageContext, ids: Iterable[DocumentId]) -> None:
        """Reads the documents that are not known yet, with everything that they use. Raises TrunklineError."""
        if missing := {id for id in ids if self.document(id) is None}:
            state = await ctx.read_documents(missing)
            self._state = replace(self._state, documents={**self._state.documents, **state.documents})

    async def read_entered(self, ctx: PageContext, kind: str, entered: str) -> None:
        """Reads the documents that the user may mean: addresses can also be entered by their endpoint."""
        keys = [entered]
        endpoint = _endpoint(entered) if kind == "address" else None
        if endpoint and self.document(DocumentId(kind, entered)) is None:
            keys += await _addresses_with(ctx, endpoint)
        await self.read_missing(ctx, [DocumentId(kind, key) for key in keys])

    def document(self, id: DocumentId) -> Document | None:
        """The document, or None."""
        return self.draft.document(self._state, id)

    def names(self, kind: str) -> Mapping[str, str]:
        """Name → detail of the known documents of that kind."""
        documents = self.draft.applied_to(self._state).documents.values()
        return {document.name: detail_of(document) for document in documents if document.kind == kind}

    def defaults(self, kind: str, owner: Values) -> Values:
        """The initial content of a new document in `owner`. A pool gets the type of the answers, and an address gets
        the monitors of the last address in the list, which then check the new address itself."""
        if kind == "pool":
            return {"type": {"A": "IPv4", "AAAA": "IPv6", "CNAME": "domain"}[owner.get("type", "A")]}
        addresses = references("pool", owner) if kind == "address" else ()
        last = self.document(addresses[-1]) if addresses else None
        return last.model_dump(mode="json", include={"monitors": {"__all__": {"monitor", "port"}}}) if last else {}

    def name_of(self, kind: str, entered: str, owner: Values) -> str:
        """The name of the document that the user means. An unknown IP address becomes a new address in `owner`."""
        names = self.names(kind)
        endpoint = _endpoint(entered)
        if kind != "address" or entered in names or endpoint is None:
            return entered
        for name, known_endpoint in names.items():
            if known_endpoint == endpoint:
                return name
        new = parse_document("address", {"name": endpoint, "endpoint": endpoint, **self.defaults("address", owner)})
        self.draft = self.draft.with_change(Change(None, new))
        return endpoint

    def created_for(self, ids: Iterable[DocumentId], before: Draft) -> Draft:
        """The new documents among `ids` and everything that they refer to, except documents already in `before`."""
        created = Draft()
        for id in ids:
            change = self.draft.changes.get(id)
            if change and id not in before.changes:
                created = created.with_change(change) | self.created_for(members(change.after), before)
        return created


async def _addresses_with(ctx: PageContext, endpoint: str) -> list[str]:
    """The names of the node's addresses with that endpoint."""
    try:
        fetched = await ctx.get(Address, endpoint)
    except NotFound:
        return []
    except DocumentError as ambiguous:
        parameters = dict(ambiguous.problems[0].reason.parameters)
        return list(parameters.get("names", ()))
    return [fetched.body.name]


def _endpoint(text: str) -> str | None:
    try:
        return normalize_endpoint(plain_punctuation(text))
    except ValueError:
        return None


def references(kind: str, values: Values) -> list[DocumentId]:
    """The documents that the content of a form refers to."""
    field, member_kind = REFERENCES.get(kind, ("", ""))
    return [DocumentId(member_kind, reference[member_kind]) for reference in values.get(field, ())]


def detail_of(subject: Document | ObjectStatus | None) -> str:
    """The endpoint of an address, the protocol of a monitor, or the remark."""
    if isinstance(subject, Address | AddressStatus):
        return subject.endpoint
    if isinstance(subject, Monitor | MonitorStatus):
        return subject.protocol
    return subject.remark if isinstance(subject, Document) else ""


def failover_time(kind: str, values: Values, related: RelatedDocuments) -> Reason | None:
    """How long a failover takes, as a sentence. None for pools, and while the content is incomplete or invalid."""
    try:
        document = parse_document(kind, {"name": "new", **values})
        return _time_of(document, Config.of(_referenced(document, related)))
    except (DocumentError, KeyError):
        return None


def _time_of(document: Document, config: Config) -> Reason | None:
    if isinstance(document, Monitor):
        return monitor_failover(document)
    if isinstance(document, Address):
        seconds = address_detection_time(document, config.monitors)
        return Reason("no_failover") if seconds is None else Reason("detected_within", seconds=seconds)
    if isinstance(document, AccessDomain) and document.pools:
        return domain_failover(document, config)
    return None


def _referenced(document: Document, related: RelatedDocuments) -> Iterator[Document]:
    """The documents that a document refers to, also indirectly. Raises KeyError if one of them is unknown."""
    for id in set(members(document)):
        member = related.document(id)
        if member is None:
            raise KeyError(id)
        yield member
        yield from _referenced(member, related)


@dataclass(frozen=True, slots=True)
class FormContent:
    """The document in a form. Inputs change `values` and then call `changed`.

    `create` asks for a new document that the form refers to, and returns its name.
    """

    ctx: PageContext
    kind: str
    values: dict[str, Json]
    related: RelatedDocuments
    changed: Callable[[], None]
    create: Callable[[str], Awaitable[str | None]]

    @property
    def t(self) -> Translator:
        """The user's language."""
        return self.ctx.t
