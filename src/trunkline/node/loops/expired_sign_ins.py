"""Deletes the tokens of users whose sign-in has expired, or whose provider is no longer in the settings.

Tokens that an admin has created stay in the list.
"""

from trunkline.documents.sign_in import SIGN_IN_AUTHOR
from trunkline.documents.token import Token
from trunkline.node.loops.loop import DerivedChange, Now, Outcome, StoreLoop, Trigger
from trunkline.reasons.reason import Reason

GRACE_PERIOD = 86_400.0
"""Seconds for which an expired token is kept, so that its user learns that it expired, and was not revoked."""


class ExpiredSignIns(StoreLoop):
    """Only tidies up: requests with these tokens are refused whether or not this loop has run."""

    name = "expired sign-ins"
    triggers = frozenset({Trigger.DOCUMENTS})
    interval = 3600.0

    async def step(self, now: Now) -> Outcome:
        """Deletes the tokens whose grace period is over, and those from another provider."""
        config = self._documents.config
        issuer = config.settings.sign_in.issuer
        deleted = [
            (Token.kind, token.name)
            for token in config.tokens.values()
            if token.is_from_other_provider(issuer) or _is_past_grace_period(token, now.wall)
        ]
        return Outcome(DerivedChange(config, Reason("change_sign_in_ended"), deleted=deleted, author=SIGN_IN_AUTHOR))


def _is_past_grace_period(token: Token, now: float) -> bool:
    return token.user is not None and token.expires is not None and token.expires + GRACE_PERIOD <= now
