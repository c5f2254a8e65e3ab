"""The addresses that clients get according to an effect of `object_problems`."""

from __future__ import annotations

from collections.abc import Iterator

from trunkline.documents.servers import Servers, Title
from trunkline.reasons.reason import Reason, reasons_among


def replacements_in(effect: Reason) -> Iterator[str]:
    """The names of these addresses."""
    for change in reasons_among([dict(effect.parameters).get("changes")]):
        for title in dict(change.parameters).get("after", ()):
            yield dict(title.parameters)["name"] if isinstance(title, Reason) else title


def with_servers(effect: Reason, servers: Servers) -> Reason:
    """The effect with the names of their servers."""

    def renamed(title: Title) -> Title:
        if isinstance(title, str):
            return servers.of(title).name
        share = dict(title.parameters)
        return Reason(title.code, **share | {"name": renamed(share["name"])})

    changes = []
    for change in reasons_among([dict(effect.parameters).get("changes")]):
        parameters = dict(change.parameters)
        after = dict.fromkeys(map(renamed, parameters["after"]))
        changes.append(Reason(change.code, **parameters | {"after": tuple(after)}))
    return Reason(effect.code, **dict(effect.parameters) | {"changes": tuple(changes) or None})
