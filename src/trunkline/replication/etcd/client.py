"""A client for the JSON gateway of etcd (/v3, etcd 3.4 and later), with the few operations that a store needs."""

import asyncio
import itertools
import json
import time
from collections.abc import AsyncIterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from typing import Any

import httpx

from trunkline.client.tls import CLIENT_CERTIFICATE, tls_context
from trunkline.errors import TrunklineError, Unauthorized, Unreachable
from trunkline.reasons.reason import Reason
from trunkline.replication.etcd.transaction import Item, Range, Result, Transaction, encoded, ranges_in, reads_of
from trunkline.runtime.deadline import deadline
from trunkline.runtime.limited_body import ACCEPTED_ENCODING, limit_body
from trunkline.runtime.shielded import shielded
from trunkline.runtime.threads import is_set_within

TIMEOUT = 6.0
"""Seconds until etcd counts as unreachable. The election of a new leader takes about two seconds."""

MAX_RESPONSE = 256 << 20
"""The most bytes of a response. The largest real one has 100 values of 1 MB in Base64. A watch that has delivered so
much ends, and is begun again."""

NEXT_MEMBER_AFTER = 1.0
"""Seconds without a response after which the request is also sent to the next member."""

RETRY_DELAY = 0.1
"""Seconds before a refused request is repeated."""

# Status codes of gRPC
INVALID_ARGUMENT = 3  # etcd returns it for a wrong password, and for some invalid tokens
UNKNOWN_LEASE = 5
PERMISSION_DENIED = 7
NO_SPACE = 8  # only with NO_SPACE_MESSAGE
COMPACTED = 11
UNAUTHENTICATED = 16  # a missing or expired token

FINAL_CODES = {INVALID_ARGUMENT, UNKNOWN_LEASE, PERMISSION_DENIED, NO_SPACE, COMPACTED}
"""The codes that all members would return, so that trying another member does not help."""

OUTDATED_TOKEN_MESSAGES = (
    "revision of auth store is old",
    "revision in header is old",
    "invalid auth token",
    "user name is empty",
)
"""Parts of etcd's messages about a token that is no longer valid, or missing."""

AUTHENTICATION_OFF = "authentication is not enabled"

NO_SPACE_MESSAGE = "database space exceeded"
"""An overloaded member returns the same code with "too many requests". That passes, so the request is repeated."""


POLL_INTERVAL = 1.0
"""Seconds between reads of a watched key. Watching alone is not enough, because a member that has lost its connection
to the other members sends no events."""

WATCH_RETRY_DELAY = 0.1
"""Seconds until a watch request is sent again after it has ended."""


MAX_QUOTED_LENGTH = 200
"""If a response is not JSON, the error message quotes at most this many characters of it."""


class EtcdRefusal(Unreachable):
    """All members would refuse this request. `code` is in FINAL_CODES, and `problem` is the message of one member."""

    def __init__(self, problem: str, code: int) -> None:
        super().__init__(Reason("etcd_request_refused", error=problem))
        self.problem = problem
        self.code = code


@dataclass(frozen=True, slots=True)
class _Response:
    """The response of one member. If the member refused the request or failed, `problem` says why. `final_code` is set
    if all other members would refuse the request too."""

    body: Any
    problem: str = ""
    final_code: int = 0


class _Transport(httpx.AsyncHTTPTransport):
    """Limits each response to MAX_RESPONSE. Raises ConnectError if a member closes a connection as soon as it is made.
    AnyIO, which httpx uses, raises AttributeError in that case."""

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """Sends a request."""
        try:
            response = await super().handle_async_request(request)
        except AttributeError as error:
            raise httpx.ConnectError("the connection was closed at once") from error
        limit_body(response, MAX_RESPONSE)
        return response


