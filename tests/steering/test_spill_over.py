"""The rules of spill-over, through the compiler."""

import pytest

from tests.support import given
from tests.support.sites import KEY, Sites, carrier_domain, choice_on, percent_on, sites
from trunkline.documents.host import Host
from trunkline.documents.settings import Settings
from trunkline.health.availability import Availability
from trunkline.health.demand import NO_DEMAND, Demand
from trunkline.health.resolution import HostResult, Resolution, Resolutions
from trunkline.snapshot.compile import steered_key
from trunkline.steering.spill import Clients, divide_clients

CARRIERS = ("mobile", "telecom", "unicom")
OTHER = "other.example.com/A"
RATES = {KEY: {"mobile": 100, "telecom": 40, "unicom": 40}}


def carriers(*capacities, others=(), **fields):
    return Sites.of(sites(dict(zip(CARRIERS, capacities, strict=True))), carrier_domain(**fields), others)


@pytest.mark.parametrize(
    ("capacities", "down", "expected"),
    [
        pytest.param((100, 100, 100), [], {}, id="everything fits"),
        pytest.param((100, 140, 100), ["mobile"], {"mobile": {"telecom": 100}}, id="the fallback has just enough room"),
        pytest.param((100, None, 100), ["mobile"], {"mobile": {"telecom": 100}}, id="no capacity is never full"),
        pytest.param((100, 100, 100), ["mobile"], {"mobile": {"telecom": 60, "unicom": 40}}, id="displaced clients"),
        pytest.param((100, 40, None), ["mobile"], {"mobile": {"unicom": 100}}, id="own clients come first"),
        pytest.param((80, 100, 100), [], {"mobile": {"mobile": 80, "telecom": 20}}, id="own demand is too high"),
        pytest.param(
            (100, 30, 200),
            ["mobile"],
            {"mobile": {"unicom": 100}, "telecom": {"telecom": 75, "unicom": 25}},
            id="own clients move last",
        ),
        pytest.param((100, 60, 30), ["mobile"], {"mobile": {"telecom": 80, "unicom": 20}}, id="overloaded equally"),
        pytest.param(
            (1, 1, 1),
            ["mobile", "telecom"],
            {"mobile": {"unicom": 100}, "telecom": {"unicom": 100}},
            id="the last server stays",
        ),
    ],
)
def test_shares(capacities, down, expected):
    compiled = carriers(*capacities).compile(RATES, down)
    assert {line: percent_on(compiled, line) for line in CARRIERS} == {
        line: {line: 100} for line in CARRIERS
    } | expected


def test_the_reason_names_the_shares_and_the_full_server():
    choice = choice_on(carriers(100, 100, 100).compile(RATES, ["mobile"]), "mobile")
    assert str(choice.reason).startswith(str(choice.usual.reason))
    assert str(choice.reason).endswith("spill-over: 60 % telecom (full), 40 % unicom")


@pytest.mark.parametrize(
    ("own_field", "for_all", "spills"),
    [(None, False, False), (None, True, True), (False, True, False), (True, False, True)],
)
def test_it_is_on_for_one_name_or_for_all(own_field, for_all, spills):
    setup = carriers(100, 100, 100, others=[Settings(spill_over=for_all)], spill_over=own_field)
    compiled = setup.compile(RATES, ["mobile"])
    assert bool(choice_on(compiled, "mobile").spill) == spills
    assert {answer.by_network for answer in compiled.snapshot.steered[steered_key(KEY)].answers} == {spills}


def test_a_name_without_any_capacity_keeps_its_scope():
    compiled = carriers(None, None, None).compile(RATES)
    assert not any(answer.by_network for answer in compiled.snapshot.steered[steered_key(KEY)].answers)


def test_clients_of_a_name_without_spill_over_take_room_and_stay():
    other = given.domain("other.example.com", ["telecom"])
    compiled = carriers(100, 100, 200, others=[other]).compile(RATES | {OTHER: {"default": 50}}, ["mobile"])
    assert percent_on(compiled, "mobile") == {"telecom": 10, "unicom": 90}
    assert percent_on(compiled, "default", OTHER) == {"telecom": 100}


