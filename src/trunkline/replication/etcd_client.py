"""A client for the JSON gateway of etcd (/v3, etcd 3.4 and later), with the few operations that a store needs."""

from __future__ import annotations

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
from trunkline.replication.etcd_transaction import Item, Range, Result, Transaction, encoded, items_of
from trunkline.runtime.threads import is_set_within

TIMEOUT = 6.0
"""Seconds until etcd counts as unreachable. The election of a new leader takes about two."""

NEXT_MEMBER_AFTER = 1.0
"""Seconds without a response after which the request is also sent to the next member."""

RETRY_DELAY = 0.1
"""Seconds before a refused request is repeated."""

# Status codes of gRPC
INVALID_ARGUMENT = 3  # a wrong password, and also some tokens
UNKNOWN_LEASE = 5
PERMISSION_DENIED = 7
NO_SPACE = 8
COMPACTED = 11
UNAUTHENTICATED = 16  # a missing or expired token

FINAL = {INVALID_ARGUMENT, UNKNOWN_LEASE, PERMISSION_DENIED, NO_SPACE, COMPACTED}
"""The codes that all members would return."""

OUTDATED = ("revision of auth store is old", "revision in header is old", "invalid auth token", "user name is empty")
"""Parts of the messages of etcd about a token that is not valid any more, or missing."""

IS_OFF = "authentication is not enabled"


POLL_INTERVAL = 1.0
"""Seconds between reads of the key: a member without connection to the others sends no events."""

WATCH_AGAIN_AFTER = 0.1
"""Seconds until the request is sent again after it has ended."""


MAX_QUOTED = 200
"""Characters of a response in plain text that an error quotes."""


class EtcdRefusal(Unreachable):
    """All members would refuse this request. `code` is one of FINAL, and `problem` has the words of one member."""

    def __init__(self, problem: str, code: int) -> None:
        super().__init__(f"etcd refuses this: {problem}")
        self.problem = problem
        self.code = code


@dataclass(frozen=True, slots=True)
class _Response:
    """The response of one member. If it refused the request or failed, `problem` says why. `final_code` is set if all
    others would refuse it too."""

    body: Any
    problem: str = ""
    final_code: int = 0


class _Transport(httpx.AsyncHTTPTransport):
    """Also raises ConnectError for a connection that a member closes as soon as it is made. AnyIO, which httpx uses,
    raises AttributeError then."""

    async def handle_async_request(self, request: httpx.Request) -> httpx.Response:
        """See httpx."""
        try:
            return await super().handle_async_request(request)
        except AttributeError as error:
            raise httpx.ConnectError("the connection was closed at once") from error


