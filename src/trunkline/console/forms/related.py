"""Documents that a form can refer to, those that were created in it, and how long a failover takes with them."""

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
    """Those of the node that were read, of a draft that is not written yet, and new ones, which are written together
    with the form."""

    def __init__(self, state: ConsoleState, draft: Draft) -> None:
        self._state = state
        self.draft = draft

    async def options(self, ctx: PageContext, kind: str, typed: str, owner: Values) -> list[Option]:
        """Some documents with the typed words, also of those that are not written yet, the best first. An endpoint that
        no address has is offered as a new one in `owner`."""
        if typed:
            await self.read_entered(ctx, kind, typed)
        longest = max(words_of(typed), key=len, default="")
        page = await ctx.statuses(STATUS_TYPES[kind], MAX_SUGGESTIONS, order="key", contains=longest)
        known = {**{row.name: detail_of(row) for row in page.rows}, **self.names(kind)}
        endpoint = _endpoint(typed) if kind == "address" and typed not in known else None
        exact = [name for name, detail in known.items() if typed == name or endpoint == detail]
        similar = [name for name in known if name not in exact and has_words(f"{name} {known[name]}", typed)]
        similar.sort(key=lambda name: (not name.casefold().startswith(typed.casefold()), name.casefold()))
        found = [Option(name, name, known[name], name in exact) for name in (*exact, *similar)][:MAX_SUGGESTIONS]
        if endpoint is None or exact:
            return found
        new = Option(endpoint, endpoint, ctx.t("new address"), is_exact=True)
        if endpoint_type(endpoint) != "domain":
            return [new, *found]
        if owner.get("type") != "domain":
            return found
        return [*found, new._replace(is_exact=not found)]  # half of a domain name is a domain name too

    async def read_missing(self, ctx: PageContext, ids: Iterable[DocumentId]) -> None:
        """Reads those of these documents that are not known yet, with everything that they use. Raises
        TrunklineError."""
        if missing := {id for id in ids if self.document(id) is None}:
            found = await ctx.read_documents(missing)
            self._state = replace(self._state, documents={**self._state.documents, **found.documents})

    async def read_entered(self, ctx: PageContext, kind: str, entered: str) -> None:
        """Reads the documents that the user may mean: addresses can also be entered by their endpoint."""
        keys = [entered]
        if kind == "address" and self.document((kind, entered)) is None and (endpoint := _endpoint(entered)):
            try:
                keys.append((await ctx.get(Address, endpoint)).body.name)
            except NotFound:
                pass
            except DocumentError as several:
                keys += dict(several.problems[0].reason.parameters).get("names", ())
        await self.read_missing(ctx, [(kind, key) for key in keys])

    def document(self, id: DocumentId) -> Document | None:
        """The document, or None."""
        return self.draft.document(self._state, id)

    def names(self, kind: str) -> Mapping[str, str]:
        """Name → detail of the known documents of that kind."""
        documents = self.draft.applied_to(self._state).documents.values()
        return {one.name: detail_of(one) for one in documents if one.kind == kind}

    def defaults(self, kind: str, owner: Values) -> Values:
        """The first content of a new document in `owner`: a pool has the type of the answers, and an address the
        monitors of the last one in the list."""
        if kind == "pool":
            return {"type": {"A": "IPv4", "AAAA": "IPv6", "CNAME": "domain"}[owner.get("type", "A")]}
        addresses = references("pool", owner) if kind == "address" else ()
        last = self.document(addresses[-1]) if addresses else None
        return last.model_dump(mode="json", include={"monitors"}) if last else {}

    def name_of(self, kind: str, entered: str, owner: Values) -> str:
        """The name of the document that the user means. An unknown IP address becomes a new address in `owner`."""
        names = self.names(kind)
        endpoint = _endpoint(entered)
        if kind != "address" or entered in names or endpoint is None:
            return entered
        if found := next((name for name, one in names.items() if one == endpoint), None):
            return found
        new = parse_document("address", {"name": endpoint, "endpoint": endpoint, **self.defaults("address", owner)})
        self.draft = self.draft.with_change(Change(None, new))
        return endpoint

    def created_for(self, ids: Iterable[DocumentId], before: Draft) -> Draft:
        """The new ones of these documents, and of those that they refer to. Those of `before` are left out."""
        created = Draft()
        for id in ids:
            if (change := self.draft.changes.get(id)) and id not in before.changes:
                created = created.with_change(change) | self.created_for(members(change.after), before)
        return created


def _endpoint(text: str) -> str | None:
    try:
        return normalize_endpoint(plain_punctuation(text))
    except ValueError:
        return None


def references(kind: str, values: Values) -> list[DocumentId]:
    """The documents that the content of a form refers to."""
    field, member = REFERENCES.get(kind, ("", ""))
    return [(member, one[member]) for one in values.get(field, ())]


def detail_of(one: Document | ObjectStatus | None) -> str:
    """The endpoint of an address, the protocol of a monitor, or the remark."""
    if isinstance(one, Address | AddressStatus):
        return one.endpoint
    if isinstance(one, Monitor | MonitorStatus):
        return one.protocol
    return one.remark if isinstance(one, Document) else ""


def failover_time(kind: str, values: Values, related: RelatedDocuments) -> Reason | None:
    """The time as a sentence. None for pools, and while the content is incomplete or invalid."""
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
    return domain_failover(document, config) if isinstance(document, AccessDomain) and document.pools else None


def _referenced(document: Document, related: RelatedDocuments) -> Iterator[Document]:
    """The documents that it refers to, also indirectly. Raises KeyError if there is no such document."""
    for id in {*members(document)}:
        if (found := related.document(id)) is None:
            raise KeyError(id)
        yield from (found, *_referenced(found, related))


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
