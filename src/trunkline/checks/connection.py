"""TCP and TLS connections for checks.

The TLS settings are explicit, so that they do not depend on the version and build of Python. Python's defaults change
between versions, and refuse servers that browsers and curl accept.
"""

import asyncio
import ssl
import time
from functools import lru_cache
from itertools import chain
from math import inf
from typing import cast

lazy from cryptography import x509

from trunkline.checks.errors import BadReply, HungUp
from trunkline.checks.handshake import open_socket
from trunkline.documents.monitors.requests import TlsOptions
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason
from trunkline.runtime.browser_view import CACHES_OF_ROOTS
from trunkline.runtime.certificate_names import uncovered
from trunkline.runtime.memory_file import in_memory
from trunkline.runtime.trust import RootFiles, trusting_context, web_context

MAX_BUFFERED_BYTES = 65_536
"""Maximum number of received bytes that are buffered. Reading from the server is paused above this."""

MAX_CONTEXTS = 4096
"""The maximum number of TLS contexts that are cached, one for each combination of TLS settings."""

_NO_NAME = "0.0.0.0"
"""Passing this as the server name makes the handshake omit SNI, because IP addresses are never sent in SNI (RFC 6066
section 3)."""

PERMISSIVE_CIPHERS = "DEFAULT:@SECLEVEL=0"
"""OpenSSL's default ciphers, including those without forward secrecy or with SHA-1. Level 0 permits keys and signatures
of any strength, and TLS 1.0 and 1.1, which need SHA-1."""

SECURE_CIPHERS = "DEFAULT:@SECLEVEL=2"
"""OpenSSL's default ciphers, but only keys and signatures with at least 112 bits of security. Used when certificates
are verified."""


class Connection(asyncio.Protocol):
    """A connection with only the functions that checks need. asyncio's streams take twice as much CPU time."""

    def __init__(self) -> None:
        self._received = bytearray()
        self._closed = False
        self._paused = False
        self._error: Exception | None = None
        self._reader: asyncio.Future[None] | None = None

    def write(self, data: bytes) -> None:
        """Sends data without waiting, unless the connection is closed."""
        if data and not self.transport.is_closing():
            self.transport.write(data)

    @property
    def unread(self) -> bytes:
        """The data that the next `read` would return at once."""
        return bytes(self._received)

    async def read(self) -> bytes:
        """Returns the data received since the last call, and waits if there is none. Empty if the server has closed the
        connection. Raises OSError if the connection was lost."""
        if not (self._received or self._closed):
            self._reader = asyncio.get_running_loop().create_future()
            await self._reader
        if self._error and not self._received:
            raise self._error
        data = self._received.take_bytes()
        if self._paused and not self._closed:
            self._paused = False
            self.transport.resume_reading()
        return data

    def close(self) -> None:
        """Closes the connection at once, without a TLS shutdown: a server that hangs would delay it."""
        self.transport.abort()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        """Called by asyncio, like the two methods below; see asyncio.Protocol."""
        self.transport = cast(asyncio.Transport, transport)  # uvloop's transports do not inherit from asyncio's

    def data_received(self, data: bytes) -> None:
        self._received += data
        if len(self._received) >= MAX_BUFFERED_BYTES and not self._paused:
            self._paused = True
            self.transport.pause_reading()
        self._wake()

    def connection_lost(self, exc: Exception | None) -> None:
        self._closed = True
        self._error = exc
        self._wake()

    def _wake(self) -> None:
        if self._reader and not self._reader.done():
            self._reader.set_result(None)


async def connect(
    address: str,
    port: int,
    tls: TlsOptions | None,
    name: str,
    alpn: str,
    source: str | None = None,
    seconds: float = inf,
    window: int | None = None,
) -> Connection:
    """Connects to an IP address. The caller has to close the connection.

    `name` is the TLS server name; `tls.name` takes precedence over it. `alpn` is the application protocol (RFC 7301),
    or empty. For `source`, `seconds` and `window`, see open_socket.
    """
    context = None
    server = None
    compares_name = False
    if tls is not None:
        name = tls.name or name
        compares_name = tls.verify and "_" in name.partition(".")[0]
        context = _context_for(tls, alpn, any_name=compares_name)
        server = name if tls.sni and _is_valid_sni(name) else _NO_NAME
    loop = asyncio.get_running_loop()
    tcp = await open_socket(address, port, seconds, source, window)
    try:
        _, connection = await loop.create_connection(Connection, sock=tcp, ssl=context, server_hostname=server)
    except ConnectionError as error:
        if error.errno is None:  # with an errno, the TCP connection itself failed
            raise HungUp(Reason("tls_closed")) from None
        raise
    if compares_name:
        _require_name(connection, name)
    return connection


