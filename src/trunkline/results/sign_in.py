"""The steps of a sign-in, as the API returns them. Times are seconds since the epoch."""

from dataclasses import dataclass

from trunkline.documents.role import Role

RETURN_PATH = "/sign-in/return"
"""The page of the console to which the provider sends the browser back."""

TERMINAL_PATH = "/terminal"
"""The page of the console on which users confirm the code of `trunkline login`."""


@dataclass(frozen=True)
class SignInOffer:
    """The name of the identity provider; empty if users log in with tokens only."""

    provider: str


@dataclass(frozen=True)
class SignInStart:
    """The `url` at the provider that the browser opens.

    The browser returns with the same `state`, and with a code that is only valid together with the secret `verifier`.
    """

    url: str
    state: str
    verifier: str


@dataclass(frozen=True)
class SignedIn:
    """The token of a user who has signed in. `user` is the author that the history shows."""

    user: str
    role: Role
    teams: tuple[str, ...]
    expires: float
    secret: str


@dataclass(frozen=True)
class TerminalInvitation:
    """What `trunkline login` shows: the user opens `url` and types `code`. `ticket` identifies the request."""

    url: str
    code: str
    ticket: str


@dataclass(frozen=True)
class TerminalRequest:
    """A request of `trunkline login`. `client` is what the command says about itself; `address` is where the node saw
    the request come from."""

    client: str
    address: str
    created: float
    confirmed: bool
