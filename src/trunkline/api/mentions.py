"""The search in lists of statuses: by anything that a row says, not only by its name."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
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
from trunkline.documents.words import has_word
from trunkline.health.availability import Status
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

CODES = ("state:", "policy:", "reason:", "ttl:")


class Search:
    """Finds the rows that have one alternative of each of the `mentions`."""

    def __init__(self, compiled: Compiled, mentions: Sequence[str]) -> None:
        self._compiled = compiled
        split = [one.casefold().split() for one in mentions if one.strip()]
        self._codes = [{word for word in one if word.startswith(CODES)} for one in split]
        self._words = [[word for word in one if not word.startswith(CODES)] for one in split]
        self._filters = [[Filter(word) for word in words] for words in self._words]
        self._missing: dict[object, list[list[Filter]]] = {}
        """What the name or the remark must have, for access domains with the same settings and answers."""

    def matches(self, kind: str, key: str, status: Status) -> bool:
        """Whether that row does."""
        if not self._words:
            return True
        config = self._compiled.config
        document = config.documents[kind, key]
        same = (id(self._compiled.choices.get(key)), document.settings) if isinstance(document, AccessDomain) else key
        if (missing := self._missing.get(same)) is None:
            missing = self._missing[same] = [*self._not_in_status(document, status)]
        return all(any(one.matches(document, config) for one in filters) for filters in missing)

    def _not_in_status(self, document: Document, status: Status) -> Iterator[list[Filter]]:
        text = " ".join(self._texts(document, status)).casefold()
        codes = {*_codes(document, status, self._compiled.config)}
        for words, wanted, filters in zip(self._words, self._codes, self._filters, strict=True):
            if codes.isdisjoint(wanted) and not any(has_word(text, word) for word in words):
                yield filters

    def _texts(self, document: Document, status: Status) -> Iterable[str]:
        if isinstance(document, AccessDomain):
            choices = self._compiled.choices.get(document.key, {})
            lines = (name for view in choices if view for name in names_of_line(view[0]))
            answers = (answer for choice in choices.values() for answer in choice.answers)
            return document.type, status.because, *(one.pool for one in document.pools), *lines, *answers
        users = direct_referrers(self._compiled.config, document.kind, document.key).some
        if isinstance(document, Monitor):
            return f"{document.protocol}:{getattr(document, 'port', None) or ''}", *users
        if isinstance(document, Pool):
            return document.type, status.because, *(one.address for one in document.addresses), *users
        return status.because, *users


def _codes(document: Document, status: Status, config: Config) -> Iterator[str]:
    override = config.overrides.get(document.name) if document.kind == "address" else None
    yield f"state:{'disabled' if status.is_disabled else override.state if override else status.health}"
    if isinstance(document, AccessDomain | Pool):
        yield f"policy:{document.policy}"
    if isinstance(document, AccessDomain):
        yield f"ttl:{document.ttl}"
    if not isinstance(document, Monitor):
        yield from (f"reason:{code}" for code in status.reason.codes)
