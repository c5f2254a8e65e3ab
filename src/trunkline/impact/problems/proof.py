"""Decides what the failed checks of an address prove about the names that use it.

A silent server fails all its names. A response proves only what was asked: a 5xx is about the name in the request, and
a 4xx may be meant for the check alone. Alerts, problems, reports and availability all take this from here.
"""

from collections.abc import Callable, Container, Iterable, Iterator, Mapping
from functools import cache, partial
from http import HTTPStatus

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import WebMonitor
from trunkline.health.status import Status
from trunkline.health.tally import RECOVERING
from trunkline.impact.problems.outages import Outage, passes_while_drained
from trunkline.impact.typed_names import asked_name, names_for_host, typed_name
from trunkline.reasons.causes import FailedCheck, doubted_refusal, failed_checks
from trunkline.reasons.check_results import KINDS, Kind
from trunkline.reasons.reason import Reason
from trunkline.snapshot.compile import Compiled
from trunkline.steering.choice import Choice, Draw, distinct_choices

Proofs = Mapping[str, frozenset[str]]
"""By address: the only names of access domains that it is known to fail. One without an entry fails all its names."""

NO_PROOFS: Proofs = {}

_CLIENT_ERRORS = frozenset(range(HTTPStatus.BAD_REQUEST, HTTPStatus.INTERNAL_SERVER_ERROR))
"""No gRPC status is among them, because that is text."""


def proofs_of(failing: Mapping[str, Status], config: Config, corrected: Container[str]) -> dict[str, frozenset[str]]:
    """The proofs of these addresses. The last result of a `corrected` check still belongs to the former request."""
    names_for = cache(partial(names_for_host, config=config))
    proofs: dict[str, frozenset[str]] = {}
    for address, status in failing.items():
        checks = set(failed_checks(status.reason))
        passes_again = not checks and not status.reason.codes.isdisjoint(RECOVERING)
        if passes_again or address in corrected:
            proofs[address] = frozenset()
        elif checks and (names := _failing_names(address, checks, config, names_for)) is not None:
            proofs[address] = names
    return proofs


def proves_more(before: frozenset[str] | None, now: frozenset[str] | None) -> bool:
    """Whether an address that keeps failing is now known to fail further names."""
    return before is not None and (now is None or not now <= before)


def is_unproven(key: str, addresses: Iterable[str], proofs: Proofs) -> bool:
    """Whether one of these failing addresses may still serve the access domain with this key."""
    name, _, _ = key.rpartition("/")
    return any(address in proofs and name not in proofs[address] for address in addresses)


def unproven_keys(outage: Outage, compiled: Compiled, proofs: Proofs) -> set[str]:
    """The access domains of an outage whose users get a server that may work for them."""
    is_idle = partial(passes_while_drained, statuses=outage.statuses, config=compiled.config)
    doubted = {name for _, name in outage.causes if name in proofs or is_idle(name)}
    given_by_choices: dict[tuple[int, int], tuple[set[str], bool]] = {}
    unproven = set()
    for key in (*outage.keys, *outage.partial_keys) if doubted else ():
        other = _other_version(key, compiled)
        choices = id(compiled.choices[key]), id(compiled.choices.get(other))
        if choices not in given_by_choices:
            given = set(_given_addresses(key, other, compiled, proofs))
            given_by_choices[choices] = set(filter(proofs.__contains__, given)), any(map(is_idle, given))
        failing, has_idle_server = given_by_choices[choices]
        if has_idle_server or is_unproven(key, failing, proofs):
            unproven.add(key)
    return unproven


def foreign_check(addresses: Iterable[str], revision: int, config: Config) -> Reason | None:
    """The hint that the checks of these addresses ask for a host that is no name of the installation."""
    references = (ref for name in addresses if name in config.addresses for ref in config.addresses[name].monitors)
    hosts = {_host_of(name, config) for name in {reference.monitor for reference in references}}
    if not hosts or "" in hosts or any(names_for_host(host, config) for host in hosts):
        return None
    return Reason("check_of_foreign_name", revision=revision, host=min(hosts))


def failing_name(name: str, failures: Iterable[tuple[str, Reason]], config: Config) -> str:
    """What users type for an access domain: of several such names, one that the checks prove to fail. `failures` has
    addresses with the reasons of their statuses."""
    if not any(len(domain.public_names) > 1 for domain in config.domains_named(name)):
        return typed_name(name, config)
    own = {address.name for address in config.addresses_of(config.domains_named(name))}
    hosts = (
        _asked_host(address, monitor, config)
        for address, reason in failures
        if address in own
        for monitor, result in failed_checks(reason)
        if not _may_concern_only_check(result)
    )
    return asked_name(name, hosts, config) or typed_name(name, config)


def _other_version(key: str, compiled: Compiled) -> str:
    """The key of the name's other access domain; empty if it has none."""
    domains = compiled.config.domains_named(compiled.config.access_domains[key].name)
    return next((domain.key for domain in domains if domain.key != key), "")


def _given_addresses(key: str, other: str, compiled: Compiled, proofs: Proofs) -> Iterator[str]:
    """What the users without a server get. After an empty answer, that is what the `other` access domain gives. While
    that has servers, it may be the other IP version of any that responds."""
    config = compiled.config
    choices = distinct_choices(compiled.choices[key])
    yield from _addresses_in(choice for choice in choices if choice.lacks_server)
    if other and any(choice.draw is Draw.EMPTY for choice in choices):
        instead = distinct_choices(compiled.choices.get(other, {}))
        if instead and all(choice.lacks_server and choice.pools for choice in instead):
            yield from _addresses_in(instead)
        else:
            own = config.addresses_of([config.access_domains[key]])
            yield from (address.name for address in own if address.name in proofs)


def _addresses_in(choices: Iterable[Choice]) -> Iterator[str]:
    return (address.name for choice in choices for pool in choice.pools for address in pool.addresses)


def _failing_names(
    address: str, checks: Iterable[FailedCheck], config: Config, names_for: Callable[[str], frozenset[str]]
) -> frozenset[str] | None:
    """None stands for all names. A check without a host asks for the server as a whole."""
    names: set[str] = set()
    for monitor, result in checks:
        if _may_concern_only_check(result):
            continue
        host = _asked_host(address, monitor, config)
        if not (host and _concerns_one_site(result)):
            return None
        names |= names_for(host)
    return frozenset(names)


def _asked_host(address: str, monitor_name: str | None, config: Config) -> str:
    """The result of an address with a single monitor does not name that monitor."""
    monitors = (reference.monitor for reference in config.addresses[address].monitors)
    return _host_of(monitor_name or next(monitors, ""), config)


def _host_of(monitor_name: str, config: Config) -> str:
    monitor = config.monitors.get(monitor_name)
    return (monitor.host or "").partition(":")[0] if isinstance(monitor, WebMonitor) else ""


def _may_concern_only_check(result: Reason) -> bool:
    """As a firewall does, a mistyped path, or an authority that only this location does not know."""
    parameters = dict(result.parameters)
    is_client_error = parameters.get("status") in _CLIENT_ERRORS
    is_for_browsers = "passes_with" in parameters or doubted_refusal(result) is not None
    return is_client_error or is_for_browsers or KINDS[result.code] is Kind.TURNED_AWAY


def _concerns_one_site(result: Reason) -> bool:
    """Whether the server has learnt the name from the request or the TLS handshake before it has failed."""
    has_begun_tls = result.code.startswith("tls_") or "handshake" in dict(result.parameters)
    return has_begun_tls or KINDS[result.code] is not Kind.NO_RESPONSE
