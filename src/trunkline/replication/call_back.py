"""Tests whether this node can connect to a machine that wants to join as a node.

The machine listens at its future port, and sends a greeting on each connection. The greeting shows that the connection
has reached that machine, and not a proxy or another node behind the same address.
"""

import asyncio
from collections.abc import Sequence
from contextlib import closing
from urllib.parse import urlsplit

TIMEOUT = 10.0
"""Seconds that the machine has to accept the connection and to greet."""

HTTPS_PORT = 443


async def first_reached(urls: Sequence[str], greeting: str) -> str:
    """The first of the URLs whose host and port send the greeting; empty if none does. Nothing is sent to them."""
    attempts = [asyncio.create_task(_greets(url, greeting.encode())) for url in urls]
    try:
        for url, attempt in zip(urls, attempts, strict=True):
            if await attempt:
                return url
        return ""
    finally:
        for attempt in attempts:
            attempt.cancel()


async def _greets(url: str, greeting: bytes) -> bool:
    try:
        parts = urlsplit(url)
        async with asyncio.timeout(TIMEOUT):
            reader, connection = await asyncio.open_connection(parts.hostname or "", parts.port or HTTPS_PORT)
            with closing(connection):
                return await reader.readexactly(len(greeting)) == greeting
    except OSError, ValueError, EOFError:
        return False
