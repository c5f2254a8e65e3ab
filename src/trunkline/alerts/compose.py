"""Turns changes of status into alerts: what happened, what it means for clients, how severe it is, and who gets it."""

from collections.abc import Iterable, Sequence
from dataclasses import replace
from functools import cache, partial
from itertools import count

from trunkline.alerts.alert import AffectedUsers, Alert
from trunkline.alerts.deaths import Dead, where_dead, with_status
from trunkline.alerts.ends import outcome_below, withdrawal_message
from trunkline.alerts.gate import Gate, Withdrawal
from trunkline.alerts.impacts import Events, Impacts, Situation, changed_addresses, pool_members
from trunkline.alerts.recipients import recipients
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.health.events import (
    MAX_LISTED_NAMES,
    AlertReasons,
    StatusChange,
    Users,
    alert_message,
    pools_of,
    users_of,
)
from trunkline.impact.history.news import UserNews
from trunkline.impact.problems.proof import foreign_check
from trunkline.reasons.causes import short_result
from trunkline.reasons.drills import drilled_addresses
from trunkline.reasons.reason import Reason

temporary_numbers = count(-1, -1)
"""Temporary numbers for alerts that are not in the log yet. They are negative, unlike numbers in the log."""


def alerts_for(changes: Iterable[StatusChange], situation: Situation, gate: Gate, now: float) -> list[Alert]:
    """The alerts for these changes, and for earlier changes that the `gate` has delayed until now.

    An internal error in one alert does not prevent the others.
    """
    alerts = [_withdrawal_alert(ended, situation.config, now) for ended in gate.withdraw(situation.config)]
    ready_changes = gate.ready(
        changes, situation.config, situation.availability, now, situation.incident_of, situation.is_in_doubt
    )
    ready_changes = [_as_of_now(change, situation) for change in ready_changes]
    impacts = Impacts(ready_changes, situation)
    # The "users" of pools are the access domains that refer to them. Cached, because many addresses of a pool may fail
    # at once.
    users_of_pools = cache(partial(users_of, config=situation.config))
    for change in ready_changes:
        with gate.observers.guard("alert_texts"):
            users = users_of_pools(pools_of(change.subject, situation.config))
            alerts.append(_alert(change, users, impacts, situation.config, gate))
    gate.look_for_deaths(situation.availability, now)
    return alerts


def _withdrawal_alert(withdrawal: Withdrawal, config: Config, now: float) -> Alert:
    """Ends an alert, for the contacts that its subject had before it was disabled or deleted."""
    event, subject, severity, former_config, users = withdrawal
    kind, key = subject
    groups = subscribed_groups(recipients(event, subject, users, former_config), event, severity, config)
    exists = subject in config.documents
    message = withdrawal_message(kind, key if exists else former_config.servers.of_object(kind, key), exists=exists)
    return Alert.of(next(temporary_numbers), now, event, kind, key, message, groups, severity)


def _as_of_now(change: StatusChange, situation: Situation) -> StatusChange:
    """While a failure has waited, further locations may have found it. And the brake may have been released since the
    last alert about an address that has died."""
    kind, name = change.subject
    if change.stays_down:
        return replace(change, status=replace(change.status, held=name in situation.held))
    present = situation.availability.addresses.get(name) if kind == "address" else None
    is_as_dead = present is not None and where_dead(present) == where_dead(change.status) >= Dead.BUT_RESPONDS
    return with_status(change, present) if present and is_as_dead and change.event in BAD else change


