"""The active members of sequences that do not return to an earlier member when it recovers."""

from __future__ import annotations

from trunkline.documents.access_domain import AccessDomain, SteeringSettings
from trunkline.documents.config import Config
from trunkline.documents.node_documents import list_name
from trunkline.documents.pool import Pool
from trunkline.policies import find_policy

Owner = AccessDomain | Pool
"""The object that contains a list: an access domain lists pools, a pool lists addresses."""


def is_non_preemptive(owner: SteeringSettings | Pool) -> bool:
    """Whether the active member stays active when an earlier one in the list recovers."""
    return owner.sequence_mode == "non_preemptive" and find_policy(owner.policy).keeps_active


def has_non_preemptive_list(domain: SteeringSettings, config: Config) -> bool:
    """Whether the access domain or one of its pools does not return to a server that it has left."""
    return is_non_preemptive(domain) or any(is_non_preemptive(config.pools[ref.pool]) for ref in domain.pools)


def active_member(owner: Owner, config: Config) -> str | None:
    """The stored active member of the owner's list. None if none is stored, or if the list always returns to its first
    available member."""
    if not is_non_preemptive(owner):
        return None
    active = config.active_members.get(list_name(owner.kind, owner.key))
    return active.member if active else None
