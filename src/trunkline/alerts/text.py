"""Writes one message for alerts, within the limit of a service. The most important part comes first."""

from collections.abc import Hashable, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import partial
from urllib.parse import quote

from trunkline.alerts.alert import (
    REMINDER,
    Alert,
    IncidentTitle,
    still_true,
)
from trunkline.alerts.fitting import (
    TITLE_PREFIX,
    Fits,
    fit_lines,
    fit_message,
    fits_title,
    largest_fitting,
    without_middle,
)
from trunkline.alerts.language import alert_language
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.servers import (
    ServerPart,
    common_sentences,
    example_sentences,
    fault_of,
    name_fault_of,
    paragraph,
    sentences_of,
    subject_of,
    with_endpoints,
)
from trunkline.documents.contact_group import BAD, Event, LanguageCode, Severity
from trunkline.health.events import AlertReasons, Message
from trunkline.impact.problems.lost_sites import site_recovery
from trunkline.reasons.reason import Language, Reason

_RANK = {
    Event.ADDR_POOL_UNAVAILABLE: 0,
    Event.NODE_PROBLEM: 0,
    Event.ADDR_ALERT: 1,
    Event.ADDR_POOL_AVAILABLE: 2,
    Event.NODE_RECOVERED: 2,
    Event.ADDR_RESUME: 3,
}
"""The order of alerts in one message: lower ranks come first."""

_ABOUT_CHECKS = ("check_fails_everywhere", "checks_pass_again")
"""The headlines to which a title adds no servers, because these have probably not failed."""

MAX_IN_FULL = 3
"""If more servers of an incident have failed, a message has details only for its busiest name."""

MAX_SERVER_LINES = 5
"""If more servers of an incident have failed or recovered, a message has their count and one example."""

MAX_ALERTS = 12
"""A message with more alerts has only the titles of this many."""

MAX_IN_TITLE = 3
"""The number of servers that a title names."""


def message_of_all(
    alerts: Sequence[Alert],
    limit: TextLimit,
    language_code: LanguageCode = "en",
    news: Sequence[Alert] | None = None,
    remaining: Severity | None = None,
) -> Message:
    """One message for one or more alerts. Several alerts appear in full if they fit, and otherwise only as titles.

    Programs get all alerts but the reminder, which has no end. The text leaves out those that no longer hold, and the
    alert of a pool if it has the alert of an address that caused it. The word trunkline is always included, because
    chat robots may be set to accept only messages with a keyword. With `news`, the text is about these alerts instead.
    If they are recoveries, `remaining` is the severity of a further alert about their names that is open.
    """
    described = alerts if news is None else news
    if remaining is Severity.CRITICAL:  # no title may call these names back
        described = [replace(_as_detail(end, has_body=True), incident=_without_headline(end)) for end in described]
    message = _text_of_all(described, limit, language_code, is_partial=remaining is not None)
    return replace(message, alerts=[alert.as_fields() for alert in alerts if alert.problem != REMINDER])


def _without_headline(end: Alert) -> IncidentTitle | None:
    return end.incident and IncidentTitle(end.incident.id)


