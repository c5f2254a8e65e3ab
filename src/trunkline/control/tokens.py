"""The tokens for the API: named secrets, stored as hashes."""

import hashlib
import hmac
import secrets
import threading
import time
from collections.abc import Sequence
from dataclasses import replace
from pathlib import Path

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.roles import Principal
from trunkline.documents.config import Config
from trunkline.documents.role import Role
from trunkline.documents.token import Token
from trunkline.errors import Conflict, NotFound, StillReferenced, StoreUnreadable, Unauthorized
from trunkline.node.answers.saved_state import TokenUses
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.security import TokenInfo
from trunkline.store.contract import Contents, Edit
from trunkline.store.document_codec import edit_of

LOCAL = "local"
"""The name of the token whose secret is in the state folder. Anyone who may read that folder can use it."""


SECRET_BYTES = 24


def local_name(location: str) -> str:
    """The name of a node's state folder token in a cluster."""
    return f"{LOCAL}-{location}"


async def authenticate(node: Node, secret: str | None) -> Principal:
    """The holder of the token with this secret; raises Unauthorized.

    Raises StoreUnreadable before the configuration is read, because the tokens are not known then. If the store fails
    later, known tokens stay valid. The token of the node's state folder is valid even if the store lacks it.
    """
    if not secret:
        raise Unauthorized(Reason("token_missing"))
    if not node.stored.revision:
        raise StoreUnreadable(Reason("documents_not_read", cause=node.reason))
    secret_hash = hash_of(secret)
    for token in node.stored.tokens.values():
        if not hmac.compare_digest(token.hash, secret_hash):
            continue
        if token.is_from_other_provider(node.stored.settings.sign_in.issuer):
            break  # as good as revoked: a loop deletes it
        principal = _principal_of(token)
        if _has_expired(token):
            code = "sign_in_expired" if token.user else "token_expired"
            raise Unauthorized(Reason(code, name=principal.name, at=token.expires))
        return principal
    if hmac.compare_digest(node.folder_token.hash, secret_hash):
        return Principal(LOCAL, Role.ADMIN, token_name=LOCAL)
    raise Unauthorized(Reason("token_unknown"))


def _principal_of(token: Token) -> Principal:
    principal = Principal(token.name, token.role, token.expires, token.place, token.teams, token_name=token.name)
    user = token.user
    return replace(principal, name=user.name, issuer=user.issuer, subject=user.subject) if user else principal


def new_secret() -> str:
    """A random secret for a token."""
    return secrets.token_urlsafe(SECRET_BYTES)


def create_token(
    name: str,
    secret: str,
    *,
    role: Role,
    expires: float | None = None,
    location: str | None = None,
    teams: Sequence[str] = (),
) -> ConfigChange:
    """Stores the hash of the secret as a new token. The change is refused with Conflict if the name is taken."""

    def derive(present: Config) -> Draft:
        if name in present.tokens:
            raise Conflict(Reason("token_taken", name=name))
        return Draft(put=[_token(name, secret, expires, role, location, teams)])

    return ConfigChange(derive, reason=str(Reason("change_token_created")), revision_only=True)


def has_secret(config: Config, name: str, secret: str) -> bool:
    """Whether the token of that name has this secret.

    If a request to create a token is repeated, this is False for the new secret: the token keeps the first request's.
    """
    token = config.tokens.get(name)
    return token is not None and token.hash == hash_of(secret)


def list_tokens(config: Config, uses: TokenUses) -> tuple[TokenInfo, ...]:
    """All tokens, in order of name."""
    tokens = sorted(config.tokens.values(), key=lambda token: token.name)
    return tuple(_describe(token, uses) for token in tokens)


def _describe(token: Token, uses: TokenUses) -> TokenInfo:
    info = TokenInfo(
        token.name, token.created, token.expires, _has_expired(token), token.role, token.place, teams=token.teams
    )
    if token.user:
        info = replace(info, user=token.user.name, issuer=token.user.issuer, subject=token.user.subject)
    last_use = uses.last(token.name, token.created)
    return replace(info, last_used=last_use.at, last_address=last_use.address) if last_use else info


