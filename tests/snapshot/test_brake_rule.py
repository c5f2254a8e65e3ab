"""The rule of the brake, in random series of failures, recoveries, drains, changes, demand and waiting."""

import json
from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from tests.support import given
from tests.support.sites import CARRIER_POOLS, Sites, sites
from trunkline.documents.config import Config
from trunkline.documents.node_documents import BrakeRelease
from trunkline.documents.settings import Brake, Settings
from trunkline.health.address_status import tasks_of
from trunkline.health.demand import Demand
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.impact.analyses import object_problems_of, outages_of
from trunkline.impact.problems.server_problems import server_problems
from trunkline.lines.catalogue import DEFAULT, canonical
from trunkline.node.answers.saved_state import SavedState, rows_of, state_of
from trunkline.results.problem_kinds import MAX_LISTED_ADDRESSES
from trunkline.snapshot.advance import advance, advance_health
from trunkline.snapshot.braking import with_moves_noted
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs
from trunkline.snapshot.views import view_of

CARRIERS = ("mobile", "telecom", "unicom")
SERVERS = (*CARRIERS, "spare")
WINDOW = 60


class World:
    """Takes the steps of a publisher. `down` has the line on which each server fails; None stands for all lines."""

    def __init__(self, config: Config) -> None:
        self.state = given.state(config)
        self.down: dict[str, str | None] = {}
        self.now = 0.0

    def verdicts(self):
        config = self.state.config
        up = given.verdicts(config)
        failing = given.verdicts(config, self.down)
        verdicts = dict(failing)
        for name, line in self.down.items():
            for task in tasks_of(config.addresses[name], config, NOTHING_RESOLVED) if line else ():
                verdicts[task] = replace(up[task], lines=((canonical(line), failing[task]), (DEFAULT, up[task])))
        return verdicts

    def judge(self, *names: str) -> None:
        self.state = advance_health(self.state, self.verdicts(), names, now=self.now, monotonic=self.now).state

    def fail(self, name: str, line: str | None = None) -> None:
        self.down[name] = line
        self.judge(name)

    def recover(self, name: str) -> None:
        self.down.pop(name, None)
        self.judge(name)

    def change(self, put=(), deleted=()) -> None:
        config = self.state.config.changed(put, deleted, self.state.config.revision + 1)
        step = advance(self.state, Inputs(config=config, verdicts=self.verdicts()))
        self.state = with_moves_noted(step, self.now).state
        self.judge()

    def restarted(self) -> EngineState:
        rows = json.loads(json.dumps(list(rows_of(SavedState(1, {}, held=self.state.held)))))
        empty = replace(EngineState.empty(self.state.table), held=state_of(rows).held)
        demand = self.state.compiled.demand
        config = self.state.config
        step = advance(empty, Inputs(config=config, verdicts=self.verdicts(), demand=demand), anew=True)
        return with_moves_noted(step, 0.0).state

    def gets(self, name: str) -> set[str]:
        (choice,) = self.state.compiled.choices[f"{name}.example.com/A"].values()
        return servers_of(choice)

    def problems(self):
        return server_problems(outages_of(self.state), object_problems_of(self.state), {}, self.state.config)


def servers_of(choice) -> set[str]:
    return {address.name for pool in choice.pools for address in pool.addresses}


def by_client(state: EngineState):
    return {
        (key, lines): choices[view_of(lines, frozenset().union(*choices))]
        for key, choices in state.compiled.choices.items()
        for lines in state.compiler.table.classes
    }


def sequences(per_cent: int, **pools_by_name: str) -> World:
    domains = [
        given.domain(f"{name}.example.com", list(pools), policy="sequence") for name, pools in pools_by_name.items()
    ]
    return World(given.config(sites(dict.fromkeys("abc")), domains, Settings(brake=Brake(per_cent=per_cent))))


def test_a_drain_moves_nobody_to_a_held_server() -> None:
    world = sequences(30, shop="abc", blog="bc")
    world.fail("b")
    world.change([given.override("a", "drain")])
    assert (world.gets("shop"), world.gets("blog")) == ({"c"}, {"b"})


def test_clients_that_have_moved_follow_a_failure_that_is_held_for_others() -> None:
    world = sequences(50, shop="abc", blog="bc")
    world.fail("a")
    world.fail("b")
    assert (world.gets("shop"), world.gets("blog")) == ({"c"}, {"b"})


