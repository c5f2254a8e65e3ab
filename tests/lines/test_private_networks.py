"""Private addresses have a class of their own, unless a line contains them."""

import pytest

from tests.support.line_table import table
from trunkline.lines.embedded import embedded
from trunkline.lines.table import separate_private


@pytest.mark.parametrize(
    ("address", "private"),
    [
        ("10.0.0.0", True),
        ("10.255.255.255", True),
        ("11.0.0.0", False),
        ("100.127.255.255", True),
        ("100.128.0.0", False),
        ("127.0.0.1", True),
        ("169.254.1.1", True),
        ("172.32.0.0", False),
        ("192.168.7.7", True),
        ("192.0.2.1", False),
        ("224.0.0.1", False),
        ("::1", True),
        ("::2", False),
        ("fd00::1", True),
        ("fe80::1", True),
        ("2001:db8::1", False),
        ("10.1.2.3", False),
        ("fd12::1", False),
    ],
)
def test_private_addresses_are_set_apart_unless_an_own_line_contains_them(address: str, private: bool) -> None:
    table = embedded().with_custom_lines({"office": ["10.1.0.0/16", "fd12::/16"]})
    assert (table.find(address).client_class == table.client_classes.private) is private
    assert table.find("10.2.0.0").lines == ("default",)


def test_a_line_of_the_table_counts_too() -> None:
    line_table = separate_private(table({"192.168.0.0/24": ["telecom"]}))
    assert line_table.find("192.168.0.1").lines[0] == "telecom"
    assert (
        line_table.find("192.168.0.1").client_class
        != line_table.client_classes.private
        == line_table.find("192.168.1.1").client_class
    )
