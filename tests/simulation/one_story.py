"""Judges whether the messages and reports of a story make sense together. `promises.py` has P1 to P7.

P8   When all is over, the last message of each channel is a `success`. A service that closes by type closes whenever
     PagerDuty would. A channel for critical alerts has its `success` 90 s after all users have working servers.
P9   No message ends the alerts about a name whose users have no page.
P10  A failure of one name that never pauses is one incident. Its causes are all failing servers. Each figure contains
     the true time by itself, not only in sum.
P11  A recovery gives the incident's duration, and no command. Any other command helps the name that it is given for.
P12  An outage that the checks prove is not called uncertain.
"""

from itertools import pairwise, product
from math import inf

from tests.simulation.installation import CARRIERS
from tests.simulation.name_stage import TIMING, name_of, number_of
from tests.simulation.processes import FIRST_DAY
from tests.simulation.statements import (
    DOUBTS,
    commands_in,
    lengths_in,
    names_of_alerts,
    names_of_problem,
    open_alerts,
    parts_of,
    statements,
    subject_of,
    timeline_of,
)
from tests.simulation.truth import CHECKED, NOTICE_SECONDS, last_seconds, runs

END_SECONDS = NOTICE_SECONDS + 60
"""The manual lets recoveries wait a minute for the other servers of their incident."""

LENGTH_TOLERANCE = 20
"""Seconds by which a stated length may differ from the true one, beyond its rounding."""


def _closes_each_channel(truth):
    stage = truth.stage
    for channel, messages in stage.told.items():
        if messages and messages[-1].type != "success":
            yield f"the last message of '{channel}' is a {messages[-1].type}: '{messages[-1].title}'"
        for time in _times_without_pages(stage.paged[channel]):
            if not any(_last_type(messages, at) == "success" for at in range(int(time), int(time) + NOTICE_SECONDS)):
                yield f"{time:.0f} s: PagerDuty closes '{channel}', which gets no success"
        if keys := _open_pages(stage.paged[channel]):
            yield f"'{channel}' has {len(keys)} open at PagerDuty in the end"
    for run in runs(filter(truth.is_well, truth.seconds), END_SECONDS + truth.calm_seconds):
        time = _last_repair(truth, run.start) + END_SECONDS + truth.calm_seconds
        if time in run and _last_type(stage.told["critical"], time) != "success":
            yield f"{time} s: all users have had working servers since {run.start} s, and 'critical' has no success"


def _last_repair(truth, time):
    """A server that is repaired while recoveries wait for it must prove itself too."""
    for end in sorted(end for _, end in truth.spans):
        if time < end < time + END_SECONDS:
            time = end
    return time


def _last_type(messages, time):
    return next((message.type for message in reversed(messages) if message.at <= time), "success")


def _open_pages(messages):
    keys = set()
    for message in messages:
        keys = keys.difference(message.closes) | {message.opens} - {""}
    return keys


def _times_without_pages(messages):
    """When PagerDuty has closed its last incident, and gets no new one at once."""
    times = pairwise([*(message.at for message in messages), inf])
    for count, (time, next_time) in enumerate(times, 1):
        if not _open_pages(messages[:count]) and next_time > time + NOTICE_SECONDS:
            yield time


def _keeps_alerts_open(truth):
    """It counts once the node has had time to see the failure, or has seen it."""
    for channel, messages in truth.stage.told.items():
        for message in messages:
            ended = names_of_alerts(alert for alert in message.alerts if alert["state"] == "resolved")
            ended -= names_of_alerts(open_alerts(messages, message.at))
            for number, carrier in product(ended, CARRIERS):
                *earlier, failure = (truth.noticeable((number, carrier), at) for at in last_seconds(message.at))
                is_news = failure and truth.would_hear(channel, failure)
                if is_news and (all(earlier) or truth.has_seen_failure(message.at, number, failure.carrier)):
                    said = f"{message.at:.0f} s: '{message.title}' ends the alerts at '{channel}'"
                    yield f"{said}, but {number, carrier} have no page"


