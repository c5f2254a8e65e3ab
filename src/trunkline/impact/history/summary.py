"""Sums up the failures of an incident: who had no service, and why."""

import math
from collections import Counter, defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import replace
from functools import cache, lru_cache
from heapq import nsmallest

from trunkline.documents.config import Config
from trunkline.documents.line_summary import summarise_lines
from trunkline.documents.regions import subregions
from trunkline.documents.regions import within as within_region
from trunkline.documents.servers import Title
from trunkline.documents.sites import CHINA
from trunkline.health.by_line import category_of
from trunkline.impact.history.exposure import Audience, Exposure
from trunkline.impact.history.failures import Failure, Interruption
from trunkline.impact.history.incident import Incident, last_end
from trunkline.impact.history.timelines import (
    outage_spans,
    seconds_without_service,
    timelines_of,
    total_length,
)
from trunkline.impact.problems.effects import ANY
from trunkline.impact.problems.faults import Faults
from trunkline.impact.problems.proof import failing_name
from trunkline.impact.problems.server_problems import first_names
from trunkline.impact.typed_names import Naming, with_subject
from trunkline.lines.catalogue import DEFAULT, LARGE_CARRIERS, Category
from trunkline.reasons.reason import Reason, several
from trunkline.results.incidents import (
    LEVELS,
    Bounds,
    Cause,
    LoggedIncident,
    ReportGap,
    at_least,
    length_of,
)

MAX_LISTED = 20
"""The number of causes and gaps that are listed for an incident."""


MAX_NAMED_LINES = 5
"""The number of lines that a sentence names."""


MAX_SPREAD = 20.0
"""Seconds by which the time of some users, or unproven time, may exceed the length in a summary without a remark."""


ALL_USERS = Reason("all_users")


def described(incident: Incident, gaps: Iterable[ReportGap], now: float, naming: Naming) -> LoggedIncident | None:
    """The incident as the API returns it. None if no user had to do without service."""
    failures = incident.failures
    interruptions = incident.interruptions
    if not interruptions:
        return None
    expiry = last_end([period.expiry for period in interruptions])
    repeats = max(Counter(failure.cause for failure in failures if not failure.is_continued).values(), default=1)
    renamed = incident.under_present_names(naming.config)
    shown = naming.shown(frozenset(period.names for period in interruptions))
    timelines = timelines_of(interruptions, now)
    partial = incident.worst_partial_failure
    summary = _summary(incident, now, naming)
    if partial and incident.failed_percent:
        summary = _about_checks("with_failed_checks", partial, summary=summary)
    elif repeats > 1:
        summary = Reason("in_failures", summary=summary, count=repeats)
    until = incident.ended.high if incident.ended else now
    overlapping = [gap for gap in gaps if gap.since < until and incident.began.low < (gap.until or now)]
    cause = incident.cause(naming.config)
    (half_dead,) = naming.config.servers.titles([partial.cause[1]]) if partial else [None]
    doubt = _about_checks("report_partial", partial, name=half_dead) if partial else None
    return LoggedIncident(
        id=incident.id,
        level=min((period.audience.level for period in interruptions), key=LEVELS.index),
        summary=str(summary),
        summary_reason=summary,
        names=shown.names,
        name_count=shown.total,
        causes=_causes(renamed.failures),
        server_causes=_server_causes(renamed, naming.config),
        cause_count=len(renamed.objects),
        failures=repeats,
        began=incident.began,
        detected=incident.detected,
        answer_changed=min((time for failure in failures for time in _moves(failure)), default=None),
        caches_expired=expiry.high if expiry else None,
        ended=incident.ended,
        down_seconds=total_length(outage_spans(incident.proven, now)),
        timelines=timelines,
        gaps=tuple(overlapping[-MAX_LISTED:]),
        typed_names=tuple(failed_name(name, incident, naming) for name in shown.names),
        lines=incident.lines,
        down_lines=incident.down_lines,
        present_level=None if incident.ended else incident.level,
        cause_kind=cause.kind,
        cause=str(cause.reason),
        cause_reason=cause.reason,
        revision=incident.revision,
        failed_percent=incident.failed_percent,
        clock_step=max((failure.clock_step for failure in failures), key=abs),
        partial_reason=Reason("report_unproven") if incident.is_unproven and incident.has_failed_check else doubt,
    )


