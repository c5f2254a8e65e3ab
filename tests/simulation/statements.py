"""Reads what messages, problems and reports state, from their fields and the codes of their sentences."""

import re
import shlex
from math import inf
from typing import NamedTuple

from tests.simulation.installation import CARRIERS
from tests.simulation.name_stage import number_of
from tests.simulation.processes import FIRST_DAY
from trunkline.client.incident_report import report_of
from trunkline.reasons.reason import Reason, reasons_among

PRESENT_CLAIMS = {
    "down_for_users",
    "name_is_down",
    "names_are_down",
    "no_working_server",
    "users_without_page",
    "no_page_by_shared_name_fails",
    "no_page_by_server_certificate_expired",
    "without_server",
}
PAST_CLAIMS = {"was_down", "back_after", "had_no_service", "had_no_service_for", "with_server_again"}
PAST_CLAIMS |= {"page_being_confirmed"}
"""The codes of the sentences that say for certain that users of some names have, or had, no page."""

LASTING_FAILURES = PRESENT_CLAIMS | {"address_fails", "server_is_down", "fault_name_failed_over"}
"""The codes of the sentences that tell of a failure which lasts."""

DOUBTS = {"check_fails_everywhere", "users_may_be_affected", "effect_unknown", "checks_pass_again"}
"""The codes of the sentences that leave open whether users of some names have, or had, a page."""

UNITS = {"days": 86_400, "hours": 3600, "minutes": 60, "seconds": 1}

NAME = re.compile(r"app\d+\.example\.\w+(/A|/AAAA)?")
COMMAND = re.compile(r"`trunkline ([^`]*)`")


class Statement(NamedTuple):
    """One in a report is about the time `until` the end of its last period."""

    at: float
    sentence: Reason
    is_past: bool = False
    until: float = inf


class Length(NamedTuple):
    """A duration, which is rounded to a `unit`. A bound follows "up to" or "at least"."""

    seconds: float
    unit: int
    is_bound: bool


def parts_of(reason):
    yield reason
    for nested in reasons_among(dict(reason.parameters).values()):
        yield from parts_of(nested)


def statements(stage):
    """Each sentence of all messages, problems and reports."""
    for message in (message for messages in stage.told.values() for message in messages):
        is_past = not any(alert["state"] == "failing" for alert in message.alerts)
        yield from (Statement(message.at, sentence, is_past) for sentence in message.sentences)
    reported = ()
    for look in (look for look in stage.looks if look.listed):
        shown = [look.listed.headline_reason, *(problem.summary_reason for problem in look.listed.problems)]
        yield from (Statement(look.at, part) for reason in filter(None, shown) for part in parts_of(reason))
        for incident in (incident for incident in look.incidents if not (incident.ended and incident in reported)):
            ends = (period.ended for timeline in incident.timelines for period in timeline.periods)
            until = max((ended.high - FIRST_DAY if ended else inf for ended in ends), default=inf)
            yield from (Statement(look.at, part, until=until) for part in parts_of(report_of(incident)))
        reported = look.incidents


def names_in(reason):
    """The names that a sentence has as parameters, at any depth."""
    values = (value for part in parts_of(reason) for _, value in part.parameters)
    members = (member for value in values for member in (value if isinstance(value, tuple) else [value]))
    return {number_of(member) for member in members if isinstance(member, str) and NAME.fullmatch(member)}


def subject_of(sentence):
    """The names that a sentence states, and how many it is about."""
    parameters = dict(sentence.parameters)
    subject = parameters.get("names")
    if subject and subject.code == "first_names":
        named = names_in(subject)
        return named, len(named) + dict(subject.parameters).get("more", 0)
    if subject:
        parameters = dict(subject.parameters)
        further = parameters["count"] if subject.code == "name_and_more" else parameters.get("more", 0)
        return {number_of(parameters["name"])}, 1 + further
    if "name" in parameters:
        return {number_of(parameters["name"])}, 1 + parameters.get("more", 0)
    return set(), parameters.get("count", 1)


def whole_lines_of(sentence):
    """The carriers of which a sentence names all users."""
    users = dict(sentence.parameters)["users"]
    if users.code == "all_users":
        return set(CARRIERS)
    return set(CARRIERS).intersection(dict(users.parameters)["lines"] if users.code == "users_on" else ())


def names_of_alerts(alerts):
    return {number_of(name) for alert in alerts for name in (*alert["names"], *alert["access_domains"])}


def names_of_problem(problem):
    return names_in(problem.summary_reason).union(map(number_of, problem.examples))


def open_alerts(messages, time=inf):
    last = {alert["id"]: alert for message in messages if message.at <= time for alert in message.alerts}
    return [alert for alert in last.values() if alert["state"] == "failing"]


def timeline_of(incident, carrier):
    by_line = {timeline.line: timeline for timeline in incident.timelines}
    return by_line.get(carrier) or by_line.get("any")


def lengths_in(sentences):
    bounds = (
        sentence for sentence in sentences if sentence.code in ("length_up_to", "length_at_least", "had_no_service")
    )
    bounded = {part for bound in bounds for part in parts_of(bound)}
    stating = (sentence for sentence in sentences if sentence not in bounded)
    exact = {part for sentence in stating for part in reasons_among(dict(sentence.parameters).values())}
    for sentence in sentences:
        if sentence.code in (f"in_{unit}" for unit in UNITS):
            seconds = sum(UNITS[unit] * count for unit, count in sentence.parameters)
            yield Length(seconds, min(UNITS[unit] for unit, _ in sentence.parameters), sentence not in exact)


def commands_in(text, sentences):
    """The words of each command, with the names of the shortest sentence that has both it and some names."""
    for command in COMMAND.finditer(text):
        around = sorted((one for one in sentences if command[0] in str(one)), key=lambda one: len(str(one)))
        yield shlex.split(command[1]), next(filter(None, map(names_in, around)), set())
