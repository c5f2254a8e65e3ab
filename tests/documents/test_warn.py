"""Warnings for valid documents, each with field and remedy, and none for common configurations."""

from typing import Any

import hypothesis
import pytest
from hypothesis import strategies as st

from tests.support import given
from tests.support.given import TUTORIAL, address, addresses, config, domain, pool, records, tutorial_config, warnings
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ClusterNode
from trunkline.documents.settings import Settings
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.secondary_zone import zone_problems
from trunkline.documents.zones.wildcard_gaps import MAX_LISTED_GAPS
from trunkline.documents.zones.zone import RecordSet, Zone


def zone(name: str = "example.com", *sets: dict[str, Any], **fields: Any) -> Zone:
    """A zone whose name server has an address."""
    return given.zone(name, *sets, records("ns1", "A", "192.0.2.53"), **fields)


HOME = zone("example.com")
MOBILE = {"pool": "P", "lines": ["mobile"]}
P = pool("P", ["a"])
NAMED = pool("N", ["name"], type="domain")
OPS = ContactGroup.model_validate({"name": "ops", "channels": [{"url": "json://127.0.0.1"}]})
MEMBERS: list[Document] = [address("a"), address("name", "www.example.net"), P, NAMED]

KEY = "257 3 13 mdsswUyr3DPW132mOi8V9xESWE8jTo0dxCjjnopKl+GqJxpVXckHAeF+KkxLbxILfDLUT0rAK9iUzy1L53eKGQ=="

DS = f"1 13 2 {'0a' * 32}"
SUB = "sub.example.com"
DELEGATED = (records("sub", "NS", "ns1.sub"), records("ns1.sub", "A", "192.0.2.53"))
"""The delegation of SUB."""


def keys(name: str, *, announced: bool = True, **fields: Any) -> ZoneKeys:
    key = {"private": "01" * 32, "public": "02" * 64, "made": 0, "announced": announced}
    return ZoneKeys.model_validate({"name": name, "keys": [key], "since": 0, **fields})


TWO_NAMESERVERS = (RecordSet(type="NS", data=("ns.example.net.", "192.0.2.53.")),)

ALL = domain("*.example.com", ["P"])

