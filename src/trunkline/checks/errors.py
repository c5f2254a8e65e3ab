"""Converts exceptions of checks to reasons, and determines whether the server or this machine is the cause."""

import errno
import os
import re
import socket
import ssl
from collections.abc import Iterator, Mapping

import h11

from trunkline.checks.local_cause import LocalCause
from trunkline.errors import CannotProbe
from trunkline.reasons.reason import Reason, reason_of, text


class BadReply(Exception):
    """The response is invalid, or a redirect cannot be followed. The argument is the Reason."""


class Unprocessed(BadReply):
    """The server did not process the request, so it can be repeated over a new connection."""


class HungUp(BadReply):
    """The server closed the connection before the end of its response."""


class Unfinished(Exception):
    """The time limit expired during a response. The argument is the part that has arrived, an HttpReply."""


class BrokenBody(Exception):
    """A response has failed after its status and headers. The cause of this exception says how."""


class Late(Exception):
    """The time limit expired between the TLS handshake and the response of a web server."""


class NoAnswer(Exception):
    """There was no response in time. The argument is the Reason."""


_ERRORS = {
    errno.ECONNREFUSED: "refused",
    errno.ECONNRESET: "connection_reset",
    errno.EPIPE: "connection_closed",
    errno.ENETUNREACH: "network_unreachable",
    errno.EHOSTUNREACH: "host_unreachable",
    errno.EACCES: "router_forbids",  # reported by ICMPv6; a refusal by this machine is detected by require_route
}

_LOCAL_ERRORS = {
    errno.EMFILE: ("no_descriptors", LocalCause.DESCRIPTORS),
    errno.ENFILE: ("no_descriptors_here", LocalCause.DESCRIPTORS),
    errno.ENOBUFS: ("no_buffers", LocalCause.MEMORY),
    errno.ENOMEM: ("no_memory", LocalCause.MEMORY),
    errno.EADDRNOTAVAIL: ("no_free_port", LocalCause.PORTS),
    errno.EAGAIN: ("no_free_udp_port", LocalCause.PORTS),
    errno.EAFNOSUPPORT: ("no_address_family", LocalCause.NO_ROUTE),
    errno.EPERM: ("not_permitted", LocalCause.NO_ROUTE),
}
"""For each error that this machine causes itself: the reason code and the LocalCause.

NO_ROUTE affects only some addresses. The other causes affect every check.
"""

NAME_UNKNOWN = frozenset(
    getattr(socket, name) for name in ("EAI_NONAME", "EAI_NODATA", "EAI_ADDRFAMILY") if hasattr(socket, name)
)
"""The errors of getaddrinfo() that mean that the name does not exist or has no address. All other errors mean that the
lookup failed; they do not show whether the resolver or the DNS servers of the name are the cause."""

_UNREACHABLE = (errno.ENETUNREACH, errno.EHOSTUNREACH, errno.ENETDOWN, errno.EHOSTDOWN, errno.EACCES, errno.EINVAL)
"""The system's errors if this machine has no route, or if a router reports that the host is unreachable."""

CONNECTION_LOST_ERRORS = (ConnectionResetError, ConnectionAbortedError, BrokenPipeError, ssl.SSLEOFError, HungUp)
"""The exceptions that mean that an established connection was lost."""

_HANDSHAKE_ERRORS = {
    "WRONG_VERSION_NUMBER": "port_without_tls",
    "RECORD_LAYER_FAILURE": "port_without_tls",
    "PACKET_LENGTH_TOO_LONG": "port_without_tls",
    "HTTP_REQUEST": "port_without_tls",
    "TLSV1_UNRECOGNIZED_NAME": "tls_name_refused",
    "TLSV1_ALERT_INTERNAL_ERROR": "tls_internal_error",
    "TLSV1_ALERT_PROTOCOL_VERSION": "tls_version_refused",
    "UNSUPPORTED_PROTOCOL": "tls_version_refused",
    "SSLV3_ALERT_HANDSHAKE_FAILURE": "tls_handshake_refused",
    "TLSV13_ALERT_CERTIFICATE_REQUIRED": "tls_client_certificate",
    "TLSV1_ALERT_UNKNOWN_CA": "tls_client_certificate_refused",
    "SSLV3_ALERT_BAD_CERTIFICATE": "tls_client_certificate_refused",
    "SSLV3_ALERT_CERTIFICATE_UNKNOWN": "tls_client_certificate_refused",
    "SSLV3_ALERT_CERTIFICATE_EXPIRED": "tls_client_certificate_refused",
    "SSLV3_ALERT_CERTIFICATE_REVOKED": "tls_client_certificate_refused",
    "SSLV3_ALERT_UNSUPPORTED_CERTIFICATE": "tls_client_certificate_refused",
}
"""The reason code for each of OpenSSL's error names. The first four errors mean that the response is not TLS."""

