"""Chooses the certificate authorities that outgoing connections trust. Members verify nodes in `authority.py`."""

import os
import ssl
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path

lazy import certifi

VERIFY_FLAGS = ssl.VERIFY_X509_TRUSTED_FIRST | ssl.VERIFY_X509_PARTIAL_CHAIN
"""The flags that curl uses: a trusted intermediate certificate is enough. VERIFY_X509_STRICT, a default since Python
3.13, is not used: it refuses private authorities that were created with `openssl req -x509`."""

SYSTEM_BUNDLES = ("/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/ca-bundle.pem")
"""Where Debian, Red Hat and SUSE keep their authorities. A Python from another source may read only its own list."""


def trusting_context(certificates: str | None = None, *, file: str | None = None) -> ssl.SSLContext:
    """A client's context that trusts only the given authorities, as PEM or in a file, or else those of this machine.

    Raises OSError if the given ones cannot be read.
    """
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.verify_flags = VERIFY_FLAGS
    context.minimum_version = ssl.TLSVersion.TLSv1_2  # Debian's Python sets no minimum
    if certificates:  # Python refuses non-ASCII characters, even in the comments between certificates
        context.load_verify_locations(cadata=certificates.encode("ascii", "replace").decode())
    elif file:
        context.load_verify_locations(file)
    else:
        _load_authorities_of_machine(context)
    return context


def _load_authorities_of_machine(context: ssl.SSLContext) -> None:
    """Loads the authorities that the environment names, or else those of Python and the system, or the public ones."""
    context.load_default_certs()
    paths = ssl.get_default_verify_paths()
    if _environment_names_authorities():
        return
    bundle = next((Path(name) for name in SYSTEM_BUNDLES if os.access(name, os.R_OK)), None)
    if bundle and not (paths.cafile and bundle.samefile(paths.cafile)):
        with suppress(ssl.SSLError):  # it is empty
            context.load_verify_locations(bundle)
    elif not (bundle or _has_authorities(paths)):
        context.load_verify_locations(certifi.where())


def _has_authorities(paths: ssl.DefaultVerifyPaths) -> bool:
    if paths.cafile:
        return True
    try:
        return bool(paths.capath) and any(Path(paths.capath).iterdir())
    except OSError:
        return False


def web_context() -> ssl.SSLContext:
    """A context that also trusts Mozilla's authorities, unless the environment names others. A system may lack the
    newest ones, and a check must not refuse a server that browsers accept."""
    context = trusting_context()
    if not _environment_names_authorities():
        context.load_verify_locations(certifi.where())
    return context


def _environment_names_authorities() -> bool:
    paths = ssl.get_default_verify_paths()
    return paths.openssl_cafile_env in os.environ or paths.openssl_capath_env in os.environ


class RootFiles:
    """Calls each of `forget` when the root certificates of this machine have changed."""

    def __init__(self, *forget: Callable[[], None]) -> None:
        self._forget = forget
        self._versions: list[tuple[int, ...]] = []
        self._due = 0.0

    def look(self, now: float) -> None:
        """Looks at the files at most once a second. `now` is a monotonic time."""
        if now < self._due:
            return
        self._due = now + 1
        paths = ssl.get_default_verify_paths()
        versions: list[tuple[int, ...]] = []
        for name in filter(None, (paths.cafile, paths.capath, *SYSTEM_BUNDLES)):
            with suppress(OSError):
                status = Path(name).stat()
                versions.append((status.st_ino, status.st_size, status.st_mtime_ns))
        if versions != self._versions:
            self._versions = versions
            for forget in self._forget:
                forget()
