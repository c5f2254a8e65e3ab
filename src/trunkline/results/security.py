"""Tokens, the certificate authority, DNS cookies and DNSSEC keys, as the API returns them."""

from dataclasses import dataclass

from trunkline.documents.role import Role
from trunkline.reasons.reason import Reason


@dataclass(frozen=True)
class CookieStatus:
    """Whether clients get cookies, and since when the current secret is used, in seconds since the epoch."""

    on: bool
    since: float | None


@dataclass(frozen=True)
class AuthorityStatus:
    """The installation's authority: its certificate as PEM, the SHA-256 hash of its public key in hexadecimal, and when
    it was created, in seconds since the epoch."""

    certificate: str
    key_hash: str
    created: float


@dataclass(frozen=True)
class TokenInfo:
    """A token without its secret. Times are seconds since the epoch; `expires` is None if it never expires.

    `place` limits the token to reports for that location. `last_used` is the time of the last request to this node with
    the token, and `last_address` is the IP address that the request came from.

    A token from a sign-in has a `user`, who is identified by `issuer` and `subject`.
    """

    name: str
    created: float
    expires: float | None
    expired: bool
    role: Role
    place: str | None = None
    last_used: float | None = None
    last_address: str = ""
    teams: tuple[str, ...] = ()
    user: str = ""
    issuer: str = ""
    subject: str = ""


@dataclass(frozen=True)
class KeyStatus:
    """A key of a signed zone: its tag, when it was created, and the data of its DS and DNSKEY records.

    `ends` is when a retired key is deleted, in seconds since the epoch.
    """

    tag: int
    made: float
    ds: str
    dnskey: str
    ends: float | None


@dataclass(frozen=True)
class OtherKey:
    """A key of another provider: its tag, and the data of its DNSKEY record."""

    tag: int
    dnskey: str


@dataclass(frozen=True)
class MoveStatus:
    """The move of a signed zone: `in` from another provider, or `out` to it.

    `keys` are the other provider's keys, which are published beside the zone's own keys. `since` is when the move
    began, in seconds since the epoch.
    """

    direction: str
    nameservers: tuple[str, ...]
    keys: tuple[OtherKey, ...]
    since: float | None


@dataclass(frozen=True)
class ZoneSigningStatus:
    """Whether a zone is signed, since when, its keys from the oldest to the newest, and the next step.

    `ds_from` is the earliest time at which the parent zone may publish the DS record of the newest key. Times are in
    seconds since the epoch.
    """

    zone: str
    signed: bool
    since: float | None
    ds_from: float | None
    keys: tuple[KeyStatus, ...]
    because: str
    reason: Reason
    move: MoveStatus | None = None


@dataclass(frozen=True)
class Retired:
    """The result of retiring a DNSSEC key: the revision, and when the key is deleted (seconds since the epoch)."""

    revision: int
    ends: float


@dataclass(frozen=True)
class KeyAdded:
    """The revision in which a new DNSSEC key was added. The zone is signed with the new key too."""

    revision: int


@dataclass(frozen=True)
class MadeToken:
    """A new token. The secret cannot be read again, so it is None in the response to a repeated request."""

    name: str
    expires: float | None
    secret: str | None
    role: Role
    place: str | None = None
    teams: tuple[str, ...] = ()


@dataclass(frozen=True)
class Permissions:
    """What a token may do.

    `writable_kinds` are the kinds of objects that it may write. `routes` are the routes under /v1 that it may use, each
    as method and path, such as "DELETE /tokens/{name}".

    A token with teams may write only the objects of these teams. `names` are the DNS names that the teams own, and
    `variables` are the environment variables that the teams may use.
    """

    writable_kinds: tuple[str, ...] = ()
    routes: tuple[str, ...] = ()
    names: tuple[str, ...] = ()
    variables: tuple[str, ...] = ()


@dataclass(frozen=True)
class Holder:
    """The token that a request was made with: its name, its role, and when it expires.

    `expires` is in seconds since the epoch, or None if the token never expires.

    `place` limits the token to reports for that location. `teams` limits the token to the objects of these teams.
    `permissions` says what the token may do.

    After a sign-in, `name` is the user, `token_name` is the token, and `issuer` is the identity provider.
    """

    name: str
    role: Role
    expires: float | None = None
    place: str | None = None
    permissions: Permissions | None = None
    teams: tuple[str, ...] = ()
    token_name: str = ""
    issuer: str = ""
