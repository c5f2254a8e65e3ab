"""Compares what a node says with the pages that users get.

P1  Users without a page for 60 s have a critical problem and a critical alert.
P2  Nothing says for certain that a name is or was down while all its users have pages.
P3  No `success` while users of its names have no page, or without naming the incident's servers that are still down.
P4  A server that goes silent is named in an alert within 60 s, unless it is drained or already fails all users.
P5  The ranges in reports and in each name's availability contain the true time without service.
P6  If the node can see that a server has the page, users get it within 90 s.
P7  60 s after the last repair, no problem, alert or incident is open.
"""

from contextlib import contextmanager
from functools import cached_property, partial
from itertools import groupby, islice, product
from math import inf
from typing import NamedTuple
from unittest.mock import patch

from tests.simulation.installation import CARRIERS, server_of
from tests.simulation.name_stage import NameStage, name_of
from tests.simulation.processes import FIRST_DAY
from trunkline.alerts.language import alert_language
from trunkline.client.incident_report import report_of
from trunkline.control.incidents import list_incidents, name_availability
from trunkline.reasons.reason import reasons_among

LOOK_SECONDS = 5

NOTICE_SECONDS = 30
"""A node needs up to this long to learn that a page has failed or works again: a round, and three requests."""

PRESENT_CLAIMS = {
    "down_for_users",
    "name_is_down",
    "names_are_down",
    "no_working_server",
    "users_without_page",
    "no_page_by_shared_name_fails",
    "without_server",
}
PAST_CLAIMS = {"was_down", "back_after", "had_no_service", "had_no_service_for", "with_server_again"}
PAST_CLAIMS |= {"page_being_confirmed"}
"""The codes of the sentences that say for certain that users of some names have, or had, no page."""


class Look(NamedTuple):
    """What `status` and the reports of incidents show at one time."""

    at: float
    listed: object
    incidents: tuple


class Broken(NamedTuple):
    promise: str
    what: str


class WatchedStage(NameStage):
    """Keeps what an operator sees at the node that sends alerts. `said` has the sentences of each message as data."""

    def __init__(self, story, folder, log):
        super().__init__(story, folder, log)
        self.looks = []
        self.said = []
        self.availabilities = {}
        self._rendered = []

    def _run_until(self, time):
        timeline = self._timeline
        while (next_look := (len(self.looks) + 1) * LOOK_SECONDS) <= time:
            timeline.run(next_look)
            self.looks.append(self._look(next_look))
        timeline.run(time)

    def _look(self, time):
        running = (self._network.processes.get(name) for name in self._stores if self._network.world.runs(name))
        process = next((process for process in running if process and process.node.ready), None)
        if process is None:
            return Look(time, None, ())
        self._timeline.enter(process)
        node = process.node
        if time == self.story.seconds - LOOK_SECONDS:
            process.create_task(self._note_availabilities(node))
        incidents = list_incidents(node.alerting.incidents, name=None, since=None, until=None, limit=100)
        return Look(time, node.problem_lister.list(node.problem_sources), incidents)

    async def _note_availabilities(self, node):
        for number in range(self.story.name_count):
            self.availabilities[number] = await name_availability(node, name_of(number), since=FIRST_DAY)

    def _send(self, send, url, write, message_type):
        self._rendered = []
        sent = super()._send(send, url, write, message_type)
        if self._is_recording:
            message = self._record.messages[-1]
            text = f"{message.title}\n{message.body}"
            parts = (part for reason in self._rendered for part in _parts_of(reason))
            self.said.append([part for part in parts if _shown(part) in text])
        return sent

    def _noting_language(self, code, time_zone):
        language = alert_language(code, time_zone)

        def render(reason):
            self._rendered.append(reason)
            return language(reason)

        return render

    @contextmanager
    def _replacements(self):
        with super()._replacements(), patch("trunkline.alerts.text.alert_language", self._noting_language):
            yield


def _shown(reason):
    """Without its remedy and remarks, whose punctuation depends on the sentence around it."""
    return reason.parts[0].partition(" (")[0]


def _parts_of(reason):
    yield reason
    for nested in reasons_among(dict(reason.parameters).values()):
        yield from _parts_of(nested)


