"""Finds the addresses behind the records that the engine has counted."""

from collections.abc import Iterable, Mapping

from trunkline.documents.host import Host
from trunkline.health.resolution import Resolutions
from trunkline.snapshot.answers import endpoint_to_wire
from trunkline.snapshot.compile import Choices
from trunkline.steering.choice import Choice

Owners = Mapping[bytes, tuple[str, ...]]
"""For the data of each record, the names of the addresses that have it. The name is empty for `all_down_records`."""


def record_owners(choices: Choices, resolutions: Iterable[Resolutions]) -> Owners:
    """The owners of all records in these choices. A flattened address owns its IP addresses in all `resolutions`."""
    distinct_choices = {id(choice): choice for choice in choices.values()}.values()
    addresses = {address for choice in distinct_choices for pool in choice.pools for address in pool.addresses}
    names_by_endpoint: dict[str, set[str]] = {}
    for address in addresses:
        endpoints = _ips_of(address.endpoint, resolutions) if address.is_flattened else [address.endpoint]
        for endpoint in endpoints:
            names_by_endpoint.setdefault(endpoint, set()).add(address.name)
    return {endpoint_to_wire(endpoint): tuple(sorted(names)) for endpoint, names in names_by_endpoint.items()}


def _ips_of(host_name: str, resolutions: Iterable[Resolutions]) -> set[str]:
    hosts = Host(host_name, "A"), Host(host_name, "AAAA")
    versions = (resolved.of(host) for resolved in resolutions for host in hosts)
    distinct_versions = {id(version): version for version in versions}.values()  # most changes concern other hosts
    ips: set[str] = set()
    for version in distinct_versions:
        for _, result in version.results:
            ips.update(result.ips, result.former_ips)
    return ips


def divide_alike(former: Choices, present: Choices) -> bool:
    """Whether all clients get the same addresses with the same weights, whatever the reasons are."""
    if former.keys() != present.keys():
        return False
    pairs = {(id(former[view]), id(choice)): (former[view], choice) for view, choice in present.items()}
    return all(old is new or _layout(old) == _layout(new) for old, new in pairs.values())


def _layout(choice: Choice) -> object:
    return choice.draw, [(pool.name, pool.weight, pool.draw, pool.addresses) for pool in choice.pools]
