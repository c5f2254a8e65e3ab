"""A plan shows what applying it does, and a simulation shows what the real failure does."""

import time
from collections import Counter
from itertools import combinations
from pathlib import Path
from random import Random

import pytest

from tests.node.previewed_node import CARRIERS, FEATURES, NEW_SERVER, SERVERS, PreviewedNode, previewed
from tests.support import given
from tests.support.changes import apply, plan, release_brake, request
from tests.support.given import ANN
from trunkline.control.change import ConfigChange
from trunkline.control.diagnostics.simulate import Failing, simulate
from trunkline.control.operations import apply as applying
from trunkline.control.writes import plan as planning
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.monitors.monitor import Location
from trunkline.results.checks import TaskState
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.compile import Compiler
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import view_of

pytestmark = pytest.mark.anyio

MIN_STEPS = 40
MAX_STEPS = 200


def rows(changes):
    return {
        (row.access_domain, row.line, row.before, row.after, row.ttl_after, row.shares_before, row.shares_after)
        for row in changes
    }


def real_rows(before: EngineState, after: EngineState):
    """The changed answers of all names. They must be those of a compilation that takes nothing from earlier ones."""
    compiled = after.compiled
    anew = Compiler(after.compiler.table).compile(after.config, after.availability, compiled.demand, compiled.held)
    assert after.compiled.snapshot.steered == anew.snapshot.steered
    sides = (before.compiler, before.compiled), (after.compiler, after.compiled)
    return rows(answer_changes(*sides, after.config.access_domains, with_ttl=True))


def without_server(state: EngineState):
    """The access domains, each with the lines of the clients who get no working server."""
    return {
        (key, lines)
        for key, choices in state.compiled.choices.items()
        for lines in state.compiler.table.classes
        if not choices or choices[view_of(lines, frozenset().union(*choices))].lacks_server
    }


def harmed(before: EngineState, after: EngineState) -> set[str]:
    stopped = {key for key, choices in before.compiled.choices.items() if choices and not after.compiled.choices[key]}
    return stopped | {key for key, _ in without_server(after) - without_server(before)}


def keys_of(harm) -> set[str]:
    """Those that lose their answer or their server. tests/previews judges dead servers in answers."""
    groups = [group for group in harm.groups if group.effect != "dead_server"] if harm else []
    return {key for group in groups for key in group.examples}


def random_change(harness: PreviewedNode, chance: Random) -> ConfigChange:
    stored = harness.node.stored
    name = chance.choice(SERVERS)
    address = stored.addresses[name]
    drain = applying.apply([given.override(name, "drain")])
    if name in stored.overrides:
        drain = applying.delete("override", name)
    documents = [
        address.model_copy(update={"enabled": not address.enabled}),
        given.monitor(places=CARRIERS, failure_rate=chance.choice([20, 50, 100])),
        given.pool("both", ["mobile", "spare"], judgement=chance.choice(["any_ok", "all_ok"])),
    ]
    if stored.settings.brake.per_cent:
        documents.append(harness.settings_with(brake={"per_cent": chance.choice([1, 30, 100]), "window": 86_400}))
    return chance.choice([drain, drain, *(applying.apply([document]) for document in documents)])


async def compare_plan(harness: PreviewedNode, change: ConfigChange, seen: Counter) -> None:
    node = harness.node
    before = node.published
    planned = await planning.plan(node, change, ANN)
    applied = await request(node, change)
    await harness.settled()
    after = node.published
    assert rows(planned.answers) == real_rows(before, after)
    assert keys_of(planned.harm) == keys_of(applied.harm)
    if node.storage.staged.waits:  # the harm also has the names that suffer at the first nodes
        assert keys_of(planned.harm) >= harmed(before, after)
    else:
        assert keys_of(planned.harm) == harmed(before, after)
    seen.update(planned_answers=bool(planned.answers), planned_harm=bool(planned.harm))


async def compare_simulation(harness: PreviewedNode, names, line: str | None, seen: Counter, *, release: bool) -> None:
    node = harness.node
    before = node.published
    failing = Failing(cuts=[f"{name}:{line}" for name in names]) if line else Failing(addresses=names)
    simulated = await simulate(node, failing)
    await harness.report(names, TaskState.ALERT, [line] if line else CARRIERS)
    held = node.published.held
    assert simulated.brake_reason == (held.reason if held else None)
    if held:
        seen.update(brake=1)
        if not release:  # so that later steps meet a brake that holds
            return
        await release_brake(node)
        await harness.settled()
    after = node.published
    assert rows(simulated.answers) == real_rows(before, after)
    fallen_back = {fallback.access_domain for fallback in simulated.fallen_back}
    assert harmed(before, after) <= fallen_back <= {key for key, _ in without_server(after)}
    seen.update(simulated_answers=bool(simulated.answers), simulated_harm=bool(fallen_back))


@pytest.mark.slow_cases
@pytest.mark.parametrize("features", [*combinations(FEATURES, 2), FEATURES], ids="+".join)
async def test_previews_agree_with_what_then_happens(tmp_path: Path, features: tuple[str, ...]) -> None:
    chance = Random("+".join(features))
    wanted = {*features, "planned_answers", "planned_harm", "simulated_answers", "simulated_harm"}
    seen = Counter()
    async with previewed(tmp_path, *features, per_cent=20) as harness:
        seen.update(flattening=any(ip.startswith("198.") for ip in harness.query("standby.example.com")))
        await compare_simulation(harness, ["telecom", "unicom"], None, seen, release=True)
        for step in range(MAX_STEPS):
            if step >= MIN_STEPS and wanted <= (+seen).keys():
                break
            draw = chance.random()
            if draw < 0.45:
                await compare_plan(harness, random_change(harness, chance), seen)
            elif draw < 0.8:
                names = chance.sample(SERVERS, chance.choice([1, 1, 2]))
                line = chance.choice([None, *CARRIERS])
                await compare_simulation(harness, names, line, seen, release=chance.random() < 0.5)
            else:
                await harness.report(chance.sample(SERVERS, 3), TaskState.OK)
            state = harness.node.published
            seen.update(
                spill_over=bool(state.compiled.spill.spilling), stalled_rollout=harness.node.storage.staged.waits
            )
            seen.update(by_line=any(status.is_split for status in state.current.addresses.values()))
    assert wanted <= (+seen).keys()


