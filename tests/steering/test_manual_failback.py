"""With manual_failback, neither failures nor edits move a name back, and an edit that moves it is harm."""

from dataclasses import dataclass

import pytest

from tests.support import given
from trunkline.control.operations.apply import apply, delete
from trunkline.control.operations.fail_back import fail_back
from trunkline.control.roles import Principal
from trunkline.control.writes.exported_members import with_active_member
from trunkline.control.writes.prepare import prepare
from trunkline.documents.active_members import lists_on_standby, moved_to
from trunkline.documents.capacity import wants_spill_over
from trunkline.documents.config import Config
from trunkline.documents.node_documents import ActiveMember, ClusterNode, NodeSchema
from trunkline.documents.operations import as_declared
from trunkline.documents.pool import Override
from trunkline.documents.role import Role
from trunkline.documents.staged import with_urgent_changes
from trunkline.errors import DocumentError, NotFound
from trunkline.health.availability import DomainStatuses
from trunkline.impact.changes.forecast import forecast
from trunkline.impact.changes.harm import find_harm
from trunkline.node.cluster import Alone
from trunkline.node.loops.standbys import Standbys
from trunkline.node.storage.unwritten_changes import StoredVersion, UnwrittenChanges
from trunkline.replication.schema import own_schema
from trunkline.steering.memory import documents_to_store

NAME = "db.example.com"
KEY = f"{NAME}/A"
MANUAL = {"policy": "sequence", "sequence_mode": "manual_failback"}
IPS = {"a": "192.0.2.1", "b": "192.0.2.2", "c": "192.0.2.3", "d": "192.0.2.4"}
OPERATOR = Principal("operator", Role.OPERATOR)


def lists(level, members="a b c", *, name=NAME, prefix="", mode=MANUAL, off="", **fields):
    """Each member is the letter of a machine, or `name=letter`. `off` has the disabled members."""
    machines = {member.partition("=")[0]: member[-1] for member in members.split()}
    yield from (given.zone(), given.monitor())
    for member, machine in machines.items():
        yield given.address(member, IPS[machine], monitors=["web"], enabled=member not in off.split())
    if level == "addresses":
        yield given.pool(f"{prefix}db", machines, **mode)
        yield given.domain(name, [f"{prefix}db"], **fields)
    else:
        yield from (given.pool(prefix + member, [member]) for member in machines)
        yield given.domain(name, [prefix + member for member in machines], **mode, **fields)


@dataclass
class Scene:
    """Takes the steps of a node: it answers, and stores the active members."""

    config: Config
    down: str = ""

    def fail(self, down):
        self.down = down
        availability = given.availability(self.config, down.split())
        put, deleted = documents_to_store(self.config, availability, self.config.access_domains)
        self.config = self.config.changed(put, deleted, self.config.revision + 1)
        return self.machines()

    def machines(self, key=KEY):
        choice = given.choice(self.config, down=self.down.split(), key=key)
        return "".join(letter for letter, ip in IPS.items() if choice and ip in choice.endpoints)

    def write(self, change):
        """Returns the effects of the harm."""
        after = prepare(Alone(), change, OPERATOR, self.config).after
        harm = find_harm(forecast(given.present(self.config, self.down.split()), after).transitions, {})
        self.config = after
        self.fail(self.down) if KEY in after.access_domains else self.tidy()
        return [group.effect for group in harm.groups] if harm else []

    def tidy(self):
        _, deleted = documents_to_store(self.config, given.availability(self.config), ())
        self.config = self.config.changed((), deleted, self.config.revision + 1)

    def apply(self, documents):
        return self.write(apply(list(documents), prune=True))

    def fail_back(self, to=None):
        return self.write(fail_back(NAME, to, given.availability(self.config, self.down.split()), OPERATOR))


@pytest.fixture(params=["addresses", "pools"])
def level(request):
    return request.param


def on_standby(documents):
    scene = Scene(given.config(documents))
    assert [scene.fail(down) for down in ("", "a", "")] == ["a", "b", "b"]
    return scene