def _text_of_all(
    alerts: Sequence[Alert], limit: TextLimit, language_code: LanguageCode, *, is_partial: bool
) -> Message:
    if not alerts:
        language = alert_language(language_code, None)
        return Message(TITLE_PREFIX + language(Reason("alerts_continued_title")), language(Reason("alerts_continued")))
    first_by_id = {alert.id: alert for alert in reversed(alerts)}
    alerts = _by_server(_by_importance(_without_consequences(still_true(alerts))))
    language = alert_language(language_code, alerts[0].time_zone)
    servers = _servers_of_first_incident(alerts)
    others = alerts[1:]
    title = _titled_with_result(alerts[0]).written_in(language).title
    plain_title = alerts[0].written_in(language).title
    site_title = _title_of_site(servers)
    if site_title or len(servers) > 1:
        common_title = site_title or _title_of_servers(servers)
        title = language(_with_result(common_title, servers))
        plain_title = language(common_title)
        server_ids = {alert.id for alert in servers}
        others = [alert for alert in alerts if alert.id not in server_ids]
        ordered = _as_details(servers, common_title)
        are_alike = all(map(_is_plain, servers)) and (servers[0].is_end or _common_cause(servers))
        is_summed_up = site_title or are_alike or len(servers) > MAX_SERVER_LINES or common_title.code in _ABOUT_CHECKS
        alerts = [_summed_up(ordered, common_title), *others] if is_summed_up else [*ordered, *others]
    if alerts[0].is_end and not alerts[0].is_unchecked and _begins_failure(first_by_id[alerts[0].id]):
        title = language(Reason("failure_came_and_went", title=title))
    if alerts[0].event in BAD:  # good news must not bury the failure
        alerts = [_with_sentences(alert, ()) if alert.is_end and not alert.is_unchecked else alert for alert in alerts]
    alerts = _with_newest_outcomes(alerts)
    alerts = [_with_cause_first(alert).written_in(language) for alert in _without_repeats(alerts)]
    footer = _footer(alerts, language)
    if is_partial:
        footer = f"\n{language(Reason('other_alert_is_open'))}{footer}"
    if len(alerts) == 1:
        alert = alerts[0]
        reason, *details = alert.body.split("\n")
        severity_and_time = _severity_and_time(alert, language)
        full_text = f"{alert.body}\n{severity_and_time}"
        lines = [reason, severity_and_time, *details]  # by importance, in case the last lines must be cut
        compose_body = partial(fit_lines, full_text, lines, language)
        return fit_message(title, limit, compose_body, footer)
    compose_body = partial(_fit_alerts, alerts, plain_title, language)
    if others:
        are_ends = alerts[0].event in BAD and all(alert.is_end for alert in others)
        title = language(Reason("title_with_ends" if are_ends else "title_of_several", title=title, count=len(others)))
    return fit_message(title, limit, compose_body, footer)


def _with_newest_outcomes(alerts: Sequence[Alert]) -> list[Alert]:
    """Of the recoveries that tell how an incident has gone, only the newest knows."""

    def tells_outcome(alert: Alert) -> bool:
        is_told = any(sentence in alert.about_incident for sentence in _sentences(alert))
        return is_told and alert.event not in BAD and bool(alert.incident_id)

    oldest_first = sorted(filter(tells_outcome, alerts), key=lambda alert: alert.at)
    outcomes = {alert.incident_id: alert.about_incident for alert in oldest_first}

    def updated(alert: Alert) -> Alert:
        outcome = outcomes[alert.incident_id]
        others = [sentence for sentence in _sentences(alert) if sentence not in alert.about_incident]
        return _with_sentences(replace(alert, about_incident=outcome), [*outcome, *others])

    return [
        updated(alert) if tells_outcome(alert) and alert.about_incident != outcomes[alert.incident_id] else alert
        for alert in alerts
    ]


def _without_repeats(alerts: Sequence[Alert]) -> Iterator[Alert]:
    """What concerns the users of an incident is said only in its first paragraph."""
    headlines = set()
    told: set[tuple[str, Reason]] = set()
    for alert in alerts:
        sentences = _sentences(alert)
        news = [sentence for sentence in sentences if (alert.incident_id, sentence) not in told]
        told.update((alert.incident_id, sentence) for sentence in alert.about_incident if sentence in news)
        headline = dict(alert.reasons.title.parameters).get("headline") if alert.reasons else None
        shortened = alert if news == sentences else _with_sentences(alert, news)
        yield _as_detail(shortened, has_body=True) if headline in headlines else shortened
        headlines.add(headline)


def _sentences(alert: Alert) -> list[Reason]:
    return list(sentences_of(alert.reasons.body)) if alert.reasons else []


def _with_sentences(alert: Alert, sentences: Sequence[Reason]) -> Alert:
    body = Reason("message", sentences=tuple(sentences))
    return replace(alert, reasons=alert.reasons and replace(alert.reasons, body=body))


def _titled_with_result(alert: Alert) -> Alert:
    reasons = alert.reasons and replace(alert.reasons, title=_with_result(alert.reasons.title, [alert]))
    return replace(alert, reasons=reasons)


