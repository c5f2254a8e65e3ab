"""Warnings about settings with which a failure goes unnoticed, or sends clients to the wrong line.

Such settings can be intended. So they are warned of only when a change creates the object or touches these settings.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator, Sequence, Set
from functools import cache, partial

from trunkline.documents.access_domain import AccessDomain, OncePerSettings, SteeringSettings
from trunkline.documents.config import Config
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.documents.monitors.tls import TlsMonitor, excludes_clients
from trunkline.documents.monitors.udp import UdpMonitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reference import AddressReference, Judgement, PoolReference
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.errors import Problem
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason
from trunkline.results.documents import DocumentChange

RELEVANT_FIELDS = {
    "monitor": {"protocol", "expect", "pattern", "absent_pattern", "client_certificate"},
    "address": {"endpoint", "flatten", "mode", "monitors", "judgement"},
    "pool": {"policy", "addresses"},
    "access_domain": {"policy", "pools", "parent_lines"},
}
"""For each kind, the fields whose change can cause one of these warnings."""


def warn_of_weak_failover(config: Config, changes: Collection[DocumentChange]) -> Iterator[Problem]:
    """The warnings about these changes. `config` is the configuration after the changes."""
    once_per_settings = OncePerSettings()
    all_host_names = cache(partial(_all_checked_host_names, config))
    for change in changes:
        if change.fields and RELEVANT_FIELDS.get(change.kind, set()).isdisjoint(change.fields):
            continue
        warnings: list[FieldProblem] = []
        match document := config.documents.get((change.kind, change.key)):
            case UdpMonitor() if not document.expect:
                warnings.append(FieldProblem("expect", Reason("silence_passes")))
            case TlsMonitor() if excludes_clients(document.client_certificate):
                warnings.append(FieldProblem("client_certificate", Reason("certificate_not_for_clients")))
            case TcpMonitor() if document.client_certificate and not document.needs_reply:
                warnings.append(FieldProblem("client_certificate", Reason("refused_certificate_passes")))
            case Address() if document.mode == "auto":
                warnings += _weakening_monitors(document)
                if _checked_host_names(document):
                    warnings += _only_host_name(all_host_names())
            case Pool() if not _always_has_parent_lines(document, config):
                warnings += _skipped_line("addresses", document.policy, document.addresses)
            case AccessDomain() if not document.parent_lines:
                warnings += once_per_settings(_skipped_lines_of_domain, document, config)
        yield from (warning.at(f"{change.kind} {change.key}") for warning in warnings)


def _weakening_monitors(address: Address) -> FieldProblems:
    if len(address.monitors) > 1 and address.judgement is Judgement.ANY_OK:
        yield FieldProblem("judgement", Reason("one_monitor_suffices", count=len(address.monitors)))


def _only_host_name(host_names: Set[str]) -> FieldProblems:
    """A lookup without an answer counts as a failure only if another name shows that the resolver works."""
    if len(host_names) == 1:
        yield FieldProblem("monitors", Reason("only_checked_host_name", name=min(host_names)))


def _all_checked_host_names(config: Config) -> set[str]:
    return {name for address in config.addresses.values() for name in _checked_host_names(address)}


def _checked_host_names(address: Address) -> set[str]:
    """The names that the checks of an address resolve. Those of a flattened address connect to IP addresses."""
    own_endpoint = None if address.flatten else address.endpoint
    endpoints = {ref.endpoint or own_endpoint for ref in address.monitors}
    return {endpoint for endpoint in endpoints if endpoint and endpoint_type(endpoint) == "domain"}


def _always_has_parent_lines(pool: Pool, config: Config) -> bool:
    """Whether the pool's clients try wider lines. An unused pool has no clients who could skip one."""
    return all(config.access_domains[key].parent_lines for key in config.domains_of_pool.get(pool.name, ()))


def _skipped_lines_of_domain(domain: SteeringSettings, config: Config) -> FieldProblems:
    enabled_pools = [ref for ref in domain.pools if config.pools[ref.pool].enabled]
    return _skipped_line("parent_lines", domain.policy, enabled_pools)


def _skipped_line(field: str, policy: str, members: Sequence[PoolReference | AddressReference]) -> FieldProblems:
    """Warns of the first line whose clients, when it fails, get `default` although a wider line has members."""
    if not find_policy(policy).by_line:
        return
    names_by_line: dict[str, list[str]] = {}
    for member in sorted(members, key=lambda member: member.serial):
        for line in member.lines:
            names_by_line.setdefault(canonical(line), []).append(getattr(member, member.name_field))
    for line, names in names_by_line.items():
        fallbacks = [name for name in names_by_line.get(DEFAULT, ()) if name not in names]
        wider_lines = [wider for wider in ancestors(line) if wider != DEFAULT]
        wider_names = [name for wider in wider_lines for name in names_by_line.get(wider, ()) if name not in names]
        if wider_names and fallbacks[:1] != wider_names[:1]:
            yield FieldProblem(field, Reason("wider_line_skipped", line=line, name=wider_names[0]))
            return
