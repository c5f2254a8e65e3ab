"""One incident is one problem, and its grid says who is hurt, why, and what they get now."""

from collections.abc import Collection, Mapping
from itertools import cycle

from tests.support import given
from trunkline.console.i18n import Translator
from trunkline.console.problem_grid import grid_markup, grid_title
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location
from trunkline.health.observation import Task
from trunkline.health.verdict import Verdict
from trunkline.impact.analyses import object_problems_of, outages_of
from trunkline.impact.problems.grid import GridMaker, LocationResult
from trunkline.impact.problems.server_problems import OpenIncident, server_problems
from trunkline.lines.embedded import embedded
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.results.problem_kinds import NOTICE, rank
from trunkline.results.problems import Grid, ListedProblem
from trunkline.snapshot.advance import advance
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

CARRIERS = ("mobile", "telecom", "unicom")
UP = Verdict(TaskState.OK, text("passed"))
DOWN = Verdict(TaskState.ALERT, text("refused"))

ENDPOINTS = (f"198.51.100.{number}" for number in cycle(range(1, 255)))

Paths = Mapping[str, Collection[str]]
"""For a server: the carriers that do not reach it."""


def site(name: str) -> list[Document]:
    """A name with a server of its own on each carrier. That on China Telecom is also for all others."""
    servers = {carrier: f"{name}-{carrier}" for carrier in CARRIERS}
    members = [{"address": server, "lines": [carrier]} for carrier, server in servers.items()]
    members[1]["lines"] = ["telecom", "default"]
    return [
        *(given.address(server, next(ENDPOINTS), monitors=["web"]) for server in servers.values()),
        given.pool(name, members, policy="source_nearest"),
        given.domain(f"{name}.example.com", [name]),
    ]


def installation(*documents: list[Document]) -> Config:
    locations = [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS]
    return given.config(given.zone(), given.monitor(), locations, *documents)


def verdict(cut: Collection[str]) -> Verdict:
    if len(cut) in (0, len(CARRIERS)):
        return DOWN if cut else UP
    return Verdict(UP.state, UP.reason, lines=tuple((line, DOWN if line in cut else UP) for line in CARRIERS))


def state_with(config: Config, cut: Paths) -> EngineState:
    verdicts: dict[Task, Verdict] = {task: verdict(cut.get(task.address, ())) for task in given.verdicts(config)}
    return advance(EngineState.empty(given.carriers()), Inputs(config=config, verdicts=verdicts)).state


def problems(state: EngineState, incidents: Mapping[str, str]) -> list[ListedProblem]:
    recorded = {("address", name): OpenIncident(id) for name, id in incidents.items()}
    return sorted(server_problems(outages_of(state), object_problems_of(state), {}, state.config, recorded), key=rank)


def grid_of(config: Config, cut: Paths, rates: Mapping[str, float] = {}, silent: str = "") -> Grid:
    """The grid of the only problem, if all paths were cut together."""
    state = state_with(config, cut)
    (problem,) = problems(state, dict.fromkeys(cut, "1"))

    def results_of(name: str) -> list[LocationResult]:
        failing = {line: line in cut.get(name, ()) for line in CARRIERS if line != silent}
        return [LocationResult(line, is_down, float(is_down)) for line, is_down in failing.items()]

    grid = GridMaker(state, rates, results_of).grid(problem, cut.__contains__)
    assert grid
    return grid


def drawn(grid: Grid) -> list[str]:
    """Each row with its effect and its cells. What the users get is in brackets."""
    rows = []
    for row in grid.rows:
        cells = [f"[{cell.state}]" if cell.is_answered else cell.state for cell in row.cells]
        rows.append(" ".join([row.line, row.effect, *cells]))
    return rows


def test_regions_that_fare_alike_share_a_row() -> None:
    sites = {"fra": "Frankfurt", "iad": "Washington", "gru": "Sao Paulo"}
    pools = [given.pool(city, [server], site=city) for server, city in sites.items()]
    name = given.domain(pools=sites.values(), policy="proximity")
    config = installation([*given.addresses(*sites, monitors=["web"]), *pools, name])
    inputs = Inputs(config=config, verdicts=given.verdicts(config, ["gru"]))
    state = advance(EngineState.empty(embedded()), inputs).state
    (problem,) = problems(state, {})
    grid = GridMaker(state, {}, lambda name: []).grid(problem, "gru".__eq__)
    assert grid
    effects = [(row.effect, row.answered) for row in grid.rows]
    assert effects == [("failed_over", "iad"), ("normal", "fra"), ("normal", "iad")]
    assert grid_title(Translator("en"), grid) == "Other servers have taken over for users in most of South America"
    assert "南美洲大部分地区" in grid_markup(Translator("zh"), grid)