def failed_name(name: str, incident: Incident, naming: Naming) -> str:
    """What users type for a name of an incident: of several such names, one that its checks have proved to fail."""
    of_checks = (failure for failure in incident.failures if failure.cause[0] == "address" and not failure.is_of_page)
    return failing_name(name, ((failure.cause[1], failure.reason) for failure in of_checks), naming.config)


def longest_time(interruptions: Sequence[Interruption], now: float) -> Bounds:
    """The time without service on the line that has had most."""
    return max((timeline.seconds for timeline in timelines_of(interruptions, now)), key=lambda seconds: seconds.high)


def _about_checks(code: str, partial: Failure, **parameters: object) -> Reason:
    """A sentence with the share of failed checks, and how many locations have seen them."""
    failing = partial.failing_locations or None
    return Reason(code, percent=partial.failed_percent, failing=failing, count=partial.locations or None, **parameters)


def common_audiences(groups: Iterable[Exposure | Interruption]) -> set[Audience]:
    """The users that all these names have lost. One further audience stands for those of only some names."""
    names_of: defaultdict[Audience, set[frozenset[str]]] = defaultdict(set)
    for group in groups:
        names_of[group.audience._replace(level="down", is_unproven=False)].add(group.names)
    count = cache(lambda sets: len(frozenset().union(*sets)))
    total = count(frozenset().union(*names_of.values()))

    def is_common(audience: Audience) -> bool:
        if count(frozenset(names_of[audience])) == total:
            return True
        wider = (other for other in names_of if other.includes(audience) and other.is_partial <= audience.is_partial)
        return count(frozenset().union(names_of[audience], *map(names_of.__getitem__, wider))) == total

    common = set(filter(is_common, names_of))
    return common if len(common) == len(names_of) else common | {Audience("down", ANY, is_partial=True)}


def users_in_words(audiences: Iterable[Audience]) -> Reason:
    """Who these users are, such as "users on China Mobile and some others"."""
    distinct = frozenset(audiences)
    lines = {audience.line for audience in distinct}
    whole_lines = {audience.line for audience in distinct if not audience.is_partial}
    named = sorted(lines - {ANY, DEFAULT})
    if ANY in whole_lines:
        return ALL_USERS
    if any(audience.regions for audience in distinct):
        return _users_in_regions(distinct)
    if not named:
        return Reason("other_users" if DEFAULT in whole_lines else "some_users")
    others = None
    if lines & {ANY, DEFAULT} or len(named) > MAX_NAMED_LINES:
        others = Reason("others" if DEFAULT in whole_lines else "some_others")
    code = "some_users_on" if whole_lines.isdisjoint(named) else "users_on"
    return Reason(code, lines=tuple(named[:MAX_NAMED_LINES]), others=others)


@lru_cache(256)
def _users_in_regions(audiences: frozenset[Audience]) -> Reason:
    """Locations on carriers notice a failure first. A carrier is named only if the regions do not account for it."""
    named = {audience for audience in audiences if audience.regions}
    has_china = any(audience.line == CHINA and not audience.excluded for audience in named)
    others = None
    for audience in audiences - named:
        if audience.line in (ANY, DEFAULT):
            others = Reason("some_others")
        elif category_of(audience.line) is not Category.ISP or not (audience.is_partial or has_china):
            named.add(audience)
    whole = _lines_of(audience for audience in named if not audience.is_partial)
    if whole and {audience.line for audience in audiences}.issuperset(LARGE_CARRIERS):
        whole = _lines_of(named)  # no carrier was spared: their users were only moved at different times
    partial = _lines_of(named) - whole
    if partial:
        others = Reason("some_users_in", regions=summarise_lines(partial, among=subregions()), others=others)
        if not whole:
            return others
    return Reason("users_in", regions=summarise_lines(whole, among=subregions()), others=others)


