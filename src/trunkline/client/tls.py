"""The TLS certificates for connections to nodes and to etcd: trusted authorities, and the client's certificate.

Health checks and alerts do not use these certificates.
"""

import os
import ssl
from functools import lru_cache

from trunkline.errors import Unreachable
from trunkline.reasons.reason import Reason
from trunkline.runtime.trust import trusting_context

AUTHORITIES = "TRUNKLINE_CA_CERT"
"""The environment variable that names a PEM file with the only certificate authorities to trust.

Without it, the authorities of this machine are trusted, or the ones in SSL_CERT_FILE.
"""

CLIENT_CERTIFICATE = "TRUNKLINE_CLIENT_CERT"
"""The environment variable that names a PEM file with a client certificate and its key."""


def tls_context() -> ssl.SSLContext:
    """The TLS settings from the environment; raises Unreachable if one of the files cannot be used."""
    if named_authorities() or os.environ.get(CLIENT_CERTIFICATE):
        return _new_context()  # these files may have been renewed
    return _shared_context(os.environ.get("SSL_CERT_FILE"), os.environ.get("SSL_CERT_DIR"))


@lru_cache(1)
def _shared_context(*_paths: str | None) -> ssl.SSLContext:
    """Loading a machine's authorities blocks the event loop, and a node has many connections to each other node."""
    return _new_context()


def _new_context() -> ssl.SSLContext:
    variable = AUTHORITIES if named_authorities() else "SSL_CERT_FILE"
    try:
        context = trusting_context(file=os.environ.get(variable))
    except OSError as error:
        raise Unreachable(Reason("authorities_unreadable", error=str(error), variable=variable)) from None
    load_client_certificate(context)
    return context


def named_authorities() -> str | None:
    """The path of the file with the authorities to trust, if the environment names one."""
    return os.environ.get(AUTHORITIES)


def load_client_certificate(context: ssl.SSLContext) -> None:
    """Adds the client certificate that the environment names, if any; raises Unreachable if it cannot be used."""
    if certificate := os.environ.get(CLIENT_CERTIFICATE):
        try:
            context.load_cert_chain(certificate)
        except OSError as error:
            reason = Reason(
                "client_certificate_unusable", path=certificate, error=str(error), variable=CLIENT_CERTIFICATE
            )
            raise Unreachable(reason) from None
