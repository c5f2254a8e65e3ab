"""Routes for preset scenarios: list them, and set one up with a single request."""

import asyncio
from collections import defaultdict
from collections.abc import Sequence
from contextlib import suppress
from typing import Annotated, Any

from fastapi import Query, Response
from pydantic import BaseModel, ConfigDict, create_model

from trunkline.api.bodies import read_json, respond
from trunkline.api.change_request import Writing, wants_trial
from trunkline.api.documents import Documents
from trunkline.api.nodes import members_of
from trunkline.api.router import JSON, V1Router
from trunkline.control.operations.scenario import (
    notes,
    records_to_add,
    remaining_steps,
    set_up,
    with_name_servers,
)
from trunkline.control.operations.scenario_names import fitted
from trunkline.control.price import price_of_change
from trunkline.control.roles import VIEWERS
from trunkline.control.writes.differences import document_changes
from trunkline.control.writes.plan import try_change
from trunkline.control.writes.prepare import key_of, prepare
from trunkline.control.writes.trial import Trial
from trunkline.control.writes.warnings import find_warnings
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.monitors.database import DatabaseMonitor
from trunkline.documents.pool import Pool
from trunkline.documents.secrets import without_secrets
from trunkline.errors import NotReady, Problem
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult, Preset
from trunkline.scenarios.presets import SCENARIOS, read_scenario
from trunkline.scenarios.scenario import Scenario
from trunkline.scenarios.schema import schema_of

router = V1Router("scenarios")

DryRun = Annotated[bool, Query(description="only check and return the objects; write nothing")]


ScenarioSetUp: type[BaseModel] = create_model(
    "ScenarioSetUp",
    __config__=ConfigDict(frozen=True),
    __doc__="The objects of a scenario, the result of the write (unless it was a dry run), next steps, notes, and the "
    "records to add at the present DNS provider.",
    documents=(Documents, ...),
    applied=(ApplyResult | None, None),
    next_steps=(tuple[str, ...], ()),
    notes=(tuple[str, ...], ()),
    records=(tuple[str, ...], ()),
)


@router.add("GET /scenarios", VIEWERS, "List the preset scenarios")
async def read_scenarios() -> list[Preset]:
    """A scenario creates ordinary objects, which can be changed later."""
    return [Preset(name=code, summary=model.summary, parameters=schema_of(model)) for code, model in SCENARIOS.items()]


def _add_scenario(code: str, model: type[Scenario]) -> None:
    """Adds the route that sets up one scenario. It admits viewers, so that they can make a dry run. If they try to
    write, `submit` refuses that."""
    route = f"POST /scenarios/{code}"
    summary = f"Set up a scenario: {model.summary}"

    @router.add(route, VIEWERS, summary, lambda: {JSON: schema_of(model)}, response_model=ScenarioSetUp)
    async def set_up_scenario(request: Writing, dry_run: DryRun = False) -> Response:
        """Writes all objects of the scenario, or none. It is an error if one of them already exists. Without
        parameters, it sets up an example."""
        node = request.node
        parameters = await read_json(request.http)
        scenario = await asyncio.to_thread(lambda: fitted(read_scenario(code, parameters), node.stored))
        given = [name for name, value in (parameters or {}).items() if value]
        scenario, zone_notes = with_name_servers(scenario, given, node.stored, members_of(request.http).present())
        created, after, result, remarks = await _create(request, scenario, dry_run=dry_run)
        price = await price_of_change(node, after, map(key_of, created), request.caller)
        costs = ["; ".join(map(str, price))] if price else []
        return _respond(node.stored, scenario, created, (*map(str, remarks), *costs, *zone_notes), result)


async def _create(
    request: Writing, scenario: Scenario, *, dry_run: bool
) -> tuple[Sequence[Document], Config, ApplyResult | None, Sequence[Problem | Reason]]:
    """The objects of the scenario, the configuration with them, the result of the write, and for a dry run what that
    result would say: how sites were understood, and the warnings."""
    node = request.node
    change = set_up(scenario, request.caller.teams)
    if dry_run:
        prepared = await asyncio.to_thread(prepare, node.cluster, change, request.caller, node.stored)
        changes = await asyncio.to_thread(document_changes, prepared.before, prepared.after)
        sites = (changed.timing for changed in changes if changed.kind == Pool.kind and changed.timing)
        remarks: list[Problem | Reason] = [*dict.fromkeys(sites)]
        with suppress(NotReady):
            remarks += await asyncio.to_thread(find_warnings, prepared.after, node.table, changes)
            if wants_trial(request.http):
                findings = await try_change(node, prepared, Trial(node, change, request.caller))
                remarks += findings.warnings()
        return prepared.draft.put, prepared.after, None, remarks
    result = await request.submit(change)
    order = {key_of(new): position for position, new in enumerate(scenario.documents(node.stored.zones))}
    written = [(change.kind, change.key) for change in result.documents if change.kind in SECTION_OF]
    written.sort(key=lambda key: order.get(key, len(order)))
    stored = node.stored.documents  # the stored objects have their team
    return [stored[key] for key in written if key in stored], node.stored, result, ()


def _respond(
    config: Config,
    scenario: Scenario,
    documents: Sequence[Document],
    further_notes: Sequence[str],
    result: ApplyResult | None,
) -> Response:
    sections: dict[str, Any] = defaultdict(tuple)
    for document in documents:
        shown = without_secrets(document) if isinstance(document, DatabaseMonitor) else document
        sections[SECTION_OF[document.kind]] += (shown,)
    body = ScenarioSetUp.model_construct(
        documents=Documents.model_construct(**sections),
        applied=result,
        next_steps=remaining_steps(config, scenario, documents),
        notes=(*notes(config, scenario, documents), *further_notes),
        records=records_to_add(config, scenario, documents),
    )
    return respond(body, etag=result.revision if result else None)


for _code, _model in SCENARIOS.items():
    _add_scenario(_code, _model)
