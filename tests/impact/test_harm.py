"""What the preview of a change says about wildcards, dead servers, tied lists and the settings of zones."""

import time
from dataclasses import replace

import pytest

from tests.support import given
from tests.support.given import address, domain, override, pool, records, zone
from trunkline.documents.editing.rename import renamed
from trunkline.documents.line import CustomLine
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.public_key import ds_text
from trunkline.impact.changes.forecast import forecast
from trunkline.impact.changes.harm import find_harm
from trunkline.impact.changes.safeguards import lost_safeguards, warn_of_fewer_partners
from trunkline.impact.changes.side_effects import with_side_effects
from trunkline.impact.simulation import simulate_failures
from trunkline.node.loops.signing_keys import new_key

STORE = "store.example.com"
WILDCARD = records("*", "A", "192.0.2.9")
MX = records("store", "MX", "10 mx.example.org.")
TO_STORE = records("shop", "CNAME", "store")
SERVERS = [
    given.monitor(),
    *(address(name, f"192.0.2.{n}", server=name, monitors=["web"]) for n, name in enumerate("ab", start=1)),
    *(address(f"{name}6", f"2001:db8::{name}", server=name, monitors=["web"]) for name in "ab"),
    pool("Four", ["a", "b"]),
    pool("Six", ["a6", "b6"], type="IPv6"),
]
STEERED = domain(STORE, ["Four"])
DISABLED = domain(STORE, ["Four"], enabled=False)


def home(*sets, **fields):
    return zone("example.com", *sets, **fields)


def preview(documents, change, down=()):
    """The changed answers, the harm, and the codes of the warnings."""
    before = given.config(home(), SERVERS, documents)
    after = before.changed(change, (), 2)
    expected = forecast(given.present(before, down), after)
    harm = find_harm(expected.transitions, lost_safeguards(before, after))
    warnings = with_side_effects(list(warn_of_fewer_partners(before, after)), expected.transitions)
    return expected.at_once.answers(), harm, [warning.reason.code for warning in warnings]


def effects(harm):
    return [(group.effect, group.count) for group in harm.groups] if harm else []


@pytest.mark.parametrize("is_used", [False, True])
@pytest.mark.parametrize("is_steered", [False, True])
@pytest.mark.parametrize(
    "added", [MX, records("s1._domainkey.store", "TXT", "key"), records("store", "AAAA", "2001:db8::9"), None]
)
def test_a_name_that_leaves_a_wildcard_is_harmed_if_it_is_in_use(added, is_steered, is_used):
    sets = [*([] if is_steered else [WILDCARD]), *([TO_STORE] if is_used else [])]
    documents = [home(*sets), domain("*.example.com", ["Four"], enabled=is_steered)]
    answers, harm, warnings = preview(documents, [home(*sets, added) if added else domain(STORE, ["Six"], type="AAAA")])
    assert [row.after for row in answers if row.access_domain == f"{STORE}/A"] == [()]
    assert warnings == ["wildcard_lost"]
    assert effects(harm) == ([("no_answer", 2)] if is_used else [])


@pytest.mark.parametrize(
    ("sets", "expected"),
    [
        ([WILDCARD, TO_STORE, MX], [("no_answer", 2)]),
        ([TO_STORE], [("no_answer", 4)]),
        ([WILDCARD, TO_STORE], []),
    ],
)
def test_another_default_ttl_neither_adds_harm_nor_hides_it(sets, expected):
    documents = [home(WILDCARD, TO_STORE)]
    _, harm, warnings = preview(documents, [home(*sets)])
    assert effects(harm) == expected
    assert preview(documents, [home(*sets, ttl=5)])[1:] == (harm, warnings)


def test_the_harm_of_a_transition_is_the_same_when_it_is_found_again():
    before = given.config(home(), SERVERS, [STEERED])
    transitions = forecast(given.present(before), before.changed([DISABLED], (), 2)).transitions
    harm = find_harm(transitions, {})
    assert effects(harm) == [("no_answer", 1)]
    assert find_harm(transitions, {}) == find_harm(list(map(replace, transitions)), {}) == harm


@pytest.mark.parametrize("name", ["_dmarc", "_acme-challenge", "s1._domainkey"])
def test_names_that_are_no_hosts_take_nothing_from_a_wildcard(name):
    assert preview([home(WILDCARD)], [home(WILDCARD, records(name, "TXT", "x"))]) == ((), None, [])


def test_a_wildcard_takes_over_a_disabled_name():
    (row,), harm, warnings = preview([STEERED, pool("B", ["b"]), domain("*.example.com", ["B"])], [DISABLED])
    assert (row.after, row.because) == (("192.0.2.2",), "disabled → the wildcard *.example.com takes over")
    assert (harm, warnings) == (None, ["wildcard_takes_name"])


