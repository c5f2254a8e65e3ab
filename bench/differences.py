"""The known differences between the engine and Knot, and their reasons. Any other difference is an error.

Each rule removes one difference from a pair of responses.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass, replace

from packets import Opt, Records, Response
from random_queries import Query
from shared_zones import is_within, nearest

EXTENDED_ERROR = 15
NOERROR, FORMERR, SERVFAIL, NXDOMAIN, NOTIMP, REFUSED, YXDOMAIN = range(7)
NS = 2
CNAME = 5
KEY = 25
DNAME = 39
DS = 43
ANY = 255
LONGEST_CHAIN = 16
"""The engine follows at most this many aliases."""
ENDED = Response(NOERROR, 0, b"", (), frozenset(), frozenset(), None)

AskKnot = Callable[[bytes, int], Response]
"""Sends Knot a simple query for a name and a type."""


@dataclass(frozen=True, slots=True)
class Pair:
    """The responses of both servers to a query; None if there was none."""

    query: Query
    ours: Response | None
    theirs: Response | None
    known_records: frozenset[Records]
    ask_knot: AskKnot

    @property
    def is_alike(self) -> bool:
        return self.ours == self.theirs


@dataclass(frozen=True, slots=True)
class Rule:
    """A known difference, its reason, and a function that removes it from a pair.

    The function returns the same object if the pair does not have the difference.
    """

    title: str
    reason: str
    remove: Callable[[Pair], Pair]


def explain(pair: Pair) -> tuple[list[Rule], Pair]:
    """The rules that apply to the pair, and the pair without these differences."""
    found = []
    for rule in RULES:
        if pair.is_alike:
            break
        reduced = rule.remove(pair)
        if reduced is not pair:
            found.append(rule)
            pair = reduced
    return found, pair


def whole_chain(pair: Pair) -> Pair:
    """Completes Knot's answer with the records of its last alias's target, until no alias is left, or one repeats."""
    response = first = pair.theirs
    if first is None or response is None or pair.query.type in (CNAME, ANY):
        return pair
    name = pair.query.name.lower()
    answer = tuple[Records, ...]()
    while (led := leads_away(response, name, pair.query.type)) is not None:
        passed, name = led
        passed_before = {one[0] for one in answer if one[1] == CNAME}
        answer += tuple(one for one in passed if one not in answer)
        aliases = [number for number, one in enumerate(answer) if one[1] == CNAME]
        if len(aliases) >= LONGEST_CHAIN:
            answer = answer[: aliases[LONGEST_CHAIN - 1] + 1]
        if len(aliases) >= LONGEST_CHAIN or name in passed_before or not nearest(name):
            response = ENDED
            break
        response = pair.ask_knot(name, pair.query.type)
    if response is first:
        return pair
    answer += tuple(one for one in response.answer if one not in answer)
    response = replace(
        response, answer=answer, flags=first.flags, question=first.question, opt=first.opt, duplicates=first.duplicates
    )
    return replace(pair, theirs=response)


def leads_away(response: Response, name: bytes, type_: int) -> tuple[tuple[Records, ...], bytes] | None:
    """The records up to the first alias whose target is in another zone, or up to the last alias; and that target."""
    aliases = {one[0]: one for one in response.answer if one[1] == CNAME}
    passed: list[Records] = []
    here = name
    while here in aliases and aliases[here] not in passed:
        moves = (one for one in response.answer if one[1] == DNAME and is_within(here, one[0]) and one not in passed)
        passed += [*moves, aliases[here]]
        (here,) = aliases[here][4]
        if zone_for(here, type_) != zone_for(name, type_):
            return tuple(passed), here
    ends = bool(passed) and here not in aliases and len(passed) == len(response.answer) and not response.authority
    return (tuple(passed), here) if ends and response.code == NOERROR else None


def zone_for(name: bytes, type_: int) -> bytes:
    """The zone that answers; for DS the parent zone."""
    return nearest(name[1 + name[0] :] if type_ == DS and name != b"\0" else name)


def some_for_any(pair: Pair) -> Pair:
    """For ANY the engine may return one record set of the name, or the beginning of Knot's answer."""
    ours = pair.ours
    theirs = pair.theirs
    if pair.query.type != ANY or not ours or not theirs or not ours.answer or not theirs.answer:
        return pair
    is_set = (
        len(ours.answer) == 1
        and ours.answer[0][0] == theirs.answer[-1][0]
        and is_known(ours.answer[0], pair.known_records)
    )
    is_front = theirs.answer[: len(ours.answer)] == ours.answer
    ours_alone = replace(ours, flags=theirs.flags, opt=theirs.opt)
    return replace(pair, theirs=ours_alone) if is_set or is_front else pair


def is_known(one: Records, known_records: frozenset[Records]) -> bool:
    """Whether a zone has this record set at the name, or at a wildcard that matches it."""
    above = [one[0]]
    at = 0
    while one[0][at]:
        at += 1 + one[0][at]
        above.append(b"\x01*" + one[0][at:])
    return any((owner, *one[1:]) in known_records for owner in above)


def knot_duplicates(pair: Pair) -> Pair:
    """Knot may return the same record twice."""
    return (
        replace(pair, theirs=replace(pair.theirs, duplicates=False)) if pair.theirs and pair.theirs.duplicates else pair
    )


def extended_errors(pair: Pair) -> Pair:
    """Removes extended errors."""
    if pair.ours is None or pair.theirs is None:
        return pair
    sides = [replace(response, opt=without_errors(response.opt)) for response in (pair.ours, pair.theirs)]
    return pair if sides == [pair.ours, pair.theirs] else replace(pair, ours=sides[0], theirs=sides[1])