def _with_result(title: Reason, alerts: Sequence[Alert]) -> Reason:
    """Adds what the checks have got, such as "HTTP 502", if that is the same for all these alerts."""
    result, *others = {alert.result for alert in alerts}
    if result is None or others or "cause_location" in title.codes:  # that title has the cause already
        return title
    parameters = dict(title.parameters)
    if title.code == "users_first":
        return Reason(title.code, **parameters | {"title": Reason("located", where=parameters["title"], cause=result)})
    if title.code in ("site_is_down", "sites_are_down"):  # at the end, it would seem to be that of the replacement
        return Reason(title.code, **parameters, cause=result)
    if title.code == "server_is_down":  # it ends with a remark already
        return Reason("located", where=title, cause=result)
    return Reason("fault_with_cause", title=title, cause=result)


def _cause_of(alert: Alert) -> Reason | None:
    """The sentence that says why an address or a pool is down."""
    return next((sentence for sentence in _sentences(alert) if sentence.code == "is_down"), None)


def _with_cause_first(alert: Alert) -> Alert:
    """The title has said what has failed, so the body begins with why. An example keeps its cause."""
    if not alert.reasons:
        return alert
    sentences = _sentences(alert)
    if (cause := _cause_of(alert)) and "server_as_example" not in alert.reasons.body.codes:
        sentences.remove(cause)
        sentences.insert(0, Reason("cause_is", cause=dict(cause.parameters)["cause"]))
    sentences.sort(key=lambda sentence: sentence.code != "check_of_foreign_name")
    return _with_sentences(alert, sentences)


def _begins_failure(alert: Alert) -> bool:
    """Whether an address or a pool was well before this alert, so that no earlier message has told of its failure."""
    return bool(alert.change and alert.change.before) and alert.event in BAD and not alert.continues_failure


def _without_consequences(alerts: Sequence[Alert]) -> list[Alert]:
    """Leaves out the alerts of pools that have failed or recovered with one of these addresses, or in its incident."""
    addresses = {(alert.key, alert.event in BAD) for alert in alerts if alert.kind == "address"}
    incidents = {(alert.incident_id, alert.event in BAD) for alert in alerts if alert.kind == "address"}
    is_fault_told = any(_warns_of_fault(alert) for alert in alerts if alert.kind == "address")

    def follows_from_address(alert: Alert) -> bool:
        if _warns_of_fault(alert) and not is_fault_told:
            return False
        if alert.kind == "pool" and alert.incident_id and (alert.incident_id, alert.event in BAD) in incidents:
            return True
        has_own_outcome = alert.event not in BAD and bool(alert.about_incident)
        causes = ((address, alert.event in BAD) for address in alert.caused_by_addresses)
        return not (has_own_outcome or addresses.isdisjoint(causes))

    return [alert for alert in alerts if not follows_from_address(alert)]


def _warns_of_fault(end: Alert) -> bool:
    return end.reasons is not None and end.reasons.title.code == "passes_with_fault"


def _by_server(alerts: Sequence[Alert]) -> list[Alert]:
    """Joins the alerts that say the same about addresses of one server."""
    groups: dict[Hashable, list[Alert]] = {}
    for alert in alerts:
        fault = (alert.parts[0].server.name, fault_of(alert.reasons.title)) if alert.parts and alert.reasons else None
        groups.setdefault((fault or alert.id, alert.event), []).append(alert)
    return [_joined(group) for group in _across_servers(groups.values())]


def _across_servers(groups: Iterable[list[Alert]]) -> Iterator[list[Alert]]:
    """Unites the groups that say the same about a name on all its servers."""
    by_names: dict[Hashable, list[list[Alert]]] = {}
    for group in groups:
        first = group[0]
        parts = _parts_of(group)
        key: Hashable = first.id
        if parts and first.reasons and name_fault_of(parts):
            key = parts[0].faults.names_on(part.address for part in parts), fault_of(first.reasons.title)
        by_names.setdefault(key, []).append(group)
    for related in by_names.values():
        united = [alert for group in related for alert in group]
        fault = name_fault_of(_parts_of(united)) if len(related) > 1 else None
        yield from [united] if fault and fault.is_everywhere else related


