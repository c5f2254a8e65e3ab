"""The end of an alert waits for its message. This brings it up to date when that is sent."""

from collections.abc import Sequence
from dataclasses import replace
from functools import cache, partial

from trunkline.alerts.alert import Alert
from trunkline.alerts.changes import addresses_of
from trunkline.alerts.servers import sentences_of
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD
from trunkline.health.events import AlertReasons, StatusChange, StatusRecord, status_sentences
from trunkline.impact.history.news import IncidentNews, UserNews
from trunkline.impact.history.parts import Parts
from trunkline.reasons.reason import Reason


def withdrawal_message(kind: str, key: str, *, exists: bool) -> AlertReasons:
    """The end of the alert about an address or a pool that is disabled, or no longer exists."""
    return AlertReasons(Reason("alert_disabled" if exists else "alert_deleted", **{kind: key}), Reason("no_recovery"))


def as_withdrawn(end: Alert, *, exists: bool) -> Alert:
    """The end for a subject that is now disabled or deleted. That a check has seen a server recover remains true."""
    if end.kind == "address" and not end.is_unchecked:
        return end
    if end.is_withdrawal and not exists and end.reasons and end.reasons.title.code == "alert_deleted":
        return end  # it has the name of its machine
    return replace(end, parts=()).saying(withdrawal_message(end.kind, end.key, exists=exists))


def as_recovered(end: Alert, recovery: StatusChange, config: Config) -> Alert:
    """The end for a subject whose edit was undone, and that does not fail."""
    body = Reason("message", sentences=tuple(status_sentences(recovery)))
    if recovery.is_moved:  # the status may still quote the last check of the former machine
        body = Reason("no_recovery")
    members = addresses_of(recovery.subject, config) if end.kind == "pool" else ()
    return replace(end, parts=(), caused_by_addresses=tuple(members)).saying(AlertReasons(_title(recovery), body))


def with_site_fault(end: Alert, fault: Reason) -> Alert:
    """The end for a subject whose checks now pass with a 4xx status or a refused certificate."""
    title = Reason("passes_with_fault", **{end.kind: end.key})
    return end.saying(AlertReasons(title, Reason("fault_remains", cause=fault)))


def _title(recovery: StatusChange) -> Reason:
    kind, key = recovery.subject
    if recovery.is_unchecked:
        return Reason("up_unchecked", **{kind: key})
    if kind == "pool":
        return Reason("pool_back", pool=key)
    return Reason("alert_moved" if recovery.is_moved else "address_passes", address=key)


def outcome_below(title: Reason, news: UserNews, now: float) -> tuple[Reason, ...]:
    """The sentences with which a recovery begins. A single server has the length of its incident in its title."""
    is_of_one_server = len(news.incident.server_causes or news.incident.causes) == 1
    return news.outcome(now, has_length=is_of_one_server and "recovered_after" in title.codes)


def with_logged_outcome(alert: Alert) -> Alert:
    """The log does not mark the outcome with which a recovery begins. Its last sentence is the incident's length."""
    sentences = tuple(sentences_of(alert.reasons.body)) if alert.reasons and alert.event not in BAD else ()
    for count, sentence in enumerate(sentences[:2], start=1):
        if sentence.code in ("incident_lasted", "incident_began"):
            return replace(alert, about_incident=sentences[:count])
    return alert


def with_present_incidents(alerts: Sequence[Alert], news: IncidentNews, config: Config, now: float) -> list[Alert]:
    """The alerts of a message. While its recoveries have waited, their incidents have gone on or ended."""
    parts = Parts(config)
    news_for = cache(lambda readers: news.limited_to(partial(parts.part_of, readers=readers)))

    def updated(alert: Alert) -> Alert:
        if alert.event in BAD or alert.kind not in ("address", "pool") or not alert.reasons:
            return alert
        own_news = news_for(parts.readers_of([(alert.kind, alert.key)]))
        title = alert.reasons.title
        if alert.incident and alert.incident.headline:
            headline = own_news.brought_up_to_date(alert.incident.headline, alert.incident.id)
            alert = replace(alert, incident=alert.incident._replace(headline=headline))
            if title.code == "users_first":
                title = Reason(title.code, **dict(title.parameters) | {"headline": headline})
        sentences = list(sentences_of(alert.reasons.body)) if alert.reasons else []
        others = [sentence for sentence in sentences if sentence not in alert.about_incident]
        present = own_news.of_incident(alert.incident_id) if others != sentences else None
        outcome = outcome_below(title, present, now) if present else ()
        body = Reason("message", sentences=(*outcome, *others) if present else tuple(sentences))
        return replace(alert, about_incident=outcome, reasons=AlertReasons(title, body))

    return list(map(updated, alerts))


def with_present_status(end: Alert, status: StatusRecord) -> Alert:
    """A server is up as soon as most locations say so. By now the others may have found it up too."""
    if not (end.change and end.reasons) or end.change.status == status:
        return end
    first, *others = status_sentences(end.change)
    sentences: list[Reason] = []
    for sentence in sentences_of(end.reasons.body):
        if sentence == first:
            sentences += status_sentences(replace(end.change, status=status))
        elif sentence not in others:
            sentences.append(sentence)
    return replace(end, reasons=replace(end.reasons, body=Reason("message", sentences=tuple(sentences))))
