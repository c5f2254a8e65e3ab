"""Compares what a node says at each moment with the pages that users get. Further promises are in `one_story.py` and
`one_record.py`.

P1  Users without a page for 60 s have a critical problem and a critical alert that name their name.
P2  Nothing says for certain that a name is or was down while all its users have pages.
P3  No `success` while users of its names have no page, or while a server of its incident is down.
P4  A server that goes silent is named in an alert within 60 s, unless it is drained or already fails all users.
P5  The ranges in reports and in each name's availability contain the true time without service.
P6  If the node can see that a server has the page, users get it within 90 s.
P7  60 s after the last repair, no problem, alert or incident is open. An alert about pages is never open unlisted.
"""

from itertools import islice, product
from math import inf
from typing import NamedTuple

from tests.simulation import one_record, one_story
from tests.simulation.installation import CARRIERS
from tests.simulation.name_stage import name_of
from tests.simulation.statements import (
    PAST_CLAIMS,
    PRESENT_CLAIMS,
    names_of_alerts,
    names_of_problem,
    open_alerts,
    statements,
    subject_of,
    timeline_of,
)
from tests.simulation.truth import CHECKED, NOTICE_SECONDS, SCATTERED_SECONDS, Truth, last_seconds, runs
from tests.simulation.watched_stage import LOOK_SECONDS


class Broken(NamedTuple):
    promise: str
    what: str


def broken_promises(stage):
    """Judges a story that was played on a `WatchedStage`. Each promise has its first break."""
    truth = Truth(stage)
    judges = _pages_somebody, _claims_no_false_outage, _has_no_false_success, _names_silent_servers
    judges += _has_true_ranges, _moves_users, _ends, *one_story.JUDGES
    by_promise = {f"P{number}": judge for number, judge in enumerate(judges, 1)} | one_record.JUDGES
    return [Broken(promise, what) for promise, judge in by_promise.items() for what in islice(judge(truth), 1)]


def _pages_somebody(truth):
    """When checks pass again, a fault that they have hidden is new to the node. The alert must stay open meanwhile.
    Behind a firewall, the node cannot tell which name fails."""
    stage = truth.stage
    for look, (users, lost) in product(stage.looks, truth.lost.items()):
        if look.at < 60 or not lost.issuperset(last_seconds(look.at, 60)):
            continue
        number, _ = users
        is_hidden = not truth.visibly_hurt[users].issuperset(last_seconds(look.at))
        lack = f"{look.at} s: {users} have had no page for 60 s"
        recent = (one for one in stage.looks if one.listed and look.at - NOTICE_SECONDS < one.at <= look.at)
        critical = (problem for one in recent for problem in one.listed.problems if problem.severity == "critical")
        if not any(is_hidden or number in names_of_problem(problem) for problem in critical):
            yield f"{lack}, and no critical problem names them"
        for channel in ("all", "critical"):
            alerts = [alert for alert in open_alerts(stage.told[channel], look.at) if alert["severity"] == "critical"]
            if not (alerts and (is_hidden or number in names_of_alerts(alerts))):
                yield f"{lack}, and no critical alert about them is open at '{channel}'"


def _claims_no_false_outage(truth):
    for time, sentence, is_past, _ in statements(truth.stage):
        if sentence.code in PRESENT_CLAIMS or sentence.code in PAST_CLAIMS:
            since = -inf if is_past or sentence.code in PAST_CLAIMS else time - NOTICE_SECONDS
            hurt = truth.hurt_names(since, time + 1)
            named, count = subject_of(sentence)
            if not named <= hurt or count > len(hurt):
                yield f"{time:.0f} s: '{sentence}', but only {sorted(hurt)} have lacked a page"


def _has_no_false_success(truth):
    """A channel that selects events is judged by the failures of which it would be told."""
    for channel, messages in truth.stage.told.items():
        for message in (message for message in messages if message.type == "success"):
            said = f"{message.at:.0f} s: '{channel}' gets '{message.title}'"
            names = names_of_alerts(message.alerts) or set(truth.numbers)
            for number, carrier in truth.users:
                recent = [truth.noticeable((number, carrier), second) for second in last_seconds(message.at)]
                if number in names and all(recent) and truth.would_hear(channel, recent[-1]):
                    yield f"{said}, but {number, carrier} have no page"
            if channel == "all":  # the others may never hear of a server
                yield from (f"{said}, but {server} still fails" for server in _still_failing(truth, message))


def _still_failing(truth, success):
    """The servers of the incident that are still down."""
    incidents = {alert["incident"] for alert in success.alerts} - {None}
    for alert in open_alerts(truth.stage.told["all"], success.at):
        server, *_ = alert["key"].split()
        is_down = alert["kind"] == "address" and truth.failure(int(success.at), CHECKED, server, False)
        if is_down and alert["incident"] in incidents:
            yield server


