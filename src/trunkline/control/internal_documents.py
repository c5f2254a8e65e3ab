"""Documents that no file has: the token of the state folder, the secret for DNS cookies (RFC 7873), and the release of
the brake."""

from __future__ import annotations

import time

from trunkline.control.documents.exclusive import write_internal
from trunkline.control.tokens import LOCAL, missing_token
from trunkline.documents.config import Config
from trunkline.documents.node_documents import BrakeRelease, CookieSecret
from trunkline.documents.token import Token
from trunkline.errors import NotFound
from trunkline.node.loops.cookie_secret import new_cookie_secret
from trunkline.node.node import Node
from trunkline.results.security import CookieStatus
from trunkline.store.contract import Edit, IdempotencyKey, Store
from trunkline.store.document_codec import edit_of


async def create_internal_documents(store: Store, secret: str, name: str = LOCAL) -> None:
    """Writes what is missing; `secret` opens the API of this store from then on, as the token of that name.

    A saved snapshot may wait for this before it answers, so no other documents are read.
    """
    contents = await store.read(Token.kind, CookieSecret.kind)
    edits: dict[str, Edit] = {}
    if token := missing_token(contents, secret, name):
        edits["token of the state folder"] = token
    if not any(one.kind == CookieSecret.kind for one in contents.documents):
        edits["secret of cookies"] = edit_of(CookieSecret(present=new_cookie_secret(), made=time.time()))
    if edits:
        await store.write([*edits.values()], by=LOCAL, why=", ".join(edits), at=time.time())


def cookie_status(node: Node) -> CookieStatus:
    """According to the newest documents."""
    found = node.config.cookie_secret
    return CookieStatus(node.config.settings.dns.cookies, found.made if found else None)


async def rotate_cookie_secret(node: Node, *, by: str, why: str, token: IdempotencyKey | None = None) -> int:
    """Creates a new secret for all nodes. Cookies made with the previous one stay valid. Returns the revision; raises
    NotFound if there is no secret."""

    def rotated(config: Config) -> Edit:
        found = config.cookie_secret
        if found is None:
            raise NotFound("there is no cookie secret yet: a node makes one at its start")
        return edit_of(found.rotated(new_cookie_secret(), time.time()), config.revisions[found.kind, found.key])

    return await write_internal(node, rotated, by=by, why=why, token=token)


async def release_brake(node: Node, *, by: str, why: str, token: IdempotencyKey | None = None) -> int:
    """Releases the changes that the brake holds, on all nodes. Returns the revision when the answers follow; raises
    NotFound if nothing is held on this node."""

    def release(_: Config) -> Edit:
        if node.publisher.held is None:
            raise NotFound("the brake holds nothing")
        return edit_of(BrakeRelease(at=time.time()))

    return await write_internal(node, release, by=by, why=why, token=token)
