"""Judges the times in incidents, and whose facts a message has. `promises.py` and `one_story.py` have P1 to P12.

P14  Each second without a page lies in a period of its line. A recovery's "back after" bounds the time that has ended.
P15  The certain time of a finished outage lacks at most two rounds of requests.
P16  A period that has ended never changes. It begins after the last good response, and a new cause on other servers is
     a new incident.
P17  A recovery belongs to the incident of its failure, and tells of no other. The users that it names are those of each
     name.
P18  A channel gets a recovery only after the failure, or together with it in a message that says so.
"""

from itertools import combinations, pairwise, product

from tests.simulation.installation import CARRIERS
from tests.simulation.name_stage import name_of
from tests.simulation.processes import FIRST_DAY
from tests.simulation.statements import (
    LASTING_FAILURES,
    PAST_CLAIMS,
    lengths_in,
    parts_of,
    statements,
    subject_of,
    timeline_of,
    whole_lines_of,
)
from tests.simulation.truth import NOTICE_SECONDS, runs

ROUND_SECONDS = 15
"""How often the manual says that a name is asked for, with few names."""

ROUNDING = 2
"""Seconds that each end of a time may differ: the truth has whole seconds, and a response takes time to arrive."""


def _contains_each_second(truth):
    for (number, carrier), seconds in truth.knowable.items():
        line = truth.availability_of(number, carrier)
        spans = [(span.low - FIRST_DAY, span.high - FIRST_DAY) for span in (*line.interrupted, *line.unknown)]
        missed = [at for at in seconds if not any(low - ROUNDING <= at <= high + ROUNDING for low, high in spans)]
        for run in runs(missed):
            yield f"{number, carrier} had no page from {run.start} to {run.stop} s, which no period contains"
    for message in (message for messages in truth.stage.told.values() for message in messages):
        for sentence in (sentence for sentence in message.sentences if sentence.code == "back_after"):
            stated = [length.seconds for length in lengths_in(list(parts_of(sentence)))]
            lasted = max(_last_outage(truth, number, message.at) for number in subject_of(sentence)[0])
            if stated and lasted > stated[0] + ROUNDING + truth.stopped_seconds:
                yield f"{message.at:.0f} s: '{sentence}', but it was {lasted} s"


def _last_outage(truth, number, now):
    """The length of the last time in which no user of a name had its page; 0 if that lasts."""
    of_all = set.intersection(*(truth.knowable[number, carrier] for carrier in CARRIERS))
    last = max((run for run in runs(of_all) if run.start < now - ROUND_SECONDS), key=lambda run: run.stop, default=())
    return len(last) if last and now - 3 * NOTICE_SECONDS < last.stop <= now else 0


def _keeps_certain_time(truth):
    """Users who get another server need new requests."""
    for (number, carrier), seconds in truth.provable.items():
        allowance = 2 * (ROUND_SECONDS + ROUNDING)
        at_servers = ([at for at in seconds if truth.server(at, number, carrier) == server] for server in CARRIERS)
        least = sum(len(run) - allowance for at_server in at_servers for run in runs(at_server, allowance))
        least -= 2 * NOTICE_SECONDS if truth.stopped_seconds else 0
        certain = truth.availability_of(number, carrier).seconds.low
        if certain < least:
            yield f"{number, carrier} had no page for {len(seconds)} s, of which only {certain:.0f} s are certain"


def _keeps_ended_periods(truth):
    looks = [look for look in truth.stage.looks if look.listed]
    for before, after in pairwise(looks):
        if before.node is after.node:
            for carrier, period in _ended_periods(before) - _ended_periods(after):
                yield f"{after.at} s: the period of {carrier} from {period.began.high - FIRST_DAY:.0f} s has changed"
    yield from _early_beginnings(truth)
    yield from _joined_causes(truth)


def _ended_periods(look):
    """Until caches have expired, a repair can shorten a period, and a further one can join it."""
    timelines = ((carrier, timeline_of(incident, carrier)) for incident, carrier in product(look.incidents, CARRIERS))
    periods = ((carrier, period) for carrier, timeline in timelines if timeline for period in timeline.periods)
    return {
        (carrier, period) for carrier, period in periods if period.ended and period.ended.high < FIRST_DAY + look.at
    }


def _early_beginnings(truth):
    """Requests can miss a scattered failure for any time."""
    if any(failure.share < 1 for failure in truth.failures):
        return
    calm = [at for at in truth.seconds if not any(begins <= at < ends for begins, ends in truth.spans)]
    for incident in truth.stage.looks[-1].incidents:
        for period in (period for timeline in incident.timelines for period in timeline.periods):
            began = range(int(period.began.low - FIRST_DAY), int(period.began.high - FIRST_DAY))
            if any(runs((at for at in calm if at in began), NOTICE_SECONDS + truth.stopped_seconds)):
                yield f"'{incident.summary}' begins between {began.start} and {began.stop} s, across good responses"


