"""All that an operator has got in a story, as text."""

from textwrap import indent

from tests.simulation.processes import FIRST_DAY
from tests.simulation.truth import Truth, runs
from trunkline.client.incident_report import report_of


def transcript(stage):
    """The lines: who had no page, the messages of each channel, the problems, and the incidents."""
    yield "== users without a page"
    for (number, carrier), hurt in Truth(stage).hurt.items():
        if hurt:
            yield f"app{number} on {carrier}: {', '.join(f'{run.start} to {run.stop} s' for run in runs(hurt))}"
    for channel, messages in stage.told.items():
        yield f"== channel '{channel}'"
        for message in messages:
            yield f"{message.at:5.0f} s {message.type}: {message.title}"
            yield indent(message.body, " " * 10)
            yield from (f"{'':8}> {_entry(alert)}" for alert in message.alerts)
        for message in stage.paged[channel]:
            keys = [*(f"closes {key[-4:]}" for key in message.closes), message.opens and f"opens {message.opens[-4:]}"]
            yield f"{message.at:5.0f} s PagerDuty {', '.join(filter(None, keys))}"
    yield "== problems"
    yield from _problems(stage.looks)
    yield "== incidents"
    for incident in sorted(stage.looks[-1].incidents, key=lambda incident: incident.detected):
        ended = f"{incident.ended.high - FIRST_DAY:.0f} s" if incident.ended else "now"
        yield f"{incident.began.high - FIRST_DAY:5.0f} s to {ended}"
        yield indent(str(report_of(incident)), " " * 10)


def _entry(alert):
    return " ".join(filter(None, [alert["id"], alert["state"], alert["severity"], alert["incident"], *alert["names"]]))


def _problems(looks):
    """Only the looks at which something has changed."""
    before = []
    for look in (look for look in looks if look.listed):
        rows = [f"{problem.severity} {problem.id}: {problem.summary}" for problem in look.listed.problems]
        if rows != before:
            yield from (f"{look.at:5} s {row}" for row in rows or ["none"])
        before = rows
