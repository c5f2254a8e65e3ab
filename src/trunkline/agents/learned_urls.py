"""Which of the URLs that a node names an agent may send its token to."""

from dataclasses import dataclass
from enum import IntEnum
from ipaddress import ip_address
from urllib.parse import urlsplit

from trunkline.runtime.destinations import DEFAULT, UNIX, Destinations, is_local


class Exposure(IntEnum):
    """Where others might read a token that is sent to a URL. With TLS or a Unix socket, they cannot."""

    NONE = 0
    THIS_MACHINE = 1
    PRIVATE_NETWORK = 2
    ANY_NETWORK = 3


@dataclass(frozen=True, slots=True)
class UrlRules:
    """`is_token_local` says that the token is from a node's state folder, and so must stay on this machine.

    `warns_of_plain_http` says that the agent has a token, and was started without --insecure.
    """

    destinations: Destinations = DEFAULT
    is_token_local: bool = False
    warns_of_plain_http: bool = False

    def objection(self, url: str, named_by: str) -> str:
        """Why a URL that the node at `named_by` has named is not used; empty if it may be used.

        No connection is less protected than the one to that node, and so none less than those that the agent was given.
        """
        if not url.lower().startswith(("http://", "https://", UNIX)):
            return "it is not the URL of a node"
        if is_local(url) and not is_local(named_by):
            return "it works only on that node's machine; start the node with --advertise"
        if self.is_token_local and not is_local(url):
            return "the token of the state folder stays on this machine; start the agent with --token-file"
        if _exposure(url) > _exposure(named_by):
            return "the token would be sent without encryption; start that node with --https, and --advertise that URL"
        return "its address is a denied destination" if self._is_denied(url) else ""

    def _is_denied(self, url: str) -> bool:
        try:
            return self.destinations.network_that_denies(urlsplit(url).hostname or "") is not None
        except ValueError:  # a host name
            return False


def _exposure(url: str) -> Exposure:
    if not url.lower().startswith("http://"):
        return Exposure.NONE
    if is_local(url):
        return Exposure.THIS_MACHINE
    try:
        address = ip_address(urlsplit(url).hostname or "")
    except ValueError:  # a host name, which may lead anywhere
        return Exposure.ANY_NETWORK
    ipv4_address = getattr(address, "ipv4_mapped", None)
    return Exposure.ANY_NETWORK if (ipv4_address or address).is_global else Exposure.PRIVATE_NETWORK
