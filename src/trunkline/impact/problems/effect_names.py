"""The addresses that clients get according to an effect of `object_problems`."""

from __future__ import annotations

from collections.abc import Iterator

from trunkline.reasons.reason import Reason, reasons_among


def replacements_in(effect: Reason) -> Iterator[str]:
    """The names of these addresses."""
    for change in reasons_among([dict(effect.parameters).get("changes")]):
        for title in dict(change.parameters).get("after", ()):
            yield dict(title.parameters)["name"] if isinstance(title, Reason) else title
