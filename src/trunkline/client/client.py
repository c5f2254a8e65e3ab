"""The HTTP API as methods, one for each route."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cache
from typing import Any, Generic, TypeVar
from urllib.parse import quote

import httpx
from pydantic_core import to_json

from trunkline.client.decode import rows_of
from trunkline.client.http import NOT_MODIFIED, HttpConnection, Json, body_of, idempotency_key
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document, Part
from trunkline.documents.kinds import SECTION_OF, SECTIONS
from trunkline.documents.reading.text_length import MAX_BODY
from trunkline.documents.token import Role
from trunkline.errors import DocumentError, NotTrunkline, Problem
from trunkline.reasons.reason import Reason
from trunkline.results.answers import Incidents, Traffic
from trunkline.results.checks import AcceptedReports, CheckedTask, LocationStatus
from trunkline.results.diagnostics import Delegation, Explanation, ParentDs, ProbeRow, Simulation
from trunkline.results.documents import (
    ApplyResult,
    HistoryEntry,
    Plan,
    Preset,
    References,
    Released,
    Retransferred,
    Rolled,
    ScenarioSetUp,
)
from trunkline.results.line_table import CatalogueLine, ClientLines, TableCoverage, TableStatus, TestedResolver
from trunkline.results.logs import DeliveryResult, LoggedAlert, LoggedDelivery, LoggedStatus, LoggedSwitch, LoggedTable
from trunkline.results.nodes import Member, Promoted, RemovedNode
from trunkline.results.security import CookieStatus, Holder, KeyAdded, MadeToken, Retired, TokenInfo, ZoneSigningStatus
from trunkline.results.series import Day
from trunkline.results.status import (
    AddressStatus,
    Answering,
    BrakeStatus,
    Changes,
    Dependencies,
    DomainStatus,
    MonitorStatus,
    NodeStatus,
    PoolStatus,
    Summary,
    ZoneStatus,
)

T = TypeVar("T")

ZONE_FILE = "text/dns"

TRANSFER_TIMEOUT = 600.0
"""Seconds that a client waits until a node has transferred a zone; for a large one that takes minutes."""

_TAG = re.compile(r'(?:W/)?"(\d+)"')


@dataclass(frozen=True, slots=True)
class Fetched(Generic[T]):
    """What was read, and its revision, for a later conditional write. Documents are JSON, so that they can be changed
    and written again by a client of another release."""

    body: T
    revision: int


@dataclass(frozen=True, slots=True)
class StatusPage(Generic[T]):
    """Some rows of a list of statuses, and the number of all rows."""

    rows: Sequence[T]
    count: int


STATUS_TYPES: Mapping[str, type[Any]] = {
    "address": AddressStatus,
    "pool": PoolStatus,
    "access_domain": DomainStatus,
    "monitor": MonitorStatus,
    "zone": ZoneStatus,
    "place": LocationStatus,
}
"""The kinds that have a status, and its type."""

_STATUS_PATHS = {shape: f"/v1/status/{SECTION_OF[kind]}" for kind, shape in STATUS_TYPES.items()}

LOGS: Mapping[Any, str] = {
    LoggedAlert: "alerts",
    LoggedDelivery: "deliveries",
    LoggedSwitch: "switches",
    LoggedStatus: "standings",
    LoggedTable: "tables",
}
"""Types of log entries, and the logs that have them."""


class Client(HttpConnection):
    """The API of one node. Raises Unreachable if there is no response, and the node's own errors.

    Every write takes `why`, the reason for the history. If `expected` is given, the write is made only if that is still
    the present revision, and raises Conflict otherwise.
    """

    def list(self, kind: str, **filters: Json) -> Fetched[Sequence[Json]]:
        """All documents of a kind, or those that match the filters: `contains`, `type`, `enabled` … (see OpenAPI).

        The revision is that of the store when the first page was read; later pages may contain later writes.
        """
        pages = [*self.pages(f"/v1/{SECTION_OF[kind]}", filters)]
        return Fetched([row for page in pages for row in body_of(page)], _fetched(pages[0]).revision)

    def get(self, kind: str, key: str) -> Fetched[Json]:
        """One document; raises NotFound."""
        return _fetched(self.request("GET", _path(kind, key)))

    def get_zone_file(self, name: str) -> str:
        """A zone as a zone file; raises NotFound."""
        return self.request("GET", _path("zone", name), headers={"Accept": ZONE_FILE}).text

    def put(self, document: Document, *, why: str = "", expected: int | None = None) -> ApplyResult:
        """Creates or replaces a document; `expected` is its revision, or 0 if it must not exist yet."""
        path = _path(document.kind, document.key)
        return self._change("PUT", path, why, expected, json=document.model_dump(mode="json"))

    def put_zone_file(self, name: str, text: str, *, why: str = "", expected: int | None = None) -> ApplyResult:
        """Creates or replaces a zone from a zone file."""
        headers = {"Content-Type": ZONE_FILE}
        return self._change("PUT", _path("zone", name), why, expected, headers=headers, content=text.encode())

    def patch(
        self, kind: str, key: str, changes: Mapping[str, Json], *, why: str = "", expected: int | None = None
    ) -> ApplyResult:
        """Changes some fields of a document; None resets a field to its default."""
        return self._change("PATCH", _path(kind, key), why, expected, json=dict(changes))

    def delete(self, kind: str, key: str, *, why: str = "", expected: int | None = None) -> ApplyResult:
        """Deletes a document; raises NotFound, StillReferenced."""
        return self._change("DELETE", _path(kind, key), why, expected)

    def documents(self, *, secrets: bool = True) -> Fetched[Json]:
        """All documents by section, at one revision of the store; without `secrets` with placeholders for them."""
        return _fetched(self.request("GET", "/v1/documents", params={} if secrets else {"secrets": False}))

    def rollback(self, revision: int, *, why: str = "", expected: int | None = None) -> ApplyResult:
        """Restores all documents as they were at that revision, or none; `expected` is the revision of the store."""
        return self.write(ApplyResult, "POST", "/v1/rollback", {"revision": revision, "why": why, "expected": expected})

    def plan_rollback(self, revision: int) -> Plan:
        """What a rollback would change, without a write."""
        return self.read(Plan, "GET", "/v1/rollback", {"revision": revision})

    def plan_deletion(self, kind: str, key: str) -> Plan:
        """What the deletion of a document would change, without a write. Raises the errors of `delete`."""
        return self.read(Plan, "GET", "/v1/deletion", {"kind": kind, "key": key})

    def rename(
        self, kind: str, key: str, new: str, *, why: str = "", expected: int | None = None, store: int | None = None
    ) -> ApplyResult:
        """Renames a document together with all references to it. `expected` is its revision, `store` that of the whole
        store."""
        query = {"kind": kind, "key": key, "to": new, "why": why, "expected": store}
        return self.write(ApplyResult, "POST", "/v1/rename", query, headers=_condition(expected))

    def plan_rename(self, kind: str, key: str, new: str) -> Plan:
        """What a new name would change, without a write. Raises the errors of `rename`."""
        return self.read(Plan, "GET", "/v1/rename", {"kind": kind, "key": key, "to": new})

    def apply(
        self, documents: Iterable[Document], *, why: str = "", prune: bool = False, expected: int | None = None
    ) -> ApplyResult:
        """Creates or replaces all of these documents, or none; `prune` deletes all others. `expected` is the revision
        of the store."""
        query = {"why": why, "prune": prune, "expected": expected}
        return self.write(ApplyResult, "POST", "/v1/apply", query, **_json_content(sections_of(documents)))

    def plan(self, documents: Iterable[Document], *, prune: bool = False) -> Plan:
        """What `apply` would change, without a write."""
        return self.read(Plan, "POST", "/v1/plan", {"prune": prune}, **_json_content(sections_of(documents)))

    def scenarios(self) -> tuple[Preset, ...]:
        """The preset scenarios: name, summary, and the JSON schema of the parameters."""
        return self.read(tuple[Preset, ...], "GET", "/v1/scenarios")

    def set_up(
        self, scenario: str, parameters: Mapping[str, Json], *, why: str = "", dry_run: bool = False
    ) -> ScenarioSetUp:
        """Creates all documents of a preset scenario, or none; a dry run only returns them. Without parameters it is an
        example."""
        path = f"/v1/scenarios/{_quote(scenario)}"
        return self.write(ScenarioSetUp, "POST", path, {"why": why, "dry_run": dry_run}, json=dict(parameters))

    def explain(self, name: str, client: str, type: str = "A", *, at: float | None = None) -> Explanation:
        """How the answer for a client is chosen, or was chosen `at` a time in seconds since the epoch."""
        return self.read(Explanation, "GET", "/v1/explain", {"name": name, "from": client, "type": type, "at": at})

    def simulate(
        self, addresses: Sequence[str] = (), pools: Sequence[str] = (), lines: Sequence[str] = ()
    ) -> Simulation:
        """Which answers would change if these failed. Nothing is changed."""
        query = {"address": [*addresses], "pool": [*pools], "line": [*lines]}
        return self.read(Simulation, "GET", "/v1/simulate", query)

    def references(self, kind: str, key: str) -> References:
        """The documents that refer to this one, directly or through others; raises NotFound."""
        return self.read(References, "GET", "/v1/references", {"kind": kind, "key": key})

    def dependencies(self, kind: str, keys: Sequence[str]) -> Fetched[Dependencies]:
        """Those of these documents that exist, and everything that they use, by section, with their status."""
        response = self.request("GET", "/v1/dependencies", params={"kind": kind, "key": [*keys]})
        return Fetched(self.decode(response, Dependencies), _revision(response))

    def delegation(
        self, zone: str, *, resolver: str | None = None, parent: str | None = None, port: int | None = None
    ) -> Delegation:
        """The delegation of a zone at its parent, and the response of each of its name servers; raises NotFound."""
        query = {"resolver": resolver, "parent": parent, "port": port}
        return self.read(Delegation, "GET", f"{_path('zone', zone)}/delegation", query)

    def retransfer(self, zone: str, *, why: str = "") -> Retransferred:
        """Transfers a zone from its primary servers again, in full. Raises NotFound, or DocumentError if that fails."""
        return self.read(
            Retransferred, "POST", f"{_path('zone', zone)}/retransfer", {"why": why}, timeout=TRANSFER_TIMEOUT
        )

    def delete_dynamic_records(self, name: str, type: str = "", *, why: str = "") -> ApplyResult:
        """Deletes the records of this name that came from dynamic updates, or only one type; raises NotFound."""
        return self.write(ApplyResult, "DELETE", "/v1/dynamic_records", {"name": name, "type": type, "why": why})

    def dnssec(self, zone: str) -> ZoneSigningStatus:
        """The keys of a signed zone, its DS record, and the next step; raises NotFound."""
        return self.read(ZoneSigningStatus, "GET", f"{_path('zone', zone)}/dnssec")

    def parent_ds(self, zone: str, **servers: str | int | None) -> ParentDs:
        """The DS records at the zone's parent; `resolver`, `parent` and `port` as for `delegation`."""
        return self.read(ParentDs, "GET", f"{_path('zone', zone)}/dnssec/parent", servers)

    def roll_key(self, zone: str, *, why: str = "") -> KeyAdded:
        """Adds a new key to a signed zone."""
        return self.write(KeyAdded, "POST", f"{_path('zone', zone)}/dnssec/roll", {"why": why})

    def retire_key(self, zone: str, *, why: str = "", **servers: str | int | None) -> Retired:
        """Lets the old key be deleted when no cache needs it. Raises DocumentError while the parent does."""
        return self.write(Retired, "POST", f"{_path('zone', zone)}/dnssec/retire", {"why": why, **servers})

    def probe(self, name: str, type: str = "A", lines: Sequence[str] = ()) -> tuple[ProbeRow, ...]:
        """The answer on each line, as the node's DNS port returns it."""
        return self.read(tuple[ProbeRow, ...], "GET", "/v1/probe", {"name": name, "type": type, "line": [*lines]})

    def status(self) -> NodeStatus:
        """The status of the node."""
        return self.read(NodeStatus, "GET", "/v1/status")

    def incidents(self, *, limit: int = 100) -> Incidents:
        """What is wrong now, by cause, the worst first: since when, why, and what clients get instead."""
        return self.read(Incidents, "GET", "/v1/incidents", {"limit": limit})

    def checks(self, addresses: Sequence[str], *, last: int = 120) -> tuple[CheckedTask, ...]:
        """The results of the last checks of these addresses, by task and location, oldest first."""
        return self.read(tuple[CheckedTask, ...], "GET", "/v1/checks", {"address": [*addresses], "last": last})

    def summary(self) -> Summary:
        """The numbers of documents and checks."""
        return self.read(Summary, "GET", "/v1/summary")

    def remove_node(self, name: str) -> RemovedNode:
        """Removes a node that no longer exists."""
        return self.read(RemovedNode, "DELETE", f"/v1/nodes/{_quote(name)}")

    def promote_node(self, name: str = "", *, force: bool = False) -> Promoted:
        """Makes a node the primary, by default the one that this client is connected to."""
        return self.read(Promoted, "POST", "/v1/nodes/promote", {"name": name, "force": force})

    def answering(self) -> Answering:
        """A query that the node answers correctly; raises NotReady if it does not."""
        return self.read(Answering, "GET", "/healthz/dns")

    def nodes(self, revision: int | None = None, wait: float | None = None) -> tuple[Member, ...]:
        """The status of every node that shares these documents. With `revision`, waits until all reachable nodes use
        it, at most `wait` seconds."""
        return self.read(tuple[Member, ...], "GET", "/v1/nodes", {"revision": revision, "wait": wait})

    def changes(self, *, known: str = "", wait: float = 0.0, rows: bool = True) -> tuple[Changes, str] | None:
        """The revision of the node, and an ETag for all documents and statuses. With `known`, an earlier ETag, also the
        statuses that changed since, unless `rows` is false; None if there was no change within `wait` seconds."""
        headers = {"If-None-Match": known} if known else {}
        query = {"wait": wait} if rows else {"wait": wait, "rows": False}  # older nodes refuse unknown parameters
        response = self.request("GET", "/v1/changes", params=query, headers=headers)
        if response.status_code == NOT_MODIFIED:
            return None
        return self.decode(response, Changes), response.headers.get("etag", "")

    def traffic(self) -> Traffic:
        """The number of queries since the process started: in total, by access domain and by line."""
        return self.read(Traffic, "GET", "/v1/traffic")

    def series(self, kinds: Sequence[str], keys: Sequence[str] = (), *, limit: int = 20) -> Day:
        """Numbers of the last 24 hours in steps of five minutes, of these keys or of the `limit` largest. Kinds are
        "line_queries", "access_domain_queries", "address_latency" and "address_uptime"."""
        return self.read(Day, "GET", "/v1/series", {"kind": [*kinds], "key": [*keys], "limit": limit})

    def statuses(self, shape: type[T], **filters: Json) -> Sequence[T]:
        """Every status of this type, such as AddressStatus, or those that match the filters."""
        return tuple(row for page in self.status_pages(shape, **filters) for row in self.decode(page, rows_of(shape)))

    def status_page(self, shape: type[T], *, limit: int, **selection: Json) -> StatusPage[T]:
        """The first rows of these. `order="severity"` returns problems first, `skip` leaves out so many rows."""
        query = {name: value for name, value in selection.items() if value not in (None, "")}
        response = self.request("GET", _STATUS_PATHS[shape], params={"limit": limit, **query})
        return StatusPage(self.decode(response, rows_of(shape)), int(response.headers["x-total-count"]))

    def status_pages(self, shape: type[object], **filters: Json) -> Iterator[httpx.Response]:
        """The same in pages, for `Rows`, which decodes only the rows that changed."""
        return self.pages(_STATUS_PATHS[shape], filters)

    def history(
        self, kind: str | None = None, key: str | None = None, *, limit: int = 100, **filters: Json
    ) -> tuple[HistoryEntry, ...]:
        """All writes, newest first. `before` is a revision, `since` and `until` are seconds since the epoch, `by` is
        the name of a token. `changes` limits those of each write, and leaves out fields that did not change."""
        query = {"kind": kind, "key": key, "limit": limit, **filters}
        return self.read(tuple[HistoryEntry, ...], "GET", "/v1/history", query)

    def log(self, shape: type[T], *, limit: int = 100, **filters: Json) -> Sequence[T]:
        """The log with entries of this type, such as LoggedAlert, newest first; filters are `key`, `since` …"""
        return self.read(rows_of(shape), "GET", f"/v1/logs/{LOGS[shape]}", {"limit": limit, **filters})

    def brake(self) -> BrakeStatus:
        """The changes of answers that the brake holds."""
        return self.read(BrakeStatus, "GET", "/v1/brake")

    def release_brake(self, *, why: str = "") -> Released:
        """Lets them take effect, on every node; raises NotFound if the brake holds nothing."""
        return self.write(Released, "POST", "/v1/brake/release", {"why": why})

    def cookies(self) -> CookieStatus:
        """Whether clients get DNS cookies, and the age of their secret."""
        return self.read(CookieStatus, "GET", "/v1/cookies")

    def roll_cookies(self, *, why: str = "") -> Rolled:
        """Replaces the secret of DNS cookies, on every node."""
        return self.write(Rolled, "POST", "/v1/cookies/roll", {"why": why})

    def test_contact_group(self, name: str) -> tuple[DeliveryResult, ...]:
        """Sends a message to each channel of the group, and returns the results."""
        return self.read(tuple[DeliveryResult, ...], "POST", f"{_path('contact_group', name)}/test")

    def test_unsaved_contact_group(self, group: Mapping[str, Json]) -> tuple[DeliveryResult, ...]:
        """The same for a contact group that need not be saved."""
        return self.read(tuple[DeliveryResult, ...], "POST", "/v1/contact_groups/test", json=dict(group))

    def catalogue(self) -> tuple[CatalogueLine, ...]:
        """Every line that pools can serve."""
        return self.read(tuple[CatalogueLine, ...], "GET", "/v1/catalogue")

    def line_table(self) -> TableStatus:
        """The layers of the line table."""
        return self.read(TableStatus, "GET", "/v1/line_table")

    def lines_of(self, address: str) -> ClientLines:
        """The lines of an address, and the layers of the line table that they come from."""
        return self.read(ClientLines, "GET", "/v1/line_table/at", {"address": address})

    def coverage(self, line: str | None = None) -> TableCoverage:
        """The address space of each line, or of one line and those below it; raises NotFound."""
        return self.read(TableCoverage, "GET", "/v1/line_table/coverage", {"line": line})

    def test_resolvers(self, rows: str | None = None) -> tuple[TestedResolver, ...]:
        """Whether resolvers are on the lines of their carriers: well-known ones, or those in a CSV text with the
        columns address, line and name."""
        shape, path = tuple[TestedResolver, ...], "/v1/line_table/test"
        if rows is None:
            return self.read(shape, "GET", path)
        return self.read(shape, "POST", path, content=rows.encode(), headers={"Content-Type": "text/csv"})

    def me(self) -> Holder:
        """Name, role and expiry of the client's own token."""
        return self.read(Holder, "GET", "/v1/me")

    def record_login(self) -> None:
        """Records a login to the console with the client's own token."""
        self.request("POST", "/v1/logins")

    def tokens(self) -> tuple[TokenInfo, ...]:
        """All tokens, without their secrets."""
        return self.read(tuple[TokenInfo, ...], "GET", "/v1/tokens")

    def create_token(
        self, name: str, *, expires: float | None = None, role: str = Role.ADMIN, location: str | None = None
    ) -> MadeToken:
        """Creates a token. Its secret is only in this response. `expires` is in seconds since the epoch; `location` is
        the only one that an agent's token may report for."""
        body = {"name": name, "expires": expires, "role": role}
        return self.write(MadeToken, "POST", "/v1/tokens", json=body | ({"place": location} if location else {}))

    def revoke_token(self, name: str) -> None:
        """Revokes a token; raises NotFound."""
        self.request("DELETE", f"/v1/tokens/{_quote(name)}", headers=idempotency_key())

    def assignments(self, location: str, *, known: str = "", wait: float = 0.0) -> tuple[Json, str] | None:
        """The checks that a location is to run, and their ETag. With `known`, an earlier ETag, None if there was no
        change within `wait` seconds. Raises NotFound if there is no such location."""
        headers = {"If-None-Match": known} if known else {}
        response = self.request("GET", "/v1/assignments", params={"place": location, "wait": wait}, headers=headers)
        return None if response.status_code == NOT_MODIFIED else (body_of(response), response.headers.get("etag", ""))

    def report(self, location: str, reports: Sequence[Json]) -> AcceptedReports:
        """Sends check results of a location; returns how many were accepted and how many ignored."""
        return self.read(AcceptedReports, "POST", "/v1/reports", json={"place": location, "reports": [*reports]})

    def _change(self, method: str, path: str, why: str, expected: int | None, **options: Any) -> ApplyResult:
        headers = {**options.pop("headers", {}), **_condition(expected)}
        return self.write(ApplyResult, method, path, {"why": why}, headers=headers, **options)


