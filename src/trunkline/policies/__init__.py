"""All policies. A module of this package defines a policy by setting POLICY, so a new policy only needs a new file."""

from collections.abc import Mapping
from difflib import get_close_matches
from functools import cache
from importlib import import_module
from pkgutil import iter_modules

from trunkline.policies.policy import Policy
from trunkline.reasons.reason import Reason


@cache
def all_policies() -> Mapping[str, Policy]:
    """All policies by name, in alphabetical order."""
    modules = (import_module(f"{__name__}.{module.name}") for module in iter_modules(__path__))
    policies: list[Policy] = [module.POLICY for module in modules if hasattr(module, "POLICY")]
    policies.sort(key=lambda policy: policy.name)
    return frozendict({policy.name: policy for policy in policies})


def find_policy(name: str) -> Policy:
    """The policy with that name. For an unknown name, raises a ValueError that lists the valid names."""
    policies = all_policies()
    if name not in policies:
        similar_names = get_close_matches(name, policies, n=1)
        suggestion = similar_names[0] if similar_names else None
        raise ValueError(Reason("not_a_policy", given=repr(name), names=tuple(policies), close=suggestion))
    return policies[name]


def policies_with(property_name: str) -> tuple[str, ...]:
    """The names of the policies that have this property, such as `by_weight`."""
    return tuple(name for name, policy in all_policies().items() if getattr(policy, property_name))
