"""The known differences between the engine and Knot, and their reasons. Any other difference is an error.

Each rule removes one difference from a pair of responses.
"""

from collections.abc import Callable
from dataclasses import dataclass, replace

from differential.packets import Opt, Records, Response
from differential.random_queries import Query
from differential.shared_zones import is_within, nearest

EXTENDED_ERROR = 15
NOERROR, FORMERR, SERVFAIL, NXDOMAIN, NOTIMP, REFUSED, YXDOMAIN = range(7)
NS = 2
CNAME = 5
KEY = 25
DNAME = 39
DS = 43
ANY = 255
MAX_CHAIN_LENGTH = 16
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
    applied = []
    for rule in RULES:
        if pair.is_alike:
            break
        reduced = rule.remove(pair)
        if reduced is not pair:
            applied.append(rule)
            pair = reduced
    return applied, pair


def whole_chain(pair: Pair) -> Pair:
    """Completes Knot's answer with the records of its last alias's target, until no alias is left, or one repeats."""
    first = pair.theirs
    if first is None or pair.query.type in (CNAME, ANY):
        return pair
    response = first
    name = pair.query.name.lower()
    answer: tuple[Records, ...] = ()
    while (continuation := leads_away(response, name, pair.query.type)) is not None:
        passed, name = continuation
        passed_before = {records.owner for records in answer if records.type == CNAME}
        answer += tuple(records for records in passed if records not in answer)
        alias_indexes = [index for index, records in enumerate(answer) if records.type == CNAME]
        is_too_long = len(alias_indexes) >= MAX_CHAIN_LENGTH
        if is_too_long:
            answer = answer[: alias_indexes[MAX_CHAIN_LENGTH - 1] + 1]
        if is_too_long or name in passed_before or not nearest(name):
            response = ENDED
            break
        response = pair.ask_knot(name, pair.query.type)
    if response is first:
        return pair
    answer += tuple(records for records in response.answer if records not in answer)
    response = replace(
        response, answer=answer, flags=first.flags, question=first.question, opt=first.opt, duplicates=first.duplicates
    )
    return replace(pair, theirs=response)


def leads_away(response: Response, name: bytes, type_: int) -> tuple[tuple[Records, ...], bytes] | None:
    """The records up to the first alias whose target is in another zone, or up to the last alias; and that target."""
    aliases = {records.owner: records for records in response.answer if records.type == CNAME}
    dnames = [records for records in response.answer if records.type == DNAME]
    passed: list[Records] = []
    target = name
    while target in aliases and aliases[target] not in passed:
        passed += [dname for dname in dnames if is_within(target, dname.owner) and dname not in passed]
        passed.append(aliases[target])
        (target,) = aliases[target].data
        if zone_for(target, type_) != zone_for(name, type_):
            return tuple(passed), target
    has_only_aliases = len(passed) == len(response.answer) and not response.authority
    if passed and has_only_aliases and target not in aliases and response.code == NOERROR:
        return tuple(passed), target
    return None


def zone_for(name: bytes, type_: int) -> bytes:
    """The zone that answers; for DS the parent zone."""
    if type_ == DS and name != b"\0":
        name = name[1 + name[0] :]
    return nearest(name)


def some_for_any(pair: Pair) -> Pair:
    """For ANY the engine may return one record set of the name, or the beginning of Knot's answer."""
    ours = pair.ours
    theirs = pair.theirs
    if pair.query.type != ANY or not ours or not theirs or not ours.answer or not theirs.answer:
        return pair
    is_set = (
        len(ours.answer) == 1
        and ours.answer[0].owner == theirs.answer[-1].owner
        and is_known(ours.answer[0], pair.known_records)
    )
    is_front = theirs.answer[: len(ours.answer)] == ours.answer
    ours_alone = replace(ours, flags=theirs.flags, opt=theirs.opt)
    return replace(pair, theirs=ours_alone) if is_set or is_front else pair


def is_known(records: Records, known_records: frozenset[Records]) -> bool:
    """Whether a zone has this record set at the name, or at a wildcard that matches it."""
    name = records.owner
    owners = [name]
    at = 0
    while name[at]:
        at += 1 + name[at]
        owners.append(b"\x01*" + name[at:])
    return any(records._replace(owner=owner) in known_records for owner in owners)


def knot_duplicates(pair: Pair) -> Pair:
    """Knot may return the same record twice."""
    if pair.theirs and pair.theirs.duplicates:
        return replace(pair, theirs=replace(pair.theirs, duplicates=False))
    return pair


def extended_errors(pair: Pair) -> Pair:
    """Removes extended errors."""
    if pair.ours is None or pair.theirs is None:
        return pair
    ours = replace(pair.ours, opt=without_errors(pair.ours.opt))
    theirs = replace(pair.theirs, opt=without_errors(pair.theirs.opt))
    if ours == pair.ours and theirs == pair.theirs:
        return pair
    return replace(pair, ours=ours, theirs=theirs)


def without_errors(opt: Opt | None) -> Opt | None:
    if opt is None:
        return None
    return replace(opt, options=tuple((code, data) for code, data in opt.options if code != EXTENDED_ERROR))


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
    cuts = [records.owner for records in response.authority if records.type == NS]
    return frozenset(records for records in response.additional if any(is_within(records.owner, cut) for cut in cuts))


def glue_of_wildcards(pair: Pair) -> Pair:
    """Removes glue that Knot made from a wildcard."""
    theirs = pair.theirs
    if theirs is None:
        return pair
    unlisted_glue = below_cuts(theirs) - pair.known_records
    synthesized = {records for records in unlisted_glue if is_known(records, pair.known_records)}
    if not synthesized:
        return pair
    return replace(pair, theirs=replace(theirs, additional=theirs.additional - synthesized))


def refused_by_us(odd: str, code: int) -> Callable[[Pair], Pair]:
    """Accepts any response of Knot to this kind of unusual query, if the engine returns only this code."""

    def remove(pair: Pair) -> Pair:
        ours = pair.ours
        theirs = pair.theirs
        if not pair.query.odd.startswith(odd) or not ours or not is_bare(ours) or ours.code != code:
            return pair
        if theirs is not None and theirs.opt is None:
            return replace(pair, theirs=replace(ours, opt=None))
        return replace(pair, theirs=ours)

    return remove


def is_bare(response: Response) -> bool:
    return not (response.answer or response.authority or response.additional or response.authoritative)


def no_types_of_data(pair: Pair) -> Pair:
    """Types that have no data: the engine returns an error code for each."""
    type_ = pair.query.type
    if type_ in (0, 41, 128):
        code = FORMERR
    elif type_ in (251, 252):
        code = REFUSED
    elif 129 <= type_ <= 254:
        code = NOTIMP
    else:
        return pair
    return refused_by_us("type", code)(pair)


def beside_aliases(pair: Pair) -> Pair:
    """The engine returns no KEY at the name, or at the end of its DNAMEs, where Knot follows the CNAME there."""
    ours = pair.ours
    theirs = pair.theirs
    if pair.query.type != KEY or not ours or not theirs or ours.code:
        return pair
    name = min(ours.answer[-1].data) if ours.answer else pair.query.name.lower()
    passed = theirs.answer[: len(ours.answer)]
    rest = theirs.answer[len(ours.answer) :]
    if passed != ours.answer or not rest or (rest[0].owner, rest[0].type) != (name, CNAME):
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
