"""Warns of built-in lines for which the line table has few or no addresses."""

from collections.abc import Iterable, Mapping, Sequence

from trunkline.documents.access_domain import AccessDomain, OncePerSettings, SteeringSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.pool import Pool
from trunkline.documents.reference import Share
from trunkline.errors import Problem
from trunkline.lines.catalogue import DEFAULT, US_WEST, ancestors, canonical, catalogue, states
from trunkline.lines.province_shares import estimated_shares
from trunkline.lines.states import advice_to_divide, undivided_countries
from trunkline.reasons.reason import Reason

Unmatched = Mapping[str, int | None]
"""For each line that lacks most of its IPv4 addresses, the estimated percentage that it has; None if it has no
addresses at all."""

MIN_SHARE = 0.4
"""A large carrier's line for an area or province counts as incomplete if its estimated share is lower. The estimate is
rough: with a higher limit, more lines would count that are in fact nearly complete."""

MAX_NAMED_LINES = 5
"""The maximum number of lines that are listed in one warning."""

_KINDS_WITH_LINES = (AccessDomain.kind, Pool.kind)


def unmatched_lines(matched: Mapping[str, int]) -> Unmatched:
    """Built-in lines without addresses, and provinces of large carriers with few addresses; see LineTable.matched."""
    shares = estimated_shares(matched)
    unmatched: dict[str, int | None] = {}
    for code in catalogue():
        if code not in matched:
            unmatched[code] = None
        elif shares.get(code, 1.0) < MIN_SHARE:
            unmatched[code] = round(100 * shares[code])
    return unmatched


def warn_of_unmatched(config: Config, unmatched: Unmatched, changed: Iterable[Key] | None = None) -> list[Problem]:
    """A warning for each reference that uses an `unmatched` line. If `changed` is given, only those documents count."""
    documents: Iterable[Document] = config.documents.values()
    if changed is not None:
        keys = [(kind, name) for kind, name in changed if kind in _KINDS_WITH_LINES]
        documents = [config.documents[key] for key in keys if key in config.documents]
    once = OncePerSettings()
    return [
        problem.at(f"{document.kind} {document.key}")
        for document in documents
        for problem in _document_warnings(document, unmatched, once)
    ]


def _document_warnings(document: Document, unmatched: Unmatched, once: OncePerSettings) -> Iterable[FieldProblem]:
    match document:
        case AccessDomain():
            return once(_pool_warnings, document, unmatched)
        case Pool():
            return _share_warnings("addresses", document.addresses, unmatched)
    return ()


def _pool_warnings(domain: SteeringSettings, unmatched: Unmatched) -> FieldProblems:
    return _share_warnings("pools", domain.pools, unmatched)


def _share_warnings(field: str, shares: Sequence[Share], unmatched: Unmatched) -> FieldProblems:
    for index, share in enumerate(shares):
        if unmatched.keys().isdisjoint(map(canonical, share.lines)):
            continue
        for reason in line_warnings(share.lines, unmatched):
            yield FieldProblem(f"{field}.{index}.lines", reason)


def line_warnings(used_lines: Iterable[str], unmatched: Unmatched) -> Iterable[Reason]:
    """A warning each for the states of undivided countries, for other lines without addresses, and for sparse ones."""
    lines = [code for code in dict.fromkeys(map(canonical, used_lines)) if code in unmatched]
    if not lines:
        return
    undivided = undivided_countries(unmatched)
    country_of = {state.line: state.country for state in states().values() if state.country in undivided}
    if of_states := [code for code in lines if code in country_of]:
        yield _without_addresses(of_states).with_remedy(advice_to_divide(country_of[code] for code in of_states))
    if empty_lines := [code for code in lines if unmatched[code] is None and code not in country_of]:
        yield _without_addresses(empty_lines).with_remedy(_remedy(empty_lines[0], unmatched))
    sparse_lines = [code for code in lines if unmatched[code] is not None]
    if sparse_lines:
        named_lines = sparse_lines[:MAX_NAMED_LINES]
        shares = tuple(Reason("line_share", line=code, percent=unmatched[code]) for code in named_lines)
        reason = Reason("lines_with_few_addresses", found=shares, more=_count_unnamed(sparse_lines))
        yield reason.with_remedy(_remedy(sparse_lines[0], unmatched))


def _without_addresses(lines: Sequence[str]) -> Reason:
    return Reason("lines_without_addresses", lines=tuple(lines[:MAX_NAMED_LINES]), more=_count_unnamed(lines))


def _remedy(code: str, unmatched: Unmatched) -> Reason:
    """Suggests a wider line with addresses, if there is one, and an import of the missing networks."""
    if code == US_WEST:
        return Reason("rebuild_for_western_us")
    wider = next((line for line in ancestors(code) if line not in unmatched and line != DEFAULT), None)
    if unmatched[code] is not None:
        return Reason("fetch_provinces", line=wider)
    narrower = next((line.code for line in catalogue().values() if line.parent == code), "")
    if wider:
        return Reason("add_wider_line", line=wider, name=narrower or code)
    return Reason("import_networks", name=narrower or code)


def _count_unnamed(lines: Sequence[str]) -> int | None:
    """How many of these lines are not listed in a warning; None if all are listed."""
    return len(lines) - MAX_NAMED_LINES if len(lines) > MAX_NAMED_LINES else None
