"""Invitations, with which nodes and agents join, and the tokens that they get. Only hashes of secrets are stored."""

from typing import Annotated, ClassVar

from pydantic import Field

from trunkline.documents.document import Document, LineCode
from trunkline.documents.role import MemberRole

TOKEN_PREFIX = "joined-"
"""The token of a member that has joined is named after the member, with this prefix."""

Hash = Annotated[str, Field(pattern="^[0-9a-f]{64}$")]
"""SHA-256 in hexadecimal."""


class Invitation(Document):
    """The newest invitation of a member, named after that member. Times are seconds since the epoch.

    It stays after its use, so that an interrupted join can be repeated, and a second machine learns why it is refused.
    """

    kind: ClassVar[str] = "invitation"

    role: MemberRole = Field(description="what the member becomes")
    hash: Hash = Field(description="SHA-256 of the secret")
    by: str = Field(description="who has invited")
    expires: float = Field(description="when it expires, unless it was used")
    lines: tuple[LineCode, ...] = Field((), description="the lines of an agent's location")
    used: float | None = Field(None, description="when it was exchanged for a token; null: not yet")


def token_name(member: str) -> str:
    """The name of the token that a member gets when it joins."""
    return f"{TOKEN_PREFIX}{member}"