CASES: list[tuple[str, list[Document], str]] = [
    ("no default line", [HOME, domain(pools=[MOBILE], policy="source_nearest")],
     "gtm.example.com/A: pools: no member has the line default, so clients on other lines get the first available"),
    ("no default line in a pool", [pool("P", [{"address": "a", "lines": ["mobile"]}], policy="source_nearest")],
     "pool P: addresses: no member has the line default"),
    ("lines without effect", [HOME, domain(pools=[MOBILE])],
     "gtm.example.com/A: pools.0.lines: round_robin ignores lines (use the policy source_nearest, or"),
    ("lines without effect in a pool", [pool("P", [{"address": "a", "lines": ["mobile"]}], policy="weight")],
     "pool P: addresses.0.lines: weight ignores lines"),
    ("a first node that does not exist", [Settings.model_validate({"rollout": {"first": ["ns3"]}})],
     "settings global: rollout.first.0: there is no node ns3, so no change waits for it"),
    ("groups that are not used", [HOME, OPS, domain(pools=["P"], alert_groups=["ops"])],
     "gtm.example.com/A: alert_groups: alert_mode global ignores them"),
    ("alerts of its own for nobody", [HOME, domain(pools=["P"], alert_mode="instance_config")],
     "gtm.example.com/A: alert_mode: no contact group receives its alerts"),
    ("no pool", [HOME, domain()], "pools: it has no enabled pool with an enabled address, so the other"),
    ("no enabled pool", [HOME, domain(pools=["P"]), pool("P", ["a"], enabled=False)], "pools: it has no enabled pool"),
    ("no enabled address", [HOME, domain(pools=["P"]), address("a", enabled=False)], "pools: it has no enabled pool"),
    ("a child that is not delegated", [HOME, zone("sub.example.com")],
     "zone sub.example.com: name: its parent zone example.com does not delegate it"),
    ("a record below a DNAME",
     [zone("example.com", records("old", "DNAME", "new"), records("a.old", "A", "192.0.2.1"))],
     "zone example.com: records.2: a.old.example.com is below the DNAME at old.example.com"),
    ("an access domain below a DNAME", [zone("example.com", records("old", "DNAME", "new")),
     domain("a.old.example.com", ["P"])], "name: the DNAME at old.example.com answers for all names below it"),
    ("a CNAME that hides others", [zone("example.com", records("gtm", "MX", "5 ns1"), records("gtm", "TXT", "x")),
     domain(pools=["N"], type="CNAME")], "type: while it is enabled it hides MX, TXT of gtm.example.com in zone"),
    ("a target without its final dot", [zone("example.com", records("shop", "CNAME", "shops.example.net"))],
     "records.1.data.0: the CNAME of shop.example.com points to shops.example.net.example.com., which does not exist "
     "(write shops.example.net. with a final dot, or add an A record for shops.example.net with its address)"),
    ("a CNAME that points to itself", [zone("example.com", records("a", "CNAME", "a"), records("b", "CNAME", "a"))],
     "records.1.data.0: the CNAME of a.example.com leads back to a.example.com, so its clients get no address (point"),
    ("CNAMEs in a circle", [zone("example.com", records("c", "CNAME", "a"), records("a", "CNAME", "b"),
     records("*", "CNAME", "a"))],
     "records.2.data.0: the CNAME of a.example.com leads back to a.example.com through b.example.com, so its clients"),
    ("a CNAME that leads to itself below a DNAME, which answers in its place",
     [zone("example.com", records("old", "DNAME", "new"), records("a.old", "CNAME", "a.old"))],
     "zone example.com: records.2: a.old.example.com is below the DNAME at old.example.com"),
    ("a URL as target", [zone("example.com", records("s", "CNAME", "https://shop.example.net/"))],
     "points to https://shop.example.net/.example.com., which does not exist (write shop.example.net. with a"),
    ("a mail server that is an address", [zone("example.com", records("@", "MX", "5 192.0.2.25"))],
     "records.1.data.0: the MX of example.com points to the IP address 192.0.2.25, but it needs a name (write the"),
    ("a CNAME to an address, with a final dot", [zone("example.com", records("w", "CNAME", "192.0.2.80."))],
     "the CNAME of w.example.com points to the IP address 192.0.2.80, but it needs a name (write an A record instead)"),
    ("a name server that is an address", [Zone(name="example.com", records=TWO_NAMESERVERS)],
     "records.0.data.1: the NS of example.com points to the IP address 192.0.2.53, but it needs a name (write the nam"),
    ("a mail server that is not there", [zone("example.com", records("@", "MX", "5 ns1", "10 mx"))],
     "records.1.data.1: the MX of example.com points to mx.example.com., which does not exist (add an A record for mx"),
    ("a target with the zone's name twice", [zone("example.com", records("*", "A", "192.0.2.1"),
     records("m", "CNAME", "www.example.com.example.com."))], "points to www.example.com.example.com., which does not"),
    ("a name with the zone's name twice", [zone("example.com", records("a.example.com.example.com.", "TXT", "x"))],
     "records.1: a.example.com.example.com contains the name of the zone twice (write a.example.com. with"),
    ("a name server without an address", [given.zone("example.com")],
     "zone example.com: records.0.data.0: the name server ns1.example.com has no address in this zone (add an A"),
    ("a PTR record without its final dot", [zone("2.0.192.in-addr.arpa", records("9", "PTR", "w.example.net"))],
     "the PTR of 9.2.0.192.in-addr.arpa points to w.example.net.2.0.192.in-addr.arpa., which does not exist (write w"),
    ("a reverse zone named after its network", [zone("192.168.0")],
     "zone 192.168.0: name: 192.168.0 is a network, and clients never query such a name (for its PTR records, use "
     "the zone name 0.168.192.in-addr.arpa)"),
    ("a delegation without glue", [zone("example.com", records("sub", "NS", "ns.sub", "ns.example.net."))],
     "records.1.data.0: the name server ns.sub.example.com of sub.example.com has no address in this zone, so"),
    ("a signed zone", [zone("example.com", records("@", "NSEC3PARAM", "1 0 0 -"), records("@", "DNSKEY", KEY))],
     "records.1: the zone contains DNSSEC records (DNSKEY, NSEC3PARAM), but it is served without sig"),
    ("a DS record of the zone itself", [zone("example.com", records("@", "DS", f"1 13 2 {'0a' * 32}"))],
     "records.1: the zone contains DNSSEC records (DS)"),
    ("DNSSEC records in a zone that is signed here", [zone("example.com", records("@", "DNSKEY", KEY), dnssec=True)],
     "records.1: trunkline signs the zone, so these DNSSEC records (DNSKEY) are not served (delete them once"),
    ("a zone that is no longer signed", [HOME, keys("example.com")],
     "zone example.com: dnssec: the zone is no longer signed: as long as its parent has a DS record, validating"),
    ("a DS record without a delegation", [zone("example.com", records("a", "DS", DS), dnssec=True)],
     "records.1: a.example.com has a DS record but no NS records, so it is not delegated"),
    ("a DS record in a zone that is not signed", [zone("example.com", *DELEGATED, records("sub", "DS", DS))],
     "records.3: example.com is not signed, so resolvers ignore its DS records (sign it: dnssec true)"),
    ("a DS record for a zone that is not signed", [zone(SUB),
     zone("example.com", *DELEGATED, records("sub", "DS", DS), dnssec=True)],
     "zone sub.example.com: dnssec: example.com has a DS record for it, but it is not signed"),
    ("a DS record of another key", [zone(SUB, dnssec=True), keys(SUB),
     zone("example.com", *DELEGATED, records("sub", "DS", DS), dnssec=True)],
     "zone sub.example.com: dnssec: the DS record in example.com matches none of its keys"),
    ("a DS record with an unknown digest", [zone(SUB, dnssec=True), keys(SUB),
     zone("example.com", *DELEGATED, records("sub", "DS", f"1 13 99 {'0a' * 32}"), dnssec=True)],
     "zone sub.example.com: dnssec: the DS record in example.com matches none of its keys"),
    ("a signed zone without a DS record", [zone(SUB, dnssec=True), keys(SUB),
     zone("example.com", *DELEGATED, dnssec=True)],
     "zone sub.example.com: dnssec: it is signed, but example.com has no DS record for it, so resolvers do not"),
    ("names for A, and addresses for AAAA", [HOME, domain(pools=["N"]), domain(pools=["S"], type="AAAA"),
     address("six", "2001:db8::1"), pool("S", ["six"], type="IPv6")],
     "gtm.example.com/A: pools.0.pool: resolvers that cache its CNAME do not query AAAA of gtm.example.com"),
    ("names beside other records", [zone("example.com", records("gtm", "MX", "5 ns1")), domain(pools=["N"])],
     "pools.0.pool: resolvers that cache its CNAME do not query MX of gtm.example.com"),
    ("a record below a name of a wildcard", [zone("example.com", records("_acme.shop", "TXT", "x")), ALL],
     "*.example.com/A: name: *.example.com/A does not match shop.example.com, which exists because of "
     "_acme.shop.example.com but has no address"),
    ("another record of such a name", [zone("example.com", records("shop", "TXT", "x")), ALL],
     "*.example.com/A does not match shop.example.com, which exists but has no address"),
    ("a dynamic record below such a name", [zone("example.com", dynamic_records=[records("a.shop", "A", "192.0.2.1")],
     updates=[{"key": {"name": "k", "secret": "c2VjcmV0"}}]), ALL],
     "*.example.com/A does not match shop.example.com, which exists because of a.shop.example.com"),
    ("an access domain below such a name", [HOME, ALL, domain("a.b.shop.example.com", ["P"])],
     "a.b.shop.example.com/A: name: *.example.com/A does not match shop.example.com, which exists because of a.b."),
    ("a record at the CNAME target of a wildcard", [zone("example.com", records("any", "TXT", "x")),
     domain("*.example.com", ["P"], public_names=["*.example.net"])], "*.example.com/A does not match any.example.com"),
    ("a wildcard below a wildcard", [HOME, ALL, domain("*.shop.example.com", ["P"])],
     "*.example.com/A does not match shop.example.com, which exists because of *.shop.example.com"),
]  # fmt: skip