def _has_one_incident(truth):
    """A failure of one name is one of its page alone. Each failure of a whole server or of the check may have another
    incident. One that no user has met needs none."""
    for number in truth.numbers:
        own = [one for one in truth.failures if list(one.names) == [number] and not one.only_for_nodes]
        for run in runs({second for one in own for second in truth.seconds if one.begins <= second < one.ends}):
            failures = [failure for failure in own if failure.begins in run]
            incidents = [one for one in truth.stage.looks[-1].incidents if _concerns(one, number, run)]
            other_count = len(_other_failures(truth, number, own, run))
            subject = f"the failure of {name_of(number)} from {run.start} to {run.stop} s"
            if len(incidents) > 1 + other_count:
                yield f"{subject} has {len(incidents)} incidents: {[incident.summary for incident in incidents]}"
            flaws = [list(_flaws(truth, incident, number, failures)) for incident in incidents]
            has_hurt = any(met in failures for users in truth.users for met in truth.met[users].values())
            if has_hurt and flaws and all(flaws):
                yield f"{subject}: {min(flaws, key=len)[0]}"
            if not flaws and any(len(_hurt_by(truth, users, failures)) > NOTICE_SECONDS for users in truth.users):
                yield f"{subject} has no incident"
    yield from _late_ends(truth)


def _concerns(incident, number, run):
    """Whether its first failed request and its last one leave room for a part of these seconds."""
    ended = incident.ended.low - FIRST_DAY if incident.ended else inf
    return name_of(number) in incident.names and incident.began.high - FIRST_DAY < run.stop and ended >= run.start


def _other_failures(truth, number, own, run):
    others = (one for one in truth.failures if one not in own and (number in one.names or CHECKED in one.names))
    spans = {*((failure.begins, failure.ends) for failure in others), *truth.story.mistyped}
    return [(begins, ends) for begins, ends in spans if begins < run.stop and run.start < ends + NOTICE_SECONDS]


def _hurt_by(truth, users, failures):
    """A moment before users leave a server for its failed check belongs to the incident of that check."""
    met = truth.met[users]
    seconds = {second for second in truth.visibly_hurt[users] - truth.unknowable[users] if met[second] in failures}
    short = (run for run in runs(seconds) if len(run) < NOTICE_SECONDS and met[run.start].begins == run.start)
    of_check = (
        run for run in short if truth.failure(run.start, CHECKED, met[run.start].carrier) not in (None, *failures)
    )
    return seconds.difference(*of_check)


def _flaws(truth, incident, number, failures):
    """What keeps an incident from being the whole record of these failures."""
    causes = {name.split()[0] for cause in incident.causes for name in (cause.name, *cause.beside)}
    for failure in failures:
        if failure.carrier not in causes and truth.is_sole_fault(number, failure):
            yield f"'{incident.summary}' lacks {failure.carrier} as a cause"
    for carrier in CARRIERS:
        hurt = _hurt_by(truth, (number, carrier), failures)
        timeline = timeline_of(incident, carrier)
        most = timeline.seconds.high if timeline else 0
        has_bound = not (timeline and incident.partial_reason)
        if has_bound and len(hurt) > most + truth.stopped_seconds + len(list(runs(hurt))):
            yield f"'{incident.summary}' has at most {most:.0f} s on {carrier}, but it was {len(hurt)} s"
        if hurt and incident.began.low - FIRST_DAY > min(hurt) + truth.stopped_seconds + 1:
            yield f"'{incident.summary}' begins after {incident.began.low - FIRST_DAY:.0f} s, not at {min(hurt)} s"
    scattered = (failure for failure in failures if failure.share < 1)
    if not incident.partial_reason and any(truth.is_sole_fault(number, failure) for failure in scattered):
        yield f"'{incident.summary}' has an upper bound, although requests can miss such a failure"


