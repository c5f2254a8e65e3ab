"""The roles of API tokens."""

from enum import StrEnum


class Role(StrEnum):
    """What a token allows."""

    VIEWER = "viewer"
    OPERATOR = "operator"
    AGENT = "agent"
    REPLICA = "replica"
    ADMIN = "admin"


ROLES_WITH_TEAMS = (Role.VIEWER, Role.OPERATOR)
"""The roles that a member of a team can have. An admin could lift any limit, so admins have no team."""


class MemberRole(StrEnum):
    """What a machine becomes by an invitation."""

    NODE = "node"
    AGENT = "agent"
