"""The report about an incident, as sentences that the command line and the console write in the user's language."""

import math
from collections.abc import Iterator, Sequence
from operator import attrgetter

from trunkline.reasons.durations import duration
from trunkline.reasons.reason import Reason
from trunkline.results.incidents import Bounds, LineAvailability, LoggedIncident, NameAvailability, Timeline
from trunkline.results.incidents import length_of as length_of
lazy from trunkline.documents.line_summary import merge_regions


def report_of(incident: LoggedIncident) -> Reason:
    """The whole report, with one fact in each line."""
    more_names = incident.name_count - len(incident.names)
    names = incident.typed_names or incident.names
    timelines = () if _is_unproven(incident) else distinct_timelines(merged_timelines(incident))
    sentences = (
        Reason("report_title", id=incident.id, summary=incident.summary_reason),
        Reason("report_names", names=tuple(names), more=more_names or None),
        *(_time_without_service(incident, timeline) for timeline in timelines),
        *causes_of(incident),
        *course_of(incident),
        Reason("report_method"),
    )
    return Reason("message", sentences=sentences)


def _time_without_service(incident: LoggedIncident, timeline: Timeline) -> Reason:
    proven_levels = {period.level for period in timeline.periods if not period.is_unproven}
    is_proven = all(period.level in proven_levels for period in timeline.periods)
    code = "report_users" if is_proven else "report_users_unproven"
    return Reason(code, users=users_of(timeline), length=incident.length_on(timeline))


def causes_of(incident: LoggedIncident) -> Iterator[Reason]:
    """What the failures share, unless it is just one server, and a sentence for each of them."""
    is_single = incident.cause_kind == "server" and len(incident.shown_causes) == 1
    is_site = incident.cause_reason is not None and incident.cause_reason.code == "cause_lost_site"
    if incident.cause_reason and (is_site or not is_single) and incident.cause_kind != "configuration":
        yield Reason("report_shared_cause", cause=incident.cause_reason)
    for cause in incident.shown_causes:
        kind = None if cause.title else cause.kind.replace("_", " ")
        name = cause.title or cause.name
        yield Reason("report_cause", kind=kind, name=name, cause=cause.reason, beside=cause.shown_beside or None)
    if more := incident.further_causes:
        yield Reason("report_more_causes", count=more)
    if incident.partial_reason:
        yield incident.partial_reason


def course_of(incident: LoggedIncident) -> Iterator[Reason]:
    """The times of an incident from its beginning to its end, and then the periods without reports."""
    yield Reason("report_began", time=_time_of(incident.began))
    if incident.began.low < incident.began.high:  # otherwise an operator's change has caused it
        yield Reason("report_first_check", at=math.ceil(incident.began.high))
        yield Reason("report_detected", at=math.ceil(incident.detected))
    had_nowhere_to_move = _is_unproven(incident) and incident.level == "down"
    if incident.answer_changed and not had_nowhere_to_move:
        yield Reason("report_answer_changed", at=math.ceil(incident.answer_changed))
    ended = Reason("report_ended", time=_time_of(incident.ended)) if incident.ended else Reason("report_not_ended")
    expired = None if had_nowhere_to_move else incident.caches_expired
    is_over_before_expiry = incident.ended is not None and incident.ended.high < (expired or 0)
    expiry = [Reason("report_caches_expired", at=math.ceil(expired))] if expired else []
    yield from (ended, *expiry) if is_over_before_expiry else (*expiry, ended)
    for gap in incident.gaps:
        first = _at(gap.since)
        last = _at(gap.until) if gap.until else None
        if gap.location:
            yield Reason("report_gap", location=gap.location, first=first, last=last)
        else:
            yield Reason("report_stop", first=first, last=last)
    if abs(incident.clock_step) >= 1:
        code = "report_clock_ahead" if incident.clock_step > 0 else "report_clock_back"
        yield Reason(code, length=duration(abs(incident.clock_step)))


def merged_timelines(incident: LoggedIncident) -> list[Timeline]:
    """The timelines, with one for all regions that share a summary."""
    merged = {(timeline.regions or timeline.line, timeline.periods): timeline for timeline in incident.timelines}
    return list(merged.values())


def availability_rows(availability: NameAvailability) -> list[tuple[LineAvailability, Reason | None]]:
    """The availability of each line. Regions with the same figures share a row, which has their summary."""
    lines = availability.lines if availability.was_enabled else ()
    return merge_regions(lines, attrgetter("line"), attrgetter("seconds", "interrupted", "unknown"))


def users_of(timeline: Timeline) -> Reason:
    """Whose timeline this is."""
    is_partial = all(period.is_partial for period in timeline.periods)
    if timeline.regions:
        return Reason("some_users_in" if is_partial else "users_in", regions=timeline.regions)
    if timeline.line == "any":
        return Reason("some_users" if is_partial else "all_users")
    if timeline.line == "default":
        return Reason("some_other_users" if is_partial else "other_users")
    return Reason("some_users_on" if is_partial else "users_on", lines=(timeline.line,))


def percent_text(percent: float) -> str:
    """An availability, rounded down so that only a name without any interruption has 100 %. Each decimal is shown
    only where it matters: 70 %, 98.7 %, 99.87 %, 99.987 %."""
    if percent >= 100:
        return "100 %"
    decimals = sum(percent >= limit for limit in (90, 99, 99.9))
    return f"{math.floor(percent * 10**decimals) / 10**decimals:.{decimals}f} %"


def _is_unproven(incident: LoggedIncident) -> bool:
    return incident.partial_reason == Reason("report_unproven")


def distinct_timelines(timelines: Sequence[Timeline]) -> list[Timeline]:
    """The timelines without those that add nothing to the timeline of all users."""
    first, *others = timelines
    if first.line != "any" or any(period.is_partial for period in first.periods):
        return list(timelines)
    return [first, *(timeline for timeline in others if timeline.seconds.high > first.seconds.high)]


def _time_of(bounds: Bounds) -> Reason:
    if bounds.low == bounds.high:
        return _at(bounds.low)
    return Reason("between_times", first=_at(bounds.low), last=_at(math.ceil(bounds.high)))


def _at(time: float) -> Reason:
    return Reason("at_time", at=time)
