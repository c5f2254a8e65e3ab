"""One small HTTP server on every loopback address, pinned to a core: `probing_servers.py CORE`."""

import asyncio
import os
import sys

RESPONSE = b"HTTP/1.1 200 OK\r\nContent-Length: 2\r\nConnection: close\r\n\r\nok"


class Server(asyncio.Protocol):
    """Answers each request with 200 OK and closes the connection."""

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Stores the transport for the response."""
        assert isinstance(transport, asyncio.Transport)
        self._transport = transport
        self._request = b""

    def data_received(self, data: bytes) -> None:
        """Responds after the empty line that ends the headers."""
        self._request += data
        if self._request.endswith(b"\r\n\r\n"):
            self._transport.write(RESPONSE)
            self._transport.close()


async def main() -> None:
    """Prints its port; ends when its input does."""
    os.sched_setaffinity(0, {int(sys.argv[1])})
    loop = asyncio.get_running_loop()
    server = await loop.create_server(Server, "0.0.0.0", 0, backlog=4096)
    print(server.sockets[0].getsockname()[1], flush=True)
    await asyncio.to_thread(sys.stdin.read)


if __name__ == "__main__":
    asyncio.run(main())