class Truth:
    """Which users get a page in each second. They have no caches, and take IPv6 if the answer has it."""

    def __init__(self, stage):
        self.stage = stage
        self.story = stage.story
        self.users = list(product(range(self.story.name_count), CARRIERS))
        self.seconds = range(int(self.story.seconds))

    def gives_page(self, time, number, server, *, for_users=True):
        world = self.stage._story.world_at(time)
        failure = self.story.failure_at(time, number, server, for_users=for_users)
        return not (failure or world.is_dead(server_of(server)))

    def is_drained(self, time, server):
        written = (one for at, documents in sorted(self.story.writes.items()) if at <= time for one in documents)
        key = "override", f"{server} A"
        is_drained = False
        for one in written:
            if one == key or (getattr(one, "kind", None), getattr(one, "key", None)) == key:
                is_drained = one != key
        return is_drained

    @cached_property
    def lost(self):
        """The seconds without a page, by name and carrier."""
        lost = {users: set() for users in self.users}
        for second, (number, carrier) in product(self.seconds, self.users):
            time = second + 0.5
            answers = (self.stage.servers_at(time, number, type_) for type_ in reversed(self.story.types))
            server = next(filter(None, (servers[CARRIERS.index(carrier)] for servers in answers)))
            if not self.gives_page(time, number, server):
                lost[number, carrier].add(second)
        return lost

    def hurt_names(self, since, until):
        """The names of which some users have had no page between these times."""
        hurt = (number for (number, _), lost in self.lost.items() if any(since <= at < until for at in lost))
        return set(map(name_of, hurt))


def broken_promises(stage):
    """Judges a story that was played on a `WatchedStage`."""
    truth = Truth(stage)
    judges = _pages_somebody, _claims_no_false_outage, _has_no_false_success, _names_silent_servers
    judges += _has_true_ranges, _moves_users, _ends
    return [Broken(f"P{number}", what) for number, judge in enumerate(judges, 1) for what in islice(judge(truth), 1)]


def _runs(seconds, length):
    """The beginning of each run of at least so many consecutive seconds."""
    for _, run in groupby(enumerate(sorted(seconds)), key=lambda pair: pair[1] - pair[0]):
        (_, first), *others = run
        if len(others) + 1 >= length:
            yield first


def _open_alerts(messages, time):
    last = {alert["id"]: alert for message in messages if message.at <= time for alert in message.alerts}
    return [alert for alert in last.values() if alert["state"] == "failing"]


def _pages_somebody(truth):
    """When checks pass again, a fault that they have hidden is new to the node. The alert must stay open meanwhile."""
    stage = truth.stage
    for look, (users, lost) in product(stage.looks, truth.lost.items()):
        if lost.issuperset(range(look.at - 60, look.at + 1)):
            recent = (one for one in stage.looks if one.listed and look.at - NOTICE_SECONDS < one.at <= look.at)
            if not any(problem.severity == "critical" for one in recent for problem in one.listed.problems):
                yield f"{look.at} s: {users} have had no page for 60 s, and no problem is critical"
            if not any(alert["severity"] == "critical" for alert in _open_alerts(stage.messages, look.at)):
                yield f"{look.at} s: {users} have had no page for 60 s, and no critical alert is open"


def _claims_no_false_outage(truth):
    stage = truth.stage
    statements = []
    for message, sentences in zip(stage.messages, stage.said, strict=True):
        is_past = not any(alert["state"] == "failing" for alert in message.alerts)
        statements += [(message.at, sentence, is_past) for sentence in sentences]
    for look in (look for look in stage.looks if look.listed):
        shown = [look.listed.headline_reason, *(problem.summary_reason for problem in look.listed.problems)]
        shown += map(report_of, look.incidents)
        statements += [(look.at, part, False) for reason in filter(None, shown) for part in _parts_of(reason)]
    for time, sentence, is_past in statements:
        if sentence.code in PRESENT_CLAIMS | PAST_CLAIMS:
            since = -inf if is_past or sentence.code in PAST_CLAIMS else time - NOTICE_SECONDS
            hurt = truth.hurt_names(since, time + 1)
            named, count = _subject_of(sentence)
            if not named <= hurt or count > len(hurt):
                yield f"{time:.0f} s: '{sentence}', but only {sorted(hurt)} have lacked a page"


def _subject_of(sentence):
    """The names that a sentence states, and how many it is about."""
    parameters = dict(sentence.parameters)
    subject = parameters.get("names")
    if subject and subject.code == "first_names":
        parameters = dict(subject.parameters)
        return set(parameters["names"]), len(parameters["names"]) + parameters.get("more", 0)
    if subject:
        parameters = dict(subject.parameters)
        further = parameters["count"] if subject.code == "name_and_more" else parameters.get("more", 0)
        return {parameters["name"]}, 1 + further
    if "name" in parameters:
        return {parameters["name"]}, 1 + parameters.get("more", 0)
    return set(), parameters["count"]


