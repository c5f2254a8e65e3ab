"""Invitations, and what a machine learns when it joins."""

from collections.abc import Mapping
from dataclasses import dataclass

from trunkline.documents.role import MemberRole


@dataclass(frozen=True)
class MadeInvitation:
    """A new invitation. It contains a secret, which is only in this response.

    `invitation`  the word that `trunkline join` takes
    `command`     the command to paste on the other machine
    `expires`     in seconds since the epoch
    `urls`        where the other machine will look for the nodes
    `new_location`  whether the agent's location does not exist yet
    `similar_name`  for a new name: an existing location or node that may have been meant
    """

    name: str
    role: MemberRole
    invitation: str
    command: str
    expires: float
    urls: tuple[str, ...]
    lines: tuple[str, ...] = ()
    new_location: bool = False
    similar_name: str = ""


@dataclass(frozen=True)
class Welcome:
    """A node's response to a machine with a valid invitation.

    `name`      the name of the invited member
    `node`      the name of the responding node
    `others`    the URLs of the other nodes, by name
    `primary`   the URL of the primary; empty if the responding node makes writes itself
    `dns_port`  the port at which the responding node answers queries; 53 for the default port of the container image
    `address`   the IP address from which the request came
    `reached`   the first of the request's `urls` at which the responding node has reached the machine; empty if none
    `other_carrier`  the carrier of `address`, if the lines of the member's location name only other carriers
    """

    name: str
    node: str
    others: Mapping[str, str]
    primary: str
    dns_port: int
    address: str
    reached: str = ""
    other_carrier: str = ""


@dataclass(frozen=True)
class OpenInvitation:
    """An invitation that `by` has made, and that can be used until it `expires`."""

    name: str
    role: MemberRole
    expires: float
    by: str
