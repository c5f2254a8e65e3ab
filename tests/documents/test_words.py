"""What a search finds, and how objects are named in lists and sentences."""

import pytest

from tests.support.given import address
from trunkline.documents.kind_names import plural_of
from trunkline.documents.line_names import names_of_line
from trunkline.documents.values.words import has_words


@pytest.mark.parametrize(
    ("typed", "is_found"),
    [
        ("", True),
        ("GUANGDONG telecom", True),
        ("guang", True),
        ("广东电信", True),
        ("电信，广东", True),
        ("guangdong unicom", False),
        ("guangdongtelecom", False),
        ("广东联通", False),
    ],
)
def test_a_line_is_found_by_its_words_in_any_order(typed: str, is_found: bool) -> None:
    assert has_words(" ".join(names_of_line("cn_telecom_guangdong")), typed) is is_found


def test_a_custom_line_has_only_its_code() -> None:
    assert names_of_line("office") == ("office",)


def test_kinds_have_the_names_of_the_glossary() -> None:
    assert [plural_of(kind) for kind in ("access_domain", "address", "place")] == [
        "access domains",
        "addresses",
        "locations",
    ]


def test_a_flattened_endpoint_is_shown_as_an_alias() -> None:
    assert address("cdn", "cdn.example.net").shown_endpoint == "cdn.example.net"
    assert address("cdn", "cdn.example.net", flatten=True).shown_endpoint == "ALIAS cdn.example.net"
