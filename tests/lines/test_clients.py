"""A client address for each line, to ask in its name."""

from dataclasses import replace

from tests.support.line_table import table
from trunkline.lines.clients import clients_on

TABLE = table({"10.1.0.0/16": ["cn_mobile_beijing"], "10.2.0.0/16": ["mobile"], "2001:db8::/32": ["edu"]})


def test_a_representative_of_the_line_itself_is_preferred_to_one_of_a_narrower_line() -> None:
    assert clients_on(["mobile"], TABLE, ["10.1.0.9", "10.2.0.9"]) == {"mobile": "10.2.0.9"}


def test_a_line_without_a_representative_gets_its_first_address_and_an_empty_line_none() -> None:
    assert clients_on(["cn_mobile_beijing", "unicom", "edu"], TABLE, []) == {
        "cn_mobile_beijing": "10.1.0.0",
        "edu": "2001:db8::",
    }


def test_a_line_that_a_custom_line_covers_still_has_its_clients() -> None:
    covered = TABLE.with_custom_lines({"office": ["10.1.0.0/16"]})
    assert clients_on(["cn_mobile_beijing"], covered, []) == {"cn_mobile_beijing": "10.1.0.0"}


def test_a_class_without_addresses_has_no_client() -> None:
    unused = replace(TABLE, classes=(*TABLE.classes, ("unicom", "default")))
    assert clients_on(["unicom"], unused, []) == {}
