"""Requests to a node's HTTP API, each over a connection of its own."""

import http.client
import itertools
import json
import socket
from dataclasses import dataclass
from pathlib import Path
from typing import Any

PORTS = itertools.cycle(range(10_000, 30_000))
"""Where connections come from: outside of what the kernel gives by itself, which a fault may use up."""


@dataclass(frozen=True, slots=True)
class Reply:
    """`status` is 0 where there was none, and `text` is the reason."""

    status: int
    text: str
    etag: str = ""

    @property
    def body(self) -> Any:
        """The JSON document that it is, None if it is none."""
        try:
            return json.loads(self.text)
        except ValueError:
            return None


@dataclass(frozen=True, slots=True)
class HttpApi:
    """The API of a node; the token stands in its state folder."""

    port: int
    token_file: Path
    host: str = "127.0.0.1"

    def request(
        self,
        method: str,
        path: str,
        body: object = None,
        *,
        within: float = 10.0,
        if_match: str = "",
        key: str = "",
    ) -> Reply:
        """The reply, whatever goes wrong. `key` is the Idempotency-Key."""
        connection = http.client.HTTPConnection(self.host, self.port, timeout=within)
        try:
            connection.sock = self._connect(within)
            headers = {"Authorization": f"Bearer {self._token()}", "Content-Type": "application/json"}
            if if_match:
                headers["If-Match"] = if_match
            if key:
                headers["Idempotency-Key"] = key
            connection.request(method, path, None if body is None else json.dumps(body), headers)
            response = connection.getresponse()
            return Reply(response.status, response.read().decode(), response.getheader("ETag") or "")
        except (OSError, http.client.HTTPException) as error:
            return Reply(0, f"{type(error).__name__}: {error}")
        finally:
            connection.close()

    def _connect(self, within: float) -> socket.socket:
        one = socket.socket()
        try:
            one.settimeout(within)
            one.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
            one.bind(("", next(PORTS)))
            one.connect((self.host, self.port))
        except BaseException:
            one.close()
            raise
        return one

    def _token(self) -> str:
        try:
            return self.token_file.read_text().strip()
        except OSError:
            return ""