def _joined_causes(truth):
    for first, second in combinations(sorted(truth.spans), 2):
        earlier = [failure for failure in truth.failures if failure.begins < second[0]]
        later = truth.failures_of(second)
        is_calm = all(failure.ends + 2 * NOTICE_SECONDS < second[0] for failure in earlier)
        has_new_cause = {failure.response for failure in later}.isdisjoint(failure.response for failure in earlier)
        new_servers = {failure.carrier for failure in later} - {failure.carrier for failure in earlier}
        for incident in truth.stage.looks[-1].incidents if is_calm and has_new_cause else ():
            has_new_server = any(cause.name.split()[0] in new_servers for cause in incident.causes)
            if has_new_server and incident.began.high - FIRST_DAY < first[1] <= second[0]:
                yield f"'{incident.summary}' has both the failure until {first[1]} s and that from {second[0]} s"


def _tells_of_own_incident(truth):
    for channel, messages in truth.stage.told.items():
        incidents_of = {}
        for message in messages:
            said = f"{message.at:.0f} s: '{message.title}' at '{channel}'"
            present = {incident.id: incident for incident in truth.look_after(message.at).incidents}
            for alert in message.alerts:
                earlier = incidents_of.setdefault(alert["id"], set())
                if alert["state"] == "failing":
                    earlier.add(alert["incident"])
                elif alert["kind"] == "address" and not _has_failed_check(
                    present.get(alert["incident"]), alert, earlier
                ):
                    yield f"{said} ends {alert['id']} with an incident in which only pages have failed"
            if all(alert["state"] == "resolved" for alert in message.alerts):
                own = [present[alert["incident"]] for alert in message.alerts if alert["incident"] in present]
                yield from (f"{said} {flaw}" for flaw in _foreign_sentences(message, own))
    yield from _wrong_users(truth)


def _has_failed_check(incident, alert, incidents_of_failure):
    if incident is None or incident.id in incidents_of_failure:
        return True
    server, *_ = alert["key"].split()
    of_checks = (cause for cause in incident.causes if cause.reason.code != "page_fails")
    return any(name.startswith(server) for cause in of_checks for name in (cause.name, *cause.beside))


def _foreign_sentences(recovery, incidents):
    """A recovery may tell of a failure that lasts only in the summary of its own incident."""
    names = {name for incident in incidents for name in incident.names}
    lasting = {part.code for incident in incidents for part in parts_of(incident.summary_reason)}
    for sentence in recovery.sentences:
        if sentence.code in LASTING_FAILURES - lasting:
            yield f"tells of a failure that lasts: '{sentence}'"
        if sentence.code in PAST_CLAIMS and not set(map(name_of, subject_of(sentence)[0])) <= names and incidents:
            yield f"tells of another incident: '{sentence}'"


def _wrong_users(truth):
    for time, sentence, _, _ in statements(truth.stage):
        if sentence.code in ("had_no_service_for", "was_down", "down_for_users", "users_are_moved"):
            named, count = subject_of(sentence)
            for carrier in whole_lines_of(sentence):
                hurt = {number for number in truth.numbers if truth.has_lost_server(number, carrier, time + 1)}
                if not named <= hurt or count > len(hurt):
                    yield f"{time:.0f} s: '{sentence}', but on {carrier} that holds only for {sorted(hurt)}"


def _recovers_after_failure(truth):
    for channel, messages in truth.stage.told.items():
        failing = set()
        for message in messages:
            ended = {alert["id"] for alert in message.alerts if alert["state"] == "resolved"}
            new = {alert["id"] for alert in message.alerts if alert["state"] == "failing"}
            is_told = any(sentence.code == "failure_came_and_went" for sentence in message.sentences)
            if message.type == "success" and failing.isdisjoint(ended) and not (is_told and new):
                yield f"{message.at:.0f} s: '{channel}' gets '{message.title}' without its failure"
            failing = (failing | new) - {id for id, state in _last_states(message).items() if state == "resolved"}


def _last_states(message):
    return {alert["id"]: alert["state"] for alert in message.alerts}


JUDGES = {
    "P14": _contains_each_second,
    "P15": _keeps_certain_time,
    "P16": _keeps_ended_periods,
    "P17": _tells_of_own_incident,
    "P18": _recovers_after_failure,
}