@pytest.mark.parametrize(
    "all_down", ["responding", "all_addresses", "last_good", "as_if_up", "servfail", "empty", "records"]
)
def test_failures_move_the_name_only_down_the_list(level, all_down):
    records = [IPS["a"]] if all_down == "records" else []
    scene = on_standby(lists(level, all_down=all_down, all_down_records=records))
    assert [scene.fail(down) for down in ("b c", "", "b", "c", "a b c", "")] == ["b", "b", "c", "c", "c", "c"]


def test_the_name_is_down_while_only_an_earlier_member_works(level):
    config = on_standby(lists(level)).config
    assert given.choice(config, down=["b", "c"], key=KEY).lacks_server
    assert not DomainStatuses(config, given.availability(config, ["b", "c"]).pools)[KEY].available


def test_a_full_server_keeps_its_clients(level):
    config = given.config(lists(level, spill_over=True))
    assert not wants_spill_over(config.access_domains[KEY], config)


EDITS = {
    "rename the pools": ({"prefix": "new-"}, "b", []),
    "rename the standby": ({"members": "a x=b c"}, "b", []),
    "rename everything": ({"members": "x=a y=b z=c", "prefix": "new-"}, "b", []),
    "swap two names": ({"members": "b=a a=b c"}, "b", []),
    "reorder": ({"members": "c a b"}, "b", []),
    "put the standby first": ({"members": "b a c"}, "b", []),
    "add a member in front": ({"members": "d a b c"}, "b", []),
    "remove the former primary": ({"members": "b c"}, "b", []),
    "give the standby another endpoint": ({"members": "a b=d c"}, "d", []),
    "remove the standby": ({"members": "a c"}, "c", ["other_member"]),
    "remove all later members": ({"members": "a"}, "a", ["other_member"]),
    "replace the standby": ({"members": "a d c"}, "d", ["other_member"]),
    "give the standby the primary's endpoint": ({"members": "b=a c"}, "a", ["other_member"]),
    "disable the standby": ({"off": "b"}, "c", ["other_member"]),
    "disable all later members": ({"off": "b c"}, "", ["no_answer"]),
    "another mode": ({"mode": {"policy": "sequence"}}, "a", ["other_member"]),
    "a milder mode": ({"mode": MANUAL | {"sequence_mode": "non_preemptive"}}, "b", []),
    "another policy": ({"mode": {"policy": "round_robin"}}, "abc", ["other_member"]),
    "disable the name": ({"enabled": False}, "b", ["no_answer"]),
}


@pytest.mark.parametrize(("edit", "machines", "harm"), EDITS.values(), ids=EDITS)
def test_an_edit_keeps_the_machine_or_is_harm(level, edit, machines, harm):
    scene = on_standby(lists(level))
    assert (scene.apply(lists(level, **edit)), scene.machines()) == (harm, machines)
    if machines in ("b", ""):
        assert (scene.apply(lists(level)), scene.machines()) == ([], "b")


@pytest.mark.parametrize("mode", ["manual_failback", "non_preemptive"])
def test_the_machine_stays_when_the_list_gets_another_name_or_level(level, mode):
    fields = {"mode": MANUAL | {"sequence_mode": mode}}
    scene = on_standby(lists(level, **fields))
    scene.apply(lists(level, name="pg.example.com", prefix="pg-", **fields))
    assert scene.machines("pg.example.com/A") == "b"
    scene.apply(lists("pools" if level == "addresses" else "addresses", **fields))
    assert scene.machines() == "b"


def record_to(machine, name="db"):
    return given.records(name, "A", IPS[machine])


def steered_to(machine, name):
    return [given.pool("other", [machine]), given.domain(name, ["other"])]


ALIAS_TO_PG = given.records("db", "CNAME", "pg")
SUCCESSORS = {
    "a record": lambda machine: [given.zone("example.com", record_to(machine))],
    "a wildcard record": lambda machine: [given.zone("example.com", record_to(machine, "*"))],
    "a steered wildcard": lambda machine: steered_to(machine, "*.example.com"),
    "a CNAME to a record": lambda machine: [given.zone("example.com", ALIAS_TO_PG, record_to(machine, "pg"))],
    "a CNAME to a steered name": lambda machine: [
        given.zone("example.com", ALIAS_TO_PG),
        *steered_to(machine, "pg.example.com"),
    ],
}