def _context_for(tls: TlsOptions, alpn: str, *, any_name: bool) -> ssl.SSLContext:
    if tls.client_certificate and _expiry_of(tls.client_certificate) < time.time():
        raise CannotProbe(Reason("client_certificate_expired"))  # all servers would refuse it, and seem to be down
    _root_files.look(time.monotonic())
    certificates = tls.ca_certificate, tls.client_certificate, tls.client_key
    return tls_context(tls.verify, alpn, *certificates, any_name=any_name)


def context_with_name(tls: TlsOptions, name: str) -> ssl.SSLContext:
    """The context for a library that would verify the IP address that it connects to, instead of this name."""
    return _named_context(_context_for(tls, "", any_name=False), tls.name or name)


@lru_cache(MAX_CONTEXTS)
def _named_context(context: ssl.SSLContext, name: str) -> ssl.SSLContext:
    class NamedContext(ssl.SSLContext):
        def wrap_bio(self, incoming: ssl.MemoryBIO, outgoing: ssl.MemoryBIO, *_: object, **__: object) -> ssl.SSLObject:
            return context.wrap_bio(incoming, outgoing, server_hostname=name)

    return NamedContext(ssl.PROTOCOL_TLS_CLIENT)


def _require_name(connection: Connection, name: str) -> None:
    """Closes the connection and raises BadReply unless the verified certificate is for this name.

    It replaces the comparison of OpenSSL, whose wildcards, unlike those of browsers, match no label with an underscore.
    """
    certificate = connection.transport.get_extra_info("peercert") or {}
    names = [value.lower() for kind, value in certificate.get("subjectAltName", ()) if kind == "DNS"]
    subject = chain.from_iterable(certificate.get("subject", ()))
    common_names = [value.lower() for kind, value in subject if kind == "commonName"]
    if uncovered([name], names or common_names):
        connection.close()
        raise BadReply(Reason("certificate_untrusted", error=Reason("certificate_of_other_name", name=name)))


def _is_valid_sni(name: str) -> bool:
    """Whether the name can be sent as SNI. A stored host name may have an empty or overlong label."""
    try:
        name.encode("idna")
    except UnicodeError:
        return False
    return True


@lru_cache(MAX_CONTEXTS)
def _expiry_of(certificates: str) -> float:
    """The expiry time of the first certificate in a PEM text, in seconds since the epoch."""
    return x509.load_pem_x509_certificate(certificates.encode()).not_valid_after_utc.timestamp()


@lru_cache(MAX_CONTEXTS)
def tls_context(
    verify: bool,
    alpn: str,
    ca_certificate: str | None,
    client_certificate: str | None,
    client_key: str | None,
    *,
    any_name: bool,
) -> ssl.SSLContext:
    """The context for all checks with these settings. Cached, because creating one takes longer than a handshake.

    Without `ca_certificate`, it trusts the authorities of `web_context`. With `any_name`, the caller compares the name.
    Raises CannotProbe if OpenSSL refuses a certificate or the key.
    """
    try:
        if verify:
            context = trusting_context(ca_certificate) if ca_certificate else web_context()
            context.check_hostname = not any_name
        else:
            context = _unverified_context()
        context.options |= ssl.OP_LEGACY_SERVER_CONNECT  # permits servers without secure renegotiation (RFC 5746)
        context.set_ciphers(SECURE_CIPHERS if verify else PERMISSIVE_CIPHERS)
        if alpn:
            context.set_alpn_protocols([alpn])
        if client_certificate:
            _load_client_certificate(context, f"{client_certificate}\n{client_key}\n")
    except ssl.SSLError as error:
        cause = (error.reason or str(error)).replace("_", " ").lower()
        raise CannotProbe(Reason("certificates_unusable", error=cause)) from None
    return context


_root_files = RootFiles(*(cached.cache_clear for cached in (tls_context, *CACHES_OF_ROOTS)))


def _unverified_context() -> ssl.SSLContext:
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    context.minimum_version = ssl.TLSVersion.MINIMUM_SUPPORTED
    return context


def _load_client_certificate(context: ssl.SSLContext, certificates_and_key: str) -> None:
    """Loads the certificates and the key. Python reads keys only from files, so this creates a file in memory, and the
    key never reaches the disk."""
    with in_memory(certificates_and_key.encode()) as path:
        context.load_cert_chain(path, password="")