def _lines_of(audiences: Iterable[Audience]) -> frozenset[str]:
    return frozenset().union(*(audience.regions or within_region(audience.line) for audience in audiences))


def _moves(failure: Failure) -> Iterator[float]:
    """When users got another server. Those who were kept on it did not, if it has recovered or the period goes on."""
    beginnings = {period.began.high for period in failure.interruptions}
    recovered = failure.ended.low if failure.ended else math.inf
    for period in failure.interruptions:
        if period.cleared is None or period.audience.level == "down":
            continue
        if period.audience.level == "failover" or (period.cleared < recovered and period.cleared not in beginnings):
            yield period.cleared


def outage_in_words(
    name: str, count: int, groups: Collection[Exposure | Interruption], *, has_failed_check: bool
) -> Reason:
    """That users of `count` names have no working server, or only that they may have none."""
    users = users_in_words(common_audiences(groups))
    if not all(group.audience.is_unproven for group in groups):
        return with_subject("down_for_users", name, count, users=users)
    if users == ALL_USERS and has_failed_check:
        return with_subject("check_fails_everywhere", name, count)
    return with_subject("users_may_be_affected", name, count, users=users)


def _summary(incident: Incident, now: float, naming: Naming) -> Reason:
    """One sentence about the worst that has happened. What still lasts comes first, and then what is proven.

    A length in it is the longest time without service. Checks can miss a partial failure for any time and on any line,
    so that has no upper bound.
    """
    interruptions = incident.interruptions

    def rank(period: Interruption) -> tuple[bool, bool, int]:
        return bool(period.ended), period.audience.is_unproven, LEVELS.index(period.audience.level)

    def subject(periods: Sequence[Interruption]) -> tuple[str, int]:
        shown = naming.shown(frozenset(period.names for period in periods))
        return failed_name(shown.names[0], incident, naming), shown.total

    def about(code: str, periods: Sequence[Interruption], **parameters: object) -> Reason:
        return with_subject(code, *subject(periods), users=users_in_words(common_audiences(periods)), **parameters)

    worst_rank = min(map(rank, interruptions))
    worst = [period for period in interruptions if rank(period) == worst_rank]
    is_down = worst[0].audience.level == "down"
    if not worst[0].ended and is_down:
        return outage_in_words(*subject(worst), worst, has_failed_check=incident.has_failed_check)
    if not worst[0].ended:
        return about("users_get_failing_server", worst)
    proven = [period for period in interruptions if not period.audience.is_unproven]
    if not proven:
        code = "may_have_failed" if incident.worst_partial_failure else "effect_unknown"
        return with_subject(code, *subject(interruptions))
    if not incident.worst_partial_failure:
        periods = worst if is_down else proven
        summary = about("was_down" if is_down else "had_no_service_for", periods, **_lengths(proven, periods, now))
        has_all_names = subject(proven)[1] == subject(interruptions)[1]
        is_complete = has_all_names and (is_down or all(period.audience.level != "down" for period in interruptions))
        has_all_time = longest_time(interruptions, now).high <= longest_time(proven, now).high + MAX_SPREAD
        return summary if is_complete and has_all_time else Reason("others_may_have_failed", summary=summary)
    if earlier := [period for period in incident.before_partial_failure if not period.audience.is_unproven]:
        outages = [period for period in earlier if period.audience.level == "down"]
        lengths = _lengths(earlier, outages or earlier, now)
        summary = about("was_down" if outages else "had_no_service_for", outages or earlier, **lengths)
        return Reason("others_may_have_failed", summary=summary)
    certain = [period for period in worst if seconds_without_service([period], 0.0, math.inf, now).low >= 1]
    if not certain:
        return with_subject("may_have_failed", *subject(interruptions))
    least = min(timeline.seconds.low for timeline in timelines_of(certain, now))
    summary = about("was_down" if is_down else "had_no_service_for", certain, length=at_least(least))
    return Reason("others_may_have_failed", summary=summary)


