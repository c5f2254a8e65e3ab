"""Names that new documents may not have, but stored ones may."""

import pytest

from tests.support import given
from trunkline.documents.document import Document
from trunkline.documents.validation.check import refused_names

REFUSED: dict[str, tuple[Document, str]] = {
    "a URL as a zone": (given.zone("https://example.com"), "write example.com"),
    "a URL without slashes": (given.domain("https:www.example.com"), "write www.example.com"),
    "a name with a port": (given.domain("www.example.com:443"), "write www.example.com"),
    "an address": (given.zone("192.0.2.1"), "an IP address, not a domain name"),
    "a star inside a label": (given.domain("www*.example.com"), "such as *.example.com"),
    "a control character": (given.pool("a\x85b"), "U+0085 (write ab)"),
    "only dots": (given.pool(".."), "URL"),
    "reversed text": (given.pool("a\u202eb"), "U+202E"),
    "a name in quotes of a word processor": (given.pool("“web”"), "part of the name (write web)"),
    "a URL as a query name": (given.monitor(protocol="dns", query_name="https://example.com/"), "write example.com"),
}


@pytest.mark.parametrize("case", REFUSED)
def test_invalid_new_names_are_refused_and_stored_ones_kept(case: str) -> None:
    document, message = REFUSED[case]
    (problem,) = refused_names([document], {})
    assert problem.place == f"{document.kind} {document.key}"
    assert message in str(problem)
    changed = document.model_copy(update={"remark": "changed"})
    assert refused_names([changed], {(document.kind, document.key): document}) == []


ACCEPTED = [
    given.domain("*.example.com"),
    given.zone("0/25.2.0.192.in-addr.arpa"),
    given.pool("上海 \u200d电信 😀"),
    given.pool("“old” servers"),
    given.monitor(protocol="dns", query_name="."),
    given.monitor(protocol="dns", query_name="_sip._tcp.example.com"),
]


@pytest.mark.parametrize("document", ACCEPTED, ids=lambda document: document.key)
def test_common_names_are_accepted(document: Document) -> None:
    assert refused_names([document], {}) == []
