"""Reads from a node on this machine without httpx's own transport, whose import takes a tenth of a command's time."""

from __future__ import annotations

from contextlib import closing
from functools import cached_property
from http.client import HTTPConnection, HTTPException

import httpx

from trunkline.runtime.destinations import is_local


class LocalTransport(httpx.BaseTransport):
    """Plain HTTP on loopback. Each GET has a connection of its own; other requests go through httpx's transport."""

    @cached_property
    def _full_transport(self) -> httpx.HTTPTransport:
        return httpx.HTTPTransport(verify=False)  # there is no TLS, so no certificates are loaded

    def handle_request(self, request: httpx.Request) -> httpx.Response:
        """Sends a request. Raises the same errors as httpx's transport."""
        if request.method != "GET":
            return self._full_transport.handle_request(request)
        timeouts = request.extensions["timeout"]
        with closing(HTTPConnection(request.url.host, request.url.port or 80, timeouts["connect"])) as connection:
            _connect(connection)
            connection.sock.settimeout(timeouts["read"])
            return _get(connection, request)

    def close(self) -> None:
        """Closes the connections."""
        if "_full_transport" in vars(self):  # otherwise reading the cached property would create it
            self._full_transport.close()


def _connect(connection: HTTPConnection) -> None:
    try:
        connection.connect()
    except TimeoutError as error:
        raise httpx.ConnectTimeout(str(error)) from error
    except OSError as error:
        raise httpx.ConnectError(str(error)) from error


def _get(connection: HTTPConnection, request: httpx.Request) -> httpx.Response:
    try:
        connection.request("GET", request.url.raw_path.decode(), headers=request.headers)
        response = connection.getresponse()
        body = response.read()
    except TimeoutError as error:
        raise httpx.ReadTimeout(str(error)) from error
    except HTTPException as error:
        raise httpx.RemoteProtocolError("the response is missing, incomplete, or not HTTP") from error
    except OSError as error:
        raise httpx.ReadError(str(error)) from error
    headers = [(name.encode("latin-1"), value.encode("latin-1")) for name, value in response.getheaders()]
    return httpx.Response(response.status, headers=headers, stream=httpx.ByteStream(body))


def transport_for(url: str) -> httpx.BaseTransport | None:
    """The transport for a node at this URL; None stands for httpx's own."""
    return LocalTransport() if url.startswith("http://") and is_local(url) else None
