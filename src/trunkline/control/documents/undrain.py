"""Puts addresses back: ends their drains and forced states, or cancels their planned maintenance."""

from __future__ import annotations

import time
from collections.abc import Iterable

from trunkline.control.documents.apply import require_document
from trunkline.control.documents.change import Change, Draft
from trunkline.control.roles import name_documents
from trunkline.documents.config import Config, Key
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Address, Override
from trunkline.documents.silence import Silence
from trunkline.documents.undrain import Undrain
from trunkline.errors import NotFound
from trunkline.reasons.reason import Reason


def undrain(request: Undrain) -> Change:
    """The change for the request. It is refused with NotFound if an address is unknown, or if there is nothing to end.

    Maintenance is cancelled only if the request sets `planned` or `series`. Without this rule, an operator who ends a
    drain just after it has expired would cancel the next planned drain by accident.
    """
    names = list(dict.fromkeys(request.addresses))
    ends_overrides = not (request.planned or request.series or request.silences)
    ends_one_drain = bool(request.tag) or request.untagged

    def derive(present: Config) -> Draft:
        for name in names:
            require_document(present, (Address.kind, name))
        if request.silences:
            draft = Draft(deleted=[(Silence.kind, name) for name in names if name in present.silences])
        elif ends_one_drain:
            overrides = (present.overrides[name] for name in names if name in present.overrides)
            draft = _end_drains((override for override in overrides if override.drain_with(request.tag)), request.tag)
        elif ends_overrides:
            draft = Draft(deleted=[(Override.kind, name) for name in names if name in present.overrides])
        else:
            draft = _cancel_maintenance(names, request, present)
        if not (draft.written or draft.deleted):
            raise NotFound(_nothing_to_end(names, request, present))
        return draft

    return Change(derive, overwrites=ends_overrides and not ends_one_drain, is_urgent=ends_overrides)


def _end_drains(overrides: Iterable[Override], tag: str | None) -> Draft:
    """Ends the drains with this tag. The other drains of the same addresses continue."""
    now = time.time()
    rests = {override.name: override.without(tag, now) for override in overrides}
    deleted = [(Override.kind, name) for name, rest in rests.items() if rest is None]
    return Draft(carried_over=[rest for rest in rests.values() if rest], deleted=deleted)


def _cancel_maintenance(names: list[str], request: Undrain, present: Config) -> Draft:
    shortened_series = []
    running = []
    deleted: list[Key] = []
    for name in names:
        maintenance = present.maintenance.get(name)
        if maintenance is None:
            continue
        if not request.series and (rest := maintenance.after(maintenance.upcoming.starts)):
            shortened_series.append(rest)
            continue
        deleted.append((Maintenance.kind, name))
        override = present.overrides.get(name)
        if override and not request.planned and maintenance.has_started(override):
            running.append(override)
    ended = _end_drains(running, tag=None)
    return Draft(carried_over=[*shortened_series, *ended.carried_over], deleted=[*deleted, *ended.deleted])


def _nothing_to_end(names: list[str], request: Undrain, present: Config) -> Reason:
    addresses = name_documents([(Address.kind, name) for name in names])
    if request.planned or request.series:
        return Reason("nothing_planned", documents=addresses)
    if request.silences:
        return Reason("not_found", kind=Silence.kind, name=names[0])
    if request.untagged:
        return Reason("no_drain_without_tag", documents=addresses)
    if request.tag:
        return Reason("no_drain_with_tag", documents=addresses, tag=request.tag)
    reason = Reason("nothing_to_undrain", documents=addresses)
    disabled = [name for name in names if not present.addresses[name].enabled]
    if disabled:
        return reason.with_remedy(Reason("enable_address", name=disabled[0]))
    planned = [name for name in names if name in present.maintenance]
    return reason.with_remedy(Reason("cancel_planned", name=planned[0])) if planned else reason
