"""Determines which status changes cause alerts, who receives them, and what they say."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from typing import Literal

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.contact_group import DOMAIN_EVENTS, Event
from trunkline.documents.settings import Settings
from trunkline.health.availability import Health
from trunkline.reasons.reason import Reason

Subject = Literal["address", "pool"]

MOST_NAMED = 10
"""Maximum number of names in a list. The message says how many more there are."""


@dataclass(frozen=True, slots=True)
class StatusRecord:
    """The status of an address or a pool since `at`, in seconds since the epoch. Comparisons ignore `at`.

    `held`: the brake holds this address, so answers use an earlier status.
    """

    health: Health
    available: bool
    enabled: bool
    reason: Reason
    held: bool = False
    at: float = field(default=0.0, compare=False)

    @property
    def because(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)


@dataclass(frozen=True, slots=True)
class Message:
    """A message as text."""

    title: str
    body: str


@dataclass(frozen=True, slots=True)
class AlertReasons:
    """The title and the body of an alert as reasons, which can be translated."""

    title: Reason
    body: Reason


def alert_event(kind: Subject, before: StatusRecord | None, after: StatusRecord | None) -> Event | None:
    """The event of a status change that can cause an alert, or None. A status is None if it is unknown or deleted.

    For an address its health is compared, even if an operator has set its status by hand; for a pool its availability.
    There is no event if it is or was disabled.
    """
    if before is None or after is None or not (before.enabled and after.enabled):
        return None
    was, now = _good(kind, before), _good(kind, after)
    if was == now:
        return None
    if kind == "address":
        return Event.ADDR_RESUME if now else Event.ADDR_ALERT
    return Event.ADDR_POOL_AVAILABLE if now else Event.ADDR_POOL_UNAVAILABLE


def recipients(event: Event, kind: Subject, key: str, config: Config) -> tuple[str, ...]:
    """The names of the contact groups that receive an alert.

    An access domain can have its own groups. The groups in the settings receive the alerts for all others, and for
    addresses and pools that no access domain uses.
    """
    domains = _dependents(kind, key, config)
    deciding: list[AccessDomain | Settings] = [domain for domain in domains if domain.alert_mode == "instance_config"]
    if len(deciding) < len(domains) or not domains:
        deciding.insert(0, config.settings)
    return tuple(dict.fromkeys(group for one in deciding if event in one.alert_events for group in one.alert_groups))


def node_recipients(event: Event, config: Config) -> tuple[str, ...]:
    """The names of the contact groups that are alerted of a node's own problems: those of settings, if they chose the
    event, or chose nothing."""
    chosen = set(config.settings.alert_events)
    wanted = event in chosen or chosen.issuperset(DOMAIN_EVENTS)
    return tuple(dict.fromkeys(config.settings.alert_groups)) if wanted else ()


def alert_message(event: Event, kind: Subject, key: str, status: StatusRecord, config: Config) -> AlertReasons:
    """What happened, to which endpoint, why, and which access domains are affected."""
    address = config.addresses.get(key) if kind == "address" else None
    title = Reason(_TITLES[event], **{kind: key}, endpoint=address.endpoint if address else None)
    still = event is Event.ADDR_ALERT and status.available
    now = "still_available" if still else "is_available" if status.available else "is_down"
    lines = [Reason(now, cause=status.reason)]
    if kind == "address":
        lines.append(_listed("pools_holding", "in_no_pool", config.pools_of_address.get(key, ())))
    elif pool := config.pools.get(key):
        lines.append(_listed("addresses_held", "holds_no_address", [ref.address for ref in pool.addresses]))
    enabled = [domain.key for domain in _dependents(kind, key, config) if domain.enabled]
    lines.append(_listed("access_domains_using", "unused", enabled))
    return AlertReasons(title, Reason("message", sentences=tuple(lines)))


def node_message(event: Event, node: str, problem: Reason) -> AlertReasons:
    """A problem of the node itself, or that it is over."""
    if event is Event.NODE_RECOVERED:
        return AlertReasons(Reason("node_recovered", node=node), Reason("over", cause=problem))
    return AlertReasons(Reason("node_problem", node=node), problem)


_TITLES = {
    Event.ADDR_ALERT: "address_fails",
    Event.ADDR_RESUME: "address_passes",
    Event.ADDR_POOL_UNAVAILABLE: "pool_lost",
    Event.ADDR_POOL_AVAILABLE: "pool_back",
}


def _good(kind: Subject, status: StatusRecord) -> bool:
    return status.health is not Health.EXCEPTIONAL if kind == "address" else status.available


def _dependents(kind: Subject, key: str, config: Config) -> list[AccessDomain]:
    """The access domains that use an address or a pool, ordered by key."""
    keys = sorted(name for found, name in config.dependents([(kind, key)]) if found == AccessDomain.kind)
    return [config.access_domains[name] for name in keys]


def _listed(code: str, without: str, names: Sequence[str]) -> Reason:
    """The first MOST_NAMED names, and how many more there are. `without` is the code for an empty list."""
    if not names:
        return Reason(without)
    return Reason(code, names=tuple(names[:MOST_NAMED]), more=max(0, len(names) - MOST_NAMED) or None)