def _has_no_false_success(truth):
    messages = truth.stage.messages
    for message in (message for message in messages if message.type == "success"):
        names = {name for alert in message.alerts for name in alert["names"]}
        names |= {key.partition("/")[0] for alert in message.alerts for key in alert.get("access_domains", ())}
        recent = range(int(message.at) - NOTICE_SECONDS, int(message.at) + 1)
        for (number, carrier), lost in truth.lost.items():
            if lost.issuperset(recent) and (name_of(number) in names or not names):
                yield f"{message.at:.0f} s: '{message.title}', but {number, carrier} have no page"
        incidents = {alert["incident"] for alert in message.alerts} - {None}
        for alert in _open_alerts(messages, message.at):
            server, *_ = alert["key"].split()
            is_down = alert["kind"] == "address" and not truth.gives_page(message.at, 0, server, for_users=False)
            if is_down and alert["incident"] in incidents and f"{server}-1" not in message.title + message.body:
                yield f"{message.at:.0f} s: '{message.title}', but {server} is still down"


def _names_silent_servers(truth):
    story = truth.story
    for server in CARRIERS:
        silent = [second for second in truth.seconds if truth.stage._story.world_at(second).is_dead(server_of(server))]
        for began in _runs(silent, 60):
            had_users = any(truth.gives_page(began - 1, number, server) for number in range(story.name_count))
            is_drained = any(truth.is_drained(time, server) for time in range(began, began + 60))
            soon = (message for message in truth.stage.messages if began < message.at <= began + 60)
            failing = (alert["key"] for message in soon for alert in message.alerts if alert["state"] == "failing")
            if had_users and not is_drained and f"{server} A" not in failing:
                yield f"{server} is silent from {began} s on, and no alert says so"


def _has_true_ranges(truth):
    """Whole seconds are compared with exact times, so each beginning and end may differ by half a second."""
    stage = truth.stage
    for (number, carrier), lost in truth.lost.items():
        (line,) = (line for line in stage.availabilities[number].lines if line.line == carrier)
        rounding = len(list(_runs(lost, 1)))
        if not line.seconds.low - rounding <= len(lost) <= line.seconds.high + line.unknown_seconds + rounding:
            stated = f"{line.seconds.low:.0f} to {line.seconds.high:.0f} s, and {line.unknown_seconds:.0f} s unknown"
            yield f"{number, carrier} had no page for {len(lost)} s, but their availability says {stated}"
    incidents = stage.looks[-1].incidents
    for carrier in CARRIERS:
        of_carrier = partial(_timeline_of, carrier=carrier)
        for incident in filter(of_carrier, incidents):
            numbers = (number for number, _ in truth.users if name_of(number) in incident.names)
            lost = set().union(*(truth.lost[number, carrier] for number in numbers))
            timeline = of_carrier(incident)
            is_of_all = not any(period.is_partial for period in timeline.periods)
            if is_of_all and timeline.seconds.low > len(lost) + len(list(_runs(lost, 1))):
                yield f"'{incident.summary}': at least {timeline.seconds.low:.0f} s on {carrier}, but {len(lost)} s"
        lost = set().union(*(lost for (_, of), lost in truth.lost.items() if of == carrier))
        most = sum(of_carrier(incident).seconds.high for incident in filter(of_carrier, incidents))
        stopped = stage.availabilities[0].unknown_seconds
        if len(lost) > most + stopped + len(list(_runs(lost, 1))):
            yield f"users on {carrier} had no page for {len(lost)} s, but all reports have at most {most:.0f} s"


def _timeline_of(incident, carrier):
    by_line = {timeline.line: timeline for timeline in incident.timelines}
    return by_line.get(carrier) or by_line.get("any")


def _moves_users(truth):
    for (number, carrier), lost in truth.lost.items():
        for server in CARRIERS:
            visible = (second for second in lost if truth.gives_page(second, number, server, for_users=False))
            for began in _runs([second for second in visible if not truth.is_drained(second, server)], 90):
                yield f"{number, carrier} have no page for 90 s from {began} s on, although {server} has it"


def _ends(truth):
    story = truth.story
    ends = [failure.ends for failure in story.failures]
    ends += [*story.writes, *(end for fault in story.faults for _, end in fault.spans)]
    look = next(look for look in truth.stage.looks if look.at >= max(ends) + 60)
    yield from (f"{look.at} s: the problem '{problem.summary}' lasts" for problem in look.listed.problems)
    yield from (f"{look.at} s: {alert['id']} is open" for alert in _open_alerts(truth.stage.messages, look.at))
    yield from (f"{look.at} s: '{incident.summary}' is open" for incident in look.incidents if not incident.ended)
