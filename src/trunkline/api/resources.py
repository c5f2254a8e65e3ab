"""The routes of each kind of documents: list them, and read, put, patch or delete one."""

from __future__ import annotations

import re
import time
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, replace
from typing import Annotated, Any

from fastapi import Depends, Request, Response

from trunkline.api import bodies
from trunkline.api.access import Caller, ThisNode
from trunkline.api.filters import FILTERS, Filter, matching_keys
from trunkline.api.headers import Sent, WriteRequest, expected_revision
from trunkline.api.pagination import Page, SelectedKeys, list_of, page
from trunkline.api.router import JSON, V1Router, schema_reference
from trunkline.control.documents.apply import delete, put, with_author
from trunkline.control.documents.exclusive import prepared
from trunkline.control.lookup import find_key
from trunkline.control.roles import readers, reads_secrets, writers
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.dns_name import normalize_name
from trunkline.documents.document import Document
from trunkline.documents.kinds import SECTIONS
from trunkline.documents.reading.read import read_document
from trunkline.documents.reading.value_errors import coerced_booleans
from trunkline.documents.secrets import without_secrets
from trunkline.documents.zones.zone import Zone
from trunkline.documents.zones.zone_file import write_zone_file
from trunkline.errors import Conflict, DocumentError, NotFound, Problem
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.documents import ApplyResult, ChangeKind
from trunkline.results.security import Holder
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop

router = V1Router()


Write = Callable[[int | None], Awaitable[ApplyResult]]
"""Executes a write if the document is at that revision; 0 if it must not exist, None for any."""


@dataclass(frozen=True)
class Resource:
    """The routes for one document of a kind.

    Writes may have an idempotency key. If a request is repeated with the same one, it gets the first result.
    """

    model: type[Document]

    async def read(self, request: Request, node: ThisNode, caller: Caller) -> Response:
        """The ETag is the revision of the object. An address can also be found by its endpoint."""
        key = find_key(node.config, self.model.kind, self.key(request))
        document, revision = self.find(node, key)
        if bodies.matches_etag(request, revision):
            return bodies.not_modified(revision)
        if isinstance(document, Zone) and bodies.ZONE_FILE in request.headers.get("accept", ""):
            return Response(write_zone_file(document), headers={"ETag": f'"{revision}"'}, media_type=bodies.ZONE_FILE)
        return bodies.respond(shown_to(caller, document), etag=revision)

    async def put(self, sent: Sent) -> Response:
        """The body is the whole object."""
        key = self.key(sent.request)
        if self.model is Zone and bodies.is_zone_file(sent.request):
            document, warnings = await bodies.zone_from_file(sent.request, sent.node, key)
        else:
            document, warnings = await self.document_of(await bodies.read_json(sent.request), sent.request, key)
        applied = await self.prepared(sent, key, lambda expected: self.write(sent, document, expected, warnings))
        return self.write_response(sent.node, key, applied)

    async def patch(self, sent: Sent) -> Response:
        """The body is a JSON merge patch (RFC 7396); null restores a default."""
        key = self.key(sent.request)
        patch = await bodies.read_json(sent.request)

        async def write(expected: int | None) -> ApplyResult:
            present, revision = self.find(sent.node, key)
            merged = bodies.merge_patch(present.model_dump(mode="json"), patch)
            document, warnings = await self.document_of(merged, sent.request, key)
            return await self.write(sent, document, revision if expected is None else expected, warnings)

        return self.write_response(sent.node, key, await self.prepared(sent, key, write, must_exist=True))

    async def delete(self, sent: Sent) -> Response:
        """409 if other objects refer to it."""
        key = self.key(sent.request)

        async def write(expected: int | None) -> ApplyResult:
            kind = self.model.kind
            return await delete(sent.node, kind, key, by=sent.caller, why=sent.why, expected=expected, token=sent.token)

        return bodies.respond(await self.prepared(sent, key, write, must_exist=True))

    def key(self, request: Request) -> str:
        """The key in a path. Domain names may be in any case, with or without a final dot."""
        name, *others = request.path_params.values()
        if self.model in (Zone, AccessDomain):
            name = name_in_path(name)
        return "/".join([name, *map(str.upper, others)])

    def find(self, node: Node, key: str) -> tuple[Document, int]:
        """The document and its revision; raises NotFound."""
        document = node.config.documents.get((self.model.kind, key))
        if document is None:
            raise NotFound(Reason("not_found", kind=self.model.kind, name=key))
        return document, node.config.revisions[self.model.kind, key]

    async def document_of(self, data: Any, request: Request, key: str) -> tuple[Document, tuple[Problem, ...]]:
        """The document with this data and the name in the path, and warnings; raises DocumentError."""
        location = f"{self.model.kind} {key}"
        data_with_key = {**request.path_params, **data} if isinstance(data, Mapping) else data
        document = await off_loop(
            lambda: read_document(self.model, data_with_key, lambda path: location), self.size_of(data)
        )
        if document.key != key:
            raise DocumentError([Problem(location, "name", Reason("body_has_other_name", name=document.key))])
        return document, coerced_booleans(document, data_with_key, lambda path: location)

    def size_of(self, data: Any) -> int:
        """The number of entries in the longest list of a document; zones always count as large."""
        if self.model is Zone or not isinstance(data, Mapping):
            return MAX_OBJECTS_IN_LOOP + 1
        return max((len(value) for value in data.values() if isinstance(value, list)), default=0)

    async def prepared(self, sent: WriteRequest, key: str, write: Write, *, must_exist: bool = False) -> ApplyResult:
        """The result of a write at the revision that the headers expect."""

        def expected(config: Config) -> int | None:
            return expected_revision(sent.request, self.revision(config, key), f"{self.model.kind} {key}")

        def is_expected(config: Config) -> bool:
            try:
                return expected(config) in (None, self.revision(config, key))
            except Conflict:
                return False

        async def attempt() -> ApplyResult:
            if must_exist:
                self.find(sent.node, key)
            return await write(expected(sent.node.config))

        return await prepared(sent.node, sent.token, attempt, is_expected)

    async def write(
        self, sent: WriteRequest, document: Document, expected: int | None, warnings: tuple[Problem, ...]
    ) -> ApplyResult:
        """Writes the document if it is at the expected revision; `warnings` are about the text it was parsed from."""
        document = with_author(document, sent.node.config, by=sent.caller.name, at=time.time())
        applied = await put(sent.node, document, by=sent.caller, why=sent.why, expected=expected, token=sent.token)
        return replace(applied, warnings=(*warnings, *applied.warnings))

    def write_response(self, node: Node, key: str, applied: ApplyResult) -> Response:
        """The response to a write; the ETag is the document's revision, unless someone has written it since."""
        created = any(change.what is ChangeKind.CREATED for change in applied.documents)
        present = self.revision(node.config, key)
        return bodies.respond(
            applied, status=201 if created else 200, etag=present if present <= applied.revision else None
        )

    def revision(self, config: Config, key: str) -> int:
        """The document's revision, 0 if it does not exist."""
        return config.revisions.get((self.model.kind, key), 0)


