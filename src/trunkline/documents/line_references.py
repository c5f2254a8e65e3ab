"""Replaces names of lines that look like codes, such as `europe`, with the codes of those lines.

Reading a document cannot do that, because a custom line may have the name. Only codes are stored, so all releases
understand them alike, and a later custom line does not change their meaning.
"""

from collections.abc import Collection, Container, Iterable
from functools import cache
from typing import Any

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.line import CustomLine
from trunkline.documents.line_names import line_named
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.pool import Pool

_LISTS = {AccessDomain.kind: "pools", Pool.kind: "addresses"}
"""By kind, the field whose members have lines."""


def line_codes(lines: Iterable[str], custom_lines: Container[str]) -> tuple[str, ...]:
    """The code of each line. Unknown lines stay as they are."""
    return tuple(line if line in custom_lines else line_named(line) or line for line in lines)


def with_line_codes(documents: Collection[Document], stored_lines: Iterable[str] = ()) -> list[Document]:
    """The documents with codes for all lines. `stored_lines` are the custom lines beside those among the documents."""
    custom_lines = {*stored_lines, *(document.name for document in documents if document.kind == CustomLine.kind)}
    codes_of = cache(lambda lines: line_codes(lines, custom_lines))

    def with_codes(part: Any) -> Any:
        codes = codes_of(part.lines)
        return part if codes == part.lines else part.model_copy(update={"lines": codes})

    def resolved(document: Document) -> Any:
        field = _LISTS.get(document.kind)
        if field is None:
            return with_codes(document) if document.kind == Location.kind else document
        members = getattr(document, field)
        new_members = tuple(map(with_codes, members))
        return document if new_members == members else document.model_copy(update={field: new_members})

    return list(map(resolved, documents))