def test_a_failure_changes_the_shares_of_a_name_that_does_not_use_the_failed_server():
    other = given.domain("other.example.com", ["telecom", "unicom"], policy="sequence", spill_over=True)
    fixed = carrier_domain(spill_over=False)
    setup = Sites.of(sites({"mobile": 100, "telecom": 150, "unicom": 200}), fixed, other)
    before = setup.compile(RATES | {OTHER: {"default": 50}})
    after = setup.compiler.recompile(before, setup.config, given.availability(setup.config, ["mobile"]), [KEY])
    assert percent_on(after, "default", OTHER) == {"telecom": 20, "unicom": 80}
    assert after.spill_keys == after.spill.spilling == {OTHER}
    recovered = setup.compiler.recompile(after, setup.config, given.availability(setup.config), [KEY])
    assert (recovered.snapshot.steered, recovered.spill_keys) == (before.snapshot.steered, {OTHER})


def test_names_with_equal_settings_have_equal_shares_even_without_queries():
    compiled = carriers(100, 100, 100, others=[carrier_domain("other.example.com")]).compile(RATES, ["mobile"])
    assert percent_on(compiled, "mobile", OTHER) == {"telecom": 60, "unicom": 40}


def test_as_if_up_never_spills_to_the_pool_of_another_line():
    compiled = carriers(100, 100, 100, all_down="as_if_up").compile(RATES, ["mobile"])
    assert percent_on(compiled, "mobile") == {"telecom": 100}


@pytest.mark.parametrize(
    ("policy", "weights", "expected"),
    [
        ("round_robin", (1, 1, 1), {"small": 10, "b": 45, "c": 45}),
        ("weight", (2, 1, 2), {"small": 10, "b": 30, "c": 60}),
        ("sequence", (1, 1, 1), {"small": 10, "b": 90}),
    ],
)
def test_a_full_address_spills_within_its_pool_first(policy, weights, expected):
    members = [
        {"address": name, "weight": weight, "serial": serial}
        for serial, (name, weight) in enumerate(zip(("small", "b", "c"), weights, strict=True), start=1)
    ]
    setup = Sites.of(
        sites({"small": 10, "b": 100, "c": 100, "standby": 100}),
        given.pool("main", members, policy=policy),
        given.domain(pools=[{"pool": "main", "serial": 1}, {"pool": "standby", "serial": 2}], policy="sequence"),
        Settings(spill_over=True),
    )
    assert percent_on(setup.compile({KEY: {"default": 100}}), "default") == expected


def test_a_drain_spills_like_a_failure():
    compiled = carriers(100, 100, 100, others=[given.override("mobile", "drain")]).compile(RATES)
    assert percent_on(compiled, "mobile") == {"telecom": 60, "unicom": 40}


def test_shares_end_without_demand():
    setup = carriers(80, 100, 100)
    before = setup.compile(RATES)
    after = setup.compiler.recompile(before, setup.config, given.availability(setup.config), (), NO_DEMAND)
    assert (percent_on(after, "mobile"), after.spill_keys) == ({"mobile": 100}, {KEY})


def test_an_internal_error_leaves_failover_working_and_is_recorded():
    setup = carriers(100, 100, 100)
    damaged = Demand({key: rates[:-1] for key, rates in setup.rates(RATES).items()})
    compiled = setup.compiler.compile(setup.config, given.availability(setup.config, ["mobile"]), damaged)
    assert percent_on(compiled, "mobile") == {"telecom": 100}
    assert list(compiled.spill.failures) == [KEY]


def test_a_disabled_name_takes_no_room():
    disabled = given.domain("other.example.com", ["telecom"], enabled=False)
    demand = Demand({**carriers(100, 100, 100).rates(RATES), (OTHER, ("default",)): (50,)})
    setup = carriers(100, 100, 100, others=[disabled])
    compiled = setup.compiler.compile(setup.config, given.availability(setup.config, ["mobile"]), demand)
    assert percent_on(compiled, "mobile") == {"telecom": 60, "unicom": 40}


