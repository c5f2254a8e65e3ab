"""The inputs for the name of a new access domain, and for its zone if no hosted zone contains the name."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from functools import partial
from ipaddress import ip_address

from nicegui import ui

from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.draft import DocumentEdit, Draft
from trunkline.console.labels.layout import RECORD_TYPES
from trunkline.console.new_domain.hosted_zone import hosted_zone
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, field_error
from trunkline.console.parts.widgets import Text, named
from trunkline.console.previews.confirm import draw_warning
from trunkline.console.zone.new_zone import NameServerInputs
from trunkline.documents.values.dns_name import host_in_url, normalize_hosted_name, with_parents
from trunkline.documents.values.ip_text import is_address
from trunkline.errors import DocumentError, Problem, TrunklineError
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.nodes import Member
from trunkline.scenarios.way_in import is_whole_domain, name_in_zone, registered_domain, small_zone, usual_alias

WAYS = {
    True: (
        "The domain stays at its DNS provider",
        "You delegate one small zone, and add one CNAME record. Mail and all other names are not affected.",
    ),
    False: (
        "The whole domain moves to trunkline",
        "For a domain that is in use, import its records and compare the answers first.",
    ),
}
"""The title and the summary of each choice, by whether the domain stays at its provider."""


@dataclass(frozen=True, slots=True)
class Placement:
    """The name of the access domain, its zone, and a draft with that zone if it is new. `typed` is the user's input.
    `lacks_ipv6` says that the name exists with A, but without AAAA."""

    name: str
    zone: str
    new_zone: Draft
    typed: str
    lacks_ipv6: bool

    @property
    def name_for_scenario(self) -> str:
        """In the usual small zone, the node derives the name itself, and so learns what users type."""
        return self.typed if self.zone == small_zone(self.typed) else self.name


class NameInputs:
    """The name, its type and its zone. `addresses` has each node's public address, or an empty text."""

    def __init__(self, ctx: PageContext, fields: Fields, addresses: Sequence[str], changed: Callable[[], None]) -> None:
        self._ctx = ctx
        t = ctx.t
        self._domain_stays = True
        self._suggested_zone = ""
        Text("h2", t("Name"))
        with ui.element("div").classes("form-fields"):
            self.name = fields.text("name", t("Domain name"), hint=t("such as www.example.com"))
            types = {code: t(label) for code, label in RECORD_TYPES.items()}
            self.type = fields.add("type", ui.select(types, label=t("Record type"), value="A"))
        with ui.element("div") as self._zone_box:
            with named(ui.element("div"), t("Zone")).classes("presets ways").props("role=group"):
                self._buttons = {stays: self._draw_way(stays) for stays in WAYS}
            with ui.element("div").classes("form-fields"):
                self._zone = fields.text("zone", t("Zone"))
                self._name_server = NameServerInputs(t, fields)
        self._notes = ui.element("div").classes("zone-notes").props("role=status")
        self._name_server.suggest(addresses)
        status = ctx.state.status
        self._zone_box.set_visibility(not (status and status.documents.get("zones")))
        self._mark_way()
        self.name.on_value_change(self._suggest_zone)
        for control in (self.name, self.type, self._zone, self._name_server.server, self._name_server.address):
            control.on_value_change(changed)

    def _draw_way(self, stays: bool) -> ui.element:
        title, summary = WAYS[stays]
        with ui.element("button").classes("preset").props("type=button") as button:
            Text("strong", self._ctx.t(title))
            Text("span", self._ctx.t(summary), "quiet")
        return button.on("click", partial(self._choose_way, stays), args=[])

    def _choose_way(self, stays: bool) -> None:
        self._domain_stays = stays
        self._mark_way()
        self._suggested_zone = self._zone.value  # the choice also replaces a typed zone
        self._suggest_zone()

    def _mark_way(self) -> None:
        for stays, button in self._buttons.items():
            button.props(f"aria-pressed={'true' if stays == self._domain_stays else 'false'}")

    @property
    def _typed_name(self) -> str:
        """The name as far as it is typed, which may not be valid."""
        return str(self.name.value).strip().lower().removesuffix(".")

    @property
    def users_name(self) -> str:
        """The name that users probably type."""
        return usual_alias(self._typed_name) or self._typed_name

    def _suggest_zone(self) -> None:
        """Fills in the zone for the typed name, unless the user has typed another zone."""
        if self._zone.value in ("", self._suggested_zone):
            zone_for = small_zone if self._domain_stays else registered_domain
            self._suggested_zone = zone_for(self._typed_name) if self._typed_name else ""
            self._zone.set_value(self._suggested_zone)

    async def placement(self) -> Placement:
        """Where the access domain goes. Also shows that, and the inputs that it needs. Raises TrunklineError."""
        try:
            typed = self._domain_name("name", self.name)
            hosted = await hosted_zone(self._ctx, typed)
            self._zone_box.set_visibility(not hosted)
            zone = hosted or self._domain_name("zone", self._zone)
            name = self._name_in(zone, typed)
        except DocumentError:
            self._notes.clear()
            raise
        is_new = not hosted and await hosted_zone(self._ctx, zone) != zone
        for control in (self._name_server.server, self._name_server.address):
            control.set_visibility(is_new)
        ipv4, ipv6 = (DocumentId("access_domain", f"{name}/{record_type}") for record_type in ("A", "AAAA"))
        existing = (await self._ctx.read_documents([ipv4, ipv6])).documents
        lacks_ipv6 = ipv4 in existing and ipv6 not in existing
        with self._notes.clear():
            if lacks_ipv6:
                hint = "This name has only IPv4. To add IPv6, enter its servers' IPv6 addresses in the same order."
                Text("p", self._ctx.t(hint))
            else:
                self._draw_notes(typed, name, zone, is_new=is_new)
        new_zone = Draft().with_change(DocumentEdit(None, self._name_server.zone(zone))) if is_new else Draft()
        return Placement(name, zone, new_zone, typed, lacks_ipv6)

    def _draw_notes(self, typed: str, name: str, zone: str, *, is_new: bool) -> None:
        t = self._ctx.t
        if name != typed:
            Text("p", t("The access domain will be {name}, and {typed} gets a CNAME record.", name=name, typed=typed))
        if not is_new:
            Text("p", t("The name is in the hosted zone {zone}.", zone=zone), "quiet")
        elif is_whole_domain(zone):
            draw_warning(t.reason(Reason("whole_domain", zone=zone)))
        else:
            Text("p", t("The zone {zone} is created too.", zone=zone), "quiet")

    def _name_in(self, zone: str, typed: str) -> str:
        """The name of the access domain in that zone. Raises DocumentError."""
        if zone in with_parents(typed):
            return typed
        if not self._domain_stays:
            raise field_error("zone", self._ctx.t("{name} is not in the zone {zone}.", name=typed, zone=zone))
        if is_whole_domain(typed):
            raise DocumentError([Problem("", "name", Reason("apex_without_cname", name=typed))])
        return name_in_zone(typed, zone)

    def _domain_name(self, field: str, control: ui.input) -> str:
        """The normalized name in an input. Raises DocumentError."""
        if not control.value.strip():
            raise field_error(field, self._ctx.t("Enter a domain name."))
        try:
            name = normalize_hosted_name(control.value.strip())
        except ValueError as error:
            raise DocumentError([Problem("", field, reason_of(error))]) from None
        if host_in_url(name):
            raise field_error(field, self._ctx.t("“{text}” is not a name such as shop.example.com.", text=name))
        return name


async def node_addresses(ctx: PageContext) -> list[str]:
    """The public address of each node, in the order of their names. The form also works without them."""
    try:
        members = await ctx.call(ctx.client.nodes)
    except TrunklineError:
        return []
    by_name = sorted(members, key=lambda member: member.name)
    sites = {member.public_addresses or member.name: member for member in by_name}
    return [public_address(member) for member in sites.values()]


def public_address(member: Member) -> str:
    """The address at which resolvers reach a node; empty if the node cannot know it, as behind NAT."""
    if member.public_addresses:
        return member.public_addresses[0]
    hosts = (listener.host for listener in member.dns if listener.port == 53)
    return next((host for host in hosts if is_address(host) and ip_address(host).is_global), "")
