"""Whether all nodes are alike: by their own account, and by their documents."""

from collections.abc import Mapping, Sequence

from tests.faults.cluster.site import Site
from tests.faults.testbed.http_api import HttpApi


def disagreement(sites: Sequence[Site], revision: int) -> str:
    """What is not as it should be once all nodes answer by that revision, nothing if they do.

    Each node has to know that of all others.
    """
    for site in sites:
        reply = site.node.api.request("GET", "/v1/nodes", within=2)
        if reply.status != 200:
            return f"{site.node.name} does not report the nodes: {reply.status} {reply.text[:200]}"
        rows = {one["name"]: one for one in reply.body}
        if rows.keys() != {one.node.name for one in sites}:
            return f"{site.node.name} knows of {', '.join(rows)}"
        for name, one in rows.items():
            if not one["reachable"]:
                return f"{site.node.name} does not reach {name}"
            if one["published"] < revision:
                return f"{name} answers by revision {one['published']}, not {revision}, according to {site.node.name}"
        if len({(one["published"], one["digest"]) for one in rows.values()}) > 1 or not all(
            one["digest"] for one in rows.values()
        ):
            digests = ", ".join(
                f"{name}: {one['digest'] or 'none'} at {one['published']}" for name, one in rows.items()
            )
            return f"digests differ, according to {site.node.name}: {digests}"
    return ""


def different_documents(apis: Mapping[str, HttpApi]) -> str:
    """Which nodes have other documents than the first, nothing if none has. `apis` are by the names of nodes."""
    bodies = {name: api.request("GET", "/v1/documents", within=15).body for name, api in apis.items()}
    first = next(iter(bodies))
    different = [name for name, body in bodies.items() if body != bodies[first]]
    return f"{', '.join(different)} and {first} have different documents" if different else ""
