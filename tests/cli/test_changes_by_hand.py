"""A file does not undo in silence what a command or the console has changed."""

import json
import shlex

import dns.message
import dns.query
import pytest

from tests.support import given
from trunkline.client import sections_of
from trunkline.client.harm import refusing_harm
from trunkline.control.writes import hand_changes
from trunkline.documents.node_documents import HandChange
from trunkline.documents.team import Team
from trunkline.errors import HarmRefused

WWW = "www.example.com"
UNDONE = "this undoes what"


def site(*, ttl=60, enabled=True, text="one", members=("a", "canary"), spare=True):
    objects = [
        given.zone("example.com", given.records("note", "TXT", text)),
        given.monitor("spare", timeout=2),
        given.address("a", "192.0.2.1"),
        given.address("canary", "192.0.2.2", enabled=enabled),
        given.pool("P", list(members)),
        given.domain(WWW, ["P"], ttl=ttl),
    ]
    sections = sections_of([each for each in objects if spare or each.name != "spare"])
    sections["addresses"][1]["enabled"] = enabled
    return sections


def with_texts(texts, prefix=""):
    data = [prefix + text for text in texts.split()]
    records = [{"name": "@", "type": "TXT", "data": data}] if data else []
    zone = site()["zones"][0]
    return {"zones": [zone | {"records": [*zone["records"], *records]}]}


def answered_texts(node):
    host, port = node.dns.split(":")
    response = dns.query.tcp(dns.message.make_query("example.com", "TXT"), host, 30, int(port))
    return sorted(record.strings[0].decode() for record in response.answer[0])


@pytest.fixture
def do(run, gtm):
    gtm.apply(site())

    def execute(command, objects=None, exit_code=0):
        done = run(*shlex.split(command), typed=json.dumps(objects))
        assert done.exit_code == exit_code, done.output
        return done.output

    return execute


def test_an_unrelated_merge_does_not_enable_the_server_that_was_disabled(do, gtm, http):
    token = gtm.create_token("on-call", role="operator").secret
    do(f"disable canary --reason 'answers 500' --token {token}")
    merged = site(text="two")

    planned = do("plan -", merged)
    assert f"{UNDONE} on-call changed by hand at 20" in planned
    assert "(answers 500): address canary, enabled" in planned
    assert UNDONE in do("apply -", merged, 14)
    assert http.post("/v1/apply", json=merged).status_code == 409
    assert http.put("/v1/addresses/canary", json=merged["addresses"][1]).status_code == 409
    assert gtm.get("address", "canary").body["enabled"] is False

    do("apply - --yes", merged)
    assert gtm.get("address", "canary").body["enabled"] is True


@pytest.mark.parametrize(
    ("commands", "file", "is_refused"),
    [
        ([f"set domain {WWW} ttl=30"], {}, True),
        ([f"set domain {WWW} ttl=30"], {"ttl": 30}, False),
        ([f"set domain {WWW} ttl=30"], {"ttl": 45}, False),
        ([f"set domain {WWW} ttl=30", f"set domain {WWW} ttl=20"], {}, True),
        ([f"set domain {WWW} ttl=30", f"set domain {WWW} ttl=60"], {"text": "two"}, False),
        (["disable canary", "enable canary --refuse-harm"], {"text": "two"}, False),
        (["set pool P addresses=[canary]"], {"members": ["canary", "a"]}, True),
        (["set pool P addresses=[canary]"], {"members": [{"address": "a", "weight": 7}, "canary"]}, True),
        (["set monitor 'spa*' timeout=3"], {}, True),
        (["delete monitor spare"], {}, True),
        (["delete monitor spare"], {"spare": False}, False),
        (["server add b 192.0.2.3 --beside a"], {}, True),
        (["set settings global dns.nsid=true"], {}, True),
        (["drain canary --reason disks"], {"text": "two"}, False),
    ],
)
def test_only_the_value_from_before_is_refused(do, commands, file, is_refused):
    for command in commands:
        do(command)
    assert (UNDONE in do("apply - --prune", site(**file), 14 if is_refused else 0)) == is_refused


@pytest.mark.parametrize(
    "command",
    [
        f"set domain {WWW} ttl=30",
        "set pool P addresses=[canary]",
        "set pool P 'addresses=[a, {address: canary, weight: 5}]'",
        "set monitor spare protocol=udp expect=pong",
        "delete monitor spare",
        "server add b 192.0.2.3 --beside a",
        "rename address canary bird",
        "set settings global dns.nsid=true",
    ],
)
def test_a_merge_can_keep_a_change_by_hand_and_go_on(do, gtm, command):
    do(command)
    by_hand = gtm.documents().body
    merged = site(text="two")
    first_offer, second_offer = do("apply - --prune", merged, 14).splitlines()[-2:]
    assert ("--keep-hand-changes" in first_offer, "--accept-harm" in second_offer) == (True, True)
    assert "stays: " in do("plan - --prune --keep-hand-changes --refuse-harm", merged)
    assert "stays: " in do("apply - --prune --keep-hand-changes", merged)
    assert gtm.documents().body == json.loads(json.dumps(by_hand).replace('"one"', '"two"'))
    assert UNDONE in do("apply - --prune", merged, 14)


