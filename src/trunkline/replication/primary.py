"""Calls the API of another node: of the primary that a replica follows, or of an equal node."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, Any, TypeVar
from uuid import uuid4

from pydantic import TypeAdapter, ValidationError

from trunkline.documents.node_documents import Promotion
from trunkline.errors import Conflict, NotTrunkline, TrunklineError, Unauthorized
from trunkline.probes.agent_protocol import Reports
from trunkline.reasons.reason import Reason
from trunkline.replication.same_name import PROCESS
from trunkline.replication.source import COPY, REQUEST, WRITES, WRITTEN, Copy, WriteRequest, Writes
from trunkline.results.nodes import Member
from trunkline.runtime.destinations import shown_url
from trunkline.runtime.threads import in_daemon_thread
from trunkline.store.contract import IdempotencyKey, Recheck, Revision, Write

if TYPE_CHECKING:
    from trunkline.client.http import HttpConnection

T = TypeVar("T")

WAIT = 2.0
"""Seconds that the other node waits for new writes or reports before it returns an empty response. It is short, because
a broken connection is only detected after this time."""

SINCE = "X-In-Use-Since"
"""The header with the time since when the line table is in use."""

TAKES_OVER = "X-Takes-Over"
"""The header by which the new primary asks the former one whether it may take over."""

TIMEOUT = 10.0
"""Seconds without any data after which other requests fail."""

LARGE_TIMEOUT = 60.0
"""The same for requests that send all documents or a line table."""

PROMOTE_TIMEOUT = 30.0
"""The same for a primary that hands over, which is longer than it waits for its successor."""

QUICK = 2.0
"""The same for requests about which node is the primary."""

MEMBER = TypeAdapter(Member)
MEMBERS = TypeAdapter(tuple[Member, ...])
REVISION = TypeAdapter(Revision)
PROMOTION: TypeAdapter[Promotion | None] = TypeAdapter(Promotion | None)
WRITE_LIST = TypeAdapter(tuple[Write, ...])
REPORTS = TypeAdapter(tuple[Reports, ...])


class PrimaryNode:
    """The node at a URL; a Source, if it is the primary. `token` must have the role replica or admin. `process`
    identifies this process, so that the other node notices requests to itself."""

    def __init__(self, url: str, token: str | None, process: str = "") -> None:
        from trunkline.client.http import HttpConnection  # most nodes have no other one to call

        self.url = url
        self.name = f"the node at {shown_url(url)}"
        self._http = HttpConnection(url, token, timeout=TIMEOUT)
        self._long_poll = HttpConnection(url, token, timeout=2 * WAIT)
        self._large = HttpConnection(url, token, timeout=LARGE_TIMEOUT)
        self._quick = HttpConnection(url, token, timeout=QUICK)
        for connection in (self._http, self._long_poll, self._large, self._quick):
            connection.add_header(PROCESS, process)

    async def copy(self) -> Copy:
        """See Source.copy."""
        try:
            return await self._request(self._large, COPY, "GET", "/documents")
        except Unauthorized:
            raise Unauthorized(Reason("follow_token_refused")) from None

    async def writes(self, after: Revision, digest: str) -> Writes:
        """See Source.writes."""
        query = {"after": after, "digest": digest, "wait": WAIT}
        return await self._request(self._long_poll, WRITES, "GET", "/writes", params=query)

    async def require_write(self, revision: Revision, digest: str) -> None:
        """Raises Conflict if it has another write of that revision."""
        await self._request(self._http, WRITES, "GET", "/writes", params={"after": revision, "digest": digest})

    async def write(self, request: WriteRequest, recheck: Recheck | None = None) -> Revision:
        """See Source.write. The other node checks the write. The token makes it safe to repeat the request after a
        connection error."""
        request = replace(request, token=request.token or IdempotencyKey.of(str(uuid4()), b""))
        sent: dict[str, Any] = {"content": REQUEST.dump_json(request), "headers": {"Content-Type": "application/json"}}
        return await in_daemon_thread(lambda: self._http.write(int, "POST", "/v1/replication/writes", **sent))

    async def revision(self) -> Revision:
        """See Source.revision."""
        return await self._request(self._http, REVISION, "GET", "/revision")

    async def written_with(self, token: IdempotencyKey) -> Write | None:
        """See Source.written_with."""
        query = {"token": token.value, "digest": token.digest}
        try:
            return await self._request(self._http, WRITTEN, "GET", "/written", params=query)
        except Conflict:
            if not token.former_digest:
                raise
        return await self.written_with(IdempotencyKey(token.value, token.former_digest))

    async def earlier_writes(self, before: Revision) -> tuple[Write, ...]:
        """See Source.earlier_writes."""
        return await self._request(self._large, WRITE_LIST, "GET", "/history", params={"before": before})

    async def refusal(self) -> None:
        """See Source.refusal. Following it says enough."""

    async def close(self) -> None:
        """See Source.close. They end with this object: other requests may still use them."""

    async def public_revision(self) -> Revision | None:
        """The revision of its documents, which needs no token; None if it is not known."""
        try:
            found = await in_daemon_thread(partial(self._quick.json, "GET", "/readyz"))
            return REVISION.validate_python(found["revision"])
        except (TrunklineError, LookupError, TypeError, ValidationError):
            return None

    async def promotions(self) -> tuple[Write, ...]:
        """The writes that made a node the primary, oldest first."""
        return await self._request(self._http, WRITE_LIST, "GET", "/promotions")

    async def exchange_promotion(self, promotion: Promotion | None) -> Promotion | None:
        """Sends the newest promotion known here; returns the newest one known there."""
        return await self._send_promotion(promotion, {})

    async def take_over(self, promotion: Promotion) -> Promotion | None:
        """Asks the former primary whether this node may replace it; returns the promotion that counts. An older release
        ignores the header, and never goes on by itself."""
        return await self._send_promotion(promotion, {TAKES_OVER: "yes"})

    async def _send_promotion(self, promotion: Promotion | None, headers: Mapping[str, str]) -> Promotion | None:
        sent = {"content": PROMOTION.dump_json(promotion), "headers": {"Content-Type": "application/json", **headers}}
        return await self._request(self._quick, PROMOTION, "POST", "/promotion", **sent)

    async def promote(self, name: str) -> Revision:
        """Has the primary hand over to that node; returns the revision from which on that decides."""
        request = partial(self._large.json, "POST", "/v1/nodes/promote", {"name": name}, timeout=PROMOTE_TIMEOUT)
        return int((await in_daemon_thread(request))["revision"])

    async def note(self, replica: Member) -> tuple[Member, ...]:
        """Sends the status of this node; returns the status of all nodes that the other one knows, its own first."""
        sent = {"content": MEMBER.dump_json(replica), "headers": {"Content-Type": "application/json"}}
        return await self._request(self._http, MEMBERS, "POST", "/nodes", **sent)

    async def line_table(self) -> tuple[bytes, float]:
        """See `shared_table.read_shared_table`."""
        response = await in_daemon_thread(partial(self._large.request, "GET", "/v1/replication/line_table"))
        return response.content, float(response.headers[SINCE])

    async def send_line_table(self, archive: bytes, since: float) -> None:
        """Sends a line table for the other node to use; see `shared_table.take_shared_table`."""
        sent = {"content": archive, "params": {"since": since}}
        await in_daemon_thread(partial(self._large.request, "POST", "/v1/replication/line_table", **sent))

    async def report(self, reports: Reports) -> None:
        """Sends the check results of one location."""
        await in_daemon_thread(partial(self._http.json, "POST", "/v1/reports", json=reports.model_dump(mode="json")))

    async def reports(self, name: str, *, anew: bool) -> tuple[Reports, ...]:
        """New check results of all locations except `name`; waits for some time if there are none yet.

        With `anew`, also those that were already sent.
        """
        query = {"name": name, "anew": anew, "wait": WAIT}
        return await self._request(self._long_poll, REPORTS, "GET", "/reports", params=query)

    async def _request(self, http: HttpConnection, kind: TypeAdapter[T], method: str, path: str, **sent: Any) -> T:
        response = await in_daemon_thread(partial(http.request, method, f"/v1/replication{path}", **sent))
        try:
            return kind.validate_json(response.content)
        except ValidationError as error:
            raise NotTrunkline(
                f"{shown_url(self.url)} answers, but not as a node that can be followed: {error}"
            ) from None