class EtcdClient:
    """Sends requests to the members of one etcd cluster. Raises Unreachable if none of them can process a request."""

    def __init__(self, urls: Sequence[str], user: str = "", password: str = "") -> None:
        self.urls = tuple(urls)
        self._http = httpx.AsyncClient(timeout=TIMEOUT, transport=_Transport(verify=_trusted(urls), trust_env=False))
        self._login = EtcdLogin(self._http, user, password)
        self._last_member = 0

    async def close(self) -> None:
        """Closes all connections."""
        await self._login.close()
        await self._http.aclose()

    async def get(self, key: str) -> Item:
        """One key."""
        (found,), _ = await self.read(Range(key))
        return found[0] if found else Item(key, b"", 0)

    async def read(self, *ranges: Range) -> tuple[Sequence[Sequence[Item]], int]:
        """The keys of several ranges at the same time, and the etcd revision."""
        found = await self._request("/v3/kv/txn", {"success": [{"request_range": one.body()} for one in ranges]})
        return [items_of(one["response_range"]) for one in found["responses"]], int(found["header"]["revision"])

    async def transact(self, transaction: Transaction) -> Result:
        """Makes a transaction, once. After Unreachable it may have been made, or may still be: see `EtcdLog.append`."""
        found = await self._request("/v3/kv/txn", transaction.body())
        return transaction.result(found)

    async def put(self, key: str, value: bytes) -> None:
        """Writes a key that no other client writes."""
        await self._request("/v3/kv/put", {"key": encoded(key), "value": encoded(value)})

    async def delete(self, keys: Range) -> None:
        """Deletes these keys."""
        await self._request("/v3/kv/deleterange", keys.body())

    async def lease(self, seconds: int) -> int:
        """Creates a lease that expires after that time, and returns its id."""
        return int((await self._request("/v3/lease/grant", {"TTL": seconds}))["ID"])

    async def used_bytes(self) -> int:
        """The size of the database of the member that responds; 0 if this user may not know it."""
        return int((await self._status()).get("dbSizeInUse", 0))

    async def alarms(self) -> Sequence[str]:
        """The codes of the alarms of all members, such as NOSPACE. With one, none of them takes writes."""
        errors = (await self._status()).get("errors", ())
        return [one.partition("alarm:")[2].strip() for one in errors if "alarm:" in one]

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
        """Empty if it is refused: some versions of etcd show it only to the role root."""
        try:
            return await self._request("/v3/maintenance/status", {})
        except EtcdRefusal:
            return {}

    async def watch(self, key: str, since: int) -> AsyncIterator[Any]:
        """What a member reports of a key from that etcd revision on, or from now on if it is 0. Ends when the member
        closes the connection."""
        url = self.urls[self._last_member]
        body = {"create_request": {"key": encoded(key), "start_revision": since}}
        timeout = httpx.Timeout(TIMEOUT, read=None)
        with suppress(httpx.HTTPError, ValueError):
            headers = await self._login.headers(url)
            async with self._http.stream(
                "POST", f"{url}/v3/watch", json=body, headers=headers, timeout=timeout
            ) as lines:
                async for line in lines.aiter_lines():
                    if result := json.loads(line).get("result"):
                        yield result

    async def _request(self, path: str, body: Any) -> Any:
        """Returns the first successful response of a member, beginning with the member that responded last.

        If a member does not respond in time, the request is also sent to the next one, so it may be processed twice.
        Every request must allow that; see Transaction.
        """
        problems: set[str] = set()
        requests: set[asyncio.Task[_Response]] = set()
        try:
            async with asyncio.timeout(TIMEOUT):
                for number in itertools.count(self._last_member):
                    requests.add(asyncio.create_task(self._request_from(number % len(self.urls), path, body)))
                    done, requests = await asyncio.wait(
                        requests, timeout=NEXT_MEMBER_AFTER, return_when=asyncio.FIRST_COMPLETED
                    )
                    responses = [request.result() for request in done]
                    for response in responses:
                        if not response.problem:
                            return response.body
                    for response in responses:
                        if response.final_code:
                            raise EtcdRefusal(response.problem, response.final_code)
                        problems.add(response.problem)
                        await asyncio.sleep(RETRY_DELAY)
        except TimeoutError:
            first = min(problems, default="no member answers")  # always the same, or each attempt would be logged
            raise Unreachable(f"etcd does not answer: {first}") from None
        finally:
            for request in requests:
                request.cancel()

    async def _request_from(self, number: int, path: str, body: Any) -> _Response:
        url = self.urls[number]
        try:
            headers = await self._login.headers(url)
            response = await self._http.post(url + path, json=body, headers=headers)
            result = _json_of(response)
        except httpx.HTTPError as error:
            return _Response(None, f"{url}: {str(error) or 'the connection closed: does it use TLS, as the URL says?'}")
        if response.is_success:
            self._last_member = number
            return _Response(result)
        message = result.get("message", response.reason_phrase)
        code = PERMISSION_DENIED if "permission denied" in message else result.get("code")  # some have no code
        is_final = not self._login.is_outdated(headers, result) and code in FINAL
        return _Response(None, f"{url}: {message}", code if is_final else 0)


def _json_of(response: httpx.Response) -> Any:
    """The object in a response. Raises HTTPError with the text of any other response, and its likely cause."""
    with suppress(ValueError):
        if isinstance(body := response.json(), dict):
            return body
    text = " ".join(response.text.split())[:MAX_QUOTED]
    if "CommonName" in text:
        remedy = f"with a login, the certificate in {CLIENT_CERTIFICATE} must have no common name"
    else:
        remedy = "this is probably not the address for clients of etcd, which is usually on port 2379"
    raise httpx.HTTPError(f"HTTP {response.status_code} {text!r}: {remedy}")