def test_other_fields_of_a_kept_object_follow_the_file(do, gtm):
    do("set pool P addresses=[canary]")
    do("apply - --keep-hand-changes", site(members=["a", {"address": "canary", "weight": 3}]))
    assert [(member["address"], member["weight"]) for member in gtm.get("pool", "P").body["addresses"]] == [
        ("canary", 3)
    ]


def test_a_digest_confirms_only_its_own_loss(do, gtm):
    do(f"set domain {WWW} ttl=30")
    digest = do("apply -", site(), 14).split()[-1]
    do("disable canary")
    both = do(f"apply - --accept-harm {digest}", site(), 14).split()[-1]
    do(f"plan - --accept-harm {digest}", site(), 14)
    do(f"apply - --accept-harm {digest}", site(enabled=False))
    assert (len(both), both != digest, gtm.get("access_domain", f"{WWW}/A").body["ttl"]) == (12, True, 60)


def test_a_public_name_confirms_a_loss(do, gtm):
    gtm.put(given.domain("sale.example.com", ["P"], public_names=["sale.example.net"]))
    do("apply - --prune --accept-loss other.example.net", site(), 14)
    do("apply - --prune --accept-loss sale.example.net", site())


@pytest.mark.parametrize("tag", ["", "--tag disks"])
def test_a_colleague_can_prolong_a_drain(do, gtm, tag):
    ann, bob = (gtm.create_token(f"{name}{len(tag)}", role="operator").secret for name in ("ann", "bob"))
    do(f"drain canary --reason disks --for 10m {tag} --token {ann}")
    do(f"drain canary --reason disks --for 1h {tag} --token {bob}")
    override = gtm.get("override", "canary").body
    assert (override["by"], override["expires"] - override["since"] > 3000) == (f"bob{len(tag)}", True)
    digest = do(f"undrain canary --token {ann}", exit_code=14).split()[-1]
    do(f"undrain canary --token {ann} --accept-harm {digest}")


def test_a_silenced_name_may_lose_all_servers_to_drains_but_not_to_a_file(do, gtm):
    drain = "drain a canary --reason migration"
    do(drain, exit_code=14)
    assert f"no alerts about {WWW} until" in do(f"silence {WWW} --with-shared --reason migration --for 1h")
    do("apply - --prune", {section: site()[section] for section in ("zones", "addresses", "pools")}, 14)
    do(drain)
    assert {problem.kind for problem in gtm.problems().problems} == {"silenced"}
    assert WWW in do("show silences")
    do("apply - --prune", site(text="two"))
    do(f"unsilence {WWW}")
    assert "outage" in {problem.kind for problem in gtm.problems().problems}
    do(f"undo {gtm.documents().revision}")


@pytest.mark.parametrize(
    "change", ["disable canary", "set pool P addresses=[a]", "set pool P 'addresses=[a, {address: canary, weight: 5}]'"]
)
def test_a_change_is_protected_after_a_rename_and_after_its_undo(do, gtm, change):
    do(change)
    do("rename address canary bird")
    renamed = json.loads(json.dumps(site()).replace("canary", "bird"))
    assert UNDONE in do("apply - --prune", renamed, 14)
    do(f"undo {gtm.documents().revision}")
    assert UNDONE in do("apply - --prune", site(), 14)


@pytest.mark.parametrize(
    ("by_hand", "in_file", "is_refused", "kept"),
    [
        ("a b c", "a z", True, "a c z"),
        ("a b c", "a z c", False, "a c z"),
        ("a b c", "", True, "a b c"),
        ("a", "z b", True, "z"),
        ("a", "z", False, "z"),
        ("a c", "a b", True, "a c"),
        ("a c", "a z", False, "a z"),
        ("a c", "a b z", True, "a c z"),
        ("a c", "a b c", True, "a c"),
        ("a c", "a c z", False, "a c z"),
        ("a c", "a", True, "a c"),
        ("a c, a d", "a b z", True, "a d z"),
        ("a c, a d", "a z", False, "a z"),
        ("", "b z", True, "z"),
        ("", "z", False, "z"),
    ],
)
@pytest.mark.parametrize("prefix", ["", "k" * 130], ids=["short", "alike for long"])
def test_records_that_join_or_leave_a_set_count_one_by_one(do, gtm, node, prefix, by_hand, in_file, is_refused, kept):
    do("apply -", with_texts("a b", prefix))
    with node.client() as console:
        console.act_by_hand()
        for texts in by_hand.split(","):
            console.apply(with_texts(texts, prefix))
    file = with_texts(in_file, prefix)
    assert (UNDONE in do("apply -", file, 14 if is_refused else 0)) == is_refused
    for _ in range(2):
        do("apply - --keep-hand-changes", file)
        assert answered_texts(node) == [prefix + text for text in kept.split()]


