"""Counts the messages that a webhook has got about the failures of a row."""

import re

MAX_PER_CAUSE = 3

HANGING_PREFIX = "yard-"
"""Begins the names of the servers that hang from the start. They are found down at any time, and belong to no row."""

LENGTH = re.compile(r"(back after|was down for|had no service for|again after|to the repair:)( up to)? \d+ (s|min)")
UNKNOWN_EFFECT = "it is unknown whether users were affected"
UNPROVEN_LENGTH = re.compile(rf"is up again after \d+ (s|min).*{UNKNOWN_EFFECT}", re.DOTALL)
"""After a failure that proves nothing about users, such as a 404, only the length of the failure itself is known."""


def messages_since(messages, began):
    """Those about failures after that time. An end that has waited may arrive during the next row."""
    new_ids = {
        alert["id"]
        for message in messages
        for alert in message["alerts"]
        if alert["state"] == "failing" and alert["at"] >= began and HANGING_PREFIX not in alert["id"]
    }

    def is_new(alert):
        return alert["id"] in new_ids and alert["at"] >= began

    return [message for message in messages if any(map(is_new, message["alerts"]))]


def count_problems(messages, causes, node_count, *, is_half_dead):
    """Nodes that could not reach each other may each have sent their messages.

    A half-dead server sometimes looks dead, and a death must be told whatever was sent before.
    """
    were_apart = any(alert["id"].endswith("/node_unreachable") for message in messages for alert in message["alerts"])
    allowed = MAX_PER_CAUSE * causes * (node_count if were_apart else 1)
    if is_half_dead and any("is down" in message["title"] for message in messages):
        allowed += 1
    return [f"{len(messages)} messages, but at most {allowed} are allowed"] if len(messages) > allowed else []


def blame_problems(messages, failed_carrier):
    """Only that carrier's server has failed, and only once. So no other has an alert, and none fails many checks."""
    alert_ids = sorted({alert["id"] for message in messages for alert in message["alerts"]})
    of_others = [name for name in alert_ids if name.startswith("address/") and failed_carrier not in name.lower()]
    of_many_checks = [name for name in alert_ids if name.endswith("/checks_often_fail")]
    return [f"the alert {name} is about a healthy server" for name in (*of_others, *of_many_checks)]


def alert_problems(messages, names, *, may_be_unproven):
    """`messages` are those that a webhook has got from the failure until after the repair. They may leave open whether
    users were affected only if the failure `may_be_unproven`."""
    of_incidents = [message for message in messages if any(alert["incident"] for alert in message["alerts"])]
    if not of_incidents:
        return ["no alert belongs to the incident"]
    problems = []
    if not any(
        re.search(rf"{name}.* users|users of {name}", of_incidents[0]["title"]) for name in map(re.escape, names)
    ):
        problems.append("the first alert does not say who is affected")
    last_text = of_incidents[-1]["title"] + of_incidents[-1]["message"]
    if UNKNOWN_EFFECT in last_text and not may_be_unproven:
        problems.append("the last alert doubts that users were affected, although the checks prove it")
    elif not (LENGTH.search(last_text) or UNPROVEN_LENGTH.search(last_text)):
        problems.append("the last alert does not say for how long")
    return problems
