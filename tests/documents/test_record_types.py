"""Addresses, domain names and CNAMEs: which pools each record type allows, and where a CNAME may be."""

from ipaddress import ip_address
from typing import Any

import pytest
from hypothesis import given as given_by
from hypothesis import strategies as st

from tests.support.given import address, config, domain, pool, problems, records, zone
from trunkline.documents.document import Document
from trunkline.documents.validation.check import check
from trunkline.documents.values.endpoint import endpoint_type, normalize_endpoint
from trunkline.policies import all_policies

HOME = zone("example.com")
FOUR = address("four")
SIX = address("six", "2001:db8::1")
NAME = address("name", "www.example.net")
P4 = pool("P4", ["four"], site="Paris")
P6 = pool("P6", ["six"], type="IPv6", site="Paris")
PN = pool("PN", ["name"], type="domain", site="Tokyo")
ALL: list[Document] = [HOME, FOUR, SIX, NAME, P4, P6, PN]

SPELLINGS = [
    ("192.0.2.1", "192.0.2.1", "IPv4"),
    ("2001:DB8:0::1", "2001:db8::1", "IPv6"),
    ("WWW.Example.COM.", "www.example.com", "domain"),
    ("_edge.example.com", "_edge.example.com", "domain"),
    ("1.2.3.example", "1.2.3.example", "domain"),
    ("bücher.example", "xn--bcher-kva.example", "domain"),
]


@pytest.mark.parametrize(("written", "normal", "type"), SPELLINGS)
def test_endpoints_are_normalized_and_have_a_type(written: str, normal: str, type: str) -> None:
    one = address("a", written)
    assert (one.endpoint, one.type) == (normal, type)
    assert normalize_endpoint(normal) == normal
    assert endpoint_type(normal) == type


LOOK_LIKE_HOSTS = [r"a.\049", "www.example.①", "www。example.１２", "1.2.3", "192.0.2.1.", "a.١", "localhost."]
LOOK_LIKE_HOSTS += [r"\042.example.com", "x.*", "a.*.example.com", r"a\058b.example.com", "a.b\x00", "www.example.com/"]


@pytest.mark.parametrize("written", LOOK_LIKE_HOSTS)
def test_invalid_endpoints_are_refused_in_any_spelling(written: str) -> None:
    """Letters in other scripts and escapes become digits, colons and stars: only then is it seen what they are."""
    with pytest.raises(ValueError, match=r"nor a domain name|is a wildcard|is not a domain name"):
        normalize_endpoint(written)


@given_by(text=st.text(st.sampled_from("aZ19.。*:\\①１_- /éß"), max_size=12))
def test_normalized_endpoints_stay_unchanged(text: str) -> None:
    try:
        normal = normalize_endpoint(text)
    except ValueError:
        return
    assert normalize_endpoint(normal) == normal
    if endpoint_type(normal) != "domain":
        ip_address(normal)


@pytest.mark.parametrize(
    ("type", "allowed"), [("A", ["P4", "PN"]), ("AAAA", ["P6", "PN"]), ("CNAME", ["PN"])], ids=["A", "AAAA", "CNAME"]
)
def test_pool_types_for_each_record_type(type: str, allowed: list[str]) -> None:
    for name in ("P4", "P6", "PN"):
        messages = problems(ALL, domain(pools=[name], type=type))
        assert [f"type {type} answers with" in message for message in messages] == ([] if name in allowed else [True])


@pytest.mark.parametrize("policy", all_policies())
@pytest.mark.parametrize(("type", "pools"), [("A", ["P4", "PN"]), ("A", ["PN", "P4"]), ("AAAA", ["P6", "PN"])])
def test_only_policies_with_one_answer_allow_mixed_types(policy: str, type: str, pools: list[str]) -> None:
    messages = problems(ALL, domain(pools=pools, type=type, policy=policy))
    assert bool(messages) == all_policies()[policy].several
    assert all(
        "pools.1.pool" in message and "and a CNAME of PN at once (attach pools of one type" in message
        for message in messages
    )


@pytest.mark.parametrize("new", ["policy", "pool", "type of a pool"])
def test_mixed_types_are_refused_whatever_document_changed(new: str) -> None:
    mixed = domain(pools=["P4", "PN"])
    key = (mixed.kind, mixed.key)
    configuration = config(ALL, mixed)
    changed = ("pool", "PN") if new == "type of a pool" else key
    assert [problem.field for problem in check(configuration, {"default"}, [changed])] == ["pools.1.pool"]