def _parts_of(alerts: Iterable[Alert]) -> tuple[ServerPart, ...]:
    return tuple(part for alert in alerts for part in alert.parts)


def _knowledge_of(recovery: Alert) -> tuple[bool, float]:
    """The sort key that puts a recovery with the newest outcome last."""
    return bool(recovery.about_incident), recovery.at


def _joined(alerts: Sequence[Alert]) -> Alert:
    """The worst failure leads, or the newest recovery, which knows how the incident has ended."""
    first = alerts[0] if alerts[0].event in BAD else max(alerts, key=_knowledge_of)
    if not (first.parts and first.reasons):
        return first
    parts = _parts_of(alerts)
    incident = next((title for title in _incidents_of(alerts) if title.headline), first.incident)
    headline = incident.headline if incident and len(alerts) > 1 else None
    result = first.result if all(alert.result == first.result for alert in alerts) else None
    reasons = paragraph(first.reasons, parts, headline)
    return replace(first, reasons=reasons, parts=parts, incident=incident, result=result)


def _servers_of_first_incident(alerts: Sequence[Alert]) -> list[Alert]:
    """The alerts of the servers that have failed, or recovered, in the same incident as the first one."""
    first = alerts[0]
    if first.kind != "address" or first.is_unchecked or not (first.incident and first.incident.id):
        return []
    alike = (alert for alert in alerts if alert.event is first.event and not alert.is_unchecked)
    return [alert for alert in alike if alert.incident_id == first.incident_id]


def _title_of_servers(servers: Sequence[Alert]) -> Reason:
    """Such as "www.example.com is down for all users (failure of a, b, c)"."""
    incidents = _incidents_of(servers)
    headline = next((incident.headline for incident in incidents if incident.headline), None)
    if headline and headline.code in _ABOUT_CHECKS:
        return headline
    title = next((incident.cause for incident in incidents if incident.cause), _listed(servers))
    if len(servers) > MAX_SERVER_LINES and "cause_site" in title.codes:  # the body has examples
        title = _counted(title)
    return Reason("users_first", headline=headline, title=title) if headline else title


def _counted(cause: Reason) -> Reason:
    parameters = dict(cause.parameters)
    if "cause" in parameters:
        return _counted(parameters["cause"])
    return Reason("many_servers_fail", count=len(parameters["servers"]) + parameters.get("more", 0))


def _title_of_site(servers: Sequence[Alert]) -> Reason | None:
    """Such as "Frankfurt is down: its users get Virginia", or "Frankfurt is up again"."""
    plain = [alert for alert in servers if _is_plain(alert)]
    parts = _parts_of(plain)
    incidents = _incidents_of(servers)
    headline = next((incident.headline for incident in incidents if incident.headline), None)
    if not parts or (headline and headline.code in _ABOUT_CHECKS):
        return None
    if servers[0].event in BAD:
        return incidents[0].site if incidents and any(part.is_server_down for part in parts) else None
    addresses = {part.address for part in parts}.union(*{part.returned for part in parts})
    title = site_recovery(sorted(addresses), parts[-1].faults.config)
    return Reason("users_first", headline=headline, title=title) if title and headline else title


def _is_plain(alert: Alert) -> bool:
    """Whether the alert says no more than that a server is down, or up again."""
    codes = alert.reasons.title.codes if alert.reasons else frozenset()
    is_qualified = not codes.isdisjoint({"in_drill", "and_stable"})
    return not (is_qualified or codes.isdisjoint({"address_fails", "server_is_down", "address_passes"}))


def _listed(servers: Sequence[Alert]) -> Reason:
    names = [subject_of(alert.parts) if alert.parts else alert.key for alert in servers]
    code = "servers_fail" if servers[0].event in BAD else "servers_pass"
    return Reason(code, names=tuple(names[:MAX_IN_TITLE]), more=len(names[MAX_IN_TITLE:]) or None)


