"""API tokens. Only the hash of a token is stored."""

import re
from typing import ClassVar, Self

from pydantic import Field, model_validator

from trunkline.documents.document import Document, Name, Part
from trunkline.documents.role import ROLES_WITH_TEAMS, Role
from trunkline.reasons.reason import Reason

MAX_SUBJECT_LENGTH = 255
"""The limit of OpenID Connect."""


def identity_ending(author: str) -> str:
    """The end of a user's name that stays when the provider renames the user, such as #4c2e8f0c; empty for other
    authors."""
    match = re.search(r"#[0-9a-f]{8}$", author)
    return match[0] if match else ""


class User(Part):
    """A user who has signed in at an identity provider."""

    issuer: str = Field(description="the provider")
    subject: str = Field(max_length=MAX_SUBJECT_LENGTH, description="the provider's permanent identifier of the user")
    name: Name = Field(description="the author that the history shows")

    @property
    def identity(self) -> tuple[str, str]:
        """What identifies the user. The name does not: it can change."""
        return self.issuer, self.subject

    def token_name(self, secret_hash: str) -> str:
        """The name of the user's token with this hash."""
        return f"{self.name}-{secret_hash[:8]}"


class Token(Document):
    """Created by the node, and not part of document files. Times are seconds since the epoch."""

    kind: ClassVar[str] = "token"

    hash: str = Field(pattern="^[0-9a-f]{64}$", description="SHA-256 of the secret")
    created: float
    expires: float | None = Field(None, description="when it expires; null: never")
    role: Role = Field(Role.ADMIN, description="its permissions; admin if created by a release without roles")
    place: str | None = Field(None, description="the only location that an agent's token may report for; null: any")
    teams: tuple[Name, ...] = Field((), description="it may change only what these teams own; empty: no limit")
    user: User | None = Field(None, description="the user who got it by signing in; null: an admin has created it")

    def is_from_other_provider(self, issuer: str) -> bool:
        """Whether it comes from a sign-in at another provider than this one. `issuer` is empty if sign-in is off."""
        return self.user is not None and self.user.issuer != issuer

    @model_validator(mode="after")
    def _role_has_teams(self) -> Self:
        if self.teams and self.role not in ROLES_WITH_TEAMS:
            raise ValueError(Reason("teams_with_role"))
        return self