def shown_to(caller: Holder, document: Document) -> Document:
    """The document, without the secrets that the caller may not read."""
    return document if reads_secrets(caller.role, document.kind) else without_secrets(document)


def name_in_path(text: str) -> str:
    """A domain name in normal form; raises NotFound."""
    try:
        return normalize_name(text)
    except ValueError as error:
        raise NotFound(reason_of(error)) from None


def _add_list(section: str, model: type[Document]) -> None:
    kind = model.kind
    selected_filter = Depends(FILTERS.get(model, Filter))
    summary = f"List all objects of the kind {kind.replace('_', ' ')}"

    @router.add(f"GET /{section}", readers(kind), summary, tags=[section], **list_of(model))
    async def read_all(
        request: Request,
        node: ThisNode,
        caller: Caller,
        selection: Annotated[Page, Depends()],
        matching: Filter = selected_filter,
    ) -> Response:
        """A page of those that match, in order of key. The ETag is the revision of the store."""
        config = node.config
        keys = config.sorted_keys(kind)
        if matching != type(matching)():  # the request has at least one filter
            selected: SelectedKeys = request.app.state.selected_keys
            keys = await selected.find(
                config, (kind, matching), lambda: list(matching_keys(config, kind, matching)), len(keys)
            )

        def row(key: str) -> bytes:
            return bodies.encode(shown_to(caller, config.documents[kind, key]), model)

        return page(request, selection, keys, row, config.revision)


def _add_resource(section: str, model: type[Document]) -> None:
    resource = Resource(model)
    title = model.kind.replace("_", " ")
    name = "{name:path}" if model in (Zone, AccessDomain) else "{name}"  # domain names may contain a slash (RFC 2317)
    one = f"/{section}/{name}" + ("/{type}" if model is AccessDomain else "")

    def add(method: str, path: str, work: Callable[..., Any], summary: str, **options: Any) -> None:
        roles, shape = (readers(model.kind), model) if method == "GET" else (writers(model.kind), ApplyResult)
        options |= {"response_model": shape, "tags": [section], "openapi_extra": {"parameters": _parameters(path)}}
        router.add(f"{method} {path}", roles, summary, **options)(work)

    whole = {JSON: schema_reference(model), **({bodies.ZONE_FILE: {"type": "string"}} if model is Zone else {})}
    patch = {"application/merge-patch+json": {"type": "object"}}
    created = {201: {"model": ApplyResult, "description": "Created"}}
    add("GET", one, resource.read, f"Read one {title}", responses=bodies.UNCHANGED)
    if model is AccessDomain:
        add(
            "GET", f"/{section}/{name}", resource.read, f"Read the one {title} of that name", responses=bodies.UNCHANGED
        )
    add("PUT", one, resource.put, f"Create or replace one {title}", body=whole, responses=created)
    add("PATCH", one, resource.patch, f"Change some fields of one {title}", body=patch)
    add("DELETE", one, resource.delete, f"Delete one {title}")


def _parameters(path: str) -> list[dict[str, Any]]:
    parts = re.findall(r"{(\w+)(?::path)?}", path)
    return [{"name": part, "in": "path", "required": True, "schema": {"type": "string"}} for part in parts]


for _section, _model in SECTIONS.items():
    _add_list(_section, _model)
    _add_resource(_section, _model)