def test_tied_lists_move_together_in_plans_and_simulations():
    lasting = {"policy": "sequence", "sequence_mode": "non_preemptive"}
    four = pool("Four", ["a", "b"], **lasting)
    six = pool("Six", ["a6", "b6"], type="IPv6", **lasting)
    active = given.active_member(four, "a"), given.active_member(six, "a6")
    documents = [four, six, *active, STEERED, domain(STORE, ["Six"], type="AAAA")]
    answers, harm, warnings = preview(documents, [override("a6", "drain")])
    simulated = simulate_failures(given.present(given.config(home(), SERVERS, documents)), ["a6"]).answers
    assert [row.after for row in answers] == [row.after for row in simulated] == [("192.0.2.2",), ("2001:db8::b",)]
    assert (harm, warnings) == (None, ["failover_lasts"])


def test_other_weights_are_a_changed_answer():
    weighted = pool("Four", [{"address": "a", "weight": 9}, {"address": "b", "weight": 1}], policy="weight")
    (row,), _, _ = preview([STEERED], [weighted])
    assert [share.percent for share in (*row.shares_before, *row.shares_after)] == [50, 50, 90, 10]
    (row,), _, _ = preview([STEERED, pool("Four", ["a", "b"], policy="sequence")], [weighted])
    assert (row.before, [share.percent for share in row.shares_after]) == (("192.0.2.1",), [90, 10])


@pytest.mark.parametrize(
    "change",
    [
        [address("a")],
        [override("a", "up")],
        [address("a", monitors=["web"], mode="manual")],
        [address("twin"), pool("Four", ["twin", "b"])],
        [home(records("store", "A", "192.0.2.1")), DISABLED],
    ],
    ids=["without monitors", "forced up", "manual", "under another name", "as a record"],
)
def test_answering_with_a_server_is_harm_only_while_it_is_down(change):
    assert effects(preview([STEERED], change, down=["a"])[1]) == [("dead_server", 1)]
    assert preview([STEERED], change)[1] is None


def test_worse_harm_to_the_same_name_has_another_digest():
    documents = [STEERED, domain(STORE, ["Six"], type="AAAA")]
    drains = [override("a", "drain"), override("a6", "drain")]
    milder, worse = (preview(documents, drains, down)[1] for down in (["b6"], ["b6", "b"]))
    assert milder.confirmation == worse.confirmation
    assert milder.digest != worse.digest


def keyed(*names):
    return {"updates": [{"key": {"name": name, "secret": "c2VjcmV0"}} for name in names]}


@pytest.mark.parametrize(
    ("before", "after", "lost", "warnings"),
    [
        ({}, {"watch_delegation": False}, ["no_watch"], []),
        (keyed("certbot"), {}, ["no_updates"], []),
        (keyed("certbot", "dhcp"), keyed("dhcp"), [], ["update_keys_lost"]),
        ({"secondaries": "192.0.2.53"}, {}, ["no_secondaries"], []),
        ({"secondaries": "192.0.2.53"}, {"secondaries": "192.0.2.54"}, [], ["secondaries_lost"]),
        ({}, {"dnssec": True, "watch_delegation": True, **keyed("certbot")}, [], []),
    ],
)
def test_lost_settings_of_a_zone(before, after, lost, warnings):
    _, harm, codes = preview([home(**before)], [home(**after)])
    assert (effects(harm), codes) == ([(effect, 0) for effect in lost], warnings)


@pytest.mark.parametrize(
    ("parent_has_ds", "codes"),
    [({}, ["signing_lost_unchecked"]), ({"example.com": True}, ["signing_lost"]), ({"example.com": False}, [])],
)
def test_ending_the_signing_is_harm_unless_the_ds_record_is_known_to_be_gone(parent_has_ds, codes):
    before = given.config(home(dnssec=True))
    present = replace(given.present(before), parent_has_ds=parent_has_ds)
    assert [reason.code for reason in lost_safeguards(before, given.config(home()), present).values()] == codes


KEY = new_key(time.time())


def family(key, is_signed):
    """A signed parent with the DS record of that key, and its child."""
    ds = [records("store", "DS", ds_text(key.ds(text_to_wire(STORE))))] if key else []
    parent = home(records("store", "NS", "ns1"), *ds, dnssec=True)
    return given.config(parent, zone(STORE, dnssec=is_signed), ZoneKeys(name=STORE, keys=(KEY,), since=0))


@pytest.mark.parametrize(
    ("before", "after", "codes"),
    [
        ((KEY, True), (KEY, False), ["signing_lost"]),
        ((KEY, True), (None, False), ["signing_lost"]),  # caches still have the DS record
        ((KEY, True), (new_key(0), True), ["trust_chain_broken"]),
        ((None, False), (KEY, False), ["trust_chain_broken"]),
        ((KEY, True), (None, True), ["validation_lost"]),
        ((None, True), (None, False), []),
        ((None, True), (KEY, True), []),
        ((KEY, False), (KEY, True), []),
        ((KEY, False), (None, False), []),
    ],
)
def test_the_chain_of_trust_from_a_hosted_parent(before, after, codes):
    assert [reason.code for reason in lost_safeguards(family(*before), family(*after)).values()] == codes


