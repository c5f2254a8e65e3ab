"""The certificate of a server, which is read again when its file changes. Client certificates can be required."""

import asyncio
import errno
import ssl
import time
from collections.abc import Callable, Mapping
from functools import partial
from pathlib import Path
from typing import Any

lazy from cryptography import x509

from trunkline.authority import NO_CERTIFICATE_YET, NODE_NAME
from trunkline.errors import PrivilegeError
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import CERTIFICATE_EXPIRES, CERTIFICATE_UNREADABLE, ProblemType
from trunkline.runtime.certificate_names import missing_names, names_in, uncovered
from trunkline.runtime.logs import log
from trunkline.runtime.tls_files import TlsFiles

CHECK_INTERVAL = 1.0
"""Seconds between two checks for changed files."""

EXPIRY_WARNING_DAYS = 7.0
"""The warning about a certificate's expiry begins this many days before it expires."""

EXPIRY_WARNING_SHARE = 0.1
"""For short-lived certificates, the warning period is at most this share of their lifetime."""

MemberContext = Callable[[bytes], ssl.SSLContext | None]
"""Takes the authorities of client certificates as PEM, and returns a context if the installation has an authority."""


class _ReplaceableContext(ssl.SSLContext):
    """The context that a listening server keeps for its lifetime. It hands each new connection to the context `newest`.

    Contexts are replaced instead of updated, because a CA cannot be removed from a context, and because sessions that
    a former CA authenticated must not be resumed.
    """

    newest: ssl.SSLContext

    def wrap_bio(self, *args: Any, **options: Any) -> ssl.SSLObject:
        """Passes the call on to `newest`. asyncio and uvloop make this call for each connection."""
        return self.newest.wrap_bio(*args, **options)


class Certificate:
    """The TLS context of a server. New connections use the newest files that could be read."""

    def __init__(self, files: TlsFiles, host: str = "", for_members: MemberContext | None = None) -> None:
        """Raises PrivilegeError if the files cannot be used.

        `host` is the name or address at which others reach the server, if it is known. `for_members` supplies the
        context for clients that ask for the fixed name of nodes.
        """
        self._files = files
        self._host = host
        self._for_members = for_members
        self.context = _ReplaceableContext(ssl.PROTOCOL_TLS_SERVER)
        try:
            self._modified_at = self._modified()
            self.context.newest = self._load()
        except (OSError, ssl.SSLError) as error:
            raise PrivilegeError(self._reason(error)) from None

    async def follow(self, report: Callable[[ProblemType, Reason | None], None]) -> None:
        """Runs until cancelled, and reads the files again whenever they change.

        After each check, `report` is called with a type of problem and its reason, which is None if all is well.
        """
        path = self._files.certificate
        valid_from, valid_until = await asyncio.to_thread(validity, path)
        names = await asyncio.to_thread(names_in, path)
        while True:
            await asyncio.sleep(CHECK_INTERVAL)
            try:
                modification_times = self._modified()
                if modification_times != self._modified_at:
                    new_names = await asyncio.to_thread(names_in, path)
                    context = self._load()
                    if missing := missing_names(names, new_names, self._host):
                        report(CERTIFICATE_UNREADABLE, Reason("certificate_lacks_names", path=str(path), names=missing))
                        continue
                    if dropped := uncovered(names, new_names):
                        log.warning(f"the changed certificate {path} is no longer valid for {', '.join(dropped)}")
                    names = new_names
                    self.context.newest = context
                    changed = [
                        str(file) for file, at in modification_times.items() if at != self._modified_at.get(file)
                    ]
                    self._modified_at = modification_times
                    log.info(f"new connections use the changed {' and '.join(changed)}")
                    valid_from, valid_until = await asyncio.to_thread(validity, path)
                warning_period = min(EXPIRY_WARNING_DAYS * 86_400, EXPIRY_WARNING_SHARE * (valid_until - valid_from))
                expires_soon = time.time() > valid_until - warning_period
                expiry = Reason("certificate_ends", path=str(path), at=valid_until) if expires_soon else None
                report(CERTIFICATE_EXPIRES, expiry)
            except (OSError, ssl.SSLError) as error:
                report(CERTIFICATE_UNREADABLE, Reason("certificate_not_read", error=self._reason(error)))

    def _load(self) -> ssl.SSLContext:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.set_alpn_protocols(["http/1.1"])
        context.load_cert_chain(self._files.certificate, self._files.key)
        client_authorities = b""
        if self._files.client_ca:
            client_authorities = self._files.client_ca.read_bytes()
            try:
                context.load_verify_locations(self._files.client_ca)
            except ssl.SSLError:
                raise OSError(errno.EINVAL, "it contains no certificate", self._files.client_ca) from None
            context.verify_mode = ssl.CERT_REQUIRED
        if self._for_members:
            context.sni_callback = partial(_choose_by_name, partial(self._for_members, client_authorities))
        return context

    def _modified(self) -> Mapping[Path, int]:
        files = self._files.certificate, self._files.key, self._files.client_ca
        return {file: file.stat().st_mtime_ns for file in files if file}

    def _reason(self, error: OSError) -> str:
        cause = error.reason if isinstance(error, ssl.SSLError) else f"{error.filename}: {error.strerror}"
        return f"the certificate {self._files.certificate} with the key {self._files.key} cannot be used: {cause}"


def _choose_by_name(
    for_members: Callable[[], ssl.SSLContext | None],
    connection: ssl.SSLObject | ssl.SSLSocket,
    name: str | None,
    _context: object,
) -> int | None:
    """Gives the certificate of the installation's authority to a client that asks for the fixed name of nodes. Returns
    the TLS alert that ends the handshake, if any."""
    if name != NODE_NAME:
        return None
    context = for_members()
    if context is None:
        return NO_CERTIFICATE_YET
    connection.context = context
    return None


def validity(path: Path) -> tuple[float, float]:
    """The start and the end of the validity of the first certificate in a file, in seconds since the epoch."""
    try:
        certificate = x509.load_pem_x509_certificate(path.read_bytes())
    except OSError, ValueError:  # the file was replaced again, or `cryptography` refuses what OpenSSL accepted
        return 0.0, float("inf")
    return certificate.not_valid_before_utc.timestamp(), certificate.not_valid_after_utc.timestamp()
