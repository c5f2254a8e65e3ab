"""Makes the node trust the stored authority, and creates the first authority for a node that needs one."""

import asyncio

from trunkline.authority import KeyPair, endorse, make_authority
from trunkline.documents.node_documents import Authority
from trunkline.errors import TrunklineError
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome, Trigger
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.runtime.trusted_authority import TrustedAuthority


class AuthorityUpkeep(Loop):
    """`is_needed` says that the node serves HTTPS without a certificate file."""

    name = "authority"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession, trusted: TrustedAuthority, *, is_needed: bool) -> None:
        super().__init__()
        self._documents = documents
        self._trusted = trusted
        self._is_needed = is_needed
        self._saved = ""

    async def step(self, now: Now) -> Outcome:
        """Follows the stored authority, or creates it."""
        config = self._documents.config
        if config.authority:
            await self._trust(config.authority.certificate)
        elif self._is_needed and self._documents.has_documents:
            authority = await asyncio.to_thread(new_authority, now.wall)
            return Outcome(DerivedChange(config, Reason("change_authority"), [authority]))
        return Outcome()

    async def _trust(self, certificate: str) -> None:
        self._trusted.certificate = certificate
        if certificate == self._saved:
            return
        try:
            await asyncio.to_thread(self._trusted.save)
        except OSError as error:
            reason = Reason("authority_not_saved", path=str(self._trusted.path), error=str(error.strerror))
            raise TrunklineError(reason) from None
        self._saved = certificate


def new_authority(now: float, former: Authority | None = None) -> Authority:
    """An authority with a new key. If it replaces a `former` one, that one endorses it."""
    keys = make_authority()
    endorsements: tuple[str, ...] = ()
    if former:
        endorsements = (endorse(keys, KeyPair(former.certificate, former.secret)), *former.endorsements)
    return Authority(certificate=keys.certificate, secret=keys.key, endorsements=endorsements, made=now)
