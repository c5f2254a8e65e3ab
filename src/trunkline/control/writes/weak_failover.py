"""Warnings about settings with which a failure goes unnoticed.

Such settings can be intended. So they are warned of only when a change creates the object or touches these settings.
"""

from collections.abc import Collection, Iterator, Set
from functools import cache, partial

from trunkline.documents.config import Config
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.documents.monitors.tls import TlsMonitor, excludes_clients
from trunkline.documents.pool import Address
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason
from trunkline.results.documents import DocumentChange

RELEVANT_FIELDS = {
    "monitor": {"protocol", "expect", "pattern", "absent_pattern", "client_certificate"},
    "address": {"endpoint", "flatten", "mode", "monitors"},
}
"""For each kind, the fields whose change can cause one of these warnings."""


def warn_of_weak_failover(config: Config, changes: Collection[DocumentChange]) -> Iterator[Problem]:
    """The warnings about these changes. `config` is the configuration after the changes."""
    all_host_names = cache(partial(_all_checked_host_names, config))
    for change in changes:
        if change.fields and RELEVANT_FIELDS.get(change.kind, set()).isdisjoint(change.fields):
            continue
        warnings: list[FieldProblem] = []
        match document := config.documents.get((change.kind, change.key)):
            case TlsMonitor() if excludes_clients(document.client_certificate):
                warnings.append(FieldProblem("client_certificate", Reason("certificate_not_for_clients")))
            case TcpMonitor() if document.client_certificate and not document.at_port(document.port).needs_reply:
                warnings.append(FieldProblem("client_certificate", Reason("refused_certificate_passes")))
            case Address() if document.mode == "auto" and _checked_host_names(document):
                warnings += _only_host_name(all_host_names())
        yield from (warning.at(f"{change.kind} {change.key}") for warning in warnings)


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
