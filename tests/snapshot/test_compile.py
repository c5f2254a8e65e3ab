"""Snapshots from documents and health: deterministic, and updates compile only what changed."""

from dataclasses import replace
from ipaddress import ip_address
from typing import Any

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.given import (
    addresses,
    availability,
    carriers,
    choice,
    config,
    domain,
    monitor,
    override,
    pool,
    tutorial_config,
    verdicts,
    zone,
)
from tests.support.line_table import table
from tests.support.random_configs import Situation, changes, downs, situations
from trunkline.documents.config import Config, affected_domains
from trunkline.documents.document import Document
from trunkline.documents.zones.zone import Zone
from trunkline.policies import all_policies
from trunkline.snapshot.compile import Compiled, Compiler, steered_key
from trunkline.snapshot.snapshot import Answer, Group, Snapshot, SnapshotChange, ZoneRecords, difference
from trunkline.snapshot.zone import compile_zone
from trunkline.steering.choice import Draw

TABLE = carriers()
OTHER_TABLE = table({"10.1.0.0/17": ["cn_mobile_beijing"], "10.3.0.0/16": ["telecom"], "2001:db8::/32": ["mobile"]})
GTM = steered_key("gtm.example.com/A")


def compiled(config: Config, *down: str) -> Compiled:
    return Compiler(TABLE).compile(config, availability(config, down))


def answer_to(client: str, made: Compiled) -> Answer:
    steered = made.snapshot.steered[GTM]
    return steered.answers[steered.plan.answer_of_class[TABLE.find(client).client_class]]


def texts(answer: Answer) -> list[list[str]]:
    return [[str(ip_address(rdata)) for rdata in group.rdatas] for group in answer.groups]


def after(snapshot: Snapshot, change: SnapshotChange) -> Snapshot:
    """What the engine makes of a change."""
    zones = {key: zone for key, zone in snapshot.zones.items() if key not in change.removed_zones}
    steered = {key: name for key, name in snapshot.steered.items() if key not in change.removed_steered}
    steered |= {key: steered[key]._replace(plan=plan) for key, plan in change.plan_changes.items()}
    return Snapshot(
        change.client_classes or snapshot.client_classes,
        zones | dict(change.zones),
        steered | dict(change.steered),
        change.server_options or snapshot.server_options,
        change.limits or snapshot.limits,
        {key: ttl for key, ttl in {**snapshot.negative_ttls, **change.negative_ttls}.items() if ttl},
    )


def test_clients_of_each_carrier_get_their_own_server() -> None:
    compiled_zone = compiled(tutorial_config())
    answers = {
        client: texts(answer_to(client, compiled_zone))
        for client in ("10.1.2.3", "10.2.2.3", "10.3.2.3", "8.8.8.8", "::1")
    }
    expected = {"10.1.2.3": "127.1.1.1", "10.2.2.3": "127.2.2.2", "10.3.2.3": "127.3.3.3"}
    assert answers == {client: [[expected.get(client, "127.1.1.1")]] for client in answers}


def test_views_with_equal_answers_share_one() -> None:
    config = tutorial_config()
    normal = compiled(config)
    all_down = compiled(config, *config.addresses)
    assert len(normal.snapshot.steered[GTM].answers) == 3  # mobile and default both get 127.1.1.1
    assert len(all_down.snapshot.steered[GTM].answers) == 1
    assert set(all_down.snapshot.steered[GTM].plan.answer_of_class) == {0}


def test_access_domains_with_the_same_lines_share_a_plan() -> None:
    pools = [{"pool": "P", "lines": ["mobile"]}, {"pool": "Q", "lines": ["default"]}]
    members = (addresses("a", "b"), pool("P", ["a"]), pool("Q", ["b"]))
    twins = [domain(name, pools, policy="source_nearest") for name in ("x.example.com", "y.example.com")]
    x, y = compiled(config(zone("example.com"), *members, twins)).snapshot.steered.values()
    assert x.plan is y.plan