def _trusted(urls: Sequence[str]) -> Any:
    """The certificates are only loaded if a URL uses TLS."""
    return tls_context() if any(url.startswith("https://") for url in urls) else False


class EtcdLogin:
    """The account at one etcd cluster. Without a user no token is needed. Tokens expire, and those of the type JWT with
    each change of users and roles."""

    def __init__(self, http: httpx.AsyncClient, user: str, password: str) -> None:
        self._http = http
        self._account = {"name": user, "password": password}
        self._token: str | None = None
        self._running: dict[str, asyncio.Task[None]] = {}
        """By member. etcd compares passwords slowly, so all requests wait for the same answer."""

    async def headers(self, url: str) -> Mapping[str, str]:
        """With a token, for which the member at that URL is asked if there is none. Raises Unauthorized."""
        if not self._account["name"]:
            return {}
        if self._token is None:
            if url not in self._running:
                self._running[url] = task = asyncio.create_task(self._log_in(url))
                task.add_done_callback(lambda done: self._end(url, done))
            await asyncio.shield(self._running[url])
        return {"Authorization": self._token} if self._token else {}

    async def close(self) -> None:
        """Ends what is still running."""
        running = [*self._running.values()]
        for one in running:
            one.cancel()
        if running:
            await asyncio.wait(running)

    def _end(self, url: str, done: asyncio.Task[None]) -> None:
        del self._running[url]
        if not done.cancelled():
            done.exception()  # whoever waited has it

    async def _log_in(self, url: str) -> None:
        response = await self._http.post(f"{url}/v3/auth/authenticate", json=self._account)
        found = _json_of(response)
        message = found.get("message", "")
        if found.get("code") == INVALID_ARGUMENT:
            raise Unauthorized(f"etcd refuses the user {self._account['name']}: {message}")
        if not (response.is_success or IS_OFF in message):
            raise httpx.HTTPError(f"the login failed: {message}")
        self._token = found.get("token", "")

    def is_outdated(self, used: Mapping[str, str], error: Mapping[str, Any]) -> bool:
        """Whether a request failed because of the token in these headers. The next one logs in again."""
        is_refused = error.get("code") == UNAUTHENTICATED or any(one in error.get("message", "") for one in OUTDATED)
        if is_refused and used.get("Authorization", "") == (self._token or ""):
            self._token = None
        return is_refused and bool(self._account["name"])


class EtcdWatch:
    """Notices changes of a key, by one request that stays open. Call `close` in the end."""

    def __init__(self, etcd: EtcdClient, key: str) -> None:
        self._etcd = etcd
        self._key = key
        self._changed = 0
        self._event = asyncio.Event()
        self._following: asyncio.Task[None] | None = None
        self._last_since = 0

    async def wait(self, since: int, within: float) -> None:
        """Returns when the key may have changed, or after `within` seconds. `since` is the etcd revision after that of
        its last known change. A key that is older, because etcd has lost its data or was restored, has changed too.
        """
        if since < self._last_since:
            await self.close()  # what it has reported is from before that loss
        self._last_since = since
        until = time.monotonic() + within
        while self._changed < since and (left := until - time.monotonic()) > 0:
            self._event.clear()
            if self._following is None:
                self._following = asyncio.create_task(self._follow(since))
            if await is_set_within(self._event, min(left, POLL_INTERVAL)):
                continue
            if (await self._etcd.get(self._key)).changed != since - 1:
                await self.close()  # the next request goes to the member that has just answered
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
                    events = [int(one["kv"]["mod_revision"]) for one in result.get("events", ())]
                    if events or not since:  # what happened before the request is not known
                        self._changed = max(self._changed, *events, 0 if since else int(result["header"]["revision"]))
                        since = self._changed + 1
                        self._event.set()
                    if result.get("canceled"):  # such as for a revision that was compacted
                        since = 0
                        break
            await asyncio.sleep(WATCH_AGAIN_AFTER)
