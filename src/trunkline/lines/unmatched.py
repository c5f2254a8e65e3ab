"""Warns of system lines for which the line table has few or no addresses."""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence

from trunkline.documents.access_domain import AccessDomain, OncePerSettings, SteeringSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.pool import Pool
from trunkline.documents.reference import Share
from trunkline.errors import Problem
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical, catalogue
from trunkline.reasons.reason import Reason

Unmatched = Mapping[str, int | None]
"""Lines with few addresses → their IPv4 addresses in the table; None if there are no addresses at all."""

MIN_ADDRESSES = 1 << 16
"""A line of a province with fewer IPv4 addresses is incomplete: large carriers have millions in each province."""

LARGE_CARRIERS = ("telecom", "unicom", "mobile")

MAX_NAMED = 5


def unmatched_lines(matched: Mapping[str, int]) -> Unmatched:
    """System lines without addresses, and provinces of large carriers with few addresses; see LineTable.matched."""
    counts = {code: matched.get(code) for code in catalogue()}
    return {code: count for code, count in counts.items() if count is None or _is_sparse(code, count)}


def _is_sparse(code: str, count: int) -> bool:
    return count < MIN_ADDRESSES and any(wider in LARGE_CARRIERS for wider in ancestors(code))


def warn_of_unmatched(config: Config, unmatched: Unmatched, changed: Iterable[Key] | None = None) -> list[Problem]:
    """A warning for each reference that uses such lines; with `changed`, only in these documents."""
    known = config.documents
    once = OncePerSettings()
    documents = known.values() if changed is None else [known[key] for key in changed if key in known]
    return [
        problem.at(f"{document.kind} {document.key}")
        for document in documents
        for problem in _of_document(document, unmatched, once)
    ]


def _of_document(document: Document, unmatched: Unmatched, once: OncePerSettings) -> Iterable[FieldProblem]:
    match document:
        case AccessDomain():
            return once(_of_pools, document, unmatched)
        case Pool():
            return _of_shares("addresses", document.addresses, unmatched)
    return ()


def _of_pools(domain: SteeringSettings, unmatched: Unmatched) -> FieldProblems:
    return _of_shares("pools", domain.pools, unmatched)


def _of_shares(field: str, shares: Sequence[Share], unmatched: Unmatched) -> FieldProblems:
    for index, share in enumerate(shares):
        if unmatched.keys().isdisjoint(map(canonical, share.lines)):
            continue
        lines = [code for code in dict.fromkeys(map(canonical, share.lines)) if code in unmatched]
        for reason in _warnings(lines, unmatched):
            yield FieldProblem(f"{field}.{index}.lines", reason)


def _warnings(lines: Sequence[str], unmatched: Unmatched) -> Iterable[Reason]:
    counts = {code: unmatched[code] for code in lines}
    if none := [code for code, count in counts.items() if count is None]:
        reason = Reason("lines_without_addresses", lines=tuple(none[:MAX_NAMED]), more=_more(none))
        yield reason.with_remedy(_remedy(none[0], unmatched))
    if few := [Reason("line_addresses", line=code, count=count) for code, count in counts.items() if count is not None]:
        reason = Reason("lines_with_few_addresses", found=tuple(few[:MAX_NAMED]), more=_more(few))
        yield reason.with_remedy(_remedy(next(code for code in counts if counts[code] is not None), unmatched))


def _remedy(code: str, unmatched: Unmatched) -> Reason:
    """Suggests a wider line with addresses, if there is one, and an import of the missing networks."""
    wider = next((one for one in ancestors(code) if one not in unmatched and one != DEFAULT), None)
    narrower = next((one.code for one in catalogue().values() if one.parent == code), "")
    if wider:
        return Reason("add_wider_line", line=wider, name=narrower or code)
    return Reason("import_networks", name=narrower or code)


def _more(found: Sequence[object]) -> int | None:
    """How many are not named."""
    return len(found) - MAX_NAMED if len(found) > MAX_NAMED else None
