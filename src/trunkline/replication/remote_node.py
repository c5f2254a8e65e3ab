"""Calls the API of another node: the primary, a replica, or an equal node."""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from functools import partial
from typing import Any
from uuid import uuid4

from pydantic import TypeAdapter, ValidationError

from trunkline.checks.agent_protocol import Reports
from trunkline.documents.node_documents import Promotion
from trunkline.errors import BadRequest, Conflict, NotTrunkline, TrunklineError, Unauthorized
from trunkline.node.storage.sent_changes import SENT_CHANGES, SentChange
from trunkline.reasons.reason import Reason
from trunkline.replication.demand_messages import DEMAND_NEWS, KNOWN_DEMAND, DemandNews, KnownDemand
from trunkline.replication.diffs import large_keys, request_with_diffs, stored_texts
from trunkline.replication.relayed_reports import RelayedReports
from trunkline.replication.same_name import PROCESS_HEADER
from trunkline.replication.source import (
    COPY,
    SENT_REQUEST,
    WRITES,
    WRITTEN,
    Copy,
    DiffRequest,
    SentWrite,
    WriteRequest,
    Writes,
)
from trunkline.results.nodes import Member
from trunkline.runtime.destinations import shown_url
from trunkline.runtime.read_limit import FROM_NODE
from trunkline.runtime.threads import in_daemon_thread
from trunkline.runtime.trusted_authority import TrustedAuthority
from trunkline.store.contract import IdempotencyKey, Recheck, Revision, Write
from trunkline.store.sqlite.store import SqliteStore
lazy from trunkline.client.http import HttpConnection

LONG_POLL_SECONDS = 2.0
"""How long the other node waits for new writes or reports before it returns an empty response. The time is short,
because a broken connection is only detected when a response is overdue."""

SECONDS_PER_REPORT = 0.001
"""The additional time that the other node gets for each report in a message."""

SINCE_HEADER = "X-In-Use-Since"
"""The header with the time at which the line table was selected."""

TAKE_OVER_HEADER = "X-Takes-Over"
"""The header by which the new primary asks the former primary whether it may take over."""

DIFFS_HEADER = "X-Accepts-Diffs"
"""The header by which a node asks for diffs."""

TIMEOUT = 10.0
"""Seconds without any data after which an ordinary request fails."""

LARGE_TIMEOUT = 60.0
"""The timeout of requests that transfer all documents or a line table."""

PROMOTE_TIMEOUT = 30.0
"""The timeout of a request for a handover. It exceeds the time for which the primary waits for its successor."""

ROLE_TIMEOUT = 2.0
"""The timeout of requests about which node is the primary."""

JSON_CONTENT = {"Content-Type": "application/json"}
ACCEPT_DIFFS = {DIFFS_HEADER: "yes"}

MEMBER = TypeAdapter(Member)
MEMBERS = TypeAdapter(tuple[Member, ...])
REVISION = TypeAdapter(Revision)
PROMOTION: TypeAdapter[Promotion | None] = TypeAdapter(Promotion | None)
WRITE_LIST = TypeAdapter(tuple[Write, ...])
SENT_WRITES = TypeAdapter(tuple[SentWrite, ...])
REPORTS = TypeAdapter(tuple[Reports, ...])
RELAYED = TypeAdapter(tuple[RelayedReports, ...])