def _late_ends(truth):
    """The wait after a relapse is no time without service."""
    for incident, carrier in product(truth.stage.looks[-1].incidents, CARRIERS):
        timeline = timeline_of(incident, carrier)
        for period in timeline.periods if timeline and not incident.partial_reason else ():
            ended = period.ended.high - FIRST_DAY if period.ended else truth.story.seconds
            earliest = ended - NOTICE_SECONDS - TIMING.ttl - truth.stopped_seconds
            if not any(begins < ended and earliest < ends for begins, ends in truth.spans):
                yield f"'{incident.summary}' counts until {ended:.0f} s on {carrier}, long after the repair"


def _has_true_recoveries_and_advice(truth):
    for channel, messages in truth.stage.told.items():
        for message in messages:
            if message.type == "success":
                flaws = _flaws_of_recovery(truth, message)
            else:
                flaws = _useless_commands(truth, message.at, message.text, message.sentences)
            yield from (f"{message.at:.0f} s: '{message.title}' at '{channel}' {flaw}" for flaw in flaws)
    for look in (look for look in truth.stage.looks if look.listed):
        for problem in look.listed.problems:
            flaws = _useless_commands(truth, look.at, problem.summary, list(parts_of(problem.summary_reason)))
            yield from (f"{look.at} s: '{problem.summary}' {flaw}" for flaw in flaws)


def _flaws_of_recovery(truth, message):
    lengths = list(lengths_in(message.sentences))
    true_lengths = _true_lengths(truth, message.at)
    for length in lengths:
        if not (length.is_bound or any(_fits(truth, length, seconds) for seconds in true_lengths)):
            yield f"states {length.seconds} s, and nothing has lasted that long"
    ids = {alert["incident"] for alert in message.alerts}
    look = truth.look_after(message.at)
    recorded = [seconds for one in look.incidents if one.id in ids for seconds in _durations(truth, one, message.at)]
    if recorded and not any(_fits(truth, length, seconds) for length, seconds in product(lengths, recorded)):
        yield f"does not give the duration of its incident, {recorded[0]:.0f} s"
    if sum(one.code in ("incident_lasted", "incident_began") for one in message.sentences) > max(1, len(ids - {None})):
        yield "gives several durations for one incident"
    for words, _ in commands_in(message.text, ()):
        yield f"has the command `{' '.join(words)}`"
    for remedy in filter(None, (sentence.parts[1] for sentence in message.sentences)):
        if remedy in message.text:
            yield f"has the advice '{remedy}'"


def _true_lengths(truth, now):
    """From the beginning of a failure, or from an operator's change, to a later end; and the times without a page.
    An incident lasts until now if users are still kept away from their server."""
    beginnings = {*(begins for begins, _ in truth.spans), *truth.story.writes}
    ends = {min(end, now) for end in (*(end for _, end in truth.spans), *truth.story.writes)}
    before = min(beginnings, default=now) - 1
    questions = product(truth.numbers, truth.story.types)
    if any(truth.stage.servers_at(now, *asked) != truth.stage.servers_at(before, *asked) for asked in questions):
        ends.add(now)
    lengths = {end - begins for begins, end in product(beginnings, ends)}
    for hurt in truth.hurt.values():
        lengths |= {sum(second < now for second in hurt), *map(len, runs(hurt))}
    return {length for length in lengths if length > 0}


def _durations(truth, incident, now):
    """From its beginning to its end, and the time for which its names were down. If it lasts, a recovery may count to
    the repair that it reports."""
    repairs = (end for _, end in truth.spans if now - END_SECONDS < end < now)
    ended = incident.ended.high - FIRST_DAY if incident.ended else now
    for end in [ended] if ended < now else [ended, *repairs]:
        yield FIRST_DAY + end - incident.began.high
    if incident.level != "failover":
        yield max(timeline.seconds.high for timeline in incident.timelines)
        yield from filter(None, [incident.down_seconds])


