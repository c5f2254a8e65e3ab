"""Health by line, from the reports of locations to the answers of the engine."""

import random

import dns.message
import pytest

from tests.support import given
from tests.support.line_table import table
from tests.support.sites import Sites, carrier_domain, percent_on, sites
from tests.support.three_carriers import CARRIERS, broken_paths, expected
from trunkline.control.diagnostics.engine_query import client_query, read_response
from trunkline.control.lookup import references
from trunkline.documents.line import CustomLine
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.engine import Engine
from trunkline.health.assignment import expected_of
from trunkline.health.availability import Availability, domain_status
from trunkline.health.by_line import main_lines
from trunkline.health.demand import Demand
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report
from trunkline.health.status import Health
from trunkline.impact.problems.object_problems import find_object_problems
from trunkline.lines.catalogue import chain
from trunkline.lines.embedded import embedded
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState
from trunkline.snapshot.changes import answer_changes
from trunkline.snapshot.compile import Compiler, steered_key
from trunkline.snapshot.format import whole
from trunkline.steering import choose
from trunkline.steering.memory import documents_to_store

KEY = "gtm.example.com/A"
CLIENTS = {"mobile": "10.1.0.1", "telecom": "10.2.0.1", "unicom": "10.3.0.1", "default": "192.0.2.9"}
SERVERS = {"127.1.1.1": "mobile", "127.2.2.2": "telecom", "127.3.3.3": "unicom"}
BY_LINE = Settings(by_line=True)
LOCATIONS = [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS]
TABLE = given.carriers()


def tutorial(*more, by_line=True):
    return given.config(given.tutorial_config().documents.values(), LOCATIONS, Settings(by_line=by_line), *more)


def reports(config, broken, *, expires=100.0):
    """`broken` has pairs of a location and the end of the name of an address."""
    for task in expected_of(config, "here"):
        for place in config.locations:
            is_down = (place, task.address.removeprefix("server-")) in broken
            state = TaskState.ALERT if is_down else TaskState.OK
            why = Reason("no_answer", seconds=1) if is_down else Reason("connected", milliseconds=1)
            yield Report(task, place, state, why, 0.0, expires)


def health_of(config, broken):
    health = HealthState()
    health.expect(expected_of(config, "here"), 0.0)
    health.add_reports(reports(config, broken), 0.0)
    return health


def judged(config, broken):
    return Availability.of(config, health_of(config, broken).verdicts)


def responses(config, broken):
    engine = Engine()
    engine.publish(whole(Compiler(TABLE).compile(config, judged(config, broken)).snapshot), whole=True)
    wires = (
        engine.answer(client_query("gtm.example.com", "A", client).to_wire(), client, tcp=True)
        for client in CLIENTS.values()
    )
    answers = (read_response("gtm.example.com", dns.message.from_wire(wire)) for wire in wires)
    return {
        line: ({SERVERS[ip] for ip in answer.answer}, answer.scope)
        for line, answer in zip(CLIENTS, answers, strict=True)
    }


@pytest.mark.slow
def test_all_512_combinations_of_broken_paths():
    config = tutorial()
    for broken in map(broken_paths, range(512)):
        answers = responses(config, broken)
        assert {carrier: answers[carrier][0] for carrier in CARRIERS} == {
            carrier: expected(carrier, broken) for carrier in CARRIERS
        }, broken


def test_without_the_setting_one_verdict_applies_to_all():
    cut = {("mobile", "mobile")}
    assert responses(tutorial(by_line=False), cut)["mobile"][0] == {"mobile"}
    assert responses(tutorial(), cut)["mobile"][0] == {"telecom"}


