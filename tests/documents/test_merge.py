"""The merge of two versions of a document that were made from a third."""

import random

import pytest
import trustme

from tests.support.certificates import client_fields
from trunkline.documents.editing.differences import change_text
from trunkline.documents.editing.merge import merge
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.read import read_document
from trunkline.documents.secrets import without_write_only


def document(kind, **fields):
    return read_document(KINDS[kind], fields, lambda path: "")


def pool(members, **fields):
    """ "a5 b" is a pool with the address a, whose weight is 5, and the address b. "a@7" has the serial 7."""
    addresses = []
    for member in members.split():
        text, _, serial = member.partition("@")
        addresses.append(
            {"address": text[0], "weight": int(text[1:] or 1)} | ({"serial": int(serial)} if serial else {})
        )
    return document("pool", **{"name": "web", "policy": "weight", "addresses": addresses, **fields})


def zone(*lines, **fields):
    """Each line has a name, a type, values with commas between them, and perhaps a TTL."""
    records = []
    for name, type_, data, *ttl in map(str.split, lines):
        records.append({"name": name, "type": type_, "data": data.split(","), "ttl": int(ttl[0]) if ttl else None})
    return document("zone", name="example.com", records=records, **fields)


def name(**fields):
    return document("access_domain", **{"name": "www.example.com", "pools": ["a"], **fields})


def monitor(**fields):
    return document("monitor", **{"name": "page", "protocol": "http", **fields})


def contact(*urls, **fields):
    return document("contact_group", name="ops", channels=[{"url": f"json://{url}"} for url in urls], **fields)


CLEAN = {
    "a weight and a new member": (pool("a b"), pool("a7 b"), pool("a b c"), pool("a7 b c")),
    "two weights": (pool("a5 b3 c"), pool("a7 b3 c"), pool("a5 b8 c"), pool("a7 b8 c")),
    "the same change": (pool("a b"), pool("a7 b"), pool("a7 b2"), pool("a7 b2")),
    "two new members": (pool("a"), pool("a b"), pool("a c"), pool("a c b")),
    "the same new member at other places": (pool("a"), pool("a b"), pool("a c b"), pool("a c b")),
    "a new first member and a weight": (pool("a b"), pool("c a b"), pool("a b4"), pool("c a b4")),
    "two removals": (pool("a b c"), pool("b c"), pool("a c"), pool("c")),
    "a removal that leaves a gap": (pool("a b c"), pool("b c"), pool("a c@3"), pool("c@2")),
    "a move and a new member": (pool("a b"), pool("b a"), pool("a b c"), pool("b a c")),
    "serials of their own": (pool("a@10 b@20"), pool("a@30 b@20"), pool("a@10 b4@20"), pool("a@30 b4@20")),
    "fields of a name": (name(), name(ttl=7), name(enabled=True, pools=["b"]), name(ttl=7, enabled=True, pools=["b"])),
    "two headers": (
        monitor(),
        monitor(headers={"A": "1"}),
        monitor(headers={"B": "2"}),
        monitor(headers={"A": "1", "B": "2"}),
    ),
    "two settings of a group": (
        document("settings"),
        document("settings", dns={"nsid": True}),
        document("settings", remark="x"),
        document("settings", dns={"nsid": True}, remark="x"),
    ),
    "two record sets of a name": (zone(), zone("@ TXT a"), zone("@ MX b"), zone("@ MX b", "@ TXT a")),
    "data and TTL of a record set": (zone("w TXT a"), zone("w TXT b"), zone("w TXT a 5"), zone("w TXT b 5")),
    "a record set in another notation": (zone("w TXT a"), zone(), zone("W.example.com. txt a"), zone()),
    "two new values": (zone("w TXT a"), zone("w TXT a,b"), zone("w TXT a,c"), zone("w TXT a,c,b")),
    "a new and a replaced value": (zone("w TXT a"), zone("w TXT a,b"), zone("w TXT c"), zone("w TXT c,b")),
    "two first locations": (monitor(), monitor(places=["a"]), monitor(places=["b"]), monitor(places=["b", "a"])),
    "two removed values": (zone("w TXT a,b,c"), zone("w TXT b,c"), zone("w TXT a,b"), zone("w TXT b")),
    "a deletion": (pool("a"), None, pool("a"), None),
    "a creation": (None, pool("a"), None, pool("a")),
}


@pytest.mark.parametrize(("base", "mine", "theirs", "expected"), CLEAN.values(), ids=CLEAN)
def test_changes_of_different_fields_are_both_kept(base, mine, theirs, expected):
    merged = merge(base, mine, theirs)
    assert (merged.mine, merged.theirs) == (expected, expected)
    assert merged.is_clean


