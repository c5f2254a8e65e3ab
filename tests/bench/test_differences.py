"""Each known difference from Knot is recognised, and nothing else is accepted."""

from dataclasses import replace

import pytest
from differential.differences import Pair, explain
from differential.packets import Opt, Records, Response
from differential.random_queries import Query
from differential.shared_zones import text_to_wire

NAME = text_to_wire("a.one.test.")
AA = 0x8500


def records(name: str, type_: int, *data: bytes) -> Records:
    return Records(text_to_wire(name), type_, 1, 60, frozenset(data))


HERE = records("a.one.test.", 1, b"abcd")
TEXT = records("a.one.test.", 16, b"\1x")
ALIAS = records("a.one.test.", 5, text_to_wire("b.two.test."))
THERE = records("b.two.test.", 1, b"efgh")
HOST = records("x.one.test.", 1, b"ijkl")
GLUE = records("ns.c.one.test.", 1, b"mnop")
WILD = records("*.c.one.test.", 1, b"qrst")
MADE = records("x.c.one.test.", 1, b"qrst")
KNOWN_RECORDS = frozenset((HERE, TEXT, ALIAS, THERE, HOST, GLUE, WILD))
MOVED = records("one.test.", 39, text_to_wire("d.one.test."))
LED = records("a.one.test.", 5, text_to_wire("a.d.one.test."))
ON = records("a.d.one.test.", 5, text_to_wire("x.one.test."))


def response(*answer: Records, code: int = 0, flags: int = AA, additional: tuple[Records, ...] = ()) -> Response:
    return Response(code, flags, NAME + b"\0\1\0\1", answer, frozenset(), frozenset(additional), None)


def referral(*additional: Records) -> Response:
    cut = records("c.one.test.", 2, text_to_wire("ns.c.one.test."), text_to_wire("x.c.one.test."))
    return replace(response(additional=additional), authority=frozenset((cut,)))


def pair(ours: Response | None, theirs: Response | None, type_: int = 1, odd: str = "") -> Pair:
    query = Query(b"", NAME, type_, tcp=False, odd=odd)
    return Pair(query, ours, theirs, KNOWN_RECORDS, lambda name, type_: response(THERE))


REFUSED = response(code=5, flags=0x8100)
FORMERR = response(code=1, flags=0x8100)
WITH_ERROR = replace(REFUSED, opt=Opt(1232, 0, 0, ((15, b"\0\x14"),)))
WITHOUT_ERROR = replace(REFUSED, opt=Opt(1232, 0, 0, ()))

EXPLAINED = {
    "extended errors": pair(WITHOUT_ERROR, WITH_ERROR),
    "a record twice": pair(response(HERE), replace(response(HERE), duplicates=True)),
    "ANY is answered in part": pair(response(HERE), response(TEXT), type_=255),
    "aliases are followed into other zones, and further": pair(response(ALIAS, THERE), response(ALIAS)),
    "other addresses in the additional section": pair(response(HERE), response(HERE, additional=(HOST,))),
    "glue of wildcards": pair(referral(GLUE), referral(GLUE, MADE)),
    "KEY at an alias": pair(response(MOVED, LED), response(MOVED, LED, ON, HOST), type_=25),
    "class ANY: REFUSED": pair(REFUSED, response(HERE), odd="class 255"),
    "truncated queries: FORMERR": pair(FORMERR, None, odd="cut short"),
    "types that are no data: FORMERR, NOTIMP, REFUSED": pair(REFUSED, response(code=3), type_=252, odd="type 252"),
}
REAL_DIFFERENCES = {
    "other data": pair(response(HERE), response(records("a.one.test.", 1, b"else"))),
    "another code": pair(response(code=3), response()),
    "no response of the engine": pair(None, response(HERE)),
    "a record twice in ours": pair(replace(response(HERE), duplicates=True), response(HERE)),
    "an invented set for ANY": pair(response(records("a.one.test.", 1, b"else")), response(HERE), type_=255),
    "an alias that is followed to other data": pair(
        response(ALIAS, records("b.two.test.", 1, b"else")), response(ALIAS)
    ),
    "an invented address in the additional section": pair(
        response(HERE, additional=(records("x.test.", 1, b"else"),)), response(HERE)
    ),
    "glue that is left out": pair(referral(), referral(GLUE, MADE)),
    "glue that we make of a wildcard": pair(referral(GLUE, MADE), referral(GLUE)),
    "an alias that is not followed": pair(response(MOVED, LED), response(MOVED, LED, ON, HOST)),
    "another alias than Knot's for a query for KEY": pair(response(ALIAS), response(MOVED, LED, ON, HOST), type_=25),
    "a refusal of class IN": pair(REFUSED, response(HERE)),
    "the wrong refusal of a transfer": pair(FORMERR, REFUSED, type_=252, odd="type 252"),
}


@pytest.mark.parametrize("title", EXPLAINED)
def test_a_listed_difference_is_explained_by_its_rule(title: str) -> None:
    rules, left = explain(EXPLAINED[title])
    assert left.is_alike
    assert [rule.title for rule in rules] == [title]


@pytest.mark.parametrize("title", REAL_DIFFERENCES)
def test_no_rule_explains_a_real_difference(title: str) -> None:
    assert not explain(REAL_DIFFERENCES[title])[1].is_alike


def test_only_knot_may_repeat_the_record_that_an_alias_points_to() -> None:
    duplicates = replace(response(THERE), duplicates=True)
    query = replace(pair(response(ALIAS, THERE), response(ALIAS)), ask_knot=lambda name, type_: duplicates)
    assert explain(query)[1].is_alike