def test_an_access_domain_without_lines_has_one_answer_for_all() -> None:
    configuration = config(addresses("a", "b"), pool("P", ["a", "b"]), domain(pools=["P"], ttl=7))
    steered = compiled(configuration).snapshot.steered[GTM]
    assert steered.plan.answer_of_class == (0,) * len(TABLE.classes)
    assert (steered.ttl, texts(steered.answers[0])) == (7, [["192.0.2.1", "192.0.2.2"]])


def test_only_answers_by_weight_have_weights() -> None:
    weighted = [{"address": "a", "weight": 9}, {"address": "b", "weight": 1}]
    pools = [{"pool": "P", "weight": 3}, {"pool": "Q", "weight": 5}]
    configuration = config(
        addresses("a", "b", "c", "d"),
        pool("P", weighted, policy="weight"),
        pool("Q", ["c", "d"]),
        domain(pools=pools, policy="weight"),
    )
    answer = answer_to("8.8.8.8", compiled(configuration))
    assert (answer.draw, answer.weights) == (Draw.WEIGHT, (3, 5))
    assert [(group.draw, group.weights) for group in answer.groups] == [(Draw.WEIGHT, (9, 1)), (Draw.ROTATE, ())]


def test_an_address_of_two_pools_is_in_an_answer_once() -> None:
    """RFC 2181 section 5: no record twice in a set."""
    configuration = config(
        addresses("a", "b"), pool("P", ["a"]), pool("Q", ["b", "a"]), pool("R", ["b"]), domain(pools="PQR")
    )
    assert texts(answer_to("8.8.8.8", compiled(configuration))) == [["192.0.2.1"], ["192.0.2.2"]]


def test_pools_selected_by_weight_keep_shared_addresses() -> None:
    configuration = config(addresses("a"), pool("P", ["a"]), pool("Q", ["a"]), domain(pools="PQ", policy="weight"))
    assert texts(answer_to("8.8.8.8", compiled(configuration))) == [["192.0.2.1"], ["192.0.2.1"]]


def test_a_single_address_gives_the_same_answer_with_every_policy() -> None:
    answers = set()
    for name, policy in all_policies().items():
        fields = {"site": "Paris"} if policy.by_distance else {"policy": name}
        configuration = config(addresses("a"), pool("P", ["a"], **fields), domain(pools=["P"], policy=name))
        answers.add(answer_to("8.8.8.8", compiled(configuration)))
    assert answers == {Answer(Draw.ALL, (Group(Draw.ALL, (b"\xc0\0\2\1",)),))}


def test_disabled_access_domains_are_not_steered() -> None:
    compiled_zone = compiled(config(domain("off.example.com", ["P"], enabled=False), addresses("a"), pool("P", ["a"])))
    assert (compiled_zone.snapshot.steered, compiled_zone.choices) == ({}, {})


def test_access_domains_without_enabled_addresses_are_answered_by_the_zone() -> None:
    compiled_zone = compiled(config(domain("none.example.com")))
    (entry,) = compiled_zone.snapshot.steered.values()
    assert compiled_zone.choices == {"none.example.com/A": {}}
    assert [answer.groups for answer in entry.answers] == [()]
    assert set(entry.plan.answer_of_class) == {0}


def test_a_and_aaaa_of_one_name_are_steered_separately() -> None:
    six = config(addresses("a"), pool("P", ["a"]), pool("Q", type="IPv6"), domain(pools=["P"]), domain(type="AAAA"))
    answers = {key: entry.answers[0].groups for key, entry in compiled(six).snapshot.steered.items()}
    assert {key: bool(groups) for key, groups in answers.items()} == {GTM: True, (GTM[0], 28): False}
    assert steered_key("gtm.example.com/AAAA") == (GTM[0], 28)


def test_compiled_choices_equal_those_of_steering() -> None:
    config = tutorial_config()
    choices = compiled(config, "server-mobile").choices["gtm.example.com/A"]
    assert choices == {view: choice(config, *view, down=["server-mobile"]) for view in choices}
    assert set(choices) == {("mobile", "default"), ("telecom", "default"), ("unicom", "default"), ("default",)}