def test_an_answer_that_is_back_where_it_began_does_not_count() -> None:
    world = sequences(50, shop="ac", blog="bc")
    world.fail("a")
    world.fail("b")
    assert world.gets("blog") == {"b"}
    world.recover("a")
    assert (world.gets("shop"), world.gets("blog"), world.state.held) == ({"a"}, {"c"}, None)


@pytest.mark.parametrize(("failures", "server"), [("ab", "b"), ("ba", "b"), ("b", "a")])
def test_the_end_of_a_drain_ends_a_hold_only_if_the_server_works(failures: str, server: str) -> None:
    world = sequences(30, shop="abc")
    drain = given.override("a", "drain")
    world.change([drain])
    world.now += WINDOW + 1
    for name in failures:
        world.fail(name)
    world.change(deleted=[(drain.kind, "a")])
    assert world.gets("shop") == {server}


def test_the_moves_that_led_to_a_hold_count_after_a_restart() -> None:
    world = sequences(50, shop="ac", blog="bc")
    world.change(sites({"unused": None}))
    world.fail("a")
    world.fail("b")
    world.state = world.restarted()
    world.fail("unused")
    assert world.gets("blog") == {"b"}
    world.recover("a")
    assert (world.gets("blog"), world.state.held) == ({"c"}, None)


def test_old_moves_are_merged_during_a_long_hold() -> None:
    world = sequences(30, shop="ac", blog="bc")
    world.fail("b")
    for _ in range(10):
        world.now += WINDOW + 1
        world.change([given.override("a", "drain")])
        world.change(deleted=[(given.override("a", "drain").kind, "a")])
    (moves,) = world.state.moves.by_key["shop.example.com/A"].values()
    assert (len(moves), world.gets("blog")) == (3, {"b"})


def test_a_held_standby_that_users_get_is_critical() -> None:
    world = sequences(50, shop="abc", blog="bc")
    world.change([given.override("a", "drain"), given.domain("blog.example.com", "abc", policy="sequence")])
    world.now += WINDOW + 1
    world.fail("b")
    (row,) = [row for row in world.problems() if "b" in row.addresses]
    assert (row.kind, row.access_domains) == ("failing_server", 2)
    assert "b down, held by the brake" in row.summary


def test_a_server_that_dies_during_a_large_hold_is_counted_in_the_critical_problem() -> None:
    """The API lists only a problem's first addresses."""
    servers = [f"s{number:02}" for number in range(MAX_LISTED_ADDRESSES + 3)]
    domains = [given.domain(f"*.{name}.example.com", [name, "spare"], policy="sequence") for name in servers]
    settings = Settings(by_line=True, spill_over=True, brake=Brake(per_cent=5))
    world = World(given.config(sites(dict.fromkeys([*servers, "spare"], 160)), domains, settings))
    for name in servers:
        world.fail(name)
    (row,) = world.problems()
    assert world.gets(f"*.{servers[-1]}") == {servers[-1]}
    assert (row.severity, row.address_count, row.access_domains) == ("critical", len(servers), len(servers))
    assert list(row.addresses) == servers


def test_a_failing_standby_that_stays_active_is_critical_without_a_brake() -> None:
    shop = given.domain("shop.example.com", "ab", policy="sequence", sequence_mode="non_preemptive")
    documents = shop, given.active_member(shop, "b"), given.override("b", "up")
    world = World(given.config(sites(dict.fromkeys("ab")), documents))
    world.fail("b")
    assert [row.kind for row in world.problems()] == ["failing_server"]


def test_a_hold_that_an_earlier_release_saved_continues() -> None:
    world = sequences(50, shop="ac", blog="bc")
    up = world.state.availability
    world.fail("a")
    world.fail("b")
    held = replace(world.state.held, answers={}, per_cent=None)
    empty = replace(EngineState.empty(world.state.table), held=held, availability=up, awaiting_brake=frozenset("b"))
    world.state = advance(empty, Inputs(config=world.state.config, verdicts=world.verdicts()), anew=True).state
    world.judge()
    assert (world.gets("shop"), world.gets("blog"), [*world.state.held.statuses]) == ({"c"}, {"b"}, ["b"])