def _summed_up(servers: Sequence[Alert], title: Reason) -> Alert:
    """One alert for the servers: a line for each kind of fault, and the details of the first server."""
    first = servers[0]
    if first.reasons is None:
        return first
    if len(servers) == 1:
        is_named = title.code == "site_is_down" and "site" not in dict(title.parameters)["name"].codes
        sentences = [first.reasons.body] if is_named else [first.reasons.title, first.reasons.body]
    elif first.event not in BAD and all(map(_is_plain, servers)):
        details = example_sentences(first.reasons.body, ())
        sentences = [sentence for sentence in details if sentence.code != "is_available"] or [_listed(servers)]
    elif len(servers) <= MAX_IN_TITLE and (cause := _common_cause(servers)):
        names = tuple(with_endpoints(alert.parts) for alert in servers)
        details = common_sentences(first.reasons.body, _parts_of(servers))
        failure = Reason("addresses_down", addresses=names, cause=dict(cause.parameters)["cause"])
        sentences = [failure, *_names_of_incident(servers), *details]
    else:
        example = Reason("server_as_example", title=first.reasons.title)
        details = example_sentences(first.reasons.body, _parts_of(servers))
        sentences = [*_names_of_incident(servers), *_counts(servers), example, *details]
    severity = Severity.CRITICAL if any(alert.is_critical for alert in servers) else first.severity
    return replace(first, reasons=AlertReasons(title, Reason("message", sentences=tuple(sentences))), severity=severity)


def _common_cause(servers: Sequence[Alert]) -> Reason | None:
    """None unless all are simply down, for the same reason."""
    cause, *others = {_cause_of(alert) if alert.parts and _is_plain(alert) else None for alert in servers}
    return None if others else cause


def _names_of_incident(servers: Sequence[Alert]) -> list[Reason]:
    """The headline, if the title has a site in its place."""
    return [incident.headline for incident in _incidents_of(servers)[:1] if incident.site and incident.headline]


def _counts(servers: Sequence[Alert]) -> Iterator[Reason]:
    if plain := list(filter(_is_plain, servers)):
        yield _listed(plain)
    titles: dict[Hashable, list[Reason]] = {}
    for alert in servers:
        if alert.reasons and not _is_plain(alert):
            titles.setdefault(fault_of(alert.reasons.title), []).append(alert.reasons.title)
    for first, *others in titles.values():
        yield Reason("title_of_several", title=first, count=len(others)) if others else first


def _incidents_of(alerts: Sequence[Alert]) -> list[IncidentTitle]:
    """The newest first. Who gets the alerts of all teams reads of the whole incident. The cause of one part is not that
    of several."""
    incidents = [alert.incident for alert in sorted(alerts, key=lambda alert: -alert.at) if alert.incident]
    parts = {incident.readers for incident in incidents if incident.readers}
    readers = frozenset().union(*parts)
    wholes = [incident.whole for incident in incidents if incident.whole and incident.whole.readers <= readers]
    if wholes:
        return wholes
    return [
        incident if incident.readers == readers else incident._replace(cause=None, site=None) for incident in incidents
    ]


def _as_details(servers: Sequence[Alert], title: Reason) -> list[Alert]:
    """The alerts below a common title. Failures come first if they concern the name in that title, which is the
    busiest. Of several recoveries, only the newest knows how the incident has ended."""
    if servers[0].event not in BAD:
        newest, *earlier = sorted(servers, key=_knowledge_of, reverse=True)
        return [_as_detail(newest, has_body=True), *(_as_detail(alert, has_body=False) for alert in earlier)]
    name = _leading_name(title)
    of_name = [alert for alert in servers if name and alert.reasons and _leading_name(alert.reasons.title) == name]
    numbers_of_name = {alert.number for alert in of_name}
    ordered = [*of_name, *(alert for alert in servers if alert.number not in numbers_of_name)]
    in_full = next((len(group) for group in (servers, of_name) if 0 < len(group) <= MAX_IN_FULL), 1)
    return [_as_detail(alert, has_body=position < in_full) for position, alert in enumerate(ordered)]


