"""The documents that a form can refer to or has created, and how long a failover takes with them."""

from collections.abc import Awaitable, Callable, Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from trunkline.client import Json
from trunkline.console.console_state import STATUS_TYPES, ConsoleState, DocumentId, ObjectStatus
from trunkline.console.drafts.draft import REFERENCES, DocumentEdit, Draft, members, parse_document
from trunkline.console.forms.picker import Option
from trunkline.console.hosts import endpoint_of
from trunkline.console.i18n import Translator
from trunkline.console.labels.layout import Values, without_hidden_flatten
from trunkline.console.page import PageContext
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.failover_time import address_failover, domain_failover, monitor_failover
from trunkline.documents.host import shown_endpoint
from trunkline.documents.kinds import KINDS
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address
from trunkline.documents.values.endpoint import endpoint_type, normalize_endpoint
from trunkline.documents.values.words import has_words, plain_punctuation, words_of
from trunkline.errors import DocumentError, NotFound
from trunkline.reasons.reason import Reason
from trunkline.results.status import AddressStatus, MonitorStatus

MAX_SUGGESTIONS = 50
"""How many names are suggested at a time. A large node has too many documents to send all of them to the browser."""


class RelatedDocuments:
    """The documents that a form can refer to.

    They come from the node or from a draft, or the user has created them from within the form. New ones are written
    together with the form's own document. `host` is the name that new monitors ask for, if the form knows one.
    """

    def __init__(self, state: ConsoleState, draft: Draft, host: str = "") -> None:
        self.host = host
        self._state = state
        self.draft = draft

    async def options(self, ctx: PageContext, kind: str, typed: str, owner: Values) -> list[Option]:
        """Suggests the documents that contain the typed words, the best first. Unsaved documents are included.

        `owner` is the content of the form. If the text is an endpoint that no address has yet, a new address with that
        endpoint is suggested too. In an IPv4 or IPv6 pool, a domain name stands for a flattened address.
        """
        if typed:
            await self.read_entered(ctx, kind, typed)
        longest_word = max(words_of(typed), key=len, default="")
        page = await ctx.statuses(STATUS_TYPES[kind], MAX_SUGGESTIONS, order="key", contains=longest_word)
        usable_rows = [row for row in page.rows if row.team is None or ctx.acts_for(row.team)]
        detail_by_name = {row.name: detail_of(row) for row in usable_rows}
        detail_by_name.update(self.names(kind))
        endpoint = _endpoint(typed) if kind == "address" and typed not in detail_by_name else None
        wanted_detail = _detail_in(owner, endpoint) if endpoint else None
        exact_names = [name for name, detail in detail_by_name.items() if typed == name or wanted_detail == detail]
        similar_names = [
            name
            for name, detail in detail_by_name.items()
            if name not in exact_names and has_words(f"{name} {ctx.t.name(kind, name)} {detail}", typed)
        ]
        # Names that begin with the text come first.
        similar_names.sort(key=lambda name: (not name.casefold().startswith(typed.casefold()), name.casefold()))
        names = [*exact_names, *similar_names][:MAX_SUGGESTIONS]
        options = [
            Option(name, label=ctx.t.name(kind, name), detail=detail_by_name[name], is_exact=name in exact_names)
            for name in names
        ]
        if endpoint is None or exact_names:
            return options
        new_address = Option(endpoint, label=endpoint, detail=ctx.t("new address"), is_exact=True)
        if endpoint_type(endpoint) != "domain":
            return [new_address, *options]
        if _flattens(owner):
            if "." not in endpoint:  # a mistyped name of an address is more likely than a host name with one label
                return options
            new_address = new_address._replace(detail=ctx.t("new address, flattened to its IP addresses"))
        # The half-typed name of an existing address is a valid domain name too, so existing addresses take precedence.
        return [*options, new_address._replace(is_exact=not options)]

    async def read_missing(self, ctx: PageContext, ids: Iterable[DocumentId]) -> None:
        """Reads the documents that are not known yet, with everything that they use. Raises TrunklineError."""
        if missing_ids := {id for id in ids if self.document(id) is None}:
            state = await ctx.read_documents(missing_ids)
            self._state = replace(self._state, documents={**self._state.documents, **state.documents})

    async def read_entered(self, ctx: PageContext, kind: str, entered: str) -> None:
        """Reads the documents that the entered text may stand for: the document of that name, and for an endpoint also
        the addresses that have it."""
        keys = [entered]
        endpoint = _endpoint(entered) if kind == "address" else None
        if endpoint and self.document(DocumentId(kind, entered)) is None:
            keys += await addresses_with(ctx, endpoint)
        await self.read_missing(ctx, [DocumentId(kind, key) for key in keys])

    def document(self, id: DocumentId) -> Document | None:
        """The document as the draft has it; None if it does not exist or has not been read."""
        return self.draft.document(self._state, id)

    def stored(self, id: DocumentId) -> Document | None:
        """The document as the node has it; None if it does not exist or has not been read."""
        return self._state.documents.get(id)

    def names(self, kind: str) -> Mapping[str, str]:
        """Maps the name of each document of that kind that was read or created to its text from `detail_of`."""
        documents = self.draft.applied_to(self._state).documents.values()
        return {document.name: detail_of(document) for document in documents if document.kind == kind}

    def defaults(self, kind: str, owner: Values) -> Values:
        """The initial content of a new document that is added to `owner`.

        A new pool gets the type that suits the access domain's record type. A new address gets the monitors and ports
        of the pool's last address, but not their endpoints, so that the monitors check the new address itself.
        In an IPv4 or IPv6 pool, the new address is flattened if its endpoint turns out to be a domain name.
        """
        if kind == "pool":
            pool_types = {"A": "IPv4", "AAAA": "IPv6", "CNAME": "domain"}
            return {"type": pool_types[owner.get("type", "A")]}
        if kind != "address":
            return {"host": self.host} if self.host else {}
        values: dict[str, Json] = {"flatten": True} if _flattens(owner) else {}
        addresses = references("pool", owner)
        last_address = self.document(addresses[-1]) if addresses else None
        if last_address is not None:
            values |= last_address.model_dump(mode="json", include={"monitors": {"__all__": {"monitor", "port"}}})
        return values

    def name_of(self, kind: str, entered: str, owner: Values) -> str:
        """The name of the document that the entered text stands for. For an endpoint that no address has, a new address
        is added to the draft, with the defaults for `owner`."""
        names = self.names(kind)
        endpoint = _endpoint(entered)
        if kind != "address" or entered in names or endpoint is None:
            return entered
        for name, detail in names.items():
            if detail == _detail_in(owner, endpoint):
                return name
        body = {"name": endpoint, "endpoint": endpoint, **self.defaults("address", owner)}
        new_address = parse_document("address", without_hidden_flatten(body))
        self.draft = self.draft.with_change(DocumentEdit(before=None, after=new_address))
        return endpoint

    def created_for(self, ids: Iterable[DocumentId], before: Draft) -> Draft:
        """The changes that create the documents `ids`, and the new documents that they refer to.

        Documents that are already in the draft `before` are left out.
        """
        created = Draft()
        for id in ids:
            change = self.draft.changes.get(id)
            if change and id not in before.changes:
                created = created.with_change(change) | self.created_for(members(change.after), before)
        return created


