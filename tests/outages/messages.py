"""Counts the messages that a webhook has got about the failures of a row."""

MAX_PER_CAUSE = 3


def messages_since(messages, began):
    """Those about failures after that time. An end that has waited may arrive during the next row."""
    new_ids = {
        alert["id"]
        for message in messages
        for alert in message["alerts"]
        if alert["state"] == "failing" and alert["at"] >= began
    }

    def is_new(alert):
        return alert["id"] in new_ids and alert["at"] >= began

    return [message for message in messages if any(map(is_new, message["alerts"]))]


def count_problems(messages, causes, node_count):
    """Nodes that could not reach each other may each have sent their messages."""
    were_apart = any(alert["id"].endswith("/node_unreachable") for message in messages for alert in message["alerts"])
    allowed = MAX_PER_CAUSE * causes * (node_count if were_apart else 1)
    return [f"{len(messages)} messages, but at most {allowed} are allowed"] if len(messages) > allowed else []
