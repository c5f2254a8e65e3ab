"""`explain` says where clients go while their pool is drained and while it is disabled, before and after."""

from collections.abc import Iterable
from typing import Any

import pytest

from tests.support import given
from trunkline.control.diagnostics.client_answer import answer_for
from trunkline.control.diagnostics.decision import DecisionState, drain_or_disable
from trunkline.documents.document import Document
from trunkline.health.availability import Availability

CLIENT = "10.1.0.1"
"""China Mobile in Beijing."""

BEIJING = "Beijing"
MOBILE = "Mobile"
GLOBAL = "Global"


def documents(*, enabled: bool = True, drained: bool = False, **fields: Any) -> Iterable[Document]:
    names = [BEIJING, MOBILE, GLOBAL]
    yield given.zone("example.com")
    yield from (given.address(name.lower(), f"192.0.2.{number}") for number, name in enumerate(names))
    yield given.pool(BEIJING, ["beijing"], enabled=enabled)
    yield from (given.pool(name, [name.lower()]) for name in names[1:])
    lines = ["cn_mobile_beijing", "mobile", "default"]
    pools = [{"pool": name, "lines": [line]} for name, line in zip(names, lines, strict=True)]
    yield given.domain("gtm.example.com", pools, **{"policy": "source_nearest", **fields})
    if drained:
        yield given.override("beijing", "drain")


def explained(*given_documents: Document) -> tuple[str, str | None]:
    """The pool that the client gets, and what `explain` says about the others."""
    config = given.config(*given_documents)
    state = DecisionState.of(config, Availability.of(config, {}), given.carriers())
    answer = answer_for(state, "gtm.example.com", "A", CLIENT)
    decision = answer.decision
    assert decision
    reason = drain_or_disable(state, decision, answer.match.lines)
    return decision.choice.pools[0].name, reason and str(reason)


DIFFERENCE = f"if {BEIJING} is drained or down, this client gets {GLOBAL}; if it is disabled, {MOBILE}"


@pytest.mark.parametrize(
    ("state", "served"), [({}, BEIJING), ({"drained": True}, GLOBAL), ({"enabled": False}, MOBILE)]
)
def test_both_results_are_shown_before_and_after(state: dict[str, bool], served: str) -> None:
    assert explained(*documents(**state)) == (served, DIFFERENCE)


@pytest.mark.parametrize("fields", [{"parent_lines": True}, {"policy": "sequence"}])
@pytest.mark.parametrize("state", [{}, {"drained": True}, {"enabled": False}])
def test_nothing_is_shown_if_both_lead_to_the_same_pool(state: dict[str, bool], fields: dict[str, Any]) -> None:
    assert explained(*documents(**state, **fields))[1] is None