class EtcdClient:
    """Sends requests to the members of one etcd cluster. Raises Unreachable if none of them can process a request."""

    def __init__(self, urls: Sequence[str], user: str = "", password: str = "") -> None:
        self.urls = tuple(urls)
        transport = _Transport(verify=_tls_verification(urls), trust_env=False)
        self._http = httpx.AsyncClient(timeout=TIMEOUT, transport=transport, headers=ACCEPTED_ENCODING)
        self._login = EtcdLogin(self._http, user, password)
        self._last_member = 0
        """The index in `urls` of the member that last responded successfully."""

    async def close(self) -> None:
        """Closes all connections."""
        await self._login.close()
        await self._http.aclose()

    async def get(self, key: str) -> Item:
        """Reads one key."""
        items = await self.items(Range(key))
        return items[0] if items else Item(key, b"", 0)

    async def items(self, keys: Range) -> Sequence[Item]:
        """Reads the keys in a range."""
        (items,), _ = await self.read(keys)
        return items

    async def read(self, *ranges: Range) -> tuple[Sequence[Sequence[Item]], int]:
        """Reads several ranges at one etcd revision. Returns the keys of each range, and that revision."""
        response = await self._request("/v3/kv/txn", {"success": reads_of(ranges)})
        return ranges_in(response), int(response["header"]["revision"])

    async def transact(self, transaction: Transaction) -> Result:
        """Sends a transaction.

        If this raises Unreachable, the transaction may have been committed anyway, or may be committed later; see
        `EtcdValues.commit`.
        """
        response = await self._request("/v3/kv/txn", transaction.body())
        return transaction.result(response)

    async def put(self, key: str, value: bytes) -> None:
        """Writes a key without a condition. Use it only for keys where no other client's value can be lost."""
        await self._request("/v3/kv/put", {"key": encoded(key), "value": encoded(value)})

    async def delete(self, keys: Range) -> None:
        """Deletes these keys."""
        await self._request("/v3/kv/deleterange", keys.body())

    async def lease(self, seconds: int) -> int:
        """Creates a lease that expires after `seconds`, and returns its id."""
        response = await self._request("/v3/lease/grant", {"TTL": seconds})
        return int(response["ID"])

    async def used_bytes(self) -> int:
        """The size of the database of the member that responds; 0 if this user is not allowed to read it."""
        status = await self._status()
        return int(status.get("dbSizeInUse", 0))

    async def alarms(self) -> Sequence[str]:
        """The codes of the alarms of all members, such as NOSPACE. During an alarm, no member takes writes."""
        status = await self._status()
        codes = []
        for error in status.get("errors", ()):
            _, alarm_marker, code = error.partition("alarm:")
            if alarm_marker:
                codes.append(code.strip())
        return codes

    async def compact(self, revision: int) -> None:
        """Removes the history of all keys before an etcd revision."""
        await self._request("/v3/kv/compaction", {"revision": revision})

    async def has_revision(self, key: str, revision: int) -> bool:
        """Whether a key can still be read as it was at that etcd revision."""
        try:
            await self._request("/v3/kv/range", {"key": encoded(key), "revision": revision, "count_only": True})
        except EtcdRefusal as refusal:
            if refusal.code != COMPACTED:
                raise
            return False
        return True

    async def _status(self) -> Any:
        """The status of a member; empty if etcd refuses it. Some versions show the status only to the role root."""
        try:
            return await self._request("/v3/maintenance/status", {})
        except EtcdRefusal:
            return {}

    async def watch(self, key: str, since: int) -> AsyncIterator[Any]:
        """Yields a member's messages about changes of a key, beginning at the etcd revision `since`. If `since` is 0,
        only future changes are reported. Ends when the member closes the connection."""
        url = self.urls[self._last_member]
        body = {"create_request": {"key": encoded(key), "start_revision": since}}
        timeout = httpx.Timeout(TIMEOUT, read=None)
        with suppress(httpx.HTTPError, ValueError):
            headers = await self._login.headers(url)
            request = self._http.stream("POST", f"{url}/v3/watch", json=body, headers=headers, timeout=timeout)
            async with request as response:
                async for line in response.aiter_lines():
                    if result := json.loads(line).get("result"):
                        yield result

    async def _request(self, path: str, body: Any) -> Any:
        """Returns the first successful response of a member, beginning with the member that responded last.

        If a member does not respond in time, the request is also sent to the next one, so it may be processed twice.
        Every request must allow that; see Transaction.
        """
        problems: set[str] = set()
        pending_requests: set[asyncio.Task[_Response]] = set()
        try:
            async with asyncio.timeout(TIMEOUT):
                for attempt in itertools.count(self._last_member):
                    member_index = attempt % len(self.urls)
                    pending_requests.add(asyncio.create_task(self._request_from(member_index, path, body)))
                    finished_requests, pending_requests = await asyncio.wait(
                        pending_requests, timeout=NEXT_MEMBER_AFTER, return_when=asyncio.FIRST_COMPLETED
                    )
                    responses = [request.result() for request in finished_requests]
                    for response in responses:
                        if not response.problem:
                            return response.body
                    for response in responses:
                        if response.final_code:
                            raise EtcdRefusal(response.problem, response.final_code)
                        problems.add(response.problem)
                        await asyncio.sleep(RETRY_DELAY)
        except TimeoutError:
            # `min` picks the same problem each time. A message that changed would be logged again and again.
            problem = min(problems, default="no member answers")
            raise Unreachable(Reason("etcd_unreachable", error=problem)) from None
        finally:
            for request in pending_requests:
                request.cancel()

    async def _request_from(self, member_index: int, path: str, body: Any) -> _Response:
        url = self.urls[member_index]
        try:
            headers = await self._login.headers(url)
            response = await self._http.post(url + path, json=body, headers=headers)
            result = _json_of(response)
        except httpx.HTTPError as error:
            return _Response(body=None, problem=f"{url}: {_problem_of(error)}")
        if response.is_success:
            self._last_member = member_index
            return _Response(result)
        message = result.get("message", response.reason_phrase)
        code = _code_of(result, message)
        can_log_in_again = self._login.is_outdated(headers, result)
        is_final = code in FINAL_CODES and not can_log_in_again
        return _Response(body=None, problem=f"{url}: {message}", final_code=code if is_final else 0)


