"""The plan, the guard and the publisher compile a change once, and get what each would have compiled alone."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given as for_all
from hypothesis import strategies as st

from tests.support import given
from tests.support.changes import plan, request
from tests.support.in_process_node import NodeHarness, healthy, two_names
from trunkline.control.change import Consent
from trunkline.control.operations.apply import apply
from trunkline.documents.settings import Settings
from trunkline.snapshot.advance import advance
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.step import Inputs

CONFIG = given.config(two_names())
CHANGES = [
    given.address("left", "192.0.2.7", monitors=["web"]),
    given.address("left", "192.0.2.8", monitors=["web"]),
    given.override("left", "drain"),
    given.override("left", "drain", reason="another"),
    given.override("left", "up"),
    given.pool("Left", ["left", "right"]),
    given.domain("one.example.com", ["Left", "Right"], policy="sequence", ttl=5),
    given.domain("one.example.com", ["Left", "Right"], policy="sequence", enabled=False),
    given.zone("example.com"),
    Settings(spill_over=True),
]
ATTEMPTS = st.tuples(st.lists(st.sampled_from(CHANGES), max_size=2), st.sampled_from([(), ("left",), ("right",)]))


@for_all(st.lists(ATTEMPTS, min_size=1, max_size=4))
def test_earlier_previews_change_no_answer(attempts: list[tuple[list[Any], tuple[str, ...]]]) -> None:
    state = given.state(CONFIG)
    for documents, down in attempts * 2:
        for _ in range(2):
            config = CONFIG.changed([document.model_copy() for document in documents], (), 2)
            inputs = Inputs(config=config, verdicts=given.verdicts(config, down), changed=("left", "right"))
            compiled = advance(state, inputs).state.compiled
            alone = advance(replace(state, compiled=replace(state.compiled)), inputs).state.compiled
            assert (compiled.snapshot, compiled.choices) == (alone.snapshot, alone.choices)


@pytest.mark.anyio
async def test_a_planned_and_guarded_write_is_compiled_once(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    compiled: list[str] = []
    serve = Compiler._serve

    def note(compiler: Compiler, *arguments: Any) -> Any:
        _, _, _, domain, *_ = arguments
        compiled.append(domain.key)
        return serve(compiler, *arguments)

    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("one.example.com", ["Left"], policy="round_robin"))
        monkeypatch.setattr(Compiler, "_serve", note)
        changed = given.domain("one.example.com", ["Right"], policy="round_robin")
        await plan(harness.node, [changed])
        await request(harness.node, replace(apply([changed.model_copy()]), consent=Consent(), origin="hand"))
        assert harness.query("one.example.com") == {"192.0.2.2"}
    assert compiled == ["one.example.com/A"]
