"""How a client verifies a node. There are two ways, and a node is accepted if one of them succeeds:

by the installation's authority   without a name in the handshake, or with the fixed name of all nodes
by the host in the URL            under the authorities of this machine, or those of TRUNKLINE_CA_CERT

The second way reaches proxies, and nodes without that authority. Nothing is sent before a handshake has succeeded.
"""

import ssl
import threading
from collections.abc import Callable, Iterator, Sequence
from typing import Any

import httpx

from trunkline.authority import AUTHORITY_NAME, HANDSHAKE_NAMES, member_context
from trunkline.client.tls import AUTHORITIES, load_client_certificate, named_authorities, tls_context
from trunkline.errors import Unreachable
from trunkline.reasons.reason import Reason
from trunkline.runtime.trusted_authority import TrustedAuthority

UNKNOWN_AUTHORITY = frozenset({2, 7, 18, 19, 20, 21})
"""OpenSSL's results of a verification that found no way to a trusted authority."""


class _ChosenContext(ssl.SSLContext):
    """The context that httpx keeps. It hands each new connection to the context that the calling thread has chosen."""

    choice: threading.local

    def wrap_socket(self, *args: Any, **options: Any) -> ssl.SSLSocket:
        context: ssl.SSLContext = self.choice.context
        return context.wrap_socket(*args, **options)

    def wrap_bio(self, *args: Any, **options: Any) -> ssl.SSLObject:
        context: ssl.SSLContext = self.choice.context
        return context.wrap_bio(*args, **options)


class NodeTrust:
    """Verifies the node at one URL. Give `context` to httpx, and make each request with `send`."""

    def __init__(self, url: str, authority: TrustedAuthority | None, contexts: Sequence[ssl.SSLContext] = ()) -> None:
        """`contexts` replace both ways. Raises Unreachable if a file that the environment names cannot be used."""
        self.context = _ChosenContext(ssl.PROTOCOL_TLS_CLIENT)
        self.context.choice = threading.local()
        self._url = url
        self._authority = authority
        self._usual_contexts = contexts or [tls_context()]
        has_named_authorities = named_authorities() and not contexts
        self._named_certificates = "".join(_own_authorities(self._usual_contexts[0])) if has_named_authorities else ""
        self._by_authority: tuple[str, Sequence[ssl.SSLContext]] = "", ()
        self._last_working: ssl.SSLContext | None = None

    def send(self, request: Callable[[], httpx.Response]) -> httpx.Response:
        """Makes the request. If its handshake fails, makes it again the next way, and remembers the way that works.

        Raises Unreachable if the certificate is refused, or else the error of httpx.
        """
        failures = []
        for context in self._contexts():
            self.context.choice.context = context
            try:
                response = request()
            except httpx.ConnectError as error:
                if not isinstance(_cause_of(error), ssl.SSLError | ConnectionResetError):
                    raise
                failures.append(error)
            else:
                self._last_working = context
                return response
        raise self._refusal(failures) or failures[0]

    def _contexts(self) -> list[ssl.SSLContext]:
        """The likeliest comes first, and again after the others. A node that restarts breaks off the first handshakes,
        and the remaining ways alone would blame its certificate."""
        contexts = (*self._authority_contexts(), *self._usual_contexts)
        likeliest, *others = sorted(contexts, key=lambda context: context is not self._last_working)
        return [likeliest, *others, likeliest] if others else [likeliest]

    def _authority_contexts(self) -> Sequence[ssl.SSLContext]:
        """The contexts for the authority that is known now, if there is one."""
        certificates = self._member_certificate() or self._named_certificates
        if not certificates:
            return ()
        known_certificates, contexts = self._by_authority
        if known_certificates == certificates:
            return contexts
        try:
            contexts = [member_context(certificates, name) for name in HANDSHAKE_NAMES]
        except ssl.SSLError:
            assert self._authority, "OpenSSL has read the named certificates already"
            raise Unreachable(Reason("authority_damaged", path=str(self._authority.path))) from None
        for context in contexts:
            load_client_certificate(context)
        self._by_authority = certificates, contexts
        return contexts

    def _member_certificate(self) -> str:
        return self._authority.certificate if self._authority else ""

    def _refusal(self, failures: list[httpx.ConnectError]) -> Unreachable | None:
        """The error that explains these failed handshakes best; None if no certificate is to blame."""
        causes = [cause for cause in map(_cause_of, failures) if isinstance(cause, ssl.SSLError)]
        if any("CERTIFICATE_UNOBTAINABLE" in str(cause) for cause in causes):  # see NO_CERTIFICATE_YET
            return Unreachable(Reason("node_without_authority", url=self._url))
        refusals = [cause for cause in causes if isinstance(cause, ssl.SSLCertVerificationError)]
        if not refusals:
            return None
        for refusal in refusals:
            if refusal.verify_code not in UNKNOWN_AUTHORITY:
                error = refusal.verify_message.rstrip(".")
                return Unreachable(Reason("certificate_refused", url=self._url, error=error))
        code = "authority_of_others" if self._member_certificate() else "authority_unknown"
        return Unreachable(Reason(code, url=self._url, variable=AUTHORITIES))


def _own_authorities(context: ssl.SSLContext) -> Iterator[str]:
    """The certificates of trunkline's authorities among those that a context trusts, as PEM."""
    for certificate in context.get_ca_certs(binary_form=True):
        if AUTHORITY_NAME.encode() in certificate:
            yield ssl.DER_cert_to_PEM_cert(certificate)


def _cause_of(error: BaseException) -> BaseException:
    """The error of the socket or of OpenSSL behind an error of httpx."""
    while not isinstance(error, OSError) and (cause := error.__cause__ or error.__context__):
        error = cause
    return error
