"""Routes for preset scenarios: list them, and set one up with a single request."""

from __future__ import annotations

import asyncio
from collections import defaultdict
from typing import Annotated, Any

from fastapi import Query, Response
from pydantic import BaseModel, ConfigDict, create_model

from trunkline.api.bodies import read_json, respond
from trunkline.api.documents import Documents
from trunkline.api.headers import Sent
from trunkline.api.router import JSON, V1Router
from trunkline.control.documents.scenario import draft, set_up
from trunkline.control.roles import VIEWERS
from trunkline.documents.kinds import SECTION_OF
from trunkline.results.documents import ApplyResult, Preset
from trunkline.scenarios.presets import SCENARIOS, read_scenario
from trunkline.scenarios.scenario import Scenario, schema_of

router = V1Router("scenarios")

DryRun = Annotated[bool, Query(description="only check and return the objects; write nothing")]


ScenarioSetUp: type[BaseModel] = create_model(
    "ScenarioSetUp",
    __config__=ConfigDict(frozen=True),
    __doc__="The objects of a scenario, the result of writing them, if they were written, and the steps left to do.",
    documents=(Documents, ...),
    applied=(ApplyResult | None, None),
    next_steps=(tuple[str, ...], ()),
)


@router.add("GET /scenarios", VIEWERS, "List the preset scenarios")
async def read_scenarios() -> list[Preset]:
    """A scenario creates ordinary objects, which can be changed later."""
    return [Preset(name=code, summary=model.summary, parameters=schema_of(model)) for code, model in SCENARIOS.items()]


def _add_scenario(code: str, model: type[Scenario]) -> None:
    """Viewers may make a dry run; writing needs more."""
    route = f"POST /scenarios/{code}"
    summary = f"Set up a scenario: {model.summary}"

    @router.add(route, VIEWERS, summary, lambda: {JSON: schema_of(model)}, response_model=ScenarioSetUp)
    async def set_up_scenario(sent: Sent, dry_run: DryRun = False) -> Response:
        """Writes all objects or none; existing ones are an error. Without parameters it sets up an example."""
        scenario = await asyncio.to_thread(read_scenario, code, await read_json(sent.request))
        if dry_run:
            result = await draft(sent.node, scenario)
        else:
            result = await set_up(sent.node, scenario, by=sent.caller, why=sent.why, token=sent.token)
        sections: dict[str, Any] = defaultdict(tuple)
        for document in result.documents:
            sections[SECTION_OF[document.kind]] += (document,)
        response = ScenarioSetUp.model_construct(
            documents=Documents.model_construct(**sections), applied=result.applied, next_steps=result.next_steps
        )
        return respond(response, etag=result.applied.revision if result.applied else None)


for _code, _model in SCENARIOS.items():
    _add_scenario(_code, _model)
