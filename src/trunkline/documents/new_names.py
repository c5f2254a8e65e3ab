"""Names that new documents may not have. Stores of older versions may contain them, and stay readable."""

from __future__ import annotations

import re
from collections.abc import Iterable, Iterator, Mapping

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.dns_name import TYPOGRAPHIC_QUOTES, host_in_url
from trunkline.documents.document import Document
from trunkline.documents.ip_text import is_address
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason

_INVISIBLE = re.compile("[\x00-\x1f\x7f-\x9f\u00ad\u200b\u200e\u200f\u2028-\u202e\u2060-\u2069\ufeff]")
"""Control, invisible and bidirectional characters. Joiners (U+200C, U+200D) are allowed, because some scripts need
them."""

_IN_QUOTES = re.compile(f"{TYPOGRAPHIC_QUOTES.pattern}(.+){TYPOGRAPHIC_QUOTES.pattern}")

_USUAL = re.compile(r"(?:\*\.)?[a-z0-9_.-]*[a-z]")
"""Most domain names, which are not refused: no URL, address or other wildcard ends like this."""


def refused_names(documents: Iterable[Document], before: Mapping[tuple[str, str], Document]) -> list[Problem]:
    """Problems in the names of new documents, and in query names of monitors that were changed."""
    problems: list[Problem] = []
    for document in documents:
        old = before.get((document.kind, document.key)) if before else None
        is_usual = document.__class__ is AccessDomain and _USUAL.fullmatch(document.name)
        found = [] if old or is_usual else [("name", reason) for reason in _name_problems(document)]
        query_name = getattr(document, "query_name", None) if document.kind == Monitor.kind else None
        if query_name and query_name != getattr(old, "query_name", None):
            found += (("query_name", reason) for reason in _not_a_domain_name(query_name))
        if found:
            problems += (Problem(f"{document.kind} {document.key}", field, reason) for field, reason in found)
    return problems


def invisible_characters(name: str) -> Iterator[Reason]:
    """Refuses invisible characters, because users could not type the name."""
    if found := _INVISIBLE.search(name):
        reason = Reason("invisible_character", given=repr(name), character=f"U+{ord(found[0]):04X}")
        plain = _INVISIBLE.sub("", name)
        yield reason.with_remedy(Reason("write", name=plain)) if plain else reason


def _name_problems(document: Document) -> Iterator[Reason]:
    if not isinstance(document, AccessDomain | Zone):
        yield from invisible_characters(document.name)
        if found := _IN_QUOTES.fullmatch(document.name):
            yield Reason("name_in_quotes", given=document.name, remedy=Reason("write", name=found[1]))
        return
    yield from _not_a_domain_name(document.name)
    if isinstance(document, AccessDomain) and "*" in document.name.removeprefix("*."):
        yield Reason("misplaced_wildcard", name=document.name)


def _not_a_domain_name(name: str) -> Iterator[Reason]:
    name = name.removesuffix(".")
    if is_address(name):
        yield Reason("address_as_name", name=name)
    elif name and (host := host_in_url(name)):
        yield Reason("not_a_domain_name", given=name, remedy=Reason("write", name=host))
