"""Clients share a scope only if no change of health can separate them."""

import random

import pytest

from tests.support import given
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.assignment import expected_of
from trunkline.health.availability import Availability
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report
from trunkline.lines.catalogue import chain
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.snapshot.compile import Compiler
from trunkline.steering.choose import choose, deciding_lines
from trunkline.steering.client_groups import LineUse, location_lines

KEY = "gtm.example.com/A"
CARRIERS = ["cn_mobile_beijing", "cn_mobile_hebei", "cn_telecom_guizhou", "telecom", "unicom", "default"]
REGIONS = ["cn_region_beijing", "cn_region_guizhou", "oversea", "default"]
CLIENTS = [chain(carrier, region) for carrier in CARRIERS for region in REGIONS]
LINES = sorted({line for client in CLIENTS for line in client})


def use_of(config):
    return LineUse.of(config.access_domains[KEY], config, location_lines(config))


def random_config(chance):
    def members(kind, names):
        return [{kind: name, "lines": chance.sample(LINES, chance.randint(1, 2))} for name in names]

    def policy():
        return chance.choice(["source_nearest", "source_nearest", "sequence", "round_robin"])

    places = [f"p{number}" for number in range(4)]
    return given.config(
        Settings(by_line=chance.random() < 0.6),
        (Location(name=name, lines=chance.choice(CLIENTS)[:-1]) for name in places),
        (given.monitor(name, port=80, places=chance.sample(places, 3)) for name in ("web", "other")),
        given.addresses(*"abcd", monitors=chance.choice([["web"], ["web", "other"]])),
        (given.pool(name, members("address", chance.sample("abcd", 2)), policy=policy()) for name in "PQ"),
        given.domain(pools=members("pool", "PQ"), policy=policy(), parent_lines=chance.random() < 0.5),
    )


def random_availability(config, chance):
    health = HealthState()
    expected = expected_of(config, "here")
    health.expect(expected, 0.0)
    for task in expected:
        for place in sorted(expected[task].voting.places):
            state = chance.choice([TaskState.OK, TaskState.ALERT, TaskState.NO_DATA])
            health.add_reports([Report(task, place, state, text("seen"), 0.0, chance.choice([-1.0, 100.0]))], 0.0)
    return Availability.of(config, health.verdicts)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(40))
def test_the_clients_of_a_group_get_the_same_answer_whatever_the_locations_report(seed):
    chance = random.Random(seed)
    config = random_config(chance)
    domain = config.access_domains[KEY]
    use = use_of(config)
    for _ in range(15):
        availability = random_availability(config, chance)
        deciding = deciding_lines(domain, config, availability)
        answers = {}
        for client in CLIENTS:
            answer = choose(domain, [line for line in client if line in deciding], config, availability).answers
            assert answers.setdefault(use.group_of(client), answer) == answer, client


@pytest.mark.parametrize("seed", range(100))
def test_clients_that_a_change_of_health_can_separate_are_counted_separately(seed):
    use = use_of(random_config(random.Random(seed)))
    groups = {}
    for client in CLIENTS:
        group = use.group_of(client)
        assert groups.setdefault(use.counted_under(client), group) == group, client


def sequence(*more, policy="sequence", monitors=("web",)):
    places = (Location(name=line, lines=(line,)) for line in ("mobile", "telecom"))
    addresses = given.addresses("a", "b", monitors=monitors)
    lists = given.pool("P", "ab", policy=policy), given.domain(pools=["P"])
    return given.config(given.monitor(port=80), places, addresses, lists, *more)


BY_LINE = Settings(by_line=True)
SAME_MEMBER = [{"address": "a", "lines": ["mobile", "telecom"]}, {"address": "b", "lines": ["default"]}]

GROUPS = {
    "one verdict for all": (sequence(), 1),
    "health by line": (sequence(BY_LINE), 3),
    "fastest": (sequence(policy="fastest"), 3),
    "nothing is monitored": (sequence(BY_LINE, monitors=()), 1),
    "a single address": (sequence(BY_LINE, given.pool("P", "a")), 1),
    "two lines with the same members": (sequence(given.pool("P", SAME_MEMBER, policy="source_nearest")), 2),
}


@pytest.mark.parametrize(("config", "count"), GROUPS.values(), ids=GROUPS)
def test_clients_are_not_separated_without_a_reason(config, count):
    assert len({use_of(config).group_of(client) for client in CLIENTS}) == count


@pytest.mark.parametrize("change", [Settings(by_line=False), Location(name="mobile", lines=("unicom",))])
def test_other_deciding_locations_give_other_groups_although_no_access_domain_changed(change):
    compiler = Compiler(given.carriers())
    config = sequence(BY_LINE)
    before = compiler.compile(config, given.availability(config))
    changed = config.changed([change], (), 2)
    after = compiler.recompile(before, changed, given.availability(changed), ())
    assert before.snapshot != after.snapshot == compiler.compile(changed, given.availability(changed)).snapshot


@pytest.mark.parametrize(
    ("lines", "client", "counter"),
    [
        ("default", "cn_mobile_beijing", "mobile"),
        ("default", "unicom", "default"),
        ("cn_mobile_beijing", "cn_mobile_beijing", "cn_mobile_beijing"),
        ("cn_region_beijing", "mobile cn_region_beijing", "cn_region_beijing+mobile"),
    ],
)
def test_queries_are_counted_by_the_lines_that_decide(lines, client, counter):
    pool = given.pool("P", [{"address": "a", "lines": [lines]}, "b"], policy="source_nearest")
    assert use_of(sequence(BY_LINE, pool)).counted_under(chain(*client.split())) == counter
