"""The part of the form that offers the addresses which the typed servers have already."""

from __future__ import annotations

from collections.abc import Callable
from functools import partial

from nicegui import events, ui

from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.draft import Draft
from trunkline.console.forms.related import addresses_with
from trunkline.console.new_domain.sharing import Offer, best_offer, with_offers
from trunkline.console.page import PageContext
from trunkline.console.parts.widgets import Text
from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.reasons.reason import Reason
from trunkline.scenarios.notes import second_addresses


class ExistingServers:
    """A checkbox for each existing address that the new name can use. It is checked at first if that changes nothing
    for other names. `drawn_count` grows whenever there are new offers to read."""

    def __init__(self, ctx: PageContext, changed: Callable[[], None]) -> None:
        self._ctx = ctx
        self._changed = changed
        self._offers: list[Offer] = []
        self._decisions: dict[tuple[str, bool], bool] = {}
        self.drawn_count = 0
        self.notes: list[Reason] = []
        """A note for each server that gets a second address."""
        self.box = ui.element("div").classes("existing-servers").props("aria-live=polite")

    async def shared(self, draft: Draft) -> Draft:
        """Shows the offers for the draft of a scenario. Returns it with the accepted ones. Raises TrunklineError."""
        ctx = self._ctx
        new = Config.of(draft.documents())
        (monitor,) = new.monitors.values()
        existing = await self._addresses_of_servers(new)
        best = (best_offer(address, monitor, existing, ctx.may_change_object) for address in new.addresses.values())
        self._show([offer for offer in best if offer])
        accepted = [offer for offer in self._offers if self._is_accepted(offer)]
        shared = with_offers(draft, accepted)
        replaced = [offer.new for offer in accepted]
        remaining = [address for address in new.addresses.values() if address not in replaced]
        self.notes = list(second_addresses(remaining, existing.addresses.values()))
        return shared

    async def _addresses_of_servers(self, new: Config) -> Config:
        """The node's addresses that have the endpoint of a new one, with their monitors."""
        ids = []
        for address in new.addresses.values():
            ids += [DocumentId(Address.kind, name) for name in await addresses_with(self._ctx, address.endpoint)]
        state = await self._ctx.read_documents(ids)
        return Config.of(state.documents.values())

    def _is_accepted(self, offer: Offer) -> bool:
        return self._decisions.get(_key(offer), not offer.needs_monitor)

    def _decide(self, offer: Offer, event: events.ValueChangeEventArguments[bool | None]) -> None:
        self._decisions[_key(offer)] = bool(event.value)
        self._changed()

    def _show(self, offers: list[Offer]) -> None:
        """Draws the offers if they read differently, so that a checkbox otherwise keeps the focus."""
        t = self._ctx.t
        is_same = list(map(_key, offers)) == list(map(_key, self._offers))
        self._offers = offers
        if is_same:
            return
        with self.box.clear():
            if offers:
                self.drawn_count += 1
                Text("h2", t("Servers that exist already"))
            for needs_monitor, explanation in EXPLANATIONS.items():
                if group := [offer for offer in offers if offer.needs_monitor == needs_monitor]:
                    Text("p", t(explanation), "quiet")
                    self._draw_checkboxes(group)

    def _draw_checkboxes(self, offers: list[Offer]) -> None:
        for offer in offers:
            label = self._ctx.t(
                "{endpoint}: use the address {name}", name=offer.existing.name, endpoint=offer.existing.endpoint
            )
            ui.checkbox(label, value=self._is_accepted(offer), on_change=partial(self._decide, offer))


EXPLANATIONS = {
    False: "These addresses have this check already. If you use them, one drain covers all their names.",
    True: "These addresses are checked differently, such as for another name. If you use them, one drain covers all "
    "their names, but they get this check too: from Create on, they are down for all names when either check fails.",
}
"""What it means to accept an offer, by whether the address needs the new monitor."""


def _key(offer: Offer) -> tuple[str, bool]:
    return offer.existing.name, offer.needs_monitor
