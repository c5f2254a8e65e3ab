"""Finds private addresses that users on the internet would get. Health checks miss them if the node reaches them."""

from collections.abc import Iterator, Sequence

from trunkline.documents.access_domain import SteeringSettings
from trunkline.documents.config import Config
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.pool import Address
from trunkline.documents.reference import Share
from trunkline.documents.values.ip_text import is_internal, is_internal_network
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason

_PRIVATE_BEGINNINGS = ("10.", "100.", "172.", "192.168.", "fc", "fd")
"""Saves parsing most addresses. Loopback is not among them: it is used for trials, and not by mistake."""


def private_address_warnings(domain: SteeringSettings, config: Config) -> FieldProblems:
    """A name counts as public if it has a public line or a public IP address, apart from those for private networks."""
    addresses = []
    is_public = False
    for pool_reference, pool_has_public_line in _open_members(domain.policy, domain.pools, config):
        pool = config.pools[pool_reference.pool]
        for reference, has_public_line in _open_members(pool.policy, pool.addresses, config):
            address = config.addresses[reference.address]
            if pool.enabled and address.enabled:
                addresses.append(address)
                is_public |= pool_has_public_line or has_public_line
    private = list(filter(_is_private, addresses))
    if private and (is_public or any(map(_is_public, addresses))):
        for address in private:
            yield FieldProblem("pools", Reason("private_address", name=address.name, endpoint=address.endpoint))


def _open_members[S: Share](policy: str, members: Sequence[S], config: Config) -> Iterator[tuple[S, bool]]:
    """The members that are not only for private networks, and whether each names a public line."""
    if not find_policy(policy).by_line:
        yield from ((member, False) for member in members)
        return
    has_default = any("default" in member.lines for member in members)
    first = None if has_default else min(members, key=lambda member: member.serial, default=None)
    for member in members:
        has_public_line = any(_is_public_line(code, config) for code in member.lines)
        if has_public_line or "default" in member.lines or member is first:
            yield member, has_public_line


def _is_public_line(code: str, config: Config) -> bool:
    """One private network makes a custom line internal, because the line of an office has its public prefixes too."""
    line = config.lines.get(code)
    if line is None:
        return code != "default"
    return bool(line.asns) or not any(map(is_internal_network, line.networks))


def _is_private(address: Address) -> bool:
    endpoint = address.endpoint
    return endpoint.startswith(_PRIVATE_BEGINNINGS) and address.type != "domain" and is_internal(endpoint)


def _is_public(address: Address) -> bool:
    return address.type != "domain" and not is_internal(address.endpoint)
