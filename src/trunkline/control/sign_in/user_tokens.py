"""The tokens of users who have signed in: ordinary tokens with a user and an expiry."""

import time

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.roles import Principal
from trunkline.control.writes.submit import submit
from trunkline.documents.config import Config
from trunkline.documents.role import Role
from trunkline.documents.sign_in import SIGN_IN_AUTHOR, Rights
from trunkline.documents.token import Token, User
from trunkline.errors import Conflict, NotReady, Unauthorized
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason

WRITER = Principal(SIGN_IN_AUTHOR, Role.ADMIN)

MAX_TOKENS_PER_USER = 20
"""At this limit, a new sign-in deletes the user's oldest token, so that no user can fill the store."""

MAX_UNWRITTEN_PER_USER = 100
"""At this number of a user's sign-ins and sign-outs that wait for the store, a further sign-in is refused."""


async def issue_token(
    node: Node, user: User, rights: Rights, secret_hash: str, expires: float, confirmed_with: Token | None = None
) -> Token:
    """Stores a token for the user. While the store fails, the token is valid at once and is stored later.

    For a sign-in at a terminal, `confirmed_with` is the token with which the user has confirmed it in the console. The
    terminal gets the rights of that token.

    Raises Conflict if a token already has that secret, Unauthorized if `confirmed_with` has been revoked, and any error
    of `submit`.
    """
    unwritten_users = [change.token.user for change in node.storage.documents.unwritten.shared if change.token]
    if sum(other.identity == user.identity for other in unwritten_users if other) >= MAX_UNWRITTEN_PER_USER:
        raise NotReady(Reason("sign_ins_unwritten", user=user.name))
    token = Token(
        name=user.token_name(secret_hash),
        hash=secret_hash,
        created=time.time(),
        expires=expires,
        role=rights.role,
        teams=rights.teams,
        user=user,
    )

    def derive(present: Config) -> Draft:
        if token.name in present.tokens or has_token(present, secret_hash):
            raise Conflict(Reason("terminal_confirmed"))
        if confirmed_with and confirmed_with.name not in present.tokens:
            raise Unauthorized(Reason("sign_in_ended"))
        earlier = [other for other in present.tokens.values() if other.user and other.user.identity == user.identity]
        earlier.sort(key=lambda other: other.created, reverse=True)
        remaining = earlier[: MAX_TOKENS_PER_USER - 1]
        surplus = earlier[MAX_TOKENS_PER_USER - 1 :]
        # The remaining tokens are written unchanged, so that the write conflicts with a revocation at another node.
        return Draft(put=[token], carried_over=remaining, deleted=[(Token.kind, other.name) for other in surplus])

    await submit(
        node, ConfigChange(derive, reason=str(Reason("change_signed_in")), is_urgent=True, revision_only=True), WRITER
    )
    return token


async def remove_token(node: Node, name: str) -> None:
    """Deletes the token of a user who signs out."""

    def derive(present: Config) -> Draft:
        return Draft(deleted=[(Token.kind, name)] if name in present.tokens else [])

    await submit(
        node, ConfigChange(derive, reason=str(Reason("change_signed_out")), is_urgent=True, revision_only=True), WRITER
    )


def has_token(config: Config, secret_hash: str) -> bool:
    """Whether a token has the secret with this hash."""
    return any(token.hash == secret_hash for token in config.tokens.values())
