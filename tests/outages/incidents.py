"""Compares the incidents that a node has recorded, and their alerts, with what users have measured."""

from tests.outages.users import PERIOD
from tests.support.three_carriers import CARRIERS


def incident_problems(failures, incidents):
    """`failures` has one entry for each failure that hurt users: the times of their failed requests, by carrier.
    `incidents` are those of the API, oldest first."""
    if len(incidents) != len(failures):
        summaries = "".join(f" [{incident['summary']}]" for incident in incidents)
        return [f"{len(incidents)} incidents for {len(failures)} failures{summaries}"]
    return [problem for pair in zip(failures, incidents, strict=True) for problem in _problems_of_one(*pair)]


def _problems_of_one(failed_requests, incident):
    if incident["caches_expired"] is None:
        yield "the incident lasts after the repair"
        return
    timelines = {timeline["line"]: timeline for timeline in incident["timelines"]}
    named = set(CARRIERS) if "any" in timelines else timelines.keys() - {"default"}
    if named != failed_requests.keys():
        yield f"the incident names {sorted(named)} instead of {sorted(failed_requests)}"
        return
    for carrier, times in failed_requests.items():
        timeline = timelines.get(carrier) or timelines["any"]
        first, last = min(times), max(times)
        if not incident["began"]["low"] <= first or first - PERIOD > incident["began"]["high"]:
            yield f"{carrier} lost its service outside the bounds of the beginning"
        if last > incident["caches_expired"]:
            yield f"{carrier} was without service after the expiry from caches"
        if not timeline["seconds"]["low"] - 2 * PERIOD <= last - first <= timeline["seconds"]["high"]:
            yield f"{carrier} measured {last - first:.1f} s, but the incident says {timeline['seconds']}"


def are_all_resolved(messages):
    """Whether each failure of a server that these messages report has been followed by its end."""
    states = {alert["id"]: alert["state"] for message in messages for alert in message["alerts"] if alert["incident"]}
    return "failing" not in states.values()


def are_all_over(incidents_by_node):
    """Whether no node still answers with a failing server."""
    return all(incident["caches_expired"] for incidents in incidents_by_node.values() for incident in incidents)