def test_a_card_does_not_claim_the_users_of_a_drained_server() -> None:
    state = state_with(installation(site("a"), [given.override("a-unicom", "drain")]), {"a-mobile": CARRIERS})
    (problem,) = (problem for problem in problems(state, {}) if "a-mobile" in problem.addresses)
    grid = GridMaker(state, {}, lambda name: []).grid(problem, problem.addresses.__contains__)
    assert grid
    assert [row.line for row in grid.rows if row.effect == "failed_over"] == ["mobile", "unicom"]
    assert grid_title(Translator("en"), grid) == "Other servers have taken over for users on mobile"


def test_a_card_claims_the_users_that_a_drain_had_moved_to_its_server() -> None:
    state = state_with(installation(site("a"), [given.override("a-unicom", "drain")]), {"a-telecom": CARRIERS})
    (problem,) = (problem for problem in problems(state, {}) if "a-telecom" in problem.addresses)
    grid = GridMaker(state, {}, lambda name: []).grid(problem, problem.addresses.__contains__)
    assert grid
    assert "unicom" in grid_title(Translator("en"), grid)


def test_a_dead_server_is_a_column() -> None:
    grid = grid_of(installation(site("a")), {"a-mobile": CARRIERS})
    assert grid.servers == ("a-mobile", "a-telecom", "a-unicom")
    assert drawn(grid) == [
        "mobile failed_over down [up] up",
        "telecom normal down [up] up",
        "unicom normal down up [up]",
        "default normal down [up] up",
    ]


def test_the_fault_of_a_carrier_is_a_row() -> None:
    grid = grid_of(installation(site("a")), {f"a-{carrier}": ["mobile"] for carrier in CARRIERS})
    mobile, *others = grid.rows
    assert {(cell.state, cell.failed_share) for cell in mobile.cells} == {("down", 1.0)}
    assert mobile.effect in ("all_down", "failing")
    assert {(row.effect, cell.state) for row in others for cell in row.cells} == {("normal", "up")}
    assert [row.cells[0].failed_share for row in others] == [0, 0, 1 / 3]


def test_a_half_dead_server_that_stays_in_answers_fails_its_users() -> None:
    def results_of(name: str) -> list[LocationResult]:
        is_bad = name == "a-mobile"
        return [LocationResult(line, False, 0.5 * is_bad, fails_often=is_bad) for line in CARRIERS]

    problem = NOTICE.problem("checks_often_fail", text(""), addresses=["a-mobile"])
    grid = GridMaker(state_with(installation(site("a")), {}), {}, results_of).grid(problem, "a-mobile".__eq__)
    assert grid
    assert drawn(grid)[:2] == ["mobile failing [unsteady] up up", "telecom normal unsteady [up] up"]


def test_a_carrier_without_reports_is_marked() -> None:
    grid = grid_of(installation(site("a")), {"a-mobile": CARRIERS}, silent="unicom")
    assert [row.line for row in grid.rows if not row.is_checked] == ["unicom"]


def test_a_lost_site_is_one_grid_about_the_busiest_name() -> None:
    names = [f"n{number:02}" for number in range(30)]
    cut = {f"{name}-mobile": CARRIERS for name in names}
    config = installation(*map(site, names))
    grid = grid_of(config, cut, {"n27.example.com/A": 9.0, "n03.example.com/A": 1.0})
    assert (grid.access_domain, grid.more_servers) == ("n27.example.com/A", 27)
    assert grid.servers == ("n27-mobile", "n00-mobile", "n01-mobile", "n27-telecom", "n27-unicom")
    (problem,) = problems(state_with(config, cut), dict.fromkeys(cut, "1"))
    assert (problem.access_domains, problem.address_count, problem.incident) == (30, 30, "1")


def test_a_name_without_a_server_leads_although_another_is_busier() -> None:
    only = [*given.addresses("only", monitors=["web"]), given.pool("only", ["only"])]
    config = installation(site("a"), [*only, given.domain("only.example.com", ["only"])])
    cut = {"a-mobile": CARRIERS, "only": CARRIERS}
    grid = grid_of(config, cut, {"a.example.com/A": 9.0})
    assert (grid.access_domain, drawn(grid)[0]) == ("only.example.com/A", "mobile all_down [down] down")
    (problem,) = problems(state_with(config, cut), dict.fromkeys(cut, "1"))
    assert (problem.kind, problem.summary) == (
        "outage",
        "no working server for only.example.com: only down (refused); "
        "a-mobile down (refused): 1 name moved to a-telecom",
    )
    assert (problem.access_domains, problem.also_affected) == (1, 1)


def test_two_incidents_stay_two_problems_also_in_one_pool() -> None:
    state = state_with(installation(site("a")), {"a-mobile": CARRIERS, "a-unicom": CARRIERS})
    rows = problems(state, {"a-mobile": "1", "a-unicom": "2"})
    assert [(row.addresses, row.incident) for row in rows] == [(("a-mobile",), "1"), (("a-unicom",), "2")]
