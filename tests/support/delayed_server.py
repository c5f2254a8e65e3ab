"""`python delayed_server.py ADDRESS PORT`: an HTTP server that delays all responses until its input has a line."""

import asyncio
import sys


async def main(address: str, port: str) -> None:
    """Serves until its input ends."""
    released = asyncio.Event()

    async def serve(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        try:
            await reader.readuntil(b"\r\n\r\n")
            await released.wait()
            writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\nConnection: close\r\n\r\n")
            await writer.drain()
        except ConnectionError, asyncio.IncompleteReadError:
            pass
        finally:
            writer.close()

    async with await asyncio.start_server(serve, address, int(port)):
        await asyncio.to_thread(sys.stdin.readline)
        released.set()
        await asyncio.to_thread(sys.stdin.read)


if __name__ == "__main__":
    asyncio.run(main(*sys.argv[1:3]))