@pytest.mark.parametrize(("documents", "message"), [case[1:] for case in CASES], ids=[case[0] for case in CASES])
def test_warnings_with_field_and_remedy(documents: list[Document], message: str) -> None:
    (warning,) = warnings(MEMBERS, documents)
    assert message in warning
    assert warning.endswith(")")


def test_only_the_first_names_that_a_wildcard_misses_are_listed() -> None:
    texts = [records(f"shop{number}", "TXT", "x") for number in range(MAX_LISTED_GAPS + 12)]
    *listed, others = warnings(MEMBERS, zone("example.com", *texts), ALL)
    assert len(listed) == MAX_LISTED_GAPS
    assert " 12 " in others


CORRECT: list[tuple[str, list[Document]]] = [
    ("default among the lines", [HOME, domain(pools=[{"pool": "P", "lines": ["default"]}], policy="source_nearest")]),
    ("a name below a wildcard that users reach by CNAME", [HOME, domain("shop.example.cn.example.com", ["P"]),
     domain("*.example.com", ["P"], public_names=["*.example.net"])]),
    ("weights without effect", [HOME, domain(pools=[{"pool": "P", "weight": 9, "serial": 3}])]),
    ("the same names for A and AAAA", [HOME, domain(pools=["N"]), domain(pools=["N"], type="AAAA")]),
    ("alerts of its own", [HOME, OPS, domain(pools=["P"], alert_mode="instance_config", alert_groups=["ops"])]),
    ("not enabled yet", [HOME, domain(enabled=False)]),
    ("a delegated child", [zone("example.com", records("sub", "NS", "ns.sub")), zone("sub.example.com")]),
    ("a circle that leads through another zone",
     [zone("example.com", records("sub", "NS", "ns1.example.net."), records("a.sub", "CNAME", "a"),
           records("a", "CNAME", "a.sub"))]),
    ("a DNAME with other records", [zone("example.com", records("o", "DNAME", "n"), records("o", "TXT", "x"))]),
    ("a CNAME that is not enabled", [zone("example.com", records("gtm", "TXT", "x")),
     domain(pools=["N"], type="CNAME", enabled=False)]),
    ("addresses beside other records", [zone("example.com", records("gtm", "TXT", "x")), domain(pools=["P"])]),
    ("a name server that is steered", [given.zone("example.com"), domain("ns1.example.com", ["P"])]),
    ("a CNAME to an access domain that a wildcard would lead back", [zone("example.com", records("a", "CNAME", "gtm"),
     records("*", "CNAME", "a")), domain(pools=["P"])]),
    ("a target that is steered", [zone("example.com", records("w", "CNAME", "gtm")), domain("*.example.com", ["P"])]),
    ("targets elsewhere", [zone("example.com", records("sub", "NS", "ns.example.net."), records("a", "CNAME", "b.sub"),
     records("b", "MX", "0 ."), records("*.w", "A", "192.0.2.1"), records("c", "SRV", "0 0 1 x.w"))]),
    ("a delegated zone that is signed", [zone("example.com", records("sub", "NS", "ns.example.net."),
     records("sub", "DS", DS), dnssec=True)]),
    ("no DS record for a key that is not announced yet", [zone(SUB, dnssec=True), keys(SUB, announced=False),
     zone("example.com", *DELEGATED, dnssec=True)]),
    ("a first node that exists", [Settings.model_validate({"rollout": {"first": ["ns3"]}}),
     ClusterNode(name="ns3", joined=0)]),
    ("a zone of one label", [zone("internal"), domain("www.internal", ["P"])]),
    ("the end of signatures",
     [zone("example.com", records("@", "CDS", "0 0 0 00"), records("@", "CDNSKEY", "0 3 0 AA=="))]),
    ("names below a wildcard that need no address of it", [ALL, domain("api.example.com", ["P"]), zone("example.com",
     records("_dmarc", "TXT", "x"), records("web", "A", "192.0.2.1"), records("_acme.web", "TXT", "x"),
     records("_acme.api", "TXT", "x"), records("sub", "NS", "ns.example.net."), records("alias", "CNAME", "web"))]),
    ("a wildcard record in between", [ALL, zone("example.com", records("*.lab", "A", "192.0.2.1"),
     records("lab", "A", "192.0.2.1"), records("_acme.x.lab", "TXT", "x"))]),
    ("a wildcard that does not answer", [zone("example.com", records("a.b", "A", "192.0.2.1")),
     domain("*.example.com", ["P"], enabled=False)]),
    ("shadowed records of its type", [zone("example.com", records("gtm", "A", "192.0.2.7")), domain(pools=["P"])]),
]  # fmt: skip