def test_servers_that_no_name_with_spill_over_uses_stay_overloaded():
    other = given.domain("other.example.com", ["x", "y"], policy="sequence")
    setup = Sites.of(sites(dict.fromkeys([*CARRIERS, "x", "y"], 100)), carrier_domain(), other)
    compiled = setup.compile(RATES | {OTHER: {"default": 150}})
    assert percent_on(compiled, "default", OTHER) == {"x": 100}
    assert compiled.spill.competitions.by_key.keys() == {KEY}


def test_an_address_whose_share_rounds_to_nothing_is_not_listed():
    rates = {KEY: {"mobile": 100_001}}
    choice = choice_on(carriers(50_000, 50_000, 100_000).compile(rates), "mobile")
    assert [(share.address, share.per_mille) for share in choice.spill.shares] == [("mobile", 500), ("telecom", 500)]


def test_shares_that_all_round_to_nothing_leave_the_usual_answer(monkeypatch):
    monkeypatch.setattr("trunkline.steering.spill_choices.WHOLE", 1)  # stands for more than 2,000 addresses
    assert percent_on(carriers(40, 70, 70).compile(RATES), "mobile") == {"mobile": 100}


def test_clients_move_on_to_make_room_for_those_that_have_no_other_server():
    flexible = Clients("b", True, ((("c", 1.0),),))
    confined = Clients("a", True, ((("b", 1.0),),))
    division = divide_clients({confined: 150, flexible: 100}, {"a": 100, "b": 100, "c": 100})
    assert division.parts[confined] == pytest.approx({"a": 2 / 3, "b": 1 / 3})
    assert division.parts[flexible] == pytest.approx({"b": 0.5, "c": 0.5})
    assert division.full == {"a", "b"}


def test_clients_without_queries_get_their_first_server_even_if_it_is_full():
    busy = Clients("a", True)
    idle = Clients("a", False, ((("b", 1.0),),))
    division = divide_clients({busy: 100, Clients("b", True): 100, idle: 0}, {"a": 100, "b": 100})
    assert division.parts[idle] == {"a": 1}


def test_a_rank_of_addresses_that_are_all_down_is_skipped():
    setup = Sites.of(
        sites({"small": 10, "b": 100, "c": 100}),
        given.pool("main", ["small", "b", "c"], policy="sequence"),
        given.domain(pools=["main"], spill_over=True),
    )
    assert percent_on(setup.compile({KEY: {"default": 100}}, ["b"]), "default") == {"small": 10, "c": 90}


def with_host(ips, policy, capacity):
    """The choices for 100 queries a second, in a pool of the server `a`, a host with these IP addresses, and `c`."""
    addresses = [
        given.address("a", "2001:db8::1", capacity=capacity),
        given.address("cdn", "cdn.example.net", flatten=True),
        given.address("c", "2001:db8::3"),
    ]
    pool = given.pool("Shop", ["a", "cdn", "c"], type="IPv6", policy=policy)
    domain = given.domain(pools=["Shop"], type="AAAA", spill_over=True)
    shop = Sites.of(given.zone(), addresses, pool, domain)
    resolutions = Resolutions({Host("cdn.example.net", "AAAA"): Resolution((("default", HostResult(ips, 60)),))})
    demand = Demand({(domain.key, ("default",)): (100,)})
    compiled = shop.compiler.compile(shop.config, Availability.of(shop.config, {}, resolutions), demand)
    return {share.address: round(share.percent) for share in choice_on(compiled, "default", domain.key).spill_shares}


@pytest.mark.parametrize(
    ("ips", "policy", "capacity", "expected"),
    [
        pytest.param(("2001:db8::a",), "sequence", 40, {"a": 40, "cdn": 60}, id="a host takes clients"),
        pytest.param((), "sequence", 40, {"a": 40, "c": 60}, id="a host without records is passed over"),
        pytest.param((), "round_robin", 40, {"a": 40, "c": 60}, id="it has no usual share either"),
        pytest.param(("2001:db8::a", "2001:db8::b"), "round_robin", 30, {}, id="each of its records has a turn"),
    ],
)
def test_shares_are_those_after_flattening(ips, policy, capacity, expected):
    assert with_host(ips, policy, capacity) == expected