@pytest.mark.parametrize(
    ("name", "type_", "data"),
    [("s1._domainkey", "TXT", "key"), ("7", "PTR", "example.org."), ("_sip._tcp", "SRV", "0 0 1 ns1")],
)
def test_a_cname_to_a_name_without_an_address_is_in_use_too(name, type_, data):
    target = records("store", type_, data)
    other = records("other", type_, data)
    documents = [home(target, other, records(name, "CNAME", "store"))]
    assert effects(preview(documents, [home(target, other)])[1]) == [("no_answer", 1)]
    assert preview(documents, [home(target, other, records(name, "CNAME", "other"))])[1] is None


@pytest.mark.parametrize("type_", ["NS", "DNAME"])
def test_ending_a_redirection_harms_the_names_that_lead_below_it(type_):
    documents = [
        home(records("sub", type_, "example.org.")),
        zone("example.net", records("www", "CNAME", "app.sub.example.com.")),
    ]
    own = records("sub", "A", "192.0.2.7")
    _, harm, _ = preview(documents, [home(own)])
    assert "www.example.net/CNAME" in harm.groups[0].examples
    assert preview(documents, [home(own, records("app.sub", "A", "192.0.2.7"))])[1] is None


def test_a_line_loses_its_last_location_by_a_deletion_but_not_by_its_new_name(monkeypatch):
    office = CustomLine(name="office", networks=["10.0.0.0/8"])
    before = given.config(SERVERS, office, Location(name="desk", lines=["office"]))
    present = given.present(before)
    monkeypatch.setattr(present.health, "reporting_locations", lambda now: {"desk"})
    deleted = before.changed((), [(Location.kind, "desk")], 2)
    assert [lost[:2] for lost in lost_safeguards(before, deleted, present)] == [("no_location", "office")]
    key = office.kind, office.name
    _, documents = renamed(before, key, "branch")
    assert not lost_safeguards(before, before.changed(documents.values(), [key], 2), present)


@pytest.mark.parametrize("down", ["a", "b"])
def test_the_clients_of_a_renamed_line_lose_nothing(down):
    office = CustomLine(name="office", networks=["10.0.0.0/8"])
    members = [{"address": "a", "lines": ["office"]}, {"address": "b", "lines": ["default"]}]
    by_line = pool("Four", members, policy="source_nearest")
    before = given.config(home(), SERVERS, office, by_line, STEERED, override(down, "up"))
    key = office.kind, office.name
    _, documents = renamed(before, key, "branch")
    expected = forecast(given.present(before, [down]), before.changed(documents.values(), [key], 2))
    assert find_harm(expected.transitions, {}) is None


def test_a_steered_cname_hides_the_mail_servers_of_its_name():
    documents = [home(MX, WILDCARD), address("c", "app.example.com"), pool("C", ["c"], type="domain")]
    _, harm, _ = preview(documents, [domain(STORE, ["C"], type="CNAME")])
    assert harm.groups[0].examples == (f"{STORE}/MX",)


def test_a_name_that_a_new_zone_hides_goes_to_a_wildcard_with_both_versions():
    documents = [home(records("app.store", "A", "192.0.2.7")), domain(f"*.{STORE}", ["Six"], type="AAAA")]
    answers, _, _ = preview(documents, [zone(STORE)])
    assert {f"app.{STORE}/A", f"app.{STORE}/AAAA"} <= {row.access_domain for row in answers}


def test_a_hosted_name_that_gets_its_first_address_is_no_dead_server():
    steered = domain(STORE, ["C", "Four"], policy="sequence")
    documents = [address("c", "app.example.com"), pool("C", ["c"], type="domain"), steered]
    assert preview(documents, [home(records("app", "A", "192.0.2.7"))])[1] is None


@pytest.mark.parametrize(
    ("kept", "deleted"),
    [(MX, TO_STORE), (MX, records("_acme-challenge", "CNAME", "store")), (WILDCARD, records("_dmarc", "TXT", "x"))],
)
def test_names_without_an_address_can_stop_resolving(kept, deleted):
    assert effects(preview([home(kept, deleted)], [home(kept)])[1]) == [("no_answer", 1)]


def test_a_host_whose_use_begins_with_its_address_loses_nothing_of_a_wildcard():
    added = records("store", "AAAA", "2001:db8::9"), records("@", "MX", "10 store")
    assert preview([home(WILDCARD)], [home(WILDCARD, *added)])[1:] == (None, ["wildcard_lost"])
