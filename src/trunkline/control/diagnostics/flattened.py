"""Adds the lookups of flattened hosts to an explanation."""

from collections.abc import Iterable, Sequence
from dataclasses import replace

from trunkline.control.diagnostics.decision import Decision, DecisionState, keys_of
from trunkline.control.resolved_hosts import host_for_client
from trunkline.documents.config import Config
from trunkline.documents.host import Alias, Host
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.reasons.reason import Reason
from trunkline.results.hosts import ResolvedHost
from trunkline.steering.choice import Choice
from trunkline.steering.flatten import flatten, flattened_addresses

NO_IPS = Reason("host_gives_no_ips")


def find_alias(config: Config, names: Iterable[str], type_: str) -> Alias | None:
    """Tries these names in order, and returns the first ALIAS record that answers. The record may be at a wildcard."""
    if not config.aliases:
        return None
    return next((config.aliases[key] for key in keys_of(config, names, type_) if key in config.aliases), None)


def without_empty_hosts(state: DecisionState, decision: Decision, client_lines: Sequence[str]) -> Decision:
    """Removes from the decision each flattened address whose host has no IP address for this client.

    If nothing would remain, the decision is returned as it is.
    """
    hosts = dict(flattened_addresses(decision.domain, state.config))
    if not hosts:
        return decision
    choice = flatten(decision.choice, hosts, client_lines, state.availability)
    if not choice.pools:
        return decision
    removed_members = _member_keys(decision.choice) - _member_keys(choice)
    removal_reasons = dict.fromkeys(removed_members, NO_IPS)
    return replace(decision, choice=choice, not_chosen=decision.not_chosen | removal_reasons)


def _member_keys(choice: Choice) -> set[tuple[str, str]]:
    """The chosen addresses and pools, as the keys that they have in MemberReasons."""
    address_keys = {(pool.name, address.name) for pool in choice.pools for address in pool.addresses}
    pool_keys = {("", pool.name) for pool in choice.pools}
    return address_keys | pool_keys


def lookups_behind(
    state: DecisionState,
    lookups: HostLookups,
    decision: Decision | None,
    alias: Alias | None,
    client_lines: Sequence[str],
) -> tuple[ResolvedHost, ...]:
    """The lookups of the chosen flattened addresses, or of the ALIAS record, for a client on these lines."""
    hosts: dict[str, Host] = {}
    if decision:
        chosen = {address.name for pool in decision.choice.pools for address in pool.addresses}
        candidates = flattened_addresses(decision.domain, state.config)
        hosts = {name: host for name, host in candidates if name in chosen}
    elif alias:
        hosts = {"": alias.host}  # an ALIAS record belongs to no address, so the address's name is empty
    return tuple(host_for_client(state.availability, lookups, host, name, client_lines) for name, host in hosts.items())
