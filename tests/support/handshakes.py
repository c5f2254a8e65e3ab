"""TLS handshakes in memory."""

import ssl
from contextlib import suppress
from typing import Any

ROUNDS = 3


def handshake(client: ssl.SSLContext, server: ssl.SSLContext, host: str = "ns1.example.com") -> dict[str, Any]:
    """The certificate that the client has accepted. Raises the error of the side that refuses."""
    to_client = ssl.MemoryBIO()
    to_server = ssl.MemoryBIO()
    client_side = client.wrap_bio(to_client, to_server, server_hostname=host)
    server_side = server.wrap_bio(to_server, to_client, server_side=True)
    for side in (client_side, server_side) * ROUNDS:
        with suppress(ssl.SSLWantReadError):
            side.do_handshake()
    return client_side.getpeercert() or {}