def test_a_health_change_updates_only_the_dependent_access_domains() -> None:
    configuration = config(
        zone("example.com"), monitor("web"), addresses("a", "b", monitors=["web"]), pool("P", ["a", "b"]),
        pool("Q", ["b"]), domain("x.example.com", ["P"]), domain("y.example.com", ["Q"]),
    )  # fmt: skip
    compiler = Compiler(TABLE)
    before = compiler.compile(configuration, availability(configuration))
    compiled = compiler.recompile(
        before, configuration, availability(configuration, ["a"]), ["x.example.com/A", "y.example.com/A"]
    )
    change = difference(before.snapshot, compiled.snapshot)
    assert change == SnapshotChange(
        steered={steered_key("x.example.com/A"): change.steered[steered_key("x.example.com/A")]}
    )


def test_a_zone_put_again_unchanged_has_its_new_revision_as_serial() -> None:
    configuration = config(zone("example.com"))
    compiler = Compiler(TABLE)
    before = compiler.compile(configuration, availability(configuration))
    again = configuration.changed([configuration.zones["example.com"]], [], 2)
    compiled = compiler.recompile(before, again, availability(again), ())
    assert list(difference(before.snapshot, compiled.snapshot).zones) == [b"\7example\3com\0"]
    assert compiled.snapshot == Compiler(TABLE).compile(again, availability(again)).snapshot


def test_deleted_zones_and_access_domains_are_removed_from_the_snapshot() -> None:
    configuration = config(zone("example.com"), addresses("a"), pool("P", ["a"]), domain(pools=["P"]))
    compiler = Compiler(TABLE)
    before = compiler.compile(configuration, availability(configuration))
    bare = configuration.changed([], [("zone", "example.com"), ("access_domain", "gtm.example.com/A")], 2)
    compiled = compiler.recompile(before, bare, availability(bare), ["gtm.example.com/A"])
    assert difference(before.snapshot, compiled.snapshot) == SnapshotChange(
        removed_zones=frozenset({b"\7example\3com\0"}), removed_steered=frozenset({GTM})
    )
    assert (compiled.snapshot.zones, compiled.snapshot.steered, compiled.choices) == ({}, {}, {})


@given(situations(), st.randoms())
def test_equal_inputs_give_equal_snapshots(situation: Situation, chance: object) -> None:
    documents = list(situation.config.documents.values())
    chance.shuffle(documents)  # type: ignore[attr-defined]
    shuffled = Config.of(documents)
    variants = (
        compiled(situation.config),
        Compiler(TABLE).compile(shuffled, Situation(shuffled, situation.down).availability),
    )
    assert variants[0].snapshot == compiled(situation.config).snapshot
    assert Compiler(TABLE).compile(situation.config, situation.availability).snapshot == variants[1].snapshot


@given(situations(), st.lists(downs, min_size=1, max_size=3))
def test_updates_after_health_changes_equal_a_full_compilation(
    situation: Situation, story: list[frozenset[str]]
) -> None:
    compiler = Compiler(TABLE)
    availability = situation.availability
    compiled = compiler.compile(situation.config, availability)
    down = situation.down
    for now in story:
        flipped = {name for name in now ^ down if situation.config.addresses[name].monitors}
        reached = situation.config.dependents(("address", name) for name in flipped)
        failing = {name for name in now if situation.config.addresses[name].monitors}
        changed = [*(("address", name) for name in flipped), *reached]
        availability = availability.reevaluated(situation.config, verdicts(situation.config, failing), changed)
        before = compiled.snapshot
        keys = {key for kind, key in reached if kind == "access_domain"}
        compiled = compiler.recompile(compiled, situation.config, availability, keys)
        expected = Compiler(TABLE).compile(situation.config, Situation(situation.config, now).availability)
        assert (compiled.snapshot, compiled.choices, compiled.count) == (
            expected.snapshot,
            expected.choices,
            expected.count,
        )
        assert after(before, difference(before, compiled.snapshot)) == expected.snapshot
        down = now


