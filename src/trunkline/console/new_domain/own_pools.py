"""The scenario "Empty access domain": the form of an access domain, with existing or new pools."""

from collections.abc import Callable, Mapping
from functools import partial
from itertools import count

from nicegui import ui

from trunkline.client import Json
from trunkline.console.console_state import DocumentId
from trunkline.console.drafts.draft import DocumentEdit, Draft, parse_document, values_of
from trunkline.console.drafts.writing import name_in_use
from trunkline.console.forms.controls import Controls
from trunkline.console.forms.dialog import create_related
from trunkline.console.forms.related import FormContent, RelatedDocuments, references
from trunkline.console.page import PageContext
from trunkline.documents.document import Document
from trunkline.documents.pool import Address
from trunkline.scenarios.within import TIMINGS, USUAL_CHOICE

KIND = "access_domain"


class OwnPools:
    """The inputs for policy and pools. `values` is the content of the form."""

    def __init__(self, ctx: PageContext, changed: Callable[[], None]) -> None:
        self._ctx = ctx
        self._suggested_ttl = TIMINGS[USUAL_CHOICE].ttl
        self.values: dict[str, Json] = {"enabled": False, "policy": "source_nearest", "type": "A"}
        self.values["ttl"] = self._suggested_ttl
        self._related = RelatedDocuments(ctx.state, Draft())
        create = partial(create_related, ctx, ctx.state, self._related, self.values)
        with ui.element("div") as self.box:
            self.controls = Controls(FormContent(ctx, KIND, self.values, self._related, changed, create), new=False)

    def suggest(self, ttl: int, host: str) -> None:
        """Fills in the TTL, unless the user has typed another. `host` is for monitors that the user adds."""
        self._related.host = host
        if self.values.get("ttl") == self._suggested_ttl != ttl:
            self.values["ttl"] = ttl
            self.controls.draw()
        self._suggested_ttl = ttl

    def _created(self) -> Draft:
        return self._related.created_for(references(KIND, self.values), Draft())

    def unmonitored_addresses(self) -> list[Address]:
        """The new addresses that have no monitor."""
        documents = self._created().documents()
        return [document for document in documents if isinstance(document, Address) and not document.monitors]

    async def draft(self, domain: Mapping[str, Json], check: Mapping[str, Json]) -> Draft:
        """The access domain and its new objects. `check` holds the fields of a monitor. Unless it is empty, that
        monitor is created too, and checks the new addresses that have no monitor yet. Raises TrunklineError."""
        document = parse_document(KIND, {**self.values, "name": domain["name"]})
        if await self._exists(DocumentId.of(document)):
            raise name_in_use(self._ctx.t, DocumentId.of(document))
        if getattr(document, "leaves_all_down_open", False) and await self._exists(
            DocumentId(KIND, f"{document.name}/A")
        ):
            document = document.model_copy(update={"all_down": "empty"})
        created: list[Document] = [document]
        addresses = self.unmonitored_addresses()
        if addresses and check:
            monitor = await self._free_monitor_name(f"{document.name} check")
            created.append(parse_document("monitor", {"name": monitor, **check}))
            for address in addresses:
                created.append(parse_document("address", values_of(address) | {"monitors": [monitor]}))
        return self._created() | Draft({DocumentId.of(new): DocumentEdit(None, new) for new in created})

    async def _exists(self, id: DocumentId) -> bool:
        state = await self._ctx.read_documents([id])
        return id in state.documents or id in self._related.draft.changes

    async def _free_monitor_name(self, wanted: str) -> str:
        name = wanted
        numbers = count(2)
        while await self._exists(DocumentId("monitor", name)):
            name = f"{wanted} {next(numbers)}"
        return name