def test_a_replacement_that_was_kept_still_gives_way_to_a_new_value(do, node):
    do("apply -", with_texts("a b"))
    with node.client() as console:
        console.act_by_hand()
        console.apply(with_texts("a c"))
    assert "zone example.com, example.com TXT = b, example.com TXT = c (" in do("apply -", with_texts("a b"), 14)
    do("apply - --keep-hand-changes", with_texts("a b z"))
    do("apply -", with_texts("a y z"))
    assert answered_texts(node) == ["a", "y", "z"]


@pytest.mark.parametrize(
    ("former", "in_file", "is_refused"),
    [
        ({"example.com TXT": "3554d2b8a1e34099"}, ["a", "b"], True),
        ({"example.com TXT": "3554d2b8a1e34099"}, ["a", "z"], False),
        ({"example.com TXT = b": "yes"}, ["b", "z"], True),
        ({"example.com TXT = a": "no"}, ["z"], True),
        ({f"example.com TXT = {'k' * 120}…": "yes"}, ["z", "k" * 130], True),
    ],
)
def test_what_the_previous_release_has_noted_keeps_its_meaning(former, in_file, is_refused):
    note = HandChange(name="1", by="ann", at=0, former={"zone example.com": former})
    stored, sent = (given.zone("example.com", given.records("@", "TXT", *texts)) for texts in (["a", "c"], in_file))
    undone = hand_changes.undone_by_file(given.config(stored, note), given.config(sent), [("zone", "example.com")])
    assert bool(undone) == is_refused


def test_a_file_may_replace_what_a_file_has_written_or_taken_over(do):
    do("apply -", site(ttl=30))
    do("apply -", site())
    do("disable canary")
    do(f"set domain {WWW} ttl=30")
    assert "no changes" in do("apply -", {"addresses": site(enabled=False)["addresses"]})
    assert "canary" not in do("apply -", site(), 14)
    do("apply -", site(ttl=30))
    do("apply -", site())


def test_a_file_that_only_takes_a_value_over_reports_the_new_revision(do, gtm):
    do(f"set domain {WWW} ttl=30")
    result = gtm.apply(site(ttl=30), prune=True)
    assert (result.documents, result.revision) == ((), gtm.documents().revision)


def test_a_program_may_create_again_what_it_has_deleted(do, gtm):
    gtm.delete("monitor", "spare")
    do("apply -", site())


def test_a_file_that_is_bound_to_its_plan_is_still_a_file(do, gtm):
    do("disable canary")
    merged = site(text="two")
    with pytest.raises(HarmRefused), refusing_harm(previewed=gtm.plan(merged).digest):
        gtm.apply(merged)
    assert gtm.get("address", "canary").body["enabled"] is False


@pytest.mark.parametrize("command", ["undo {last}", "rollback {before}"])
def test_a_file_does_not_bring_back_what_was_reverted(do, gtm, command):
    last = gtm.apply(site(ttl=30)).revision
    do(command.format(last=last, before=last - 1))
    assert "hand_change" not in do("export")
    assert UNDONE in do("apply - --prune", site(ttl=30), 14)
    do("apply - --prune", site())


def test_the_file_of_a_team_does_not_take_over_the_records_of_others(do, gtm, node):
    gtm.put(Team(name="shop", names=["shop.example.com"]))
    with node.client() as console:
        console.act_by_hand()
        console.apply({"zones": site(text="repaired")["zones"]})
    own_records = [{"name": "shop", "type": "TXT", "data": ["new"]}]
    do("apply - --team shop", {"zones": [{"name": "example.com", "records": own_records}]})
    assert "note.example.com TXT" in do("apply - --team ''", site(), 14)


def test_the_history_has_only_the_changes_of_the_user(do, gtm):
    do("server add b 192.0.2.3 --beside a")
    [whole] = gtm.history(limit=1)
    [first] = gtm.history(limit=1, changes=1)
    assert [change.kind for change in whole.changes] in (["address", "pool"], ["pool", "address"])
    assert (len(first.changes), first.left_out) == (1, 1)
    found = [change for digit in "0123" for write in gtm.history(contains=digit, limit=1) for change in write.changes]
    assert "hand_change" not in {change.kind for change in found}


def test_the_oldest_changes_are_forgotten(monkeypatch):
    monkeypatch.setattr(hand_changes, "MAX_HAND_CHANGES", 2)
    before, after = (given.config(given.address("a", endpoint)) for endpoint in ("192.0.2.1", "192.0.2.2"))
    note = hand_changes.noted_by_hand(before, after, [("address", "a")], "ann", "")
    older = note.model_copy(update={"name": "older", "at": note.at - 1})
    assert hand_changes.oldest_beyond_limit(given.config(note)) == []
    assert hand_changes.oldest_beyond_limit(given.config(note, older)) == [(note.kind, "older")]
