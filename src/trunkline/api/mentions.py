"""Searches lists of statuses by any text in a row, not only by the name.

A *mention* is one value of the query parameter `mentions`: alternatives that are separated by spaces. An alternative is
a word, or a code such as `state:disabled`.
"""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from typing import Annotated

from fastapi import Query
from pydantic import StringConstraints

from trunkline.api.filters import Filter
from trunkline.control.object_status import direct_referrers
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.document import Document
from trunkline.documents.line_names import names_of_line
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Pool
from trunkline.documents.values.words import has_word
from trunkline.health.status import Status
from trunkline.impact.typed_names import name_behind
from trunkline.snapshot.compile import Compiled

Mentions = Annotated[
    tuple[Annotated[str, StringConstraints(max_length=20_000)], ...],
    Query(
        max_length=20,
        description="only those with this word in the name, remark, type, reason, lines, answers or references; can be "
        "repeated. Spaces separate alternatives, which can also be `state:ok_alert`, `state:disabled`, `state:drain`, "
        "`policy:weight`, `ttl:60`, `reason:refused` and so on",
    ),
]

CODE_PREFIXES = ("state:", "policy:", "reason:", "ttl:")


@dataclass(frozen=True)
class _Term:
    """One parsed mention. A row matches if it has any of the `codes` or `words`."""

    codes: frozenset[str]
    words: Sequence[str]
    name_filters: Sequence[Filter]
    """One filter for each word. It looks for the word in the object's name, remark and endpoint."""

    @classmethod
    def parse(cls, mention: str, config: Config) -> _Term:
        """A name that users type also finds the access domain behind it."""
        alternatives = mention.casefold().split()
        codes = frozenset(word for word in alternatives if word.startswith(CODE_PREFIXES))
        words = [word for word in alternatives if word not in codes]
        names = {*words, *(name_behind(word, config) for word in words if "." in word)}
        return cls(codes, words, [Filter(name) for name in names])

    def is_in_name(self, document: Document, config: Config) -> bool:
        return any(name_filter.matches(document, config) for name_filter in self.name_filters)


class Search:
    """Finds the rows that match all `mentions`. A row matches a mention if it has one of the mention's alternatives."""

    def __init__(self, compiled: Compiled, mentions: Sequence[str]) -> None:
        self._compiled = compiled
        self._terms = [_Term.parse(mention, compiled.config) for mention in mentions if mention.strip()]
        self._missing_terms: dict[object, list[_Term]] = {}
        """For each row, a cache of the terms that its status does not match. The row matches only if its name has these
        terms. Access domains with the same settings and answers share an entry."""

    def matches(self, kind: str, key: str, status: Status) -> bool:
        """Whether the row of that object matches every term, through either its status or its name."""
        if not self._terms:
            return True
        config = self._compiled.config
        document = config.documents[kind, key]
        cache_key: object
        if isinstance(document, AccessDomain):
            cache_key = id(self._compiled.choices.get(key)), document.settings
        else:
            cache_key = key
        if cache_key not in self._missing_terms:
            self._missing_terms[cache_key] = list(self._terms_not_in_status(document, status))
        return all(term.is_in_name(document, config) for term in self._missing_terms[cache_key])

    def _terms_not_in_status(self, document: Document, status: Status) -> Iterator[_Term]:
        text = " ".join(self._texts(document, status)).casefold()
        codes = set(_codes(document, status, self._compiled.config))
        for term in self._terms:
            has_code = not codes.isdisjoint(term.codes)
            if not has_code and not any(has_word(text, word) for word in term.words):
                yield term

    def _texts(self, document: Document, status: Status) -> Iterable[str]:
        """The texts of a row to search for words. The name is not among them."""
        if isinstance(document, AccessDomain):
            choices = self._compiled.choices.get(document.key, {})
            # Each key of `choices` has the configured lines of some clients, the best match first.
            lines = (name for client_lines in choices if client_lines for name in names_of_line(client_lines[0]))
            answers = (answer for choice in choices.values() for answer in choice.answers)
            config = self._compiled.config
            servers = (config.servers.server_name(address.name) for address in config.addresses_of([document]))
            return document.type, status.because, *(ref.pool for ref in document.pools), *lines, *answers, *servers
        referrer_names = direct_referrers(self._compiled.config, document.kind, document.key).some
        if isinstance(document, Monitor):
            return f"{document.protocol}:{getattr(document, 'port', None) or ''}", *referrer_names
        if isinstance(document, Pool):
            return document.type, status.because, *(ref.address for ref in document.addresses), *referrer_names
        return status.because, *referrer_names


def _codes(document: Document, status: Status, config: Config) -> Iterator[str]:
    """The codes that describe a row, such as `state:ok` and `ttl:60`."""
    if status.is_disabled:
        yield "state:disabled"
    elif document.kind == "address" and document.name in config.overrides:
        yield f"state:{config.overrides[document.name].state}"
    else:
        yield f"state:{status.health}"
    if isinstance(document, AccessDomain | Pool):
        yield f"policy:{document.policy}"
    if isinstance(document, AccessDomain):
        yield f"ttl:{document.ttl}"
    if not isinstance(document, Monitor):
        yield from (f"reason:{code}" for code in status.reason.codes)
