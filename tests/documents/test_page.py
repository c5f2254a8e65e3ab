"""The field `page`, as people write it."""

import pytest

from tests.support import given
from trunkline.client import sections_of
from trunkline.documents.page import read_page
from trunkline.documents.reading.read import read_texts
from trunkline.documents.validation.warn import warn
from trunkline.errors import DocumentError
from trunkline.store.document_codec import document_of, edit_of


def read(text):
    (parsed,) = read_texts([("gtm.yaml", f"access_domains:\n  - name: api.example.com\n    page: {text}\n")])
    return parsed.document


@pytest.mark.parametrize(
    ("text", "stored"),
    [
        ("/ping", "/ping"),
        ("404", "/ 404"),
        ("/a,b  200, 4XX", "/a,b 200 400-499"),
        ("None", "none"),
        ("false", "none"),
        ("''", ""),
    ],
)
def test_a_page_has_one_form_in_the_store_and_in_exports(text, stored):
    domain = read(text)
    edit = edit_of(domain)
    assert document_of(edit.kind, edit.key, edit.body).page == stored
    assert sections_of([domain])["access_domains"][0].get("page", "") == stored


@pytest.mark.parametrize("text", ["ping", "/ping?key=secret", "https://api.example.com/", "{path: /}", "true", "/ 99"])
def test_anything_else_is_refused_without_repeating_a_query(text):
    with pytest.raises(DocumentError) as caught:
        read(text)
    assert "page" in str(caught.value)
    assert "secret" not in str(caught.value)


@pytest.mark.parametrize(("text", "right", "wrong"), [("/", (200, 301), (404, 500)), ("/ 401", (401,), (200, 301))])
def test_only_the_stated_statuses_are_right(text, right, wrong):
    assert tuple(filter(read_page(text).accepts, (*right, *wrong))) == right


@pytest.mark.parametrize(
    ("protocol", "page", "warns"), [("tcp", "/ping", True), ("tcp", "none", False), ("http", "/ping", False)]
)
def test_a_page_that_nobody_asks_for_is_a_warning(protocol, page, warns):
    servers = given.monitor("web", protocol=protocol), given.address("a", monitors=["web"]), given.pool("P", ["a"])
    config = given.config(given.zone(), *servers, given.domain(pools=["P"], page=page))
    assert ("page_not_asked" in [warning.reason.code for warning in warn(config)]) == warns