def _fits(truth, length, seconds):
    rounding = length.unit if length.is_bound else length.unit / 2
    return abs(length.seconds - seconds) <= rounding + LENGTH_TOLERANCE + truth.stopped_seconds


def _useless_commands(truth, time, text, sentences):
    """A command may follow from what the node has seen a moment ago. A drain must help each name that it is for."""
    for words, names in commands_in(text, sentences):
        moments = product(last_seconds(time), names or truth.numbers)
        helped = {number for second, number in moments if _helps(truth, words, second, number, int(time))}
        if not helped or (words[0] == "drain" and helped < names):
            yield f"advises `{' '.join(words)}`, which does not help {sorted(names)}"


def _helps(truth, words, second, number, now):
    """By what the node could see then, and the drains that it has `now`. Changes of settings are not judged."""
    named = {server for server in CARRIERS if {f"{server}-1", f"{server} A", f"{server} AAAA"} & set(words)}
    used = {server for server in CARRIERS if truth.story.unused.get(number) != server}
    in_service = {server for server in used if not truth.is_drained(second, server)}
    working = {server for server in used if truth.gives_page(second, number, server, for_users=False)}
    match words:
        case ["drain", *_]:
            return named.isdisjoint(working) and bool(working & in_service)
        case ["undrain", *_]:
            return any(truth.is_drained(at, server) for at, server in product((second, now), named & working))
        case ["doctor", "--accept", gap, *_]:
            return number_of(gap.split(":")[1]) == number and working.isdisjoint(in_service)
        case ["undo", *_]:
            return any(at <= second for at in truth.story.writes)
    return True


def _trusts_its_checks(truth):
    """The check asks for a page that users type, and all servers in service fail it as they do for users."""

    def is_proven(second):
        used = (server for server in CARRIERS if truth.story.unused.get(CHECKED) != server)
        in_service = [server for server in used if not truth.is_drained(second, server)]
        seen = [truth.failure(second, CHECKED, server, False) for server in in_service]
        are_certain = all(failure and failure.share == 1 and not failure.only_for_nodes for failure in seen)
        return bool(seen) and are_certain and not truth.is_mistyped(second)

    proven = set(filter(is_proven, truth.seconds))
    if not proven:
        return
    is_ever_in_doubt = truth.story.mistyped or any(_may_concern_only_checks(truth, one) for one in truth.failures)

    def is_certain(time):
        return proven.issuperset(last_seconds(time)) or not is_ever_in_doubt

    for said_at, sentence, _, until in statements(truth.stage):
        time = min(said_at, until)
        is_now = not proven.isdisjoint(last_seconds(time))
        if sentence.code in DOUBTS and is_now and is_certain(time) and CHECKED in subject_of(sentence)[0]:
            yield f"{said_at:.0f} s: '{sentence}', but the checks prove the outage"
    for look in (look for look in truth.stage.looks if look.listed and look.at in proven and is_certain(look.at)):
        for problem in look.listed.problems:
            if problem.is_unproven and CHECKED in names_of_problem(problem):
                yield f"{look.at} s: '{problem.summary}' is unproven, but the checks prove the outage"
    least = sum(len(run) - NOTICE_SECONDS for run in runs(proven, NOTICE_SECONDS)) - truth.stopped_seconds
    for line in truth.stage.availabilities[CHECKED].lines:
        if line.seconds.low < least:
            yield f"the checks prove {len(proven)} s, but the availability on {line.line} has {line.seconds.low:.0f} s"


def _may_concern_only_checks(truth, failure):
    """While some locations still accept a certificate, the clocks of the others may be wrong."""
    return failure.only_for_nodes or (failure.response == "expired" and bool(truth.story.installation.agents))


JUDGES = (
    _closes_each_channel,
    _keeps_alerts_open,
    _has_one_incident,
    _has_true_recoveries_and_advice,
    _trusts_its_checks,
)
