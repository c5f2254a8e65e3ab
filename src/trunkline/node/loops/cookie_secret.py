"""Rotates the secret of DNS cookies, and deletes the previous secret when its cookies have expired."""

import secrets

from trunkline.node.loops.loop import DerivedChange, Now, Outcome, StoreLoop
from trunkline.reasons.reason import Reason

SECRET_LIFETIME = 30 * 86_400.0
"""Seconds after which a new secret is created (RFC 7873 section 7.1 allows at most 36 days)."""

COOKIE_LIFETIME = 3900.0
"""Seconds after which a server cookie is no longer valid (RFC 9018 section 4.3)."""


class CookieRotation(StoreLoop):
    """Rotates an existing secret. The first secret is not created by this loop, but by a node when it starts."""

    name = "cookie_secret"
    interval = 3600.0

    async def step(self, now: Now) -> Outcome:
        """Replaces or deletes a secret that has expired."""
        config = self._documents.config
        secret = config.cookie_secret
        if secret is None:
            return Outcome()
        age = now.wall - secret.made
        if age >= SECRET_LIFETIME:
            rotated = secret.rotated(new_cookie_secret(), now.wall)
            return Outcome(DerivedChange(config, Reason("change_cookie_secret_rotated"), [rotated]))
        if secret.former and age >= COOKIE_LIFETIME:
            return Outcome(DerivedChange(config, Reason("change_cookie_secret_expired"), [secret.without_previous()]))
        return Outcome()


def new_cookie_secret() -> str:
    """A random key for SipHash: 16 bytes in hexadecimal."""
    return secrets.token_hex(16)
