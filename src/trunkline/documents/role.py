"""The roles of API tokens."""

from __future__ import annotations

from enum import StrEnum


class Role(StrEnum):
    """What a token allows."""

    VIEWER = "viewer"
    OPERATOR = "operator"
    AGENT = "agent"
    REPLICA = "replica"
    ADMIN = "admin"
