"""The alerts about the problems of a node, and the weekly reminder."""

from collections.abc import Collection
from dataclasses import dataclass, replace
from heapq import nsmallest

from trunkline.alerts.alert import REMINDER, Alert
from trunkline.alerts.compose import subscribed_groups, temporary_numbers
from trunkline.alerts.recipients import DNS_NAME, node_recipients
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import Event, Severity
from trunkline.health.events import MAX_LISTED_NAMES, UNREPAIRED, AlertReasons, node_message
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import LOCATIONS_SILENT, UNREACHABLE, ProblemType

NODE = "node"
"""The kind of the alerts that a node sends about itself."""


def node_alert(
    event: Event,
    node: str,
    key: str,
    problem_type: ProblemType,
    reason: Reason,
    config: Config,
    at: float,
    *,
    was_critical: bool = False,
) -> Alert:
    """The alert that a problem of a node has begun or ended. `was_critical` is about the last alert of this problem."""
    severity = Severity.CRITICAL if was_critical else _severity_of(problem_type, reason)
    groups = subscribed_groups(node_recipients(event, config), event, severity, config)
    message = node_message(event, node, problem_type, reason)
    lost_nodes = dict(reason.parameters).get("nodes", ()) if problem_type is UNREACHABLE else ()
    if event is Event.NODE_RECOVERED and lost_nodes and config.nodes.keys().isdisjoint(lost_nodes):
        message = AlertReasons(Reason("lost_node_removed_title", nodes=lost_nodes), Reason("lost_node_removed"))
    alert = Alert.of(next(temporary_numbers), at, event, NODE, key, message, groups, severity)
    return replace(alert, problem=_problem_id(problem_type, reason))


def reminder_alert(
    event: Event, key: str, message: AlertReasons, severity: Severity, config: Config, at: float
) -> Alert:
    """The weekly reminder, for the contacts that get the problems of nodes."""
    groups = subscribed_groups(node_recipients(event, config), event, severity, config)
    alert = Alert.of(next(temporary_numbers), at, event, NODE, key, message, groups, severity)
    return replace(alert, problem=REMINDER)


@dataclass(frozen=True)
class TeamNews:
    """That a problem has reached these objects, which a team owns or uses, or has left them."""

    event: Event
    team: str
    objects: Collection[Key]
    groups: Collection[str]
    continues: bool = False
    """For a recovery: whether others still have the problem."""


def team_alert(
    news: TeamNews, node: str, key: str, problem_type: ProblemType, reason: Reason, config: Config, at: float
) -> Alert:
    """The alert about a problem for one team. Its groups are those that `node_alert` does not reach."""
    event = news.event
    severity = Severity(problem_type.kind.severity)
    own_groups = sorted(set(news.groups).difference(node_recipients(event, config)))
    groups = subscribed_groups(own_groups, event, severity, config)
    titles = tuple(_title_of(object_key) for object_key in nsmallest(MAX_LISTED_NAMES, news.objects))
    concerned = Reason("concerns_team", team=news.team, names=titles, more=len(news.objects) - len(titles) or None)
    if news.continues and reason.code in UNREPAIRED:
        of_others = Reason("continues_for_others", cause=dict(reason.parameters)["cause"])
        message = replace(node_message(event, node, problem_type, reason), body=of_others)
    elif news.continues:
        message = AlertReasons(Reason("over_for_team", team=news.team), Reason("continues_for_others", cause=reason))
    else:
        message = node_message(event, node, problem_type, reason)
    message = replace(message, body=Reason("message", sentences=(concerned, message.body)))
    alert = Alert.of(next(temporary_numbers), at, event, NODE, key, message, groups, severity)
    return replace(alert, problem=f"{_problem_id(problem_type, reason)}/{news.team}")


def _severity_of(problem_type: ProblemType, reason: Reason) -> Severity:
    """A silent location wakes nobody as long as others would notice a dead server."""
    if reason.code != LOCATIONS_SILENT.code:
        return Severity(problem_type.kind.severity)
    unnoticed = dict(reason.parameters).get("effect")
    is_unchecked = unnoticed is not None and "lines" not in dict(unnoticed.parameters)
    return Severity.CRITICAL if is_unchecked else Severity.WARNING


def _problem_id(problem_type: ProblemType, reason: Reason) -> str:
    """Each zone has its own problems of the delegation."""
    zone = dict(reason.parameters).get("zone") if problem_type.code.startswith("delegation_") else None
    return f"{problem_type.code}/{zone}" if zone else problem_type.code


def _title_of(key: Key) -> Reason:
    kind, name = key
    return Reason("dns_name", name=name) if kind == DNS_NAME else Reason("document", kind=kind, name=name)