def _code_of(error: Mapping[str, Any], message: str) -> int:
    """The code of an error; 0 if it has none, or if the code does not have its usual meaning."""
    if "permission denied" in message:  # etcd may report that without its code
        return PERMISSION_DENIED
    code: int = error.get("code", 0)
    return 0 if code == NO_SPACE and NO_SPACE_MESSAGE not in message else code


def _json_of(response: httpx.Response) -> Any:
    """The JSON object in a response. For any other content, raises HTTPError with the text and its likely cause."""
    with suppress(ValueError):
        body = response.json()
        if isinstance(body, dict):
            return body
    text = " ".join(response.text.split())[:MAX_QUOTED_LENGTH]
    if "CommonName" in text:
        remedy = f"with a login, the certificate in {CLIENT_CERTIFICATE} must have no common name"
    else:
        remedy = "this is probably not the address for clients of etcd, which is usually on port 2379"
    raise httpx.HTTPError(f"HTTP {response.status_code} {text!r}: {remedy}")


def _problem_of(error: httpx.HTTPError) -> str:
    """Why a request failed. A closed connection has no message, or one about an EOF during the TLS handshake."""
    message = str(error)
    if not message or "EOF" in message:
        return "the connection closed: does it use TLS, as the URL says?"
    return message


def _tls_verification(urls: Sequence[str]) -> Any:
    """The argument `verify` of httpx. Certificates are only loaded if a URL uses TLS."""
    return tls_context() if any(url.startswith("https://") for url in urls) else False