def _lengths(proven: Sequence[Interruption], named: Sequence[Interruption], now: float) -> dict[str, Reason]:
    """The `length` for the users of the `named` periods. If those are all users, some may have had a `longest` one."""
    longest = longest_time(proven, now)
    if users_in_words(common_audiences(named)) == ALL_USERS:
        common = timelines_of(proven, now)[0].seconds
        if longest.high > common.high + MAX_SPREAD and length_of(common) != length_of(longest):
            return {"length": length_of(common), "longest": length_of(longest)}
    return {"length": length_of(longest)}


def _causes(failures: Sequence[Failure]) -> tuple[Cause, ...]:
    of_checks = {failure.cause[1] for failure in failures if not failure.is_of_page}
    names = {failure.cause[1] for failure in failures}
    first_failures = {(failure.cause, failure.is_of_page): failure for failure in reversed(failures)}
    listed = nsmallest(MAX_LISTED, first_failures.values(), key=lambda failure: (failure.detected, failure.cause))
    causes = []
    for failure in listed:
        beside = tuple(name for name in failure.beside if name not in (names if failure.is_of_page else of_checks))
        reason = _without_count(failure.reason)
        causes.append(Cause(*failure.cause, str(reason), reason, beside))
    return tuple(causes)


def _without_count(reason: Reason) -> Reason:
    """A failure is recorded when most locations have found it. Their number then would suggest a routing fault."""
    parameters = dict(reason.parameters)
    if reason.code == "several":
        return several([_without_count(part) for part in parameters["reasons"]])
    cause = parameters.get("cause")
    if not isinstance(cause, Reason):
        return reason
    if reason.code in ("at_locations", "failing_at"):
        return cause
    return Reason(reason.code, **parameters | {"cause": _without_count(cause)})


def _titles_of(addresses: Sequence[str], config: Config) -> Iterator[str]:
    """Each whole server once, and the other addresses by their machines."""
    for server, names in config.servers.grouped(addresses).items():
        is_whole = server.titles(names) == [server.name]
        yield from [server.name] if is_whole else map(config.servers.title, names)


def _server_causes(incident: Incident, config: Config) -> tuple[Cause, ...]:
    """The causes, in which the first failed address of a server stands for its others."""
    removed = (failure for failure in incident.failures if failure.server and failure.cause not in config.documents)
    former = {failure.cause[1]: failure.server for failure in removed}
    by_server: dict[object, list[str]] = {}
    for name in incident.servers:
        by_server.setdefault(former.get(name) or config.servers.of(name), []).append(name)
    groups = {names[0]: names for names in by_server.values()}
    followers = {("address", name) for names in groups.values() for name in names[1:]}
    named = {*groups, *(name for failure in incident.failures for name in failure.beside)}
    if not (followers or former) and all(config.servers.titles([name]) == [name] for name in named):
        return ()
    faults = Faults.in_past(config)
    causes = []
    for cause in _causes([failure for failure in incident.failures if failure.cause not in followers]):
        names = groups[cause.name] if cause.kind == "address" else [cause.name]
        subjects: Sequence[Title] = [former[cause.name]] if cause.name in former else faults.subjects(names)
        title = first_names(subjects) if cause.kind == "address" and subjects != [cause.name] else None
        beside = tuple(name for name in cause.beside if ("address", name) not in followers)
        beside_titles = tuple(_titles_of(beside, config))
        causes.append(replace(cause, beside=beside, title=title, count=len(names), beside_titles=beside_titles))
    return tuple(causes)