@pytest.mark.parametrize("per_cent", [None, 100], ids=["switched off", "with a higher limit"])
async def test_a_plan_shows_what_a_change_of_the_brake_releases(tmp_path: Path, per_cent: int | None) -> None:
    async with previewed(tmp_path, "brake") as harness:
        await harness.report(["telecom", "unicom"], TaskState.ALERT)
        settings = harness.settings_with(brake={"per_cent": per_cent})
        planned = await plan(harness.node, [settings])
        assert {row.after for row in planned.answers if row.access_domain == "standby.example.com/A"} == {
            ("192.0.2.4",)
        }
        applied = await apply(harness.node, [settings])
        for harm in (planned.harm, applied.harm):  # the name with a single server was down before
            effects = [group.effect for group in harm.groups] if harm else []
            assert effects == ([] if per_cent else ["no_brake"])
        await harness.settled()
        assert harness.query("standby.example.com") == {"192.0.2.4"}


async def test_a_drain_does_not_count_on_a_server_that_a_rollout_holds_back(tmp_path: Path) -> None:
    async with previewed(tmp_path, "stalled_rollout") as harness:
        drain = given.override("unicom", "drain")
        planned = await plan(harness.node, [drain])
        assert NEW_SERVER not in {address for row in planned.answers for address in row.after}
        assert keys_of(planned.harm) == {"single.example.com/A"}
        later = {row.access_domain: row.after for row in planned.answers_after_rollout}
        assert later["single.example.com/A"] == (NEW_SERVER,)
        await apply(harness.node, [drain])
        assert harness.query("single.example.com") == {"192.0.2.3"}
        await harness.finish_rollout()
        assert harness.query("single.example.com") == {NEW_SERVER}


async def test_a_plan_has_none_of_the_answers_of_a_held_revision(tmp_path: Path) -> None:
    async with previewed(tmp_path, "stalled_rollout") as harness:
        planned = await plan(harness.node, [given.address("unused", "192.0.2.77")])
        assert planned.answers == ()
        assert planned.answers_after_rollout == ()


async def test_a_change_that_waits_is_listed_apart_with_its_harm(tmp_path: Path) -> None:
    """The first nodes use the change at once, so its harm is real."""
    async with previewed(tmp_path, "stalled_rollout") as harness:
        planned = await plan(harness.node, [given.domain("single.example.com", ["unicom"], enabled=False)])
        assert planned.answers == ()
        assert {(row.access_domain, row.after) for row in planned.answers_after_rollout} == {
            ("single.example.com/A", ())
        }
        assert keys_of(planned.harm) == {"single.example.com/A"}
        assert "plan_meets_held_rollout" in [reason.code for reason in planned.warning_reasons]


async def test_a_change_that_ends_the_rollout_has_the_answers_of_the_held_revision(tmp_path: Path) -> None:
    async with previewed(tmp_path, "stalled_rollout") as harness:
        change = applying.apply([harness.settings_with(rollout={})])
        seen = Counter()
        await compare_plan(harness, change, seen)
        assert seen["planned_answers"]
        assert NEW_SERVER in {address for _ in range(50) for address in harness.query("single.example.com")}


@pytest.mark.parametrize(
    ("cut", "drained", "outage"),
    [
        ("", "spare", "no working server for strict.example.com"),
        ("spare", "telecom", "no working server for standby.example.com on mobile"),
    ],
    ids=["by the judgement of a pool", "on one line"],
)
async def test_planned_maintenance_announces_the_outage_that_its_drain_reports(
    tmp_path: Path, cut: str, drained: str, outage: str
) -> None:
    async with previewed(tmp_path, "by_line") as harness:
        node = harness.node
        await harness.report([cut] if cut else [], TaskState.ALERT, ["mobile"])
        starts = time.time() + 3600
        await harness.put(Maintenance(name=drained, starts=starts, ends=starts + 60, reason="disks"))
        (row,) = [row for row in node.problem_lister.list(node.problem_sources).problems if row.kind == "maintenance"]
        assert row.summary.endswith(outage)
        (key,) = keys_of((await plan(node, [given.override(drained, "drain")])).harm)
        assert key.removesuffix("/A") in outage


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    ("changed", "is_harm"),
    [
        (given.monitor(places=["telecom", "unicom"]), True),
        (Location(name="mobile", lines=("telecom",)), True),
        (Location(name="mobile", lines=("cn_mobile_beijing",)), False),
        (given.monitor(places=CARRIERS, port=8080), False),
    ],
)
async def test_a_line_must_keep_a_location_that_reports(tmp_path: Path, changed, is_harm: bool) -> None:
    async with previewed(tmp_path, "by_line") as harness:
        for result in (await plan(harness.node, [changed]), await apply(harness.node, [changed])):
            sentences = [group.because for group in result.harm.groups] if result.harm else []
            assert ["no location on the line mobile" in sentence for sentence in sentences] == [True] * is_harm