@pytest.mark.slow_cases
@pytest.mark.parametrize("policy", ["source_nearest", "round_robin", "sequence", "fastest"])
def test_if_all_locations_agree_answers_are_as_without_it(policy):
    domain = given.tutorial_config().access_domains[KEY].model_copy(update={"policy": policy})
    for number in range(8):
        broken = {(place, carrier) for place in CARRIERS for bit, carrier in enumerate(CARRIERS) if number >> bit & 1}
        with_it, without = (responses(tutorial(domain, by_line=by_line), broken) for by_line in (True, False))
        assert [servers for servers, _ in with_it.values()] == [servers for servers, _ in without.values()]


def test_scopes_stay_the_same_in_every_failure():
    for config in tutorial(), tutorial(by_line=False):
        for broken in map(broken_paths, (0, 1, 0b1001001, 0b110110110, 511)):
            assert [responses(config, broken)[carrier][1] for carrier in CARRIERS] == [16, 16, 16]


@pytest.mark.parametrize("policy", ["round_robin", "sequence", "weight"])
def test_every_policy_depends_on_the_line_and_has_the_scope_for_it(policy):
    config = tutorial(given.domain(pools=["Mobile", "Telecom"], policy=policy))
    assert [responses(config, set())[carrier][1] for carrier in CARRIERS] == [16, 16, 16]
    answers = responses(config, {("unicom", "mobile"), ("telecom", "telecom")})
    assert (answers["unicom"][0], answers["telecom"][0]) == ({"telecom"}, {"mobile"})
    assert answers["unicom"][1] == answers["telecom"][1] == 16


def test_what_an_address_its_pool_and_its_access_domain_say():
    config = tutorial(Location(name="mobile2", lines=("中国移动",)), Location(name="telecom2", lines=("telecom",)))
    availability = judged(config, {("mobile", "telecom"), ("mobile2", "telecom")})
    sentence = "up for telecom, unicom; down for mobile: 2 of 2 locations, no answer within 1 s"
    for status in availability.addresses["server-telecom"], availability.pools["Telecom"]:
        assert (status.health, status.available, status.because) == (Health.OK_ALERT, True, sentence)
    assert availability.pools["Global"].because == "server-telecom down for mobile"
    assert (
        domain_status(config.access_domains[KEY], config, availability.pools).because == "Telecom pool down for mobile"
    )


@pytest.mark.parametrize(("state", "answer"), [("up", "mobile"), ("down", "telecom")])
def test_an_override_applies_to_all_lines(state, answer):
    answers = responses(tutorial(given.override("server-mobile", state)), {("mobile", "mobile")})
    assert answers["mobile"][0] == answers["default"][0] == {answer}


def test_with_manual_failback_all_lines_get_the_same_member():
    domain = given.domain(pools=["Mobile", "Telecom"], policy="sequence", sequence_mode="manual_failback")
    config = tutorial(domain, given.active_member(domain, "Mobile"))
    answers = responses(config, {("telecom", "mobile"), ("unicom", "mobile")})
    assert [response for response, _ in answers.values()] == [{"mobile"}] * len(answers)


def test_an_active_member_stays_for_the_lines_that_reach_it():
    domain = given.domain(pools=["Mobile", "Telecom"], policy="sequence", sequence_mode="non_preemptive")
    config = tutorial(domain, given.active_member(domain, "Mobile"))
    broken = {("telecom", "mobile"), ("unicom", "mobile")}
    assert documents_to_store(config, judged(config, broken), [KEY]) == ([], [])
    assert {
        line: response for line, (response, _) in responses(config, broken).items() if response == {"mobile"}
    }.keys() == {"mobile"}


def test_the_incident_names_the_line_and_who_gets_what():
    config = tutorial()
    availability = judged(config, {("mobile", "mobile")})
    (incident,) = find_object_problems(Compiler(TABLE).compile(config, availability), availability, {})
    assert (incident.name, incident.state, incident.lines) == ("server-mobile", "down", ("mobile",))
    assert incident.effect == "1 name affected: clients on mobile now get server-telecom"


