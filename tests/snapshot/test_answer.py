"""Answers in the snapshot: names, failures and stored state."""

from typing import Any

import pytest

from tests.support.given import (
    active_member,
    address,
    addresses,
    availability,
    carriers,
    config,
    domain,
    last_good,
    monitor,
    pool,
)
from trunkline.documents.document import Document
from trunkline.snapshot.compile import Compiled, Compiler, steered_key
from trunkline.snapshot.snapshot import Answer, Group
from trunkline.steering.choice import Draw

ONE = b"\3one\7example\3net\0"
TWO = b"\3two\7example\3net\0"
FOUR = b"\xc0\0\2\1"
NAMED: list[Document] = [
    address("one", "one.example.net", monitors=["web"]),
    address("two", "Two.Example.Net.", monitors=["web"]),
    address("four", monitors=["web"]),
    pool("N", ["one", "two"], type="domain"),
    pool("F", ["four"]),
    monitor("web"),
]


def compiled(*documents: Document, down: str = "", **fields: Any) -> Compiled:
    configuration = config(NAMED, domain(**fields), documents)
    return Compiler(carriers()).compile(configuration, availability(configuration, down.split()))


def answer(key: str, *documents: Document, down: str = "", **fields: Any) -> Answer:
    """What everybody is answered."""
    (only,) = compiled(*documents, down=down, **fields).snapshot.steered[steered_key(key)].answers
    return only


@pytest.mark.parametrize(("type", "cname"), [("A", True), ("AAAA", True), ("CNAME", False)])
def test_domain_names_are_marked_as_cname_for_types_a_and_aaaa(type: str, cname: bool) -> None:
    compiled_answer = answer(f"gtm.example.com/{type}", type=type, pools=["N"])
    assert compiled_answer == Answer(Draw.ALL, (Group(Draw.ROTATE, (ONE, TWO), (), cname),))


def test_addresses_and_domain_names_have_separate_groups() -> None:
    compiled_answer = answer("gtm.example.com/A", pools=["F", "N"], policy="weight")
    groups = Group(Draw.ALL, (FOUR,)), Group(Draw.ROTATE, (ONE, TWO), (), True)
    assert compiled_answer == Answer(Draw.WEIGHT, groups, (1, 1))


GIVEN: list[tuple[str, list[str], Group]] = [
    ("A", ["192.0.2.1", "192.0.2.2"], Group(Draw.ROTATE, (FOUR, b"\xc0\0\2\2"))),
    ("A", ["one.example.net"], Group(Draw.ALL, (ONE,), (), True)),
    ("CNAME", ["one.example.net"], Group(Draw.ALL, (ONE,))),
    ("AAAA", ["::1"], Group(Draw.ALL, (bytes(15) + b"\1",))),
]


@pytest.mark.parametrize(("type", "records", "group"), GIVEN, ids=str)
def test_configured_records_are_encoded_by_type(type: str, records: list[str], group: Group) -> None:
    fields = {"type": type, "pools": ["N"], "all_down": "records", "all_down_records": records}
    assert answer(f"gtm.example.com/{type}", down="one two", **fields) == Answer(Draw.ALL, (group,))


def test_servfail_is_an_answer_without_groups() -> None:
    assert answer("gtm.example.com/A", down="four", pools=["F"], all_down="servfail") == Answer(Draw.FAIL, ())


def test_equal_access_domains_with_different_active_members_have_different_answers() -> None:
    stay = {"policy": "sequence", "sequence_mode": "non_preemptive"}
    members = [*addresses("a", "b"), pool("P", ["a"]), pool("Q", ["b"])]
    twins = [domain(name, ["P", "Q"], **stay) for name in ("x.example.com", "y.example.com")]
    configuration = config(members, twins, active_member(twins[1], "Q"))
    compiled_choices = Compiler(carriers()).compile(configuration, availability(configuration)).choices
    assert [choice[()].endpoints for choice in compiled_choices.values()] == [("192.0.2.1",), ("192.0.2.2",)]


def test_equal_access_domains_with_different_last_good_addresses_have_different_answers() -> None:
    members = [monitor("web"), *addresses("a", "b", monitors=["web"]), pool("P", ["a", "b"])]
    twins = [domain(name, ["P"], all_down="last_good") for name in ("x.example.com", "y.example.com")]
    configuration = config(members, twins, last_good("b", key=twins[1].key))
    compiled_choices = Compiler(carriers()).compile(configuration, availability(configuration, ["a", "b"])).choices
    assert [choice[()].rule for choice in compiled_choices.values()] == ["F3", "last_good"]


@pytest.mark.parametrize(
    ("name", "wire"),
    [("example.com", b"\7example\3com\0"), ("*.example.com", b"\1*\7example\3com\0")],
    ids=["the host record @", "the host record *"],
)
def test_the_apex_and_all_other_names_can_be_steered(name: str, wire: bytes) -> None:
    compiled_zone = compiled(name=name, pools=["F"])
    assert list(compiled_zone.snapshot.steered) == [(wire, 1)]