def random_world(chance: Random, *, by_line: bool, spill_over: bool) -> World:
    brake = Brake(per_cent=chance.choice([10, 30, 50]), window=WINDOW)
    documents = [
        given.pool("both", ["mobile", "spare"], judgement="all_ok", policy="sequence"),
        given.domain("www.example.com", CARRIER_POOLS, policy="source_nearest"),
        given.domain("shop.example.com", SERVERS, policy="sequence"),
        given.domain("twin.example.com", SERVERS, policy="sequence"),
        given.domain("all.example.com", SERVERS[1:], policy="round_robin"),
        given.domain("strict.example.com", ["both", "unicom"], policy="sequence"),
        Settings(by_line=by_line, spill_over=spill_over, brake=brake),
    ]
    return World(given.config(sites(dict.fromkeys(SERVERS, 160)), documents))


def take_step(world: World, kind: str, chance: Random) -> None:
    config = world.state.config
    name = chance.choice(SERVERS)
    if kind == "failure" and name not in world.down:
        world.fail(name, chance.choice([None, *CARRIERS]) if config.settings.by_line else None)
    elif kind == "failure":
        world.fail(name)
    elif kind == "recovery":
        world.recover(name)
    elif kind == "drain" and name in config.overrides:
        world.change(deleted=[(config.overrides[name].kind, name)])
    elif kind == "drain":
        world.change([given.override(name, "drain")])
    elif kind == "order":
        world.change([given.domain("twin.example.com", chance.choice([SERVERS, SERVERS[::-1]]), policy="sequence")])
    elif kind == "remark":
        world.change([config.addresses[name].model_copy(update={"remark": str(world.now)})])
    elif kind == "release":
        world.change([BrakeRelease(at=world.now)])
    elif kind == "demand" and config.settings.spill_over:
        rates = {"www.example.com/A": {line: chance.choice([10, 100, 250]) for line in CARRIERS}}
        world.state = advance(
            world.state, Inputs(demand=Demand(Sites(config, world.state.compiler).rates(rates)))
        ).state
        world.judge()
    elif kind == "waiting":
        world.now += 2 * WINDOW
        world.judge()


KINDS = [*["failure"] * 3, *["recovery"] * 3, "drain", "order", "remark", "release", "demand", "waiting"]


@pytest.mark.slow_cases
@pytest.mark.parametrize("spill_over", [False, True])
@pytest.mark.parametrize("by_line", [False, True])
def test_the_rule_holds_in_any_series_of_steps(by_line: bool, spill_over: bool) -> None:
    seen = Counter()
    for seed in range(8):
        chance = Random(seed)
        world = random_world(chance, by_line=by_line, spill_over=spill_over)
        window_start = by_client(world.state)
        for number in range(25):
            kind = chance.choice(KINDS)
            before = world.state
            world.now += 1
            take_step(world, kind, chance)
            after = world.state
            old = by_client(before)
            new = by_client(after)
            free = by_client(advance(after, Inputs(), release=True).state)
            if kind == "waiting" and not after.held:
                window_start = new
            critical = {name for row in world.problems() if row.severity == "critical" for name in row.addresses}
            for client, choice in new.items():
                case = seed, number, kind, client
                _, lines = client
                failing = {name for name in servers_of(choice) if not after.current.addresses[name].on(lines).available}
                assert failing <= critical, ("a failing server that users get is critical", case)
                if not choice.hold:
                    assert choice.answers == free[client].answers, ("nobody is moved to a failing server", case)
                    continue
                seen.update(held=1)
                assert choice.answers == old[client].answers, ("held clients stay where they were", case)
                assert "down, held by the brake" in str(choice.reason), case
                if not (old[client].hold or spill_over) and world.now < WINDOW:
                    assert choice.answers == window_start[client].answers, ("clients that have moved follow", case)
            if kind in ("waiting", "remark") or (kind == "demand" and not spill_over):
                assert after.compiled.snapshot.steered == before.compiled.snapshot.steered, (seed, number)
            if kind == "demand":
                held = [client for client in old if old[client].hold and old[client].answers != free[client].answers]
                assert all(new[client].hold for client in held), ("only health ends a hold", seed, number)
            if kind == "release" or not world.down:
                assert after.held is None, (seed, number)
            if after.held:
                assert world.restarted().compiled.snapshot.steered == after.compiled.snapshot.steered, (seed, number)
    assert seen["held"]