def sections_of(documents: Iterable[Document]) -> dict[str, list[Json]]:
    """Documents by section, as in a file or a request."""
    sections: dict[str, list[Json]] = {section: [] for section in SECTIONS}
    of_settings = cache(_body_of)
    for document in documents:
        if isinstance(document, AccessDomain):
            name = {"name": document.name, "remark": document.remark} if document.remark else {"name": document.name}
            body = name | of_settings(document.settings)
        else:
            body = _body_of(document)
        sections[SECTION_OF[document.kind]].append(body)
    return {section: bodies for section, bodies in sections.items() if bodies}


def _body_of(part: Part) -> Json:
    return part.model_dump(mode="json", exclude_defaults=True)


def _json_content(body: Json) -> dict[str, Any]:
    """The options of a request with a large body, which Pydantic writes faster than httpx. Raises DocumentError if no
    node would accept it."""
    content = to_json(body)
    if len(content) > MAX_BODY:
        raise DocumentError([Problem("", "", Reason("documents_too_large", limit=MAX_BODY >> 20))])
    return {"content": content, "headers": {"Content-Type": "application/json"}}


def _fetched(response: httpx.Response) -> Fetched[Json]:
    return Fetched(body_of(response), _revision(response))


def _revision(response: httpx.Response) -> int:
    """A proxy that compresses responses makes their ETag weak (RFC 9110, section 8.8.1): the revision is the same."""
    if tag := _TAG.fullmatch(response.headers.get("etag", "")):
        return int(tag[1])
    raise NotTrunkline(f"{response.request.url} returns no revision: is it a trunkline node?")


def _path(kind: str, key: str) -> str:
    return f"/v1/{SECTION_OF[kind]}/" + "/".join(map(_quote, key.split("/")))


def _quote(text: str) -> str:
    """One segment of a path. The segments "." and ".." are quoted too, because they have a meaning of their own."""
    return quote(text, safe="") if text.strip(".") else text.replace(".", "%2E")


def _condition(expected: int | None) -> dict[str, str]:
    if expected is None:
        return {}
    return {"If-Match": f'"{expected}"'} if expected else {"If-None-Match": "*"}
