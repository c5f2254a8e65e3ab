"""Sets up a preset scenario: writes all its documents at once, if none of them exists yet."""

from __future__ import annotations

from collections.abc import Iterator, Sequence
from dataclasses import dataclass

from trunkline.control.documents.apply import candidate_of
from trunkline.control.documents.commit import commit
from trunkline.control.documents.exclusive import change
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.pool import Pool
from trunkline.documents.zones.zone import Zone
from trunkline.errors import DocumentError, Problem
from trunkline.health.by_line import locations_by_line
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ApplyResult
from trunkline.results.security import Holder
from trunkline.scenarios.presets import next_steps
from trunkline.scenarios.scenario import Scenario, ServerScenario
from trunkline.store.contract import IdempotencyKey
from trunkline.store.document_codec import edit_of


@dataclass(frozen=True, slots=True)
class SetUp:
    """The objects of a scenario, the result of writing them (None if nothing was written), and the steps left to
    do."""

    documents: tuple[Document, ...]
    applied: ApplyResult | None
    next_steps: tuple[str, ...]


async def set_up(
    node: Node, scenario: Scenario, *, by: Holder, why: str = "", token: IdempotencyKey | None = None
) -> SetUp:
    """Writes all documents or none. Raises DocumentError with every document that exists already."""

    async def attempt() -> ApplyResult:
        present = node.config
        documents = new_documents(present, scenario)
        candidate = await candidate_of(present, documents)
        edits = [edit_of(document, 0) for document in documents]
        reason = why or f"scenario {scenario.code}"
        return await commit(node, (present, candidate), edits, by=by, why=reason, token=token)

    applied = await change(node, token, attempt)
    written = {(one.kind, one.key) for one in applied.documents}
    return _result(
        node.config, scenario, [one for one in scenario.documents() if (one.kind, one.key) in written], applied
    )


async def draft(node: Node, scenario: Scenario) -> SetUp:
    """Checks the documents as the write would, and writes nothing."""
    documents = new_documents(node.config, scenario)
    await candidate_of(node.config, documents)
    return _result(node.config, scenario, documents, None)


def new_documents(config: Config, scenario: Scenario) -> tuple[Document, ...]:
    """The documents of the scenario, without its zone if that is hosted already. Raises DocumentError."""
    documents = scenario.documents()
    if problems := list(_problems(config, scenario, documents)):
        raise DocumentError(problems)
    return tuple(one for one in documents if not (isinstance(one, Zone) and one.name in config.zones))


def _problems(config: Config, scenario: Scenario, documents: tuple[Document, ...]) -> Iterator[Problem]:
    location = f"scenario {scenario.command()}"
    if not (scenario.zone or config.zone_of(scenario.name)):
        zone = scenario.name.partition(".")[2] or scenario.name
        yield Problem(location, "zone", Reason("no_zone", name=scenario.name, remedy=Reason("create_zone", name=zone)))
    for one in documents:
        if (one.kind, one.key) not in config.documents or isinstance(one, Zone):
            continue
        taken = Reason("name_taken", noun=one.kind.replace("_", " "), name=one.key)
        if one.key == scenario.key:
            remedy = Reason("change_or_delete", kind=one.kind, name=one.key)
            yield Problem(location, "name", taken.with_remedy(remedy))
        elif isinstance(scenario, ServerScenario) and one.kind == Pool.kind and one.name in scenario.pool_names:
            yield Problem(location, "pool_names", taken.with_remedy(Reason("choose_pool_name")))
        else:
            yield Problem(location, "prefix", taken.with_remedy(Reason("choose_prefix")))


def _result(config: Config, scenario: Scenario, documents: Sequence[Document], applied: ApplyResult | None) -> SetUp:
    new_zone = any(isinstance(one, Zone) for one in documents)
    lines = () if config.settings.by_line else locations_by_line({*config.locations, *config.found_lines}, config)
    return SetUp(tuple(documents), applied, next_steps(scenario, new_zone=new_zone, lines=dict(lines)))