TYPE_PAIRS: list[tuple[str, str, bool]] = [("A", "CNAME", True), ("AAAA", "CNAME", True), ("A", "AAAA", False)]


@pytest.mark.parametrize(("one", "other", "refused"), TYPE_PAIRS)
@pytest.mark.parametrize("enabled", [True, False])
def test_a_cname_access_domain_allows_no_other_type(one: str, other: str, refused: bool, enabled: bool) -> None:
    """Q24; both are reported, as either may be the new one."""
    pair = [domain(type=one, enabled=enabled), domain(type=other)]
    messages = problems(HOME, pair)
    expected = [f"{type_} too, and a CNAME allows no other records" for type_ in (other, one)] if refused else []
    assert len(messages) == len(expected)
    assert all(part in text for part, text in zip(expected, messages, strict=True))
    configuration = config(HOME, pair)
    assert len(check(configuration, set(), [(pair[1].kind, pair[1].key)])) == len(messages)


APEX: list[tuple[dict[str, Any], str]] = [
    ({"type": "CNAME", "pools": ["PN"]}, "type: example.com is the apex"),
    ({"pools": ["PN"]}, "pools.0.pool: a domain name is answered as CNAME; example.com is the apex"),
    ({"all_down_records": ["a.example.net"]}, "all_down_records: a domain name is answered as CNAME"),
    ({"pools": ["P4"]}, ""),
    ({"pools": ["P6"], "type": "AAAA"}, ""),
]


@pytest.mark.parametrize(("fields", "message"), APEX, ids=str)
def test_no_cname_at_the_apex(fields: dict[str, Any], message: str) -> None:
    messages = problems(ALL, domain("example.com", **fields))
    assert [message in one for one in messages] == ([True] if message else [])


@pytest.mark.parametrize("name", ["*.example.com", "a.b.example.com"])
def test_cname_access_domains_below_the_apex(name: str) -> None:
    assert problems(ALL, domain(name, ["PN"], type="CNAME")) == []


def test_a_cname_access_domain_replaces_a_cname_record() -> None:
    home = zone("example.com", records("gtm", "CNAME", "www.example.net."))
    assert problems(home, NAME, PN, domain(pools=["PN"], type="CNAME")) == []


@pytest.mark.parametrize(("ttl", "refused"), [(29, True), (30, False), (31, False)])
def test_a_ttl_below_min_ttl_is_refused(ttl: int, refused: bool) -> None:
    """Q26."""
    messages = problems(zone("example.com", min_ttl=30), domain(ttl=ttl))
    assert [f"ttl: a TTL of {ttl} s is below the 30 s that zone" in message for message in messages] == (
        [True] if refused else []
    )


TO = {"x": address("x", "x.example.com"), "y": address("y", "y.example.com")}
CIRCLES: list[tuple[str, list[Document], list[str]]] = [
    ("itself", [domain("x.example.com", ["X"]), HOME], ["x.example.com is the access domain"]),
    ("itself, by CNAME", [domain("x.example.com", ["X"], type="CNAME"), HOME], ["x.example.com is the access domain"]),
    ("each other", [domain("x.example.com", ["Y"]), domain("y.example.com", ["X"]), HOME],
     ["y.example.com leads back to x.example.com", "x.example.com leads back to y.example.com"]),
    ("by the zone", [domain("x.example.com", ["Y"]), zone("example.com", records("y", "CNAME", "x"))],
     ["y.example.com leads back to x.example.com"]),
    ("by given records", [domain("x.example.com", all_down_records=["x.example.com"]), HOME], ["is the access domain"]),
    ("of other types", [domain("x.example.com", ["Y"]), domain("y.example.com", ["X"], type="AAAA"), HOME], []),
    ("on to where it ends", [domain("x.example.com", ["Y"]), zone("example.com", records("y", "CNAME", "z"))], []),
]  # fmt: skip


@pytest.mark.parametrize(("documents", "messages"), [case[1:] for case in CIRCLES], ids=[case[0] for case in CIRCLES])
def test_cname_loops_are_refused(documents: list[Document], messages: list[str]) -> None:
    pools = [pool(name.upper(), [name], type="domain") for name in TO]
    errors = problems(documents, TO.values(), pools)
    assert len(errors) == len(messages)
    assert all(part in one for part, one in zip(messages, errors, strict=True))


def test_spellings_of_a_name_are_one_endpoint() -> None:
    twins = [address("a", "www.example.net"), address("b", "WWW.example.net.")]
    (message,) = problems(twins, pool("P", ["a", "b"], type="domain"))
    assert "b and a have the same endpoint www.example.net (a pool can hold an endpoint only once)" in message
