"""Lets a new access domain use the addresses that its servers have already, instead of second ones.

An address has one state for all names that use it. So sharing costs nothing only if the address is checked as the new
name would check it. Otherwise it needs the new monitor too, and a failure of either site takes it from both names.
"""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping
from dataclasses import dataclass

from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.draft import Change, Draft, members
from trunkline.documents.config import Config
from trunkline.documents.failover_time import monitor_detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reference import Judgement, MonitorReference


@dataclass(frozen=True, slots=True)
class Offer:
    """An existing address that can take the place of a new one. `needs_monitor` says that it lacks the new check."""

    new: Address
    existing: Address
    needs_monitor: bool


def best_offer(new: Address, monitor: Monitor, existing: Config, may_change: Callable[[Address], bool]) -> Offer | None:
    """The offer for a new address that `monitor` checks; None if no existing address suits it.

    A server with a name is drained as a whole anyway, so its addresses are offered only if they have the same check.
    """
    offers = []
    for address in existing.addresses.values():
        if _is_interchangeable(address, new) and _fails_with_each_monitor(address):
            has_check = any(_covers(reference, existing.monitors, monitor) for reference in address.monitors)
            if not new.server or (has_check and address.server == new.server):
                offers.append(Offer(new, address, needs_monitor=not has_check))
    allowed = [offer for offer in offers if may_change(offer.existing)]
    return min(allowed, key=lambda offer: (offer.needs_monitor, offer.existing.name), default=None)


def _is_interchangeable(existing: Address, new: Address) -> bool:
    fields = {"endpoint", "flatten", "enabled", "mode", "manual_status"}
    return existing.model_dump(include=fields) == new.model_dump(include=fields)


def _fails_with_each_monitor(address: Address) -> bool:
    """Whether one failing monitor takes the address down. Otherwise the others would outvote the new name's check."""
    return len(address.monitors) <= 1 or address.judgement is Judgement.ALL_OK


def _covers(reference: MonitorReference, monitors: Mapping[str, Monitor], wanted: Monitor) -> bool:
    """Whether an existing check sends the request of the wanted one, and detects a failure at least as soon."""
    monitor = monitors[reference.monitor]
    has_same_target = reference.endpoint is None and monitor.port_for(reference.port) == wanted.port_for(None)
    is_as_fast = monitor_detection_time(monitor) <= monitor_detection_time(wanted)
    return monitor.check_key == wanted.check_key and has_same_target and is_as_fast


def with_offers(draft: Draft, offers: Iterable[Offer]) -> Draft:
    """The draft with the existing addresses in the place of the new ones, and without a monitor that nothing uses."""
    replacements = {}
    for offer in offers:
        replacements[offer.new.name] = offer.existing.name
        draft = draft.without(DocumentId.of(offer.new))
        if offer.needs_monitor:
            draft = draft.with_change(Change(offer.existing, _with_both_checks(offer)))
    for document in draft.documents():
        if isinstance(document, Pool):
            draft = draft.with_change(Change(None, _with_addresses(document, replacements)))
    used = {id for document in draft.documents() for id in members(document)}
    unused_monitors = [id for id in draft.changes if id.kind == Monitor.kind and id not in used]
    return draft.without(*unused_monitors)


def _with_both_checks(offer: Offer) -> Address:
    monitors = (*offer.existing.monitors, *offer.new.monitors)
    return offer.existing.model_copy(update={"monitors": monitors, "judgement": Judgement.ALL_OK})


def _with_addresses(pool: Pool, replacements: Mapping[str, str]) -> Pool:
    references = tuple(
        reference.model_copy(update={"address": replacements.get(reference.address, reference.address)})
        for reference in pool.addresses
    )
    return pool.model_copy(update={"addresses": references})