@pytest.mark.parametrize("documents", [case[1] for case in CORRECT], ids=[case[0] for case in CORRECT])
def test_correct_documents_cause_no_warning(documents: list[Document]) -> None:
    assert warnings(MEMBERS, documents) == []


NAMES = ("@", "*", "a", "b", "b.a", "*.a", "x.b.a")
SETS = st.dictionaries(
    st.sampled_from(NAMES), st.tuples(st.sampled_from(["CNAME", "DNAME", "NS"]), st.sampled_from(NAMES)), max_size=6
)


@hypothesis.given(SETS)
def test_any_valid_zone_can_be_examined(sets: dict[str, tuple[str, str]]) -> None:
    """Records below a delegation or a DNAME record are left over, but allowed."""
    found = [records(name, type_, target) for name, (type_, target) in sets.items() if name != "@"]
    examined = zone("example.com", *found)
    if not [*zone_problems(examined)]:
        warn(config(examined))


def test_the_tutorial_causes_no_warning() -> None:
    assert TUTORIAL.exists()
    assert warn(tutorial_config()) == []


def test_the_higher_of_two_dnames_answers() -> None:
    messages = warnings([zone("example.com", *(records(name, "DNAME", "new") for name in ("b.old", "old", "a.b.old")))])
    assert [one.partition("the DNAME at ")[2].partition(",")[0] for one in messages] == ["old.example.com"] * 2


def test_only_changed_and_dependent_documents_are_checked() -> None:
    configuration = config(
        HOME, zone("example.org"), addresses("a", enabled=False), pool("P", ["a"]), pool("Q"),
        domain("x.example.com", ["P"]), domain("y.example.org", ["Q"]),
    )  # fmt: skip
    x = "access_domain x.example.com/A"
    y = "access_domain y.example.org/A"
    warned = {
        key: [problem.place for problem in warn(configuration, [key])]
        for key in (("address", "a"), ("pool", "Q"), ("zone", "example.com"), ("zone", "example.org"), ("line", "no"))
    }
    assert list(warned.values()) == [[x], [y], [x], [y], []]


@pytest.mark.parametrize("is_pool_sticky", [False, True])
def test_a_sticky_access_domain_needs_sticky_pools(is_pool_sticky):
    pool = given.pool("Web", ["a", "b"], policy="weight", sticky=is_pool_sticky)
    domain = given.domain(pools=["Web"], policy="weight", sticky=True)
    warnings = given.warnings(given.zone(), given.addresses("a", "b"), pool, domain)
    assert any("draws an address at random" in warning for warning in warnings) is not is_pool_sticky
