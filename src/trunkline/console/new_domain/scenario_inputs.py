"""The texts of the scenarios, and the inputs for their parameters."""

from collections.abc import Callable, Mapping, Sequence

from nicegui import ui

from trunkline.client import Json
from trunkline.console.console_state import DocumentId, stored_documents
from trunkline.console.drafts.draft import DocumentEdit, Draft
from trunkline.console.forms.related import addresses_with
from trunkline.console.labels.layout import PAGE, SEQUENCE_MODE, Field
from trunkline.console.new_domain.site_rows import SITES, SiteRows
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, Schema, field_error
from trunkline.console.parts.widgets import Text
from trunkline.documents.monitors.database import DatabaseMonitor
from trunkline.documents.pool import Address
from trunkline.documents.values.words import items_of, plain_punctuation
from trunkline.reasons.reason import Reason
from trunkline.scenarios.notes import second_addresses
from trunkline.scenarios.scenario import Scenario
from trunkline.scenarios.schema import schema_of

TEXTS = {
    "multi_isp": (
        "Routing by carrier",
        "One data centre on several carriers (ISPs). Users get the address on their own, or another while it is down.",
    ),
    "active_standby": (
        "Active-standby failover",
        "All users get the primary data centre, or the standby while the primary is down.",
    ),
    "active_active": (
        "Active-active load balancing",
        "Traffic is distributed by weight among the data centres that are up.",
    ),
    "active_standby_multi_isp": (
        "Active-standby failover for each carrier",
        "Both data centres have addresses on each carrier. Each carrier fails over on its own.",
    ),
    "active_active_multi_isp": (
        "Active-active load balancing for each carrier",
        "On each carrier, traffic is distributed by weight among the data centres.",
    ),
    "nearest_site": (
        "Nearest site",
        "Sites in several countries or provinces. Users get the nearest one, or the next while it is down.",
    ),
    "health_check_only": (
        "Health checks and alerts only",
        "All addresses are returned in rotation. Failed checks send alerts and change no answers.",
    ),
    "custom": ("Empty access domain", "Choose the policy and the pools yourself, existing or new ones."),
}
"""The title and the summary of each scenario, in the order of the page."""

MAIN_FIELDS = (
    Field("mobile", "China Mobile addresses"),
    Field("telecom", "China Telecom addresses"),
    Field("unicom", "China Unicom addresses"),
    Field("primary", "Primary addresses"),
    Field("standby", "Standby addresses"),
    Field("primary_mobile", "Primary on China Mobile"),
    Field("primary_telecom", "Primary on China Telecom"),
    Field("primary_unicom", "Primary on China Unicom"),
    Field("standby_mobile", "Standby on China Mobile"),
    Field("standby_telecom", "Standby on China Telecom"),
    Field("standby_unicom", "Standby on China Unicom"),
    Field("addresses", "Addresses"),
    Field("centres", "Addresses"),
    Field("weights", "Weights of the data centres", "such as 3, 1; empty: equal"),
    Field(
        SEQUENCE_MODE.name,
        SEQUENCE_MODE.label,
        choices={"": "Return to it, unless it is a database", **SEQUENCE_MODE.choices},
    ),
    Field("pool_names", "Pool names", "optional; one for each pool, separated by commas"),
    Field("servers_of", "Or the servers of this name", "such as www.example.com; the checks stay separate"),
)

MORE_FIELDS = (
    PAGE,
    Field("ttl", "TTL", "empty: to suit the health check"),
    Field("prefix", "Beginning of the objects' names", "empty: from the domain name"),
)