@pytest.mark.parametrize("successor", SUCCESSORS.values(), ids=SUCCESSORS)
@pytest.mark.parametrize(
    ("down", "machine", "harm"),
    [("a", "b", []), ("a", "a", ["other_member"]), ("", "a", []), ("", "b", ["other_member"])],
)
def test_deleting_a_name_is_harm_if_what_answers_then_has_another_machine(level, successor, down, machine, harm):
    scene = Scene(given.config(lists(level)))
    scene.fail(down)
    scene.fail("")
    *others, _ = lists(level)
    documents = {(document.kind, document.key): document for document in [*others, *successor(machine)]}
    assert scene.apply(documents.values()) == harm


def test_deleting_one_ip_version_is_no_harm_if_the_other_gives_the_same_cname():
    mode = MANUAL | {"sequence_mode": "non_preemptive"}
    standby = [given.address("b", "standby.example.net"), given.pool("b", ["b"], type="domain")]
    *others, _, _ = lists("pools", "a b")
    kept = [*(document for document in others if document.key != "b"), *standby, given.domain(NAME, ["b"], type="AAAA")]
    scene = Scene(given.config([*kept, given.domain(NAME, ["a", "b"], **mode)]))
    scene.fail("a")
    assert scene.apply(kept) == []


def test_it_is_harm_if_the_record_of_the_zone_takes_over_from_a_standby(level):
    scene = on_standby(lists(level))
    _, *disabled = lists(level, enabled=False)
    assert scene.apply([given.zone("example.com", given.records("db", "A", IPS["a"])), *disabled]) == ["other_member"]


@pytest.mark.parametrize(("members", "harm"), [("a", ["other_member"]), ("b a", [])])
def test_it_is_harm_if_one_line_leaves_a_standby_although_other_lines_get_both_machines(members, harm):
    mode = MANUAL | {"sequence_mode": "non_preemptive"}
    pools = [{"pool": "db", "lines": ["mobile"]}, {"pool": "both", "lines": ["default"]}]
    by_line = [given.pool("both", ["a", "b"]), given.domain(NAME, pools, policy="source_nearest")]
    *others, _ = lists("addresses", "a b", mode=mode)
    scene = Scene(given.config([*others, *by_line]))
    scene.fail("a")
    scene.fail("")
    assert scene.write(apply([given.pool("db", members.split(), **mode)])) == harm


def test_the_active_member_of_a_disabled_pool_has_no_clients_to_lose():
    mode = MANUAL | {"sequence_mode": "non_preemptive"}
    *others, _ = lists("addresses", "a b", mode=mode)
    scene = Scene(given.config([*others, given.pool("web", ["b"]), given.domain(NAME, ["db", "web"])]))
    scene.fail("a")
    scene.fail("")
    scene.write(apply([given.pool("db", ["a", "b"], enabled=False, **mode)]))
    assert scene.write(apply([given.pool("web", ["a"])])) == []


def test_another_name_for_the_same_service_begins_and_returns_with_the_first(level):
    scene = on_standby(lists(level))
    scene.write(apply(list(lists(level, "x=a y=b z=c", name="pg.example.com", prefix="pg-"))))
    assert scene.machines("pg.example.com/A") == "b"
    scene.fail_back()
    assert scene.machines("pg.example.com/A") == "a"


def test_a_deleted_name_returns_on_its_standby_with_other_names_for_its_members(level):
    scene = on_standby(lists(level))
    scene.apply([given.zone()])
    scene.apply(lists(level, "x=a y=b z=c"))
    assert scene.machines() == "b"


def ipv6_lists(*, are_paired, mode=MANUAL, off=""):
    for letter in "abc":
        server = f"machine-{letter}" if are_paired else None
        yield given.address(letter, IPS[letter], monitors=["web"], server=server)
        yield given.address(f"{letter}6", f"2001:db8::{letter}", server=server, enabled=letter != off)
        yield given.pool(f"{letter}6", [f"{letter}6"], type="IPv6")
    yield given.domain(NAME, ["a6", "b6", "c6"], type="AAAA", **mode)