_UNKNOWN_AUTHORITY = (19, 20, 21)

_CERTIFICATE_ERRORS: Mapping[int, str] = {
    9: "certificate_not_yet_valid",
    10: "certificate_expired",
    18: "certificate_self_signed",
    **dict.fromkeys(_UNKNOWN_AUTHORITY, "certificate_of_unknown_authority"),
    62: "certificate_of_other_name",
    64: "certificate_of_other_name",
}
"""The reason code for each of OpenSSL's verification results (the constants X509_V_ERR_…)."""


def describe_error(error: Exception) -> Reason:
    """Why the check failed; raises CannotProbe if this machine is the cause, not the server."""
    for cause in _causes(error):
        if reason := _reason(cause):
            return reason
    return text(f"{type(error).__name__}: {error}")


def find_cause(error: BaseException, *kinds: type[Exception]) -> Exception | None:
    """The first exception of these types in the chain of causes. The causes of a timeout say what it interrupted."""
    return next((cause for cause in _causes(error) if isinstance(cause, kinds)), None)


def _reason(cause: BaseException) -> Reason | None:
    match cause:
        case CannotProbe():
            raise cause
        case ssl.SSLError():  # a subclass of OSError with errno values of its own, as is socket.gaierror
            return reason_of_tls_error(cause)
        case socket.gaierror() if cause.errno in NAME_UNKNOWN:
            return Reason("name_unknown", error=cause.strerror)
        case socket.gaierror():
            raise CannotProbe(Reason("resolver_failed", error=cause.strerror)) from cause
        case OSError() if cause.errno in _LOCAL_ERRORS:
            code, local_cause = _LOCAL_ERRORS[cause.errno]
            raise CannotProbe(Reason(code), local_cause) from cause
        case OSError() if cause.errno in _ERRORS:
            return Reason(_ERRORS[cause.errno])
        case OSError() if cause.errno is not None:
            return text(os.strerror(cause.errno).lower())
        case ConnectionError():  # raised by asyncio, without errno
            return Reason("connection_lost")
        case BadReply() | NoAnswer():
            return reason_of(cause)
        case h11.LocalProtocolError():
            return Reason("http_impossible", error=str(cause))
        case _:
            return None


def is_unreachable(error: BaseException) -> bool:
    """Whether the server could not be reached at all. If it refused the connection, it was reached."""
    for cause in _causes(error):
        if isinstance(cause, NoAnswer | TimeoutError) or _system_errno(cause) in _UNREACHABLE:
            return True
    return False


def has_unknown_authority(error: BaseException) -> bool:
    """Whether a certificate was refused because its chain leads to no trusted CA."""
    refusals = (cause for cause in _causes(error) if isinstance(cause, ssl.SSLCertVerificationError))
    return any(refusal.verify_code in _UNKNOWN_AUTHORITY for refusal in refusals)


def has_no_source(error: BaseException) -> bool:
    """Whether this machine had no free port or no source address. The system reports both as EADDRNOTAVAIL."""
    return any(_system_errno(cause) == errno.EADDRNOTAVAIL for cause in _causes(error))


def _system_errno(error: BaseException) -> int | None:
    if isinstance(error, socket.gaierror | ssl.SSLError):  # these have error numbers of their own
        return None
    return error.errno if isinstance(error, OSError) else None


def _causes(error: BaseException) -> Iterator[BaseException]:
    """The error and its chain of causes. For an exception group, the chain continues with its first exception."""
    yield error
    cause = error.__cause__ or error.__context__
    if isinstance(error, BaseExceptionGroup):
        cause = error.exceptions[0]
    if cause is not None:
        yield from _causes(cause)


def reason_of_tls_error(error: ssl.SSLError) -> Reason:
    """Why the handshake failed. For errors that have no reason code of their own, OpenSSL's message is quoted."""
    if isinstance(error, ssl.SSLCertVerificationError):
        return Reason("certificate_untrusted", error=_certificate_problem(error))
    error_name = getattr(error, "reason", None) or error.strerror or str(error)
    if code := _HANDSHAKE_ERRORS.get(error_name):
        return Reason(code)
    return Reason("tls_failed", error=error_name.replace("_", " ").lower())


def _certificate_problem(error: ssl.SSLCertVerificationError) -> Reason | str:
    code = _CERTIFICATE_ERRORS.get(error.verify_code)
    if not code:
        return error.verify_message
    quoted_name = re.search("'(.+)'", error.verify_message)
    return Reason(code, name=quoted_name[1] if quoted_name else None)
