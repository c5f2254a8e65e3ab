"""The routes of the HTTP API that read and write documents."""

import re
from collections.abc import Iterable, Mapping, Sequence
from contextlib import AbstractContextManager
from dataclasses import dataclass
from functools import cache
from operator import methodcaller
from typing import Any
from urllib.parse import quote

import httpx

from trunkline import results
from trunkline.client.http import HttpConnection, Json, body_of
from trunkline.client.request_size import json_content
from trunkline.documents.kind_names import SECTION_OF
from trunkline.errors import NotTrunkline
from trunkline.reasons.reason import Reason
lazy from trunkline.documents.access_domain import AccessDomain
lazy from trunkline.documents.document import Document
lazy from trunkline.documents.reading.read import read_texts
lazy from trunkline.policies import policies_with

Documents = Iterable["Document"] | Mapping[str, Sequence[Json]]
"""Documents as objects, or as JSON by section. The client does not validate the JSON form; the node does."""

ZONE_FILE = "text/dns"

_ETAG = re.compile(r'(?:W/)?"(\d+)"')


@dataclass(frozen=True, slots=True)
class Fetched[T]:
    """A response body and its revision, for a later conditional write.

    Documents are not decoded, so that a client of another release can change them and write them back without losing
    the fields that it does not know.
    """

    body: T
    revision: int