@given(situations(), st.lists(changes, min_size=1, max_size=4), downs)
def test_updates_after_document_changes_equal_a_full_compilation(
    situation: Situation, story: list[Document], now: frozenset[str]
) -> None:
    compiler = Compiler(TABLE)
    config = situation.config
    compiled = compiler.compile(config, Situation(config, now).availability)
    first = compiled.snapshot
    for revision, document in enumerate(story, start=2):
        deleted = revision % 3 == 0 and document.kind in ("override", "access_domain")
        gone = [(document.kind, document.key)] if deleted else []
        following = config.changed([] if gone else [document], gone, revision)
        availability = Situation(following, now).availability
        before = compiled.snapshot
        compiled = compiler.recompile(compiled, following, availability, affected_domains(config, following))
        expected = Compiler(TABLE).compile(following, availability)
        assert (compiled.snapshot, compiled.choices, compiled.count) == (
            expected.snapshot,
            expected.choices,
            expected.count,
        )
        assert after(before, difference(before, compiled.snapshot)) == expected.snapshot
        config = following
    change = difference(first, compiled.snapshot)
    assert change == difference(first, replace(compiled.snapshot, steps=()))  # compares all names
    assert after(first, change) == compiled.snapshot


@given(situations(), downs)
def test_an_update_with_another_line_table_equals_a_full_compilation(situation: Situation, now: frozenset[str]) -> None:
    compiler = Compiler(TABLE)
    other = Compiler(OTHER_TABLE)
    before = compiler.compile(situation.config, situation.availability)
    availability = Situation(situation.config, now).availability
    compiled = compiler.with_table(OTHER_TABLE).recompile(
        before, situation.config, availability, situation.config.access_domains
    )
    change = difference(before.snapshot, compiled.snapshot)
    assert compiled.snapshot == other.compile(situation.config, availability).snapshot
    assert after(before.snapshot, change) == compiled.snapshot
    assert change.plan_changes.keys() | change.steered.keys() == compiled.snapshot.steered.keys()


def test_another_line_table_changes_only_plans() -> None:
    refs = [{"pool": "P", "lines": ["telecom"]}, {"pool": "Q", "lines": ["default"]}]
    steered = domain(pools=refs, policy="source_nearest")
    configuration = config(zone("example.com"), addresses("a", "b"), pool("P", ["a"]), pool("Q", ["b"]), steered)
    compiler = Compiler(TABLE)
    before = compiler.compile(configuration, availability(configuration))
    compiled = compiler.with_table(OTHER_TABLE).recompile(
        before, configuration, availability(configuration), configuration.access_domains
    )
    change = difference(before.snapshot, compiled.snapshot)
    assert change == SnapshotChange(OTHER_TABLE.client_classes, plan_changes={GTM: compiled.snapshot.steered[GTM].plan})


def test_a_name_keeps_its_case_and_escapes_in_wire_format() -> None:
    assert steered_key("xn--fiqs8s.example.com/A")[0] == b"\x0axn--fiqs8s\7example\3com\0"
    assert steered_key("a\\.b.example.com/A")[0] == b"\3a.b\7example\3com\0"


def test_an_override_changes_the_answer_at_once() -> None:
    configuration = config(addresses("a", "b"), pool("P", ["a", "b"], policy="sequence"), domain(pools=["P"]))
    forced = configuration.changed([override("a", "down")], [], 2)
    assert texts(answer_to("8.8.8.8", compiled(configuration))) == [["192.0.2.1"]]
    assert texts(answer_to("8.8.8.8", compiled(forced))) == [["192.0.2.2"]]


def test_an_internal_error_in_a_new_zone_leaves_out_only_that_zone(monkeypatch: pytest.MonkeyPatch) -> None:
    def fail_for_one(document: Zone, *arguments: Any, **options: Any) -> ZoneRecords:
        if document.name == "example.net":
            raise RuntimeError("a bug")
        return compile_zone(document, *arguments, **options)

    monkeypatch.setattr("trunkline.snapshot.compiled_zones.compile_zone", fail_for_one)
    made = compiled(config(zone("example.net"), zone("example.com")))
    assert list(made.snapshot.zones) == [b"\7example\3com\0"]
    assert list(made.failures) == [("zone", "example.net")]


def test_the_coverage_of_lines_includes_custom_lines() -> None:
    compiler = Compiler(TABLE.with_custom_lines({"office": ["8.8.8.0/24"]}))
    assert compiler.coverage.lines["office"].v4 == 256
