"""The command `trunkline log events`: the history and the logs in one list."""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from rich.text import Text

from trunkline.cli import output
from trunkline.cli.change_output import changed_objects
from trunkline.cli.kinds import hide_secrets, keys_behind
from trunkline.cli.node_client import NodeClient
from trunkline.cli.options import Contains, Limit, Since, Until, read_period
from trunkline.cli.session import Session
from trunkline.client import Client
from trunkline.client.answer_groups import AnswerGroup, group_answers
lazy from trunkline.results.documents import HistoryEntry
lazy from trunkline.results.logs import LoggedAlert, LoggedStatus, LoggedSwitch

PAGE = 1000
"""The number of log entries that one request fetches."""

MAX_ENTRIES = 10_000
"""The most log entries to read when grouping the access domains whose answers changed in the same way."""

MAX_NAMED = 3
"""The most objects that one event names."""


class Event(NamedTuple):
    """An entry of the log `log`, and the text that describes it."""

    log: str
    at: float
    entry: Any
    text: Text


def events(
    session: Session, since: Since = None, until: Until = None, contains: Contains = None, limit: Limit = 40
) -> None:
    """Show changes of the configuration, of health and of answers, and alerts, in one list. `log` alone does this.

    For example: trunkline log events --since 2h --contains telecom
    """
    period = read_period(since, until)
    all_events = list(_read(session, limit, contains=contains, **period))
    steered = steered_text(session.client, contains)
    if steered != contains:
        known = {(event.at, event.text.plain) for event in all_events}
        further = _read(session, limit, contains=steered, **period)
        all_events += [event for event in further if (event.at, event.text.plain) not in known]
    newest = sorted(all_events, key=lambda event: event.at, reverse=True)[:limit]
    bodies = [{"log": event.log, "at": event.at, "entry": event.entry} for event in newest]
    session.print(bodies, _render(newest, is_cut=len(newest) == limit))


def steered_text(client: Client, text: str | None) -> str | None:
    """The text to search logs for. They have the name of an access domain, not the one that its users type."""
    if not text or not (keys := keys_behind(client, text)):
        return text
    return text if text.lower() in keys[0].lower() else keys[0].rpartition("/")[0]


def _read(session: Session, limit: int, **filters: Any) -> Iterator[Event]:
    """The newest entries of each log.

    The logs are read in the order from consequences (alerts) to causes (history). The list shows the newest event
    first, so among events with the same time, a consequence must come before its cause.
    """
    client = session.client
    for alert in client.log("alerts", limit=limit, **filters):
        yield Event("alerts", alert.at, alert, _alert(alert))
    for group in group_answers(logged_answers(client, filters), limit).groups:
        body = client.json_of(group.row) | {"access_domains": group.access_domains}
        yield Event("answers", group.row.at, body, _answers(group))
    for status in client.log("standings", limit=limit, **filters):
        yield Event("health", status.at, status, _health(status))
    for write in client.history(limit=limit, changes=MAX_NAMED, **filters):
        entry = write_without_secrets(client, write) if session.as_json else write
        yield Event("history", write.at, entry, _write(write))


def write_without_secrets(client: NodeClient, write: HistoryEntry) -> HistoryEntry:
    """An entry of the history, as it may be printed in JSON."""
    changes = []
    for change in write.changes:
        before = hide_secrets(change.kind, change.before)
        after = hide_secrets(change.kind, change.after)
        changes.append(client.replace(change, before=before, after=after))
    return client.replace(write, changes=tuple(changes))


def logged_answers(client: Client, filters: Mapping[str, str | float | None]) -> Iterator[LoggedSwitch]:
    """The entries of the log of answers, newest first. Reads the next page only when it is needed."""
    before = None
    for _ in range(MAX_ENTRIES // PAGE):
        page = client.log("switches", limit=PAGE, before=before, **filters)
        yield from page
        if len(page) < PAGE:
            return
        before = page[-1].number


def _render(newest: Sequence[Event], *, is_cut: bool) -> output.Output:
    if not newest:
        yield "no events"
        return
    rows = output.table(output.time_column("time"), "log", "event")
    for event in newest:
        rows.add_row(output.time_cell(event.at), event.log, event.text)
    yield rows
    if is_cut:
        yield Text("  for older events: --limit or --until", "dim")


def _alert(alert: LoggedAlert) -> Text:
    title = alert.shown_title or alert.title
    return Text(f"{title} (not sent: {alert.not_sent})" if alert.not_sent else title)


def _answers(group: AnswerGroup[LoggedSwitch]) -> Text:
    switch = group.row
    domains = output.first_names(group.access_domains)
    clients = f"in {switch.regions}" if switch.regions else f"on {switch.line}"
    return Text(f"{domains} {clients}: {_endpoints(switch.before)} → {_endpoints(switch.after)}")


def _endpoints(endpoints: Iterable[str]) -> str:
    return ", ".join(endpoints) or "not steered"


def _health(status: LoggedStatus) -> Text:
    state = output.health_text(status.health) if status.enabled else output.state_text("disabled")
    reason = output.reason_beside(status.health, str(status.reason))
    title = output.document_title(status.kind, status.machine or status.key)
    if status.reason.code == "draining":
        return Text(f"{title} is {status.reason}")
    return Text.assemble(f"{title} is ", state, f": {reason}" if reason else "")


def _write(write: HistoryEntry) -> Text:
    reason = f" ({write.why})" if write.why else ""
    return Text(f"revision {write.revision} by {write.by}: {changed_objects(write)}{reason}")