def _names_silent_servers(truth):
    for failure in truth.failures:
        server, began = failure.carrier, failure.begins
        if failure.response == "silence" and failure.ends >= began + 60:
            had_users = any(truth.gives_page(began - 1, number, server) for number in truth.numbers)
            is_drained = any(truth.is_drained(time, server) for time in range(began, began + 60))
            soon = (message for message in truth.stage.told["all"] if began < message.at <= began + 60)
            failing = (alert["key"] for message in soon for alert in message.alerts if alert["state"] == "failing")
            if had_users and not is_drained and f"{server} A" not in failing:
                yield f"{server} is silent from {began} s on, and no alert says so"


def _has_true_ranges(truth):
    """Whole seconds are compared with exact times, so each beginning and end may differ by half a second. A page that
    fails only sometimes counts once a request has met that."""
    stage = truth.stage
    certain = {
        users: (lost | truth.visibly_hurt[users]) - truth.unknowable[users] for users, lost in truth.lost.items()
    }
    for (number, carrier), hurt in truth.hurt.items():
        line = truth.availability_of(number, carrier)
        rounding = len(list(runs(hurt)))
        most = line.seconds.high + line.unknown_seconds
        if line.seconds.low > len(hurt) + rounding or most < len(certain[number, carrier]) - rounding:
            stated = f"{line.seconds.low:.0f} to {line.seconds.high:.0f} s, and {line.unknown_seconds:.0f} s unknown"
            yield f"{number, carrier} had no page for {len(hurt)} s, but their availability says {stated}"
    for carrier in CARRIERS:
        timelines = [(incident, timeline_of(incident, carrier)) for incident in stage.looks[-1].incidents]
        timelines = [(incident, timeline) for incident, timeline in timelines if timeline]
        for incident, timeline in timelines:
            numbers = (number for number in truth.numbers if name_of(number) in incident.names)
            hurt = set().union(*(truth.hurt[number, carrier] for number in numbers))
            is_of_all = not any(period.is_partial for period in timeline.periods)
            if is_of_all and timeline.seconds.low > len(hurt) + len(list(runs(hurt))):
                yield f"'{incident.summary}': at least {timeline.seconds.low:.0f} s on {carrier}, but {len(hurt)} s"
        lost = set().union(
            *(truth.lost[number, carrier] - truth.unknowable[number, carrier] for number in truth.numbers)
        )
        most = sum(timeline.seconds.high for _, timeline in timelines)
        if len(lost) > most + truth.stopped_seconds + len(list(runs(lost))):
            yield f"users on {carrier} had no page for {len(lost)} s, but all reports have at most {most:.0f} s"


def _moves_users(truth):
    for seconds_of, limit in (truth.lost, 90), (truth.hurt, SCATTERED_SECONDS):
        for ((number, carrier), seconds), server in product(seconds_of.items(), CARRIERS):
            visible = (second for second in seconds if truth.gives_page(second, number, server, for_users=False))
            seen = (at for at in visible if not truth.is_hidden(at, number, truth.server(at, number, carrier)))
            for run in runs([second for second in seen if not truth.is_drained(second, server)], limit):
                yield f"{number, carrier} lack the page from {run.start} to {run.stop} s, although {server} has it"


def _times_of_unlisted_alerts(stage):
    calm = (look.at for look in stage.looks if look.listed and not look.listed.problems)
    unlisted = {at for at in calm if any("/pages/" in alert["id"] for alert in open_alerts(stage.told["all"], at))}
    return sorted(at for at in unlisted if unlisted.issuperset(range(at - NOTICE_SECONDS, at, LOOK_SECONDS)))


def _ends(truth):
    """After a relapse, users may be kept away for longer. That wait is not critical."""
    for time in _times_of_unlisted_alerts(truth.stage):
        yield f"{time} s: an alert about pages is open, and `status` has shown nothing for {NOTICE_SECONDS} s"
    repaired, *_ = later = [look for look in truth.stage.looks if look.at >= truth.last_change + 60]
    critical = (problem for problem in repaired.listed.problems if problem.severity == "critical")
    yield from (f"{repaired.at} s: the problem '{problem.summary}' is critical" for problem in critical)
    look = next(look for look in later if look.at >= repaired.at + truth.calm_seconds)
    yield from (f"{look.at} s: the problem '{problem.summary}' lasts" for problem in look.listed.problems)
    for channel, messages in truth.stage.told.items():
        yield from (f"{look.at} s: {alert['id']} is open at '{channel}'" for alert in open_alerts(messages, look.at))
    yield from (f"{look.at} s: '{incident.summary}' is open" for incident in look.incidents if not incident.ended)