def test_a_new_ip_version_begins_on_the_standby():
    config = on_standby(lists("pools")).config
    after = prepare(Alone(), apply(list(ipv6_lists(are_paired=True))), OPERATOR, config).after
    assert after.active_members[f"access_domain {NAME}/AAAA"].member == "b6"


@pytest.mark.parametrize(
    ("documents", "message"),
    [
        (list(ipv6_lists(are_paired=False)), "could get different servers"),
        (list(ipv6_lists(are_paired=True, mode={"policy": "sequence"})), "could get different servers"),
        ([given.domain(NAME, ["a", "b"], sequence_mode="manual_failback")], "round_robin ignores it"),
        ([given.monitor(protocol="tcp", port=5432), given.pool("b", ["b", "c"])], "several databases at once"),
    ],
)
def test_a_list_that_would_give_two_databases_is_refused(documents, message):
    with pytest.raises(DocumentError, match=message):
        on_standby(lists("pools")).write(apply(documents))


def test_a_new_port_that_would_give_two_databases_is_refused():
    scene = on_standby(lists("pools"))
    scene.write(apply([given.pool("c", ["a", "c"])]))
    with pytest.raises(DocumentError, match="several databases at once"):
        scene.write(apply([given.monitor(protocol="tcp", port=5432)]))


def test_ipv6_follows_to_a_standby_whose_ipv6_address_is_disabled():
    scene = Scene(given.config(lists("pools")))
    scene.write(apply(list(ipv6_lists(are_paired=True))))
    scene.write(apply(list(ipv6_lists(are_paired=True, off="b"))))
    scene.fail("a c")
    assert [active.member for _, active in sorted(scene.config.active_members.items())] == ["b", "b6"]


def test_a_failover_of_one_name_moves_the_others_of_its_service(level):
    scene = on_standby([*lists(level), *lists(level, "x=a y=b z=c", name="pg.example.com", prefix="pg-")])
    assert scene.machines("pg.example.com/A") == "b"  # although x has passed all checks


def test_a_failback_to_one_address_leaves_the_other_pools_of_the_name():
    documents = [*lists("addresses", "a b", prefix="p"), *lists("addresses", "c d", prefix="q")]
    scene = Scene(given.config([*documents, given.domain(NAME, ["pdb", "qdb"], policy="sequence")]))
    scene.fail("a c")
    scene.fail("")
    scene.fail_back("a")
    assert [scene.fail(down) for down in ("", "a b")] == ["a", "d"]


def test_a_rename_does_not_outrank_the_failover_of_a_node_that_is_cut_off(level):
    scene = Scene(given.config(lists(level)))
    scene.fail("")
    scene.apply(lists(level, "x=a b c"))
    assert [(active.member, active.progress) for active in scene.config.active_members.values()] == [("x", (0, 0))]


def test_a_deleted_name_returns_on_its_standby(level):
    scene = on_standby(lists(level))
    scene.apply([given.zone()])
    scene.apply(lists(level))
    assert scene.machines() == "b"


@pytest.mark.parametrize(("to", "machines"), [(None, "a"), ("c", "c"), (IPS["c"], "c")])
def test_an_operator_moves_all_names_with_the_same_pools(level, to, machines):
    scene = on_standby([*lists(level), *lists(level, name="ro.example.com")])
    assert scene.fail_back(to) == []
    assert scene.machines() == scene.machines("ro.example.com/A") == machines
    assert bool(lists_on_standby(scene.config)) == bool(to)


@pytest.mark.parametrize(
    ("down", "to", "message"),
    [("a", None, "a is not available"), ("", "x", "choose a or b or c")],
)
def test_a_failback_that_cannot_work_is_refused(level, down, to, message):
    scene = on_standby(lists(level))
    scene.fail(down)
    with pytest.raises((DocumentError, NotFound), match=message):
        scene.fail_back(to)


def test_each_move_is_announced_and_a_rename_is_not(level):
    scene = on_standby(lists(level))
    standbys = Standbys()

    def subjects():
        standbys.follow(scene.config, given.availability(scene.config))
        return tuple(subject for finding in standbys.findings for subject in finding.subjects)

    on_b = subjects()
    scene.apply(lists(level, prefix="new-"))
    assert subjects() == on_b
    scene.fail("b")
    on_c = subjects()
    scene.fail("")
    assert len({on_b, on_c, ()}) == 3
    scene.fail_back()
    assert subjects() == ()


