"""Loads a page as a user does: over TLS with verification, and content only with the right site."""

import asyncio
import ssl
from typing import NamedTuple

from tests.previews.pages.machines import AUTHORITY, CURVE, page_of
from tests.previews.pages.network import PORT, PORTS

PATIENCE = 10.0
TOO_SLOW = "no response in time"

_TLS = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
_TLS.set_ecdh_curve(CURVE)
AUTHORITY.configure_trust(_TLS)


class Page(NamedTuple):
    ip: str
    name: str
    port: int
    path: str = "/"

    def __str__(self) -> str:
        return f"{self.name}{self.path} at {self.ip}"


async def error_of(page: Page, patience: float) -> str:
    """What the user sees instead of the page; empty if it loads."""
    try:
        async with asyncio.timeout(patience):
            response = await _fetch(page)
            if f"Location: https://{page.name}{page.path}\r".encode() in response:
                response = await _fetch(page._replace(port=PORT))
    except TimeoutError:
        return TOO_SLOW
    except ssl.SSLCertVerificationError as error:
        return "expired certificate" if "expired" in error.verify_message else "refused certificate"
    except OSError:
        return "no response"
    if not response:
        return "no response"
    status = response.split()[1].decode()
    if status != "200":
        return f"status {status}"
    return "" if response.endswith(page_of(page.name)) else "another site"


async def _fetch(page: Page) -> bytes:
    tls = {} if page.port in PORTS["http"] else {"ssl": _TLS, "server_hostname": page.name}
    reader, writer = await asyncio.open_connection(page.ip, page.port, **tls)
    try:
        writer.write(f"GET {page.path} HTTP/1.1\r\nHost: {page.name}\r\nConnection: close\r\n\r\n".encode())
        return await reader.read()
    finally:
        writer.transport.abort()
