"""The tokens for the API: named secrets, stored as hashes."""

from __future__ import annotations

import hashlib
import hmac
import secrets
import time
from pathlib import Path

from trunkline.control.documents.exclusive import write_internal
from trunkline.documents.config import Config
from trunkline.documents.token import Role, Token
from trunkline.errors import Conflict, NotFound, StillReferenced, StoreUnreadable, Unauthorized
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.security import Holder, TokenInfo
from trunkline.store.contract import Contents, Edit, IdempotencyKey
from trunkline.store.document_codec import edit_of

LOCAL = "local"
"""The name of the token in the state folder, for everyone who may read that folder."""


def local_name(place: str) -> str:
    """The name of the token in the state folder of one of several nodes."""
    return f"{LOCAL}-{place}"


async def authenticate(node: Node, secret: str | None) -> Holder:
    """The holder of the token with this secret; raises Unauthorized.

    Raises StoreUnreadable before the documents are read, because the tokens are not known then. If the store fails
    later, known tokens stay valid.
    """
    if not secret:
        raise Unauthorized(Reason("token_missing"))
    if not node.config.revision:
        raise StoreUnreadable(Reason("documents_not_read", cause=node.reason))
    wanted = _hash(secret)
    for token in node.config.tokens.values():
        if hmac.compare_digest(token.hash, wanted):
            return _unexpired(token)
    raise Unauthorized(Reason("token_unknown"))


def _unexpired(token: Token) -> Holder:
    if token.expires is not None and token.expires <= time.time():
        raise Unauthorized(Reason("token_expired", name=token.name, at=token.expires))
    return Holder(token.name, token.role, token.expires, token.place)


async def create_token(
    node: Node,
    name: str,
    *,
    expires: float | None,
    by: str,
    role: Role = Role.ADMIN,
    place: str | None = None,
    client_token: IdempotencyKey | None = None,
) -> str | None:
    """Creates a token and returns its secret, which cannot be read again; raises Conflict if the name is taken.

    Returns None if the request is a repetition: only the hash is stored.
    """
    secret = secrets.token_urlsafe(24)

    def new(config: Config) -> Edit:
        if name in config.tokens:
            raise Conflict(Reason("token_taken", name=name))
        return edit_of(_token(name, secret, expires, role, place), expected=0)

    await write_internal(node, new, by=by, why="token created", token=client_token, published=False)
    written = node.config.tokens.get(name)
    return secret if written and written.hash == _hash(secret) else None


def list_tokens(node: Node) -> tuple[TokenInfo, ...]:
    """All tokens by name."""
    return tuple(_info(node, one) for one in sorted(node.config.tokens.values(), key=lambda token: token.name))


def _info(node: Node, token: Token) -> TokenInfo:
    expired = token.expires is not None and token.expires <= time.time()
    last = node.token_uses.last(token.name, token.created)
    use = (last.at, last.address) if last else ()
    return TokenInfo(token.name, token.created, token.expires, expired, token.role, token.place, *use)


async def revoke_token(node: Node, name: str, *, by: str, client_token: IdempotencyKey | None = None) -> None:
    """Revokes a token at once; raises NotFound, or StillReferenced for that of the state folder, which the next start
    would restore."""
    if name == LOCAL:
        raise StillReferenced(
            f"the token {LOCAL} is in the file `token` of the state folder, which the node reads again at its next "
            "start: remove that file and restart the node, which creates a new one"
        )

    def without(config: Config) -> Edit:
        if name not in config.tokens:
            raise NotFound(Reason("not_found", kind=Token.kind, name=name))
        return Edit(Token.kind, name, None)

    await write_internal(node, without, by=by, why="token revoked", token=client_token, published=False)


def local_secret(path: Path) -> str:
    """The secret in that file, created if there is none; only its owner may read it. Raises StoreUnreadable."""
    try:
        secret = path.read_text("ascii").strip() if path.exists() else ""
        if not secret:
            secret = secrets.token_urlsafe(24)
            path.touch(mode=0o600)
            path.chmod(0o600)  # an existing empty file may have been readable for all
            path.write_text(f"{secret}\n")
    except (OSError, UnicodeDecodeError) as error:
        raise StoreUnreadable(f"the token file {path} cannot be used: {error} (remove it to get a new one)") from None
    return secret


def missing_token(contents: Contents, secret: str, name: str) -> Edit | None:
    """The edit that lets this secret open the API, if it is needed."""
    hashes = [one.body.get("hash") for one in contents.documents if (one.kind, one.key) == (Token.kind, name)]
    return None if hashes == [_hash(secret)] else edit_of(_token(name, secret, None))


def _token(name: str, secret: str, expires: float | None, role: Role = Role.ADMIN, place: str | None = None) -> Token:
    return Token(name=name, hash=_hash(secret), created=time.time(), expires=expires, role=role, place=place)


def _hash(secret: str) -> str:
    """The secrets are long and random, so one round of SHA-256 is enough."""
    return hashlib.sha256(secret.encode()).hexdigest()