def _alert(change: StatusChange, users: Users, impacts: Impacts, config: Config, gate: Gate) -> Alert:
    event = change.event
    kind, key = change.subject
    impact = impacts.of(change, users)
    flapping_window = config.settings.alerts.flapping_seconds
    is_held_failure = change.status.held and event in BAD  # the brake keeps answers from reacting to it
    is_critical = impact.without_server or is_held_failure or impacts.reaches_users(change)
    severity = Severity.CRITICAL if is_critical else Severity.WARNING
    is_leftover = _is_leftover(change, users, config)
    muted_change = replace(change, status=replace(change.status, planned=True)) if is_leftover else change
    was_critical = gate.told_severity(change.subject) is Severity.CRITICAL
    decision = gate.decide(muted_change, severity, flapping_window)
    announces_flapping = decision.is_flapping and not (decision.not_sent or change.stays_down)
    news = impacts.news(change)
    if event not in BAD and (news or decision.severity is not Severity.CRITICAL):  # `news` says which names were away
        impact = replace(impact, without_server=0)
    message = alert_message(change, config, impact, flapping_window if announces_flapping else None)
    if impacts.fails_on_other_lines(change):
        message = _as_partial_failure(message, key)
    if doubtful := impacts.doubtful_replacements(change):
        doubt = Reason("replacement_in_doubt", names=doubtful)
        message = replace(message, body=Reason("message", sentences=(doubt, message.body)))
    about_incident: tuple[Reason, ...] = ()
    if news and event in BAD and (revision := news.incident.revision):
        foreign = foreign_check(changed_addresses(change, config), revision, config)
        about_incident = (foreign or Reason("began_after_revision", revision=revision),)
        message = replace(message, body=Reason("message", sentences=(message.body, *about_incident)))
    if news and event in BAD:
        message = replace(message, title=_title_with_users(message.title, news))
    elif news and not (change.is_unchecked or impact.unconfirmed_lines or impact.site_fault):
        # At the end of flapping the recovery is minutes old, so a title about users would read like a second outage.
        title = message.title if change.is_stable else _title_with_users(message.title, news)
        about_incident = outcome_below(title, news, change.status.at)
        message = AlertReasons(title, Reason("message", sentences=(*about_incident, message.body)))
    if change.is_drill:
        message = _as_drill(message, change, config)
    recipient_groups = () if decision.not_sent else recipients(event, change.subject, users, config)
    groups = subscribed_groups(recipient_groups, event, decision.severity, config)
    alert = Alert.of(next(temporary_numbers), change.status.at, event, kind, key, message, groups, decision.severity)
    causes = _causing_addresses(change, impacts.events, config)
    incident = impacts.incident_title(change, [key] if kind == "address" else causes, news)
    not_sent = decision.not_sent
    if not_sent and change.is_planned and any(map(config.silence_of, changed_addresses(change, config))):
        not_sent = Reason("unsent_while_silenced")
    elif not_sent and is_leftover:
        not_sent = Reason("effect_unused")
    return replace(
        alert,
        not_sent=not_sent,
        caused_by_addresses=causes,
        is_flapping=decision.is_flapping,
        is_death=decision.is_death,
        is_first_critical=alert.is_critical and not was_critical,
        users=AffectedUsers.of(news.incident) if news else None,
        incident=incident,
        about_incident=about_incident,
        parts=impacts.server_parts(change, users, impact),
        change=change,
        result=short_result([change.status.reason]) if event in BAD and kind == "address" else None,
        pools=pools_of(change.subject, config)[:MAX_LISTED_NAMES],
        access_domains=users.first,
        endpoints=impacts.failing_endpoints(change),
    )


def _is_leftover(change: StatusChange, users: Users, config: Config) -> bool:
    """Whether the subject is what a deleted name has left. As in maintenance, its failure is only logged."""
    addresses = [] if users.settings else changed_addresses(change, config)
    return bool(addresses) and all(map(config.servers.is_leftover, addresses))


def _as_drill(message: AlertReasons, change: StatusChange, config: Config) -> AlertReasons:
    """The alert of a drill is about a pool, so its title names the servers too."""
    failure = change.status if change.event in BAD else change.before
    named = list(drilled_addresses(failure.reason)) if failure else []
    servers = config.servers.names(named or changed_addresses(change, config))
    return replace(message, title=Reason("in_drill", title=message.title, names=tuple(servers) or None))


def _as_partial_failure(message: AlertReasons, address: str) -> AlertReasons:
    """The first location to find a half-dead server down is so by chance. Its line is not the cause."""
    title = Reason("address_fails_often", address=address) if message.title.code == "fails_for" else message.title
    return AlertReasons(title, Reason("message", sentences=(Reason("fails_on_other_lines"), message.body)))


def _title_with_users(title: Reason, news: UserNews) -> Reason:
    if news.headline:
        fault = dict(title.parameters)["title"] if title.code == "without_server" else title
        return Reason("users_first", headline=news.headline, title=fault)
    if news.lasted and title.code in ("address_passes", "pool_back"):
        return Reason("recovered_after", title=title, length=news.lasted)
    return title


def _causing_addresses(change: StatusChange, events: Events, config: Config) -> tuple[str, ...]:
    """For the change of a pool: the pool's addresses that failed together with it, or recovered together with it."""
    event = Event.ADDR_ALERT if change.event in BAD else Event.ADDR_RESUME
    return tuple(name for name in pool_members(change, config) if (("address", name), event) in events)


def subscribed_groups(names: Sequence[str], event: Event, severity: Severity, config: Config) -> tuple[str, ...]:
    """The names of the groups among `names` that have a channel which wants this event with this severity."""
    groups = (config.contact_groups[name] for name in names if name in config.contact_groups)
    return tuple(group.name for group in groups if any(channel.wants(event, severity) for channel in group.channels))
