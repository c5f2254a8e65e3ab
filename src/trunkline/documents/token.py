"""API tokens. Only the hash of a token is stored."""

from __future__ import annotations

from typing import ClassVar

from pydantic import Field

from trunkline.documents.document import Document
from trunkline.documents.role import Role


class Token(Document):
    """Created by the node, and not part of document files. Times are seconds since the epoch."""

    kind: ClassVar[str] = "token"

    hash: str = Field(pattern="^[0-9a-f]{64}$", description="SHA-256 of the secret")
    created: float
    expires: float | None = Field(None, description="when it expires; null: never")
    role: Role = Field(Role.ADMIN, description="its permissions; tokens of versions without roles are admins")
    place: str | None = Field(None, description="the only location that an agent's token may report for; null: any")