def revoke_token(name: str) -> ConfigChange:
    """Deletes a token, or all tokens of the user with this name. The change is refused with NotFound, or with
    StillReferenced for the token of a listed node's state folder, which that node would still accept and restore."""

    def derive(present: Config) -> Draft:
        if name == LOCAL:
            raise StillReferenced(Reason("folder_token_not_revocable", name=LOCAL))
        for node_name in present.nodes:
            if name == local_name(node_name):
                raise StillReferenced(Reason("node_token_not_revocable", name=name, node=node_name))
        names = tokens_named(present, name)
        if not names:
            raise _nothing_to_revoke(present, name)
        return Draft(deleted=[(Token.kind, token_name) for token_name in names])

    return ConfigChange(derive, reason=str(Reason("change_token_revoked")), is_urgent=True, revision_only=True)


def tokens_named(config: Config, name: str) -> list[str]:
    """The names of the tokens that a name stands for: one token, or all tokens of a user."""
    names = _tokens_of_user(config, name)
    return [*names, name] if name in config.tokens else names


def _nothing_to_revoke(config: Config, name: str) -> NotFound:
    """The error for an unknown name. If the name only lacks a user's digest, the error lists the full user names, such
    as alice#4c2e8f0c for alice."""
    user_names = {token.user.name for token in config.tokens.values() if token.user}
    full_names = sorted(user_name for user_name in user_names if user_name.partition("#")[0] == name)
    if full_names:
        return NotFound(Reason("user_name_incomplete", name=name, users=tuple(full_names)))
    return NotFound(Reason("not_found", kind=Token.kind, name=name))


def _tokens_of_user(config: Config, user_name: str) -> list[str]:
    """The names of the user's tokens, including the tokens from sign-ins under another user name."""
    user_by_token = {token.name: token.user for token in config.tokens.values() if token.user}
    identities = {user.identity for user in user_by_token.values() if user.name == user_name}
    return [name for name, user in user_by_token.items() if user.identity in identities]


_making_secret = threading.Lock()
"""Several parts of a starting node need the secret. If each made one, the file could have one that the node refuses."""


def local_secret(path: Path) -> str:
    """The secret in that file. Raises StoreUnreadable.

    If the file is missing or empty, a new secret is written to it, and only the file's owner may read it.
    """
    try:
        with _making_secret:
            secret = path.read_text("ascii").strip() if path.exists() else ""
            if not secret:
                secret = new_secret()
                path.touch(mode=0o600)
                path.chmod(0o600)  # an existing empty file may have been readable for all
                path.write_text(f"{secret}\n")
    except (OSError, UnicodeDecodeError) as error:
        raise StoreUnreadable(Reason("token_file_unusable", path=str(path), error=str(error))) from None
    return secret


def missing_token(contents: Contents, secret: str, name: str) -> Edit | None:
    """The edit that stores an admin token with this name and secret; None if the store already has that token."""
    for stored in contents.documents:
        if (stored.kind, stored.key) == (Token.kind, name) and stored.body.get("hash") == hash_of(secret):
            return None
    return edit_of(_token(name, secret, expires=None, role=Role.ADMIN, location=None))


def _token(
    name: str, secret: str, expires: float | None, role: Role, location: str | None, teams: Sequence[str] = ()
) -> Token:
    return Token(
        name=name,
        hash=hash_of(secret),
        created=time.time(),
        expires=expires,
        role=role,
        place=location,
        teams=tuple(teams),
    )


def _has_expired(token: Token) -> bool:
    return token.expires is not None and token.expires <= time.time()


def hash_of(secret: str) -> str:
    """The hash that a token stores. Secrets are long and random, so one round of SHA-256 is enough."""
    return hashlib.sha256(secret.encode()).hexdigest()
