"""The requests of a machine that joins. A secret is sent only to a node that the invitation's authority vouches for."""

import hashlib
import socket
import ssl
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from functools import partial
from urllib.parse import urlsplit

from trunkline.authority import HANDSHAKE_NAMES, key_hash, member_context, unverified_context
from trunkline.client import Client
from trunkline.client.tls import load_client_certificate
from trunkline.documents.values.invitation_text import InvitationText
from trunkline.errors import NotTrunkline, StoreUnreadable, TrunklineError, Unreachable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.joining import Welcome
from trunkline.runtime.proxies import DEFAULT_PORTS, proxy_for
from trunkline.serve.listening import bind_http

CONTACT_TIMEOUT = 10.0
"""Seconds that a node has for its first response."""

REQUEST_TIMEOUT = 60.0
"""Seconds for any later request. A node may wait for its store, or for a node that is to be replaced."""

HTTPS_PORT = 443
SOCKS_PORT = 1080


def port_of(url: str) -> int:
    """The port of a URL with TLS."""
    return urlsplit(url).port or HTTPS_PORT


def hash_of(secret: str) -> str:
    """The hash by which the nodes know a secret."""
    return hashlib.sha256(secret.encode()).hexdigest()


@dataclass(frozen=True)
class InvitingNode:
    """A node of the inviting installation. `authority` is the certificate that verifies it, and `token` is the secret
    that this machine wants to use."""

    url: str
    authority: str
    invitation: InvitationText
    token: str

    def check(self, own_urls: Sequence[str] = ()) -> Welcome:
        """Has the invitation checked, and lets the node try to reach this machine at `own_urls`."""
        with self.client() as client:
            return client.read(Welcome, "POST", "/join/check", json={**self._application(), "urls": [*own_urls]})

    def use_invitation(self) -> None:
        """Exchanges the invitation for the token."""
        with self.client() as client:
            client.request("POST", "/join", json=self._application())

    def client(self, token: str | None = None, *, direct: bool = False) -> Client:
        """A client that accepts only nodes of the authority. With `direct`, it uses no proxy."""
        return _client(self.url, partial(member_context, self.authority), REQUEST_TIMEOUT, token, direct=direct)

    def own_address(self) -> str:
        """The address of this machine from which it connects to the node, or to its proxy. Raises Unreachable."""
        proxy = proxy_for(self.url)
        address = urlsplit(self.url).hostname, port_of(self.url)
        if proxy:
            address = proxy.url.host, proxy.url.port or DEFAULT_PORTS.get(proxy.url.scheme, SOCKS_PORT)
        try:
            with socket.create_connection(address, CONTACT_TIMEOUT) as test:
                return str(test.getsockname()[0])
        except OSError as error:
            raise Unreachable(Reason("node_unreachable", url=self.url, error=str(error))) from None

    def _application(self) -> dict[str, str]:
        return {"secret": self.invitation.secret, "role": self.invitation.role, "token_hash": hash_of(self.token)}


def first_node(invitation: InvitationText, token: str, options_file: str | None) -> tuple[InvitingNode, Welcome]:
    """The first node of the invitation that accepts it. Raises Unauthorized if a node refuses the invitation, and
    Unreachable with the failure of each URL if none can be used. `options_file` is where a proxy would be set."""
    failures = []
    for url in invitation.urls:
        try:
            node = InvitingNode(url, _authority_at(url, invitation.key_hash), invitation, token)
            return node, node.check()
        except (Unreachable, NotTrunkline, StoreUnreadable) as error:
            failures.append(error)
    causes = tuple(map(reason_of, failures))
    if any("check_proxy" in cause.codes or cause.code == "proxy_unusable" for cause in causes):
        raise Unreachable(Reason("no_node_reached_by_proxy", causes=causes, file=options_file))
    if all(isinstance(error, Unreachable) for error in failures):
        port = str(port_of(invitation.urls[0]))
        raise Unreachable(Reason("no_node_reached", causes=causes, port=port, file=options_file))
    raise Unreachable(Reason("no_node_usable", causes=causes))


def _authority_at(url: str, expected_hash: str) -> str:
    """The certificate of the authority, from a server that is not verified yet. Raises NotTrunkline unless the hash of
    its key is the expected one."""
    with _client(url, unverified_context, CONTACT_TIMEOUT) as client:
        try:
            response = client.json("GET", "/v1/authority")
        except Unreachable, StoreUnreadable:
            raise
        except TrunklineError:  # another program
            response = None
    with suppress(LookupError, TypeError, AttributeError, ValueError):
        if key_hash(response["certificate"]) == expected_hash:
            return str(response["certificate"])
    raise NotTrunkline(Reason("other_authority", url=url))


def _client(
    url: str,
    context_for: Callable[[str | None], ssl.SSLContext],
    timeout: float,
    token: str | None = None,
    *,
    direct: bool = False,
) -> Client:
    """A client that connects as a member does. `context_for` makes the TLS settings for a name in the handshake."""
    contexts = [context_for(name) for name in HANDSHAKE_NAMES]
    for context in contexts:
        load_client_certificate(context)
    return Client(url, token, timeout=timeout, contexts=contexts, direct=direct, keeps_json=False)


@contextmanager
def greeting_at(address: tuple[str, int], greeting: str) -> Iterator[None]:
    """Listens in place of the future node, and sends the greeting on each connection. Raises AddressInUse."""
    with bind_http(address, "--https") as listener:
        thread = threading.Thread(target=_greet, args=(listener, greeting.encode()), daemon=True)
        thread.start()
        try:
            yield
        finally:
            listener.shutdown(socket.SHUT_RDWR)  # ends `accept`
            thread.join()


def _greet(listener: socket.socket, greeting: bytes) -> None:
    with suppress(OSError):
        while True:
            connection, _ = listener.accept()
            with connection, suppress(OSError):
                connection.sendall(greeting)
