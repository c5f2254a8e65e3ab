"""The certificate that a node signs for itself with the installation's authority."""

import ssl
import time
from collections.abc import Callable, Sequence
from typing import Any

from trunkline.authority import CLOCK_SKEW, NO_CERTIFICATE_YET, NODE_LIFETIME, KeyPair, sign_node
from trunkline.documents.node_documents import Authority
from trunkline.runtime.memory_file import in_memory

RENEWAL_AGE = NODE_LIFETIME - CLOCK_SKEW
"""Seconds after which a certificate is replaced."""


class SignedCertificate:
    """Signs a certificate when a connection needs one. No timer is involved, so neither a jump of the clock nor a
    suspended machine can leave the node with a certificate that has ended. Its key never reaches the disk.

    `authority` returns the stored authority, if there is one. `hosts` are the names and addresses of this node.
    """

    def __init__(
        self,
        authority: Callable[[], Authority | None],
        hosts: Sequence[str] = (),
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._authority = authority
        self._hosts = hosts
        self._clock = clock
        self._context: ssl.SSLContext | None = None
        self._signed_at = 0.0
        self._made_from: tuple[Authority, bytes] | None = None

    def current(self, client_authorities: bytes = b"") -> ssl.SSLContext | None:
        """The context for a new connection; None while there is no authority. With `client_authorities` (PEM), clients
        need a certificate of one of them."""
        authority = self._authority()
        if authority is None:
            return None
        now = self._clock()
        is_fresh = 0 <= now - self._signed_at < RENEWAL_AGE
        if not is_fresh or self._made_from != (authority, client_authorities):
            self._context = self._sign(authority, client_authorities, now)
            self._signed_at = now
            self._made_from = authority, client_authorities
        return self._context

    def listening_context(self) -> ssl.SSLContext:
        """The context for a server that has no other certificate. Handshakes fail while there is no authority."""
        context = _ListeningContext(ssl.PROTOCOL_TLS_SERVER)
        context.certificate = self
        context.sni_callback = lambda *_: NO_CERTIFICATE_YET
        return context

    def _sign(self, authority: Authority, client_authorities: bytes, now: float) -> ssl.SSLContext:
        node = sign_node(KeyPair(authority.certificate, authority.secret), now, self._hosts)
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.set_alpn_protocols(["http/1.1"])
        with in_memory("\n".join([node.key, node.certificate, *authority.endorsements]).encode()) as path:
            context.load_cert_chain(path)
        if client_authorities:
            with in_memory(client_authorities) as path:
                context.load_verify_locations(path)
            context.verify_mode = ssl.CERT_REQUIRED
        return context


class _ListeningContext(ssl.SSLContext):
    certificate: SignedCertificate

    def wrap_bio(self, *args: Any, **options: Any) -> ssl.SSLObject:
        """asyncio and uvloop make this call for each connection."""
        if context := self.certificate.current():
            return context.wrap_bio(*args, **options)
        return super().wrap_bio(*args, **options)