def test_without_the_setting_a_server_that_some_locations_do_not_reach_is_an_incident_too():
    config = tutorial(by_line=False)
    health = health_of(config, set())
    assert health.add_reports(reports(config, {("mobile", "mobile")}), 1.0) == {"server-mobile"}
    availability = Availability.of(config, health.verdicts)
    (incident,) = find_object_problems(Compiler(TABLE).compile(config, availability), availability, {})
    assert (incident.state, incident.because) == ("degraded", "no answer within 1 s (fails at 1 of 3 locations)")
    assert "still get server-mobile" in incident.effect


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(6))
def test_each_client_is_judged_by_its_most_specific_line_with_a_location(seed):
    """Statuses leave out lines that repeat a wider one; that must not change what any client gets."""
    chance = random.Random(seed)
    classes = sorted(set(embedded().classes))
    inside = [lines for lines in classes if "internal" in lines]
    places = {f"p{number}": chance.choice(inside if number else classes) for number in range(8)}
    config = given.config(
        given.monitor(port=80),
        given.address("a", monitors=["web"]),
        (Location(name=name, lines=lines) for name, lines in places.items()),
        BY_LINE,
    )
    failing = set(chance.sample(sorted(places), chance.randint(1, 7)))
    status = judged(config, {(place, "a") for place in failing}).addresses["a"]
    for lines in classes:
        deciding = next(
            filter(None, ({name for name, location in places.items() if line in chain(*location)} for line in lines))
        )
        assert status.on(lines).available == (2 * len(deciding & failing) < len(deciding)), lines


@pytest.mark.slow
def test_a_change_on_one_line_computes_only_its_answers_that_depend_on_the_server(monkeypatch):
    """10,000 access domains with 50 different settings and 20 lines; half of them use the server."""
    lines = [f"cn_mobile_{province}" for province in PROVINCES[:10]] + [
        f"cn_telecom_{province}" for province in PROVINCES[:10]
    ]
    domains = [
        given.domain(
            "gtm.example.com",
            [
                {"pool": f"{'ab'[ttl % 2]}{number}", "lines": [line, *["default"][number:]]}
                for number, line in enumerate(lines)
            ],
            policy="source_nearest",
            ttl=ttl,
        )
        for ttl in range(1, 51)
    ]
    names = [f"{half}{number}" for half in "ab" for number in range(20)]
    config = given.config(
        given.monitor(port=80),
        given.addresses(*names, monitors=["web"]),
        (given.pool(name, [name]) for name in names),
        (domains[number % 50].named(f"n{number}.example.com") for number in range(10_000)),
        (Location(name=line, lines=(line,)) for line in lines),
        BY_LINE,
    )
    compiler = Compiler(table({f"10.{number}.0.0/16": [line] for number, line in enumerate(lines)}))
    before = compiler.compile(config, judged(config, set()))
    keys = config.domains_of_pool["a3"]
    computed = []
    original = choose._choose_addresses
    monkeypatch.setattr(
        choose, "_choose_addresses", lambda *arguments: computed.append(arguments[3][0]) or original(*arguments)
    )

    for broken in ({(lines[3], "a3")}, set()):
        after = compiler.recompile(before, config, judged(config, broken), keys)
        assert computed == [lines[3]] * 25
        changes = answer_changes((compiler, before), (compiler, after), keys)
        assert len(changes) == 5000
        assert {change.line for change in changes} == {lines[3]}
        assert after.snapshot == compiler.compile(config, judged(config, broken)).snapshot
        before = after
        computed.clear()


PROVINCES = [
    "guangdong",
    "guangxi",
    "hainan",
    "beijing",
    "tianjin",
    "hebei",
    "shanghai",
    "jiangsu",
    "zhejiang",
    "anhui",
]


