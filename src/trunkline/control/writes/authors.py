"""Fills in who set an override, a maintenance or a silence. The node ignores the author in a request."""

from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.drains.drain_tags import given_tag
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Drain, Override
from trunkline.documents.silence import Silence
from trunkline.errors import DocumentError, Problem
from trunkline.reasons.reason import Reason

MAX_SILENCE_DAYS = 90
"""The maximum length of a silence. A silence of several years would be forgotten, like a silence without an end."""

CLOCK_TOLERANCE = 60
"""Seconds by which a client's clock may be ahead. Clients compute the end of a silence with their own clock."""


def with_author(
    document: Document, config: Config, *, by: str, at: float, is_order: bool = False, keeps_author: bool = False
) -> Document:
    """The object as it is stored when the author `by` writes it at the time `at`, in seconds since the epoch.

    An object that is written again unchanged keeps its author, so that applying a file twice changes nothing. But if a
    drain or maintenance `is_order`, its author relies on it, even if somebody else has given the same order before.
    Raises DocumentError for an override, a maintenance or a silence that has already ended at that time.

    `keeps_author` is for objects from the history: an order that returns is still its author's.
    """
    if keeps_author and isinstance(document, Override | Maintenance):
        by = document.by or by
    replaces_author = is_order or keeps_author
    if type(document) is Override:
        return _override_with_author(document, config.overrides.get(document.name), by, at, replaces_author)
    if type(document) is Maintenance:
        return _maintenance_with_author(document, config.maintenance.get(document.name), by, at, replaces_author)
    if type(document) is Silence:
        return _silence_with_author(document, config.silences.get(document.name), by, at)
    return document


def without_author(document: Document | None) -> Document | None:
    """The object without the fields that `with_author` fills in, so that objects can be compared."""
    if isinstance(document, Override | Silence):
        return document.model_copy(update={"by": "", "since": 0})
    if isinstance(document, Maintenance):
        return document.model_copy(update={"by": ""})
    return document


def as_restorable(document: Document | None) -> Document | None:
    """Like `without_author`, but with the authors that an undo restores."""
    if isinstance(document, Override):
        return document.model_copy(update={"since": 0})
    return without_author(document) if isinstance(document, Silence) else document


def _override_with_author(
    override: Override, stored: Override | None, author: str, now: float, replaces_author: bool
) -> Override:
    """Fills in `by` and `since`. An override keeps its start time as long as its state stays the same."""
    if override.expires is not None and override.expires <= now:
        raise DocumentError([Problem(f"override {override.name}", "expires", Reason("override_expired"))])
    # Nodes measure the time until the expiry from `since`, so a client cannot set `since` if the override expires.
    since = override.since if override.expires is None else 0  # 0: not set yet
    if stored and stored.state == override.state:
        since = since or stored.since
        orders: list[Override | Drain] = [stored, *stored.others]
        authors = {(order.reason, order.expires, given_tag(order.tag)): order.by for order in orders}
        if not replaces_author:
            author = authors.get((override.reason, override.expires, given_tag(override.tag))) or author
    elif stored and stored.since == since:  # the client has read the override, and writes it back with another state
        since = 0
    return override.model_copy(update={"by": author, "since": since or now})


def _silence_with_author(silence: Silence, stored: Silence | None, author: str, now: float) -> Silence:
    if silence.expires <= now:
        raise DocumentError([Problem(f"silence {silence.name}", "expires", Reason("time_has_passed"))])
    if silence.expires > now + MAX_SILENCE_DAYS * 86_400 + CLOCK_TOLERANCE:
        reason = Reason("silence_too_long", days=MAX_SILENCE_DAYS)
        raise DocumentError([Problem(f"silence {silence.name}", "expires", reason)])
    if stored and without_author(stored) == without_author(silence):
        return stored
    return silence.model_copy(update={"by": author, "since": now})


def _maintenance_with_author(
    maintenance: Maintenance, stored: Maintenance | None, author: str, now: float, replaces_author: bool
) -> Maintenance:
    """Fills in `by` and `next_start`.

    A series keeps its next start as long as its schedule stays the same. So applying a file again neither brings back
    a skipped occurrence, nor restarts one that an operator has ended.
    """
    is_outdated = maintenance.next_start is None or maintenance.next_start.timestamp() <= now  # as in an old export
    if stored and (is_outdated or maintenance.next_start == stored.next_start):
        next_start = stored.next_start if stored.schedule == maintenance.schedule else None
        maintenance = maintenance.model_copy(update={"next_start": next_start})
    occurrence = next(maintenance.occurrences(now), None)
    if occurrence is None:
        raise DocumentError([Problem(f"maintenance {maintenance.name}", "ends", Reason("maintenance_over"))])
    maintenance = maintenance.starting_with(occurrence)
    if stored and not replaces_author and without_author(stored) == without_author(maintenance):
        return stored
    return maintenance.model_copy(update={"by": author})