def problem_of(scene):
    standbys = Standbys()
    standbys.follow(scene.config, given.availability(scene.config, scene.down.split()))
    return next(((finding.type.kind.severity, str(finding.reason)) for finding in standbys.findings), (None, ""))


def put(scene, *documents):
    scene.config = scene.config.changed(documents, (), scene.config.revision + 1)


STAYING = MANUAL | {"sequence_mode": "non_preemptive"}
DRAIN = Override(name="a", state="drain", reason="disks")
BY_HAND = given.address("a", IPS["a"], monitors=["web"], mode="manual", manual_status="unavailable")
MOVES = {
    "a failure": (MANUAL, lambda scene, level: scene.fail("a"), "critical"),
    "a failure in the milder mode": (STAYING, lambda scene, level: scene.fail("a"), "warning"),
    "a command": (MANUAL, lambda scene, level: scene.fail_back("b"), None),
    "a drain": (MANUAL, lambda scene, level: put(scene, DRAIN), None),
    "a drain in the milder mode": (STAYING, lambda scene, level: put(scene, DRAIN), None),
    "a status set by hand": (MANUAL, lambda scene, level: put(scene, BY_HAND), None),
    "a disabled member": (MANUAL, lambda scene, level: scene.apply(lists(level, off="a")), None),
}


@pytest.mark.parametrize(("mode", "move", "severity"), MOVES.values(), ids=MOVES)
def test_only_a_move_that_nobody_ordered_is_a_problem(level, mode, move, severity):
    scene = Scene(given.config(lists(level, mode=mode)))
    scene.fail("")
    move(scene, level)
    assert scene.fail("") == "b"
    assert problem_of(scene)[0] == severity


ACTS = {
    "fail back": (lambda scene, level: scene.fail_back(), None),
    "confirm": (lambda scene, level: scene.fail_back("b"), None),
    "put it first": (lambda scene, level: scene.apply(lists(level, "b a c")), None),
    "rename": (lambda scene, level: scene.apply(lists(level, "x=a y=b z=c", prefix="new-")), "critical"),
    "reorder others": (lambda scene, level: scene.apply(lists(level, "c a b")), "critical"),
    "confirm, and fail again": (lambda scene, level: (scene.fail_back("b"), scene.fail("b")), "critical"),
    "delete and restore": (lambda scene, level: (scene.apply([given.zone()]), scene.apply(lists(level))), "critical"),
}


@pytest.mark.parametrize(("act", "severity"), ACTS.values(), ids=ACTS)
def test_a_failover_is_critical_until_an_operator_decides(level, act, severity):
    scene = on_standby(lists(level))
    act(scene, level)
    assert problem_of(scene)[0] == severity


def test_the_problem_is_as_old_as_the_stored_move(level):
    scene = on_standby(lists(level))
    put(scene, *(moved.model_copy(update={"since": 1000.0}) for moved in scene.config.active_members.values()))
    scene.apply(lists(level, prefix="new-"))
    standbys = Standbys()
    standbys.follow(scene.config, given.availability(scene.config))
    assert [finding.began for finding in standbys.findings] == [1000.0]


def test_a_standby_is_confirmed_only_once(level):
    scene = on_standby(lists(level))
    scene.fail_back("b")
    with pytest.raises(NotFound, match="b is already the active"):
        scene.fail_back("b")


def test_a_standby_that_its_checks_find_writable_is_no_problem(level):
    scene = on_standby([*lists(level), given.monitor(protocol="redis")])
    assert problem_of(scene) == (None, "")


def test_the_problem_says_when_a_failback_would_end_an_outage(level):
    scene = on_standby(lists(level, "a b"))
    scene.fail_back("b")
    scene.fail("a b")
    assert problem_of(scene) == (None, "")
    scene.fail("b")
    severity, text = problem_of(scene)
    assert severity == "critical"
    assert "failing back to a would end the outage" in text


