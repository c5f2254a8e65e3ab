"""Whether all nodes are alike: by their own account, and by their documents."""

from __future__ import annotations

from collections.abc import Sequence

from tests.faults.cluster.site import Site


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


def different_documents(sites: Sequence[Site]) -> str:
    """Which nodes have other documents than the first, nothing if none has."""
    replies = [one.node.api.request("GET", "/v1/documents", within=15) for one in sites]
    different = [site.node.name for site, reply in zip(sites, replies, strict=True) if reply.body != replies[0].body]
    return f"{', '.join(different)} and {sites[0].node.name} have different documents" if different else ""
