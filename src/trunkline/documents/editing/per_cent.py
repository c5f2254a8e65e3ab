"""Turns a share in per cent into the weights of a list."""

from collections.abc import Container, Mapping, Sequence

from trunkline.documents.config import Config
from trunkline.documents.pool import Pool
from trunkline.documents.reference import Share
from trunkline.errors import DocumentError, Problem
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason


def pool_with_share(pool: Pool, addresses: Container[str], per_cent: int, config: Config) -> Pool | None:
    """The pool in which these addresses get that share; None if it does not divide users between them and others."""
    policy = find_policy(pool.policy)
    if not (policy.by_weight or policy.several):
        return None
    members = [ref if policy.by_weight else ref.model_copy(update={"weight": 1}) for ref in pool.addresses]
    enabled = {ref.address for ref in members if config.addresses[ref.address].enabled}
    weighted = with_share(members, addresses, enabled, per_cent)
    if weighted is None:
        return None
    domains = (config.access_domains[key] for key in config.domains_of_pool.get(pool.name, ()))
    sticky = pool.sticky if policy.by_weight else any(domain.sticky for domain in domains)
    return pool.model_copy(update={"policy": "weight", "sticky": sticky, "addresses": weighted})


def with_share[S: Share](
    members: Sequence[S], chosen: Container[str], enabled: Container[str], per_cent: int
) -> tuple[S, ...] | None:
    """The list in which the chosen members have that share, and the other enabled ones keep their proportions.

    None if either group is empty. Raises DocumentError if one has more members than per cents.
    """
    weights = {_name_of(member): member.weight for member in members}
    own = {name: weight for name, weight in weights.items() if name in chosen}
    others = {name: weight for name, weight in weights.items() if name in enabled and name not in chosen}
    if not (own and others):
        return None
    weights |= _divided(per_cent, own) | _divided(100 - per_cent, others)
    return tuple(member.model_copy(update={"weight": weights[_name_of(member)]}) for member in members)


def _divided(total: int, weights: Mapping[str, int]) -> dict[str, int]:
    """Whole numbers of at least 1 in about these proportions, by the Sainte-Laguë method."""
    if total < len(weights):
        raise DocumentError([Problem("", "share", Reason("share_too_fine", percent=total, count=len(weights)))])
    parts = dict.fromkeys(weights, 1)
    for _ in range(total - len(parts)):
        parts[max(parts, key=lambda name: weights[name] / (2 * parts[name] + 1))] += 1
    return parts


def _name_of(member: Share) -> str:
    return str(getattr(member, member.name_field))
