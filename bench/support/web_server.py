"""One HTTP server on every loopback address.

Each line of its input is a list of local addresses that answer 503, or `?`. It responds to each line with the number of
requests so far. The host of an API, whose name begins with `api.`, gets the status 404.
"""

import asyncio
import sys
from collections import Counter

DOWN: set[str] = set()
COUNTS: Counter[str] = Counter()


async def main() -> None:
    """Prints its port; ends when its input does."""
    server = await asyncio.start_server(_serve, "0.0.0.0", 0, backlog=1024)
    print(server.sockets[0].getsockname()[1], flush=True)
    async with server:
        await asyncio.to_thread(_read_commands)


def _read_commands() -> None:
    for line in sys.stdin:
        if line.strip() != "?":
            DOWN.clear()
            DOWN.update(line.split())
        print(COUNTS["requests"], flush=True)


async def _serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    try:
        request = await reader.readuntil(b"\r\n\r\n")
        COUNTS["requests"] += 1
        down = writer.get_extra_info("sockname")[0] in DOWN
        usual_status = "404 Not Found" if b"host: api." in request.lower() else "200 OK"
        status = "503 Service Unavailable" if down else usual_status
        writer.write(f"HTTP/1.1 {status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n".encode())
        await writer.drain()
    except ConnectionError, asyncio.IncompleteReadError:
        pass
    finally:
        writer.close()


if __name__ == "__main__":
    asyncio.run(main())