class DocumentClient(HttpConnection):
    """The part of `Client` for documents and their history.

    Every write takes `why`, the reason for the history. If `expected` is given and is no longer the current revision,
    nothing is written, and Conflict is raised.
    """

    def list(self, kind: str, **filters: Json) -> Fetched[Sequence[Json]]:
        """All documents of a kind, or those that match the filters: `contains`, `type`, `enabled` … (see OpenAPI).

        The revision is that of the store when the first page was read. Later pages may include later writes.
        """
        pages = list(self.pages(f"/v1/{SECTION_OF[kind]}", filters))
        rows = [row for page in pages for row in body_of(page)]
        return Fetched(rows, _fetched(pages[0]).revision)

    def get(self, kind: str, key: str) -> Fetched[Json]:
        """One document; raises NotFound."""
        return _fetched(self.request("GET", path_of(kind, key)))

    def get_zone_file(self, name: str) -> str:
        """A zone as a zone file; raises NotFound."""
        return self.request("GET", path_of("zone", name), headers={"Accept": ZONE_FILE}).text

    def put(self, document: Document, *, why: str = "", expected: int | None = None) -> results.documents.ApplyResult:
        """Creates or replaces a document. `expected` is the document's revision, or 0 if it must not exist yet."""
        path = path_of(document.kind, document.key)
        body = document.model_dump(mode="json")
        if getattr(document, "leaves_all_down_open", False):
            del body["all_down"]
        if getattr(document, "leaves_enabled_open", False):
            del body["enabled"]
        return self._change("PUT", path, why, expected, json=body)

    def put_zone_file(
        self, name: str, text: str, *, why: str = "", expected: int | None = None
    ) -> results.documents.ApplyResult:
        """Creates or replaces a zone from a zone file."""
        headers = {"Content-Type": ZONE_FILE}
        return self._change("PUT", path_of("zone", name), why, expected, headers=headers, content=text.encode())

    def patch(
        self, kind: str, key: str, changes: Mapping[str, Json], *, why: str = "", expected: int | None = None
    ) -> results.documents.ApplyResult:
        """Changes some fields of a document; None resets a field to its default."""
        return self._change("PATCH", path_of(kind, key), why, expected, json=dict(changes))

    def plan_patch(self, kind: str, key: str, changes: Mapping[str, Json]) -> results.documents.Plan:
        """What `patch` would change, without a write."""
        query = {"kind": kind, "key": key}
        return self.read(results.documents.Plan, "POST", "/v1/plan/patch", query, json=dict(changes))

    def delete(
        self, kind: str, key: str, *, why: str = "", expected: int | None = None, with_unused: bool = False
    ) -> results.documents.ApplyResult:
        """Deletes a document, and `with_unused` what only it used; raises NotFound, StillReferenced."""
        query = {"why": why, "with_unused": with_unused or None}
        path = path_of(kind, key)
        return self.write(results.documents.ApplyResult, "DELETE", path, query, headers=_condition(expected))

    def documents(self, *, secrets: bool = True, teams: Sequence[str] = ()) -> Fetched[Json]:
        """All documents by section, at one revision of the store. Without `secrets`, placeholders replace secrets.
        With `teams`, only the part of these teams; "" is what no team owns."""
        return _fetched(self.request("GET", "/v1/documents", params={"secrets": secrets, "team": list(teams)}))

    def rollback(self, revision: int, *, why: str = "", expected: int | None = None) -> results.documents.ApplyResult:
        """Atomically restores all documents as they were at that revision; `expected` is the revision of the store."""
        return self.write(
            results.documents.ApplyResult,
            "POST",
            "/v1/rollback",
            {"revision": revision, "why": why, "expected": expected},
        )

    def plan_rollback(self, revision: int) -> results.documents.Plan:
        """What a rollback would change, without a write."""
        return self.read(results.documents.Plan, "GET", "/v1/rollback", {"revision": revision})

    def undo(self, revision: int, *, why: str = "", expected: int | None = None) -> results.documents.ApplyResult:
        """Reverts the changes of that revision, and keeps later ones; `expected` is the revision of the store."""
        return self.write(
            results.documents.ApplyResult, "POST", "/v1/undo", {"revision": revision, "why": why, "expected": expected}
        )

    def plan_undo(self, revision: int) -> results.documents.Plan:
        """What `undo` would change, without a write. Raises DocumentError if later changes conflict with it."""
        return self.read(results.documents.Plan, "GET", "/v1/undo", {"revision": revision})

    def plan_deletion(self, kind: str, key: str, *, with_unused: bool = False) -> results.documents.Plan:
        """What the deletion of a document would change, without a write. Raises the errors of `delete`."""
        query = {"kind": kind, "key": key, "with_unused": with_unused or None}
        return self.read(results.documents.Plan, "GET", "/v1/deletion", query)

    def undrain(
        self,
        addresses: Sequence[str],
        *,
        planned: bool = False,
        series: bool = False,
        tag: str | None = None,
        untagged: bool = False,
        why: str = "",
    ) -> results.documents.ApplyResult:
        """Atomically ends the overrides of these addresses. Raises NotFound if there is nothing to end.

        With `planned`, it cancels their next planned maintenance instead. With `series`, it cancels all occurrences of
        their planned maintenance. With `tag`, it ends only the drains that have this tag, and with `untagged` only
        those without any.
        """
        body = {"addresses": [*addresses], "planned": planned, "series": series, "tag": tag, "untagged": untagged}
        return self.write(results.documents.ApplyResult, "POST", "/v1/undrain", {"why": why}, json=body)

    def unsilence(self, addresses: Sequence[str], *, why: str = "") -> results.documents.ApplyResult:
        """Atomically ends the silences of these addresses. Raises NotFound if there is none."""
        body = {"addresses": [*addresses], "silences": True}
        return self.write(results.documents.ApplyResult, "POST", "/v1/undrain", {"why": why}, json=body)

    def plan_undrain(
        self,
        addresses: Sequence[str],
        *,
        planned: bool = False,
        series: bool = False,
        tag: str | None = None,
        untagged: bool = False,
    ) -> results.documents.Plan:
        """What `undrain` would change, without a write."""
        body = {"addresses": [*addresses], "planned": planned, "series": series, "tag": tag, "untagged": untagged}
        return self.read(results.documents.Plan, "POST", "/v1/plan/undrain", json=body)

    def fail_back(self, name: str, *, to: str | None = None, why: str = "") -> results.documents.ApplyResult:
        """Makes the first member of a name's sequence active, or the member `to`. Raises NotFound if it is already."""
        return self.write(results.documents.ApplyResult, "POST", "/v1/fail-back", {"name": name, "to": to, "why": why})

    def plan_fail_back(self, name: str, *, to: str | None = None) -> results.documents.Plan:
        """What `fail_back` would change, without a write."""
        return self.read(results.documents.Plan, "POST", "/v1/plan/fail-back", {"name": name, "to": to})

    def rename(
        self, kind: str, key: str, new: str, *, why: str = "", expected: int | None = None, store: int | None = None
    ) -> results.documents.ApplyResult:
        """Renames a document together with all references to it.

        Two conditions are possible: `expected` is the revision that the document must have, and `store` the revision
        that the whole store must have.
        """
        query = {"kind": kind, "key": key, "to": new, "why": why, "expected": store}
        return self.write(results.documents.ApplyResult, "POST", "/v1/rename", query, headers=_condition(expected))

    def plan_rename(self, kind: str, key: str, new: str) -> results.documents.Plan:
        """What a new name would change, without a write. Raises the errors of `rename`."""
        return self.read(results.documents.Plan, "GET", "/v1/rename", {"kind": kind, "key": key, "to": new})

    def apply(
        self,
        documents: Documents,
        *,
        why: str = "",
        prune: bool = False,
        expected: int | None = None,
        teams: Sequence[str] = (),
        keep_hand_changes: bool = False,
    ) -> results.documents.ApplyResult:
        """Atomically creates or replaces these documents.

        `prune` deletes all other documents. `expected` is the revision of the store. With `teams`, the documents are
        only the part of these teams, so the record sets and documents of others stay; "" is what no team owns.
        `keep_hand_changes` keeps what commands or the console have changed, where the documents would undo it.
        """
        query = {"why": why, "prune": prune, "expected": expected, "team": list(teams)}
        query["keep_hand_changes"] = keep_hand_changes or None
        with _json_content(documents, is_part=bool(teams)) as content:
            return self.write(results.documents.ApplyResult, "POST", "/v1/apply", query, **content)

    def apply_with_plan(self, documents: Documents, *, why: str = "") -> results.documents.PlannedResult:
        """Like `plan` and `apply`, but the write comes first."""
        with _json_content(documents, is_part=False) as content:
            content["headers"] = {**content.get("headers", {}), "Prefer": "plan"}
            return self.write(results.documents.PlannedResult, "POST", "/v1/apply", {"why": why}, **content)

    def plan(
        self, documents: Documents, *, prune: bool = False, teams: Sequence[str] = (), keep_hand_changes: bool = False
    ) -> results.documents.Plan:
        """What `apply` would change, without a write."""
        query = {"prune": prune, "team": list(teams), "keep_hand_changes": keep_hand_changes or None}
        with _json_content(documents, is_part=bool(teams)) as content:
            return self.read(results.documents.Plan, "POST", "/v1/plan", query, **content)

    def price(self, address: str) -> results.traffic.Price:
        """What checks cost the server of an address. Raises NotFound."""
        return self.read(results.traffic.Price, "GET", "/v1/price", {"address": address})

    def plan_price(self, documents: Documents) -> results.traffic.Price:
        """What checks would cost the servers of these objects after `apply`."""
        with _json_content(documents, is_part=False) as content:
            return self.read(results.traffic.Price, "POST", "/v1/plan/price", **content)

    def edit_many(self, edit: Mapping[str, Json], *, why: str = "", **filters: Json) -> results.documents.ApplyResult:
        """Atomically changes many access domains. `edit` is a BulkEdit; `filters` work as in `statuses`."""
        return self.write(
            results.documents.ApplyResult, "PATCH", "/v1/access_domains", {"why": why, **filters}, json=dict(edit)
        )

    def plan_edit(self, edit: Mapping[str, Json], **filters: Json) -> results.documents.Plan:
        """What `edit_many` would change, without a write."""
        return self.read(results.documents.Plan, "POST", "/v1/plan/access_domains", filters, json=dict(edit))

    def scenarios(self) -> Sequence[results.documents.Preset]:
        """The preset scenarios: name, summary, and the JSON schema of the parameters."""
        return self.read(tuple[results.documents.Preset, ...], "GET", "/v1/scenarios")

    def set_up(
        self, scenario: str, parameters: Mapping[str, Json], *, why: str = "", dry_run: bool = False
    ) -> results.documents.ScenarioSetUp:
        """Atomically creates all documents of a preset scenario; a dry run only returns them.

        Without parameters, the scenario is an example with loopback addresses.
        """
        path = f"/v1/scenarios/{segment(scenario)}"
        return self.write(
            results.documents.ScenarioSetUp, "POST", path, {"why": why, "dry_run": dry_run}, json=dict(parameters)
        )

    def share(
        self, pools_of: str, names: Sequence[str] = (), *, drop_checks: bool = False, why: str = ""
    ) -> results.documents.ApplyResult:
        """Atomically replaces the copies that these names, or all, have of the pools of the name `pools_of`. Names
        that differ are left, with a warning. With `drop_checks`, their checks may differ."""
        body = {"pools_of": pools_of, "names": [*names], "drop_checks": drop_checks}
        return self.write(results.documents.ApplyResult, "POST", "/v1/share", {"why": why}, json=body)

    def plan_share(
        self, pools_of: str, names: Sequence[str] = (), *, drop_checks: bool = False
    ) -> results.documents.Plan:
        """What `share` would change, without a write."""
        body = {"pools_of": pools_of, "names": [*names], "drop_checks": drop_checks}
        return self.read(results.documents.Plan, "POST", "/v1/plan/share", json=body)

    def unshare(self, name: str, *, path: str | None = None, why: str = "") -> results.documents.ApplyResult:
        """Gives a name copies of its pools, addresses and monitors, whose checks ask for that name."""
        body = {"name": name, "path": path}
        return self.write(results.documents.ApplyResult, "POST", "/v1/unshare", {"why": why}, json=body)

    def plan_unshare(self, name: str, *, path: str | None = None) -> results.documents.Plan:
        """What `unshare` would change, without a write."""
        return self.read(results.documents.Plan, "POST", "/v1/plan/unshare", json={"name": name, "path": path})

    def references(self, kind: str, key: str) -> results.documents.References:
        """The documents that refer to this document, directly or through others; raises NotFound."""
        return self.read(results.documents.References, "GET", "/v1/references", {"kind": kind, "key": key})

    def dependencies(self, kind: str, keys: Sequence[str]) -> Fetched[results.status.Dependencies]:
        """The documents with these keys and all documents that they refer to, by section, with their statuses.

        Unknown keys are skipped.
        """
        response = self.request("GET", "/v1/dependencies", params={"kind": kind, "key": [*keys]})
        return Fetched(self.decode(response, results.status.Dependencies), _revision(response))

    def history(
        self, kind: str | None = None, key: str | None = None, *, limit: int = 100, **filters: Json
    ) -> Sequence[results.documents.HistoryEntry]:
        """The writes to the store, newest first.

        Filters: `before` is a revision, `since` and `until` are seconds since the epoch, and `by` is the name of a
        token. `changes` limits the number of changes of each write, and leaves out fields that did not change.
        """
        query = {"kind": kind, "key": key, "limit": limit, **filters}
        return self.read(tuple[results.documents.HistoryEntry, ...], "GET", "/v1/history", query)

    def _change(
        self, method: str, path: str, why: str, expected: int | None, **options: Any
    ) -> results.documents.ApplyResult:
        headers = {**options.pop("headers", {}), **_condition(expected)}
        return self.write(results.documents.ApplyResult, method, path, {"why": why}, headers=headers, **options)