@pytest.mark.parametrize(("rules", "severity"), [({}, "warning"), (own_schema().rules, "critical")])
def test_nothing_is_stored_that_another_node_cannot_read(level, rules, severity):
    other = [ClusterNode(name="ns2", joined=0), NodeSchema(name="ns2", digest="0", rules=rules)]
    scene = on_standby([*lists(level), *other])
    assert problem_of(scene)[0] == severity
    scene.write(delete("access_domain", KEY, with_unused=True))
    (kept,) = scene.config.active_members.values()
    assert (kept.without_defaults().keys() == {"name", "member", "position"}) == (not rules)


@pytest.mark.parametrize(
    ("members", "machine"), [("a b", "b"), ("a=b b=a", "b"), ("b=a c a=b", "b"), ("a b=d", "d"), ("a=c b=d", "c")]
)
def test_a_name_that_is_created_again_finds_the_promoted_machine(level, members, machine):
    scene = on_standby(lists(level, "a b"))
    scene.apply([given.zone()])
    scene.apply(lists(level, members))
    assert scene.machines() == machine


def export_of(scene, *, with_overrides=False):
    documents = (document for document in scene.config.documents.values() if document.kind != ActiveMember.kind)
    exported = [with_active_member(document, scene.config) for document in documents]
    return [as_declared(document, 0) for document in exported] if with_overrides else exported


@pytest.mark.parametrize(("mode", "severity"), [(MANUAL, "critical"), (STAYING, "warning")])
def test_an_export_brings_the_standby_to_a_new_installation(level, mode, severity):
    scene = Scene(Config())
    scene.apply(export_of(on_standby(lists(level, mode=mode))))
    assert (scene.machines(), problem_of(scene)[0]) == ("b", severity)
    assert not any(owner.active for owner in (*scene.config.pools.values(), *scene.config.access_domains.values()))


@pytest.mark.parametrize("with_overrides", [False, True])
@pytest.mark.parametrize(("to", "machine"), [(None, "a"), ("c", "c")])
def test_an_export_undoes_no_later_move(level, to, machine, with_overrides):
    scene = on_standby(lists(level))
    exported = export_of(scene, with_overrides=with_overrides)
    scene.fail_back(to)
    scene.apply(exported)
    assert scene.machines() == machine


@pytest.mark.parametrize(("with_overrides", "machines"), [(False, "aa"), (True, "ba")])
def test_an_older_backup_takes_the_moves_of_an_export_on_request(level, with_overrides, machines):
    running = on_standby(lists(level))
    restored = Scene(given.config(lists(level)))
    restored.fail("")
    restored.apply(export_of(running, with_overrides=with_overrides))
    after_failover = restored.machines()
    running.fail_back()
    restored.apply(export_of(running, with_overrides=with_overrides))
    assert after_failover + restored.machines() == machines


def active(member, position, returns=0):
    return ActiveMember(name="pool db", member=member, position=position, returns=returns)


@pytest.mark.parametrize(
    ("stored", "counts"),
    [(active("a", 0), "c"), (active("b", 1), "c"), (active("d", 3), "d"), (active("a", 0, returns=1), "a")],
)
def test_after_a_split_only_a_further_failover_or_an_operator_overrules_a_node(stored, counts):
    config = given.config(lists("addresses", "a b c d"), active("a", 0))
    key = stored.kind, stored.name
    unwritten = UnwrittenChanges()
    unwritten.add({key: active("c", 2)}, config, by="trunkline", why="", at=1.0)
    config = unwritten.applied_to(config)
    unwritten.note_stored(key, StoredVersion(stored, config.revision + 1))
    assert unwritten.applied_to(config).active_members["pool db"].member == counts


def test_a_failover_does_not_wait_for_a_rollout_that_renames_its_members():
    answered = given.config(lists("addresses"), active("a", 0))
    renamed = list(lists("addresses", "x=a y=b z=c"))
    newest = answered.changed(renamed, [("address", name) for name in "abc"], 2)
    newest = newest.changed([moved_to("y", newest.pools["db"], active("x", 0))], (), 3)
    assert Scene(with_urgent_changes(answered, newest)).machines() == "b"