def _leading_name(title: Reason) -> str:
    """The name with which a title begins; empty unless it begins with users."""
    if title.code != "users_first":
        return ""
    headline = dict(dict(title.parameters)["headline"].parameters)
    subject = dict(headline["names"].parameters) if "names" in headline else headline
    return str(subject.get("name", ""))


def _as_detail(alert: Alert, *, has_body: bool) -> Alert:
    if alert.reasons is None:
        return alert
    title = alert.reasons.title
    if title.code == "users_first":
        title = dict(title.parameters)["title"]
    detail = replace(alert, reasons=AlertReasons(title, alert.reasons.body))
    return detail if has_body else _with_sentences(detail, ())


def _footer(alerts: Sequence[Alert], language: Language) -> str:
    """The last line of a message: a link to the console's page of the incident, the address or the pool, or else to its
    Home page. If no console URL is set, a message about a problem names the command that shows it."""
    first_alert = alerts[0]
    if not first_alert.console_url:
        has_problem = any(alert.event in BAD for alert in alerts)
        return "\n" + language(Reason("see_troubleshooting")) if has_problem else ""
    if first_alert.users:
        return f"\n{first_alert.console_url}/incidents/{first_alert.users.incident}"
    section = {"address": "addresses", "pool": "pools"}.get(first_alert.kind)
    if section and len(alerts) == 1:
        return f"\n{first_alert.console_url}/{section}/{quote(first_alert.key, safe='')}"
    return f"\n{first_alert.console_url}/"


def _fit_alerts(alerts: Sequence[Alert], title: str, language: Language, fits: Fits) -> str:
    """The body for several alerts. A failure that is the `title` of the message begins with its cause.

    The body has all alerts in full if they are few and fit. Otherwise it has one line each for the first. If not
    even one line fits, the body is the title of the first alert.
    """

    def first_lines(line_count: int) -> str:
        left_out = Reason("alerts_left_out", count=len(lines) - line_count)
        return "\n".join([*lines[:line_count], language(left_out)])

    lines = [without_middle(f"{_severity_and_time(alert, language)} {alert.title}", fits_title) for alert in alerts]
    blocks = [f"{alert.title}\n{alert.body}\n{_severity_and_time(alert, language)}" for alert in alerts if alert.body]
    short_lines = [line for alert, line in zip(alerts, lines, strict=True) if not alert.body]
    full_text = "\n\n".join(filter(None, [*blocks, "\n".join(short_lines)]))
    if alerts[0].event in BAD:
        full_text = full_text.removeprefix(f"{title}\n")
    for body in (full_text, "\n".join(lines)):
        if len(alerts) <= MAX_ALERTS and fits(body):
            return body
    line_count = largest_fitting(min(len(lines) - 1, MAX_ALERTS), lambda line_count: fits(first_lines(line_count)))
    return first_lines(line_count) if line_count else without_middle(alerts[0].title, fits)


def _by_importance(alerts: Sequence[Alert]) -> list[Alert]:
    """Sorts alerts: critical problems, other problems, and recoveries. What hurts users comes before node problems.

    A server that returns without its page comes before the other recoveries, so that no title calls the name back.
    """

    def rank(alert: Alert) -> tuple[int, ...]:
        leads_with_users = alert.reasons is not None and alert.reasons.title.code == "users_first"
        is_recovery = alert.event not in BAD
        has_site_fault = alert.reasons is not None and "passes_with_fault" in alert.reasons.title.codes
        urgency = alert.users is None, not alert.is_critical, not leads_with_users, _RANK[alert.event]
        return is_recovery, not has_site_fault, *urgency

    return sorted(alerts, key=rank)


def _severity_and_time(alert: Alert, language: Language) -> str:
    """Severity and local time, such as `Critical, 2026-01-02 11:04:05 UTC+08:00`."""
    if alert.is_warning:
        return language(Reason("critical_at" if alert.is_critical else "warning_at", at=alert.at))
    if alert.is_unchecked:
        return language(Reason("alert_ended_at", at=alert.at))
    return language(Reason("checked_at" if alert.problem == REMINDER else "resolved_at", at=alert.at))
