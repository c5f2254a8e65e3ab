"""`advance` finds the affected names itself, and applies what the brake holds."""

from dataclasses import replace
from random import Random

from tests.support import given
from tests.support.in_process_node import two_names
from tests.support.line_table import table
from tests.support.random_configs import ADDRESSES, random_situation
from trunkline.documents.config import differences
from trunkline.documents.node_documents import BrakeRelease
from trunkline.documents.settings import Brake, Settings
from trunkline.snapshot.advance import advance, advance_health
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

ONE = "one.example.com/A"
LEFT, RIGHT = ("192.0.2.1",), ("192.0.2.2",)
TABLES = given.carriers(), table({"10.1.0.0/16": ["unicom"], "10.7.0.0/16": ["mobile"]})
WITH_BRAKE = given.config(two_names(), Settings(brake=Brake(per_cent=20)))
LEFT_DOWN = given.verdicts(WITH_BRAKE, ["left"])


def answer(state: EngineState) -> tuple[str, ...]:
    (choice,) = state.compiled.choices[ONE].values()
    return choice.answers


def left_fails(state: EngineState) -> EngineState:
    return advance_health(state, LEFT_DOWN, ["left"], now=0, monotonic=0).state


def test_any_series_of_steps_gives_the_answers_of_a_new_compilation() -> None:
    for seed in range(25):
        chance = Random(seed)
        config = random_situation(chance).config
        state = given.state(config)
        down: set[str] = set()
        for _ in range(4):
            if chance.random() < 0.5:
                other = random_situation(chance).config
                keys = differences(config, other)
                written = [other.documents[key] for key in keys if key in other.documents]
                config = config.changed(written, keys - other.documents.keys(), config.revision + 1)
            changed = set(chance.sample(ADDRESSES, 2))
            down ^= changed
            verdicts = given.verdicts(config, down)
            new_table = chance.choice([None, *TABLES])
            step = advance(state, Inputs(config=config, verdicts=verdicts, changed=changed, table=new_table))
            state = step.state
            expected = advance(EngineState.empty(state.table), Inputs(config=config, verdicts=verdicts)).state
            assert state.compiled.snapshot.steered == expected.compiled.snapshot.steered, seed
            for key in step.before.compiled.choices.keys() - step.keys:
                assert state.compiled.choices[key] is step.before.compiled.choices[key], seed


def test_an_undecided_verdict_changes_no_answer_until_the_brake_has_judged_it() -> None:
    state = advance(given.state(WITH_BRAKE), Inputs(verdicts=LEFT_DOWN, awaiting_brake=["left"])).state
    state = advance(state, Inputs(table=TABLES[1])).state
    assert (answer(state), state.held) == (LEFT, None)
    state = left_fails(state)
    assert (answer(state), [*state.held.statuses], state.awaiting_brake) == (LEFT, ["left"], frozenset())
    assert answer(advance(state, Inputs(), release=True).state) == RIGHT


def test_a_release_that_has_passed_a_held_rollout_releases_no_later_change() -> None:
    """Such a release has a higher revision than the configuration of the answers."""
    release = BrakeRelease(at=1.0)
    key = release.kind, release.key
    released = WITH_BRAKE.changed([release], (), WITH_BRAKE.revision, written={key: 5})
    state = left_fails(given.state(released))
    state = advance(state, Inputs(config=released.changed([given.address("other")], (), released.revision))).state
    assert answer(state) == LEFT
    released_again = state.config.changed([BrakeRelease(at=2.0)], (), released.revision, written={key: 6})
    assert answer(advance(state, Inputs(config=released_again)).state) == RIGHT


def test_a_step_has_the_changed_answers() -> None:
    state = given.state(WITH_BRAKE)
    step = advance(state, Inputs(verdicts=LEFT_DOWN, changed=["left"]))
    assert [(change.access_domain, change.before, change.after) for change in step.changes.changes] == [
        (ONE, LEFT, RIGHT)
    ]
    assert (answer(state), answer(step.state)) == (LEFT, RIGHT)


def test_a_region_that_only_follows_the_location_of_a_carrier_is_not_logged() -> None:
    config = given.config(
        two_names(),
        given.domain(
            "one.example.com", [{"pool": "Left", "lines": ["mobile", "default"]}, "Right"], policy="source_nearest"
        ),
    )
    regions = table({"10.1.0.0/16": ["mobile", "cn_region_beijing"], "10.2.0.0/16": ["cn_region_beijing"]})
    verdicts = dict(given.verdicts(config))
    state = advance(EngineState.empty(regions), Inputs(config=config, verdicts=verdicts)).state
    (task,) = [task for task in verdicts if task.address == "left"]
    down = LEFT_DOWN[task]
    verdicts[task] = replace(verdicts[task], lines=(("mobile", down), ("cn_region_huabei", down)))
    step = advance(state, Inputs(verdicts=verdicts, changed=["left"]))
    all_changes = answer_changes(state.compilation, step.state.compilation, [ONE])
    assert {change.line for change in all_changes} == {"mobile", "cn_region_huabei"}
    assert {change.line for change in step.changes.changes} == {"mobile"}
