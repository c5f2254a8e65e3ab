"""The client that commands use: it reports a slow node, and says in connection errors where the URL comes from."""

import sys
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import asdict, fields, replace
from typing import TYPE_CHECKING, Any

import httpx

from trunkline.cli.errors import print_error
from trunkline.cli.node_address import POLL_INTERVAL, START_TIMEOUT, NodeAddress
from trunkline.client import ONCE, Client, Json
from trunkline.client.harm import waits_for_trial
from trunkline.client.json_results import join
from trunkline.client.route import Route
from trunkline.errors import NotFound, NotTrunkline, Problem, StoreUnreadable, Unreachable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.trusted_authority import CERTIFICATE_REFUSALS

if TYPE_CHECKING:
    from _typeshed import DataclassInstance


NOTICE_AFTER = 5.0
"""Seconds without a response after which the command says what it waits for."""

STARTING_CODES = "store_not_open", "documents_not_read"
"""The reason codes of a node that is still opening or reading its store."""

LONG_POLL_PATH = "/v1/changes"
"""This route responds only when something changes, so a slow response is normal."""

MISSING_ROUTE = "there is no route "
"""How nodes of all releases begin the error for an unknown path."""


class NodeTooSlow(Unreachable):
    """The node accepted the connection but did not respond in time, so there is no reason to doubt the URL."""


class NodeClient(Client):
    """A client for one command. With `keeps_json`, results can be printed as the node sent them."""

    def __init__(self, node: NodeAddress, token: str | None, *, timeout: float, keeps_json: bool = False) -> None:
        super().__init__(node.url, token, timeout=timeout, direct=node.is_from_folder, keeps_json=keeps_json)
        self._timeout = timeout
        self._has_printed_notice = False

    def json_of(self, result: Any) -> Json:
        """A result as the node sent it, including fields that this release does not know."""
        if isinstance(result, dict):
            return dict.copy(result)
        if isinstance(result, Problem):
            return asdict(result.texts)
        if isinstance(result, Reason):
            return result.as_json()
        return {field.name: getattr(result, field.name) for field in fields(result)}

    def replace[R: DataclassInstance](self, result: R, **changes: Any) -> R:
        """Like `dataclasses.replace`, but the result's JSON gets the new values too."""
        changed = replace(result, **changes)
        if not self._keeps_json:
            return changed
        attributes = {field.name: getattr(changed, field.name) for field in fields(changed)}
        differences = {name: value for name, value in attributes.items() if value != getattr(result, name)}
        return join(type(changed), attributes, self.json_of(result) | differences)

    def request(self, method: str, path: str, **options: Any) -> httpx.Response:
        """See HttpConnection.request. Waits for a node that has just started."""
        deadline = time.monotonic() + START_TIMEOUT
        while True:
            try:
                return self._request_with_notice(method, path, **options)
            except NotFound as error:
                if str(error).startswith(MISSING_ROUTE):
                    raise NotFound(Reason("node_is_older", path=path)) from None
                raise
            except StoreUnreadable as error:
                if reason_of(error).code not in STARTING_CODES or time.monotonic() > deadline:
                    raise
            time.sleep(POLL_INTERVAL)

    def _request_with_notice(self, method: str, path: str, **options: Any) -> httpx.Response:
        if self._has_printed_notice or path == LONG_POLL_PATH:
            return super().request(method, path, **options)
        is_tried = waits_for_trial(path, is_write=ONCE in options.get("headers", {}))
        activity = " to try the change at the servers" if is_tried else ""
        timer = threading.Timer(NOTICE_AFTER, self._print_notice, [activity])
        timer.daemon = True
        timer.start()
        try:
            return super().request(method, path, **options)
        finally:
            timer.cancel()

    def _error_after(self, error: Exception, route: Route) -> Unreachable:
        if isinstance(error, httpx.ConnectTimeout) or not isinstance(error, httpx.TimeoutException):
            return super()._error_after(error, route)
        is_write = ONCE in error.request.headers
        code = "write_too_slow" if is_write else "read_too_slow"
        return NodeTooSlow(Reason(code, url=route.url, seconds=self._timeout))

    def _print_notice(self, activity: str) -> None:
        """Prints what the command waits for. On a terminal, an empty line separates the notice from the output."""
        self._has_printed_notice = True
        print_error(f"waiting for {self.url}{activity} ...")
        if sys.stdout.isatty() and sys.stderr.isatty():
            print(file=sys.stderr)


@contextmanager
def with_origin(node: NodeAddress) -> Iterator[None]:
    """Extends the message of a connection error in this block: where the URL comes from, and how to correct it."""
    try:
        yield
    except NodeTooSlow:
        raise
    except (Unreachable, NotTrunkline) as error:
        if reason_of(error).code in CERTIFICATE_REFUSALS:
            raise
        raise type(error)(Reason("with_origin_of_url", cause=reason_of(error), origin=node.origin)) from None