def _flattens(pool: Values) -> bool:
    """Whether the domain names in this pool must be flattened."""
    return pool.get("type") != "domain"


def _detail_in(pool: Values, endpoint: str) -> str:
    """What `detail_of` would return for an address that has this endpoint and suits the pool."""
    return shown_endpoint(endpoint, is_flattened=_flattens(pool) and endpoint_type(endpoint) == "domain")


async def addresses_with(ctx: PageContext, endpoint: str) -> list[str]:
    """The names of the node's addresses with that endpoint."""
    try:
        fetched = await ctx.get(Address, endpoint)
    except NotFound:
        return []
    except DocumentError as ambiguous:  # several addresses have the endpoint, and the error lists their names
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
    """The text that is shown beside a name: an address's endpoint, a monitor's protocol, or else the remark."""
    if isinstance(subject, Address):
        return subject.shown_endpoint
    if isinstance(subject, AddressStatus):
        return endpoint_of(subject)
    if isinstance(subject, Monitor | MonitorStatus):
        return subject.protocol
    return subject.remark if isinstance(subject, Document) else ""


def applicable(kind: str, values: Values) -> dict[str, Json]:
    """The content of a form without the values of hidden inputs, such as those of another protocol."""
    fields = KINDS[kind].model_for(values).model_fields
    return {name: value for name, value in without_hidden_flatten(values).items() if name in fields}


def failover_time(kind: str, values: Values, related: RelatedDocuments) -> Reason | None:
    """How long a failover takes, as a sentence. None for pools, and while the content is incomplete or invalid."""
    try:
        document = parse_document(kind, {"name": "new", **applicable(kind, values)})  # it may have no name yet
        stored = related.stored(DocumentId.of(document))
        return _time_of(document, Config.of(_referenced(document, related)), stored)
    except DocumentError, KeyError:
        return None


def _time_of(document: Document, config: Config, stored: Document | None) -> Reason | None:
    if isinstance(document, Monitor):
        return monitor_failover(document)
    if isinstance(document, Address):
        return address_failover(document, config.monitors)
    if isinstance(document, AccessDomain) and document.pools:
        return domain_failover(
            document, config, stored.ttl if isinstance(stored, AccessDomain) and stored.enabled else 0
        )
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
    """The document that a form edits. Inputs change `values`, and then call `changed`.

    `create` takes a kind, and opens the form for a new document of that kind. It returns the new document's name, or
    None if the user cancelled.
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