class ScenarioInputs:
    """The inputs of all scenarios. Inputs that the chosen scenario does not use are hidden instead of deleted, so typed
    text is kept when the user switches scenarios."""

    def __init__(self, ctx: PageContext, fields: Fields, changed: Callable[[], None]) -> None:
        self._ctx = ctx
        self._fields = fields
        self._inputs: dict[str, ui.input | ui.select] = {}
        self.notes: list[Reason] = []
        """What the node has left out of the last draft, and which of its servers have addresses already."""
        with ui.element("div").classes("form-fields") as self.box:
            self._hint = Text("p", classes="quiet whole-row")
            self._sites = SiteRows(ctx.t, fields, changed)
            for field in MAIN_FIELDS:
                self._draw(field, changed)
            with ui.element("details").classes("more whole-row") as self._more:
                Text("summary", ctx.t("More"))
                with ui.element("div").classes("form-fields"):
                    for field in MORE_FIELDS:
                        self._draw(field, changed)

    def _draw(self, field: Field, changed: Callable[[], None]) -> None:
        t = self._ctx.t
        control: ui.input | ui.select
        if field.choices:
            choices = {choice: t(label) for choice, label in field.choices.items()}
            control = self._fields.add(field.name, ui.select(choices, label=t(field.label), value=next(iter(choices))))
        else:
            control = self._fields.text(field.name, t(field.label), hint=t(field.hint))
        self._inputs[field.name] = control.on_value_change(changed)

    def choose(self, scenario: type[Scenario]) -> None:
        """Shows the inputs of the scenario."""
        t = self._ctx.t
        self._scenario = scenario
        self._schemas = Schema.of(schema_of(scenario)).properties
        for name, control in self._inputs.items():
            control.set_visibility(name in self._schemas and (name != "servers_of" or self._ctx.state.has_domains))
        self._sites.set_visibility(SITES in self._schemas)
        names_hint = t("optional; one for each pool, separated by commas")
        if "mobile" in self._schemas and "weights" not in self._schemas:
            names_hint = t("optional; in this order: Mobile, Telecom, Unicom, Global")
        self._inputs["pool_names"].props["hint"] = names_hint
        if "weights" in self._schemas:
            self._hint.set_text(t("Commas separate servers, semicolons data centres: 192.0.2.1, 192.0.2.2; 192.0.2.3"))
        else:
            self._hint.set_text(t("IP addresses or domain names, separated by commas. IPv4 and IPv6 go in pairs."))

    @property
    def servers_of(self) -> str:
        """The name whose servers are copied, as far as it is typed."""
        return str(self._inputs["servers_of"].value).strip().lower()

    @property
    def has_ipv6(self) -> bool:
        """Whether an IPv6 address is among the servers."""
        if SITES in self._schemas:
            return self._sites.has_ipv6
        return any(":" in self._inputs[name].value for name in self._scenario.servers)

    def reveal_errors(self) -> None:
        """Opens "More" if an input in it shows an error."""
        if self._fields.has_error(*(field.name for field in MORE_FIELDS)):
            self._more.props("open")

    async def draft(self, domain: Mapping[str, Json], check: Mapping[str, Json]) -> Draft:
        """The objects of the scenario. `domain` holds the name, type, zone and default TTL. `check` holds the fields
        of the monitor. Raises TrunklineError."""
        values = {name: parse_input(self._schemas[name], self._inputs[name].value) for name in self._visible_names()}
        values["pool_names"] = items_of(self._inputs["pool_names"].value)  # a name may contain spaces
        if SITES in self._schemas:
            values[SITES] = self._sites.read(is_required=not self.servers_of)
        parameters = {name: value for name, value in values.items() if value not in (None, [])}
        missing = [name for name in self._scenario.servers if name not in parameters]
        lacks_servers = missing and (self._scenario.needs_all or len(missing) == len(self._scenario.servers))
        if lacks_servers and "servers_of" not in parameters:
            raise field_error(missing[0], self._ctx.t("Enter at least one address."))
        check_parameters = {name: value for name, value in check.items() if name in self._scenario.model_fields}
        parameters = {**domain, **check_parameters, **parameters}
        return await self._dry_run(parameters)

    def _visible_names(self) -> list[str]:
        return [name for name in self._inputs if name in self._schemas]

    async def _dry_run(self, parameters: Mapping[str, Json]) -> Draft:
        result = await self._ctx.call(self._ctx.client.set_up, self._scenario.code, parameters, dry_run=True)
        documents = dict(stored_documents(result.documents))
        for id, document in documents.items():
            if isinstance(document, DatabaseMonitor):  # the node does not repeat the password
                documents[id] = document.model_copy(update={"password": parameters.get("password", "")})
        addresses = [document for document in documents.values() if isinstance(document, Address)]
        existing = await self._addresses_with_endpoints_of(addresses)
        self.notes = [*second_addresses(addresses, existing.values())]
        draft = Draft({id: DocumentEdit(None, document) for id, document in documents.items()})
        for address in addresses:
            if before := existing.get(address.name):  # an IPv4 address that is paired with a new IPv6 address
                draft = draft.with_change(DocumentEdit(before, before.model_copy(update={"server": address.server})))
        return draft

    async def _addresses_with_endpoints_of(self, addresses: Sequence[Address]) -> Mapping[str, Address]:
        names = {address.name for address in addresses}
        for address in addresses:
            if not address.server:
                names.update(await addresses_with(self._ctx, address.endpoint))
        state = await self._ctx.read_documents(DocumentId(Address.kind, name) for name in names)
        return state.of_kind(Address)


def parse_input(schema: Schema, text: str) -> Json:
    """The value for the text of an input. For a list, `a, b` has two items; for a list of lists, `a, b; c` has two
    lists. An empty input of any other type gives None."""
    if schema.items is None:
        return schema.read(text) if text.strip() else None
    text = plain_punctuation(text)
    is_list_of_lists = schema.items.items is not None
    parts = text.split(";") if is_list_of_lists else text.replace(",", " ").replace(";", " ").split()
    return [parse_input(schema.items, part) for part in parts if part.strip()]
