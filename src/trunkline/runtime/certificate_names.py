"""The names in a certificate, and whether a renewed certificate may replace one with other names."""

from collections.abc import Iterable, Sequence
from pathlib import Path

lazy from cryptography import x509
lazy from cryptography.x509 import Certificate


def names_in(path: Path) -> tuple[str, ...] | None:
    """The host names and IP addresses of the first certificate in a file; None if they cannot be read."""
    try:
        return names_of(x509.load_pem_x509_certificate(path.read_bytes()))
    except OSError, ValueError, x509.InvalidVersion:
        return None


def names_of(certificate: Certificate) -> tuple[str, ...] | None:
    """The host names and IP addresses of a certificate; None if they cannot be read."""
    try:
        names = certificate.extensions.get_extension_for_class(x509.SubjectAlternativeName).value
    except x509.ExtensionNotFound:
        return ()
    except ValueError, x509.DuplicateExtension, x509.UnsupportedGeneralNameType:
        return None
    hosts = [*names.get_values_for_type(x509.DNSName), *names.get_values_for_type(x509.IPAddress)]
    return tuple(str(host).lower() for host in hosts)


def missing_names(former: Sequence[str] | None, renewed: Sequence[str] | None, host: str) -> tuple[str, ...]:
    """The names that clients use and that the renewed certificate lacks.

    That is `host`, if the former certificate was valid for it. Otherwise it is unknown which names clients use, so
    they count as missing only if all are gone.
    """
    if former is None or renewed is None:
        return ()
    if host and _covers(former, host):
        return uncovered([host], renewed)
    is_related = any(_covers(renewed, name) for name in former) or any(_covers(former, name) for name in renewed)
    return () if is_related else tuple(former)


def uncovered(hosts: Iterable[str] | None, names: Sequence[str] | None) -> tuple[str, ...]:
    """The hosts for which a certificate with these names is not valid; empty if either is unknown."""
    if hosts is None or names is None:
        return ()
    return tuple(host for host in hosts if not _covers(names, host))


def _covers(names: Sequence[str], host: str) -> bool:
    _, _, parent = host.partition(".")
    return host in names or f"*.{parent}" in names