CONFLICTS = {
    "one weight": (pool("a b"), pool("a7 b"), pool("a8 b2 c"), ["addresses.a.weight 8 → 7"]),
    "a changed member is removed": (pool("a b"), pool("a"), pool("a b2"), ["- addresses.b (weight 2)"]),
    "a new member twice": (pool("a"), pool("a b"), pool("a b2"), ["addresses.b.weight 2 → 1"]),
    "two orders": (
        pool("a b c"),
        pool("b a c"),
        pool("b c a"),
        ["addresses.c.serial 2 → 3", "addresses.a.serial 3 → 2"],
    ),
    "one value": (zone("w TXT a"), zone("w TXT b"), zone("w TXT c"), ["w.example.com TXT c → b"]),
    "a changed value is removed": (
        zone("w TXT a,b"),
        zone("w TXT a"),
        zone("w TXT a,c"),
        ["w.example.com TXT a, c → a"],
    ),
    "all locations": (monitor(places=["a"]), monitor(), monitor(places=["a", "b"]), ["places a, b → none"]),
    "no location is left": (monitor(places=["a", "b"]), monitor(places=["a"]), monitor(places=["b"]), ["places b → a"]),
    "a secret": (contact("a"), contact("b"), contact("c"), ["channels.1.url changed (hidden)"]),
    "created twice": (None, pool("a"), pool("a", remark="x"), ["remark x → none"]),
    "invalid together": (
        pool("a"),
        pool("a", sticky=True),
        pool("a", policy="sequence"),
        ["policy sequence → weight", "sticky false → true"],
    ),
    "a changed document is deleted": (pool("a"), pool("a2"), None, []),
}


@pytest.mark.parametrize(("base", "mine", "theirs", "expected"), CONFLICTS.values(), ids=CONFLICTS)
def test_a_conflict_shows_their_value_and_mine(base, mine, theirs, expected):
    merged = merge(base, mine, theirs)
    assert not merged.is_clean
    assert [change_text(each.field, each.before, each.after) for each in merged.conflicts] == expected


def test_both_results_of_a_conflict_keep_the_other_changes():
    merged = merge(pool("a b"), pool("a7 b2"), pool("a8 b c"))
    assert (merged.mine, merged.theirs) == (pool("a7 b2 c"), pool("a8 b2 c"))


def test_members_without_names_are_not_mixed():
    merged = merge(contact("a", "b"), contact("b"), contact("a", "b", "c", remark="x"))
    assert (merged.mine, merged.theirs) == (contact("b", remark="x"), contact("a", "b", "c", remark="x"))


def edited(values, generator):
    """The values by name after up to three additions, changes or removals. The first name stays."""
    values = dict(values)
    for name in generator.sample("bcdefg", generator.randrange(4)):
        values[name] = generator.randrange(4)
    return {name: value for name, value in values.items() if value}


def pool_of(values):
    return pool(" ".join(f"{name}{value}" for name, value in values.items()))


def zone_of(values):
    return zone(*(f"{name} TXT {value}" for name, value in values.items()))


def values_in(merged):
    if merged.kind == "pool":
        return {member.address: member.weight for member in merged.addresses}
    return {record.name: int(record.data[0]) for record in merged.records}


@pytest.mark.parametrize("build", [pool_of, zone_of])
def test_each_change_is_kept_or_is_a_conflict(build):
    generator = random.Random(1)
    conflict_count = 0
    for _ in range(300):
        base = edited({"a": 1, "b": 1, "c": 1}, generator)
        mine, theirs = edited(base, generator), edited(base, generator)
        merged = merge(build(base), build(mine), build(theirs))
        my, their = (
            {name: side.get(name) for name in "abcdefg" if side.get(name) != base.get(name)} for side in (mine, theirs)
        )
        for result, values in (merged.mine, base | their | my), (merged.theirs, base | my | their):
            assert values_in(result) == {name: value for name, value in values.items() if value}
        contested = {name for name in my.keys() & their.keys() if my[name] != their[name]}
        assert {each.field.removeprefix("addresses.")[0] for each in merged.conflicts} == contested
        assert merged.is_clean == (not contested)
        conflict_count += bool(contested)
    assert conflict_count > 20


def test_a_key_that_nobody_can_read_is_in_conflict_through_its_certificate():
    base, mine, theirs = (monitor(protocol="https", **client_fields(trustme.CA())) for _ in range(3))
    merged = merge(without_write_only(base), mine, without_write_only(theirs))
    assert (merged.mine, merged.theirs) == (mine, without_write_only(theirs))