class EtcdLogin:
    """Logs in at one etcd cluster, and keeps the token. Without a user, no token is needed.

    Tokens expire after some time. JWT tokens also expire with each change of users and roles.
    """

    def __init__(self, http: httpx.AsyncClient, user: str, password: str) -> None:
        self._http = http
        self._account = {"name": user, "password": password}
        self._token: str | None = None
        self._logins: dict[str, asyncio.Task[None]] = {}
        """The running logins, by the URL of the member. etcd checks passwords slowly, so requests share one login."""

    async def headers(self, url: str) -> Mapping[str, str]:
        """The headers with the token. Without a token, first logs in at the member at that URL. Raises Unauthorized."""
        if not self._account["name"]:
            return {}
        if self._token is None:
            if url not in self._logins:
                login = asyncio.create_task(self._log_in(url))
                login.add_done_callback(lambda ended: self._forget_login(url, ended))
                self._logins[url] = login
            await shielded(self._logins[url])
        return {"Authorization": self._token} if self._token else {}

    async def close(self) -> None:
        """Cancels the running logins."""
        logins = list(self._logins.values())
        for login in logins:
            login.cancel()
        if logins:
            await asyncio.wait(logins)

    def _forget_login(self, url: str, login: asyncio.Task[None]) -> None:
        del self._logins[url]
        if not login.cancelled():
            login.exception()  # marks an error as retrieved, so asyncio does not log it; the waiting requests raise it

    async def _log_in(self, url: str) -> None:
        """It outlives the requests that wait for it, so it has a time limit of its own."""
        async with deadline(TIMEOUT, lambda: httpx.ReadTimeout("the login takes too long")):
            response = await self._http.post(f"{url}/v3/auth/authenticate", json=self._account)
        body = _json_of(response)
        message = body.get("message", "")
        if body.get("code") == INVALID_ARGUMENT:
            raise Unauthorized(Reason("etcd_user_refused", user=self._account["name"], error=message))
        if not (response.is_success or AUTHENTICATION_OFF in message):
            raise httpx.HTTPError(f"the login failed: {message}")
        self._token = body.get("token", "")

    def is_outdated(self, headers: Mapping[str, str], error: Mapping[str, Any]) -> bool:
        """Whether a request failed because the token in its headers is no longer valid. If that token is still in use,
        it is forgotten, so that the next request logs in again."""
        message = error.get("message", "")
        is_refused = error.get("code") == UNAUTHENTICATED or any(part in message for part in OUTDATED_TOKEN_MESSAGES)
        is_current_token = headers.get("Authorization", "") == (self._token or "")
        if is_refused and is_current_token:
            self._token = None
        return is_refused and bool(self._account["name"])


class EtcdWatch:
    """Notices changes of a key through one request that stays open. Call `close` at the end."""

    def __init__(self, etcd: EtcdClient, key: str) -> None:
        self._etcd = etcd
        self._key = key
        self._changed = 0
        """The etcd revision of the last change that the open request has reported."""
        self._event = asyncio.Event()
        self._following: asyncio.Task[None] | None = None
        self._last_since = 0
        """The argument `since` of the last call of `wait`."""

    async def wait(self, since: int, within: float) -> None:
        """Returns when the key may have changed, or after `within` seconds.

        `since` is the etcd revision that follows the last known change. If the key turns out to be older than that
        known change, it counts as changed too: etcd has then lost its data, or was restored from a backup.
        """
        if since < self._last_since:
            await self.close()  # etcd has lost data, so the changes that the watch has reported no longer count
        self._last_since = since
        ends = time.monotonic() + within
        while self._changed < since and time.monotonic() < ends:
            self._event.clear()
            if self._following is None:
                self._following = asyncio.create_task(self._follow(since))
            if await is_set_within(self._event, min(ends - time.monotonic(), POLL_INTERVAL)):
                continue
            item = await self._etcd.get(self._key)
            last_known_change = since - 1
            if item.changed != last_known_change:
                await self.close()  # the watch missed the change; the next watch goes to the member that just responded
                return

    async def close(self) -> None:
        """Ends the request."""
        if self._following:
            self._following.cancel()
            await asyncio.wait({self._following})
        self._following = None
        self._changed = 0

    async def _follow(self, since: int) -> None:
        while True:
            with suppress(TrunklineError):
                async for result in self._etcd.watch(self._key, since):
                    revisions = [int(event["kv"]["mod_revision"]) for event in result.get("events", ())]
                    if not since:  # this request shows no earlier changes, so assume that the key has just changed
                        revisions.append(int(result["header"]["revision"]))
                    if revisions:
                        self._changed = max(self._changed, *revisions)
                        since = self._changed + 1
                        self._event.set()
                    if result.get("canceled"):  # for example, because the revision `since` was compacted
                        since = 0
                        break
            await asyncio.sleep(WATCH_RETRY_DELAY)