def read_documents(text: str, source: str = "text") -> list[Document]:
    """The objects in a text of YAML or JSON, for `apply`, `plan` and `put`.

    Raises DocumentError, whose problems name `source` and a line.
    """
    return [parsed.document for parsed in read_texts([(source, text)])]


def sections_of(
    documents: Iterable[Document], *, is_part: bool = False, short: bool = False, with_modes: bool = False
) -> dict[str, list[Json]]:
    """Documents by section, as in a file or a request. In the part of a team, a zone may have no records.

    `short` omits all defaults. That suits a file, but not a request: a node of another release has other defaults.
    `with_modes` states the mode of each sequence all the same, as databases need it.
    """
    with_active_member = policies_with("keeps_active")
    sections: dict[str, list[Json]] = {section: [] for section in SECTION_OF.values()}
    fields_of = methodcaller("without_defaults" if short else "for_any_release")
    body_of_settings = cache(fields_of)  # many access domains share their settings
    for document in documents:
        if isinstance(document, AccessDomain):
            body: Json = {"name": document.name}
            if document.remark:
                body["remark"] = document.remark
            if document.public_names:
                body["public_names"] = list(document.public_names)
            if document.page:
                body["page"] = document.page
            body |= body_of_settings(document.settings)
            if document.active:
                body["active"] = document.active.without_defaults()
            if document.leaves_all_down_open:
                body.pop("all_down", None)
            elif document.type == "AAAA":
                body["all_down"] = document.all_down
            if not document.leaves_enabled_open:
                body["enabled"] = document.enabled
        else:
            body = fields_of(document)
        if body.get("policy") in with_active_member:
            has_chosen_mode = "sequence_mode" in document.model_fields_set and not short
            if with_modes or has_chosen_mode:
                body.setdefault("sequence_mode", "preemptive")
        if is_part and document.kind == "zone":
            if "records" in document.model_fields_set:
                body.setdefault("records", [])
            if "watch_delegation" not in document.model_fields_set:  # the zone's settings may belong to others
                body.pop("watch_delegation", None)
        sections[SECTION_OF[document.kind]].append(body)
    return {section: bodies for section, bodies in sections.items() if bodies}


