"""Names a few objects in a message, and counts the others."""

from collections.abc import Collection

from trunkline.reasons.reason import Reason

MAX_NAMED = 3


def listing(code: str, names: Collection[str], **parameters: str | int | Reason | None) -> Reason:
    """A reason that has the first of the names, and counts the others."""
    named = tuple(sorted(names)[:MAX_NAMED])
    return Reason(code, names=named, more=len(names) - len(named) or None, **parameters)