def without_errors(opt: Opt | None) -> Opt | None:
    return opt and replace(opt, options=tuple(one for one in opt.options if one[0] != EXTENDED_ERROR))


def useful_addresses(pair: Pair) -> Pair:
    """Removes optional additional records, if all of the engine's exist in a zone."""
    ours = pair.ours
    theirs = pair.theirs
    if not ours or not theirs or ours.additional == theirs.additional or not ours.additional <= pair.known_records:
        return pair
    ours, theirs = (replace(response, additional=below_cuts(response)) for response in (ours, theirs))
    return replace(pair, ours=ours, theirs=theirs)


def below_cuts(response: Response) -> frozenset[Records]:
    """The glue: addresses of name servers inside the delegated zone."""
    cuts = [one[0] for one in response.authority if one[1] == NS]
    return frozenset(one for one in response.additional if any(is_within(one[0], cut) for cut in cuts))


def glue_of_wildcards(pair: Pair) -> Pair:
    """Removes glue that Knot made from a wildcard."""
    theirs = pair.theirs
    made = (
        {one for one in below_cuts(theirs) - pair.known_records if is_known(one, pair.known_records)}
        if theirs
        else set()
    )
    return replace(pair, theirs=replace(theirs, additional=theirs.additional - made)) if theirs and made else pair


def refused_by_us(odd: str, code: int) -> Callable[[Pair], Pair]:
    """Accepts any response of Knot to this kind of unusual query, if the engine returns only this code."""

    def remove(pair: Pair) -> Pair:
        ours = pair.ours
        theirs = pair.theirs
        if not pair.query.odd.startswith(odd) or not ours or not is_bare(ours) or ours.code != code:
            return pair
        return replace(pair, theirs=ours if theirs is None else replace(ours, opt=theirs.opt and ours.opt))

    return remove


def is_bare(response: Response) -> bool:
    return not (response.answer or response.authority or response.additional or response.authoritative)


def no_types_of_data(pair: Pair) -> Pair:
    """Types that have no data: the engine returns an error code for each."""
    type_ = pair.query.type
    if type_ not in (0, 41) and not 128 <= type_ <= 254:
        return pair
    code = FORMERR if type_ in (0, 41, 128) else REFUSED if type_ in (251, 252) else NOTIMP
    return refused_by_us("type", code)(pair)


def beside_aliases(pair: Pair) -> Pair:
    """The engine returns no KEY at the name, or at the end of its DNAMEs, where Knot follows the CNAME there."""
    ours = pair.ours
    theirs = pair.theirs
    if pair.query.type != KEY or not ours or not theirs or ours.code:
        return pair
    here = min(ours.answer[-1][4]) if ours.answer else pair.query.name.lower()
    passed = theirs.answer[: len(ours.answer)]
    rest = theirs.answer[len(ours.answer) :]
    if passed != ours.answer or not rest or rest[0][:2] != (here, CNAME):
        return pair
    return replace(pair, theirs=replace(ours, flags=theirs.flags, opt=theirs.opt))


RULES = (
    Rule(
        "a record twice",
        "RFC 2181 section 5 has each once; Knot adds the host of several records again",
        knot_duplicates,
    ),
    Rule("extended errors", "RFC 8914 section 2: they are optional, and only for information", extended_errors),
    Rule(
        "opcodes other than QUERY: NOTIMP",
        "RFC 1035 section 4.1.1; Knot supports updates and transfers, and checks who may use them",
        refused_by_us("opcode", NOTIMP),
    ),
    Rule(
        "types that are no data: FORMERR, NOTIMP, REFUSED",
        "RFC 6895 section 3.1 sets them apart, RFC 9824 section 3.5 has FORMERR for NXNAME; Knot looks most of them up",
        no_types_of_data,
    ),
    Rule(
        "class ANY: REFUSED",
        "RFC 1035 section 3.2.5: the engine serves only class IN; Knot treats ANY as IN",
        refused_by_us("class 255", REFUSED),
    ),
    Rule(
        "client subnets with octets or bits beyond the prefix: FORMERR",
        "RFC 7871 section 6; Knot clears them",
        refused_by_us("bad", FORMERR),
    ),
    Rule(
        "truncated queries: FORMERR",
        "RFC 1035 section 4.1.1; Knot does not answer",
        refused_by_us("cut", FORMERR),
    ),
    Rule("two questions: FORMERR", "RFC 9619 section 4; Knot does not answer", refused_by_us("two questions", FORMERR)),
    Rule("ANY is answered in part", "RFC 8482 section 4.1 allows any subset", some_for_any),
    Rule(
        "aliases are followed into other zones, and further",
        "RFC 1034 section 4.3.2 finds the nearest zone again after each alias; Knot stays in the first zone",
        whole_chain,
    ),
    Rule(
        "KEY at an alias",
        "RFC 4035 section 2.5 allows KEY next to a CNAME, so the engine does not follow the alias; Knot does",
        beside_aliases,
    ),
    Rule("glue of wildcards", "RFC 1034 section 4.3.3: delegation cancels wildcards; Knot does not", glue_of_wildcards),
    Rule(
        "other addresses in the additional section",
        "RFC 1034 section 4.3.2 step 6 leaves open which are useful; the glue of RFC 9471 is the same",
        useful_addresses,
    ),
)
"""In the order in which they are applied."""
