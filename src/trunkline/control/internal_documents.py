"""Internal objects, which no configuration file declares: the token of the state folder, the secret for DNS cookies
(RFC 7873), and the release of the brake."""

import time

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.tokens import LOCAL, missing_token
from trunkline.documents.config import Config
from trunkline.documents.node_documents import BrakeRelease, CookieSecret
from trunkline.documents.token import Token
from trunkline.errors import NotFound
from trunkline.node.answers.publisher import Publisher
from trunkline.node.loops.cookie_secret import new_cookie_secret
from trunkline.reasons.reason import Reason
from trunkline.results.security import CookieStatus
from trunkline.snapshot.braking import hold_of
from trunkline.store.contract import Edit, Store
from trunkline.store.document_codec import edit_of


async def create_internal_documents(store: Store, secret: str, name: str = LOCAL) -> None:
    """Stores the token `name` with this `secret`, and a cookie secret, unless the store already has them.

    A starting node may wait for this before it answers from its saved snapshot, so no other documents are read.
    """
    contents = await store.read(Token.kind, CookieSecret.kind)
    edits: dict[Reason, Edit] = {}
    if token := missing_token(contents, secret, name):
        edits[Reason("change_folder_token")] = token
    if not any(stored.kind == CookieSecret.kind for stored in contents.documents):
        edits[Reason("change_cookie_secret")] = edit_of(CookieSecret(present=new_cookie_secret(), made=time.time()))
    if edits:
        await store.write([*edits.values()], by=LOCAL, why=", ".join(map(str, edits)), at=time.time())


def cookie_status(config: Config) -> CookieStatus:
    """Whether DNS cookies are on, and since when their secret is used."""
    secret = config.cookie_secret
    return CookieStatus(config.settings.dns.cookies, secret.made if secret else None)


def rotate_cookie_secret() -> ConfigChange:
    """Creates a new secret for all nodes. Cookies made with the previous one stay valid."""

    def derive(present: Config) -> Draft:
        if present.cookie_secret is None:
            raise NotFound(Reason("no_cookie_secret"))
        return Draft(put=[present.cookie_secret.rotated(new_cookie_secret(), time.time())])

    return ConfigChange(derive)


def release_brake(publisher: Publisher) -> ConfigChange:
    """Releases the changes that the brake holds, on all nodes.

    It is refused with NotFound if the brake holds no changes at this node.
    """

    def derive(present: Config) -> Draft:
        if hold_of(publisher.published) is None:
            raise NotFound(Reason("brake_holds_nothing"))
        return Draft(put=[BrakeRelease(at=time.time())])

    return ConfigChange(derive)