def _json_content(documents: Documents, *, is_part: bool) -> AbstractContextManager[dict[str, Any]]:
    return json_content(documents if isinstance(documents, Mapping) else sections_of(documents, is_part=is_part))


def _fetched(response: httpx.Response) -> Fetched[Json]:
    return Fetched(body_of(response), _revision(response))


def _revision(response: httpx.Response) -> int:
    """The revision in the response's ETag.

    The ETag may begin with W/, because a proxy that compresses responses makes it weak (RFC 9110, section 8.8.1).
    """
    if tag := _ETAG.fullmatch(response.headers.get("etag", "")):
        return int(tag[1])
    raise NotTrunkline(Reason("response_without_revision", url=str(response.request.url)))


def path_of(kind: str, key: str) -> str:
    """The path of a document."""
    return f"/v1/{SECTION_OF[kind]}/" + "/".join(map(segment, key.split("/")))


def segment(text: str) -> str:
    """Quotes a text as one segment of a URL's path. "." and ".." are quoted too, or they would change the path."""
    return quote(text, safe="") if text.strip(".") else text.replace(".", "%2E")


def _condition(expected: int | None) -> dict[str, str]:
    """The header that makes a write depend on a document's revision. 0 means that the document must not exist."""
    if expected is None:
        return {}
    return {"If-Match": f'"{expected}"'} if expected else {"If-None-Match": "*"}