class RemoteNode:
    """The node at a URL. If that node is the primary, this object serves as a Source.

    `token` must have the role replica or admin. `process` identifies this process, so that a node notices if it sends a
    request to itself.
    """

    def __init__(
        self, url: str, token: str | None, process: str = "", authority: TrustedAuthority | None = None
    ) -> None:
        self.url = url
        self.name = shown_url(url)
        self.diff_base: SqliteStore | None = None
        """This node's copy of the other node's documents. If it is set, `write` sends each large object as a diff
        against the version in this copy."""
        connect = partial(HttpConnection, url, token, authority=authority)
        self._http = connect(timeout=TIMEOUT)
        self._long_poll = connect(timeout=2 * LONG_POLL_SECONDS)
        self._large_transfers = connect(timeout=LARGE_TIMEOUT)
        self._role_requests = connect(timeout=ROLE_TIMEOUT)
        for connection in (self._http, self._long_poll, self._large_transfers, self._role_requests):
            connection.add_header(PROCESS_HEADER, process)

    async def copy(self) -> Copy:
        """See Source.copy."""
        try:
            return await self._request(self._large_transfers, COPY, "GET", "/documents")
        except Unauthorized:
            raise Unauthorized(Reason("follow_token_refused")) from None

    async def writes(self, after: Revision, digest: str) -> Writes:
        """See Source.writes."""
        query = {"after": after, "digest": digest, "wait": LONG_POLL_SECONDS}
        return await self._request(self._long_poll, WRITES, "GET", "/writes", params=query, headers=ACCEPT_DIFFS)

    async def whole_writes(self, after: Revision, digest: str) -> Writes:
        """See Source.whole_writes."""
        return await self._request(
            self._large_transfers, WRITES, "GET", "/writes", params={"after": after, "digest": digest}
        )

    async def require_write(self, revision: Revision, digest: str) -> None:
        """Raises Conflict if the other node has a different write of that revision."""
        query = {"after": revision, "digest": digest}
        await self._request(self._http, WRITES, "GET", "/writes", params=query, headers=ACCEPT_DIFFS)

    async def write(self, request: WriteRequest, recheck: Recheck | None = None) -> Revision:
        """See Source.write. The other node checks the write. An idempotency key makes it safe to repeat the request
        after a connection error."""
        key = request.token or IdempotencyKey.of(str(uuid4()), b"")
        request = replace(request, token=key)
        if diff_request := await self._with_diffs(request):
            with suppress(BadRequest):  # a diff does not fit
                return await _ask(partial(self._send_write, diff_request))
        return await _ask(partial(self._send_write, request))

    async def _with_diffs(self, request: WriteRequest) -> DiffRequest | None:
        keys = large_keys(request.edits)
        if self.diff_base is None or not keys:
            return None
        return await asyncio.to_thread(request_with_diffs, request, await stored_texts(self.diff_base, keys))

    def _send_write(self, request: WriteRequest | DiffRequest) -> Revision:
        content = SENT_REQUEST.dump_json(request)
        return self._http.write(int, "POST", "/v1/replication/writes", content=content, headers=JSON_CONTENT)

    async def revision(self) -> Revision:
        """See Source.revision."""
        return await self._request(self._http, REVISION, "GET", "/revision")

    async def written_with(self, idempotency_key: IdempotencyKey) -> Write | None:
        """See Source.written_with."""
        query = {"token": idempotency_key.value, "digest": idempotency_key.digest}
        try:
            return await self._request(self._http, WRITTEN, "GET", "/written", params=query)
        except Conflict:
            if not idempotency_key.former_digest:
                raise
        # The key may have been stored with the digest that the request had before its sender was renamed.
        return await self.written_with(IdempotencyKey(idempotency_key.value, idempotency_key.former_digest))

    async def earlier_writes(self, before: Revision, *, diffs: bool) -> tuple[SentWrite, ...]:
        """See Source.earlier_writes."""
        query = {"before": before}
        headers = ACCEPT_DIFFS if diffs else {}
        return await self._request(self._large_transfers, SENT_WRITES, "GET", "/history", params=query, headers=headers)

    async def refusal(self) -> None:
        """See Source.refusal. Always None, because a primary that can be followed also takes writes."""

    async def close(self) -> None:
        """See Source.close. It does nothing, because other requests may still use the connections. They are closed when
        this object is freed."""

    async def public_revision(self) -> Revision | None:
        """Reads the revision of the other node from /readyz, which needs no token. Returns None if that fails."""
        try:
            readiness = await _ask(partial(self._role_requests.json, "GET", "/readyz"))
            return REVISION.validate_python(readiness["revision"])
        except TrunklineError, LookupError, TypeError, ValidationError:
            return None

    async def promotions(self) -> tuple[Write, ...]:
        """The writes that made a node the primary, oldest first."""
        return await self._request(self._http, WRITE_LIST, "GET", "/promotions")

    async def exchange_promotion(self, promotion: Promotion | None) -> Promotion | None:
        """Sends the newest promotion that this node knows; returns the newest that the other node knows."""
        return await self._send_promotion(promotion, {})

    async def take_over(self, promotion: Promotion) -> Promotion | None:
        """Asks the former primary whether this node may replace it.

        Returns the newest promotion that the former primary knows, which is `promotion` if it agrees.
        """
        return await self._send_promotion(promotion, {TAKE_OVER_HEADER: "yes"})

    async def _send_promotion(self, promotion: Promotion | None, extra_headers: Mapping[str, str]) -> Promotion | None:
        content = PROMOTION.dump_json(promotion)
        headers = {**JSON_CONTENT, **extra_headers}
        return await self._request(
            self._role_requests, PROMOTION, "POST", "/promotion", content=content, headers=headers
        )

    async def promote(self, name: str) -> Revision:
        """Asks the primary to hand over to the node `name`. Returns the revision of the promotion."""
        request = partial(
            self._large_transfers.json, "POST", "/v1/nodes/promote", {"name": name}, timeout=PROMOTE_TIMEOUT
        )
        response = await _ask(request)
        return int(response["revision"])

    async def note(self, status: Member) -> tuple[Member, ...]:
        """Sends the status of this node. Returns the other node's status, followed by all other statuses that it
        knows."""
        content = MEMBER.dump_json(status)
        return await self._request(self._http, MEMBERS, "POST", "/nodes", content=content, headers=JSON_CONTENT)

    async def exchange_unwritten(
        self, changes: tuple[SentChange, ...], after: Revision | None
    ) -> tuple[SentChange, ...]:
        """Sends the changes that the store lacks. Returns those that the other node has afterwards, and the revocations
        that it has stored `after` a revision."""
        query = {} if after is None else {"after": after}
        content = SENT_CHANGES.dump_json(changes)
        return await self._request(
            self._http, SENT_CHANGES, "POST", "/unwritten", params=query, content=content, headers=JSON_CONTENT
        )

    async def line_table(self) -> tuple[bytes, float]:
        """The line table of the other node; see `exchange.read_shared_table`."""
        response = await _ask(partial(self._large_transfers.request, "GET", "/v1/replication/line_table"))
        return response.content, float(response.headers[SINCE_HEADER])

    async def send_line_table(self, archive: bytes, since: float) -> None:
        """Sends a line table for the other node to use; see `exchange.take_shared_table`."""
        path = "/v1/replication/line_table"
        await _ask(partial(self._large_transfers.request, "POST", path, content=archive, params={"since": since}))

    async def relay(self, name: str, messages: Sequence[Reports]) -> None:
        """Sends check results of any locations, as the node `name`."""
        count = sum(len(message.reports) + len(message.lookups) for message in messages)
        content = REPORTS.dump_json(tuple(messages))
        timeout = 2 * LONG_POLL_SECONDS + count * SECONDS_PER_REPORT
        path = "/v1/replication/reports"
        await _ask(partial(self._http.post_compressed, path, content, params={"name": name}, timeout=timeout))

    async def reports(self, name: str, *, anew: bool) -> tuple[Reports, ...]:
        """New check results of all locations except `name`; waits for some time if there are none yet.

        With `anew`, it also returns the results that were already sent.
        """
        query = {"name": name, "anew": anew, "wait": LONG_POLL_SECONDS}
        return await self._request(self._long_poll, RELAYED, "GET", "/reports", params=query)

    async def demand_news(self, known: KnownDemand) -> DemandNews:
        """The other node's demand figures that are newer than `known`; waits for some time if there are none yet."""
        options = {"content": KNOWN_DEMAND.dump_json(known), "params": {"wait": LONG_POLL_SECONDS}}
        return await self._request(
            self._long_poll, DEMAND_NEWS, "POST", "/demand/news", headers=JSON_CONTENT, **options
        )

    async def send_demand(self, news: DemandNews) -> KnownDemand:
        """Sends new demand figures to a node that cannot fetch them. Returns which figures that node has afterwards."""
        content = await asyncio.to_thread(DEMAND_NEWS.dump_json, news)
        return await self._request(self._http, KNOWN_DEMAND, "POST", "/demand", content=content, headers=JSON_CONTENT)

    async def _request[T](
        self, http: HttpConnection, shape: TypeAdapter[T], method: str, path: str, **options: Any
    ) -> T:
        response = await _ask(partial(http.request, method, f"/v1/replication{path}", **options))
        try:
            return shape.validate_json(response.content)
        except ValidationError as error:
            raise NotTrunkline(Reason("not_a_node_to_follow", url=shown_url(self.url), error=str(error))) from None


async def _ask[T](request: Callable[[], T]) -> T:
    """Makes a blocking request in a thread, within the limits for the responses of nodes."""
    return await in_daemon_thread(FROM_NODE.call, request)