@pytest.mark.parametrize(
    ("cut", "because", "down_for"),
    [
        ("mobile", "up for office, telecom, unicom; down for mobile: ", ("mobile",)),
        ("telecom", "up for mobile, unicom; down for office, telecom: ", ("office", "telecom")),
    ],
)
def test_summaries_name_custom_lines_and_carriers_and_no_region_that_is_like_all(cut, because, down_for):
    lines = {
        "mobile": ("mobile", "cn_region_huabei"),
        "telecom": ("office", "telecom", "internal"),
        "unicom": ("unicom", "internal"),
    }
    office = CustomLine(name="office", networks=("10.9.0.0/16",))
    config = tutorial(office, *(Location(name=name, lines=line) for name, line in lines.items()))
    status = judged(config, {(cut, "mobile")}).addresses["server-mobile"]
    assert status.because.startswith(because)
    assert "internal" not in dict(status.lines)
    assert main_lines(status.down_lines) == down_for


def test_a_location_refers_to_its_custom_line():
    config = tutorial(CustomLine(name="office", networks=("10.9.0.0/16",)), Location(name="m", lines=("office",)))
    assert [(referrer.kind, referrer.key) for referrer in references(config, "line", "office").referrers] == [
        ("place", "m")
    ]


@pytest.mark.parametrize(
    ("broken", "server", "rule"),
    [
        ({("mobile", "first")}, "second", "source_nearest"),
        ({("mobile", "first"), ("mobile", "second")}, "first", "source_nearest"),
        ({("mobile", "second"), *((carrier, "first") for carrier in CARRIERS)}, "second", "source_nearest"),
        ({(carrier, name) for carrier in CARRIERS for name in ("first", "second")}, "first", "as_if_up"),
    ],
    ids=["one path", "both paths", "one server and the other path", "both servers"],
)
def test_as_if_up_prefers_a_pool_of_the_own_line_that_other_locations_reach(broken, server, rule):
    lines = {"first": "mobile", "second": "mobile", "other": "telecom"}
    refs = [{"pool": name, "lines": [line]} for name, line in lines.items()]
    steered = given.domain(pools=refs, policy="source_nearest", all_down="as_if_up")
    pools = [given.pool(name, [name]) for name in lines]
    config = given.config(
        given.monitor(), given.addresses(*lines, monitors=["web"]), pools, steered, LOCATIONS, BY_LINE
    )
    availability = judged(config, broken)
    choice = choose.choose(steered, ("mobile",), config, availability)
    assert (choice.pools[0].name, choice.rule) == (server, rule)
    incidents = find_object_problems(Compiler(TABLE).compile(config, availability), availability, {})
    assert incidents[0].access_domains == 1
    assert incidents[0].unavailable == (rule == "as_if_up")


def test_clients_that_cannot_reach_a_server_do_not_spill_to_it():
    setup = Sites.of(sites(dict.fromkeys(CARRIERS, 100)), carrier_domain(), LOCATIONS, BY_LINE)
    broken = {("mobile", "telecom")}
    demand = Demand(setup.rates({KEY: {"mobile": 150, "unicom": 10}}))
    compiled = setup.compiler.compile(setup.config, judged(setup.config, broken), demand)
    assert percent_on(compiled, "mobile") == {"mobile": 67, "unicom": 33}


def test_the_clients_of_each_full_server_of_a_pool_avoid_what_is_down_on_their_line():
    both = given.pool("both", ["mobile", "telecom"])
    steered = given.domain(pools=["both", "unicom"], policy="sequence", spill_over=True)
    setup = Sites.of(sites({"mobile": 10, "telecom": 10, "unicom": 100, "x": None}), both, steered, LOCATIONS, BY_LINE)
    config = setup.config.changed([given.pool("unicom", ["unicom", "x"])], (), 2)
    statuses = judged(config, {("mobile", "x")})
    lines = setup.compiler.compile(config, statuses).snapshot.steered[steered_key(KEY)].plan.lines
    demand = Demand({(KEY, lines): tuple(100.0 * (line == "mobile") for line in lines)})
    compiled = setup.compiler.compile(config, statuses, demand)
    assert percent_on(compiled, "mobile") == {"mobile": 10, "telecom": 10, "unicom": 80}
