"""What a browser would say about the certificate of a connection that was made without verifying it."""

import ssl
import time
import warnings
from contextlib import suppress
from datetime import UTC, datetime
from functools import cache, lru_cache
from ipaddress import ip_address
from typing import NamedTuple

lazy import certifi
lazy from cryptography import x509
lazy from cryptography.exceptions import InvalidSignature, UnsupportedAlgorithm

from trunkline.documents.monitors.requests import SeenCertificate
from trunkline.reasons.durations import DAY
from trunkline.reasons.reason import Reason
from trunkline.runtime.certificate_names import names_of, uncovered
from trunkline.runtime.trust import trusting_context, web_context

MAX_CACHED = 4096

MAX_INTERMEDIATES = 10


class _Examined(NamedTuple):
    """`lifetime` is in seconds. `refusal` says why browsers refuse the certificate, apart from its expiry."""

    expires: datetime
    lifetime: float
    refusal: Reason | None
    chain_size: int = 0
    """The bytes of all certificates that the server has sent."""


def server_certificate(tls: ssl.SSLObject | None, name: str, own_roots: str | None = None) -> SeenCertificate | None:
    """The certificate of a connection; None if it cannot be read. It is judged only if `name` is a host name.

    `own_roots` has the certificates of further trusted CAs, in PEM.
    """
    chain = tls.get_unverified_chain() if tls else None
    if not chain:
        return None
    now = time.time()
    examined = _examine(tuple(chain), name, own_roots, int(now // DAY))
    if examined is None:
        return None
    expires, lifetime, refusal, chain_size = examined
    at = expires.timestamp()
    return SeenCertificate(at - now, lifetime, expires.date().isoformat(), refusal, chain_size, at, hash(tuple(chain)))


@lru_cache(MAX_CACHED)
def _examine(chain: tuple[bytes, ...], name: str, own_roots: str | None, day: int) -> _Examined | None:
    """Each `day` has its own result, because an intermediate certificate may expire."""
    leaf = _read(chain[0])
    if leaf is None:
        return None
    expires = leaf.not_valid_after_utc
    intermediates = list(filter(None, map(_read, chain[1:])))
    refusal = _refusal(leaf, intermediates, name.lower().rstrip("."), own_roots) if _is_host_name(name) else None
    chain_size = sum(map(len, chain))
    return _Examined(expires, (expires - leaf.not_valid_before_utc).total_seconds(), refusal, chain_size)


def _refusal(
    leaf: x509.Certificate, intermediates: list[x509.Certificate], name: str, own_roots: str | None
) -> Reason | None:
    if uncovered([name], names_of(leaf)):
        return Reason("certificate_of_other_name", name=name)
    own_authorities = x509.load_pem_x509_certificates(own_roots.encode()) if own_roots else []
    if _leads_to_authority(leaf, intermediates, [*own_authorities, *_authorities()]):
        return None
    return Reason("certificate_self_signed" if _has_issued(leaf, leaf) else "certificate_of_unknown_authority")


def _leads_to_authority(
    leaf: x509.Certificate, intermediates: list[x509.Certificate], authorities: list[x509.Certificate]
) -> bool:
    """Follows only signatures and expiries, because the result is a warning and protects nothing. The verifier of
    cryptography also refuses extensions that browsers accept."""
    now = datetime.now(UTC)
    unused = [member for member in intermediates[:MAX_INTERMEDIATES] if member.not_valid_after_utc > now]
    reached = [leaf]
    while reached:
        certificate = reached.pop()
        if any(certificate == authority or _has_issued(authority, certificate) for authority in authorities):
            return True
        issuers = [member for member in unused if _has_issued(member, certificate)]
        unused = [member for member in unused if member not in issuers]
        reached += issuers
    return False


def _has_issued(issuer: x509.Certificate, certificate: x509.Certificate) -> bool:
    try:
        certificate.verify_directly_issued_by(issuer)
    except ValueError, TypeError, InvalidSignature, UnsupportedAlgorithm:
        return False
    return True


@cache
def _authorities() -> list[x509.Certificate]:
    """The authorities that checks trust, or the public ones if there is only a folder, which OpenSSL does not list."""
    listed: list[bytes] = []
    with suppress(OSError):  # an unreadable SSL_CERT_FILE must not fail a check that does not verify
        listed = web_context().get_ca_certs(binary_form=True)
    listed = listed or trusting_context(file=certifi.where()).get_ca_certs(binary_form=True)
    return list(filter(None, map(_read, listed)))


CACHES_OF_ROOTS = _authorities, _examine


def _read(certificate: bytes) -> x509.Certificate | None:
    """None if cryptography refuses it: that library is stricter than OpenSSL, and warns of some old authorities."""
    with warnings.catch_warnings(action="ignore"), suppress(ValueError, x509.InvalidVersion):
        return x509.load_der_x509_certificate(certificate)
    return None


def _is_host_name(name: str) -> bool:
    with suppress(ValueError):
        ip_address(name)
        return False
    return bool(name)
